"""Who may cast a member's vote on a question, and from when.

A founder votes through its voters, and any other member through its main representatives. Staff can appoint both, so
the opening writes down who they are. This list is called the roll. A main representative who is not on it may vote at
once only if the member chose them: they were its contact person at the opening and accepted the invitation, or one of
its main representatives let them in. Anybody else waits for a day after the contact person is told.

A voter has a waiting period and notices of their own (`members/people/voters.py`).
"""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime, timedelta

from django.db.models import Q, QuerySet
from django.utils import formats, timezone
from django.utils.translation import gettext as _

from applications.models import Question, RollEntry
from applications.questions.appointments import Appointment, find_appointments, find_self_appointed
from members.models import AccountChange, Member, Representative, User
from members.people.represented import listed_access_addresses

Role = Representative.Role
WAITING_PERIOD = timedelta(hours=24)


@dataclass
class VotingRight:
    """One person's right to cast one member's vote. `entry` is unsaved until the person is on the roll."""

    role: Representative
    entry: RollEntry
    is_self_appointed: bool

    @property
    def waits_until(self) -> datetime | None:
        """The end of the person's waiting period, or None if there is none left."""
        ends = [self.role.votes_from, self.entry.votes_from]
        return max((end for end in ends if end and end > timezone.now()), default=None)

    @property
    def may_vote(self) -> bool:
        """Whether the person may vote now, provided that the ballot is open."""
        return not self.is_self_appointed and self.waits_until is None

    @property
    def obstacle(self) -> str:
        """The sentence that tells the person why they may not vote now. It is empty if they may."""
        if self.is_self_appointed:
            return _(
                "You gave yourself this role as one of the coordinator’s staff, so you cannot vote with it. The"
                " organisation’s vote can be recorded from paper."
            )
        if until := self.waits_until:
            moment = formats.date_format(timezone.localtime(until), "DATETIME_FORMAT")
            return _("You may vote from %(moment)s.") % {"moment": moment}
        return ""


def voting_roles() -> QuerySet[Representative]:
    """Return the roles through which active members vote on questions."""
    return Representative.objects.filter(
        Q(member__is_founder=True, role=Role.VOTER) | Q(member__is_founder=False, role=Role.OWNER),
        member__status=Member.Status.ACTIVE,
        user__is_active=True,
    )


def rights_at_opening(members: Iterable[Member]) -> list[VotingRight]:
    """Return who would vote for the members if a question were opened now."""
    roles = _load_roles(members)
    self_appointed = find_self_appointed(roles, find_appointments(roles))
    return [VotingRight(role, _build_entry(role), is_barred(role, self_appointed)) for role in roles]


def voting_rights(question: Question, members: Iterable[Member]) -> list[VotingRight]:
    """Return who votes for these entitled members on an open question, in a fixed number of queries."""
    roles = _load_roles(members)
    if not roles:
        return []
    appointments = find_appointments(roles)
    self_appointed = find_self_appointed(roles, appointments)
    entries_by_member: dict[int, list[RollEntry]] = {}
    for stored in question.roll.filter(member__in={role.member_id for role in roles}):
        entries_by_member.setdefault(stored.member_id, []).append(stored)
    own_changes = AccountChange.objects.filter(
        what=AccountChange.What.EMAIL_CHANGED, changed_at__gte=question.ballot.opened_at
    )
    given_up_addresses = set(own_changes.values_list("user", "old_address"))
    staff_pks = set(User.objects.filter(is_staff=True).values_list("pk", flat=True))

    rights = []
    for role in roles:
        entries = entries_by_member.get(role.member_id, [])
        entry = next((one for one in reversed(entries) if (one.role_pk, one.user_id) == (role.pk, role.user_id)), None)
        if entry is None:
            is_chosen = _was_chosen_by_member(appointments[role.pk], entries, staff_pks)
            entry = _build_entry(role, must_wait=role.role == Role.OWNER and not is_chosen)
        elif entry.address != role.user.email and (role.user_id, entry.address) not in given_up_addresses:
            # Staff who correct the address of an unused account hand that account to somebody else.
            entry = _build_entry(role, must_wait=True)
        entry.question = question
        rights.append(VotingRight(role, entry, is_barred(role, self_appointed)))
    return rights


def rights_of(user: User, question: Question) -> list[VotingRight]:
    """Return the user's right for each entitled member in which they have the role that votes, in directory order."""
    members = question.ballot.entitled.filter(pk__in=voting_roles().filter(user=user).values("member"))
    return [right for right in voting_rights(question, members) if right.role.user_id == user.pk]


def draw_up_roll(question: Question) -> None:
    """Write down who votes for each member at the opening, and who its contact person is."""
    members = question.ballot.entitled.all()
    entries = [_build_entry(role) for role in _load_roles(members)]
    for member_pk, address in listed_access_addresses(members).items():
        entries.append(RollEntry(member_id=member_pk, address=address.lower()))
    for entry in entries:
        entry.question = question
    RollEntry.objects.bulk_create(entries)


def _load_roles(members: Iterable[Member]) -> list[Representative]:
    roles = voting_roles().filter(member__in=members).select_related("user", "member")
    member_fields = [
        f"member__{name}" for name in ("name", "slug", "status", "is_founder", "is_coordinator", "language")
    ]
    roles = roles.only("role", "votes_from", "user", *member_fields)
    return list(roles.order_by("member__sort_key", "member_id", "user__email"))


def _build_entry(role: Representative, *, must_wait: bool = False) -> RollEntry:
    """Return an unsaved entry. A waiting period is counted from now, so it does not run until the entry is saved."""
    entry = RollEntry(member_id=role.member_id, user_id=role.user_id, role_pk=role.pk, address=role.user.email)
    if must_wait:
        entry.announced_at = timezone.now()
        entry.votes_from = entry.announced_at + WAITING_PERIOD
    return entry


def is_barred(role: Representative, self_appointed: set[int]) -> bool:
    """Return whether the role gives no vote, because its primary key is among the `self_appointed`."""
    # The staff work for the coordinating founder, and all founders' voters are told who votes for it.
    votes_for_employer = role.role == Role.VOTER and role.member.is_coordinator
    return role.pk in self_appointed and not votes_for_employer


def _was_chosen_by_member(appointment: Appointment, entries: list[RollEntry], staff_pks: set[int]) -> bool:
    """Return whether a main representative who is not among the member's `entries` came without the staff's choice."""
    if any(entry.user_id is None and entry.address == appointment.invited_address for entry in entries):
        return True
    if appointment.by_pk is None or appointment.by_pk in staff_pks:
        return False
    hosts_entries = [entry for entry in entries if entry.user_id == appointment.by_pk]
    # Somebody who must wait cannot get round that by inviting another account.
    waits = any(entry.votes_from and entry.votes_from > timezone.now() for entry in hosts_entries)
    if not hosts_entries or waits:
        return False
    return User.objects.filter(pk=appointment.by_pk, email=hosts_entries[-1].address).exists()
