"""The desk's messages about a page. Django's own would call it a post."""

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.utils.translation import gettext as _

from cluster_portal.desk.overviews import AdminWithOverview
from news.models import Post


class PageMessages(AdminWithOverview[Post]):
    """The part of `PostAdmin` that reports a saved page."""

    def response_add(self, request: HttpRequest, obj: Post, post_url_continue: str | None = None) -> HttpResponse:
        """Show the overview of a new page that was saved as a draft."""
        if obj.is_page and "_save" in request.POST:
            return self._report_saved(request, obj)
        return super().response_add(request, obj, post_url_continue)

    def response_change(self, request: HttpRequest, obj: Post) -> HttpResponse:
        """Show the overview of a page that was edited."""
        if obj.is_page and "_save" in request.POST:
            return self._report_saved(request, obj)
        return super().response_change(request, obj)

    def _report_saved(self, request: HttpRequest, page: Post) -> HttpResponse:
        """Say that the page was saved, and redirect to its overview."""
        messages.success(request, _("The page was saved."))
        return self.response_post_save_change(request, page)
