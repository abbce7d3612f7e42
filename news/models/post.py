"""News posts in both languages."""

from datetime import datetime
from typing import Any

import pghistory
from django.apps import apps
from django.conf import settings
from django.contrib.auth.models import AnonymousUser
from django.contrib.postgres.indexes import GinIndex
from django.contrib.postgres.search import SearchVectorField
from django.db import models
from django.db.models import Case, Exists, F, Func, OuterRef, Subquery, TextField, Value, When
from django.db.models.functions import Concat, Greatest, Replace, StrIndex
from django.urls import reverse
from django.utils import timezone
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import day_or_moment_to_come
from cluster_portal.base.slugs import PageSlugField, free_slug
from cluster_portal.base.text import rendering
from cluster_portal.base.text.bilingual import Bilingual
from cluster_portal.base.text.cleaning import LineField, LongTextField, bare_words
from cluster_portal.base.uploads.files import RowFileField
from cluster_portal.country.lt.search import SearchQuerySet
from cluster_portal.desk.permissions import DeskArea, is_coordinator, works_on
from members.models import Member, User
from members.people.represented import represented_by
from news import text
from news.models.call import CallDetails
from news.models.event import EventDetails

TEXTS = [f"{part}_{language}" for part in ("title", "summary", "body") for language in ("lt", "en")]


def _published_editions() -> models.QuerySet:
    """The rows of the posts' history in which a post was no draft, so that links to it may have gone out."""
    return apps.get_model("news.PostEvent").objects.exclude(status=Post.Status.DRAFT)


class PostQuerySet(SearchQuerySet):
    corrections = "post_words"
    title_field = "search_title"

    def published(self) -> "PostQuerySet":
        """Posts that the public sees now: published, and their time has come."""
        return self.filter(status=Post.Status.PUBLISHED, published_at__lte=timezone.now())

    def live(self) -> "PostQuerySet":
        """Posts that have appeared, those for members only as well: never for a visitor."""
        return self.exclude(status=Post.Status.DRAFT).filter(published_at__lte=timezone.now())

    def visible_to(self, user: User | AnonymousUser) -> "PostQuerySet":
        """The public ones; to the people of active members and the coordinator's staff all that have appeared."""
        if not user.is_authenticated:
            return self.published()
        if is_coordinator(user):
            return self.live()
        return self.live().filter(models.Q(members_only=False) | Exists(represented_by(user.email)))

    def with_files_for(self, user: User | AnonymousUser) -> "PostQuerySet":
        """Those whose pictures and files the person may have: whoever writes posts needs those of drafts too."""
        return self.all() if works_on(user, DeskArea.NEWS) else self.visible_to(user)

    def formerly_at(self, slug: str) -> "PostQuerySet":
        """The posts that were once published under this slug and have another now. The latest holder comes first."""
        held = _published_editions().filter(slug=slug)
        last_held = held.filter(pgh_obj=OuterRef("pk")).order_by("-pgh_id").values("pgh_id")[:1]
        return self.filter(pk__in=held.values("pgh_obj")).exclude(slug=slug).order_by(Subquery(last_held).desc())

    def newest_about(self, member: Member) -> "PostQuerySet":
        shown = (
            "slug",
            "title_lt",
            "title_en",
            "published_at",
            "members_only",
            "is_call",
            "answer_by",
            "is_closed_early",
            "is_event",
            "starts_at",
            "cancelled_at",
        )
        return self.published().filter(member=member).only(*shown)[:5]

    def open_calls(self) -> "PostQuerySet":
        """The one that closes first comes first."""
        calls = self.filter(is_call=True, is_closed_early=False, answer_by__gte=timezone.localdate())
        return calls.order_by("answer_by", "pk")

    def closed_calls(self) -> "PostQuerySet":
        """The latest first."""
        is_closed = models.Q(is_closed_early=True) | models.Q(answer_by__lt=timezone.localdate())
        return self.filter(is_closed, is_call=True).order_by("-answer_by", "-pk")

    def events_and_calls(self) -> "PostQuerySet":
        return self.filter(models.Q(is_event=True) | models.Q(is_call=True))

    def joint_projects(self) -> "PostQuerySet":
        """The calls of which something came."""
        return self.live().filter(is_call=True).exclude(outcome="")

    def hidden(self) -> "PostQuerySet":
        """Drafts, and posts whose time has not come."""
        return self.filter(models.Q(status=Post.Status.DRAFT) | models.Q(published_at__gt=timezone.now()))

    def scheduled(self) -> "PostQuerySet":
        return self.hidden().exclude(status=Post.Status.DRAFT)

    def agenda(self) -> "PostQuerySet":
        """The events: those that are not over, the nearest first; then the others, the latest first."""
        to_come = Case(When(ends_at__gt=timezone.now(), then="starts_at"))
        return self.filter(is_event=True).order_by(to_come.asc(nulls_last=True), "-starts_at", "-pk")

    def upcoming(self) -> "PostQuerySet":
        """The events that are neither over nor cancelled, the nearest first."""
        return self.filter(is_event=True, cancelled_at=None, ends_at__gt=timezone.now()).order_by("starts_at", "pk")

    def held(self) -> "PostQuerySet":
        """The published events that have taken place, or begun to."""
        return self.live().filter(is_event=True, cancelled_at=None, starts_at__lte=timezone.now())

    def misnamed(self) -> "PostQuerySet":
        """Posts with a former name of their member, or of one merged into it; `renamed_at`: since when."""
        history: Any = Member._meta.get_field("events").related_model
        texts = Concat(*TEXTS, output_field=TextField())
        plain = Replace(texts, Value("\\"))  # without Markdown's escapes
        name: Any = F("member__name")
        others = Replace(plain, name, Value(" "))  # the new name may have the old one in it
        editions = history.objects.filter(pgh_obj=OuterRef("member")).order_by("pgh_id")
        former = editions.exclude(name=OuterRef("member__name"))
        found = former.annotate(place=StrIndex(OuterRef("other_words"), "name")).filter(place__gt=0)
        renamed = editions.filter(name=OuterRef("member__name")).values("pgh_created_at")[:1]
        merged = Member.objects.filter(merged_into=OuterRef("member")).order_by("-updated_at")
        found_merged = merged.annotate(place=StrIndex(OuterRef("other_words"), "name")).filter(place__gt=0)
        return (
            self.alias(other_words=others)
            .filter(Exists(found) | Exists(found_merged))
            .annotate(renamed_at=Greatest(Subquery(renamed), Subquery(merged.values("updated_at")[:1])))
        )


@pghistory.track(
    pghistory.InsertEvent(),
    pghistory.UpdateEvent(),
    pghistory.DeleteEvent(),
    exclude=["search_vector", "search_title", "to_members_by", "mailed_at", "sequence", "created_at", "updated_at"],
    obj_field=pghistory.ObjForeignKey(related_name="events"),
)
class Post(EventDetails, CallDetails):
    """One news post; its texts are Markdown, cleaned when shown."""

    class Status(models.TextChoices):
        DRAFT = "draft", _("draft")
        PUBLISHED = "published", _("published")
        # `save` makes it of PUBLISHED and `members_only`. So nothing that asks for published posts is given these: no
        # query that was forgotten, nor version 1.0.0 after a rollback.
        FOR_MEMBERS = "members", _("published for members")

    slug = PageSlugField(_("address"), max_length=120, unique=True)
    title_lt = LineField(_("title (Lithuanian)"), max_length=200)
    title_en = LineField(_("title (English)"), max_length=200, blank=True)
    summary_lt = LineField(_("summary (Lithuanian)"), max_length=300, blank=True)
    summary_en = LineField(_("summary (English)"), max_length=300, blank=True)
    body_lt = LongTextField(_("text (Lithuanian)"), max_length=text.LENGTH_MAX)
    body_en = LongTextField(_("text (English)"), max_length=text.LENGTH_MAX, blank=True)
    corrections_lt = LongTextField(_("corrections (Lithuanian)"), max_length=2000, blank=True)
    corrections_en = LongTextField(_("corrections (English)"), max_length=2000, blank=True)
    status = models.CharField(_("status"), max_length=10, choices=Status, default=Status.DRAFT)
    members_only = models.BooleanField(_("for members only"), default=False, db_default=False)
    published_at = models.DateTimeField(_("published at"), default=timezone.now, validators=[day_or_moment_to_come])
    is_mailed = models.BooleanField(_("emailed when it appears"), default=True, db_default=True)
    mailed_at = models.DateTimeField(_("emailed to subscribers"), null=True, blank=True, editable=False)
    # Who emails it to the members, until that has been done.
    to_members_by = models.ForeignKey(User, models.SET_NULL, null=True, editable=False, related_name="+")
    member = models.ForeignKey(
        Member, models.SET_NULL, null=True, blank=True, related_name="posts", verbose_name=_("about the member")
    )
    created_at = models.DateTimeField(_("created"), auto_now_add=True)
    updated_at = models.DateTimeField(_("changed"), auto_now=True)
    # The words of titles (A), summaries (B) and texts (D)
    search_vector = models.GeneratedField(
        expression=Func(*map(F, TEXTS), function="post_search_vector", output_field=SearchVectorField()),
        output_field=SearchVectorField(),
        db_persist=True,
    )
    # Titles and summaries in the shape in which words are compared; the Lithuanian title first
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
    events: Any  # its history, made by pghistory

    class Meta:
        verbose_name = _("news post")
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
        ]

    def __str__(self) -> str:
        return self.title

    def save(self, *args: Any, **kwargs: Any) -> None:
        if self.status in (self.Status.PUBLISHED, self.Status.FOR_MEMBERS):
            self.status = self.Status.FOR_MEMBERS if self.members_only else self.Status.PUBLISHED
        super().save(*args, **kwargs)

    def get_absolute_url(self) -> str:
        return reverse("news:detail", args=[self.slug])

    @property
    def url_by_log_in(self) -> str:
        """Its page by way of the log-in, which lets through whoever is logged in."""
        return f"{reverse('account_login')}?next={self.get_absolute_url()}"

    @property
    def url_for_readers(self) -> str:
        """To a stranger the page of a post for members is not there at all, so links from outside lead to
        the log-in.
        """
        return self.url_by_log_in if self.members_only else self.get_absolute_url()

    def emailed_link(self) -> str:
        return settings.SITE_URL + self.url_for_readers

    @property
    def topic(self) -> str:
        """The name under which its emails are filed in the outbox, and by which each person gets one."""
        return f"post:{self.pk}"

    @property
    def html(self) -> SafeString:
        """The text in the current language as clean HTML."""
        return mark_safe(text.as_html(self.body))

    @property
    def page_html(self) -> SafeString:
        """The same as the post's page shows it."""
        return mark_safe(text.for_page(self.html))

    @property
    def beginning(self) -> str:
        return rendering.beginning(self.html)

    @property
    def lead(self) -> str:
        """The summary to show above the text, unless the text already has it, as that of an admission does."""
        words = " ".join(bare_words(self.summary))
        return "" if words in " ".join(bare_words(self.body)) else self.summary

    @property
    def is_hidden(self) -> bool:
        """Whether nobody sees it outside the desk: a draft, or its time has not come."""
        return self.status == self.Status.DRAFT or self.published_at > timezone.now()

    @property
    def is_scheduled(self) -> bool:
        return self.status != self.Status.DRAFT and self.published_at > timezone.now()

    @property
    def listed_at(self) -> datetime:
        """The date that lists show beside the title: readers take it for an event's own date."""
        return self.starts_at if self.is_event else self.published_at

    @property
    def untranslated(self) -> list[str]:
        """What the post has in Lithuanian alone, in words."""
        parts = {"title": _("title"), "summary": _("summary"), "body": _("text")}
        return [
            str(words)
            for name, words in parts.items()
            if getattr(self, f"{name}_lt") and not getattr(self, f"{name}_en")
        ]

    @property
    def state(self) -> str:
        """What the status means now: a published post whose time has not come is planned."""
        if self.is_scheduled:
            return str(_("scheduled"))
        return self.get_status_display()

    def files(self) -> list[Any]:
        """A post that is only previewed has none yet."""
        return list(self.documents.all()) if self.pk else []

    def free_places(self) -> int | None:
        """Of its event; None where there is no limit."""
        in_use = self.registrations.coming().count() if self.places and self.pk else 0
        return self.places and max(self.places - in_use, 0)

    def raise_sequence(self) -> None:
        """The caller holds the post."""
        self.sequence += 1
        Post.objects.filter(pk=self.pk).update(sequence=self.sequence)

    @staticmethod
    def free_slug(title: str) -> str:
        """A slug for `title` that no post has, and that no old link to another post uses."""
        former = _published_editions().filter(pgh_obj__in=Post.objects.all()).values_list("slug", flat=True)
        used = {*Post.objects.values_list("slug", flat=True), *former}
        return free_slug(Post, title, "naujiena", used)


class Picture(models.Model):
    """An uploaded picture for the texts of posts, which name its file; each says for itself what it shows."""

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
        return self.alt_lt

    @property
    def name(self) -> str:
        """Of its file, by which texts know it."""
        return str(self.file.name)
