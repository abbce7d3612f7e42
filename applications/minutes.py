"""The minutes of a decision: numbered, in both languages, proved by checksums.

The content is gathered once, at the closing, and kept as data beside the PDFs: ISO moments, codes and names, no words
of either language. `words_of` puts it into words, that of older versions too, and `templates/applications/minutes.typ`
sets them.
"""

import hashlib
import logging
from datetime import date
from heapq import merge
from operator import itemgetter
from pathlib import Path
from typing import Any

from django.conf import settings
from django.utils import timezone

from applications.minutes_words import words_of
from applications.models import Application, Ballot, Minutes
from applications.models.ballot import FoundersVote
from applications.workflow.transitions import VERBS
from cluster_portal.base.numbering import next_number
from cluster_portal.base.required import required
from cluster_portal.reports.documents import typeset
from members.models import Municipality, VoterEvent
from members.people.voters import AT_ONCE

logger = logging.getLogger(__name__)
LANGUAGES = [code for code, _name in settings.LANGUAGES]
LAYOUT = Path(settings.BASE_DIR, "templates", "applications", "minutes.typ")


def issue(application: Application, ballot: Ballot) -> Minutes:
    """The minutes of the ballot that was just closed, in the closing's transaction, numbered in the year of its closing
    in Vilnius.
    """
    closed_at = required(ballot.closed_at)
    year = timezone.localtime(closed_at, timezone.get_default_timezone()).year
    number = {"year": year, "sequence": next_number(Minutes, "sequence", year=year), "round": ballot.round}
    content = content_of(application, ballot)
    return sealed(Minutes(application=application, issued_at=closed_at, content=content, **number))


def issue_admission(application: Application) -> Minutes:
    """A second edition of the decision's minutes, which adds the admission: all else stays, whatever has changed in the
    register.
    """
    minutes, member = required(application.minutes.filter(edition=1).last()), required(application.member)
    admission = {"member": member.number, "on": required(member.joined_on).isoformat()}
    if application.outside_decision:
        admission["outside_decision"] = application.outside_decision
    minutes.pk, minutes.edition, minutes.issued_at = None, 2, timezone.now()
    minutes.content = {**minutes.content, "round": minutes.round, "admission": admission}
    return sealed(minutes)


def sealed(minutes: Minutes) -> Minutes:
    """Write the new row with both PDFs and their checksums."""
    for language in LANGUAGES:
        pdf = rendered(minutes, language)
        setattr(minutes, f"pdf_{language}", pdf)
        setattr(minutes, f"sha256_{language}", hashlib.sha256(pdf).hexdigest())
    minutes.save(force_insert=True)
    return minutes


def rendered(minutes: Minutes, language: str) -> bytes:
    """The PDF in one language. The same content gives the same bytes: the only moment in the file is that of issue."""
    return typeset(LAYOUT, words_of(minutes, language), minutes.issued_at)


def checked_pdf(minutes: Minutes, language: str) -> bytes | None:
    """The stored PDF in one language; None unless it is, byte for byte, the one that was issued."""
    pdf = bytes(getattr(minutes, f"pdf_{language}"))
    kept, found = getattr(minutes, f"sha256_{language}"), hashlib.sha256(pdf).hexdigest()
    if found == kept:
        return pdf
    logger.error("minutes %s: SHA-256 is %s, not %s as when they were issued", minutes.file_name(language), found, kept)
    return None


def content_of(application: Application, ballot: Ballot) -> dict[str, Any]:
    """What the minutes say, as plain data. The ballot is read again, so that nothing remembered from before speaks."""
    ballot = Ballot.objects.select_related("rule").get(pk=ballot.pk)
    tally = ballot.tally()
    return {
        "applicant": {
            **plain(application, "name", "legal_name", "company_code"),
            "municipality": place(application.municipality),
        },
        **plain(application, "is_example", "submitted_at"),
        "rule": {"version": ballot.rule_id, **ballot.rule.as_data()},
        **plain(ballot, "round", "opened_at", "closes_at", "closed_at", "outcome"),
        "course": course_of(ballot),
        "founders": [founder_entry(stand) for stand in ballot.stands()],
        "count": {
            **plain(tally, "founders", "recused", "entitled", "needed", "voted", "against", "abstain", "missing"),
            "for": tally.for_,
        },
        "supersedes": [plain(earlier, "number", "issued_at") for earlier in application.minutes.filter(edition=1)],
    }


def plain(record: Any, *names: str) -> dict[str, Any]:
    """Some of its values as JSON holds them: days and moments in ISO 8601."""
    values = {name: getattr(record, name) for name in names}
    return {name: value.isoformat() if isinstance(value, date) else value for name, value in values.items()}


def place(municipality: Municipality | None) -> dict[str, str] | None:
    """The municipality by its code and by its names of that day."""
    if municipality is None:
        return None
    return {"code": municipality.code, **{code: getattr(municipality, f"name_{code}") for code in LANGUAGES}}


def course_of(ballot: Ballot) -> list[dict[str, Any]]:
    """What happened between the opening and the present closing: earlier closings and new deadlines. Others, as
    reminders, leave rows as well.
    """
    events: list[dict[str, Any]] = []
    for row in ballot.history.select_related("pgh_context").order_by("pgh_id"):
        verb = VERBS.get(row.pgh_context.metadata.get("verb")) if row.pgh_context else None
        if row.outcome:
            events.append({"event": "closed", "at": row.closed_at.isoformat(), "outcome": row.outcome})
        elif verb and verb.history_line and verb.history_line.new_deadline:
            events.append(
                {
                    "event": verb.name,
                    "at": row.pgh_created_at.isoformat(),
                    "until": row.closes_at.isoformat(),
                    "reason": row.reason,
                }
            )
    return list(merge(events[:-1], voters_of(ballot), key=itemgetter("at")))  # the last is the present closing


def voters_of(ballot: Ballot) -> list[dict[str, Any]]:
    """Who was appointed to vote for an entitled founder, or removed, while the ballot was under way; the voters with
    whom the portal began were not appointed.
    """
    changes = VoterEvent.objects.filter(
        member__in=ballot.entitled.all(), pgh_created_at__range=(ballot.opened_at, ballot.closed_at)
    ).exclude(pgh_label="appointed", votes_from=AT_ONCE)
    return [
        {
            "event": f"voter_{change.pgh_label}",
            "at": change.pgh_created_at.isoformat(),
            "founder": change.member.name,
            "person": str(change.user),
        }
        for change in changes.select_related("member", "user").order_by("pgh_id")
    ]


def founder_entry(stand: FoundersVote) -> dict[str, Any]:
    """How one founder stands on the ballot. A vote that does not count is kept too."""
    vote, recusal = stand.earlier, stand.recusal
    said = ("choice", "comment", "manner", "cast_at", "decided_on", "reference", "objected_at", "objection")
    return {
        **plain(stand.founder, "number", "name", "legal_name"),
        "vote": vote and {**plain(vote, *said), "by": str(vote.voter)},
        "recusal": recusal
        and {**plain(recusal, "interest", "word", "manner", "declared_at"), "by": str(recusal.declared_by)},
    }
