"""Counts, lists and deletes the replies to a post's questions."""

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from django.db.models import F, Func, JSONField, Value

from news.models import CallAnswer, Post, Registration, TextWriter
from news.models.questions import Question

# A person's replies at an event, or a member's in a survey.
type Row = Registration | CallAnswer


@dataclass(frozen=True)
class Tally:
    """The replies to one question, with the names of those who gave them."""

    question: Question
    count: int
    # Each choice in the current language, with those who chose it.
    choices: list[tuple[str, list[str]]]
    # Each text, with its writer.
    texts: list[tuple[str, str]]
    # Those who lack a required reply, because the question came later or the coordinator entered them.
    missing: list[str]


def tally(post: Post, rows: Iterable[Row]) -> list[Tally]:
    named = [(str(row), row.replies) for row in rows]
    tallies = []
    for question in post.asked:
        replies = [(replies[question.label_lt], name) for name, replies in named if question.label_lt in replies]
        choices = [
            (words, [name for chosen, name in replies if choice in chosen])
            for choice, words in question.choices.items()
        ]
        texts = replies if question.kind == Question.Kind.TEXT else []
        missing = [name for name, given in named if question.is_required and question.label_lt not in given]
        tallies.append(Tally(question, len(replies), choices, texts, missing))
    return tallies


def with_reply_columns(table: Sequence[Sequence[object]], post: Post, rows: Iterable[Row]) -> list[list[object]]:
    """Add a column for each question to a workbook's table, which has a heading and then a line for each row."""
    questions = post.asked
    added = [[question.label for question in questions]]
    added += [[question.reply_in_words(row.replies) for question in questions] for row in rows]
    return [[*line, *more] for line, more in zip(table, added, strict=True)]


def count_replies(post: Post) -> Counter[str]:
    """Return the number of replies to each question that has any, by its Lithuanian words."""
    counts: Counter[str] = Counter()
    if post.pk and post.questions:
        for rows in (post.registrations.all(), post.answers.standing()):
            for replies in rows.values_list("replies", flat=True):
                counts.update(replies.keys())
    return counts


def delete_replies(post: Post, label: str) -> None:
    """Delete the replies to the question with these Lithuanian words. The caller must hold the post's row lock."""
    others = Func(F("replies"), Value(label), function="jsonb_delete", output_field=JSONField())
    for rows in (post.registrations, post.answers):
        rows.filter(replies__has_key=label).update(replies=others)
    TextWriter.objects.filter(answer__post=post, question=label).delete()
