"""Who may see and change a proposal outside the desk.

Only its author may, and not even the author's colleagues. Neither a proposal nor the authorship of a post ever passes
to another account.
"""

from members.models import User
from members.people.represented import members_represented_by
from news.models import Proposal
from news.models.proposal import ProposalQuerySet


def own_proposals(user: User) -> ProposalQuerySet:
    """Return the proposals that the user wrote for members on whose behalf they still have access."""
    return Proposal.objects.filter(author=user, member__in=members_represented_by(user.email))
