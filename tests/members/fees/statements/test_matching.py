"""Tests of matching a statement's entries with the fees, and of saving them, without the page."""

from copy import deepcopy
from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from itertools import count

import pytest

from cluster_portal.desk.steps import StepRefused
from members.fees import ledger
from members.fees.payer_erasure import erase_payers
from members.fees.statements.findings import Dismissal, Doubt, MatchReason
from members.fees.statements.keys import next_occurrence_key
from members.fees.statements.ledger_snapshot import LedgerSnapshot
from members.fees.statements.matching import match_entries, own_ibans
from members.fees.statements.questions import store_questions
from members.fees.statements.reading import StatementEntry
from members.fees.statements.recognising import Recogniser
from members.fees.statements.saving import record_bookings
from members.models import BankEntry, Fee, FeeSettings, Member, Payment
from tests.support import factories
from tests.support.fees.factories import IBAN, fee, fee_settings, notice, payment, staff_member

pytestmark = pytest.mark.django_db
DAY = date(2024, 3, 1)
ACCOUNT = "LT601010012345678901"
FIRST = "MP-2024-001"
BOTH = "MP-2024-001, MP-2024-002"
keys = count()


def entry(amount="600", purpose=FIRST, days=0, **fields):
    """Return an entry with a key of its own, booked this many days after DAY."""
    fields = {"payer_name": "Žalia plokštė", "payer_iban": ACCOUNT, "payer_code": "", **fields}
    return StatementEntry(f"key-{next(keys)}", DAY + timedelta(days), Decimal(amount), purpose=purpose, **fields)


def asked(member=None, amount="600", **fields):
    """Create a fee for 2024 with the next notice of that year."""
    created = fee(member, amount, year=2024, **fields)
    notice(created)
    return created


def by_hand(paid_fee, amount=None, days=0, recorded_after=0):
    """Record a payment by hand for the day this long after DAY, and do so that much later still."""
    day = DAY + timedelta(days)
    recorded_at = datetime(day.year, day.month, day.day, 12, tzinfo=UTC) + timedelta(recorded_after)
    return payment(paid_fee, amount, day=day, recorded_at=recorded_at)


def undo(paid, cause, amount=None, days=0):
    amount = amount and Decimal(amount)
    ledger.record_payments(
        [ledger.build_reversal(paid, cause, day=DAY + timedelta(days), by=staff_member(), amount=amount)]
    )


def accept(*entries):
    """Save what is preselected, and return the matching."""
    matching = match_entries(entries)
    record_bookings(matching.preselected(), by=staff_member())
    return matching


def choose(*choices):
    record_bookings(choices, by=staff_member())


def confirm(*entries):
    """Save each entry as its first answer says."""
    choose(*[(finding, finding.bookings[0]) for finding in match_entries(entries).findings])


def only(*entries, **assigned):
    (finding,) = match_entries(entries, **assigned).findings
    return finding


def owed(*fees):
    return [ledger.balance(one.member) for one in fees]


@pytest.fixture(scope="module", autouse=True)
def shared_fee(module_rows):
    with module_rows():
        fee_settings()
        return asked(factories.member("UAB „Žalia plokštė“", company_code="110053842"), invoice_number="SF A-0042")


@pytest.fixture
def first(shared_fee):
    return deepcopy(shared_fee)


def test_only_the_whole_number_of_a_notice_is_sure(first):
    books = LedgerSnapshot()
    fees = {sequence: fee(year=2024) for sequence in (10, 11, 100, 101, 1001)}
    books.notices = {(2024, sequence): one for sequence, one in fees.items()}
    sure = {
        "Mokestis MP-2024-010.": 10,
        "mp2024010": 10,
        "M P 2024 010": 10,
        "MP–2024‑010": 10,
        "MP_2024/010": 10,
        "Nr.MP-20 24-0 10": 10,
        "mokestisMP-2024-010": 10,
        "MP-2024-010 600 EUR": 10,
        "MP-2024-010 2024 m.": 10,
        "MP-2024-010, 100 EUR": 10,
        "MP-2024-10 1": 101,
        "MP-2024-100 2": 100,
        "MP-2024-1001": 1001,
    }
    suggested = {
        "2024-010": 10,
        "MP-2024-10": 10,
        "Pagal pranešimą Nr. 2024-010": 10,
        "MP-2024-100 1": 100,
        "MP 2024 100,00": 100,
        "MP 2024 100 Eur": 100,
    }
    unknown = ["MP-2024-0107", "MP-2024-01055", "MP-2023-010", "12024-010", "Už 2024 100 proc.", "2024-01-05", ""]
    unknown += ["KOMP-2024-010", "KLA-2024-010", "KLA Nr. 2024-010 ir 2024-011", "Sąskaita 2024/010"]
    expected = (
        {purpose: ([fees[sequence]], MatchReason.NOTICE) for purpose, sequence in sure.items()}
        | {purpose: ([fees[sequence]], MatchReason.LIKE_A_NOTICE) for purpose, sequence in suggested.items()}
        | {purpose: ([], None) for purpose in unknown}
    )
    recogniser = Recogniser(books)

    def named(amount, purpose):
        clues = recogniser.find_fee_and_member_clues(entry(amount, purpose, payer_name=""))
        return clues.fees, clues.ground

    assert {purpose: named("600", purpose) for purpose in expected} == expected
    for purpose in ("MP-2024-010, 011", "MP-2024-010 ir 2024-011", "MP-2024-010 011", "MP-2024-010-011"):
        assert named("1200", purpose) == ([fees[10], fees[11]], MatchReason.LIKE_A_NOTICE)
    assert named("1800", "MP-2024-010, 011 ir 101")[0] == [fees[10], fees[11], fees[101]]


def test_other_clues_are_suggestions_that_are_not_preselected(first):
    accept(entry("100", days=-5))
    stranger = {"payer_iban": "LT000", "payer_name": ""}
    entries = [
        entry(purpose="", payer_code="110053842", **stranger),
        entry(purpose="Į. k. 110053842", **stranger),
        entry(purpose="pagal sf a0042", **stranger),
        entry(purpose="", payer_name=""),
        entry(purpose="", payer_name="ZALIA PLOKSTE, UAB", payer_iban="LT000"),
        entry(purpose="SF A-00421, 1100538421", payer_name="Žalia", payer_iban="LT000"),
    ]
    matching = match_entries(entries)
    grounds = [MatchReason.CODE, MatchReason.CODE, MatchReason.INVOICE, MatchReason.IBAN, MatchReason.NAME, None]
    assert [finding.clues.ground for finding in matching.findings] == grounds
    assert [finding.member_pks for finding in matching.findings] == [[first.member_id]] * 5 + [[]]
    assert matching.preselected() == []


@pytest.mark.parametrize(
    ("noted", "purpose", "amount", "is_ticked"),
    [
        ("KLA-2024-002", "Pagal sąskaitą KLA-2024-002", "600", True),
        ("KLA-2024-002", "kla2024002", "600", True),
        ("KLA-000157", "KLA Nr. 157", "600", True),
        ("Serija KLA Nr. 157", "KLA000157", "600", True),
        ("KLA-000157", "KLA-000157", "300", False),
        ("2024-002", "2024-002", "600", False),
    ],
)
def test_an_invoice_is_ticked_if_it_has_a_series_and_is_paid_in_full(first, noted, purpose, amount, is_ticked):
    other = asked()
    Fee.objects.filter(pk=first.pk).update(invoice_number=noted)
    finding = only(entry(amount, purpose))
    assert (finding.clues.fees, finding.member_pks, finding.is_certain_match) == ([first], [first.member_id], is_ticked)
    Fee.objects.filter(pk=other.pk).update(invoice_number=noted)
    assert only(entry(amount, purpose)).doubt is Doubt.SEVERAL_MEMBERS


def test_a_name_in_the_purpose_points_to_its_member_unless_any_payer_may_write_it(first):
    names = ["Minijos baldai", 'Lietuvos ir Vokietijos UAB "Minija"', "VšĮ „Slėnis“", "UAB Mokymai", "3D"]
    furniture, river, *_others = [factories.member(name).pk for name in names]
    expected = {
        "Nario mokestis 2024 už UAB „Minijos baldai“": [furniture],
        "MINIJOS BALDU nario mokestis": [furniture],
        "už Miniją": [river],
        "Asociacijai Slėnis už mokymus, 3D spauda": [],
        "Už baldus": [],
    }
    assert {purpose: only(entry(purpose=purpose, payer_name="Rimas")).member_pks for purpose in expected} == expected


@pytest.mark.parametrize(
    ("fields", "doubt"),
    [
        ({}, None),
        ({"payer_name": "", "payer_iban": ACCOUNT}, None),
        ({"payer_name": "", "payer_code": "110053842"}, None),
        ({"payer_name": ""}, Doubt.UNKNOWN_PAYER),
        ({"payer_code": "301844044"}, Doubt.UNKNOWN_PAYER),
        ({"payer_code": "121215434"}, Doubt.SEVERAL_MEMBERS),
        ({"payer_name": "Be mokesčio", "payer_iban": ACCOUNT}, Doubt.SEVERAL_MEMBERS),
        ({"debtor_name": "Be mokesčio"}, Doubt.SEVERAL_MEMBERS),
        ({"purpose": f"{FIRST} už 121215434"}, Doubt.SEVERAL_MEMBERS),
        ({"purpose": f"{FIRST} už UAB Be mokesčio"}, Doubt.SEVERAL_MEMBERS),
        ({"purpose": "", "payer_name": "Be mokesčio"}, Doubt.NO_FEE),
        ({"amount": "500.01"}, Doubt.MORE_THAN_OPEN),
        ({"amount": "100", "days": 7}, Doubt.EQUAL_CREDIT),
        ({"amount": "100", "days": 8}, None),
    ],
)
def test_a_credit_is_ticked_only_if_it_meets_the_whole_rule(first, fields, doubt):
    factories.member("Be mokesčio", company_code="121215434")
    earlier = entry("100")
    accept(earlier)
    finding = only(earlier, entry(**{"amount": "500", "payer_iban": "LT000", **fields}))
    assert (finding.doubt, finding.is_certain_match) == (doubt, doubt is None)


def test_the_credits_of_one_file_are_ticked_only_while_their_notice_is_open(first):
    accept(entry("400"), entry("300", days=20))
    assert owed(first) == [200]


def test_an_account_that_pays_for_two_members_proves_neither(first):
    second = asked()
    confirm(entry("100"), entry("100", "MP-2024-002"))
    assert only(entry("500", days=1)).doubt is Doubt.SHARED_ACCOUNT
    assert only(entry("500", "", days=1, payer_name="")).member_pks == [first.member_id, second.member_id]


def test_a_replaced_notice_and_an_earlier_account_still_count(first):
    notice(first)
    FeeSettings.objects.update(iban="LT999")
    accept(entry())
    assert owed(first) == [0]
    assert own_ibans() == {IBAN, "LT999"}


def test_equal_part_payments_all_count_once_and_only_assigned_credits_are_stored(first):
    parts = [entry("250"), entry("250"), entry("250")]
    assert match_entries(parts).preselected() == []
    confirm(*parts[:2])
    assert accept(*parts, entry(purpose="Nuoma")).recorded == 2
    confirm(*parts)
    assert owed(first) == [-150]
    assert set(BankEntry.objects.values_list("key", flat=True)) == {part.key for part in parts}


def test_one_payment_is_split_between_members_by_what_the_other_credits_leave(first):
    second = asked(amount="300")
    confirm(entry("700", BOTH), entry("200", days=1))
    assert owed(first, second) == [0, 0]


def test_two_notices_are_a_question_for_two_members_but_not_for_one(first):
    asked()
    asked(first.member, "100", kind="entry")
    question = only(entry("1000", BOTH))
    assert (question.doubt, question.preselected) == (Doubt.SEVERAL_MEMBERS, None)
    accept(entry("650", "MP-2024-003 MP-2024-001"))
    assert owed(first) == [50]


@pytest.mark.parametrize(
    "hand_payments",
    [[("600", 2, 0)], [("600", 200, 0)], [("600", -50, 200)], [("200", 0, 0), ("400", 1, 0)]],
    ids=["near", "guessed later", "guessed earlier", "two"],
)
@pytest.mark.parametrize("clue", [{}, {"purpose": "", "payer_code": "110053842"}], ids=["notice", "code"])
def test_a_credit_replaces_payments_by_hand_only_on_an_answer(first, hand_payments, clue):
    recorded = [by_hand(first, *facts) for facts in hand_payments]
    finding = only(entry(**clue))
    assert (finding.doubt, finding.preselected) == (Doubt.PAID_BY_HAND, None)
    choose((finding, finding.bookings[0]))
    assert finding.bookings[-1].replaces == ()
    assert owed(first) == [0]
    assert [one.reversals.get().cause for one in recorded] == [Payment.Cause.REPLACED] * len(recorded)
    assert BankEntry.objects.get().payments.get().amount == 600


@pytest.mark.parametrize(("index", "balance"), [(0, 0), (1, 200), (2, -400)], ids=["part", "same", "another"])
def test_another_amount_by_hand_is_a_question_with_three_answers(first, index, balance):
    by_hand(first)
    finding = only(entry("400"))
    assert finding.preselected is None
    choose((finding, finding.bookings[index]))
    assert owed(first) == [balance]


def test_two_credits_that_both_replace_one_payment_reverse_it_once(first):
    by_hand(first)
    choose(*[(finding, finding.bookings[1]) for finding in match_entries([entry("300"), entry("300")]).findings])
    assert owed(first) == [0]


@pytest.mark.parametrize("days", [0, -20], ids=["clear", "unclear"])
def test_an_equal_payment_by_hand_does_not_hide_one_that_stands_for_the_other_instalments(first, days):
    equal, rest = by_hand(first, "200", days=days), by_hand(first, "400", days=25)
    findings = match_entries([entry("200"), entry("200", days=10), entry("200", days=20)]).findings
    assert [finding.preselected for finding in findings[1:]] == [None, None]
    choices = [(findings[0], findings[0].bookings[0])]
    choices += [(finding, booking) for finding in findings[1:] for booking in finding.bookings if booking.is_part]
    choose(*choices)
    assert (equal.remaining, rest.remaining, owed(first)) == (0, 0, [0])


def test_many_instalments_that_were_recorded_by_hand_on_one_day_do_not_count_twice(first):
    for _instalment in range(6):
        by_hand(first, "100", days=200)
    findings = match_entries([entry("100", days=30 * month) for month in range(6)]).findings
    choose(*[(finding, finding.bookings[month]) for month, finding in enumerate(findings)])
    assert owed(first) == [0]


def test_a_payment_by_hand_is_ignored_only_on_another_fee_and_a_month_after_it_was_typed(first):
    by_hand(fee(first.member, year=2023), days=-100, recorded_after=100)
    assert [only(entry(days=days)).is_certain_match for days in (-400, 31, 32)] == [False, False, True]
    by_hand(first, "100")
    assert only(entry("300", days=500)).doubt is Doubt.PAID_BY_HAND


def test_a_payment_by_hand_for_the_members_other_fee_is_offered(first):
    by_hand(fee(first.member, year=2023))
    finding = only(entry())
    assert finding.preselected is None
    choose((finding, finding.bookings[0]))
    assert owed(first) == [600]


@pytest.mark.parametrize(("returned", "balance"), [("100", 0), ("700", 600)])
def test_what_was_returned_of_a_payment_by_hand_stays_returned(first, returned, balance):
    undo(by_hand(first, "700"), Payment.Cause.RETURNED, returned, days=5)
    credit = entry("700")
    finding = only(credit)
    assert finding.preselected is None
    choose((finding, finding.bookings[0]))
    assert accept(credit).findings == []
    assert owed(first) == [balance]


@pytest.mark.parametrize("amount", ["600", "200"])
def test_what_was_undone_as_a_mistake_is_free_but_not_preselected(first, amount):
    other = asked()
    credit = entry()
    accept(credit)
    undo(Payment.objects.get(), Payment.Cause.MISTAKE, amount)
    finding = only(credit)
    assert (finding.amount, finding.doubt, finding.preselected) == (Decimal(amount), Doubt.UNDONE, None)
    finding = only(credit, assigned={credit.key: other.pk})
    choose((finding, finding.bookings[0]))
    assert owed(first, other) == [Decimal(amount), 600 - Decimal(amount)]
    assert match_entries([credit]).findings == []


def test_an_undone_credit_is_free_after_its_member_was_removed_as_a_mistake(first):
    right = asked()
    credit = entry()
    accept(credit)
    undo(Payment.objects.get(), Payment.Cause.MISTAKE)
    Member.objects.filter(pk=first.member_id).update(status=Member.Status.MISTAKE)
    finding = only(credit, assigned={credit.key: right.pk})
    choose((finding, finding.bookings[0]))
    assert owed(right) == [0]


def test_a_credit_whose_payer_was_erased_is_not_taken_for_one_without_a_payer(first):
    credit, nameless = entry(), entry(purpose="", payer_name="", payer_iban="")
    accept(credit)
    erase_payers(BankEntry.objects.all())
    assert only(credit, nameless).entry == nameless


def test_a_new_key_is_a_question_if_it_looks_like_a_stored_entry_that_the_file_lacks(first):
    asked(factories.member("Beta"))
    accept(entry())
    of_beta = entry(purpose="MP-2024-002", payer_name="Beta", payer_iban="LT2")
    again, other = match_entries([entry(payer_iban=""), of_beta]).findings
    assert (again.doubt, again.preselected) == (Doubt.LOOKS_RECORDED, None)
    assert other.is_certain_match


def test_neither_a_batch_nor_a_part_of_a_stored_one_is_sure(first):
    lump = only(entry("900", is_lump=True))
    assert lump.preselected is None
    choose((lump, lump.bookings[0]))
    assert only(entry()).doubt is Doubt.LOOKS_RECORDED


@pytest.mark.parametrize("is_lump", [False, True, None])
def test_another_members_credit_of_that_day_raises_a_doubt_only_if_it_was_a_batch(first, is_lump):
    asked()
    confirm(entry("900", "MP-2024-002", payer_name="", payer_iban="", is_lump=is_lump))
    assert only(entry()).is_certain_match == (is_lump is False)


def test_the_sum_of_a_reminder_is_offered_for_its_notice_and_its_debt(first):
    debt = fee(first.member, "250", year=2023, kind="debt")
    assert only(entry("850")).bookings[0].shares == [(first, 600), (debt, 250)]


def test_an_equal_payment_without_a_reference_gets_the_key_of_a_full_statement(first):
    credit = entry("300", is_ambiguous=True)
    accept(credit)
    finding = only(credit)
    assert finding.preselected is None
    choose((finding, finding.bookings[0]))
    whole_day = replace(credit, is_ambiguous=False)
    assert accept(whole_day, replace(whole_day, key=next_occurrence_key(credit.key))).findings == []
    assert owed(first) == [0]


def test_equal_payments_without_a_reference_may_change_their_order(first):
    second = asked()
    for_first, for_second = entry(), entry(purpose="MP-2024-002")
    accept(for_first)
    reordered = [replace(for_second, key=for_first.key), replace(for_first, key=for_second.key)]
    confirm(*reordered)
    assert accept(*reordered).findings == []
    assert owed(first, second) == [0, 0]


@pytest.mark.parametrize(("is_same_file", "purpose"), [(True, BOTH), (False, BOTH), (True, "Grąžinimas")])
def test_a_reversal_takes_back_its_credit_once_and_for_good(first, is_same_file, purpose):
    second = asked()
    credit, reversal = entry("1200", BOTH), entry("-1200", purpose, days=2)
    if not is_same_file:
        confirm(credit)
    confirm(reversal, credit)
    assert owed(first, second) == [600, 600]
    assert accept(credit).findings == accept(reversal).findings == []
    assert only(entry("-1200", purpose, days=3)).bookings == []
    confirm(credit, reversal, entry("1200", BOTH, days=4))
    assert owed(first, second) == [0, 0]


def test_a_reversal_that_shares_only_the_account_with_a_stored_credit_is_a_question(first):
    accept(entry())
    (finding,) = accept(entry("-600", "Už seminarą", days=2)).findings
    assert owed(first) == [0]
    choose((finding, finding.bookings[0]))
    assert owed(first) == [600]


def test_a_reversal_follows_a_credit_that_was_assigned_against_its_purpose(first):
    second = asked()
    credit = entry()
    finding = only(credit, assigned={credit.key: second.pk})
    choose((finding, finding.bookings[0]))
    accept(entry("-600", days=1))
    assert owed(first, second) == [600, 600]


def test_a_reversal_never_takes_a_later_credit_or_one_of_another_notice(first):
    asked()
    confirm(entry(days=5), entry(purpose="MP-2024-002"))
    reversal = only(entry("-600", days=2))
    assert not reversal.is_certain_match
    assert [booking.reverses.day for booking in reversal.bookings] == [DAY]


@pytest.mark.parametrize("cause", [Payment.Cause.RETURNED, Payment.Cause.MISTAKE])
def test_a_reversal_that_was_recorded_by_hand_leaves_the_next_payment_alone(first, cause):
    accept(entry())
    undo(Payment.objects.get(), cause, days=1)
    confirm(entry(days=1))
    assert not accept(entry("-600", days=1)).preselected()
    assert owed(first) == [0]


def test_a_reversal_that_fits_two_members_is_a_question(first):
    second = asked()
    confirm(entry(), entry(purpose="MP-2024-002"))
    finding = only(entry("-600", "", days=1))
    assert finding.preselected is None
    assert {booking.shares[0][0] for booking in finding.bookings} == {first, second}


def test_a_reversed_credit_takes_its_payment_by_hand_with_it(first):
    by_hand(first)
    confirm(entry(), entry("-600", days=1))
    assert owed(first) == [600]


def test_an_assigned_reversal_undoes_a_payment_by_hand_whose_credit_then_does_not_count(first):
    by_hand(first)
    reversal = entry("-600", "", days=1, payer_iban="", payer_name="")
    assert only(reversal).bookings == []
    finding = only(reversal, assigned={reversal.key: first.pk})
    choose((finding, finding.bookings[0]))
    confirm(entry(), reversal)
    assert owed(first) == [600]


def test_two_reversals_of_one_payment_save_nothing(first):
    by_hand(first)
    findings = match_entries([entry("-600"), entry("-600"), entry("50")]).findings
    with pytest.raises(StepRefused):
        choose(*[(finding, finding.bookings[-1]) for finding in findings])
    assert (Payment.objects.count(), BankEntry.objects.count()) == (1, 0)


def test_a_reversal_to_another_payer_does_not_take_the_members_own_credit(first):
    accept(entry())
    assert not only(entry("-600", days=1, payer_name="Kitas", payer_iban="LT2")).is_certain_match


def test_a_credit_is_a_question_if_its_reversal_was_uploaded_first(first):
    store_questions([only(entry("-600", days=1))], [], {})
    assert only(entry()).doubt is Doubt.MAY_BE_REVERSED


def test_a_dismissal_does_not_hide_an_equal_payment_that_takes_over_its_key(first):
    training = entry(purpose="Už mokymus")
    finding = only(training)
    store_questions([finding], [], {finding: Dismissal.NOT_A_FEE})
    assert only(training).dismissal is Dismissal.NOT_A_FEE
    whole_day = [replace(entry(), key=training.key), replace(training, key=next_occurrence_key(training.key))]
    assert [finding.dismissal for finding in match_entries(whole_day).findings] == [None, None]


def renamed(old_name, name, **fields):
    member = asked(factories.member(old_name)).member
    Member.objects.filter(pk=member.pk).update(name=name, **fields)
    return member


@pytest.mark.parametrize("name", ["Naujas vardas", "UAB „Senas malūnas“ ir partneriai"])
@pytest.mark.parametrize(
    "fields",
    [{"payer_name": "SENAS MALUNAS UAB"}, {"debtor_name": "Senas malūnas"}, {"purpose": "Už UAB Senas malūnas"}],
)
def test_a_former_name_proposes_its_member_as_a_question(name, fields):
    member = renamed("UAB „Senas malūnas“", name)
    finding = only(entry(**{"purpose": "Mokestis", "payer_name": "Kitas", **fields}))
    assert (list(finding.member_pks), finding.preselected) == ([member.pk], None)


def test_a_former_name_proves_no_payer_and_gives_way_to_a_current_name(first):
    renamed("Senas malūnas", "Naujas vardas")
    assert only(entry(purpose="MP-2024-002", payer_name="Senas malūnas")).doubt is Doubt.UNKNOWN_PAYER
    renamed("Žalia plokštė", "Kitas vardas")
    assert only(entry()).preselected
    renamed("Klaidingas", "Teisingas", mistaken_names=["Klaidingas"])
    assert not only(entry(purpose="", payer_name="Klaidingas")).member_pks
