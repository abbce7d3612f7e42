"""The content that only the minutes on a question have. `minutes_text.py` in this package words it."""

from operator import itemgetter

from django.apps import apps

from applications.minutes import serialise_attributes, serialise_event
from applications.models import Ballot, Question, Vote
from applications.models.minutes import MinutesData
from cluster_portal.base.required import require_not_none
from members.models import MembershipStep

Kind = MembershipStep.Kind
DEPARTURES = (Kind.SUSPEND, Kind.END, Kind.VOID_END)
RETURNS = (Kind.RETURN, Kind.READMIT, Kind.VOID_READMIT)


def complete_content(question: Question, content: MinutesData) -> MinutesData:
    """Return the content of any ballot's minutes, with the question and the events of a written vote added."""
    repeats = None
    if question.repeats:
        repeats = serialise_attributes(question.repeats.minutes.get(), "number", "issued_at")
    course = [
        *content["course"],
        *_changes_of_roll(question),
        *_changes_of_status(question.ballot),
        *_discarded_paper_votes(question.ballot),
    ]
    return {
        **content,
        "question": serialise_attributes(question, "title", "text", "electorate", "status"),
        "files": [serialise_attributes(file, "name", "sha256") for file in question.documents],
        "repeats": repeats,
        "course": sorted(course, key=itemgetter("at")),
    }


def _changes_of_roll(question: Question) -> list[MinutesData]:
    """Return an event for each person who had to wait, because their role or their account's address was new."""
    events = []
    known_roles = set()
    for entry in question.roll.exclude(user=None).select_related("member", "user"):
        role = (entry.member_id, entry.role_pk, entry.user_id)
        if entry.announced_at:
            kind = "address_changed" if role in known_roles else "representative_appointed"
            events.append(serialise_event(kind, entry.announced_at, entry.member, require_not_none(entry.user)))
        known_roles.add(role)
    return events


def _changes_of_status(ballot: Ballot) -> list[MinutesData]:
    """Return an event each time a member lost or regained its vote. Staff can suspend a member without telling it."""
    steps = MembershipStep.objects.filter(
        member__ballots=ballot, kind__in=DEPARTURES + RETURNS, made_at__range=(ballot.opened_at, ballot.closed_at)
    )
    return [
        {
            "event": "member_active" if step.kind in RETURNS else "member_inactive",
            "at": step.made_at.isoformat(),
            "founder": step.member.name,
            "member_number": step.member.number,
        }
        for step in steps.select_related("member").order_by("pk")
    ]


def _discarded_paper_votes(ballot: Ballot) -> list[MinutesData]:
    """Return an event for each paper vote that was removed, or was objected to and then replaced.

    The table of votes shows neither, because it has only each member's last vote.
    """
    reported_objections = set(ballot.votes.values_list("founder", "objected_at"))
    history = apps.get_model("applications.VoteHistory").objects.filter(ballot=ballot, manner=Vote.Manner.RECORDED)
    events = []
    for row in history.exclude(pgh_label="cast").select_related("founder", "voter").order_by("pgh_id"):
        if row.pgh_label == "set_aside":
            event = serialise_event("paper_vote_removed", row.pgh_created_at, row.founder, row.voter)
        elif row.objected_at and (row.founder_id, row.objected_at) not in reported_objections:
            event = serialise_event("paper_vote_objected", row.objected_at, row.founder, row.voter)
        else:
            continue
        events.append(event | serialise_attributes(row, "choice", "objection"))
    return events
