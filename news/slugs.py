"""Finding a post by a slug that it had before, since emails and calendars keep their links for good.

The history of posts records every slug, so nothing else needs to be stored.
"""

from django.http import Http404

from news.models import Post, PostQuerySet


def find_post(posts: PostQuerySet, slug: str) -> Post:
    """The one of `posts` that has the slug, or else the one that had it last. Raises Http404.

    `posts` are those that the visitor may read, so an old link never tells anybody else the new slug.
    """
    post = posts.filter(slug=slug).first() or posts.formerly_at(slug).first()
    if post is None:
        raise Http404
    return post
