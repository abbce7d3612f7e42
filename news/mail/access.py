"""Which waiting emails about posts a person keeps after losing access (`members/people/waiting_emails.py`)."""

from cluster_portal.desk.permissions import DeskArea
from cluster_portal.mail.models import Announcement, OutgoingMail, Subscription
from members.people import waiting_emails
from members.people.waiting_emails import Leaver
from news.calls import emails as call_emails
from news.events import emails as event_emails
from news.models import CallAnswer, Post, Proposal
from news.proposals.emails import ACCEPTED

# Without these emails, a person would come to an event at which they have no place.
CANCELLATIONS = ("place_withdrawn", "registration_cancelled", "event_cancelled")


def may_keep_email_about_post(leaver: Leaver, mail: OutgoingMail) -> bool:
    """Keep what the person still gets as a participant, a subscriber, one of the staff or for another member."""
    post = Post.objects.filter(pk=mail.topic_pk).first()
    if mail.kind in CANCELLATIONS:
        return True
    if post is None:
        return False
    if mail.series == event_emails.event_series_key(post):
        as_guest = post.registrations.filter(email=leaver.address, member=None)
        return post.admits_guests or bool(leaver.remaining_active_member_pks) or as_guest.exists()
    if not mail.series or mail.kind == "closes":
        return leaver.works_on(DeskArea.NEWS)
    if mail.series == call_emails.call_series_key(post):
        return post.answers.filter(member__in=leaver.remaining_active_member_pks).exists()
    if leaver.remaining_active_member_pks:
        return True
    return not post.members_only and (mail.announcement == Announcement.NEWS or is_subscriber(leaver))


def may_keep_mailing_or_public_post(leaver: Leaver, mail: OutgoingMail) -> bool:
    """Also keep a public post that was mailed to members, if it takes the place of the subscriber's own email."""
    if waiting_emails.may_keep_mailing(leaver, mail):
        return True
    public_posts = Post.objects.published().only("pk")
    return is_subscriber(leaver) and mail.occasion in {post.topic for post in public_posts}


def is_subscriber(leaver: Leaver) -> bool:
    """Return whether the person has subscribed to the public news."""
    return Subscription.objects.wanting(Announcement.NEWS).filter(address=leaver.address).exists()


def may_keep_email_with_answer(leaver: Leaver, mail: OutgoingMail) -> bool:
    """Keep an answer to a call while its author acts for the member that proposed the call."""
    return CallAnswer.objects.filter(pk=mail.topic_pk, post__member__in=leaver.remaining_active_member_pks).exists()


def may_keep_email_about_proposal(leaver: Leaver, mail: OutgoingMail) -> bool:
    """Keep the decision on a proposal while its author acts for the member that proposed it.

    The staff keep their reminder while they work on the news.
    """
    if mail.kind == "proposal_waiting":
        return leaver.works_on(DeskArea.NEWS)
    if not mail.topic.startswith(ACCEPTED):
        return Proposal.objects.filter(pk=mail.topic_pk, member__in=leaver.remaining_active_member_pks).exists()
    post = Post.objects.filter(pk=mail.topic_pk).first()
    if post is None:
        # The draft was deleted, so its member is no longer known.
        return bool(leaver.remaining_active_member_pks)
    return post.member_id in leaver.remaining_active_member_pks
