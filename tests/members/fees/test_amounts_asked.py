"""Tests that nobody is asked for the wrong amount, and that undoing a step about fees gives back the books."""

from datetime import UTC, date, datetime
from decimal import Decimal

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone, translation
from lxml import html

from applications.form.forms import OrganisationForm
from applications.models import Application
from applications.workflow.admission import admit
from cluster_portal.identity.current import identity
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.roles import check_unsent_emails
from members.desk.merging import merge_members
from members.desk.reports import joined_member_rows
from members.desk.steps import end_due_memberships
from members.fees import ledger, notices
from members.fees.account import load_member_account
from members.fees.yearly_amounts import members_without_yearly_fee
from members.models import (
    Departure,
    Fee,
    FeeClass,
    FeeSettings,
    Member,
    Payment,
    PaymentNotice,
    Representative,
    YearlyFigures,
)
from members.upgrading import convert_old_rows
from tests.support import factories
from tests.support.fees import factories as fees
from tests.support.forms import filled_in
from tests.support.mail.waiting import mark_queued_as_sent

pytestmark = pytest.mark.django_db
NEW_YEAR = date(2025, 1, 1)
APRIL = date(2024, 4, 1)
JULY = date(2024, 7, 1)


@pytest.fixture
def desk(desk):
    FeeSettings.objects.update(entry_fee=Decimal(77))
    return desk


@pytest.fixture
def member(desk):
    return factories.member("Beta", joined_on=date(2020, 1, 1), contact_email="beta@example.org")


@pytest.fixture
def travel(clock):
    """Set the clock to 1 December 2024, and return a function that sets another day."""

    def set_day(day):
        # The clock runs, because the steps of one day are ordered by their times.
        clock.set_to(datetime(day.year, day.month, day.day, 9, tzinfo=UTC), running=True)

    set_day(date(2024, 12, 1))
    return set_day


def waiting():
    check_unsent_emails()
    mails = OutgoingMail.objects.filter(topic__startswith="fee:", status="queued").order_by("pk")
    return [" ".join(mail.text.split()) for mail in mails]


def books(member):
    return list(member.fees.values_list("amount", "paid"))


def press(desk, name, key, **data):
    url = reverse(f"admin:{name}", args=[key])
    assert desk.post(url, {**filled_in(desk.get(url), "seen"), **data}).status_code == 302


def send(*unsent):
    notices.send_notices(unsent, fees.staff_member())


def end(desk, member, day, choice, **data):
    url = reverse("admin:members_member_end", args=[member.pk])
    assert desk.post(url, {"day": day, "reason": "Išeina", "open_fees": choice, **data}).status_code == 302


def readmit(desk, member, day):
    url = reverse("admin:members_member_step", args=[member.pk, "readmit"])
    assert desk.post(url, {"day": day}).status_code == 302


def confirm_departure(desk, member, choice="keep", day=NEW_YEAR):
    Departure.objects.create(member=member, asked_by=factories.person(), day=day, reason="Išeina")
    end(desk, member, day, choice)


def add_owner(member, **fields):
    return Representative.objects.create(member=member, user=factories.person(**fields), role="owner").user


@pytest.mark.parametrize("history", ["seen", "added", "changed"])
def test_a_leaving_member_gets_no_notice_for_a_dropped_year(desk, member, travel, history):
    if history == "added":
        confirm_departure(desk, member)
        dropped = fees.fee(member, year=2025)
    else:
        dropped = fees.fee(member, year=2025)
        confirm_departure(desk, member)
    if history == "changed":
        press(desk, "fee-amount", dropped.pk, amount="700")
    other = fees.fee(year=2025)

    press(desk, "fees-notices", 2025)

    assert [notice.fee for notice in PaymentNotice.objects.all()] == [other]
    assert desk.get("/admin/fees/?year=2025").context["to_send"] == 0
    assert reverse("admin:fees-notices", args=[2025]) not in desk.get("/admin/").text
    assert len(desk.get(reverse("admin:fee-notice", args=[dropped.pk])).context["obstacles"]) == 1
    travel(NEW_YEAR)
    end_due_memberships()
    assert books(member) == [(0, 0)]


@pytest.mark.parametrize("choice", ["keep", "months", "waive", "all"])
@pytest.mark.parametrize("day", [date(2024, 12, 2), NEW_YEAR, date(2025, 1, 2), date(2025, 12, 1), date(2025, 12, 2)])
def test_exactly_the_fees_that_a_departure_leaves_alone_are_sent(desk, member, travel, choice, day):
    for year in (2024, 2025, 2026):
        fees.fee(member, year=year)
    fees.fee(member, year=2025, kind="entry")
    confirm_departure(desk, member, choice, day)
    fees.fee(member, year=2023)
    to_send = list(notices.fees_awaiting_first_notice())
    travel(day)
    end_due_memberships()
    assert to_send == list(member.fees.filter(amount=600))


def test_the_members_own_pages_do_not_ask_for_a_fee_that_will_be_dropped(desk, member, travel):
    send(fees.fee(member, "111", year=2024), fees.fee(member, "666", year=2025))
    confirm_departure(desk, member)
    desk.force_login(add_owner(member))
    own_page = desk.get(reverse("organisation-fees", args=[member.slug])).text
    assert "kol kas jo nemokėkite" in own_page
    for page in (own_page, desk.get("/nariams/").text):
        assert "111\xa0€" in page
        assert "777\xa0€" not in page


def test_a_departure_holds_back_notices_and_reminders_until_it_is_withdrawn(desk, member, travel):
    owner = add_owner(member)
    fees.notice(fees.fee(member, year=2026), -1)
    send(fees.fee(member, year=2025))
    confirm_departure(desk, member)
    desk.post("/admin/fees/2026/remind/", {"members": member.pk})
    assert waiting() == []

    desk.force_login(owner)
    desk.post(reverse("stay-in-cluster", args=[member.slug]))
    assert [fee.year for fee in notices.fees_awaiting_first_notice()] == [2025]
    assert notices.overdue_fees_to_remind_of().count() == 1


def test_a_notice_is_cancelled_when_lowering_another_fee_pays_it(desk, member):
    earlier = fees.fee(member, year=2023)
    fees.payment(earlier)
    send(fees.fee(member, year=2024))
    press(desk, "fee-amount", earlier.pk, amount="0")
    assert waiting() == []


def deliver():
    check_unsent_emails()
    mark_queued_as_sent()


def test_recording_needs_no_query_for_each_member(desk, coordinator):
    def count_queries(members):
        unpaid = [fees.fee(factories.member(contact_email="narys@example.org")) for _ in range(members)]
        send(*unpaid)
        OutgoingMail.objects.update(status="sent", sent_at=timezone.now())
        with CaptureQueriesContext(connection) as captured:
            ledger.record_payments([Payment(fee=fee, amount=600, day=APRIL, recorded_by=coordinator) for fee in unpaid])
        return len(captured)

    assert count_queries(1) == count_queries(3)


def test_the_preview_shows_the_number_that_the_member_gets(desk, member):
    fees.fee(member, year=2024)
    fees.fee(factories.member("Alfa", contact_email="alfa@example.org"), year=2024)
    [letter] = desk.get("/admin/fees/2024/notices/").context["letters"]
    press(desk, "fees-notices", 2024)
    assert OutgoingMail.objects.get(to="alfa@example.org").text == letter.text


def test_a_preview_whose_number_was_taken_meanwhile_is_shown_again(desk, member):
    url = reverse("admin:fee-notice", args=[fees.fee(member, year=2024).pk])
    data = filled_in(desk.get(url), "seen")
    send(fees.fee(year=2024))
    assert desk.post(url, data).status_code == 200
    assert PaymentNotice.objects.count() == 1


def test_a_reminder_names_debts_and_sent_fees_but_no_proposal(desk, member):
    fees.fee(member, "500", year=2023, kind="debt")
    fees.notice(fees.fee(member, "500", year=2024), -1)
    fees.notice(fees.fee(member, "77", year=2024, kind="entry"))
    fees.fee(member, year=2025)
    desk.post("/admin/fees/2024/remind/", {"members": member.pk})
    [text] = waiting()
    assert "Liko sumokėti: 1 077 €" in text
    assert "paskirtis: MP-2024-001, MP-2024-002" in text
    assert load_member_account(member).to_pay == 1077


def test_a_debt_is_not_said_to_be_not_due_yet(desk, member):
    fees.fee(member, "500", year=2023, kind="debt")
    page = desk.get("/admin/fees/?year=2023")
    assert page.context["not_overdue"] == 0
    assert "Ankstesnės skolos: 500" in page.text


@pytest.mark.parametrize(("language", "line"), [("lt", "Liko sumokėti: 650 €"), ("en", "Left to pay: €650")])
@pytest.mark.parametrize("is_ahead", [False, True])
def test_a_former_member_is_told_of_the_debt_that_stays(desk, member, travel, language, line, is_ahead):
    add_owner(member, language=language)
    fees.notice(fees.fee(member, year=2024))
    fees.fee(member, "50", year=2023, kind="debt")
    fees.fee(member, year=2025)
    if is_ahead:
        confirm_departure(desk, member)
        travel(NEW_YEAR)
        end_due_memberships()
    else:
        end(desk, member, APRIL, "keep", tells="on")
    assert [line in text for text in waiting()] == [True]


@pytest.mark.parametrize("overpaid", [200, 600])
@pytest.mark.parametrize(("step", "amount"), [("fee-waive", 0), ("waive", 0), ("months", 150)])
def test_waiving_or_cutting_consumes_no_overpayment(desk, member, overpaid, step, amount):
    fees.payment(fees.fee(member, year=2023), 600 + overpaid)
    fee = fees.fee(member, year=2024)
    if step == "fee-waive":
        desk.post(reverse("admin:fee-waive", args=[fee.pk]))
    else:
        end(desk, member, APRIL, step)
    assert books(member) == [(600, 600), (amount, amount)]
    assert ledger.balance(member) == amount - overpaid


def test_what_was_paid_towards_a_debt_under_another_number_stays_paid(desk, member):
    debt = fees.fee(member, "500", year=2023, kind="debt")
    fees.payment(fees.fee(member, year=2024), "900")
    press(desk, "fee-waive", debt.pk)
    assert books(member) == [(300, 300), (600, 600)]


def test_a_payment_covers_the_sent_notices_first_and_a_later_notice_reopens_nothing(member):
    debt = fees.fee(member, "500", year=2023, kind="debt")
    yearly = fees.fee(member, year=2024)
    send(yearly, fees.fee(member, "150", year=2024, kind="entry"))
    fees.payment(yearly, "750")
    assert books(member) == [(500, 0), (600, 600), (150, 150)]
    send(debt)
    fees.payment(debt, "1")
    assert books(member) == [(500, 1), (600, 600), (150, 150)]
    assert ledger.balance(member) == 499


@pytest.mark.parametrize("first", ["keep", "months", "waive"])
@pytest.mark.parametrize(("second", "amounts"), [("months", [300, 0]), ("all", [600, 600])])
def test_ending_again_after_undoing_gives_the_books_of_ending_once(desk, member, first, second, amounts):
    fee = fees.fee(member, year=2024)
    fees.payment(fee, "100")
    send(fee, fees.fee(member, year=2025))
    before = books(member)
    end(desk, member, APRIL, first)
    readmit(desk, member, APRIL)
    assert books(member) == before
    end(desk, member, date(2024, 7, 1), second)
    assert [amount for amount, _paid in books(member)] == amounts
    assert fee.notice.to_pay == amounts[0] - 100


def test_an_undone_ending_can_be_repeated_with_an_earlier_day(desk, member, travel):
    fees.fee(member, year=2023)
    end(desk, member, APRIL, "waive")
    readmit(desk, member, APRIL)
    end(desk, member, date(2023, 7, 1), "months")
    assert books(member) == [(300, 0)]
    assert list(Member.objects.left(date(2023, 1, 1), date(2023, 12, 31))) == [member]
    assert list(Member.objects.left(date(2024, 1, 1), date(2024, 12, 31))) == []
    assert member not in Member.objects.on(date(2023, 12, 31))

    readmit(desk, member, date(2023, 7, 1))
    assert books(member) == [(600, 0)]
    assert member.steps.count() == 4


@pytest.mark.parametrize("first", ["all", "months", "waive"])
@pytest.mark.parametrize("undoing", ["keep", "months", ""])
@pytest.mark.parametrize("day", [APRIL, date(2024, 10, 1)])
def test_an_undone_readmission_can_be_repeated_with_an_earlier_day(desk, member, travel, first, undoing, day):
    careful = factories.member(joined_on=member.joined_on)
    for one in (member, careful):
        fees.fee(one, year=2024)
        fees.fee(one, year=2025)
        end(desk, one, APRIL, first)
    before = ledger.balance(member)
    readmit(desk, member, date(2024, 11, 20))
    assert "sugrįžimo datą (2024-11-20)" in desk.get(reverse("admin:members_member_end", args=[member.pk])).text
    end(desk, member, date(2024, 11, 20), undoing)
    assert ledger.balance(member) == before
    page = desk.get(reverse("admin:members_member_step", args=[member.pk, "readmit"]))
    assert "2024-04-01" in page.text

    for one in (member, careful):
        readmit(desk, one, day)
        one.refresh_from_db()
    assert (member.joined_on, ledger.balance(member)) == (careful.joined_on, ledger.balance(careful))


@pytest.mark.parametrize("areas", [["members"], ["members", "fees"]])
def test_undoing_a_readmission_drops_its_fees_even_if_they_are_paid_and_nobody_is_asked(desk, member, travel, areas):
    end(desk, member, APRIL, "")
    readmit(desk, member, JULY)
    fees.payment(fees.fee(member, "300", year=2024))
    desk.force_login(factories.person(is_staff=True, desk_areas=areas))
    url = reverse("admin:members_member_end", args=[member.pk])
    page = desk.get(url)
    assert ("2024 m. nario mokestis" in page.text) == ("fees" in areas)
    desk.post(url, filled_in(page, "day") | {"day": JULY, "reason": "Klaida"})
    assert ledger.balance(member) == -300
    readmit(desk, member, JULY)
    assert books(member) == [(300, 300)]


@pytest.mark.parametrize("slips", [False, True])
def test_a_fee_that_an_ending_dropped_is_proposed_again_after_a_late_readmission(desk, member, travel, slips):
    fees.fee(member, year=2024)
    end(desk, member, date(2024, 1, 1), "keep")
    if slips:
        readmit(desk, member, date(2024, 12, 1))
        end(desk, member, date(2024, 12, 1), "")
    readmit(desk, member, JULY)
    assert ledger.balance(member) == 0
    press(desk, "fees-propose", 2024)
    assert ledger.balance(member) == 300
    press(desk, "fee-waive", member.fees.latest("pk").pk)
    assert member not in members_without_yearly_fee(2024)


@pytest.mark.parametrize(("day", "owed"), [(date(2024, 4, 2), 0), (date(2024, 3, 1), 50)])
def test_correcting_the_day_of_a_readmission_months_later_keeps_its_fees(desk, member, travel, day, owed):
    travel(APRIL)
    end(desk, member, date(2023, 1, 1), "")
    readmit(desk, member, APRIL)
    send(*member.fees.all())
    deliver()
    for fee in member.fees.all():
        fees.payment(fee)
    travel(date(2024, 12, 1))
    desk.force_login(fees.staff_member())
    end(desk, member, APRIL, "")
    assert ["450" in text for text in waiting()] == [True]
    readmit(desk, member, day)
    assert ledger.balance(member) == owed
    # The member sees a partly covered fee only with its notice. Until then its balance, and so the email, stay.
    assert len(waiting()) == bool(owed)


@pytest.mark.parametrize("again", [None, APRIL, JULY, date(2024, 8, 1)])
def test_an_undone_readmission_counts_neither_as_joining_nor_as_leaving(desk, member, again):
    end(desk, member, date(2023, 1, 1), "")
    readmit(desk, member, JULY)
    end(desk, member, JULY, "")
    if again:
        readmit(desk, member, again)
    year = date(2024, 1, 1), date(2024, 12, 31)
    assert (member in Member.objects.joined(*year)) == bool(again)
    assert list(Member.objects.left(*year)) == []
    assert member in Member.objects.joined(date(2020, 1, 1), date(2020, 12, 31))
    assert list(Member.objects.left(date(2023, 1, 1), date(2023, 12, 31))) == [member]


def test_an_ending_that_is_dated_before_a_paid_year_asks_about_that_fee(desk, member, travel):
    fees.payment(fees.fee(member, year=2024))
    url = reverse("admin:members_member_end", args=[member.pk])
    page = desk.get(url)
    for _press in range(2):
        page = desk.post(url, filled_in(page, "day") | {"day": "2024-01-01", "reason": "Išeina"})
        assert list(page.context["step"].errors) == ["open_fees"]
    desk.post(url, filled_in(page, "day") | {"open_fees": "keep"})
    assert ledger.balance(member) == -600


@pytest.mark.parametrize("kind", ["debt", "yearly"])
def test_a_former_member_that_owes_is_not_told_of_an_overpayment(desk, member, travel, kind):
    add_owner(member, language="en")
    fees.fee(member, "1000", year=2023, kind=kind)
    dropped = fees.fee(member, year=2025)
    fees.notice(dropped)
    fees.payment(dropped)
    end(desk, member, JULY, "keep", tells="on")
    waived, debt = waiting()
    assert "Overpaid" not in waived
    assert "Left to pay: €400" in debt


def test_money_that_covers_a_part_of_a_debt_is_no_overpayment_on_the_members_page(desk, member):
    fees.fee(member, "500", year=2023, kind="debt")
    fees.payment(fees.fee(member, year=2024), "800")
    desk.force_login(add_owner(member, language="en"))
    with translation.override("en"):
        text = desk.get(reverse("organisation-fees", args=[member.slug])).text
    assert "covered €200 of an earlier debt" in text
    assert "overpaid" not in text


def test_a_dropped_fee_that_is_revived_and_then_waived_is_not_proposed(desk, member, travel):
    fee = fees.fee(member, year=2024)
    end(desk, member, date(2024, 1, 1), "keep")
    readmit(desk, member, JULY)
    press(desk, "fee-amount", fee.pk, amount="300")
    press(desk, "fee-waive", fee.pk)
    assert member not in members_without_yearly_fee(2024)


def test_a_readmission_that_was_undone_years_ago_makes_no_later_day_recent(desk, member, travel):
    end(desk, member, date(2022, 1, 1), "")
    readmit(desk, member, date(2022, 4, 1))
    end(desk, member, date(2022, 4, 1), "")
    member.steps.update(made_at=datetime(2022, 4, 1, tzinfo=UTC))
    readmit(desk, member, JULY)
    assert books(member) == []


def test_the_report_does_not_give_an_undone_readmission_as_the_day_of_joining(desk):
    member = factories.member(joined_on=date(2024, 2, 1))
    end(desk, member, APRIL, "")
    readmit(desk, member, JULY)
    end(desk, member, JULY, "")
    assert ["2024-02-01" in str(row) for row in joined_member_rows(2024)] == [True]


def test_no_ending_is_dated_before_a_real_absence(desk, member):
    end(desk, member, APRIL, "")
    readmit(desk, member, JULY)
    page = desk.post(reverse("admin:members_member_end", args=[member.pk]), {"day": "2024-03-01", "reason": "Išeina"})
    assert list(page.context["step"].errors) == ["day"]


def test_undoing_a_confirmed_departure_restores_only_what_nobody_has_changed_since(desk, member, travel):
    changed, _entered_again, _untouched = (fees.fee(member, year=year) for year in (2023, 2024, 2025))
    confirm_departure(desk, member, "waive")
    travel(NEW_YEAR)
    end_due_memberships()
    ledger.change_amount(changed, Decimal(10))
    fees.fee(member, "20", year=2024)
    readmit(desk, member, NEW_YEAR)
    assert books(member) == [(10, 0), (0, 0), (20, 0), (600, 0)]


def test_the_fee_of_an_earlier_membership_is_not_cut_twice(desk, member):
    fees.fee(member, year=2024)
    end(desk, member, APRIL, "months")
    readmit(desk, member, date(2024, 10, 1))
    end(desk, member, date(2024, 11, 1), "months")
    assert books(member) == [(150, 0)]


def test_readmitting_again_after_undoing_gives_the_books_of_readmitting_once(desk, member, travel):
    end(desk, member, APRIL, "")
    readmit(desk, member, date(2024, 10, 15))
    end(desk, member, date(2024, 10, 15), "months")
    readmit(desk, member, date(2024, 11, 15))
    assert ledger.balance(member) == 100


def test_undoing_an_ending_restores_a_debt_beside_a_paid_one_of_the_same_year(desk, member):
    fees.payment(fees.fee(member, "100", year=2023, kind="debt"))
    fees.fee(member, "500", year=2023, kind="debt")
    end(desk, member, APRIL, "waive")
    readmit(desk, member, APRIL)
    assert ledger.balance(member) == 500


@pytest.mark.parametrize("kind", ["debt", "yearly"])
def test_adding_an_older_fee_does_not_reopen_a_paid_notice(member, kind):
    fees.payment(fees.fee(member, year=2023), "800")
    fee = fees.fee(member, year=2024)
    fees.payment(fee, fees.notice(fee, -1).to_pay)
    fees.fee(member, "500", year=2022, kind=kind)
    assert books(member) == [(500, 0), (600, 600), (600, 600)]


def test_paying_two_notices_under_one_number_pays_both_after_an_overpayment(member):
    fees.payment(fees.fee(member, year=2023), "800")
    first, _proposal, second = (
        fees.fee(member, year=2024),
        fees.fee(member, year=2024, kind="entry"),
        fees.fee(member, year=2025),
    )
    fees.payment(first, fees.notice(first).to_pay + fees.notice(second).to_pay)
    assert books(member) == [(600, 600), (600, 600), (600, 0), (600, 600)]


def test_waiving_two_fees_in_turn_consumes_no_overpayment(desk, member):
    fees.payment(fees.fee(member, year=2023), "800")
    first, second = fees.fee(member, year=2024), fees.fee(member, year=2025)
    send(first, second)
    fees.payment(first, "100")
    press(desk, "fee-waive", first.pk)
    press(desk, "fee-waive", second.pk)
    assert ledger.balance(member) == -200


def test_what_a_merged_duplicate_has_paid_for_the_year_stays_paid(desk, member, coordinator):
    duplicate = factories.member()
    fee = fees.fee(member, year=2024)
    fees.payment(fee, "300")
    fees.payment(fees.fee(duplicate, year=2024), "200")
    merge_members(member, duplicate, {}, coordinator)
    press(desk, "fee-waive", fee.pk)
    assert ledger.balance(member) == 0


@pytest.mark.parametrize("way", ["withdrawn", "cancelled", "kept"])
def test_an_amount_that_changed_on_hold_gets_its_notice_when_the_hold_ends(desk, member, travel, way):
    owner = add_owner(member)
    fee = fees.fee(member, year=2025)
    fees.notice(fee)
    confirm_departure(desk, member)
    press(desk, "fee-amount", fee.pk, amount="400")
    if way == "cancelled":
        desk.post(reverse("admin:members_member_stay", args=[member.pk]))
    elif way == "withdrawn":
        desk.force_login(owner)
        desk.post(reverse("stay-in-cluster", args=[member.slug]))
    else:
        end(desk, member, NEW_YEAR, "all")
    assert ["Mokėtina suma: 400 €" in text for text in waiting()] == [True]


def upgrade():
    OutgoingMail.objects.update(roles=None)
    with translation.override(None):
        convert_old_rows()


def test_waiving_after_the_upgrade_invents_no_overpayment(desk, member):
    debt = fees.fee(member, "500", year=2023, kind="debt")
    yearly, entry = fees.fee(member, year=2024), fees.fee(member, "150", year=2024, kind="entry")
    send(yearly, entry)
    fees.payment(yearly, "750")
    # Version 1.2.0 covered the oldest fee first.
    Fee.objects.filter(pk=debt.pk).update(paid=150)
    Fee.objects.filter(pk=entry.pk).update(paid=0)
    upgrade()
    assert ledger.balance(member) == 500
    end(desk, member, APRIL, "waive")
    assert ledger.balance(member) == 0


def charge_by_size():
    FeeClass.objects.update(from_employees=0)
    FeeClass.objects.create(name_lt="Dideli", amount=1200, from_employees=50)


@pytest.mark.parametrize("is_by_size", [False, True])
def test_the_application_offers_employees_and_says_if_the_fee_depends_on_them(desk, applicant, is_by_size):
    draft = Application.objects.create(applicant=applicant)
    if is_by_size:
        charge_by_size()
    hint = str(OrganisationForm(instance=draft).fields["employees"].help_text)
    assert "rodomas viešame nario puslapyje" in hint
    assert ("Nuo jo priklauso nario mokestis." in hint) == is_by_size
    desk.force_login(applicant)
    url = reverse("applications:section", args=[draft.pk, "organisation"])
    data = {**filled_in(desk.get(url), "name"), "later": "1"}
    assert "employees" in data
    del data["employees"], data["seen"]
    for typed, stored in [("60", 60), (None, 60), ("-1", 60), ("9" * 12, 60), ("0", 0), ("", None)]:
        desk.post(url, data if typed is None else {**data, "employees": typed})
        draft.refresh_from_db()
        assert draft.employees == stored


@pytest.mark.parametrize("is_returning", [False, True])
def test_the_applications_employees_decide_the_first_fee(desk, applicant, coordinator, founders, is_returning):
    charge_by_size()
    application = factories.approved(applicant, coordinator, founders, employees=60)
    if is_returning:
        former = factories.member(company_code=application.company_code, status="former")
        YearlyFigures.objects.create(member=former, year=2020, employees=3)
    member = admit(application, coordinator).member
    assert member.employees == 60
    assert member.fees.get(kind=Fee.Reason.YEARLY).amount == 100 * (13 - member.joined_on.month)


def test_the_review_names_the_applicants_class_if_size_decides_it(desk, applicant):
    desk.force_login(applicant)
    path = reverse("applications:review", args=[factories.application(applicant, employees=60).pk])
    assert "Jūsų mokesčio grupė" not in desk.get(path).text
    charge_by_size()
    assert "Jūsų mokesčio grupė – „Dideli“." in desk.get(path).text


def test_the_review_gives_each_class_a_row(desk, applicant):
    desk.force_login(applicant)
    charge_by_size()
    page = html.fromstring(desk.get(reverse("applications:review", args=[factories.application(applicant).pk])).text)
    prices = [" ".join(row.text_content().split()) for row in page.xpath("//dd[contains(., 'per metus')]")]
    assert prices == ["600 € per metus", "1 200 € per metus"]


@pytest.mark.parametrize("path", ["/", "/kaip-prisijungti/", "review"])
def test_the_clusters_own_sentence_does_not_hide_the_entry_fee(desk, applicant, path):
    cluster = identity()
    cluster.fee_lt = "Pagal susitarimą"
    cluster.save()
    desk.logout()
    if path == "review":
        desk.force_login(applicant)
        path = reverse("applications:review", args=[Application.objects.create(applicant=applicant).pk])
    text = desk.get(path).text
    assert "Pagal susitarimą" in text
    assert "77\N{NO-BREAK SPACE}€" in text
