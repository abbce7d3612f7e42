"""Tests of what the desk's log and the timelines say about fees."""

from datetime import date
from decimal import Decimal

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils.translation import override

from members.fees import ledger
from members.fees.desk import log
from members.models import BankEntry, Billing, FeeClass, FeeSettings, Payment
from tests.support import factories
from tests.support.fees import factories as fees
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
DAY = date(2025, 3, 4)


@pytest.fixture
def desk(client):
    client.force_login(factories.person(is_staff=True, language="en"))
    fees.fee_settings()
    return client


def test_everything_that_happens_to_a_fee_is_told_with_its_amount_and_without_the_payer(desk):
    fee = fees.fee(factories.member("Alfa"), year=2025)
    fees.notice(fee)
    ledger.change_amount(fee, Decimal(500))
    entry = BankEntry.objects.create(
        key="a", day=DAY, amount=200, payer_name="Ona Mokėtoja", payer_iban="LT601010012345678901", purpose="Už brolį"
    )
    fees.payment(fee, "200", day=DAY, bank_entry=entry)
    by_hand = fees.payment(fee, "70", day=DAY)
    fees.payment(fee, "70", day=DAY)
    ledger.record_payments([ledger.build_reversal(by_hand, Payment.Cause.RETURNED, day=DAY, by=by_hand.recorded_by)])
    ledger.change_amount(fee, Decimal(0))

    with override("en"):
        timeline = " ".join(" ".join([one.what, *one.details]) for one in log.fee_timeline_entries(fee))
    paths = ["log/", f"log/?of=members.member:{fee.member_id}", f"members/member/{fee.member_id}/?show=fees"]
    pages = [markup(desk.get(f"/admin/{path}")) for path in paths]
    assert all("Membership fee for 2025" in page for page in pages)
    for text in (timeline, *pages):
        assert "Charged: €600" in text
        assert "Notice MP-2025-001 issued: €600" in text
        assert "Amount changed from €600 to €500" in text
        assert "Payment from a bank statement: €200" in text
        assert text.count("Payment recorded by hand: €70") == 2
        assert "Returned to the payer: €70, dated 4 March" in text
        assert "Waived: it was €500" in text
        assert not any(private in text for private in (entry.payer_name, entry.payer_iban, entry.purpose))


def test_changes_of_the_settings_and_of_classes_are_in_the_log(desk):
    FeeSettings.objects.update(iban="LT601010012345678901")
    FeeClass.objects.update(amount=650)
    FeeClass.objects.create(name_lt="Dideli", amount=900, from_employees=50).delete()
    page = markup(desk.get("/admin/log/?of=members.feesettings"))
    assert "Fees are switched on. Payee: Asociacija „Slėnis“, LT12 1000" in page
    assert "LT601010012345678901" in page
    assert "All members, €600 → Visi nariai / All members, €650" in page
    assert "Class removed: Dideli, €900, employees from 50" in page


def test_the_log_makes_no_query_for_each_fee(desk):
    def queries_after_adding(count: int) -> int:
        for _number in range(count):
            fee = fees.fee()
            fees.notice(fee)
            fees.payment(fee)
        with CaptureQueriesContext(connection) as queries:
            desk.get("/admin/log/?of=members.fee")
        return len(queries)

    assert queries_after_adding(1) >= queries_after_adding(4)


def test_a_new_entry_fee_is_told_in_euros(desk):
    FeeSettings.objects.update(entry_fee=150)
    FeeSettings.objects.update(entry_fee=200)
    assert "Entry fee: €150 → €200" in markup(desk.get("/admin/log/"))


def test_classes_that_are_chosen_together_are_each_told_of_their_member(desk):
    classes = {"Alfa": "Maža", "Beta": "Vidutinė", "Gama": "Didelė"}
    for member, name in classes.items():
        fee_class = FeeClass.objects.create(name_lt=name, amount=100)
        Billing.objects.create(member=factories.member(member), fee_class=fee_class)
    lines = desk.get("/admin/log/?of=members.feesettings").context["lines"]
    for member, name in classes.items():
        assert [line.sentences for line in lines if line.name == member] == [[f"Class of fee chosen by hand: {name}"]]
