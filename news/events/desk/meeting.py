"""The members at a meeting: which of them count, and how many have come.

People read a quorum off these numbers, so later changes of membership must not alter those of a past event.
"""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime, timedelta

from django.db.models import Exists, OuterRef, Q
from django.utils import timezone
from django.utils.translation import gettext, ngettext

from members.models import Member, MembershipStep
from members.namesakes import distinct_names
from news.models import Post


@dataclass(frozen=True)
class MemberTurnout:
    """The primary keys of the members that count at an event, and the number of those that have come."""

    member_pks: set[int]
    present: int
    is_over: bool
    caveat: str = ""

    @property
    def sentence(self) -> str:
        """Return the count in words, or "" after an event at which no member was ticked, where 0 would be a guess."""
        if not self.member_pks or (self.is_over and not self.present):
            return ""
        if self.is_over:
            message = ngettext(
                "%(count)d of %(total)d members was present.",
                "%(count)d of %(total)d members were present.",
                self.present,
            )
        else:
            message = ngettext(
                "%(count)d of %(total)d members is here.", "%(count)d of %(total)d members are here.", self.present
            )
        count = message % {"count": self.present, "total": len(self.member_pks)}
        return f"{count} {self.caveat}".strip()


def count_members(post: Post) -> MemberTurnout | None:
    """Count the members with somebody marked as present. Return None if the event counts none, or not yet."""
    if not post.counts_members or not post.takes_attendance:
        return None
    member_pks = counted_member_pks(post)
    arrived = post.registrations.listed().filter(attended=True).values_list("member", flat=True)
    return MemberTurnout(
        member_pks, len(member_pks.intersection(arrived)), post.is_over, describe_undated(post, member_pks)
    )


def describe_undated(post: Post, counted_pks: set[int]) -> str:
    """Say how many members were entered after the event without a joining date, or return "" if none was."""
    if not post.is_over:
        return ""
    entered_later = post.invited_members().filter(created_at__gt=post.ends_at).exclude(pk__in=counted_pks)
    if undated := entered_later.filter(joined_on=None).count():
        return gettext("Members left out because their joining date is unknown: %(undated)d.") % {"undated": undated}
    return ""


def counted_member_pks(post: Post) -> set[int]:
    """Return the primary keys of the members that are expected at the event: all, or those of its working group."""
    member_pks = active_member_pks(post)
    if post.invited_area_id:
        meeting = Post.objects.filter(pk=post.pk).expecting(OuterRef(OuterRef("pk")))
        member_pks &= set(Member.objects.filter(Exists(meeting)).values_list("pk", flat=True))
    return member_pks


def active_member_pks(post: Post) -> set[int]:
    """Return the primary keys of the active members, or of those that were active when the event ended."""
    if post.ends_at and post.is_over:
        return _member_pks_active_at(post.ends_at)
    return set(Member.objects.public().values_list("pk", flat=True))


def _member_pks_active_at(moment: datetime) -> set[int]:
    """Return the primary keys of the members that were active at a past moment.

    The register has only days. A change of that very day counts if it had been entered by then, so a meeting's own
    admissions and exclusions, which are entered afterwards, leave its count alone.
    """
    day = timezone.localdate(moment)
    steps = MembershipStep.objects.filter(kind__in=MembershipStep.OF_STATUS)
    later_that_day = steps.filter(day=day, made_at__gt=moment)
    later = later_that_day | steps.filter(day__gt=day)

    is_entered_later = Q(pk__in=later_that_day.values("member")) | Q(created_at__gt=moment)
    members = Member.objects.on(day).exclude(is_entered_later)
    members |= Member.objects.on(day - timedelta(days=1)).filter(is_entered_later)

    next_kinds = dict(later.order_by("-day", "-pk").values_list("member", "kind"))
    last_kinds = dict(steps.exclude(pk__in=later).order_by("day", "pk").values_list("member", "kind"))
    active = set()
    for pk, status in members.values_list("pk", "status"):
        if next_kinds.get(pk) in (MembershipStep.Kind.SUSPEND, MembershipStep.Kind.RETURN):
            # The next step proves the status, whereas the last one may have come from a merged duplicate.
            was_active = next_kinds[pk] == MembershipStep.Kind.SUSPEND
        elif pk in next_kinds:
            was_active = last_kinds.get(pk) != MembershipStep.Kind.SUSPEND
        else:
            was_active = status == Member.Status.ACTIVE
        if was_active:
            active.add(pk)
    return active


def label_members(member_pks: Collection[int]) -> dict[int, str]:
    """Return these members' names by primary key, in alphabetical order. Equal names get a code or a number."""
    members = Member.objects.filter(pk__in=member_pks).only("name", "company_code", "number")
    return distinct_names(list(members))
