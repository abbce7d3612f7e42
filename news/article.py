"""What a post's page shows to all of its readers alike. The panel beside it is personal, and comes from the kind."""

from typing import Any

from django.conf import settings
from django.db.models import Q
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils.safestring import SafeString

from cluster_portal.base.text.bilingual import text_language
from cluster_portal.base.text.cleaning import unaccented_lower_words
from cluster_portal.base.uploads.light_copies import JPEG_SUFFIX
from cluster_portal.base.uploads.photos import dimensions_from_name
from cluster_portal.page_cache.parts import cached_part
from members.directory import schema_org, social_image
from members.directory.cards import Card, build_member_cards
from members.models import Member
from news.kinds import NewsKind, kind_flag_field_names
from news.models import Post, PostQuerySet
from news.slugs import get_post_by_slug_or_404


@cached_part
def article_context_or_404(slug: str, *, is_for_member: bool) -> dict[str, Any]:
    """Return `article_context` for the post that has or had this slug. Raise Http404 if there is none to read.

    `is_for_member` is the user's `may_read_for_members`. Unknown slugs raise, so they cannot fill the cache.
    """
    readable = Post.objects.for_reader(is_for_member=is_for_member)
    post = get_post_by_slug_or_404(readable.select_related("member__municipality"), slug)
    return article_context(post, readable)


def article_context(post: Post, readable: PostQuerySet) -> dict[str, Any]:
    """Return the template context of a post's page without its panel. The post may be an unsaved preview.

    `readable` has the posts that the page may link to.
    """
    member = None
    if post.member and post.member.status == Member.Status.ACTIVE:
        member = post.member
    context = {
        **_newer_and_older_posts(post, readable),
        "post": post,
        "description": post.summary or post.beginning or post.title,
        "lead": post.lead,
        "text": render_to_string("news/text.html", {"post": post}),
        "linked_data": _article_json_ld(post, member),
        "member": member,
    }
    if member:
        context["cards"] = cards_beside(post, member)
        # A member shares the cluster's news about it with people who do not know the cluster.
        if isinstance(post.kind, NewsKind) and not post.is_from_member and not post.members_only:
            context["introduces_cluster"] = True
            context["shared_picture"] = (reverse("members:picture", args=[member.slug]), *social_image.SIZE)
    picture = post.first_picture
    # The service that makes a preview is not logged in, so it could not fetch the picture of a members-only post.
    if picture and not post.members_only:
        jpeg_url = reverse("media", args=[picture.name + JPEG_SUFFIX])
        context["shared_picture"] = (jpeg_url, *dimensions_from_name(picture.name))
        context["shared_picture_alt"] = picture.alt
    return context


def cards_beside(post: Post, member: Member) -> list[Card]:
    """Return a list of the member's card from the directory. It does not repeat a summary that the post has."""
    (card,) = build_member_cards([member], words=[])
    if " ".join(unaccented_lower_words(member.summary)) in " ".join(unaccented_lower_words(post.summary)):
        card.summary = SafeString()
    return [card]


def _newer_and_older_posts(post: Post, readable: PostQuerySet) -> dict[str, Post | None]:
    """Return `{"newer": ..., "older": ...}`: the readable posts of the same list next to this one, or None."""
    if not post.kind.is_news:
        return {"newer": None, "older": None}
    posts = readable.plain_news()
    if post.is_event or post.is_call:
        posts = readable.events_and_calls()
    posts = posts.only("slug", "title_lt", "title_en", *kind_flag_field_names())
    time = post.published_at
    # The preview of a new post has no primary key.
    pk = post.pk or 0
    is_newer = Q(published_at__gt=time) | Q(published_at=time, pk__gt=pk)
    is_older = Q(published_at__lt=time) | Q(published_at=time, pk__lt=pk)
    return {
        "newer": posts.filter(is_newer).order_by("published_at", "pk").first(),
        "older": posts.filter(is_older).first(),
    }


def _article_json_ld(post: Post, member: Member | None) -> list[dict[str, Any]]:
    """Return the schema.org objects for a post's page: the article, the event if it is one, and the breadcrumbs.

    `member` is the member that the article is about, if any.
    """
    if not post.kind.is_news:
        return post.kind.linked_data()
    page_url = settings.SITE_URL + post.get_absolute_url()
    properties = {
        "@type": "NewsArticle",
        "@id": page_url,
        "mainEntityOfPage": page_url,
        "headline": post.title,
        "description": post.summary,
        "inLanguage": text_language(post, "title"),
        "datePublished": post.published_at.isoformat(),
        "dateModified": max(post.published_at, post.updated_at).isoformat(),
        "author": schema_org.cluster_json_ld(),
        "publisher": schema_org.cluster_json_ld(),
    }
    if member:
        member_url = settings.SITE_URL + member.get_absolute_url()
        properties["about"] = {"@type": "Organization", "@id": member_url, "name": member.name}
        if post.is_from_member:
            properties["author"] = properties["about"]
    article = {name: value for name, value in properties.items() if value}
    breadcrumbs = schema_org.breadcrumbs_json_ld(
        (str(post.kind.list_title), reverse(post.kind.list_url_name)), (post.title, "")
    )
    return [article, *post.kind.linked_data(), breadcrumbs]
