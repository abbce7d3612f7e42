"""The question whether a person wants to be listed in the contacts. The start page asks it until it is answered."""

from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.utils.translation import gettext as _

from cluster_portal.base.saving import save_fields
from members.contacts.forms import ListMeForm
from members.contacts.listing import may_be_listed, preview_own_entry
from members.models import User
from members.permissions import has_member_access, logged_in_user_or_403, render_members_only_403


def opt_in_form_if_unanswered(user: User) -> ListMeForm | None:
    """Return the form for `members/contacts/question.html`, or None if the user has answered or cannot be listed."""
    if user.in_contacts is not None or not preview_own_entry(user).members:
        return None
    return ListMeForm(instance=user)


@transaction.atomic
def answer_opt_in_view(request: HttpRequest) -> HttpResponse:
    """Save the user's answer and return to the start page. If an added detail is invalid, ask again on its own page."""
    user = logged_in_user_or_403(request)
    if request.method == "POST":
        user = get_object_or_404(User.objects.select_for_update(), pk=user.pk, is_active=True)
    if not has_member_access(user):
        return render_members_only_403(request)
    if not may_be_listed(user):
        raise PermissionDenied
    answer = request.POST.get("answer")
    if answer == "yes":
        form = ListMeForm(request.POST, instance=user)
        if not form.is_valid():
            return render(request, "members/contacts/question_page.html", {"contacts_question": form})
        form.save()
        messages.success(request, _("Members now see you in the contacts. You can change this in “My details”."))
    elif answer == "no":
        save_fields(user, in_contacts=False)
        messages.success(request, _("You are not shown in the contacts. You can change this in “My details”."))
    return redirect("for-members")
