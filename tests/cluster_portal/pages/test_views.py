"""Tests of the pages that belong to no single app, and of the rules for all public pages."""

import re
from datetime import datetime, time, timedelta
from html import unescape
from io import BytesIO
from unittest.mock import Mock

import pytest
from django.contrib.auth.models import AnonymousUser
from django.core.exceptions import PermissionDenied
from django.db import OperationalError, connection, transaction
from django.shortcuts import render
from django.utils import timezone, translation
from django.views.csrf import csrf_failure
from django.views.defaults import permission_denied
from PIL import Image

from applications.models import DecisionRule
from cluster_portal.identity.models import Identity
from cluster_portal.operations.models import RetentionPeriod
from cluster_portal.pages.errors import server_error
from members.models import Member, Municipality, Representative
from news.models import Post
from tests.support import factories
from tests.support.markup import markup

PAGES = {
    "/": "/en/",
    "/apie/": "/en/about/",
    "/kaip-prisijungti/": "/en/how-to-join/",
    "/nariai/": "/en/members/",
    "/naujienos/": "/en/news/",
    "/asmens-duomenys/": "/en/personal-data/",
}
PICTURE = "news/0123456789abcdef-1600x900.webp"
BOTH = [*PAGES, *PAGES.values()]


@pytest.fixture(autouse=True)
def site(settings):
    settings.SITE_URL = "https://klasteris.example"


@pytest.fixture
def lived_in(founders):
    """Create a cluster with founders, members in two counties, and news."""
    for name, code in (("Alfa", "LT-25"), ("Beta", "LT-25"), ("Gama", "LT-15")):
        factories.member(name, municipality=Municipality.objects.get(code=code), summary_lt=f"{name} gamina.")
    for number in range(4):
        Post.objects.create(slug=f"n{number}", title_lt=f"Naujiena {number}", body_lt="Tekstas", status="published")


def words(response) -> str:
    """Return the page's text without tags and with white space collapsed."""
    return " ".join(re.sub(r"<[^>]+>", " ", markup(response)).split())


@pytest.mark.parametrize("path", BOTH)
def test_a_public_page_opens_on_an_empty_database_in_its_language(client, db, path):
    response = client.get(path)
    page = markup(response)
    assert response.status_code == 200
    assert f'<html lang="{"en" if path.startswith("/en/") else "lt"}">' in page
    assert page.count("<h1") == 1


@pytest.mark.parametrize("path", BOTH)
def test_a_public_page_sets_no_cookie_and_is_held_by_a_strict_policy(client, lived_in, path):
    response = client.get(path)
    assert dict(response.cookies) == {}
    assert "csrfmiddlewaretoken" not in response.content.decode()
    assert "default-src 'self'" in response["Content-Security-Policy"]
    assert "unsafe" not in response["Content-Security-Policy"]
    assert response["X-Frame-Options"] == "DENY"


@pytest.mark.parametrize("path", BOTH)
def test_a_public_page_has_nothing_inline_and_nothing_from_another_host(client, lived_in, path):
    page = markup(client.get(path))
    assert re.findall(r"\s(?:style|on\w+)=|<style|<script(?![^>]*\ssrc=)", page) == []
    loaded = re.findall(r'(?:src|<link rel="(?:icon|stylesheet)"[^>]*href)="([^"]+)"', page)
    assert [address for address in loaded if not address.startswith("/")] == []


@pytest.mark.parametrize(("lithuanian", "english"), PAGES.items())
def test_both_languages_of_a_page_name_each_other_and_lithuanian_is_the_default(client, db, lithuanian, english):
    for path in (lithuanian, english):
        page = markup(client.get(path))
        found = dict(
            re.findall(r'<link rel="alternate" hreflang="([^"]+)" href="https://klasteris.example([^"]*)"', page)
        )
        assert found == {"lt": lithuanian, "en": english, "x-default": lithuanian}
        assert f'<link rel="canonical" href="https://klasteris.example{path}">' in page


@pytest.mark.parametrize(
    ("path", "title", "picture"),
    [
        ("/en/", "The valley where", "/en/share.png"),
        ("/kaip-prisijungti/", "Kaip tapti nariu", "/share.png"),
        ("/nariai/", "Nariai", "/share.png"),
        ("/nariai/alfa/", "Alfa", "/nariai/alfa/share.png"),
        ("/naujienos/", "Naujienos", "/share.png"),
        ("/naujienos/n0/", "Naujiena 0", "/share.png"),
        ("/naujienos/n1/", "Naujiena 1", f"/media/{PICTURE}.jpg"),
    ],
)
def test_whoever_shares_a_page_shows_its_title_and_a_picture(client, lived_in, path, title, picture):
    Post.objects.filter(slug="n1").update(body_lt=f"![Staklės](/media/{PICTURE})")
    found = dict(re.findall(r'<meta property="og:([\w:]+)" content="([^"]+)"', markup(client.get(path))))
    assert found["title"].startswith(title)
    assert found["image"] == f"https://klasteris.example{picture}"
    size = (int(found["image:width"]), int(found["image:height"]))
    if picture.endswith("share.png"):
        assert Image.open(BytesIO(client.get(picture).content)).size == size
    else:
        assert size == (1600, 900)


def test_a_page_without_a_summary_is_shared_with_the_beginning_of_its_text(client, db):
    factories.member("Alfa", description_lt="Gaminame:\n- stakles\n- įrankius")
    Post.objects.create(
        slug="a", title_lt="A", body_lt="**Kviečiame** į „Alfa & Ko“.\n\nBus kavos.", status="published"
    )
    pages = [markup(client.get(path)) for path in ("/nariai/alfa/", "/naujienos/a/")]
    assert [unescape(re.search('og:description" content="([^"]*)"', page)[1]) for page in pages] == [
        "Gaminame: • stakles • įrankius",
        "Kviečiame į „Alfa & Ko“. Bus kavos.",
    ]
    assert "<li>stakles</li>" in pages[0]


@pytest.mark.parametrize("path", ["/apie/", "/nariai/", "/nariai/?view=matches", "/nariai/alfa/", "/paieska/?q=alfa"])
def test_a_browser_that_translates_the_page_leaves_names_as_they_are(client, lived_in, path):
    Member.objects.filter(slug__in=["alfa", "beta"]).update(offers=["metalas"])
    links = re.findall(r'<a href="/nariai/[\w-]+/"[^>]*>', markup(client.get(path)))
    assert links
    assert [link for link in links if 'translate="no"' not in link and "hreflang" not in link] == []


def test_browsers_and_phones_find_the_mark_where_they_look_for_it(client, db):
    for path, kind, size in (("/favicon.ico", "ICO", (48, 48)), ("/apple-touch-icon.png", "PNG", (180, 180))):
        icon = Image.open(BytesIO(client.get(path).content))
        assert (icon.format, icon.size, len(icon.convert("RGB").getcolors(99999)) > 1) == (kind, size, True)


def test_the_language_switch_keeps_the_page_and_its_query(client, db):
    page = markup(client.get("/nariai/", {"q": "metalas"}))
    switch = page[page.index('class="languages"') :]
    assert re.findall(r'href="([^"]+)" lang="(\w\w)"', switch)[:2] == [
        ("/nariai/?q=metalas", "lt"),
        ("/en/members/?q=metalas", "en"),
    ]


def test_who_represents_a_member_is_led_to_it_and_not_asked_to_join(client, founders):
    join = "/kaip-prisijungti/"
    theirs = "/mano-organizacija/"

    def led() -> set[str]:
        return set(re.findall(r'href="([^"]+)"', client.get("/").content.decode())) & {join, theirs}

    assert led() == {join}
    client.force_login(factories.person())
    assert led() == {join}
    client.force_login(founders[0].voter)
    assert led() == {theirs}
    assert client.get(theirs).url == founders[0].get_absolute_url()  # A voter may not edit the member's page.
    Representative.objects.create(member=founders[1], user=founders[0].voter, role="editor")
    assert client.get(theirs).url == f"{theirs}{founders[1].slug}/"


def test_benefits_the_fee_and_a_person_to_call_come_before_the_procedure(client, db):
    Identity.objects.update(benefits_lt="Bendri stendai", fee_lt="100 eurų", contact_phone="+37060000100")
    response = client.get("/kaip-prisijungti/")
    assert re.search(r"Bendri stendai.+\+370 600 00100.+100 eurų.+Pateikiate prašymą", words(response))
    assert response.text.count("btn-primary") == 1


def test_links_to_the_coordinator_lead_to_a_way_to_write_even_without_contact_details(client, db):
    coordinator = factories.member(is_founder=True, is_coordinator=True, email="labas@example.org")
    assert 'href="/apie/#contact"' in client.get("/kaip-prisijungti/").text
    _before, contact = markup(client.get("/apie/")).split('id="contact"')
    assert f"mailto:{coordinator.email}" in contact


def test_the_decision_is_explained_by_the_rule_in_force(client, founders):
    DecisionRule.objects.create(quorum_numerator=2, quorum_denominator=3, threshold="two_thirds", voting_days=21)
    for path in ("/kaip-prisijungti/", "/apie/"):
        page = words(client.get(path))
        assert "turi balsuoti bent 4 iš 5 steigėjų" in page
        assert "21 diena" in page


def test_the_decision_is_explained_before_there_is_a_founder_or_a_rule(client, db):
    page = words(client.get("/kaip-prisijungti/"))
    assert "14 dienų" in page
    assert " iš 0 " not in page


def test_initials_stand_in_for_a_logo(db):
    names = {"„Ąžuolo“ Baldai": "ĄB", "Proftools": "P", "Kauno m. LEZ ir parkas": "KM", "UAB „Žąsis“": "Ž", "–": ""}
    assert {name: factories.member(name).initials for name in names} == names


def test_robots_keep_out_of_the_desk_and_the_accounts(client):
    lines = client.get("/robots.txt").content.decode().splitlines()
    assert lines[0] == "User-agent: *"
    assert {"Disallow: /admin/", "Disallow: /paskyra/", "Disallow: /en/account/"} <= set(lines)
    assert lines[-1] == "Sitemap: https://klasteris.example/sitemap.xml"


def test_who_finds_a_weakness_is_told_whom_to_write_to(client, db):
    """The format of security.txt is defined in RFC 9116."""

    def fields() -> dict[str, str]:
        answer = client.get("/.well-known/security.txt")
        assert answer["Content-Type"] == "text/plain; charset=utf-8"
        return dict(line.split(": ", 1) for line in answer.content.decode().splitlines())

    Identity.objects.update(contact_email="", sender_address="portalas@example.org")
    assert fields()["Contact"] == "mailto:portalas@example.org"
    factories.founder("Alfa", is_coordinator=True, email="saugumas+a@žalgiris.lt")
    found = fields()
    expires = datetime.fromisoformat(found.pop("Expires"))
    assert timedelta(days=90) < expires - timezone.now() < timedelta(days=365)
    assert expires.time() == time()  # Expiring at midnight keeps the file the same all day.
    assert found == {
        "Contact": "mailto:saugumas+a@xn--algiris-cxb.lt",
        "Preferred-Languages": "lt, en",
        "Canonical": "https://klasteris.example/.well-known/security.txt",
    }
    Identity.objects.update(contact_email="info@example.org")
    assert fields()["Contact"] == "mailto:info@example.org"


# Error pages. None of these tests may touch the database: pytest-django refuses it without the `db` fixture.


@pytest.fixture(autouse=True)
def seen_before(monkeypatch):
    """Put an identity in the process's cache, as after any earlier request."""
    monkeypatch.setattr("cluster_portal.identity.current._last", [Identity.unnamed()])


@pytest.fixture
def menu_query_fails(monkeypatch):
    """Let the query for the menus' links fail as it does while the database is unreachable."""
    monkeypatch.setattr("cluster_portal.pages.menus._load_linked_posts", Mock(side_effect=OperationalError))


@pytest.fixture
def anonymous(rf, menu_query_fails):
    """Provide an anonymous request, with Lithuanian active, that no view has handled."""
    request = rf.get("/")
    request.user = AnonymousUser()
    with translation.override("lt"):
        yield request


@pytest.mark.django_db
def test_an_ordinary_page_is_never_served_without_its_menu_links(client, menu_query_fails):
    client.raise_request_exception = False
    assert client.get("/apie/").status_code == 503


@pytest.mark.django_db
def test_a_hidden_post_looks_missing_and_every_way_to_log_in_returns_to_it(client):
    factories.event("slaptas", members_only=True)
    hidden, missing = (client.get(f"/naujienos/{slug}/?a=1&b=2").text for slug in ("slaptas", "nesamas"))
    assert hidden.replace("slaptas", "nesamas") == missing
    log_in = 'href="/paskyra/login/?next=/naujienos/slaptas/%3Fa%3D1%26b%3D2"'
    assert hidden.count(log_in) == hidden.count('href="/paskyra/login/') == 3
    assert re.findall(r'btn-primary" (href="[^"]*")', hidden) == [log_in]
    client.force_login(factories.person())
    assert re.findall(r'btn-primary" href="([^"]*)"', client.get("/nera/").text) == ["/"]


def test_an_unknown_address_is_answered_without_the_database(client, menu_query_fails, monkeypatch):
    monkeypatch.setattr("cluster_portal.pages.errors.find_public_post", Mock(side_effect=OperationalError))
    response = client.get("/nera-tokio/")
    page = markup(response)
    assert (response.status_code, dict(response.cookies)) == (404, {})
    assert "Tokio puslapio nėra" in page
    assert '<p class="other-language" lang="en">There is no page at this address.' in page
    assert "hreflang" not in page[: page.index("</head>")]
    assert "Page not found" in markup(client.get("/en/none/"))


@pytest.mark.parametrize(
    ("path", "status", "english"),
    [
        ("/nariai/nera/?a", 404, ["/en/members/nera/?a"]),
        ("/nariams/", 403, ["/en/for-members/"]),
        ("/nera-tokio/", 404, []),
    ],
)
def test_an_error_page_has_the_language_switch_if_its_path_is_known(client, applicant, path, status, english):
    client.force_login(applicant)
    response = client.get(path)
    links = re.findall(r'<a href="([^"]+)" lang="en" hreflang', unescape(markup(response)))
    assert (response.status_code, links) == (status, english)


def test_a_request_that_is_refused_before_its_path_is_resolved_has_the_language_switch(anonymous):
    assert '<a href="/en/" lang="en"' in markup(permission_denied(anonymous, PermissionDenied()))


@pytest.mark.django_db
def test_whoever_is_logged_in_is_not_told_to_log_in_for_an_unknown_address(client, applicant):
    advice = "tik prisijungus"
    assert advice in client.get("/nera-tokio/").content.decode()
    client.force_login(applicant)
    assert advice not in client.get("/nera-tokio/").content.decode()


@pytest.mark.parametrize(("language", "title"), [("lt", "Šio veiksmo atlikti negalite"), ("en", "You may not do this")])
def test_a_forbidden_page_is_told_without_the_database(anonymous, language, title):
    with translation.override(language):
        response = permission_denied(anonymous, PermissionDenied())
    assert response.status_code == 403
    assert f"<h1>{title}</h1>" in markup(response)


def test_an_expired_form_is_told_in_plain_words(anonymous):
    response = csrf_failure(anonymous)
    assert response.status_code == 403
    assert "Nieko neišsaugota" in response.content.decode()


def test_too_many_attempts_are_told_in_plain_words(anonymous):
    assert "Pabandykite po kelių minučių." in render(anonymous, "429.html").content.decode()


def test_a_failure_is_told_in_both_languages_without_database_or_context(anonymous):
    try:
        raise ZeroDivisionError
    except ZeroDivisionError:
        response = server_error(anonymous)
    page = markup(response)
    assert response.status_code == 500
    assert "<h1>Įvyko klaida</h1>" in page
    assert '<div class="other-language" lang="en">' in page


def test_a_database_that_is_away_is_told_as_such(anonymous):
    try:
        raise OperationalError
    except OperationalError:
        response = server_error(anonymous)
    assert response.status_code == 503
    assert "<h1>Portalas trumpam neveikia</h1>" in markup(response)


@pytest.mark.parametrize(
    ("condition", "status"),
    [("program_limit_exceeded", 500), ("deadlock_detected", 500), ("disk_full", 503), ("query_canceled", 503)],
)
def test_an_error_of_one_statement_is_logged_and_not_called_an_outage(
    client, db, monkeypatch, caplog, condition, status
):
    def fail():
        with transaction.atomic(), connection.cursor() as cursor:
            cursor.execute(f"DO $$ BEGIN RAISE {condition}; END $$")

    monkeypatch.setattr("cluster_portal.pages.menus._load_linked_posts", fail)
    client.raise_request_exception = False
    response = client.get("/apie/")
    assert (response.status_code, "Ji užfiksuota" in markup(response)) == (status, status == 500)
    assert any(record.levelname == "ERROR" and condition in str(record.exc_info) for record in caplog.records)


def test_the_demos_banner_does_not_say_that_email_stays_where_it_leaves(client, db, settings):
    settings.DEMO = True
    settings.EMAIL_URL = ""
    assert "laiškai neišsiunčiami" in client.get("/apie/").content.decode()
    settings.EMAIL_URL = "smtp://127.0.0.1:25"
    page = client.get("/apie/").content.decode()
    assert "Tai demonstracija: pavyzdžiai išgalvoti." in page
    assert "neišsiunčiami" not in page


def test_the_page_on_personal_data_names_the_controller_and_the_time_emails_are_kept(client, lived_in):
    RetentionPeriod.objects.create(name="email-texts", days=21)
    Member.objects.filter(is_coordinator=True).update(
        legal_name="UAB „Pažangios inovacijos“", email="duomenys@example.org", address="Vilnius, Gedimino pr. 1"
    )
    page = markup(client.get("/asmens-duomenys/"))
    for words in ("UAB „Pažangios inovacijos“", "Vilnius, Gedimino pr. 1", "21 dieną", "/paskyra/mano-duomenys/"):
        assert words in page
    assert '<a href="mailto:duomenys@example.org">' in page
    assert "21 days" in markup(client.get("/en/personal-data/"))


@pytest.mark.parametrize(
    "words",
    [
        "so its text, its sender and the members that it was for are kept permanently",
        "so you may be named without having an account",
        "They are kept, also after the membership ends, until they are replaced",
        "they are kept until the staff delete them",
        "Erased data remain in backups",
    ],
)
def test_the_page_on_personal_data_says_what_no_retention_rule_erases(client, db, words):
    assert words in markup(client.get("/en/personal-data/"))


def test_the_frame_to_copy_is_sound_whatever_the_cluster_is_called(client, db):
    Identity.objects.update(name_en='A "B" <script>', name_lt='A "B" <script>', name_genitive_lt='A "B" <script>')
    page = unescape(markup(client.get("/en/embed/")))
    assert 'title="Members of the A &quot;B&quot; &lt;script&gt;"' in page
    assert '?founders=1" title="Founders of the A &quot;B&quot; &lt;script&gt;"' in page


def test_a_search_for_one_word_that_finds_nothing_asks_for_another(client, db):
    one, several = (client.get("/paieska/", {"q": q}).content.decode() for q in ("zzzzqqq", "zzzzqqq wwwwxxx"))
    assert "Įrašykite kitą arba trumpesnį žodį." in one
    assert "Įrašykite mažiau žodžių" not in one
    assert "Įrašykite mažiau žodžių arba" in several
