"""Tests of what the site's main menu and account menu offer to each kind of visitor."""

import re

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from members.models import Member, Representative
from tests.support import factories
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
PUBLIC = ["/nariai/", "/naujienos/", "/renginiai/", "/apie/"]
FOR_MEMBERS = ["/nariai/", "/naujienos/", "/renginiai/", "/nariams/dokumentai/", "/nariams/kontaktai/"]
START = "/nariams/"
JOINING = "/kaip-prisijungti/"
ORGANISATION = "/mano-organizacija/"
APPLICATIONS = "/prasymai/"
ACCOUNT = "/paskyra/mano-duomenys/"
ABOUT = "/apie/"


@pytest.fixture(autouse=True)
def event(db):
    """Create an event, because the menu links to the events only if there are any."""
    return factories.event()


def editor(**fields):
    person = factories.person()
    Representative.objects.create(member=factories.member(**fields), user=person, role="editor")
    return person


def menus(client, person=None):
    """Return the URLs in the main menu and those in the account menu."""
    if person:
        client.force_login(person)
    page = markup(client.get("/"))
    main = "".join(re.findall(r'<ul class="nav-links">(.*?)</ul>', page)[:1])
    account = "".join(re.findall(r'<div class="account-links">(.*?)</div>', page)[:1])
    return re.findall(r'href="([^"]+)"', main), re.findall(r'href="([^"]+)"', account)


def test_visitors_and_applicants_have_the_public_menu(client, applicant):
    assert menus(client) == ([*PUBLIC, JOINING], [])
    assert menus(client, applicant) == ([*PUBLIC, JOINING], [APPLICATIONS, ACCOUNT])


def test_a_representative_has_the_pages_for_members_and_sees_applications_only_if_there_are_any(client):
    person = editor()
    assert menus(client, person) == ([START, *FOR_MEMBERS], [ORGANISATION, ACCOUNT, ABOUT])
    factories.application(person)
    assert APPLICATIONS in menus(client)[1]


def test_a_voter_also_has_the_ballots(client):
    voter = factories.founder().voter
    assert menus(client, voter) == ([START, *FOR_MEMBERS], [ORGANISATION, "/balsavimai/", ACCOUNT, ABOUT])


def test_a_contact_person_has_no_organisation_to_edit(client):
    person = factories.person()
    factories.member(contact_email=person.email)
    assert menus(client, person) == ([START, *FOR_MEMBERS], [ACCOUNT, ABOUT])


def test_a_suspended_members_people_have_their_start_page_but_nothing_for_members_only(client):
    person = editor(status=Member.Status.SUSPENDED)
    assert menus(client, person) == ([START, *PUBLIC], [ORGANISATION, ACCOUNT])


def test_staff_have_the_documents_and_the_contacts_but_no_start_page(client, coordinator):
    assert menus(client, coordinator) == (FOR_MEMBERS, [APPLICATIONS, "/admin/", ACCOUNT, ABOUT])


def test_a_representatives_roles_are_read_once_for_all_menus(client):
    client.force_login(editor())
    with CaptureQueriesContext(connection) as queries:
        client.get("/atviri-duomenys/")
    assert len([query for query in queries if "members_representative" in query["sql"]]) == 1


def test_the_account_menu_has_the_button_to_log_out(client, applicant):
    client.force_login(applicant)
    account_menu = re.search(r'<div class="account-links">(.*?)</div>', markup(client.get("/")), re.DOTALL)
    assert '<form method="post" action="/paskyra/logout/">' in account_menu[1]


def test_the_search_can_be_repeated_in_the_contacts_by_those_who_may_open_them(client, applicant):
    link = 'href="/nariams/kontaktai/?q=Tomas%20%26%20Ona"'
    for user, is_shown in ((editor(), True), (applicant, False)):
        client.force_login(user)
        assert (link in client.get("/paieska/", {"q": "Tomas & Ona"}).text) == is_shown
