"""Template tags for the tab "Emails" of a post's overview."""

from django import template
from django.template import Context

from news.desk.emails_tab import count_email_rows, email_rows_for_post
from news.models import Post
from news.tasks import posts_to_mail

register = template.Library()


@register.simple_tag(takes_context=True)
def count_emails_about(context: Context, post: Post) -> int:
    """Return the number of the emails about the post that the user may see."""
    return count_email_rows(post, with_members="members" in context["areas"])


@register.inclusion_tag("admin/news/post/emails.html", takes_context=True)
def emails_about(context: Context, post: Post) -> dict[str, object]:
    """Render the card that lists the emails about the post."""
    areas = context["areas"]
    rows = email_rows_for_post(post, links_to_outbox="settings" in areas, with_members="members" in areas)
    return {
        "post": post,
        "areas": areas,
        "rows": rows,
        "is_about_to_go_out": not rows and posts_to_mail().filter(pk=post.pk).exists(),
    }
