"""The desk's own models: the staff's notes and tasks, snoozed items and saved list filters."""

import textwrap
from collections.abc import Iterable
from datetime import datetime
from typing import Self

from django.conf import settings
from django.contrib.contenttypes.fields import GenericForeignKey
from django.contrib.contenttypes.models import ContentType
from django.db import models
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import day_until_now, short_date
from cluster_portal.base.text.cleaning import LineField, LongTextField, email_mention_pattern
from cluster_portal.base.text.shortening import join_within

NOTE_LENGTH = 5000


class AboutQuerySet(models.QuerySet):
    """A queryset for a model that refers to any record through a generic foreign key."""

    def about(self, record: models.Model) -> Self:
        return self.filter(content_type=ContentType.objects.get_for_model(record), object_id=record.pk)


class NoteQuerySet(AboutQuerySet):
    def about_members(self) -> Self:
        return self.filter(content_type__model="member")

    def mentioning(self, *addresses: str) -> Self:
        return self.filter(text__iregex="|".join(map(email_mention_pattern, addresses)))


def is_about_person(record: models.Model | None) -> bool:
    """Return whether the notes and tasks about the record are in a person's download of their data."""
    return record is not None and record._meta.model_name == "user"


def describe_readers(record: models.Model | None) -> str:
    """Say who can read a note or a task about the record."""
    if is_about_person(record):
        return gettext("The coordinator’s staff see this. The person can read it too, by downloading their data.")
    return gettext("Only the coordinator’s staff see this.")


class Note(models.Model):
    """The staff's note about a member, a person, a prospect or an application."""

    class Kind(models.TextChoices):
        CALL = "call", _("phone call")
        MEETING = "meeting", _("meeting")
        EMAIL = "email", _("email")
        OTHER = "other", _("note")

    content_type = models.ForeignKey(ContentType, models.PROTECT, editable=False)
    object_id = models.PositiveBigIntegerField(editable=False)
    record = GenericForeignKey()
    kind = models.CharField(_("kind"), max_length=10, choices=Kind, default=Kind.OTHER)
    day = models.DateField(_("day"), default=timezone.localdate, validators=[day_until_now])
    text = LongTextField(_("text"), max_length=NOTE_LENGTH)
    author = models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, related_name="+", verbose_name=_("author"))
    created_at = models.DateTimeField(_("created"), auto_now_add=True)

    objects = NoteQuerySet.as_manager()

    class Meta:
        verbose_name = _("note")
        verbose_name_plural = _("notes")
        ordering = ["-created_at", "-pk"]
        indexes = [models.Index(fields=["content_type", "object_id"], name="note_about")]
        constraints = [models.CheckConstraint(condition=~models.Q(text=""), name="note_has_text")]

    def __str__(self) -> str:
        return f"{self.get_kind_display()}, {short_date(self.day)}"

    @property
    def at(self) -> datetime:
        """Return the note's creation time, by which it is sorted among the entries of a record's timeline."""
        return self.created_at


def split_to_fit_notes(line: str) -> list[str]:
    return textwrap.wrap(line, NOTE_LENGTH, break_on_hyphens=False)


def build_notes(record: models.Model, lines: Iterable[str], author_id: int | None = None) -> list[Note]:
    """Return an unsaved note with these lines, or several if one cannot hold them. Each line must fit into a note."""
    return [Note(record=record, text=text, author_id=author_id) for text in join_within(lines, "\n", NOTE_LENGTH)]


class TaskQuerySet(AboutQuerySet):
    def open(self) -> Self:
        return self.filter(done_at=None)


class Task(models.Model):
    """A to-do item with a due date for one of the staff. It may be attached to a record."""

    text = LineField(_("what is to be done"), max_length=300)
    due_on = models.DateField(_("by when"))
    assignee = models.ForeignKey(
        settings.AUTH_USER_MODEL, models.PROTECT, related_name="+", verbose_name=_("who does it")
    )
    # The tasks that the portal sets have no author, and neither have those from before version 2.1.0.
    author = models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, null=True, editable=False, related_name="+")
    content_type = models.ForeignKey(ContentType, models.PROTECT, null=True, editable=False)
    object_id = models.PositiveBigIntegerField(null=True, editable=False)
    record = GenericForeignKey()
    created_at = models.DateTimeField(_("created"), auto_now_add=True)
    done_at = models.DateTimeField(_("done at"), null=True, editable=False)
    done_by = models.ForeignKey(
        settings.AUTH_USER_MODEL, models.PROTECT, null=True, editable=False, related_name="+", verbose_name=_("done by")
    )

    objects = TaskQuerySet.as_manager()

    class Meta:
        verbose_name = _("task")
        verbose_name_plural = _("tasks")
        ordering = ["due_on", "pk"]
        indexes = [
            models.Index(fields=["content_type", "object_id"], name="task_about"),
            models.Index(fields=["assignee", "due_on"], condition=models.Q(done_at=None), name="task_open"),
        ]
        constraints = [
            models.CheckConstraint(condition=~models.Q(text=""), name="task_has_text"),
            models.CheckConstraint(
                condition=models.Q(done_at=None, done_by=None) | models.Q(done_at__isnull=False, done_by__isnull=False),
                name="task_done_by_somebody",
            ),
        ]

    def __str__(self) -> str:
        return self.text

    @property
    def is_overdue(self) -> bool:
        return self.done_at is None and self.due_on < timezone.localdate()


class Snooze(models.Model):
    """An item that one user has hidden from the desk's start page (see `start_page.py`).

    It stays hidden until the date `until` or, if that is NULL, until its record changes again.
    """

    person = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, related_name="+")
    source = models.CharField(max_length=40)
    record = models.CharField(max_length=40)
    until = models.DateField(null=True)
    snoozed_at = models.DateTimeField(default=timezone.now)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["person", "source", "record"], name="snoozed_once")]

    def __str__(self) -> str:
        """Return the name of the to-do list and the key of the record that is hidden from it."""
        return f"{self.source} {self.record}"


class SavedFilter(models.Model):
    """A named combination of filters, search and ordering for one of the desk's lists. All staff share it."""

    # The label of the list's model, such as "members.member".
    page = models.CharField(max_length=80)
    name = LineField(_("name"), max_length=60)
    query = models.CharField(max_length=2000)
    saved_by = models.ForeignKey(settings.AUTH_USER_MODEL, models.SET_NULL, null=True, related_name="+")

    class Meta:
        ordering = ["name"]
        constraints = [
            models.UniqueConstraint(fields=["page", "name"], name="saved_filter_once"),
            models.CheckConstraint(condition=~models.Q(name="") & ~models.Q(query=""), name="saved_filter_is_one"),
        ]

    def __str__(self) -> str:
        return self.name
