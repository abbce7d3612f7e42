"""Template tags for the tab "Emails" of a post's overview."""

from django import template
from django.template import Context

from news.emails_tab import count_rows, rows_about
from news.models import Post

register = template.Library()
register.simple_tag(count_rows, name="count_emails_about")


@register.inclusion_tag("admin/news/post/emails.html", takes_context=True)
def emails_about(context: Context, post: Post) -> dict[str, object]:
    """Render the card that lists the emails about the post."""
    return {"rows": rows_about(post, links_to_outbox="settings" in context["areas"])}
