"""The content that only the minutes on a question have. `minutes_text.py` in this package words it."""

from datetime import datetime
from itertools import pairwise
from operator import itemgetter

from django.apps import apps
from django.contrib.admin.models import LogEntry

from applications.minutes import find_voter_changes, serialise_attributes, serialise_event
from applications.models import Ballot, Question, Vote
from applications.models.minutes import MinutesData
from applications.questions.agenda import count_decisions
from applications.questions.appointments import find_appointments, find_self_appointed
from applications.questions.emails import CALLS, series_of
from applications.questions.roll import is_barred
from cluster_portal.base.required import require_not_none
from cluster_portal.mail.models import OutgoingMail
from members.models import MemberInvitation, Representative, User
from members.people.emails import invitation_outbox_key
from members.privacy.table_types import records_about_user_q

Role = Representative.Role


def complete_content(question: Question, content: MinutesData) -> MinutesData:
    """Return the content of any ballot's minutes, with the question and the events of a written vote added."""
    repeats = None
    if question.repeats:
        repeats = serialise_attributes(question.repeats.minutes.get(), "number", "issued_at")
    corrects = None
    if question.corrects:
        corrects = {
            "opened_at": question.corrects.ballot.opened_at.isoformat(),
            "reason": question.corrects.cancellation_reason,
        }
    if question.decisions:
        # Only the turnout is common to all decisions.
        for choice in Vote.CAST:
            del content["count"][choice]
    _add_earlier_deadlines(question.ballot, content["course"])
    _add_who_appointed_voters(question.ballot, content["course"])
    course = [
        *content["course"],
        *_changes_of_roll(question),
        *_discarded_paper_votes(question.ballot),
    ]
    return {
        **content,
        "question": serialise_attributes(
            question, "title", "text", "electorate", "status", "remarks", "decisions", "passed_count"
        ),
        "counts": count_decisions(question.ballot),
        "files": [serialise_attributes(file, "name", "sha256") for file in question.documents],
        "repeats": repeats,
        "corrects": corrects,
        "uncalled": _numbers_of_uncalled_members(question),
        "course": sorted(course, key=itemgetter("at")),
    }


def _numbers_of_uncalled_members(question: Question) -> list[int]:
    """Return the numbers of the members to which the portal certainly sent no call to vote.

    The outbox keeps its rows, but erasing a person or deleting an invitation hides which member an email was for. Such
    an email may have called any member, so none is named then.
    """
    numbers = dict(question.ballot.entitled.values_list("pk", "number"))
    members_by_series = {series_of(question.topic, pk): pk for pk in numbers}
    for invitation in MemberInvitation.objects.filter(organisation__in=numbers):
        members_by_series[invitation_outbox_key(invitation)] = invitation.organisation_id
    # An erased person's emails have no kind.
    calls = OutgoingMail.objects.filter(topic=question.topic, kind__in=[*CALLS, ""])
    # An email that was discarded after a restore, and not recalled, has probably been sent since the backup.
    calls = calls.exclude(status=OutgoingMail.Status.DISCARDED, attempts=0, recalled=True)
    called = {members_by_series.get(series) for series in calls.values_list("series", flat=True)}
    if None in called:
        return []
    return [number for pk, number in numbers.items() if pk not in called]


def _add_earlier_deadlines(ballot: Ballot, course: list[MinutesData]) -> None:
    """Add to each extension the deadline that it replaced."""
    deadlines = ballot.history.order_by("pgh_id").values_list("closes_at", flat=True)
    earlier = {new.isoformat(): old.isoformat() for old, new in pairwise(deadlines) if new != old}
    for event in course:
        if event.get("until") in earlier:
            event["earlier_deadline"] = earlier[event["until"]]


def _add_who_appointed_voters(ballot: Ballot, course: list[MinutesData]) -> None:
    """Add to each appointment of a voter who made it."""
    events = {
        (event["at"], event["member_number"], event["account"]): event
        for event in course
        if event["event"] == "voter_appointed"
    }
    for change in find_voter_changes(ballot).filter(pgh_label="appointed"):
        if event := events.get((change.pgh_created_at.isoformat(), change.member.number, change.user.pk)):
            role = Representative(pk=change.pgh_obj_id, member=change.member, user=change.user, role=Role.VOTER)
            event.update(_serialise_appointment(ballot, role))


def _changes_of_roll(question: Question) -> list[MinutesData]:
    """Return an event for each person who had to wait, because their role or their account's address was new.

    The roll only knows when the worker announced a change, which can be days after it was made.
    """
    opened_at = question.ballot.opened_at
    events = []
    known_roles = set()
    for entry in question.roll.exclude(user=None).select_related("member", "user"):
        key = (entry.member_id, entry.role_pk, entry.user_id)
        person = require_not_none(entry.user)
        if entry.announced_at and key in known_roles:
            corrected_at = _find_time_of_correction(person, opened_at, entry.announced_at)
            events.append(serialise_event("address_changed", corrected_at, entry.member, person))
        elif entry.announced_at:
            role = Representative(pk=entry.role_pk, member=entry.member, user=person, role=Role.OWNER)
            made_at = find_appointments([role])[role.pk].made_at
            # A reopened account comes onto the roll with a role that is older than the vote.
            if made_at is None or made_at < opened_at:
                made_at = entry.announced_at
            event = serialise_event("representative_appointed", made_at, entry.member, person)
            events.append(event | _serialise_appointment(question.ballot, role))
        known_roles.add(key)
    return events


def _find_time_of_correction(person: User, opened_at: datetime, announced_at: datetime) -> datetime:
    """Return when staff last corrected the account's address in this period, or its end if the log does not say."""
    # The log names the changed fields in English.
    corrections = LogEntry.objects.filter(records_about_user_q(person), change_message__contains='"email address"')
    latest = corrections.filter(action_time__range=(opened_at, announced_at)).order_by("action_time").last()
    return latest.action_time if latest else announced_at


def _serialise_appointment(ballot: Ballot, role: Representative) -> MinutesData:
    """Return who gave the role, and whether it gave no vote. `role` is as it was given, and may be gone by now."""
    appointments = find_appointments([role])
    facts: MinutesData = {}
    by_pk = appointments[role.pk].by_pk
    if by_pk and (by := User.objects.filter(pk=by_pk).first()):
        facts["appointed_by"] = {"person": str(by), "account": by.pk}
    if is_barred(role, find_self_appointed([role], appointments)):
        # The person may have voted before joining the staff.
        own_votes = ballot.votes.filter(founder=role.member, voter=role.user).exclude(manner=Vote.Manner.RECORDED)
        facts["is_barred"] = not own_votes.exists()
    return facts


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
        events.append(event | {"choice": row.choices or row.choice, "objection": row.objection})
    return events
