"""Inviting people to an event or a call after it was published, for the first time or again.

The functions that queue emails expect the caller to hold the post's row lock.
"""

from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple

from django.db.models import Count, Max, QuerySet
from django.db.models.functions import Lower
from django.utils.translation import gettext as _

from cluster_portal.mail.models import Announcement, OutgoingMail, OutgoingMailQuerySet
from cluster_portal.mail.outbox import Recipient, deliverable_recipients
from members.mailing_recipients import Reach, reach_among
from members.mailings import people_by_member
from members.models import Member
from news.mail import audiences, emails
from news.models import Post

Status = OutgoingMail.Status


class InvitationsSent(NamedTuple):
    """How many people were invited to an event or a call, and when the latest invitation was queued."""

    people: int
    last_at: datetime | None


@dataclass(frozen=True)
class Unanswered:
    """The invited people who have not responded and can be invited again."""

    members: Reach
    # News subscribers, and the guests from the waiting list of an earlier event.
    others: list[Recipient]

    @property
    def people(self) -> list[Recipient]:
        """Return the members' people and the others together."""
        return self.members.recipients + self.others


def invitations(post: Post) -> OutgoingMailQuerySet:
    """Return the post's first and repeated invitations. They are its only announcements with a personal link."""
    return emails.mails_about(post).filter(confidential=True)


def invitations_sent(post: Post) -> InvitationsSent:
    """Return how many people were invited and when, with one query. Cancelled emails do not count."""
    mails = invitations(post).exclude(status=Status.DISCARDED)
    return InvitationsSent(**mails.aggregate(people=Count(Lower("to"), distinct=True), last_at=Max("created_at")))


def latest_invitation_id(post: Post) -> int:
    """Return the primary key of the post's latest invitation, or 0. It changes whenever somebody is invited."""
    return invitations(post).aggregate(latest=Max("pk"))["latest"] or 0


def uninvited_subscribers(post: Post) -> list[Recipient]:
    """Return the news subscribers who have not been emailed about the post, and have not responded to it."""
    responded = audiences.addresses_of(Member.objects.filter(pk__in=audiences.members_not_to_invite(post)))
    subscribers = _wanting_news(post, audiences.subscribers(post).people, responded)
    invited, others = audiences.split_by_email(post, subscribers)
    return invited + others


def unanswered(post: Post, members: QuerySet[Member]) -> Unanswered:
    """Return who can be invited again among the people of `members`, the subscribers and an earlier waiting list.

    A member has responded once it has answered the call, or one of its people is on the event's list. A person who
    cancelled has responded for themselves only. Everybody is invited again on the same grounds as the first time, so
    that the same opt-out applies.
    """
    grounds = dict(invitations(post).values_list(Lower("to"), "announcement"))
    unsent = invitations(post).filter(status__in=[Status.QUEUED, Status.SENDING])
    on_the_way = set(unsent.values_list(Lower("to"), flat=True))
    registered = audiences.registered_addresses(post)
    responded = audiences.members_not_to_invite(post)
    on_the_list = post.registrations.listed().exclude(member=None).values_list("member", flat=True)
    responded |= dict.fromkeys(on_the_list, _("Somebody of theirs has registered:"))

    def reason_to_skip(person: Recipient) -> str:
        """Return why this person of a member is not invited again, or an empty string."""
        if person.email.lower() in registered:
            return _("They have registered or cancelled already:")
        if person.email.lower() in on_the_way:
            return _("Their last invitation is still being sent:")
        return ""

    invited_people = {}
    for member, people in people_by_member(members).items():
        invited = [person for person in people if grounds.get(person.email.lower()) == Announcement.MAILINGS]
        if invited:
            invited_people[member] = invited
    reach = reach_among(invited_people, Announcement.MAILINGS, excluded=responded, also_refuse=reason_to_skip)

    skipped = on_the_way | audiences.addresses_of(Member.objects.filter(pk__in=responded))
    others = audiences.subscribers(post).people
    if post.waiting_list_of:
        others += audiences.left_waiting(post.waiting_list_of)
    others = [person for person in others if grounds.get(person.email.lower()) == Announcement.NEWS]
    return Unanswered(reach, audiences.who_may_respond(post, _wanting_news(post, others, skipped)))


def invite_again(post: Post, people: Unanswered) -> None:
    """Queue another invitation for the people who have not responded."""
    key = f"{post.kind.invitation_key}:after:{latest_invitation_id(post)}"
    emails.queue_invitations(post, people.members.recipients, Announcement.MAILINGS, key=key)
    emails.queue_invitations(post, people.others, Announcement.NEWS, key=key)


def _wanting_news(post: Post, people: list[Recipient], skipped: set[str]) -> list[Recipient]:
    """Return the people who have neither opted out of the news nor registered, except the addresses `skipped`."""
    skipped = skipped | audiences.registered_addresses(post)
    return [one for one in deliverable_recipients(Announcement.NEWS, people) if one.email.lower() not in skipped]
