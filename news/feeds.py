"""The feed of the news."""

import re
from urllib.parse import urlsplit

from django.conf import settings
from django.contrib.auth.decorators import login_not_required
from django.http import HttpRequest, HttpResponse
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils import timezone
from django.utils.feedgenerator import Atom1Feed
from django.utils.http import http_date
from django.utils.translation import get_language, gettext

from cluster_portal.identity.current import identity
from cluster_portal.page_cache.pages import public_page
from news.models import Post


@login_not_required
@public_page()
def feed(request: HttpRequest) -> HttpResponse:
    """The twenty newest published posts. Every address starts with SITE_URL, whatever host was asked."""
    cluster, language, site = identity(), get_language(), settings.SITE_URL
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
    for post in Post.objects.published()[:20]:
        facts = render_to_string("news/facts.html", {"post": post}).strip()
        closed = [post.closes_at] if post.is_call and post.closes_at <= timezone.now() else []  # readers fetch it again
        news.add_item(
            title=post.title,
            link=site + post.get_absolute_url(),
            # The whole text, its links to the portal's own pages and pictures made absolute
            description=facts + re.sub(r'(href|src)="/(?!/)', rf'\1="{site}/', post.html),
            # A tag URI (RFC 4151) that outlives a changed slug, title or scheme
            unique_id=f"tag:{urlsplit(site).hostname},2026:news/{language}/{post.pk}",
            pubdate=post.published_at,
            updateddate=max(post.published_at, post.updated_at, *closed),
        )
    changed = http_date(news.latest_post_date().timestamp())
    return HttpResponse(news.writeString("utf-8"), news.content_type, headers={"Last-Modified": changed})
