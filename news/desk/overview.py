"""The overview of a post at the desk. Its kind chooses the template and adds what that needs."""

from typing import Any

from django.http import HttpRequest, HttpResponse
from django.template.response import TemplateResponse
from django.utils.functional import Promise, SimpleLazyObject

from cluster_portal.desk.overviews import AdminWithOverview
from cluster_portal.desk.timeline import Timeline, logged_entries
from news.models import Post


class OverviewPage(AdminWithOverview[Post]):
    """The part of `PostAdmin` that shows a post's overview, and marks the section of its kind in the bar."""

    def overview(self, request: HttpRequest, record: Post, **extra: object) -> HttpResponse:
        """Render the post's overview with the tab that `?tab=` names. `extra` is added to the context."""
        kind = record.kind
        context = {
            "section": kind.desk_section,
            "back_link": kind.link_to_list(),
            "post": record,
            "tab": request.GET.get("tab", ""),
            # Only the details show the timeline, so the other tabs do not load it.
            "timeline": SimpleLazyObject(lambda: Timeline(request, record, logged_entries(record))),
            **kind.overview_context(request),
            **extra,
        }
        return self.show(request, kind.overview_template, record.title, **context)

    def show(self, request: HttpRequest, template: str, title: str | Promise, **context: Any) -> TemplateResponse:
        """Render a page of this admin. The page of a step belongs to the section of its post's kind."""
        record = context.get("record")
        if isinstance(record, Post):
            context.setdefault("section", record.kind.desk_section)
        return super().show(request, template, title, **context)
