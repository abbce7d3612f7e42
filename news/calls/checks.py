"""What the coordinator may type of a call."""

from typing import Any

from django.utils import timezone
from django.utils.translation import gettext as _

from members.models import Tag
from news.models import CallAnswer, Post


def call_faults(typed: dict[str, Any], stored: Post) -> dict[str, str]:
    """What is wrong, by field. The caller holds the post."""
    day, faults = typed["answer_by"], {}
    if day and day != stored.answer_by and abs(day.year - timezone.localdate().year) > 10:
        return {"answer_by": _("Check the year: it is more than ten years from now.")}
    if not typed["is_call"]:
        kept = _("Members have answered, so the post stays a call. You can close it instead.")
        return {"is_call": kept} if CallAnswer.objects.standing().filter(post=stored.pk).exists() else {}
    if typed.get("is_event"):
        faults["is_call"] = _("A post is either an event or a call. Untick one of the two.")
    if not day:
        faults["answer_by"] = _("Enter the last day to answer.")
    known = Tag.meant_by(typed["offers"])
    if unknown := [name for name in typed["offers"] if name not in known and name not in stored.offers]:
        words = _("No member offers this: %(names)s. Use the words of the directory, or leave it out.")
        faults["offers"] = words % {"names": ", ".join(unknown)}
    return faults
