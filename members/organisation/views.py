"""The "My organisation" pages, on which representatives edit their member or announce that it is leaving."""

from collections.abc import Callable
from datetime import date, timedelta
from functools import wraps
from typing import ClassVar

from django import forms
from django.contrib import messages
from django.contrib.postgres.fields import ArrayField
from django.core.exceptions import PermissionDenied
from django.db import transaction
from django.db.models import CharField, TextField
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.text import capfirst
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from django.views.decorators.http import require_POST, require_safe

from cluster_portal.base.database import lock_table
from cluster_portal.base.forms import unsent
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.forms.unsent import preserves_unsent_input
from cluster_portal.base.uploads.fields import check_uploads
from cluster_portal.mail.models import BadAddress
from members.directory import member_page
from members.models import Departure, Member, RecordChange
from members.organisation import page_checklist
from members.organisation.english_names import warn_of_outdated_english
from members.organisation.forms import ProfileForm, RecordForm
from members.organisation.history import member_revisions, photo_revisions
from members.organisation.photo_forms import GalleryForm
from members.organisation.yearly_confirmation import may_act_as_owner, record_confirmation
from members.people import emails
from members.permissions import (
    founder_user_votes_for,
    lock_and_check_is_owner,
    lock_and_check_may_edit,
    logged_in_user_or_403,
    members_editable_by,
    roles_of,
)

View = Callable[[HttpRequest, Member], HttpResponse]
# These are called with a member that has withdrawn its departure. `contents.py` adds them.
AFTER_STAYING: list[Callable[[Member], None]] = []
# The member's fields whose text `_render_edit_forbidden` shows again, so that the user does not lose it.
TEXTS = [
    field.name
    for field in Member._meta.concrete_fields
    if isinstance(field, CharField | TextField | ArrayField) and not field.choices
]


def member_editor_required(view: View) -> Callable[..., HttpResponse]:
    """Decorate a view that edits a member: check the user's right, and pass the member instead of its slug.

    Users who may not edit the member get a 403 response.

    A POST runs in one transaction with the members table locked, so concurrent saves run one after the other. A row
    lock would not do, because an import locks the table first and reaches the row later. The right is checked again
    once the lock is held. A user who has lost it meanwhile is shown the text that they typed.
    """

    @wraps(view)
    @transaction.atomic
    def wrapper(request: HttpRequest, slug: str) -> HttpResponse:
        """Call the view with the member that has this slug, or respond with 403 if the user may not edit it."""
        # The lookup by `addresses` also matches a member's former slugs.
        member = members_editable_by(request.user).filter(addresses=slug).first()
        if member is None:
            return _render_edit_forbidden(request, slug)
        if request.method != "POST":
            return view(request, member)
        # The view runs under the lock, so the uploads of every form behind this decorator are checked here.
        check_uploads(RecordForm.base_fields | GalleryForm.base_fields, request.FILES)
        lock_table(Member)
        if not lock_and_check_may_edit(logged_in_user_or_403(request), member):
            return _render_edit_forbidden(request, slug)
        return view(request, Member.objects.get(pk=member.pk))

    return wrapper


def _render_edit_forbidden(request: HttpRequest, slug: str) -> HttpResponse:
    """Return a 403 page that says why the user may not edit the member, and shows the text that they submitted.

    If there is nothing to explain (no POST, and the member has not left), raise PermissionDenied instead.
    """
    theirs = Member.objects.filter(addresses=slug, representatives__user=logged_in_user_or_403(request))
    former = theirs.filter(status=Member.Status.FORMER).first()
    if request.method != "POST" and former is None:
        raise PermissionDenied
    labels = {field.name: str(capfirst(field.verbose_name)) for field in Member._meta.concrete_fields}
    typed = []
    for name in (*TEXTS, "reason"):
        text = request.POST.get(name, "").strip()
        if text:
            typed.append((labels.get(name, ""), text))
    for name, description in request.POST.dict().items():
        if name.endswith(("-alt_lt", "-alt_en")) and description:
            typed.append((_("What the picture shows"), description))
    return render(request, "members/not_yours.html", {"former": former, "typed": typed}, status=403)


@require_safe
def redirect_to_own_organisation(request: HttpRequest) -> HttpResponse:
    """Redirect to the edit page of the first member that the user may edit.

    A user who only votes for a founder is sent to that founder's public page. Raises PermissionDenied for anyone else.
    """
    if member := members_editable_by(request.user).first():
        return redirect("edit-organisation", member.slug)
    if founder := founder_user_votes_for(request.user):
        return redirect(founder)
    raise PermissionDenied


@preserves_unsent_input
@member_editor_required
def edit_organisation(request: HttpRequest, member: Member) -> HttpResponse:
    """Show, preview or save the form for the texts and contacts of the member's public page.

    The page also lists what the profile still lacks. Saving counts as the yearly confirmation of the member's data, and
    any changes except that of the contact person are reported by email.
    """
    typed_before = unsent.recover_unsent_input(request)
    form = ProfileForm(typed_before or request.POST or None, instance=member)
    if request.method == "POST" and form.is_valid():
        if "_preview" in request.POST:
            return member_page.render_preview(request, lambda: Member.objects.get(pk=form.save().pk))
        form.save()
        record_confirmation(member, logged_in_user_or_403(request))
        if edits := form.edits():
            Member.objects.filter(pk=member.pk).update(edited_at=timezone.now())
            # The contact person's name must be erasable, and a sent email is not.
            if reported := [edit for edit in edits if edit.field.name != "public_contact"]:
                emails.email_member_edited(member, logged_in_user_or_403(request), reported)
        messages.success(request, _("The page of your organisation has been saved."))
        warn_of_outdated_english(request, form)
        return redirect("edit-organisation", member.slug)
    # The form has written the submitted values into the instance. The rest of the page must show the stored ones.
    member = Member.objects.select_related("municipality").get(pk=member.pk)
    waiting = RecordChange.waiting_of(member)
    parts = page_checklist.build_checklist(member, waiting)
    valid_certificates = (
        certificate for certificate in member.certificates.filter(revoked_at=None) if certificate.is_valid
    )
    context = {
        "form": form,
        "member": member,
        "organisations": members_editable_by(request.user),
        "certificate": next(valid_certificates, None),
        "unsent": typed_before is not None,
        "untranslated": [form[name] for name, field in form.english_names.items() if not field.tag.name_en],
        "waiting": waiting,
        "departure": Departure.waiting_of(member),
        "is_owner": roles_of(request.user).owns(member),
        "to_confirm": member.needs_confirmation,
        "missing": [(part.advice, part.url) for part in parts if not part.is_present],
        "there": sum(part.is_present for part in parts),
        "parts": len(parts),
        "received": member.received_messages.filter(day__gt=timezone.localdate() - timedelta(days=365)).count(),
        "unreachable": BadAddress.objects.filter(address__in=member.representatives.values("user__email")),
    }
    return render(request, "members/my_organisation.html", context)


@preserves_unsent_input
@member_editor_required
def request_record_change_view(request: HttpRequest, member: Member) -> HttpResponse:
    """Show the form for changing a member's name, codes, logo and other fields that need approval.

    A valid POST sends the changes to the coordinator as a request. The member itself is not changed.
    """
    waiting = RecordChange.waiting_of(member)
    typed_before = unsent.recover_unsent_input(request)
    files = request.FILES if request.method == "POST" else None
    form = RecordForm(typed_before or request.POST or None, files, member=member, waiting=waiting)
    if request.method == "POST" and form.is_valid():
        if form.submit_change_request(logged_in_user_or_403(request)):
            messages.success(request, _("Sent to the coordinator. We will email you the answer."))
        else:
            messages.info(request, _("The record already says this, so there is nothing to approve."))
        return redirect("organisation-record", member.slug)
    context = {
        "form": form,
        "member": Member.objects.get(pk=member.pk),
        "unsent": typed_before is not None,
        "waiting": waiting,
    }
    return render(request, "members/organisation_record.html", context)


@require_POST
@member_editor_required
def withdraw_record_change_view(request: HttpRequest, member: Member) -> HttpResponse:
    """Withdraw the member's request to change its record, if the coordinator has not decided it yet."""
    if waiting := RecordChange.waiting_of(member):
        waiting.withdraw(logged_in_user_or_403(request))
        messages.success(request, _("Withdrawn: the record stays as it is."))
    else:
        messages.info(
            request, _("No answer is needed: the coordinator has answered, or the request has been withdrawn.")
        )
    return redirect("organisation-record", member.slug)


@require_safe
@member_editor_required
def organisation_history(request: HttpRequest, member: Member) -> HttpResponse:
    """Show who changed the member's page and when, and the coordinator's answers to its change requests."""
    answered = member.recordchanges.exclude(outcome=RecordChange.Outcome.WAITING).select_related(
        "asked_by", "decided_by"
    )
    context = {
        "member": member,
        "editions": member_revisions(member),
        "answered": answered[:20],
        "steps": member.steps.all(),
        "photo_revisions": photo_revisions(member),
    }
    return render(request, "members/organisation_history.html", context)


class DepartureForm(Prompts, forms.ModelForm):
    """A member's notice that it is leaving the cluster."""

    prompts: ClassVar = {
        "day": gettext_lazy("Choose the day from which your organisation is no longer a member."),
        "reason": gettext_lazy("Write why your organisation leaves: the coordinator records it."),
    }

    class Meta:
        model = Departure
        fields = ("day", "reason")
        labels = {"day": gettext_lazy("From which day"), "reason": gettext_lazy("Reason")}
        widgets = {"day": forms.DateInput(format="%Y-%m-%d", attrs={"type": "date"})}

    def clean_day(self) -> date:
        day = self.cleaned_data["day"]
        today = timezone.localdate()
        if not today <= day <= today + Departure.AHEAD:
            raise forms.ValidationError(_("Choose today or a day within the next year."))
        return day


@preserves_unsent_input
@member_editor_required
def announce_departure_view(request: HttpRequest, member: Member) -> HttpResponse:
    """Let a main representative announce that the member is leaving the cluster, and email those concerned.

    If an announcement is already pending, the page shows it and no new one is saved.
    """
    person = logged_in_user_or_403(request)
    waiting = Departure.waiting_of(member)
    if not may_act_as_owner(request, person, member):
        raise PermissionDenied
    typed_before = unsent.recover_unsent_input(request)
    sent = request.POST if request.method == "POST" else None
    form = DepartureForm(typed_before or sent, instance=Departure(member=member, asked_by=person))
    if request.method == "POST" and (waiting or form.is_valid()):
        if not waiting:
            emails.email_departure_notice(form.save())
            messages.success(
                request, _("The coordinator has been told. Until the membership ends you can withdraw this.")
            )
        return redirect("leave-cluster", member.slug)
    context = {"form": form, "member": member, "waiting": waiting, "unsent": typed_before is not None}
    return render(request, "members/leave_cluster.html", context)


@require_POST
@member_editor_required
def withdraw_departure_view(request: HttpRequest, member: Member) -> HttpResponse:
    person = logged_in_user_or_403(request)
    waiting = Departure.waiting_of(member)
    if not lock_and_check_is_owner(person, member):
        raise PermissionDenied
    if waiting:
        waiting.withdraw(person)
        emails.email_departure_notice(waiting)
        for react in AFTER_STAYING:
            react(member)
        messages.success(request, _("Withdrawn: your organisation stays in the cluster."))
    return redirect("edit-organisation", member.slug)
