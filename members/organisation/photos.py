"""The page of "My organisation" on which representatives manage their member's photographs."""

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.base.forms import unsent
from cluster_portal.base.forms.unsent import preserves_unsent_input
from members.models import Member
from members.organisation.photo_forms import GalleryForm
from members.organisation.views import member_editor_required


@preserves_unsent_input
@member_editor_required
def edit_photos_view(request: HttpRequest, member: Member) -> HttpResponse:
    """Show or save the form of the member's photographs. A change appears among the coordinator's housekeeping."""
    typed_before = unsent.recover_unsent_input(request)
    form = GalleryForm(typed_before or request.POST or None, request.FILES or None, member=member)
    if request.method == "POST" and form.is_valid():
        if form.save():
            Member.objects.filter(pk=member.pk).update(edited_at=timezone.now())
        messages.success(request, _("The photographs have been saved."))
        return redirect("organisation-photos", member.slug)
    context = {"form": form, "member": member, "unsent": typed_before is not None}
    return render(request, "members/photos/page.html", context)
