"""What the desk says about new voters, who get no link to a ballot until their wait is over."""

from collections import defaultdict
from collections.abc import Iterable

from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext as _

from applications import emails
from cluster_portal.mail.outbox import Recipient
from members.models import Member


def describe_waiting_voters(founders: Iterable[Member]) -> list[str]:
    """Return a sentence for each time from which new voters of these founders can vote."""
    waiting = defaultdict(list)
    for role in emails.voting_representatives(founders).filter(votes_from__gt=timezone.now()):
        moment = date_format(timezone.localtime(role.votes_from), "DATETIME_FORMAT")
        waiting[moment].append(f"{role.user} ({role.member})")
    sentence = _(
        "These new voters can vote only from %(moment)s, and get the link then if their vote is still needed:"
        " %(people)s."
    )
    return [sentence % {"moment": moment, "people": ", ".join(people)} for moment, people in waiting.items()]


def vote_link_recipients(founders: Iterable[Member]) -> list[Recipient]:
    """Return the voters of these founders who would get a link to the ballot now."""
    roles = emails.voting_representatives(founders)
    return [emails.recipient_for_user(role.user) for role in roles if not role.waits_until]
