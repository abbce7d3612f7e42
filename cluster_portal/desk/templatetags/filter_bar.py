"""The template tag that shows the filters above a list at the desk."""

from django import template
from django.contrib.admin.views.main import ChangeList

from cluster_portal.desk.admin import desk_admin_for
from cluster_portal.desk.filter_bar import FilterBar, arrange_filters

register = template.Library()


@register.inclusion_tag("admin/filter_bar.html")
def filter_bar(changelist: ChangeList) -> dict[str, FilterBar]:
    return {"bar": arrange_filters(changelist, desk_admin_for(changelist.model).offered_filter_values())}
