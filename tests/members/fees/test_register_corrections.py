"""Tests of fees when a record was entered by mistake or two are merged, and of changes that race each other."""

from datetime import date

import pytest
from django.urls import reverse
from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.roles import check_unsent_emails
from members.desk.merging import merge_members
from members.fees import ledger, notices
from members.models import Billing, Fee, FeeClass, Member, Payment
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.fees import factories as fees
from tests.support.forms import filled_in
from tests.support.members.steps import apply_step_by_kind
from tests.support.processes import after

pytestmark = pytest.mark.django_db
REASON = {"reason": "Klaida"}


@pytest.fixture
def colleague(desk):
    return browser_of(factories.person(is_staff=True, desk_areas=["members"]))


def mistake_url(fee) -> str:
    return reverse("admin:members_member_mistake", args=[fee.member_id])


def merge_url(kept, other) -> str:
    return f"{reverse('admin:members_member_merge', args=[kept.pk])}?other={other.pk}"


def status_of(fee) -> str:
    return Member.with_mistakes.get(pk=fee.member_id).status


def test_a_mistake_has_its_fees_waived_and_its_queued_notices_recalled(desk, fee, coordinator):
    notices.send_notices([fee], coordinator)
    Billing.objects.create(member=fee.member, email="buhalterija@example.org")
    assert "600\N{NO-BREAK SPACE}€" in desk.get(mistake_url(fee)).text
    desk.post(mistake_url(fee), REASON)
    fee.refresh_from_db()
    assert (status_of(fee), fee.amount) == ("mistake", 0)
    check_unsent_emails()
    assert [mail.recalled for mail in OutgoingMail.objects.all()] == [True]
    assert not Billing.objects.exists()


@pytest.mark.parametrize("is_paid", [True, False])
def test_staff_who_see_no_fees_waive_none_and_learn_of_no_payment(desk, colleague, fee, is_paid):
    kept = fees.fee().member
    if is_paid:
        fees.payment(fee)
    merging = merge_url(kept, fee.member)
    for url, typed in ((mistake_url(fee), REASON), (merging, filled_in(desk.get(merging), "seen"))):
        page = colleague.post(url, typed)
        [obstacle] = page.context["obstacles"]
        assert "tik darbuotojai, dirbantys ir srityje „Nario mokesčiai“" in obstacle
        assert "€" not in page.text
    assert (status_of(fee), [fee.amount for fee in Fee.objects.all()]) == ("active", [600, 600])


def test_staff_who_see_no_fees_remove_a_record_that_has_none(colleague):
    member = factories.member()
    colleague.post(reverse("admin:members_member_mistake", args=[member.pk]), REASON)
    assert not Member.objects.filter(pk=member.pk).exists()


@pytest.mark.parametrize(("cause", "status"), [(None, "active"), ("returned", "active"), ("mistake", "mistake")])
def test_a_member_whose_money_really_came_is_no_mistake(desk, fee, coordinator, cause, status):
    payment = fees.payment(fee)
    if cause:
        ledger.record_payments([ledger.build_reversal(payment, cause, day=payment.day, by=coordinator)])
    desk.post(mistake_url(fee), REASON)
    assert status_of(fee) == status


def test_a_merge_keeps_every_payment_and_notice_of_two_fees_for_one_year(fee, coordinator):
    kept = fee.member
    second = fees.fee(amount="500")
    numbers = {fees.notice(fee).pk, fees.notice(second).pk}
    fees.payment(fee, "100")
    fees.payment(second, "200")
    fees.fee(second.member, "40", year=2099)
    merge_members(kept, second.member, {}, coordinator)
    assert list(kept.fees.values_list("amount", "paid")) == [(600, 300), (0, 0), (40, 0)]
    assert set(kept.fees.exclude(notices=None).values_list("notices", flat=True)) == numbers
    assert ledger.balance(kept) == 340
    assert not OutgoingMail.objects.exists()


@pytest.mark.parametrize("kind", ["yearly", "entry"])
def test_of_two_fees_the_one_that_was_sent_stays(desk, coordinator, kind):
    kept = fees.fee(kind=kind).member
    sent = fees.fee(amount="500", kind=kind)
    fees.notice(sent)
    merge_members(kept, sent.member, {}, coordinator)
    assert list(kept.fees.unpaid()) == [sent]


def test_the_fee_of_an_earlier_membership_in_the_same_year_stays_owed(desk, coordinator):
    former = factories.member(joined_on=date(2020, 1, 1))
    apply_step_by_kind(former, "end", day=date(2024, 4, 1))
    former.refresh_from_db()
    kept = factories.member(joined_on=date(2024, 9, 1))
    fees.fee(former, "150", year=2024)
    fees.fee(kept, "200", year=2024)
    merge_members(kept, former, {}, coordinator)
    assert list(kept.fees.values_list("kind", "amount")) == [("debt", 150), ("yearly", 200)]


def test_a_queued_notice_for_the_waived_fee_is_not_sent(fee, coordinator):
    second = fees.fee(factories.member(contact_email="kitas@example.org"))
    notices.send_notices([fee, second], coordinator)
    merge_members(fee.member, second.member, {}, coordinator)
    check_unsent_emails()
    assert OutgoingMail.objects.get(recalled=False).topic == f"fee:{fee.pk}"


def test_a_merge_fills_the_gaps_in_the_billing_details(desk, coordinator):
    kept, other = factories.member(), factories.member()
    Billing.objects.create(member=kept, email="lieka@example.org")
    Billing.objects.create(member=other, email="kitas@example.org", fee_class=FeeClass.objects.get())
    merge_members(kept, other, {}, coordinator)
    billing = Billing.objects.get()
    assert (billing.member, billing.email, billing.fee_class) == (kept, "lieka@example.org", FeeClass.objects.get())


def test_only_staff_with_fees_read_about_them_before_a_merge(desk, colleague, fee):
    assert "500\N{NO-BREAK SPACE}€" in desk.get(merge_url(fee.member, fees.fee(amount="500").member)).text
    preview = colleague.get(merge_url(fee.member, factories.member())).context["preview"]
    assert "mokes" not in " ".join(map(str, preview.lines)).lower()


@pytest.mark.django_db(transaction=True)
def test_a_payment_that_comes_first_stops_the_removal_as_a_mistake(desk, fee):
    after(lambda: fees.payment(fee), lambda: desk.post(mistake_url(fee), REASON))
    assert status_of(fee) == "active"


@pytest.mark.django_db(transaction=True)
def test_a_payment_that_comes_second_is_not_recorded_for_a_mistake(desk, fee):
    colleague = browser_of(factories.person(is_staff=True))
    payment = {"amount": "600", "day": timezone.localdate()}
    pay_url = reverse("admin:fee-pay", args=[fee.pk])
    answer = after(lambda: colleague.post(mistake_url(fee), REASON), lambda: desk.post(pay_url, payment))
    assert answer.status_code == 404
    assert not Payment.objects.exists()


@pytest.mark.django_db(transaction=True)
def test_a_payment_that_races_a_merge_covers_the_fee_that_stays(desk, fee):
    second = fees.fee()
    url = merge_url(fee.member, second.member)
    choices = filled_in(desk.get(url), "seen")
    after(lambda: desk.post(url, choices), lambda: fees.payment(second))
    assert list(fee.member.fees.values_list("amount", "paid")) == [(600, 600), (0, 0)]


@pytest.mark.django_db(transaction=True)
def test_two_proposals_at_once_give_each_member_one_fee(desk):
    factories.member()
    rival = browser_of(factories.person(is_staff=True))
    url = reverse("admin:fees-propose", args=[2024])
    data = filled_in(desk.get(url), "seen")
    answer = after(lambda: desk.post(url, data), lambda: rival.post(url, data))
    assert answer.context["obstacles"]
    assert Fee.objects.count() == 1
