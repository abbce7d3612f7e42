"""Tests of the members' contacts: who is listed, how they are found, and that only they decide it."""

import json
from io import BytesIO
from zipfile import ZipFile

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse

from applications.workflow.admission import admit
from members.contacts.listing import build_contact_entries, contact_counts, listed_people, search_people
from members.contacts.opt_in import opt_in_form_if_unanswered
from members.contacts.views import PAGE_SIZE
from members.models import Member, MemberAccessRequest, Representative, User
from members.people import invitations
from members.privacy.erasure import anonymise
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.markup import markup
from tests.support.members.access import take_step

pytestmark = pytest.mark.django_db
CONTACTS = "/nariams/kontaktai/"
ANSWER = "/nariams/kontaktai/klausimas/"
DETAILS = "/paskyra/mano-duomenys/"


def representative(member, name="", in_contacts=True, **fields):
    """Create an editor of the member, who has agreed to be listed unless `in_contacts` says otherwise."""
    first_name, _space, last_name = name.partition(" ")
    person = factories.person(first_name=first_name, last_name=last_name, in_contacts=in_contacts, **fields)
    Representative.objects.create(member=member, user=person, role="editor")
    return person


def choice_of(person):
    person.refresh_from_db()
    return person.in_contacts


@pytest.fixture
def alfa():
    return factories.member("Šilutės staklės")


@pytest.fixture
def ona(alfa):
    return representative(
        alfa, "Ona Žukaitė", email="ona@example.org", job_title="Gamybos direktorė", phone="+37069876543"
    )


@pytest.fixture
def newcomer(client, alfa):
    """Log in as a representative who has not been asked yet, and has neither a job title nor a phone number."""
    person = representative(alfa, "Jonas Naujokas", in_contacts=None)
    client.force_login(person)
    return person


def test_only_those_who_agreed_and_represent_an_active_member_are_listed_found_and_counted(alfa, ona):
    other = factories.member()
    representative(other, "Ona Neklausta", in_contacts=None)
    representative(other, "Ona Nesutikusi", in_contacts=False)
    representative(other, "Ona Uždaryta", is_active=False)
    representative(other, "Ona Pašalinta").representations.all().delete()
    for status in ("suspended", "former"):
        representative(factories.member(status=status), "Ona Buvusi")
    assert list(listed_people()) == [ona]
    assert list(search_people("ona")) == [ona]
    assert contact_counts() == (1, 1)


def test_a_person_of_several_members_is_listed_once_with_the_active_ones(alfa, ona):
    beta = factories.member("Beta")
    suspended = factories.member("Gama", status="suspended")
    for member in (alfa, beta, suspended):
        Representative.objects.create(member=member, user=ona, role="owner")
    assert build_contact_entries(listed_people()) == [(ona, [beta, alfa])]
    assert list(search_people("beta")) == [ona]
    assert not search_people("gama")
    assert contact_counts().in_words == "1 kontaktas iš 2 organizacijų"


def test_people_are_in_the_lithuanian_order_of_their_last_names(alfa):
    names = ["Zita Cukraitė", "Ona Čaplytė", "Rasa Ylaitė", "Agnė Jonaitė", "Ieva Jonaitė", "Ona Zuikė", "Ona Žalė"]
    for name in reversed(names):
        representative(alfa, name)
    assert [str(person) for person in listed_people()] == names


def test_every_word_must_begin_a_word_of_the_name_the_job_title_or_the_organisation(ona):
    representative(factories.member("Beta"), "Jonas Petraitis", job_title="Inžinierius")
    for query in ("ona", "ŽUKAITĖ", "zuk", "direktorius", "UAB „Šilutės staklės“", "silutes gamybos ona"):
        assert list(search_people(query)) == [ona], query
    for query in ("ona beta", "example", "%", "_"):
        assert not search_people(query), query


def test_a_job_title_is_found_by_another_form_of_its_word(alfa):
    buyer = representative(alfa, "Jonas Petraitis", job_title="Pirkimų vadovas")
    assert list(search_people("pirkimai")) == [buyer]


def test_the_page_links_the_email_address_the_phone_number_and_the_member(client, alfa, ona, newcomer):
    page = markup(client.get(CONTACTS))
    assert "Gamybos direktorė" in page
    for link in ("mailto:ona@example.org", "tel:+37069876543", alfa.get_absolute_url()):
        assert f'href="{link}"' in page


def test_the_page_tells_an_empty_list_from_a_search_without_results(client, alfa, newcomer):
    assert "Kontaktų dar nėra" in markup(client.get(CONTACTS))
    representative(alfa, "Ona Onaitė")
    assert "Nieko nerasta" in markup(client.get(CONTACTS, {"q": "Naujokas"}))


def test_the_page_says_whether_the_reader_is_listed(client, ona, newcomer, coordinator):
    expected = {ona: "čia rodomi", newcomer: "čia nerodomi", coordinator: "sąraše yra tik narių atstovai"}
    for reader, words in expected.items():
        client.force_login(reader)
        assert words in markup(client.get(CONTACTS))


def test_many_people_are_paged_and_need_no_more_queries_than_one(client, ona, newcomer):
    client.get(CONTACTS)
    with CaptureQueriesContext(connection) as for_one:
        client.get(CONTACTS, {"q": "ona"})
    expected = len(for_one)
    for _number in range(PAGE_SIZE):
        representative(factories.member(), "Ona Onaitė")
    with CaptureQueriesContext(connection) as for_many:
        first_page = client.get(CONTACTS, {"q": "ona"})
    assert len(for_many) == expected
    assert 'href="?q=ona&amp;page=2"' in markup(first_page)
    assert [entry.person for entry in client.get(CONTACTS, {"q": "ona", "page": 2}).context["entries"]] == [ona]


def test_a_members_page_shows_its_listed_people_only_to_members(client, alfa, ona, newcomer, coordinator):
    elsewhere = representative(factories.member(), "Rasa Kitokia")
    client.force_login(elsewhere)
    page = markup(client.get(alfa.get_absolute_url()))
    assert ona.email in page
    assert newcomer.last_name not in page
    assert f"mailto:{elsewhere.email}" not in page
    for outsider in (factories.person(), coordinator):
        client.force_login(outsider)
        assert ona.email not in markup(client.get(alfa.get_absolute_url()))
    client.logout()
    assert ona.email not in markup(client.get(alfa.get_absolute_url()))


@pytest.mark.parametrize(("answer", "choice"), [("yes", True), ("no", False)])
def test_either_answer_ends_the_question_even_if_sent_twice(client, newcomer, answer, choice):
    assert ANSWER in markup(client.get(reverse("for-members")))
    for _press in range(2):
        assert client.post(ANSWER, {"answer": answer}).url == reverse("for-members")
    assert choice_of(newcomer) is choice
    start_page = markup(client.get(reverse("for-members")))
    assert ANSWER not in start_page
    assert ("1 kontaktas iš 1 organizacijos" in start_page) is choice


def test_a_request_without_an_answer_decides_nothing(client, newcomer):
    client.get(ANSWER, {"answer": "yes"})
    client.post(ANSWER, {"job_title": "Meistras"})
    assert choice_of(newcomer) is None


def test_those_who_cannot_be_listed_are_not_asked(client, alfa, newcomer):
    Member.objects.filter(pk=alfa.pk).update(status="suspended")
    assert opt_in_form_if_unanswered(newcomer) is None
    assert client.post(ANSWER, {"answer": "yes"}).status_code == 403
    assert "in_contacts" not in client.get(DETAILS).context["form"].fields


def test_yes_adds_the_missing_details_and_leaves_the_others(client, newcomer):
    client.post(ANSWER, {"answer": "yes", "first_name": "Kitas", "job_title": "Meistras", "phone": "0 612 34567"})
    newcomer.refresh_from_db()
    assert (newcomer.first_name, newcomer.job_title, newcomer.phone) == ("Jonas", "Meistras", "+37061234567")


def test_yes_needs_a_name_and_a_valid_number_but_no_does_not(client, alfa):
    nameless = representative(alfa, in_contacts=None)
    client.force_login(nameless)
    typed = {"job_title": "Meistras", "phone": "612"}
    refused = client.post(ANSWER, {"answer": "yes", **typed})
    assert set(refused.context["contacts_question"].errors) == {"first_name", "last_name", "phone"}
    assert filled_in(refused, "phone").items() >= typed.items()
    assert choice_of(nameless) is None
    client.post(ANSWER, {"answer": "no", **typed})
    assert choice_of(nameless) is False


@pytest.mark.parametrize("before", [None, True, False])
def test_my_details_change_the_choice_only_if_the_request_has_one(client, newcomer, before):
    User.objects.filter(pk=newcomer.pk).update(in_contacts=before)
    shown = filled_in(client.get(DETAILS), "phone")
    for data in (shown, {"first_name": "Jonas", "last_name": "Naujokas", "language": "lt"}):
        assert client.post(DETAILS, data).status_code == 302
        assert choice_of(newcomer) is before
    client.post(DETAILS, shown | {"in_contacts": str(not before)})
    assert choice_of(newcomer) is (not before)


def test_a_page_that_was_left_open_does_not_list_a_person_again(client, ona):
    client.force_login(ona)
    left_open = filled_in(client.get(DETAILS), "phone")
    client.post(ANSWER, {"answer": "no"})
    client.post(DETAILS, left_open)
    assert choice_of(ona) is False


def test_a_person_can_withdraw_while_their_member_is_suspended(client, alfa, ona):
    Member.objects.filter(pk=alfa.pk).update(status="suspended")
    client.force_login(ona)
    client.post(DETAILS, filled_in(client.get(DETAILS), "phone") | {"in_contacts": "False"})
    assert choice_of(ona) is False


def test_the_desk_shows_the_choice_and_cannot_make_it(client, coordinator, ona, newcomer):
    client.force_login(coordinator)
    listed = markup(client.get(reverse("admin:members_user_change", args=[ona.pk])))
    assert "Narių kontaktuose rodoma" in listed
    assert "šiuos duomenis matys nariai" in listed
    url = reverse("admin:members_user_change", args=[newcomer.pk])
    page = client.get(url)
    assert "Narių kontaktuose nerodoma" in markup(page)
    assert client.post(url, filled_in(page, "phone") | {"in_contacts": "True"}).status_code == 302
    assert choice_of(newcomer) is None


def test_an_account_that_the_desk_gives_another_address_is_asked_again(client, coordinator, ona):
    ona.emailaddress_set.update(verified=False)
    client.force_login(coordinator)
    url = reverse("admin:members_user_change", args=[ona.pk])
    client.post(url, filled_in(client.get(url), "phone") | {"email": "kita@example.org"})
    assert choice_of(ona) is None


def test_the_choice_is_in_the_download_and_is_erased(client, ona):
    client.force_login(ona)
    archive = ZipFile(BytesIO(client.get(reverse("my-data")).content))
    name = next(name for name in archive.namelist() if name.endswith(".json"))
    assert json.loads(archive.read(name))["person"]["account"][0]["in_contacts"] is True
    assert anonymise(ona).in_contacts is None


def give_role_by_request(client, coordinator, person, member, role):
    request = MemberAccessRequest.objects.create(organisation=member, person=person, asked_for=member.name)
    invitations.grant_or_decline_request(request, coordinator, role)


def give_role_at_the_desk(client, coordinator, person, member, role):
    client.force_login(coordinator)
    take_step(client, member, "add_person", email=person.email, roles=[role])


@pytest.mark.parametrize("give_role", [give_role_by_request, give_role_at_the_desk])
def test_a_yes_outlasts_a_change_of_role_but_does_not_cover_another_member(client, coordinator, alfa, ona, give_role):
    give_role(client, coordinator, ona, alfa, "owner")
    assert choice_of(ona) is True
    give_role(client, coordinator, ona, factories.member(), "editor")
    assert choice_of(ona) is None


@pytest.mark.parametrize(("before", "after"), [(True, None), (False, False)])
def test_an_admitted_applicant_is_asked_again_only_after_a_yes(applicant, coordinator, founders, before, after):
    User.objects.filter(pk=applicant.pk).update(in_contacts=before)
    admit(factories.approved(applicant, coordinator, founders), coordinator)
    assert choice_of(applicant) is after
