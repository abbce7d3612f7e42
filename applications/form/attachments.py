"""The applicant’s attachments: adding, removing and looking at them."""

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

from applications.form.filling import locked_application, moved_on, own_application
from applications.models import Attachment, DraftEdit
from applications.permissions import may_edit, may_see_attachments
from cluster_portal.base.forms import unsent
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.forms.unsent import keeps_typed
from cluster_portal.base.uploads.attachments import ACCEPT, CheckedFile, CheckedFileField, checked_files, size_limit
from cluster_portal.base.uploads.kept import attachment_response
from cluster_portal.desk.entrance import asks_staff
from members.permissions import signed_in


class AttachmentForm(Prompts, forms.Form):
    """One file to add. The section may be left without any, so the field bears no mark of a required one."""

    # This form is refused only because of its file, so there is none to keep.
    file = CheckedFileField(label=gettext_lazy("File"), required=False, widget=forms.FileInput(attrs=ACCEPT))

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["file"].help_text = _(
            "PDF, a picture (PNG, JPEG, WebP) or a signed document (ASiC-E, ADOC), at most %(size)s."
        ) % {"size": size_limit()}

    def clean_file(self) -> CheckedFile:
        if not self.cleaned_data["file"]:
            raise ValidationError(_("Choose a file."))
        return self.cleaned_data["file"]


@keeps_typed
def edit_attachments(request: HttpRequest, pk: int) -> HttpResponse:
    """Add attachments, one file at a time; "continue" takes the chosen file along."""
    application = own_application(request, pk)
    if not may_edit(request.user, application):
        return moved_on(request, application)
    if unsent.typed(request) is not None:
        messages.warning(request, _("The file was not attached. Please choose it again."))
    too_many = ngettext(
        "At most %(count)d file can be attached.", "At most %(count)d files can be attached.", settings.ATTACHMENTS_MAX
    ) % {"count": settings.ATTACHMENTS_MAX}
    going_on = "continue" in request.POST
    if going_on and not request.FILES:
        return redirect("applications:review", pk)
    files = {"file": request.FILES["file"]} if "file" in request.FILES else {}  # to read a file takes time
    form = AttachmentForm(*([request.POST, checked_files(files)] if request.method == "POST" else []))
    if form.is_valid():
        file = form.cleaned_data["file"]
        with transaction.atomic():
            locked = locked_application(request, pk)
            if not locked.is_editable:
                return moved_on(request, locked)
            if locked.attachments.count() < settings.ATTACHMENTS_MAX:
                Attachment(application=locked).keep(*file)
                DraftEdit.note(locked, signed_in(request), {"attachments"})
                messages.success(request, _("Attached: %(name)s") % {"name": file.name})
                return redirect("applications:review" if going_on else "applications:attachments", pk)
        form.add_error("file", too_many)
    context = {
        "form": form,
        "application": application,
        "full": too_many if application.attachments.count() >= settings.ATTACHMENTS_MAX else "",
    }
    return render(request, "applications/attachments.html", context, status=422 if form.errors else 200)


def remove_attachment(request: HttpRequest, pk: int, attachment_pk: int) -> HttpResponse:
    """Take an attachment off again while the application may be changed; a GET (after a log-in) does nothing."""
    application = own_application(request, pk)
    if request.method == "POST":
        with transaction.atomic():
            locked = locked_application(request, pk)
            if not may_edit(request.user, locked):
                return moved_on(request, locked)
            attachment = locked.attachments.filter(pk=attachment_pk).first()
            if attachment:  # a second click finds nothing left to do
                attachment.delete()
                DraftEdit.note(locked, signed_in(request), {"attachments"})
                messages.success(request, _("Removed: %(name)s") % {"name": attachment.name})
    return redirect("applications:attachments", application.pk)


@asks_staff
def attachment(request: HttpRequest, pk: int, attachment_pk: int) -> HttpResponseBase:
    """Look at an attachment, in a tab of its own."""
    file = get_object_or_404(Attachment.objects.select_related("application"), pk=attachment_pk, application=pk)
    if not may_see_attachments(request.user, file.application):
        raise Http404
    return attachment_response(request, file)
