"""Removes a text's links to the pages of suspended and former members, which answer 410."""

from django.conf import settings
from django.urls import reverse, translate_url

from cluster_portal.base.text.links import remove_links
from members.models import Member, MemberAddress


def remove_links_to_inactive_members(html: str) -> str:
    """Keep only the words of each link. This costs a query only if the HTML links into the directory."""
    paths = [translate_url(reverse("members:list"), language) for language, _name in settings.LANGUAGES]
    directories = paths + [settings.SITE_URL + path for path in paths]
    if not any(f'href="{directory}' in html for directory in directories):
        return html
    slugs = MemberAddress.objects.exclude(member__status=Member.Status.ACTIVE).values_list("slug", flat=True)
    return remove_links(html, *(f"{directory}{slug}/" for directory in directories for slug in slugs))
