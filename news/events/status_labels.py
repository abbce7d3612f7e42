"""What lists say about an event: its state, and whether the reader is registered, is waiting or can register.

The state is the same for everybody. Cached pages may show it, because they are discarded when a registration changes
and when an event closes, starts or ends. The other labels are personal, so an anonymous visitor gets none.
"""

from collections.abc import Iterable
from dataclasses import dataclass, field

from django.contrib.auth.models import AnonymousUser
from django.db.models import Q
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.safestring import SafeString
from django.utils.text import get_text_list
from django.utils.translation import gettext, ngettext, pgettext

from cluster_portal.page_cache.parts import cached_part
from members.models import Member, User
from members.people.represented import members_of_address
from members.permissions import may_read_for_members
from news.events.namesakes import is_same_name
from news.events.outsiders import lost_member_access_filter
from news.models import Post, Registration
from news.respondents import Respondent

# The members' start page shows this many events, and any later ones for which the reader has a registration.
COMING_SHOWN = 4
# A label names this many people. More of them would not fit a phone, so they are counted.
NAMED_MAX = 2


@dataclass(frozen=True)
class StatusLabel:
    """A state of an event or of a registration. The fields are the arguments of the template tag `status`."""

    word: str
    tone: str
    shape: str


@dataclass
class LabelledEvent:
    """An event with its labels. `invitation` is the text of the link to the registration form, or "" for no link."""

    post: Post
    labels: list[StatusLabel] = field(default_factory=list)
    invitation: str = ""
    has_registration: bool = False
    heading: str = ""  # The HTML of its date, title and place. Only `labelled_coming_events` sets it.


def event_state_label(post: Post) -> StatusLabel:
    """Return where the event stands: open for registration, full, closed, under way, over or cancelled."""
    if post.cancelled_at:
        return StatusLabel(pgettext("event", "Cancelled"), "late", "x")
    if post.is_over:
        return StatusLabel(pgettext("event", "Over"), "neutral", "check")
    if post.has_begun:
        return StatusLabel(pgettext("event", "Under way"), "good", "play")
    if not post.is_open:
        return StatusLabel(pgettext("event", "Registration closed"), "neutral", "lock")
    if post.free_places() == 0:
        return StatusLabel(pgettext("event", "Full"), "neutral", "users")
    return StatusLabel(pgettext("event", "Registration open"), "good", "circle")


def free_places_or_state_label(post: Post) -> StatusLabel:
    """Return the number of free places while people can register for them, or else the event's state."""
    free = post.free_places()
    if not post.is_open or not free:
        return event_state_label(post)
    word = ngettext("%(count)d place left", "%(count)d places left", free) % {"count": free}
    return StatusLabel(word, "good", "circle")


def labelled_coming_events(user: User) -> list[LabelledEvent]:
    """Return the next events that the user may read, soonest first, with their labels.

    An event that is under way or was cancelled is included only if the user has registered somebody for it. Later
    events for which the user is registered or waiting follow the first few.
    """
    headings = _unfinished_event_headings(is_for_member=may_read_for_members(user))
    posts = list(headings)
    theirs = _event_pks_registered_by(user, [post for post in posts if not post.is_ahead])
    events = label_events_for_user([post for post in posts if post.is_ahead or post.pk in theirs], user)
    for event in events:
        event.heading = headings[event.post]
    return events[:COMING_SHOWN] + [event for event in events[COMING_SHOWN:] if event.has_registration]


@cached_part
def _unfinished_event_headings(*, is_for_member: bool) -> dict[Post, SafeString]:
    """Map each event that has not ended to the HTML of its date, title and place.

    The soonest event comes first. Cancelled events are included, so that those who registered see the cancellation.
    """
    events = Post.objects.for_reader(is_for_member=is_for_member).agenda().filter(ends_at__gt=timezone.now())
    posts = events.with_places_taken()
    return {post: render_to_string("news/events/row_heading.html", {"post": post}) for post in posts}


def _event_pks_registered_by(user: User, posts: list[Post]) -> set[int]:
    """Return the primary keys of those of the events for which the user has registered somebody."""
    if not posts:
        return set()
    rows = Registration.objects.listed().filter(email=user.email.lower(), post__in=posts)
    return set(rows.values_list("post", flat=True))


def label_events_for_user(posts: Iterable[Post], user: User | AnonymousUser) -> list[LabelledEvent]:
    """Return these events with their labels for the user. Load them `with_places_taken`, to save a query for each.

    Events that are over or were cancelled get no labels, because nobody goes to them.
    """
    events = [LabelledEvent(post) for post in posts]
    current = [event for event in events if not event.post.is_over and not event.post.cancelled_at]
    if not current or not user.is_authenticated:
        return events

    person = Respondent(user.email.lower())
    members = members_of_address(user.email).active
    rows = _own_and_colleague_registrations(person.email, members, [event.post for event in current])
    own_name = person.name_on_page(user)
    # A colleague or the coordinator may have registered the person. The event's own page shows those rows too.
    own_rows = [row for row in rows if row.email == person.email or is_same_name(own_name, row.name)]
    for event in current:
        post = event.post
        if registrations := [row for row in own_rows if row.post_id == post.pk]:
            event.has_registration = True
            event.labels = _registered_and_waiting_labels(registrations, own_name)
        elif not post.is_open:
            event.labels = [event_state_label(post)]
        elif post.free_places() == 0:
            event.labels = [event_state_label(post)]
            event.invitation = pgettext("short label", "Join waiting list")
        else:
            event.invitation = pgettext("event", "Register")
        if not members and not post.admits_guests:
            event.invitation = ""
    return events


def _own_and_colleague_registrations(email: str, members: list[Member], posts: list[Post]) -> list[Registration]:
    """Return the registrations for these events that a person made, or that are from one of the person's members."""
    rows = Registration.objects.listed().filter(Q(email=email) | Q(member__in=members), post__in=posts)
    if not members:
        rows = rows.exclude(lost_member_access_filter(), member__isnull=False, post__admits_guests=False)
    return list(rows)


def _registered_and_waiting_labels(rows: list[Registration], own_name: str) -> list[StatusLabel]:
    """Return one label for the people who have a place and one for those who wait, if there are any."""
    labels = []
    if with_place := [row for row in rows if row.has_place]:
        word = _describe_who_is_registered(
            with_place, own_name, gettext("You are registered"), gettext("Registered: %(people)s")
        )
        labels.append(StatusLabel(word, "good", "check"))
    if waiting := [row for row in rows if not row.has_place]:
        word = _describe_who_is_registered(
            waiting, own_name, gettext("You are on the waiting list"), gettext("On the waiting list: %(people)s")
        )
        labels.append(StatusLabel(word, "neutral", "hourglass"))
    return labels


def _describe_who_is_registered(rows: list[Registration], own_name: str, if_alone: str, otherwise: str) -> str:
    """Return `if_alone` if the only registration is the reader's own.

    Else return `otherwise` with the people filled in, such as "you and Tomas Beržinis" or "4 people".
    """
    names = [str(row) for row in rows if not is_same_name(own_name, row.name)]
    if not names:
        return if_alone
    if len(rows) > NAMED_MAX:
        counted = ngettext("%(count)d person", "%(count)d people", len(rows)) % {"count": len(rows)}
        return otherwise % {"people": counted}
    if len(names) < len(rows):
        names.insert(0, pgettext("registered person", "you"))
    return otherwise % {"people": get_text_list(names, gettext("and"))}
