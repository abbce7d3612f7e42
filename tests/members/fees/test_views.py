"""Tests of a member's own page of fees, and of its billing details."""

from datetime import date
from decimal import Decimal

import pytest
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils import timezone

from members.fees import ledger
from members.fees.account import load_member_account
from members.fees.classes import PublicFees
from members.models import Billing, BillingEvent, Fee, FeeClass, FeeSettings, Member, Payment, Representative
from members.people.access import clean_up_replaced_contact, cleaning_up_lost_roles
from members.people.moving import move_data_to_new_address
from tests.support import factories
from tests.support.fees import factories as fees
from tests.support.forms import filled_in
from tests.support.markup import markup

pytestmark = pytest.mark.django_db


def log_in(client, member, role="owner", **fields):
    person = factories.person(**fields)
    Representative.objects.create(member=member, user=person, role=role)
    client.force_login(person)
    return person


def page_of(member):
    return reverse("organisation-fees", args=[member.slug])


def reverse_payment(payment, cause, amount=None):
    by = fees.staff_member()
    ledger.record_payments([ledger.build_reversal(payment, cause, day=timezone.localdate(), by=by, amount=amount)])


def test_a_suspended_members_main_representative_sees_the_balance_without_proposals(client, member):
    fees.fee_settings()
    fee = fees.fee(member, year=2030)
    notice = fees.notice(fee)
    fees.payment(fee, "150.50")
    fees.fee(member, "777", year=2031)
    Member.objects.update(status="suspended")
    log_in(client, member)

    page = markup(client.get(page_of(member)))

    assert "Liko sumokėti: 449,50\xa0€" in page
    assert "LT12 1000 0111 0100 1000" in page
    assert "777\xa0€" not in page
    pdf_url = reverse("organisation-notice", args=[member.slug, notice.pk])
    assert pdf_url in page
    assert client.get(pdf_url).content.startswith(b"%PDF")
    foreign = fees.notice(fees.fee())
    assert client.get(reverse("organisation-notice", args=[member.slug, foreign.pk])).status_code == 404


def test_an_unpaid_notice_with_an_old_account_is_not_offered(client, member):
    fees.fee_settings()
    paid, unpaid = fees.notice(fees.fee(member, year=2030)), fees.notice(fees.fee(member, year=2031))
    fees.payment(paid.fee)
    FeeSettings.objects.update(iban="LT601010012345678901")
    log_in(client, member)
    page = client.get(page_of(member)).text
    assert reverse("organisation-notice", args=[member.slug, paid.pk]) in page
    assert reverse("organisation-notice", args=[member.slug, unpaid.pk]) not in page


def test_the_payment_card_names_the_earliest_last_day(client, member):
    fees.fee_settings()
    for year, last_day in ((2030, date(2031, 5, 1)), (2031, date(2031, 3, 2))):
        fees.notice(fees.fee(member, year=year))
        Fee.objects.filter(year=year).update(due_on=last_day)
    log_in(client, member)
    card = markup(client.get(page_of(member))).partition('id="balance"')[2].partition("</section>")[0]
    assert "2031\xa0m. kovo\xa02\xa0d." in card.partition("Sumokėti iki")[2]


def test_only_main_representatives_are_told_of_fees_and_only_if_there_are_any(client, member):
    def organisations_page():
        return markup(client.get(reverse("edit-organisation", args=[member.slug])))

    log_in(client, member)
    assert page_of(member) not in organisations_page()
    assert client.get(page_of(member)).status_code == 404
    fees.fee_settings()
    fee = fees.fee(member)
    assert page_of(member) in organisations_page()
    assert "600\xa0€" not in organisations_page()
    fees.notice(fee)
    assert "600\xa0€" in organisations_page()

    log_in(client, member, "editor")
    assert page_of(member) not in organisations_page()
    assert client.post(page_of(member), {"email": "editor@example.org"}).status_code == 403


def test_an_overpayment_shows_until_it_has_paid_a_whole_proposal(member):
    paid = fees.fee(member, year=2030)
    fees.payment(paid, "700")
    proposal = fees.fee(member, year=2031)
    account = load_member_account(member)
    assert (account.fees, account.to_pay, account.overpaid) == ([paid], 0, 100)

    fees.payment(paid, "520")
    account = load_member_account(member)
    assert (account.fees, account.to_pay, account.overpaid) == ([proposal, paid], 0, 20)


def test_a_fee_says_how_much_of_it_an_overpayment_covered(client, member):
    fees.fee_settings()
    fees.payment(fees.fee(member, year=2030), "650")
    fee = fees.fee(member, year=2031)
    fees.payment(fee, "100")
    log_in(client, member)
    page = markup(client.get(page_of(member)))
    assert page.count("Padengta iš permokos") == 1
    assert "Padengta iš permokos: 50\xa0€" in page


def test_the_member_sees_returned_money_but_not_the_desks_corrections(member):
    fee = fees.fee(member)
    reverse_payment(fees.payment(fee, "6000"), Payment.Cause.MISTAKE)
    assert load_member_account(member).fees == []
    reverse_payment(fees.payment(fee, "650"), Payment.Cause.REPLACED)
    reverse_payment(fees.payment(fee, "650"), Payment.Cause.RETURNED, Decimal(50))
    account = load_member_account(member)
    assert [movement.amount for movement in account.movements] == [-50, 650]
    assert (account.to_pay, account.overpaid) == (0, 0)


def test_a_main_representative_sets_the_billing_email_but_not_the_class(client, member):
    fees.fee_settings()
    log_in(client, member)
    data = filled_in(client.get(page_of(member)), "email")
    assert "books@" in markup(client.post(page_of(member), {**data, "email": "books@"}))
    client.post(page_of(member), {**data, "email": "books@example.org", "fee_class": FeeClass.objects.get().pk})
    assert list(Billing.objects.values_list("email", "fee_class")) == [("books@example.org", None)]


def test_the_desk_sets_both_and_overwrites_nobodys_change_unseen(client, coordinator, member):
    fees.fee_settings()
    school = FeeClass.objects.create(name_lt="Mokykla", amount=0)
    client.force_login(coordinator)
    url = reverse("admin:fees-billing", args=[member.pk])
    data = {**filled_in(client.get(url), "seen"), "email": "books@example.org", "fee_class": school.pk}
    Billing.objects.create(member=member, email="own@example.org")

    refused = client.post(url, data)
    assert refused.context["step"].has_error("__all__", "stale")
    assert client.post(url, filled_in(refused, "seen")).status_code == 302
    assert list(Billing.objects.values_list("email", "fee_class")) == [("books@example.org", school.pk)]
    for name, arguments in (("admin:log", []), ("admin:members_member_overview", [member.pk])):
        page = markup(client.get(reverse(name, args=arguments)))
        assert "Pakeistas adresas mokėjimo pranešimams" in page
        assert "Parinkta mokesčio grupė: Mokykla" in page
    assert BillingEvent.objects.last().pgh_context.metadata["user"] == coordinator.pk
    assert "books@" not in repr(list(BillingEvent.objects.values()))


def test_saving_a_class_again_keeps_the_billing_email_that_the_member_has_just_entered(client, coordinator, member):
    fees.fee_settings()
    school = FeeClass.objects.create(name_lt="Mokykla", amount=0)
    client.force_login(coordinator)
    url = reverse("admin:fees-billing", args=[member.pk])
    data = {**filled_in(client.get(url), "seen"), "fee_class": school.pk}
    Billing.objects.create(member=member, email="own@example.org")
    client.post(url, filled_in(client.post(url, data), "seen"))
    assert list(Billing.objects.values_list("email", "fee_class")) == [("own@example.org", school.pk)]


@pytest.mark.parametrize("step", ["remind", "notices"])
def test_the_desk_adds_a_first_billing_email_and_returns_to_the_step_that_lacked_it(client, coordinator, member, step):
    fees.fee_settings()
    client.force_login(coordinator)
    url = reverse("admin:fees-billing", args=[member.pk], query={step: 2026})

    saved = client.post(url, {**filled_in(client.get(url), "seen"), "email": "books@example.org"})

    assert saved.url == reverse(f"admin:fees-{step}", args=[2026])
    assert Billing.objects.get().email == "books@example.org"


def test_the_billing_email_follows_its_person_and_goes_when_they_are_removed(client, member):
    person = log_in(client, member, "editor", email="new@example.org")
    Billing.objects.create(member=member, email="Old@example.org")
    clean_up_replaced_contact(member, "old@example.org", "Ona")
    move_data_to_new_address(person, "old@example.org", person.email, is_shared=False)
    assert Billing.objects.get().email == "new@example.org"

    with cleaning_up_lost_roles(member.representatives.all()):
        member.representatives.all().delete()
    assert Billing.objects.get().email == ""


@pytest.mark.parametrize(("amount", "is_example"), [(150, True), (90, False)])
def test_a_demo_calls_only_its_own_entry_fee_an_example(amount, is_example):
    row = render_to_string("includes/entry_fee.html", {"fees": PublicFees([], Decimal(amount)), "demo": True})
    assert ("pavyzdys" in row) == is_example
