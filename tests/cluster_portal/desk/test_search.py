"""Tests of the desk's search: the pages and records that it finds, and what it keeps from whom."""

from urllib.parse import urldefrag

import pytest
from django.utils import timezone

from cluster_portal.desk.models import Note, Task
from cluster_portal.desk.navigation import MENU, Page
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.desk.places import KEYWORDS, OTHER_PAGES
from members.models import Area, Billing, Member
from tests.support import factories
from tests.support.applications import questions
from tests.support.fees import factories as fees

pytestmark = pytest.mark.django_db

# What a coordinator would type, and the page that she hopes for.
WISHES = {
    "en": {
        "fees": "/admin/fees/",
        "bank account": "/admin/fees/settings/",
        "logo": "/admin/identity/identity/?part=looks",
        "written vote": "/admin/questions/",
        "import members": "/admin/members/transfer/import/",
        "new event": "/admin/news/post/add/?kind=event",
        "send a reminder": "/admin/fees/",
        "bank statement": "/admin/fees/statement/",
        "working group": "/admin/members/area/",
        "add a colleague": "/admin/colleagues/",
        "backup": "/admin/operations/backup/",
        "annual report": "/admin/reports/year/",
        "delete a person": "/admin/members/user/",
        "change password": "/en/account/my-details/",
        "business cards": "/admin/applications/prospect/",
    },
    "lt": {
        "nario mokestis": "/admin/fees/",
        "banko sąskaita": "/admin/fees/settings/",
        "logotipas": "/admin/identity/identity/?part=looks",
        "balsavimas raštu": "/admin/questions/",
        "banko išrašo įkėlimas": "/admin/fees/statement/",
        "darbo grupės": "/admin/members/area/",
        "metinė ataskaita": "/admin/reports/year/",
        "kaip pridėti narį": "/admin/members/member/add/",
        "laiškas nariams": "/admin/members/mailing/add/",
        "priminimas skolininkams": "/admin/fees/",
        "atsarginės kopijos": "/admin/operations/backup/",
        "renginio dalyviai": "/admin/news/post/events/",
        "naujiena": "/admin/news/post/",
        "pareigų perdavimas": "/admin/colleagues/hand-over/",
        "narystės pažymėjimas": "/admin/help/#partneris-praso-narystes-irodymo",
    },
}


def search(client, words):
    return client.get("/admin/search/", {"q": words})


def place_urls(client, words):
    return [place.url for place in search(client, words).context["places"]]


def found(client, words):
    groups = search(client, words).context["groups"]
    return {group.source.name: [row.label for row in group.rows] for group in groups if group.source.name != "emails"}


def add_task(record, text, assignee):
    return Task.objects.create(record=record, text=text, due_on=timezone.localdate(), assignee=assignee)


@pytest.mark.parametrize("language", WISHES)
def test_the_page_that_she_hopes_for_is_among_the_first_three(client, language):
    fees.fee_settings()
    client.force_login(factories.person(is_staff=True, language=language))
    missed = [words for words, url in WISHES[language].items() if url not in place_urls(client, words)[:3]]
    assert missed == []


def test_a_page_is_found_by_its_name_in_the_other_language(desk):
    assert place_urls(desk, "backups")[0] == "/admin/operations/backup/"


@pytest.mark.parametrize(
    ("words", "heading"),
    [
        ("atostogų", "Išeinu atostogų. Kas gali mane pavaduoti?"),
        ("palikite svetainę", "Palikite savo svetainę arba ją pakeiskite"),
    ],
)
def test_a_match_in_the_help_or_the_guide_leads_to_its_own_heading(desk, words, heading):
    [place] = [place for place in search(desk, words).context["places"] if place.title == heading]
    page, anchor = urldefrag(place.url)
    assert f' id="{anchor}">{heading}</' in desk.get(page).text


@pytest.mark.parametrize("name", ["Šešupės renginiai", "Debian", "Ona"])
def test_a_weak_match_among_the_pages_gives_way_to_a_record(desk, name):
    assert place_urls(desk, name) != []
    factories.member(name)
    assert place_urls(desk, name) == []


def test_a_note_with_the_same_words_does_not_hide_the_page(desk, coordinator):
    Note.objects.create(record=factories.member(), text="Prašė pakeisti banko sąskaitą.", author=coordinator)
    assert "/admin/fees/settings/" in place_urls(desk, "pakeisti banko sąskaitą")[:3]


def test_a_cluster_without_fees_finds_only_where_to_set_them(desk):
    assert [url for url in place_urls(desk, "mokesčiai, banko išrašas") if "/fees/" in url] == ["/admin/fees/settings/"]


def test_each_list_of_keywords_belongs_to_a_page():
    names = set()
    for pages in (*MENU.values(), *OTHER_PAGES.values()):
        for page in pages:
            if isinstance(page, Page):
                names.add(page.name)
            else:
                names.add(f"admin:{page._meta.app_label}_{page._meta.model_name}_changelist")
    assert KEYWORDS.keys() - names == set()


def test_notes_tasks_and_interests_are_found_with_the_names_of_their_records(desk, coordinator, applicant):
    person = factories.person(first_name="Ona", last_name="Žukė")
    for record in (factories.prospect("Alfa"), factories.submitted(applicant, name="Beta"), person):
        Note.objects.create(record=record, text="Domisi hidraulikos presais.", author=coordinator)
    add_task(factories.member("Gama"), "Paklausti apie hidrauliką", coordinator)
    add_task(None, "Hidraulikai rasti lektorių", coordinator)
    Area.objects.create(slug="h", name_lt="Hidraulikos grupė", name_en="Hydraulics")
    assert {name: sorted(labels) for name, labels in found(desk, "hidraulika").items()} == {
        "interests": ["Hidraulikos grupė"],
        "notes": ["Alfa", "Beta", "Ona Žukė"],
        "tasks": ["Hidraulikai rasti lektorių", "Paklausti apie hidrauliką"],
    }
    page = search(desk, "hidraulika").text
    assert "Domisi hidraulikos presais." in page
    assert "Gama" in page


def test_a_note_about_a_mistaken_member_is_not_found(desk, coordinator):
    member = factories.member("Alfa", status=Member.Status.MISTAKE)
    Note.objects.create(record=member, text="Domisi presais.", author=coordinator)
    assert found(desk, "presai") == {}


@pytest.mark.parametrize("words", ["8 612 34567", "Žukė Ona"])
def test_a_phone_and_a_name_in_either_order_are_found_on_every_kind_of_record(desk, coordinator, applicant, words):
    contact = {"contact_name": "Ona Žukė", "contact_phone": "+37061234567"}
    member = factories.member("Alfa", **contact)
    factories.member("Kita", contact_name="Ona Kita", contact_phone="+37061234568")
    factories.submitted(applicant, name="Beta", **contact)
    factories.prospect("Gama", contact_name="Ona Žukė", phone="+37061234567")
    factories.person("oz@example.org", first_name="Ona", last_name="Žukė", phone="+37061234567")
    Note.objects.create(record=member, text="Ona Žukė, tel. (0-612) 34 567", author=coordinator)
    assert found(desk, words) == {
        "applications": ["Beta"],
        "prospects": ["Gama"],
        "members": ["Alfa"],
        "people": ["oz@example.org"],
        "notes": ["Alfa"],
    }


def test_a_billing_email_is_found_while_the_cluster_charges_fees(desk):
    member = factories.member("Alfa")
    Billing.objects.create(member=member, email="apskaita@example.org")
    assert found(desk, "apskaita@example.org") == {}
    fees.fee_settings()
    [group] = search(desk, "Apskaita@example.org").context["groups"]
    assert "apskaita@example.org" in desk.get(group.rows[0].url).text


@pytest.fixture
def marked_records(coordinator, applicant):
    """Give each area records that have the word „žymė“, and a marker that belongs to that area alone."""
    fees.fee_settings()
    member = factories.member("Vieša", contact_name="Žymė members-1")
    Billing.objects.create(member=member, email="zyme.fees-1@example.org")
    fees.fee(member, invoice_number="zyme fees-2")
    Area.objects.create(slug="z", name_lt="Žymė members-2", name_en="Z")
    factories.event(title_lt="Žymė news-1")
    questions.opened(coordinator, title="Žymė applications-1")
    noted = {
        member: "members",
        factories.person(last_name="Žymė members-3"): "members",
        factories.prospect("Žymė applications-2"): "applications",
        factories.submitted(applicant, name="Žymė applications-3"): "applications",
    }
    for record, area in noted.items():
        Note.objects.create(record=record, text=f"Žymė {area}-4", author=coordinator)
        add_task(record, f"Žymė {area}-5", coordinator)


@pytest.mark.parametrize("area", DeskArea.values)
def test_no_result_reveals_anything_of_an_area_that_the_person_lacks(client, marked_records, area):
    client.force_login(factories.person(is_staff=True, desk_areas=[area]))
    page = search(client, "zyme")
    with_records = {"applications", "members", "fees", "news"}
    assert {name for name in with_records if f"{name}-" in page.text} == {area} & with_records
    for group in page.context["groups"]:
        assert group.total == len(group.rows)
        assert client.get(group.rows[0].url, follow=True).status_code == 200


@pytest.mark.parametrize("area", DeskArea.values)
def test_the_person_can_open_every_page_that_is_found(client, monkeypatch, area):
    monkeypatch.setattr("cluster_portal.desk.places.PLACES_SHOWN", 1000)
    monkeypatch.setattr("cluster_portal.desk.places.word_pattern", lambda word: "")
    fees.fee_settings()
    client.force_login(factories.person(is_staff=True, desk_areas=[area]))
    urls = [urldefrag(url) for url in place_urls(client, "viskas")]
    pages = {url: client.get(url, follow=True) for url in {url for url, _anchor in urls}}
    assert [url for url, page in pages.items() if page.status_code != 200] == []
    assert [anchor for url, anchor in urls if anchor and pages[url].text.count(f'id="{anchor}"') != 1] == []
    assert any("/fees/" in url for url in pages) == (area == DeskArea.FEES)
