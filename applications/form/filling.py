"""Filling in an application section by section, and handing it in; and what all pages of the applicant share."""

from collections.abc import Sequence
from datetime import timedelta
from typing import Any

from django import forms
from django.contrib import messages
from django.contrib.auth.decorators import login_required
from django.core.exceptions import PermissionDenied
from django.db import IntegrityError, transaction
from django.http import Http404, HttpRequest, HttpResponse, JsonResponse, QueryDict
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse_lazy
from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from applications.exceptions import Incomplete, Refused, WrongStatus
from applications.form.forms import SECTION_FORMS, SectionForm, worded
from applications.form.sections import (
    SECTION_TITLES,
    STEPS,
    answers,
    missing_with_addresses,
    next_section,
    section_address,
)
from applications.models import ONE_OPEN_APPLICATION, Application, DraftEdit, Section, Status
from applications.permissions import is_applicant, may_edit, may_see_status
from applications.workflow import joining
from applications.workflow.joining import CONFIRM
from cluster_portal.base.database import violated_constraint
from cluster_portal.base.forms import unsent
from cluster_portal.base.forms.changes import values
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.forms.unsent import keeps_typed
from cluster_portal.desk.admin import parse_pk
from cluster_portal.desk.permissions import keeps_rights
from members.models import User
from members.permissions import signed_in


def own_application(request: HttpRequest, pk: int) -> Application:
    """The application if this person is its applicant or a colleague; else 404, so that nobody learns of others'
    applications.
    """
    application = get_object_or_404(Application.objects.select_related("municipality", "member"), pk=pk)
    if not may_see_status(request.user, application):
        raise Http404
    return application


def locked_application(request: HttpRequest, pk: int) -> Application:
    """The application to be written to; 403 for who lost the right while waiting for the lock."""
    application = Application.objects.select_for_update().get(pk=pk)
    person = signed_in(request)
    if (application.is_editable and not may_edit(person, application)) or not keeps_rights(person):
        raise PermissionDenied
    return application


def moved_on(request: HttpRequest, application: Application, typed: Sequence[tuple[str, str]] = ()) -> HttpResponse:
    """Where a stale page's form leads: to the status page, or first to a page that gives back what was typed."""
    if typed:
        context = {"application": application, "typed": typed}
        return render(request, "applications/moved_on.html", context, status=409)
    if application.is_editable:
        messages.warning(request, _("You may look at this application, but this step is for others to take."))
    else:
        messages.warning(request, _("The application can no longer be changed. This is its current status."))
    return redirect(application)


BEGUN_A_DAY = 5  # by one person: a draft that is discarded keeps its files


class ConsentForm(Prompts, forms.Form):
    prompts = {"consent": CONFIRM}

    consent = forms.BooleanField(
        label=gettext_lazy(
            "I confirm that I act for this organisation and that the data are correct; I have read how personal "
            "data are processed"
        )
    )


@keeps_typed
@login_required(login_url=reverse_lazy("account_request_login_code"))
def new(request: HttpRequest) -> HttpResponse:
    """Begin an application, with `?from=` on what a closed one held. A person has one draft at a time: a double click
    makes one.
    """
    person = signed_in(request)
    draft = person.applications.filter(status=Status.DRAFT).first()
    typed_before = unsent.typed(request)
    if draft and request.method == "GET" and not typed_before:
        messages.info(request, _("You already have a draft; continue it here."))
        return redirect(draft)
    with transaction.atomic():
        if request.method == "POST":
            # Others may still refer to the account, as a step on the draft does last.
            get_object_or_404(User.objects.select_for_update(no_key=True), pk=person.pk, is_active=True)
            draft = person.applications.select_for_update().filter(status=Status.DRAFT).first()
        if draft:
            return fill_in(request, draft, "code", typed_before)
        # The person's own rejected, withdrawn or closed application, to start again with what it held
        closed = person.applications.filter(status__in=[Status.REJECTED, Status.WITHDRAWN, Status.CLOSED])
        closed = closed.exclude(status=Status.REJECTED, applicant_told_at=None)
        earlier = closed.filter(pk=parse_pk(Application, request.GET.get("from", ""))).first()
        copied = {name: getattr(earlier, name) for name in (*Application.COPIED, "motivation")} if earlier else {}
        new = Application(applicant=person, **(copied or {"contact_email": person.email}))
        return fill_in(request, new, "code", typed_before, earlier=earlier)


@keeps_typed
def section(request: HttpRequest, pk: int, section: str) -> HttpResponse:
    """One section of the form. Who may not see the application, any more or at all, gets back what was typed."""
    if section == Section.MOTIVATION:  # the page of the activity asks for it; one opened before may still send it
        if request.method != "POST" and not unsent.typed(request):
            return redirect("applications:section", pk, Section.ACTIVITY)
        section = Section.ACTIVITY
    if section not in SECTION_FORMS:
        raise Http404
    try:
        application = own_application(request, pk)
    except Http404:
        if typed := typed_into(section, request.POST):
            return render(request, "members/not_yours.html", {"typed": typed}, status=404)
        raise
    typed_before = unsent.typed(request)
    with transaction.atomic():
        if request.method == "POST":
            application = locked_application(request, pk)
        if not may_edit(request.user, application):
            data = request.POST if request.method == "POST" else typed_before
            return moved_on(request, application, typed_into(section, data))
        if "keep" in request.POST and section != "code":  # which tells of other applications, to few codes a day
            return keep(request, application, section)
        return fill_in(request, application, section, typed_before)


def keep(request: HttpRequest, application: Application, section: str) -> JsonResponse:
    """Save what is typed so far, for the script that sends it: what is right, and nobody else has changed."""
    form = SECTION_FORMS[section](request.POST, instance=application, lenient=True)
    form.is_valid()
    conflicts = form.leave_conflicts()
    if not save(request, form):
        return JsonResponse({}, status=409)
    stored = values(Application.objects.get(pk=application.pk), form.names)
    if conflicts:
        words = _("Somebody else has changed “%(field)s”: save the section to compare.") % {"field": conflicts[0][0]}
    elif refused := [field for field in form.visible_fields() if field.errors]:
        words = _("“%(field)s” is not saved: %(why)s") % {"field": refused[0].label, "why": refused[0].errors[0]}
    else:
        words = _("Saved at %(time)s.") % {"time": date_format(timezone.localtime(), "H:i")}
    return JsonResponse({"seen": form.seen_once_saved(stored), "words": words})


def typed_into(section: str, data: QueryDict | None) -> list[tuple[str, str]]:
    """(label, text) of what `data` hold for a section's form, right or wrong, to be given back."""
    if not data:
        return []
    form = SECTION_FORMS[section](data, instance=Application(), lenient=True)
    form.is_valid()
    texts = [
        (str(field.label), worded(field, form.cleaned_data.get(field.name, field.value())))
        for field in form.visible_fields()
        if not isinstance(field.field, forms.BooleanField)
    ]
    return [(label, text) for label, text in texts if text]


def fill_in(
    request: HttpRequest,
    application: Application,
    section: str,
    typed_before: QueryDict | None,
    earlier: Application | None = None,
) -> HttpResponse:
    """Show or save one section; what else was saved since the sent form was opened is not overwritten.

    `typed_before` came while the person was logged out: it is shown, not saved. `earlier` is an application whose areas
    a new one takes over.
    """
    leaving = "later" in request.POST
    sent = request.POST if request.method == "POST" else typed_before
    form = SECTION_FORMS[section](sent, instance=application, lenient=leaving)
    context: dict[str, Any] = {
        "form": form,
        "section": section,
        "section_title": SECTION_TITLES[section] if application.pk else _("Who is applying"),
        "step": STEPS.get(section),
    }
    status = 200
    if sent is not None:
        valid, conflicts = form.is_valid(), form.leave_conflicts()
        if request.method == "POST":
            form.settle()
            kept = bool(valid or leaving or application.pk) and save(request, form, earlier)
            if valid and kept and not conflicts:
                if application.status == Status.INFORMATION_REQUESTED:
                    messages.success(request, _("The change is saved. Now answer the coordinator."))
                elif leaving:
                    messages.success(request, _("The draft is saved. You can continue whenever you like."))
                else:
                    return redirect(section_address(application, next_section(application, section)))
                return redirect(application)
            context["partly"], status = kept and not conflicts, 422
        if conflicts:
            context["saved"], status = conflicts, 409
        context["unsent"] = request.method == "GET"
        if application.pk:  # the form has written into this one what it could not save
            application = Application.objects.get(pk=application.pk)
            form.show_as_seen(values(application, form.names))
        form.require(True)  # the page says what is needed in the end
    context |= {
        "application": application,
        "earlier": earlier,
        "action": section_address(application, section) if application.pk else request.get_full_path(),
    }
    return render(request, "applications/section.html", context, status=status)


def save(request: HttpRequest, form: SectionForm, earlier: Application | None = None) -> bool:
    """Keep the valid fields. False where the database refuses, or the person has begun too many."""
    begins = form.instance.pk is None
    a_day_ago = timezone.now() - timedelta(days=1)
    if begins and form.instance.applicant.applications.filter(created_at__gt=a_day_ago).count() >= BEGUN_A_DAY:
        words = _("You can start up to %(count)d applications a day. Try again tomorrow.")
        form.add_error(None, words % {"count": BEGUN_A_DAY})
        return False
    try:
        with transaction.atomic():
            form.instance.save()
    except IntegrityError as error:
        field = ONE_OPEN_APPLICATION.get(violated_constraint(error))
        if field is None:
            raise
        # Another application with this code has been opened since the form was checked.
        form.add_error(field, _("This organisation already has an open application."))
        return False
    if "areas" in form.cleaned_data:
        form.instance.areas.set(form.cleaned_data["areas"])
    if begins and earlier:
        form.instance.areas.set(earlier.areas.all())
    now = values(Application.objects.get(pk=form.instance.pk), form.names)
    changed = {name for name in form.names if now[name] != form.stored.get(name) and (form.stored or now[name])}
    DraftEdit.note(form.instance, signed_in(request), changed)
    return True


@keeps_typed
def review(request: HttpRequest, pk: int) -> HttpResponse:
    """Everything on one page, what is missing, the consent, and the button that submits."""
    application = own_application(request, pk)
    if application.status != Status.DRAFT:
        return already_submitted(request, application) if request.method == "POST" else redirect(application)
    if not may_edit(request.user, application) or (
        request.method == "POST" and not is_applicant(request.user, application)
    ):
        return moved_on(request, application)
    typed_before = unsent.typed(request)
    sent = request.POST if request.method == "POST" else typed_before
    form = ConsentForm(sent, initial={"consent": bool(application.consented_at)})
    if request.method == "POST" and form.is_valid():
        if not application.consented_at:
            application.consented_at = timezone.now()
            application.save(update_fields=["consented_at", "updated_at"])
        try:
            joining.submit(application, signed_in(request))
        except WrongStatus:  # the second of two clicks
            application.refresh_from_db()
            return already_submitted(request, application)
        except Incomplete:
            pass  # the page itself says what is missing
        except Refused as refusal:
            messages.error(request, refusal.message)
        else:
            messages.success(request, _("The application is submitted. We have sent you a confirmation by email."))
            return redirect(application)
    context = {
        "application": application,
        "form": form,
        "is_applicant": is_applicant(request.user, application),
        "refused": request.method == "POST",
        "missing": missing_with_addresses(application),
        "sections": answers(application),
    }
    return render(request, "applications/review.html", context, status=422 if request.method == "POST" else 200)


def already_submitted(request: HttpRequest, application: Application) -> HttpResponse:
    """To the status page: a second click has nothing left to do."""
    if application.status == Status.SUBMITTED:
        messages.info(request, _("The application is submitted."))
        return redirect(application)
    return moved_on(request, application)
