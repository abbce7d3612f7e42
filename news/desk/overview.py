"""The overview of a post at the desk. Its kind chooses the template and adds what that needs."""

from django.http import HttpRequest, HttpResponse
from django.utils.functional import SimpleLazyObject

from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.desk.timeline import Timeline, logged_entries
from news.models import Post
from news.tasks import has_missed_its_emails


def post_overview(post_admin: DeskAdmin, request: HttpRequest, post: Post, **extra: object) -> HttpResponse:
    """Render the post's overview with the tab that `?tab=` names. `extra` is added to the context."""
    kind = post.kind
    context = {
        "section": kind.desk_section,
        "back_link": kind.link_to_list(),
        "post": post,
        "has_missed_its_emails": has_missed_its_emails(post),
        "tab": request.GET.get("tab", ""),
        # Only the details show the timeline, so the other tabs do not load it.
        "timeline": SimpleLazyObject(lambda: Timeline(request, post, logged_entries(post, kind.from_admin_log))),
        **kind.overview_context(request),
        **extra,
    }
    return post_admin.show(request, kind.overview_template, post.title, **context)
