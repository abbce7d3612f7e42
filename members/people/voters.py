"""A founder's voters: whoever appoints or removes one, those who could object hear of it before a new voter
may vote.
"""

from collections.abc import Iterable
from datetime import UTC, datetime
from typing import Any

from django.core.exceptions import ValidationError
from django.db import transaction
from django.db.models import Exists, OuterRef, QuerySet
from django.utils.html import format_html, format_html_join
from django.utils.translation import gettext

from cluster_portal.base.database import lock_table
from members import emails
from members.models import Member, Representative, User, VoterEvent, VoterNotice

AT_ONCE = datetime(1970, 1, 1, tzinfo=UTC)


@transaction.atomic
def tell_of_changes() -> int:
    """Email about what nobody was told of yet: the history has it, however it was done. Returns of how many founders'
    changes.
    """
    lock_table(VoterNotice)  # two workers at once tell it once
    events = VoterEvent.objects.filter(notice=None).select_related("member", "user", "pgh_context").order_by("pgh_id")
    occasions: dict[tuple[Member, datetime], list] = {}  # what was done to a founder's voters in one transaction
    for event in events:
        occasions.setdefault((event.member, event.pgh_created_at), []).append(event)
    for (founder, _moment), changes in occasions.items():
        emails.voters_changed(founder, changes)
    VoterNotice.objects.bulk_create(VoterNotice(event=event) for event in events)
    return len(occasions)


def left_without_voter(gone: Iterable[int]) -> QuerySet[Member]:
    """The founders for which nobody could vote any more if the roles with these keys were gone, and
    somebody can now.
    """
    voters = Representative.objects.filter(role=Representative.Role.VOTER, user__is_active=True)
    others = voters.exclude(pk__in=gone).filter(member=OuterRef("pk"))
    return Member.objects.founders().filter(pk__in=voters.filter(pk__in=gone).values("member")).exclude(Exists(others))


def ask_about_voters(sent: Any, founders: Iterable[Member]) -> None:
    """Refuse once to leave founders without a voter: the ValidationError carries what `sent` brings back when the page
    is saved again.
    """
    agreed = sent.getlist("without_voter") if sent else []
    lacking = [founder for founder in founders if str(founder.pk) not in agreed]
    if lacking:
        marks = format_html_join(
            "", '<input type="hidden" name="without_voter" value="{}">', ((one.pk,) for one in lacking)
        )
        names = ", ".join(map(str, lacking))
        words = gettext("After this nobody can vote for %(founders)s. Add another voter, or save again to confirm.")
        raise ValidationError(format_html("{}{}", words % {"founders": names}, marks), "without_voter")


def create_voter(founder: Member, person: User) -> Representative:
    """A voter with whom the founders' portal begins: it may vote at once, and nobody needs to be told."""
    role = Representative.objects.create(
        member=founder, user=person, role=Representative.Role.VOTER, votes_from=AT_ONCE
    )
    VoterNotice.objects.bulk_create(VoterNotice(event=event) for event in role.voter_events.all())
    return role
