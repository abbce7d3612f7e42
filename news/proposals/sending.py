"""Sends a proposal to the coordinator, within the limit on a member's waiting proposals."""

from contextlib import suppress

from django.db.models import Count, QuerySet
from django.utils import timezone
from django.utils.translation import ngettext

from cluster_portal.base.database import lock_for_share, lock_table
from cluster_portal.desk.permissions import keeps_rights
from cluster_portal.mail.models import OutgoingMail
from members.models import Member, Representative, User
from members.people.represented import members_represented_by
from news.models import Picture, Proposal
from news.models.proposal import WAITING_MAX
from news.pictures import delete_pictures_no_longer_used
from news.proposals.accepting import SHARED_FIELDS

# Two proposals are the same if they agree in these fields and have the same picture.
_CONTENT = ("member", "kind", "title", "body", *SHARED_FIELDS)


class TooManyWaiting(Exception):
    """The member already has `WAITING_MAX` proposals waiting. The message is meant for the author."""


def lock_members_of(author: User) -> QuerySet[Member]:
    """Return the members for which the user may propose a post, and lock what grants this until the commit.

    The lock on the table of members also makes proposals arrive one after the other, so that they can be counted.
    """
    lock_table(Member)
    lock_for_share(Representative.objects.filter(user=author))
    if not keeps_rights(author):
        return Member.objects.none()
    return members_represented_by(author.email)


def members_at_limit(members: QuerySet[Member]) -> QuerySet[Member]:
    """Return those of the members that may not have another proposal waiting."""
    counts = Proposal.objects.waiting().order_by().values("member").annotate(count=Count("pk"))
    return members.filter(pk__in=counts.filter(count__gte=WAITING_MAX).values("member"))


def limit_message(member: Member) -> str:
    message = ngettext(
        "“%(member)s” already has %(count)d proposal waiting for the coordinator. You can send another when one has"
        " been published, returned or withdrawn.",
        "“%(member)s” already has %(count)d proposals waiting for the coordinator. You can send another when one has"
        " been published, returned or withdrawn.",
        WAITING_MAX,
    )
    return message % {"member": member.name, "count": WAITING_MAX}


def send_proposal(proposal: Proposal, picture: Picture | None) -> None:
    """Save a new or corrected proposal as waiting, with `picture` in place of the picture that it had.

    A new proposal that repeats a waiting one, as after a double press, is not saved. The caller must have called
    `lock_members_of`, and must hold the row lock of a stored proposal. Raises TooManyWaiting.
    """
    if proposal.pk is None and _is_duplicate_proposal(proposal, picture):
        return
    waiting = Proposal.objects.waiting().filter(member=proposal.member)
    is_counted_already = waiting.filter(pk=proposal.pk).exists()
    if not is_counted_already and waiting.count() >= WAITING_MAX:
        raise TooManyWaiting(limit_message(proposal.member))

    former_picture = proposal.picture
    if picture:
        picture.save()
    proposal.picture = picture
    proposal.sent_at = timezone.now()
    proposal.returned_at = None
    proposal.save()
    # An unsent email that says that the proposal was returned is no longer true.
    OutgoingMail.objects.filter(topic=proposal.topic).recall()
    if former_picture and former_picture != picture:
        delete_pictures_no_longer_used([former_picture.name])


def _is_duplicate_proposal(proposal: Proposal, picture: Picture | None) -> bool:
    """Return whether the author already has a waiting proposal with the same content."""
    content = {name: getattr(proposal, name) for name in _CONTENT}
    same_text = Proposal.objects.waiting().filter(author=proposal.author, **content)
    if picture is None:
        return same_text.filter(picture=None).exists()
    uploaded = b"".join(picture.file.chunks())
    for stored in Picture.objects.filter(proposal__in=same_text, alt_lt=picture.alt_lt):
        with suppress(FileNotFoundError), stored.file.open() as file:
            if file.read() == uploaded:
                return True
    return False
