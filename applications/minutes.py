"""Issue the minutes of a decision: numbered PDFs in both languages, with checksums.

The content is collected once, when the ballot closes, and stored as JSON beside the PDFs. It has ISO timestamps, codes
and names, but no translated text. `minutes_text.py` turns the content into text. Stored content is sealed, so it may
lack a key that was added later. `templates/applications/minutes.typ` lays the text out.

Both modules have what all minutes share, and ask the subject's `Procedure` for the rest.
"""

import hashlib
import logging
from datetime import date, datetime
from heapq import merge
from operator import itemgetter
from pathlib import Path

from django.apps import apps
from django.conf import settings
from django.db.models import QuerySet
from django.utils import timezone

from applications.minutes_text import build_minutes_text
from applications.models import Application, Ballot, Minutes, Subject
from applications.models.ballot import Stand
from applications.models.minutes import MinutesData
from applications.procedures import procedure_of
from applications.workflow.transitions import VERBS
from cluster_portal.base.numbering import lock_and_get_next_number
from cluster_portal.base.required import require_not_none
from cluster_portal.identity.current import identity
from cluster_portal.identity.issuer import CLUSTER_FIELDS
from cluster_portal.reports.documents import compile_typst_pdf
from members.models import Member, User, VoterEvent
from members.people.voters import AT_ONCE

logger = logging.getLogger(__name__)
LANGUAGES = [code for code, _name in settings.LANGUAGES]
LAYOUT = Path(settings.BASE_DIR, "templates", "applications", "minutes.typ")


def issue_ballot_minutes(subject: Subject, ballot: Ballot) -> Minutes:
    """Create and return the minutes of the ballot that has just closed.

    Call this in the transaction that closes the ballot. The minutes are numbered within the year of the closing, in
    the portal's time zone.
    """
    closed_at = require_not_none(ballot.closed_at)
    year = timezone.localtime(closed_at, timezone.get_default_timezone()).year
    minutes = Minutes(
        application=ballot.application,
        question=ballot.question,
        year=year,
        sequence=lock_and_get_next_number(Minutes, "sequence", year=year),
        round=ballot.round,
        issued_at=closed_at,
        content=_build_minutes_content(subject, ballot),
    )
    return save_with_pdfs(minutes)


def reissue_with_admission(application: Application) -> Minutes:
    """Create and return a second edition of the application's latest minutes, which adds the admission.

    The rest of the content is copied from the first edition, even if names or other data have changed since then.
    """
    minutes = require_not_none(application.minutes.filter(edition=1).last())
    member = require_not_none(application.member)
    admission = {"member": member.number, "on": require_not_none(member.joined_on).isoformat()}
    if application.outside_decision:
        admission["outside_decision"] = application.outside_decision
    # Without a primary key, the instance is saved as a new row.
    minutes.pk = None
    minutes.edition = 2
    minutes.issued_at = timezone.now()
    minutes.content = {**minutes.content, "round": minutes.round, "admission": admission}
    return save_with_pdfs(minutes)


def save_with_pdfs(minutes: Minutes) -> Minutes:
    for language in LANGUAGES:
        pdf = render_minutes_pdf(minutes, language)
        setattr(minutes, f"pdf_{language}", pdf)
        setattr(minutes, f"sha256_{language}", hashlib.sha256(pdf).hexdigest())
    minutes.save(force_insert=True)
    return minutes


def render_minutes_pdf(minutes: Minutes, language: str) -> bytes:
    """Render the minutes as a PDF in the given language.

    The same content always gives the same bytes, because the only timestamp in the file is the time of issue.
    """
    return compile_typst_pdf(LAYOUT, build_minutes_text(minutes, language), minutes.issued_at)


def stored_pdf_if_intact(minutes: Minutes, language: str) -> bytes | None:
    """Return the stored PDF in the given language. If its checksum does not match, log an error and return None."""
    pdf = bytes(getattr(minutes, f"pdf_{language}"))
    expected = getattr(minutes, f"sha256_{language}")
    actual = hashlib.sha256(pdf).hexdigest()
    if actual == expected:
        return pdf
    logger.error(
        "minutes %s: SHA-256 is %s, not %s as when they were issued", minutes.file_name(language), actual, expected
    )
    return None


def _build_minutes_content(subject: Subject, ballot: Ballot) -> MinutesData:
    """Return the facts for a closed ballot's minutes as JSON data: the subject, rule, timeline, votes and totals."""
    # Reload the ballot, so that no stale prefetched data gets into the minutes.
    ballot = Ballot.objects.select_related("rule").prefetch_related("votes__voter").get(pk=ballot.pk)
    tally = ballot.tally()
    content = {
        "is_example": subject.is_example,
        "cluster": serialise_attributes(identity(), *CLUSTER_FIELDS),
        "rule": {"version": ballot.rule_id, **ballot.rule.as_data()},
        **serialise_attributes(ballot, "round", "opened_at", "closes_at", "closed_at", "outcome"),
        "course": _ballot_timeline(ballot),
        "status_changes": _changes_of_status(ballot),
        "founders": [_serialise_stand(stand) for stand in ballot.stands()],
        "count": {
            **serialise_attributes(
                tally, "founders", "recused", "entitled", "needed", "voted", "against", "abstain", "missing"
            ),
            "for": tally.for_,
        },
    }
    return procedure_of(subject).complete_minutes_content(content)


def serialise_attributes(record: object, *names: str) -> MinutesData:
    """Return the named attributes of `record` as JSON values, with dates and times in ISO 8601."""
    values = {}
    for name in names:
        value = getattr(record, name)
        if isinstance(value, date):
            value = value.isoformat()
        values[name] = value
    return values


def _ballot_timeline(ballot: Ballot) -> list[MinutesData]:
    """Return the events between the ballot's opening and its final closing, oldest first, for the minutes.

    These are earlier closings, new deadlines and changes of voters. Each is a dictionary with its kind in "event", its
    time in "at", and its details. Other history rows, such as reminders, are skipped.
    """
    events: list[MinutesData] = []
    for row in ballot.history.select_related("pgh_context").order_by("pgh_id"):
        verb = None
        if row.pgh_context:
            verb = VERBS.get(row.pgh_context.metadata.get("verb"))
        if row.outcome:
            events.append(
                {"event": "closed", "at": require_not_none(row.closed_at).isoformat(), "outcome": row.outcome}
            )
        elif verb and verb.history_line and verb.history_line.new_deadline:
            events.append(
                {
                    "event": verb.name,
                    "at": row.pgh_created_at.isoformat(),
                    "until": row.closes_at.isoformat(),
                    "reason": row.reason,
                }
            )
    # The last event is the final closing, which the minutes report separately.
    return list(merge(events[:-1], _voter_changes_during_ballot(ballot), key=itemgetter("at")))


def find_voter_changes(ballot: Ballot) -> QuerySet[VoterEvent]:
    """Return the appointments and removals of the founders' voters while the ballot was open, oldest first.

    Voters that were created when the portal was set up do not count as appointed.
    """
    changes = VoterEvent.objects.filter(
        member__in=ballot.entitled.all(), pgh_created_at__range=(ballot.opened_at, ballot.closed_at)
    ).exclude(pgh_label="appointed", votes_from=AT_ONCE)
    return changes.select_related("member", "user").order_by("pgh_id")


def _voter_changes_during_ballot(ballot: Ballot) -> list[MinutesData]:
    return [
        serialise_event(f"voter_{change.pgh_label}", change.pgh_created_at, change.member, change.user)
        for change in find_voter_changes(ballot)
    ]


def _changes_of_status(ballot: Ballot) -> list[MinutesData]:
    """Return an event each time a member lost or regained its vote. Staff can suspend a member without telling it."""
    # The register's steps would not do, because a merge gives a member those of its duplicate.
    rows = apps.get_model("members.MemberEvent").objects.filter(
        pgh_obj__ballots=ballot, pgh_created_at__range=(ballot.opened_at, ballot.closed_at)
    )
    columns = ("pgh_obj__number", "pgh_obj__name", "status", "pgh_created_at")
    was_active: dict[int, bool] = {}
    events = []
    for number, name, status, moment in rows.order_by("pgh_id").values_list(*columns):
        is_active = status == Member.Status.ACTIVE
        if is_active != was_active.get(number, True):
            kind = "member_active" if is_active else "member_inactive"
            events.append({"event": kind, "at": moment.isoformat(), "founder": name, "member_number": number})
        was_active[number] = is_active
    return events


def serialise_event(kind: str, at: datetime, member: Member, person: User) -> MinutesData:
    """Return an event of the timeline that concerns a member and a person. Their numbers tell equal names apart."""
    return {
        "event": kind,
        "at": at.isoformat(),
        "founder": member.name,
        "member_number": member.number,
        "person": str(person),
        "account": person.pk,
    }


def _serialise_stand(stand: Stand) -> MinutesData:
    """Return one founder's vote and recusal as JSON data. A vote that does not count is included too."""
    entry = serialise_attributes(stand.member, "number", "name", "legal_name", "status")
    entry["vote"] = None
    entry["recusal"] = None
    if stand.earlier:
        vote_fields = ("comment", "manner", "cast_at", "decided_on", "reference", "objected_at", "objection")
        entry["vote"] = serialise_attributes(stand.earlier, *vote_fields)
        entry["vote"]["choice"] = stand.earlier.answer
        entry["vote"]["by"] = str(stand.earlier.voter)
        entry["vote"]["account"] = stand.earlier.voter_id
    if stand.recusal:
        entry["recusal"] = serialise_attributes(stand.recusal, "interest", "word", "manner", "declared_at")
        entry["recusal"]["by"] = str(stand.recusal.declared_by)
    return entry
