"""The roles of a member's people, as its own main representatives change them; the coordinator's way is at the desk.
Whoever changes them, those whom it concerns get an email (`announcing`).

Nobody becomes a main representative by somebody else's decision alone: that takes an invitation, which both confirm.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from typing import Any

from django.core.exceptions import PermissionDenied, ValidationError
from django.db import transaction
from django.db.models import QuerySet
from django.utils.translation import gettext as _

from cluster_portal.base.database import lock_table
from cluster_portal.desk.permissions import keeps_rights
from cluster_portal.mail.models import BadAddress
from members import emails
from members.models import Member, MemberInvitation, Representative, User
from members.people.shutting_out import removing
from members.people.voters import ask_about_voters, left_without_voter, tell_of_changes
from members.permissions import is_owner

Role = Representative.Role


def people_of(member: Member) -> list[dict[str, Any]]:
    """Everybody who acts for the member: the `person`, their `roles`, and whether emails to them come back
    (`bounces`).
    """
    order = Role.values
    rows = member.representatives.select_related("user").order_by("user__last_name", "user__first_name", "user__email")
    found: dict[User, list[Representative]] = {}
    for row in sorted(rows, key=lambda row: order.index(row.role)):
        found.setdefault(row.user, []).append(row)
    bad = set(BadAddress.objects.filter(address__in=[user.email for user in found]).values_list("address", flat=True))
    return [{"person": user, "roles": roles, "bounces": user.email in bad} for user, roles in found.items()]


def is_last_owner(member: Member, person: User) -> bool:
    """Whether nobody could say who acts for the member without this person."""
    return list(member.owners()) == [person]


@contextmanager
def announcing(roles: QuerySet[Representative], by: User | None) -> Iterator[None]:
    """Email what the block changes in these roles to those whom it concerns; of voters others are told
    (`people/voters.py`).
    """

    def current() -> set[tuple[Member, User, str]]:
        return {(row.member, row.user, row.role) for row in roles.select_related("member", "user")}

    before = current()
    yield
    now = current()
    changes: dict[Member, dict[User, list[Any]]] = defaultdict(dict)
    for member, person, changed in sorted(before ^ now, key=lambda one: one[1].pk):
        if changed != Role.VOTER:
            changes[member][person] = [role.label for role in Role if (member, person, role) in now]
    for member, people in changes.items():
        emails.people_changed(MemberInvitation(organisation=member), list(people.items()), by)


def end_roles(person: User, by: User | None) -> None:
    """Let the person act for nobody any more, and tell those who decide there, and the founders of a voter. The caller
    has locked the table of roles.
    """
    with announcing(person.representations.exclude(member__status=Member.Status.FORMER), by):
        person.representations.all().delete()
    tell_of_changes()  # while it is known who the person is


@transaction.atomic
def set_roles(member: Member, person: User, roles: Collection[str], by: User, sent: Any = None) -> None:
    """Let the person have these roles and no others. `sent` is the page's form, in which somebody may agree to leave a
    founder without a voter. Raises PermissionDenied or ValidationError.
    """
    lock_table(Member)  # a removal may clear the contact entry, and members are always locked before roles
    lock_table(Representative)
    Member.objects.select_for_update().get(pk=member.pk)  # A vote locks this row before the voter's role.
    has = {row.role: row for row in member.representatives.select_for_update().filter(user=person)}
    given, gone = set(roles) - has.keys(), [has[role] for role in has.keys() - set(roles)]
    gives_up = by == person and (not given or (given == {Role.EDITOR} and Role.OWNER in has))
    if not has or Role.OWNER in given or not (gives_up or is_owner(by, member)):
        raise PermissionDenied
    if not given and not gone:
        return
    if Role.OWNER in has and Role.OWNER not in roles and is_last_owner(member, person):
        raise ValidationError(
            _(
                "The organisation needs a main representative. Hand it over first: invite somebody as the main"
                " representative in your place. If there is nobody, write to the coordinator."
            )
        )
    if sent is not None:
        ask_about_voters(sent, left_without_voter([row.pk for row in gone]))
    if Role.VOTER in given and (words := MemberInvitation(organisation=member, role=Role.VOTER).obstacle(person)):
        raise ValidationError(words)
    theirs = member.representatives.filter(user=person)
    with announcing(theirs, by), removing(theirs):
        Representative.objects.filter(pk__in=[row.pk for row in gone]).delete()
        for role in given:
            Representative.objects.create(member=member, user=person, role=role)
    if not keeps_rights(by):
        raise PermissionDenied
