"""Views for an application's colleagues, and for requesting access to a member or to an existing application."""

from typing import Any

from django.contrib import messages
from django.core import signing
from django.core.exceptions import PermissionDenied, ValidationError
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from applications.form.forms import ACCESS_SALT
from applications.form.views import get_own_application_or_404
from applications.models import Application, ApplicationAccessRequest, Colleague, ColleagueRole
from applications.permissions import is_applicant, may_see_status
from cluster_portal.base.forms.textarea import textarea_field
from members.models import Member
from members.people import invitations
from members.people.forms import NameForm
from members.people.invitation_views import (
    InvitationForm,
    resend_within_rate_limit,
    send_invitation_from_form,
    set_role_choices,
)
from members.people.invitations import request_member_access, submit_access_request
from members.permissions import logged_in_user_or_403, members_user_acts_for


class ColleagueForm(InvitationForm):
    """The form with which the applicant invites a colleague."""

    class Meta(InvitationForm.Meta):
        model = Colleague

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        set_role_choices(self, ColleagueRole.choices)

    def clean(self) -> None:
        super().clean()
        if not self.instance.organisation.takes_colleagues:
            raise ValidationError(_("The application has ended."))


def colleague_list(request: HttpRequest, pk: int) -> HttpResponse:
    """Show who works on the application with the applicant, pending invitations and requests, and recent edits.

    A POST invites another colleague by email. Only the applicant may do that.
    """
    application = get_own_application_or_404(request, pk)
    person = logged_in_user_or_403(request)
    decides = is_applicant(person, application)
    if request.method == "POST" and not decides:
        raise PermissionDenied
    form = ColleagueForm(
        request.POST if request.method == "POST" else None,
        instance=Colleague(organisation=application, role=ColleagueRole.EDITOR),
    )
    if request.method == "POST" and form.is_valid() and send_invitation_from_form(request, form):
        return redirect("applications:colleagues", pk)
    invited = application.colleagues.select_related("accepted_by").order_by("-invited_at")
    context = {
        "application": application,
        "decides": decides,
        "form": form,
        "colleagues": invited.at_work(),
        "invitations": invitations.pair_with_validity(invited.filter(accepted_at=None, revoked_at=None)),
        "requests": application.applicationaccessrequests.filter(answered_at=None).select_related("person"),
        "edits": application.edits.select_related("person")[:50],
    }
    return render(request, "applications/colleagues.html", context, status=422 if form.errors else 200)


def revoke_or_reinvite_colleague(request: HttpRequest, pk: int, colleague_pk: int) -> HttpResponse:
    """Revoke a colleague's invitation or access, or resend the invitation if the POST contains "again".

    Colleagues also use this view to leave an application.
    """
    application = get_own_application_or_404(request, pk)
    person = logged_in_user_or_403(request)
    colleague = get_object_or_404(Colleague.objects.filter(organisation=application), pk=colleague_pk)
    if "again" in request.POST:
        resend_within_rate_limit(request, colleague)
    elif request.method == "POST":
        invitations.revoke_invitation(colleague, person)
        message = _("The invitation to %(address)s has been revoked.")
        if colleague.accepted_by:
            message = _("%(address)s no longer has access.")
        messages.success(request, message % {"address": colleague.email})
        if colleague.accepted_by == person:
            return redirect("applications:list")
    return redirect("applications:colleagues", pk)


class AccessForm(NameForm):
    message = textarea_field(
        gettext_lazy("Message to its representatives"),
        gettext_lazy("For example, what you do there."),
        max_length=1000,
        rows=3,
        required=False,
    )


def request_access_view(request: HttpRequest) -> HttpResponse:
    """Show and handle the form for requesting access to an organisation that is already a member or has applied.

    The organisation is identified by the signed company code in the `code` parameter. `CompanyCodeForm` signs a code
    when it rejects it as a duplicate. The signature stops users from trying other codes here to find out who has
    applied.
    """
    person = logged_in_user_or_403(request)
    try:
        code = signing.Signer(salt=ACCESS_SALT).unsign(request.GET.get("code", ""))
    except signing.BadSignature:
        return redirect("applications:new")
    member = Member.objects.exclude(status=Member.Status.FORMER).filter(company_code=code).first()
    application = Application.objects.open().filter(company_code=code).order_by("submitted_at").first()
    if member and members_user_acts_for(person).filter(pk=member.pk).exists():
        return redirect("organisation-people", member.slug)
    if application and member is None and may_see_status(person, application):
        return redirect(application)
    if member is None and application is None:
        return redirect("applications:new")
    form = AccessForm(request.POST if request.method == "POST" else None, instance=person)
    if request.method == "POST" and form.is_valid():
        message = form.cleaned_data["message"]
        try:
            with transaction.atomic():
                form.save()
                if member:
                    return redirect(request_member_access(person, member, code, message))
                if application:
                    asked = ApplicationAccessRequest(
                        person=person, organisation=application, asked_for=code, message=message
                    )
                    return redirect(submit_access_request(asked))
        except ValidationError as refusal:
            form.add_error(None, refusal)
    status = 422 if form.errors else 200
    return render(request, "applications/ask_access.html", {"form": form, "code": code}, status=status)
