"""The column of billing emails, which is the only one of a member list that is not stored in `Member`."""

from django.db import models

from cluster_portal.base.forms.changes import get_forward_field
from cluster_portal.desk.permissions import Account, DeskArea, works_on
from members.bulk_creation import BATCH_SIZE
from members.models import Billing, Member

BILLING_EMAIL = "billing_email"


def field_of_column(column: str) -> models.Field:
    """Return the model field in which a column of a member list is stored."""
    if column == BILLING_EMAIL:
        return get_forward_field(Billing, "email")
    return get_forward_field(Member, column)


def may_transfer_billing_emails(user: Account) -> bool:
    """Return whether the user may import and download billing emails.

    Unlike `sees_fees`, this holds before fees are set up, because a new cluster imports its members first.
    """
    return works_on(user, DeskArea.FEES)


def load_billing_emails() -> dict[int, str]:
    """Return the billing emails by the primary keys of the members that have one."""
    return dict(Billing.objects.exclude(email="").values_list("member", "email"))


def save_billing_emails(emails: dict[int, str]) -> None:
    """Store billing emails by their members' primary keys. The caller must hold the ledger's lock."""
    Billing.objects.bulk_create(
        [Billing(member_id=pk, email=email) for pk, email in emails.items()],
        update_conflicts=True,
        unique_fields=["member"],
        update_fields=["email"],
        batch_size=BATCH_SIZE,
    )
