"""The steps of each membership, and every slug that a member has had."""

from datetime import date

from django.conf import settings
from django.db import models
from django.db.models import CheckConstraint, F, Q
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import day_until_now, short_date
from cluster_portal.base.text.cleaning import LineField
from members.models.member import Member


class MembershipStep(models.Model):
    """An event in a membership, such as a suspension, with its date, reason and author.

    The steps in `members/desk/` create these rows.

    `joined_on` is the start of the membership that the step belongs to. It differs from `Member.joined_on` once the
    member has left and rejoined. The trigger `joining_corrected` copies corrections of the date here.
    """

    class Kind(models.TextChoices):
        # ADMIT records a decision that was made outside the portal. Its `day` is the date of that decision.
        ADMIT = "admit", _("Admitted to the cluster")
        SUSPEND = "suspend", _("Suspended")
        RETURN = "return", _("Returned after a suspension")
        END = "end", _("Membership ended")
        READMIT = "readmit", _("Returned")
        FOUND = "found", _("Became a founder")
        END_FOUNDING = "end-founding", _("No longer a founder")
        COORDINATE = "coordinate", _("Became the coordinator")
        STAND_DOWN = "stand-down", _("No longer the coordinator")
        MISTAKE = "mistake", _("Entered by mistake")
        # An ending and a readmission on one day undo each other. They get these kinds when a step is dated before them,
        # so that no query counts them.
        VOID_END = "void-end", _("Membership ended, which was undone")
        VOID_READMIT = "void-readmit", _("Returned, which was undone")

    class Ending(models.TextChoices):
        LEFT = "left", _("Left the cluster")
        EXCLUDED = "excluded", _("Expelled from the cluster")

    # The kinds that change the member's status.
    OF_STATUS = (Kind.SUSPEND, Kind.RETURN, Kind.END, Kind.READMIT)
    # The kinds that require a reason.
    WITH_REASON = (Kind.SUSPEND, Kind.END)

    member = models.ForeignKey(Member, models.CASCADE, related_name="steps")
    kind = models.CharField(max_length=12, choices=Kind)
    # This is empty if nobody said how the membership ended, and for all other steps. Of other members, only the voters
    # see it, if the organisation applies again.
    ending = models.CharField(
        _("how the membership ended"), max_length=8, choices=Ending, blank=True, default="", db_default=""
    )
    day = models.DateField(validators=[day_until_now])
    reason = LineField(max_length=500, blank=True)
    joined_on = models.DateField(null=True, blank=True, validators=[day_until_now])
    by = models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, null=True, related_name="+")
    made_at = models.DateTimeField(default=timezone.now)
    # The fees that an ending has lowered, as {primary key: [old amount, new amount]}. Undoing the ending clears it.
    lowered_fees = models.JSONField(null=True, editable=False)

    class Meta:
        verbose_name_plural = _("steps of the membership")
        ordering = ["-day", "-pk"]
        constraints = [
            CheckConstraint(
                condition=Q(
                    kind__in=[
                        "admit",
                        "suspend",
                        "return",
                        "end",
                        "readmit",
                        "found",
                        "end-founding",
                        "coordinate",
                        "stand-down",
                        "mistake",
                        "void-end",
                        "void-readmit",
                    ]
                ),
                name="membership_step_known",
            ),
            CheckConstraint(
                condition=Q(joined_on=None) | Q(day__gte=F("joined_on")), name="membership_step_after_joining"
            ),
            # A step that was not made on the portal's pages has no author, and needs no reason.
            CheckConstraint(
                condition=~Q(kind__in=["suspend", "end"]) | ~Q(reason="") | Q(by=None),
                name="membership_step_has_reason",
            ),
            CheckConstraint(
                condition=Q(ending="") | Q(ending__in=["left", "excluded"], kind__in=["end", "void-end"]),
                name="membership_step_ending_known",
            ),
        ]

    def __str__(self) -> str:
        return f"{self.title} ({short_date(self.day)})"

    @property
    def label(self) -> str:
        """Return what happened, such as "Suspended" or "Expelled from the cluster"."""
        return self.get_ending_display() or self.get_kind_display()

    @property
    def title(self) -> str:
        """Return the step's label for a history, which also says if a departure or an exclusion was undone."""
        if not self.ending:
            return self.label
        later_that_day = MembershipStep.objects.filter(member=self.member_id, day=self.day, made_at__gt=self.made_at)
        if self.kind == self.Kind.VOID_END or later_that_day.filter(kind=self.Kind.READMIT).exists():
            return _("%(step)s, which was undone") % {"step": self.label}
        return self.label

    @classmethod
    def ending_in_force(cls, member: Member) -> MembershipStep | None:
        """Return the step that ended a former member's membership. Of several on one day, the last counts."""
        if member.status != Member.Status.FORMER:
            return None
        last = cls.last_effective_status_change(member)
        if last is None:
            return None
        return member.steps.filter(kind=cls.Kind.END, day=last.day).first()

    @classmethod
    def undone_steps_after_day(cls, member: Member, day: date) -> list[MembershipStep]:
        """Return the last endings and readmissions after `day` that undo each other on one day, the latest first."""
        undone = []
        later = list(member.steps.filter(kind__in=cls.OF_STATUS, day__gt=day))
        for undoing, step in zip(later[::2], later[1::2], strict=False):
            if undoing.day != step.day or {undoing.kind, step.kind} != {cls.Kind.END, cls.Kind.READMIT}:
                break
            undone += [undoing, step]
        return undone

    @classmethod
    def last_effective_status_change(cls, member: Member) -> MembershipStep | None:
        """Return the member's last change of status that has not been undone."""
        undone_pks = [step.pk for step in cls.undone_steps_after_day(member, date.min)]
        return member.steps.filter(kind__in=cls.OF_STATUS).exclude(pk__in=undone_pks).first()


class MemberAddress(models.Model):
    """A current or former slug of a member. It leads to that member permanently.

    The trigger `address_kept` adds the row for a new slug, and rejects a slug that another member has had. Only
    `bulk_create_members` writes rows itself.
    """

    slug = models.SlugField(max_length=80, primary_key=True)
    member = models.ForeignKey(Member, models.CASCADE, related_name="addresses")

    class Meta:
        verbose_name_plural = _("addresses in the directory")

    def __str__(self) -> str:
        return self.slug

    def get_absolute_url(self) -> str:
        """Return the URL path of the member's public page under this current or former slug."""
        return reverse("members:detail", args=[self.slug])
