"""Finding a post by its current or a former slug, since links in emails and calendars cannot be updated.

The history of posts records every slug, so nothing else needs to be stored.

A generated slug never reuses a former one. Staff may give one to another post, such as next year's conference, and are
then warned that the old links will lead there.
"""

from django.db.models import Subquery
from django.db.models.functions import Coalesce
from django.http import Http404

from news.models import Post, PostQuerySet


def get_post_by_slug_or_404(posts: PostQuerySet, slug: str) -> Post:
    """Return the post among `posts` that has the slug, or else the one that had it last. Raises Http404.

    Pass only posts that the visitor may read, so that an old link does not reveal the new slug to anybody else.
    """
    post = posts.filter(slug=slug).first() or posts.formerly_at(slug).first()
    if post is None:
        raise Http404
    return post


def find_public_post(slug: str) -> Post | None:
    """Return the public post that has the slug or had it last, in one query, because the 404 handler calls this."""
    posts = Post.objects.published()
    current = Subquery(posts.filter(slug=slug).values("pk"))
    former = Subquery(posts.formerly_at(slug).values("pk")[:1])
    return posts.filter(pk=Coalesce(current, former)).first()
