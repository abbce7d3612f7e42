"""The download of a user's personal data: a ZIP archive with a JSON file and a PDF.

A main representative also gets the data of their members.
"""

import json
import re
from collections.abc import Sequence
from io import BytesIO
from typing import Any
from zipfile import ZIP_DEFLATED, ZipFile

from django.apps import apps
from django.contrib.admin.models import LogEntry
from django.core.serializers.json import DjangoJSONEncoder
from django.db import models, transaction
from django.http import HttpRequest, HttpResponse
from django.utils import formats, timezone
from django.utils.text import capfirst
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext, pgettext_lazy
from django.views.decorators.http import require_safe

from cluster_portal.base.concurrency import ConcurrencyLimit, respond_503_when_busy
from cluster_portal.base.forms.changes import format_field_value
from cluster_portal.base.requests.downloads import download_response
from cluster_portal.desk.entry_checks import staff_entry_checks_required
from cluster_portal.desk.log.trails import describe_admin_log_entry
from cluster_portal.reports import documents
from members.models import Member, User
from members.permissions import logged_in_user_or_403, members_editable_by, owner_roles_of
from members.privacy.member_tables import OF_MEMBER
from members.privacy.table_types import DownloadTable
from members.privacy.tables import TABLES

VERSION = 1  # The version of the JSON file's format.
PDF_ROWS_MAX = 200  # The PDF shows this many rows of each table. The JSON file has all of them.
SHORT_TEXT_MAX = 120  # In the PDF, a text with more characters gets a line of its own.
DOWNLOADS = ConcurrencyLimit(at_once=1, waiting=3)

# Labels for the columns whose model field has no verbose name, or only a technical one.
COLUMN_LABELS = {
    "accepted_at": pgettext_lazy("invitation", "accepted"),
    "action_flag": gettext_lazy("what"),
    "action_time": gettext_lazy("time"),
    "answered_at": gettext_lazy("answered"),
    "attachments": gettext_lazy("attachments"),
    "area__name_en": gettext_lazy("name (English)"),
    "area__name_lt": gettext_lazy("name (Lithuanian)"),
    "asked_at": gettext_lazy("time"),
    "at": gettext_lazy("time"),
    "change_message": gettext_lazy("what"),
    "changed_at": gettext_lazy("changed"),
    "confirmed_at": gettext_lazy("time"),
    "created_at": gettext_lazy("created"),
    "decided_at": gettext_lazy("decided"),
    "declared_at": gettext_lazy("time"),
    "fields": gettext_lazy("what"),
    "invited_at": gettext_lazy("time"),
    "ip": gettext_lazy("IP address"),
    "is_superuser": gettext_lazy("administrator of the portal"),
    "last_seen_at": gettext_lazy("last seen"),
    "last_used_at": gettext_lazy("last used"),
    "made_at": gettext_lazy("time"),
    "old_address": gettext_lazy("previous email address"),
    "page": gettext_lazy("page"),
    "pgh_created_at": gettext_lazy("time"),
    "pgh_label": gettext_lazy("what"),
    "pgh_obj__name": gettext_lazy("application"),
    "picture__alt_lt": gettext_lazy("what the picture shows"),
    "primary": gettext_lazy("Primary"),
    "public_status": gettext_lazy("status"),
    "revoked_at": gettext_lazy("revoked"),
    "slug": gettext_lazy("address"),
    "snoozed_at": gettext_lazy("time"),
    "source": gettext_lazy("what"),
    "state": gettext_lazy("status"),
    "stopped_at": gettext_lazy("stopped"),
    "text": gettext_lazy("text"),
    "told_on": gettext_lazy("decided"),
    "told_reason": gettext_lazy("reason for rejection"),
    "type": gettext_lazy("kind"),
    "until": gettext_lazy("by when"),
    "user_agent": gettext_lazy("browser"),
    "verified": gettext_lazy("Verified"),
}

# Labels for the values of `pgh_label` in history rows.
EVENTS = {
    "insert": pgettext_lazy("history", "added"),
    "appointed": pgettext_lazy("history", "added"),
    "update": pgettext_lazy("history", "changed"),
    "cast": pgettext_lazy("history", "added"),
    "changed": pgettext_lazy("history", "changed"),
    "set_aside": pgettext_lazy("history", "removed"),
    "delete": pgettext_lazy("history", "removed"),
    "removed": pgettext_lazy("history", "removed"),
}
EMPTY_LINES = re.compile(r"\n\s*\n")

# The rows that were read for one user or one member, table by table.
Rows = list[tuple[DownloadTable, list[tuple[Any, ...]]]]


@require_safe
@staff_entry_checks_required
@respond_503_when_busy
def download_my_data_view(request: HttpRequest) -> HttpResponse:
    """Let the logged-in user download their personal data, as a ZIP archive with a JSON file and a PDF."""
    return personal_data_zip_response(logged_in_user_or_403(request))


def personal_data_zip_response(user: User) -> HttpResponse:
    """Return a response with the user's data as a ZIP attachment, which is built on demand and not stored.

    Raises Busy if too many downloads are in progress.
    """
    with DOWNLOADS.occupy_slot():
        file = build_personal_data_zip(user)
    return download_response(file, f"{file_name()}-{timezone.localdate()}.zip")


def file_name() -> str:
    """Return the translated base name of the archive and the files in it."""
    return _("my-data")


def build_personal_data_zip(user: User) -> bytes:
    """Return a ZIP archive with the user's personal data as JSON and PDF, in the active language.

    It also contains the data of each member whose main representative the user is, unless that member has left.
    """
    owned = members_editable_by(user).filter(pk__in=owner_roles_of(user).values("member"))
    with transaction.atomic():
        sections = [("", read_tables(TABLES, user))]
        for member in owned:
            sections.append((member.name, read_tables(OF_MEMBER, member)))
    file = BytesIO()
    with ZipFile(file, "w", ZIP_DEFLATED) as archive:
        archive.writestr(f"{file_name()}.json", _render_json(sections))
        archive.writestr(f"{file_name()}.pdf", _render_data_pdf(user, sections))
    return file.getvalue()


def read_tables(parts: Sequence[DownloadTable], whose: User | Member) -> Rows:
    """Return a (table, rows) pair for each of the tables `parts`, with the rows that belong to a user or member.

    Each row is a tuple of the columns that the data download includes.
    """
    tables = []
    for part in parts:
        columns = [part.worked_out.get(name, name) for name in part.fields.split()]
        tables.append((part, list(part.rows(whose).values_list(*columns))))
    return tables


def _render_json(sections: list[tuple[str, Rows]]) -> str:
    """Serialise a user's personal data download as JSON.

    Each of `sections` is a title and its tables. The first is about the user, and the others are about the members
    whose main representative they are.

    The format is `{"version", "made_at", "person": {key: [row]}, "organisations": [{key: [row]}]}`. A table without
    rows is an empty list.
    """
    person, *organisations = [tables_as_dict(tables) for _name, tables in sections]
    whole = {"version": VERSION, "made_at": timezone.now(), "person": person, "organisations": organisations}
    return json.dumps(whole, cls=Encoder, ensure_ascii=False, indent=1)


def tables_as_dict(tables: Rows) -> dict[str, list[dict[str, Any]]]:
    """Return `{table key: [{column: value}]}` for the JSON file of a personal data download."""
    result = {}
    for part, rows in tables:
        keys = _json_column_names(part)
        result[part.key] = [dict(zip(keys, row, strict=True)) for row in rows]
    return result


class Encoder(DjangoJSONEncoder):
    def default(self, value: Any) -> Any:
        """Serialise values that Django's encoder does not know, such as phone numbers, as strings."""
        try:
            return super().default(value)
        except TypeError:
            return str(value)


def _json_column_names(part: DownloadTable) -> list[str]:
    """Return the table's column names for the JSON file of a personal data download.

    pghistory's prefixes are dropped and lookups are flattened: `pgh_created_at` becomes `created_at`, and
    `member__name` becomes `member_name`.
    """
    return [name.removeprefix("pgh_").removeprefix("obj__").replace("__", "_") for name in part.fields.split()]


def _render_data_pdf(user: User, sections: list[tuple[str, Rows]]) -> bytes:
    """Render the user's personal data as a PDF, with a chapter for each (title, tables) pair of `sections`.

    Tables without rows are left out.
    """
    chapters = []
    for name, tables in sections:
        chapters.append({"title": name, "parts": [_pdf_table_context(part, rows) for part, rows in tables if rows]})
    return documents.render_record_pdf(
        _("My data"),
        f"{user} · {formats.date_format(timezone.localtime(), 'DATETIME_FORMAT')}",
        _("Your data in the portal. The other file contains the same data for other systems."),
        chapters,
    )


def _pdf_table_context(part: DownloadTable, rows: list[tuple[Any, ...]]) -> dict[str, Any]:
    """Return the template data of one table in the PDF of a user's data, as `{"title", "rows", "left"}`.

    `rows` has at most PDF_ROWS_MAX rows, newest first. `left` is a note on how many older rows are omitted, or an empty
    string.
    """
    columns = [
        (translated_column_label(part, path), _model_field_for_column(part, path)) for path in part.fields.split()
    ]
    newest_first = reversed(rows[-PDF_ROWS_MAX:])
    omitted = len(rows) - PDF_ROWS_MAX
    note = ""
    if omitted > 0:
        message = ngettext(
            "The other file has %(count)d older row.", "The other file has %(count)d older rows.", omitted
        )
        note = message % {"count": omitted}
    return {"title": str(part.title), "rows": [pdf_cells(columns, row) for row in newest_first], "left": note}


def pdf_cells(columns: list[tuple[str, models.Field]], row: tuple[Any, ...]) -> list[dict[str, Any]]:
    """Return a `{"label", "text", "long"}` dictionary for each non-empty value of a row in the PDF of a user's data.

    `columns` has the label and model field of each value. `long` is true if the text needs a line of its own.
    """
    cells = []
    for (column_label, field), value in zip(columns, row, strict=True):
        text = EMPTY_LINES.sub("\n", _format_field_value(field, value))
        if text:
            cells.append({"label": column_label, "text": text, "long": len(text) > SHORT_TEXT_MAX or "\n" in text})
    return cells


def _format_field_value(field: models.Field, value: Any) -> str:
    """Return a field's value as readable text for the PDF of a user's data.

    pghistory's event labels, the admin log's JSON change messages and a draft's edited fields are put into words too.
    """
    if field.name == "pgh_label":
        return str(EVENTS.get(value, value))
    if field.name == "change_message":
        return str(describe_admin_log_entry(LogEntry(change_message=value), None)[0])
    if field.name == "fields":
        # This is a `DraftEdit` of the app above, whose string lists the labels of its fields.
        return str(field.model(fields=value))
    return format_field_value(field, value)


def _model_field_for_column(part: DownloadTable, path: str) -> models.Field:
    """Return the model field for a column of the table, given as a lookup path or a key of `worked_out`."""
    if path in part.worked_out:
        return part.worked_out[path].output_field
    model = apps.get_model(part.model)
    for name in path.split("__"):
        field = model._meta.get_field(name)
        model = field.related_model
    return field


def translated_column_label(part: DownloadTable, path: str) -> str:
    """Return the translated label of a column.

    The only column of a related table is labelled after the relation: `founder__name` becomes "Founder", not "Name".
    """
    if path in COLUMN_LABELS:
        return str(capfirst(COLUMN_LABELS[path]))
    relation = path.rpartition("__")[0]
    relations = [column.rpartition("__")[0] for column in part.fields.split()]
    is_only_column = relation and relations.count(relation) == 1
    field = _model_field_for_column(part, relation if is_only_column else path)
    # A field without a verbose name has its attribute name instead, which is not translated yet.
    return str(capfirst(_(str(field.verbose_name))))
