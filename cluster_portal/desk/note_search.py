"""The staff's notes and tasks as results of the desk's search."""

from django.db.models import F, Q, QuerySet
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import day_in_words
from cluster_portal.base.text.plain import join_into_one_line
from cluster_portal.base.text.shortening import shorten
from cluster_portal.country.lt.word_forms import search_filter
from cluster_portal.desk.models import Note, Task
from cluster_portal.desk.notes import record_name_expression, visibility_filter
from cluster_portal.desk.rows import Row, Source, join_with_dots

EXCERPT_LENGTH = 140


def _search_text(rows: QuerySet, text: str) -> QuerySet:
    """Return the matching notes or tasks, except those about a record that is in no list, such as a mistaken member."""
    found = rows.filter(search_filter(text, "text")).annotate(record_name=record_name_expression())
    return found.filter(Q(content_type=None) | Q(record_name__isnull=False))


def _describe_note(row: Row) -> str:
    return join_with_dots(shorten(join_into_one_line(row.details["text"]), EXCERPT_LENGTH), day_in_words(row.day))


def _describe_task(row: Row) -> str:
    if row.details["done_at"]:
        return join_with_dots(row.details["record"], gettext("Done"))
    return join_with_dots(row.details["record"], day_in_words(row.day))


SEARCHED = [
    Source(
        name="notes",
        title=_("Notes"),
        records=lambda text: _search_text(Note.objects.all(), text),
        hidden_from=lambda user: ~visibility_filter(user),
        page="admin:desk_note_change",
        label="record_name",
        moment="day",
        describe=_describe_note,
        details={"text": "text"},
        icon="pencil",
    ),
    Source(
        name="tasks",
        title=_("Tasks"),
        records=lambda text: _search_text(Task.objects.all(), text),
        hidden_from=lambda user: ~visibility_filter(user),
        page="admin:desk_task_change",
        label="text",
        moment="due_on",
        describe=_describe_task,
        details={"record": F("record_name"), "done_at": "done_at"},
        icon="square-check",
    ),
]
