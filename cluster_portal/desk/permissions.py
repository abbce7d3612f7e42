"""Who works at the desk, and on what."""

from typing import Any, Protocol

from django.contrib.auth import get_user_model
from django.db import models
from django.utils.timezone import localdate
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_for_share


class DeskArea(models.TextChoices):
    """What the coordinator's staff share among them: a person works on some of it, the lead coordinator on all."""

    APPLICATIONS = "applications", _("Applications")
    MEMBERS = "members", _("Members")
    NEWS = "news", _("News")
    SETTINGS = "settings", _("Settings")


class Account(Protocol):
    """What the desk needs to know of a person, logged in or not."""

    @property
    def pk(self) -> Any: ...

    @property
    def is_active(self) -> bool: ...

    @property
    def is_staff(self) -> bool: ...

    @property
    def is_superuser(self) -> bool: ...


def is_coordinator(user: Account) -> bool:
    """The coordinator's staff: they come to the desk, and see there what they work on; a colleague until
    the last day.
    """
    last_day = getattr(user, "desk_until", None)
    return user.is_active and user.is_staff and (last_day is None or localdate() <= last_day)


def works_on(user: Account, *areas: str) -> bool:
    """Whether the person is of the coordinator's staff and has the right to all these areas; administrators have it to
    every one.
    """
    return is_coordinator(user) and (user.is_superuser or set(areas) <= set(getattr(user, "desk_areas", ())))


def is_lead(user: Account) -> bool:
    """The lead coordinators work on everything, for good: they say who else works at the desk, on what and
    until when.
    """
    return works_on(user, *DeskArea.values) and getattr(user, "desk_until", None) is None


def staff(*areas: str) -> models.QuerySet:
    """Who works on these areas; without any, all who work at the desk."""
    still = models.Q(desk_until=None) | models.Q(desk_until__gte=localdate())
    people = get_user_model()._base_manager.filter(still, is_active=True, is_staff=True)
    return people.filter(models.Q(is_superuser=True) | models.Q(desk_areas__contains=list(areas))).order_by("email")


def keeps_rights(user: Account) -> bool:
    """Whether the person's account still is what it was when the request began; if so, it stays that until the
    transaction ends. Asked last, after everything that the transaction may have waited for: see "Who may see what" in
    `docs/architecture.md`.
    """
    rights: dict[str, Any] = {name: True for name in ("is_staff", "is_superuser") if getattr(user, name)}
    if user.is_staff:
        rights["desk_until"] = getattr(user, "desk_until", None)
    areas = list(getattr(user, "desk_areas", ()))
    return lock_for_share(
        get_user_model()._base_manager.filter(pk=user.pk, is_active=True, desk_areas__contains=areas, **rights)
    )
