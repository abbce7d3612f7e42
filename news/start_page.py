"""What the start page of the desk shows of posts: what waits, what appears when, and what a search finds."""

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

PAGE = "admin:news_post_change"


def found(words: str) -> QuerySet:
    return Post.objects.filter(search_title__contains=bare(Value(words)))


def registrations_found(words: str) -> QuerySet:
    rows = Registration.objects.alias(bare_name=bare("name"))
    return rows.filter(Q(bare_name__contains=bare(Value(words))) | Q(email__icontains=words))


def unticked() -> QuerySet:
    """Events that are over, with people on their list and nobody marked as present."""
    expected, present = Registration.objects.coming().exclude(name=""), Registration.objects.filter(attended=True)
    over = Post.objects.held().filter(ends_at__lte=timezone.now())
    return over.filter(pk__in=expected.values("post")).exclude(pk__in=present.values("post"))


def coming_events() -> QuerySet:
    """Each has a `label`, which reminds the coordinator of an online event's missing link."""
    lacks_link = Q(online_url="") & (Q(venue="") | Q(venue__iregex=ONLINE_VENUE))
    words = _("the link to join is missing")
    reminder = Case(When(lacks_link, then=Value(f" – {words}")), default=Value(""))
    return Post.objects.live().upcoming().annotate(label=Concat("title_lt", reminder, output_field=TextField()))


def answered() -> QuerySet:
    """Calls with answers and no outcome. One that was marked as seen comes back with each answer, and after its last
    day.
    """
    answers = CallAnswer.objects.filter(post=OuterRef("pk")).order_by("-changed_at")
    ended = Case(
        When(answer_by__lt=timezone.localdate(), then=Cast(F("answer_by") + timedelta(days=1), DateTimeField()))
    )
    calls = Post.objects.live().filter(Exists(answers.standing()), is_call=True, outcome="")
    return calls.annotate(moved_at=Greatest(Subquery(answers.values("changed_at")[:1]), ended))


WAITING = [
    Source(
        "calls-answered",
        _("Calls with answers"),
        lambda person: answered(),
        PAGE,
        label="title_lt",
        moment="moved_at",
        hint=_("Read the answers. In the end write what came of it, or mark it as seen if nothing did"),
    ),
    Source(
        "events-unticked",
        _("Events without attendance"),
        lambda person: unticked(),
        PAGE,
        label="title_lt",
        moment="ends_at",
        hint=_("Mark who was there: the yearly report counts them"),
    ),
    Source(
        "posts-without-english",
        _("News posts without English"),
        lambda person: Post.objects.published().filter(Q(title_en="") | Q(body_en="")),
        PAGE,
        label="title_lt",
        moment="published_at",
        hint=_("English pages show the Lithuanian text until there is one"),
    ),
    Source(
        "posts-misnamed",
        _("News posts with a member’s former name"),
        lambda person: Post.objects.misnamed(),
        PAGE,
        label="title_lt",
        moment="renamed_at",
        hint=_("The member has another name now: correct the post, or mark it as seen if the old name is right there"),
    ),
    Source(
        "posts-of-gone",
        _("Scheduled posts about organisations that are not active members"),
        lambda person: Post.objects.scheduled().exclude(member=None).exclude(member__status=Member.Status.ACTIVE),
        PAGE,
        label="title_lt",
        moment="updated_at",
        hint=_("Unpublish the post, or mark it as seen if it should appear"),
    ),
]
DATES = [
    Source("events", _("Event"), lambda person: coming_events(), PAGE, label="label", moment="starts_at"),
    Source(
        "calls",
        _("Last day of a call"),
        lambda person: Post.objects.live().open_calls(),
        PAGE,
        label="title_lt",
        moment="answer_by",
    ),
    Source(
        "posts-scheduled",
        _("Appears in the news"),
        lambda person: Post.objects.scheduled(),
        PAGE,
        label="title_lt",
        moment="published_at",
    ),
]
SEARCHED = [Source("posts", _("News posts"), found, PAGE, label="title_lt", moment="published_at")]
REGISTRATIONS = Source(
    "registrations",
    _("Registrations for events"),
    registrations_found,
    "admin:news_registration_change",
    label=Concat("name", Value(" – "), "post__title_lt", output_field=TextField()),
)
