"""Counties and municipalities, which migrations create."""

from django.core.exceptions import ValidationError
from django.db import models
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.bilingual import Bilingual
from cluster_portal.country.lt.places import Places
from cluster_portal.country.lt.sorting import sort_key_field


class Region(models.Model):
    """By its ISO 3166-2 code: the counties as in LT-MR, the municipalities as in LT-25."""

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


def municipality_named(text: str, places: Places[Municipality]) -> Municipality | None:
    """The one that a list of members or a cluster's file means; None where the text is empty. Raises ValidationError
    where there is none.
    """
    place = places.find(text) if text else None
    if text and place is None:
        raise ValidationError(gettext("“%(cell)s” is not a municipality of Lithuania.") % {"cell": text})
    return place
