"""The emails that follow a published call for partners. The call itself is sent by `news.mail.emails.send_post`."""

from datetime import datetime, time, timedelta

from django.db import transaction
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.desk.permissions import DeskArea, staff_with_access
from cluster_portal.mail.outbox import queue_mails
from cluster_portal.mail.placeholders import lazy_url
from members.emails import users_as_recipients
from members.mailing_recipients import MailingRecipients, find_recipients_and_left_out
from members.mailings import recipients_by_member
from members.models import Member
from news.mail.audiences import not_yet_emailed
from news.models import Post

# The staff are reminded this long before a call's last day, at this local time.
REMINDER_BEFORE_DEADLINE = timedelta(days=7)
MORNING = time(9)


def call_series_key(post: Post) -> str:
    """Return the label (`OutgoingMail.series`) shared by the follow-up emails about a call, such as "call:12".

    The invitations to the call have a different label, `post.topic`.
    """
    return f"call:{post.pk}"


def interested_member_recipients(post: Post) -> MailingRecipients:
    """Return whom to email about a call: one recipient for each member that answered it and has not withdrawn.

    That is the person who answered, or a colleague if that person cannot be emailed. Members that are not active get no
    email, and are listed in the result's `left_out`.
    """
    answered_by = dict(post.answers.standing().values_list("member", "email"))
    people = recipients_by_member(Member.objects.filter(pk__in=answered_by))
    for member, its_people in people.items():
        its_people.sort(key=lambda person: person.email.lower() != answered_by[member.pk])
        people[member] = [person._replace(name=member.name) for person in its_people]
    gone = [member.pk for member in people if member.status != Member.Status.ACTIVE]
    excluded = dict.fromkeys(gone, _("They have left the cluster or are suspended:"))
    return find_recipients_and_left_out(people, announcement="", one_of_each=True, excluded=excluded)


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
        )
