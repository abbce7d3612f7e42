"""The applicant’s applications: how each stands, answering the coordinator and asking, withdrawing."""

from datetime import datetime, timedelta
from hashlib import sha256

from django import forms
from django.contrib import messages
from django.core.exceptions import ValidationError
from django.db import transaction
from django.db.models import Max
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import get_language, gettext
from django.utils.translation import gettext_lazy as _
from django.views.decorators.http import require_safe

from applications import copies, emails
from applications.exceptions import Refused, WrongStatus
from applications.form.filling import moved_on, own_application
from applications.form.sections import answers, missing_with_addresses, next_section, section_address, tasks
from applications.models import Application, DecisionRule, Section, Status
from applications.models.application import FOR_APPLICANT
from applications.models.revision import clarifications
from applications.models.rule import voting_time
from applications.permissions import is_applicant, may_edit, may_withdraw
from applications.workflow import joining
from applications.workflow.admission import already_member, member_to_be
from cluster_portal.base.forms import unsent
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.forms.unsent import keeps_typed
from cluster_portal.base.requests.rate_limits import count_and_allow
from cluster_portal.mail.models import LETTER, OutgoingMail
from members.directory import member_page
from members.models import User
from members.permissions import signed_in

A_DAY = 10  # questions of one person


class QuestionForm(Prompts, forms.Form):
    prompts = {"question": _("Write your question.")}

    question = forms.CharField(label=_("Your question"), max_length=2000, widget=forms.Textarea(attrs={"rows": 5}))


@keeps_typed
def ask(request: HttpRequest, pk: int) -> HttpResponse:
    """Email what is asked to the coordinator's people, whose answer goes to whoever asks."""
    application = own_application(request, pk)
    person = signed_in(request)
    form = QuestionForm(request.POST if request.method == "POST" else unsent.typed(request))
    if request.method == "POST" and form.is_valid():
        if count_and_allow("questions", str(person.pk), A_DAY, 24 * 3600):
            with transaction.atomic():
                question = form.cleaned_data["question"]
                once = sha256(question.encode()).hexdigest()[:20]  # however often it is sent
                emails.queue(
                    application,
                    "applicant_asks",
                    emails.staff(),
                    {"person": person, "question": question},
                    key=f"{application.topic}:applicant_asks:{person.pk}-{once}",
                    series=_series_of_questions(application, person),
                    kind=LETTER,
                    reply_to=person.email,
                )
            messages.success(
                request,
                gettext("Your question has been sent. Replies will go to %(address)s.") % {"address": person.email},
            )
            return redirect(application)
        too_many = gettext("You can send up to %(count)d questions a day. Try again tomorrow.")
        form.add_error("question", ValidationError(too_many % {"count": A_DAY}))
    context = {"application": application, "form": form}
    return render(request, "applications/ask.html", context, status=422 if form.errors else 200)


def _series_of_questions(application: Application, person: User) -> str:
    return f"questions:{application.pk}:{person.pk}"


def asked_at(application: Application, person: User) -> datetime | None:
    """When this person last asked, as long as the record of the email is kept."""
    asked = OutgoingMail.objects.filter(series=_series_of_questions(application, person))
    return asked.aggregate(last=Max("created_at"))["last"]


# What the applicant sees of the way of an application, and the statuses that look like another there
WAY = {
    Status.SUBMITTED: _("Review"),
    Status.VOTING: _("Founders vote"),
    Status.APPROVED: _("Decision"),
    Status.ADMITTED: _("Member"),
}
STANDS_FOR = {
    Status.INFORMATION_REQUESTED: Status.SUBMITTED,
    Status.LAPSED: Status.VOTING,
    Status.REJECTED: Status.VOTING,
}


class AnswerForm(Prompts, forms.Form):
    prompts = {"answer": _("Write your answer.")}

    answer = forms.CharField(label=_("Your answer"), max_length=5000, widget=forms.Textarea(attrs={"rows": 5}))


def list_applications(request: HttpRequest) -> HttpResponse:
    """All applications of this person and its colleagues; the person's own draft says what it still lacks."""
    person = signed_in(request)
    applications = list(Application.objects.shown_to(person).select_related("applicant"))
    drafts = (one for one in applications if one.status == Status.DRAFT and one.applicant == person)
    draft = next(drafts, None)
    context = {
        "applications": [application for application in applications if application is not draft],
        "draft": draft,
        "missing": missing_with_addresses(draft) if draft else [],
    }
    return render(request, "applications/list.html", context)


def detail(request: HttpRequest, pk: int, answer: AnswerForm | None = None) -> HttpResponse:
    """The status page in the applicant's words: how it stands, what happens next, by when."""
    application = own_application(request, pk)
    if application.status == Status.DRAFT:
        return draft(request, application)
    ballot = getattr(application, "ballot", None)
    public = Status(application.public_status)
    current = STANDS_FOR.get(public, public)
    place = list(WAY).index(current) if current in WAY else -1
    voting_days = DecisionRule.current().voting_days
    # The answer that was begun before something in the application was changed
    begun = unsent.typed(request, reverse("applications:answer", args=[application.pk]))
    context = {
        "application": application,
        "public_status": public,
        "ballot": ballot,
        "answer_form": answer or AnswerForm(initial={"answer": begun.get("answer", "")} if begun else {}),
        "missing": missing_with_addresses(application) if application.is_editable else [],
        # The number of the decision that the applicant has been told of.
        "decision": application.minutes.listed().filter(edition=1).last()
        if public in (Status.APPROVED, Status.ADMITTED, Status.REJECTED)
        else None,
        "closing_reason": FOR_APPLICANT.get(application.closing_reason, ""),
        "is_applicant": is_applicant(request.user, application),
        "may_edit": may_edit(request.user, application),
        "may_withdraw": may_withdraw(request.user, application),
        "steps": [
            (label, "is-done" if number < place else "is-current" if number == place else "")
            for number, label in enumerate(WAY.values())
        ],
        "voting_time": voting_time(voting_days),
        "voted_by": timezone.localdate() + timedelta(days=voting_days),
        "sections": Section.choices,
        "first_section": section_address(application, application.question_section or Section.ORGANISATION),
        "clarifications": clarifications(application),
        "asked_at": asked_at(application, signed_in(request)),
        "copies": application.revisions.defer("answers").order_by("-number"),
    }
    status = 422 if answer and request.method == "POST" else 200
    return render(request, "applications/detail.html", context, status=status)


def draft(request: HttpRequest, application: Application) -> HttpResponse:
    """The draft's own page: its sections, and where to go on."""
    missing = missing_with_addresses(application)
    context = {
        "application": application,
        "tasks": tasks(application),
        "sections": answers(application),
        "missing": missing,
        "next_url": section_address(application, next_section(application)),
        "asked_at": asked_at(application, signed_in(request)),
        "is_applicant": is_applicant(request.user, application),
        "may_edit": may_edit(request.user, application),
    }
    return render(request, "applications/draft.html", context)


@require_safe
def copy(request: HttpRequest, pk: int, number: int, as_pdf: bool = False) -> HttpResponse:
    """What was submitted, as it was then: to be read and printed, or to keep."""
    application = own_application(request, pk)
    revision = get_object_or_404(application.revisions, number=number)
    if as_pdf:
        name, content = copies.pdf(revision, get_language())
        return HttpResponse(
            content, content_type="application/pdf", headers={"Content-Disposition": f'attachment; filename="{name}"'}
        )
    context = {"application": application, "revision": revision, "sections": copies.sections_of(revision)}
    return render(request, "applications/copy.html", context)


@require_safe
def preview(request: HttpRequest, pk: int) -> HttpResponse:
    """The page in the directory as it would stand: the member is made, shown and rolled back."""
    application = own_application(request, pk)
    if words := already_member(application):
        messages.error(request, words)
        return redirect(application)
    with transaction.atomic():
        member = member_to_be(application)
        member.name, member.joined_on, member.takes_messages = str(application), None, False
        member.save()
        member.areas.set(application.areas.all())
        response = member_page.preview(request, member.slug, "applications/preview.html")
        transaction.set_rollback(True)
    return response


@keeps_typed
def answer(request: HttpRequest, pk: int) -> HttpResponse:
    """Answer the coordinator's question and hand the application in again. A POST that names a section in `change` goes
    there first; the answer begun waits meanwhile.
    """
    application = own_application(request, pk)
    typed_before = unsent.typed(request)
    place = request.POST.get("change")
    if place in Section.values and application.status == Status.INFORMATION_REQUESTED:
        to_the_section = redirect(section_address(application, place))
        unsent.keep(request, answer, to_the_section)
        return to_the_section
    sent = request.POST if request.method == "POST" else typed_before
    if sent is None:
        return redirect(application)
    form = AnswerForm(sent)
    if request.method == "POST" and application.status == Status.INFORMATION_REQUESTED and form.is_valid():
        try:
            joining.resubmit(application, signed_in(request), form.cleaned_data["answer"])
        except WrongStatus:
            application.refresh_from_db()
        except Refused as refusal:
            messages.error(request, refusal.message)
        else:
            messages.success(
                request, gettext("Your answer is sent. The coordinator will continue with the application.")
            )
            return redirect(application)
    if application.status == Status.INFORMATION_REQUESTED:
        return detail(request, pk, form)
    text = sent.get("answer", "").strip()
    if text and text == application.answer:  # the second of two clicks
        return redirect(application)
    return moved_on(request, application, [(str(form.fields["answer"].label), text)] if text else [])


def withdraw(request: HttpRequest, pk: int) -> HttpResponse:
    """Say what is lost, and withdraw on POST."""
    application = own_application(request, pk)
    done = (
        gettext("The draft is discarded.")
        if application.status == Status.DRAFT
        else gettext("The application is withdrawn.")
    )
    if request.method == "POST":
        try:
            joining.withdraw(application, signed_in(request))
        except Refused:  # whose words may name a decision that the applicant has not been told
            application.refresh_from_db()
            if application.status != Status.WITHDRAWN:  # else it is the second of two clicks
                return moved_on(request, application)
        else:
            messages.success(request, done)
        return redirect(application)
    if not may_withdraw(request.user, application):
        return moved_on(request, application)
    return render(request, "applications/withdraw.html", {"application": application})
