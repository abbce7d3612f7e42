"""The emails about events: what each is called at the desk, and what its words may name."""

from typing import Any

from django.utils.translation import gettext_lazy as _

from cluster_portal.mail.kinds import GAVE_ADDRESS, SUBSCRIBED, Context, EmailKind, Placeholder
from cluster_portal.mail.models import Announcement
from members.mail_kinds import given
from news.mail_kinds import EXAMPLE, LINK, SUMMARY, page
from news.models import Registration

REGISTERED = _("You received this email because this address was used to register for the event.")
NEW_ENTRY = _("Open the attached file to update your calendar. If it then shows the event twice, delete the old entry.")


def people(context: Context) -> str:
    rows = [row for row in context["people"] if row.status != Registration.State.CANCELLED]
    return "\n".join(f"{row} – {row.get_status_display()}" for row in rows)


def moved_up(context: Context) -> str:
    return ", ".join(row.name for row in context["people"] if row in context["moved_up"])


def link_to_join(context: Context) -> str:
    """For those who have a place."""
    has_place = any(row.has_place for row in context["people"])
    return context["post"].online_url if has_place else ""


EVENT = (
    given("title", _("the event’s title"), _("Lean production for foremen"), "post.title"),
    given("when", _("its day and hours"), _("14 May 2027, 10:00–13:00"), "post.when"),
    given("where", _("its venue"), "Kaunas, Savanorių pr. 1", "post.where"),
    Placeholder(
        "post",
        _("link: the event’s page"),
        EXAMPLE,
        page,
        is_link=True,
    ),
)
OWN_PAGE = Placeholder("link", _("link: to register or cancel"), EXAMPLE, LINK, is_link=True, required=True)
TERMS = given("terms", _("who may register, how many and until when"), _("Register by 10 May 2027."), "post.terms")
OF_REGISTERED = (
    OWN_PAGE,
    Placeholder("people", _("who is registered by this address"), _("Ona Onaitė – place confirmed"), people),
    Placeholder("online", _("link: to join online, where there is one"), EXAMPLE, link_to_join, is_link=True),
)


def kind(name: str, title: Any, *placeholders: Placeholder, **fields: Any) -> EmailKind:
    return EmailKind(f"news/emails/{name}", title, (*EVENT, *placeholders), **{"reason": REGISTERED, **fields})


# Only the stranger's link is urgent: all that follows leaves in the order in which it happened.
KINDS = [
    kind(
        "invitation",
        _("Event: the invitation"),
        SUMMARY,
        TERMS,
        OWN_PAGE,
        reason=SUBSCRIBED,
        announcement=Announcement.NEWS,
    ),
    kind(
        "confirm_registration", _("Event: confirm the registration"), TERMS, OWN_PAGE, reason=GAVE_ADDRESS, urgent=True
    ),
    kind("registered", _("Event: the registration is confirmed"), *OF_REGISTERED),
    kind("waiting", _("Event: on the waiting list"), *OF_REGISTERED),
    kind(
        "moved_up",
        _("Event: a place has become free"),
        *OF_REGISTERED,
        Placeholder("names", _("the names of those given a place"), "Ona Onaitė", moved_up),
    ),
    kind(
        "registration_cancelled",
        _("Event: a registration is cancelled"),
        OWN_PAGE,
        given("name", _("whose registration it was"), "Ona Onaitė", "name"),
    ),
    kind(
        "place_withdrawn",
        _("Event: a registration is cancelled, because the person no longer represents a member"),
        given("names", _("whose registration it was"), "Ona Onaitė", "names"),
    ),
    kind("event_reminder", _("Event: the reminder on the day before"), *OF_REGISTERED),
    kind(
        "event_changed",
        _("Event: another time or venue"),
        *OF_REGISTERED,
        given("changes", _("what has changed"), _("The link to join online has changed."), "changes", required=True),
        Placeholder(
            "calendar",
            _("how to correct the calendar, where an entry is attached"),
            NEW_ENTRY,
            lambda context: NEW_ENTRY if context["has_entry"] else "",
        ),
    ),
    kind(
        "event_cancelled",
        _("Event: it is cancelled"),
        given("reason", _("what the coordinator wrote"), _("The speaker is ill."), "reason"),
    ),
    kind(
        "event_message",
        _("Event: the coordinator writes to the participants"),
        given("text", _("what the coordinator wrote"), _("Please bring a laptop."), "text", required=True),
    ),
]
