"""Chooses the recipients of the emails about a written vote, and queues these emails.

Each member's emails are a series of their own, so a person who acts for two members gets one for each.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from datetime import datetime, timedelta
from typing import NamedTuple
from uuid import uuid4

from django.db.models import prefetch_related_objects
from django.utils import timezone

from applications.emails import find_recalled_calls, recipient_for_user, staff_recipients
from applications.models import Question
from applications.models.ballot import Stand
from applications.questions.replies import reply_address_of
from applications.questions.roll import VotingRight, voting_rights
from applications.vote_links import VoteLink
from cluster_portal.mail.kinds import GAVE_ADDRESS
from cluster_portal.mail.labels import Label
from cluster_portal.mail.models import OutgoingMail, Wording
from cluster_portal.mail.outbox import Recipient, queue_mails
from members.models import Member, MemberInvitation, Representative, User
from members.models.member import MemberQuerySet
from members.people.contact_persons import Contact, classify_contacts
from members.people.emails import invitation_outbox_key
from members.people.invitations import make_invitation_token
from members.people.languages import account_languages, address_as_recipient
from members.people.represented import listed_access_address, listed_access_addresses, was_removed

TEMPLATE_PREFIX = "applications/emails/question_"
# These emails have the whole question. An invited contact person gets the invitation in their place.
CALLS = ("please_vote", "ballot_reminder", "voting_extended")
# These report what the desk did in a member's name. They also go to its witnesses (`_witnesses_besides`).
ABOUT_PAPER_VOTE = ("vote_recorded", "paper_vote_removed")
# These are out of date once the vote has ended.
ABOUT_OPEN_VOTE = (*CALLS, *ABOUT_PAPER_VOTE, "vote_receipt", "vote_withdrawn")
# These also go to the contact person at the opening, who may have left, so they say nothing about the question itself.
WARNINGS = ("new_representative", "contact_replaced")
RENEW_BEFORE_EXPIRY = timedelta(days=2)


class _Copy(NamedTuple):
    """One recipient's copy of an email, the series to which it belongs, and the role that justifies it."""

    series: str
    role: str
    recipient: Recipient


def series_of(question_topic: str, member_pk: int) -> str:
    """Return the series of one member's emails about a question."""
    return Label.of(question_topic, "member", member_pk)


def recall_emails(question: Question, *mails: str) -> None:
    OutgoingMail.objects.filter(topic=question.topic, kind__in=mails).recall()


def email_staff(question: Question, mail: str, **about: object) -> None:
    copies = [_Copy(question.topic, "desk:applications", recipient) for recipient in staff_recipients()]
    _queue(question, mail, copies, about)


def email_vote_links(
    question: Question,
    mail: str,
    members: Iterable[Member],
    *,
    without: User | None = None,
    after: datetime | None = None,
    about: Mapping[str, object] | None = None,
) -> None:
    """Queue the email named `mail` to those who may vote for the members now, and to the contacts it concerns."""
    members = list(members)
    rights = [right for right in voting_rights(question, members) if right.may_vote]
    email_rights(question, mail, [right for right in rights if right.role.user != without], after=after, about=about)
    if mail in CALLS:
        question.roll.filter(pk__in=[right.entry.pk for right in rights if right.entry.pk]).update(is_called=True)
        renew_invitations(question, members)
        _email_invitations(question, mail, _invited_contacts(members))
    if mail in ABOUT_PAPER_VOTE:
        witnesses = _witnesses_besides(rights, members)
        for member in members:
            _queue(question, mail, _copies_for_member(question, member, witnesses[member.pk]), about)
            if mail == "vote_recorded" and all(right.role.member_id != member.pk for right in rights):
                _warn_replaced_contact(question, member, witnesses[member.pk])


def email_rights(
    question: Question,
    mail: str,
    rights: Iterable[VotingRight],
    *,
    after: datetime | None = None,
    about: Mapping[str, object] | None = None,
) -> None:
    """Queue the email named `mail` with a personal link for each right. Not even the staff can read such an email."""
    copies = []
    for right in rights:
        member = right.role.member
        link = VoteLink.make(question.ballot, member, right.role.user, after=after)
        recipients = [recipient_for_user(right.role.user)]
        copies += _copies_for_member(question, member, recipients, right.role.role, vote_link=link)
    _queue(question, mail, copies, about, confidential=True)


def email_members(
    question: Question, mail: str, stands: list[Stand], *, without: Collection[str] = (), **about: object
) -> None:
    """Tell the active members how the vote has ended, each with its own stand, through its people and its contact."""
    members = [stand.member for stand in stands]
    rights = voting_rights(question, members)
    recipients = _witnesses_besides(rights, members)
    for right in rights:
        recipients[right.role.member_id].append(recipient_for_user(right.role.user))
    prefetch_related_objects([stand.vote for stand in stands if stand.vote], "voter")
    copies = []
    for stand in stands:
        copies += _copies_for_member(question, stand.member, recipients[stand.member.pk], stand=stand)
    _queue(question, mail, [copy for copy in copies if copy.recipient.email.lower() not in without], about)


def addresses_told_of_correction(question: Question) -> set[str]:
    """Return the addresses, in lower case, whose call to vote on a corrected question says that old votes are void."""
    own_wordings = Wording.objects.filter(
        template__in=[TEMPLATE_PREFIX + "please_vote", TEMPLATE_PREFIX + "invitation"]
    )
    if own_wordings.exclude(text__contains="{repeated}").exists():
        return set()
    return {
        address.lower() for address in OutgoingMail.objects.filter(topic=question.topic).values_list("to", flat=True)
    }


def email_new_representative(question: Question, right: VotingRight) -> None:
    """Tell a member's contact person that a main representative was appointed during the vote.

    Staff can replace the contact person too, so the one at the opening is told as well. As that person may have left,
    the email says nothing about the question itself.
    """
    member = right.role.member
    addresses = [listed_access_address(member), *_contacts_at_opening(question, member)]
    unanswered = member.memberinvitations.filter(is_to_contact=True, accepted_at=None, revoked_at=None)
    invited = {invitation.email.lower() for invitation in unanswered} - {right.role.user.email}
    for address in dict.fromkeys(address.lower() for address in addresses if address):
        recipient = _contact_recipient(member, address)
        about = {"right": right, "was_invited": address in invited}
        _queue(question, "new_representative", _copies_for_member(question, member, [recipient]), about)


def _warn_replaced_contact(question: Question, member: Member, witnesses: list[Recipient]) -> None:
    """Tell the contact person at the opening that a paper vote was recorded, unless they are among its witnesses."""
    addresses = _contacts_at_opening(question, member) - {witness.email for witness in witnesses}
    recipients = [_contact_recipient(member, address) for address in addresses]
    _queue(question, "contact_replaced", _copies_for_member(question, member, recipients))


def _contacts_at_opening(question: Question, member: Member) -> set[str]:
    addresses = question.roll.filter(member=member, user=None).values_list("address", flat=True)
    return {address for address in addresses if not was_removed(address, member)}


def call_new_representatives(question: Question, rights: list[VotingRight]) -> None:
    """Ask these people to vote, except those who got the question with their invitation and did not have to wait."""
    called_series = _called_series(question)
    accepted = MemberInvitation.objects.filter(accepted_by__in=[right.role.user_id for right in rights])
    asked = {
        (one.organisation_id, one.accepted_by_id) for one in accepted if invitation_outbox_key(one) in called_series
    }
    unasked = [one for one in rights if one.entry.votes_from or (one.role.member_id, one.role.user_id) not in asked]
    email_rights(question, "please_vote", unasked)


def repeat_recalled_calls(question: Question, rights: list[VotingRight]) -> bool:
    """Ask those to vote whose call was recalled and whose vote is missing. Return whether there were any."""
    recalled = find_recalled_calls(question.topic)
    if not recalled:
        return False
    missing_pks = {member.pk for member in question.ballot.missing}
    awaited = [one for one in rights if one.may_vote and one.role.member_id in missing_pks]
    unasked = [
        one for one in awaited if (series_of(question.topic, one.role.member_id), one.role.user.email) in recalled
    ]
    email_rights(question, "please_vote", unasked)
    return bool(unasked)


def call_new_contacts(question: Question) -> bool:
    """Send the question to the invited contact persons who lack it, and return whether there were any."""
    called_series = _called_series(question)
    uncalled = {
        invitation: contact
        for invitation, contact in _invited_contacts(question.ballot.missing).items()
        if invitation_outbox_key(invitation) not in called_series
    }
    _email_invitations(question, "please_vote", uncalled)
    return bool(uncalled)


def _called_series(question: Question) -> set[str]:
    calls = OutgoingMail.objects.filter(topic=question.topic, kind__in=CALLS, recalled=False)
    return set(calls.values_list("series", flat=True))


def _without_founders(members: list[Member]) -> MemberQuerySet:
    return Member.objects.public().filter(pk__in=[member.pk for member in members], is_founder=False)


def renew_invitations(question: Question, members: list[Member]) -> bool:
    """Renew the contact persons' invitations that are running out during the vote. Return whether there were any."""
    ballot = question.ballot
    soon = min(timezone.now() + RENEW_BEFORE_EXPIRY, ballot.closes_at)
    invitations = [
        contact.earlier
        for contact in classify_contacts(_without_founders(members)).invitable
        if contact.earlier and (contact.has_valid_invitation or contact.earlier.is_to_contact)
    ]
    expiring_pks = [one.pk for one in invitations if ballot.opened_at < one.expires_at < soon]
    return bool(MemberInvitation.objects.filter(pk__in=expiring_pks).update(invited_at=timezone.now()))


def _invited_contacts(members: list[Member]) -> dict[MemberInvitation, Contact]:
    """Return the contact persons who must accept an invitation before they can vote, by that invitation."""
    contacts = classify_contacts(_without_founders(members)).invitable
    return {contact.earlier: contact for contact in contacts if contact.earlier and contact.has_valid_invitation}


def _email_invitations(question: Question, mail: str, contacts: dict[MemberInvitation, Contact]) -> None:
    """Send the question to each contact person, with their invitation in place of a link to vote."""
    at_opening = set(question.roll.filter(user=None).values_list("member", "address"))
    voted_pks = set(question.ballot.votes.filter(objected_at=None).values_list("founder", flat=True))
    copies = []
    for invitation, contact in contacts.items():
        alone = {
            "founder": contact.member,
            "has_voted": contact.member.pk in voted_pks,
            "token": make_invitation_token(invitation),
            "must_wait": (contact.member.pk, invitation.email.lower()) not in at_opening,
        }
        # Revoking an invitation recalls the emails of its series.
        series = invitation_outbox_key(invitation)
        copies.append(_Copy(series, f"person:{contact.member.pk}", contact.recipient._replace(alone=alone)))
    _queue(question, mail, copies, {"occasion": mail}, text="invitation", confidential=True)


def _witnesses_besides(rights: list[VotingRight], members: list[Member]) -> dict[int, list[Recipient]]:
    """Return who would notice a false vote in each member's name, by its primary key, except holders of these rights.

    That is the contact person and, if nobody may vote for the member, its representatives. A founder's voters were
    announced when they were appointed, so a founder that has one needs no witness.
    """
    active = Member.objects.public().filter(pk__in=[member.pk for member in members])
    can_vote = {right.role.member_id for right in rights if right.may_vote}
    contacts = listed_access_addresses(active.exclude(pk__in=can_vote, is_founder=True))
    roles = Representative.objects.filter(member__in=active.exclude(pk__in=can_vote), user__is_staff=False)
    found = {(pk, address.lower()) for pk, address in [*contacts.items(), *roles.values_list("member", "user__email")]}
    found -= {(right.role.member_id, right.role.user.email) for right in rights}
    languages = account_languages(address for _pk, address in found)
    members_by_pk = {member.pk: member for member in members}
    witnesses: dict[int, list[Recipient]] = {member.pk: [] for member in members}
    for pk, address in sorted(found):
        witnesses[pk].append(_contact_recipient(members_by_pk[pk], address, languages))
    return witnesses


def _contact_recipient(member: Member, address: str, languages: Mapping[str, str] | None = None) -> Recipient:
    """Return the address as a recipient, in lower case. It gets no link, because the page may be closed to it."""
    recipient = address_as_recipient(member, address.lower(), languages)
    return recipient._replace(alone={"is_contact": True, "got_because": GAVE_ADDRESS})


def _copies_for_member(
    question: Question, member: Member, recipients: Iterable[Recipient], role: str = "person", **about: object
) -> list[_Copy]:
    """Return the recipients' copies in the member's series. `about` is added to the context of these copies."""
    copies = []
    for recipient in recipients:
        alone = {"founder": member, **about, **(recipient.alone or {})}
        series = series_of(question.topic, member.pk)
        copies.append(_Copy(series, f"{role}:{member.pk}", recipient._replace(alone=alone)))
    return copies


def _queue(
    question: Question,
    mail: str,
    copies: list[_Copy],
    about: Mapping[str, object] | None = None,
    *,
    text: str = "",
    confidential: bool = False,
) -> None:
    """Queue the copies of an email of the kind `mail`. `text` names its template if that has another name."""
    if not copies:
        return
    reply_to = reply_address_of(question)
    context = {
        "question": question,
        "ballot": question.ballot,
        "entitled_count": question.ballot.entitled.count(),
        "documents": question.documents,
        "reply_address": reply_to,
        **(about or {}),
    }
    for batch in _split_repeated_addresses(copies):
        queue_mails(
            key=f"{question.topic}:{mail}:{uuid4()}",
            recipients=[copy.recipient for copy in batch],
            template=TEMPLATE_PREFIX + (text or mail),
            context=context,
            topic=question.topic,
            series={copy.recipient.email: copy.series for copy in batch},
            roles={copy.recipient.email: [copy.role] for copy in batch},
            kind=mail,
            reply_to=reply_to,
            confidential=confidential,
        )


def _split_repeated_addresses(copies: list[_Copy]) -> list[list[_Copy]]:
    """Return the fewest batches in which no address repeats, because the outbox sends one copy for each key."""
    times_seen: Counter[str] = Counter()
    batches: dict[int, list[_Copy]] = {}
    for copy in copies:
        address = copy.recipient.email.lower()
        batches.setdefault(times_seen[address], []).append(copy)
        times_seen[address] += 1
    return list(batches.values())
