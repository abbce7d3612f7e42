"""Everything that the coordinator sees about one application on one screen, and what the log tells: the words of the
verbs.
"""

from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import datetime
from operator import attrgetter
from typing import Any

from django.db.models import Q, QuerySet, Value
from django.utils import formats, timezone
from django.utils.text import capfirst
from django.utils.translation import gettext as _

from applications.models import (
    Application,
    ApplicationAccessRequest,
    ApplicationHistory,
    BallotHistory,
    Colleague,
    DecisionRule,
    RecusalHistory,
    Status,
    Vote,
    VoteHistory,
)
from applications.workflow import closing
from applications.workflow.balloting import OUTCOME_STATUSES
from applications.workflow.transitions import VERBS, HistoryLine
from cluster_portal.base.dates import localize_stored_date, short_date
from cluster_portal.base.history import user_key
from cluster_portal.country.lt.codes import company_code_is_valid, vat_code_is_valid
from cluster_portal.country.lt.search import bare
from cluster_portal.desk.log import Trail, Words, history_of
from cluster_portal.desk.models import Note
from members.desk.duplicates import resembling
from members.desk.log import trails_of
from members.models import Member, User


@dataclass(frozen=True)
class Event:
    """One line of the history: when, who (None: a scheduled task), what and in which words."""

    at: datetime
    who: User | None
    what: str
    text: str = ""


@dataclass(frozen=True)
class Alike:
    """What may be of the same organisation, why, and which application may be closed as a duplicate."""

    record: Member | Application
    words: list[str]
    duplicate: Application | None = None

    @property
    def reason(self) -> str:
        """Why an application was rejected or closed."""
        if isinstance(self.record, Member):
            return ""
        return self.record.rejection_reason or self.record.closing_words or self.record.get_closing_reason_display()


def alike(ours: Application) -> list[Alike]:
    """Members and applications that may be of the same organisation or person; the same person’s come first."""
    members = Member.objects.exclude(applications=ours.pk)
    applications = Application.objects.filter(submitted_at__isnull=False).exclude(pk=ours.pk)
    called_so = Member.objects.alias(former=bare("former_names")).filter(former__contains=bare(Value(ours.name)))
    found = [
        Alike(member, words or [_("it had a similar name before")])
        for member, words in resembling(members, ours, besides=Q(pk__in=called_so.values("pk")))
    ]
    for other, words in resembling(
        applications.select_related("applicant", "ballot"), ours, besides=Q(applicant=ours.applicant_id)
    ):
        same_person = [_("the same applicant")] if other.applicant_id == ours.applicant_id else []
        found.append(Alike(other, [*words, *same_person], duplicate_of(ours, other)))
    return sorted(found, key=lambda one: getattr(one.record, "applicant_id", None) != ours.applicant_id)


def duplicate_of(ours: Application, other: Application) -> Application | None:
    """Which of two open applications of one organisation may be closed as a duplicate: founders decide on one."""
    codes = ("company_code", "vat_code")
    is_same = any(getattr(other, code) and getattr(other, code) == getattr(ours, code) for code in codes)
    if not (is_same and other.is_open and ours.is_open):
        return None
    return next((one for one in (other, ours) if closing.close.refusal(one) is None), None)


def code_checks(application: Application) -> dict[str, str]:
    """The results of the codes' check digits in words, by the names of the fields."""
    found = {}
    for name, is_valid in (("company_code", company_code_is_valid), ("vat_code", vat_code_is_valid)):
        code = getattr(application, name)
        if code and is_valid(code):
            found[name] = _("The check digit is correct.")
        elif code and getattr(application, f"{name}_confirmed"):
            found[name] = _("The check digit is wrong; the applicant confirmed the code anyway.")
        elif code:
            found[name] = _("The check digit is wrong.")
    return found


def history(application: Application, *, with_votes: bool = True) -> list[Event]:
    """What has happened to the application, the oldest first: who did what and when."""
    histories: list[tuple[QuerySet, Callable[[Any], tuple[str, str] | None]]] = [
        (application.history.exclude(status=Status.DRAFT), application_words),
        (BallotHistory.objects.filter(application=application), ballot_words),
    ]
    if with_votes:
        for table, words in ((VoteHistory, vote_words), (RecusalHistory, recusal_words)):
            rows = table.objects.filter(ballot__application=application).select_related("founder")
            histories.append((rows, words))
    lines = [
        (row, said)
        for rows, words in histories
        for row in rows.select_related("pgh_context").order_by("pgh_id")
        if (said := words(row))
    ]
    people = User.objects.in_bulk({key for row, _said in lines if (key := user_key(row))})
    events = [Event(moment(row), people.get(user_key(row) or 0), *said) for row, said in lines]
    return sorted(events, key=attrgetter("at"))


def events(application: Application) -> list[Event]:
    """The same with the staff's notes, the newest first."""
    notes = Note.objects.about(application).select_related("author")
    noted = [Event(note.at, note.author, capfirst(str(note)), note.text) for note in notes]
    return sorted([*history(application), *noted], key=attrgetter("at"), reverse=True)


def application_words(row: Any) -> tuple[str, str] | None:
    """What happened to the application at a history row, and the words that went with it; None if another row tells."""
    line = history_line_of(row)
    if line and line.of_ballot:
        return None
    if line:
        chosen = f": {getattr(row, f'get_{line.choice}_display')()}" if line.choice else ""
        return f"{line.words}{chosen}", localize_stored_date(getattr(row, line.text)) if line.text else ""
    if row.status in OUTCOME_STATUSES:
        return _("Voting closed: %(status)s") % {"status": row.get_status_display()}, ""
    return capfirst(row.get_status_display()), ""  # by hand in the database, or by a verb that is no more


def ballot_words(row: Any) -> tuple[str, str] | None:
    """The same for a row of the ballot."""
    line = history_line_of(row)
    if not line or not line.of_ballot:
        return None
    text = getattr(row, line.text) if line.text else ""
    if not line.new_deadline:
        return str(line.words), text
    until = formats.date_format(timezone.localtime(row.closes_at), "DATE_FORMAT")
    return _("%(what)s until %(day)s") % {"what": line.words, "day": until}, text


def context_of(row: Any) -> dict[str, Any]:
    """What a step has noted of itself with the history rows of its transaction."""
    return row.pgh_context.metadata if row.pgh_context else {}


def moment(row: Any) -> datetime:
    """When that happened of which a history row tells."""
    noted = context_of(row).get("moment")
    return datetime.fromisoformat(noted) if noted else row.pgh_created_at


def history_line_of(row: Any) -> HistoryLine | None:
    """How the verb that wrote a row is told."""
    declared = VERBS.get(context_of(row).get("verb", ""))
    return declared.history_line if declared else None


def vote_words(row: Any) -> tuple[str, str]:
    vote = {"founder": row.founder, "choice": row.get_choice_display()}
    if context_of(row).get("verb") == "take_back":
        return _("%(founder)s withdrew its vote “%(choice)s”") % vote, ""
    if row.pgh_label == "set_aside":
        return _("%(founder)s: the vote “%(choice)s” was set aside") % vote, ""
    if row.objected_at:
        return _("%(founder)s objected to the recorded vote") % vote, row.objection
    manner = row.get_manner_display()
    if row.manner == Vote.Manner.RECORDED:
        manner = f"{manner}, {short_date(row.decided_on)}, {row.reference}"
    what = _("%(founder)s: vote “%(choice)s” (%(manner)s)")
    return what % {**vote, "manner": manner}, row.comment


def recusal_words(row: Any) -> tuple[str, str]:
    if row.pgh_label == "taken_back":
        return _("%(founder)s withdrew its recusal") % {"founder": row.founder}, ""
    recusal = {"founder": row.founder, "interest": row.get_interest_display(), "manner": row.get_manner_display()}
    return _("%(founder)s recused itself: %(interest)s (%(manner)s)") % recusal, row.word


def as_in_dossier(words: Callable[[Any], tuple[str, str] | None]) -> Callable[[Any, Any], Words | None]:
    """The dossier's words, with the text that went with them."""
    return lambda row, _before: (": ".join(filter(None, found)), []) if (found := words(row)) else None


TRAILS = [
    Trail(ApplicationHistory, {Application: "pgh_obj"}, as_in_dossier(application_words), only=~Q(status=Status.DRAFT)),
    Trail(BallotHistory, {Application: "application"}, as_in_dossier(ballot_words)),
    Trail(VoteHistory, {Application: "ballot__application"}, as_in_dossier(vote_words)),
    Trail(RecusalHistory, {Application: "ballot__application"}, as_in_dossier(recusal_words)),
    history_of(DecisionRule, of_versions=True),
    *(
        replace(trail, only=trail.only & Q(organisation__submitted_at__isnull=False))
        for trail in trails_of(Colleague, ApplicationAccessRequest, Application)
    ),
]
