"""The fields that a post has as a page of the website, such as "Services" or "Contacts"."""

from django.db import models
from django.db.models import CheckConstraint, Q
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.cleaning import LineField

SHORT_TITLE_LENGTH = 24


class PageDetails(models.Model):
    """Where the site links to a page, in which order and by which title.

    The fields have no effect unless `is_page` is set.
    """

    class LinkedFrom(models.TextChoices):
        MENU = "menu", _("In the menu")
        FOOTER = "footer", _("In the footer")
        NOWHERE = "", _("In neither the menu nor the footer")

    is_page = models.BooleanField(_("page of the website"), default=False, db_default=False)
    linked_from = models.CharField(
        _("link to the page"), max_length=10, choices=LinkedFrom, blank=True, default="", db_default=""
    )
    # A page without a position comes after those that have one.
    position = models.PositiveSmallIntegerField(_("position"), null=True, blank=True)
    short_title_lt = LineField(
        _("short title (Lithuanian)"), max_length=SHORT_TITLE_LENGTH, blank=True, default="", db_default=""
    )
    short_title_en = LineField(
        _("short title (English)"), max_length=SHORT_TITLE_LENGTH, blank=True, default="", db_default=""
    )

    class Meta:
        abstract = True
        constraints = [
            CheckConstraint(condition=Q(is_page=False) | Q(is_event=False, is_call=False), name="page_is_only_a_page")
        ]
