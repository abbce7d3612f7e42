"""The page of an invitation and that of a request for access, the same for members and applications."""

from collections.abc import Iterable
from typing import Any

from django import forms
from django.contrib import messages
from django.core.exceptions import ValidationError
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.requests.emailed_links import NOT_VALID, OPEN_AGAIN, by_emailed_link
from cluster_portal.base.requests.rate_limits import may_write_to
from cluster_portal.desk.entrance import asks_staff
from members.models import AccessRequest, Invitation, MemberAccessRequest, MemberInvitation
from members.people import invitations
from members.people.forms import NameForm
from members.permissions import signed_in

TOO_MANY_EMAILS = gettext_lazy("This address has been sent too many emails. Please try again in an hour.")


def offer(form: forms.BaseForm, roles: Iterable[tuple[str, Any]]) -> None:
    """Let the form's field `role` have these choices, of which one must be made."""
    field: Any = form.fields["role"]
    field.choices, field.required = list(roles), True


class InvitationForm(Prompts, forms.ModelForm):
    """Whom to invite, and to what. Its instance names the organisation, and the role that is chosen when the page
    opens.
    """

    prompts = {
        "email": gettext_lazy("Enter an email address, for example, vardas@example.org."),
        "role": gettext_lazy("Choose the role."),
    }

    class Meta:
        fields = ("email", "role")
        widgets = {"role": forms.RadioSelect}


def invite(request: HttpRequest, form: InvitationForm) -> bool:
    """Send the invitation of a valid form, and tell the person; false where something is in the way, which the form
    says.
    """
    address = form.cleaned_data["email"]
    try:
        if not may_write_to(address, request):
            raise ValidationError(TOO_MANY_EMAILS)
        invitations.invite(form.instance, signed_in(request))
    except ValidationError as refusal:
        form.add_error(None, refusal)
        return False
    messages.success(request, _("We have emailed an invitation to %(address)s.") % {"address": address})
    return True


def send_again(request: HttpRequest, invitation: Invitation) -> None:
    if not may_write_to(invitation.email, request):
        messages.warning(request, TOO_MANY_EMAILS)
    elif invitations.send_again(invitation, signed_in(request)):
        messages.success(request, _("We have emailed an invitation to %(address)s.") % {"address": invitation.email})
    else:
        messages.warning(request, _("Nothing was sent: nobody can accept this invitation any more. Invite again."))


def revoke(request: HttpRequest, invitation: MemberInvitation) -> None:
    """Revoke an invitation that waits, or send it again where that was pressed; a GET (after a log-in) does nothing."""
    if request.method != "POST":
        return
    if "again" in request.POST:
        send_again(request, invitation)
    elif invitations.revoke(invitation, signed_in(request)):
        messages.success(request, _("Revoked: %(address)s.") % {"address": invitation.email})
    else:
        messages.warning(
            request, _("The invitation was accepted before you revoked it. Remove the person below if you must.")
        )


@by_emailed_link
def invitation(request: HttpRequest, token: str) -> HttpResponse:
    """The link in the email leads here; only the button accepts, for mail programs look at links by themselves."""
    found = invitations.invitation_of(token)
    if found is None:
        return render(
            request, "members/people/invitation.html", {"why": NOT_VALID if token else OPEN_AGAIN}, status=404
        )
    person = request.user if request.user.is_authenticated else None
    is_mine = person is not None and invitations.is_for(found, person)
    form = NameForm(request.POST if request.method == "POST" else None, instance=person) if is_mine else None
    if request.method == "POST" and person and form and form.is_valid():
        form.save()
        if invitations.accept(found, person):
            messages.success(
                request, _("The invitation is accepted: “%(organisation)s”.") % {"organisation": found.organisation}
            )
            page, argument = found.work_page
            return redirect(page, argument)
    accepted_by_me = person is not None and found.accepted_by_id == person.pk and found.revoked_at is None
    why = invitations.refusal(found) or (found.obstacle(person) if person and is_mine else "")
    context: dict[str, Any] = {
        "invitation": found,
        "why": why,
        "form": None if why else form,
        "is_mine": is_mine,
        "accepted_by_me": accepted_by_me,
        "work_page": found.work_page,
    }
    status = 410 if why else 422 if form and form.errors else 200
    return render(request, "members/people/invitation.html", context, status=200 if accepted_by_me else status)


class RoleAnswerForm(Prompts, forms.Form):
    DECLINE = "none"
    prompts = {"role": gettext_lazy("Choose an answer.")}

    role = forms.ChoiceField(label=gettext_lazy("Your answer"), widget=forms.RadioSelect)

    def __init__(self, *args: Any, asked: AccessRequest, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        given = [(role, _("Give access: %(role)s") % {"role": words}) for role, words in asked.roles()]
        offer(self, [*given, (self.DECLINE, _("Decline"))])


@asks_staff
def access_request(request: HttpRequest, pk: int, model: type[AccessRequest] = MemberAccessRequest) -> HttpResponse:
    """To who asked: how the request stands. To who decides: who asks, and the answer."""
    asked, person = get_object_or_404(model._base_manager, pk=pk), signed_in(request)
    if asked.person == person:
        page, argument = asked.work_page
        return render(
            request, "members/people/my_access_request.html", {"asked": asked, "page": page, "argument": argument}
        )
    if not invitations.may_answer(asked, person):
        raise Http404
    form = RoleAnswerForm(request.POST if request.method == "POST" else None, asked=asked)
    if request.method == "POST" and form.is_valid():
        role = form.cleaned_data["role"]
        try:
            if invitations.answer(asked, person, "" if role == RoleAnswerForm.DECLINE else role):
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
