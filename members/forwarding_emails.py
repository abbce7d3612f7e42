"""Queues for a member's remaining people the recalled emails that the member must not miss.

Emails about fees are passed on by `fees/mail/access.py`.
"""

from datetime import timedelta

from django.db.models import Q
from django.utils import timezone, translation
from django.utils.translation import gettext as _

from cluster_portal.desk.permissions import DeskArea, staff_with_access
from cluster_portal.mail.models import TEST, Content, OutgoingMail
from cluster_portal.mail.outbox import deliverable_recipients, queue_copies
from cluster_portal.mail.words import SUBJECT_LENGTH
from members.directory.message_form import recipients
from members.emails import users_as_recipients
from members.mailings import departed_members, recipients_by_member
from members.models import Mailing, Member
from members.people.waiting_emails import Leaver

# A mailing that failed longer ago may be about a meeting that is over.
STALE_AFTER = timedelta(days=7)


def forward_recalled_message(leaver: Leaver, mail: OutgoingMail) -> None:
    """Pass on a message that somebody wrote to the member. The staff get it if it can reach nobody there."""
    if not mail.topic.startswith("member:") or mail.kind != "message":
        return
    # A worker may have delivered the message, and deleted its body, just before the recall.
    mail.refresh_from_db(fields=["content"])
    if mail.content is None:
        return
    if not leaver.is_whole_membership and (people := recipients(leaver.member)):
        queue_copies(mail, people)
        return
    if OutgoingMail.objects.filter(occasion=mail.occasion, status=OutgoingMail.Status.SENT).exists():
        return
    # The text is addressed to the member, so only the subject can tell the staff what to do with it.
    with translation.override(mail.language):
        request = _("Please pass on to the member")
    # The copies for several people share one text, which may have the request already.
    prefix = f"{request} – "
    subject = prefix + mail.full_subject.removeprefix(prefix)
    Content.objects.filter(pk=mail.content.pk).update(subject=subject[:SUBJECT_LENGTH])
    queue_copies(mail, users_as_recipients(staff_with_access(DeskArea.MEMBERS)))


def forward_recalled_mailing(leaver: Leaver, mail: OutgoingMail) -> None:
    """Pass on the coordinator's email if it is a mandatory notice, or if its recipient's address was corrected.

    If nobody remains for a mandatory notice, record that it has missed the member.
    """
    member = leaver.member
    if leaver.is_whole_membership or not mail.topic.startswith("mailing:") or mail.kind == TEST:
        return
    if mail.status != OutgoingMail.Status.QUEUED and mail.created_at < timezone.now() - STALE_AFTER:
        return
    for_member = Mailing.objects.filter(Q(members=member) | Q(members__merged_into=member))
    mailing = for_member.filter(pk=mail.topic_pk).first()
    if mailing is None or member in departed_members(mailing):
        return
    candidates = recipients_by_member(Member.objects.filter(pk=member.pk), mailing.roles)[member]
    if not mailing.duty:
        queue_copies(mail, [person for person in candidates if person.email.lower() == leaver.new_address])
        return
    people = deliverable_recipients("", candidates)
    if not people:
        mailing.missed_members.add(member)
    elif not mail.has_copy_for_any(person.email for person in people):
        queue_copies(mail, people[:1])
