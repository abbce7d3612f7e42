"""The demo's written votes: one that has passed and one that is open. Both go through the real workflow."""

from collections.abc import Collection
from datetime import timedelta
from itertools import cycle

from django.utils import timezone

from applications.models import Question
from applications.questions.roll import voting_rights
from applications.questions.rules import NamedRule
from applications.questions.workflow import open_question
from applications.workflow import balloting, voting
from applications.workflow.transitions import allow_ballot_writes
from cluster_portal.base.saving import save_fields
from cluster_portal.mail.models import OutgoingMail
from members.models import User

VOTING_TIME = timedelta(days=14)
CHOICES = ("for", "for", "against", "for", "for", "abstain", "for", "for", "for")


def create_example_questions(coordinator: User, still_to_vote: Collection[User]) -> None:
    """Create the two questions. The people in `still_to_vote` find the open one waiting for them."""
    decided = _open_example(
        coordinator,
        "Metų veiklos planas (pavyzdys)",
        "Patvirtinti metų veiklos planą: keturi narių susitikimai, dveji mokymai ir viena užsienio paroda.",
    )
    for right, choice in zip(voting_rights(decided, decided.ballot.entitled.all()), cycle(CHOICES)):
        voting.cast_vote(decided, right.role.user, choice, member=right.role.member)
    _close_now(decided)

    under_way = _open_example(
        coordinator,
        "Kitų metų biudžetas (pavyzdys)",
        "Patvirtinti kitų metų klasterio biudžetą: pajamos – 24 000 €, išlaidos – 22 500 €.\nNario mokesčio nekeisti.",
    )
    rights = voting_rights(under_way, under_way.ballot.entitled.all())
    willing = [right for right in rights if right.role.user not in still_to_vote]
    for right, choice in zip(willing, CHOICES[:4], strict=False):
        voting.cast_vote(under_way, right.role.user, choice, member=right.role.member)


def _open_example(coordinator: User, title: str, text: str) -> Question:
    return open_question(
        coordinator,
        title=title,
        text=text,
        electorate=Question.Electorate.MEMBERS,
        majority=NamedRule.SIMPLE,
        last_day=timezone.localdate() + VOTING_TIME,
        is_example=True,
    )


def _close_now(question: Question) -> None:
    """Move the vote into the past, and count it."""
    now = timezone.now()
    # Closing would recall the emails that the demo's mailbox is to show.
    OutgoingMail.objects.filter(topic=question.topic).update(status=OutgoingMail.Status.SENT, sent_at=now)
    with allow_ballot_writes():
        save_fields(question.ballot, opened_at=now - VOTING_TIME, closes_at=now)
    balloting.close_voting(question, None)
