"""“We cannot come”: a member's answer to an event that counts members.

It is a `CallAnswer` on the event. It counts only while the member has nobody on the list.
"""

from django.db import transaction
from django.db.models import Exists, OuterRef, QuerySet
from django.utils.translation import gettext as _

from members.models import Member, User
from news.calls.answers import lock_for_answering, save_answer
from news.events.registering import RegistrationRefused
from news.models import Post
from news.respondents import Respondent


def asks_who_is_coming(post: Post) -> bool:
    return bool(post.pk) and post.counts_members and post.is_ahead and not post.is_hidden


def absent_members(post: Post) -> QuerySet[Member]:
    """Return the invited members that have nobody on the list."""
    if not asks_who_is_coming(post):
        return Member.objects.none()
    return post.invited_members().exclude(Exists(post.registrations.listed().filter(member=OuterRef("pk"))))


@transaction.atomic
def decline(post: Post, person: Respondent, member_pk: int | None, account: User | None) -> None:
    """Record that one of the person's members cannot come. Pass their `account` if they are logged in."""
    post, member = lock_for_answering(post, member_pk, person, account)
    if member is None or not absent_members(post).filter(pk=member.pk).exists():
        raise RegistrationRefused(
            _("Nothing was saved: somebody of your organisation has registered, or the event is no longer ahead.")
        )
    save_answer(post, member, "", person, account=account)
