"""Organisations that the coordinator hopes will apply."""

from typing import Self

from django.conf import settings
from django.contrib.contenttypes.fields import GenericRelation
from django.db import models
from django.db.models.functions import Lower
from django.utils.translation import gettext_lazy as _

from applications.models.application import Application, Status
from cluster_portal.base.phones import PhoneField
from cluster_portal.base.text.cleaning import AddressField, LineField
from cluster_portal.desk.models import Note, Task
from members.models import Member

JOINED = models.Q(application__status=Status.ADMITTED) | (
    models.Q(member__isnull=False) & ~models.Q(member__status=Member.Status.MISTAKE)
)


class ProspectQuerySet(models.QuerySet["Prospect"]):
    def without_open_application(self) -> Self:
        return self.exclude(application__in=Application.objects.open())

    def linkable(self) -> Self:
        """Return the prospects that have not joined, and have no application or only one that has ended."""
        return self.without_open_application().exclude(JOINED)


class Prospect(models.Model):
    """A business card. It has no history table, so that nothing of it remains once it is deleted."""

    name = LineField(_("organisation"), max_length=200)
    met_at = LineField(
        _("where you met"), max_length=200, help_text=_("For example, the name of a fair. Invitations quote it.")
    )
    contact_name = LineField(_("contact person"), max_length=120, blank=True)
    email = AddressField(_("email address"), blank=True)
    phone = PhoneField(_("phone"), blank=True)
    language = models.CharField(_("language of invitations"), max_length=2, choices=settings.LANGUAGES, default="lt")
    has_declined = models.BooleanField(_("said no, or wants no emails"), default=False)
    # This is never a draft, of which the desk must know nothing.
    application = models.ForeignKey(
        Application, models.SET_NULL, null=True, editable=False, related_name="prospects", verbose_name=_("application")
    )
    # The coordinator confirmed this member. A prospect that joined through its application has none.
    member = models.ForeignKey(
        Member, models.SET_NULL, null=True, editable=False, related_name="prospects", verbose_name=_("member")
    )
    created_at = models.DateTimeField(_("created"), auto_now_add=True)
    updated_at = models.DateTimeField(_("changed"), auto_now=True)
    notes = GenericRelation(Note)
    tasks = GenericRelation(Task)

    objects = ProspectQuerySet.as_manager()

    class Meta:
        verbose_name = _("prospect")
        verbose_name_plural = _("prospects")
        ordering = ["-created_at", "-pk"]
        constraints = [models.UniqueConstraint(Lower("email"), condition=~models.Q(email=""), name="prospect_once")]

    def __str__(self) -> str:
        return self.name

    @property
    def joined_member(self) -> Member | None:
        if self.member and self.member.status != Member.Status.MISTAKE:
            return self.member
        return self.application.member if self.application else None

    @property
    def has_joined(self) -> bool:
        return self.joined_member is not None

    @property
    def is_linkable(self) -> bool:
        return not self.has_joined and not (self.application and self.application.is_open)

    @property
    def was_rejected(self) -> bool:
        return self.is_linkable and self.application is not None and self.application.status == Status.REJECTED
