"""Closes the calls that a member proposed when it leaves, because it would never get their answers."""

from django.utils.translation import ngettext

from members.people.access import AccessLoss
from news.calls.closing import close_call
from news.models import CallAnswer, Post, PostQuerySet, TextWriter


def describe_calls_to_close(loss: AccessLoss) -> list[str]:
    count = _open_calls_of_leaving_member(loss).count()
    if not count:
        return []
    sentence = ngettext(
        "The member’s %(count)d open partner search is closed.",
        "The member’s %(count)d open partner searches are closed.",
        count,
    )
    return [sentence % {"count": count}]


def close_calls_of_leaving_member(loss: AccessLoss) -> None:
    """Close the open calls of a member that leaves. A suspension or a person's removal closes none."""
    for post in _open_calls_of_leaving_member(loss).select_for_update().order_by("pk"):
        close_call(post)


def _open_calls_of_leaving_member(loss: AccessLoss) -> PostQuerySet:
    """Return the open calls that the leaving member proposed. Drafts count too, as they may be published later."""
    if not loss.member_leaves:
        return Post.objects.none()
    return Post.objects.open_calls().filter(member=loss.member, is_from_member=True)


def move_answers_of_corrected_contact(loss: AccessLoss) -> None:
    """Put a contact person's corrected email address into the answers that they gave for the member."""
    if loss.new_address:
        CallAnswer.objects.filter(member=loss.member, email__in=loss.addresses).update(email=loss.new_address)
        TextWriter.objects.filter(answer__member=loss.member, email__in=loss.addresses).update(email=loss.new_address)
