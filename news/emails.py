"""What is said to whom about the news."""

import re
from collections.abc import Callable
from datetime import timedelta
from typing import Any
from uuid import uuid4

from django.conf import settings
from django.core import signing
from django.db.models import QuerySet
from django.db.models.functions import Lower
from django.urls import reverse
from django.utils import timezone, translation
from django.utils.translation import gettext as _

from cluster_portal.base.requests.rate_limits import count_and_allow
from cluster_portal.base.text.cleaning import mailbox
from cluster_portal.mail.kinds import KINDS
from cluster_portal.mail.models import (
    Announcement,
    BadAddress,
    Content,
    OutgoingMail,
    OutgoingMailQuerySet,
    Subscription,
)
from cluster_portal.mail.outbox import Recipient, deliverable_recipients, queue_mails, without_repeats
from cluster_portal.mail.words import Words, filled, sendable
from members.mailings import new_mailing, people_by_member, send_to
from members.models import Member, User
from members.people.represented import members_addresses
from members.reach import Reach, reach_among
from news.models import Post
from news.respondents import Respondent

SALT = "news.subscription"
TOPIC = "subscription"
UNCONFIRMED_REGISTRATION = "registration"  # the other topic of emails to an address that a stranger has typed
NEWS_POST = "news/emails/news_post"
INVITATION, CALL = "news/emails/invitation", "news/emails/call"
SUBJECT_LENGTH = 200  # of an email to members
DAY = 24 * 3600  # seconds
LINK_VALID = 7 * DAY

# Emails that ask for a confirmation, in an hour: strangers can make us write to anybody, but not to everybody. Once
# many are asked for, each client may ask for few, so that those who ask for hundreds leave room for all others.
HOURLY, MANY = 500, 100
BY_CLIENT, BY_CLIENT_OF_MANY = 10, 2


def to_strangers() -> OutgoingMailQuerySet:
    return OutgoingMail.objects.filter(topic__in=[TOPIC, UNCONFIRMED_REGISTRATION])


def may_ask(client: str) -> bool:
    """Whether this client may have us write to a stranger now; it counts as asking."""
    hour_ago = timezone.now() - timedelta(hours=1)
    asked = to_strangers().filter(created_at__gte=hour_ago).count()
    return asked < HOURLY and count_and_allow(TOPIC, client, BY_CLIENT if asked < MANY else BY_CLIENT_OF_MANY, 3600)


def confirm_subscription(address: str, language: str) -> None:
    """To whoever owns the address, at most once a day: do you want the news? Nothing is remembered until
    they confirm.
    """
    if not count_and_allow(f"{TOPIC} mailbox", mailbox(address), 1, DAY):
        return
    queue_mails(
        key=f"{TOPIC}:{timezone.localdate():%Y-%m-%d}",
        recipients=[Recipient(address, language)],
        template="news/emails/confirm_subscription",
        context={"link": absolute("news:confirm", signing.dumps([address.lower(), language], salt=SALT))},
        topic=TOPIC,
        confidential=True,
    )


def news_post(post: Post, put: Callable[..., None] = queue_mails) -> None:
    """To the subscribers of the news, those with an account in its language. The key is the post's own: who was told of
    it as a representative is not told again. `put` takes the emails: the outbox, or a `MailPreview`.
    """
    put(
        key=post.topic,
        recipients=not_yet_told(post.topic, subscribers(post)),
        template=NEWS_POST,
        context={"post": post, "link": post.emailed_link},
        topic=post.topic,
        series=post.topic,
    )


def invitation_to(post: Post) -> str:
    """The kind of the email that asks for an answer; empty where the post takes none now."""
    return INVITATION if post.is_open else CALL if post.takes_answers else ""


def to_subscribers(post: Post) -> None:
    """Those who may answer are invited; the others get the usual email."""
    if invitation_to(post):
        invite(post, _invited_among(post, subscribers(post)))
    news_post(post)


def _invited_among(post: Post, people: list[Recipient]) -> list[Recipient]:
    return people if post.is_event and post.admits_guests else of_members(people)


def of_members(people: list[Recipient]) -> list[Recipient]:
    inside = members_addresses()
    return [to for to in people if to.email.lower() in inside]


def goes_to_everybody(post: Post) -> bool:
    """Whether every representative of a member is emailed. Ordinary news goes to one person of each."""
    return bool(invitation_to(post)) or post.members_only


def reach_of(post: Post, members: QuerySet[Member]) -> Reach:
    """Who of these members' people get the email about the post now. Nobody gets it twice, or after answering."""
    answered = post.answers.values_list("member", flat=True) if post.takes_answers else []
    return reach_among(
        people_by_member(members),
        Announcement.MAILINGS,
        one_of_each=not goes_to_everybody(post),
        excluded=dict.fromkeys(answered, _("They have answered already:")),
        already_emailed=_told(invitation_key(post) if post.takes_answers else post.topic),
    )


def to_matching(post: Post) -> None:
    """An open call, to the members that offer what it concerns."""
    if post.takes_answers:
        invite(post, reach_of(post, post.matching_members()).recipients, Announcement.MAILINGS)


def to_members(post: Post, by: User) -> None:
    """To all members: the invitation, or else the words of the subscribers' email in the post's languages."""
    members = Member.objects.public()
    people = reach_of(post, members).recipients
    if not people:
        return
    if invitation_to(post):
        invite(post, people, Announcement.MAILINGS)
    else:
        send_to(new_mailing(members, by, **_as_mailing(post)), by, people, key=post.topic)


def _as_mailing(post: Post) -> dict[str, str]:
    """The subjects and texts of the `Mailing` that announces the post."""
    kind = KINDS[NEWS_POST]
    typed: dict[str, str] = {}
    for language, words in sendable(kind, dict(settings.LANGUAGES)).items():
        if getattr(post, f"title_{language}"):
            with translation.override(language):
                about = {"post": post, "link": post.emailed_link}
                # A curly bracket would be a placeholder.
                values = {one.name: re.sub("[{}]", "", str(one.value(about))) for one in kind.placeholders}
            typed |= {
                f"subject_{language}": filled(words.subject, values)[:SUBJECT_LENGTH],
                f"text_{language}": filled(words.text, values),
            }
    return typed


def invite(post: Post, people: list[Recipient], announcement: str = Announcement.NEWS) -> None:
    """To an event or a call, each by a link of their own that answers without a log-in; as subscribers, or as members'
    people.
    """
    people = not_yet_told(invitation_key(post), people)  # no link is written that nobody gets
    reason = KINDS[INVITATION if announcement == Announcement.NEWS else "members/emails/mailing"].reason
    queue_mails(
        key=invitation_key(post),
        recipients=[to._replace(alone={"link": Respondent(to.email.lower()).link(post)}) for to in people],
        template=CALL if post.is_call else INVITATION,
        context={"post": post, "got_because": reason},
        topic=post.topic,
        series=post.topic,
        confidential=True,
        announcement=announcement,
    )


def renew_invitations(post: Post) -> None:
    """Write those not known to have arrived again, with the event's new time or venue, or the call's new terms."""
    unsent = mails_about(post).exclude(status__in=[OutgoingMail.Status.SENT, OutgoingMail.Status.DISCARDED])
    old = list(unsent.filter(confidential=True, recalled=False).select_for_update())
    replaced = OutgoingMail.objects.filter(pk__in=[mail.pk for mail in old])
    replaced.recall()
    replaced.free_keys()
    for announcement in {mail.announcement for mail in old}:
        invite(
            post, [Recipient(mail.to, mail.language) for mail in old if mail.announcement == announcement], announcement
        )


def subscribers(post: Post) -> list[Recipient]:
    """Who wants the news and may read this post, those with an account in its language."""
    subscribers = dict(Subscription.objects.wanting(Announcement.NEWS).values_list("address", "language"))
    subscribers |= dict(User.objects.filter(email__in=subscribers).values_list("email", "language"))
    people = [Recipient(address, language) for address, language in subscribers.items()]
    return of_members(people) if post.members_only else people


def invitation_key(post: Post) -> str:
    """A call has its own, so that it can still be sent to those who were told of its post before it took answers."""
    return f"{post.topic}:call" if post.is_call else post.topic


def _queued_with(key: str) -> OutgoingMailQuerySet:
    """The emails of this occasion. Whoever was sent a post as a call has been told of the post as well."""
    return OutgoingMail.objects.filter(occasion__in=[key, f"{key}:call"])


def _told(key: str) -> set[str]:
    return {*_queued_with(key).values_list(Lower("to"), flat=True)}


def not_yet_told(key: str, people: list[Recipient]) -> list[Recipient]:
    addresses = _told(key)
    return [to for to in without_repeats(people) if to.email.lower() not in addresses]


def to_be_mailed(post: Post, *, is_mailed: bool, to_members: bool, to_matching: bool = False) -> int:
    """How many people will get an email about the post when it appears: those who have not got one before."""
    if post.cancelled_at:
        return 0
    people: list[Recipient] = []
    if is_mailed:
        readers = deliverable_recipients(Announcement.NEWS, subscribers(post))
        people += not_yet_told(post.topic, readers)
        if invitation_to(post):
            people += not_yet_told(invitation_key(post), _invited_among(post, readers))
    if to_members:
        people += reach_of(post, Member.objects.public()).recipients
    if to_matching and post.takes_answers:
        people += reach_of(post, post.matching_members()).recipients
    return len(without_repeats(people))


def mails_about(post: Post) -> OutgoingMailQuerySet:
    """The emails that told of the post, also those of an admission (see `news_post`)."""
    return _queued_with(post.topic)


def recall(post: Post) -> int:
    """Discard the emails about the post that have not left; returns how many."""
    return give_up(mails_about(post).filter(announcement__in=[Announcement.NEWS, Announcement.MAILINGS]))


def recall_from_outsiders(post: Post) -> int:
    """The same for those who may read it no longer, now that it is for members only."""
    mails = mails_about(post).filter(announcement=Announcement.NEWS).alias(address=Lower("to"))
    return give_up(mails.exclude(address__in=members_addresses()))


def give_up(mails: OutgoingMailQuerySet) -> int:
    """Those that have not left are discarded and free their keys, since they may be written again; returns how many."""
    count = mails.recall()
    mails.filter(status=OutgoingMail.Status.DISCARDED).free_keys()
    return count


def send_test(post: Post, person: User) -> None:
    """The email about the post to one person, in both languages; its links lead to the preview at the desk."""
    kind = KINDS[invitation_to(post) or NEWS_POST]
    for language, words in sendable(kind, dict(settings.LANGUAGES)).items():
        with translation.override(language):
            subject = _("Test: %(subject)s") % {"subject": words.subject}
        preview = absolute("admin:news_post_look", post.pk, language)
        queue_mails(
            key=f"test:{post.topic}:{language}:{uuid4()}",
            recipients=[Recipient(person.email, language)],
            template=kind.template,
            context={"post": post, "link": preview, "page": preview()},
            topic=post.topic,
            words={language: Words(subject, words.text)},
            is_asked_for=True,
        )


def forget_unconfirmed() -> int:
    """Delete every trace of who was asked and did not confirm in time, as the page promises; returns how many."""
    asked = to_strangers().filter(created_at__lt=timezone.now() - timedelta(seconds=LINK_VALID))
    strangers = {address.lower() for address in asked.values_list("to", flat=True)}
    strangers -= set(User.objects.filter(email__in=strangers).values_list("email", flat=True))
    strangers -= set(Subscription.objects.filter(address__in=strangers).values_list("address", flat=True))
    BadAddress.objects.filter(address__in=strangers).delete()
    contents = list(asked.exclude(content=None).values_list("content", flat=True))
    forgotten = asked.delete()[0]
    Content.objects.filter(pk__in=contents, mails=None).delete()
    return forgotten


def absolute(name: str, *arguments: Any) -> Callable[[], str]:
    """The address of a page, made at rendering time: it follows the language in which the email is rendered."""
    return lambda: settings.SITE_URL + reverse(name, args=arguments)
