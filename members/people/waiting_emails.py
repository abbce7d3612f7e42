"""Recalls the waiting emails of people who lose a role in a member, or their access through it.

Every such email is recalled, unless the rule of its topic says that the person is still entitled to it. The rules read
only what all releases have stored with an email, so they also cover emails that were queued before an upgrade.
"""

from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cached_property

from django.db.models import Q
from django.db.models.functions import Lower

from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.mail.models import LETTER, TEST, OutgoingMail, OutgoingMailQuerySet
from members.emails import REMOVAL
from members.mailings import departed_members
from members.models import Mailing, Member, Representative, User
from members.people.email_addresses import users_with_address
from members.people.represented import Represented, members_of_address, was_removed

Role = Representative.Role
# These are values of `OutgoingMail.kind` within the topic "member". Versions before 1.2.0 left most of them empty.
FOR_STAFF = {"member_edited", "record_change_asked", "departure_waiting", "departure_taken_back", ""}
ABOUT_LEAVING = {"step", "departure_waiting", "voters_changed"}
FOR_EVERY_ROLE = {*ABOUT_LEAVING, "departure_taken_back", "people_changed"}
FOR_EDITORS = {"message", "record_change_accepted", "record_change_refused"}


@dataclass
class Leaver:
    """The holder of an email address who has just lost something in `member`, with the rights that remain."""

    address: str
    member: Member
    lost_roles: Collection[str] = ()
    is_whole_membership: bool = False
    member_leaves: bool = False
    # This is set if only the address of a contact person was corrected.
    new_address: str = ""

    @cached_property
    def account(self) -> User | None:
        """The account that has this address, or else the one that had it."""
        return (
            users_with_address(self.address).first()
            or User.objects.filter(account_changes__old_address=self.address).first()
        )

    @cached_property
    def remaining_active_member_pks(self) -> set[int]:
        """The primary keys of the active members for which the person still acts."""
        return self._remaining_member_pks(member for members in self._represented_members for member in members.active)

    @cached_property
    def remaining_suspended_member_pks(self) -> set[int]:
        """The primary keys of the suspended members for which the person still acts."""
        return self._remaining_member_pks(
            member for members in self._represented_members for member in members.suspended
        )

    @cached_property
    def _represented_members(self) -> list[Represented]:
        addresses = {self.address}
        if self.account:
            addresses.add(self.account.email)
        return [members_of_address(address) for address in addresses]

    def _remaining_member_pks(self, members: Iterable[Member]) -> set[int]:
        pks = {member.pk for member in members}
        if self.is_whole_membership:
            pks.discard(self.member.pk)
        return pks

    @cached_property
    def member_and_merged_pks(self) -> set[int]:
        """The primary keys of the member and of the duplicates that were merged into it."""
        return {self.member.pk, *self.member.merged.values_list("pk", flat=True)}

    @property
    def is_voter(self) -> bool:
        """Whether the person still votes for the same founder as before."""
        return Role.VOTER not in self.lost_roles and Role.VOTER in self.roles_in(self.remaining_active_member_pks)

    def roles_in(self, member_pks: Collection[int]) -> set[str]:
        """Return the roles that the person still has in any of these members."""
        if not (self.account and self.account.is_active):
            return set()
        return set(self.account.representations.filter(member__in=member_pks).values_list("role", flat=True))

    def works_on(self, *areas: str) -> bool:
        """Return whether the person works at the desk, on all of these areas."""
        return self.account is not None and works_on(self.account, *areas)


# This maps the name of a topic to the rule that says whether the person keeps an email. `contents.py` fills it.
KEEPS: dict[str, Callable[[Leaver, OutgoingMail], bool]] = {}
# These hooks get each email that the member may now miss, as it was before the recall, and may queue it for others.
PASSED_ON: list[Callable[[Leaver, OutgoingMail], None]] = []


def unsent_emails_to(address: str) -> OutgoingMailQuerySet:
    """Return the emails that can still be sent or resent to this address."""
    return OutgoingMail.objects.unsent().alias(address=Lower("to")).filter(address=address.lower())


def recall_emails(leaver: Leaver) -> None:
    """Recall the unsent emails to which the person is no longer entitled, including those that staff could resend."""
    theirs = list(unsent_emails_to(leaver.address).order_by("pk"))
    if not theirs:
        return
    lost_pks = {mail.pk for mail in theirs if not _may_keep_email(leaver, mail)}
    recalled = OutgoingMail.objects.filter(pk__in=lost_pks)
    recalled.recall()
    # A person who comes back can then be sent the same post, message or mailing again.
    repeatable = ~Q(announcement="") | Q(kind=LETTER) | Q(topic__startswith="mailing:")
    recalled.filter(repeatable, status=OutgoingMail.Status.DISCARDED).free_keys()
    # One copy of a mailing serves all of a person's members, so this member also misses one that is kept.
    missed = [mail for mail in theirs if mail.pk in lost_pks or mail.topic.startswith("mailing:")]
    for mail in missed:
        for pass_on in PASSED_ON:
            pass_on(leaver, mail)
    needed = OutgoingMail.objects.unsent().exclude(content=None).values("content")
    recalled.filter(confidential=True).exclude(content__in=needed).delete_bodies()


@contextmanager
def recalling_desk_emails(person: User) -> Iterator[None]:
    """Wrap a `with` block that changes the person's rights at the desk, and recall the emails that needed lost ones."""
    entitled = [mail for mail in unsent_emails_to(person.email) if _may_keep_email(_staff_leaver(mail), mail)]
    yield
    for mail in entitled:
        leaver = _staff_leaver(mail)
        if _may_keep_email(leaver, mail):
            continue
        OutgoingMail.objects.filter(pk=mail.pk).recall()
        for pass_on in PASSED_ON:
            pass_on(leaver, mail)


def _staff_leaver(mail: OutgoingMail) -> Leaver:
    """Return the recipient with their present rights. The rules need a member, so a blank one may stand in."""
    member = None
    if mail.topic.startswith("member:"):
        member = Member.with_mistakes.filter(pk=mail.topic_pk).first()
    leaver = Leaver(mail.to.lower(), member or Member(pk=0))
    if leaver.account:
        # A last day that has just passed would hide which rights are being lost.
        leaver.account.desk_until = None
    return leaver


def _may_keep_email(leaver: Leaver, mail: OutgoingMail) -> bool:
    rule = KEEPS.get(mail.topic.partition(":")[0])
    return rule is not None and rule(leaver, mail)


def may_keep_always(leaver: Leaver, mail: OutgoingMail) -> bool:
    """Keep the emails of a topic that has nothing to do with any member."""
    return True


def may_keep_if_staff(leaver: Leaver, mail: OutgoingMail) -> bool:
    """Keep the emails of a topic that is for the desk, if the person works there."""
    return leaver.works_on()


def may_keep_email_without_topic(leaver: Leaver, mail: OutgoingMail) -> bool:
    """Keep the code for a message that the person wrote, and its copy."""
    return mail.kind in ("message_code", "message_copy", "")


def may_keep_email_about_member(leaver: Leaver, mail: OutgoingMail) -> bool:
    """Keep what concerns another member or the loss itself, and what the person's remaining rights allow."""
    if mail.topic_pk not in leaver.member_and_merged_pks:
        return mail.kind != "voters_changed" or _is_notified_of_voter_changes(leaver, mail.topic_pk)
    if mail.series == REMOVAL or mail.kind == "access_declined":
        return True
    if mail.kind in FOR_STAFF and leaver.works_on(DeskArea.MEMBERS):
        return True
    if mail.kind == "message" and not leaver.lost_roles and leaver.works_on(DeskArea.MEMBERS):
        # The staff get the messages to a member for which nobody acts.
        return True
    if leaver.is_whole_membership:
        # The people of a suspended member still look after its record.
        return not leaver.member_leaves or mail.kind in ABOUT_LEAVING
    if mail.kind == "invitation":
        # It needs no role. Revoking the invitation, as a removal does, recalls its email.
        return True
    if mail.kind == "voter_appointed":
        return leaver.is_voter
    if mail.kind == "voters_changed" and leaver.is_voter:
        return True
    roles = leaver.roles_in([leaver.member.pk])
    if mail.kind in FOR_EVERY_ROLE:
        return bool(roles)
    return Role.OWNER in roles or (Role.EDITOR in roles and mail.kind in FOR_EDITORS)


def _is_notified_of_voter_changes(leaver: Leaver, founder_pk: int) -> bool:
    """Return whether the person is still among those who are told that another founder's voters have changed."""
    if leaver.is_voter or leaver.roles_in([founder_pk]):
        return True
    return was_removed(leaver.address, Member(pk=founder_pk))


def may_keep_mailing(leaver: Leaver, mail: OutgoingMail) -> bool:
    """Keep the coordinator's email if the person still acts for one of its members, in one of its roles."""
    if mail.kind == TEST:
        return leaver.works_on()
    mailing = Mailing.objects.filter(pk=mail.topic_pk).first()
    if mailing is None:
        return False
    chosen_pks = {merged_into or pk for pk, merged_into in mailing.members.values_list("pk", "merged_into")}
    if leaver.member.pk not in chosen_pks:
        return True
    # The coordinator may write to a member that is suspended already.
    suspended_before = leaver.remaining_suspended_member_pks.difference(
        departed_members(mailing).values_list("pk", flat=True)
    )
    remaining_pks = chosen_pks & (leaver.remaining_active_member_pks | suspended_before)
    if mailing.roles:
        return not leaver.roles_in(remaining_pks).isdisjoint(mailing.roles)
    return bool(remaining_pks)
