"""What a post has where it asks who is interested: in a bid, a project, a joint stand."""

from datetime import datetime, time, timedelta
from typing import Any

from django.contrib.postgres.fields import ArrayField
from django.db import models
from django.db.models import CheckConstraint, Q
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.cleaning import LineField, LongTextField
from members.models import Member, Tag
from members.models.organisation import TAG_LENGTH


class CallDetails(models.Model):
    """Whom it asks and until when, and what came of it. None of it counts unless the post `is_call`."""

    is_call = models.BooleanField(_("call for partners"), default=False, db_default=False)
    answer_by: Any = models.DateField(_("last day to answer"), null=True, blank=True)  # empty only where it is no call
    # Names and not keys: those of a tag that was renamed or merged still mean it, and the history keeps them.
    offers = ArrayField(
        LineField(max_length=TAG_LENGTH),
        verbose_name=_("offers that it concerns"),
        default=list,
        db_default=[],
        blank=True,
    )
    shares_answers = models.BooleanField(_("members see each other’s answers"), default=False, db_default=False)
    is_closed_early = models.BooleanField(_("closed early"), default=False, db_default=False)
    outcome = LongTextField(_("what came of it"), max_length=1000, blank=True, default="", db_default="")

    class Meta:
        abstract = True
        indexes = [models.Index(fields=["answer_by"], condition=Q(is_call=True), name="post_call_last_day")]
        constraints = [
            CheckConstraint(
                condition=Q(is_call=False) | Q(answer_by__isnull=False, is_event=False), name="call_has_last_day"
            )
        ]

    @property
    def takes_answers(self) -> bool:
        return self.is_call and not self.is_closed_early and timezone.localdate() <= self.answer_by

    @property
    def closes_at(self) -> datetime:
        """The end of its last day."""
        return datetime.combine(self.answer_by + timedelta(days=1), time(), timezone.get_default_timezone())

    @property
    def who_reads(self) -> str:
        """What a member is told before it answers."""
        if self.shares_answers:
            return gettext("The coordinator and the other members will see your answer.")
        return gettext("Only the coordinator and your organisation’s representatives will see your answer.")

    def tags(self) -> list[Tag]:
        """Its offers, as they are called now; one that the directory does not know as it was typed."""
        known = Tag.meant_by(self.offers)
        tags = (known.get(name, Tag(name_lt=name)) for name in self.offers)
        return list({tag.name_lt: tag for tag in tags}.values())

    def matching_members(self) -> models.QuerySet[Member]:
        return Member.objects.public().filter(offers__overlap=[tag.name_lt for tag in self.tags()])
