"""Who comes to an event."""

import pgtrigger
from django.conf import settings
from django.db import models
from django.db.models import CheckConstraint, Q, UniqueConstraint
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.cleaning import AddressField, LineField
from members.models import Member

NAME_LENGTH = 100


class RegistrationQuerySet(models.QuerySet["Registration"]):
    def active(self) -> "RegistrationQuerySet":
        """Those who have a place, or are waiting for one."""
        return self.filter(status__in=[Registration.State.COMING, Registration.State.WAITING])

    def coming(self) -> "RegistrationQuerySet":
        return self.filter(status=Registration.State.COMING)

    def waiting(self) -> "RegistrationQuerySet":
        return self.filter(status=Registration.State.WAITING)

    def participants(self) -> "RegistrationQuerySet":
        """Those who have a place, and those who came without one."""
        return self.listed().exclude(status=Registration.State.WAITING, attended=False)

    def listed(self) -> "RegistrationQuerySet":
        """All but the cancelled ones."""
        return self.exclude(status=Registration.State.CANCELLED)


class Registration(models.Model):
    """One person at one event; colleagues share the address of whoever named them. `events/registering.py` alone
    changes the status. The waiting list is in the order of the keys, so whoever cancels and comes back gets a new row.
    """

    class State(models.TextChoices):
        COMING = "coming", _("place confirmed")
        WAITING = "waiting", _("on the waiting list")
        CANCELLED = "cancelled", _("cancelled registration")
        WALK_IN = "walk_in", _("came without registering")

    post = models.ForeignKey("news.Post", models.CASCADE, related_name="registrations", verbose_name=_("event"))
    name = LineField(_("first and last name"), max_length=NAME_LENGTH, blank=True)  # empty once it is erased
    email = AddressField(_("email address"), blank=True)  # in lower case; the coordinator need not know one
    language = models.CharField(_("language"), max_length=2, choices=settings.LANGUAGES)
    member = models.ForeignKey(
        Member, models.SET_NULL, null=True, blank=True, related_name="registrations", verbose_name=_("member")
    )
    organisation = LineField(_("organisation"), max_length=200, blank=True)  # of a guest
    status = models.CharField(_("status"), max_length=10, choices=State, default=State.WAITING)
    attended = models.BooleanField(_("attended"), default=False)
    created_at = models.DateTimeField(_("registered"), default=timezone.now)
    changed_at = models.DateTimeField(_("changed"), default=timezone.now)  # its status

    objects = RegistrationQuerySet.as_manager()

    class Meta:
        verbose_name = _("registration for an event")
        verbose_name_plural = _("registrations for events")
        ordering = ["pk"]
        constraints = [
            CheckConstraint(
                condition=Q(status__in=["coming", "waiting", "cancelled", "walk_in"]), name="registration_status_known"
            ),
            UniqueConstraint(
                fields=["post", "email", "name"],
                condition=~Q(status="cancelled") & ~Q(email=""),
                name="registered_once",
            ),
        ]
        triggers = [
            pgtrigger.Trigger(
                name="no_place_twice",
                when=pgtrigger.After,
                operation=pgtrigger.Insert | pgtrigger.UpdateOf("status", "post_id"),
                condition=pgtrigger.Q(new__status="coming"),
                declare=[("most", "integer")],
                func="""
                    -- The lock comes first: the count then sees what its last holder did.
                    SELECT places INTO most FROM news_post WHERE id = NEW.post_id FOR NO KEY UPDATE;
                    IF most < (SELECT count(*) FROM news_registration WHERE post_id = NEW.post_id AND status = 'coming') THEN
                        RAISE check_violation USING MESSAGE = 'the event is full', CONSTRAINT = 'no_place_twice';
                    END IF;
                    RETURN NULL;
                """,  # noqa: E501
            )
        ]

    def __str__(self) -> str:
        return self.name or gettext("Name erased")

    @property
    def has_place(self) -> bool:
        return self.status in (self.State.COMING, self.State.WALK_IN)

    @property
    def comes_from(self) -> str:
        """The member's name, or what a guest has typed."""
        return self.member.name if self.member else self.organisation
