"""Tests of the desk's forms that have the text editor. Its script is tested in `tests/journeys/test_editor.py`."""

import pytest
from bs4 import BeautifulSoup

from cluster_portal.mail.models import Wording
from news.models import Post
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.posts import form_url

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("no_rendering_under_locks")]
# The editor would write each part of this text differently.
STORED = "Planas\n======\n\n* __vienas__\n* du\n"
CHANGED = "<p>Tai <strong>svarbu</strong></p>"


@pytest.fixture
def post():
    return Post.objects.create(title_lt="Planas", slug="planas", body_lt=STORED)


def in_editor(answer):
    """Return the HTML with which the page's first editor opens."""
    return BeautifulSoup(answer.text, "html.parser").select_one(".editor")["data-html"]


def test_an_untouched_text_is_saved_as_it_was_and_a_changed_one_as_markdown(desk, post):
    def save(**fields):
        assert desk.post(form_url(post), filled_in(desk.get(form_url(post)), "body_lt") | fields).status_code == 302
        return Post.objects.get().body_lt

    assert save(title_lt="Kitas") == STORED
    assert save(body_lt_html=CHANGED) == "Tai **svarbu**"
    assert save(body_lt=" Be _skriptų_\n\nirgi\n") == "Be _skriptų_\n\nirgi"


def test_a_refused_form_and_a_preview_have_the_changed_text(desk, post):
    fields = filled_in(desk.get(form_url(post)), "body_lt") | {"body_lt_html": CHANGED}
    refused = desk.post(form_url(post), fields | {"title_lt": ""})
    assert (in_editor(refused), filled_in(refused, "body_lt")["body_lt"].strip()) == (CHANGED, "Tai **svarbu**")
    assert CHANGED in desk.post(form_url(post), fields | {"_preview": "lt"}).text


@pytest.mark.parametrize(
    ("html", "error", "kept"),
    [
        ("<p></p>", "Įrašykite lietuvišką tekstą", ""),
        ("<p>" + "*" * 15_001 + "</p>", "ištrinkite bent 2 ženklus", "<p>" + "*" * 15_001 + "</p>"),
        ("<blockquote>" * 30 + "<p>*a*</p><p>&lt;b&gt;</p>", "per sudėtingas", "<p>*a*</p>\n<p>&lt;b&gt;</p>"),
    ],
    ids=["empty", "too long as Markdown", "too deep"],
)
def test_a_text_past_a_limit_is_refused_and_its_words_are_kept(desk, post, html, error, kept):
    answer = desk.post(form_url(post), filled_in(desk.get(form_url(post)), "body_lt") | {"body_lt_html": html})
    assert error in answer.context["adminform"].form.errors["body_lt"][0]
    assert (in_editor(answer), Post.objects.get().body_lt) == (kept, STORED)


def test_a_colleagues_edit_is_quoted_without_markup(desk, post):
    fields = filled_in(desk.get(form_url(post)), "body_lt")
    Post.objects.update(body_lt="## Kolegos\n\n**tekstas**")
    answer = desk.post(form_url(post), fields | {"body_lt_html": CHANGED})
    assert "„Kolegos\ntekstas“" in answer.context["adminform"].form.non_field_errors()[0]
    assert in_editor(answer) == CHANGED


def test_the_changed_text_of_a_deleted_post_can_be_copied_with_its_formatting(desk, post):
    url = form_url(post)
    fields = filled_in(desk.get(url), "body_lt")
    post.delete()
    answer = desk.post(url, fields | {"body_lt_html": CHANGED})
    assert (answer.status_code, CHANGED in answer.text) == (410, True)


def test_a_members_description_has_the_simple_editor_at_the_desk(desk):
    member = factories.member("Alfa", description_lt="- **a**")
    assert in_editor(desk.get(f"/admin/members/member/{member.pk}/change/")) == "<ul><li>**a**</li></ul>"


def test_the_wording_of_an_email_keeps_its_placeholders(desk):
    url = "/admin/mail/wording/edit/lt/news/emails/news_post/"
    page = desk.get(url)
    assert '<p><a href="{post}">Skaityti naujieną</a></p>' in in_editor(page)
    html = '<blockquote><p>{summary}</p></blockquote><p><a href="{post}">Plačiau</a></p>'
    fields = filled_in(page, "text") | {"text_html": html}
    assert "Plačiau" in desk.post(url.replace("/edit/", "/preview/"), fields).text
    desk.post(url, fields)
    assert Wording.objects.get().text == "> {summary}\n\n[Plačiau]({post})"
