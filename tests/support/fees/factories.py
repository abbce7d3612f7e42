"""Factories for fees, notices and payments. They go through the ledger, so `Fee.paid` is always right."""

from datetime import timedelta
from decimal import Decimal

from django.utils import timezone

from cluster_portal.base.numbering import peek_next_number
from members.fees import ledger
from members.models import Fee, FeeClass, FeeSettings, Payment, PaymentNotice, User
from tests.support import factories

IBAN = "LT121000011101001000"


def fee_settings(amount="600", **fields) -> FeeSettings:
    """Switch fees on, with one class of this yearly amount."""
    FeeClass.objects.create(name_lt="Visi nariai", name_en="All members", amount=Decimal(amount))
    return FeeSettings.objects.create(**{"pk": 1, "payee": "Asociacija „Slėnis“", "iban": IBAN, **fields})


def staff_member() -> User:
    """Return a lead coordinator, creating one if there is none."""
    return User.objects.filter(is_staff=True).first() or factories.person(is_staff=True)


def fee(member=None, amount="600", **fields) -> Fee:
    """Create a yearly fee for the current year, without a notice."""
    fields.setdefault("year", timezone.localdate().year)
    created = Fee(member=member or factories.member(), amount=Decimal(amount), **fields)
    ledger.charge_fees([created])
    return created


def notice(fee: Fee, due_in=30, iban=IBAN, **fields) -> PaymentNotice:
    """Give the fee a notice that is due in this many days, without sending an email."""
    fee.refresh_from_db()
    fee.due_on = timezone.localdate() + timedelta(days=due_in)
    fee.save(update_fields=["due_on"])
    return PaymentNotice.objects.create(
        fee=fee,
        year=fee.year,
        sequence=peek_next_number(PaymentNotice, "sequence", year=fee.year),
        amount=fee.amount,
        to_pay=fee.left,
        due_on=fee.due_on,
        payee="Asociacija „Slėnis“",
        iban=iban,
        member_name=fee.member.name,
        issued_by=staff_member(),
        **fields,
    )


def payment(fee: Fee, amount=None, **fields) -> Payment:
    """Record a payment by hand, by default of the fee's whole amount, and refresh the fee."""
    fields = {"day": timezone.localdate(), "recorded_by": staff_member(), **fields}
    created = Payment(fee=fee, amount=Decimal(amount or fee.amount), **fields)
    ledger.record_payments([created])
    fee.refresh_from_db()
    return created
