"""A founder's vote or recusal on a ballot. Only the workflow may write these rows."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

import pghistory
import pghistory.models
import pgtrigger
from django.conf import settings
from django.contrib.postgres.fields import ArrayField
from django.db import models
from django.db.models import Q
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import day_until_now
from cluster_portal.base.text.cleaning import LineField, LongTextField
from members.models import Member

if TYPE_CHECKING:
    from django.db.models.fields.related_descriptors import ReverseManyToOneDescriptor

    from applications.models.history_types import VoteHistory

# This is one choice, or a list with a choice for each decision of a written vote that has several.
Answer = str | list[str]


def workflow_only_write_trigger() -> pgtrigger.Trigger:
    """Return a database trigger that rejects every write to its table made outside a workflow action (`@verb`).

    An action allows writes through the PostgreSQL setting `portal.door` (see `allow_ballot_writes` in
    `workflow/transitions.py`). Released migrations contain the name of that setting, so it cannot change.
    """
    return pgtrigger.Trigger(
        name="only_by_workflow",
        when=pgtrigger.Before,
        operation=pgtrigger.Insert | pgtrigger.Update | pgtrigger.Delete,
        func="""
            IF current_setting('portal.door', true) IS DISTINCT FROM 'open' THEN
                RAISE EXCEPTION 'rows of % change only through the workflow', TG_TABLE_NAME USING ERRCODE = '42501';
            END IF;
            IF TG_OP = 'DELETE' THEN RETURN OLD; END IF;
            RETURN NEW;
        """,
    )


class HistoryContext(pghistory.models.Context):
    """The pghistory context, which records the user and the verb behind a history row, made append-only.

    Only the transaction that created a context may update it. A record that could be changed later would prove nothing.
    """

    class Meta:
        proxy = True
        triggers = [
            pgtrigger.Trigger(
                name="append_only",
                when=pgtrigger.Before,
                operation=pgtrigger.Update | pgtrigger.Delete,
                func="""
                    IF TG_OP = 'UPDATE'
                        AND OLD.id = md5(current_setting('pghistory.context_id', true) || pg_current_xact_id())::uuid
                    THEN
                        RETURN NEW;
                    END IF;
                    RAISE EXCEPTION 'Cannot update or delete rows from % table', TG_TABLE_NAME;
                """,
            )
        ]


@pghistory.track(
    pghistory.InsertEvent("cast"),
    pghistory.UpdateEvent("changed"),
    pghistory.DeleteEvent("set_aside"),
    obj_field=pghistory.ObjForeignKey(related_name="history"),
    model_name="VoteHistory",
)
class Vote(models.Model):
    """A founder's current vote, or a recusal that the coordinator recorded from a meeting.

    A new vote overwrites the row. The history table has all earlier versions.
    """

    class Choice(models.TextChoices):
        FOR = "for", pgettext_lazy("vote", "for")
        AGAINST = "against", pgettext_lazy("vote", "against")
        ABSTAIN = "abstain", pgettext_lazy("vote", "abstained")
        RECUSED = "recused", pgettext_lazy("founder", "recused itself")

    CAST = (Choice.FOR, Choice.AGAINST, Choice.ABSTAIN)  # These are the choices that a founder can submit itself.

    class Manner(models.TextChoices):
        PAGE = "page", pgettext_lazy("manner of voting", "in the portal")
        MAIL_LINK = "mail_link", pgettext_lazy("manner of voting", "by the link in the email")
        RECORDED = "recorded", pgettext_lazy("manner of voting", "on paper or at a meeting")

    ballot = models.ForeignKey("applications.Ballot", models.CASCADE, related_name="votes", verbose_name=_("ballot"))
    founder = models.ForeignKey(Member, models.PROTECT, related_name="votes", verbose_name=_("founder"))
    voter = models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, verbose_name=_("cast or recorded by"))
    choice = models.CharField(_("vote"), max_length=7, choices=Choice, blank=True)
    # A vote on several decisions has these in place of `choice`, so that no one answer can pass for the whole.
    choices = ArrayField(
        models.CharField(max_length=7, choices=Choice),
        verbose_name=_("answers, in the order of the decisions"),
        blank=True,
        default=list,
        db_default=[],
    )
    comment = LongTextField(_("comment"), max_length=2000, blank=True)
    manner = models.CharField(_("manner"), max_length=9, choices=Manner, default=Manner.PAGE)
    decided_on = models.DateField(
        _("date of the document or meeting"), null=True, blank=True, validators=[day_until_now]
    )
    reference = LineField(_("document reference"), max_length=200, blank=True)
    scan = models.ForeignKey(
        "applications.Scan", models.PROTECT, null=True, blank=True, related_name="votes", verbose_name=_("scan")
    )
    objected_at = models.DateTimeField(_("founder objected"), null=True, blank=True)
    objection = LongTextField(_("objection"), max_length=2000, blank=True)
    cast_at = models.DateTimeField(_("cast"))
    history: ReverseManyToOneDescriptor[VoteHistory]  # pghistory adds this relation.

    class Meta:
        verbose_name = _("vote")
        verbose_name_plural = _("votes")
        ordering = ["cast_at"]
        constraints = [
            models.UniqueConstraint(fields=["ballot", "founder"], name="one_vote_a_founder"),
            models.CheckConstraint(
                condition=Q(choice__in=["for", "against", "abstain"], choices=[])
                | Q(choice="recused", manner="recorded", choices=[])
                | Q(choice="", choices__len__gt=1, choices__contained_by=["for", "against", "abstain"]),
                name="vote_choice_known",
            ),
            models.CheckConstraint(condition=Q(manner__in=["page", "mail_link", "recorded"]), name="vote_manner_known"),
            models.CheckConstraint(
                condition=Q(manner="recorded", decided_on__isnull=False) & ~Q(reference="")
                | ~Q(manner="recorded")
                & Q(decided_on__isnull=True, reference="", scan__isnull=True, objected_at__isnull=True),
                name="recorded_vote_has_its_source",
            ),
        ]
        triggers = [workflow_only_write_trigger()]

    def __str__(self) -> str:
        return f"{self.founder}: {self.get_choice_display()}"

    @property
    def answer(self) -> Answer:
        """Return the whole vote, as the verbs take it."""
        return self.choices or self.choice

    def get_choice_display(self) -> str:  # type: ignore[no-redef]
        """Replace Django's method, so that every page and email that names a vote names all its answers."""
        return describe_answer(self.answer)

    @property
    def is_recorded(self) -> bool:
        """Return whether the coordinator recorded this vote from paper or a meeting."""
        return self.manner == self.Manner.RECORDED


def describe_answer(answer: Answer, separator: str = "; ") -> str:
    """Return "for", or for several decisions "for – no. 1, 3; against – no. 2"."""
    if isinstance(answer, str):
        return str(Vote.Choice(answer).label)
    return separator.join(
        f"{choice.label} – {cite_numbers(choice, answer)}" for choice in Vote.CAST if choice in answer
    )


def cite_numbers(wanted: str, values: Sequence[str]) -> str:
    """Return "no. 1, 3" if the first and the third decision have the wanted value."""
    numbers = [str(number) for number, value in enumerate(values, start=1) if value == wanted]
    return gettext("no. %(numbers)s") % {"numbers": ", ".join(numbers)}


@pghistory.track(
    pghistory.InsertEvent("declared"),
    pghistory.DeleteEvent("taken_back"),
    obj_field=pghistory.ObjForeignKey(related_name="history"),
    model_name="RecusalHistory",
)
class Recusal(models.Model):
    """A founder's declaration that it will not vote because of a conflict of interest.

    The founder does not count towards the quorum until it withdraws the recusal.
    """

    class Interest(models.TextChoices):
        COMPETITOR = "competitor", pgettext_lazy("interest", "competitor")
        AFFILIATE = "affiliate", pgettext_lazy("interest", "affiliated organisation")
        OTHER = "other", pgettext_lazy("interest", "other conflict of interest")

    ballot = models.ForeignKey("applications.Ballot", models.CASCADE, related_name="recusals", verbose_name=_("ballot"))
    founder = models.ForeignKey(Member, models.PROTECT, related_name="recusals", verbose_name=_("founder"))
    declared_by = models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, verbose_name=_("declared by"))
    interest = models.CharField(_("reason for recusal"), max_length=10, choices=Interest)
    word = LineField(_("in your own words"), max_length=500, blank=True)
    manner = models.CharField(_("manner"), max_length=9, choices=Vote.Manner, default=Vote.Manner.PAGE)
    declared_at = models.DateTimeField(_("declared"))

    class Meta:
        verbose_name = _("recusal")
        verbose_name_plural = _("recusals")
        ordering = ["declared_at"]
        constraints = [
            models.UniqueConstraint(fields=["ballot", "founder"], name="one_recusal_a_founder"),
            models.CheckConstraint(
                condition=Q(interest__in=["competitor", "affiliate", "other"]), name="recusal_interest_known"
            ),
        ]
        triggers = [workflow_only_write_trigger()]

    def __str__(self) -> str:
        return f"{self.founder}: {self.get_interest_display()}"
