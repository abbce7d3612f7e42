"""Chooses the recipients of the emails about a written vote, and queues these emails.

Each member's emails are a series of their own, so a person who acts for two members gets one for each.
"""

from collections.abc import Iterable, Mapping
from datetime import datetime

from django.conf import settings
from django.db.models import F
from django.utils import timezone

from applications.emails import recipient_for_user, staff_recipients
from applications.models import Question
from applications.models.ballot import FoundersVote
from applications.questions.roll import VotingRight, voting_rights
from applications.vote_links import VoteLink
from cluster_portal.identity.current import caching_identity
from cluster_portal.mail.kinds import GAVE_ADDRESS
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.outbox import Recipient, queue_notification
from members.emails import invitation_outbox_key
from members.models import Member, MemberInvitation, User
from members.people.contact_persons import classify_contacts
from members.people.invitations import make_invitation_token
from members.people.represented import listed_access_address, listed_access_addresses, was_removed

TEMPLATE_PREFIX = "applications/emails/question_"
# These emails have the whole question. An invited contact person gets the invitation in their place.
CALLS = ("please_vote", "ballot_reminder", "voting_extended")
# These report what the desk did in a member's name. They also go to its contact person.
ABOUT_PAPER_VOTE = ("vote_recorded", "paper_vote_removed")
# These are out of date once the vote has ended.
ABOUT_OPEN_VOTE = (*CALLS, *ABOUT_PAPER_VOTE, "vote_receipt", "vote_withdrawn")


def series_of(question_topic: str, member_pk: int) -> str:
    """Return the series of one member's emails about a question."""
    return f"{question_topic}:member:{member_pk}"


def recall_emails(question: Question, *mails: str) -> None:
    """Recall the question's unsent emails of these kinds."""
    OutgoingMail.objects.filter(topic=question.topic, kind__in=mails).recall()


def email_staff(question: Question, mail: str, **about: object) -> None:
    """Queue the email named `mail` to the staff who work on ballots."""
    _queue(question, mail, staff_recipients(), about, series=question.topic)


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
        _email_invited_contacts(question, mail, members)
    if mail in ABOUT_PAPER_VOTE:
        contacts = _contacts_besides(rights, members)
        for member in members:
            if member.pk in contacts:
                _queue_for_member(question, mail, member, [contacts[member.pk]], about or {})


def email_rights(
    question: Question,
    mail: str,
    rights: Iterable[VotingRight],
    *,
    after: datetime | None = None,
    about: Mapping[str, object] | None = None,
) -> None:
    """Queue the email named `mail` with a personal link for each right. Not even the staff can read such an email."""
    with caching_identity():
        for right in rights:
            member = right.role.member
            link = VoteLink.make(question.ballot, member, right.role.user, after=after)
            recipient = recipient_for_user(right.role.user, vote_link=link)
            _queue_for_member(question, mail, member, [recipient], about or {}, confidential=True)


def email_members(question: Question, mail: str, stands: list[FoundersVote], **about: object) -> None:
    """Tell the active members how the vote has ended, each with its own stand, through its people and its contact."""
    members = [stand.founder for stand in stands]
    rights = voting_rights(question, members)
    recipients: dict[int, list[Recipient]] = {}
    for right in rights:
        recipients.setdefault(right.role.member_id, []).append(recipient_for_user(right.role.user))
    for member_pk, contact in _contacts_besides(rights, members).items():
        recipients.setdefault(member_pk, []).append(contact)
    with caching_identity():
        for stand in stands:
            if stand.founder.pk in recipients:
                _queue_for_member(
                    question, mail, stand.founder, recipients[stand.founder.pk], {**about, "stand": stand}
                )


def email_new_representative(question: Question, right: VotingRight) -> None:
    """Tell a member's contact person that a main representative was appointed during the vote.

    Staff can replace the contact person too, so the one at the opening is told as well. As that person may have left,
    the email says nothing about the question itself.
    """
    member = right.role.member
    at_opening = question.roll.filter(member=member, user=None).values_list("address", flat=True)
    addresses = [listed_access_address(member), *(one for one in at_opening if not was_removed(one, member))]
    recipients = _contact_recipients(address for address in addresses if address)
    _queue_for_member(question, "new_representative", member, list(recipients.values()), {"right": right})


def _email_invited_contacts(question: Question, mail: str, members: list[Member]) -> None:
    """Send the question with their invitation to the contact persons who must accept it before they can vote."""
    concerned = Member.objects.filter(pk__in=[member.pk for member in members], is_founder=False)
    # A vote can last longer than an invitation, so each call renews those that were sent for it.
    MemberInvitation.objects.filter(
        organisation__in=concerned.public().lacking("owner"),
        email__iexact=F("organisation__contact_email"),
        is_to_contact=True,
        invited_at__gte=question.ballot.opened_at,
        accepted_at=None,
        revoked_at=None,
    ).update(invited_at=timezone.now())
    with caching_identity():
        for contact in classify_contacts(concerned).invitable:
            invitation = contact.earlier
            if invitation is None or not contact.has_valid_invitation:
                continue
            about = {
                "founder": contact.member,
                "invitation": invitation,
                "token": make_invitation_token(invitation),
                "occasion": mail,
            }
            # Revoking an invitation recalls the emails of its series.
            series = invitation_outbox_key(invitation)
            _queue(question, mail, [contact.recipient], about, series=series, text="invitation", confidential=True)


def _contacts_besides(rights: list[VotingRight], members: list[Member]) -> dict[int, Recipient]:
    """Return the contact person of each active member, by its primary key, unless they have one of these rights.

    The contact person is the one who notices if a stranger votes in the member's name. A founder's voters were
    announced when they were appointed, so a founder that has one needs no such witness.
    """
    with_voter = [right.role.member_id for right in rights if right.role.member.is_founder and right.may_vote]
    concerned = Member.objects.public().filter(pk__in=[member.pk for member in members]).exclude(pk__in=with_voter)
    addresses = listed_access_addresses(concerned)
    recipients = _contact_recipients(addresses.values())
    told = {(right.role.member_id, right.role.user.email) for right in rights}
    return {pk: recipients[address.lower()] for pk, address in addresses.items() if (pk, address.lower()) not in told}


def _contact_recipients(addresses: Iterable[str]) -> dict[str, Recipient]:
    """Return a recipient for each address, in lower case. It gets no link, because the page may be closed to it."""
    lowered = [address.lower() for address in addresses]
    languages = dict(User.objects.filter(email__in=lowered).values_list("email", "language"))
    alone = {"is_contact": True, "got_because": GAVE_ADDRESS}
    return {one: Recipient(one, languages.get(one, settings.LANGUAGE_CODE), alone=alone) for one in lowered}


def _queue_for_member(
    question: Question,
    mail: str,
    member: Member,
    recipients: list[Recipient],
    about: Mapping[str, object],
    *,
    confidential: bool = False,
) -> None:
    series = series_of(question.topic, member.pk)
    _queue(question, mail, recipients, {"founder": member, **about}, series=series, confidential=confidential)


def _queue(
    question: Question,
    mail: str,
    recipients: list[Recipient],
    about: Mapping[str, object],
    *,
    series: str,
    text: str = "",
    confidential: bool = False,
) -> None:
    """Queue an email of the kind `mail`. `text` names its template if that has another name."""
    queue_notification(
        TEMPLATE_PREFIX + (text or mail),
        recipients,
        {"question": question, "ballot": question.ballot, **about},
        topic=question.topic,
        series=series,
        kind=mail,
        confidential=confidential,
    )
