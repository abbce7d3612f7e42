"""Posts at the desk: their list and their steps, and what happens when one is saved or deleted."""

from datetime import datetime
from http import HTTPStatus
from typing import Any

from django.contrib import admin, messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import URLPattern, path
from django.utils import translation
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.admin import parse_pk
from cluster_portal.desk.navigation import Link, Subject
from cluster_portal.desk.steps import Step
from news.calls.desk.views import CallPages
from news.desk.filters import StateFilter, asks_for_any_kind
from news.desk.form_page import FormPage
from news.desk.forms import PostForm
from news.desk.inviting import InvitingPages
from news.desk.lists import KindLists
from news.desk.mailings import mailings_about
from news.desk.overview import OverviewPage
from news.desk.publishing_views import PublishingPages
from news.events.desk.views import EventPages
from news.kinds import registered_kinds
from news.mail import emails
from news.models import Post
from news.pictures import remove_unshown
from news.proposals.desk.editing_first import EditingFirst
from news.proposals.desk.views import ProposalPages
from news.proposals.emails import author_awaits_news, tell_of_deletion


@admin.register(Post)
class PostAdmin(
    PublishingPages,
    InvitingPages,
    EventPages,
    OverviewPage,
    KindLists,
    ProposalPages,
    EditingFirst,
    FormPage,
    CallPages,
):
    """The desk's pages for posts. A post is written as a draft, then published or unpublished by a step."""

    section = "news"
    list_title = _("News posts")
    list_filter = [StateFilter]
    list_select_related = ["member"]
    search_fields = ["title_lt", "title_en"]
    search_help_text = _("Search by title")

    def lookups(self, request: HttpRequest) -> set[str]:
        """Return the query parameters that may filter the list of posts, adding those that the reports' links use."""
        return super().lookups(request) | {"published_at__gte", "title_en__gt", "body_en__gt", "id__in"}

    def get_list_display(self, request: HttpRequest) -> tuple[str, ...]:
        """Return the list's columns. The one for events and calls is left out while only plain news is listed."""
        columns = ("title_lt", "state", "public_from", "member")
        if asks_for_any_kind(request):
            return (*columns, "event_day")
        return columns

    def has_delete_permission(self, request: HttpRequest, obj: Post | None = None) -> bool:
        """Allow only drafts to be deleted. A published post must be unpublished first."""
        return self.has_view_permission(request, obj) and (obj is None or obj.status == Post.Status.DRAFT)

    @admin.display(description=_("status"), ordering="status")
    def state(self, post: Post) -> str:
        """Return the post's status for the list column. A post with a future publication time reads "scheduled"."""
        return post.state

    @admin.display(description=_("published at"), ordering="published_at")
    def public_from(self, post: Post) -> datetime | None:
        """Return the publication time for the list column, or None for a draft, so it does not look scheduled."""
        if post.status == Post.Status.DRAFT:
            return None
        return post.published_at

    @admin.display(description=_("event or partner search"), ordering="starts_at")
    def event_day(self, post: Post) -> str | datetime | None:
        """Return what the list says about the post's kind, such as an event's start or a call's last day."""
        return post.kind.desk_summary()

    def get_urls(self) -> list[URLPattern]:
        """Add the URLs of the coordinator's actions on events and calls."""
        wrap = self.admin_site.admin_view
        urls = []
        for kind in registered_kinds():
            for name, step in kind.steps.items():
                urls.append(path(f"<int:pk>/{name}/", wrap(self.step_view), {"step": step}, name=f"news_post_{name}"))
        return urls + super().get_urls()

    def lock(self, object_id: str | None) -> None:
        """Render the post's stored texts, which its emails and its form need, and then lock it."""
        if post := Post.objects.filter(pk=parse_pk(Post, object_id or "")).first():
            post.render_ahead()
        super().lock(object_id)

    def step_view(self, request: HttpRequest, pk: int, step: type[Step]) -> HttpResponse:
        """Show the confirmation page of an action on the post, or run the action on POST and log who ran it.

        The log entry names no participant or other person, because the log is never erased.
        """
        response = super().step_view(request, pk, step)
        if response.status_code == HTTPStatus.FOUND:
            with translation.override(None):
                self.log_done(request, self.get_editable_or_404(request, pk), str(step.title))
        return response

    def save_model(self, request: HttpRequest, obj: Post, form: PostForm, change: bool) -> None:
        """Save the post and its files, and delete the pictures that the edit has left unused.

        Warn of a reused slug or a change of visibility. Editing an event or a call may also send or cancel emails.
        """
        before = Post.objects.filter(pk=obj.pk).first()
        if before and before.is_from_member and obj.member_id != before.member_id:
            self.detach_author(request, obj)
        super().save_model(request, obj, form, change)
        if form.save_files():
            self.log_done(request, obj, gettext_noop("Files were added or removed."))
        if "slug" in form.changed_data:
            self.warn_of_reused_slug(request, obj)
        if before:
            if not obj.is_hidden and obj.members_only != before.members_only:
                self.handle_visibility_change(request, obj)
            for kind in registered_kinds():
                kind.after_edit(request, obj, before, has_changed=form.has_changed())
        remove_unshown([form.initial.get(name) or "" for name in ("body_lt", "body_en")])

    def detach_author(self, request: HttpRequest, post: Post) -> None:
        """Make a proposed post the cluster's own, because its new member did not write it, and say so."""
        post.is_from_member = False
        post.author = None
        message = gettext(
            "You changed the member, so the post is no longer shown as coming from a member, and its author gets no"
            " more emails about it."
        )
        messages.warning(request, message)

    def warn_of_reused_slug(self, request: HttpRequest, post: Post) -> None:
        """Warn the coordinator if another post was once published under this post's slug."""
        former = Post.objects.formerly_at(post.slug).first()
        if former:
            message = gettext(
                "“%(title)s” had this address before. Old links to it will lead to this post once this one is"
                " published."
            )
            messages.warning(request, message % {"title": former})

    def handle_visibility_change(self, request: HttpRequest, post: Post) -> None:
        """Warn the coordinator that a published post has become members-only or public.

        If it became members-only, also cancel its unsent emails to subscribers who may not read it.
        """
        if post.members_only:
            emails.recall_from_outsiders(post)
            message = gettext(
                "Only members see the post now. Copies that others made while it was public cannot be recalled."
            )
        else:
            message = gettext("Everyone sees the post now, with its pictures and files.")
        messages.warning(request, message)

    def get_deleted_objects(
        self, objs: object, request: HttpRequest
    ) -> tuple[list[str], dict[str, int], set[str], list[str]]:
        """Return empty results, so that the delete page neither lists nor checks the post's related objects.

        A draft's registrations are deleted with it. Django's check would refuse that, because nobody has the permission
        to delete a registration by itself.
        """
        return [], {}, set(), []

    def delete_view(self, request: HttpRequest, object_id: str, extra_context: Any = None) -> HttpResponse:
        """Confirm the deletion of a draft within the section of its kind, and afterwards show that kind's list."""
        post = self.get_object(request, object_id)
        if post is None:
            return super().delete_view(request, object_id, extra_context)
        context = {
            "section": post.kind.desk_section,
            "back_link": Link(post.title, Subject(Post, post.pk).address),
            "author_is_emailed": author_awaits_news(post),
        }
        response = super().delete_view(request, object_id, context)
        if response.status_code == HTTPStatus.FOUND:
            return redirect(post.kind.desk_list_url_name)
        return response

    def response_delete(self, request: HttpRequest, obj_display: str, obj_id: int) -> HttpResponse:
        """Report the deletion in words that fit every kind of post. `delete_view` chooses the list to go back to."""
        messages.success(request, gettext("The draft “%(title)s” was deleted.") % {"title": obj_display})
        return redirect("admin:news_post_changelist")

    def delete_model(self, request: HttpRequest, obj: Post) -> None:
        """Delete the post, what staff have written about it, and those of its pictures that no other post shows.

        The author of a proposed post that has never appeared is told, because they still wait for it.
        """
        tell_of_deletion(obj)
        mailings_about(obj).delete()
        super().delete_model(request, obj)
        remove_unshown([obj.body_lt, obj.body_en])
