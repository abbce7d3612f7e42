"""Tests of adding a single fee, changing its amount and waiving it."""

from decimal import Decimal

import pytest
from django.urls import reverse

from cluster_portal.mail.models import OutgoingMail
from members.fees import ledger
from members.models import Fee, Member
from tests.support import factories
from tests.support.fees import factories as fees
from tests.support.forms import filled_in

pytestmark = pytest.mark.django_db
ADD = reverse("admin:fees-add", args=[2024])


def press(desk, step, fee, **typed):
    url = reverse(f"admin:fee-{step}", args=[fee.pk])
    answer = desk.post(url, {**filled_in(desk.get(url), "seen"), **typed})
    fee.refresh_from_db()
    return answer


def test_changing_an_unsent_amount_sends_nothing(desk, fee):
    press(desk, "amount", fee, amount="450,5")
    assert (fee.amount, fee.notice) == (Decimal("450.50"), None)
    assert not OutgoingMail.objects.exists()


def test_changing_a_sent_amount_issues_one_new_notice_as_the_page_says(desk, fee):
    first = fees.notice(fee)
    page = desk.get(reverse("admin:fee-amount", args=[fee.pk]))
    assert first.number in page.text
    assert "naujas mokėjimo terminas" in page.text
    assert "narys@example.org" in page.text
    press(desk, "amount", fee, amount="450")
    assert "amount" in press(desk, "amount", fee, amount="450").context["step"].errors
    assert [notice.to_pay for notice in fee.notices.all()] == [600, 450]
    assert OutgoingMail.objects.count() == 1


def test_waiving_a_part_paid_fee_waives_the_rest(desk, fee):
    fees.payment(fee, "200")
    press(desk, "waive", fee)
    assert (fee.amount, ledger.balance(fee.member)) == (200, 0)
    assert desk.post(reverse("admin:fee-waive", args=[fee.pk])).context["obstacles"]


def test_a_waived_fee_can_get_an_amount_again(desk, fee):
    press(desk, "waive", fee)
    assert fee.state == Fee.Standing.WAIVED
    press(desk, "amount", fee, amount="300")
    assert (fee.amount, fee.state) == (300, Fee.Standing.UNSENT)


def test_debts_are_entered_in_a_row_also_for_former_members(desk):
    former = factories.member(status=Member.Status.FORMER)
    suspended = factories.member(status=Member.Status.SUSPENDED)
    debt = {"member": former.pk, "kind": "debt", "year": "2022", "amount": "150"}
    again = desk.post(ADD, {**debt, "_another": ""}, follow=True)
    answer = desk.post(ADD, {**filled_in(again, "amount"), "member": suspended.pk, "amount": "75"})
    assert answer.url == "/admin/fees/?year=2022"
    assert list(Fee.objects.values_list("member", "kind", "year", "amount")) == [
        (former.pk, "debt", 2022, 150),
        (suspended.pk, "debt", 2022, 75),
    ]


@pytest.mark.parametrize("kind", Fee.Reason.values)
def test_a_double_press_adds_one_fee(desk, kind):
    data = {"member": factories.member().pk, "kind": kind, "year": "2024", "amount": "150"}
    desk.post(ADD, data)
    refusal = desk.post(ADD, data)
    assert reverse("admin:fee-amount", args=[Fee.objects.get().pk]) in refusal.text


def test_a_fee_needs_a_real_member_a_likely_year_and_an_amount(desk):
    mistake = factories.member(status=Member.Status.MISTAKE)
    answer = desk.post(ADD, {"member": mistake.pk, "kind": "debt", "year": "24", "amount": "0"})
    assert set(answer.context["step"].errors) == {"member", "year", "amount"}
