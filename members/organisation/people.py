"""A member's People pages, on which its representatives invite people, change roles and leave."""

from typing import Any

from django import forms
from django.contrib import messages
from django.core.exceptions import PermissionDenied, ValidationError
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.forms.confirming import ConfirmingForm
from cluster_portal.base.forms.editing import OptimisticLockForm, state_of_fields
from members.models import Member, MemberInvitation, MemberRole, Representative, User
from members.people.access import describe_owner_role_loss, describe_person_removal
from members.people.access_list import listed_address_access_holder
from members.people.invitation_views import (
    InvitationForm,
    revoke_or_resend_invitation,
    send_invitation_from_form,
    set_role_choices,
)
from members.people.invitations import pair_with_validity
from members.people.roles import is_last_owner, representatives_with_roles, set_roles
from members.people.voters import VOTER_ROLE_HINT, founders_losing_last_voter
from members.permissions import is_owner, logged_in_user_or_403, members_editable_by, members_user_acts_for

Role = Representative.Role


class MemberInvitationForm(InvitationForm, ConfirmingForm):
    """An invitation to represent a member. The voter role is offered only if the member is a founder."""

    class Meta(InvitationForm.Meta):
        model = MemberInvitation
        help_texts = {
            "role": gettext_lazy(
                "An editor keeps the organisation’s page up to date. A main representative also says who acts for it"
                " and, unless it is a founder, casts its vote in written votes."
            )
        }

    def __init__(self, *args: Any, sender: User, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.sender = sender
        choices = MemberRole.choices
        if not self.instance.organisation.is_founder:
            choices = [(role, label) for role, label in choices if role != MemberRole.VOTER]
        set_role_choices(self, choices)

    def clean(self) -> None:
        """Ask before a handover that will clear the billing email."""
        super().clean()
        if not self.errors and self.cleaned_data["role"] == MemberRole.SUCCESSOR:
            losses = describe_owner_role_loss(self.instance.organisation, self.sender, reader=self.sender)
            self.require_confirmation(losses)


class RolesForm(OptimisticLockForm, ConfirmingForm):
    """One person's roles in a member. Nobody can be made a main representative here: that takes an invitation."""

    NONE = "none"

    role = forms.ChoiceField(label=gettext_lazy("The page of the organisation"), widget=forms.RadioSelect)
    votes = forms.BooleanField(
        label=gettext_lazy("Votes on behalf of the founder"),
        required=False,
        help_text=VOTER_ROLE_HINT,
    )

    def __init__(self, *args: Any, member: Member, roles: set[str], **kwargs: Any) -> None:
        """Build the form that edits one person's roles in `member`, prefilled with their current `roles`.

        The role of main representative is offered only to a person who already has it. The voter checkbox is shown only
        if the member is a founder. If someone else has changed the roles since the page was opened, the first
        submission is rejected with a warning.
        """
        page_role = self.NONE
        if Role.OWNER in roles:
            page_role = Role.OWNER
        elif Role.EDITOR in roles:
            page_role = Role.EDITOR
        labels = ", ".join(str(role.label) for role in Role if role in roles)
        self.stale = _("Somebody has changed these roles since you opened this page. Now they are: %(roles)s.") % {
            "roles": labels
        }
        initial = {"role": page_role, "votes": Role.VOTER in roles}
        super().__init__(*args, state=state_of_fields(initial), initial=initial, **kwargs)
        choices = []
        if Role.OWNER in roles:
            choices.append((Role.OWNER.value, Role.OWNER.label))
        choices.append((Role.EDITOR.value, Role.EDITOR.label))
        if member.is_founder:
            choices.append((self.NONE, gettext_lazy("does not edit it")))
        else:
            del self.fields["votes"]
        set_role_choices(self, choices)

    def clean(self) -> dict[str, Any]:
        cleaned = super().clean()
        if cleaned.get("role") == self.NONE and not cleaned.get("votes"):
            raise ValidationError(_("Choose at least one role. If the person should have none, remove them."))
        return cleaned

    def selected_roles(self) -> set[str]:
        roles = set()
        if self.cleaned_data["role"] != self.NONE:
            roles.add(self.cleaned_data["role"])
        if self.cleaned_data.get("votes"):
            roles.add(Role.VOTER.value)
        return roles


def _get_own_member_or_403(request: HttpRequest, slug: str) -> Member:
    """Return the member with this slug if the user has any role in it. Otherwise raise PermissionDenied."""
    member = members_user_acts_for(logged_in_user_or_403(request)).filter(addresses=slug).first()
    if member is None:
        raise PermissionDenied
    return member


def representative_list(request: HttpRequest, slug: str) -> HttpResponse:
    """Show the member's representatives, invitations and access requests. On POST, send a new invitation.

    Any representative may see the page, but only a main representative may invite.
    """
    member = _get_own_member_or_403(request, slug)
    person = logged_in_user_or_403(request)
    decides = is_owner(person, member)
    if request.method == "POST" and not decides:
        raise PermissionDenied
    form = MemberInvitationForm(
        request.POST if request.method == "POST" else None,
        sender=person,
        instance=MemberInvitation(organisation=member, role=MemberRole.EDITOR),
        initial={name: request.GET[name] for name in ("email", "role") if name in request.GET},
    )
    if request.method == "POST" and form.is_valid() and send_invitation_from_form(request, form):
        return redirect("organisation-people", slug)
    open_invitations = member.memberinvitations.filter(accepted_at=None, revoked_at=None)
    context = {
        "member": member,
        "organisations": members_user_acts_for(person),
        "people": representatives_with_roles(member),
        "listed": listed_address_access_holder(member),
        "decides": decides,
        "edits": members_editable_by(person).filter(pk=member.pk).exists(),
        "form": form,
        "invitations": pair_with_validity(open_invitations.select_related("invited_by").order_by("-invited_at")),
        "requests": member.memberaccessrequests.filter(answered_at=None).select_related("person").order_by("asked_at"),
    }
    return render(request, "members/people/people.html", context, status=422 if form.errors else 200)


def _get_representative_or_404(request: HttpRequest, slug: str, pk: int) -> tuple[Member, User, set[str]]:
    """Return the member, its representative with the user ID `pk`, and that person's roles.

    Raises PermissionDenied unless the logged-in user is that person or a main representative.
    """
    member = _get_own_member_or_403(request, slug)
    by = logged_in_user_or_403(request)
    if by.pk != pk and not is_owner(by, member):
        raise PermissionDenied
    person = get_object_or_404(User.objects.filter(representations__member=member).distinct(), pk=pk)
    return member, person, set(member.representatives.filter(user=person).values_list("role", flat=True))


def edit_roles_view(request: HttpRequest, slug: str, pk: int) -> HttpResponse:
    """Show and save the form in which a main representative changes the roles of the user `pk` in the member.

    Other users who open their own page are redirected to the page for giving up their roles.
    """
    member, person, roles = _get_representative_or_404(request, slug, pk)
    if not is_owner(logged_in_user_or_403(request), member):
        # All that other users can do with their own roles is to leave.
        return redirect("organisation-person-remove", slug, pk)
    form = RolesForm(request.POST if request.method == "POST" else None, member=member, roles=roles)
    if request.method == "POST" and form.is_valid():
        try:
            set_roles(member, person, roles=form.selected_roles(), by=logged_in_user_or_403(request), form=form)
        except ValidationError as refusal:
            form.add_error(None, refusal)
        else:
            messages.success(request, _("Saved: %(person)s.") % {"person": person})
            return redirect("organisation-people", slug)
    context = {"member": member, "person": person, "form": form, "is_owner": Role.OWNER in roles}
    return render(request, "members/people/person.html", context, status=422 if form.errors else 200)


def remove_person(request: HttpRequest, slug: str, pk: int) -> HttpResponse:
    """Show what the user `pk` would lose by being removed from the member. On POST, remove all their roles in it.

    A main representative may remove others, and any representative may remove themselves.
    """
    member, person, _roles = _get_representative_or_404(request, slug, pk)
    leaves = person == logged_in_user_or_403(request)
    why = ""
    if request.method == "POST":
        try:
            set_roles(member, person, roles=[], by=logged_in_user_or_403(request))
        except ValidationError as refusal:
            why = " ".join(refusal.messages)
        else:
            messages.success(request, _("%(person)s no longer acts for the organisation.") % {"person": person})
            if leaves:
                return redirect("home")
            return redirect("organisation-people", slug)
    context = {
        "member": member,
        "person": person,
        "leaves": leaves,
        "is_last_owner": is_last_owner(member, person),
        "voterless": founders_losing_last_voter(
            member.representatives.filter(user=person).values_list("pk", flat=True)
        ),
        "consequences": describe_person_removal(member, person, logged_in_user_or_403(request)),
        "why": why,
    }
    return render(request, "members/people/remove.html", context, status=422 if why else 200)


def revoke_or_resend_invitation_view(request: HttpRequest, slug: str, pk: int) -> HttpResponse:
    invitations = MemberInvitation.objects.filter(organisation=_get_own_member_or_403(request, slug))
    revoke_or_resend_invitation(request, get_object_or_404(invitations, pk=pk))
    return redirect("organisation-people", slug)
