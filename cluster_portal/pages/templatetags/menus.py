"""The tag `{% site_menus post_list as menus %}`, which gives the base template the site's menus."""

from django import template

from cluster_portal.pages.menus import Menus, menus_for

register = template.Library()


@register.simple_tag(takes_context=True)
def site_menus(context: template.Context, post_list: str) -> Menus:
    """Return the menus. `post_list` is the URL name of the list that the page's post belongs to, or is empty."""
    return menus_for(context["request"], context["roles"], post_list)
