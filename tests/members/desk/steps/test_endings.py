"""Tests of recording whether a member left or was excluded, and of who is told."""

from datetime import date, timedelta

import pytest
from django.urls import reverse
from django.utils.timezone import localdate

from cluster_portal.mail.models import OutgoingMail
from members.desk import reports
from members.desk.steps import end_due_memberships
from members.models import Departure, MembershipStep, Representative
from tests.support import factories
from tests.support.markup import markup

pytestmark = pytest.mark.django_db


@pytest.fixture
def alfa():
    return factories.member("Alfa", joined_on=date(2021, 3, 1), contact_email="ona@example.org")


@pytest.fixture
def take(client, coordinator, alfa):
    client.force_login(coordinator)

    def post(kind="end", **typed):
        url = reverse("admin:members_member_step", args=[alfa.pk, kind])
        return client.post(url, {"day": "2024-05-14", "reason": "Nutarta.", "tells": "on", **typed}, follow=True)

    return post


def reported(reader) -> list[str]:
    chapter = reports.chapter(2024, reader)
    assert chapter
    return [part.title for part in chapter.parts if getattr(part, "text", "") == "Alfa"]


@pytest.mark.parametrize(
    ("typed", "label", "subject"),
    [
        ({"ending": "left"}, "Išstojo iš klasterio", "Narystė pasibaigė: „Alfa“"),
        ({"ending": "excluded"}, "Pašalintas iš klasterio", "Organizacija „Alfa“ pašalinta iš klasterio"),
        ({}, "Narystė pasibaigė", "Narystė pasibaigė: „Alfa“"),
    ],
)
def test_the_overview_and_the_email_say_how_it_ended_but_not_the_report(take, coordinator, typed, label, subject):
    header, timeline = markup(take(**typed)).split('id="timeline"')
    assert f"{label} (2024" in header
    assert f"{label} (2024-05-14): Nutarta" in timeline
    assert reported(coordinator) == ["Pasibaigusios narystės (1)"]
    assert list(OutgoingMail.objects.values_list("to", "subject")) == [("ona@example.org", subject)]


def test_the_form_says_that_the_member_reads_the_reason(client, take, alfa):
    page = client.get(f"/admin/members/member/{alfa.pk}/step/end/")
    assert "Priežastis cituojama laiške nariui." in markup(page)


def test_a_member_with_representatives_is_said_to_lose_its_access_too(client, take, alfa, applicant):
    alfa.representatives.create(user=applicant, role="owner")
    page = client.get(f"/admin/members/member/{alfa.pk}/step/end/")
    assert "neteks prieigos prie nariams skirtų puslapių" in markup(page)


@pytest.mark.slow
def test_a_wrong_exclusion_is_undone_and_corrected(take, coordinator):
    take(ending="excluded")
    assert "Pašalintas iš klasterio – atšaukta" in markup(take("readmit"))
    assert OutgoingMail.objects.filter(subject__startswith="Vėl").get().to == "ona@example.org"
    assert take(ending="left").context["ending"].title == "Išstojo iš klasterio"
    assert reported(coordinator) == ["Pasibaigusios narystės (1)"]


@pytest.mark.slow
def test_an_undone_readmission_leaves_the_exclusion_in_force(take):
    take(ending="excluded")
    assert take("readmit", day="2025-01-10").context["ending"] is None
    assert take(day="2025-01-10").context["ending"].title == "Pašalintas iš klasterio"


def test_a_removed_person_is_not_told_as_the_contact(take, alfa):
    Representative.objects.create(member=alfa, user=factories.person("ona@example.org"), role="editor").delete()
    assert "Praneškite nariui patys" in markup(take(_preview=""))
    take(ending="excluded")
    assert OutgoingMail.objects.count() == 0


@pytest.mark.slow
def test_a_notice_preselects_leaving_and_allows_no_exclusion_in_advance(client, take, alfa, applicant):
    url = reverse("admin:members_member_end", args=[alfa.pk])
    assert client.get(url).context["step"]["ending"].value() is None
    ahead = localdate() + timedelta(days=9)
    Departure.objects.create(member=alfa, day=ahead, reason="Išvykstame.", asked_by=applicant)
    assert client.get(url).context["step"]["ending"].value() == "left"
    assert list(take(day=ahead, ending="excluded").context["step"].errors) == ["day"]
    take(day=ahead, ending="left")
    Departure.objects.update(confirmed_day=localdate())
    assert (end_due_memberships(), MembershipStep.objects.get().ending) == (1, "left")


@pytest.mark.slow
def test_the_joining_date_follows_a_readmission_that_is_undone_and_restored(take, alfa):
    take()
    for kind, joined_on in [("readmit", date(2025, 1, 10)), ("end", date(2021, 3, 1))] * 2:
        take(kind, day="2025-01-10")
        alfa.refresh_from_db()
        assert alfa.joined_on == joined_on
        assert bool(reports.joined_member_rows(2025)) == (kind == "readmit")


@pytest.mark.slow
def test_an_ending_may_be_dated_before_one_that_was_undone(take):
    take()
    take("readmit")
    assert take(day="2024-02-01").context["ending"].day == date(2024, 2, 1)


def test_a_contact_person_is_told_of_a_suspension_and_its_end(take):
    take("suspend")
    take("return")
    assert list(OutgoingMail.objects.order_by("pk").values_list("to", "subject")) == [
        ("ona@example.org", "Narystė sustabdyta: „Alfa“"),
        ("ona@example.org", "Narystė atnaujinta: „Alfa“"),
    ]


@pytest.mark.parametrize(
    ("path", "facts", "words"),
    [
        ("step/suspend", {}, "Praneškite nariui patys"),
        ("step/return", {"status": "suspended"}, "Praneškite nariui patys"),
        ("step/readmit", {"status": "former"}, "Praneškite nariui patys"),
        ("step/found", {}, "apie šį veiksmą negaus"),
        ("step/end-founding", {"is_founder": True}, "apie šį veiksmą negaus"),
        ("mistake", {}, "apie šį veiksmą negaus"),
    ],
)
def test_a_step_that_tells_nobody_says_so(desk, path, facts, words):
    member = factories.member(**facts)
    assert words in markup(desk.get(f"/admin/members/member/{member.pk}/{path}/"))
