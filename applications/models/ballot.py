"""The founders’ ballot: who may vote, under which rule, until when, and how each founder stands.

They change only through the workflow: triggers refuse everything else, psql included, and any change of their history.
"""

from datetime import date, datetime, timedelta
from typing import Any

import pghistory
import pghistory.models
from django.db import models
from django.db.models import Q
from django.utils import timezone
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from applications.counting import Tally, count
from applications.models.application import Application, reminder_due
from applications.models.rule import DecisionRule
from applications.models.vote import Recusal, Vote, only_by_workflow
from cluster_portal.base.text.cleaning import LongTextField
from cluster_portal.base.uploads.kept import KeptFile
from members.models import Member, Representative


class FoundersVote:
    """How one founder stands on a ballot; `earlier`: with the vote that a recusal has set aside."""

    def __init__(self, founder: Member, vote: Vote | None, recusal: Recusal | None) -> None:
        self.founder, self.recusal, self.earlier = founder, recusal, vote
        self.vote = None if recusal else vote

    @property
    def counts(self) -> bool:
        """Whether there is a vote that is counted: not after a recusal, nor one to which the founder objected."""
        return self.vote is not None and self.vote.objected_at is None

    @property
    def has_spoken(self) -> bool:
        """Whether the founder itself has voted or recused itself; what was recorded from paper waits for its word."""
        return self.recusal is not None or (self.vote is not None and not self.vote.is_recorded)

    @property
    def is_recorded(self) -> bool:
        """Whether what counts was recorded from paper or a meeting, so that the founder may still object to it."""
        return self.counts and self.vote is not None and self.vote.is_recorded

    @property
    def state(self) -> str:
        """recused, for, against, abstain, objected or missing."""
        if self.recusal:
            return "recused"
        if self.vote is None:
            return "missing"
        return "objected" if self.vote.objected_at else self.vote.choice


# How long a recorded vote stands before the coordinator may close a ballot on it.
TIME_TO_OBJECT_TO_RECORDED = timedelta(days=2)


@pghistory.track(
    pghistory.InsertEvent("opened"),
    pghistory.UpdateEvent("changed"),
    fields=["application", "closes_at", "closed_at", "outcome", "round", "reason", "reminded_at"],
    obj_field=pghistory.ObjForeignKey(related_name="history"),
    model_name="BallotHistory",
)
class Ballot(models.Model):
    """The founders' decision on one application: who may vote, under which rule, until when, with what outcome."""

    class Outcome(models.TextChoices):
        APPROVED = "approved", pgettext_lazy("ballot", "approved")
        REJECTED = "rejected", pgettext_lazy("ballot", "rejected")
        INQUORATE = "inquorate", pgettext_lazy("ballot", "no quorum")

    application = models.OneToOneField(
        Application, models.CASCADE, related_name="ballot", verbose_name=_("application")
    )
    rule = models.ForeignKey(DecisionRule, models.PROTECT, verbose_name=_("decision rule"))
    entitled = models.ManyToManyField(Member, related_name="ballots", verbose_name=_("entitled founders"))
    opened_at = models.DateTimeField(_("opened"))
    closes_at = models.DateTimeField(_("closes"))
    # Set while the ballot is open and no missing vote can change the outcome: the end of the time that the rule leaves
    # founders to object.
    closes_early_at = models.DateTimeField(_("closes early"), null=True, blank=True)
    closed_at = models.DateTimeField(_("closed"), null=True, blank=True)
    outcome = models.CharField(_("outcome"), max_length=10, choices=Outcome, blank=True)
    round = models.PositiveSmallIntegerField(_("round"), default=1)  # a reopened decision is voted on again
    reason = LongTextField(_("why it was extended or reopened"), max_length=2000, blank=True)
    reminded_at = models.DateTimeField(_("reminded"), null=True, blank=True)
    called_at = models.DateTimeField(_("new voters called"), null=True, blank=True)
    history: Any  # made by pghistory

    class Meta:
        verbose_name = _("ballot")
        verbose_name_plural = _("ballots")
        constraints = [
            models.CheckConstraint(
                condition=Q(closed_at__isnull=True, outcome="") | Q(closed_at__isnull=False) & ~Q(outcome=""),
                name="closed_has_outcome",
            ),
            models.CheckConstraint(condition=Q(closes_at__gt=models.F("opened_at")), name="closes_after_opening"),
            models.CheckConstraint(
                condition=Q(closes_early_at=None) | Q(closes_early_at__lte=models.F("closes_at")),
                name="closes_early_or_on_time",
            ),
        ]
        indexes = [models.Index(fields=["closes_at"], condition=Q(closed_at=None), name="ballot_due")]
        triggers = [only_by_workflow()]

    def __str__(self) -> str:
        return str(self.application)

    @property
    def outcome_in_words(self) -> str:
        """The outcome as people are told it; a ballot that all founders left had no quorum, but that is not
        the reason.
        """
        if self.outcome == self.Outcome.INQUORATE and self.tally().all_recused:
            return gettext("all founders have recused themselves")
        return self.get_outcome_display()

    @property
    def ends_at(self) -> datetime:
        """When it closes if nobody says anything more."""
        return self.closes_early_at or self.closes_at

    @property
    def ends_early(self) -> bool:
        """Whether that is before its deadline; what is decided in the last hours leaves time to object until the
        deadline.
        """
        return self.ends_at < self.closes_at

    @property
    def is_over(self) -> bool:
        """Whether nobody can vote any more, also where the scheduled task has still to count."""
        return self.closed_at is not None or self.ends_at <= timezone.now()

    @property
    def time_left(self) -> timedelta:
        """Until the deadline. The applicant reads it, and must not see whether a ballot has closed early."""
        return max(self.closes_at - timezone.now(), timedelta())

    @property
    def last_day(self) -> date:
        """The day at whose end voting closes, in Vilnius."""
        return timezone.localtime(self.closes_at, timezone.get_default_timezone()).date()

    def stands(self) -> list[FoundersVote]:
        """Every entitled founder with its vote or recusal; read again each time, but for a ballot that came by
        `with_ballot`.
        """
        votes = {vote.founder_id: vote for vote in self.votes.all()}
        recusals = {recusal.founder_id: recusal for recusal in self.recusals.all()}
        return [
            FoundersVote(founder, votes.get(founder.pk), recusals.get(founder.pk)) for founder in self.entitled.all()
        ]

    def stand_of(self, founder: Member) -> FoundersVote:
        """How this entitled founder stands."""
        return next(stand for stand in self.stands() if stand.founder == founder)

    @property
    def voting(self) -> list[Member]:
        """The entitled founders without those that recused themselves: the denominator."""
        return [stand.founder for stand in self.stands() if not stand.recusal]

    @property
    def missing(self) -> list[Member]:
        """The founders whose vote counts and is not there."""
        return [stand.founder for stand in self.stands() if stand.state in ("missing", "objected")]

    @property
    def recordable(self) -> list[Member]:
        """The founders that could still vote themselves and have not: for them a vote from paper may be recorded."""
        stands = [stand for stand in self.stands() if stand.founder.is_active_founder and not stand.recusal]
        return [stand.founder for stand in stands if stand.vote is None or stand.vote.is_recorded]

    def new_voters(self) -> list[Representative]:
        """The voters of founders whose vote is missing who may vote only since the founders were last called."""
        now = timezone.now()
        if self.closes_early_at or self.is_over:
            return []
        called = max(filter(None, [self.opened_at, self.reminded_at, self.called_at]))
        roles = Representative.objects.filter(
            role=Representative.Role.VOTER, member__in=self.entitled.all(), votes_from__gt=called, votes_from__lte=now
        )
        missing = self.missing if roles else []
        return [role for role in roles.select_related("member", "user") if role.member in missing]

    def reminder_due(self, now: datetime) -> bool:
        """Whether a reminder of the rule falls between the last one (or the opening) and now."""
        if self.closes_early_at:
            return False
        since = max(filter(None, [self.opened_at, self.reminded_at]))
        return now < self.closes_at and reminder_due(self.last_day, self.rule.reminder_days, since, now)

    def tally(self, *, settled: bool = False) -> Tally:
        """The count of what is recorded by now; `settled` takes the votes recorded from paper for final."""
        stands = self.stands()
        open_to_objection = [stand for stand in stands if stand.is_recorded and not settled]
        final = [stand.state for stand in stands if stand not in open_to_objection]
        return count(
            len(stands),
            [state for state in final if state in Vote.CAST],
            self.rule.quorum,
            self.rule.threshold,
            share=self.rule.share,
            recused=final.count("recused"),
            recorded=[stand.state for stand in open_to_objection],
        )

    def objections_until(self) -> datetime | None:
        """Until when founders have at least time to object to what was done in their name; None where that is past."""
        to_change = self.rule.time_to_object
        times = [self.closes_early_at] if self.closes_early_at else []
        for stand in self.stands():
            if stand.recusal:
                times.append(stand.recusal.declared_at + to_change)
            elif stand.vote and stand.counts:
                times.append(stand.vote.cast_at + (TIME_TO_OBJECT_TO_RECORDED if stand.is_recorded else to_change))
        until = min(max(times), self.closes_at) if times else None
        return until if until and until > timezone.now() else None


class Scan(KeptFile):
    """The scanned document from which votes were recorded."""

    ballot = models.ForeignKey(Ballot, models.CASCADE, related_name="scans", verbose_name=_("ballot"))

    class Meta:
        verbose_name = _("scan")
        verbose_name_plural = _("scans")
        triggers = [only_by_workflow()]


MadeByDjango: Any = Ballot.entitled.through


class Entitlement(MadeByDjango):
    """Who may vote is fixed at the opening; the guard of the ballot holds for it too."""

    class Meta:
        proxy = True
        triggers = [only_by_workflow()]
