"""Emails a post to an audience, and renews or cancels those emails while they are unsent.

`send_post` is the one way to email a post. `audiences.py` chooses who gets it.
"""

import re
from collections.abc import Callable
from uuid import uuid4

from django.db.models.functions import Lower
from django.utils import translation
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.mail.kinds import KINDS, SUBSCRIBED
from cluster_portal.mail.models import REMINDER, Announcement, OutgoingMail, OutgoingMailQuerySet, Subscription
from cluster_portal.mail.outbox import Recipient, queue_mails
from cluster_portal.mail.placeholders import lazy_url
from cluster_portal.mail.words import Words, fill_placeholders, valid_wording_by_language
from members.mail.mailings import apply_language_fallback, create_draft_mailing, send_mailing_unchecked
from members.models import User
from members.people.mail_kinds import TO_MEMBERS
from members.people.represented import addresses_with_member_access
from news.mail.audiences import (
    Audience,
    addresses_of_members,
    mails_with_key,
    not_yet_emailed,
    reader_roles,
    split_invitees_from_readers,
    who_may_respond,
)
from news.models import TEXTS, Post
from news.respondents import Respondent

NEWS_POST = "news/emails/news_post"
MAILING_SUBJECT_LENGTH = 200
# The sentence in the footer that says why the recipient got the email, by the audience's announcement.
REASONS = {Announcement.NEWS.value: SUBSCRIBED, Announcement.MAILINGS.value: TO_MEMBERS}
# The only guests who are invited without having subscribed are those from an earlier event's waiting list.
WAITED = gettext_lazy("You received this email because you were on the waiting list of an earlier event.")


def send_post(post: Post, audience: Audience, put: Callable[..., None] = queue_mails) -> None:
    """Email a post to everybody in the audience who has not been emailed it yet.

    People who may register for the event or answer the call get an invitation with a personal link. The others get the
    news email. A person who belongs to several audiences gets only one email.

    Pass a `MailPreview` as `put` to render the emails without queuing them. That is not supported for an audience with
    `ordered_by`, whose news email is stored as a `Mailing`.
    """
    invited, others = split_invitees_from_readers(post, audience.people)
    if invited:
        queue_invitations(post, invited, audience.announcement, put)
    if not others:
        return
    if audience.ordered_by:
        # The desk lists and counts this among the coordinator's emails to members, so it is sent as a `Mailing`.
        # It is no letter of hers, and she may have left by the time of publishing, so replies go to the cluster.
        mailing = create_draft_mailing(post.invited_members(), audience.ordered_by, **_mailing_fields(post))
        people = apply_language_fallback(mailing, others)
        send_mailing_unchecked(
            mailing, audience.ordered_by, people, key=post.topic, roles=reader_roles(post), reply_to=""
        )
        return
    put(
        key=post.topic,
        recipients=others,
        template=NEWS_POST,
        context={"post": post, "link": post.emailed_link, "got_because": REASONS[audience.announcement]},
        topic=post.topic,
        series=post.topic,
        roles=reader_roles(post),
        announcement=audience.announcement,
    )


def queue_invitations(
    post: Post, people: list[Recipient], announcement: str, put: Callable[..., None] = queue_mails, key: str = ""
) -> None:
    """Queue an invitation to the event or call for each person, with a link for responding without a log-in.

    `announcement` is the `Announcement` category from which the email lets the recipient unsubscribe. `put` is the
    function that queues the emails. `key` is the deduplication key of a repeated invitation, and is empty for the
    first. To email a post, call `send_post`.

    An invitation carries the whole text, so people who may not read a members-only post are left out.
    """
    if post.members_only:
        people = who_may_respond(post, people)
    subscribed = set(Subscription.objects.wanting(Announcement.NEWS).values_list("address", flat=True))
    recipients = []
    for person in people:
        address = person.email.lower()
        reason = REASONS[announcement]
        if announcement == Announcement.NEWS and address not in subscribed:
            reason = WAITED
        recipients.append(person._replace(alone={"link": Respondent(address).link(post), "got_because": reason}))
    put(
        key=key or post.kind.invitation_key,
        recipients=recipients,
        template=post.kind.invitation_template,
        context={"post": post, "has_files": bool(post.files())},
        topic=post.topic,
        series=post.topic,
        roles=reader_roles(post),
        kind=REMINDER if key else "",
        confidential=True,
        announcement=announcement,
    )


def _mailing_fields(post: Post) -> dict[str, str]:
    """Return the post's news email as values for a `Mailing`: `subject_lt`, `text_lt`, `subject_en`, `text_en`.

    A language in which the post has no title is left out.
    """
    kind = KINDS[NEWS_POST]
    context = {"post": post, "link": post.emailed_link}
    fields = {}
    for language, words in valid_wording_by_language(kind).items():
        if not getattr(post, f"title_{language}"):
            continue
        values = {}
        with translation.override(language):
            for placeholder in kind.placeholders:
                # In the text of a mailing, curly brackets would be read as a placeholder.
                values[placeholder.name] = re.sub("[{}]", "", str(placeholder.value(context)))
        fields[f"subject_{language}"] = fill_placeholders(words.subject, values)[:MAILING_SUBJECT_LENGTH]
        fields[f"text_{language}"] = fill_placeholders(words.text, values)
    return fields


def send_test(post: Post, person: User) -> None:
    """Email a test of the post to one user, in both languages. Its links lead to the post's preview at the desk."""
    template = NEWS_POST
    if post.kind.is_inviting:
        template = post.kind.invitation_template
    for language, words in valid_wording_by_language(KINDS[template]).items():
        with translation.override(language):
            subject = _("Test: %(subject)s") % {"subject": words.subject}
        preview = lazy_url("admin:news_post_look", post.pk, language)
        queue_mails(
            key=f"test:{post.topic}:{language}:{uuid4()}",
            recipients=[Recipient(person.email, language)],
            template=template,
            context={"post": post, "link": preview, "page": preview(), "has_files": bool(post.files())},
            topic=post.topic,
            roles=["desk:news"],
            # An invitation carries the whole text, and staff who may not read a draft can open the outgoing emails.
            confidential=post.kind.is_inviting,
            words={language: Words(subject, words.text)},
            is_asked_for=True,
        )


def emails_announcing_post(post: Post) -> OutgoingMailQuerySet:
    """Return the emails that announced the post, including repeated invitations.

    For a post about a new member, the admission emails count too.
    """
    repeated = OutgoingMail.objects.filter(series=post.topic, kind=REMINDER).exclude(occasion="")
    return mails_with_key(post.topic) | repeated


def requeue_unsent_invitations(post: Post) -> None:
    """Cancel the post's pending or failed invitation emails, and queue new ones with its current details."""
    unsent = emails_announcing_post(post).exclude(status__in=[OutgoingMail.Status.SENT, OutgoingMail.Status.DISCARDED])
    _replace_invitations(post, unsent)


def requeue_invitations_if_edited(post: Post, before: Post) -> None:
    """Replace the queued invitations if an edit changed the post's text. `before` is the post before the edit.

    A corrected text is no reason to repeat an email that failed or that may have arrived.
    """
    if any(getattr(post, name) != getattr(before, name) for name in [*TEXTS, "members_only"]):
        _replace_invitations(post, emails_announcing_post(post).filter(status=OutgoingMail.Status.QUEUED))


def _replace_invitations(post: Post, unsent: OutgoingMailQuerySet) -> None:
    """Cancel the invitations among these unsent emails, and queue them again with the post's current details."""
    old = list(unsent.filter(confidential=True, recalled=False).select_for_update().order_by("pk"))
    replaced = OutgoingMail.objects.filter(pk__in=[mail.pk for mail in old])
    replaced.recall()
    replaced.free_keys()
    _delete_cancelled_invitation_bodies(replaced)
    # A person whose first invitation failed may have a repeated one waiting too, and needs only the later one.
    latest = {mail.to.lower(): mail for mail in old}
    groups: dict[tuple[str, str], list[Recipient]] = {}
    for mail in latest.values():
        key = mail.occasion if mail.kind == REMINDER else ""
        groups.setdefault((key, mail.announcement), []).append(Recipient(mail.to, mail.language))
    for (key, announcement), people in groups.items():
        queue_invitations(post, not_yet_emailed(key or post.kind.invitation_key, people), announcement, key=key)


def cancel_unsent_announcements(post: Post) -> int:
    """Cancel the unsent emails that announce the post to subscribers and members, and return how many."""
    return _cancel_unsent_and_free_keys(
        emails_announcing_post(post).filter(announcement__in=[Announcement.NEWS, Announcement.MAILINGS])
    )


def cancel_unsent_to_non_members(post: Post) -> int:
    """Cancel the post's unsent emails to news subscribers who represent no active member, and return how many.

    Call it when the post has become members-only.
    """
    # A subscription no longer justifies the emails that stay.
    for mail in emails_announcing_post(post).unsent().filter(roles__contains=["subscriber"]):
        if of_members := [role for role in mail.roles or [] if role != "subscriber"]:
            OutgoingMail.objects.filter(pk=mail.pk).update(roles=of_members)
    mails = emails_announcing_post(post).filter(announcement=Announcement.NEWS).alias(address=Lower("to"))
    return _cancel_unsent_and_free_keys(mails.exclude(address__in=addresses_with_member_access()))


def cancel_unsent_outside_group(post: Post) -> None:
    """Cancel the event's unsent announcements to people who are not in its working group."""
    mails = emails_announcing_post(post).alias(address=Lower("to"))
    _cancel_unsent_and_free_keys(mails.exclude(address__in=addresses_of_members(post.invited_members())))


def _cancel_unsent_and_free_keys(mails: OutgoingMailQuerySet) -> int:
    """Cancel those of the given emails that are still unsent, and return how many.

    Their deduplication keys are released, so the same emails can be queued again later.
    """
    count = mails.recall()
    _delete_cancelled_invitation_bodies(mails)
    mails.filter(status=OutgoingMail.Status.DISCARDED).free_keys()
    return count


def _delete_cancelled_invitation_bodies(mails: OutgoingMailQuerySet) -> None:
    """Delete the bodies of the cancelled invitations among these emails. Each has its own copy of the post's text."""
    cancelled = mails.filter(status=OutgoingMail.Status.DISCARDED, confidential=True)
    cancelled.delete_bodies()
