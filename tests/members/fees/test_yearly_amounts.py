"""Tests of the proposed yearly fees, and of the step that saves them."""

from datetime import date
from decimal import Decimal

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone, translation

from cluster_portal.mail.models import OutgoingMail
from members.fees.special_amounts import find_special_amounts
from members.fees.yearly_amounts import (
    members_without_yearly_fee,
    months_to_charge,
    prorate_amount,
    suggest_yearly_fees,
)
from members.models import Billing, Departure, Fee, FeeClass, FeeClassEvent, Member, YearlyFigures
from tests.support import factories
from tests.support.fees import factories as fees
from tests.support.forms import filled_in

pytestmark = pytest.mark.django_db
YEAR = 2024
URL = reverse("admin:fees-propose", args=[YEAR])


def saved() -> dict[str, Decimal]:
    return dict(Fee.objects.filter(year=YEAR).values_list("member__name", "amount"))


@pytest.mark.parametrize(
    ("joined_on", "yearly", "amount"),
    [
        (None, "100", "100"),
        (date(2023, 12, 31), "100", "100"),
        (date(2024, 1, 31), "100", "100"),
        (date(2024, 2, 1), "100", "91.67"),
        (date(2024, 2, 29), "100", "91.67"),
        (date(2024, 7, 1), "100.01", "50.01"),
        (date(2024, 12, 31), "100", "8.33"),
        (date(2025, 1, 1), "100", "0"),
    ],
)
def test_the_month_of_joining_counts_in_full(joined_on, yearly, amount):
    assert prorate_amount(Decimal(yearly), months_to_charge(joined_on, YEAR)) == Decimal(amount)


def test_only_active_members_of_the_year_without_a_yearly_fee_are_proposed(applicant, coordinator):
    def leaving(name, day):
        confirmed = {"confirmed_reason": "Išeina", "confirmed_by": coordinator, "confirmed_at": timezone.now()}
        Departure.objects.create(
            member=factories.member(name), asked_by=applicant, day=day, confirmed_day=day, **confirmed
        )

    fees.fee_settings()
    factories.member("Joined on the last day", joined_on=date(YEAR, 12, 31))
    factories.member("Joined later", joined_on=date(YEAR + 1, 1, 1))
    factories.member("Suspended", status=Member.Status.SUSPENDED)
    factories.member("Former", status=Member.Status.FORMER)
    fees.fee(factories.member("Charged"), year=YEAR)
    fees.fee(factories.member("Waived"), "0", year=YEAR)
    fees.fee(factories.member("Entry fee only"), year=YEAR, kind=Fee.Reason.ENTRY)
    leaving("Leaves before", date(YEAR, 1, 1))
    leaving("Leaves during", date(YEAR, 1, 2))
    proposals = suggest_yearly_fees(list(members_without_yearly_fee(YEAR)), YEAR)
    assert {proposal.member.name: len(proposal.amount_warnings) for proposal in proposals} == {
        "Entry fee only": 0,
        "Joined on the last day": 0,
        "Leaves during": 1,
    }


@translation.override("en")
def test_the_class_is_the_chosen_one_or_goes_by_the_latest_known_size():
    FeeClass.objects.create(name_lt="Large", amount=1200, from_employees=50)
    FeeClass.objects.create(name_lt="Small", amount=300, from_employees=0)
    school = FeeClass.objects.create(name_lt="Schools", amount=0)
    chosen = factories.member(employees=80)
    Billing.objects.create(member=chosen, fee_class=school)
    grown = factories.member(employees=5)
    for year, employees in ((2023, None), (2022, 50), (2021, 10)):
        YearlyFigures.objects.create(member=grown, year=year, employees=employees)
    fees.fee(grown, "300", year=YEAR - 1)
    small = factories.member(employees=49, joined_on=date(YEAR, 10, 5))
    proposals = suggest_yearly_fees([chosen, grown, small, factories.member()], YEAR)
    assert [(proposal.amount, proposal.amount_warnings) for proposal in proposals] == [
        (0, []),
        (1200, []),
        (75, []),
        (None, ["Number of employees unknown"]),
    ]
    assert proposals[1].reasons == ["Large", "50 employees", "previous year: €300"]
    assert proposals[2].reasons[-1].endswith("3/12 of the yearly fee")


def test_one_press_saves_proposed_changed_and_waived_amounts_and_sends_nothing(desk):
    _usual, changed, waived, later = (factories.member(name, contact_email="a@example.org") for name in "ABCD")
    typed = {f"amount_{changed.pk}": "1 200,50", f"amount_{waived.pk}": "0", f"amount_{later.pk}": ""}
    answer = desk.post(URL, {**filled_in(desk.get(URL), "seen"), **typed})
    assert answer.url == f"/admin/fees/?year={YEAR}"
    assert saved() == {"A": 600, "B": Decimal("1200.50"), "C": 0}
    assert list(members_without_yearly_fee(YEAR)) == [later]
    assert not OutgoingMail.objects.exists()


def test_last_years_amount_is_special_unless_the_class_cost_that_then(clock):
    fees.fee_settings("660")
    clock.move(days=-365)
    charged_at = timezone.now()
    FeeClassEvent.objects.create(pgh_obj=FeeClass.objects.get(), pgh_label="insert", id=0, amount=600)
    clock.move(days=365)

    def charged(amount, joined_on=None):
        return fees.fee(factories.member(joined_on=joined_on), amount, year=YEAR - 1, created_at=charged_at).member

    exempt, lowered = charged("0"), charged("300")
    charged("600")
    charged("660")
    charged("150", joined_on=date(YEAR - 1, 10, 5))
    charged("250", joined_on=date(YEAR, 2, 1))
    fees.fee(charged("600"), "0", year=YEAR - 1)
    factories.member()
    suggestions = suggest_yearly_fees(list(Member.objects.all()), YEAR)
    assert find_special_amounts(suggestions, YEAR) == {exempt.pk: 0, lowered.pk: 300}


def add_classes_by_size():
    FeeClass.objects.update(from_employees=10)
    FeeClass.objects.create(name_lt="Maži", amount=300, from_employees=0)
    return FeeClass.objects.create(name_lt="Dideli", amount=1200, from_employees=50)


def old_member(name, employees=None, last_year=None):
    member = factories.member(name, joined_on=None, employees=employees)
    if last_year:
        fees.fee(member, last_year, year=YEAR - 1)
    return member


def test_only_an_amount_that_a_rule_gives_is_saved_without_a_choice(desk):
    add_classes_by_size()
    FeeClass.objects.create(name_lt="Mokyklos", amount=0)
    old_member("As before", 20, "600")
    old_member("Grown", 60, "600")
    old_member("Lowered", 20, "250.50")
    old_member("Unknown size", last_year="1200")
    old_member("Waived", 20, "0")
    page = desk.get(URL)
    names = [proposal.member.name for proposal, _amount, _choice in page.context["step"].rows]
    assert names == ["Lowered", "Unknown size", "Waived", "Grown", "As before"]
    desk.post(URL, filled_in(page, "seen"))
    assert saved() == {"As before": 600, "Grown": 1200}


def test_one_page_decides_all_amounts_and_stores_only_a_class_that_is_chosen_by_hand(desk):
    large = add_classes_by_size()
    schools = FeeClass.objects.create(name_lt="Mokyklos", amount=60)
    firm, school, typed = old_member("Firm"), old_member("School"), old_member("Typed")
    waived = old_member("Waived", 20, "0")
    newcomer = factories.member("Newcomer", joined_on=date(YEAR, 10, 5))
    old_member("Later")
    choices = {firm: large.pk, newcomer: large.pk, typed: large.pk, school: schools.pk, waived: "last"}
    data = {f"choice_{member.pk}": choice for member, choice in choices.items()}
    desk.post(URL, {**filled_in(desk.get(URL), "seen"), **data, f"amount_{typed.pk}": "450"})
    assert saved() == {"Firm": 1200, "Newcomer": 300, "Typed": 450, "School": 60, "Waived": 0}
    assert list(Billing.objects.values_list("member", "fee_class")) == [(school.pk, schools.pk)]


def test_a_chosen_class_is_not_charged_at_a_price_that_the_page_did_not_show(desk):
    large = add_classes_by_size()
    member = old_member("Firm")
    data = {**filled_in(desk.get(URL), "seen"), f"choice_{member.pk}": large.pk}
    FeeClass.objects.filter(pk=large.pk).update(amount=1500)
    refusal = desk.post(URL, data)
    assert saved() == {}
    desk.post(URL, filled_in(refusal, "seen"))
    assert saved() == {"Firm": 1500}


def test_saving_again_charges_no_proposed_amount_that_has_become_outdated(desk):
    large = add_classes_by_size()
    old_member("Dearer", 60)
    grown, unknown, typed = old_member("Grown", 5), old_member("Unknown", 5), old_member("Typed", 60)
    data = {**filled_in(desk.get(URL), "seen"), f"amount_{typed.pk}": "450"}
    FeeClass.objects.filter(pk=large.pk).update(amount=1500)
    Member.objects.filter(pk=grown.pk).update(employees=20)
    Member.objects.filter(pk=unknown.pk).update(employees=None)
    desk.post(URL, filled_in(desk.post(URL, data), "seen"))
    assert saved() == {"Dearer": 1500, "Grown": 600, "Typed": 450}


def test_a_wrong_amount_saves_nothing_and_keeps_what_was_typed(desk):
    right, wrong = factories.member(), factories.member()
    typed = {f"amount_{right.pk}": "450", f"amount_{wrong.pk}": "-5"}
    answer = desk.post(URL, typed)
    assert set(answer.context["step"].errors) == {"__all__", f"amount_{wrong.pk}"}
    assert typed.items() <= filled_in(answer, "seen").items()
    assert saved() == {}


def test_the_page_is_refused_once_if_a_listed_member_has_got_a_fee_meanwhile(desk):
    first = factories.member("A")
    factories.member("B")
    data = filled_in(desk.get(URL), "seen")
    fees.fee(first, "100", year=YEAR)
    refusal = desk.post(URL, data)
    assert saved() == {"A": 100}
    desk.post(URL, filled_in(refusal, "seen"))
    assert saved() == {"A": 100, "B": 600}


@pytest.mark.slow
def test_three_hundred_members_need_no_query_each(desk):
    Member.objects.bulk_create(Member(name=f"N{n}", slug=f"n{n}", number=n) for n in range(1, 301))
    with CaptureQueriesContext(connection) as queries:
        desk.post(URL, filled_in(desk.get(URL), "seen"))
    assert len(saved()) == 300
    assert len(queries) < 80


def test_the_page_names_those_who_get_a_whole_years_fee_for_lack_of_a_day_of_joining(desk):
    factories.member("A", joined_on=None)
    factories.member("B", joined_on=date(YEAR - 1, 5, 1))
    assert desk.get(URL).context["preview"].lines[-1].endswith("įstojimo diena nežinoma: A.")
