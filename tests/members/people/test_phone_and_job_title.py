"""Tests of a person's phone number and job title: who edits them, who sees them, and where they are not stored."""

import pytest
from django.contrib.admin.models import LogEntry
from django.urls import reverse

from members.models import Representative
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
PHONE = "+370 698 76543"
JOB_TITLE = "Vyriausioji metrologė"


@pytest.fixture
def ona():
    return factories.person("ona@example.org", first_name="Ona", last_name="Onaitė", job_title=JOB_TITLE, phone=PHONE)


@pytest.fixture(params=["the person", "the coordinator"])
def form_url(request, client, ona, coordinator):
    """Log in as somebody who may edit Ona's details, and return the URL of their form."""
    if request.param == "the person":
        client.force_login(ona)
        return reverse("my-details")
    client.force_login(coordinator)
    return reverse("admin:members_user_change", args=[ona.pk])


def stored(person):
    """Return the job title and the phone number that the database has for the person."""
    person.refresh_from_db()
    return person.job_title, str(person.phone)


@pytest.mark.parametrize(
    ("typed", "expected"),
    [
        ({"job_title": " Direktorė ", "phone": "0 612 34567"}, ("Direktorė", "+370 612 34567")),
        ({"job_title": "", "phone": ""}, ("", "")),
    ],
)
def test_they_are_changed_and_cleared(client, ona, form_url, typed, expected):
    assert client.post(form_url, filled_in(client.get(form_url), "phone") | typed).status_code == 302
    assert stored(ona) == expected


def test_a_wrong_number_is_refused_and_what_was_typed_stays(client, ona, form_url):
    typed = {"job_title": "Direktorė", "phone": "612"}
    refused = client.post(form_url, filled_in(client.get(form_url), "phone") | typed)
    assert "+370 612 34567" in markup(refused).replace("\xa0", " ")
    assert filled_in(refused, "phone").items() >= typed.items()
    assert stored(ona) == (JOB_TITLE, PHONE)


def test_a_request_without_the_two_fields_keeps_them(client, ona, form_url):
    data = filled_in(client.get(form_url), "phone") | {"first_name": "Onutė"}
    del data["job_title"], data["phone"]
    client.post(form_url, data)
    assert stored(ona) == (JOB_TITLE, PHONE)
    assert ona.first_name == "Onutė"


def test_the_log_names_the_fields_and_not_their_values(client, coordinator, ona):
    client.force_login(coordinator)
    url = reverse("admin:members_user_change", args=[ona.pk])
    history_rows = ona.events.count()
    client.post(url, filled_in(client.get(url), "phone") | {"job_title": "Direktorė", "phone": "+37061234567"})
    assert LogEntry.objects.get().change_message == '[{"changed": {"fields": ["job title", "phone"]}}]'
    assert ona.events.count() == history_rows


def test_neither_colleagues_nor_the_public_see_them(client, ona):
    member = factories.member("Alfa")
    colleague = factories.person()
    for user in (ona, colleague):
        Representative.objects.create(member=member, user=user, role="owner")
    client.force_login(colleague)
    pages = [member.get_absolute_url(), "/api/v1/members/alfa", "/mano-organizacija/alfa/zmones/"]
    shown = "".join(client.get(url).content.decode() for url in pages)
    assert ona.email in shown
    assert JOB_TITLE not in shown
    assert "76543" not in shown


@pytest.mark.parametrize("typed", [PHONE, "869876543", "(0-698) 76 543", "76543"])
def test_the_desk_finds_who_called_however_the_number_is_written(client, coordinator, ona, typed):
    factories.person(phone="+370 612 34567")
    client.force_login(coordinator)
    response = client.get(reverse("admin:members_user_changelist"), {"q": typed})
    assert list(response.context["cl"].result_list) == [ona]
    assert JOB_TITLE in markup(response)
    assert 'href="tel:+370-698-76543"' in markup(response)
