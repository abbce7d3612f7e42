"""The stored minutes of a ballot."""

from typing import Any

import pgtrigger
from django.db import models
from django.db.models import Q
from django.db.models.functions import Length
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from applications.models.application import Application
from applications.models.ballot import Subject
from applications.models.question import Question
from cluster_portal.base.required import require_not_none

# This is a part of the minutes as JSON. Its keys depend on the subject, and on the release that stored it.
MinutesData = dict[str, Any]


class MinutesQuerySet(models.QuerySet["Minutes"]):
    def listed(self) -> MinutesQuerySet:
        """Return the minutes for a list, without loading their large PDF and content columns.

        Each is annotated with the PDF sizes in bytes, as `size_lt` and `size_en`.
        """
        return self.defer("pdf_lt", "pdf_en", "content").annotate(size_lt=Length("pdf_lt"), size_en=Length("pdf_en"))


class Minutes(models.Model):
    """The record of a decision, as a PDF in each language with a checksum to verify copies.

    Minutes are numbered in sequence within a year. An admission adds a second edition with the same number. A row is
    never changed.
    """

    application = models.ForeignKey(
        Application, models.PROTECT, null=True, blank=True, related_name="minutes", verbose_name=_("application")
    )
    question = models.ForeignKey(
        Question, models.PROTECT, null=True, blank=True, related_name="minutes", verbose_name=_("written vote")
    )
    year = models.PositiveSmallIntegerField(_("year"))
    sequence = models.PositiveIntegerField(_("number in the year"))
    edition = models.PositiveSmallIntegerField(_("edition"), default=1)
    round = models.PositiveSmallIntegerField(_("round"), default=1)
    issued_at = models.DateTimeField(_("issued"))
    content = models.JSONField(_("content"))
    pdf_lt = models.BinaryField(_("PDF in Lithuanian"))
    pdf_en = models.BinaryField(_("PDF in English"))
    sha256_lt = models.CharField(_("SHA-256 of the PDF in Lithuanian"), max_length=64)
    sha256_en = models.CharField(_("SHA-256 of the PDF in English"), max_length=64)

    objects = MinutesQuerySet.as_manager()

    class Meta:
        verbose_name = _("minutes")
        verbose_name_plural = _("minutes")
        ordering = ["year", "sequence", "edition"]
        constraints = [
            models.CheckConstraint(condition=Q(application=None) ^ Q(question=None), name="minutes_have_one_subject"),
            models.UniqueConstraint(fields=["question"], name="one_set_of_minutes_a_question"),
            models.UniqueConstraint(fields=["year", "sequence", "edition"], name="minutes_number_once"),
            models.CheckConstraint(condition=Q(sequence__gte=1, edition__gte=1), name="minutes_numbered_from_one"),
        ]
        triggers = [pgtrigger.Protect(name="never_changed", operation=pgtrigger.Update | pgtrigger.Delete)]

    def __str__(self) -> str:
        """Return the number of the minutes, such as "2026-03"."""
        return self.number

    @property
    def subject(self) -> Subject:
        return self.question or require_not_none(self.application)

    @property
    def number(self) -> str:
        """Return the number by which the minutes are cited, such as "2026-03"."""
        return f"{self.year}-{self.sequence:02}"

    def file_name(self, language: str) -> str:
        """Return the PDF's file name: "2026-03.lt.pdf", or "2026-03-2.lt.pdf" for the second edition."""
        if self.edition == 1:
            return f"{self.number}.{language}.pdf"
        return f"{self.number}-{self.edition}.{language}.pdf"

    @property
    def files(self) -> list[dict]:
        """Return one dictionary per PDF (Lithuanian and English) with the keys "language", "url", "size" and "sha256".

        The row must have been loaded with `Minutes.objects.listed()`, which annotates the sizes.
        """
        url_name = "ballots:question-minutes" if self.question_id else "ballots:minutes"
        subject_pk = self.question_id or self.application_id
        return [
            {
                "language": language,
                "url": reverse(url_name, args=[subject_pk, self.file_name(language)]),
                "size": getattr(self, f"size_{language}"),
                "sha256": getattr(self, f"sha256_{language}"),
            }
            for language in ("lt", "en")
        ]
