"""What happens to proposals when their author loses access, or when their member leaves.

The proposals of a suspended member stay, because a suspension ends. In the meantime their authors cannot open them,
and the desk neither lists nor publishes them.
"""

from django.db.models.functions import Lower
from django.utils.translation import ngettext

from members.people.access import AccessLoss
from news.models import Post, Proposal
from news.models.proposal import ProposalQuerySet
from news.proposals.discarding import delete_proposals


def describe_affected_proposals(loss: AccessLoss) -> list[str]:
    """Return the sentence that says what a loss of access does to proposals, or no sentence if it affects none.

    The sentence gives no titles, because it is also shown to colleagues and to staff who do not work on the news.
    """
    if not loss.is_whole_membership:
        return describe_deletion_for_author(_affected_proposals(loss))
    count = _affected_proposals(loss).count()
    if not count:
        return []
    if loss.member_leaves:
        sentence = ngettext(
            "The member’s %(count)d proposed post that has not been published is deleted for good.",
            "The member’s %(count)d proposed posts that have not been published are deleted for good.",
            count,
        )
    else:
        sentence = ngettext(
            "The member’s %(count)d proposed post that has not been published is hidden until the suspension ends.",
            "The member’s %(count)d proposed posts that have not been published are hidden until the suspension ends.",
            count,
        )
    return [sentence % {"count": count}]


def describe_events_left_published(loss: AccessLoss) -> list[str]:
    if not loss.member_leaves:
        return []
    count = Post.objects.live().upcoming().filter(member=loss.member, is_from_member=True).count()
    if not count:
        return []
    sentence = ngettext(
        "%(count)d upcoming event that the member proposed stays published.",
        "%(count)d upcoming events that the member proposed stay published.",
        count,
    )
    return [sentence % {"count": count}]


def describe_deletion_for_author(proposals: ProposalQuerySet) -> list[str]:
    count = proposals.count()
    if not count:
        return []
    sentence = ngettext(
        "This person’s %(count)d proposed post that has not been published is deleted for good.",
        "This person’s %(count)d proposed posts that have not been published are deleted for good.",
        count,
    )
    return [sentence % {"count": count}]


def delete_affected_proposals(loss: AccessLoss) -> None:
    """Delete the proposals of those who lose access for good.

    A contact person who only gets a new email address keeps them, and sees them again once their account has it.
    """
    is_suspension = loss.is_whole_membership and not loss.member_leaves
    if not is_suspension and not loss.new_address:
        delete_proposals(_affected_proposals(loss))


def _affected_proposals(loss: AccessLoss) -> ProposalQuerySet:
    """Return the member's proposals whose authors lose access."""
    proposals = Proposal.objects.filter(member=loss.member)
    if loss.is_whole_membership:
        return proposals
    return proposals.alias(address=Lower("author__email")).filter(address__in=loss.addresses)
