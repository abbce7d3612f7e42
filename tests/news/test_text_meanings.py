"""Tests that every output gives a stored text the meaning that `tests/support/text_meanings.py` expects."""

import json

import pytest
from bs4 import BeautifulSoup
from django.core.exceptions import ValidationError
from lxml import etree

from cluster_portal.base.forms.changes import format_field_value, get_forward_field
from news.mail.mail_kinds import post_summary
from news.models import Post
from news.text import markdown_to_html
from tests.support import factories
from tests.support.news.posts import invitation
from tests.support.text_meanings import MEANINGS, Meaning, as_read

pytestmark = pytest.mark.django_db
# These are typed as Markdown, without the editor.
TYPED = [
    Meaning(
        "tildes", "Kaina ~~120~~ 90 Eur, 10<sup>6</sup> ciklų", (r"Kaina 90 Eur, 10(⁶|\^\(6\))",), ("Kaina ~*120",)
    ),
    Meaning("asterisks", "Lakštas 2*1250*2500, 3mm*40mm*50mm", (r"2\*1250\*2500, 3mm\*40mm\*50mm",)),
    Meaning("asterisks at letters", "Įvorė 20*Ø40*Ø50 (L*d*D)", (r"20\*Ø40\*Ø50 \(L\*d\*D\)",)),
    Meaning("diameter", "Ø\t40 mm\n§  5 dalis", ("Ø 40 mm", "§ 5 dalis")),
    Meaning("long row", "|Detalė|Kiekis|\n|-|-|\n|Įvorė|400|60|", (r"Kiekis \| –", r"Įvorė \| 400 \| 60")),
    Meaning("skipped numbers", "2019. Įkurta\n2023. Plėtra", (r"2019\. Įkurta 2023\. Plėtra",)),
    Meaning("leading signs", ">5 mm\n>=8 mm\n+ 5 °C\n\n- >20 t", (r">5 mm >=8 mm \+ 5 °C", ">20 t")),
    Meaning("sizes like tags", "Varžtai <M8 ir >M12", ("<M8 ir >M12",)),
    Meaning("footnotes", "Kaina [1]\n\n[1]: 20\n\n[2]: nemokamai", (r"Kaina \[1\] \[1\]: 20 \[2\]: nemokamai",)),
    Meaning("dates like items", "1. Kava\n\n2026.\n\n2027. 05. 02.", (r"Kava 2026\. 2027\. 05\. 02\.",)),
    Meaning("empty first cell", "A | B | C\n--|--|--\n | 2 | 3\n | 4 |", (r"– \| 2 \| 3", r"– \| 4 \| –")),
    Meaning("tabs", "Markė\tStoris\tKaina\nS355\t\t950\n\t3\t870", (r"S355 \| – \| 950", r"– \| 3 \| 870")),
    Meaning("struck item", "1. Kava\n2. ~~Pietūs~~\n3. Ekskursija", (r"3\. Ekskursija",), ("Pietūs",)),
]


def publish_news(body):
    Post.objects.create(slug="naujiena", title_lt="Naujiena", body_lt=body, status="published")


def element(answer, selector):
    return BeautifulSoup(answer.text, "html.parser").select_one(selector)


@pytest.mark.parametrize("meaning", MEANINGS + TYPED, ids=lambda meaning: meaning.name)
def test_a_post_means_the_same_in_every_output(client, meaning):
    event = factories.event(venue="Utena", body_lt=f"Žiūrėkite.\n\n{meaning.html}")
    publish_news(event.body_lt)
    page = client.get(event.get_absolute_url())
    mail = invitation(event)
    feed = etree.fromstring(client.get("/naujienos/atom.xml").content)
    outputs = {
        "page": as_read(str(element(page, ".prose[lang]"))),
        "link preview": element(page, "[property='og:description']")["content"],
        "card": element(client.get("/naujienos/"), ".summary").text,
        "feed": as_read(feed.findtext("{*}entry/{*}summary")),
        "plain invitation": mail.text,
        # The inbox's preview repeats the plain text, and must not make up for a fault in the body.
        "HTML invitation": as_read(mail.html.partition("</div>")[2]),
        "email to subscribers": post_summary({"post": event}),
        "history": format_field_value(get_forward_field(Post, "body_lt"), event.body_lt),
    }
    assert {name: faults for name, text in outputs.items() if (faults := meaning.faults_in(text))} == {}
    excerpt = element(client.get("/paieska/", {"q": "žiūrėkite"}), "mark").parent.text
    assert excerpt.partition("Žiūrėkite.")[2].strip().removesuffix("…") in outputs["card"]


def test_a_search_quotes_no_struck_words(client):
    factories.event(body_lt="<s>Šiais metais visi mūsų nariai ir svečiai dalyvauja nemokamai.</s> Kaina 90 Eur.")
    assert "svečiai dalyvauja" not in client.get("/paieska/", {"q": "nemokamai"}).text


def test_a_card_cuts_no_number(client):
    publish_news("Žodis " * 32 + "už 12 500 000 Eur per metus.")
    assert element(client.get("/naujienos/"), ".summary").text.endswith("Žodis už…")


def test_typed_signs_reach_the_api_the_calendar_and_the_exports(client):
    typed = "10⁶ ar 1½ ar 80 µm už ~~120~~ 90"
    factories.event(summary_lt=typed)
    member = factories.member(summary_lt=typed, description_lt=typed)
    api = ["/api/v1/news", "/api/v1/events", f"/api/v1/members/{member.slug}", "/nariai/export.json"]
    files = ["/renginiai/kalendorius.ics", "/nariai/export.csv", member.get_absolute_url()]
    assert [url for url in api if typed not in str(json.loads(client.get(url).getvalue()))] == []
    assert [url for url in files if typed not in client.get(url).getvalue().decode()] == []


def test_the_url_of_a_post_joins_no_digits():
    assert Post.free_slug("10⁶ ciklų, 1½ colio, CO₂") == "10-6-ciklu-1-1-2-colio-co2"


def test_italics_may_end_before_the_ending_of_a_word():
    assert markdown_to_html("*Word*e: **L*d*D**") == "<p><em>Word</em>e: <strong>L*d*D</strong></p>"
    assert markdown_to_html("*Momentas 40 N*m*") == "<p><em>Momentas 40 N*m</em></p>"
    assert markdown_to_html("*ilgis*aukštis, mm*") == "<p><em>ilgis*aukštis, mm</em></p>"
    assert markdown_to_html("*MS Excel*iui") == "<p><em>MS Excel</em>iui</p>"
    assert markdown_to_html("*Klampa 5 mPa*s") == "<p>*Klampa 5 mPa*s</p>"


@pytest.mark.parametrize(
    "url", ["https://example.org/", "/apie/", "apie/", "<tel:+37061234567>", "\n#programa", "../5/"]
)
def test_a_link_may_refer_to_a_url_below_it(url):
    assert as_read(markdown_to_html(f"[Čia][1]\n\n[1]: {url}")).strip() == "Čia"


@pytest.mark.parametrize(
    "css",
    [
        "td b {text-decoration: none} .old {text-decoration: line-through}",
        "@list l0:level1 {font-family: Symbol}",
        "a img {display: block}",
        ".old {display: none} @media print {.old {display: block} p {display: none}}",
    ],
)
def test_a_style_sheet_whose_meaning_is_kept_is_accepted(css):
    typed = f"<style>{css}</style>"
    assert Post._meta.get_field("body_lt").clean(typed, None) == typed


@pytest.mark.parametrize(
    "css",
    [
        "td b {text-decoration: line-through}",
        "@media print and (color), screen {b {text-decoration: line-through}}",
        ".old {display: none !important} a img {display: block}",
        ".old {display: none} @media screen {p {display: block}}",
        ".price .old {display: none}",
        "@media screen {.old {visibility: hidden}}",
        ".old {display: none} .price p {display: block}",
    ],
)
def test_a_style_sheet_whose_meaning_would_be_lost_is_refused(css):
    with pytest.raises(ValidationError) as refusal:
        Post._meta.get_field("body_lt").clean(f"<style>{css}</style>", None)
    assert refusal.value.code == "style_sheet"
