"""What written votes mean for merging a member, removing it as a mistake, and changing its founder status."""

from django.utils.translation import gettext as _

from applications.models import Question
from members.models import Member


def why_cannot_merge(kept: Member, other: Member) -> str:
    """Return why `other` cannot be merged into `kept` yet, or an empty string.

    During a vote the merge would give the people of one member two votes, or take one away. Afterwards the vote stays
    under the name in the minutes.
    """
    return _describe_open_vote(other)


def why_cannot_mark_as_mistake(member: Member) -> str:
    """Return why the member cannot be removed as a mistake, or an empty string."""
    if member.votes.filter(ballot__question__minutes__isnull=False, objected_at=None).exists():
        return _("Its vote is in the minutes, so it is no mistake. If it has left, end its membership instead.")
    return _describe_open_vote(member)


def why_cannot_change_founder_status(member: Member) -> str:
    """Return why the status must stay for now, or an empty string. It decides which of the member's people vote."""
    return _describe_open_vote(member)


def _describe_open_vote(member: Member) -> str:
    # The question is not named, because staff who work on members may have no right to read it.
    if not Question.objects.filter(status=Question.Status.VOTING, ballot__entitled=member).exists():
        return ""
    return _(
        "“%(name)s” is counted in a written vote that is still open. Wait until it ends. If it should not be counted,"
        " cancel that vote first, and open a new one afterwards."
    ) % {"name": member}
