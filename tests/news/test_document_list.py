"""Tests of the page “Documents”, its card on the members' start page, and the search for files by name."""

from datetime import timedelta

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from cluster_portal.country.lt.search import query_words
from cluster_portal.pages.search import DOCUMENTS_SHOWN
from members.models import Member, Representative
from news.document_list import ON_START_PAGE, PAGE_SIZE
from news.models import Document, Post
from tests.support import factories
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
PAGE = "/nariams/dokumentai/"
SEARCH = "/paieska/"


@pytest.fixture
def ona(client):
    """Log in a person who represents an active member."""
    person = factories.person("ona@example.org")
    Representative.objects.create(member=factories.member("Alfa"), user=person, role="editor")
    client.force_login(person)
    return person


def days_ago(days):
    return timezone.now() - timedelta(days)


def attached(name, uploaded_days_ago=0, **fields):
    """Create a post, which is public unless `fields` say otherwise, and attach a file to it."""
    usual = {"title_lt": "Susirinkimas", "body_lt": "Tekstas", "status": "published", "published_at": days_ago(30)}
    post = Post.objects.create(slug=f"irasas-{Post.objects.count()}", **{**usual, **fields})
    document = post.documents.create(name=name, content_type="application/pdf", size=2048)
    post.documents.update(uploaded_at=days_ago(uploaded_days_ago))
    return document


def listed(client, **query):
    return [document.name for document in client.get(PAGE, query).context["page_obj"]]


def found(client, query, **others):
    return [document.name for document in client.get(SEARCH, {"q": query, **others}).context["documents"]]


def test_files_are_ordered_by_the_time_from_which_they_could_be_opened(client, ona):
    attached("Attached later.pdf", uploaded_days_ago=1)
    attached("Old.pdf", uploaded_days_ago=30)
    attached("Published later.pdf", uploaded_days_ago=40, published_at=days_ago(2))
    assert listed(client) == ["Attached later.pdf", "Published later.pdf", "Old.pdf"]


def test_a_row_leads_to_the_file_and_to_its_post(client, ona):
    document = attached("Planas 2027.xlsx")
    page = markup(client.get(PAGE))
    assert f'<a href="{document.get_absolute_url()}" translate="no">Planas 2027</a>' in page
    assert f'<a href="{document.post.get_absolute_url()}" lang="lt">Susirinkimas</a>' in page
    assert "XLSX · <time" in page


def test_an_empty_page_says_where_documents_come_from(client, ona):
    assert "Dokumentų dar nėra" in markup(client.get(PAGE))
    assert "Naujausi dokumentai" not in markup(client.get("/nariams/"))


def test_the_filter_appears_with_a_second_page_and_stays_while_it_is_used(client, ona):
    for number in range(PAGE_SIZE):
        attached(f"Skaidrės {number}.pdf")
    assert 'name="q"' not in markup(client.get(PAGE))

    attached("Protokolas.pdf", uploaded_days_ago=9)
    assert 'name="q"' in markup(client.get(PAGE))
    assert listed(client, page=2) == listed(client, q="protokolai") == ["Protokolas.pdf"]
    nothing = markup(client.get(PAGE, {"q": "%"}))
    assert 'name="q" value="%"' in nothing
    assert "Nieko neradome" in nothing


def test_the_start_page_opens_the_newest_files_in_one_press(client, ona):
    documents = [attached(f"{days}.pdf", days, members_only=True) for days in range(ON_START_PAGE + 1)]
    page = markup(client.get("/nariams/"))
    is_shown = [f'href="{document.get_absolute_url()}"' in page for document in documents]
    assert is_shown == [True] * ON_START_PAGE + [False]


def test_only_files_of_published_posts_that_the_user_may_read_are_listed_or_found(client, ona, coordinator):
    attached("Planas viešas.pdf")
    attached("Planas nariams.pdf", members_only=True, uploaded_days_ago=1)
    attached("Planas juodraštis.pdf", status="draft")
    attached("Planas rytojui.pdf", published_at=days_ago(-1))

    for reader in (coordinator, ona):
        client.force_login(reader)
        assert listed(client) == found(client, "planas") == ["Planas viešas.pdf", "Planas nariams.pdf"]
    Member.objects.filter(name="Alfa").update(status=Member.Status.SUSPENDED)
    assert found(client, "planas") == ["Planas viešas.pdf"]
    client.logout()
    assert found(client, "planas") == ["Planas viešas.pdf"]


def test_a_person_without_access_is_told_whom_the_page_is_for(client, applicant):
    client.force_login(applicant)
    response = client.get(PAGE)
    assert response.status_code == 403
    assert "no-store" in response["Cache-Control"]
    assert f"Esate prisijungę adresu {applicant.email}." in markup(response)


def test_a_name_is_found_however_its_words_are_typed():
    name = "Steigėjų_susirinkimo-protokolas.2026-01.pdf"
    attached(name)
    attached("Biudžetas.xlsx")
    for query in (name, "STEIGĖJŲ", "steigeju", "protokolai", "protok", "susirinkimas 2026", "protokolas.pdf", "pdf"):
        assert [document.name for document in Document.objects.named(query_words(query))] == [name], query
    for query in ("protokolas.xlsx", "protokolas 2025", "_", "' | !"):
        assert not Document.objects.named(query_words(query)), query


def test_a_word_of_a_file_name_is_not_corrected_to_a_similar_word(client):
    attached("Planas.pdf", title_lt="Klanas")
    response = client.get(SEARCH, {"q": "planas"})
    assert [document.name for document in response.context["documents"]] == ["Planas.pdf"]
    assert response.context["did_you_mean"] == ""
    assert "Nieko neradome" not in markup(response)


def test_a_corrected_word_finds_files_too(client):
    attached("Protokolas.pdf", title_lt="Protokolas")
    assert found(client, "protoklas") == ["Protokolas.pdf"]


def test_the_search_links_to_further_files_only_for_those_who_may_open_the_page(client, ona):
    link = f'href="{PAGE}?q=planas"'
    for number in range(DOCUMENTS_SHOWN):
        attached(f"Planas {number}.pdf")
    assert link not in markup(client.get(SEARCH, {"q": "planas"}))

    attached("Planas.pdf")
    assert len(found(client, "planas")) == DOCUMENTS_SHOWN
    assert link in markup(client.get(SEARCH, {"q": "planas"}))
    client.logout()
    assert PAGE not in markup(client.get(SEARCH, {"q": "planas"}))


@pytest.mark.parametrize("path", [PAGE, f"{SEARCH}?q=planas", "/nariams/"])
def test_more_files_need_no_more_queries(client, ona, django_assert_num_queries, path):
    attached("Planas.pdf")
    client.get(path)
    with CaptureQueriesContext(connection) as with_one:
        client.get(path)
    count = len(with_one)
    for number in range(8):
        attached(f"Planas {number}.pdf")
    with django_assert_num_queries(count):
        client.get(path)
