"""What the desk says about the members that email cannot ask to vote, or cannot ask yet."""

from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext as _

from applications.models import Question
from applications.questions.electorate import work_out_reach
from applications.questions.roll import VotingRight, voting_rights
from members.models import Member


def describe_waiting(rights: list[VotingRight]) -> list[str]:
    """Return a sentence for each person whose waiting period is not over."""
    sentence = _("%(person)s (%(member)s) can vote only from %(moment)s, and gets the link then.")
    sentences = []
    for right in rights:
        if right.waits_until and not right.is_self_appointed:
            moment = date_format(timezone.localtime(right.waits_until), "DATETIME_FORMAT")
            sentences.append(sentence % {"person": right.role.user, "member": right.role.member, "moment": moment})
    return sentences


def present_reach_context(question: Question) -> dict[str, object]:
    """Return the template context that says how email reaches the active members that have not voted yet."""
    voted = question.ballot.votes.filter(objected_at=None).values("founder")
    members = Member.objects.public().filter(ballots=question.ballot).exclude(pk__in=voted)
    rights = voting_rights(question, members)
    return {
        "reach": work_out_reach(members, rights, question.ballot.closes_at, invites=False),
        "waiting": describe_waiting(rights),
    }
