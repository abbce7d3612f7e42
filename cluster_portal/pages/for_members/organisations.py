"""The rows of the start page that lead a person to their own organisations."""

from dataclasses import dataclass

from django.urls import reverse
from django.utils.translation import gettext as _

from members.models import Member, User
from members.permissions import roles_of


@dataclass(frozen=True)
class OwnOrganisation:
    """A member for which the person acts, with the page to which its row leads."""

    member: Member
    url: str
    detail: str


def own_organisations(user: User, members: list[Member]) -> list[OwnOrganisation]:
    """Return a row for each of the members. It leads to “My organisation” if the user may edit the member.

    A voter or a contact person is led to the member's public page instead. A suspended member has no public page, so
    they get no row for it.
    """
    roles = roles_of(user)
    rows = []
    for member in members:
        if roles.may_edit(member):
            url = reverse("edit-organisation", args=[member.slug])
            rows.append(OwnOrganisation(member, url, _("Public page and colleagues")))
        elif member.status == Member.Status.ACTIVE:
            rows.append(OwnOrganisation(member, member.get_absolute_url(), _("Its page in the directory")))
    return rows
