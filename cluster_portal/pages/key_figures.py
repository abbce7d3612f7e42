"""The key figures of the home page. A figure is shown only if it is known, and a partial sum says that it is one."""

from collections.abc import Sequence
from decimal import Decimal
from typing import NamedTuple

from django.utils.translation import gettext as _
from django.utils.translation import ngettext, npgettext, pgettext

from cluster_portal.base.money import euros, format_amount
from cluster_portal.identity.models import Identity
from members.figures.disclosure import published_totals
from members.figures.outliers import describe_doubtful_answers
from members.figures.publishing import preview_published_totals
from members.figures.stated_employees import sum_stated_employees
from members.models import Member, PublishedTotal

FIGURES_SHOWN = 3
MILLION = 1_000_000


class PublicFigure(NamedTuple):
    """A number as it is written, and what it counts. `given_by` is the number of members behind a partial figure."""

    number: str
    label: str
    given_by: int | None = None


class CountedMember(NamedTuple):
    """The fields of a member that the home page counts. Whole members take much longer to load."""

    employees: int | None
    municipality_id: str | None
    is_founder: bool
    offers: list[str]
    seeks: list[str]


def active_members_to_count() -> list[CountedMember]:
    """Return all the active members, in no order."""
    return [CountedMember(*row) for row in Member.objects.public().order_by().values_list(*CountedMember._fields)]


def key_figures(cluster: Identity, members: Sequence[CountedMember]) -> list[PublicFigure]:
    """Return the figures about the cluster and all its active `members`. Totals of private figures take one query."""
    if not members:
        return []
    totals = {}
    if cluster.totals_year and cluster.is_preview:
        totals = _preview_totals_for_year(cluster.totals_year)
    elif cluster.totals_year:
        totals = {total.name: total for total in published_totals(cluster.totals_year)}
    candidates = [
        PublicFigure(format_amount(len(members)), npgettext("key figure", "member", "members", len(members))),
        _employees_from_yearly_total(totals.get("employees")) or _employees_from_member_pages(members),
        _total_turnover_figure(totals.get("turnover")),
        _municipality_count_figure(members),
    ]
    figures = [figure for figure in candidates if figure]
    # If too few are known, facts about the cluster's beginning fill the row.
    return [*figures, *_founder_count_and_year(cluster, members)][:FIGURES_SHOWN]


def describe_totals_to_publish(year: int) -> str:
    """Tell the desk which totals leave it if this year is chosen, including those that only the report shows."""
    words = {
        "employees": pgettext("total", "employees"),
        "turnover": pgettext("total", "turnover"),
        "exports": pgettext("total", "exports"),
        "research": pgettext("total", "R&D"),
    }
    totals = _preview_totals_for_year(year)
    described = [f"{words[name]} {_format_compact_amount(total.value)}" for name, total in totals.items()]
    if not described:
        return _("no totals to show")
    if "employees" not in totals and "turnover" not in totals:
        described.insert(0, _("nothing for the home page"))
    if describe_doubtful_answers(year):
        # Staff who work only on settings must not learn whose answer it is.
        return _("check the answers that changed tenfold – %(totals)s") % {"totals": ", ".join(described)}
    return ", ".join(described)


def _preview_totals_for_year(year: int) -> dict[str, PublishedTotal]:
    """Return the totals by name as they would be after saving this year. Only a change of the year publishes."""
    if Identity.objects.filter(totals_year=year).exists():
        return {total.name: total for total in published_totals(year)}
    return {total.name: total for total in preview_published_totals(year)}


def _employees_from_member_pages(members: Sequence[CountedMember]) -> PublicFigure | None:
    """Return the sum of the employees that the members' own pages state, if at least half of them do."""
    stated = sum_stated_employees([member.employees for member in members])
    if stated is None:
        return None
    figure = PublicFigure(format_amount(stated.total), npgettext("key figure", "employee", "employees", stated.total))
    if stated.given_by < len(members):
        return figure._replace(given_by=stated.given_by)
    return figure


def _municipality_count_figure(members: Sequence[CountedMember]) -> PublicFigure | None:
    """Return the number of municipalities in which members are, if there are several and half the members name one."""
    stated = [member.municipality_id for member in members if member.municipality_id]
    count = len(set(stated))
    if count < 2 or 2 * len(stated) < len(members):
        return None
    return PublicFigure(format_amount(count), npgettext("key figure", "municipality", "municipalities", count))


def _employees_from_yearly_total(total: PublishedTotal | None) -> PublicFigure | None:
    if total is None:
        return None
    label = ngettext(
        "combined workforce of %(count)d member, %(year)s",
        "combined workforce of %(count)d members, %(year)s",
        total.answers,
    )
    return PublicFigure(format_amount(total.value), label % {"count": total.answers, "year": total.year})


def _total_turnover_figure(total: PublishedTotal | None) -> PublicFigure | None:
    if total is None:
        return None
    label = ngettext(
        "combined turnover of %(count)d member, %(year)s",
        "combined turnover of %(count)d members, %(year)s",
        total.answers,
    )
    return PublicFigure(_format_compact_amount(total.rounded), label % {"count": total.answers, "year": total.year})


def _format_compact_amount(amount: int | Decimal) -> str:
    """Write a number of people, or a rounded amount in euros such as "€450,000" or "€9.6m"."""
    if isinstance(amount, int):
        return format_amount(amount)
    if amount < MILLION:
        return euros(amount)
    millions = format_amount(amount / MILLION)
    if amount % MILLION:
        # The amount has been written with two decimals, of which the rounding left only the first.
        millions = millions.removesuffix("0")
    return _("€%(millions)sm") % {"millions": millions}


def _founder_count_and_year(cluster: Identity, members: Sequence[CountedMember]) -> list[PublicFigure]:
    """Return the number of founders, unless they are all the members, and the year in which the cluster was formed."""
    figures = []
    founders = sum(member.is_founder for member in members)
    if 0 < founders < len(members):
        figures.append(PublicFigure(str(founders), npgettext("key figure", "founder", "founders", founders)))
    if cluster.formed_on:
        figures.append(PublicFigure(str(cluster.formed_on.year), pgettext("key figure", "year founded")))
    return figures
