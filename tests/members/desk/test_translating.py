"""Tests of the page on which the coordinator pastes the English of the members' texts."""

import pytest
from django.urls import reverse

from members.desk.translating import views
from members.desk.translating.texts import (
    PastedLines,
    Text,
    list_untranslated_texts,
    read_numbered_lines,
    write_portions,
)
from members.models import FeeClass, FeeSettings, Member, Tag
from news.models import Post
from news.new_member_post import publish_new_member_post
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
PAGE = "/admin/members/member/translate/"
ENGLISH = {"Gydykla.": "A spa.", "Klinika.": "A clinic.", "masažai": "massages", "pirtys": "saunas", "gidai": "guides"}


@pytest.fixture
def numbers():
    """Create the texts of ENGLISH, and return the number of each."""
    factories.member("Alfa", summary_lt="Gydykla.", offers=["masažai", "pirtys"], description_lt="Aprašymas.")
    factories.member("Beta", summary_lt="Klinika.", offers=["masažai"], seeks=["gidai"])
    return {text.lithuanian: text.number for text in list_untranslated_texts()}


@pytest.fixture
def lines(numbers):
    return [f"[{numbers[lithuanian]}] {english}" for lithuanian, english in ENGLISH.items()]


def paste(desk, *lines, page=None):
    return desk.post(PAGE, filled_in(page or desk.get(PAGE), "shown") | {"pasted": "\n".join(lines)})


def save(desk, page, **corrections):
    return desk.post(PAGE, filled_in(page, "shown") | {"save": ""} | corrections, follow=True)


def stored():
    summaries = Member.objects.exclude(summary_en="").values_list("summary_lt", "summary_en")
    tags = Tag.objects.filter(name_lt__in=ENGLISH).exclude(name_en="").values_list("name_lt", "name_en")
    return dict([*summaries, *tags])


def test_only_public_texts_without_english_are_listed_and_a_shared_one_once(desk, numbers):
    factories.member(summary_lt="Buvęs narys.", offers=["vonios"], status="former")
    factories.member(summary_lt="Išversta.", summary_en="Translated.")
    [(portion, _pasted)] = desk.get(PAGE).context["portions"]
    assert portion.splitlines() == [f"[{numbers[lithuanian]}] {lithuanian}" for lithuanian in ENGLISH]


def test_portions_have_whole_lines_and_fit_a_translator():
    texts = [Text(Tag(pk=number), "ž" * 40, 60) for number in range(200)]
    portions = write_portions(texts)
    assert [len(portion) for portion in portions] == [4486, 4486, 1222]
    assert read_numbered_lines("\n".join(portions), texts).translations == {text: ["ž" * 40] for text in texts}


@pytest.mark.parametrize("start", ["N. ", "N.", "N ", "N) ", "[N] ", "**[N]** ", "[ N ] ", "\ufeff N – ", "N\t"])
@pytest.mark.parametrize("english", ["24-hour care", "-20 °C storage", ".NET"])
def test_a_number_is_read_however_it_is_set_off(start, english):
    text = Text(Tag(pk=1), "slauga", 60)
    assert read_numbered_lines(start.replace("N", text.number) + english, [text]) == PastedLines({text: [english]})


def test_lines_in_any_order_are_saved_after_the_review_and_then_found(desk, client, lines):
    review = paste(desk, *reversed(lines))
    assert stored() == {}
    assert "Išsaugota vertimų: 5." in save(desk, review).text
    assert stored() == ENGLISH
    for query, name in (("q=sauna", "Alfa"), ("q=clinics", "Beta"), ("offers=saunas", "Alfa")):
        assert [card.member.name for card in client.get(f"/en/members/?{query}").context["cards"]] == [name]


def test_a_name_that_is_added_after_translations_in_one_transaction_is_found(desk, lines):
    save(desk, paste(desk, *lines))
    Tag.objects.get(name_lt="pirtys").known_as("garinės")
    assert [member.name for member in Member.objects.search("garinės")] == ["Alfa"]


def test_faulty_lines_are_named_and_the_rest_is_kept(desk, numbers):
    pasted = [
        ("Gydykla.", "A spa."),
        ("masažai", "massages"),
        ("masažai", "rubs"),
        ("pirtys", "s" * 61),
        ("gidai", "gidai"),
    ]
    review = paste(desk, "2. A clinic.", *(f"[{numbers[lithuanian]}] {english}" for lithuanian, english in pasted))
    faults = review.context["form"].texts_by_fault()
    assert {fault: [text.lithuanian for text in texts] for fault, texts in faults.items()} == {
        "Trūksta vertimo": ["Klinika."],
        "Įklijuota kelis kartus": ["masažai"],
        "Vertimas per ilgas": ["pirtys"],
        "Sutampa su lietuvišku tekstu": ["gidai"],
    }
    assert all(words in review.text for words in [*faults, "2. A clinic.", "massages", "rubs"])
    refused = save(desk, review)
    assert "s" * 61 in refused.text
    save(desk, refused, **{faults["Vertimas per ilgas"][0].key: "saunas"})
    assert stored() == {"Gydykla.": "A spa.", "pirtys": "saunas", "gidai": "gidai"}


@pytest.mark.parametrize("is_pasted_first", [True, False])
def test_nothing_that_changed_meanwhile_is_overwritten(desk, lines, is_pasted_first):
    page = desk.get(PAGE)
    if is_pasted_first:
        page = paste(desk, *lines, page=page)
    Member.objects.filter(name="Alfa").update(summary_en="Our own words.")
    Member.objects.filter(name="Beta").update(summary_lt="Vaistinė.")
    Tag.objects.get(name_lt="pirtys").rename("pirtys", "baths")
    if not is_pasted_first:
        page = paste(desk, *lines, page=page)
        assert page.context["form"].left_out == [lines[0], lines[1], lines[3]]
    result = markup(save(desk, page))
    assert ("A spa.; A clinic.; saunas" in result) == is_pasted_first
    assert stored() == {"Gydykla.": "Our own words.", "masažai": "massages", "pirtys": "baths", "gidai": "guides"}


def test_joined_lines_are_parted_and_a_broken_one_is_named(desk, lines):
    review = paste(desk, " ".join(lines).replace("A clinic", "A\nclinic"))
    [[cut]] = review.context["form"].texts_by_fault().values()
    save(desk, review, **{cut.key: "A clinic."})
    assert stored() == ENGLISH


def test_a_portion_that_is_still_lithuanian_or_renumbered_is_asked_for_again(desk, lines):
    page = desk.get(PAGE)
    [(lithuanian, _pasted)] = page.context["portions"]
    for unusable in (lithuanian, "1. A spa."):
        again = desk.post(PAGE, filled_in(page, "shown") | {"pasted": [lines[0], unusable]})
        assert again.text.count('class="errorlist"') == 1
        assert f">{lines[0]}</textarea>" in again.text


def test_an_outdated_line_is_left_out_even_if_the_page_was_opened_again(desk, lines):
    Member.objects.filter(name="Beta").update(summary_lt="Vaistinė.")
    assert paste(desk, *lines).context["form"].left_out == [lines[1]]


@pytest.mark.parametrize("is_at_desk", [True, False])
def test_who_changes_only_the_lithuanian_summary_is_reminded_of_the_english(desk, coordinator, is_at_desk):
    alfa = factories.member("Alfa", summary_lt="Gydykla.", summary_en="A spa.")
    alfa.representatives.create(user=coordinator, role="owner")
    url = f"/admin/members/member/{alfa.pk}/change/" if is_at_desk else "/mano-organizacija/alfa/"
    is_reminded = []
    for changes in ({"summary_lt": "Klinika."}, {"summary_lt": "Vaistinė.", "summary_en": "A pharmacy."}, {}):
        page = desk.post(url, filled_in(desk.get(url), "summary_lt") | changes, follow=True)
        is_reminded.append("tik lietuvišką santrauką" in page.text)
    assert is_reminded == [True, False, False]


def test_numbers_stay_the_same_from_round_to_round(desk, lines, monkeypatch):
    monkeypatch.setattr(views, "TEXTS_MAX", 3)
    assert "3 iš 5" in markup(desk.get(PAGE))
    save(desk, paste(desk, *lines))
    assert len(stored()) == 3
    save(desk, paste(desk, *lines))
    assert stored() == ENGLISH


def test_two_wordings_may_get_the_same_english(desk, numbers):
    save(desk, paste(desk, f"{numbers['masažai']}. spa", f"{numbers['pirtys']}. spa"))
    assert stored() == {"masažai": "spa", "pirtys": "spa"}
    assert Member.objects.get(name="Alfa").offers == ["masažai", "pirtys"]


def test_a_class_of_fee_without_english_is_named_here_and_in_the_to_do_list(desk):
    FeeSettings.objects.create(pk=1, payee="Klasteris")
    FeeClass.objects.create(name_lt="Startuolis", amount=100)
    urls = ("/admin/?show=housekeeping", reverse("admin:members_member_translate"))
    assert ["Startuolis" in desk.get(url).text for url in urls] == [True, True]
    FeeClass.objects.update(name_en="Start-up")
    assert ["Startuolis" in desk.get(url).text for url in urls] == [False, False]


def test_the_first_steps_lead_to_the_page_until_it_has_been_used(desk, lines):
    assert str(views.TITLE) in desk.get("/admin/").text
    save(desk, paste(desk, lines[0]))
    assert str(views.TITLE) not in desk.get("/admin/").text


@pytest.mark.parametrize(
    ("edited", "lead"),
    [
        ({}, "Alfa introduces itself: “A spa.”"),
        ({"summary_lt": "Gydykla."}, "Alfa introduces itself: “A spa.”"),
        ({"summary_lt": "Sena gydykla."}, ""),
        ({"summary_en": "An old spa."}, "An old spa."),
    ],
)
def test_an_announcements_lead_follows_the_translation_unless_it_was_edited(desk, lines, edited, lead):
    publish_new_member_post(Member.objects.get(name="Alfa"))
    Post.objects.update(**edited)
    save(desk, paste(desk, *lines))
    assert Post.objects.get().summary_en == lead
