"""What written votes mean for changes to a member's record and status, and for its new main representative.

While a member is counted in an open vote, it cannot be merged or removed as a mistake, which would change the quorum.
Nor can its founder status change, which would take its vote from the people who were asked to cast it.
"""

from django.db.models import QuerySet
from django.urls import reverse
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


def describe_deactivation(member: Member) -> list[str]:
    """Return what a suspension or the end of the membership means for an open vote. A founder's step says it anyway."""
    if member.is_founder or not _open_questions_of(member).exists():
        return []
    return [
        _(
            "A written vote is open. The member can no longer vote in it, but is still counted among those entitled;"
            " a vote already cast stays."
        )
    ]


def describe_wait_of_new_owner(member: Member) -> list[str]:
    """Return what an open vote means for a main representative whom staff appoint."""
    if not _open_questions_of(member).exists():
        return []
    return [
        _(
            "A written vote is open, so the contact person is told, and the new main representative can vote in it"
            " only 24 hours later."
        )
    ]


def page_for_new_owner(member: Member) -> str:
    """Return the URL path at which the member's main representative can vote now, or an empty string."""
    if member.is_founder or member.status != Member.Status.ACTIVE:
        return ""
    questions = list(_open_questions_of(member))
    if not questions:
        return ""
    if len(questions) > 1:
        # The start page lists them all.
        return reverse("for-members")
    return reverse("ballots:question-vote", args=[questions[0].pk, member.pk])


def _open_questions_of(member: Member) -> QuerySet[Question]:
    return Question.objects.filter(status=Question.Status.VOTING, ballot__entitled=member)


def _describe_open_vote(member: Member) -> str:
    # The question is not named, because staff who work on members may have no right to read it.
    if not _open_questions_of(member).exists():
        return ""
    return _(
        "“%(name)s” is counted in a written vote that is still open. Wait until it ends. If it should not be counted,"
        " cancel that vote first, and open a new one afterwards."
    ) % {"name": member}
