"""What becomes of posts, registrations and answers when their member turns out to have been entered by mistake."""

from django.utils import timezone
from django.utils.translation import gettext as _

from members.models import Member


def effects(member: Member) -> list[str]:
    sentences = []
    for post in member.posts.all():
        words = _("The post “%(title)s” stays, without its link to the organisation. Check whether it is still true.")
        sentences.append(words % {"title": post.title})
    if member.registrations.listed().exists():
        sentences.append(_("Wherever its people stay on an event’s list, they count as guests."))
    if member.call_answers.standing().exists():
        sentences.append(_("Its answers to partner searches are withdrawn."))
    return sentences


def detach(member: Member) -> None:
    now = timezone.now()
    member.posts.update(member=None, updated_at=now)
    member.registrations.update(member=None, organisation=member.name)
    member.call_answers.standing().update(is_withdrawn=True, changed_at=now)
