"""Tests of the possible duplicates (members and applications) that an application's page lists."""

from typing import Any

import pytest
from django.urls import reverse

from applications.desk import applicant_checks
from applications.models import Application
from members.desk.duplicates import codes_one_typo_away
from members.models import Member
from tests.support import factories

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("submitted")]
OURS: dict[str, Any] = {
    "name": "Baltijos lazeriai",
    "legal_name": "UAB „Baltijos lazeriai“",
    "company_code": "301844044",
    "vat_code": "LT100004801610",
    "website": "https://www.baltijoslazeriai.lt/apie",
    "contact_email": "info@baltijoslazeriai.lt",
}


@pytest.fixture(scope="module")
def submitted(cast, module_rows):
    with module_rows():
        return factories.submitted(cast.applicant, **OURS)


@pytest.fixture
def application(db, submitted):
    return Application.objects.get(pk=submitted.pk)


def alike(application) -> dict[str, list[str]]:
    return {str(one.record): one.words for one in applicant_checks.find_similar_records(application)}


@pytest.mark.parametrize(
    ("theirs", "words"),
    [
        ({"company_code": "301844045"}, "įmonės kodas skiriasi vienu skaitmeniu: 301844044 / 301844045"),
        ({"company_code": "301484044"}, "įmonės kode sukeisti du skaitmenys: 301844044 / 301484044"),
        ({"vat_code": "LT100004801610"}, "tas pats PVM mokėtojo kodas"),
        ({"name": "Kita", "website": "http://baltijoslazeriai.lt"}, "ta pati svetainė: baltijoslazeriai.lt"),
        ({"name": "Kita", "email": "Jonas@BaltijosLazeriai.lt"}, "adresuose tas pats domenas: baltijoslazeriai.lt"),
        (
            {"name": "Baltijos lazeriai", "legal_name": "Uždaroji akcinė bendrovė „Baltijos lazeriai“"},
            "tas pats pavadinimas",
        ),
        ({"name": "Baltijos lazeris"}, "panašus pavadinimas"),
    ],
)
@pytest.mark.parametrize("status", ["active", "former"])
def test_a_member_that_may_be_the_same_is_shown_with_the_difference(application, theirs, words, status):
    member = factories.member(**{"name": "Visai kita įmonė", **theirs}, status=status)
    assert alike(application) == {member.name: [words]}


def test_a_member_that_once_had_the_name_is_shown(application):
    member = factories.member("Baltijos lazeriai", legal_name="")
    Member.objects.filter(pk=member.pk).update(name="Žalvaris")
    assert alike(application) == {"Žalvaris": ["anksčiau vadinosi panašiai"]}


def test_what_many_have_tells_nothing(application):
    Application.objects.filter(pk=application.pk).update(contact_email="a@gmail.com", website="https://facebook.com/a")
    factories.member("UAB „Kita“", email="b@gmail.com", website="https://www.facebook.com/b")
    factories.member("Kauno mediena", legal_name="UAB „Kauno mediena“")
    assert alike(Application.objects.get(pk=application.pk)) == {}


def test_other_applications_come_with_the_one_that_may_be_closed(client, coordinator, application, applicant):
    rival = factories.submitted(factories.person(), **OURS)
    factories.application(factories.person(), **OURS)  # Drafts are private, so this one is not listed.
    other = factories.submitted(applicant, name="Nieko bendra")
    found = {one.record: one for one in applicant_checks.find_similar_records(application)}
    assert found.keys() == {rival, other}
    assert found[rival].words[:2] == ["tas pats įmonės kodas", "tas pats PVM mokėtojo kodas"]
    assert (found[rival].duplicate, found[other].duplicate) == (rival, None)
    assert found[other].words == ["tas pats pareiškėjas"]
    client.force_login(coordinator)
    page = client.get(reverse("admin:applications_application_overview", args=[application.pk])).content.decode()
    assert reverse("admin:applications_application_close", args=[rival.pk]) + "?reason=duplicate" in page
    assert "Tas pats įmonės kodas; tas pats PVM mokėtojo kodas" in page


def test_the_overview_stays_within_its_queries_with_similar_records(
    client, cast, application, django_assert_max_num_queries
):
    factories.member("Baltijos lazeriai")
    factories.voting(cast.applicant, cast.coordinator)
    client.force_login(cast.coordinator)
    url = reverse("admin:applications_application_overview", args=[application.pk])
    client.get(url)  # The first request of a process also fills Django's cache of content types.
    with django_assert_max_num_queries(34):
        assert len(client.get(url).context["alike"]) == 2


def test_near_codes_are_one_slip_away():
    codes = codes_one_typo_away("301844044")
    assert {"301844045", "901844044", "031844044"} <= codes
    assert not {"301844044", "301844055"} & codes


def test_the_contact_person_is_in_the_register_and_on_no_public_page(client, coordinator, founders):
    """The coordinator can see whom to call. Erasing the person's data erases the contact details too."""
    from applications.workflow import admission
    from members.privacy.erasure import anonymise

    applicant = factories.person()
    application = factories.approved(
        applicant, coordinator, founders, contact_name="Vardenė Pavardenė", contact_phone="+37061234567"
    )
    member = Member.objects.get(applications=admission.admit(application, coordinator))
    assert (member.contact_name, member.contact_email) == ("Vardenė Pavardenė", applicant.email)
    for address in (
        member.get_absolute_url(),
        reverse("members:json"),
        reverse("members:csv"),
        reverse("members:list"),
    ):
        page = client.get(address)
        content = b"".join(page.streaming_content) if page.streaming else page.content
        assert "Pavardenė" not in content.decode("utf-8", "ignore"), address
    client.force_login(coordinator)
    assert "Vardenė Pavardenė" in client.get(reverse("admin:members_member_change", args=[member.pk])).content.decode()
    member.representatives.all().delete()
    anonymise(applicant)
    member.refresh_from_db()
    assert (member.contact_name, member.contact_email, str(member.contact_phone)) == ("", "", "")
