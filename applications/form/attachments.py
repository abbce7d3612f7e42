"""Views for adding, removing and opening an application's attachments."""

from typing import Any

from django import forms
from django.conf import settings
from django.contrib import messages
from django.core.exceptions import ValidationError
from django.db import transaction
from django.http import Http404, HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from applications.form.sections import previous_page_url, section_url
from applications.form.uploads import describe_accepted_files
from applications.form.views import action_not_allowed_response, get_own_application_or_404, lock_application
from applications.models import Attachment, DraftEdit
from applications.permissions import may_edit, may_see_attachments
from cluster_portal.base.forms import unsent
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.forms.unsent import preserves_unsent_input
from cluster_portal.base.uploads.attachments import ACCEPT, CheckedFile, CheckedFileField
from cluster_portal.base.uploads.kept import attachment_response
from cluster_portal.desk.entry_checks import staff_entry_checks_required
from members.permissions import logged_in_user_or_403


class AttachmentForm(Prompts, forms.Form):
    """The form for uploading one attachment.

    Attachments are optional, so the field is not marked as required, although `clean_file` rejects an empty upload.
    """

    # The form can fail only because of its file, so the widget need not keep the upload for a second attempt.
    file = CheckedFileField(label=gettext_lazy("File"), required=False, widget=forms.FileInput(attrs=ACCEPT))

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["file"].help_text = describe_accepted_files()

    def clean_file(self) -> CheckedFile:
        if not self.cleaned_data["file"]:
            raise ValidationError(_("Choose a file."))
        return self.cleaned_data["file"]


@preserves_unsent_input
def edit_attachments(request: HttpRequest, pk: int) -> HttpResponse:
    """Show the page with the application's attachments, and on POST attach one uploaded file.

    The buttons "continue" and "back" attach the chosen file, if any, and then lead to the review or the previous page.
    """
    application = get_own_application_or_404(request, pk)
    if not may_edit(request.user, application):
        return action_not_allowed_response(request, application)
    if unsent.recover_unsent_input(request) is not None:
        messages.warning(request, _("The file was not attached. Please choose it again."))
    too_many = ngettext(
        "At most %(count)d file can be attached.", "At most %(count)d files can be attached.", settings.ATTACHMENTS_MAX
    ) % {"count": settings.ATTACHMENTS_MAX}
    next_url = ""
    if "continue" in request.POST:
        next_url = section_url(application, "review")
    elif "back" in request.POST:
        next_url = previous_page_url(application, "attachments")
    if next_url and not request.FILES:
        return redirect(next_url)
    if request.method == "POST":
        form = AttachmentForm(request.POST, request.FILES)
    else:
        form = AttachmentForm()
    if form.is_valid():
        file = form.cleaned_data["file"]
        with transaction.atomic():
            locked = lock_application(request, pk)
            if not locked.is_editable:
                return action_not_allowed_response(request, locked)
            if locked.extra_files.count() < settings.ATTACHMENTS_MAX:
                Attachment(application=locked).keep(*file)
                DraftEdit.note(locked, logged_in_user_or_403(request), {"attachments"})
                messages.success(request, _("Attached: %(name)s") % {"name": file.name})
                return redirect(next_url or section_url(application, "attachments"))
        form.add_error("file", too_many)
    context = {"form": form, "application": application, "full": ""}
    if application.extra_files.count() >= settings.ATTACHMENTS_MAX:
        context["full"] = too_many
    return render(request, "applications/attachments.html", context, status=422 if form.errors else 200)


def remove_attachment(request: HttpRequest, pk: int, attachment_pk: int) -> HttpResponse:
    """Delete an attachment on POST, if the application can still be edited.

    A GET, which may follow a log-in, only redirects to the list of attachments.
    """
    application = get_own_application_or_404(request, pk)
    if request.method == "POST":
        with transaction.atomic():
            locked = lock_application(request, pk)
            if not may_edit(request.user, locked):
                return action_not_allowed_response(request, locked)
            attachment = locked.extra_files.filter(pk=attachment_pk).first()
            if attachment:  # After a double click, the attachment is already gone.
                attachment.delete()
                DraftEdit.note(locked, logged_in_user_or_403(request), {"attachments"})
                messages.success(request, _("Removed: %(name)s") % {"name": attachment.name})
    return redirect("applications:attachments", application.pk)


@staff_entry_checks_required
def serve_attachment(request: HttpRequest, pk: int, attachment_pk: int) -> HttpResponseBase:
    file = get_object_or_404(Attachment.objects.select_related("application"), pk=attachment_pk, application=pk)
    if not may_see_attachments(request.user, file.application, file.role):
        raise Http404
    return attachment_response(request, file, unpacks=True)
