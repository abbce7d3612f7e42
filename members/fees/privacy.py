"""The personal data in the tables about fees, and a member's fees in its data download."""

from django.db.models import Q
from django.utils.translation import gettext_lazy as _

from members.models import Billing, Member, Payment
from members.privacy.tables import RECORD, Excerpt, PersonalDataTable, addressed


def known_to_member(member: Member) -> Q:
    """Return a filter for the member's fees, except the proposals that have neither a notice nor a payment."""
    paid_for = Payment.objects.filter(fee__member=member).values("fee")
    return Q(member=member) & (Q(due_on__isnull=False) | Q(pk__in=paid_for))


# What staff did is listed without members and amounts, because they may no longer work on fees when they download it.
TABLES = [
    PersonalDataTable(
        key="billing_of_members",
        model="members.Billing",
        title=_("Members whose payment notices go to you"),
        fields="member__name email",
        of=addressed("email"),
        erase=lambda user: Billing.objects.filter(addressed("email")(user)).update(email=""),
    ),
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
    Excerpt(
        key="billing",
        model="members.Billing",
        title=_("Billing details"),
        fields="email fee_class__name_lt",
        of="member",
    ),
    Excerpt(
        key="fees",
        model="members.Fee",
        title=_("Fees"),
        fields="year kind amount due_on invoice_number",
        of=known_to_member,
    ),
    Excerpt(
        key="payment_notices",
        model="members.PaymentNotice",
        title=_("Payment notices"),
        fields="year sequence issued_at amount to_pay due_on payee iban",
        of="fee__member",
    ),
    Excerpt(
        key="payments",
        model="members.Payment",
        title=_("Payments"),
        fields="day amount cause",
        of="fee__member",
    ),
]
