"""What the start page says about the posts that a person has proposed."""

from cluster_portal.base.requests.memo import cache_per_request
from members.models import User
from members.people.represented import members_of_address
from news.models import Post, Proposal


@cache_per_request
def proposals_of(user: User) -> list[Proposal]:
    """Return the user's waiting and returned proposals for members on whose behalf they still have access."""
    proposals = Proposal.objects.filter(author=user, member__in=members_of_address(user.email).active)
    return list(proposals.select_related("member").only("title", "returned_at", "member__name"))


def count_waiting(user: User) -> int:
    """Count the user's proposals on which the coordinator has not decided yet."""
    return sum(proposal.returned_at is None for proposal in proposals_of(user))


def has_proposed(user: User) -> bool:
    """Return whether the user has a proposal, or a post that was made from one."""
    if proposals_of(user):
        return True
    return Post.objects.filter(author=user, member__in=members_of_address(user.email).active).exists()
