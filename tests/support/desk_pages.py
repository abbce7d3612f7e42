"""Find the desk pages that the navigation links to, and read the desk's start page."""

from collections.abc import Iterable

from django.contrib.admin import site
from django.test import Client, RequestFactory
from django.urls import reverse

from cluster_portal.desk.navigation import build_menu
from cluster_portal.desk.rows import Row
from cluster_portal.desk.to_do import ToDo
from members.models import Member, User

HOUSEKEEPING = "/admin/?show=housekeeping"


def listed_pages(person: User) -> list[str]:
    """Return the URLs of the start page, its housekeeping, the help page and every page in the user's navigation."""
    request = RequestFactory().get(reverse("admin:index"))
    request.user = person
    pages = [page.url for entry in build_menu(request, site._registry) for page in entry.pages]
    return [reverse("admin:index"), HOUSEKEEPING, reverse("admin:help"), *pages]


def waits(client: Client) -> dict[str, list[str]]:
    """Return the names of the first records that wait in the to-do list of the client's start page, by source."""
    sections = client.get(HOUSEKEEPING).context["sections"]
    return {group.source.name: [row.label for row in group.rows] for section in sections for group in section.groups}


def shown(rows: Iterable[Row | ToDo]) -> list[tuple[str, str]]:
    """Return the title and the grey line of each row of the start page, with ordinary spaces."""
    return [(str(row.title), " ".join(row.subtitle.split())) for row in rows]


def overview_url(member: Member) -> str:
    return reverse("admin:members_member_overview", args=[member.pk])
