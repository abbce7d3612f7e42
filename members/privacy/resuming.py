"""Repeats the erasures, and the removals from the desk, that a restore has undone."""

from functools import partial

from django.core.management import CommandError
from django.db import transaction
from django.utils import timezone, translation
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.requests.sessions import end_sessions
from cluster_portal.desk.permissions import DeskArea, staff_with_access
from cluster_portal.mail import outbox
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.operations.backup.resuming import Evidence, Repair
from members.models import ErasureRequest, User
from members.privacy.anonymising import erase_outgoing_emails
from members.privacy.erasure import ErasureBlocked, anonymise, describe_erasure_obstacles
from members.staff_tasks import add_task

ERASE_AGAIN = _(
    "This person’s data were erased after the backup, and the restore brought them back. The portal could only close"
    " the account. Repeat what came before the erasure, such as appointing a successor, and then erase the data again."
)


def plan_erasures(evidence: Evidence) -> list[Repair]:
    erased_pks = [pk for database in evidence.databases for pk in database.erased_pks]
    # A later database may be a restored older backup, from before somebody became staff.
    removed_pks = erased_pks + [pk for database in evidence.databases[:1] for pk in database.non_staff_pks]
    coordinators = staff_with_access(*DeskArea.values)
    if coordinators and not coordinators.exclude(pk__in=removed_pks):
        raise CommandError(
            "Every coordinator of this backup has left since. The portal stays quiet. Run “portal create-coordinator"
            " EMAIL --administrator” for the present one, and then this command again."
        )
    repairs = []
    for user in User.objects.filter(pk__in=removed_pks, is_staff=True).order_by("pk"):
        repairs.append(Repair(f"{user.email} loses access to the desk again.", partial(_remove_access, user)))
    for user in User.objects.filter(pk__in=erased_pks).order_by("pk"):
        if user.is_erased:
            continue
        # The repair above takes these rights away first.
        user.is_staff = False
        user.is_superuser = False
        description = f"The account {user.email} is erased again."
        if reasons := _describe_obstacles(user):
            description = f"The account {user.email} is only closed, as its erasure is blocked. {reasons}"
        repairs.append(Repair(description, partial(_erase_again, user)))
    return repairs


def _remove_access(user: User) -> None:
    User.objects.filter(pk=user.pk).update(is_staff=False, is_superuser=False)


def _describe_obstacles(user: User) -> str:
    # The server's commands speak English.
    with translation.override("en"):
        return " ".join(describe_erasure_obstacles(user))


def _erase_again(user: User) -> str | None:
    # The coordinator may have erased the account while the command waited for its answer.
    user.refresh_from_db()
    if user.is_erased:
        return None
    started_at = timezone.now()
    try:
        with transaction.atomic():
            # The person has had the answer to their request, and an open one would send it again.
            open_requests = ErasureRequest.objects.filter(user=user, ended_at=None)
            open_requests.update(ended_at=started_at, outcome=ErasureRequest.Outcome.ERASED)
            anonymise(user)
    except ErasureBlocked:
        reasons = _describe_obstacles(user)
        # A closed account gets no emails and cannot vote.
        User.objects.filter(pk=user.pk).update(is_active=False)
        end_sessions(user)
        erase_outgoing_emails(user)
        add_task(user, ERASE_AGAIN, {}, DeskArea.MEMBERS)
        return f"The account {user.email} is closed, and the coordinator has a task to erase it. {reasons}"
    # The colleagues were told the first time.
    outbox.discard(OutgoingMail.objects.filter(kind="people_changed", created_at__gte=started_at))
    return None
