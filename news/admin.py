"""News posts at the desk: their list, the page on which one is written, and its preview."""

from datetime import datetime
from http import HTTPStatus
from typing import Any

from django.contrib import admin, messages
from django.contrib.auth.models import AnonymousUser
from django.forms.widgets import Script
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import URLPattern, path
from django.utils import timezone, translation
from django.utils.text import Truncator
from django.utils.translation import gettext, gettext_noop, pgettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import short_date
from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.desk.steps import Step
from news import emails
from news.calls.desk import CallPages, answers, keep_emails_true
from news.events.desk import EventPages, attendees
from news.forms import CALL_FIELDS, EVENT_FIELDS, LATER_FIELDS, PostForm
from news.models import Post
from news.pictures import remove_unshown
from news.publishing_desk import PublishingPages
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


@admin.register(Post)
class PostAdmin(PublishingPages, EventPages, CallPages):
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

    class Media:
        js = [Script("js/post.js", defer=True), Script("js/forms.js", defer=True)]

    def lookups(self, request: HttpRequest) -> set[str]:
        """Those of the reports as well."""
        return super().lookups(request) | {"published_at__gte", "title_en__gt", "body_en__gt", "id__in"}

    def get_fieldsets(self, request: HttpRequest, obj: Post | None = None) -> Any:
        """Readers are told of corrections to what they may have read; a call is closed, and has an outcome, once it is
        out.
        """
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
        """A draft has no such time: the one that it was planned for, or begun at, reads as if it would still appear
        then.
        """
        return None if post.status == Post.Status.DRAFT else post.published_at

    @admin.display(description=_("event or call"), ordering="starts_at")
    def event_day(self, post: Post) -> Any:
        if post.is_call and post.takes_answers:
            return gettext("Answers until %(day)s") % {"day": short_date(post.answer_by)}
        if post.is_call:
            return Truncator(post.outcome).chars(80) or gettext("The partner search is closed")
        return (pgettext("event", "Cancelled") if post.cancelled_at else post.starts_at) if post.is_event else None

    def view_on_site(self, post: Post) -> str | None:
        return None if post.is_hidden else post.get_absolute_url()

    def get_urls(self) -> list[URLPattern]:
        wrap = self.admin_site.admin_view
        return [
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
                self.log_done(request, self.get_editable_or_404(request, pk), str(step.title))
        return response

    def save_model(self, request: HttpRequest, obj: Post, form: Any, change: bool) -> None:
        before = Post.objects.filter(pk=obj.pk).first()
        super().save_model(request, obj, form, change)
        if form.save_files():
            self.log_done(request, obj, gettext_noop("Files were added or removed."))
        if "slug" in form.changed_data and (former := Post.objects.formerly_at(obj.slug).first()):
            words = gettext(
                "“%(title)s” had this address before. Old links to it will lead to this post once this one is"
                " published."
            )
            messages.warning(request, words % {"title": former})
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
        """The post's page in the language of the button; the chosen picture waits in the form until
        something is saved.
        """
        if "picture" in request.FILES:
            messages.info(request, gettext("The chosen picture is put into the text once the post is saved."))
        if "new_files" in request.FILES:
            messages.info(request, gettext("The chosen files are listed once the post is saved."))
        record.updated_at = timezone.now()  # as saving would set it
        return self.page(request, record, request.POST["_preview"])

    def look(self, request: HttpRequest, pk: int, language: str) -> HttpResponse:
        """The post's page as it is saved, public or not."""
        return self.page(request, self.get_editable_or_404(request, pk), language, is_saved=True)

    def page(self, request: HttpRequest, post: Post, language: str, **context: Any) -> HttpResponse:
        with translation.override("en" if language == "en" else "lt"):
            return render(
                request, "news/preview.html", {**post_context(post, AnonymousUser()), "is_preview": True, **context}
            )
