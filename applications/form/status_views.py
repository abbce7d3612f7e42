"""The applicant's views of an application: list, status page, copies, questions, answers and withdrawal."""

from datetime import datetime, timedelta
from hashlib import sha256

from django import forms
from django.contrib import messages
from django.core.exceptions import ValidationError
from django.db import transaction
from django.db.models import Max
from django.http import HttpRequest, HttpResponse, QueryDict
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _
from django.views.decorators.http import require_safe

from applications import emails, submitted_copy
from applications.exceptions import Incomplete, Refused
from applications.form.previews import render_page_preview
from applications.form.sections import (
    missing_answers_with_urls,
    next_incomplete_section,
    section_checklist,
    section_url,
)
from applications.form.terms import TermsForm
from applications.form.views import action_not_allowed_response, get_own_application_or_404
from applications.models import Application, DecisionRule, Section, Status
from applications.models.application import FOR_APPLICANT
from applications.models.revision import answered_questions
from applications.models.rule import describe_voting_period
from applications.permissions import is_applicant, may_edit, may_withdraw
from applications.shown_answers import present_answers
from applications.terms import Progress, transfer_details
from applications.workflow import joining
from applications.workflow.terms import meet_terms
from cluster_portal.base.forms import unsent
from cluster_portal.base.forms.editing import OptimisticLockForm
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.forms.textarea import textarea_field
from cluster_portal.base.forms.unsent import preserves_unsent_input
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.requests.rate_limits import DAY, count_and_check_limit
from cluster_portal.mail.labels import Label
from cluster_portal.mail.models import LETTER, OutgoingMail
from members.models import User
from members.permissions import logged_in_user_or_403, roles_of

# How many questions one user may send to the coordinator in a day.
QUESTIONS_PER_DAY = 10


class QuestionForm(Prompts, forms.Form):
    """A question from the applicant or a colleague to the coordinator."""

    prompts = {"question": _("Write your question.")}

    question = textarea_field(_("Your question"), max_length=2000, rows=5)


@preserves_unsent_input
def ask_coordinator_view(request: HttpRequest, pk: int) -> HttpResponse:
    """Show the question form, and on POST email the question to the coordinator's staff, who reply by email."""
    application = get_own_application_or_404(request, pk)
    person = logged_in_user_or_403(request)
    form = QuestionForm(request.POST if request.method == "POST" else unsent.recover_unsent_input(request))
    if request.method == "POST" and form.is_valid():
        if count_and_check_limit("questions", str(person.pk), amount=QUESTIONS_PER_DAY, seconds=DAY):
            _email_question_to_staff(application, person, form.cleaned_data["question"])
            messages.success(
                request,
                gettext("Your question has been sent. Replies will go to %(address)s.") % {"address": person.email},
            )
            return redirect(application)
        too_many = gettext("You can send up to %(count)d questions a day. Try again tomorrow.")
        form.add_error("question", ValidationError(too_many % {"count": QUESTIONS_PER_DAY}))
    context = {"application": application, "form": form}
    return render(request, "applications/ask.html", context, status=422 if form.errors else 200)


@transaction.atomic
def _email_question_to_staff(application: Application, person: User, question: str) -> None:
    """Queue an email with the user's question to the coordinator's staff, with the user as Reply-To.

    The same question from the same user is emailed only once.
    """
    # The key contains a hash of the text, so the same question is emailed only once however often it is submitted.
    digest = sha256(question.encode()).hexdigest()[:20]
    emails.queue_application_email(
        application,
        "applicant_asks",
        emails.staff_recipients(),
        {"person": person, "question": question},
        key=f"{application.topic}:applicant_asks:{person.pk}-{digest}",
        series=_question_series_key(application, person),
        kind=LETTER,
        roles=emails.STAFF,
        reply_to=person.email,
    )


def _question_series_key(application: Application, person: User) -> str:
    """Return the key that groups, in the outbox, the emails with this user's questions about the application."""
    return Label.of("questions", application.pk, person.pk)


def _last_question_time(application: Application, person: User) -> datetime | None:
    """Return when the user last sent a question about the application, or None if the outbox has no such email."""
    asked = OutgoingMail.objects.filter(series=_question_series_key(application, person))
    return asked.aggregate(last=Max("created_at"))["last"]


# The stages of the progress indicator on the status page.
PROGRESS_STAGES: dict[str, LazyText] = {
    Status.SUBMITTED: _("Review"),
    Status.VOTING: _("Founders vote"),
    Status.APPROVED: _("Decision"),
    Status.ADMITTED: _("Member"),
}
# Statuses that have no stage of their own, and the stage at which each is shown.
SHOWN_AT_STAGE: dict[str, str] = {
    Status.INFORMATION_REQUESTED: Status.SUBMITTED,
    Status.LAPSED: Status.VOTING,
}


class AnswerForm(OptimisticLockForm):
    prompts = {"answer": _("Write your answer.")}
    stale = _("The coordinator has changed the question, so your answer is not sent. Check it, and send it again.")

    answer = textarea_field(
        _("Your answer"), _("Those who decide will read the question and your answer."), max_length=5000, rows=5
    )

    def __init__(self, application: Application, data: QueryDict | None = None) -> None:
        question = f"{application.question_section} {application.information_request}"
        super().__init__(data, state=sha256(question.encode()).hexdigest())


def application_list(request: HttpRequest) -> HttpResponse:
    """List the applications in which the user is the applicant or a colleague, and what the user's draft lacks."""
    person = logged_in_user_or_403(request)
    applications = list(Application.objects.shown_to(person).select_related("applicant", "member"))
    drafts = (one for one in applications if one.status == Status.DRAFT and one.applicant == person)
    draft = next(drafts, None)
    context = {
        "applications": [application for application in applications if application is not draft],
        "draft": draft,
        "missing": missing_answers_with_urls(draft) if draft else [],
    }
    return render(request, "applications/list.html", context)


def application_status_view(
    request: HttpRequest, pk: int, answer: AnswerForm | TermsForm | None = None
) -> HttpResponse:
    """Show the status page: where the application is, what happens next and by when.

    `answer` is a bound form to display again, passed by the view that takes it.
    """
    application = get_own_application_or_404(request, pk)
    if application.status == Status.DRAFT:
        return _render_draft_overview(request, application)
    public_status = Status(application.public_status)
    rule = DecisionRule.current()
    # Restore an answer that the applicant had begun before leaving to edit a section.
    begun = unsent.recover_unsent_input(request, reverse("applications:answer", args=[application.pk]))
    progress = Progress(application)
    empty_form = TermsForm(application) if progress.was_told else AnswerForm(application)
    if begun:
        # This includes the question for which the answer was begun.
        empty_form.initial.update(begun.dict())
    missing = []
    if application.is_editable:
        missing = missing_answers_with_urls(application)
    # The page cites only a decision that the applicant may know about.
    decision = None
    meeting = None
    if public_status in (Status.APPROVED, Status.ADMITTED, Status.REJECTED):
        decision = application.minutes.listed().filter(edition=1).last()
        meeting = application.meeting
    has_vote = meeting is None and (hasattr(application, "ballot") or not rule.has_meetings)
    context = {
        "application": application,
        "public_status": public_status,
        "ballot": getattr(application, "ballot", None),
        "answer_form": answer or empty_form,
        "transfer": transfer_details(application),
        "progress": progress,
        "missing": missing,
        "decision": decision,
        "meeting": meeting,
        "decision_rule": rule,
        "closing_reason": FOR_APPLICANT.get(application.closing_reason, ""),
        "is_applicant": is_applicant(request.user, application),
        "may_edit": may_edit(request.user, application),
        "may_edit_member": application.member and roles_of(request.user).may_edit(application.member),
        "may_withdraw": may_withdraw(request.user, application),
        "steps": progress_steps(application.standing, has_vote=has_vote),
        "voting_time": describe_voting_period(rule.voting_days),
        "voted_by": timezone.localdate() + timedelta(days=rule.voting_days),
        "sections": application.section_choices,
        "first_section": section_url(application, application.question_section or Section.ORGANISATION),
        "clarifications": answered_questions(application),
        "asked_at": _last_question_time(application, logged_in_user_or_403(request)),
        "copies": application.revisions.defer("answers").order_by("-number"),
    }
    status = 422 if answer and request.method == "POST" else 200
    return render(request, "applications/detail.html", context, status=status)


def progress_steps(standing: str, *, has_vote: bool = True) -> list[tuple[LazyText, str]]:
    """Return (label, CSS class) for each stage of the progress indicator on the applicant's status page.

    The class is "is-done", "is-current" or empty. There are no stages if the application failed, or its member is not
    active.
    """
    stages = {status: label for status, label in PROGRESS_STAGES.items() if has_vote or status != Status.VOTING}
    current = SHOWN_AT_STAGE.get(standing, standing)
    if current not in stages:
        return []
    current_index = list(stages).index(current)
    steps: list[tuple[LazyText, str]] = []
    for index, label in enumerate(stages.values()):
        if index < current_index:
            steps.append((label, "is-done"))
        elif index == current_index:
            steps.append((label, "is-current"))
        else:
            steps.append((label, ""))
    return steps


def _render_draft_overview(request: HttpRequest, application: Application) -> HttpResponse:
    missing = missing_answers_with_urls(application)
    context = {
        "application": application,
        "tasks": section_checklist(application),
        "answers": present_answers(application).values(),
        "missing": missing,
        "next_url": section_url(application, next_incomplete_section(application)),
        "asked_at": _last_question_time(application, logged_in_user_or_403(request)),
        "is_applicant": is_applicant(request.user, application),
        "may_edit": may_edit(request.user, application),
    }
    return render(request, "applications/draft.html", context)


@require_safe
def submitted_revision_view(request: HttpRequest, pk: int, number: int, as_pdf: bool = False) -> HttpResponse:
    """Show the submitted version `number` of the application as a printable page, or download it as a PDF."""
    application = get_own_application_or_404(request, pk)
    revision = get_object_or_404(application.revisions, number=number)
    if as_pdf:
        return submitted_copy.revision_pdf_response(revision)
    context = {
        "application": application,
        "revision": revision,
        "submission": submitted_copy.describe_submission(revision),
        "sections": submitted_copy.answers_by_section(revision),
    }
    return render(request, "applications/copy.html", context)


@require_safe
def directory_preview_view(request: HttpRequest, pk: int) -> HttpResponse:
    """Show how the organisation's directory page would look after admission."""
    return render_page_preview(request, get_own_application_or_404(request, pk))


@preserves_unsent_input
def answer_coordinator_view(request: HttpRequest, pk: int) -> HttpResponse:
    """Handle the applicant's answer to the coordinator's question, and submit the application again.

    If the POST parameter `change` names a section of the form, redirect to that section instead, and store the
    unfinished answer until the user returns.
    """
    application = get_own_application_or_404(request, pk)
    typed_before = unsent.recover_unsent_input(request)
    section = request.POST.get("change")
    if section in Section.values and application.status == Status.INFORMATION_REQUESTED:
        response = redirect(section_url(application, section))
        unsent.store_unsent_input(request, answer_coordinator_view, response)
        return response
    sent = request.POST if request.method == "POST" else typed_before
    if sent is None:
        return redirect(application)
    with transaction.atomic():
        # The lock keeps the question from changing between the form's check and the answer.
        application = Application.objects.select_for_update().get(pk=pk)
        form = AnswerForm(application, sent)
        if request.method == "POST" and application.status == Status.INFORMATION_REQUESTED and form.is_valid():
            try:
                joining.resubmit(application, logged_in_user_or_403(request), form.cleaned_data["answer"])
            except Incomplete:
                messages.error(request, gettext("The application is not complete yet. See what is missing below."))
            except Refused as refusal:
                messages.error(request, refusal.message)
            else:
                messages.success(
                    request, gettext("Your answer is sent. The coordinator will continue with the application.")
                )
                return redirect(application)
    if application.status == Status.INFORMATION_REQUESTED:
        return application_status_view(request, pk, form)
    text = sent.get("answer", "").strip()
    if not text:
        return action_not_allowed_response(request, application)
    if text == application.answer:
        # After a double click, the first request has already saved this answer.
        return redirect(application)
    return action_not_allowed_response(request, application, typed=[(str(form.fields["answer"].label), text)])


def meet_terms_view(request: HttpRequest, pk: int) -> HttpResponse:
    """Take the signed papers or the word that the fee is paid. A GET, which may follow a log-in, only redirects."""
    application = get_own_application_or_404(request, pk)
    if request.method != "POST":
        return redirect(application)
    if not is_applicant(request.user, application) or not meet_terms.is_legal(application):
        return action_not_allowed_response(request, application)
    form = TermsForm(application, request.POST, request.FILES)
    if form.is_valid():
        try:
            meet_terms(application, logged_in_user_or_403(request), **form.cleaned_data)
        except Refused as refusal:
            form.add_error(None, refusal.message)
        else:
            messages.success(request, gettext("Thank you. We have told the coordinator."))
            return redirect(application)
    return application_status_view(request, pk, form)


def withdraw_application_view(request: HttpRequest, pk: int) -> HttpResponse:
    application = get_own_application_or_404(request, pk)
    if application.status == Status.DRAFT:
        done = gettext("The draft is discarded.")
    else:
        done = gettext("The application is withdrawn.")
    if request.method == "POST":
        try:
            joining.withdraw(application, logged_in_user_or_403(request))
        except Refused:
            # The refusal's message is not shown, because it could reveal a decision the applicant does not know yet.
            application.refresh_from_db()
            # After a double click the application is already withdrawn, which is not an error.
            if application.status != Status.WITHDRAWN:
                return action_not_allowed_response(request, application)
        else:
            messages.success(request, done)
        return redirect(application)
    if not may_withdraw(request.user, application):
        return action_not_allowed_response(request, application)
    return render(request, "applications/withdraw.html", {"application": application})
