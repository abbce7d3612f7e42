"""Copying an event to a new date, as for a training that is held every month."""

from calendar import monthrange
from collections.abc import Iterable
from datetime import date, datetime, timedelta
from typing import Any, cast

from django import forms
from django.core.files.base import ContentFile
from django.db import transaction
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.required import require_not_none
from cluster_portal.base.uploads.files import NoStorage
from cluster_portal.desk.navigation import Subject
from cluster_portal.desk.steps import Preview, Step, StepRefused
from members.models import User
from news.desk.forms import DAY_AND_TIME
from news.events.desk.publishing_notes import describe_working_group
from news.events.desk.validation import is_implausibly_distant
from news.mail import audiences
from news.models import TEXTS, Document, Post

# The link to join online is not among these, because the earlier participants have it and it may have expired.
COPIED_FIELDS = [
    *TEXTS,
    "venue",
    "places",
    "admits_guests",
    "members_only",
    "member_id",
    "invited_area_id",
    "questions",
]
EDIT_BUTTON = "_edit"
WEEK = timedelta(days=7)


def same_weekday_next_month(start: datetime) -> datetime:
    """Return the same weekday and local time in the next month, such as 10:00 on its second Tuesday.

    If that day is today or has passed, a later month is taken.
    """
    local = timezone.localtime(start)
    day = local.date()
    while day <= max(local.date(), timezone.localdate()):
        day = _same_weekday_in_month(_first_of_next_month(day), like=local.date())
    return datetime.combine(day, local.time(), local.tzinfo)


def _first_of_next_month(day: date) -> date:
    _weekday, length = monthrange(day.year, day.month)
    return day.replace(day=length) + timedelta(days=1)


def _same_weekday_in_month(first_of_month: date, like: date) -> date:
    """Return the day that has the same place in this month as `like` in its own. A fifth Monday becomes the last."""
    first_such_day = first_of_month + timedelta(days=(like.weekday() - first_of_month.weekday()) % 7)
    day = first_such_day + WEEK * ((like.day - 1) // 7)
    if day.month != first_of_month.month:
        return day - WEEK
    return day


def build_rescheduled_copy(event: Post, start: datetime) -> Post:
    """Return an unsaved draft like the event, whose end and last day to register have moved with its start.

    A last day that would have passed already is left out, so that people can register.
    """
    # Arithmetic on local times follows the clock, so the hours stay the same when summer time begins or ends.
    old_start = timezone.localtime(require_not_none(event.starts_at))
    duration = timezone.localtime(require_not_none(event.ends_at)) - old_start
    new_start = timezone.localtime(start)
    copy = Post(is_event=True, starts_at=new_start, ends_at=new_start + duration)
    for name in COPIED_FIELDS:
        setattr(copy, name, getattr(event, name))
    if event.last_day:
        last_day = event.last_day + (new_start.date() - old_start.date())
        if last_day >= timezone.localdate():
            copy.last_day = last_day
    return copy


@transaction.atomic
def save_copy(post: Post, documents: Iterable[Document]) -> Post:
    """Save the new post with a copy of each file. Files cannot be shared, because one is deleted with its row."""
    lock_table(Post)
    post.slug = Post.free_slug(post.title_lt)
    post.save()
    for document in documents:
        with document.file.open() as stored:
            content = ContentFile(stored.read())
        Document(post=post).keep(document.name, document.content_type, content, document.inner_files)
    return post


class CopyEvent(Step[Post]):
    """Make a draft of the next event from this one, and lead on to publishing or editing it."""

    title = _("Copy to a new date")
    log_message = gettext_noop("The event was copied to a new date.")
    template = "admin/news/post/copy.html"
    prompts = {"starts_at": DAY_AND_TIME}

    starts_at = forms.DateTimeField(
        label=_("The new event starts"),
        widget=forms.DateTimeInput(format="%Y-%m-%dT%H:%M", attrs={"type": "datetime-local"}),
        help_text=_("The same weekday and hour in the next month are proposed."),
    )
    copied_files = forms.TypedMultipleChoiceField(
        label=_("Files to copy"), required=False, coerce=int, widget=forms.CheckboxSelectMultiple
    )
    invites_waiting = forms.BooleanField(
        label=_("Invite the waiting list when the copy is published"), required=False, initial=True
    )

    # The new event, once the step has been taken.
    copy: Post

    def __init__(self, *args: Any, record: Post, **kwargs: Any) -> None:
        super().__init__(*args, record=record, **kwargs)
        if record.starts_at:
            self.initial["starts_at"] = same_weekday_next_month(record.starts_at)
        self.set_up_files_field()
        self.set_up_waiting_field()

    def set_up_files_field(self) -> None:
        """Offer the event's files. Those added after it began, such as minutes or slides, are not ticked."""
        documents = self.record.files()
        start = self.record.starts_at
        if not documents or not start:
            del self.fields["copied_files"]
            return
        field = cast(forms.TypedMultipleChoiceField, self.fields["copied_files"])
        field.choices = [(document.pk, document.name) for document in documents]
        field.initial = [document.pk for document in documents if document.uploaded_at < start]

    def set_up_waiting_field(self) -> None:
        """Name the people on the waiting list below the checkbox, or remove it if nobody there can be invited."""
        names = [person.name for person in audiences.recipients_left_on_waiting_list(self.record)]
        if names and not self.record.invited_area_id:
            self.fields["invites_waiting"].help_text = ", ".join(names)
        else:
            del self.fields["invites_waiting"]

    @classmethod
    def obstacle(cls, record: Post) -> str:
        if not record.is_event:
            return gettext("Only an event can be copied.")
        return ""

    def clean_starts_at(self) -> datetime:
        start: datetime = self.cleaned_data["starts_at"]
        if is_implausibly_distant(start):
            raise forms.ValidationError(gettext("Check the year: it is more than ten years from now."))
        if start <= timezone.now():
            raise forms.ValidationError(gettext("This time has passed. Choose a later one."))
        return start

    def preview(self) -> Preview:
        event = self.record
        sentences = [
            gettext("The copy is a draft with the same texts, pictures, venue and places, and without participants."),
            gettext("The event was set for %(time)s. The copy lasts just as long.") % {"time": event.when},
        ]
        if event.questions:
            sentences.append(gettext("The questions are copied, without their answers."))
        if event.last_day:
            sentences.append(gettext("The last day to register moves with the start."))
        if event.online_url:
            sentences.append(gettext("The link to join online is not copied. Add the new one when you have it."))
        return Preview(sentences + describe_working_group(event))

    def take(self, by: User) -> str:
        """Save the copy, unless the event already exists at that time, as it does after a second press."""
        start = self.cleaned_data["starts_at"]
        same_events = Post.objects.upcoming().filter(title_lt=self.record.title_lt, starts_at=start)
        existing = same_events.first()
        if existing:
            self.copy = existing
            return gettext("This event already exists at that time, so no other copy was made.")
        copy = build_rescheduled_copy(self.record, start)
        if self.cleaned_data.get("invites_waiting"):
            copy.waiting_list_of = self.record
        try:
            self.copy = save_copy(copy, self.record.documents.filter(pk__in=self.cleaned_data.get("copied_files", [])))
        except (NoStorage, FileNotFoundError) as error:
            raise StepRefused(gettext("The files could not be copied. Untick them, or try again later.")) from error
        return gettext("The copy has been saved as a draft.")

    def success_url(self) -> str:
        """Return the URL of the copy's form or publishing page, or of its overview if it has appeared already."""
        if not self.copy.is_hidden:
            return Subject(Post, self.copy.pk).url
        if EDIT_BUTTON in self.data:
            return reverse("admin:news_post_change", args=[self.copy.pk])
        return reverse("admin:news_post_publish", query={"post": self.copy.pk})
