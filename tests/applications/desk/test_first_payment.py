"""Tests of admitting with the true day, and with money that has arrived."""

from datetime import date, timedelta
from decimal import Decimal

import pytest
from django.urls import reverse
from django.utils import timezone
from lxml import html

from applications.exceptions import Refused
from applications.models import AdmissionTerms, Application
from applications.models.application import end_of_day
from applications.models.own_questions import OwnAnswer
from applications.terms import needs_fee, transfer_details
from applications.workflow import admission, joining
from applications.workflow.terms import Request, send_terms
from cluster_portal.desk.models import Task
from cluster_portal.mail.models import OutgoingMail
from members.fees import ledger
from members.fees.desk.settings import SwitchFeesOff
from members.fees.notices import fees_awaiting_first_notice
from members.fees.yearly_amounts import members_without_yearly_fee, suggest_yearly_fees
from members.models import BankEntry, Billing, FeeClass, FeeSettings, FeeSettingsEvent, Payment
from tests.support import factories
from tests.support.applications import meetings
from tests.support.applications.desk import url
from tests.support.applications.own_questions import ask
from tests.support.applications.terms import answer, set_terms, take
from tests.support.clients import browser_of
from tests.support.desk_pages import waits
from tests.support.fees import factories as fees
from tests.support.fees import statement_review as review
from tests.support.fees.invented_statements import ExampleEntry
from tests.support.forms import filled_in

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]
PAID_ON = date(2025, 12, 30)
ARRIVED = {"joined_on": PAID_ON, "paid": "300", "paid_on": PAID_ON}


@pytest.fixture
def application(clock, applicant, coordinator):
    """Return an application that was approved on 9 December. Today is 4 January."""
    set_terms(papers=False)
    meetings.adopt()
    clock.set_to(end_of_day(date(2025, 12, 9)))
    approved = meetings.decide(factories.submitted(applicant, name="Alfa"), coordinator)
    clock.set_to(end_of_day(date(2026, 1, 4)))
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


def reminder():
    return " ".join(OutgoingMail.objects.get(kind="terms_reminder").text.split())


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


@pytest.mark.parametrize(("entry_fee", "asks_fee"), [(400, True), (0, True), (300, False)])
def test_the_entry_fee_stays_as_it_was_asked_for_but_goes_to_todays_payee(
    application, desk, credit, entry_fee, asks_fee
):
    FeeSettings.objects.update(entry_fee=entry_fee, payee="Naujas gavėjas")
    AdmissionTerms.objects.update(asks_fee=asks_fee)
    assert take(desk, application, "send_terms", reason="Naujas terminas.", amount="").status_code == 302
    assert "300 € Gavėjas: Naujas gavėjas" in reminder()
    take(desk, application, "admit", **ARRIVED)
    assert books(application)[0] == ("entry", 2025, 300, 300)


def test_the_amount_is_corrected_only_by_asking_for_it(application, desk, credit):
    AdmissionTerms.objects.update(asks_papers=True)
    typed = {"reason": "Klaida.", "amount": "150,50", "asks_papers": "on"}
    assert list(take(desk, application, "send_terms", **typed, asks_fee="").context["step"].errors) == ["asks_fee"]
    take(desk, application, "send_terms", **typed)
    assert "150,50 €" in reminder()
    take(desk, application, "admit", paid="0")
    assert books(application)[0] == ("entry", 2026, Decimal("150.50"), 0)


def test_fees_stay_on_while_an_applicant_is_asked_to_pay(application, credit):
    assert "stojamąjį" in SwitchFeesOff.obstacle(FeeSettings.current())
    joining.withdraw(application, application.applicant)
    assert SwitchFeesOff.obstacle(FeeSettings.current()) == ""


def test_the_review_of_a_statement_names_the_applicant_until_it_is_admitted(application, desk, credit):
    def listed(client):
        rows = html.fromstring(review.upload(client, credit).text).xpath("//*[@aria-labelledby='applicants']//li")
        return [
            (row.text_content().split()[0], row.find("div").text_content().split()[-2:], row.xpath(".//a/@href"))
            for row in rows
        ]

    FeeSettings.objects.update(entry_fee=400)
    assert listed(desk) == [("Alfa", ["300", "€"], [url(application)])]
    assert listed(browser_of(factories.person(is_staff=True, desk_areas=["fees"]))) == [("Alfa", ["300", "€"], [])]
    take(desk, application, "admit", **ARRIVED)
    assert listed(desk) == []


def test_an_applicant_that_was_told_an_old_account_waits_until_it_is_told_again(application, desk, coordinator, clock):
    def record_settings():
        """Add a row to the history at the test's time, because the database's own clock cannot be moved."""
        account = FeeSettings.objects.values("id", "payee", "iban").get()
        FeeSettingsEvent.objects.create(pgh_obj_id=account["id"], pgh_label="update", **account)

    record_settings()
    take(desk, application, "send_terms")
    assert "applications-told-old-account" not in waits(desk)
    settings = reverse("admin:fees-settings")
    page = desk.post(settings, {**filled_in(desk.get(settings), "iban"), "iban": "LT601010012345678901"}, follow=True)
    assert url(application) in page.text
    assert waits(desk)["applications-told-old-account"] == ["Alfa"]
    last_day = application.answer_by
    clock.move(days=2)
    record_settings()
    desk.force_login(coordinator)
    take(desk, application, "send_terms")
    assert application.answer_by == last_day
    assert "applications-told-old-account" not in waits(desk)
    text = OutgoingMail.objects.latest("pk").text
    assert "LT60 1010 0123 4567 8901" in text
    assert "dar kartą nemokėkite" in text


def test_the_class_is_chosen_for_the_first_fee_and_later_years(application, desk):
    assert 'name="fee_class"' not in desk.get(url(application, "admit")).text
    large = FeeClass.objects.create(name_lt="Per 10 mln. €", amount=2400)
    Application.objects.update(own_answers=[OwnAnswer(ask("choice"), "per 20 mln. €").as_stored()])
    page = take(desk, application, "admit", fee_class=large.pk, _preview="")
    assert "apyvarta – per 20 mln. €" in page.text
    assert "(Per 10 mln. €)" in " ".join(page.context["preview"].lines)
    take(desk, application, "admit", fee_class=large.pk)
    assert books(application)[1] == ("yearly", 2026, 2400, 0)
    assert suggest_yearly_fees([application.member], 2027)[0].amount == 2400


@pytest.mark.parametrize(("from_employees", "employees"), [(None, 60), (50, None), (50, 10)])
def test_the_page_needs_a_class_if_no_rule_gives_one(application, desk, from_employees, employees):
    FeeClass.objects.update(amount=0, from_employees=None)
    FeeClass.objects.create(name_lt="Dideli", amount=2400, from_employees=from_employees)
    Application.objects.update(employees=employees)
    page = take(desk, application, "admit", paid="0")
    assert application.status == "approved"
    assert page.context["step"].errors == {"fee_class": ["Pasirinkite mokesčio grupę."]}
    assert "Pagal darbuotojų skaičių" not in page.text
    assert "0\xa0€" not in " ".join(page.context["preview"].lines)


def test_the_page_needs_no_class_if_the_size_gives_one(application, desk):
    FeeClass.objects.create(name_lt="Dideli", amount=2400, from_employees=50)
    Application.objects.update(employees=60)
    take(desk, application, "admit", paid="0")
    assert books(application)[1] == ("yearly", 2026, 2400, 0)


def test_a_class_by_size_that_is_chosen_for_an_unknown_size_is_not_kept(application, desk):
    large = FeeClass.objects.create(name_lt="Dideli", amount=2400, from_employees=50)
    Application.objects.update(employees=None)
    take(desk, application, "admit", paid="0", fee_class=large.pk)
    assert books(application)[1] == ("yearly", 2026, 2400, 0)
    assert not Billing.objects.exists()


def test_staff_who_see_no_fees_leave_the_fee_of_an_unknown_class_to_be_calculated(application):
    FeeClass.objects.create(name_lt="Dideli", amount=2400)
    colleague = factories.person(is_staff=True, desk_areas=["applications"])
    take(browser_of(colleague), application, "admit")
    assert [kind for kind, *_rest in books(application)] == ["entry"]
    assert application.member in members_without_yearly_fee(2026)


def test_a_returning_member_keeps_its_class_unless_another_is_chosen(application, desk, former):
    large = FeeClass.objects.create(name_lt="Dideli", amount=2400)
    Billing.objects.create(member=former, fee_class=large, email="apskaita@example.org")
    assert filled_in(desk.get(url(application, "admit")), "seen")["fee_class"] == str(large.pk)
    take(desk, application, "admit", fee_class=FeeClass.objects.get(amount=600).pk)
    assert (books(application), Billing.objects.get().email) == ([("yearly", 2026, 600, 0)], "apskaita@example.org")


@pytest.mark.parametrize("code", ["company_code", "vat_code"])
def test_a_former_member_whose_entry_fee_is_unknown_pays_none(application, desk, coordinator, code):
    Application.objects.update(vat_code="LV40003032949")
    AdmissionTerms.objects.update(asks_papers=True)
    application.refresh_from_db()
    factories.member(status="former", **{code: getattr(application, code)})
    assert 'name="asks_fee"' not in desk.get(url(application, "send_terms")).text
    with pytest.raises(Refused):
        send_terms(application, coordinator, Request(date(2026, 2, 1), asks_fee=True))
    take(desk, application, "admit")
    assert (books(application), Task.objects.count()) == ([("yearly", 2026, 600, 0)], 0)


def test_a_former_member_that_was_asked_by_mistake_pays_its_yearly_fee_with_the_money(
    application, desk, credit, former
):
    assert "nebus priskaičiuotas" in desk.get(url(application, "admit")).text
    take(desk, application, "admit", paid="300", paid_on=PAID_ON)
    assert books(application) == [("yearly", 2026, 600, 300)]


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


def test_a_returning_members_booked_money_is_shown_and_covers_its_fees(application, desk, former):
    old_fee = fees.fee(former, year=2024)
    fees.payment(old_fee, day=date(2024, 2, 2))
    fees.payment(old_fee, "350", day=PAID_ON)
    assert "350" in desk.get(url(application, "admit")).context["step"]["paid"].help_text
    take(desk, application, "admit", joined_on=PAID_ON, paid="0")
    assert books(application)[1:] == [("yearly", 2025, 50, 50)]
    assert not promises_notice()
    assert not Task.objects.exists()


def test_a_returning_members_money_from_a_statement_is_not_typed_in_again_unasked(application, desk, former):
    entry = BankEntry.objects.create(key="k", day=PAID_ON, amount=300)
    fees.payment(fees.fee(former, year=2024), "300", day=PAID_ON, bank_entry=entry)
    address = url(application, "admit")
    page = desk.post(address, {**filled_in(desk.get(address), "paid"), **ARRIVED})
    assert Payment.objects.count() == 1
    assert 'name="is_other_money"' in page.text
    desk.post(address, {**filled_in(page, "paid"), "is_other_money": "on"})
    assert Payment.objects.count() == 2


def test_staff_without_fees_record_no_money_and_leave_a_task(application, coordinator, credit):
    answer(application, has_paid="on")
    colleague = browser_of(factories.person(is_staff=True, desk_areas=["applications"]))
    assert 'name="paid"' not in colleague.get(url(application, "admit")).text
    take(colleague, application, "admit", **ARRIVED)
    assert not Payment.objects.exists()
    assert Task.objects.get().assignee == coordinator
    assert "300" in Task.objects.get().text


def test_the_verbs_let_only_staff_of_fees_change_money(application, credit):
    large = FeeClass.objects.create(name_lt="Dideli", amount=2400)
    colleague = factories.person(is_staff=True, desk_areas=["applications"])
    assert 'name="amount"' not in browser_of(colleague).get(url(application, "send_terms")).text
    assert 'name="fee_class"' not in browser_of(colleague).get(url(application, "admit")).text
    with pytest.raises(Refused):
        admission.admit(application, colleague, paid=Decimal(300))
    with pytest.raises(Refused):
        admission.admit(application, colleague, fee_class=large)
    with pytest.raises(Refused):
        send_terms(application, colleague, Request(date(2026, 2, 1), asks_fee=True, amount=Decimal(1)))
