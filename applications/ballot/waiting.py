"""The ballots that wait for a voter."""

from applications.models import Application, Status
from members.models import User
from members.permissions import founder_user_votes_for


def applications_awaiting_vote(user: User) -> list[Application]:
    """Return the applications on which the user's founder can still vote and has not, the earliest deadline first."""
    founder = founder_user_votes_for(user)
    if founder is None:
        return []
    under_way = Application.objects.filter(status=Status.VOTING, ballot__entitled=founder).with_ballot()
    return [
        application
        for application in under_way.order_by("ballot__closes_at", "pk")
        if not application.ballot.is_over and not application.ballot.stand_of(founder).has_voted_or_recused
    ]
