"""Which members and figures belong to a year, and which year the desk shows."""

from collections import defaultdict
from datetime import date

from django.db.models import Q, QuerySet
from django.http import Http404, HttpRequest
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.reports.permissions import selectable_years
from members.models import Member, MembershipStep, PublishedTotal, YearlyFigures


def year_end_or_today(year: int) -> date:
    """Return the day on which a year's members are counted: 31 December, or today if the year is not over."""
    return min(date(year, 12, 31), timezone.localdate())


def members_at_year_end(year: int) -> QuerySet[Member]:
    """Return those who were members on the year's last day, or are members today if the year is not over.

    A current member whose joining date is unknown belongs to every year. Otherwise a cluster that has just imported its
    register without dates could ask nobody about last year. When such a member leaves, it keeps the years before.
    """
    day = year_end_or_today(year)
    undated = Q(joined_on=None, status__in=[Member.Status.ACTIVE, Member.Status.SUSPENDED])
    later_endings = MembershipStep.objects.filter(kind=MembershipStep.Kind.END, joined_on=None, day__gt=day)
    undated |= Q(pk__in=later_endings.values("member"))
    return Member.objects.unmerged().filter(Q(pk__in=Member.objects.on(day).values("pk")) | undated)


def members_during(year: int) -> QuerySet[Member]:
    """Return those who were members on any day of the year."""
    left = Member.objects.left(date(year, 1, 1), date(year, 12, 31))
    return Member.objects.filter(Q(pk__in=members_at_year_end(year).values("pk")) | Q(pk__in=left.values("pk")))


def uncounted_members(year: int) -> QuerySet[Member]:
    return uncounted_members_on(year_end_or_today(year))


def uncounted_members_on(day: date) -> QuerySet[Member]:
    """Return those that may have been members on the day, but were entered later without a joining date."""
    if day == timezone.localdate():
        return Member.objects.none()
    is_member = Q(joined_on=None, status__in=[Member.Status.ACTIVE, Member.Status.SUSPENDED])
    left_later = Q(steps__kind="end", steps__joined_on=None, steps__day__gt=day)
    return Member.objects.unmerged().filter(is_member | left_later).exclude(pk__in=Member.objects.on(day)).distinct()


def undated_caveat(year: int) -> str:
    """Return the sentence that says how many members the year's count leaves out, or "" if it has them all."""
    count = uncounted_members(year).values("pk").count()
    if not count:
        return ""
    return _("Members without a joining date (%(count)s) are not counted in %(year)s.") % {"count": count, "year": year}


def start_of_membership(member: Member, day: date) -> date | None:
    """Return the first day of the membership that included `day`. The member may have left and returned since."""
    starts = [step.joined_on for step in member.steps.all() if step.kind == MembershipStep.Kind.END and step.day > day]
    return min((start for start in [*starts, member.joined_on] if start and start <= day), default=None)


def figures_of_year(year: int) -> QuerySet[YearlyFigures]:
    """Return the stored figures and open requests of the year's members."""
    return YearlyFigures.objects.filter(year=year, member__in=members_at_year_end(year))


def details_by_member(rows: QuerySet[YearlyFigures]) -> defaultdict[int, dict[str, str]]:
    """Return the latest size and activity code in these rows, by the member's primary key and the field's name."""
    details: defaultdict[int, dict[str, str]] = defaultdict(dict)
    for figures in rows.exclude(size_class=None, activity_code=None).order_by("year"):
        details[figures.member_id] |= figures.stated
    return details


def figures_by_member(year: int) -> list[YearlyFigures]:
    """Return the figures of each of the year's members, in the directory's order. Missing ones are new and unsaved.

    Only the name, the slug, the kind and the status of each member are loaded.
    """
    stored = {figures.member_id: figures for figures in YearlyFigures.objects.filter(year=year)}
    earlier = details_by_member(YearlyFigures.objects.filter(year__lt=year))
    rows = []
    for member in members_at_year_end(year).only("name", "slug", "kind", "status"):
        figures = stored.get(member.pk) or YearlyFigures(year=year)
        figures.member = member
        figures.earlier_details = earlier[member.pk]
        rows.append(figures)
    return rows


def open_request_or_latest_figures(member: Member) -> YearlyFigures | None:
    """Return the figures that the member's own pages lead to: its latest request if that is open, or else its latest.

    Figures that the desk has typed for a later year must not hide the request, nor a mere size or code the answer.
    For many members, prefetch `yearly_figures`.
    """
    rows = sorted(member.yearly_figures.all(), key=lambda figures: figures.year, reverse=True)
    requests = [figures for figures in rows if figures.asked_at or figures.is_open_request]
    if requests and requests[0].is_open_request:
        return requests[0]
    return min(rows, key=lambda figures: figures.has_only_details, default=None)


def default_year() -> int:
    """Return last year, whose accounts are closed, unless the cluster is younger or has asked for this year's."""
    this_year = timezone.localdate().year
    last_year = this_year - 1
    if last_year not in selectable_years() or not members_at_year_end(last_year).exists():
        return this_year
    if YearlyFigures.objects.filter(year=this_year).exclude(asked_at=None).exists():
        return this_year
    return last_year


def offered_years() -> list[int]:
    """Return the report's years and those with published totals, newest first.

    Totals can then be withdrawn even after a corrected founding date has taken their year out of the reports.
    """
    return sorted({*selectable_years(), *PublishedTotal.objects.values_list("year", flat=True)}, reverse=True)


def chosen_year_or_404(request: HttpRequest) -> int:
    text = request.GET.get("year")
    if not text:
        return default_year()
    if text not in [str(year) for year in offered_years()]:
        raise Http404
    return int(text)


def table_url(year: int, page: str = "") -> str:
    query = {"year": str(year)}
    if page:
        query["p"] = page
    return reverse("admin:figures", query=query)
