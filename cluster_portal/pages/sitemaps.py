"""The map of the public pages for search engines, each page in both languages; addresses start with SITE_URL."""

from datetime import datetime
from typing import Any
from urllib.parse import urlsplit

from django.conf import settings
from django.contrib.auth.decorators import login_not_required
from django.contrib.sitemaps import Sitemap, views
from django.http import Http404, HttpRequest, HttpResponse
from django.views.decorators.http import require_safe

from cluster_portal.base.addresses import address
from cluster_portal.page_cache.pages import public_page
from members.models import Member
from news.models import Post

STANDING = ("home", "about", "how-to-join", "open-data", "embed", "personal-data", "members:list", "news:list")


class PublicPages(Sitemap):
    """The standing pages by their names, every post and every public member."""

    i18n = alternates = True

    def items(self) -> list[str | Post | Member]:
        shown = Post.objects.published(), Member.objects.public()
        events = ["events:list"] if Post.objects.published().events_and_calls().exists() else []
        return [*STANDING, *events, *(record for records in shown for record in records.only("slug", "updated_at"))]

    def location(self, item: str | Post | Member) -> str:
        return address(item) if isinstance(item, str) else item.get_absolute_url()

    def lastmod(self, item: str | Post | Member) -> datetime | None:
        return None if isinstance(item, str) else item.updated_at

    def get_protocol(self, protocol: str | None = None) -> str:
        return urlsplit(settings.SITE_URL).scheme

    def get_domain(self, site: Any = None) -> str:
        return urlsplit(settings.SITE_URL).netloc


@login_not_required
@require_safe
@public_page()
def sitemap(request: HttpRequest, number: int = 1) -> HttpResponse:
    """/sitemap.xml, which is also the first and only one of its numbered files: one holds 50,000 addresses."""
    if number != 1:
        raise Http404
    return views.sitemap(request, {"pages": PublicPages})
