"""Emails for members that still wait in the outbox are not sent to somebody who has lost access meanwhile."""

from django.db.models import Q
from django.db.models.functions import Lower

from cluster_portal.mail.models import LETTER, TEST, Announcement, OutgoingMail
from members.people.represented import represented_by
from members.people.shutting_out import Loss
from news.emails import give_up
from news.models import Post


def recall_mails_for_members(loss: Loss) -> None:
    """Emails to the participants of an event follow the registration instead (see `events/freeing.py`)."""
    outside = [one for one in loss.addresses if not represented_by(one).exclude(pk=loss.member.pk).exists()]
    closed_topics = [post.topic for post in Post.objects.filter(members_only=True).only("pk")]
    for_members = (
        Q(announcement=Announcement.MAILINGS)
        | Q(topic__startswith="mailing:")
        | Q(announcement=Announcement.NEWS, topic__in=closed_topics)
        | Q(series__startswith="call:", kind=LETTER)
    )
    theirs = OutgoingMail.objects.alias(address=Lower("to")).filter(for_members, address__in=outside)
    give_up(theirs.exclude(kind=TEST))
