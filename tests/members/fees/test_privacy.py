"""Tests of downloading and erasing the personal data in the tables about fees, and of the guards on those tables."""

import json
from datetime import timedelta
from io import BytesIO, StringIO
from zipfile import ZipFile

import pytest
from django.core.management import call_command
from django.db import connection
from django.urls import reverse
from django.utils import timezone

from cluster_portal.operations.retention import RULES
from members.fees import ledger
from members.models import BankEntry, Billing, Payment, Representative, YearlyFigures
from members.privacy.download import build_personal_data_zip
from members.privacy.erasure import anonymise
from tests.support import factories
from tests.support.fees import factories as fees

pytestmark = pytest.mark.django_db


@pytest.fixture
def ona():
    fees.fee_settings()
    return factories.person("ona@example.org", first_name="Ona", last_name="Žiūkienė")


def paid_by(name: str, fee=None, iban="", days_ago=0) -> Payment:
    day = timezone.localdate() - timedelta(days=days_ago)
    key = str(BankEntry.objects.count())
    entry = BankEntry.objects.create(key=key, day=day, amount=100, payer_name=name, payer_iban=iban, purpose="Mokestis")
    return fees.payment(fee or fees.fee(), "100", bank_entry=entry)


def payers() -> list[str]:
    """Return all that each bank entry still says of its payer."""
    return [f"{one.payer_name}{one.payer_iban}{one.purpose}" for one in BankEntry.objects.order_by("pk")]


def test_the_download_has_the_members_fees_and_only_the_payments_made_for_it_in_the_persons_name(ona):
    member = factories.member("Alfa")
    Representative.objects.create(member=member, user=ona, role="owner")
    Billing.objects.create(member=member, email=ona.email)
    YearlyFigures.objects.create(member=member, year=2024, employees=12)
    fee = fees.fee(member, year=2024)
    fees.notice(fee)
    fees.fee(member, "999", year=2025)
    paid_by("ZIUKIENE ONA", fee)
    paid_by("Jonas Kitas", fee)
    paid_by("Ona Žiūkienė")

    archive = ZipFile(BytesIO(build_personal_data_zip(ona)))
    data = json.loads(archive.read(archive.namelist()[0]))
    (organisation,) = data["organisations"]
    assert [one["payer_name"] for one in data["person"]["bank_payments"]] == ["ZIUKIENE ONA"]
    assert [one["member_name"] for one in data["person"]["billing_of_members"]] == ["Alfa"]
    assert [one["amount"] for one in organisation["fees"]] == ["600.00"]
    assert [len(organisation[key]) for key in ("payment_notices", "payments", "billing", "yearly_figures")] == [
        1,
        2,
        1,
        1,
    ]
    assert "Kitas" not in str(data)


def test_erasing_a_person_clears_the_billing_email_and_their_bank_details_but_no_payment(ona):
    payment = paid_by("ZIUKIENE ONA", iban="LT601010012345678901")
    paid_by("UAB Ona")
    billing = Billing.objects.create(member=payment.fee.member, email="Ona@example.org")
    anonymise(ona)
    billing.refresh_from_db()
    assert (billing.email, payers()) == ("", ["", "UAB OnaMokestis"])
    assert ledger.balance(payment.fee.member) == 500


def test_a_billing_email_without_an_account_is_forgotten():
    Billing.objects.create(member=factories.member(), email="apskaita@example.org")
    call_command("forget", "Apskaita@example.org", stdout=StringIO())
    assert Billing.objects.get().email == ""


def test_the_desk_erases_a_payer_without_an_account_from_all_their_payments(client, ona, coordinator):
    payment = paid_by("Jonas Kitas", iban="LT601010012345678901")
    paid_by("JONAS KITAS")
    paid_by("J. Kitas", iban="LT601010012345678901")
    paid_by("UAB Alfa")
    client.force_login(coordinator)
    client.post(reverse("admin:fees-erase-payer", args=[payment.pk]))
    assert payers() == ["", "", "", "UAB AlfaMokestis"]


def test_payers_details_are_erased_when_they_are_old(ona):
    paid_by("Senas", days_ago=101)
    paid_by("Naujas", days_ago=99)
    rule, period = RULES["payers"], timedelta(days=100)
    assert [rule.count(period), rule.erase(period), rule.count(period)] == [1, 1, 0]
    assert payers() == ["", "NaujasMokestis"]


def test_money_is_sealed_and_what_must_be_erasable_is_not():
    with connection.cursor() as cursor:
        cursor.execute("SELECT name FROM sealed_tables()")
        sealed = {name.removeprefix("members_") for (name,) in cursor}
    assert sealed >= {"payment", "paymentnotice", "feeevent", "feeclassevent", "feesettingsevent"}
    assert sealed.isdisjoint({"bankentry", "billing", "yearlyfigures"})


def test_erasing_a_person_spares_the_payment_of_a_namesake_at_another_member(ona):
    namesake = factories.person(first_name=ona.first_name, last_name=ona.last_name)
    paid_by("ZIUKIENE ONA").fee.member.representatives.create(user=namesake, role="owner")
    anonymise(ona)
    assert payers() == ["ZIUKIENE ONAMokestis"]
