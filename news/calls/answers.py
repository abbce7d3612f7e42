"""Saves and withdraws the answers of members."""

from django.db.models import QuerySet
from django.utils import timezone

from members.models import Member, User
from news.calls import forwarding
from news.models import CallAnswer, Post
from news.models.questions import Replies
from news.respondents import Respondent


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
    same = post.answers.filter(member=member, text=text, email=values["email"], is_for_author=True)
    has_changed = not same.exists()
    saved, _is_new = CallAnswer.objects.update_or_create(post=post, member=member, defaults=values)
    if author:
        forwarding.email_answer_to_call_author(saved, author, has_changed=has_changed)
    else:
        forwarding.cancel_answer_emails([saved])
    return saved


def withdraw(answers: QuerySet[CallAnswer]) -> None:
    forwarding.cancel_answer_emails(answers)
    answers.filter(is_withdrawn=False).update(is_withdrawn=True, changed_at=timezone.now())
