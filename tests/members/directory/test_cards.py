"""Tests that a member's card says once what the member does."""

import pytest
from lxml import html

from tests.support import factories

pytestmark = pytest.mark.django_db
TEXTS = {
    "offers": ["masažai"],
    "summary_lt": "Gydykla prie jūros.",
    "description_lt": "Turime [baseiną](https://example.org/).",
}


def card_lines(client, url):
    paragraphs = html.fromstring(client.get(url).text).xpath("//li[contains(@class, 'of-member')]/p")
    return [" ".join(paragraph.text_content().split()) for paragraph in paragraphs]


@pytest.mark.parametrize(
    ("changes", "url", "lines"),
    [
        ({"offers": ["masažai", "pirtys", "vonios"]}, "/nariai/", ["Pasiūla: Masažai, Pirtys, Vonios"]),
        ({}, "/nariai/", ["Pasiūla: Masažai", "Gydykla prie jūros."]),
        ({"summary_lt": ""}, "/nariai/", ["Pasiūla: Masažai", "Turime baseiną."]),
        ({"offers": []}, "/nariai/", ["Gydykla prie jūros."]),
        ({"offers": [], "summary_lt": ""}, "/nariai/", ["Turime baseiną."]),
        ({"offers": [], "summary_lt": ""}, "/nariai/?q=baseinas", ["Aprašymas: Turime baseiną."]),
        ({}, "/nariai/?q=gydykla", ["Gydykla prie jūros."]),
        ({}, "/nariai/?q=masažai+gydykla", ["Pasiūla: Masažai", "Gydykla prie jūros."]),
        ({"summary_en": "A seaside spa."}, "/en/members/", ["A seaside spa."]),
        ({"summary_en": "A seaside spa."}, "/en/members/?offers=masažai", ["Offers: Masažai", "A seaside spa."]),
    ],
)
def test_a_card_says_what_the_member_does_and_whatever_else_the_search_found(client, changes, url, lines):
    factories.member("Alfa", **TEXTS | changes)
    assert card_lines(client, url) == lines


def test_among_partial_matches_the_rarer_word_comes_first(client):
    for summary in ("Acne treatment", "Mud treatment", "Help with addiction"):
        factories.member(summary_en=summary)
    assert card_lines(client, "/en/members/?q=addiction+treatment")[0] == "Help with addiction"
