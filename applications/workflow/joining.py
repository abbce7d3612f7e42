"""The verbs of the applicant, and the coordinator’s question; and what an application needs before it can
be submitted.
"""

from datetime import date, timedelta
from functools import partial
from typing import Any

from django.core.exceptions import ValidationError
from django.db import IntegrityError, transaction
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications import copies, emails
from applications.exceptions import AlreadyKnown, Incomplete, Refused
from applications.models import ONE_OPEN_APPLICATION, Application, Ballot, DecisionRule, Revision, Status
from applications.workflow.admission import refuse_duplicate
from applications.workflow.transitions import Actor, HistoryLine, check, required_text, set_status, update, verb
from cluster_portal.base.database import violated_constraint
from cluster_portal.base.dates import day_until_now
from members.models import User

SUMMARY = _("Describe the organisation in one or two sentences.")
# What is asked for where a field is empty, in the order of the form; each is a field of Application.
PROMPTS = {
    "company_code": _("Enter the company code."),
    "name": _("Enter the name of the organisation."),
    "legal_name": _("Enter the full legal name."),
    "kind": _("Choose the type of organisation."),
    "municipality": _("Choose the municipality."),
    "areas": _("Choose at least one area of activity."),
    "summary_lt": SUMMARY,
    "summary_en": SUMMARY,
    "motivation": _("Explain why you want to join."),
    "contact_name": _("Enter the name of the contact person."),
    "contact_email": _("Enter the email address of the contact person, for example, vardas@example.org."),
}
OF_REGISTERED = {"company_code", "legal_name", "municipality"}  # what a foreign or informal organisation does not have
CONFIRM = _("Please tick the confirmation.")


def missing_fields(application: Application) -> dict[str, str]:
    """Field name → sentence, for everything still missing; empty when the application may be submitted."""
    given = {"areas": application.areas.exists(), "summary_lt": True, "summary_en": True}
    given[f"summary_{application.described_in}"] = application.summary  # one language will do
    missing = {
        name: str(prompt)
        for name, prompt in PROMPTS.items()
        if not given.get(name, getattr(application, name)) and not (application.without_code and name in OF_REGISTERED)
    }
    if not application.consented_at:
        missing["consent"] = str(CONFIRM)
    return missing


DAYS_TO_ANSWER = 14  # unless the coordinator chooses another day
MOST_DAYS_TO_ANSWER = 365


@verb(Actor.APPLICANT, sources=(Status.DRAFT,), targets=(Status.SUBMITTED,), history_line=HistoryLine(_("Submitted")))
def submit(application: Application, by: User) -> Application:
    """Raises Incomplete, or AlreadyKnown where the organisation is a member or this person has applied for
    it already.
    """
    if missing := missing_fields(application):
        raise Incomplete(missing)
    set_status_unless_duplicate(application, Status.SUBMITTED, submitted_at=timezone.now())
    to, about = [emails.recipient(application.applicant)], {"rule": DecisionRule.current()}
    copy = partial(copies.pdf, Revision.keep(application))
    emails.queue(application, "application_submitted", to, about, attach=copy)
    emails.tell_staff(application, "application_waiting")
    return application


def day_to_answer(day: date) -> None:
    """The last day for an answer; raises ValidationError for one that is over or a typo."""
    if not 1 <= (day - timezone.localdate()).days <= MOST_DAYS_TO_ANSWER:
        raise ValidationError(gettext("Choose a day from tomorrow on, at most a year ahead."), "day")


@verb(
    Actor.COORDINATOR,
    sources=(Status.SUBMITTED, Status.INFORMATION_REQUESTED),
    targets=(Status.INFORMATION_REQUESTED,),
    history_line=HistoryLine(_("The applicant was asked to clarify"), text="information_request"),
)
def request_information(
    application: Application, by: User, question: str, answer_by: date | None = None, section: str = ""
) -> Application:
    """The applicant is asked `question`, about one `section` or all, to be answered until the end of the day
    `answer_by` (14 days from now), and may edit again. Asking again gives another day.
    """
    question = required_text(question, gettext("Write what the applicant should clarify."))
    answer_by = answer_by or timezone.localdate() + timedelta(days=DAYS_TO_ANSWER)
    check(day_to_answer, answer_by)
    set_status(
        application,
        Status.INFORMATION_REQUESTED,
        information_request=question,
        question_section=section,
        answer_by=answer_by,
        reminded_at=timezone.now(),
        answer="",
    )
    emails.discard(application, *emails.QUESTIONS)
    emails.tell_applicant(application, "information_requested")
    return application


@verb(Actor.CLOCK, sources=(Status.INFORMATION_REQUESTED,), targets=(Status.INFORMATION_REQUESTED,))
def remind_applicant(application: Application, by: None) -> Application:
    """Email the question once more, in the last week and on the last day but one."""
    now = timezone.now()
    if not application.reminder_due(now):
        raise Refused(gettext("No reminder is due."))
    update(application, reminded_at=now)
    emails.tell_applicant(application, "answer_reminder")
    return application


@verb(
    Actor.APPLICANT,
    sources=(Status.INFORMATION_REQUESTED,),
    targets=(Status.SUBMITTED,),
    history_line=HistoryLine(_("The applicant answered"), text="answer"),
)
def resubmit(application: Application, by: User, answer: str) -> Application:
    """Submitted again, with the applicant's answer; raises what `submit` raises."""
    keep_answer(application, answer)
    emails.tell_staff(application, "application_answered")
    return application


@verb(
    Actor.COORDINATOR,
    sources=(Status.INFORMATION_REQUESTED,),
    targets=(Status.SUBMITTED,),
    history_line=HistoryLine(_("The applicant’s answer was recorded"), text="answer"),
)
def record_answer(application: Application, by: User, answer: str) -> Application:
    """The same with what the applicant has answered outside the portal."""
    keep_answer(application, answer)
    return application


def keep_answer(application: Application, answer: str) -> None:
    if missing := missing_fields(application):
        raise Incomplete(missing)
    answer = required_text(answer, gettext("Write your answer."))
    set_status_unless_duplicate(application, Status.SUBMITTED, answer=answer, answer_by=None)
    Revision.keep(application)
    emails.discard(application, *emails.QUESTIONS)


def is_not_told_of_a_rejection(application: Application) -> bool:
    """Whether the applicant may still believe that the founders are deciding."""
    return application.applicant_told_at is None


UNDER_WAY = (
    Status.SUBMITTED,
    Status.INFORMATION_REQUESTED,
    Status.VOTING,
    Status.APPROVED,
    Status.REJECTED,
    Status.LAPSED,
)


@verb(
    Actor.APPLICANT,
    sources=(Status.DRAFT, *UNDER_WAY),
    targets=(Status.WITHDRAWN,),
    history_line=HistoryLine(_("The applicant withdrew")),
    holds=is_not_told_of_a_rejection,
)
def withdraw(application: Application, by: User) -> Application:
    """An open ballot ends without a decision. A decision against it of which the applicant was not told is never told:
    to the applicant nothing may differ from withdrawing while founders vote.
    """
    end_withdrawn(application)
    if application.submitted_at:  # a draft goes without a word
        emails.tell_staff(application, "application_withdrawn")
    return application


@verb(
    Actor.COORDINATOR,
    sources=UNDER_WAY,
    targets=(Status.WITHDRAWN,),
    history_line=HistoryLine(_("Withdrawn at the applicant’s request"), text="withdrawal_request"),
    holds=is_not_told_of_a_rejection,
)
def withdraw_for_applicant(application: Application, by: User, requested_on: date, reference: str) -> Application:
    """The same for an applicant that asked for it on the day `requested_on` by a letter or email, which `reference`
    says where to find.
    """
    check(day_until_now, requested_on)
    reference = required_text(reference, gettext("Enter where the applicant’s letter or email can be found."))
    end_withdrawn(application, f"{requested_on:%Y-%m-%d}, {reference}")
    emails.tell_applicant(application, "withdrawn_for_applicant")
    return application


def end_withdrawn(application: Application, request: str = "") -> None:
    """Without an answer, and without a decision: who was voting is told."""
    set_status(application, Status.WITHDRAWN, answer_by=None, withdrawal_request=request)
    emails.discard(application, *emails.CALLS_TO_VOTE, *emails.QUESTIONS)
    if ballot := Ballot.objects.filter(application=application, closed_at=None).first():
        emails.queue(application, "voting_cancelled", emails.people_of(ballot.entitled.all()))


def set_status_unless_duplicate(application: Application, status: Status, **values: Any) -> None:
    """Save it in a status of an open application, of which a person has one for an organisation; of two at once the
    database takes one.
    """
    refuse_duplicate(application)
    try:
        with transaction.atomic():
            set_status(application, status, **values)
    except IntegrityError as error:
        if violated_constraint(error) not in ONE_OPEN_APPLICATION:
            raise
        raise AlreadyKnown(gettext("This organisation already has an open application.")) from error
