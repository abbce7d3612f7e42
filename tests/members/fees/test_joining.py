"""Tests of the fees that are proposed when an organisation becomes a member."""

from datetime import UTC, datetime, timedelta
from decimal import Decimal

import pytest
from django.urls import reverse
from django.utils import timezone

from applications.workflow.admission import admit
from cluster_portal.desk.models import Task
from members.fees.joining import ENTRY_FEE_CHARGED_WITHIN, FirstFees
from members.models import Fee, FeeClass, Member
from tests.support import factories
from tests.support.desk_pages import waits
from tests.support.fees import factories as fees
from tests.support.members.steps import apply_step_by_kind

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def tariff(db):
    return fees.fee_settings("1200", entry_fee=Decimal(77))


def charged(member) -> list[tuple[str, int, Decimal]]:
    return list(Fee.objects.filter(member=member).values_list("kind", "year", "amount"))


def first_fees(day) -> list[tuple[str, int, int]]:
    return [("entry", day.year, 77), ("yearly", day.year, 100 * (13 - day.month))]


def test_admission_proposes_unsent_fees_and_shows_them_only_to_staff_with_fees(
    client, applicant, coordinator, founders
):
    application = factories.approved(applicant, coordinator, founders)
    url = reverse("admin:applications_application_admit", args=[application.pk])
    client.force_login(coordinator)
    assert "77\N{NO-BREAK SPACE}€" in client.get(url).text
    colleague = factories.person(is_staff=True, desk_areas=["applications"])
    client.force_login(colleague)
    assert "€" not in client.get(url).text
    assert not Fee.objects.exists()

    member = admit(application, colleague).member
    assert charged(member) == first_fees(member.joined_on)
    assert Fee.objects.unsent().count() == 2


def test_a_new_member_also_gets_the_next_year_if_the_others_have_it():
    today = timezone.localdate()
    fees.fee(year=today.year + 1)
    member = factories.member(joined_on=today)
    FirstFees(member).charge()
    assert charged(member) == [*first_fees(today), ("yearly", today.year + 1, 1200)]


def test_a_cluster_without_fees_proposes_none(tariff):
    tariff.delete()
    assert FirstFees(factories.member(joined_on=timezone.localdate())).fees == []


@pytest.mark.parametrize(
    ("ago", "is_charged"), [(ENTRY_FEE_CHARGED_WITHIN, True), (ENTRY_FEE_CHARGED_WITHIN + timedelta(days=1), False)]
)
def test_a_member_entered_at_the_desk_is_charged_only_if_it_joined_recently(client, coordinator, ago, is_charged):
    day = timezone.localdate() - ago
    client.force_login(coordinator)
    data = {"name": "Naujokas", "kind": "company", "language": "lt", "decision": "Nr. 3", "decided_on": day}
    client.post(reverse("admin:members_member_add"), data)
    assert charged(Member.objects.get()) == (first_fees(day) if is_charged else [])


@pytest.fixture
def former(client, coordinator):
    member = factories.member(joined_on=timezone.localdate() - timedelta(days=30))
    apply_step_by_kind(member, "end", day=timezone.localdate() - timedelta(days=10))
    client.force_login(coordinator)
    return member


def readmit(client, member, day) -> None:
    url = reverse("admin:members_member_step", args=[member.pk, "readmit"])
    assert client.post(url, {"day": day}).status_code == 302


def test_readmission_proposes_the_yearly_fee_but_no_entry_fee(client, former):
    today = timezone.localdate()
    page = client.get(reverse("admin:members_member_step", args=[former.pk, "readmit"]))
    assert page.text.count("bus priskaičiuota") == 1
    readmit(client, former, today)
    assert charged(former) == first_fees(today)[1:]


def test_readmission_charges_no_yearly_fee_for_an_unknown_class(client, former):
    FeeClass.objects.create(name_lt="Dideli", amount=2400, from_employees=50)
    readmit(client, former, timezone.localdate())
    assert charged(former) == []


@pytest.mark.parametrize(("day", "tasks"), [("2025-01-02", 0), ("2024-12-20", 1)])
def test_the_desk_is_asked_for_the_fee_of_an_entered_member_without_a_class(clock, client, coordinator, day, tasks):
    clock.set_to(datetime(2025, 1, 4, 9, tzinfo=UTC), running=True)
    FeeClass.objects.create(name_lt="Dideli", amount=2400, from_employees=50)
    client.force_login(coordinator)
    data = {"name": "Naujokas", "kind": "company", "language": "lt", "decision": "Nr. 3", "decided_on": day}
    client.post(reverse("admin:members_member_add"), data)
    assert charged(Member.objects.get()) == [("entry", int(day[:4]), 77)]
    assert waits(client)["fees-to-propose"]
    assert Task.objects.filter(text__contains="2024").count() == tasks


def test_readmission_charges_nothing_twice(client, former):
    fees.fee(former, "50", kind=Fee.Reason.ENTRY, year=2020)
    fees.fee(former, "600")
    before = charged(former)
    readmit(client, former, timezone.localdate())
    assert charged(former) == before


def test_undoing_an_ending_proposes_nothing(client, former):
    readmit(client, former, former.steps.get().day)
    assert charged(former) == []
