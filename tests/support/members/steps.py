"""Taking a membership step without its form."""

from members.desk.steps import STEPS
from members.desk.steps.applying import apply_membership_step


def apply_step_by_kind(member, kind, by=None, day=None, reason="", tells=False):
    apply_membership_step(STEPS[kind], member, by=by, day=day, reason=reason, tells=tells)
