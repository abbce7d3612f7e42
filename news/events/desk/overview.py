"""The content of an event's overview at the desk: its state, its figures, its people and what comes next."""

from django.http import HttpRequest
from django.urls import reverse
from django.utils import timezone
from django.utils.text import capfirst
from django.utils.translation import gettext, pgettext

from cluster_portal.base.dates import day_in_words
from cluster_portal.desk.figures import Figure
from cluster_portal.desk.navigation import Subject
from news.desk.actions import Action, invite_action
from news.desk.mailings import mailings_to_respondents
from news.events.desk import door, meeting
from news.events.desk.head_count import EnterHeadCount
from news.events.desk.replies import describe_retention_of_replies, replies_context
from news.events.desk.steps import AddAttendee
from news.events.status_labels import StatusLabel, event_state_label
from news.mail.inviting import InvitationsSent, has_uninvited_new_group, summarise_sent_invitations
from news.models import Post, Registration


def overview_context(request: HttpRequest, post: Post) -> dict[str, object]:
    """Return the context of the event's overview. The number of queries does not depend on the number of people."""
    counts = door.count_attendance(post)
    # Several parts of the page ask for the free places, and each would count them again.
    post.places_taken = counts.coming
    invited = summarise_sent_invitations(post)
    invite = invite_action(post, invited)
    main = _main_action(post, counts, invited, invite)
    if invite and has_uninvited_new_group(post):
        main = invite = Action(gettext("Send the invitation"), invite.url, invite.icon)
    has_list = not post.is_hidden or post.registrations.exists()
    values: dict[str, object] = {
        "tab": _active_tab_name(request.GET.get("tab", ""), has_list),
        "state": _header_status_label(post),
        "hours": _format_day_and_hours(post),
        "counts": counts,
        "invitation": invite,
        "main_action": main,
        "is_door_open": post.takes_attendance and not post.is_over,
        "has_list": has_list,
        # An event may overrun, and people at the door can see the screen.
        "hides_replies": post.takes_attendance and timezone.localdate() <= timezone.localdate(post.ends_at),
    }
    if not has_list:
        return values

    selection = door.AttendeeFilter(request.GET)
    rows = post.registrations
    participants = selection.filtered_lines(door.sorted_by_name(rows.participants()))
    waiting = selection.filtered_lines(list(rows.waiting().filter(attended=False).select_related("member")))
    if not AddAttendee.obstacle(post):
        values["adding"] = AddAttendee(record=post)
    if not EnterHeadCount.obstacle(post):
        values["counting"] = _head_count_action(post)
    values |= replies_context(post)
    if post.questions and request.GET.get("tab") == "answers":
        values["tab"] = "answers"
    return values | {
        "figures": headline_figures(post, counts),
        "turnout": meeting.count_members(post),
        "selection": selection,
        "participants": participants,
        "waiting": waiting,
        "is_nobody_found": selection.search and not any(line.is_found for line in participants + waiting),
        "cancelled": door.sorted_by_name(rows.filter(status=Registration.State.CANCELLED)),
        "next_actions": [action for action in _next_actions(post, counts, invite) if action != main],
    }


def headline_figures(post: Post, counts: door.AttendanceCounts) -> list[Figure]:
    """Return the figures above the tabs: places, attendance from the event's day on, and the waiting list."""
    overview = Subject(Post, post.pk).url
    shows_places = post.places and not post.cancelled_at
    if shows_places:
        found = [Figure(gettext("Places taken"), counts.coming, overview, total=post.places)]
    else:
        found = [Figure(pgettext("number of people", "Registered"), counts.coming, overview)]
    if post.takes_attendance and counts.participants:
        label = pgettext("number of people", "Arrived")
        if post.is_over:
            label = pgettext("number of people", "Attended")
        found.append(Figure(label, counts.present, overview, total=counts.participants, line=_explain_total(counts)))
    elif invited := summarise_sent_invitations(post).people:
        found.append(Figure(pgettext("number of people", "Invited"), invited, f"{overview}?tab=emails"))
    if counts.waiting:
        label = pgettext("number of people", "Waiting")
        if post.is_over or post.cancelled_at:
            label = gettext("Got no place")
        found.append(Figure(label, counts.waiting, f"{overview}#waiting"))
    # Alone, the first figure would only repeat the count of the tab or the places in the header.
    if len(found) == 1 and not (shows_places and counts.coming):
        found = []
    if post.head_count:
        url = reverse("admin:news_post_head-count", args=[post.pk])
        found.append(Figure(capfirst(gettext("head count")), post.head_count, url))
    return found


def _explain_total(counts: door.AttendanceCounts) -> str:
    """Say why the list has more participants than places are taken, or return "" if it has not."""
    extra = counts.participants - counts.coming
    if not extra:
        return ""
    return gettext("%(registered)d registered + %(extra)d extra") % {"registered": counts.coming, "extra": extra}


def _active_tab_name(wanted: str, has_list: bool) -> str:
    """Return the name of the tab to show. An event for which nobody could register yet opens at its details."""
    if wanted in ("emails", "details"):
        return wanted
    if has_list:
        return "participants"
    return "details"


def _header_status_label(post: Post) -> StatusLabel | None:
    """Return the state to show beside the title, or None if it is enough to say that the post is not published."""
    if post.is_hidden and not post.cancelled_at:
        return None
    return event_state_label(post)


def _format_day_and_hours(post: Post) -> str:
    """Return the event's day and hours briefly, as in "Today, 10:00–13:00"."""
    start = timezone.localtime(post.starts_at)
    end = timezone.localtime(post.ends_at)
    day = day_in_words(start)
    if start.date() == timezone.localdate():
        day = gettext("Today")
    if start.date() == end.date():
        return f"{day}, {start:%H:%M}–{end:%H:%M}"
    return f"{day}, {start:%H:%M} – {day_in_words(end)}, {end:%H:%M}"


def _email_attendees_action(post: Post) -> Action:
    url = reverse("admin:news_post_write", args=[post.pk], query={"group": "attended"})
    return Action(gettext("Send slides to those who came"), url, "mail")


def _head_count_action(post: Post) -> Action:
    label = gettext("Enter the head count")
    if post.head_count:
        label = gettext("Change the head count")
    return Action(label, reverse("admin:news_post_head-count", args=[post.pk]), "users")


def _has_written_to_attendees(post: Post) -> bool:
    return mailings_to_respondents(post).filter(groups__contains=["attended"], sent_at__isnull=False).exists()


def _main_action(
    post: Post, counts: door.AttendanceCounts, invited: InvitationsSent, invite: Action | None
) -> Action | None:
    """Return the action for the header's filled button, or None.

    A draft's filled button is "Publish", and on the event's day it is "Add a walk-in".
    """
    if post.is_hidden or post.cancelled_at:
        return None
    if post.is_over and counts.present and not _has_written_to_attendees(post):
        return _email_attendees_action(post)
    if post.is_over and not counts.participants and not post.head_count:
        return _head_count_action(post)
    if invited.people or post.takes_attendance or post.free_places() == 0:
        return None
    return invite


def _next_actions(post: Post, counts: door.AttendanceCounts, invite: Action | None) -> list[Action]:
    """Return what the coordinator is likely to do next in the event's present state, the most pressing first."""
    form = reverse("admin:news_post_change", args=[post.pk])
    is_held = post.has_begun and not post.cancelled_at
    actions = []
    if post.is_online and not post.online_url and not (post.cancelled_at or post.is_over):
        hint = gettext("Those who have a place are emailed the link.")
        actions.append(Action(gettext("Add the link to join"), f"{form}#id_online_url", "video", hint))
    if invite and post.free_places() != 0:
        actions.append(invite)
    if post.is_ahead and counts.waiting:
        hint = gettext("They go to those who are waiting.")
        actions.append(Action(gettext("Add places"), f"{form}#id_places", "user-plus", hint))
    if post.is_ahead and post.address and counts.participants:
        url = reverse("admin:news_post_pdf", args=[post.pk])
        actions.append(Action(gettext("Print the sign-in sheet"), url, "printer"))
    if is_held and counts.participants and (counts.present or not post.is_over):
        actions.append(_email_attendees_action(post))
    if not post.is_ahead or counts.waiting:
        url = reverse("admin:news_post_copy", args=[post.pk])
        actions.append(Action(gettext("Copy to a new date"), url, "copy"))
    if is_held and post.is_over and counts.participants:
        url = reverse("admin:news_post_xlsx", args=[post.pk])
        actions.append(Action(gettext("Download the list"), url, "download", describe_retention_of_replies(post)))
    if not counts.present and not EnterHeadCount.obstacle(post):
        actions.append(_head_count_action(post))
    return actions
