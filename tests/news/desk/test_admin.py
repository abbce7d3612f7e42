"""Tests of writing news at the desk: drafts, previews, sanitised text, corrections and changed names."""

import html
import re
from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone, translation

from members.desk.merging import merge_members
from news.models import Post
from news.new_member_post import publish_new_member_post
from tests.support import factories
from tests.support.markup import markup
from tests.support.news.posts import form_url, news_post
from tests.support.processes import after

pytestmark = pytest.mark.django_db
ADD = "/admin/news/post/add/"


def data(**changes) -> dict:
    return {"title_lt": "Ąžuolų šventė", "body_lt": "Tekstas", **changes}


def test_no_script_of_djangos_moves_the_focus_or_fills_in_an_address_that_is_in_use(desk):
    page = desk.get(ADD).content.decode()
    assert "admin/js/change_form" not in page
    assert 'data-prepopulated-fields="[]"' in page


def test_a_draft_gets_its_address_from_the_lithuanian_title_and_is_not_public(desk, client):
    for _time in range(2):
        assert desk.post(ADD, data()).status_code == 302
    assert sorted(Post.objects.values_list("slug", flat=True)) == ["azuolu-svente", "azuolu-svente-2"]
    assert client.get("/naujienos/azuolu-svente/").status_code == 404


@pytest.mark.django_db(transaction=True)
def test_two_posts_of_one_title_written_at_once_get_an_address_each(coordinator):
    first = Client()
    second = Client()
    for desk in (first, second):
        desk.force_login(coordinator)
    answer = after(lambda: first.post(ADD, data()), lambda: second.post(ADD, data()))
    assert answer.status_code == 302
    assert sorted(Post.objects.values_list("slug", flat=True)) == ["azuolu-svente", "azuolu-svente-2"]


@pytest.mark.parametrize("missing", ["title_lt", "body_lt"])
def test_the_lithuanian_text_is_required_and_what_was_typed_stays(desk, missing):
    answer = desk.post(ADD, data(**{missing: "", "title_en": "Oak feast"}))
    assert (answer.status_code, Post.objects.count()) == (200, 0)
    assert missing in answer.context["adminform"].form.errors
    assert "Oak feast" in answer.content.decode()


def test_a_text_that_would_take_long_to_show_is_refused(desk):
    errors = desk.post(ADD, data(body_lt="[" * 30_007)).context["adminform"].form.errors
    assert "ištrinkite bent 7 ženklus" in errors["body_lt"][0]


def test_a_long_text_is_taken(desk):
    paragraph = "Ąžuolų šventėje [nariai](https://example.org) **kalbėjosi** apie gamybą, o svečiai klausėsi.\n\n"
    assert desk.post(ADD, data(body_lt=paragraph * 200)).status_code == 302


def test_an_address_that_is_taken_is_refused(desk):
    news_post()
    [error] = desk.post(ADD, data(slug="a")).context["adminform"].form.errors["slug"]
    assert error.startswith("Tokią nuorodos pabaigą jau turi kitas įrašas")


def test_the_preview_shows_what_is_typed_and_keeps_nothing(desk):
    old = news_post()
    for address, typed in ((ADD, data(title_en="Oak feast")), (form_url(old), data(slug="a", title_en="Oak feast"))):
        page, english = (markup(desk.post(address, {**typed, "_preview": code})) for code in ("lt", "en"))
        assert ("Tai peržiūra" in page, '<h1 lang="lt">Ąžuolų šventė</h1>' in page) == (True, True)
        assert ("This is a preview" in english, '<h1 lang="en">Oak feast</h1>' in english) == (True, True)
    assert Post.objects.get().title_lt == "Alfa"
    refused = desk.post(ADD, data(title_lt="", _preview="lt"))
    assert "Įrašykite lietuvišką antraštę." in markup(refused)
    assert 'name="title_lt"' not in markup(refused)  # A second form would create a second post.


def test_two_who_edit_one_post_do_not_overwrite_each_other(desk):
    draft = news_post()
    seen = desk.get(form_url(draft)).context["adminform"].form["seen"].value()
    desk.post(form_url(draft), data(slug="a", title_lt="Pirmas", seen=seen))
    answer = desk.post(form_url(draft), data(slug="a", title_lt="Antras", seen=seen))
    page = answer.content.decode()
    assert ("Kol rašėte, šį puslapį pakeitė coordinator@example.org" in page, 'value="Antras"' in page) == (True, True)
    assert Post.objects.get().title_lt == "Pirmas"
    again = data(slug="a", title_lt="Antras", seen=answer.context["adminform"].form["seen"].value())
    desk.post(form_url(draft), again)
    assert Post.objects.get().title_lt == "Antras"


@pytest.mark.parametrize(
    ("body", "forbidden"),
    [
        ("<script>alert(1)</script>", "alert"),
        ("<img src=x onerror=alert(1)>", "onerror"),
        ("[a](javascript:alert(1))", "javascript:"),
        ("[a](data:text/html;base64,xx)", "data:"),
        ("<a href='JaVaScRiPt:alert(1)'>a</a>", "alert"),
        ("<svg/onload=alert(1)>", "onload"),
        ("<iframe src='https://e.example'></iframe>", "iframe"),
        ("<form action='https://e.example'><input></form>", "form"),
        ("<p style='position:fixed'>a</p>", "style"),
        ("![a](https://e.example/a.png)", "e.example"),
        ("![a](//e.example/a.png)", "e.example"),
        ("![a](/\\e.example/a.png)", "/\\"),
        # Characters that browsers ignore in a URL, or that the portal strips from text, must be removed before the URL
        # is checked.
        ("![a](/&#9;/e.example/a.png)", "\t"),
        ("<img src='/&#10;/e.example/a.png'>", "e.example"),
        ("<img src='/&#8203;/e.example/a.png'>", "e.example"),
        ("![a](/&#xAD;/e.example/a.png)", "//e.example"),
        ("![a](/&#1;/e.example/a.png)", "//e.example"),
        ("<a href='java&#8203;script:alert(1)'>a</a>", "alert"),
        ("[a](&#x2060;javascript:alert%281%29)", '"javascript'),
        ("[a](ftp://e.example)", "e.example"),
        ("<math><mtext><style><img src onerror=alert(1)>", "onerror"),
    ],
)
def test_the_text_of_a_post_is_cleaned_on_the_page_and_in_the_feed(client, body, forbidden):
    news_post(status="published", body_lt=f"Tekstas {body}")
    main = markup(client.get("/naujienos/a/")).split('<div class="prose"')[1].split("</div>")[0]
    feed = markup(client.get("/naujienos/atom.xml")).split("<entry")[1]
    assert "Tekstas" in main
    # Anything that is not Markdown is shown literally as text, so only the HTML elements need to be checked.
    elements, in_feed = (" ".join(re.findall("<[^>]*>", text)) for text in (main, html.unescape(feed)))
    assert "<p>" in elements
    assert "<p>" in in_feed
    assert (forbidden in elements, forbidden in in_feed) == (False, False)


def test_own_pictures_stay_and_a_main_heading_becomes_a_section(client):
    with translation.override("lt"):
        text = news_post(body_lt="# Antraštė\n\n![a](/media/logos/a.png)").html
    assert ("<h2>Antraštė</h2>" in text, 'src="/media/logos/a.png"' in text) == (True, True)


def test_the_feed_asks_as_many_queries_for_many_posts_as_for_one(client, django_assert_num_queries):
    for number in range(20):
        news_post(slug=f"p{number}", status="published", member=factories.member())
        if number in (0, 19):
            with django_assert_num_queries(2):  # One query is for the posts and one for the cluster's identity.
                client.get("/naujienos/atom.xml")
            with django_assert_num_queries(3):
                client.get("/api/v1/news")


def test_who_saves_and_stays_is_told_that_they_may_edit_on(desk):
    sentence = "Galite redaguoti toliau."
    answer = desk.post(ADD, data(_continue="1"), follow=True)
    assert [str(message)[-len(sentence) :] for message in answer.context["messages"]] == [sentence]
    answer = desk.post(answer.request["PATH_INFO"], data(slug="azuolu-svente", _continue="1"), follow=True)
    assert [str(message)[-len(sentence) :] for message in answer.context["messages"]] == [sentence]


def test_a_correction_is_shown_below_the_post_with_its_day_in_both_languages(desk, client):
    public = news_post(status="published", body_en="Text", corrections_lt="2026-01-02: pataisyta data")
    typed = data(slug="a", body_en="Text", corrections_lt="2026-01-02: pataisyta data\npataisytas vardas")
    refused = desk.post(form_url(public), typed).context["adminform"].form.errors
    assert refused == {"corrections_en": ["Parašykite ir angliškai: naujiena turi anglišką tekstą."]}
    assert desk.post(form_url(public), {**typed, "corrections_en": "a name"}).status_code == 302
    today = f"{timezone.localdate():%Y-%m-%d}"
    shown = " ".join(re.sub("<[^>]*>", "", markup(client.get("/naujienos/a/"))).split())
    assert f"Pataisyta 2026-01-02: pataisyta dataPataisyta {today}: pataisytas vardas" in shown
    in_words = f"{timezone.localdate().day} {timezone.localdate():%B %Y}"
    assert f'Corrected <span lang="en">{in_words}: a name' in markup(client.get("/en/news/a/"))


def test_an_announcement_that_is_saved_as_it_stands_has_not_changed(desk):
    announced = publish_new_member_post(factories.member("Beta", summary_lt="Gamina."))
    shown = desk.get(form_url(announced)).context["adminform"].form
    desk.post(form_url(announced), {name: shown[name].value() or "" for name in shown.fields})
    saved = Post.objects.get()
    assert (saved.body_lt, saved.body_en) == (announced.body_lt, announced.body_en)


def test_a_table_is_a_table_and_a_list_needs_no_empty_line_before_it(client):
    news_post(
        status="published", body_lt="Vietos:\n1. Kaunas\n2. Alytus\n\n| Metai | Nariai |\n| --- | ---: |\n| 2026 | 7 |"
    )
    page = markup(client.get("/naujienos/a/"))
    assert "<li>Kaunas</li>" in page
    assert '<div class="table-scroll" tabindex="0"><table>' in page
    assert '<td align="right">7</td>' in page


def test_a_post_says_what_it_lacks_in_english(desk):
    assert "Dar neišversta į anglų kalbą:" not in markup(desk.get(ADD))
    page = markup(desk.get(form_url(news_post(title_en="Alpha", summary_lt="Trumpai"))))
    assert "Dar neišversta į anglų kalbą: santrauka, tekstas" in page


def test_a_title_that_ends_in_a_quotation_is_quoted_with_one_mark(desk):
    notices = desk.post(ADD, data(title_lt="Įmonė „Alfa“", _continue="1"), follow=True).context["messages"]
    (words,) = [re.sub("<[^>]*>", "", str(message)) for message in notices]
    assert ("„Įmonė „Alfa“" in words, "““" in words) == (True, False)


def test_a_post_with_the_former_name_of_its_member_waits_until_it_is_corrected(desk):
    member = factories.member("Alfa-Beta")
    other = factories.member("Delta")
    late = news_post(member=member, title_lt="Įmonės naujienos", body_lt="„Alfa\\-Beta“ atidarė cechą.")
    news_post(slug="b", member=other, title_lt="Delta atidarė cechą")
    assert not Post.objects.misnamed()
    member.name = "Gama"
    member.save()
    other.name = "Delta Plius"
    other.save()
    Post.objects.filter(slug="b").update(title_lt="Delta Plius atidarė cechą")
    assert [found.pk for found in Post.objects.misnamed()] == [late.pk]
    waiting = desk.get("/admin/?show=housekeeping").content.decode()
    assert waiting.partition("Pataisyti buvusį nario pavadinimą")[2].find(form_url(late)) > 0
    desk.post(form_url(late), data(slug="a", member=member.pk, body_lt="Gama atidarė cechą."))
    assert not Post.objects.misnamed()


def test_posts_with_the_name_of_a_record_that_was_merged_away_wait_too(coordinator):
    kept = factories.member("Gama")
    other = factories.member("Alfa")
    planned = news_post(member=other, title_lt="Alfa atidaro cechą", published_at=timezone.now() + timedelta(days=3))
    news_post(slug="b", member=other, title_lt="Atidaromas cechas")
    assert not Post.objects.misnamed()
    merge_members(kept, other, {}, coordinator)
    found = Post.objects.misnamed().get()
    assert found == planned
    assert timezone.now() - found.renamed_at < timedelta(minutes=1)
