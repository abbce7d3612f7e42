"""Members by files at the desk: who imported or downloaded what, and the pages that do it."""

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
from cluster_portal.base.forms.changes import Change, own_field
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.desk.admin import StaffReads
from cluster_portal.desk.permissions import DeskArea
from members.directory.export import CSV_COLUMNS, PRIVATE_COLUMNS
from members.files.importing import Importer, RowEffect
from members.files.reading import TOO_LONG, MemberTable, read_table
from members.files.titles import recognised
from members.models import Member, Tag, Transfer, Upload
from members.people.contact_persons import outdated, to_invite
from members.people.invitations import revoke
from members.permissions import signed_in

BYTES_MAX = 10 * 1024 * 1024
ROWS = 3_000  # as many as are written while the page waits; `import_members` takes more
CHOSEN = "member_columns"  # in the session: the titles of a file, and what the person said of them, for the next try
EXAMPLES = 3  # values of a column that are shown where one says what it is


class UploadForm(Prompts, forms.Form):
    """The file to import."""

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
        """The file, with its `table`; one that is too large is not read."""
        upload = self.cleaned_data["file"]
        if upload.size > BYTES_MAX:
            raise ValidationError(
                _("The file is larger than 10 MB. Split it in two, or remove the columns you do not need.")
            )
        self.table: MemberTable = read_table(upload.read())
        if len(self.table.rows) > ROWS:
            raise ValidationError(TOO_LONG % {"max": ROWS})
        return upload


class MatchingForm(Prompts, forms.Form):
    """Which column of a file is which; those that are not chosen are left out."""

    def __init__(self, upload: Upload, *args: Any) -> None:
        super().__init__(*args)
        choices = [
            ("", _("Leave out")),
            *((column, label(column)) for column in CSV_COLUMNS),
            *((column, gettext("%(column)s – not public") % {"column": label(column)}) for column in PRIVATE_COLUMNS),
        ]
        for place, (title, column) in enumerate(zip(upload.titles, upload.columns, strict=True)):
            name = title or gettext("Column %(number)d, without a title") % {"number": place + 1}
            self.fields[str(place)] = forms.ChoiceField(
                label=name, choices=choices, required=False, initial=column or ""
            )
            values = dict.fromkeys(cells[place] for _line, cells in upload.rows if cells[place])
            self.fields[str(place)].help_text = "; ".join(list(values)[:EXAMPLES])

    def clean(self) -> dict[str, Any]:
        """The name must be there, and each of the others once at most."""
        super().clean()
        chosen = [column for column in self.cleaned_data.values() if column]
        if "name" not in chosen and not self.errors:
            raise ValidationError(_("Choose which column has the name of the organisation."))
        for place, column in self.cleaned_data.copy().items():
            if column and chosen.count(column) > 1:
                self.add_error(place, _("You have chosen this for two columns."))
        return self.cleaned_data

    @property
    def columns(self) -> list[str]:
        return [self.cleaned_data[place] for place in self.fields]


@admin.register(Transfer)
class TransferAdmin(StaffReads):
    """Importing members. What was imported and downloaded the log tells, and nobody changes."""

    section, area = "reports", DeskArea.MEMBERS
    list_title, change_title = _("Imports and downloads"), _("Import or download")

    def changelist_view(self, request: HttpRequest, extra_context: Any = None) -> HttpResponse:
        return redirect(f"{reverse('admin:log')}?of={self.opts.label_lower}")

    def change_view(
        self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: Any = None
    ) -> HttpResponse:
        return self.history_view(request, object_id)

    def get_urls(self) -> list[URLPattern]:
        view = self.admin_site.admin_view(self.import_view)
        return [path("import/", view, name="members_transfer_import"), *super().get_urls()]

    def import_view(self, request: HttpRequest) -> HttpResponse:
        """The person's own file, at whatever step it is: choosing it, what its columns are, what it changes, what it
        has changed.
        """
        of_person = Upload.objects.filter(person=signed_in(request))
        if request.method == "POST":
            return self.step(request, of_person.select_for_update().first())
        return self.page(request, of_person.first())

    def step(self, request: HttpRequest, upload: Upload | None) -> HttpResponse:
        """What the pressed button asks for."""
        if "choose" in request.POST or upload is None:
            form = UploadForm(request.POST, request.FILES)
            if not form.is_valid():
                return self.page(request, None, form)
            if upload is None:
                lock_table(Upload)  # the button may have been pressed twice
                if Upload.objects.filter(person=signed_in(request)).exists():
                    return redirect("admin:members_transfer_import")
            table = form.table
            titles, chosen = request.session.get(CHOSEN, ([], []))
            columns = chosen if titles == table.titles else recognised(table.titles)
            upload = Upload(
                person=signed_in(request),
                name=form.cleaned_data["file"].name[:200],
                encoding=table.encoding,
                titles=table.titles,
                columns=columns,
                rows=table.rows,
                state=Upload.State.MATCHING,
                outcome={"unread": table.unread, "failed_cells": table.failed_cells},
            )
            if "name" in columns and None not in columns:
                check(upload)
            else:
                upload.save()
        elif "match" in request.POST:
            matching = MatchingForm(upload, request.POST)
            if not matching.is_valid():
                return self.page(request, upload, matching)
            upload.columns = matching.columns
            request.session[CHOSEN] = upload.titles, upload.columns
            check(upload)
        elif "discard" in request.POST:
            upload.delete()
        elif upload.state != Upload.State.IMPORTED and not (
            request.POST.get("import") == upload.changed_at.isoformat() and can_import(upload) and write(upload)
        ):
            messages.warning(request, gettext("These details have changed since you looked. Review the changes again."))
        return redirect("admin:members_transfer_import")

    def page(self, request: HttpRequest, upload: Upload | None, form: forms.Form | None = None) -> HttpResponse:
        """The page of the step at which the file is."""
        is_matching = upload and (
            upload.state not in (Upload.State.CHECKED, Upload.State.IMPORTED)
            or (upload.state == Upload.State.CHECKED and "columns" in request.GET)
        )
        form = form or (MatchingForm(upload) if upload and is_matching else UploadForm())
        context: dict[str, Any] = {"upload": upload, "form": form, "is_matching": is_matching}
        if upload:
            columns = list(zip(upload.titles, upload.columns, strict=True))
            faults = upload.outcome.get("errors", [])
            context |= {
                "faults": faults,
                "faulty_rows": len({fault[0] for fault in faults}),
                "can_import": can_import(upload),
                "is_broken": upload.state == Upload.State.CHECKED and not can_import(upload) and bool(faults),
                "seen": upload.changed_at.isoformat(),
                "left_out": [title for title, column in columns if title and not column],
                "private": [title or label(column) for title, column in columns if column in PRIVATE_COLUMNS],
                **to_invite(),
                "nameless": upload.state == Upload.State.IMPORTED and Tag.objects.filter(name_en="").count(),
            }
        return self.show(request, "admin/members/transfer/import.html", _("Import members"), **context)


def can_import(upload: Upload) -> bool:
    """Whether the file was checked and changes something."""
    return upload.state == Upload.State.CHECKED and bool(upload.outcome.get("changes"))


def check(upload: Upload) -> Importer:
    """Find out what the file changes, and keep it for the person's page, in the language of the moment: the new members
    that may be there already first, then the changes of members, then the other new ones.
    """
    failed_cells = upload.outcome.get("failed_cells", [])
    importer = Importer(upload.titles, upload.columns, upload.rows, failed_cells)
    titles, alike = dict(zip(upload.columns, upload.titles, strict=True)), importer.alike()
    effects = sorted(importer.effects, key=lambda effect: (effect.line not in alike, effect.is_new))
    upload.outcome = {
        "errors": [
            [line, titles.get(column) or label(column), reason, name] for line, column, reason, name in importer.errors
        ],
        "changes": [
            [effect.line, effect.member.name, effect.is_new, differences(effect, alike.get(effect.line, ""))]
            for effect in effects
        ],
        "left_out": importer.left_out,
        "alike": len(alike),
        "added": len(importer.added),
        "updated": len(importer.updated),
        "unchanged": importer.unchanged,
        "inactive": [f"{member} ({member.get_status_display()})" for member in importer.inactive],
        "unread": upload.outcome.get("unread", []),
        "failed_cells": failed_cells,
        "skipped_cells": [[line, titles.get(column) or label(column)] for line, column in importer.skipped_cells],
    }
    upload.state = Upload.State.CHECKED
    upload.save()
    return importer


def write(upload: Upload) -> bool:
    """Write what the file changes; false where that is no longer what its person has seen."""
    lock_table(Member)
    seen = upload.outcome["changes"]
    importer = check(upload)
    if seen != upload.outcome["changes"]:
        return False
    importer.write()
    contacts = [effect for effect in importer.effects if "contact_email" in effect.changes]
    for invitation in outdated({effect.member.pk: effect.changes["contact_email"][0] for effect in contacts}):
        revoke(invitation, upload.person)
    Transfer.objects.create(
        person=upload.person,
        what=Transfer.What.IMPORT,
        file=upload.name,
        rows=len(upload.rows),
        details=gettext("Added: %(added)d, changed: %(changed)d.")
        % {"added": len(importer.added), "changed": len(importer.updated)},
    )
    upload.state, upload.rows = Upload.State.IMPORTED, []
    upload.save()
    return True


def differences(effect: RowEffect, alike: str) -> list[list[str]]:
    """What changes: the field, its old value, the new one; first the name of a member that this new one may be, if any
    is `alike`.
    """
    found = [[gettext("Another member has a similar name"), "", alike]] if alike else []
    for column, (old, new) in effect.changes.items():
        if column != "name" or not effect.is_new:
            found.append([label(column), *Change(own_field(Member, column), old, new).difference])
    return found


def label(column: str) -> str:
    return str(capfirst(own_field(Member, column).verbose_name))
