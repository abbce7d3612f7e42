"""Makes written votes and the members that vote on them."""

import re

from django.core.files.base import ContentFile
from django.db import transaction
from django.utils import timezone

from applications.models import Ballot, Question
from applications.questions.workflow import open_question
from applications.vote_links import VoteLink
from applications.workflow import balloting
from applications.workflow.transitions import allow_ballot_writes
from cluster_portal.base.uploads.attachments import CheckedFile
from cluster_portal.mail.models import OutgoingMail
from tests.support import factories
from tests.support.clock import in_days

CONTACT = "info@alfa.example"


def member_with_owner(name=None, owner=None, **fields):
    """Create an active member whose main representative is its attribute `owner`."""
    member = factories.member(name, **fields)
    member.owner = owner or factories.person()
    member.representatives.create(user=member.owner, role="owner")
    return member


def pdf(name="Biudžetas.pdf"):
    return CheckedFile(name, "application/pdf", ContentFile(b"%PDF-1.4\n%%EOF"), [])


def opened(coordinator, **fields):
    """Put a budget to all members for two weeks."""
    defaults = {
        "title": "Kitų metų biudžetas",
        "text": "Patvirtinti kitų metų biudžetą.",
        "electorate": "members",
        "majority": "simple_majority",
        "last_day": in_days(14),
    }
    return open_question(coordinator, **{**defaults, **fields})


def reach_deadline(question):
    """Move the deadline to the present moment, after any action that is in progress."""
    with transaction.atomic(), allow_ballot_writes():
        Question.objects.select_for_update().get(pk=question.pk)
        Ballot.objects.filter(question=question, closed_at=None).update(closes_at=timezone.now())


def closed(question):
    """Let the vote run out and be counted, and return the reloaded question."""
    reach_deadline(question)
    balloting.close_voting(question, None)
    return Question.objects.get(pk=question.pk)


def emails(question, kind):
    """Return the question's emails of one kind that have not been recalled."""
    return OutgoingMail.objects.filter(topic=question.topic, kind=kind).exclude(status="discarded").order_by("pk")


def recipients(question, kind):
    return sorted(emails(question, kind).values_list("to", flat=True))


def link_in(email):
    """Return the vote link in an email."""
    return VoteLink.from_token(re.search(r"/(?:nuoroda|link)/([^/\s]+)/", email.content.text)[1])


AGENDA = [
    {"text": "Patvirtinti metinę veiklos ataskaitą.", "majority": "simple_majority"},
    {"text": "Patvirtinti finansinių ataskaitų rinkinį.", "majority": "simple_majority"},
    {"text": "Patvirtinti kitų metų sąmatą.", "majority": "simple_majority"},
    {"text": "Pakeisti įstatus.", "majority": "two_thirds_of_cast"},
]


def marked(choices):
    """Return the form data of a vote on several decisions. None leaves a decision unanswered."""
    return {f"choice_{number}": choice for number, choice in enumerate(choices, start=1) if choice}
