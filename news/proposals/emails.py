"""The emails that tell the author of a proposal what became of it.

Their topic and their series are "proposal:<primary key>" until the proposal is accepted, and
"proposal:post:<the post's primary key>" afterwards. Only the staff who work on news see them in the outbox.
"""

from collections.abc import Callable
from datetime import datetime

from django.db import transaction
from django.db.models import Exists, OuterRef
from django.db.models.functions import Concat

from cluster_portal.mail.labels import Label
from cluster_portal.mail.models import OutgoingMail, OutgoingMailQuerySet
from cluster_portal.mail.outbox import queue_mails, queue_notification
from cluster_portal.mail.placeholders import lazy_url
from members.people.emails import users_as_recipients
from news.models import Post, PostQuerySet, Proposal

ACCEPTED = "proposal:post"


def notify_author_of_return(proposal: Proposal, note: str, put: Callable[..., None] = queue_mails) -> None:
    """Email the author the coordinator's note, with the link to correct the proposal.

    Pass a `MailPreview` as `put` to render the email without queuing it.
    """
    queue_notification(
        "news/emails/proposal_returned",
        users_as_recipients([proposal.author]),
        {"title": proposal.title, "note": note, "link": lazy_url("proposals:edit", proposal.pk)},
        topic=proposal.topic,
        series=proposal.topic,
        roles=[f"person:{proposal.member_id}"],
        put=put,
    )


def posts_with_unnotified_author() -> PostQuerySet:
    """Return the proposed posts whose author has not been emailed that they have appeared."""
    topic = Label.in_sql(ACCEPTED, OuterRef("pk"))
    return Post.objects.filter(~Exists(_emails_with_topic(topic)), author__isnull=False)


def has_author_to_notify(post: Post) -> bool:
    """Return whether the post has an author who has access and has not been told that it has appeared."""
    return post.acting_author() is not None and not _emails_with_topic(Label.of(ACCEPTED, post.pk)).exists()


def notify_author_of_publication(post: Post) -> None:
    """Email the author that the post has appeared. A post that appears for a second time sends nothing."""
    _notify_author_once(post, "news/emails/proposal_published")


@transaction.atomic
def notify_overlooked_authors(published_before: datetime) -> None:
    """Email the authors of posts that grew too old to be announced while no worker ran."""
    # A discarded email counts too, or every run would queue it again.
    earlier = OutgoingMail.objects.filter(topic=Label.in_sql(ACCEPTED, OuterRef("pk")))
    missed = Post.objects.live().filter(published_at__lte=published_before, mailed_at=None, cancelled_at=None)
    for post in missed.filter(~Exists(earlier), author__isnull=False).select_for_update(skip_locked=True, of=("self",)):
        notify_author_of_publication(post)


def notify_author_of_deletion(post: Post) -> None:
    """Email the author that the draft will not be published, unless it had appeared. Call it before the deletion."""
    _notify_author_once(post, "news/emails/proposal_dropped")


def cancel_publication_email(post: Post) -> int:
    """Cancel the unsent email which says that the post has appeared, and return how many emails that was."""
    return OutgoingMail.objects.filter(topic=Label.of(ACCEPTED, post.pk)).recall()


def _emails_with_topic(topic: str | Concat) -> OutgoingMailQuerySet:
    """Return the emails with this topic, except those that were cancelled before they left."""
    return OutgoingMail.objects.filter(topic=topic).exclude(status=OutgoingMail.Status.DISCARDED)


def _notify_author_once(post: Post, template: str) -> None:
    """Queue the email for the post's author, if they still wait to hear of it. The caller must lock the post's row."""
    if post.author is None or not has_author_to_notify(post):
        return
    topic = Label.of(ACCEPTED, post.pk)
    # The title is read when the email is rendered, so that it is in the author's language.
    context = {"title": lambda: post.title, "link": post.emailed_link}
    roles = [f"person:{post.member_id}"]
    queue_notification(template, users_as_recipients([post.author]), context, topic=topic, series=topic, roles=roles)
