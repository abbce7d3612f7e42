"""Saves and withdraws the answers of members."""

from django.db import transaction
from django.db.models import Q, QuerySet
from django.db.models.signals import pre_delete
from django.dispatch import receiver
from django.shortcuts import get_object_or_404
from django.utils import timezone

from cluster_portal.base.database import lock_for_share
from cluster_portal.base.text.cleaning import unaccented_lower_words
from members.models import Member, User
from members.people.represented import members_represented_by
from news.calls import forwarding
from news.models import CallAnswer, Post, TextWriter
from news.models.questions import Replies, questions_with_text
from news.respondents import Respondent


def lock_for_answering(
    post: Post, member_pk: int | None, person: Respondent, account: User | None
) -> tuple[Post, Member | None]:
    """Return the locked post, and the member with this primary key if the person acts for it.

    The account, the member and the post are locked in this order. A merge and a loss of access keep it too, so none
    deadlock.
    """
    post.render_ahead()
    if account:
        lock_for_share(User.objects.filter(pk=account.pk))
    member = None
    if member_pk and lock_for_share(members_represented_by(person.email).filter(pk=member_pk)):
        member = Member.objects.get(pk=member_pk)
    return get_object_or_404(Post.objects.select_for_update(), pk=post.pk), member


@transaction.atomic(savepoint=False)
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
    # An erasure locks only the answer.
    stored = post.answers.select_for_update().filter(member=member).first()
    answer = CallAnswer(
        post=post, member=member, text=text, replies=replies or {}, account=account, is_for_author=author is not None
    )
    if person:
        answer.name = person.known_name()
        answer.email = person.email
        answer.is_shared = post.shares_answers
    if stored:
        answer.pk = stored.pk
    answer.save()
    if post.is_survey:
        record_writers(answer, stored.replies if stored else {})
    if author:
        is_same = stored and stored.is_for_author and (stored.text, stored.email) == (answer.text, answer.email)
        forwarding.email_answer_to_call_author(answer, author, has_changed=not is_same)
    elif stored:
        forwarding.cancel_answer_emails([answer])
    return answer


def record_writers(answer: CallAnswer, before: Replies) -> None:
    """Make the sender a writer of each new or changed text. A correction at the desk changes no writer.

    The earlier writers of a changed text stay, unless none of its words does.
    """
    texts = questions_with_text(answer.replies)
    written = [label for label in texts if answer.email and answer.replies[label] != before.get(label)]
    sender = {"email": answer.email, "account": answer.account}
    known = set()
    if before:
        replaced = [label for label in written if _words_in(before, label).isdisjoint(_words_in(answer.replies, label))]
        answer.writers.filter(~Q(question__in=texts) | Q(question__in=replaced)).delete()
        known = set(answer.writers.filter(**sender).values_list("question", flat=True))
    TextWriter.objects.bulk_create(
        TextWriter(answer=answer, question=label, name=answer.name, **sender) for label in written if label not in known
    )


def _words_in(replies: Replies, label: str) -> set[str]:
    return set(unaccented_lower_words(str(replies.get(label, ""))))


@receiver(pre_delete, sender=CallAnswer)
def _lock_before_writers(instance: CallAnswer, **kwargs: object) -> None:
    """Django deletes an answer's writers first. An erasure locks the answer first, so the two could deadlock."""
    CallAnswer.objects.select_for_update().filter(pk=instance.pk).exists()


def withdraw(answers: QuerySet[CallAnswer]) -> None:
    forwarding.cancel_answer_emails(answers)
    answers.filter(is_withdrawn=False).update(is_withdrawn=True, changed_at=timezone.now())
