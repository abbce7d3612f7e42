"""Reminds the staff of the calls that close soon."""

from datetime import datetime, time, timedelta

from django.db import transaction
from django.utils import timezone

from cluster_portal.desk.permissions import DeskArea, staff_with_access
from cluster_portal.mail.outbox import queue_mails
from cluster_portal.mail.placeholders import lazy_url
from members.people.emails import users_as_recipients
from news.calls.emails import call_series_key
from news.mail.audiences import not_yet_emailed
from news.models import Post

# The staff are reminded this long before a call's last day, at this local time.
REMINDER_BEFORE_DEADLINE = timedelta(days=7)
MORNING = time(9)


@transaction.atomic
def remind_staff_of_closing_calls() -> None:
    """Email the staff who manage the news a reminder of each call for partners that closes within a week.

    Each call gets one reminder, and another if its last day is moved. A call that was published within that last week
    gets none.
    """
    for post in Post.objects.live().open_calls().filter(answer_by__lte=timezone.localdate() + REMINDER_BEFORE_DEADLINE):
        remind_at = datetime.combine(
            post.answer_by - REMINDER_BEFORE_DEADLINE, MORNING, timezone.get_default_timezone()
        )
        if not post.published_at < remind_at <= timezone.now():
            continue
        key = f"{call_series_key(post)}:closes:{post.answer_by}"
        queue_mails(
            key=key,
            recipients=not_yet_emailed(key, users_as_recipients(staff_with_access(DeskArea.NEWS))),
            template="news/emails/call_closes",
            context={
                "post": post,
                "count": post.answers.standing().count(),
                "link": lazy_url("admin:news_post_overview", post.pk),
            },
            topic=post.topic,
            series=call_series_key(post),
            kind="closes",
            roles=["desk:news"],
        )
