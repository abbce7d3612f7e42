"""The personal data in the tables about fees, and a member's fees in its data download."""

from django.db import transaction
from django.db.models import Q
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.operations.retention import Rule
from members.fees import payer_erasure
from members.fees.account import visible_fees
from members.models import Billing, FeeSettings, Payment, User
from members.permissions import owner_roles_of
from members.privacy.table_types import RECORD, DownloadTable, PersonalDataTable, make_user_email_filter


@transaction.atomic
def erase_billing_email(address: str) -> int:
    """Clear this billing email wherever a member has given it, and return for how many members."""
    return Billing.objects.filter(email__iexact=address).update(email="")


def _paid_by_user_filter(user: User) -> Q:
    """Return a filter for the bank entries that name the user and paid for a member that the user represents.

    Users choose their own names, so a name alone must not open the payments of other members.
    """
    own_payments = Payment.objects.filter(fee__member__in=owner_roles_of(user).values("member"))
    return Q(pk__in=payer_erasure.entries_with_users_name(user).values("pk")) & Q(
        pk__in=own_payments.values("bank_entry")
    )


def _erase_user_as_payer(user: User) -> None:
    """Erase the payers with the user's name, except in payments for a member that a namesake represents."""
    namesakes = User.objects.filter(first_name__iexact=user.first_name, last_name__iexact=user.last_name)
    theirs = Payment.objects.filter(fee__member__representatives__user__in=namesakes.exclude(pk=user.pk))
    spared = theirs.exclude(bank_entry=None).values("bank_entry")
    payer_erasure.erase_payers(payer_erasure.entries_with_users_name(user).exclude(pk__in=spared))


def _describe_payer_erasure(user: User) -> list[str]:
    """Return a sentence for the preview of an erasure, in a cluster that charges fees. It reveals no payment."""
    if not FeeSettings.objects.exists():
        return []
    return [gettext("The name is erased from bank payments of fees, and the addresses from billing details.")]


TABLES = [
    PersonalDataTable(
        key="billing_of_members",
        model="members.Billing",
        title=_("Members whose payment notices go to you"),
        fields="member__name email",
        of=make_user_email_filter("email"),
        erase=lambda user: Billing.objects.filter(make_user_email_filter("email")(user)).update(email=""),
    ),
    PersonalDataTable(
        key="bank_payments",
        model="members.BankEntry",
        title=_("Bank payments in your name"),
        fields="day amount payer_name payer_iban purpose",
        of=_paid_by_user_filter,
        erase=_erase_user_as_payer,
        effects=_describe_payer_erasure,
    ),
    # What staff did is listed without members and amounts, because they may no longer work on fees.
    PersonalDataTable(
        key="notices_issued",
        model="members.PaymentNotice",
        title=_("Payment notices that you issued"),
        fields="issued_at",
        of="issued_by",
        stays=RECORD,
    ),
    PersonalDataTable(
        key="payments_recorded",
        model="members.Payment",
        title=_("Payments that you recorded"),
        fields="recorded_at",
        of="recorded_by",
        stays=RECORD,
    ),
]

OF_MEMBER = [
    DownloadTable(
        key="billing",
        model="members.Billing",
        title=_("Billing details"),
        fields="email fee_class__name_lt",
    ),
    DownloadTable(
        key="fees",
        model="members.Fee",
        title=_("Fees"),
        fields="year kind amount due_on deferred_until invoice_number",
        of=lambda member: Q(pk__in=visible_fees(member).values("pk")),
    ),
    DownloadTable(
        key="payment_notices",
        model="members.PaymentNotice",
        title=_("Payment notices"),
        fields="year sequence issued_at amount to_pay due_on payee iban",
        of="fee__member",
    ),
    DownloadTable(
        key="payments",
        model="members.Payment",
        title=_("Payments"),
        fields="day amount cause",
        of="fee__member",
    ),
]

RULES = [
    Rule(
        name="payers",
        title=_("Payers’ details in bank payments"),
        effect=_("The payer’s name and account, and the reference. The amount and the day stay."),
        # A known account suggests the payer of the next year's fee, and a debt can be disputed for some years.
        days=1095,
        least=90,
        most=3650,
        count=lambda period: payer_erasure.entries_past_retention(period).count(),
        erase=lambda period: payer_erasure.erase_payers(payer_erasure.entries_past_retention(period)),
        applies=lambda: FeeSettings.objects.exists(),
    )
]
