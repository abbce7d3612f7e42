"""What pages add to the desk's start page: their entry in the menu "New"."""

from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.permissions import DeskArea
from cluster_portal.desk.start_page import NewEntry

NEW = [
    NewEntry(
        title=_("Page"),
        hint=_("Projects, services, team or contacts"),
        icon="panels-top-left",
        page="admin:news_post_add?kind=page",
        area=DeskArea.NEWS,
    )
]
