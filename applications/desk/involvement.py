"""Voting as a way in which members take part."""

from django.db.models import DateTimeField, F, QuerySet
from django.db.models.functions import Cast, Coalesce
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.models import Vote
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.desk.timeline import Entry
from members.desk.involvement import Activity
from members.models import Member


def _dated_votes() -> QuerySet:
    """Return the votes, except recusals and those that their member disowns. One on paper is dated by its document."""
    votes = Vote.objects.filter(objected_at=None).exclude(choice=Vote.Choice.RECUSED)
    return votes.annotate(member=F("founder"), at=Coalesce(Cast("decided_on", DateTimeField()), "cast_at"))


def _vote_entries(member: Member) -> list[Entry]:
    """Return entries that name neither the subject nor the choice, because staff of other areas read them."""
    moments = _dated_votes().filter(member=member.pk).values_list("at", flat=True)
    return [Entry(at=at, icon="vote", what=gettext("Voted")) for at in moments]


ACTIVITY = Activity(
    name="votes",
    title=_("Votes"),
    area=DeskArea.APPLICATIONS,
    signs=_dated_votes,
    relation="votes",
    entries=_vote_entries,
)
