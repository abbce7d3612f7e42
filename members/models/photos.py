"""The photographs on a member's page."""

import pghistory
import pgtrigger
from django.db import models
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.bilingual import Bilingual
from cluster_portal.base.text.cleaning import LineField
from cluster_portal.base.uploads.files import RowFileField
from cluster_portal.base.uploads.photos import dimensions_from_name
from members.models.member import Member


# The history says who changed a member's photographs, and when. It leaves out the descriptions, which may name people.
@pghistory.track(
    pghistory.InsertEvent("added"),
    pghistory.UpdateEvent("described", condition=pgtrigger.AnyChange("alt_lt", "alt_en")),
    pghistory.UpdateEvent("moved", condition=pgtrigger.AnyChange("position")),
    pghistory.DeleteEvent("removed"),
    fields=["member"],
    obj_field=None,
    model_name="MemberPhotoEvent",
)
class MemberPhoto(models.Model):
    """A photograph of a member's products, machines or premises. `resize_photo` makes its two files."""

    PER_MEMBER = 6

    member = models.ForeignKey(Member, models.CASCADE, related_name="photos", verbose_name=_("member"))
    file = RowFileField(_("photograph"), upload_to="photos/", unique=True)
    small = RowFileField(upload_to="photos/", blank=True)
    alt_lt = LineField(_("what the picture shows (Lithuanian)"), max_length=200, blank=True)
    alt_en = LineField(_("what the picture shows (English)"), max_length=200, blank=True)
    position = models.PositiveSmallIntegerField(_("position"), default=0)
    # The SHA-256 of the large file, by which a photograph that is sent twice is recognised.
    digest = models.CharField(max_length=64, editable=False, default="", db_default="")

    alt = Bilingual()

    class Meta:
        verbose_name = _("photograph")
        verbose_name_plural = _("photographs")
        ordering = ["position", "pk"]

    def __str__(self) -> str:
        return self.alt or str(self.file.name)

    @property
    def url(self) -> str:
        """Return the URL path of the large file."""
        return reverse("media", args=[str(self.file)])

    @property
    def size(self) -> tuple[int, int]:
        """Return the width and the height of the large file in pixels."""
        return dimensions_from_name(str(self.file))
