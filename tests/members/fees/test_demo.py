"""Tests of the demo's fees, figures and sample statement."""

import tomllib
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from django.urls import reverse
from django.utils import timezone
from pytest_django.asserts import assertNotContains

from applications.management.commands import seed_demo
from cluster_portal.identity.models import Identity, SecondFactor
from cluster_portal.mail.models import OutgoingMail
from members.fees import demo, ledger
from members.fees.demo_statement import sample_statement
from members.fees.mail.recipients import payers_by_member
from members.fees.statements.findings import MatchReason
from members.fees.statements.matching import match_entries
from members.fees.statements.saving import record_bookings
from members.figures.demo import create_example_figures
from members.figures.disclosure import published_totals
from members.models import BankEntry, Fee, FeeClass, Payment, PaymentNotice, YearlyFigures
from tests.support import factories
from tests.support.fees.camt_files import read
from tests.support.fees.factories import fee_settings, staff_member

pytestmark = pytest.mark.django_db

EXAMPLES = tomllib.loads(Path(seed_demo.__file__).with_suffix(".toml").read_text("utf-8"))["members"]


def create_demo():
    """Create the example members without their pictures and news, with their fees and figures."""
    coordinator = factories.person(is_staff=True, is_demo=True, date_joined=timezone.now())
    members = {
        slug: factories.member(
            slug=slug,
            joined_on=timezone.localdate() - timedelta(days=entry["days_ago"]),
            is_example=True,
            **{name: entry[name] for name in ("name", "legal_name", "employees")},
        )
        for slug, entry in EXAMPLES.items()
    }
    demo.create_example_fees(members, coordinator)
    create_example_figures(list(members.values()))
    return members


@pytest.mark.parametrize("moment", ["2026-12-31T21:59", "2026-12-31T22:01", "2028-02-29T12:00", "2027-07-01T03:00"])
def test_on_any_day_only_the_example_members_have_fees_in_every_state_and_figures(moment, clock):
    clock.set_to(datetime.fromisoformat(moment).replace(tzinfo=UTC))
    year = timezone.localdate().year
    factories.member("Tikras narys", joined_on=timezone.localdate() - timedelta(days=2000), employees=20)
    members = create_demo()

    yearly = {fee.member.slug: fee for fee in Fee.objects.filter(year=year, kind=Fee.Reason.YEARLY)}
    assert {fee.state for fee in yearly.values()} == set(Fee.Standing)
    assert yearly[demo.DUE].state == Fee.Standing.DUE
    assert yearly[demo.IN_DEBT].due_on < timezone.localdate(yearly[demo.IN_DEBT].reminded_at)
    assert 0 < yearly[demo.PART_PAID].paid < yearly[demo.PART_PAID].amount
    assert ledger.balance(members[demo.OVERPAID]) < 0
    assert set(Fee.objects.unpaid().values_list("kind", flat=True)) == set(Fee.Reason)
    assert {fee.state for fee in Fee.objects.filter(year=year - 1)} == {Fee.Standing.PAID, Fee.Standing.WAIVED}
    assert not Payment.objects.filter(recorded_at__gt=timezone.now()).exists()
    assert not PaymentNotice.objects.filter(issued_at__gt=timezone.now()).exists()
    assert not BankEntry.objects.filter(day__gte=read(sample_statement()).first_day).exists()

    assert [len(published_totals(year - back)) for back in (1, 2)] == [4, 4]
    assert YearlyFigures.objects.get(answered_at=None).member == members[demo.DUE]
    assert not Fee.objects.filter(member__is_example=False).exists()
    assert not YearlyFigures.objects.filter(member__is_example=False).exists()
    assert all("(pavyzdys)" in each.name_lt and "(example)" in each.name_en for each in FeeClass.objects.all())
    assert not OutgoingMail.objects.exists()

    statement = read(sample_statement())
    sure, for_two, by_hand, part, suggested, unmatched = sorted(
        match_entries(statement.entries).findings, key=lambda finding: (not finding.member_pks, finding.entry.day)
    )
    assert [sure.is_certain_match, for_two.is_certain_match, part.is_certain_match] == [True] * 3
    assert (sure.preselected.left, for_two.preselected.left, len(for_two.preselected.shares)) == (0, 0, 2)
    assert (by_hand.is_certain_match, by_hand.bookings[0].replaces_equal_amount) == (False, True)
    assert part.preselected.left > 0
    assert (suggested.clues.ground, suggested.member_pks) == (MatchReason.NAME, [yearly[demo.ALSO_DUE].member_id])
    assert (unmatched.bookings, statement.other_currencies) == ([], 1)


def test_notices_reach_the_example_members_that_have_no_representative():
    members = create_demo()
    # The demo's user represents this one, and reads its notices.
    del members[demo.DUE]
    found = payers_by_member([member.pk for member in members.values()])
    for slug, member in members.items():
        assert [recipient.email for recipient in found[member.pk].recipients] == [f"{slug}@example.org"]


def test_the_sample_counts_only_once_even_if_it_is_downloaded_again_next_year(client, settings, clock):
    settings.DEMO = True
    create_demo()
    client.force_login(staff_member())
    address = reverse("admin:fees-sample-statement")
    assert address in client.get(reverse("admin:fees-statement")).text
    entries = read(client.get(address).content).entries
    record_bookings(match_entries(entries).preselected(), by=staff_member())

    clock.move(days=400)
    again = match_entries(read(sample_statement()).entries)
    assert (again.recorded, again.preselected()) == (3, [])


@pytest.mark.parametrize("is_demo", [False, True])
def test_the_sample_is_offered_only_in_a_demo_that_has_the_example_fees(is_demo, client, coordinator, settings):
    settings.DEMO = is_demo
    Identity.objects.update(second_factor=SecondFactor.OFFERED)
    if is_demo:
        fee_settings()
    create_demo()
    client.force_login(coordinator)
    address = reverse("admin:fees-sample-statement")
    assertNotContains(client.get(reverse("admin:fees-statement")), address)
    assert client.get(address).status_code == 404
