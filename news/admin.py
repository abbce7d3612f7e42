"""News posts at the desk: the text and its picture, a preview, and the steps to the public and back."""

from datetime import datetime
from http import HTTPStatus
from typing import Any
from urllib.parse import urlencode

from django.contrib import admin, messages
from django.contrib.auth.models import AnonymousUser
from django.db.models import QuerySet
from django.forms.widgets import Script
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import URLPattern, path, reverse
from django.utils import timezone, translation
from django.utils.formats import date_format
from django.utils.text import Truncator
from django.utils.translation import gettext, gettext_noop, ngettext, pgettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.admin import key_of
from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.desk.steps import Step
from cluster_portal.mail.models import OutgoingMail
from members.permissions import signed_in
from news import emails
from news.calls.desk import CallPages, answers, as_called, keep_emails_true
from news.events.desk import EventPages, as_announced, attendees
from news.forms import CALL_FIELDS, EVENT_FIELDS, LATER_FIELDS, PostForm, PublishForm
from news.models import Post, PostQuerySet
from news.pictures import remove_unshown
from news.views import post_context


class StateFilter(admin.SimpleListFilter):
    """Django's knows the stored status alone, which takes a scheduled post for a published one."""

    title, parameter_name = _("status"), "state"

    def lookups(self, request: HttpRequest, model_admin: admin.ModelAdmin) -> list[tuple[str, Any]]:
        return [
            ("draft", _("draft")),
            ("scheduled", _("scheduled")),
            ("published", _("published")),
            ("members", _("for members only")),
            ("events", _("events")),
            ("calls", _("calls for partners")),
            ("projects", _("joint projects")),
        ]

    def queryset(self, request: HttpRequest, queryset: Any) -> Any:
        return {
            "draft": queryset.filter(status=Post.Status.DRAFT),
            "scheduled": queryset.scheduled(),
            "published": queryset.live(),
            "members": queryset.filter(members_only=True),
            "events": queryset.filter(is_event=True),
            "calls": queryset.filter(is_call=True),
            "projects": queryset.joint_projects(),
        }.get(self.value() or "", queryset)


def is_for_every_member(post: Post) -> bool:
    """Whether emailing it to all members is the usual thing."""
    return not post.matching_members().exists() if post.takes_answers else post.is_open or post.members_only


def who_sees(post: Post) -> str:
    if post.members_only:
        return gettext("Only members’ representatives see it, after logging in. Subscribers from outside get no email.")
    if post.documents.exists():
        return gettext("Everyone sees it in the news, on the home page and in the feed, and can open its files.")
    return gettext("Everyone sees it in the news, on the home page and in the feed.")


@admin.register(Post)
class PostAdmin(EventPages, CallPages):
    """A draft is written, published and unpublished by steps, each with a page that says what it does."""

    section = "news"
    form = PostForm
    list_title, add_title, change_title = _("News posts"), _("New post"), _("Edit the news post")
    list_display = ["title_lt", "state", "public_from", "event_day", "member"]
    list_filter = [StateFilter]
    list_select_related = ["member"]
    search_fields = ["title_lt", "title_en"]
    search_help_text = _("Search by title")
    autocomplete_fields = ["member"]
    english = (
        _("English"),
        {"fields": ["title_en", "summary_en", "body_en", "picture_alt_en"], "classes": ["collapse"]},
    )
    corrections = (_("Corrections"), {"fields": ["corrections_lt", "corrections_en"], "classes": ["collapse"]})
    actions = ["publish", "take_back"]

    class Media:
        js = [Script("js/post.js", defer=True), Script("js/forms.js", defer=True)]

    def lookups(self, request: HttpRequest) -> set[str]:
        """Those of the reports as well."""
        return super().lookups(request) | {"published_at__gte", "title_en__gt", "body_en__gt", "id__in"}

    def get_fieldsets(self, request: HttpRequest, obj: Post | None = None) -> Any:
        """Readers are told of corrections to what they may have read; a call is closed, and has an outcome, once it is out."""
        was_read = obj and (obj.corrections_lt or Post.objects.live().filter(pk=obj.pk).exists())
        was_out = obj and (was_read or obj.is_closed_early or obj.outcome)
        files = ["removed_files", "new_files"] if obj and obj.documents.exists() else ["new_files"]
        # Choosing a member is looking through the register.
        about = ["member", "slug"] if works_on(request.user, DeskArea.MEMBERS) else ["slug"]
        more = (_("More"), {"fields": about, "classes": ["collapse"]})
        return [
            (
                None,
                {"fields": ["title_lt", "summary_lt", "body_lt", "picture", "picture_alt_lt", *files, "members_only"]},
            ),
            (None, {"fields": EVENT_FIELDS, "classes": ["desk-event"]}),
            (None, {"fields": [*CALL_FIELDS, *(LATER_FIELDS if was_out else [])], "classes": ["desk-call"]}),
            self.english,
            *([self.corrections] if was_read else []),
            more,
        ]

    def has_delete_permission(self, request: HttpRequest, obj: Post | None = None) -> bool:
        """Drafts may go; what is public is unpublished first."""
        return self.has_view_permission(request, obj) and (obj is None or obj.status == Post.Status.DRAFT)

    @admin.display(description=_("status"), ordering="status")
    def state(self, post: Post) -> str:
        return post.state

    @admin.display(description=_("published at"), ordering="published_at")
    def public_from(self, post: Post) -> datetime | None:
        """A draft has no such time: the one that it was planned for, or begun at, reads as if it would still appear then."""
        return None if post.status == Post.Status.DRAFT else post.published_at

    @admin.display(description=_("event or call"), ordering="starts_at")
    def event_day(self, post: Post) -> Any:
        if post.is_call and post.takes_answers:
            return gettext("Answers until %(day)s") % {"day": post.answer_by}
        if post.is_call:
            return Truncator(post.outcome).chars(80) or gettext("The call is closed")
        return (pgettext("event", "Cancelled") if post.cancelled_at else post.starts_at) if post.is_event else None

    def view_on_site(self, post: Post) -> str | None:
        return None if post.is_hidden else post.get_absolute_url()

    def get_urls(self) -> list[URLPattern]:
        wrap = self.admin_site.admin_view
        return [
            path("publish/", wrap(self.publish_view), name="news_post_publish"),
            path("take-back/", wrap(self.unpublish_view), name="news_post_take_back"),
            path("<int:pk>/look/<slug:language>/", wrap(self.look), name="news_post_look"),
            *super().get_urls(),
        ]

    # The page of a post

    def render_change_form(self, request: HttpRequest, context: dict[str, Any], *args: Any, **kwargs: Any) -> Any:
        """Those who have answered, as the post is stored: a form that was refused has written into its own copy."""
        if stored := context["original"] and Post.objects.get(pk=context["original"].pk):
            context |= {"event": stored, "attendees": attendees(stored), "answers": answers(stored)}
        return super().render_change_form(request, context, *args, **kwargs)

    def step_view(self, request: HttpRequest, pk: int, step: type[Step]) -> HttpResponse:
        """The log says who took which step, and names nobody else: it is never erased."""
        response = super().step_view(request, pk, step)
        if response.status_code == HTTPStatus.FOUND:
            with translation.override(None):
                self.log_done(request, self.found(request, pk), str(step.title))
        return response

    def save_model(self, request: HttpRequest, obj: Post, form: Any, change: bool) -> None:
        before = Post.objects.filter(pk=obj.pk).first()
        super().save_model(request, obj, form, change)
        if form.save_files():
            self.log_done(request, obj, gettext_noop("Files were added or removed."))
        if before and not obj.is_hidden and obj.members_only != before.members_only:
            self.change_readers(request, obj)
        if before and obj.is_event and form.has_changed():
            self.tell_of_change(request, obj, before)
        if before and before.is_call:
            obj.raise_sequence()
            keep_emails_true(obj, before)
        remove_unshown([form.initial.get(name) or "" for name in ("body_lt", "body_en")])

    def change_readers(self, request: HttpRequest, post: Post) -> None:
        if post.members_only:
            emails.recall_from_outsiders(post)
            words = gettext(
                "Only members see the post now. Copies that others made while it was public cannot be recalled."
            )
        else:
            words = gettext("Everyone sees the post now, with its pictures and files.")
        messages.warning(request, words)
        if post.members_only and post.is_ahead and (guests := post.registrations.active().filter(member=None)):
            words = gettext("These guests stay registered, and are still emailed about the event: %(names)s.")
            messages.warning(request, words % {"names": ", ".join(map(str, guests))})

    def get_deleted_objects(self, objs: Any, request: HttpRequest) -> Any:
        """A draft's registrations go with it, though nobody may delete them by themselves."""
        return [], {}, set(), []

    def delete_model(self, request: HttpRequest, obj: Post) -> None:
        super().delete_model(request, obj)
        remove_unshown([obj.body_lt, obj.body_en])

    def preview(self, request: HttpRequest, record: Post) -> HttpResponse:
        """The post's page in the language of the button; the chosen picture waits in the form until something is saved."""
        if "picture" in request.FILES:
            messages.info(request, gettext("The chosen picture is put into the text once the post is saved."))
        if "new_files" in request.FILES:
            messages.info(request, gettext("The chosen files are listed once the post is saved."))
        record.updated_at = timezone.now()  # as saving would set it
        return self.page(request, record, request.POST["_preview"])

    def look(self, request: HttpRequest, pk: int, language: str) -> HttpResponse:
        """The post's page as it is saved, public or not."""
        return self.page(request, self.found(request, pk), language, is_saved=True)

    def page(self, request: HttpRequest, post: Post, language: str, **context: Any) -> HttpResponse:
        with translation.override("en" if language == "en" else "lt"):
            return render(
                request, "news/preview.html", {**post_context(post, AnonymousUser()), "is_preview": True, **context}
            )

    def response_add(self, request: HttpRequest, obj: Post, post_url_continue: str | None = None) -> HttpResponse:
        return self.next_step(request, obj) or super().response_add(request, obj, post_url_continue)

    def response_change(self, request: HttpRequest, obj: Post) -> HttpResponse:
        return self.next_step(request, obj) or super().response_change(request, obj)

    def next_step(self, request: HttpRequest, post: Post) -> HttpResponse | None:
        """To the page about publishing, where that button has saved the draft."""
        return self.ask("publish", [post.pk]) if "_publish" in request.POST else None

    # Steps, for one post or several

    @admin.action(description=_("Publish …"))
    def publish(self, request: HttpRequest, posts: QuerySet[Post]) -> HttpResponse:
        return self.ask("publish", posts.values_list("pk", flat=True))

    @admin.action(description=_("Unpublish…"))
    def take_back(self, request: HttpRequest, posts: QuerySet[Post]) -> HttpResponse:
        return self.ask("take_back", posts.values_list("pk", flat=True))

    def ask(self, step: str, keys: Any) -> HttpResponse:
        """To the page that says what the step will do."""
        return redirect(f"{reverse(f'admin:news_post_{step}')}?{urlencode({'post': list(keys)}, doseq=True)}")

    def chosen(self, request: HttpRequest) -> PostQuerySet:
        """The posts that the address names. Raises Http404 where there is none."""
        posts = Post.objects.filter(pk__in=[key_of(Post, key) for key in request.GET.getlist("post")])
        if not posts:
            raise Http404
        return posts

    def publish_view(self, request: HttpRequest) -> HttpResponse:
        """GET says what publishing does and asks when; POST does it, or sends a test."""
        posts = self.chosen(request)
        hidden = posts.hidden()
        readers = sum(emails.to_be_mailed(post, is_mailed=True, to_members=False) for post in hidden)
        members = sum(emails.to_be_mailed(post, is_mailed=False, to_members=True) for post in hidden)
        data = request.POST if request.method == "POST" else None
        planned = next((post for post in hidden if post.status != Post.Status.DRAFT), None)
        chosen: dict[str, Any] = {"to_members": any(map(is_for_every_member, hidden))}
        if planned:
            chosen = {
                "at": planned.published_at,
                "is_mailed": planned.is_mailed,
                "to_members": bool(planned.to_members_by),
            }
        form = PublishForm(hidden, readers, members, data, initial=chosen)
        if not works_on(request.user, DeskArea.MEMBERS):
            del form.fields["to_members"]
        if "_test" in request.POST:
            for post in posts:
                emails.send_test(post, signed_in(request))
            words = gettext("The test is on its way to %(address)s, in both languages.")
            messages.success(request, words % {"address": signed_in(request).email})
        elif form.is_valid():
            return self.publish_now(request, posts, **form.cleaned_data)
        sentences = [
            *(as_announced(post) for post in hidden if post.is_event),
            *(sentence for post in hidden if post.is_call for sentence in as_called(post)),
            *dict.fromkeys(map(who_sees, hidden)),
            gettext("You can unpublish it at any time, but emails already sent cannot be recalled."),
        ]
        lacking = [
            gettext("“%(title)s” is not translated into English yet: %(what)s. English pages show the Lithuanian.")
            % {"title": post.title_lt, "what": ", ".join(post.untranslated)}
            for post in hidden
            if post.untranslated
        ]
        public = [] if hidden else [gettext("It is published already.")]
        return self.step(
            request, posts, gettext("Publish"), [*sentences, *lacking], form=form, obstacles=public,
            other_buttons=[("_test", gettext("Send me a test"))],
        )  # fmt: skip

    def publish_now(
        self, request: HttpRequest, posts: PostQuerySet, at: Any, is_mailed: bool = True, to_members: bool | None = None
    ) -> HttpResponse:
        """Those of the posts that have not appeared. When they appear, `tasks.mail_new_posts` emails the subscribers and,
        if `to_members`, the members; None leaves that as it was chosen before.
        """
        published = list(posts.hidden().select_for_update(of=("self",)))
        for post in published:
            post.status, post.published_at, post.is_mailed = Post.Status.PUBLISHED, at or timezone.now(), is_mailed
            if to_members is not None:
                post.to_members_by = signed_in(request) if to_members else None
            post.save()
        count = len(published)
        mails = sum(
            emails.to_be_mailed(post, is_mailed=post.is_mailed, to_members=bool(post.to_members_by), to_matching=True)
            for post in published
        )
        if at:
            text = ngettext(
                "%(count)d post will appear on %(time)s.", "%(count)d posts will appear on %(time)s.", count
            )
        else:
            text = ngettext("%(count)d post was published.", "%(count)d posts were published.", count)
        time = date_format(timezone.localtime(at), "DATETIME_FORMAT") if at else ""
        said = [text % {"count": count, "time": time}]
        if mails:
            words = gettext("Emails will be sent then.") if at else gettext("Emails being sent: %(count)d.")
            said.append(words % {"count": mails})
        messages.add_message(request, messages.SUCCESS if count else messages.WARNING, " ".join(said))
        return self.after(posts)

    def unpublish_view(self, request: HttpRequest) -> HttpResponse:
        """GET says what taking the posts back does, POST does it."""
        posts = self.chosen(request)
        drafts = posts.exclude(status=Post.Status.DRAFT)
        if request.method == "POST":
            drafts = drafts.select_for_update(of=("self",))
        words = gettext("People have registered for “%(title)s”. Cancel the event first, so that they are told.")
        expected = [
            words % {"title": post} for post in drafts if post.is_ahead and post.registrations.active().exists()
        ]
        if request.method == "POST" and not expected:
            for post in drafts:
                post.status, post.mailed_at, post.to_members_by = Post.Status.DRAFT, None, None
                post.save()
            unsent = sum(emails.recall(post) for post in drafts)
            text = ngettext("%(count)d post is a draft again.", "%(count)d posts are drafts again.", len(drafts))
            said = [text % {"count": len(drafts)}]
            if unsent:
                text = ngettext("%(count)d email was cancelled.", "%(count)d emails were cancelled.", unsent)
                said.append(text % {"count": unsent})
            messages.add_message(request, messages.SUCCESS if drafts else messages.WARNING, " ".join(said))
            return self.after(posts)
        sentences = [
            gettext("It disappears from the site and the feed at once, and is a draft again; nothing of it is lost."),
            gettext("Emails about it that have not been sent yet will be cancelled."),
        ]
        if mailed := sum(emails.mails_about(post).filter(status=OutgoingMail.Status.SENT).count() for post in posts):
            text = ngettext(
                "%(count)d person has been emailed about it already; the link in the email will lead nowhere.",
                "%(count)d people have been emailed about it already; the link in the email will lead nowhere.",
                mailed,
            )
            sentences.append(text % {"count": mailed})
        already = [] if drafts else [gettext("It is a draft already.")]
        return self.step(request, posts, gettext("Unpublish"), sentences, obstacles=already + expected)

    def step(self, request: HttpRequest, posts: PostQuerySet, title: str, sentences: list[str], **context: Any) -> Any:
        """The page before a step; of several posts it names each."""
        first, *others = posts
        back = {"back": reverse("admin:news_post_changelist")} if others else {}
        return self.confirm(request, first, title, sentences, also=others, **back, **context)

    def after(self, posts: PostQuerySet) -> HttpResponse:
        """To the page of the one post, or the list."""
        first, *others = posts
        return redirect("admin:news_post_changelist") if others else redirect("admin:news_post_change", first.pk)
