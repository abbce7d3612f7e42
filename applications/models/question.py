"""A proposed decision other than an admission, on which the founders or all members vote in writing."""

from typing import TYPE_CHECKING, TypedDict
from uuid import uuid4

import pghistory
import pgtrigger
from django.conf import settings
from django.db import models
from django.db.models import Q
from django.urls import reverse
from django.utils.text import capfirst
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from applications.models.vote import workflow_only_write_trigger
from cluster_portal.base.examples import MayBeExample
from cluster_portal.base.text.cleaning import AddressField, LineField, LongTextField
from cluster_portal.base.uploads.kept import KeptFile
from cluster_portal.mail.labels import Label
from members.models import Member

if TYPE_CHECKING:
    from django.db.models.fields.related_descriptors import ReverseManyToOneDescriptor

    from applications.models.history_types import QuestionHistory

TITLE_LENGTH = 150
TEXT_LENGTH = 5000
DECISION_LENGTH = 500
MOST_DECISIONS = 8
# This finds the votes that were cancelled without a correction.
ABANDONED = Q(status="closed", correction=None)


class Decision(TypedDict):
    """One of a question's several decisions. `majority` is a `NamedRule`."""

    text: str
    majority: str


@pghistory.track(
    pghistory.InsertEvent("opened"),
    pghistory.UpdateEvent("status"),
    exclude=["token", "corrects", "remarks"],
    obj_field=pghistory.ObjForeignKey(related_name="history"),
    model_name="QuestionHistory",
)
class Question(MayBeExample, models.Model):
    """The subject of a written vote. It has no draft: the row is made when its ballot opens, and its text is final."""

    class Electorate(models.TextChoices):
        FOUNDERS = "founders", pgettext_lazy("who votes", "the founders")
        MEMBERS = "members", pgettext_lazy("who votes", "all active members")

    class Status(models.TextChoices):
        """The values are those of an application's statuses, because both kinds of subject share the ballot's verbs."""

        VOTING = "voting", pgettext_lazy("question", "voting")
        APPROVED = "approved", pgettext_lazy("question", "passed")
        REJECTED = "rejected", pgettext_lazy("question", "not passed")
        LAPSED = "lapsed", pgettext_lazy("question", "no quorum")
        CANCELLED = "closed", pgettext_lazy("question", "cancelled")

    title = LineField(pgettext_lazy("question", "title"), max_length=TITLE_LENGTH)
    text = LongTextField(_("proposed decision"), max_length=TEXT_LENGTH)
    # This list of `Decision` is empty if the text is the only decision. Otherwise the text introduces it.
    decisions = models.JSONField(_("proposed decisions"), blank=True, default=list, db_default=[])
    # Lists and the log say how many of the `decisions` passed without counting again. If any did, the status is
    # "approved".
    passed_count = models.PositiveSmallIntegerField(default=0, db_default=0)
    electorate = models.CharField(_("who votes"), max_length=8, choices=Electorate)
    status = models.CharField(_("status"), max_length=8, choices=Status, default=Status.VOTING)
    cancellation_reason = LongTextField(_("why it was cancelled"), max_length=2000, blank=True)
    repeats = models.ForeignKey(
        "self", models.PROTECT, null=True, blank=True, related_name="repetitions", verbose_name=_("earlier vote")
    )
    # This is the cancelled vote that this one replaces. Unlike `repeats`, it lends no files and waives no quorum.
    corrects = models.OneToOneField(
        "self",
        models.PROTECT,
        null=True,
        blank=True,
        related_name="correction",
        verbose_name=_("earlier vote"),
    )
    # The sealed history does not track this, so that a remark can be taken back until the minutes are issued.
    remarks = LongTextField(_("remarks for the minutes"), max_length=TEXT_LENGTH, blank=True, default="", db_default="")
    is_example = models.BooleanField(_("example"), default=False)
    # The form carries this value, so that sending it twice opens one vote.
    token = models.UUIDField(default=uuid4, unique=True, editable=False)
    history: ReverseManyToOneDescriptor[QuestionHistory]  # pghistory adds this relation.

    class Meta:
        verbose_name = _("written vote")
        verbose_name_plural = _("written votes")
        ordering = ["-pk"]
        constraints = [
            models.CheckConstraint(
                condition=Q(status="closed") ^ Q(cancellation_reason=""), name="cancelled_question_has_reason"
            )
        ]
        triggers = [
            workflow_only_write_trigger(),
            pgtrigger.ReadOnly(
                name="fixed_at_opening", fields=["title", "text", "decisions", "electorate", "repeats", "corrects"]
            ),
        ]

    def __str__(self) -> str:
        return self.title

    def get_absolute_url(self) -> str:
        """Return the URL path of the page on which members read the question, its files and its minutes."""
        return reverse("ballots:question", args=[self.pk])

    def get_status_display(self) -> str:  # type: ignore[no-redef]
        """Replace Django's method, because several decisions do not pass or fail together."""
        if self.decisions and self.status in (self.Status.APPROVED, self.Status.REJECTED):
            return gettext("%(passed)d of %(total)d passed") % {
                "passed": self.passed_count,
                "total": len(self.decisions),
            }
        return str(self.Status(self.status).label)

    @property
    def heading(self) -> str:
        return capfirst(gettext("proposed decisions") if self.decisions else gettext("proposed decision"))

    @property
    def topic(self) -> str:
        return Label.of("question", self.pk)

    @property
    def is_open(self) -> bool:
        return self.status == self.Status.VOTING and not self.ballot.is_over

    @property
    def next_vote(self) -> Question | None:
        """The vote that corrects or repeats this one. An abandoned repetition does not count."""
        if self.status == self.Status.CANCELLED:
            return getattr(self, "correction", None)
        if self.status == self.Status.LAPSED:
            return self.repetitions.exclude(ABANDONED).first()
        return None

    @property
    def documents(self) -> models.QuerySet[QuestionFile]:
        """The files that are voted on. A question that is asked again shares those of the first vote."""
        if self.repeats:
            return self.repeats.documents
        return self.files.all()


class QuestionFile(KeptFile):
    """A file that is part of a proposed decision. The minutes identify it by its checksum."""

    question = models.ForeignKey(Question, models.CASCADE, related_name="files", verbose_name=_("written vote"))
    sha256 = models.CharField(max_length=64)

    class Meta:
        ordering = ["pk"]
        triggers = [workflow_only_write_trigger()]


class RollEntry(models.Model):
    """A person whom an open written vote knows as acting for a member. `questions/roll.py` explains the roll.

    An entry without a user is the member's contact person at the opening. The entries are deleted when the vote ends.
    """

    question = models.ForeignKey(Question, models.CASCADE, related_name="roll", verbose_name=_("written vote"))
    member = models.ForeignKey(Member, models.CASCADE, related_name="+", verbose_name=_("member"))
    user = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, null=True, related_name="+")
    # This is no foreign key, because the minutes also name those whose role was deleted again.
    role_pk = models.BigIntegerField(null=True)
    address = AddressField(_("email address"))
    votes_from = models.DateTimeField(_("may vote from"), null=True)
    # This is set for a main representative who has to wait.
    announced_at = models.DateTimeField(null=True)
    is_called = models.BooleanField(default=False)

    class Meta:
        ordering = ["pk"]

    def __str__(self) -> str:
        return self.address
