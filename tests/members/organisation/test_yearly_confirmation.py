"""Tests of the yearly confirmation of a member's details.

It is requested by email and given with one click. The coordinator sees which members have not answered.
"""

from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import pytest
from django.db import connection
from django.db.models import QuerySet
from django.urls import reverse
from django.utils import timezone

from cluster_portal.mail.models import BadAddress, OutgoingMail
from members.models import Member, Representative, YearlyConfirmation
from members.organisation.yearly_confirmation import send_confirmation_requests, signed_confirmation_url
from tests.support import desk_pages, factories
from tests.support.markup import markup

pytestmark = pytest.mark.django_db


@pytest.fixture
def member():
    """Return a member that was created long enough ago to be asked for confirmation."""
    member = factories.member("Alfa", website="https://alfa.example.org")
    Member.objects.update(created_at=timezone.now() - timedelta(days=400))
    return member


@pytest.fixture
def owner(member):
    owner = factories.person("ona@example.org", first_name="Ona")
    Representative.objects.create(member=member, user=owner, role="owner")
    Representative.objects.create(member=member, user=factories.person("petras@example.org"), role="editor")
    return owner


def let_pass(days: int) -> None:
    for asked in YearlyConfirmation.objects.all():
        YearlyConfirmation.objects.update(asked_at=asked.asked_at - timedelta(days=days))


def waits(client, coordinator) -> bool:
    client.force_login(coordinator)
    waiting = desk_pages.waits(client)
    client.logout()
    return "members-unconfirmed" in waiting


def test_an_owner_is_asked_once_and_reminded_twice_and_then_the_coordinator_sees_it(client, owner, coordinator):
    subjects: list[tuple[str, str]] = []
    for days, members in ((0, 1), (0, 0), (13, 0), (1, 1), (14, 1), (14, 0), (100, 0)):
        assert not (waits(client, coordinator) and len(subjects) < 3)
        let_pass(days)
        assert send_confirmation_requests() == members, days
        subjects = list(OutgoingMail.objects.order_by("pk").values_list("to", "subject"))
    reminder = ("ona@example.org", "Primename: patvirtinkite organizacijos „Alfa“ duomenis")
    assert subjects == [("ona@example.org", "Ar organizacijos „Alfa“ duomenys vis dar teisingi?"), reminder, reminder]
    assert waits(client, coordinator)


@pytest.mark.parametrize("ignored_days", [365, 3 * 365])
def test_a_member_that_ignored_the_emails_gets_one_new_request_after_a_year(client, owner, coordinator, ignored_days):
    for days in (0, 14, 14):
        let_pass(days)
        send_confirmation_requests()
    let_pass(364 - 28)
    assert send_confirmation_requests() == 0
    let_pass(ignored_days - 364)
    assert send_confirmation_requests() == 1
    assert send_confirmation_requests() == 0
    kinds = list(OutgoingMail.objects.order_by("pk").values_list("kind", flat=True))
    assert kinds[3:] == ["confirmation_asked"]
    assert not waits(client, coordinator)


def test_an_ignored_request_does_not_start_again_while_nobody_can_get_it(client, member, owner, coordinator):
    YearlyConfirmation.objects.create(member=member, times_asked=3, asked_at=timezone.now() - timedelta(days=400))
    member.representatives.filter(user=owner).delete()
    assert send_confirmation_requests() == 0
    assert waits(client, coordinator)


def test_only_who_was_not_confirmed_for_a_year_and_has_an_owner_is_asked(member):
    assert send_confirmation_requests() == 0  # The member has no owner yet.
    Representative.objects.create(member=member, user=factories.person(), role="owner")
    Member.objects.update(confirmed_on=timezone.localdate() - timedelta(days=300))
    assert send_confirmation_requests() == 0
    Member.objects.update(confirmed_on=None, status="suspended")
    assert send_confirmation_requests() == 0
    Member.objects.update(status="active")
    assert send_confirmation_requests() == 1


def test_one_press_confirms_and_looking_confirms_nothing(client, member, owner, coordinator):
    send_confirmation_requests()
    address = signed_confirmation_url(YearlyConfirmation.objects.get(), owner)
    assert address in OutgoingMail.objects.get().text
    BadAddress.objects.create(address="petras@example.org", answer="550")
    page = client.get(address, follow=True)
    assert "https://alfa.example.org" in markup(page)
    assert "petras@example.org (redaktorius) – <strong>el. laiškai nepasiekia</strong>" in markup(page)
    assert Member.objects.get().confirmed_on is None
    shown = page.redirect_chain[-1][0]
    assert "Patvirtinta, ačiū" in markup(client.post(shown, follow=True))
    given = YearlyConfirmation.objects.get()
    assert (Member.objects.get().confirmed_on, given.confirmed_by) == (timezone.localdate(), owner)
    client.post(shown)
    assert YearlyConfirmation.objects.get().confirmed_at == given.confirmed_at
    let_pass(100)
    assert (send_confirmation_requests(), waits(client, coordinator)) == (0, False)


def test_saving_the_page_answers_as_well_and_its_button_goes(client, member, owner):
    send_confirmation_requests()
    client.force_login(owner)
    page = reverse("edit-organisation", args=[member.slug])
    assert "Viskas teisinga" in client.get(page).content.decode()
    assert "Viskas teisinga" not in client.post(page, {"summary_lt": "Nauja"}, follow=True).content.decode()
    assert YearlyConfirmation.objects.get().confirmed_by == owner


@pytest.mark.parametrize("change", [QuerySet.delete, lambda roles: roles.update(role="voter")])
def test_a_former_owners_link_confirms_nothing(client, member, owner, change):
    send_confirmation_requests()
    address = client.get(signed_confirmation_url(YearlyConfirmation.objects.get(), owner)).url
    change(Representative.objects.filter(user=owner))
    for answer in (client.get(address), client.post(address)):
        assert (answer.status_code, "Nebesate pagrindinis" in answer.content.decode()) == (410, True)
    assert Member.objects.get().confirmed_on is None


def test_a_forwarded_link_shows_and_confirms_nothing_while_somebody_else_is_logged_in(client, member, owner):
    send_confirmation_requests()
    client.force_login(factories.person("jonas@example.org"))
    page = client.get(signed_confirmation_url(YearlyConfirmation.objects.get(), owner), follow=True)
    shown = page.wsgi_request.path
    for answer in (page, client.post(shown)):
        assert (answer.status_code, "Jūs prisijungę kaip jonas@example.org" in answer.content.decode()) == (403, True)
        assert [name for name in ("Alfa", "Ona", "petras") if name in answer.content.decode()] == []
    assert Member.objects.get().confirmed_on is None
    page = client.post(reverse("account_logout"), {"next": page.context["page"]}, follow=True)
    assert (page.wsgi_request.path, "petras@example.org" in page.content.decode()) == (shown, True)


def test_a_link_that_is_none_says_so(client):
    page = client.get(reverse("confirm-organisation", args=["ne:nuoroda"]), follow=True)
    assert (page.status_code, "Nuoroda negalioja" in page.content.decode()) == (404, True)


@pytest.mark.django_db(transaction=True)
def test_two_workers_at_once_ask_once(member, owner):
    def work() -> int:
        try:
            return send_confirmation_requests()
        finally:
            connection.close()

    with ThreadPoolExecutor(4) as workers:
        asked = [future.result() for future in [workers.submit(work) for _number in range(4)]]
    assert (sum(asked), OutgoingMail.objects.count()) == (1, 1)
