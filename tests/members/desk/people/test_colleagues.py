"""Tests of giving a colleague temporary or permanent access to the desk, and of ending that access."""

from datetime import timedelta
from typing import Any

import pytest
from django.urls import reverse
from django.utils.formats import date_format
from django.utils.timezone import localdate

from cluster_portal.desk.permissions import DeskArea, staff_with_access
from cluster_portal.mail.models import OutgoingMail
from members.models import LogIn, User
from members.tasks import end_expired_staff_access
from tests.support import factories, longest_values
from tests.support.clients import browser_of
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
PAGE = "/admin/colleagues/"
EVERYTHING = DeskArea.values


def invite(by: User, email: str = "ona@example.org", areas: Any = EVERYTHING, last_day: Any = "") -> Any:
    return browser_of(by).post(PAGE, {"email": email, "areas": areas, "last_day": last_day})


def emails() -> set[tuple[str, str]]:
    return {(mail.to, mail.subject) for mail in OutgoingMail.objects.all()}


def test_a_colleague_works_at_the_desk_until_the_last_day(coordinator):
    today = localdate()
    day = date_format(today).replace("\xa0", " ")
    assert invite(coordinator, last_day=today, areas=["members", "news"]).url == PAGE
    ona = User.objects.get(email="ona@example.org")
    assert (ona.has_usable_password(), ona.emailaddress_set.get().verified) == (False, False)
    assert emails() == {
        ("ona@example.org", f"{coordinator} kviečia Jus dirbti koordinatoriaus darbastalyje iki {day}"),
        ("coordinator@example.org", "ona@example.org nuo šiol dirba koordinatoriaus darbastalyje"),
    }
    assert f"Nariai, Naujienos, iki {today}" in markup(browser_of(coordinator).get(PAGE))
    desk = browser_of(ona)
    members = reverse("admin:members_member_changelist")
    assert desk.get(members).status_code == 200
    assert end_expired_staff_access() == 0
    User.objects.filter(pk=ona.pk).update(desk_until=today - timedelta(days=1))
    assert (desk.get(members).status_code, ona in staff_with_access()) == (403, False)
    assert end_expired_staff_access() == 1
    LogIn.objects.create(user=ona, client="127.0.0.1", means="password")
    log = markup(browser_of(coordinator).get("/admin/log/"))
    assert f'<option value="{ona.pk}">ona@example.org</option>' in log
    assert "Prisijungta (slaptažodis)" in log


def test_a_last_day_ends_nobodys_lasting_right(coordinator):
    jonas = factories.person(is_staff=True, desk_areas=["news"])
    refused = invite(coordinator, jonas.email, last_day=localdate())
    assert "jau dirba neterminuotai" in refused.content.decode()
    assert User.objects.get(pk=jonas.pk).desk_areas == ["news"]


def test_who_has_an_account_keeps_it_and_is_told(coordinator, applicant):
    invite(coordinator, applicant.email.upper())
    applicant.refresh_from_db()
    assert (applicant.is_staff, applicant.desk_areas) == (True, EVERYTHING)
    assert emails() == {
        (applicant.email, f"{coordinator} kviečia Jus dirbti koordinatoriaus darbastalyje"),
        (coordinator.email, f"{applicant} nuo šiol dirba koordinatoriaus darbastalyje"),
    }


def test_only_who_leads_for_good_lets_others_in_and_ends_it_at_once(coordinator, applicant):
    deputy = factories.person(is_staff=True, desk_until=localdate())
    assert invite(deputy).status_code == 403
    assert browser_of(deputy).post(PAGE, {"end": coordinator.pk}).status_code == 403
    desk = browser_of(deputy)
    assert desk.get("/admin/").status_code == 200
    assert browser_of(coordinator).post(PAGE, {"end": deputy.pk}).url == PAGE
    assert desk.get("/admin/").status_code == 403


def test_a_right_that_is_not_the_leads_to_give_is_refused_in_words(coordinator):
    boss = factories.person(is_staff=True, is_superuser=True)
    closed = factories.person(is_active=False)
    for person, words in ((boss, "Niekas nekeičia"), (coordinator, "Niekas nekeičia"), (closed, "paskyra uždaryta")):
        assert words in invite(coordinator, person.email, ["news"]).content.decode()
    assert "nuo šios dienos" in invite(coordinator, last_day=localdate() - timedelta(days=1)).content.decode()
    assert browser_of(coordinator).post(PAGE, {"end": boss.pk}).status_code == 404
    assert User.objects.filter(desk_areas=["news"]).count() == 0


def test_an_address_that_is_too_long_for_an_account_is_refused(coordinator):
    assert list(invite(coordinator, longest_values.email("ona", 255)).context["form"].errors) == ["email"]
