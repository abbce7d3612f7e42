"""The terms of admission: what an approved applicant must do before it becomes a member."""

from django.db import models
from django.urls import reverse
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.bilingual import Bilingual
from cluster_portal.base.text.cleaning import LongTextField
from cluster_portal.base.uploads.kept import KeptFile
from members.models import FeeSettings

WORDS_LENGTH_MAX = 2000


class Stage(models.TextChoices):
    """How far an applicant is with one of the terms. A term that it was not asked to meet has no stage."""

    AWAITED = "awaited"
    DONE = "done"


def settings_with_entry_fee() -> models.QuerySet[FeeSettings]:
    return FeeSettings.objects.filter(entry_fee__gt=0)


class AdmissionTerms(models.Model):
    """The cluster's usual terms. The table has one row, or none until they are first saved."""

    asks_fee = models.BooleanField(_("Pay the entry fee"), default=False)
    asks_papers = models.BooleanField(_("Return the signed papers"), default=False)
    instructions_lt = LongTextField(_("Your own words (Lithuanian)"), max_length=WORDS_LENGTH_MAX, blank=True)
    instructions_en = LongTextField(_("Your own words (English)"), max_length=WORDS_LENGTH_MAX, blank=True)

    instructions = Bilingual()

    class Meta:
        verbose_name = _("After approval")
        verbose_name_plural = _("After approval")
        constraints = [models.CheckConstraint(condition=models.Q(id=1), name="admission_terms_once")]

    def __str__(self) -> str:
        return gettext("What an approved applicant must do")

    @classmethod
    def current(cls) -> AdmissionTerms:
        return cls.objects.first() or cls(pk=1)

    @property
    def has_fee(self) -> bool:
        return self.asks_fee and settings_with_entry_fee().exists()


class TermsFile(KeptFile):
    """A paper to sign. Each applicant gets a copy, so a new version changes nothing that has been sent."""

    class Meta:
        ordering = ["pk"]

    def get_absolute_url(self) -> str:
        return reverse("admin:applications_admissionterms_file", args=[self.pk])
