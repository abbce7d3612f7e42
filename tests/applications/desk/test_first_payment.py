"""Tests of admitting with the true day, and with money that has arrived."""

from datetime import date, timedelta
from decimal import Decimal

import pytest
from django.utils import timezone

from applications.models import Application
from applications.models.application import end_of_day
from applications.terms import needs_fee, transfer_details
from cluster_portal.desk.models import Task
from cluster_portal.mail.models import OutgoingMail
from members.fees import ledger
from members.fees.notices import fees_awaiting_first_notice
from members.fees.statements.example import ExampleEntry
from members.models import FeeSettings, Payment
from tests.support import factories
from tests.support.applications import meetings
from tests.support.applications.desk import url
from tests.support.applications.terms import answer, logged_in, set_terms, take
from tests.support.fees import factories as fees
from tests.support.fees import statement_review as review

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]
PAID_ON = date(2025, 12, 30)
ARRIVED = {"joined_on": PAID_ON, "paid": "300", "paid_on": PAID_ON}


@pytest.fixture
def application(clock, applicant, coordinator):
    """Return an application that was approved on 9 December. Today is 4 January."""
    set_terms(papers=False)
    meetings.adopt()
    clock.moment = end_of_day(date(2025, 12, 9))
    approved = meetings.decide(factories.submitted(applicant, name="Alfa"), coordinator)
    clock.moment = end_of_day(date(2026, 1, 4))
    return approved


@pytest.fixture
def credit(application, desk):
    """Ask for the fee, and return the bank's entry for a transfer that somebody else makes as the page says."""
    take(desk, application, "send_terms")
    _label, purpose = transfer_details(application)[-1]
    return ExampleEntry(PAID_ON, Decimal(300), purpose, payer_name="Ona Onaitė", reference="1")


@pytest.fixture
def former(application, coordinator):
    member = factories.member("Alfa", company_code=application.company_code, status="former")
    member.steps.create(kind="end", ending="left", reason="Išstojo.", day=date(2025, 12, 15), by=coordinator)
    return member


def books(application):
    return list(application.member.fees.values_list("kind", "year", "amount", "paid"))


def promises_notice():
    return "pranešimą" in OutgoingMail.objects.get(kind="member_welcome").text


@pytest.mark.parametrize("is_read_before", [True, False])
def test_the_money_counts_once_whenever_its_statement_comes(application, desk, credit, is_read_before):
    if is_read_before:
        review.save(desk, review.upload(desk, credit))
    take(desk, application, "admit", **ARRIVED)
    assert books(application) == [("entry", 2025, 300, 300), ("yearly", 2025, 50, 0)]
    page = review.upload(desk, credit)
    assert review.ticked(page) == []
    review.save(desk, page, "Tie patys pinigai")
    assert Payment.objects.exclude(bank_entry=None).get().amount == 300
    assert ledger.balance(application.member) == 50
    assert [fee.kind for fee in fees_awaiting_first_notice()] == ["yearly"]
    assert not Task.objects.exists()


@pytest.mark.parametrize(("paid", "covered"), [("100", [100, 0]), ("320", [300, 20]), ("350", [300, 50])])
def test_a_notice_is_promised_only_for_what_is_left(application, desk, paid, covered):
    take(desk, application, "admit", **ARRIVED | {"paid": paid})
    assert [fee.paid for fee in application.member.fees.all()] == covered
    assert promises_notice() == (paid != "350")


def test_the_new_years_fee_follows_if_the_others_have_theirs(application, desk):
    fees.fee(year=2026)
    preview = " ".join(take(desk, application, "admit", **ARRIVED, _preview="").context["preview"].lines)
    assert "2025 m. nario mokestis" in " ".join(preview.split())
    assert "gauta 2025-12-30" in preview
    take(desk, application, "admit", **ARRIVED)
    assert books(application) == [("entry", 2025, 300, 300), ("yearly", 2025, 50, 0), ("yearly", 2026, 600, 0)]
    assert (application.member.joined_on, Payment.objects.get().day) == (PAID_ON, PAID_ON)


def test_the_entry_fee_stays_as_it_was_asked_for(application, desk, credit):
    FeeSettings.objects.update(entry_fee=400)
    take(desk, application, "admit", **ARRIVED)
    assert books(application)[0] == ("entry", 2025, 300, 300)


def test_an_old_day_has_its_fees_and_stands_in_the_minutes(desk, applicant, coordinator, founders):
    set_terms()
    application = factories.approved(applicant, coordinator, founders)
    day = timezone.localdate() - timedelta(days=200)
    Application.objects.update(decided_at=end_of_day(day))
    take(desk, application, "admit", joined_on=day)
    assert books(application)[0] == ("entry", day.year, 300, 0)
    assert application.minutes.get(edition=2).content["admission"]["on"] == day.isoformat()


@pytest.mark.parametrize(
    ("field", "typed"),
    [
        ("joined_on", "2025-12-08"),
        ("joined_on", "2026-01-05"),
        ("paid_on", "2026-01-05"),
        ("paid_on", "2025-01-02"),
        ("paid_on", ""),
        ("paid", ""),
    ],
)
def test_an_impossible_day_or_half_a_payment_is_refused(application, desk, field, typed):
    page = take(desk, application, "admit", **ARRIVED | {field: typed})
    assert (list(page.context["step"].errors), application.status) == ([field], "approved")


def test_a_returning_member_pays_no_second_entry_fee_and_joins_after_it_left(application, desk, former):
    fees.payment(fees.fee(former, "200", kind="entry", year=2021), day=date(2021, 5, 5))
    assert not needs_fee(application)
    assert "2025-12-15" in take(desk, application, "admit", joined_on="2025-12-14").context["step"].errors.as_text()
    take(desk, application, "admit", **ARRIVED | {"paid": "50"})
    assert books(application) == [("entry", 2021, 200, 200), ("yearly", 2025, 50, 50)]
    assert former.steps.first().day == PAID_ON


def test_a_returning_members_booked_money_is_shown_and_covers_its_fees(application, desk, former, credit):
    old_fee = fees.fee(former, year=2024)
    fees.payment(old_fee, day=date(2024, 2, 2))
    fees.payment(old_fee, "350", day=PAID_ON)
    assert "350" in desk.get(url(application, "admit")).context["step"]["paid"].help_text
    take(desk, application, "admit", joined_on=PAID_ON, paid="0")
    assert books(application)[1:] == [("entry", 2025, 300, 300), ("yearly", 2025, 50, 50)]
    assert not promises_notice()
    assert not Task.objects.exists()


def test_staff_without_fees_record_no_money_and_leave_a_task(application, coordinator, credit):
    answer(application, has_paid="on")
    colleague = logged_in(factories.person(is_staff=True, desk_areas=["applications"]))
    assert 'name="paid"' not in colleague.get(url(application, "admit")).text
    take(colleague, application, "admit", **ARRIVED)
    assert not Payment.objects.exists()
    assert Task.objects.get().assignee == coordinator
