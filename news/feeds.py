"""The Atom feed of the news."""

import re
from urllib.parse import urlsplit

from django.conf import settings
from django.contrib.auth.decorators import login_not_required
from django.http import HttpRequest, HttpResponse
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils.feedgenerator import Atom1Feed
from django.utils.http import http_date
from django.utils.translation import get_language, gettext

from cluster_portal.identity.current import identity
from cluster_portal.page_cache.pages import public_page
from members.directory.dead_links import remove_links_to_inactive_members
from news.models import Post

POSTS_IN_FEED = 20
# The start of a link or a picture whose URL is a path on this site.
LOCAL_URL = re.compile(r'(href|src)="/(?!/)')


@login_not_required
@public_page()
def feed(request: HttpRequest) -> HttpResponse:
    """Serve the newest public posts as an Atom feed. All URLs start with SITE_URL, whichever host was requested."""
    cluster = identity()
    language = get_language()
    site = settings.SITE_URL
    licence = cluster.get_licence()
    news = Atom1Feed(
        title=gettext("News of the %(cluster)s") % {"cluster": cluster.genitive},
        link=site + reverse("news:list"),
        description=None,
        subtitle=gettext("New members, joint work and events of the cluster."),
        language=language,
        author_name=cluster.name,
        feed_url=site + reverse("news:feed"),
        feed_copyright=f"{licence.label}, {licence.url}",
    )
    for post in Post.objects.published().in_news().select_related("member")[:POSTS_IN_FEED]:
        source = render_to_string("news/source.html", {"post": post}).strip()
        facts = render_to_string("news/facts.html", {"post": post}).strip()
        html_with_absolute_urls = LOCAL_URL.sub(rf'\1="{site}/', remove_links_to_inactive_members(post.html))
        news.add_item(
            title=post.title,
            link=site + post.get_absolute_url(),
            description=source + facts + html_with_absolute_urls,
            # A tag URI (RFC 4151) stays the same when the slug, the title or the URL scheme changes.
            unique_id=f"tag:{urlsplit(site).hostname},2026:news/{language}/{post.pk}",
            pubdate=post.published_at,
            updateddate=post.kind.feed_updated_at(),
        )
    changed = http_date(news.latest_post_date().timestamp())
    return HttpResponse(news.writeString("utf-8"), news.content_type, headers={"Last-Modified": changed})
