"""The columns of a member list that are stored in `Billing`: the billing email and the class of fee."""

from django.db import models

from cluster_portal.base.forms.changes import get_forward_field
from cluster_portal.desk.permissions import Account, DeskArea, works_on
from members.bulk_creation import BATCH_SIZE
from members.models import Billing, FeeClass, Member

BILLING_EMAIL = "billing_email"
FEE_CLASS = "fee_class"
BILLING_FIELDS = {BILLING_EMAIL: "email", FEE_CLASS: "fee_class"}


def field_of_column(column: str) -> models.Field:
    if column in BILLING_FIELDS:
        return get_forward_field(Billing, BILLING_FIELDS[column])
    return get_forward_field(Member, column)


def may_transfer_billing_columns(user: Account) -> bool:
    """Return whether the user may import and download these columns.

    Unlike `sees_fees`, this holds before fees are set up, because a new cluster imports its members first.
    """
    return works_on(user, DeskArea.FEES)


def load_billing_emails() -> dict[int, str]:
    return dict(Billing.objects.exclude(email="").values_list("member", "email"))


def load_chosen_classes() -> dict[int, FeeClass | None]:
    """Return the classes of fee that were chosen by hand, by the members' primary keys."""
    return {billing.member_id: billing.fee_class for billing in Billing.objects.select_related("fee_class")}


def save_billing_column(column: str, values: dict[int, object]) -> None:
    """Store a column's values by their members' primary keys. The caller must hold the ledger's lock."""
    field = BILLING_FIELDS[column]
    Billing.objects.bulk_create(
        [Billing(member_id=pk, **{field: value}) for pk, value in values.items()],
        update_conflicts=True,
        unique_fields=["member"],
        update_fields=[field],
        batch_size=BATCH_SIZE,
    )
