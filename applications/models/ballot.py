"""The ballot on an application or a question, and each entitled member's position in it.

Only the workflow may change these rows. Database triggers reject any other write, even from psql, and any change to the
history tables.
"""

from datetime import date, datetime, timedelta
from typing import TYPE_CHECKING

import pghistory
import pghistory.models
from django.db import models
from django.db.models import Q
from django.utils import timezone
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from applications.counting import Tally, tally_votes
from applications.models.application import Application, is_reminder_due
from applications.models.question import Decision, Question
from applications.models.rule import DecisionRule
from applications.models.vote import Recusal, Vote, workflow_only_write_trigger
from cluster_portal.base.required import require_not_none
from cluster_portal.base.text.cleaning import LongTextField
from cluster_portal.base.uploads.kept import KeptFile
from members.models import Member, Representative

if TYPE_CHECKING:
    from django.db.models.fields.related_descriptors import ReverseManyToOneDescriptor

    from applications.models.history_types import BallotHistory

# This is what a ballot decides.
Subject = Application | Question


class Stand:
    """One member's position on a ballot: its vote or its recusal, if any.

    After a recusal `vote` is None. `earlier` always has the stored vote, even one that a recusal has set aside.
    """

    def __init__(self, member: Member, vote: Vote | None, recusal: Recusal | None) -> None:
        """Store one member's vote and recusal on a ballot. Either may be None.

        A recusal sets the vote aside, so `self.vote` is then None. `self.earlier` always has the given vote.
        """
        self.member = member
        # A page can replace this with a name that tells the member from a namesake.
        self.label = member.name
        self.recusal = recusal
        self.earlier = vote
        self.vote = None if recusal else vote

    @property
    def is_counted(self) -> bool:
        """Return whether the member has a vote that is counted. A recusal or an objection cancels the vote."""
        return self.vote is not None and self.vote.objected_at is None

    @property
    def has_voted_or_recused(self) -> bool:
        """Return whether the member voted or recused itself. A vote entered by the coordinator is ignored."""
        return self.recusal is not None or (self.vote is not None and not self.vote.is_recorded)

    @property
    def is_recorded(self) -> bool:
        """Return whether the counted vote was recorded by the coordinator, so the member may still object to it."""
        return self.is_counted and self.vote is not None and self.vote.is_recorded

    @property
    def state(self) -> str:
        """Return the member's position on the ballot: "for", "against", "abstain", "recused", "objected" or "missing".

        "objected" means that the member disputes the vote that the coordinator recorded for it. "missing" means no
        vote. A vote on several decisions is "answered".
        """
        if self.recusal:
            return "recused"
        if self.vote is None:
            return "missing"
        if self.vote.objected_at:
            return "objected"
        return self.vote.choice or "answered"

    def state_on(self, index: int) -> str:
        """Return the `state` on the decision that has this index."""
        if self.vote and self.state == "answered":
            return self.vote.choices[index]
        return self.state


# After recording a vote, the coordinator must wait this long before closing the ballot ahead of its deadline.
TIME_TO_OBJECT_TO_RECORDED = timedelta(days=2)


@pghistory.track(
    pghistory.InsertEvent("opened"),
    pghistory.UpdateEvent("changed"),
    fields=["application", "question", "closes_at", "closed_at", "outcome", "round", "reason", "reminded_at"],
    obj_field=pghistory.ObjForeignKey(related_name="history"),
    model_name="BallotHistory",
)
class Ballot(models.Model):
    """The vote on one application or question: who may vote, under which rule, until when, and the outcome."""

    class Outcome(models.TextChoices):
        APPROVED = "approved", pgettext_lazy("ballot", "approved")
        REJECTED = "rejected", pgettext_lazy("ballot", "rejected")
        INQUORATE = "inquorate", pgettext_lazy("ballot", "no quorum")

    application = models.OneToOneField(
        Application, models.CASCADE, null=True, blank=True, related_name="ballot", verbose_name=_("application")
    )
    question = models.OneToOneField(
        Question, models.CASCADE, null=True, blank=True, related_name="ballot", verbose_name=_("written vote")
    )
    rule = models.ForeignKey(DecisionRule, models.PROTECT, verbose_name=_("joining rules"))
    entitled = models.ManyToManyField(Member, related_name="ballots", verbose_name=_("entitled founders"))
    opened_at = models.DateTimeField(_("opened"))
    closes_at = models.DateTimeField(_("closes"))
    # This is set while the ballot is open but no missing vote can change the outcome. It marks the end of the time that
    # the rule gives members to object.
    closes_early_at = models.DateTimeField(_("closes early"), null=True, blank=True)
    closed_at = models.DateTimeField(_("closed"), null=True, blank=True)
    outcome = models.CharField(_("outcome"), max_length=10, choices=Outcome, blank=True)
    # Reopening a decision starts a new round of voting.
    round = models.PositiveSmallIntegerField(_("round"), default=1)
    reason = LongTextField(_("why it was extended or reopened"), max_length=2000, blank=True)
    reminded_at = models.DateTimeField(_("reminded"), null=True, blank=True)
    called_at = models.DateTimeField(_("new voters called"), null=True, blank=True)
    history: ReverseManyToOneDescriptor[BallotHistory]  # pghistory adds this relation.

    class Meta:
        verbose_name = _("ballot")
        verbose_name_plural = _("ballots")
        constraints = [
            models.CheckConstraint(condition=Q(application=None) ^ Q(question=None), name="ballot_has_one_subject"),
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
        triggers = [workflow_only_write_trigger()]

    def __str__(self) -> str:
        return str(self.subject)

    @property
    def subject(self) -> Subject:
        return self.question or require_not_none(self.application)

    @property
    def decisions(self) -> list[Decision]:
        """Return the decisions of a question that has several, or else an empty list."""
        return self.question.decisions if self.question else []

    @property
    def outcome_in_words(self) -> str:
        """Return the translated outcome. If all members recused themselves, say that instead of "no quorum"."""
        if self.outcome == self.Outcome.INQUORATE and self.tally().all_recused:
            return gettext("all founders have recused themselves")
        return self.get_outcome_display()

    @property
    def ends_at(self) -> datetime:
        """Return when the ballot will close if no vote changes: the early closing time, or else the deadline."""
        return self.closes_early_at or self.closes_at

    @property
    def ends_early(self) -> bool:
        """Return whether the ballot will close before its deadline because its result is already clear.

        This is false if the time that members have to change their votes lasts until the deadline, even though
        `closes_early_at` is then set.
        """
        return self.ends_at < self.closes_at

    @property
    def is_over(self) -> bool:
        """Return whether voting has ended, even if the scheduled task has not closed the ballot yet."""
        return self.closed_at is not None or self.ends_at <= timezone.now()

    @property
    def time_left(self) -> timedelta:
        """Return the time until the deadline.

        This ignores early closing, because the applicant sees the value and must not learn that the ballot closed
        early.
        """
        return max(self.closes_at - timezone.now(), timedelta())

    @property
    def last_day(self) -> date:
        """Return the date of the deadline in the portal's time zone. Voting closes at the end of that day."""
        return timezone.localtime(self.closes_at, timezone.get_default_timezone()).date()

    def stands(self) -> list[Stand]:
        """Return one `Stand` per member on the ballot, with that member's vote and recusal, if any.

        Each call queries the database, unless the ballot was prefetched with `Application.objects.with_ballot()`.
        """
        votes = {vote.founder_id: vote for vote in self.votes.all()}
        recusals = {recusal.founder_id: recusal for recusal in self.recusals.all()}
        return [Stand(member, votes.get(member.pk), recusals.get(member.pk)) for member in self._electorate()]

    def _electorate(self) -> models.QuerySet[Member]:
        """Return the entitled members. On a question, that includes one that was later found to be a mistake."""
        if self.question_id is None:
            return self.entitled.all()
        fields = ("number", "name", "legal_name", "company_code", "slug", "status", "is_founder", "merged_into")
        return Member.with_mistakes.filter(ballots=self).only(*fields, "language")

    def stand_of(self, member: Member) -> Stand:
        """Return the `Stand` (vote or recusal) of this member, which must be entitled to vote."""
        return next(stand for stand in self.stands() if stand.member == member)

    @property
    def voting(self) -> list[Member]:
        """Return the entitled members that have not recused themselves. The quorum is a share of these."""
        return [stand.member for stand in self.stands() if not stand.recusal]

    @property
    def missing(self) -> list[Member]:
        """Return the members that have no counted vote and have not recused themselves."""
        return [stand.member for stand in self.stands() if stand.state in ("missing", "objected")]

    @property
    def recordable(self) -> list[Member]:
        """Return the members for which the coordinator may record a vote from paper or a meeting.

        These are the active members that have neither voted nor recused themselves directly.
        """
        stands = [stand for stand in self.stands() if self._can_still_vote(stand.member) and not stand.recusal]
        return [stand.member for stand in stands if stand.vote is None or stand.vote.is_recorded]

    def _can_still_vote(self, member: Member) -> bool:
        if self.question_id is None:
            return member.is_active_founder
        return member.status == Member.Status.ACTIVE

    def new_voters(self) -> list[Representative]:
        """Return the voters who gained the right to vote after the last email that asked members to vote.

        Voters whose member has already voted or recused itself are left out. The list is empty once the result is
        clear or voting has ended.
        """
        now = timezone.now()
        if self.closes_early_at or self.is_over:
            return []
        last_asked_at = max(filter(None, [self.opened_at, self.reminded_at, self.called_at]))
        roles = Representative.objects.filter(
            role=Representative.Role.VOTER,
            member__in=self.entitled.all(),
            votes_from__gt=last_asked_at,
            votes_from__lte=now,
        ).select_related("member", "user")
        if not roles:
            return []
        missing = self.missing
        return [role for role in roles if role.member in missing]

    def reminder_due(self, now: datetime) -> bool:
        """Return whether a scheduled reminder to vote has become due and has not been sent yet.

        The ballot's rule sets the days for reminders. None is due once the result is clear or the deadline has passed.
        A question has one reminder, even if it is extended.
        """
        if self.closes_early_at or (self.question_id and self.reminded_at):
            return False
        since = max(filter(None, [self.opened_at, self.reminded_at]))
        return now < self.closes_at and is_reminder_due(self.last_day, self.rule.reminder_days, since, now)

    def tally(self, *, settled: bool = False) -> Tally:
        """Count the votes cast so far, and work out whether the outcome can still change.

        Votes that the coordinator entered from paper or a meeting are counted, but are not treated as final because
        members may object to them. With `settled`, they are treated as final.

        Of several decisions this counts the first, so use only its turnout and quorum, which they all share.
        """
        return self.tallies(settled=settled)[0]

    def tallies(self, *, settled: bool = False) -> list[Tally]:
        """Return the `tally` of each decision, or of the only one."""
        stands = self.stands()
        majorities = [decision["majority"] for decision in self.decisions] or [self.rule.threshold]
        return [self._count(stands, index, majority, settled) for index, majority in enumerate(majorities)]

    def _count(self, stands: list[Stand], index: int, majority: str, settled: bool) -> Tally:
        final_states = []
        open_to_objection = []
        for stand in stands:
            if stand.is_recorded and not settled:
                open_to_objection.append(stand.state_on(index))
            else:
                final_states.append(stand.state_on(index))
        return tally_votes(
            founders=len(stands),
            choices=[state for state in final_states if state in Vote.CAST],
            quorum=self.rule.quorum,
            threshold=majority,
            share=self.rule.share,
            quorum_is_exclusive=self.rule.quorum_is_exclusive,
            recused=final_states.count("recused"),
            recorded=open_to_objection,
        )

    def objections_until(self) -> datetime | None:
        """Return until when members may still change or object to the votes and recusals made so far.

        Each vote or recusal starts a waiting period. The result is the end of the last one, but never later than the
        ballot's deadline. It is None if no period is running.
        """
        time_to_change = self.rule.time_to_object
        ends = []
        if self.closes_early_at:
            ends.append(self.closes_early_at)
        for stand in self.stands():
            if stand.recusal:
                ends.append(stand.recusal.declared_at + time_to_change)
            elif stand.vote and stand.is_recorded:
                ends.append(stand.vote.cast_at + TIME_TO_OBJECT_TO_RECORDED)
            elif stand.vote and stand.is_counted:
                ends.append(stand.vote.cast_at + time_to_change)
        if not ends:
            return None
        until = min(max(ends), self.closes_at)
        if until <= timezone.now():
            return None
        return until


class Scan(KeptFile):
    """A scan of the document from which the coordinator recorded votes."""

    ballot = models.ForeignKey(Ballot, models.CASCADE, related_name="scans", verbose_name=_("ballot"))

    class Meta:
        verbose_name = _("scan")
        verbose_name_plural = _("scans")
        triggers = [workflow_only_write_trigger()]


# The type checker does not accept an automatically created model as a base class.
if TYPE_CHECKING:
    EntitledThrough = models.Model
else:
    EntitledThrough = Ballot.entitled.through


class Entitlement(EntitledThrough):
    """A proxy that adds the workflow trigger to the table of entitled members, which is fixed when voting opens."""

    class Meta:
        proxy = True
        triggers = [workflow_only_write_trigger()]
