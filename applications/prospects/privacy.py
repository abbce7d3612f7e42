"""The download, erasure and retention of prospects. Deleting a prospect deletes its notes and tasks."""

from datetime import timedelta

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.models import Prospect
from cluster_portal.desk.models import Task
from cluster_portal.operations.retention import Rule
from members.models import User
from members.privacy.table_types import PersonalDataTable, make_user_email_filter

IS_CONTACT = make_user_email_filter("email")


def _describe_erasure(user: User) -> list[str]:
    if not Prospect.objects.filter(IS_CONTACT(user)).exists():
        return []
    return [
        gettext("The prospect with this address is deleted, with the notes and tasks that have not moved to a member.")
    ]


@transaction.atomic
def _delete_prospects(prospects: QuerySet[Prospect]) -> int:
    """Wait for the notes that are being saved and select again, so that none is orphaned or overlooked."""
    list(prospects.select_for_update(of=("self",)).values_list("pk"))
    _total, by_model = prospects.delete()
    return by_model.get(Prospect._meta.label, 0)


def erase_address(address: str) -> None:
    _delete_prospects(Prospect.objects.filter(email__iexact=address))


def _old_prospects(kept: timedelta) -> QuerySet[Prospect]:
    cutoff = timezone.now() - kept
    # Finishing a task counts as a change. Otherwise an old prospect would vanish in the night after her call.
    tasks = Task.objects.filter(Q(done_at=None) | Q(done_at__gte=cutoff))
    unchanged = Prospect.objects.without_open_application().filter(updated_at__lt=cutoff)
    # So does the end of its application, which makes it an open prospect again.
    unchanged = unchanged.exclude(application__updated_at__gte=cutoff)
    return unchanged.exclude(notes__created_at__gte=cutoff).exclude(tasks__in=tasks)


TABLES = [
    PersonalDataTable(
        key="prospects",
        model="applications.Prospect",
        title=_("You as the contact person of a prospect"),
        fields="created_at name met_at contact_name email phone language has_declined",
        of=IS_CONTACT,
        erase=lambda user: _delete_prospects(Prospect.objects.filter(IS_CONTACT(user))),
        effects=_describe_erasure,
    ),
]
RULE = Rule(
    name="prospects",
    title=_("Prospects, from their last change or note"),
    effect=_("Their notes and tasks go too. A prospect with an open task or application stays."),
    days=365,
    least=90,
    most=1095,
    count=lambda kept: _old_prospects(kept).count(),
    erase=lambda kept: _delete_prospects(_old_prospects(kept)),
)
