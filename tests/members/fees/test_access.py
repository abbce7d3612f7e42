"""Tests of what happens to open fees when a membership ends."""

from datetime import date, timedelta
from decimal import Decimal

import pytest
from django.urls import reverse
from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail
from members.desk.steps import end_due_memberships
from members.fees import ledger
from members.fees.access import amount_on_leaving
from members.fees.notices import fees_awaiting_first_notice
from members.models import Departure, Fee, Member
from tests.support import factories
from tests.support.fees import factories as fees
from tests.support.forms import filled_in

pytestmark = pytest.mark.django_db
APRIL = date(2024, 4, 1)
ENDING = {"day": APRIL, "reason": "Išeina"}


@pytest.mark.parametrize(
    ("choice", "leaves_on", "facts", "amount"),
    [
        ("months", APRIL, {}, "150"),
        ("months", date(2024, 4, 2), {}, "200"),
        ("months", date(2024, 1, 1), {}, "0"),
        ("months", date(2024, 12, 31), {}, "600"),
        ("months", date(2025, 1, 1), {}, "600"),
        ("months", date(2025, 3, 1), {}, "600"),
        ("months", date(2024, 2, 1), {"amount": Decimal(100)}, "8.33"),
        ("months", date(2024, 9, 15), {"member": Member(joined_on=date(2024, 7, 20))}, "300"),
        ("months", APRIL, {"member": Member(joined_on=APRIL)}, "0"),
        ("months", APRIL, {"paid": Decimal(400)}, "400"),
        ("months", APRIL, {"kind": "entry"}, "600"),
        ("months", APRIL, {"kind": "debt"}, "600"),
        ("months", APRIL, {"year": 2025, "paid": Decimal(50)}, "0"),
        ("waive", APRIL, {"kind": "debt", "paid": Decimal(50)}, "50"),
        ("waive", APRIL, {"year": 2025, "paid": Decimal(50)}, "0"),
        ("keep", APRIL, {}, "600"),
        ("keep", APRIL, {"year": 2025}, "0"),
        ("all", APRIL, {"year": 2025}, "600"),
    ],
)
def test_the_amount_after_leaving(choice, leaves_on, facts, amount):
    fee = Fee(**{"member": Member(), "year": 2024, "amount": Decimal(600), **facts})
    assert amount_on_leaving(fee, choice, leaves_on) == Decimal(amount)


@pytest.fixture
def fee(client, coordinator):
    fees.fee_settings()
    client.force_login(coordinator)
    return fees.fee(factories.member(joined_on=date(2020, 1, 1), contact_email="narys@example.org"), year=2024)


def end_url(fee) -> str:
    return reverse("admin:members_member_end", args=[fee.member_id])


def outcome(fee) -> tuple[str, Decimal]:
    fee.refresh_from_db()
    return Member.objects.get(pk=fee.member_id).status, fee.amount


def test_charging_the_months_sends_a_new_notice_and_drops_later_years(client, fee):
    fees.notice(fee)
    later = fees.fee(fee.member, year=2025)
    fees.payment(later, "100")
    page = client.post(end_url(fee), {**ENDING, "_preview": ""})
    assert "(liko sumokėti: 50\N{NO-BREAK SPACE}€)" in page.text
    client.post(end_url(fee), {**filled_in(page, "reason"), "open_fees": "months"})
    assert outcome(fee) == ("former", 150)
    assert outcome(later) == ("former", 0)
    assert ledger.balance(fee.member) == fee.notice.to_pay == 50


@pytest.mark.parametrize("days_ahead", [0, 10])
def test_staff_who_see_no_fees_drop_the_later_years_too(client, fee, days_ahead):
    day = timezone.localdate() + timedelta(days=days_ahead)
    later = fees.fee(fee.member, year=day.year + 1)
    client.force_login(factories.person(is_staff=True, desk_areas=["members"]))
    client.post(end_url(fee), {"day": day, "reason": "Išeina", "ending": "left"})
    assert list(fees_awaiting_first_notice()) == [fee]
    let_the_day_come()
    assert outcome(fee) == ("former", 600)
    assert outcome(later) == ("former", 0)


@pytest.mark.parametrize(("year", "choice"), [(2023, "keep"), (2023, "months"), (2025, "months"), (2025, "waive")])
def test_amounts_that_a_preview_has_shown_are_accepted_at_the_first_confirmation(client, fee, year, choice):
    fees.fee(fee.member, year=year)
    typed = {**ENDING, "day": "2024-01-01", "open_fees": choice, "_preview": ""}
    page = client.post(end_url(fee), {**filled_in(client.get(end_url(fee)), "reason"), **typed})
    assert not page.context["step"].errors
    client.post(end_url(fee), filled_in(page, "reason"))
    assert outcome(fee) == ("former", 0)


def test_the_preselected_answer_drops_only_the_years_after_the_membership(client, fee):
    later = fees.fee(fee.member, year=timezone.localdate().year + 1)
    page = client.get(end_url(fee))
    assert "Palikti kaip skolą, išskyrus vėlesnių metų mokesčius (liko sumokėti: 600" in page.text
    client.post(end_url(fee), {**filled_in(page, "reason"), "reason": "Išeina"})
    assert outcome(fee) == ("former", 600)
    assert outcome(later) == ("former", 0)


def test_a_member_that_has_paid_ahead_gets_only_the_two_choices_that_differ(client, fee):
    fees.payment(fee)
    fees.payment(fees.fee(fee.member, year=timezone.localdate().year + 1))
    page = client.get(end_url(fee))
    assert [radio.data["value"] for radio in page.context["step"]["open_fees"]] == ["keep", "all"]
    assert "Panaikinti vėlesnių metų mokesčius (permoka: 600" in page.text
    assert "likusią sumą" not in page.text


def test_two_emails_to_one_address_count_as_one_person(client, fee):
    fees.notice(fee)
    page = client.get(end_url(fee))
    assert len(page.context["preview"].letters) == 2
    assert "Laišką gaus 1 asmuo" in page.text


def test_a_retyped_day_that_changes_the_amounts_is_refused_once(client, fee):
    data = {**filled_in(client.get(end_url(fee)), "reason"), **ENDING, "open_fees": "months"}
    refusal = client.post(end_url(fee), data)
    assert outcome(fee) == ("active", 600)
    assert "(liko sumokėti: 150\N{NO-BREAK SPACE}€)" in refusal.text
    client.post(end_url(fee), filled_in(refusal, "reason"))
    assert outcome(fee) == ("former", 150)


def test_a_retyped_day_that_changes_no_amount_is_accepted(client, fee):
    client.post(end_url(fee), {**filled_in(client.get(end_url(fee)), "reason"), **ENDING})
    assert outcome(fee) == ("former", 600)


def test_a_mistyped_year_drops_no_fee(client, fee):
    Member.objects.update(joined_on=None)
    client.post(end_url(fee), {**ENDING, "day": "0024-04-01", "open_fees": "months"})
    assert outcome(fee) == ("active", 600)


def test_other_staff_neither_see_nor_change_the_fee(client, fee):
    client.force_login(factories.person(is_staff=True, desk_areas=["members"]))
    page = client.get(end_url(fee))
    assert "€" not in page.text
    assert "open_fees" not in page.text
    assert "€" not in client.post(end_url(fee), {**ENDING, "open_fees": "waive"}, follow=True).text
    assert outcome(fee) == ("former", 600)


@pytest.mark.parametrize(("areas", "is_told"), [(["members", "fees"], True), (["members"], False)])
def test_an_overpayment_is_mentioned_only_to_staff_who_see_fees(client, fee, areas, is_told):
    fees.payment(fee, "700")
    client.force_login(factories.person(is_staff=True, language="en", desk_areas=areas))
    assert ("It has overpaid €100." in client.get(end_url(fee)).text) == is_told
    assert ("overpaid: €100" in client.post(end_url(fee), ENDING, follow=True).text) == is_told


def test_a_fee_that_the_page_did_not_show_is_not_waived_unseen(client, fee):
    data = {**filled_in(client.get(end_url(fee)), "reason"), **ENDING, "open_fees": "waive"}
    fees.fee(fee.member, year=2022, kind=Fee.Reason.DEBT)
    refusal = client.post(end_url(fee), data)
    assert outcome(fee) == ("active", 600)
    client.post(end_url(fee), filled_in(refusal, "reason"))
    assert outcome(fee) == ("former", 0)


@pytest.fixture
def departure(client, fee, applicant):
    """Confirm a departure that lies ahead, and choose to waive the fee."""
    day = timezone.localdate() + timedelta(days=10)
    announced = Departure.objects.create(member=fee.member, asked_by=applicant, day=day, reason="Išeina")
    client.post(end_url(fee), {"day": day, "reason": "Išeina", "open_fees": "waive"})
    assert outcome(fee) == ("active", 600)
    return announced


def let_the_day_come() -> None:
    Departure.objects.update(confirmed_day=timezone.localdate())
    end_due_memberships()


def test_the_answer_takes_effect_on_the_confirmed_day_for_the_fees_that_it_was_about(fee, departure):
    fees.notice(fee)
    fees.payment(fee, "100")
    added = fees.fee(fee.member, "70", year=2022, kind=Fee.Reason.DEBT)
    let_the_day_come()
    assert outcome(fee) == ("former", 100)
    assert outcome(added) == ("former", 70)
    assert OutgoingMail.objects.filter(topic=f"fee:{fee.pk}").count() == 1


def test_an_amount_that_was_changed_after_the_answer_stays(fee, departure):
    ledger.change_amount(fee, Decimal(150))
    let_the_day_come()
    assert outcome(fee) == ("former", 150)


def test_the_answer_is_forgotten_when_the_member_stays(client, fee, departure, applicant):
    departure.refresh_from_db()
    departure.withdraw(applicant)
    client.post(end_url(fee), ENDING)
    assert outcome(fee) == ("former", 600)


def test_the_answer_holds_when_a_colleague_ends_the_membership_earlier(client, fee, departure):
    assert filled_in(client.get(end_url(fee)), "reason")["open_fees"] == "waive"
    client.force_login(factories.person(is_staff=True, desk_areas=["members"]))
    client.post(end_url(fee), ENDING)
    assert outcome(fee) == ("former", 0)


@pytest.mark.parametrize(("choice", "left"), [("keep", "500"), ("months", "50")])
def test_the_step_shows_the_email_about_the_debt(client, fee, choice, left):
    fees.payment(fees.fee(fee.member, year=2025), "100")
    page = client.post(end_url(fee), {**ENDING, "open_fees": choice, "tells": "on", "_preview": ""})
    _ending, debt = page.context["preview"].letters
    assert f": {left}\N{NO-BREAK SPACE}€" in debt.text
    client.post(end_url(fee), filled_in(page, "reason"))
    assert OutgoingMail.objects.filter(content__text=debt.text).exists()
