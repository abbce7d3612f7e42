"""The retention rules for log-ins, invitations and photographs. See `cluster_portal/operations/retention.py`."""

from datetime import timedelta
from typing import Any

from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.operations.models import RetentionRun
from cluster_portal.operations.retention import Rule
from members.models import AccessRequest, Invitation, LogIn, Member, MemberPhoto

PHOTO_RULE = "former-members-photos"


def old_log_ins(period: timedelta) -> QuerySet[LogIn]:
    return LogIn.objects.filter(at__lt=timezone.now() - period)


def _delete_rows(*querysets: QuerySet) -> int:
    """Delete the rows of these querysets, and return their number."""
    return sum(rows.delete()[0] for rows in querysets)


def old_invitations_and_requests(period: timedelta) -> list[QuerySet[Any]]:
    """Return the invitations and access requests that ended more than `period` ago, as one queryset per model.

    A request ends when it is answered. An invitation ends when it is accepted or revoked, and an unanswered one counts
    from when it was sent. In models with `IS_THE_RIGHT`, an accepted invitation is itself what grants access, so it
    ends only when it is revoked.
    """
    cutoff = timezone.now() - period
    querysets = []
    for invitation_model in Invitation.__subclasses__():
        has_ended = Q(revoked_at__lt=cutoff) | Q(accepted_at=None, revoked_at=None, invited_at__lt=cutoff)
        if not invitation_model.IS_THE_RIGHT:
            has_ended |= Q(accepted_at__lt=cutoff)
        querysets.append(invitation_model._base_manager.filter(has_ended))
    return querysets + [model._base_manager.filter(answered_at__lt=cutoff) for model in AccessRequest.__subclasses__()]


def photos_of_former_members(period: timedelta) -> QuerySet[MemberPhoto]:
    """Return the photographs of the former members whose last step or merge was recorded more than `period` ago.

    An ending can be backdated, and must still be undoable without a loss, so its own day does not count. The period
    begins no earlier than the rule's first run, so that an upgrade deletes nothing unannounced.
    """
    cutoff = timezone.now() - period
    if not RetentionRun.objects.filter(name=PHOTO_RULE, at__lt=cutoff).exists():
        return MemberPhoto.objects.none()
    former = Member.objects.filter(status=Member.Status.FORMER, created_at__lt=cutoff)
    long_gone = former.exclude(steps__made_at__gte=cutoff).exclude(merged__updated_at__gte=cutoff)
    return MemberPhoto.objects.filter(member__in=long_gone)


RULES = [
    Rule(
        name="log-ins",
        title=_("Log-ins"),
        effect=_("Who logged in from where, and who was refused."),
        days=180,
        least=30,
        most=365,
        count=lambda period: old_log_ins(period).count(),
        erase=lambda period: _delete_rows(old_log_ins(period)),
    ),
    Rule(
        name="invitations",
        title=_("Invitations and requests for access"),
        effect=_(
            "The addresses that were invited, and who asked. Whoever acts for an organisation stays in its history."
        ),
        days=365,
        least=30,
        most=1095,
        count=lambda period: sum(rows.count() for rows in old_invitations_and_requests(period)),
        erase=lambda period: _delete_rows(*old_invitations_and_requests(period)),
    ),
    Rule(
        name=PHOTO_RULE,
        title=_("Photographs of former members"),
        effect=_("Counted from the day on which the ending was recorded. A member that returns sooner keeps them."),
        days=365,
        least=30,
        most=1095,
        count=lambda period: photos_of_former_members(period).count(),
        erase=lambda period: _delete_rows(photos_of_former_members(period)),
    ),
]
