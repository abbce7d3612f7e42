"""Tests of uploading, reviewing and saving a bank statement at the desk."""

from dataclasses import replace
from datetime import date, timedelta
from decimal import Decimal

import pytest
from django.contrib.messages import get_messages
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.test.utils import CaptureQueriesContext

from members.fees import ledger
from members.fees.desk import statement_review
from members.fees.statements.periods import AccountPeriod, midnight, store_periods
from members.models import BankEntry, FeeSettings, Payment, StatementPeriod
from tests.support import factories
from tests.support.fees.factories import fee, notice, payment
from tests.support.fees.invented_statements import ExampleEntry
from tests.support.fees.statement_review import URL, choice, form_of, groups, ticked, upload
from tests.support.sql_statements import writing

DAY = date(2024, 3, 1)
MATCH = ExampleEntry(DAY, Decimal(600), "MP-2024-001", "Lygi siūlė", reference="1")
SUGGESTION = ExampleEntry(DAY, Decimal(300), "Mokestis", "UAB Vario gija", reference="2")
UNMATCHED = ExampleEntry(DAY, Decimal(450), "<b>Nuoma</b>", "Jonas", reference="3")
pytestmark = pytest.mark.usefixtures("in_english")


@pytest.fixture
def fees(desk):
    created = [
        fee(factories.member(name), amount, year=2024)
        for name, amount in [("Lygi siūlė", "600"), ("Vario gija", "300"), ("Antras ratas", "450")]
    ]
    notice(created[0])
    return created


def result_of(response):
    assert response.url.partition("?")[0] == "/admin/fees/"
    return str(list(get_messages(response.wsgi_request))[-1])


def owed(fees):
    return [ledger.balance(one.member) for one in fees]


def test_the_review_stores_nothing_and_one_press_saves_only_the_matches(desk, fees):
    wage = ExampleEntry(DAY, Decimal(-900), "Atlyginimas", "Ona")
    dollars = ExampleEntry(DAY, Decimal(5), currency="USD")
    assert "camt.053" in desk.get(URL).text
    with CaptureQueriesContext(connection) as queries:
        page = upload(desk, MATCH, SUGGESTION, UNMATCHED, wage, dollars)
    assert [sql for sql in writing([query["sql"] for query in queries]) if not sql.endswith("FOR KEY SHARE")] == []
    assert groups(page)["Answer one by one"] == [SUGGESTION.purpose]
    assert "Skipped, not in euros: 1." in page.text
    assert "&lt;b&gt;Nuoma" in page.text
    assert "Atlyginimas" not in page.text

    assert result_of(desk.post(URL, form_of(page))) == (
        "Payments recorded: 1, in all €600. Other credits, not counted as fees: 1. "
        "Unanswered and not recorded: 1. To answer, upload the statement again."
    )
    assert result_of(desk.post(URL, form_of(page))).startswith("No new payment was recorded. Already recorded: 1.")
    assert owed(fees) == [0, 300, 450]
    assert BankEntry.objects.get().purpose == "MP-2024-001"


@pytest.mark.parametrize(("entry", "is_told"), [(UNMATCHED, True), (MATCH, False), (SUGGESTION, False)])
def test_a_statement_without_fees_says_why_to_save_it(desk, fees, entry, is_told):
    assert ("Save the statement even without payments" in upload(desk, entry).text) == is_told


def test_a_statement_that_is_all_recorded_says_why_to_save_it(desk, fees):
    desk.post(URL, form_of(upload(desk, MATCH)))
    page = upload(desk, MATCH).text
    assert "no new payments" in page
    assert "its days are not reported as missing" in page


def test_a_match_can_be_unticked_a_suggestion_ticked_and_a_credit_assigned(desk, fees):
    page = upload(desk, MATCH, SUGGESTION, UNMATCHED)
    data = form_of(page) | choice(page, "Membership fee", "answer-1") | {"fee-2": fees[2].pk}
    del data["answer-0"]
    desk.post(URL, data)
    assert owed(fees) == [600, 0, 0]


def test_a_match_can_go_to_another_member_and_asking_for_the_list_saves_nothing(desk, fees):
    page = desk.post(URL, form_of(upload(desk, MATCH, UNMATCHED)) | {"open": "0", "fee-1": fees[2].pk})
    assert not Payment.objects.exists()
    assert form_of(page)["fee-0"] == ""
    desk.post(URL, form_of(page) | {"fee-0": fees[1].pk})
    assert owed(fees) == [600, -300, 0]


def test_a_credit_assigned_by_hand_is_first_offered_as_the_payment_recorded_by_hand(desk, fees):
    payment(fees[2], day=DAY)
    page = desk.post(URL, form_of(upload(desk, MATCH, UNMATCHED)) | {"fee-1": fees[2].pk})
    assert "answer-1" not in form_of(page)
    assert not BankEntry.objects.exists()
    desk.post(URL, form_of(page, "The same money as was recorded by hand (€450"))
    assert owed(fees) == [0, 300, 0]
    assert BankEntry.objects.count() == 2


def test_a_credit_assigned_by_hand_is_asked_about_if_the_member_has_one_like_it(desk, fees):
    desk.post(URL, form_of(upload(desk, MATCH)))
    page = desk.post(URL, form_of(upload(desk, ExampleEntry(DAY, MATCH.amount))) | {"fee-0": fees[0].pk})
    assert "A similar one is already recorded" in page.text
    desk.post(URL, form_of(page) | {"answer-0": "no"})
    assert owed(fees) == [0, 300, 450]


def test_a_payment_recorded_meanwhile_refuses_the_page_once_and_keeps_the_other_choices(desk, fees):
    page = upload(desk, MATCH, SUGGESTION, UNMATCHED)
    data = form_of(page) | choice(page, "Membership fee", "answer-1") | {"fee-2": fees[2].pk}
    payment(fees[0], day=DAY)
    page = desk.post(URL, data)
    assert "have changed in the meantime" in page.text
    assert not BankEntry.objects.exists()
    desk.post(URL, form_of(page))
    assert owed(fees) == [0, 0, 0]


def test_equal_pairs_are_answered_together_and_a_rows_own_answer_wins(desk, fees):
    for one in fees:
        payment(one, day=DAY)
    page = upload(desk, *[ExampleEntry(DAY, one.amount, "Mokestis", one.member.name) for one in fees])
    assert ticked(page) == []
    desk.post(URL, form_of(page, "Each is the same money", "A new payment: Vario gija"))
    assert owed(fees) == [0, -300, 0]
    assert BankEntry.objects.count() == 3


def test_an_answer_to_a_group_is_void_for_a_member_that_was_marked_as_paid_meanwhile(desk, fees):
    page = upload(desk, *[ExampleEntry(DAY, one.amount, "Nario mokestis", one.member.name) for one in fees])
    payment(fees[1], day=DAY)
    page = desk.post(URL, form_of(page, "All are fees"))
    desk.post(URL, form_of(page))
    assert owed(fees) == [0, 0, 0]


def test_the_answer_to_a_group_can_still_be_changed_when_the_page_is_shown_again(desk, fees):
    for one in fees:
        payment(one, day=DAY)
    page = upload(desk, *[ExampleEntry(DAY, one.amount, "Mokestis", one.member.name) for one in fees])
    page = desk.post(URL, form_of(page, "Each is a new payment") | {"open": "0"})
    assert ticked(page) == ["Each is a new payment"]
    desk.post(URL, form_of(page, "Each is the same money"))
    assert owed(fees) == [0, 0, 0]


def test_a_dismissal_does_not_hide_the_question_that_a_chosen_fee_raises(desk, fees):
    payment(fees[2], day=DAY)
    page = desk.post(URL, form_of(upload(desk, SUGGESTION), "Not a fee") | {"fee-0": fees[2].pk})
    assert "Check which payment this is" in page.text


def test_two_credits_cannot_both_be_the_whole_of_one_payment_by_hand(desk, fees):
    payment(fees[0], day=DAY)
    page = upload(desk, MATCH, replace(MATCH, reference="9"))
    page = desk.post(URL, form_of(page, "Each is the same money"))
    assert "for another credit too" in page.text
    assert not BankEntry.objects.exists()
    desk.post(URL, form_of(page) | choice(page, "A new payment", "answer-1"))
    assert owed(fees) == [-600, 300, 450]


@pytest.mark.parametrize("answer", ["Not a fee", "Decide later"])
def test_leaving_a_credit_out_and_choosing_its_fee_saves_nothing(desk, fees, answer):
    page = desk.post(URL, form_of(upload(desk, SUGGESTION), answer) | {"fee-0": fees[2].pk})
    assert "You have also chosen a fee" in page.text
    assert not Payment.objects.exists()


def test_twenty_members_that_pay_their_own_notices_need_no_answer(desk):
    notices = [notice(fee(factories.member(f"Įmonė {number}"), year=2024)) for number in range(20)]
    page = upload(desk, *[ExampleEntry(DAY, one.to_pay, one.number, f"UAB {one.member_name}") for one in notices])
    assert result_of(desk.post(URL, form_of(page))) == "Payments recorded: 20, in all €12,000."


def test_saving_takes_the_ledgers_lock_before_it_matches(desk, fees):
    data = form_of(upload(desk, MATCH))
    with CaptureQueriesContext(connection) as queries:
        desk.post(URL, data)
    relevant = [query["sql"] for query in queries if "LOCK TABLE" in query["sql"] or "members_payment" in query["sql"]]
    assert "LOCK TABLE" in relevant[0]


def test_an_unmatched_reversal_is_asked_about_and_can_be_assigned(desk, fees):
    payment(fees[2], day=DAY)
    page = upload(desk, ExampleEntry(DAY, Decimal(-450), is_reversal=True))
    assert "The bank has reversed a credit" in page.text
    page = desk.post(URL, form_of(page) | {"fee-0": fees[0].pk})
    assert "no payment that could be reversed" in page.text
    assert result_of(desk.post(URL, form_of(page) | {"fee-0": fees[2].pk})) == "Refunded or reversed: 1."
    assert owed(fees) == [600, 300, 450]


def test_a_statement_without_payments_still_moves_the_covered_day(desk):
    desk.post(URL, form_of(upload(desk, ExampleEntry(DAY, Decimal(-900)))))
    assert FeeSettings.current().statement_until == DAY


def test_days_between_two_statements_are_pointed_out(desk):
    assert "No statement covers" not in upload(desk, MATCH).text
    store_periods([AccountPeriod(FeeSettings.current().iban, midnight(date(2020, 1, 1)), midnight(date(2024, 3, 1)))])
    assert "No statement covers" not in upload(desk, MATCH).text
    StatementPeriod.objects.update(end=midnight(date(2024, 2, 1)))
    page = upload(desk, MATCH)
    assert "No statement covers" in page.text
    assert "from 1 February 2024 to 29 February 2024" in " ".join(page.text.split())


def test_a_changed_statement_or_one_of_another_user_is_refused(desk, fees, superuser):
    data = form_of(upload(desk, MATCH))
    assert desk.post(URL, data | {"statement": f"x{data['statement']}"}).url == URL
    desk.force_login(superuser)
    assert desk.post(URL, data).url == URL
    assert not Payment.objects.exists()


@pytest.mark.parametrize("value", ["0", "x", "9" * 30])
def test_an_unknown_fee_saves_nothing(desk, fees, value):
    page = desk.post(URL, form_of(upload(desk, MATCH, UNMATCHED)) | {"fee-1": value})
    assert "no longer exists" in page.text
    assert not Payment.objects.exists()


def test_a_file_that_cannot_be_read_or_carried_is_refused_with_the_reason(desk, settings):
    assert "not a bank statement" in desk.post(URL, {"file": SimpleUploadedFile("a.xml", b"<a/>")}).text
    assert "Choose a file" in desk.post(URL).text
    settings.DATA_UPLOAD_MAX_MEMORY_SIZE = 100_000
    assert "too many entries" in upload(desk, MATCH).text


def test_more_questions_than_a_request_can_answer_are_refused_at_the_upload(desk, fees, monkeypatch):
    monkeypatch.setattr(statement_review, "QUESTIONS_MAX", 1)
    assert "too many entries" not in upload(desk, MATCH, SUGGESTION, UNMATCHED).text
    assert "too many entries" in upload(desk, SUGGESTION, replace(SUGGESTION, reference="9")).text


def test_a_long_statement_needs_no_more_fields_or_queries_and_every_row_can_be_changed(desk, fees, monkeypatch):
    monkeypatch.setattr(statement_review, "CHECKBOXES_MAX", 5)

    def saved(year, count):
        """Save this many matches, reversed matches and unmatched credits. Return the numbers of fields and queries."""
        day = date(year, 1, 1)
        kinds = [(amount, MATCH.purpose, MATCH.payer_name) for amount in (1, 2, -2)] + [(3, "Nuoma", "")]
        entries = [
            ExampleEntry(day + timedelta(8 * week), Decimal(amount), purpose, payer, is_reversal=amount < 0)
            for week in range(count)
            for amount, purpose, payer in kinds
        ]
        with CaptureQueriesContext(connection) as queries:
            page = desk.post(URL, form_of(upload(desk, *entries)) | {"open": "0"})
            page = desk.post(URL, form_of(page) | {"answer-0": "no", "open": "3"})
            data = form_of(page) | {"fee-3": fees[1].pk}
            desk.post(URL, data)
        return len(data), len(queries)

    desk.get(URL)
    assert saved(2024, 10) == saved(2025, 40)
    assert owed(fees) == [600 - 9 - 39, 300 - 6, 450]


def test_a_cluster_without_fees_has_no_such_page(desk):
    FeeSettings.objects.all().delete()
    assert desk.get(URL).status_code == 404


def test_saving_opens_the_year_that_was_paid_and_its_button_counts_no_member_in_question(desk, fees):
    notice(fees[1], due_in=-1)
    assert desk.get("/admin/fees/").context["to_remind"] == 1
    page = desk.post(URL, form_of(upload(desk, MATCH, SUGGESTION)), follow=True)
    assert (page.context["year"], page.context["to_remind"]) == (2024, 0)
