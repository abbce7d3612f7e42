"""What the coordinator may type of a call."""

from typing import Any

from django.utils import timezone
from django.utils.translation import gettext as _

from news.events.checks import passes_before_publication
from news.models import CallAnswer, Post


def call_faults(typed: dict[str, Any], stored: Post) -> dict[str, str]:
    """What is wrong, by field. The caller holds the post."""
    day = typed["answer_by"]
    if day and day != stored.answer_by and abs(day.year - timezone.localdate().year) > 10:
        return {"answer_by": _("Check the year: it is more than ten years from now.")}
    if not typed["is_call"]:
        kept = _("Members have answered, so the post stays a call. You can close it instead.")
        return {"is_call": kept} if CallAnswer.objects.standing().filter(post=stored.pk).exists() else {}
    if not day:
        return {"answer_by": _("Enter the last day to answer.")}
    if stored.is_scheduled and day < timezone.localdate(stored.published_at):
        return {"answer_by": passes_before_publication(stored)}
    return {}


def is_closed_early(typed: dict[str, Any], stored: Post) -> bool:
    """As it is ticked; but writing what came of an open call closes it, and another day opens a closed one."""
    is_early = bool(typed.get("answer_by")) and typed["answer_by"] >= timezone.localdate()
    if is_early and typed.get("outcome") and not stored.outcome:
        return True
    is_extended = is_early and stored.is_closed_early and typed["answer_by"] != stored.answer_by
    return typed["is_closed_early"] and not is_extended
