"""What becomes of yearly figures when two records of one member are merged."""

from django.utils.translation import gettext as _

from members.models import Member, PublishedTotal, YearlyFigures


def describe_dropped_figures(kept: Member, other: Member) -> list[str]:
    """Return a sentence for each year in which the two members gave different values for the same figure."""
    message = _(
        "The figures for %(year)s differ. Where both gave one, that of “%(name)s” is deleted for good, not added."
    )
    others = {figures.year: figures.known | figures.stated for figures in other.yearly_figures.all()}
    return [
        message % {"year": figures.year, "name": other}
        for figures in kept.yearly_figures.filter(year__in=others).order_by("year")
        if any(
            (figures.known | figures.stated).get(name, value) != value for name, value in others[figures.year].items()
        )
    ]


def describe_double_counted_totals(kept: Member, other: Member) -> list[str]:
    """Return a sentence for each year with a published total that includes an answer of each of the two records."""
    message = _(
        "The published totals for %(year)s count both records. After the merge, they are hidden until you"
        " correct them under “Yearly figures”."
    )
    totals = PublishedTotal.objects.filter(is_withdrawn=False, checksums__has_keys=[str(kept.pk), str(other.pk)])
    return [message % {"year": year} for year in sorted({total.year for total in totals})]


def merge_figures_of_shared_years(kept: Member, other: Member) -> None:
    """Combine the figures of each year that both members have. Where both know a figure, that of `kept` stays."""
    others = {figures.year: figures for figures in other.yearly_figures.all()}
    for figures in kept.yearly_figures.filter(year__in=others):
        _merge_and_delete_duplicate(figures, others[figures.year])


def move_published_answers(kept: Member, other: Member) -> None:
    """Let published totals know the answers of `other` as those of `kept`, so that moving one counts as no change."""
    moving = PublishedTotal.objects.filter(checksums__has_key=str(other.pk)).exclude(checksums__has_key=str(kept.pk))
    for total in moving:
        total.checksums[str(kept.pk)] = total.checksums.pop(str(other.pk))
        total.save(update_fields=["checksums"])


def _merge_and_delete_duplicate(preferred: YearlyFigures, duplicate: YearlyFigures) -> None:
    """Put all known figures into one of the two rows, and delete the other."""
    known = duplicate.known | duplicate.stated | preferred.known | preferred.stated
    is_unasked = preferred.is_unasked and duplicate.is_unasked
    answered_at = preferred.answered_at or duplicate.answered_at
    # Copying `asked_at` would be logged as a new request, so the row that has it is the one to stay.
    staying = preferred
    leaving = duplicate
    if duplicate.asked_at and not preferred.asked_at:
        staying = duplicate
        leaving = preferred
    leaving.delete()
    YearlyFigures.objects.filter(pk=staying.pk).update(answered_at=answered_at, is_unasked=is_unasked, **known)
