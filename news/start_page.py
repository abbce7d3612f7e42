"""What the news add to the desk's start page: things to do, coming dates, and records for its search."""

from datetime import timedelta

from django.db.models import Case, DateTimeField, Exists, F, OuterRef, Q, QuerySet, Subquery, TextField, Value, When
from django.db.models.functions import Cast, Concat, Greatest
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.country.lt.search import bare
from cluster_portal.desk.rows import Source
from members.models import Member
from news.models import CallAnswer, Post, Registration
from news.models.event import ONLINE_VENUE

POST_URL_NAME = "admin:news_post_change"


def search_posts(query: str) -> QuerySet:
    """Return the posts whose title or summary contains `query`, ignoring case and accents."""
    return Post.objects.filter(search_title__contains=bare(Value(query)))


def search_registrations(query: str) -> QuerySet:
    """Return the registrations whose name or email address contains `query`."""
    registrations = Registration.objects.alias(bare_name=bare("name"))
    return registrations.filter(Q(bare_name__contains=bare(Value(query))) | Q(email__icontains=query))


def events_without_attendance() -> QuerySet:
    """Return the past events that had registered participants, but where nobody is marked as present."""
    expected = Registration.objects.coming().exclude(name="")
    present = Registration.objects.filter(attended=True)
    past_events = Post.objects.held().filter(ends_at__lte=timezone.now())
    return past_events.filter(pk__in=expected.values("post")).exclude(pk__in=present.values("post"))


def coming_events() -> QuerySet:
    """Return the upcoming events, each with a `label`: its title, plus a reminder if its online link is missing."""
    lacks_link = Q(online_url="") & (Q(venue="") | Q(venue__iregex=ONLINE_VENUE))
    message = _("the link to join is missing")
    reminder = Case(When(lacks_link, then=Value(f" – {message}")), default=Value(""))
    return Post.objects.live().upcoming().annotate(label=Concat("title_lt", reminder, output_field=TextField()))


def calls_with_answers() -> QuerySet:
    """Return the published calls for partners that have answers but no recorded outcome.

    Each is annotated with `moved_at`, the time of its latest answer or its passed deadline, whichever is later. The
    admin's start page uses that to show a dismissed call again when something new has happened.
    """
    answers = CallAnswer.objects.filter(post=OuterRef("pk")).order_by("-changed_at")
    end_of_last_day = Cast(F("answer_by") + timedelta(days=1), DateTimeField())
    closed_at = Case(When(answer_by__lt=timezone.localdate(), then=end_of_last_day))
    calls = Post.objects.live().filter(Exists(answers.standing()), is_call=True, outcome="")
    return calls.annotate(moved_at=Greatest(Subquery(answers.values("changed_at")[:1]), closed_at))


def scheduled_about_inactive_members() -> QuerySet:
    """Return the scheduled posts about an organisation that is not an active member."""
    return Post.objects.scheduled().exclude(member=None).exclude(member__status=Member.Status.ACTIVE)


WAITING = [
    Source(
        name="calls-answered",
        title=_("Calls with answers"),
        records=lambda user: calls_with_answers(),
        page=POST_URL_NAME,
        label="title_lt",
        moment="moved_at",
        hint=_("Read the answers. In the end write what came of it, or mark it as seen if nothing did"),
    ),
    Source(
        name="events-unticked",
        title=_("Events without attendance"),
        records=lambda user: events_without_attendance(),
        page=POST_URL_NAME,
        label="title_lt",
        moment="ends_at",
        hint=_("Mark who was there: the yearly report counts them"),
    ),
    Source(
        name="posts-without-english",
        title=_("News posts without English"),
        records=lambda user: Post.objects.published().filter(Q(title_en="") | Q(body_en="")),
        page=POST_URL_NAME,
        label="title_lt",
        moment="published_at",
        hint=_("English pages show the Lithuanian text until there is one"),
    ),
    Source(
        name="posts-misnamed",
        title=_("News posts with a member’s former name"),
        records=lambda user: Post.objects.misnamed(),
        page=POST_URL_NAME,
        label="title_lt",
        moment="renamed_at",
        hint=_("The member has another name now: correct the post, or mark it as seen if the old name is right there"),
    ),
    Source(
        name="posts-of-gone",
        title=_("Scheduled posts about organisations that are not active members"),
        records=lambda user: scheduled_about_inactive_members(),
        page=POST_URL_NAME,
        label="title_lt",
        moment="updated_at",
        hint=_("Unpublish the post, or mark it as seen if it should appear"),
    ),
]
DATES = [
    Source(
        name="events",
        title=_("Event"),
        records=lambda user: coming_events(),
        page=POST_URL_NAME,
        label="label",
        moment="starts_at",
    ),
    Source(
        name="calls",
        title=_("Last day of a call"),
        records=lambda user: Post.objects.live().open_calls(),
        page=POST_URL_NAME,
        label="title_lt",
        moment="answer_by",
    ),
    Source(
        name="posts-scheduled",
        title=_("Appears in the news"),
        records=lambda user: Post.objects.scheduled(),
        page=POST_URL_NAME,
        label="title_lt",
        moment="published_at",
    ),
]
SEARCHED = [
    Source(
        name="posts",
        title=_("News posts"),
        records=search_posts,
        page=POST_URL_NAME,
        label="title_lt",
        moment="published_at",
    )
]
REGISTRATIONS = Source(
    name="registrations",
    title=_("Registrations for events"),
    records=search_registrations,
    page="admin:news_registration_change",
    label=Concat("name", Value(" – "), "post__title_lt", output_field=TextField()),
)
