"""Stories at the desk in which a guess would lose, double or misplace money."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from importlib import import_module
from io import BytesIO
from zipfile import ZIP_DEFLATED, ZipFile

import pytest
from django.apps import apps
from django.db.models import Sum
from django.urls import reverse
from lxml import html
from openpyxl import load_workbook

from members.fees.account import load_member_account
from members.models import BankEntry, Payment
from tests.support import factories
from tests.support.fees import camt_files as camt
from tests.support.fees.factories import fee, notice, payment
from tests.support.fees.invented_statements import ExampleEntry
from tests.support.fees.statement_review import URL, choice, form_of, offered, save, ticked, upload, upload_file
from tests.support.forms import filled_in

DAY = date(2024, 3, 1)
OF_ALFA = ExampleEntry(DAY, Decimal(600), "MP-2024-001", "UAB Alfa", camt.PAYER, "110053842", reference="1")
UNNUMBERED = replace(OF_ALFA, purpose="Nario mokestis")
# These words are in the answer by which a credit replaces a payment by hand of 600 euros.
SAME = "was recorded by hand (€600"
pytestmark = pytest.mark.usefixtures("in_english")


def overdue(member, year=2024):
    created = fee(member, year=year)
    notice(created, due_in=-1)
    return created


@pytest.fixture
def alfa(desk):
    return overdue(factories.member("Alfa", company_code="110053842", contact_email="alfa@example.org"))


@pytest.fixture
def beta(alfa):
    return overdue(factories.member("Beta", company_code="121215434", contact_email="beta@example.org"))


def held(*fees):
    """Return the money that the books hold for each fee's member."""
    payments = [Payment.objects.filter(fee__member=one.member) for one in fees]
    return [rows.aggregate(sum=Sum("amount", default=0))["sum"] for rows in payments]


def typed(paid_fee, day, typed_on):
    return payment(paid_fee, day=day, recorded_at=datetime(*typed_on.timetuple()[:3], 12, tzinfo=UTC))


def undo(desk, *answers, paid=None, **fields):
    """Submit the step that undoes a payment, by default the latest one from a statement."""
    paid = paid or Payment.objects.filter(bank_entry__isnull=False, reverses=None).latest("pk")
    url = f"/admin/fees/payments/{paid.pk}/undo/"
    page = desk.get(url)
    for words in answers:
        fields |= choice(page, words)
    return desk.post(url, filled_in(page, "cause") | fields)


def reminders(desk, year=2024):
    return desk.get(f"/admin/fees/{year}/remind/")


@pytest.mark.parametrize("is_typed", [False, True])
def test_a_payer_that_types_another_members_number_is_a_question(desk, alfa, beta, is_typed):
    if is_typed:
        typed(alfa, DAY, DAY)
    page = upload(desk, replace(OF_ALFA, purpose="MP-2024-002"))
    assert ticked(page) == []
    save(desk, page, SAME if is_typed else "Alfa – Membership fee")
    assert held(alfa, beta) == [600, 0]


def test_last_years_number_with_a_new_year_is_a_question(desk, beta):
    overdue(beta.member, 2025)
    gama = overdue(factories.member("Gama"), 2025)
    page = upload(desk, ExampleEntry(date(2025, 3, 1), Decimal(600), "MP-2025-002", "Beta, UAB"))
    assert ticked(page) == []
    save(desk, page, "Beta – Membership fee for 2025")
    assert held(beta, gama) == [600, 0]


def test_next_years_fee_does_not_replace_what_was_marked_as_paid(desk, alfa):
    url = "/admin/fees/2024/mark-paid/"
    desk.post(url, filled_in(desk.get(url), "day") | {"fees": alfa.pk, "day": DAY})
    overdue(alfa.member, 2025)
    page = upload(desk, replace(OF_ALFA, purpose="Nario mokestis už 2025 m."))
    assert ticked(page) == []
    assert offered(page) == [
        "The same money as was recorded by hand (€600, 1 March 2024): Alfa – Membership fee for 2024",
        "A new payment: Alfa – Membership fee for 2025",
        "Not a fee",
        "Choose the member…",
        "Decide later",
    ]
    save(desk, page, "A new payment")
    assert held(alfa) == [1200]


def test_a_payment_that_was_typed_late_is_not_replaced_by_a_later_credit(desk, alfa):
    typed(alfa, date(2024, 6, 10), date(2024, 12, 27))
    page = upload(desk, replace(OF_ALFA, day=date(2024, 12, 15)))
    assert ticked(page) == []
    save(desk, page, "A new payment")
    assert held(alfa) == [1200]


def test_money_for_training_does_not_replace_a_payment_by_hand(desk, alfa):
    september = date(2024, 9, 5)
    typed(alfa, september, september)
    training = replace(OF_ALFA, purpose="Už mokymus")
    page = upload(desk, training)
    assert ticked(page) == []
    save(desk, page, "Not a fee")
    save(desk, upload(desk, training, replace(OF_ALFA, day=september, reference="2")), SAME)
    assert held(alfa) == [600]


@pytest.mark.parametrize(("answer", "total"), [("It was separate", 1200), ("It was the same", 600)])
def test_moving_a_credit_asks_about_the_cash_that_it_replaced(desk, alfa, answer, total):
    typed(alfa, DAY, DAY)
    save(desk, upload(desk, OF_ALFA), SAME)
    move = {"cause": "moved", "other_fee": overdue(alfa.member, 2025).pk}
    assert "Choose whether it is" in undo(desk, **move).text
    assert undo(desk, answer, **move).status_code == 302
    assert held(alfa) == [total]


@pytest.mark.parametrize("refund", [0, 100])
@pytest.mark.parametrize("is_moved", [False, True])
def test_a_wrong_answer_that_is_undone_leaves_no_trace_in_the_books(desk, alfa, beta, refund, is_moved):
    cash = typed(alfa, DAY - timedelta(2), DAY)
    if refund:
        undo(desk, paid=cash, cause="returned", amount=refund)
    save(desk, upload(desk, OF_ALFA), SAME)
    assert held(alfa) == [600 - refund]
    if is_moved:
        undo(desk, "It was separate", cause="moved", other_fee=beta.pk)
    else:
        undo(desk, "It was separate", cause="mistake")
        desk.post(URL, form_of(upload(desk, OF_ALFA)) | {"fee-0": beta.pk})
    assert held(alfa, beta) == [600 - refund, 600]
    assert alfa.payments.filter(bank_entry=None, reverses=None).latest("pk").day == cash.day
    assert BankEntry.objects.get().payer_name == "UAB Alfa"

    assert undo(desk, cause="mistake").status_code == 302
    assert held(alfa, beta) == [600 - refund, 0]


def test_a_refund_brings_no_payment_by_hand_back(desk, alfa):
    typed(alfa, DAY, DAY)
    save(desk, upload(desk, OF_ALFA), SAME)
    assert "Record the separate €600 yourself" in desk.get(undo(desk, "It was separate", cause="returned").url).text
    assert held(alfa) == [0]


@pytest.mark.parametrize("is_same", [True, False])
def test_a_credit_that_moves_to_a_fee_that_was_paid_by_hand_is_asked_about(desk, alfa, beta, is_same):
    parts = [payment(beta, amount).pk for amount in ("200", "400")]
    save(desk, upload(desk, OF_ALFA))
    for unclear in ([], [*parts, "separate"]):
        assert "Choose whether" in undo(desk, cause="moved", other_fee=beta.pk, same_money=unclear).text
    undo(desk, cause="moved", other_fee=beta.pk, same_money=parts if is_same else "separate")
    assert held(alfa, beta) == [0, 600 if is_same else 1200]


@pytest.mark.parametrize(("answer", "total"), [("it was paid separately", 600), ("amount is the right one", 500)])
@pytest.mark.parametrize(("moves_credit", "refund"), [(True, 0), (True, 50), (False, 0)])
def test_a_move_asks_about_what_was_typed_beyond_the_credit(desk, alfa, beta, answer, total, moves_credit, refund):
    by_hand = typed(beta, DAY, DAY)
    save(desk, upload(desk, replace(OF_ALFA, amount=Decimal(500))))
    credit = alfa.payments.get()
    if refund:
        undo(desk, paid=by_hand, cause="returned", amount=refund)
    moved, other = (credit, by_hand) if moves_credit else (by_hand, credit)
    move = {"paid": moved, "cause": "moved", "other_fee": other.fee_id, "same_money": other.pk}
    page = undo(desk, **move)
    assert "€100 more was recorded by hand" in page.text
    undo(desk, **move, **choice(page, answer))
    assert held(moved.fee, other.fee) == [0, total - refund]


def test_a_payment_can_move_to_a_member_that_owes_nothing_and_back_to_a_paid_fee(desk, alfa, beta):
    for paid in (alfa, overdue(alfa.member, 2025), beta):
        payment(paid)
    undo(desk, paid=payment(alfa), cause="moved", other_fee=beta.pk)
    assert held(alfa, beta) == [1200, 1200]
    undo(desk, paid=Payment.objects.filter(reverses=None).latest("pk"), cause="moved", other_fee=alfa.pk)
    assert held(alfa, beta) == [1800, 600]


def test_a_payment_by_hand_that_moves_to_a_member_with_a_credit_is_asked_about(desk, alfa, beta):
    move = {"paid": payment(beta, day=DAY), "cause": "moved", "other_fee": alfa.pk}
    save(desk, upload(desk, OF_ALFA))
    undo(desk, **move, **choice(undo(desk, **move), "It is the same money"))
    assert held(alfa, beta) == [600, 0]


@pytest.mark.parametrize("refund", [0, 100])
def test_a_payment_by_hand_that_the_wrong_credit_replaced_can_pass_to_the_right_one(desk, alfa, refund):
    by_hand = typed(alfa, DAY, DAY)
    if refund:
        undo(desk, paid=by_hand, cause="returned", amount=refund)
    save(desk, upload(desk, replace(OF_ALFA, purpose="Už mokymus")), SAME)
    training = Payment.objects.get(bank_entry__isnull=False)
    real = replace(OF_ALFA, day=DAY + timedelta(60))
    save(desk, upload(desk, real), "more than is left")
    undo(desk, "as another payment", paid=training, cause="mistake")
    assert held(alfa) == [600 - refund]
    assert offered(upload(desk, real)) == []


def test_the_upgrade_finds_the_credit_that_replaced_each_payment(desk, alfa):
    later = DAY + timedelta(40)
    typed(alfa, later, later)
    page = upload(desk, OF_ALFA, replace(OF_ALFA, day=later, reference="2"))
    desk.post(URL, form_of(page) | choice(page, "A new payment", "answer-0") | choice(page, SAME, "answer-1"))
    links = apps.get_model("members.ReplacedPayment").objects
    [expected] = links.values_list("payment", "bank_entry", "amount")
    links.all().delete()
    import_module("members.migrations.0024_statement_answers").link_replaced_payments(apps, None)
    assert list(links.values_list("payment", "bank_entry", "amount")) == [expected]


def test_a_transfer_that_the_bank_sends_back_is_a_reversal(desk, alfa):
    save(desk, upload(desk, OF_ALFA))
    details = camt.part(purpose="MP-2024-001", name="UAB Alfa", more=camt.tags("RtrInf/Rsn/Cd", "FOCR"))
    code = camt.tags("BkTxCd/Domn/Fmly/SubFmlyCd", "RRTN")
    returned = camt.entry("600", details, "2", "2024-03-04", way="DBIT", more=code)
    page = upload_file(desk, camt.document(camt.section(returned)))
    assert "The bank has reversed" in page.text
    save(desk, page)
    assert held(alfa) == [0]


@pytest.mark.parametrize(("days", "amount"), [(1, 600), (12, 300)])
def test_one_transfer_with_two_days_is_a_question_once(desk, alfa, days, amount):
    reported = replace(OF_ALFA, amount=Decimal(amount))
    booked = replace(reported, day=DAY + timedelta(days))
    save(desk, upload(desk, reported, kind="052"))
    page = upload(desk, booked)
    assert ticked(page) == []
    save(desk, page, "It is already recorded")
    assert offered(upload(desk, booked)) == []
    assert held(alfa) == [amount]

    undo(desk, cause="mistake")
    assert "Dismissed earlier" not in upload(desk, booked).text


@pytest.mark.parametrize("debtor", [("Nm", "UAB Alfa"), ("Pty/Id/OrgId/Othr/Id", "110053842")])
def test_the_member_for_which_a_parent_company_pays_is_suggested(desk, alfa, debtor):
    parties = camt.tags("Dbtr/Nm", "AB Grupė") + camt.tags("UltmtDbtr", camt.tags(*debtor))
    page = upload_file(desk, camt.document(camt.section(camt.entry("600", camt.tags("TxDtls/RltdPties", parties)))))
    assert offered(page)[0] == "Membership fee for 2024"
    assert ticked(page) == []


def test_the_rest_of_a_day_is_a_gap_until_a_statement_covers_it(desk, alfa):
    morning = camt.section("", start="2024-02-01T00:00:00", end="2024-03-01T09:00:00")
    save(desk, upload_file(desk, camt.document(morning, tag="Rpt")))
    page = upload(desk, period=(date(2024, 3, 2), date(2024, 3, 31)))
    assert "No statement covers" in page.text
    assert "09:00" in page.text
    save(desk, page)
    assert "No statement covers" in desk.get(URL).text
    assert desk.get(URL).context["first_day"] == DAY
    assert "These sums may change" in desk.get("/admin/fees/").text
    assert "No statement covers" in reminders(desk).text
    save(desk, upload(desk, period=(DAY, DAY)))
    assert "No statement covers" not in desk.get(URL).text
    assert "These sums may change" not in desk.get("/admin/fees/").text


@pytest.mark.parametrize("is_paid", [False, True])
def test_the_time_from_a_notice_to_the_first_statement_is_a_gap_until_it_is_covered_or_paid(desk, is_paid):
    sent = fee(year=2024)
    notice(sent, due_in=-1, issued_at=datetime(2024, 1, 10, 12, tzinfo=UTC))
    assert desk.get(URL).context["first_day"] == date(2024, 1, 10)
    save(desk, upload(desk, period=(DAY, date(2024, 3, 31))))
    assert "No statement covers the time from 10 January 2024 to 29 February 2024." in reminders(desk).text
    if is_paid:
        payment(sent)
    else:
        save(desk, upload(desk, period=(date(2024, 1, 10), date(2024, 2, 29))))
    assert "No statement covers" not in desk.get(URL).text


@pytest.mark.parametrize(("name", "reason"), [("a.xml", "Unpack it first"), ("[Content_Types].xml", "ISO 20022 XML")])
def test_a_zipped_statement_is_refused_with_its_cause_and_is_no_workbook(desk, name, reason):
    content = BytesIO()
    with ZipFile(content, "w", ZIP_DEFLATED) as archive:
        archive.writestr(name, camt.document(camt.section("")))
    assert reason in upload_file(desk, content.getvalue()).context["form"].errors["file"][0]


def test_an_unanswered_question_saves_nothing_and_holds_the_reminder_back(desk, alfa, beta):
    save(desk, upload(desk, UNNUMBERED))
    page = reminders(desk)
    assert ticked(page) == ["Beta"]
    assert "May have paid" in page.text
    assert not BankEntry.objects.exists()

    save(desk, upload(desk, UNNUMBERED), "Not a fee")
    assert ticked(reminders(desk)) == ["Alfa", "Beta"]


@pytest.mark.parametrize("page", ["members_fee_overview", "fee-pay", "fee-amount", "fee-waive", "fee-notice"])
def test_the_pages_of_a_fee_warn_of_its_members_unanswered_question(desk, alfa, beta, page):
    save(desk, upload(desk, UNNUMBERED))
    texts = [desk.get(reverse(f"admin:{page}", args=[one.pk])).text for one in (alfa, beta)]
    assert ["is unanswered (" in text for text in texts] == [True, False]


@pytest.mark.parametrize("areas", [["members"], ["members", "fees"]])
def test_ending_a_membership_warns_of_an_unanswered_reversal_if_the_user_sees_fees(desk, alfa, areas):
    payment(alfa, day=DAY)
    save(desk, upload(desk, returned(600, 2)))
    desk.force_login(factories.person(is_staff=True, desk_areas=areas, language="en"))
    page = desk.get(reverse("admin:members_member_end", args=[alfa.member_id]))
    assert ("is unanswered (" in page.text) == ("fees" in areas)


def test_undoing_and_the_steps_on_many_fees_warn_of_an_unanswered_question(desk, alfa, beta):
    cash = payment(alfa, "100", day=DAY)
    fee(alfa.member, year=2025)
    save(desk, upload(desk, UNNUMBERED))
    assert "is unanswered (" in undo(desk, paid=cash).text
    for url in ("/admin/fees/2024/mark-paid/", reverse("admin:fees-notices", args=[2025])):
        assert "is unanswered: Alfa." in desk.get(url).text


def test_an_earlier_account_needs_statements_until_its_notices_are_replaced(desk):
    sent = fee(year=2024)
    notice(sent, iban=camt.PAYER, issued_at=datetime(2024, 1, 10, 12, tzinfo=UTC))
    save(desk, upload(desk, period=(DAY, date(2024, 3, 31))))
    assert "8901: No statement covers the time from 10 January 2024 to 31 March 2024." in desk.get(URL).text
    january = camt.section("", account=camt.tags("IBAN", camt.PAYER), start="2024-01-01", end="2024-01-31")
    save(desk, upload_file(desk, camt.document(january)))
    assert "8901: No statement covers the time from 1 February 2024 to 31 March 2024." in desk.get(URL).text
    notice(sent)
    assert "No statement covers" not in desk.get(URL).text


def test_a_moved_credit_is_compared_whole_if_the_refund_was_of_other_money(desk, alfa, beta):
    undo(desk, paid=typed(alfa, DAY, DAY), cause="returned", amount=100)
    save(desk, upload(desk, OF_ALFA), SAME)
    move = {"cause": "moved", "other_fee": beta.pk, "same_money": typed(beta, DAY, DAY).pk}
    assert undo(desk, "It was separate", **move).status_code == 302
    assert held(alfa, beta) == [500, 600]


def test_a_question_is_listed_until_it_is_dismissed_and_that_can_be_taken_back(desk, alfa, beta):
    mistyped = replace(OF_ALFA, purpose="MP-2024-002")
    for _upload in range(2):
        save(desk, upload(desk, mistyped))
    [url] = html.fromstring(desk.get(URL).text).xpath("//a[contains(., 'Dismiss')]/@href")
    data = filled_in(desk.get(url))
    assert [desk.post(url, data).url for _press in range(2)] == [URL, URL]
    assert ticked(reminders(desk)) == ["Alfa", "Beta"]

    save(desk, upload(desk, mistyped), "Not a fee")
    page = upload(desk, mistyped)
    assert offered(page) == []
    save(desk, desk.post(URL, form_of(page) | {"open": "0"}), "Alfa – Membership fee")
    assert held(alfa, beta) == [600, 0]


def test_a_reminder_is_held_back_until_the_member_has_paid_and_again_if_that_is_undone(desk, alfa):
    save(desk, upload(desk, replace(UNNUMBERED, amount=Decimal(300))))
    save(desk, upload(desk, replace(OF_ALFA, amount=Decimal(300), day=DAY + timedelta(40))))
    assert ticked(reminders(desk)) == []
    save(desk, upload(desk, replace(OF_ALFA, amount=Decimal(300), day=DAY + timedelta(80))))
    overdue(alfa.member, 2025)
    assert ticked(reminders(desk, 2025)) == ["Alfa"]
    undo(desk, cause="mistake")
    assert ticked(reminders(desk, 2025)) == []


def test_a_credit_that_is_typed_instead_of_answered_frees_the_reminder_of_the_rest(desk, alfa):
    save(desk, upload(desk, replace(UNNUMBERED, amount=Decimal(200))))
    payment(alfa, "200")
    assert ticked(reminders(desk)) == ["Alfa"]


def test_a_refund_has_its_own_day(desk, alfa):
    save(desk, upload(desk, OF_ALFA))
    undo(desk, cause="returned", amount="100", day="2024-12-07")
    workbook = load_workbook(BytesIO(desk.get("/admin/fees/2024/workbook/").getvalue()))
    day, amount, *_rest = list(workbook["Payments"].values)[-1]
    assert (day.date(), amount) == (date(2024, 12, 7), -100)
    assert "Already undone or returned: €100." in undo(desk).text
    for impossible in ("", "2024-02-29", "2999-01-01"):
        assert list(undo(desk, cause="returned", day=impossible).context["step"].errors) == ["day"]


def test_undoing_a_whole_credit_as_a_mistake_erases_its_payer(desk, alfa):
    save(desk, upload(desk, OF_ALFA))
    undo(desk, cause="mistake", amount="100")
    assert BankEntry.objects.get().payer_name == "UAB Alfa"
    undo(desk, cause="mistake")
    assert BankEntry.objects.values_list("payer_name", "payer_iban", "purpose").get() == ("", "", "")


def returned(amount, days):
    return replace(OF_ALFA, amount=Decimal(-amount), day=DAY + timedelta(days), reference="back", is_reversal=True)


def test_the_return_of_a_dismissed_credit_is_not_ticked_against_the_fee(desk, alfa):
    save(desk, upload(desk, OF_ALFA, replace(OF_ALFA, day=DAY + timedelta(10), reference="2")), "Not a fee")
    save(desk, upload(desk, returned(600, 12)))
    assert held(alfa) == [600]


@pytest.mark.parametrize("answer", ["Not a fee", "Decide later"])
@pytest.mark.parametrize("days", [0, 1])
def test_a_match_that_was_left_out_is_not_ticked_again_on_any_day(desk, alfa, answer, days):
    save(desk, desk.post(URL, form_of(upload(desk, OF_ALFA)) | {"open": "0"}), answer)
    assert ticked(upload(desk, replace(OF_ALFA, day=DAY + timedelta(days)))) == []


def test_the_reversal_of_a_credit_that_was_unticked_is_not_forgotten(desk, alfa):
    desk.post(URL, form_of(upload(desk, OF_ALFA, returned(600, 2))) | {"answer-0": ""})
    assert "An equal amount has since gone back" in upload(desk, OF_ALFA).text


@pytest.mark.parametrize("answer", ["Membership fee", "Not a fee"])
def test_a_question_closes_when_its_transfer_is_answered_with_another_day(desk, alfa, answer):
    half = replace(UNNUMBERED, amount=Decimal(300))
    save(desk, upload(desk, half))
    save(desk, upload(desk, replace(half, day=DAY + timedelta(1))), answer)
    assert ticked(reminders(desk)) == ["Alfa"]


def test_moving_an_old_payment_frees_no_reminder(desk, alfa):
    cash = typed(alfa, DAY, DAY)
    later = overdue(alfa.member, 2025)
    save(desk, upload(desk, UNNUMBERED))
    assert undo(desk, paid=cash, cause="moved", other_fee=later.pk).status_code == 302
    assert ticked(reminders(desk)) == []


def test_two_entries_cannot_both_repeat_one_credit(desk, alfa):
    save(desk, upload(desk, OF_ALFA))
    page = upload(desk, replace(OF_ALFA, reference="2"), replace(OF_ALFA, reference="3"))
    assert "more such entries" in desk.post(URL, form_of(page, "Each is already recorded")).text


def test_the_undone_rest_of_a_partly_returned_credit_can_be_recorded_again(desk, alfa):
    save(desk, upload(desk, OF_ALFA, returned(100, 2)), "Deduct it")
    undo(desk, cause="mistake")
    save(desk, upload(desk, OF_ALFA), "Membership fee")
    assert held(alfa) == [500]


def test_members_of_one_name_are_told_apart(desk, alfa):
    namesake = overdue(factories.member("Alfa", slug="kita-alfa", company_code=""))
    page = upload(desk, OF_ALFA)
    label = f"Alfa ({namesake.member.number})"
    assert label in offered(page)[1]
    save(desk, page, "Alfa (110053842)")
    assert label in undo(desk).text


@pytest.mark.parametrize("refund", [200, 600])
def test_a_moved_credit_keeps_the_refund_of_the_payment_that_it_replaces(desk, alfa, beta, refund):
    by_hand = typed(beta, DAY, DAY)
    undo(desk, paid=by_hand, cause="returned", amount=refund)
    save(desk, upload(desk, OF_ALFA))
    undo(desk, cause="moved", other_fee=beta.pk, same_money=by_hand.pk)
    assert held(alfa, beta) == [0, 600 - refund]
    assert offered(upload(desk, OF_ALFA)) == []


def test_the_rest_of_a_payment_by_hand_comes_back_if_a_smaller_credit_is_its_part(desk, alfa):
    save(desk, upload(desk, replace(OF_ALFA, amount=Decimal(200))))
    typed(alfa, DAY, DAY)
    save(desk, upload(desk, OF_ALFA), SAME)
    undo(desk, "is a part of it", cause="mistake", amount=600)
    assert held(alfa) == [600]


def test_a_reversal_that_was_unticked_is_not_ticked_again(desk, alfa):
    save(desk, upload(desk, OF_ALFA))
    desk.post(URL, form_of(upload(desk, returned(600, 2))) | {"answer-0": ""})
    assert ticked(upload(desk, returned(600, 2))) == []


def test_confirming_a_payment_by_hand_and_undoing_that_reopens_no_notice(desk, alfa):
    payment(alfa, "800", day=DAY)
    payment(overdue(alfa.member, 2025), "400")
    fee(alfa.member, "500", year=2022, kind="debt")
    covered = alfa.member.fees.values_list("paid", flat=True)
    save(desk, upload(desk, replace(OF_ALFA, amount=Decimal(800))), "The same money")
    assert list(covered.all()) == [0, 600, 600]
    undo(desk, "It was separate", cause="mistake")
    assert list(covered.all()) == [0, 600, 600]


def test_a_payment_by_hand_passes_to_the_whole_of_a_split_credit_and_both_keep_their_refunds(desk, alfa):
    overdue(alfa.member, 2025)
    both = replace(OF_ALFA, amount=Decimal(1200), purpose="MP-2024-001, MP-2025-001")
    save(desk, upload(desk, both))
    undo(desk, cause="returned", amount=100)
    undo(desk, paid=payment(alfa, "1200", day=DAY), cause="returned", amount=200)
    save(desk, upload(desk, both, replace(both, purpose="Už mokymus", reference="2")), "The same money")
    undo(desk, "as another payment: €1,200", cause="mistake", amount=1000)
    assert held(alfa) == [900]


def last_refund():
    return Payment.objects.filter(cause="returned").latest("pk")


def press_undo(desk, on_fee, words):
    """Press "Undo" in the row of the fee's page that has these words, confirm twice, and return the step's text."""
    page = html.fromstring(desk.get(f"/admin/members/fee/{on_fee.pk}/").text)
    [url] = page.xpath("//*[@id='payments']//li[contains(., $words)]//a[contains(., 'Undo')]/@href", words=words)
    step = desk.get(url)
    assert desk.post(url, filled_in(step)).status_code == 302
    rows = Payment.objects.count()
    desk.post(url, filled_in(step))
    assert Payment.objects.count() == rows
    return step.text


def test_a_wrong_refund_that_is_undone_and_entered_again_counts_once(desk, alfa):
    save(desk, upload(desk, OF_ALFA))
    undo(desk, cause="returned", amount="600", day="2024-12-07")
    assert "€600 counts as paid again" in press_undo(desk, alfa, "Returned to the payer")
    undo(desk, cause="returned", amount="60", day="2025-01-07")
    assert held(alfa) == [540]
    assert [(one.day, one.amount) for one in load_member_account(alfa.member).movements] == [
        (date(2025, 1, 7), -60),
        (DAY, 600),
    ]
    workbook = load_workbook(BytesIO(desk.get("/admin/fees/2024/workbook/").getvalue()))
    assert sum(amount for day, amount, *_rest in list(workbook["Payments"].values)[1:] if day.year == 2024) == 600


def test_a_reversal_that_was_deducted_from_the_wrong_member_can_pass_to_the_right_one(desk, alfa, beta):
    payment(beta, day=DAY)
    save(desk, upload(desk, OF_ALFA))
    save(desk, upload(desk, returned(600, 2)))
    press_undo(desk, alfa, "Sent back, as")
    assert held(alfa, beta) == [600, 600]
    assert BankEntry.objects.get(amount__lt=0).payer_name == ""
    assert [entry.amount for entry in desk.get(URL).context["unanswered"]] == [-600]

    page = upload(desk, OF_ALFA, returned(600, 2))
    assert ticked(page) == []
    desk.post(URL, form_of(page) | {"fee-1": beta.pk})
    assert held(alfa, beta) == [600, 0]
    assert desk.get(URL).context["unanswered"] == []
    assert offered(upload(desk, returned(600, 2))) == []


def test_a_reversal_of_a_split_credit_is_undone_whole(desk, alfa):
    overdue(alfa.member, 2025)
    both = replace(OF_ALFA, amount=Decimal(1200), purpose="MP-2024-001, MP-2025-001")
    save(desk, upload(desk, both, replace(returned(1200, 2), purpose=both.purpose)))
    assert "2025: €600 counts" in press_undo(desk, alfa, "Sent back, as")
    assert list(alfa.member.fees.values_list("paid", flat=True)) == [600, 600]


@pytest.mark.parametrize("refund", [100, 600])
def test_undoing_the_refund_of_a_replaced_payment_gives_its_credit_the_whole_amount(desk, alfa, refund):
    undo(desk, paid=typed(alfa, DAY, DAY), cause="returned", amount=refund)
    save(desk, upload(desk, OF_ALFA), SAME)
    press_undo(desk, alfa, "Returned to the payer")
    assert [one.amount for one in load_member_account(alfa.member).movements] == [600]
    assert offered(upload(desk, OF_ALFA)) == []
    save(desk, upload(desk, returned(600, 2)))
    assert held(alfa) == [0]


def test_undoing_a_refund_does_not_revive_a_credit_that_was_no_fee(desk, alfa):
    undo(desk, paid=typed(alfa, DAY, DAY), cause="returned", amount=100)
    save(desk, upload(desk, OF_ALFA), SAME)
    undo(desk, "It was the same", cause="mistake")
    assert "No balance changes" in press_undo(desk, alfa, "Returned to the payer")
    assert held(alfa) == [0]


def test_a_credit_that_was_taken_for_refunded_money_can_be_recorded_after_all(desk, alfa):
    undo(desk, paid=typed(alfa, DAY, DAY), cause="returned")
    save(desk, upload(desk, OF_ALFA), SAME)
    press_undo(desk, alfa, "The same money")
    assert ticked(reminders(desk)) == []
    save(desk, upload(desk, OF_ALFA), "A new payment")
    assert held(alfa) == [600]


def test_a_credit_cannot_correct_a_payment_of_which_more_has_gone_back(desk, alfa):
    undo(desk, paid=typed(alfa, DAY, DAY), cause="returned", amount=400)
    answers = offered(upload(desk, replace(OF_ALFA, amount=Decimal(300))))
    assert [answer.partition(" (")[0].partition(":")[0] for answer in answers] == [
        "A part of what was recorded by hand",
        "A new payment",
        "Not a fee",
        "Choose the member…",
        "Decide later",
    ]


@pytest.mark.parametrize("days", [2, 40])
def test_undoing_a_refund_reopens_the_reversal_that_was_taken_for_it(desk, alfa, days):
    undo(desk, paid=typed(alfa, DAY, DAY), cause="returned", day=DAY)
    save(desk, upload(desk, OF_ALFA, returned(600, days)), SAME, "It is already recorded")
    assert "shows that this money went back: €600" in press_undo(desk, alfa, "Returned to the payer")
    assert [entry.amount for entry in desk.get(URL).context["unanswered"]] == [-600]
    save(desk, upload(desk, returned(600, days)), "Deduct it")
    assert held(alfa) == [0]


def test_undoing_either_of_two_refunds_reopens_the_reversal_that_was_taken_for_both(desk, alfa):
    save(desk, upload(desk, OF_ALFA))
    for amount in (400, 200):
        undo(desk, cause="returned", amount=amount, day=DAY)
    save(desk, upload(desk, returned(600, 2)), "€400, 1 March 2024; ")
    press_undo(desk, alfa, "€200")
    assert [entry.amount for entry in desk.get(URL).context["unanswered"]] == [-600]


def test_one_refund_stands_for_only_one_reversal(desk, alfa):
    save(desk, upload(desk, OF_ALFA))
    undo(desk, cause="returned", day=DAY + timedelta(20))
    save(desk, upload(desk, replace(OF_ALFA, day=DAY + timedelta(10), reference="2")))
    save(desk, upload(desk, returned(600, 20)), "It is already recorded")
    assert "It is already recorded" in upload(desk, replace(returned(600, 21), reference="052")).text
    assert "It is already recorded" not in upload(desk, replace(returned(600, 80), reference="later")).text


def test_a_reversal_cannot_be_dismissed_as_a_smaller_refund(desk, alfa):
    save(desk, upload(desk, OF_ALFA))
    undo(desk, cause="returned", amount=50, day=DAY)
    assert offered(upload(desk, returned(600, 2)))[1:] == ["Not a fee", "Choose the member…", "Decide later"]


def test_undoing_a_refund_warns_if_the_rest_of_its_payment_was_a_mistake(desk, alfa):
    cash = payment(alfa, day=DAY)
    undo(desk, paid=cash, cause="returned", amount=100)
    undo(desk, paid=cash, cause="mistake")
    assert "Another part of the payment was undone" in press_undo(desk, alfa, "Returned to the payer")


def test_a_refund_is_not_undone_while_a_reversal_has_made_room_for_it(desk, alfa):
    save(desk, upload(desk, OF_ALFA))
    undo(desk, cause="returned", amount=100, day=DAY)
    url = f"/admin/fees/payments/{last_refund().pk}/undo/"
    save(desk, upload(desk, returned(600, 2)), "Deduct it")
    assert "Undo that reversal first" in desk.post(url).text
    press_undo(desk, alfa, "Sent back, as")
    assert desk.post(url).status_code == 302
    save(desk, upload(desk, returned(600, 2)), "Deduct it")
    assert held(alfa) == [0]


def test_undoing_an_old_refund_frees_no_reminder_and_warns_of_an_overpayment(desk, alfa):
    undo(desk, paid=payment(alfa, "300", day=DAY), cause="returned")
    save(desk, upload(desk, replace(UNNUMBERED, amount=Decimal(300))))
    assert "will have overpaid" not in press_undo(desk, alfa, "Returned to the payer")
    assert ticked(reminders(desk)) == []
    undo(desk, paid=payment(alfa, "400", day=DAY), cause="returned", amount=400)
    assert "Alfa will have overpaid €100" in desk.get(f"/admin/fees/payments/{last_refund().pk}/undo/").text
