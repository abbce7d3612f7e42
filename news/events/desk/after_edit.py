"""The emails and the messages that follow an edit of an event."""

from django.contrib import messages
from django.http import HttpRequest
from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html
from django.utils.translation import gettext

from news.events import registering
from news.events.desk.steps import describe_unreachable_people, registration_recipients
from news.events.desk.validation import warnings_after_change
from news.models import Post
from news.permissions import may_email_all_members


def notify_of_change(request: HttpRequest, post: Post, before: Post) -> None:
    """Email the registered people whom a saved edit of the event affects, and report the result to the coordinator.

    Places that the edit added are given to the waiting list. `before` is the post as it was before the edit.
    """
    concerned, moved_up = registering.notify_and_refill_after_edit(post, before)
    if count := len(registration_recipients(concerned)):
        messages.success(request, gettext("Emails about the change being sent: %(count)d.") % {"count": count})
    if moved_up:
        messages.success(request, gettext("Given a place: %(names)s.") % {"names": ", ".join(map(str, moved_up))})
    for sentence in describe_unreachable_people(concerned or moved_up):
        messages.warning(request, sentence)
    for sentence in warnings_after_change(post, before):
        messages.warning(request, sentence)


def clear_arrivals_if_postponed(request: HttpRequest, post: Post) -> None:
    """Untick everybody who has arrived if the event's day is now in the future, and tell the coordinator."""
    is_on_later_day = timezone.localdate(post.starts_at) > timezone.localdate()
    if is_on_later_day and post.registrations.filter(attended=True).update(attended=False):
        messages.warning(request, gettext("The arrivals were cleared, because the event is now on a later day."))


def warn_of_remaining_guests(request: HttpRequest, post: Post) -> None:
    """Warn the coordinator that guests stay registered for a coming event that has become members-only."""
    guests = post.registrations.active().filter(member=None)
    if post.is_ahead and guests:
        message = gettext("These guests stay registered, and are still emailed about the event: %(names)s.")
        messages.warning(request, message % {"names": ", ".join(map(str, guests))})


def lead_to_inviting(request: HttpRequest, post: Post, message: str) -> None:
    if not may_email_all_members(request.user):
        advice = gettext("Only a colleague who works on the members can email all of them.")
        messages.warning(request, f"{message} {advice}")
        return
    url = reverse("admin:news_post_invite", args=[post.pk])
    messages.warning(request, format_html('{} <a href="{}">{}</a>', message, url, gettext("Send the invitation")))
