"""Which members and figures belong to a year."""

from datetime import date

from django.db.models import Q, QuerySet
from django.utils import timezone

from members.models import Member, YearlyFigures


def members_of(year: int) -> QuerySet[Member]:
    """Return those who were members on the year's last day, or are members today if the year is not over.

    A current member whose joining date is unknown belongs to every year. Otherwise a cluster that has just imported its
    register without dates could ask nobody about last year.
    """
    day = min(date(year, 12, 31), timezone.localdate())
    undated = Q(joined_on=None, status__in=[Member.Status.ACTIVE, Member.Status.SUSPENDED])
    return Member.objects.unmerged().filter(Q(pk__in=Member.objects.on(day).values("pk")) | undated)


def figures_of_year(year: int) -> QuerySet[YearlyFigures]:
    """Return the stored figures and open requests of the year's members."""
    return YearlyFigures.objects.filter(year=year, member__in=members_of(year))
