"""The named rules from which the coordinator chooses for a written vote."""

from datetime import date
from fractions import Fraction

from django.db.models import TextChoices
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from applications.counting import Majority
from applications.models import DecisionRule

REMINDER_DAYS_BEFORE_END = 3


class NamedRule(TextChoices):
    """Each value is the `Majority` that the rule asks for. Under all of them, more than half must take part."""

    SIMPLE = Majority.SIMPLE_MAJORITY.value, _("More for than against")
    TWO_THIRDS = Majority.TWO_THIRDS_TAKING_PART.value, _("Two thirds of those who take part")
    MORE_THAN_HALF = Majority.MORE_THAN_HALF.value, _("More than half of all")
    UNANIMITY = Majority.UNANIMITY.value, _("Everybody in favour")


def name_majority(majority: str) -> str:
    """Return the short sentence that stands under one of several decisions."""
    return _("Needed to pass: %(rule)s.") % {"rule": NamedRule(majority).label.lower()}


def build_rule(majority: str, last_day: date, *, has_quorum: bool = True) -> DecisionRule:
    """Return the unsaved rule of a written vote that opens today."""
    days = (last_day - timezone.localdate()).days
    rule = DecisionRule(
        is_for_question=True,
        threshold=majority,
        quorum_is_exclusive=has_quorum,
        voting_days=days,
        objection_hours=0,
        # A short vote has its one reminder halfway, or on the morning of its last day.
        reminder_days=[min(REMINDER_DAYS_BEFORE_END, days // 2)],
    )
    rule.quorum = Fraction(1, 2) if has_quorum else Fraction(0)
    return rule
