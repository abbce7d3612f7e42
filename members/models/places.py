"""Lithuania's counties and municipalities. Migrations create their rows."""

from django.core.exceptions import ValidationError
from django.db import models
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.bilingual import Bilingual
from cluster_portal.country.lt.places import Places
from cluster_portal.country.lt.sorting import sort_key_field


class Region(models.Model):
    """The base of counties and municipalities. The primary key is the ISO 3166-2 code: LT-MR, LT-25."""

    code = models.CharField(_("code"), max_length=5, primary_key=True)
    name_lt = models.CharField(_("name (Lithuanian)"), max_length=50)
    name_en = models.CharField(_("name (English)"), max_length=50)
    sort_key = sort_key_field("name_lt")

    name = Bilingual()

    class Meta:
        abstract = True
        ordering = ["sort_key"]

    def __str__(self) -> str:
        return self.name


class County(Region):
    class Meta(Region.Meta):
        verbose_name = _("county")
        verbose_name_plural = _("counties")


class Municipality(Region):
    county = models.ForeignKey(County, models.PROTECT, related_name="municipalities", verbose_name=_("county"))

    class Meta(Region.Meta):
        verbose_name = _("municipality")
        verbose_name_plural = _("municipalities")


def find_municipality_by_name(text: str, places: Places[Municipality]) -> Municipality | None:
    """Return the municipality that `text` from an imported file names, or None if `text` is empty.

    Raises ValidationError if no municipality matches.
    """
    if not text:
        return None
    place = places.find(text)
    if place is None:
        raise ValidationError(gettext("“%(cell)s” is not a municipality of Lithuania.") % {"cell": text})
    return place
