"""The exact totals of a year's answers. They are for the desk only, and `disclosure.py` has those for others."""

from dataclasses import dataclass
from decimal import Decimal

from django.utils.text import capfirst

from cluster_portal.base.forms.changes import get_forward_field
from cluster_portal.base.money import euros, format_amount
from members.figures.years import figures_of_year
from members.models import YearlyFigures


@dataclass(frozen=True)
class Total:
    """The sum of one figure over the members that gave it.

    `name` is the figure's field in `YearlyFigures`, and `values` has the answers by the members' primary keys.
    """

    name: str
    values: dict[int, int | Decimal]

    @property
    def value(self) -> int | Decimal:
        return sum(self.values.values())

    @property
    def answers(self) -> int:
        """Return the number of members whose answers are included in this total."""
        return len(self.values)

    @property
    def label(self) -> str:
        return figure_label(self.name)


def figure_label(name: str) -> str:
    return str(capfirst(get_forward_field(YearlyFigures, name).verbose_name))


def format_figure(value: int | Decimal) -> str:
    """Return an amount with its currency, or a number of people with its thousands separated."""
    if isinstance(value, Decimal):
        return euros(value)
    return format_amount(value)


def calculate_totals(year: int) -> list[Total]:
    """Return the total of each figure that at least one of the year's members gave."""
    answers = {figures.member_id: figures.known for figures in figures_of_year(year)}
    found = []
    for name in YearlyFigures.FIELDS:
        values = {member_id: answer[name] for member_id, answer in answers.items() if name in answer}
        if values:
            found.append(Total(name, values))
    return found
