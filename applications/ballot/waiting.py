"""The ballots that wait for a voter."""

from applications.models import Application, Status
from members.models import User
from members.permissions import founder_of


def waiting_for_vote_of(user: User) -> list[Application]:
    """Return the applications on which the user's founder can still vote and has not, the earliest deadline first."""
    founder = founder_of(user)
    if founder is None:
        return []
    under_way = Application.objects.filter(status=Status.VOTING, ballot__entitled=founder).with_ballot()
    return [
        application
        for application in under_way.order_by("ballot__closes_at", "pk")
        if not application.ballot.is_over and not application.ballot.stand_of(founder).has_spoken
    ]
