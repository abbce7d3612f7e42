"""Reminds the staff of the proposed events and partner searches whose day is near."""

from datetime import datetime, time, timedelta

from django.db import transaction
from django.db.models.functions import Coalesce, TruncDate
from django.utils import timezone

from cluster_portal.desk.permissions import DeskArea, staff_with_access
from cluster_portal.mail.models import REMINDER
from cluster_portal.mail.outbox import queue_mails
from cluster_portal.mail.placeholders import lazy_url
from members.people.emails import users_as_recipients
from news.mail.audiences import not_yet_emailed
from news.models import Proposal

# A coordinator who comes to the desk once a week finds a later proposal there, with a week left for members to respond.
NEAR = timedelta(days=14)


@transaction.atomic
def remind_staff_of_near_proposals() -> None:
    """Email the staff who manage the news about each waiting proposal whose start or last day to answer is near.

    A proposal gets one email, and another if its author sends it again, because that recalls an unsent one.
    """
    today = timezone.localdate()
    dated = Proposal.objects.to_decide().annotate(day=Coalesce(TruncDate("starts_at"), "answer_by"))
    # The lock keeps an email from outliving a proposal that is being deleted.
    near = dated.filter(day__range=(today, today + NEAR)).select_for_update(skip_locked=True, of=["self"])
    for proposal in near:
        key = f"{proposal.topic}:near:{proposal.sent_at.timestamp()}"
        end_of_day = datetime.combine(proposal.day, time.max, timezone.get_default_timezone())
        queue_mails(
            key=key,
            recipients=not_yet_emailed(key, users_as_recipients(staff_with_access(DeskArea.NEWS))),
            template="news/emails/proposal_waiting",
            context={
                "title": proposal.title,
                "day": proposal.day,
                "too_late_at": end_of_day,
                "link": lazy_url("admin:news_post_proposal", proposal.pk),
            },
            topic=proposal.topic,
            series=proposal.topic,
            kind=REMINDER,
            roles=["desk:news"],
        )
