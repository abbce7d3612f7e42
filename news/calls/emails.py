"""What is said about a call once it is out; the call itself is emailed as invitations are (`news/emails.py`)."""

from datetime import datetime, time, timedelta

from django.db import transaction
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.desk.permissions import DeskArea, staff
from cluster_portal.mail.outbox import queue_mails
from members.emails import to_people
from members.mailings import people_by_member
from members.models import Member
from members.reach import Reach, reach_among
from news.emails import absolute, not_yet_told
from news.models import Post

NOTICE = timedelta(days=7)
MORNING = time(9)


def key_of(post: Post) -> str:
    """The series of these emails, with which their keys begin too. Announcements have the post's topic as theirs."""
    return f"call:{post.pk}"


def interested(post: Post) -> Reach:
    """One person of each interested member: whoever answered, or a colleague if that person cannot be emailed."""
    answered_by = dict(post.answers.standing().values_list("member", "email"))
    people = people_by_member(Member.objects.filter(pk__in=answered_by))
    for member, its_people in people.items():
        its_people.sort(key=lambda person: person.email.lower() != answered_by[member.pk])
        people[member] = [person._replace(name=member.name) for person in its_people]
    gone = [member.pk for member in people if member.status != Member.Status.ACTIVE]
    excluded = dict.fromkeys(gone, _("They have left the cluster or are suspended:"))
    return reach_among(people, announcement="", one_of_each=True, excluded=excluded)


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
