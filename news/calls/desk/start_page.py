"""What calls add to the desk's start page: answers to read, last days, and the number of open calls."""

from datetime import timedelta

from django.db.models import Case, DateTimeField, Exists, F, OuterRef, QuerySet, Subquery, When
from django.db.models.functions import Cast, Greatest
from django.urls import reverse
from django.utils import timezone
from django.utils.text import capfirst
from django.utils.translation import gettext, ngettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import count_subquery
from cluster_portal.desk.figures import Figure
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.desk.rows import Row, Source, join_with_dots
from cluster_portal.desk.start_page import FigureSource, NewEntry
from news.desk.start_page import POST_PAGE, TITLE
from news.models import CallAnswer, Post
from news.models.answer import TO_CALL

_ANSWERS = CallAnswer.objects.filter(post=OuterRef("pk"))
ANSWER_COUNT = count_subquery(_ANSWERS.standing())
HAS_ANSWERS = Exists(_ANSWERS.standing())
LAST_ANSWER_AT = Subquery(_ANSWERS.order_by("-changed_at").values("changed_at")[:1])


def _answered_calls_without_outcome() -> QuerySet:
    """Return the published calls for partners that have answers but no recorded outcome.

    Each is annotated with `moved_at`, the time of its latest answer or its passed deadline, whichever is later. A
    member can close its own call early, which counts like a deadline. The admin's start page uses that time to show a
    dismissed call again when something new has happened.
    """
    end_of_last_day = Cast(F("answer_by") + timedelta(days=1), DateTimeField())
    closed_at = Case(
        When(is_from_member=True, is_closed_early=True, then="updated_at"),
        When(answer_by__lt=timezone.localdate(), then=end_of_last_day),
    )
    calls = Post.objects.live().filter(HAS_ANSWERS, is_call=True, outcome="")
    return calls.annotate(moved_at=Greatest(LAST_ANSWER_AT, closed_at))


def _format_answer_count(count: int) -> str:
    if not count:
        return gettext("no answers yet")
    return ngettext("%(count)d answer", "%(count)d answers", count) % {"count": count}


def _describe_answered_call(row: Row) -> str:
    """Say how many members have answered, and what ends the to-do item."""
    answers = _format_answer_count(row.details["answers"])
    if row.details["proposer"]:
        asking = gettext("proposed by %(member)s") % {"member": row.details["proposer"]}
        return join_with_dots(answers, asking, _("in the end, ask what came of it and record that"))
    return join_with_dots(answers, _("in the end, record what came of it"))


WAITING = [
    Source(
        name="calls-answered",
        title=_("Read the answers to the partner searches"),
        records=lambda user: _answered_calls_without_outcome(),
        only_if=lambda: CallAnswer.objects.filter(TO_CALL, post__outcome=""),
        page=POST_PAGE,
        label=TITLE,
        moment="moved_at",
        row_title=_("Read the answers to “%(name)s”"),
        describe=_describe_answered_call,
        details={"answers": ANSWER_COUNT, "proposer": Case(When(is_from_member=True, then="member__name"))},
        icon="megaphone",
        button=pgettext_lazy("to do", "Read"),
    )
]
DATES = [
    Source(
        name="calls",
        title=_("Partner search closes"),
        records=lambda user: Post.objects.live().open_calls(),
        page=POST_PAGE,
        label=TITLE,
        moment="answer_by",
        row_title=_("Partner search closes"),
        describe=lambda row: join_with_dots(row.label, _format_answer_count(row.details["answers"])),
        details={"answers": ANSWER_COUNT},
    )
]


def _summarise_open_calls() -> Figure | None:
    """Count the calls that take answers, and the answers that they have."""
    answers_of_each = list(Post.objects.live().open_calls().values_list(ANSWER_COUNT, flat=True))
    if not answers_of_each:
        return None
    return Figure(
        label=gettext("Open partner searches"),
        number=len(answers_of_each),
        url=reverse("admin:news_post_calls"),
        line=capfirst(_format_answer_count(sum(answers_of_each))),
    )


FIGURES = [FigureSource(_summarise_open_calls, DeskArea.NEWS)]
NEW = [
    NewEntry(
        title=pgettext_lazy("something new", "Partner search"),
        hint=_("Look for partners"),
        icon="megaphone",
        page="admin:news_post_add?kind=call",
        area=DeskArea.NEWS,
    )
]
