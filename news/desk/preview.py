"""Previews of a post's public page at the desk."""

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils import timezone, translation
from django.utils.translation import gettext

from cluster_portal.desk.admin import DeskAdmin
from news.models import Post
from news.views import preview_context


def preview_unsaved(request: HttpRequest, post: Post) -> HttpResponse:
    """Render a preview of the post's public page from the edit form's unsaved values, without new uploads.

    The preview button that the user pressed decides the language.
    """
    if "picture" in request.FILES:
        messages.info(request, gettext("The chosen picture is put into the text once the post is saved."))
    if "new_files" in request.FILES:
        messages.info(request, gettext("The chosen files are listed once the post is saved."))
    # The page needs this time, which is otherwise set by saving.
    post.updated_at = timezone.now()
    return render_preview(request, post, request.POST["_preview"])


def preview_saved(post_admin: DeskAdmin, request: HttpRequest, pk: int, language: str) -> HttpResponse:
    """Render the page of the post as it is saved, whether or not it is published."""
    return render_preview(request, post_admin.get_editable_or_404(request, pk), language, is_saved=True)


def render_preview(request: HttpRequest, post: Post, language: str, is_saved: bool = False) -> HttpResponse:
    """Render the post's page as an anonymous visitor would see it. An unknown language means Lithuanian."""
    if language != "en":
        language = "lt"
    with translation.override(language):
        context = {**preview_context(post), "is_preview": True, "is_saved": is_saved}
        return render(request, "news/preview.html", context)
