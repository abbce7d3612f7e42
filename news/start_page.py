"""What the start page of the desk shows of posts: what waits, what appears when, and what a search finds."""

from django.db.models import Q, QuerySet, TextField, Value
from django.db.models.functions import Concat
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.country.lt.search import bare
from cluster_portal.desk.rows import Source
from members.models import Member
from news.models import Post, Registration

PAGE = "admin:news_post_change"


def found(words: str) -> QuerySet:
    return Post.objects.filter(search_title__contains=bare(Value(words)))


def registrations_found(words: str) -> QuerySet:
    rows = Registration.objects.alias(bare_name=bare("name"))
    return rows.filter(Q(bare_name__contains=bare(Value(words))) | Q(email__icontains=words))


def scheduled() -> QuerySet:
    return Post.objects.filter(status=Post.Status.PUBLISHED, published_at__gt=timezone.now())


def unticked() -> QuerySet:
    """Events that are over, with people on their list and nobody marked as present."""
    expected, present = Registration.objects.coming().exclude(name=""), Registration.objects.filter(attended=True)
    over = Post.objects.held().filter(ends_at__lte=timezone.now())
    return over.filter(pk__in=expected.values("post")).exclude(pk__in=present.values("post"))


WAITING = [
    Source(
        "events-unticked", _("Events without attendance"), lambda person: unticked(), PAGE, label="title_lt",
        moment="ends_at", hint=_("Mark who was there: the yearly report counts them"),
    ),
    Source(
        "posts-without-english", _("News posts without English"),
        lambda person: Post.objects.published().filter(Q(title_en="") | Q(body_en="")), PAGE, label="title_lt",
        moment="published_at", hint=_("English pages show the Lithuanian text until there is one"),
    ),
    Source(
        "posts-misnamed", _("News posts with a member’s former name"), lambda person: Post.objects.misnamed(), PAGE,
        label="title_lt", moment="renamed_at",
        hint=_("The member has another name now: correct the post, or mark it as seen if the old name is right there"),
    ),
    Source(
        "posts-of-gone", _("Scheduled posts about organisations that are not active members"),
        lambda person: scheduled().exclude(member=None).exclude(member__status=Member.Status.ACTIVE), PAGE,
        label="title_lt", moment="updated_at", hint=_("Unpublish the post, or mark it as seen if it should appear"),
    ),
]  # fmt: skip
DATES = [
    Source("events", _("Event"), lambda person: Post.objects.published().upcoming(), PAGE, label="title_lt", moment="starts_at"),
    Source(
        "posts-scheduled", _("Appears in the news"),
        lambda person: scheduled(), PAGE,
        label="title_lt", moment="published_at",
    ),
]  # fmt: skip
SEARCHED = [Source("posts", _("News posts"), found, PAGE, label="title_lt", moment="published_at")]
REGISTRATIONS = Source(
    "registrations", _("Registrations for events"), registrations_found, "admin:news_registration_change",
    label=Concat("name", Value(" – "), "post__title_lt", output_field=TextField()),
)  # fmt: skip
