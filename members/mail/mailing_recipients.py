"""Works out which people an email to members reaches, and which members it misses and why.

Every step that emails members takes its recipients from a `MailingRecipients` and displays that same object with the
template `admin/members/reach.html`. So the page cannot promise more than is sent.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass

from django.utils.translation import gettext as _

from cluster_portal.mail.models import BadAddress, Subscription
from cluster_portal.mail.outbox import Recipient, deactivated_account_addresses, deduplicate_recipients
from members.models import Member


@dataclass(frozen=True)
class MailingRecipients:
    """The recipients of an email to members. `left_out` maps each reason to the members missed for that reason."""

    recipients: list[Recipient]
    left_out: dict[str, list[Member]]
    member_count: int

    @property
    def reached_count(self) -> int:
        return self.member_count - sum(map(len, self.left_out.values()))


def find_recipients_and_left_out(
    people: Mapping[Member, Sequence[Recipient]],
    announcement: str,
    *,
    one_of_each: bool = False,
    excluded: Mapping[int, str] | None = None,
    already_emailed: Collection[str] = (),
    also_refuse: Callable[[Recipient], str] | None = None,
) -> MailingRecipients:
    """Return the recipients of an email to members, and which members it misses and why.

    `people` maps each member to its possible recipients, in order of preference.

    Arguments:
        announcement: The category of email that people may have opted out of. It is empty if they cannot opt out.
        one_of_each: Choose only one person for each member.
        excluded: The reason for leaving out a member altogether, by its primary key.
        already_emailed: The lower-case email addresses that already have this email.
        also_refuse: A function that returns a further reason to skip a person, or an empty string.
    """
    closed = deactivated_account_addresses()
    opted_out: set[str] = set()
    if announcement:
        opted_out = Subscription.objects.refused(announcement)
    bad = set(BadAddress.objects.values_list("address", flat=True))

    def reason_to_skip(person: Recipient) -> str:
        """Return why this person gets no email, or an empty string if they get it."""
        if person.email.lower() in closed:
            return _("Their account is closed:")
        if person.email.lower() in opted_out:
            return _("They do not want such emails:")
        if also_refuse:
            return also_refuse(person)
        return ""

    def choose(candidates: Sequence[Recipient]) -> tuple[list[Recipient], str]:
        """Choose among one member's possible recipients, and return (recipients, problem).

        `problem` says why the email will probably not reach the member, and is empty if it will. There can be both
        recipients and a problem, if their email addresses have been rejecting emails.
        """
        if not candidates:
            return [], _("These members have no email address that can be used:")
        chosen = [person for person in candidates if not reason_to_skip(person)]
        if not chosen:
            return [], reason_to_skip(candidates[0])
        # Email addresses that a server has rejected come last.
        chosen.sort(key=lambda person: person.email.lower() in bad)
        if one_of_each:
            chosen = chosen[:1]
        new = [person for person in chosen if person.email.lower() not in already_emailed]
        if not new:
            return [], _("They have been emailed about it already:")
        if new[0].email.lower() in bad:
            return new, _("They are sent the email, but their address has not accepted any lately:")
        return new, ""

    recipients: list[Recipient] = []
    left_out: dict[str, list[Member]] = {}
    for member, candidates in people.items():
        why = (excluded or {}).get(member.pk, "")
        if not why:
            chosen, why = choose(candidates)
            recipients += chosen
        if why:
            left_out.setdefault(why, []).append(member)
    return MailingRecipients(recipients=deduplicate_recipients(recipients), left_out=left_out, member_count=len(people))
