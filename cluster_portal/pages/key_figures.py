"""The key figures of the home page. A figure is shown only if it is known, and a partial sum says that it is one."""

from collections.abc import Sequence
from decimal import Decimal
from typing import NamedTuple

from django.utils.translation import gettext as _
from django.utils.translation import ngettext, npgettext, pgettext

from cluster_portal.base.money import euros, write_amount
from cluster_portal.identity.models import Identity
from members.figures.totals import FEWEST_ANSWERS, Total, publishable_totals
from members.models import Member

FIGURES_SHOWN = 3
MILLION = 1_000_000


class PublicFigure(NamedTuple):
    """A number as it is written, and what it counts. `given_by` is the number of members behind a partial figure."""

    number: str
    label: str
    given_by: int | None = None


class CountedMember(NamedTuple):
    """The fields of a member that the home page counts. Whole members take much longer to load."""

    pk: int
    employees: int | None
    municipality_id: str | None
    is_founder: bool
    offers: list[str]
    seeks: list[str]


def counted_members() -> list[CountedMember]:
    """Return all the active members, in no order."""
    return [CountedMember(*row) for row in Member.objects.public().order_by().values_list(*CountedMember._fields)]


def key_figures(cluster: Identity, members: Sequence[CountedMember]) -> list[PublicFigure]:
    """Return the figures about the cluster and all its active `members`. Totals of private figures take one query."""
    if not members:
        return []
    totals = {}
    if cluster.totals_year:
        totals = {total.name: total for total in publishable_totals(cluster.totals_year)}
    candidates = [
        PublicFigure(write_amount(len(members)), npgettext("key figure", "member", "members", len(members))),
        _private_employees(totals.get("employees"), cluster.totals_year, members) or _public_employees(members),
        _money(totals.get("turnover"), _("turnover in %(year)s") % {"year": cluster.totals_year}),
        _municipalities(members),
    ]
    figures = [figure for figure in candidates if figure]
    # If too few are known, facts about the cluster's beginning fill the row.
    return [*figures, *_beginning(cluster, members)][:FIGURES_SHOWN]


def names_of_totals(year: int) -> list[str]:
    """Return the names of the private figures that have enough answers for the home page to show the year's total."""
    totals = {total.name: total for total in publishable_totals(year)}
    names = []
    if _private_employees(totals.get("employees"), year, counted_members()):
        names.append(pgettext("total", "employees"))
    if "turnover" in totals:
        names.append(pgettext("total", "turnover"))
    return names


def _public_employees(members: Sequence[CountedMember]) -> PublicFigure | None:
    """Return the sum of the employees that the members' own pages state, if at least half of them do."""
    stated = [member.employees for member in members if member.employees is not None]
    count = sum(stated)
    if not count or 2 * len(stated) < len(members):
        return None
    figure = PublicFigure(write_amount(count), npgettext("key figure", "employee", "employees", count))
    if len(stated) < len(members):
        return figure._replace(given_by=len(stated))
    return figure


def _municipalities(members: Sequence[CountedMember]) -> PublicFigure | None:
    """Return the number of municipalities in which members are, if there are several and half the members name one."""
    stated = [member.municipality_id for member in members if member.municipality_id]
    count = len(set(stated))
    if count < 2 or 2 * len(stated) < len(members):
        return None
    return PublicFigure(write_amount(count), npgettext("key figure", "municipality", "municipalities", count))


def _private_employees(total: Total | None, year: int | None, members: Sequence[CountedMember]) -> PublicFigure | None:
    """Return the total of the employees in the yearly figures, if it hides the members that keep theirs private.

    A reader can subtract the numbers that members state on their pages, so those hide nothing.
    """
    if total is None:
        return None
    stating = {member.pk for member in members if member.employees is not None}
    if total.answers_above_zero - len(total.given_by & stating) < FEWEST_ANSWERS:
        return None
    count = int(_rounded(total.value))
    label = ngettext("employee in %(year)s", "employees in %(year)s", count) % {"year": year}
    return PublicFigure(write_amount(count), label, total.answers)


def _money(total: Total | None, label: str) -> PublicFigure | None:
    """Return a rounded total in euros, such as "€450,000" or "€9.6m"."""
    if total is None:
        return None
    amount = _rounded(total.value)
    if amount < MILLION:
        return PublicFigure(euros(amount), label, total.answers)
    millions = write_amount(amount / MILLION)
    if amount % MILLION:
        # The amount has been written with two decimals, of which the rounding left only the first.
        millions = millions.removesuffix("0")
    return PublicFigure(_("€%(millions)sm") % {"millions": millions}, label, total.answers)


def _rounded(value: int | Decimal) -> Decimal:
    """Round a total to two significant digits, so that comparing two visits does not show a late answer exactly."""
    exact = Decimal(value)
    return round(exact, 1 - exact.adjusted())


def _beginning(cluster: Identity, members: Sequence[CountedMember]) -> list[PublicFigure]:
    """Return the number of founders, unless they are all the members, and the year in which the cluster was formed."""
    figures = []
    founders = sum(member.is_founder for member in members)
    if 0 < founders < len(members):
        figures.append(PublicFigure(str(founders), npgettext("key figure", "founder", "founders", founders)))
    if cluster.formed_on:
        figures.append(PublicFigure(str(cluster.formed_on.year), pgettext("key figure", "year founded")))
    return figures
