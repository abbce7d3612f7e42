"""What of people is not kept for ever: see `operations/retention.py`."""

from datetime import timedelta
from typing import Any

from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.operations.retention import Rule
from members.models import AccessRequest, Invitation, LogIn


def old_log_ins(kept: timedelta) -> QuerySet[LogIn]:
    return LogIn.objects.filter(at__lt=timezone.now() - kept)


def ended(kept: timedelta) -> list[QuerySet[Any]]:
    """Invitations that give no right any more, and answered requests for access, so long ago; of all apps."""
    before = timezone.now() - kept
    found = []
    for model in Invitation.__subclasses__():
        over = Q(revoked_at__lt=before) | Q(accepted_at=None, revoked_at=None, invited_at__lt=before)
        found.append(model._base_manager.filter(over if model.IS_THE_RIGHT else over | Q(accepted_at__lt=before)))
    return found + [model._base_manager.filter(answered_at__lt=before) for model in AccessRequest.__subclasses__()]


RULES = [
    Rule(
        "log-ins",
        _("Log-ins"),
        _("Who logged in from where, and who was refused."),
        180,
        30,
        365,
        lambda kept: old_log_ins(kept).count(),
        lambda kept: old_log_ins(kept).delete()[0],
    ),
    Rule(
        "invitations",
        _("Invitations and requests for access"),
        _("The addresses that were invited, and who asked. Whoever acts for an organisation stays in its history."),
        365,
        30,
        1095,
        lambda kept: sum(rows.count() for rows in ended(kept)),
        lambda kept: sum(rows.delete()[0] for rows in ended(kept)),
    ),
]
