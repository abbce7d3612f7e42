"""Queues for a member's remaining people the recalled emails that the member must not miss.

Emails about fees are passed on by `fees/redirecting.py`.
"""

from datetime import timedelta

from django.utils import timezone

from cluster_portal.desk.permissions import DeskArea, staff
from cluster_portal.mail.models import TEST, OutgoingMail
from cluster_portal.mail.outbox import deliverable_recipients, queue_copies
from members.directory.writing import recipients
from members.emails import to_people
from members.mailings import people_by_member
from members.models import Mailing, Member

# A mandatory notice that failed longer ago may be about a meeting that is over.
STALE_AFTER = timedelta(days=7)


def pass_on_message(member: Member, mail: OutgoingMail) -> None:
    """Pass on a message that somebody wrote to the member. If nobody remains, the staff get it."""
    if mail.topic.startswith("member:") and mail.kind == "message":
        people = recipients(member) or to_people(staff(DeskArea.MEMBERS))
        queue_copies(mail, people)


def pass_on_mandatory_notice(member: Member, mail: OutgoingMail) -> None:
    """Pass on the coordinator's mandatory notice. If nobody remains, record that it has missed the member."""
    if not mail.topic.startswith("mailing:") or mail.kind == TEST:
        return
    if mail.status != OutgoingMail.Status.QUEUED and mail.created_at < timezone.now() - STALE_AFTER:
        return
    mailing = Mailing.objects.exclude(duty="").filter(pk=mail.topic_pk).first()
    if mailing is None:
        return
    candidates = people_by_member(Member.objects.filter(pk=member.pk), mailing.roles)[member]
    people = deliverable_recipients("", candidates)
    if not people:
        mailing.missed_members.add(member)
    elif not mail.reaches_any(person.email for person in people):
        queue_copies(mail, people[:1])
