"""Validation of a survey's fields in the post form at the desk."""

from typing import Any

from django.utils.translation import gettext

from members.models import Member
from news.calls.desk.validation import call_field_errors
from news.events.desk.validation import why_nobody_is_invited
from news.models import CallAnswer, Post


def survey_field_errors(typed: dict[str, Any], stored: Post) -> dict[str, str]:
    """Return error messages by field name. The caller must hold the row lock of `stored`, the post before the edit."""
    errors = call_field_errors(typed, stored)
    if typed.get("questions") == []:
        errors["questions"] = gettext("Write at least one question.")
    group = typed.get("invited_area")
    if group is None or group == stored.invited_area:
        return errors
    answers = CallAnswer.objects.standing().filter(post=stored.pk, member__status=Member.Status.ACTIVE)
    if answers.exclude(member__areas=group).exists():
        errors["invited_area"] = gettext(
            "Members outside this working group have answered already. To ask only the group, make a new survey."
        )
    elif stored.status != Post.Status.DRAFT and (reason := why_nobody_is_invited(group)):
        errors["invited_area"] = reason
    return errors
