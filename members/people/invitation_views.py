"""Views and forms for invitations and access requests, shared by members and applications."""

from collections.abc import Iterable
from typing import Any, cast

from django import forms
from django.contrib import messages
from django.contrib.auth.views import redirect_to_login
from django.core.exceptions import ValidationError
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseRedirect
from django.shortcuts import get_object_or_404, redirect, render
from django.utils.http import url_has_allowed_host_and_scheme
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.requests.emailed_links import describe_unusable_link, moves_url_token_to_cookie
from cluster_portal.base.requests.rate_limits import count_email_and_check_limits
from cluster_portal.desk.entry_checks import staff_entry_checks_required
from members.models import AccessRequest, Invitation, MemberAccessRequest, MemberInvitation
from members.people import invitations
from members.people.forms import NameForm
from members.permissions import logged_in_user_or_403

TOO_MANY_EMAILS = gettext_lazy("This address has been sent too many emails. Please try again in an hour.")


def set_role_choices(form: forms.BaseForm, roles: Iterable[tuple[str, LazyText]]) -> None:
    field = cast(forms.ChoiceField, form.fields["role"])
    field.choices = list(roles)
    field.required = True


class InvitationForm(Prompts, forms.ModelForm):
    """The email address and role of an invitation. The instance supplies the organisation and the initial role."""

    prompts = {
        "email": gettext_lazy("Enter an email address, for example, vardas@example.org."),
        "role": gettext_lazy("Choose the role."),
    }

    class Meta:
        fields = ("email", "role")
        widgets = {"role": forms.RadioSelect}


def send_invitation_from_form(request: HttpRequest, form: InvitationForm) -> bool:
    """Send the invitation from a valid form, show a success message and return True.

    If the invitation is refused or over the rate limit, add the error to the form and return False.
    """
    address = form.cleaned_data["email"]
    try:
        if not count_email_and_check_limits(address, request):
            raise ValidationError(TOO_MANY_EMAILS)
        invitations.save_and_send_invitation(form.instance, logged_in_user_or_403(request))
    except ValidationError as refusal:
        form.add_error(None, refusal)
        return False
    messages.success(request, _("We have emailed an invitation to %(address)s.") % {"address": address})
    return True


def resend_within_rate_limit(request: HttpRequest, invitation: Invitation) -> None:
    """Email the invitation again, within the rate limit, and show the result as a message."""
    if not count_email_and_check_limits(invitation.email, request):
        messages.warning(request, TOO_MANY_EMAILS)
    elif invitations.resend_invitation(invitation, logged_in_user_or_403(request)):
        messages.success(request, _("We have emailed an invitation to %(address)s.") % {"address": invitation.email})
    else:
        messages.warning(request, _("Nothing was sent: nobody can accept this invitation any more. Invite again."))


def revoke_or_resend_invitation(request: HttpRequest, invitation: MemberInvitation) -> None:
    """Revoke the invitation, or email it again if the POST data contain "again". Show the result as a message.

    A GET request, which arrives when a log-in redirects back to this URL, does nothing.
    """
    if request.method != "POST":
        return
    if "again" in request.POST:
        resend_within_rate_limit(request, invitation)
    elif invitations.revoke_invitation(invitation, logged_in_user_or_403(request)):
        messages.success(request, _("The invitation to %(address)s has been revoked.") % {"address": invitation.email})
    else:
        messages.warning(
            request, _("The invitation was accepted before you revoked it. Remove the person below if you must.")
        )


@moves_url_token_to_cookie
def accept_invitation_view(request: HttpRequest, token: str) -> HttpResponse:
    """Show the invitation from an emailed link, and accept it on POST.

    Only a logged-in user who has verified the invited address can accept. They must also enter their name if the
    account lacks it. Only a POST accepts, because email programs open links automatically.

    Several emails can carry one invitation, so each names the page that it is about in the query parameter `next`.
    """
    found = invitations.find_invitation_by_token(token)
    if found is None:
        why = describe_unusable_link(request, token)
        return render(request, "members/people/invitation.html", {"why": why}, status=404)
    person = request.user if request.user.is_authenticated else None
    if person is None and found.accepted_at and not found.revoked_at:
        return redirect_to_login(request.get_full_path())
    next_url = request.GET.get("next", "")
    if not url_has_allowed_host_and_scheme(next_url, allowed_hosts=None):
        next_url = ""
    is_mine = person is not None and invitations.is_addressed_to(found, person)
    form = None
    if person and is_mine:
        form = NameForm(request.POST if request.method == "POST" else None, instance=person)
        if request.method == "POST" and form.is_valid():
            form.save()
            if invitations.accept_invitation(found, person):
                messages.success(
                    request, _("The invitation is accepted: “%(organisation)s”.") % {"organisation": found.organisation}
                )
                return HttpResponseRedirect(next_url or found.welcome_url)

    accepted_by_me = person is not None and found.accepted_by_id == person.pk and found.revoked_at is None
    if accepted_by_me and next_url:
        return HttpResponseRedirect(next_url)
    refusal = invitations.describe_why_invalid(found)
    if not refusal and person and is_mine:
        refusal = found.obstacle(person)
    if refusal:
        form = None

    if accepted_by_me:
        status = 200
    elif refusal:
        status = 410
    elif form and form.errors:
        status = 422
    else:
        status = 200
    context = {
        "invitation": found,
        "why": refusal,
        "form": form,
        "is_mine": is_mine,
        "accepted_by_me": accepted_by_me,
    }
    return render(request, "members/people/invitation.html", context, status=status)


class RoleAnswerForm(Prompts, forms.Form):
    """The answer to an access request: a role to give, or a refusal."""

    DECLINE = "none"
    prompts = {"role": gettext_lazy("Choose an answer.")}

    role = forms.ChoiceField(label=gettext_lazy("Your answer"), widget=forms.RadioSelect)

    def __init__(self, *args: Any, asked: AccessRequest, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        choices = [(role, _("Give access: %(role)s") % {"role": label}) for role, label in asked.roles()]
        set_role_choices(self, [*choices, (self.DECLINE, _("Decline"))])


@staff_entry_checks_required
def access_request_view(
    request: HttpRequest, pk: int, model: type[AccessRequest] = MemberAccessRequest
) -> HttpResponse:
    """Show an access request's status to the user who made it, or an answer form to those who may decide.

    A POST of that form gives the requester a role or declines the request. Other users get a 404 response.
    """
    asked = get_object_or_404(model._base_manager, pk=pk)
    person = logged_in_user_or_403(request)
    if asked.person == person:
        return render(request, "members/people/my_access_request.html", {"asked": asked})
    if not invitations.may_answer(asked, person):
        raise Http404
    form = RoleAnswerForm(request.POST if request.method == "POST" else None, asked=asked)
    if request.method == "POST" and form.is_valid():
        role = form.cleaned_data["role"]
        if role == RoleAnswerForm.DECLINE:
            role = ""
        try:
            if invitations.grant_or_decline_request(asked, person, role):
                messages.success(request, _("Your answer has been sent to %(person)s.") % {"person": asked.person})
            return redirect(request.path)
        except ValidationError as refusal:
            form.add_error(None, refusal)
    return render(
        request,
        "members/people/access_request.html",
        {"asked": asked, "form": form},
        status=422 if form.errors else 200,
    )
