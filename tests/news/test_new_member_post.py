"""Tests of the announcement of a new member: grammatical gender, quotation marks and facts."""

from io import BytesIO
from random import Random
from urllib.parse import urlsplit

import pytest
from django.core.files.base import ContentFile
from django.db import transaction
from django.utils import translation
from lxml import html
from PIL import Image

from cluster_portal.identity.current import identity
from cluster_portal.identity.models import Identity
from members.models import Member
from news.models import Post
from news.new_member_post import AnnouncementTexts, new_member_post_titles, publish_new_member_post
from tests.support import factories, longest_values
from tests.support.uploads import encoded

pytestmark = pytest.mark.django_db

NAMES = [
    (
        "Marijampolės LEZ",
        "UAB „Marijampolės laisvosios ekonominės zonos valdymo bendrovė“",
        "company",
        "„Marijampolės LEZ“",
        "nare",
    ),
    ("Aedilis", "", "company", "„Aedilis“", "nare"),
    ("UAB „Baltled“", "", "company", "UAB „Baltled“", "nare"),
    ("UAB Proftools", "", "company", "UAB „Proftools“", "nare"),
    ("Proftools, UAB", "", "company", "UAB „Proftools“", "nare"),
    ("Saulės parkas", "UAB „Saulės parkas“", "company", "„Saulės parkas“", "nare"),
    ("Matavimo institutas", "AB „Matavimo institutas“", "other", "„Matavimo institutas“", "nare"),
    ("Dirbtuvė", "MB „Dirbtuvė“", "other", "„Dirbtuvė“", "nare"),
    ("Kauno technologijos universitetas", "", "institution", "Kauno technologijos universitetas", "nariu"),
    ("KTU", "Kauno technologijos universitetas", "institution", "„KTU“", "nariu"),
    ("Vilniaus universiteto Verslo mokykla", "", "institution", "Vilniaus universiteto Verslo mokykla", "nare"),
    ("Lietuvos energetikos institutas", "", "institution", "Lietuvos energetikos institutas", "nariu"),
    ("Fizinių ir technologijos mokslų centras", "", "institution", "Fizinių ir technologijos mokslų centras", "nariu"),
    ("Kauno kolegija", "", "institution", "Kauno kolegija", "nare"),
    ("Lietuvos mokslų akademija", "", "institution", "Lietuvos mokslų akademija", "nare"),
    (
        "Kauno mokslo ir technologijų parkas",
        "VšĮ „Kauno mokslo ir technologijų parkas“",
        "other",
        "Kauno mokslo ir technologijų parkas",
        "nariu",
    ),
    ("VšĮ Saulėtekio parkas", "", "other", "VšĮ Saulėtekio parkas", "nariu"),
    ("VšĮ „Inovacijų centras“", "", "other", "VšĮ „Inovacijų centras“", "nare"),
    ("Kauno laisvoji ekonominė zona", "", "other", "Kauno laisvoji ekonominė zona", "nare"),
    ("Pramonės plėtros fondas", "", "other", "Pramonės plėtros fondas", "nariu"),
    ("Lazerių klasteris", "", "other", "Lazerių klasteris", "nariu"),
    ("Inžinerijos tinklas", "", "other", "Inžinerijos tinklas", "nariu"),
    ("Asociacija „Žinių forumas“", "", "other", "Asociacija „Žinių forumas“", "nare"),
    ("Gamintojų asociacija", "", "other", "Gamintojų asociacija", "nare"),
    ("LINPRA", "Lietuvos inžinerinės pramonės asociacija", "other", "„LINPRA“", "nare"),
    ("Sunrise", "", "other", "„Sunrise“", "nariu"),
    ("Baltic Science Park", "", "other", "„Baltic Science Park“", "nariu"),
]


@pytest.mark.parametrize(("name", "legal_name", "kind", "subject", "noun"), NAMES, ids=[row[0] for row in NAMES])
def test_the_lithuanian_title_has_the_gender_and_quotation_marks_of_the_name(name, legal_name, kind, subject, noun):
    title, _english = new_member_post_titles(Member(name=name, legal_name=legal_name, kind=kind))
    assert title == f"{subject} tapo Gamybos inovacijų slėnio klasterio {noun}"


def test_the_english_title_gives_the_bare_name():
    title = new_member_post_titles(Member(name="Marijampolės LEZ"))[1]
    assert title == "Marijampolės LEZ joins the Production Innovation Valley cluster"


def read(post, language):
    """Return the post's paragraphs as plain text."""
    with translation.override(language):
        return [" ".join(one.text_content().split()) for one in html.fromstring(post.html).xpath("//p")]


def test_the_post_is_a_short_article_in_both_languages(founders):
    member = factories.member("Raštas", legal_name='UAB "Raštas"', municipality_id="LT-15", offers=["laiptai"])
    texts = AnnouncementTexts(quotation_lt="Augsime.", speaker_lt="Ona, vadovė", closing_lt="Sveiki!\n\nLaukėme.")
    post = publish_new_member_post(member, texts)
    assert read(post, "lt") == [
        "Prie klasterio prisijungė UAB „Raštas“ (Kaunas). Dabar klasteris vienija 6 narius.",
        "„Augsime.“",
        "Ona, vadovė",
        "Sveiki!",
        "Laukėme.",
    ]
    assert read(post, "en") == [
        "UAB „Raštas“, based in Kaunas, has joined the cluster, which now has 6 members.",
        "„Augsime.“",
        "Ona, vadovė",
    ]
    assert '<span lang="lt">„Augsime.“</span>' in post.body_en
    assert "(/en/members/rastas/)" in post.body_en


@pytest.mark.parametrize("typed", ["UAB Alfa", "Alfa, UAB", 'UŽDAROJI AKCINĖ BENDROVĖ "Alfa"'])
def test_a_companys_legal_name_is_written_in_the_usual_way(typed):
    assert "[UAB „Alfa“]" in publish_new_member_post(factories.member("Alfa", legal_name=typed)).body_lt


@pytest.mark.parametrize("typed", ["Augsime.", '"Augsime."', "„Augsime.“", ',,Augsime."'])
def test_a_quotation_gets_one_pair_of_marks(typed):
    post = publish_new_member_post(factories.member(), AnnouncementTexts(quotation_lt=typed, speaker_lt="Ona"))
    assert read(post, "lt")[1] == "„Augsime.“"


@pytest.mark.parametrize(
    "typed",
    ["A*b*_c_ [x](http://e.lt) <b>&amp; #1", "1. `UAB`", "2) Kėdės", "# A", "- A", "+ A", "> A", "---", "~~~", "==="],
)
def test_what_people_typed_is_shown_letter_for_letter(typed):
    texts = AnnouncementTexts(quotation_en=typed, speaker_en=typed, closing_en=typed)
    post = publish_new_member_post(factories.member("Alfa", legal_name=typed), texts)
    assert read(post, "en") == [f"{typed} has joined the cluster, which now has 1 member.", f"“{typed}”", typed, typed]


def test_a_plain_text_stands_in_the_post_without_backslashes():
    words = "Gamina stakles (ir dalis) Alytuje, Kaune & Rygoje. Dirba 5-ioms šalims!"
    assert words in publish_new_member_post(factories.member(), AnnouncementTexts(closing_lt=words)).body_lt


def test_the_page_has_the_live_card_the_clusters_introduction_and_a_share_picture_with_the_logo(client):
    logo = ContentFile(encoded(Image.new("RGB", (400, 100), "red")), name="a.png")
    member = factories.member("Alfa", summary_lt="Gamina laiptus.", logo=logo)
    post = publish_new_member_post(member)
    Member.objects.update(offers=["turėklai"])
    page = html.fromstring(client.get(post.get_absolute_url()).text)
    text = page.xpath("string(//main)")
    assert [text.count(words) for words in ("Gamina laiptus.", "Turėklai", identity().introduction_lt)] == [1, 1, 1]
    picture = client.get(urlsplit(page.xpath("//meta[@property='og:image']/@content")[0]).path)
    assert Image.open(BytesIO(picture.content)).convert("RGB").getpixel((200, 150)) == (255, 0, 0)


def test_announcements_of_namesakes_get_addresses_of_their_own(db):
    member = factories.member("Aedilis")
    assert [publish_new_member_post(member).slug, publish_new_member_post(member).slug] == [
        "aedilis-tapo-nare",
        "aedilis-tapo-nare-2",
    ]


def test_an_announcement_goes_with_the_transaction_that_made_it(db):
    with transaction.atomic():
        publish_new_member_post(factories.member("Aedilis"))
        transaction.set_rollback(True)
    assert Post.objects.count() == 0


def test_long_names_are_shortened_to_fit_the_titles(db):
    random = Random(1)
    Identity.objects.update(**longest_values.texts(random, Identity, "name_genitive_lt", "name_en"))
    member = factories.member(longest_values.texts(random, Member, "name")["name"])
    post = publish_new_member_post(member)
    assert post.title_lt.startswith(f"„{member.name}“ tapo ")
    assert post.title_en.startswith(f"{member.name} joins the ")


def test_the_lead_says_whose_words_it_has():
    member = factories.member("Laipta", summary_lt="Gaminame laiptus ir turėklus.", summary_en="We make stairs.")
    post = publish_new_member_post(member)
    assert post.summary_lt == "„Laipta“ prisistato: „Gaminame laiptus ir turėklus.“"
    assert post.summary_en == "Laipta introduces itself: “We make stairs.”"


def test_an_english_summary_is_introduced_in_lithuanian():
    post = publish_new_member_post(factories.member("Laipta", summary_lt="", summary_en="We make stairs."))
    assert post.summary_lt == "„Laipta“ prisistato: „We make stairs.“"
    assert post.summary_en == "Laipta introduces itself: “We make stairs.”"


@pytest.mark.parametrize("name", ["Laipta", "UAB „Laipta“"])
def test_a_summary_that_names_the_member_needs_no_introduction(name):
    member = factories.member(name, summary_lt="„Laipta“ gamina laiptus.")
    assert publish_new_member_post(member).summary_lt == "„Laipta“ gamina laiptus."


def test_the_longest_summary_is_quoted_whole():
    member = factories.member(**longest_values.texts(Random(1), Member, "name", "summary_lt", "summary_en"))
    assert member.summary_en in publish_new_member_post(member).summary_en


@pytest.mark.parametrize(
    ("typed", "shown"),
    [
        ("„Norime augti kartu“, - sako vadovė.", "„Norime augti kartu“, – sako vadovė."),
        ('Vadovė sako: "Augsime."', "Vadovė sako: „Augsime.“"),
        ("Pasak vadovės, „augsime“.", "Pasak vadovės, „augsime“."),
        ('Kuriame "Alfos" baldus.', "„Kuriame „Alfos“ baldus.“"),
    ],
)
def test_direct_speech_gets_no_second_pair_of_marks(typed, shown):
    post = publish_new_member_post(factories.member(), AnnouncementTexts(quotation_lt=typed))
    assert read(post, "lt")[1] == shown


def test_only_the_coordinators_own_words_have_links():
    typed = '"Alfa": https://example.org/a_b, www.example.org, ona_o@example.org.'
    texts = AnnouncementTexts(quotation_lt="www.example.com", closing_lt=typed, closing_en=typed)
    post = publish_new_member_post(factories.member(), texts)
    links = html.fromstring(post.html).xpath("//a/@href")
    assert links[1:] == ["https://example.org/a_b", "https://www.example.org", "mailto:ona_o@example.org"]
    assert read(post, "lt")[-1] == typed.replace('"Alfa"', "„Alfa“")
    assert read(post, "en")[-1] == typed.replace('"Alfa"', "“Alfa”")
