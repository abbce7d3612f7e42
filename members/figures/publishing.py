"""Publishing and withdrawing a year's totals.

Each figure is decided separately. Otherwise four new numbers of employees would let one new turnover through.
"""

from collections.abc import Collection
from dataclasses import dataclass

from django.db import transaction
from django.utils import timezone

from cluster_portal.base.database import lock_table
from cluster_portal.identity.models import Identity
from members.figures import disclosure
from members.figures.checksums import changed_members, checksums_by_member
from members.figures.totals import Total, calculate_totals
from members.models import Member, PublishedTotal, YearlyFigures


@dataclass(frozen=True)
class TotalReview:
    """One figure's total of today's answers, compared with what was last published."""

    total: Total
    shown: PublishedTotal | None
    withdrawn: PublishedTotal | None
    # This is the unsaved snapshot of today's answers. It is None if there is a reason to withhold it.
    draft: PublishedTotal | None
    why_withheld: str
    # This tells whether any answer differs from the last publication. `changes` counts those that hide each other.
    is_outdated: bool
    changes: int
    exposes_late_answer: bool
    # This tells whether the last publication counts a duplicate or a record entered by mistake. Only the desk
    # sees `shown` then.
    is_miscounted: bool = False

    @property
    def is_ready_to_publish(self) -> bool:
        """Return whether publishing stores the draft, without anybody calling it a correction."""
        if self.draft is None:
            return False
        if self.is_outdated:
            return self.changes >= disclosure.FEWEST_ANSWERS and not self.exposes_late_answer
        return self.shown is None

    @property
    def is_correctable(self) -> bool:
        """Return whether only a correction can bring what is shown into line with the answers."""
        return self.is_outdated and not self.is_ready_to_publish and bool(self.shown or self.draft)

    @property
    def restorable_total(self) -> PublishedTotal | None:
        """Return the withdrawn total if answers have changed since, but no new total is ready to replace it."""
        return self.withdrawn if self.is_outdated and not self.is_ready_to_publish else None

    @property
    def can_change(self) -> bool:
        """Return whether the step that publishes can do anything about this total."""
        return self.is_ready_to_publish or self.is_correctable or self.restorable_total is not None


def review_totals(year: int) -> list[TotalReview]:
    """Return a review of each of the year's figures that has an answer or is shown outside the desk."""
    current = {total.name: total for total in calculate_totals(year)}
    snapshots = PublishedTotal.objects.filter(year=year).annotate(is_miscounted=disclosure.counts_removed_record())
    stored = {total.name: total for total in snapshots}
    shown = {total.name: total for total in disclosure.standing_totals(year)}
    withdrawn = {total.name: total for total in disclosure.withdrawn_totals(year)}
    stating_employees = set(disclosure.members_with_public_headcount())
    reviews = []
    for name in YearlyFigures.FIELDS:
        if name not in current and name not in shown:
            continue
        total = current.get(name, Total(name, {}))
        checksums = checksums_by_member(year, name, total.values)
        why_withheld = disclosure.why_withheld(total, stating_employees)
        draft = None
        if not why_withheld:
            draft = PublishedTotal(
                year=year,
                name=name,
                rounded=disclosure.round_to_two_significant_digits(total.value),
                checksums=checksums,
            )
        # A withdrawn total counts too, because somebody may have noted it.
        previous = stored.get(name)
        checksums_before = previous.checksums if previous else checksums
        changed = disclosure.members_hiding_each_other(
            name, changed_members(checksums_before, checksums), stating_employees
        )
        reviews.append(
            TotalReview(
                total,
                shown.get(name),
                withdrawn.get(name),
                draft,
                why_withheld,
                is_outdated=checksums_before != checksums,
                changes=len(changed),
                exposes_late_answer=previous is not None
                and disclosure.exposes_late_answer(total, previous, stating_employees),
                is_miscounted=previous is not None and previous.is_miscounted,
            )
        )
    return reviews


def preview_published_totals(year: int) -> list[PublishedTotal]:
    """Return what would be shown after publishing the year now. This is for previews at the desk only."""
    reviews = [review for review in review_totals(year) if review.is_ready_to_publish or not review.is_miscounted]
    outcomes = [review.draft if review.is_ready_to_publish else review.shown for review in reviews]
    return [total for total in outcomes if total]


def years_awaiting_publication(years: Collection[int]) -> list[int]:
    """Return the `years` with a total that may leave the desk but has never been published."""
    published = set(PublishedTotal.objects.filter(year__in=years).values_list("year", "name"))
    stating_employees = disclosure.members_with_public_headcount()
    awaiting = []
    for year in years:
        unpublished = [total for total in calculate_totals(year) if (year, total.name) not in published]
        if any(not disclosure.why_withheld(total, set(stating_employees)) for total in unpublished):
            awaiting.append(year)
    return awaiting


def lock_totals() -> None:
    """Keep the home page's year and all answers as they are until the transaction ends.

    The identity comes first, because its form has locked it before it knows that the year changes.
    """
    list(Identity.objects.select_for_update().values_list("pk"))
    lock_table(Member)


@transaction.atomic
def publish_totals(year: int, corrected: Collection[str] = (), restored: Collection[str] = ()) -> None:
    """Publish the year's totals that are ready, and leave the others as they are.

    `corrected` names the figures whose published total was a mistake. They need no four changes, and are withdrawn if
    their right total may not leave the desk. `restored` names those whose withdrawn total is shown again unchanged.
    """
    lock_totals()
    for review in review_totals(year):
        name = review.total.name
        is_correction = review.is_correctable and name in corrected
        if review.draft and (review.is_ready_to_publish or is_correction):
            snapshot = {
                "rounded": review.draft.rounded,
                "checksums": review.draft.checksums,
                "published_at": timezone.now(),
                "is_correction": is_correction,
                "is_withdrawn": False,
            }
            PublishedTotal.objects.update_or_create(year=year, name=name, defaults=snapshot)
        elif is_correction:
            PublishedTotal.objects.filter(year=year, name=name).update(is_withdrawn=True, is_correction=True)
        elif review.restorable_total and name in restored:
            PublishedTotal.objects.filter(year=year, name=name).update(is_withdrawn=False)


@transaction.atomic
def withdraw_totals(year: int) -> None:
    """Take the year's totals off the home page and out of the report."""
    lock_totals()
    PublishedTotal.objects.filter(year=year, is_withdrawn=False).update(is_withdrawn=True, is_correction=False)
    Identity.objects.filter(totals_year=year).update(totals_year=None)
