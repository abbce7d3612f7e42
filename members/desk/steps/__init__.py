"""The membership steps: changing founder or coordinator status, suspending, ending and readmitting."""

from members.desk.steps.base import MemberStep
from members.desk.steps.departures import end_due_memberships
from members.desk.steps.founders import AppointCoordinator, EndCoordination, MakeFounder, RevokeFounderStatus
from members.desk.steps.status import EndOfMembership, EndOfSuspension, Readmission, Suspension
from members.models import Member

__all__ = ["STEPS", "MemberStep", "available_membership_steps", "end_due_memberships"]

# The steps by kind, in the order of their buttons. The kind is also part of the step's URL.
STEPS: dict[str, type[MemberStep]] = {
    step.kind: step
    for step in (
        MakeFounder,
        RevokeFounderStatus,
        AppointCoordinator,
        EndCoordination,
        Suspension,
        EndOfSuspension,
        EndOfMembership,
        Readmission,
    )
}


def available_membership_steps(member: Member) -> list[tuple[str, type[MemberStep]]]:
    """Return the changes of membership, such as suspension, that are possible now, as (kind, form class) pairs."""
    return [(kind, step) for kind, step in STEPS.items() if not step.obstacle(member)]
