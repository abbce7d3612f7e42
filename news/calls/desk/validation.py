"""Validation of a call's fields in the post form at the desk."""

from datetime import date
from typing import Any

from django.utils import timezone
from django.utils.translation import gettext as _

from news.events.desk.validation import before_publication_message
from news.models import Post


def call_field_errors(typed: dict[str, Any], stored: Post) -> dict[str, str]:
    """Validate the call-for-partners fields of a post's form, and return error messages by field name.

    `typed` is the form's cleaned data, and `stored` is the post before the edit. The caller must hold its row lock.
    """
    day = typed["answer_by"]
    if day and day != stored.answer_by and (fault := mistyped_year_error(day)):
        return {"answer_by": fault}
    if not day:
        return {"answer_by": _("Enter the last day to answer.")}
    if stored.is_scheduled and day < timezone.localdate(stored.published_at):
        return {"answer_by": before_publication_message(stored)}
    return {}


def mistyped_year_error(day: date) -> str:
    if abs(day.year - timezone.localdate().year) > 10:
        return _("Check the year: it is more than ten years from now.")
    return ""


def is_closed_early(typed: dict[str, Any], stored: Post) -> bool:
    """Return whether the call for partners should be saved as closed early, given the form's cleaned data `typed`.

    The result follows the checkbox, with two exceptions before the deadline. Writing the outcome closes the call, and
    changing the deadline reopens a call that was closed early. `stored` is the post before the edit.
    """
    deadline = typed.get("answer_by")
    if deadline and deadline >= timezone.localdate():
        if typed.get("outcome") and not stored.outcome:
            return True
        if stored.is_closed_early and deadline != stored.answer_by:
            return False
    return typed["is_closed_early"]
