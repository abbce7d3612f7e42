"""What becomes of proposals when two records of one member are merged."""

from members.models import Member
from news.models import Proposal
from news.proposals.discarding import delete_proposals


def discard_if_merged_into_former(kept: Member, other: Member) -> None:
    """Before two members are merged, delete the proposals that would otherwise move to a member that has left."""
    if kept.status == Member.Status.FORMER:
        delete_proposals(Proposal.objects.filter(member=other))
