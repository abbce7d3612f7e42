"""The demo's sample bank statement, which has one entry for each thing that the statement's page can do."""

from collections.abc import Iterator
from datetime import date, timedelta
from decimal import Decimal
from typing import NamedTuple

from django.conf import settings
from django.template.loader import render_to_string

from members.fees import demo
from members.models import Fee, PaymentNotice, User


class SampleEntry(NamedTuple):
    """A credit, or a debit if `is_debit`. `name` and `iban` are those of the other party."""

    day: date
    amount: Decimal
    purpose: str
    name: str
    iban: str
    reference: str
    currency: str = "EUR"
    is_debit: bool = False


def has_sample() -> bool:
    """Return whether this is a demo with example fees."""
    return (
        settings.DEMO
        and User.objects.filter(is_demo=True).exists()
        and bool(_example_notices(demo.demo_creation_date()))
    )


def sample_statement() -> bytes:
    """Return the sample. It does not depend on today or on what has been paid, so its payments count only once."""
    created = demo.demo_creation_date()
    entries = sorted([*_member_payment_entries(created), *_non_fee_entries(created)], key=lambda entry: entry.day)
    start = created - timedelta(days=demo.SAMPLE_DAYS)
    context = {"iban": demo.IBAN, "entries": entries, "start": start.isoformat(), "end": created.isoformat()}
    return render_to_string("members/fees/sample_statement.xml", context).encode()


def _example_notices(created: date) -> dict[str, list[PaymentNotice]]:
    """Return the notices of the demo year's yearly fees and of debts, by their member's slug.

    Only the notices that came with the demo are older than the demo.
    """
    notices: dict[str, list[PaymentNotice]] = {}
    for notice in PaymentNotice.objects.filter(issued_at__date__lt=created).select_related("fee__member"):
        fee = notice.fee
        if fee.kind == Fee.Reason.DEBT or (fee.kind == Fee.Reason.YEARLY and fee.year == created.year):
            notices.setdefault(fee.member.slug, []).append(notice)
    return notices


def _member_payment_entries(created: date) -> Iterator[SampleEntry]:
    """Yield the payments of the example members, except those of a member that has been merged or given a new slug."""
    notices = _example_notices(created)
    # Each row has the member, the days before the demo's creation, the share that is paid, and the purpose.
    rows = (
        (demo.DUE, 9, "1", "Nario mokestis pagal pranešimą {numbers}"),
        (demo.IN_DEBT, 8, "1", "Skola ir nario mokestis: {numbers}"),
        (demo.PAID_BY_HAND, demo.PAID_BY_HAND_DAYS_AGO, "1", "{numbers}"),
        (demo.PART_PAID, 4, "0.25", "Dalis nario mokesčio, {numbers}"),
        # Without a notice's number, this payer is recognised only by its name and account.
        (demo.ALSO_DUE, 2, "1", "Klasterio nario mokestis"),
    )
    for slug, days_ago, share, purpose in rows:
        if its_notices := notices.get(slug):
            yield SampleEntry(
                day=created - timedelta(days=days_ago),
                amount=Decimal(share) * sum(notice.to_pay for notice in its_notices),
                purpose=purpose.format(numbers=" ir ".join(notice.number for notice in its_notices)),
                name=its_notices[0].member_name,
                iban=demo.example_iban(its_notices[0].fee.member_id),
                reference=f"PVZ{days_ago:06}",
            )


def _non_fee_entries(created: date) -> Iterator[SampleEntry]:
    """Yield a credit that is no fee, a wage, and a credit in another currency."""
    rows = (
        (7, "85.00", "EUR", "Pavyzdinė kolegija", "Už seminaro dalyvį"),
        (5, "-640.18", "EUR", "Koordinatorė (pavyzdys)", "Darbo užmokestis"),
        (3, "400.00", "USD", "Example Trading Inc.", "Conference"),
    )
    for days_ago, amount, currency, name, purpose in rows:
        yield SampleEntry(
            day=created - timedelta(days=days_ago),
            amount=abs(Decimal(amount)),
            is_debit=Decimal(amount) < 0,
            currency=currency,
            purpose=purpose,
            name=name,
            iban=demo.example_iban(10**10 + days_ago),
            reference=f"PVZ{days_ago:06}",
        )
