"""Saves and withdraws the answers of members."""

from django.db.models import QuerySet
from django.shortcuts import get_object_or_404
from django.utils import timezone

from cluster_portal.base.database import lock_for_share
from members.models import Member, User
from members.people.represented import members_represented_by
from news.calls import forwarding
from news.models import CallAnswer, Post
from news.models.questions import Replies, written_replies
from news.respondents import Respondent


def lock_for_answering(
    post: Post, member: Member, person: Respondent, account: User | None
) -> tuple[Post, Member | None]:
    """Return the locked post, and the member unless the person has ceased to act for it.

    The account, the member and the post are locked in this order. A merge and a loss of access keep it too, so none
    deadlock.
    """
    post.render_ahead()
    if account:
        lock_for_share(User.objects.filter(pk=account.pk))
    has_access = lock_for_share(members_represented_by(person.email).filter(pk=member.pk))
    locked = get_object_or_404(Post.objects.select_for_update(), pk=post.pk)
    return locked, member if has_access else None


def save_answer(
    post: Post,
    member: Member,
    text: str,
    person: Respondent | None = None,
    *,
    author: User | None = None,
    account: User | None = None,
    replies: Replies | None = None,
) -> CallAnswer:
    """Create or replace the member's answer, and return it. The caller must hold the post's row lock.

    Without a `person`, the coordinator is recording the answer. It is then never shared, because the member was not
    warned that others would read it. Pass the call's `author` only if `person` was told that the author gets the
    answer. It is then emailed to them. Pass the person's `account` if they are logged in, and a survey's `replies`.
    """
    values = {
        "text": text,
        "replies": replies or {},
        "name": "",
        "email": "",
        "account": account,
        "is_shared": False,
        "is_for_author": author is not None,
        "is_withdrawn": False,
        "changed_at": timezone.now(),
    }
    if person:
        values |= {"name": person.known_name(), "email": person.email, "is_shared": post.shares_answers}
    if replies and _keeps_writer(post.answers.filter(member=member).first(), replies, person):
        del values["name"], values["email"], values["account"]
    same = post.answers.filter(member=member, text=text, email=person.email if person else "", is_for_author=True)
    has_changed = not same.exists()
    saved, _is_new = CallAnswer.objects.update_or_create(post=post, member=member, defaults=values)
    if author:
        forwarding.email_answer_to_call_author(saved, author, has_changed=has_changed)
    else:
        forwarding.cancel_answer_emails([saved])
    return saved


def _keeps_writer(stored: CallAnswer | None, replies: Replies, person: Respondent | None) -> bool:
    """Return whether a survey's texts are still those of the stored writer, with whom they would be erased."""
    texts = written_replies(replies)
    if not (stored and stored.email and texts):
        return False
    return person is None or texts <= written_replies(stored.replies)


def withdraw(answers: QuerySet[CallAnswer]) -> None:
    forwarding.cancel_answer_emails(answers)
    answers.filter(is_withdrawn=False).update(is_withdrawn=True, changed_at=timezone.now())
