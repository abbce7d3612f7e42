"""Tests that a short text cannot grow into a huge page."""

import pytest
from django.db import transaction

from cluster_portal.base.database import lock_table
from news.models import Post, Proposal
from news.text import markdown_to_html
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.forms import filled_in
from tests.support.news.posts import invitation
from tests.support.news.proposals.proposing import NEW, NEWS, editor_of

pytestmark = pytest.mark.django_db


def padded(columns, rows):
    """Return a Markdown table whose rows, after the first, are a single bar."""
    return "|" * (columns + 1) + "\n" + "|-" * columns + "\n|" * (rows - 1)


FOUR_TABLES = "\n\n".join([padded(240, 241)] * 4)
MERGED = '<table><tbody><tr><td colspan="900" rowspan="9">a</td></tr>' + "<tr></tr>" * 8 + "</tbody></table>"
OVERSIZE = {
    "four tables": FOUR_TABLES,
    "many small tables": "\n\n".join([padded(20, 20)] * 11),
    "in a quotation": "> " + padded(100, 100).replace("\n", "\n> "),
    "one long row": padded(2, 100) + "a|" * 100,
    "merged": MERGED,
    "loosely written": "<TABLE><TD COLSPAN=' +900px' rowspan=0>a" + "<tr>" * 8,
    "short HTML rows": "<table><tr>" + "<td>" * 100 + "<tr><td>" * 100,
    "nested": f"<table><tr><td>{MERGED}</td></tr></table>",
    "unclosed tags": "<p>" + "".join(f"<b a={number}>" for number in range(270)) + "<p>x" * 600,
}


@pytest.fixture
def author():
    return browser_of(editor_of(factories.member()))


@pytest.mark.parametrize("name", OVERSIZE)
def test_an_oversize_proposal_is_refused_and_stays_as_typed(author, name):
    answer = author.post(NEW, NEWS | {"body": OVERSIZE[name]})
    assert not Proposal.objects.exists()
    assert answer.context["form"].has_error("body", "oversize")
    assert filled_in(answer, "kind")["body"].strip() == OVERSIZE[name]
    assert len(answer.text) < 50_000


def test_a_long_link_that_is_repeated_stays_as_typed_once_the_page_is_large():
    html = markdown_to_html("[a] " * 600 + "\n\n[a]: /" + "a" * 2400)
    assert html.count("<a ") + html.count("[a]") == 600
    assert len(html) < 110_000


@pytest.mark.parametrize(("columns", "status"), [(800, 302), (801, 200)])
def test_the_limit_applies_to_the_editors_html(author, columns, status):
    rows = f'<tr><td colspan="{columns}"><p>a</p></td></tr>' * 5
    assert author.post(NEW, NEWS | {"body_html": f"<table><tbody>{rows}</tbody></table>"}).status_code == status


def test_the_page_that_refuses_an_applicant_builds_no_table(applicant):
    answer = browser_of(applicant).post(NEW, NEWS | {"body": FOUR_TABLES})
    assert (answer.status_code, "|-" * 240 in answer.text) == (403, True)


def test_a_stored_oversize_text_opens_without_its_tables(client):
    event = factories.event(body_lt=f"**Kaina** <s>120</s> 90\n\n{FOUR_TABLES}\n\n{MERGED}")
    for html in (client.get(event.get_absolute_url()).text, invitation(event).html):
        assert "<strong>Kaina</strong> <s>120</s> 90" in html
        assert ("|-" * 240 in html, len(html) < 50_000) == (True, True)


@pytest.mark.parametrize("name", ["body_lt", "body_en"])
def test_the_desk_saves_an_oversize_text_only_while_it_is_unchanged(desk, name):
    post = Post.objects.create(title_lt="Planas", slug="planas", body_lt=MERGED, body_en=MERGED)
    url = f"/admin/news/post/{post.pk}/change/"
    page = desk.get(url)
    assert 'class="editor"' not in page.text
    fields = filled_in(page, "body_lt")
    refused = desk.post(url, fields | {name: MERGED * 2})
    assert refused.context["adminform"].form.has_error(name, "oversize")
    assert desk.post(url, fields | {"title_lt": "Kitas"}).status_code == 302


def test_rendering_under_a_lock_is_noticed(no_rendering_under_locks):
    early = Post(body_lt="Anksti")
    early.render_ahead()
    with transaction.atomic():
        lock_table(Post)
        assert (early.beginning, Post(body_lt="Vėlai").beginning) == ("Anksti", "Vėlai")
    assert Post(body_lt="Po to").beginning == "Po to"
    assert len(no_rendering_under_locks) == 1
    no_rendering_under_locks.clear()
