"""The totals of a year's figures, and which of them may leave the desk."""

from dataclasses import dataclass
from decimal import Decimal

from django.utils.text import capfirst

from cluster_portal.base.forms.changes import own_field
from cluster_portal.base.money import euros, write_amount
from members.figures.years import figures_of_year
from members.models import YearlyFigures

# With fewer answers in a total, a reader could work out a single member's figure.
FEWEST_ANSWERS = 4


@dataclass(frozen=True)
class Total:
    """The sum of one figure over the members that gave it.

    `name` is the figure's field in `YearlyFigures`, and `given_by` has the primary keys of those members.
    """

    name: str
    value: int | Decimal
    given_by: frozenset[int]
    answers_above_zero: int

    @property
    def answers(self) -> int:
        """Return the number of members whose answers are included in this total."""
        return len(self.given_by)

    @property
    def label(self) -> str:
        """Return the figure's name in the current language."""
        return label_of(self.name)

    @property
    def is_money(self) -> bool:
        """Return whether the value is an amount in euros."""
        return isinstance(self.value, Decimal)

    @property
    def written(self) -> str:
        """Return the value as it is shown."""
        return write_figure(self.value)

    @property
    def is_publishable(self) -> bool:
        """Return whether the total hides each member's figure well enough to leave the desk.

        Zeros hide nothing: if three members are known not to export, the total is the exports of the fourth.
        """
        return self.answers_above_zero >= FEWEST_ANSWERS


def label_of(name: str) -> str:
    """Return the label of the figure with this field name."""
    return str(capfirst(own_field(YearlyFigures, name).verbose_name))


def write_figure(value: int | Decimal) -> str:
    """Return an amount with its currency, or a number of people with its thousands separated."""
    if isinstance(value, Decimal):
        return euros(value)
    return write_amount(value)


def totals(year: int) -> list[Total]:
    """Return the total of each figure that at least one of the year's members gave. These are for the desk only."""
    answers = {figures.member_id: figures.known for figures in figures_of_year(year)}
    found = []
    for name in YearlyFigures.FIELDS:
        values = {member_id: answer[name] for member_id, answer in answers.items() if name in answer}
        if values:
            above_zero = [value for value in values.values() if value > 0]
            found.append(Total(name, sum(values.values()), frozenset(values), answers_above_zero=len(above_zero)))
    return found


def publishable_totals(year: int) -> list[Total]:
    """Return the year's totals that may be shown outside the desk."""
    return [total for total in totals(year) if total.is_publishable]
