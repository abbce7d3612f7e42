"""The download of all that the portal keeps of a person, and for owners of their members: for machines and
for people.
"""

import json
import re
from collections.abc import Iterator, Sequence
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

from cluster_portal.base.concurrency import ConcurrencyLimit, refused_while_busy
from cluster_portal.base.forms.changes import in_words
from cluster_portal.desk.entrance import asks_staff
from cluster_portal.desk.log import entry_words
from cluster_portal.reports import documents
from members.models import Member, User
from members.permissions import owning, signed_in
from members.privacy.tables import OF_MEMBER, TABLES, Excerpt

VERSION = 1  # of the JSON file's shape
READ = 200  # rows of one table that people are shown; the JSON file has all
SHORT = 120  # characters of a text that shares its line with others
DOWNLOADS = ConcurrencyLimit(at_once=1, waiting=3)

# What a column is called where its model does not say so, or says it for the machine
WORDS = {
    name: words
    for words, names in [
        (pgettext_lazy("invitation", "accepted"), "accepted_at"),
        (gettext_lazy("what"), "action_flag change_message fields pgh_label source"),
        (gettext_lazy("answered"), "answered_at"),
        (gettext_lazy("name (English)"), "area__name_en"),
        (gettext_lazy("name (Lithuanian)"), "area__name_lt"),
        (
            gettext_lazy("time"),
            "asked_at at action_time confirmed_at declared_at invited_at made_at pgh_created_at snoozed_at",
        ),
        (gettext_lazy("changed"), "changed_at"),
        (gettext_lazy("created"), "created_at"),
        (gettext_lazy("decided"), "decided_at told_on"),
        (gettext_lazy("IP address"), "ip"),
        (gettext_lazy("administrator of the portal"), "is_superuser"),
        (gettext_lazy("last seen"), "last_seen_at"),
        (gettext_lazy("last used"), "last_used_at"),
        (gettext_lazy("previous email address"), "old_address"),
        (gettext_lazy("page"), "page"),
        (gettext_lazy("application"), "pgh_obj__name"),
        (gettext_lazy("Primary"), "primary"),
        (gettext_lazy("status"), "public_status state"),
        (gettext_lazy("revoked"), "revoked_at"),
        (gettext_lazy("address"), "slug"),
        (gettext_lazy("stopped"), "stopped_at"),
        (gettext_lazy("text"), "text"),
        (gettext_lazy("reason for rejection"), "told_reason"),
        (gettext_lazy("kind"), "type"),
        (gettext_lazy("by when"), "until"),
        (gettext_lazy("browser"), "user_agent"),
        (gettext_lazy("Verified"), "verified"),
    ]
    for name in names.split()
}

# What a row of a history tells of
EVENTS = {
    "insert": pgettext_lazy("history", "added"),
    "appointed": pgettext_lazy("history", "added"),
    "update": pgettext_lazy("history", "changed"),
    "delete": pgettext_lazy("history", "removed"),
    "removed": pgettext_lazy("history", "removed"),
}
EMPTY_LINES = re.compile(r"\n\s*\n")


@require_safe
@asks_staff
@refused_while_busy
def my_data(request: HttpRequest) -> HttpResponse:
    return data_of(signed_in(request))


def data_of(user: User) -> HttpResponse:
    """Both files in one, made for this press and kept nowhere. Raises Busy."""
    with DOWNLOADS.slot():
        file = download(user)
    response = HttpResponse(file, content_type="application/zip")
    response["Content-Disposition"] = f'attachment; filename="{file_name()}-{timezone.localdate()}.zip"'
    return response


def file_name() -> str:
    return _("my-data")


def download(user: User) -> bytes:
    """A ZIP with the JSON file and the PDF, in the language of the moment."""
    owned = Member.objects.filter(pk__in=owning(user).values("member"))
    with transaction.atomic():
        found = [("", read(TABLES, user)), *((member.name, read(OF_MEMBER, member)) for member in owned)]
    file = BytesIO()
    with ZipFile(file, "w", ZIP_DEFLATED) as archive:
        archive.writestr(f"{file_name()}.json", as_json(found))
        archive.writestr(f"{file_name()}.pdf", as_pdf(user, found))
    return file.getvalue()


Rows = list[tuple[Excerpt, list[tuple[Any, ...]]]]


def read(parts: Sequence[Excerpt], whose: User | Member) -> Rows:
    """One statement for each part."""
    return [
        (part, list(part.rows(whose).annotate(**part.worked_out).values_list(*part.fields.split()))) for part in parts
    ]


def as_json(found: list[tuple[str, Rows]]) -> str:
    """`{"version", "made_at", "person": {key: [row]}, "organisations": [{key: [row]}]}`; a part without rows is an
    empty list.
    """
    person, *organisations = [
        {part.key: [dict(zip(names(part), row, strict=True)) for row in rows] for part, rows in of_one}
        for _name, of_one in found
    ]
    whole = {"version": VERSION, "made_at": timezone.now(), "person": person, "organisations": organisations}
    return json.dumps(whole, cls=Encoder, ensure_ascii=False, indent=1)


class Encoder(DjangoJSONEncoder):
    def default(self, value: Any) -> Any:
        """Telephone numbers and the like are what they are in words."""
        try:
            return super().default(value)
        except TypeError:
            return str(value)


def names(part: Excerpt) -> list[str]:
    """What the values are called in the JSON file: without what is the database's own."""
    return [name.removeprefix("pgh_").removeprefix("obj__").replace("__", "_") for name in part.fields.split()]


def as_pdf(user: User, found: list[tuple[str, Rows]]) -> bytes:
    return documents.record(
        _("My data"),
        f"{user} · {formats.date_format(timezone.localtime(), 'DATETIME_FORMAT')}",
        _("Everything the portal holds about you. The other file contains the same data for other systems."),
        [{"title": name, "parts": [in_print(part, rows) for part, rows in of_one if rows]} for name, of_one in found],
    )


def in_print(part: Excerpt, rows: list[tuple[Any, ...]]) -> dict[str, Any]:
    """The newest rows: of each its short values in a line, and the long ones below it."""
    columns = [(label(part, path), field_of(part, path)) for path in part.fields.split()]
    left = len(rows) - READ
    return {
        "title": str(part.title),
        "rows": [list(printed(columns, row)) for row in rows[: -READ - 1 : -1]],
        "left": ngettext("The other file has %(count)d older row.", "The other file has %(count)d older rows.", left)
        % {"count": left}
        if left > 0
        else "",
    }


def printed(columns: list[tuple[str, Any]], row: tuple[Any, ...]) -> Iterator[dict[str, Any]]:
    for (words, field), value in zip(columns, row, strict=True):
        text = EMPTY_LINES.sub("\n", readable(field, value))
        if text:
            yield {"label": words, "text": text, "long": len(text) > SHORT or "\n" in text}


def readable(field: Any, value: Any) -> str:
    """A value in words, also where a log keeps it for the machine."""
    if field.name == "pgh_label":
        return str(EVENTS.get(value, value))
    if field.name == "change_message":
        return str(entry_words(LogEntry(change_message=value), None)[0])
    return in_words(field, value)


def field_of(part: Excerpt, path: str) -> models.Field:
    if path in part.worked_out:
        return part.worked_out[path].output_field
    model: Any = apps.get_model(part.model)
    for name in path.split("__"):
        field = model._meta.get_field(name)
        model = field.related_model
    return field


def label(part: Excerpt, path: str) -> str:
    """Of what is another table's the name of that relation: of a vote's founder “founder”, not “name”."""
    if path in WORDS:
        return str(capfirst(WORDS[path]))
    *relations, last = path.split("__")
    field = field_of(part, "__".join(relations) if relations else last)
    return str(capfirst(_(str(field.verbose_name))))  # of a field that was given no name it is the column's
