"""The page on which a post is written at the desk: which fields it shows for each kind, and its preview."""

from typing import Any

from django.contrib import messages
from django.forms.widgets import Script
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import URLPattern, path
from django.utils import timezone, translation
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.admin import DeskAdmin
from news.desk.forms import PostForm
from news.desk.picture_upload import upload_picture
from news.kinds import PostKind, flag_fields, kind_named, registered_kinds
from news.models import Post
from news.permissions import may_choose_member
from news.views import preview_context


def kind_in_form(request: HttpRequest, post: Post | None) -> type[PostKind] | None:
    """Return the only kind whose fields the form has, or None if it has those of every kind.

    That is the kind of the stored post, or for a new post the one that `?kind=` names. A POST that sets other flags
    than the stored ones gets every kind's fields, so that a script can change the kind of a post.
    """
    if post is None:
        return kind_named(request.GET.get("kind", ""))
    if request.method == "POST" and any(bool(request.POST.get(flag)) != getattr(post, flag) for flag in flag_fields()):
        return None
    return type(post.kind)


def may_have_been_read(post: Post | None) -> bool:
    """Return whether readers can see the saved post, or it has corrections, which show that they once could."""
    return post is not None and (bool(post.corrections_lt) or not post.is_hidden)


def later_fields(kind: type[PostKind], post: Post | None) -> tuple[str, ...]:
    """Return the kind's `later_form_fields` if the post has appeared or they have values, and otherwise none."""
    has_values = post is not None and any(getattr(post, name) for name in kind.later_form_fields)
    if may_have_been_read(post) or has_values:
        return kind.later_form_fields
    return ()


class FormPage(DeskAdmin):
    """The part of `PostAdmin` that shows the form of a post and previews it."""

    form = PostForm
    add_title = PostKind.add_title
    change_title = PostKind.change_title
    autocomplete_fields = ["member"]

    class Media:
        js = [
            Script("js/post.js", defer=True),
            Script("js/upload_size.js", defer=True),
            Script("js/forms.js", defer=True),
        ]

    def get_urls(self) -> list[URLPattern]:
        """Add the URLs of a saved post's preview and of the editor's uploads."""
        wrap = self.admin_site.admin_view
        return [
            path("<int:pk>/look/<slug:language>/", wrap(self.preview_saved), name="news_post_look"),
            path("picture/", wrap(upload_picture, part_of=self), name="news_post_picture"),
            *super().get_urls(),
        ]

    def get_fieldsets(self, request: HttpRequest, obj: Post | None = None) -> list[tuple[Any, Any]]:
        """Return the sections of the post's form. The fields of its kind come first, straight after the title."""
        text_fields = ["summary_lt", "body_lt", "picture", "picture_alt_lt"]
        if obj and obj.documents.exists():
            text_fields.append("removed_files")
        text_fields += ["new_files", "members_only"]

        only_kind = kind_in_form(request, obj)
        is_news = only_kind is None or only_kind.is_news
        english_fields = ["title_en", "summary_en", "body_en", "picture_alt_en"]
        more_fields = ["slug"]
        if is_news and may_choose_member(request.user):
            more_fields.insert(0, "member")

        fieldsets: list[tuple[Any, Any]] = []
        if only_kind:
            fieldsets.append((None, {"fields": ["title_lt", *only_kind.form_rows(), *text_fields]}))
            english_fields[1:1] = only_kind.english_form_fields
            more_fields += later_fields(only_kind, obj)
        else:
            fieldsets.append((None, {"fields": ["title_lt", *text_fields]}))
            for kind in registered_kinds():
                fields = kind.form_fields + kind.english_form_fields + later_fields(kind, obj)
                fieldsets.append((None, {"fields": fields, "classes": ["desk-optional"]}))

        fieldsets.append((_("English"), {"fields": english_fields, "classes": ["collapse"]}))
        if is_news and may_have_been_read(obj):
            correction_fields = ["corrections_lt", "corrections_en"]
            fieldsets.append((_("Corrections"), {"fields": correction_fields, "classes": ["collapse"]}))
        fieldsets.append((_("More"), {"fields": more_fields, "classes": ["collapse"]}))
        return fieldsets

    def get_form(
        self, request: HttpRequest, obj: Post | None = None, change: bool = False, **kwargs: Any
    ) -> type[PostForm]:
        """Return a form class for this request that knows whether it is for one kind of post only."""
        form_class = super().get_form(request, obj, change, **kwargs)
        return type(form_class.__name__, (form_class,), {"only_kind": kind_in_form(request, obj)})

    def render_change_form(
        self,
        request: HttpRequest,
        context: dict[str, Any],
        add: bool = False,
        change: bool = False,
        form_url: str = "",
        obj: Post | None = None,
    ) -> HttpResponse:
        """Render the form under the title of its kind, unless the context has an `add_title` for a new post.

        The form of a new post keeps its kind in its URL.
        """
        kind = context["adminform"].form.only_kind
        if obj:
            # The post is loaded again, because an invalid form has written its values into `obj`.
            stored = Post.objects.get(pk=obj.pk)
            context |= {"title": stored.kind.change_title, "section": stored.kind.desk_section, "stored": stored}
        elif kind:
            title = context.get("add_title", kind.add_title)
            context |= {"title": title, "section": kind.desk_section, "back_link": kind.link_to_list()}
            form_url = form_url or f"?kind={kind.name}"
        return super().render_change_form(request, context, add, change, form_url, obj)

    def response_add(self, request: HttpRequest, obj: Post, post_url_continue: str | None = None) -> HttpResponse:
        """Report a new post that was saved as a draft, and show its overview."""
        if "_save" in request.POST:
            return self._report_saved(request, obj)
        return super().response_add(request, obj, post_url_continue)

    def response_change(self, request: HttpRequest, obj: Post) -> HttpResponse:
        """Report an edited post, and show its overview."""
        if "_save" in request.POST:
            return self._report_saved(request, obj)
        return super().response_change(request, obj)

    def _report_saved(self, request: HttpRequest, post: Post) -> HttpResponse:
        """Say that the post was saved in the words of its kind. Django's message would call every kind a post."""
        messages.success(request, post.kind.saved_message)
        return self.response_post_save_change(request, post)

    def preview(self, request: HttpRequest, record: Post) -> HttpResponse:
        """Render a preview of the post's public page from the edit form's unsaved values, without new uploads.

        The preview button that the user pressed decides the language.
        """
        if "picture" in request.FILES:
            messages.info(request, gettext("The chosen picture is put into the text once the post is saved."))
        if "new_files" in request.FILES:
            messages.info(request, gettext("The chosen files are listed once the post is saved."))
        # The page needs this time, which is otherwise set by saving.
        record.updated_at = timezone.now()
        return self.render_preview(request, record, request.POST["_preview"])

    def preview_saved(self, request: HttpRequest, pk: int, language: str) -> HttpResponse:
        """Render the page of the post as it is saved, whether or not it is published."""
        return self.render_preview(request, self.get_editable_or_404(request, pk), language, is_saved=True)

    def render_preview(self, request: HttpRequest, post: Post, language: str, is_saved: bool = False) -> HttpResponse:
        """Render the post's page as an anonymous visitor would see it. An unknown language means Lithuanian."""
        if language != "en":
            language = "lt"
        with translation.override(language):
            context = {**preview_context(post), "is_preview": True, "is_saved": is_saved}
            return render(request, "news/preview.html", context)
