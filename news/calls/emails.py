"""What is said about a call once it is out; the call itself is emailed as invitations are (`news/emails.py`)."""

from datetime import datetime, time, timedelta

from django.db import transaction
from django.utils import timezone

from cluster_portal.desk.permissions import DeskArea, staff
from cluster_portal.mail.outbox import Recipient, queue_mails, willing
from members.emails import to_people
from members.mailings import people_of
from members.models import Member
from news.emails import absolute, not_yet_told
from news.models import Post

NOTICE = timedelta(days=7)
MORNING = time(9)


def key_of(post: Post) -> str:
    """The series of these emails, with which their keys begin too. Announcements have the post's topic as theirs."""
    return f"call:{post.pk}"


def interested(post: Post) -> list[Recipient]:
    """Of each active member that is interested, whoever answered; where that person has gone or is not known, another."""
    answers = post.answers.standing().filter(member__status=Member.Status.ACTIVE)
    chosen = []
    for answer in answers.prefetch_related("member__representatives__user"):
        people = willing("", people_of(answer.member, []))
        people.sort(key=lambda person: person.email.lower() != answer.email)
        chosen += [person._replace(name=answer.member.name) for person in people[:1]]
    return willing("", chosen)


@transaction.atomic
def remind() -> None:
    """Tell those who work on the news a week before each last day that a call has; not of one that appeared since."""
    for post in Post.objects.live().open_calls().filter(answer_by__lte=timezone.localdate() + NOTICE):
        morning = datetime.combine(post.answer_by - NOTICE, MORNING, timezone.get_default_timezone())
        if post.published_at < morning <= timezone.now():
            key = f"{key_of(post)}:closes:{post.answer_by}"
            queue_mails(
                key=key,
                recipients=not_yet_told(key, to_people(staff(DeskArea.NEWS))),
                template="news/emails/call_closes",
                context={
                    "post": post,
                    "count": post.answers.standing().count(),
                    "link": absolute("admin:news_post_change", post.pk),
                },
                topic=post.topic,
                series=key_of(post),
                kind="closes",
            )
