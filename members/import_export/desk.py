"""The desk's page for importing members from a file.

The import has four stages: upload a file, match its columns to member fields, review the changes, and confirm them. In
between, the file's contents are stored in the user's `Upload` row.
"""

from typing import Any, ClassVar

from django import forms
from django.contrib import admin, messages
from django.core.exceptions import ValidationError
from django.core.files.uploadedfile import UploadedFile
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import URLPattern, path, reverse
from django.utils.text import capfirst
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.forms.changes import Change
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.desk.admin import StaffReads
from cluster_portal.desk.permissions import DeskArea
from members.directory.export import CSV_COLUMNS, PRIVATE_COLUMNS
from members.import_export.billing_emails import BILLING_EMAIL, field_of_column, may_transfer_billing_emails
from members.import_export.column_titles import match_titles_to_fields
from members.import_export.importing import Importer, RowEffect
from members.import_export.reading import TOO_LONG, MemberTable, read_table
from members.import_export.unreadable import note_left_out_values
from members.models import Member, Tag, Transfer, Upload
from members.people.contact_persons import has_contacts_to_invite, invitations_to_former_contacts
from members.people.invitations import revoke_invitation
from members.people.own_access import alerting_on_self_granted_access
from members.permissions import logged_in_user_or_403

BYTES_MAX = 10 * 1024 * 1024
# The most rows that can be imported within one request. The command `import_members` accepts more.
ROWS_PER_REQUEST_MAX = 3_000
# The session stores a file's column titles and how the user matched them, in case the file is uploaded again.
MATCHING_SESSION_KEY = "member_columns"
EXAMPLES_SHOWN = 3  # Sample values shown for each column while the user matches it.
OUT_OF_DATE = _("These details have changed since you looked. Review the changes again.")


class UploadForm(Prompts, forms.Form):
    """The form for uploading the file to import."""

    prompts: ClassVar = {"file": _("Choose a file.")}

    file = forms.FileField(
        label=_("File with members"),
        help_text=_(
            "A workbook (Excel or LibreOffice) or a CSV file, up to 10 MB and 3,000 rows. Only the name of the"
            " organisation must be there. A member is known by its company code, or else by its name."
        ),
        widget=forms.FileInput(attrs={"accept": ".xlsx,.xls,.ods,.csv,.txt"}),
    )

    def clean_file(self) -> UploadedFile:
        """Parse the uploaded member list into `self.table`, and refuse a file that is unreadable or too large."""
        upload = self.cleaned_data["file"]
        if upload.size > BYTES_MAX:
            raise ValidationError(
                _("The file is larger than 10 MB. Split it in two, or remove the columns you do not need.")
            )
        self.table: MemberTable = read_table(upload.read())
        if len(self.table.rows) > ROWS_PER_REQUEST_MAX:
            raise ValidationError(TOO_LONG % {"max": ROWS_PER_REQUEST_MAX})
        return upload


class ColumnMatchingForm(Prompts, forms.Form):
    """The form that matches each column of the file to a member field. Unmatched columns are not imported."""

    def __init__(self, upload: Upload, *args: Any) -> None:
        """Add a select box for each column of the uploaded file, to choose the member field that it fills."""
        super().__init__(*args)
        choices = [("", gettext("Leave out"))]
        for column in CSV_COLUMNS:
            choices.append((column, _member_field_label(column)))
        for column in _private_columns(upload):
            choices.append((column, gettext("%(column)s – not public") % {"column": _member_field_label(column)}))
        for index, (title, column) in enumerate(zip(upload.titles, upload.columns, strict=True)):
            distinct_values = list(dict.fromkeys(cells[index] for _line, cells in upload.rows if cells[index]))
            self.fields[str(index)] = forms.ChoiceField(
                label=title or gettext("Column %(number)d, without a title") % {"number": index + 1},
                choices=choices,
                required=False,
                initial=column or "",
                help_text="; ".join(distinct_values[:EXAMPLES_SHOWN]),
            )

    def clean(self) -> dict[str, Any]:
        """Require a column for the name, and reject a member field that is chosen for two columns."""
        super().clean()
        chosen = [column for column in self.cleaned_data.values() if column]
        if "name" not in chosen and not self.errors:
            raise ValidationError(_("Choose which column has the name of the organisation."))
        for field_name, column in self.cleaned_data.copy().items():
            if column and chosen.count(column) > 1:
                self.add_error(field_name, _("You have chosen this for two columns."))
        return self.cleaned_data

    @property
    def columns(self) -> list[str]:
        """Return the member field chosen for each column of the file, or an empty string if it is left out."""
        return [self.cleaned_data[field_name] for field_name in self.fields]


@admin.register(Transfer)
class TransferAdmin(StaffReads):
    """The admin that hosts the import page. Past imports and downloads are read-only and appear in the desk's log."""

    section = "reports"
    area = DeskArea.MEMBERS
    list_title = _("Imports and downloads")
    change_title = _("Import or download")

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        """Redirect to the audit log, filtered to imports and downloads."""
        return redirect(f"{reverse('admin:log')}?of={self.opts.label_lower}")

    def change_view(
        self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        """Redirect to the audit log entry of this import or download."""
        return self.history_view(request, object_id)

    def get_urls(self) -> list[URLPattern]:
        """Add the URL of the page that imports members from a file."""
        view = self.admin_site.admin_view(self.import_view)
        return [path("import/", view, name="members_transfer_import"), *super().get_urls()]

    def import_view(self, request: HttpRequest) -> HttpResponse:
        """Show the member import page, or handle a POST that uploads, maps, imports or discards the file."""
        uploads = Upload.objects.filter(person=logged_in_user_or_403(request))
        if request.method != "POST":
            return self.render_stage(request, uploads.first())

        upload = uploads.select_for_update().first()
        if "choose" in request.POST or upload is None:
            return self.receive_file(request, upload)
        if upload.state == Upload.State.IMPORTED:
            # A second press, or one on an old page, must not remove the result with its list of left-out values.
            return redirect("admin:members_transfer_import")
        if "match" in request.POST:
            return self.match_columns(request, upload)
        if "discard" in request.POST:
            upload.delete()
        elif "leave_out" in request.POST:
            self.leave_out_unreadable(request, upload)
        elif "recheck" in request.POST and upload.state == Upload.State.CHECKED:
            dry_run_and_store_outcome(upload)
        else:
            self.confirm_import(request, upload)
        return redirect("admin:members_transfer_import")

    def receive_file(self, request: HttpRequest, previous: Upload | None) -> HttpResponse:
        """Store the uploaded member list as the user's `Upload`, and redirect to the import page.

        `previous` is the user's existing upload, if any, which the new one replaces. If all columns are recognised, the
        changes that the import would make are worked out at once for review. An invalid file shows the form again.
        """
        form = UploadForm(request.POST, request.FILES)
        if not form.is_valid():
            return self.render_stage(request, None, form)
        if previous is None:
            # There is no row to lock yet, and a double click may be creating one right now.
            lock_table(Upload)
            if Upload.objects.filter(person=logged_in_user_or_403(request)).exists():
                return redirect("admin:members_transfer_import")

        table = form.table
        matched_titles, columns = request.session.get(MATCHING_SESSION_KEY, ([], []))
        if matched_titles != table.titles:
            columns = match_titles_to_fields(table.titles)
        upload = Upload(
            person=logged_in_user_or_403(request),
            name=form.cleaned_data["file"].name[:200],
            encoding=table.encoding,
            titles=table.titles,
            columns=columns,
            rows=table.rows,
            state=Upload.State.MATCHING,
            outcome={"unread": table.unread, "failed_cells": table.failed_cells},
        )
        if "name" in columns and None not in columns:
            dry_run_and_store_outcome(upload)
        else:
            upload.save()
        return redirect("admin:members_transfer_import")

    def match_columns(self, request: HttpRequest, upload: Upload) -> HttpResponse:
        """Save which member field the user chose for each column, and work out what the import would change."""
        form = ColumnMatchingForm(upload, request.POST)
        if not form.is_valid():
            return self.render_stage(request, upload, form)
        upload.columns = form.columns
        upload.outcome["leaves_out"] = False
        request.session[MATCHING_SESSION_KEY] = (upload.titles, upload.columns)
        dry_run_and_store_outcome(upload)
        return redirect("admin:members_transfer_import")

    def leave_out_unreadable(self, request: HttpRequest, upload: Upload) -> None:
        """Work out the import again without the values that cannot be read, unless the page showed another file."""
        if upload.state == Upload.State.CHECKED and request.POST["leave_out"] == upload.changed_at.isoformat():
            upload.outcome["leaves_out"] = True
            dry_run_and_store_outcome(upload)
        elif not upload.outcome.get("leaves_out"):
            messages.warning(request, OUT_OF_DATE)

    def confirm_import(self, request: HttpRequest, upload: Upload) -> None:
        """Import the uploaded member list that the user has reviewed and confirmed.

        If the changes are no longer those that the user reviewed, import nothing and show a warning.
        """
        page_is_current = request.POST.get("import") == upload.changed_at.isoformat()
        imported = False
        if page_is_current and can_import(upload):
            imported = import_upload(upload)
        if not imported:
            messages.warning(request, OUT_OF_DATE)

    def render_stage(self, request: HttpRequest, upload: Upload | None, form: forms.Form | None = None) -> HttpResponse:
        """Render the member import page at its current stage: choose a file, match columns, review or see the result.

        Pass `form` to show a submitted form with its errors.
        """
        template = "admin/members/transfer/import.html"
        title = _("Import members")
        if upload is None:
            return self.show(request, template, title, upload=None, form=form or UploadForm(), is_matching=False)

        if upload.state == Upload.State.CHECKED:
            # The user can go back from the review to matching the columns.
            is_matching = "columns" in request.GET
        else:
            is_matching = upload.state != Upload.State.IMPORTED
        if form is None:
            form = ColumnMatchingForm(upload) if is_matching else UploadForm()
        context = upload_context(upload)
        return self.show(request, template, title, upload=upload, form=form, is_matching=is_matching, **context)


def upload_context(upload: Upload) -> dict[str, Any]:
    """Return the template context that summarises an upload: its errors, its columns and what to do next."""
    columns = list(zip(upload.titles, upload.columns, strict=True))
    private_columns = _private_columns(upload)
    errors = upload.outcome.get("errors", [])
    without_address = Member.objects.public().filter(pk__in=upload.outcome.get("without_address", []), contact_email="")
    tags_without_english = 0
    if upload.state == Upload.State.IMPORTED:
        tags_without_english = Tag.objects.filter(name_en="").count()
    return {
        "faults": errors,
        "faulty_rows": len({error[0] for error in errors}),
        "can_import": can_import(upload),
        "is_broken": upload.state == Upload.State.CHECKED and not can_import(upload) and bool(errors),
        "seen": upload.changed_at.isoformat(),
        "left_out": [title for title, column in columns if title and not column],
        "private": [title or _member_field_label(column) for title, column in columns if column in private_columns],
        "billing_is_refused": BILLING_EMAIL in upload.columns and BILLING_EMAIL not in private_columns,
        "can_leave_out": upload.state == Upload.State.CHECKED and upload.outcome.get("can_leave_out", False),
        "left_out_values": upload.outcome.get("left_out_values", []),
        "has_contacts_to_invite": has_contacts_to_invite(),
        "uninvitable": without_address.lacking("owner").only("name"),
        "nameless": tags_without_english,
    }


def can_import(upload: Upload) -> bool:
    """Return whether the uploaded member list has reached the review stage and would add or change a member."""
    return upload.state == Upload.State.CHECKED and bool(upload.outcome.get("changes"))


def dry_run_and_store_outcome(upload: Upload) -> Importer:
    """Work out what importing the uploaded member list would change, and return the `Importer` that can save it.

    No member is changed. The result is saved in `upload.outcome` for review, with its texts in the active language, and
    the upload is marked as checked. Possible duplicates are listed first, then the updated members, then the other new
    members.
    """
    failed_cells = upload.outcome.get("failed_cells", [])
    leaves_out = upload.outcome.get("leaves_out", False)
    permitted = (*CSV_COLUMNS, *_private_columns(upload))
    columns = [column if column in permitted else "" for column in upload.columns]
    importer = Importer(upload.titles, columns, upload.rows, failed_cells, leave_out_unreadable=leaves_out)
    duplicates = importer.possible_duplicates()
    changes = []
    for effect in sorted(importer.effects, key=lambda effect: (effect.line not in duplicates, effect.is_new)):
        similar_name = duplicates.get(effect.line, "")
        changes.append(
            [effect.line, effect.member.name, effect.is_new, _field_changes_for_review(effect, similar_name)]
        )
    upload.outcome = {
        "errors": [[line, _title_of(upload, column), reason, name] for line, column, reason, name in importer.errors],
        # The names are stored apart from the errors, which go when a person whom they quote is erased.
        "refused": list({line: name for line, _column, _reason, name in importer.errors}.items()),
        "changes": changes,
        "left_out": importer.left_out,
        "alike": len(duplicates),
        "added": len(importer.added_members),
        "updated": len(importer.updated_members),
        "unchanged": importer.unchanged,
        "inactive": [f"{member} ({member.get_status_display()})" for member in importer.inactive_members],
        "replaced_contacts": importer.names_with_replaced_contacts(
            is_repeated=Transfer.objects.filter(what=Transfer.What.IMPORT).exists()
        ),
        "to_suspend": [member.name for member in importer.members_to_suspend],
        "unread": upload.outcome.get("unread", []),
        "failed_cells": failed_cells,
        "skipped_cells": [[line, _title_of(upload, column)] for line, column in importer.skipped_cells],
        "missing_founders": [[founder.pk, founder.name] for founder in importer.missing_founders],
        "can_leave_out": bool(importer.unreadable) and not leaves_out,
        "leaves_out": leaves_out,
        "left_out_values": _describe_left_out_values(upload, importer),
    }
    upload.state = Upload.State.CHECKED
    upload.save()
    return importer


def import_upload(upload: Upload) -> bool:
    """Lock the member table, import the upload's members, log the import and return True.

    Invitations to replaced contact email addresses are revoked. Return False without importing if the changes differ
    from those that the user reviewed.
    """
    lock_table(Member)
    reviewed_changes = upload.outcome["changes"]
    importer = dry_run_and_store_outcome(upload)
    if reviewed_changes != upload.outcome["changes"]:
        return False
    with alerting_on_self_granted_access(upload.person):
        upload.outcome["consequences"] = importer.save_members()
    if "contact_email" in upload.columns:
        upload.outcome["without_address"] = [one.pk for one in importer.listed_members if not one.contact_email]
    if importer.leave_out_unreadable:
        note_left_out_values(importer.unreadable, upload.person)
        # Only now do the new members have the primary keys for the list's links.
        upload.outcome["left_out_values"] = _describe_left_out_values(upload, importer)
        # This result is stored for weeks, so it drops the personal data that it does not show.
        upload.outcome["changes"] = []

    for invitation in invitations_to_former_contacts(importer.old_contact_emails):
        revoke_invitation(invitation, upload.person)

    counts = {"added": len(importer.added_members), "changed": len(importer.updated_members)}
    Transfer.objects.create(
        person=upload.person,
        what=Transfer.What.IMPORT,
        file=upload.name,
        rows=len(upload.rows),
        details=gettext("Added: %(added)d, changed: %(changed)d.") % counts,
    )
    upload.state = Upload.State.IMPORTED
    upload.rows = []
    upload.save()
    return True


def _private_columns(upload: Upload) -> tuple[str, ...]:
    """Return the columns that are not public and that the upload's user may import."""
    if may_transfer_billing_emails(upload.person):
        return (*PRIVATE_COLUMNS, BILLING_EMAIL)
    return PRIVATE_COLUMNS


def _title_of(upload: Upload, column: str) -> str:
    """Return the column's title in the file, or the field's label if it has no title."""
    return upload.titles[upload.columns.index(column)] or _member_field_label(column)


def _describe_left_out_values(upload: Upload, importer: Importer) -> list[dict[str, object]]:
    """Return the rows of the table of values that the user has chosen to leave out."""
    if not importer.leave_out_unreadable:
        return []
    return [
        {
            "member_pk": value.member.pk,
            "name": value.member.name,
            "title": _title_of(upload, value.column),
            "cell": value.cell,
            "reason": value.reason,
        }
        for value in importer.unreadable
    ]


def _field_changes_for_review(effect: RowEffect, similar_name: str) -> list[list[str]]:
    """Return [label, old value, new value] for each field that one row of the file changes.

    If `similar_name` is given, the list starts with a warning that the new member may be a duplicate of that one.
    """
    rows = []
    if similar_name:
        rows.append([gettext("Another member has a similar name"), "", similar_name])
    for column, (old, new) in effect.changes.items():
        if column != "name" or not effect.is_new:
            rows.append(
                [
                    _member_field_label(column),
                    *Change(field_of_column(column), old, new).shortened_old_and_new,
                ]
            )
    return rows


def _member_field_label(column: str) -> str:
    """Return the capitalised verbose name of the member field with this name."""
    return str(capfirst(field_of_column(column).verbose_name))
