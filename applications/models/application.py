"""An organisation's application to join, and its attachments. Its state changes only through the verbs of
`applications/workflow/`.
"""

import re
from collections.abc import Iterable
from datetime import date, datetime, time, timedelta
from typing import Any

import pghistory
from django.conf import settings
from django.db import models
from django.db.models import Exists, F, FilteredRelation, OuterRef, Q
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from cluster_portal.base.required import required
from cluster_portal.base.text.bilingual import text_language
from cluster_portal.base.text.cleaning import LineField, LongTextField
from cluster_portal.base.uploads.kept import KeptFile
from cluster_portal.base.uploads.kept import private_storage as private_storage  # the first migration finds it here
from members.models import Member, Organisation

REMINDERS_AT = time(9)


def end_of_day(day: date) -> datetime:
    """The last second of that day in Vilnius: a deadline is a day, not an hour, across clock changes too."""
    return datetime.combine(day, time(23, 59, 59), tzinfo=timezone.get_default_timezone())


def reminder_due(last_day: date, days_before: Iterable[int], since: datetime, now: datetime) -> bool:
    """Whether a reminder so many days before the last one falls between `since`, when people last heard of
    it, and now.
    """
    zone = timezone.get_default_timezone()
    mornings = (datetime.combine(last_day - timedelta(days=days), REMINDERS_AT, tzinfo=zone) for days in days_before)
    return any(since < morning <= now for morning in mornings)


class Status(models.TextChoices):
    """An application's statuses, in the words of the glossary."""

    DRAFT = "draft", pgettext_lazy("application", "draft")
    SUBMITTED = "submitted", pgettext_lazy("application", "submitted")
    INFORMATION_REQUESTED = "information_requested", pgettext_lazy("application", "information requested")
    VOTING = "voting", pgettext_lazy("application", "voting")
    APPROVED = "approved", pgettext_lazy("application", "approved")
    REJECTED = "rejected", pgettext_lazy("application", "rejected")
    LAPSED = "lapsed", pgettext_lazy("application", "lapsed")
    ADMITTED = "admitted", pgettext_lazy("application", "admitted")
    WITHDRAWN = "withdrawn", pgettext_lazy("application", "withdrawn")
    CLOSED = "closed", pgettext_lazy("application", "closed without a decision")


class ClosingReason(models.TextChoices):
    """Why the coordinator closes an application on which nobody has to decide, in the coordinator's words."""

    SILENT = "silent", _("no answer to the question")
    DUPLICATE = "duplicate", _("duplicate of another application")
    MEMBER = "member", _("already a member")
    MISTAKE = "mistake", _("entered by mistake")
    ASKED = "asked", _("asked for by the applicant")
    SPAM = "spam", _("spam")


# The same in sentences for the applicant
FOR_APPLICANT: dict[str, Any] = {
    ClosingReason.SILENT: _("We have received no answer to our question."),
    ClosingReason.DUPLICATE: _("We have another application of this organisation, and the founders decide on one."),
    ClosingReason.MEMBER: _("The organisation is already a member of the cluster."),
    ClosingReason.MISTAKE: _("It was submitted by mistake."),
    ClosingReason.ASKED: _("You asked us to."),
    ClosingReason.SPAM: _("We took it for advertising or a test."),
}


class Section(models.TextChoices):
    """The parts of an application that a question may be about, in their order."""

    CODE = "code", _("Company code")
    ORGANISATION = "organisation", _("Organisation")
    ACTIVITY = "activity", _("Activity")
    MOTIVATION = "motivation", _("Why you want to join")
    CONTACT = "contact", _("Contact person")
    ATTACHMENTS = "attachments", _("Attachments")


# What is filled in in each
SECTION_FIELDS = {
    Section.CODE: ["company_code"],
    Section.ORGANISATION: ["name", "legal_name", "kind", "municipality", "address", "website", "vat_code"],
    Section.ACTIVITY: ["areas", "summary_lt", "summary_en", "description_lt", "description_en", "offers", "seeks"],
    Section.MOTIVATION: ["motivation"],
    Section.CONTACT: ["contact_name", "contact_email", "contact_phone"],
}

TIME_TO_REOPEN = timedelta(days=30)
REMINDER_DAYS = (7, 1)  # before the day by which an answer is expected

# Statuses in which an application is with the founders: one for each organisation.
WITH_FOUNDERS = [Status.VOTING, Status.APPROVED, Status.LAPSED]
# Statuses in which the organisation counts as applying: one for each of its people. A second person is not refused, for
# that would tell a competitor who applies; the coordinator sees both.
OPEN_STATUSES = [Status.SUBMITTED, Status.INFORMATION_REQUESTED, *WITH_FOUNDERS]

REFERENCE = re.compile(r"(?:P-?)?(2[0-9]{3})-([0-9]{1,18})", re.IGNORECASE)

# The constraints that hold the latter, by the field that breaks them
ONE_OPEN_APPLICATION = {"one_open_application_a_company": "company_code", "one_open_application_a_vat_code": "vat_code"}


class ApplicationQuerySet(models.QuerySet["Application"]):
    def open(self) -> "ApplicationQuerySet":
        """Those under way, for the applicant too: a decision against it that was not told may still be reopened."""
        return self.filter(Q(status__in=OPEN_STATUSES) | Q(status=Status.REJECTED, applicant_told_at=None))

    def with_reference(self, words: str) -> "ApplicationQuerySet":
        """The one that people call so, whatever blanks or small letters they type."""
        found = REFERENCE.fullmatch(words.strip())
        return self.filter(submitted_at__year=found[1], pk=found[2]) if found else self.none()

    def shown_to(self, person: Any) -> "ApplicationQuerySet":
        """Those of which the person is the applicant or a colleague."""
        colleague = Q(colleagues__accepted_by=person.pk, colleagues__revoked_at=None)
        return self.filter(Q(applicant=person.pk) | Q(pk__in=self.model.objects.filter(colleague).values("pk")))

    def with_ballot_over_at(self, moment: datetime) -> "ApplicationQuerySet":
        """Those whose ballot is open though its deadline, or early end, had come by then."""
        come = Q(ballot__closes_at__lte=moment) | Q(ballot__closes_early_at__lte=moment)
        return self.filter(come, status=Status.VOTING)

    def with_code_of(self, organisation: Organisation) -> "ApplicationQuerySet":
        """Those with its company code or its VAT code."""
        return self.filter(
            Q(company_code=organisation.company_code) & ~Q(company_code="")
            | Q(vat_code=organisation.vat_code) & ~Q(vat_code="")
        )

    def of_same_organisation(self, application: "Application") -> "ApplicationQuerySet":
        """Other applications with one of its codes."""
        return self.with_code_of(application).exclude(pk=application.pk)

    def with_founders(self) -> "ApplicationQuerySet":
        """Return the open applications on which founders are voting or have voted."""
        return self.open().filter(ballot__isnull=False)

    def awaiting_vote_of(self, founder: Member) -> "ApplicationQuerySet":
        """Return the applications on which this founder may still vote and has not voted itself.

        A vote that the coordinator recorded does not end the wait, because the founder may still object to it.
        """
        applications = self.model.objects
        voted = applications.filter(ballot__votes__founder=founder, ballot__votes__manner__in=["page", "mail_link"])
        recused = applications.filter(ballot__recusals__founder=founder)
        entitled = self.filter(status=Status.VOTING, ballot__entitled=founder)
        return entitled.exclude(pk__in=voted.values("pk")).exclude(pk__in=recused.values("pk"))

    def with_vote_of(self, founder: Member) -> "ApplicationQuerySet":
        """Return the applications on which this founder has voted, recused itself or missed the vote.

        Each has `my_choice` and `my_manner` (None without a vote that counts), `my_recusal` (None without a recusal)
        and `has_minutes`.
        """
        applications = self.model.objects
        vote_counts = Q(ballot__votes__founder=founder, ballot__votes__objected_at=None)
        return (
            self.filter(ballot__entitled=founder)
            .exclude(pk__in=applications.awaiting_vote_of(founder).values("pk"))
            .select_related("ballot")
            .annotate(
                my_vote=FilteredRelation("ballot__votes", condition=vote_counts),
                my_step=FilteredRelation("ballot__recusals", condition=Q(ballot__recusals__founder=founder)),
                my_choice=F("my_vote__choice"),
                my_manner=F("my_vote__manner"),
                my_recusal=F("my_step__interest"),
                has_minutes=Exists(applications.filter(pk=OuterRef("pk"), minutes__isnull=False)),
            )
        )

    def with_ballot(self) -> "ApplicationQuerySet":
        """With all that counting and showing the ballots reads, in a fixed number of queries."""
        return self.select_related("ballot__rule").prefetch_related(
            "ballot__votes__voter", "ballot__recusals__declared_by", "ballot__entitled"
        )

    def waiting_for_coordinator(self) -> "ApplicationQuerySet":
        """Those on which the next step is the coordinator's."""
        return self.filter(
            Q(status__in=[Status.SUBMITTED, Status.APPROVED, Status.LAPSED])
            | Q(status=Status.REJECTED, applicant_told_at=None)
            | Q(answer_by__lt=timezone.localdate())
        )


@pghistory.track(
    pghistory.InsertEvent("created"),
    pghistory.UpdateEvent(
        "status", condition=pghistory.AnyChange("status", "applicant_told_at", "information_request", "answer_by")
    ),
    fields=[
        "status",
        "information_request",
        "answer_by",
        "answer",
        "rejection_reason",
        "outside_decision",
        "closing_reason",
        "closing_words",
        "withdrawal_request",
    ],
    obj_field=pghistory.ObjForeignKey(related_name="history"),
    model_name="ApplicationHistory",
)
class Application(Organisation):
    """An organisation's request to join."""

    COPIED = (*Organisation.COPIED, "summary_en", "description_en")
    STATUS = Status  # Version 1.0.0 released this name.

    applicant = models.ForeignKey(
        settings.AUTH_USER_MODEL, models.PROTECT, related_name="applications", verbose_name=_("applicant")
    )
    status = models.CharField(_("status"), max_length=25, choices=Status, default=Status.DRAFT)
    name = LineField(_("name"), max_length=120, blank=True)
    summary_en = LineField(_("summary (English)"), max_length=200, blank=True, default="", db_default="")
    description_en = LongTextField(_("description (English)"), max_length=5000, blank=True, default="", db_default="")
    without_code = models.BooleanField(_("has no company code in Lithuania"), default=False, db_default=False)
    company_code_confirmed = models.BooleanField(_("company code confirmed in spite of its check digit"), default=False)
    vat_code_confirmed = models.BooleanField(_("VAT code confirmed in spite of its check digit"), default=False)
    motivation = LongTextField(_("why you want to join"), max_length=5000, blank=True)
    consented_at = models.DateTimeField(_("confirmed by the applicant"), null=True, blank=True)
    information_request = LongTextField(_("what was asked"), max_length=5000, blank=True)
    question_section = models.CharField(
        _("section that the question is about"), max_length=12, choices=Section, blank=True, default="", db_default=""
    )
    answer_by = models.DateField(_("answer expected by"), null=True, blank=True)
    reminded_at = models.DateTimeField(_("asked or reminded"), null=True, blank=True)
    answer = LongTextField(_("the applicant’s answer"), max_length=5000, blank=True)
    rejection_reason = LongTextField(_("reason for rejection"), max_length=5000, blank=True)
    applicant_told_at = models.DateTimeField(_("applicant told of the rejection"), null=True, blank=True)
    outside_decision = LineField(_("decision taken outside the portal"), max_length=200, blank=True)
    closing_reason = models.CharField(_("why it was closed"), max_length=10, choices=ClosingReason, blank=True)
    closing_words = LongTextField(_("explanation"), max_length=5000, blank=True)
    closed_at = models.DateTimeField(_("closed"), null=True, blank=True)
    withdrawal_request = LineField(_("the applicant’s request to withdraw"), max_length=220, blank=True)
    submitted_at = models.DateTimeField(_("submitted"), null=True, blank=True)
    decided_at = models.DateTimeField(_("decided"), null=True, blank=True)
    member = models.ForeignKey(  # several for an organisation that left and came back
        Member, models.PROTECT, null=True, blank=True, related_name="applications", verbose_name=_("member")
    )
    expiry_told_at = models.DateTimeField(_("told that the draft will be erased"), null=True, editable=False)
    created_at = models.DateTimeField(_("started"), auto_now_add=True)
    updated_at = models.DateTimeField(_("changed"), auto_now=True)

    objects = ApplicationQuerySet.as_manager()
    history: Any  # made by pghistory

    class Meta:
        verbose_name = _("application")
        verbose_name_plural = _("applications")
        ordering = ["-created_at"]
        constraints = [
            models.CheckConstraint(condition=Q(status__in=Status.values), name="application_status_known"),
            models.CheckConstraint(
                condition=Q(status=Status.ADMITTED, member__isnull=False)
                | ~Q(status=Status.ADMITTED) & Q(member__isnull=True),
                name="admitted_has_member",
            ),
            models.CheckConstraint(
                condition=Q(status__in=[Status.DRAFT, Status.WITHDRAWN])
                | Q(consented_at__isnull=False, submitted_at__isnull=False) & ~Q(name=""),
                name="submitted_is_complete",
            ),
            models.CheckConstraint(
                condition=Q(without_code=False) | Q(company_code=""), name="application_code_or_none"
            ),
            models.CheckConstraint(
                condition=Q(outside_decision="") | Q(status=Status.ADMITTED), name="outside_decision_admits"
            ),
            models.CheckConstraint(
                condition=Q(status=Status.INFORMATION_REQUESTED, answer_by__isnull=False, reminded_at__isnull=False)
                | ~Q(status=Status.INFORMATION_REQUESTED) & Q(answer_by__isnull=True),
                name="question_has_its_day",
            ),
            models.CheckConstraint(
                condition=Q(question_section__in=["", *Section.values]), name="question_section_known"
            ),
            models.CheckConstraint(
                condition=Q(status=Status.CLOSED, closing_reason__in=ClosingReason.values, closed_at__isnull=False)
                | ~Q(status=Status.CLOSED) & Q(closing_reason="", closing_words="", closed_at__isnull=True),
                name="closed_has_reason",
            ),
            models.CheckConstraint(
                condition=Q(withdrawal_request="") | Q(status=Status.WITHDRAWN), name="withdrawal_request_withdraws"
            ),
            models.UniqueConstraint(
                fields=["applicant", "company_code"],
                condition=Q(status__in=OPEN_STATUSES) & ~Q(company_code=""),
                name="one_open_application_a_company",
            ),
            models.UniqueConstraint(
                fields=["applicant", "vat_code"],
                condition=Q(status__in=OPEN_STATUSES) & ~Q(vat_code=""),
                name="one_open_application_a_vat_code",
            ),
            models.UniqueConstraint(
                fields=["company_code"],
                condition=Q(status__in=WITH_FOUNDERS) & ~Q(company_code=""),
                name="one_ballot_a_company",
            ),
            models.UniqueConstraint(
                fields=["vat_code"],
                condition=Q(status__in=WITH_FOUNDERS) & ~Q(vat_code=""),
                name="one_ballot_a_vat_code",
            ),
        ]
        indexes = [
            *Organisation.Meta.indexes,
            models.Index(fields=["status", "submitted_at"], name="application_queue"),
        ]

    def __str__(self) -> str:
        return self.name or str(_("Untitled application"))

    def get_absolute_url(self) -> str:
        return reverse("applications:detail", args=[self.pk])

    @property
    def reference(self) -> str:
        """What people call it by, from its submission on: "P-2026-14"; of a draft nothing."""
        return f"P-{timezone.localdate(self.submitted_at).year}-{self.pk}" if self.submitted_at else ""

    @property
    def topic(self) -> str:
        """The name under which its emails are filed in the outbox."""
        return f"application:{self.pk}"

    @property
    def described_in(self) -> str:
        """The language ("lt" or "en") in which the applicant describes the organisation, or would begin to now."""
        return text_language(self, "summary" if self.summary else "description")

    @property
    def addresses(self) -> set[str]:
        """Where its people get emails."""
        return {self.applicant.email, self.contact_email} - {""}

    @property
    def is_editable(self) -> bool:
        """Whether the applicant may change it now."""
        return self.status in (Status.DRAFT, Status.INFORMATION_REQUESTED)

    @property
    def is_open(self) -> bool:
        """As `ApplicationQuerySet.open` has it."""
        return self.status in OPEN_STATUSES or (self.status == Status.REJECTED and self.applicant_told_at is None)

    @property
    def reopens_until(self) -> date:
        """The last day on which it can be reopened after it was closed."""
        return timezone.localdate(required(self.closed_at) + TIME_TO_REOPEN)

    def reminder_due(self, now: datetime) -> bool:
        """Whether the applicant is to be reminded of the question; after its day no more."""
        if self.answer_by is None or self.reminded_at is None or timezone.localdate(now) > self.answer_by:
            return False
        return reminder_due(self.answer_by, REMINDER_DAYS, self.reminded_at, now)

    @property
    def public_status(self) -> str:
        """The status as the applicant may know it: a decision against it is told by the coordinator, with
        its reason.
        """
        if self.status == Status.REJECTED and not self.applicant_told_at:
            return Status.VOTING
        return self.status


class Attachment(KeptFile):
    """A file that belongs to an application."""

    application = models.ForeignKey(
        Application, models.CASCADE, related_name="attachments", verbose_name=_("application")
    )

    class Meta:
        verbose_name = _("attachment")
        verbose_name_plural = _("attachments")
        ordering = ["pk"]
