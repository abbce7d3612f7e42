"""Factories for the tests of pages."""

from news.models import Post


def page(slug: str = "projektai", **fields) -> Post:
    """Create a published page whose title is its slug."""
    usual = {"title_lt": slug.capitalize(), "body_lt": "Tekstas", "status": Post.Status.PUBLISHED}
    return Post.objects.create(slug=slug, is_page=True, **{**usual, **fields})
