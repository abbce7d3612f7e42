"""Whom an email to members reaches, and which members it leaves out and why.

Every step that emails members takes its recipients from a `Reach` and shows that same `Reach` with the template
`admin/members/reach.html`. So the page cannot promise more than is sent.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass

from django.utils.translation import gettext as _

from cluster_portal.mail.models import BadAddress, Subscription
from cluster_portal.mail.outbox import Recipient, closed_addresses, without_repeats
from members.models import Member


@dataclass(frozen=True)
class Reach:
    """Who gets an email. `left_out` has the members that it does not reach, under the sentence that says why."""

    recipients: list[Recipient]
    left_out: dict[str, list[Member]]
    member_count: int

    @property
    def reached_count(self) -> int:
        return self.member_count - sum(map(len, self.left_out.values()))


def reach_among(
    people: Mapping[Member, Sequence[Recipient]],
    announcement: str,
    *,
    one_of_each: bool = False,
    excluded: Mapping[int, str] | None = None,
    already_told: Collection[str] = (),
    also_refuse: Callable[[Recipient], str] | None = None,
) -> Reach:
    """Choose the recipients among the `people` of each member, who are listed in order of preference.

    `announcement` is what people may have opted out of; it is empty for an email that nobody can refuse.
    `excluded` gives the reason for leaving a member out altogether, by its primary key.
    `already_told` are the lower-case addresses that have this email already.
    `also_refuse` returns a further reason why a person gets no email, or an empty string.
    """
    closed = closed_addresses()
    opted_out = Subscription.objects.refused(announcement) if announcement else set()
    bad = set(BadAddress.objects.values_list("address", flat=True))

    def obstacle(person: Recipient) -> str:
        if person.email.lower() in closed:
            return _("Their account is closed:")
        if person.email.lower() in opted_out:
            return _("They do not want such emails:")
        return also_refuse(person) if also_refuse else ""

    def choose(candidates: Sequence[Recipient]) -> tuple[list[Recipient], str]:
        """One member's recipients, and the reason if the email does not reach it."""
        if not candidates:
            return [], _("They have nobody to write to:")
        willing = [person for person in candidates if not obstacle(person)]
        if not willing:
            return [], obstacle(candidates[0])
        willing.sort(key=lambda person: person.email.lower() in bad)
        chosen = willing[:1] if one_of_each else willing
        new = [person for person in chosen if person.email.lower() not in already_told]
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
    return Reach(without_repeats(recipients), left_out, len(people))
