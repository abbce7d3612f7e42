"""Posts in Lithuanian and English, and the pictures in their texts."""

from datetime import datetime
from typing import Any

import pghistory
from django.apps import apps
from django.conf import settings
from django.contrib.auth.models import AnonymousUser
from django.contrib.postgres.indexes import GinIndex
from django.contrib.postgres.search import SearchVectorField
from django.db import models
from django.db.models import Case, Count, Exists, F, Func, OuterRef, Subquery, TextField, Value, When
from django.db.models.functions import Coalesce, Concat, Greatest, Replace, StrIndex
from django.urls import reverse
from django.utils import timezone
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import CurrentTime
from cluster_portal.base.dates import day_or_moment_to_come
from cluster_portal.base.slugs import PageSlugField, free_slug
from cluster_portal.base.text import rendering
from cluster_portal.base.text.bilingual import Bilingual
from cluster_portal.base.text.cleaning import LineField, LongTextField, bare_words
from cluster_portal.base.uploads.files import RowFileField
from cluster_portal.country.lt.search import SearchQuerySet
from cluster_portal.desk.permissions import DeskArea, works_on
from members.models import Member, User
from members.people.represented import represented_by
from members.permissions import may_read_for_members
from news import text
from news.kinds import PostKind, flag_fields, kind_of, registered_kinds
from news.models.call import CallDetails
from news.models.document import Document
from news.models.event import EventDetails
from news.models.page import PageDetails
from news.models.registration import Registration

TEXTS = [f"{part}_{language}" for part in ("title", "summary", "body") for language in ("lt", "en")]
POSTS_ON_MEMBER_PAGE = 5


def _published_revisions() -> models.QuerySet:
    """Return the history rows of posts that were not drafts at the time, whose slugs may be in shared links."""
    return apps.get_model("news.PostEvent").objects.exclude(status=Post.Status.DRAFT)


class PostQuerySet(SearchQuerySet):
    corrections = "post_words"
    title_field = "search_title"

    def published(self) -> "PostQuerySet":
        """Return the posts that anybody may read: published, not members-only, and not scheduled for later."""
        return self.filter(status=Post.Status.PUBLISHED, published_at__lte=timezone.now())

    def live(self) -> "PostQuerySet":
        """Return the published posts whose publication time has come, including members-only posts.

        Do not show the result to anonymous visitors.
        """
        return self.exclude(status=Post.Status.DRAFT).filter(published_at__lte=CurrentTime())

    def visible_to(self, user: User | AnonymousUser) -> "PostQuerySet":
        """Return the posts that the user may read.

        Everybody may read the public posts. The coordinator's staff and the people of active members may also read
        members-only posts.
        """
        return self.for_reader(is_for_member=may_read_for_members(user))

    def for_reader(self, *, is_for_member: bool) -> "PostQuerySet":
        """Return `visible_to` for a cached part, which takes the user's `may_read_for_members` instead of the user."""
        if is_for_member:
            return self.live()
        return self.published()

    def with_files_for(self, user: User | AnonymousUser) -> "PostQuerySet":
        """Return the posts whose pictures and files the user may open.

        These are the posts that the user may read, or all posts, even drafts, for staff who manage the news.
        """
        return self.all() if works_on(user, DeskArea.NEWS) else self.visible_to(user)

    def in_news(self) -> "PostQuerySet":
        """Exclude the kinds of post that stay out of news lists, the feed and emails (`is_news = False`)."""
        return self.filter(**{kind.flag: False for kind in registered_kinds() if not kind.is_news})

    def for_tiles(self) -> "PostQuerySet":
        """Load the posts with their members and places taken, so that `news/tile.html` needs no further query."""
        return self.select_related("member").with_places_taken()

    def with_places_taken(self) -> "PostQuerySet":
        """Count each event's confirmed registrations in the same query, so that `free_places` needs none."""
        used = Registration.objects.coming().filter(post=OuterRef("pk")).values("post").annotate(count=Count("pk"))
        return self.annotate(places_taken=Coalesce(Subquery(used.values("count")), 0))

    def formerly_at(self, slug: str) -> "PostQuerySet":
        """Return the posts that were once published under this slug and now have a different one.

        The post that had the slug most recently comes first.
        """
        revisions = _published_revisions().filter(slug=slug)
        latest_revision = revisions.filter(pgh_obj=OuterRef("pk")).order_by("-pgh_id").values("pgh_id")[:1]
        renamed = self.filter(pk__in=revisions.values("pgh_obj")).exclude(slug=slug)
        return renamed.order_by(Subquery(latest_revision).desc())

    def newest_about(self, member: Member, is_for_member: bool = False) -> "PostQuerySet":
        """Return the newest posts from or about the member, with only the fields that the member's page shows.

        Members-only posts are included only if the page `is_for_member`.
        """
        fields = (
            "slug",
            "title_lt",
            "title_en",
            "published_at",
            "members_only",
            "answer_by",
            "is_from_member",
            "is_closed_early",
            "starts_at",
            "cancelled_at",
        )
        posts = self.for_reader(is_for_member=is_for_member)
        return posts.in_news().filter(member=member).only(*fields, *flag_fields())[:POSTS_ON_MEMBER_PAGE]

    def open_calls(self) -> "PostQuerySet":
        """Return the calls that still take answers, ordered by their last day."""
        calls = self.filter(is_call=True, is_closed_early=False, answer_by__gte=timezone.localdate())
        return calls.order_by("answer_by", "pk")

    def closed_calls(self) -> "PostQuerySet":
        """Return the calls that take no more answers, the one with the latest last day first."""
        is_closed = models.Q(is_closed_early=True) | models.Q(answer_by__lt=timezone.localdate())
        return self.filter(is_closed, is_call=True).order_by("-answer_by", "-pk")

    def events_and_calls(self) -> "PostQuerySet":
        """Return the posts that are events or calls for partners."""
        return self.filter(models.Q(is_event=True) | models.Q(is_call=True))

    def pages(self) -> "PostQuerySet":
        """Return the pages of the website, in the order of their links."""
        return self.filter(is_page=True).order_by(F("position").asc(nulls_last=True), "pk")

    def joint_projects(self) -> "PostQuerySet":
        """Return the published calls for partners whose recorded outcome is a joint project."""
        return self.live().filter(is_call=True, is_joint_project=True).exclude(outcome="")

    def hidden(self) -> "PostQuerySet":
        """Return the drafts and the posts whose publication time is still in the future."""
        return self.filter(models.Q(status=Post.Status.DRAFT) | models.Q(published_at__gt=timezone.now()))

    def scheduled(self) -> "PostQuerySet":
        """Return the posts that are set to be published at a future time. Drafts are left out."""
        return self.hidden().exclude(status=Post.Status.DRAFT)

    def agenda(self) -> "PostQuerySet":
        """Return all events: first those that have not ended, soonest first, then past ones, latest first."""
        to_come = Case(When(ends_at__gt=timezone.now(), then="starts_at"))
        return self.filter(is_event=True).order_by(to_come.asc(nulls_last=True), "-starts_at", "-pk")

    def upcoming(self) -> "PostQuerySet":
        """Return the events that have neither ended nor been cancelled, soonest first."""
        return self.filter(is_event=True, cancelled_at=None, ends_at__gt=timezone.now()).order_by("starts_at", "pk")

    def held(self) -> "PostQuerySet":
        """Return the published events that have started and were not cancelled."""
        return self.live().filter(is_event=True, cancelled_at=None, starts_at__lte=timezone.now())

    def misnamed(self) -> "PostQuerySet":
        """Return the posts whose text still uses an outdated name for the member that they are about.

        That is a former name, or the name of a member merged into it. Each post is annotated with `renamed_at`, the
        time of the renaming or the merge.
        """
        all_texts = Concat(*TEXTS, output_field=TextField())
        without_escapes = Replace(all_texts, Value("\\"))
        # The current name is removed before the search, because it may contain a former name.
        other_words = Func(without_escapes, F("member__name"), Value(" "), function="REPLACE", output_field=TextField())
        position_of_name = StrIndex(OuterRef("other_words"), "name")

        member_history = apps.get_model("members.MemberEvent")
        revisions = member_history.objects.filter(pgh_obj=OuterRef("member")).order_by("pgh_id")
        former_names = revisions.exclude(name=OuterRef("member__name"))
        former_names_in_text = former_names.annotate(place=position_of_name).filter(place__gt=0)
        renamed_at = revisions.filter(name=OuterRef("member__name")).values("pgh_created_at")[:1]

        merged = Member.objects.filter(merged_into=OuterRef("member")).order_by("-updated_at")
        merged_names_in_text = merged.annotate(place=position_of_name).filter(place__gt=0)
        merged_at = merged.values("updated_at")[:1]

        return (
            self.alias(other_words=other_words)
            .filter(Exists(former_names_in_text) | Exists(merged_names_in_text))
            .annotate(renamed_at=Greatest(Subquery(renamed_at), Subquery(merged_at)))
        )


@pghistory.track(
    pghistory.InsertEvent(),
    pghistory.UpdateEvent(),
    pghistory.DeleteEvent(),
    exclude=[
        "search_vector",
        "search_title",
        "to_members_by",
        "author",
        "waiting_list_of",
        "mailed_at",
        "sequence",
        "created_at",
        "updated_at",
    ],
    obj_field=pghistory.ObjForeignKey(related_name="events"),
)
class Post(EventDetails, CallDetails, PageDetails):
    """A post of any kind: news, an event, a call for partners or a page.

    The texts are stored as Markdown and sanitised when they are rendered. `kind` supplies the behaviour that differs
    between the kinds.
    """

    class Status(models.TextChoices):
        DRAFT = "draft", _("draft")
        PUBLISHED = "published", _("published")
        # `save()` sets this status on a published post that is `members_only`. A filter on PUBLISHED can therefore
        # never leak such a post, not even in version 1.0.0 after a rollback.
        FOR_MEMBERS = "members", _("published for members")

    slug = PageSlugField(_("address"), max_length=120, unique=True)
    title_lt = LineField(_("title (Lithuanian)"), max_length=200)
    title_en = LineField(_("title (English)"), max_length=200, blank=True)
    summary_lt = LineField(_("summary (Lithuanian)"), max_length=300, blank=True)
    summary_en = LineField(_("summary (English)"), max_length=300, blank=True)
    body_lt = text.BodyField(_("text (Lithuanian)"), max_length=text.LENGTH_MAX)
    body_en = text.BodyField(_("text (English)"), max_length=text.LENGTH_MAX, blank=True)
    corrections_lt = LongTextField(_("corrections (Lithuanian)"), max_length=2000, blank=True)
    corrections_en = LongTextField(_("corrections (English)"), max_length=2000, blank=True)
    status = models.CharField(_("status"), max_length=10, choices=Status, default=Status.DRAFT)
    members_only = models.BooleanField(_("for members only"), default=False, db_default=False)
    published_at = models.DateTimeField(_("published at"), default=timezone.now, validators=[day_or_moment_to_come])
    is_mailed = models.BooleanField(_("emailed when it appears"), default=True, db_default=True)
    mailed_at = models.DateTimeField(_("emailed to subscribers"), null=True, blank=True, editable=False)
    # The user in whose name the post will be emailed to all members. It is cleared once the emails are queued.
    to_members_by = models.ForeignKey(User, models.SET_NULL, null=True, editable=False, related_name="+")
    member = models.ForeignKey(
        Member, models.SET_NULL, null=True, blank=True, related_name="posts", verbose_name=_("about the member")
    )
    # Whether `member` proposed the post. Its page then names the member as the source, even after `author` is erased.
    is_from_member = models.BooleanField(_("proposed by the member"), default=False, db_default=False, editable=False)
    # The person who proposed the post. The history leaves it out, so that it can be erased. See `acting_author`.
    author = models.ForeignKey(User, models.SET_NULL, null=True, editable=False, related_name="+")
    created_at = models.DateTimeField(_("created"), auto_now_add=True)
    updated_at = models.DateTimeField(_("changed"), auto_now=True)
    # The full-text index of the titles (weight A), the summaries (B) and the texts (D).
    search_vector = models.GeneratedField(
        expression=Func(*map(F, TEXTS), function="post_search_vector", output_field=SearchVectorField()),
        output_field=SearchVectorField(),
        db_persist=True,
    )
    # The titles and summaries, normalised for comparison. The Lithuanian title comes first.
    search_title = models.GeneratedField(
        expression=Func(
            Func(*map(F, TEXTS[:4]), function="f_join", output_field=TextField()),
            function="bare",
            output_field=TextField(),
        ),
        output_field=TextField(),
        db_persist=True,
    )

    objects = PostQuerySet.as_manager()
    title = Bilingual()
    summary = Bilingual()
    body = Bilingual()
    corrections = Bilingual()
    # pghistory adds this manager of the post's history rows. They have nothing to do with the event kind.
    events: models.Manager
    # Only `with_places_taken` fills this in.
    places_taken: int | None = None

    class Meta:
        verbose_name = _("post")
        verbose_name_plural = _("news posts")
        ordering = ["-published_at", "-pk"]
        indexes = [
            models.Index(
                fields=["-published_at", "-id"], condition=models.Q(status="published"), name="post_published"
            ),
            GinIndex(fields=["search_vector"], name="post_search"),
            *EventDetails.Meta.indexes,
            *CallDetails.Meta.indexes,
        ]
        constraints = [
            models.CheckConstraint(
                condition=models.Q(status="draft")
                | models.Q(status="published", members_only=False)
                | models.Q(status="members", members_only=True),
                name="post_status_known",
            ),
            *EventDetails.Meta.constraints,
            *CallDetails.Meta.constraints,
            *PageDetails.Meta.constraints,
        ]
        triggers = [*CallDetails.Meta.triggers, *PageDetails.Meta.triggers]

    def __str__(self) -> str:
        """Return the title in the current language."""
        return self.title

    def save(self, *args: Any, **kwargs: Any) -> None:
        """Save the post, and date a new outcome.

        Unless the post is a draft, its status becomes FOR_MEMBERS if it is members-only, or else PUBLISHED.
        """
        self.date_outcome()
        if self.status in (self.Status.PUBLISHED, self.Status.FOR_MEMBERS):
            self.status = self.Status.FOR_MEMBERS if self.members_only else self.Status.PUBLISHED
        super().save(*args, **kwargs)

    def get_absolute_url(self) -> str:
        """Return the URL of the post's page, which depends on the kind of post."""
        return reverse(self.kind.url_name, args=[self.slug])

    @property
    def kind(self) -> PostKind:
        """Return the object that supplies the post's behaviour as plain news, an event, a call or a page."""
        return kind_of(self)

    @property
    def url_by_log_in(self) -> str:
        """Return the URL of the log-in page that redirects to the post. A logged-in user passes straight through."""
        return f"{reverse('account_login')}?next={self.get_absolute_url()}"

    @property
    def url_for_readers(self) -> str:
        """Return the URL for links from outside the portal, such as emails.

        A members-only post answers 404 to an anonymous visitor, so its links go through the log-in page.
        """
        return self.url_by_log_in if self.members_only else self.get_absolute_url()

    def emailed_link(self) -> str:
        """Return the post's absolute URL for emails. For a members-only post it leads through the log-in page."""
        return settings.SITE_URL + self.url_for_readers

    @property
    def topic(self) -> str:
        """Return the label that groups the post's emails in the outbox, such as "post:12".

        It is also their deduplication key, so that nobody is emailed the post twice.
        """
        return f"post:{self.pk}"

    @property
    def html(self) -> SafeString:
        """Return the text in the current language as sanitised HTML."""
        return mark_safe(text.as_html(self.body))

    @property
    def page_html(self) -> SafeString:
        """Return the post's text as HTML for its own page, with responsive pictures and scrollable tables."""
        return mark_safe(text.for_page(self.kind.text_html()))

    @property
    def first_picture(self) -> text.ShownPicture | None:
        """Return the first uploaded picture of the text in the current language, or else of the Lithuanian text."""
        return text.first_picture(self.body) or text.first_picture(self.body_lt)

    @property
    def beginning(self) -> str:
        """Return the first words of the text as plain text, for use as a description."""
        return rendering.beginning(self.html)

    @property
    def lead(self) -> str:
        """Return the summary to show above the text, or an empty string if the text already contains the summary.

        For example, the text of a post about a new member repeats its summary.
        """
        words = " ".join(bare_words(self.summary))
        return "" if words in " ".join(bare_words(self.body)) else self.summary

    @property
    def is_hidden(self) -> bool:
        """Return whether the post is visible only at the desk, because it is a draft or is scheduled."""
        return self.status == self.Status.DRAFT or self.published_at > timezone.now()

    @property
    def is_scheduled(self) -> bool:
        """Return whether the post is set to be published at a future time. A draft is not."""
        return self.status != self.Status.DRAFT and self.published_at > timezone.now()

    @property
    def listed_at(self) -> datetime:
        """Return the date that lists show beside the title: an event's start, or else the publication time."""
        return self.kind.listed_at()

    @property
    def untranslated(self) -> list[str]:
        """Return the labels of the parts (title, summary, text) that exist in Lithuanian but not in English."""
        labels = {"title": _("title"), "summary": _("summary"), "body": _("text")}
        return [
            str(label)
            for name, label in labels.items()
            if getattr(self, f"{name}_lt") and not getattr(self, f"{name}_en")
        ]

    def is_only_in_english(self, name: str) -> bool:
        """Return whether a part, such as "title", is that of an English proposal, and has not been translated."""
        english = getattr(self, f"{name}_en")
        return bool(english) and english == getattr(self, f"{name}_lt") and self.is_from_member

    @property
    def state(self) -> str:
        """Return the status for display. A published post whose time is still in the future reads "scheduled"."""
        if self.is_scheduled:
            return str(_("scheduled"))
        return self.get_status_display()

    def acting_author(self) -> User | None:
        """Return the person who proposed the post, or None unless they still have access on behalf of its member."""
        if self.author is None or self.member_id is None or not self.author.is_active:
            return None
        if not represented_by(self.author.email).filter(pk=self.member_id).exists():
            return None
        return self.author

    @property
    def source(self) -> Member | None:
        """Return the member that proposed the post, or None for a post of the coordinator."""
        if not self.is_from_member:
            return None
        return self.member

    def matching_members(self) -> models.QuerySet[Member]:
        """Return the active members that offer something that the call seeks, except the one that proposed it."""
        members = super().matching_members()
        if self.source:
            members = members.exclude(pk=self.source.pk)
        return members

    @property
    def who_reads(self) -> str:
        """Return the sentences that tell a member who will see its answer to the call."""
        return self.readers_in_words(has_author=self.acting_author() is not None)

    def readers_in_words(self, *, has_author: bool) -> str:
        """Return `who_reads` for a caller that has already looked up whether the call has an acting author."""
        if not has_author:
            if self.shares_answers:
                return gettext("The coordinator and the other members will see your answer.")
            return gettext("Only the coordinator and your organisation’s representatives will see your answer.")
        to_author = gettext(
            "Your answer, name and email address will go to the member that is looking for a partner: %(member)s"
        )
        to_others = gettext("The coordinator and your organisation’s representatives will see the answer too.")
        if self.shares_answers:
            to_others = gettext("The coordinator and the other members will see the answer too.")
        # A name such as "Alfa Inc." brings its own full stop.
        return (to_author % {"member": self.member}).removesuffix(".") + ". " + to_others

    def files(self) -> list[Document]:
        """Return the attached files. An unsaved post, as in a preview, has none."""
        if not self.pk:
            return []
        return list(self.documents.all())

    def free_places(self) -> int | None:
        """Return the number of free places at the event, or None if there is no limit."""
        if not self.places or not self.pk:
            return self.places
        used = self.places_taken
        if used is None:
            used = self.registrations.coming().count()
        return max(self.places - used, 0)

    def raise_sequence(self) -> None:
        """Increase the version number of the post's calendar entry. The caller must hold the post's row lock."""
        self.sequence += 1
        Post.objects.filter(pk=self.pk).update(sequence=self.sequence)

    @staticmethod
    def free_slug(title: str) -> str:
        """Return a slug for `title` that no existing post has, or has ever been published under."""
        former = _published_revisions().filter(pgh_obj__in=Post.objects.all()).values_list("slug", flat=True)
        used = {*Post.objects.values_list("slug", flat=True), *former}
        return free_slug(Post, title, "naujiena", used)


class Picture(models.Model):
    """An uploaded picture that the texts of posts refer to by its file name.

    Each text carries its own alternative text for the picture.
    """

    file = RowFileField(_("picture"), upload_to="news/", unique=True)
    small = RowFileField(upload_to="news/", blank=True)
    alt_lt = LineField(_("what the picture shows (Lithuanian)"), max_length=200)
    alt_en = LineField(_("what the picture shows (English)"), max_length=200, blank=True)
    created_at = models.DateTimeField(_("created"), auto_now_add=True)

    class Meta:
        verbose_name = _("picture")
        verbose_name_plural = _("pictures")
        ordering = ["-created_at", "-pk"]

    def __str__(self) -> str:
        """Return the picture's Lithuanian description."""
        return self.alt_lt

    @property
    def name(self) -> str:
        """Return the name of the file, by which texts refer to the picture."""
        return str(self.file.name)
