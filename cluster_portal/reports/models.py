"""What the coordinator writes for the yearly report. Everything else in a report is counted when it is opened."""

from django.db import models
from django.utils.safestring import SafeString
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.bilingual import Bilingual, text_language
from cluster_portal.reports.introduction_text import WITH_EMPHASIS, IntroductionField

# This is about a page and a half.
INTRODUCTION_LENGTH = 6000


class ReportIntroduction(models.Model):
    """The coordinator's introduction to one year's report.

    It may name people, so it has no sealed history. The desk's log says who changed it and when.
    """

    year = models.PositiveSmallIntegerField(_("year"), primary_key=True)
    text_lt = IntroductionField(_("text (Lithuanian)"), max_length=INTRODUCTION_LENGTH, blank=True)
    text_en = IntroductionField(_("text (English)"), max_length=INTRODUCTION_LENGTH, blank=True)
    text = Bilingual()

    class Meta:
        verbose_name = _("introduction to a report")
        verbose_name_plural = _("introductions to reports")

    def __str__(self) -> str:
        return gettext("Report for %(year)s") % {"year": self.year}

    @property
    def html(self) -> SafeString:
        """Return the text as safe HTML, in the current language if it was written in that."""
        return WITH_EMPHASIS.as_html(self.text)

    @property
    def language(self) -> str:
        """Return the language of `html`."""
        return text_language(self, "text")
