"""Cancels unsent emails that are meant for members when their recipient loses access."""

from django.db.models import Q
from django.db.models.functions import Lower

from cluster_portal.mail.models import LETTER, TEST, Announcement, OutgoingMail
from members.people.represented import represented_by
from members.people.shutting_out import Loss
from news.emails import recall_and_free_keys
from news.models import Post


def recall_mails_for_members(loss: Loss) -> None:
    """Cancel the unsent members-only emails and mailings to people who are losing their access to a member.

    `loss` names the member and these people's email addresses. People who still represent another member keep their
    emails. Emails to an event's participants are handled by `events/freeing.py` instead.
    """
    without_access = []
    for address in loss.addresses:
        if not represented_by(address).exclude(pk=loss.member.pk).exists():
            without_access.append(address)
    members_only_topics = [post.topic for post in Post.objects.filter(members_only=True).only("pk")]
    for_members = (
        Q(announcement=Announcement.MAILINGS)
        | Q(topic__startswith="mailing:")
        | Q(announcement=Announcement.NEWS, topic__in=members_only_topics)
        | Q(series__startswith="call:", kind=LETTER)
    )
    theirs = OutgoingMail.objects.alias(address=Lower("to")).filter(for_members, address__in=without_access)
    recall_and_free_keys(theirs.exclude(kind=TEST))
