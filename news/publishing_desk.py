"""The desk's pages that publish posts and unpublish them. Each says first what it will do."""

import json
from collections.abc import Iterable, Sequence
from datetime import datetime
from typing import TypedDict
from urllib.parse import urlencode

from django import forms
from django.contrib import admin, messages
from django.core.exceptions import ValidationError
from django.db.models import QuerySet
from django.http import Http404, HttpRequest, HttpResponse, QueryDict
from django.shortcuts import redirect
from django.urls import URLPattern, path, reverse
from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext, ngettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.changes import values
from cluster_portal.base.forms.editing import SeenForm, digests
from cluster_portal.desk.admin import DeskAdmin, parse_pk
from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.mail.models import OutgoingMail
from members.models import Member
from members.permissions import signed_in
from members.reach import Reach
from news import emails, publishing
from news.calls.desk import as_called
from news.events.desk import as_announced
from news.forms import DAY_AND_TIME
from news.models import TEXTS, Post, PostQuerySet

# The names of the publish page's buttons
SCHEDULE = "_schedule"
NOW = "_now"
TEST = "_test"


class PublishForm(SeenForm):
    """When posts appear, and who is emailed then. It is refused once if a colleague has edited them meanwhile.

    A browser sends a half-typed time as an empty one. So the button decides between now and later, and the field only
    does where a request names no button.
    """

    stale = _("The text has been changed since you opened this page. Look at it before you publish it.")

    at = forms.DateTimeField(
        label=_("When to publish"),
        required=False,
        widget=forms.DateTimeInput(format="%Y-%m-%dT%H:%M", attrs={"type": "datetime-local"}),
        help_text=_("Needed only for “Schedule”."),
    )
    is_mailed = forms.BooleanField(required=False, initial=True)
    to_members = forms.BooleanField(required=False)
    prompts = {"at": DAY_AND_TIME}

    def __init__(self, posts: Sequence[Post], data: QueryDict | None) -> None:
        shown = {str(post.pk): values(post, [*TEXTS, "members_only", "offers"]) for post in posts}
        super().__init__(data, state=json.dumps(digests(shown)), initial=_chosen_so_far(posts))
        self.posts = posts
        readers = sum(emails.to_be_mailed(post, is_mailed=True, to_members=False) for post in posts)
        members = sum(emails.to_be_mailed(post, is_mailed=False, to_members=True) for post in posts)
        words = ngettext("Email it to %(count)d subscriber", "Email it to %(count)d subscribers", readers)
        self.fields["is_mailed"].label = words % {"count": readers}
        words = gettext("Email it to the members too, one person of each (recipients: %(count)d)")
        if any(map(emails.goes_to_everybody, posts)):
            words = gettext("Email it to the representatives of all members (recipients: %(count)d)")
        if any(post.offers and post.takes_answers for post in posts):
            words = gettext("Email it to all members, whatever they offer (recipients: %(count)d)")
        self.fields["to_members"].label = words % {"count": members}
        if not readers:
            del self.fields["is_mailed"]

    def clean_at(self) -> datetime | None:
        at: datetime | None = self.cleaned_data["at"]
        if at is None:
            if SCHEDULE in self.data:
                raise ValidationError(gettext("To schedule it, enter both the day and the time."))
            return None
        if NOW in self.data:
            self._refuse_new_time(at)
            return None
        if at <= timezone.now():
            raise ValidationError(gettext("This time has passed. Choose a later one, or press “Publish now”."))
        publishing.refuse_too_late(self.posts, at)
        return at

    def _refuse_new_time(self, at: datetime) -> None:
        """Whoever types a later time and presses "Publish now" may have missed the button, and emails cannot be
        recalled. The time that the page itself filled in says nothing of what they want.
        """
        planned = self.initial.get("at")
        is_filled_in = planned and at == planned.replace(second=0, microsecond=0)
        if at > timezone.now() and not is_filled_in:
            raise ValidationError(
                gettext("Nothing was published: you entered a time. Press “Schedule”, or clear it to publish now.")
            )


class PublishingPages(DeskAdmin):
    """The part of the posts' pages that publishes and unpublishes one post or several."""

    actions = ["publish", "take_back"]

    def get_urls(self) -> list[URLPattern]:
        wrap = self.admin_site.admin_view
        return [
            path("publish/", wrap(self.publish_view), name="news_post_publish"),
            path("take-back/", wrap(self.unpublish_view), name="news_post_take_back"),
            *super().get_urls(),
        ]

    def response_add(self, request: HttpRequest, obj: Post, post_url_continue: str | None = None) -> HttpResponse:
        if "_publish" in request.POST:
            return _to_page("publish", [obj])
        return super().response_add(request, obj, post_url_continue)

    def response_change(self, request: HttpRequest, obj: Post) -> HttpResponse:
        if "_publish" in request.POST:
            return _to_page("publish", [obj])
        return super().response_change(request, obj)

    @admin.action(description=_("Publish …"))
    def publish(self, request: HttpRequest, posts: QuerySet[Post]) -> HttpResponse:
        return _to_page("publish", posts)

    @admin.action(description=_("Unpublish…"))
    def take_back(self, request: HttpRequest, posts: QuerySet[Post]) -> HttpResponse:
        return _to_page("take_back", posts)

    def publish_view(self, request: HttpRequest) -> HttpResponse:
        """GET says what publishing does and asks when. POST does it, or sends a test."""
        posts = _chosen(request)
        hidden = list(posts.hidden())
        form = PublishForm(hidden, request.POST if request.method == "POST" else None)
        may_email_all = works_on(request.user, DeskArea.MEMBERS)
        if not may_email_all:
            del form.fields["to_members"]
        if TEST in request.POST:
            _send_test(request, posts)
        elif form.is_valid():
            _publish(request, posts, form)
            return _back_to(posts)
        sentences = _before_publishing(hidden)
        if not may_email_all and any(_is_for_every_member(post) and not post.to_members_by for post in hidden):
            sentences.append(
                gettext(
                    "It is not emailed to all members. For that, ask a colleague who works on members to publish it."
                )
            )
        return self.confirm(
            request,
            posts[0],
            gettext("Publish"),
            sentences,
            template="admin/news/post/publish.html",
            form=form,
            reaches=_reaches(hidden, may_email_all),
            obstacles=[] if hidden else [gettext("It is published already.")],
            **_naming_all(posts),
        )

    def unpublish_view(self, request: HttpRequest) -> HttpResponse:
        """GET says what unpublishing does, POST does it."""
        posts = _chosen(request)
        published = posts.exclude(status=Post.Status.DRAFT)
        words = gettext("People have registered for “%(title)s”. Cancel the event first, so that they are told.")
        obstacles = [words % {"title": post} for post in published if publishing.expects_people(post)]
        if request.method == "POST" and not obstacles:
            _unpublish(request, posts)
            return _back_to(posts)
        if not published:
            obstacles.append(gettext("It is a draft already."))
        sentences = _before_unpublishing(posts)
        return self.confirm(
            request, posts[0], gettext("Unpublish"), sentences, obstacles=obstacles, **_naming_all(posts)
        )


def _to_page(step: str, posts: Iterable[Post]) -> HttpResponse:
    query = urlencode({"post": [post.pk for post in posts]}, doseq=True)
    return redirect(f"{reverse(f'admin:news_post_{step}')}?{query}")


def _chosen(request: HttpRequest) -> PostQuerySet:
    """The posts that the URL names. A POST locks them, so that what it has checked still holds when it writes."""
    posts = Post.objects.filter(pk__in=[parse_pk(Post, key) for key in request.GET.getlist("post")])
    if request.method == "POST":
        list(posts.order_by("pk").select_for_update().values_list("pk"))
    if not posts:
        raise Http404
    return posts


class _Several(TypedDict, total=False):
    also: list[Post]
    back: str


def _naming_all(posts: PostQuerySet) -> _Several:
    """The context with which the page of a step names several posts, and leads back to their list."""
    others = list(posts)[1:]
    return {"also": others, "back": reverse("admin:news_post_changelist")} if others else {}


def _back_to(posts: PostQuerySet) -> HttpResponse:
    if len(posts) > 1:
        return redirect("admin:news_post_changelist")
    return redirect("admin:news_post_change", posts[0].pk)


def _chosen_so_far(posts: Sequence[Post]) -> dict[str, object]:
    """The form's initial values: those of a scheduled post, or the usual ones."""
    for post in posts:
        if post.status != Post.Status.DRAFT:
            return {"at": post.published_at, "is_mailed": post.is_mailed, "to_members": bool(post.to_members_by)}
    return {"to_members": any(map(_is_for_every_member, posts))}


def _is_for_every_member(post: Post) -> bool:
    """Whether emailing it to all members is the usual thing."""
    if post.takes_answers:
        return not post.matching_members().exists()
    return post.is_open or post.members_only


def _before_publishing(posts: Sequence[Post]) -> list[str]:
    lacking = gettext("“%(title)s” is not translated into English yet: %(what)s. English pages show the Lithuanian.")
    return [
        *(as_announced(post) for post in posts if post.is_event),
        *(sentence for post in posts if post.is_call for sentence in as_called(post)),
        *dict.fromkeys(map(_who_sees, posts)),
        gettext("You can unpublish it at any time, but emails already sent cannot be recalled."),
        *(
            lacking % {"title": post.title_lt, "what": ", ".join(post.untranslated)}
            for post in posts
            if post.untranslated
        ),
    ]


def _reaches(posts: Sequence[Post], may_email_all: bool) -> list[tuple[str, Reach]]:
    """Each group of members that a post is emailed to, or can be, with a caption."""
    found = []
    for post in posts:
        groups = {}
        if post.takes_answers:
            groups[gettext("Members whose offers match")] = post.matching_members()
        if may_email_all and not post.cancelled_at:
            groups[gettext("If you email all members")] = Member.objects.public()
        elif post.to_members_by:
            groups[gettext("All members")] = Member.objects.public()
        for caption, members in groups.items():
            about = f"{post}. " if len(posts) > 1 else ""
            found.append((about + caption, emails.reach_of(post, members)))
    return found


def _who_sees(post: Post) -> str:
    if post.members_only:
        return gettext("Only members’ representatives see it, after logging in. Subscribers from outside get no email.")
    if post.documents.exists():
        return gettext("Everyone sees it in the news, on the home page and in the feed, and can open its files.")
    return gettext("Everyone sees it in the news, on the home page and in the feed.")


def _send_test(request: HttpRequest, posts: PostQuerySet) -> None:
    person = signed_in(request)
    for post in posts:
        emails.send_test(post, person)
    words = gettext("The test is on its way to %(address)s, in both languages.")
    messages.success(request, words % {"address": person.email})


def _publish(request: HttpRequest, posts: PostQuerySet, form: PublishForm) -> None:
    """Publish as the form says and report it. Staff who may not email the members leave that choice as it was."""
    typed = form.cleaned_data
    at = typed["at"]
    published = publishing.publish(posts, at, typed.get("is_mailed", True))
    if "to_members" in typed:
        publishing.email_to_members(published, signed_in(request) if typed["to_members"] else None)
    count = len(published)
    mails = sum(
        emails.to_be_mailed(post, is_mailed=post.is_mailed, to_members=bool(post.to_members_by), to_matching=True)
        for post in published
    )
    if at:
        words = ngettext("%(count)d post will appear on %(time)s.", "%(count)d posts will appear on %(time)s.", count)
        said = [words % {"count": count, "time": date_format(timezone.localtime(at), "DATETIME_FORMAT")}]
    else:
        said = [ngettext("%(count)d post was published.", "%(count)d posts were published.", count) % {"count": count}]
    if mails:
        words = gettext("Emails will be sent then.") if at else gettext("Emails being sent: %(count)d.")
        said.append(words % {"count": mails})
    messages.add_message(request, messages.SUCCESS if count else messages.WARNING, " ".join(said))


def _before_unpublishing(posts: PostQuerySet) -> list[str]:
    sentences = [
        gettext("It disappears from the site and the feed at once, and is a draft again; nothing of it is lost."),
        gettext("Emails about it that have not been sent yet will be cancelled."),
    ]
    if mailed := sum(emails.mails_about(post).filter(status=OutgoingMail.Status.SENT).count() for post in posts):
        words = ngettext(
            "%(count)d person has been emailed about it already; the link in the email will lead nowhere.",
            "%(count)d people have been emailed about it already; the link in the email will lead nowhere.",
            mailed,
        )
        sentences.append(words % {"count": mailed})
    return sentences


def _unpublish(request: HttpRequest, posts: PostQuerySet) -> None:
    drafts, unsent = publishing.take_back(posts)
    words = ngettext("%(count)d post is a draft again.", "%(count)d posts are drafts again.", len(drafts))
    said = [words % {"count": len(drafts)}]
    if unsent:
        words = ngettext("%(count)d email was cancelled.", "%(count)d emails were cancelled.", unsent)
        said.append(words % {"count": unsent})
    messages.add_message(request, messages.SUCCESS if drafts else messages.WARNING, " ".join(said))
