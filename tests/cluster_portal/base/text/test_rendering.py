"""Tests of how text that is typed or pasted from Word is rendered in pages and emails."""

import pytest

from cluster_portal.base.text.rendering import as_html, as_typed
from news import text

WRAPPED = (
    "Susitikimas vyko gruodžio 10 d. Jame dalyvavo keturiasdešimt atstovų iš aštuoniolikos\n"
    "įmonių, kurios aptarė bendrą pirkimą ir parodą. Kitas susitikimas vyks kovo mėnesį.\n"
    "Kviečiame registruotis iki vasario pabaigos, nes vietų yra tik keturiasdešimt, o norinčių\n"
    "daug."
)
WORD = (
    "Kvietimas į parodą\nLaukiame ir Jūsų.\xa0\nTrys klausimai:\n•\tpirkimas;\n·       paroda.\n1.      "
    " Vienas\n2.\tDu\nIki pasimatymo!\nKlasteris\nVilnius"
)


@pytest.mark.parametrize("made", [as_html, text.markdown_to_html])
def test_what_word_copies_has_its_paragraphs_and_lists(made):
    assert (
        made(WORD).replace("\n", "") == "<p>Kvietimas į parodą<br>Laukiame ir Jūsų.</p><p>Trys"
        " klausimai:</p><ul><li>pirkimas;</li><li>paroda.</li></ul><ol><li>Vienas</li><li>Du</li></ol><p>Iki"
        " pasimatymo!</p><p>Klasteris<br>Vilnius</p>"
    )


def test_lines_that_ended_for_want_of_room_are_one_paragraph():
    assert text.markdown_to_html(WRAPPED) == f"<p>{WRAPPED}</p>"


@pytest.mark.parametrize(
    ("typed", "shown"),
    [
        (
            "Iki penktadienio [registruokitės](https://e.lt/r_a(1).pdf), yra 40 vietų.",
            'Iki penktadienio <a href="https://e.lt/r_a(1).pdf">registruokitės</a>, yra 40 vietų.',
        ),
        ("(https://e.lt/a_b_c?d=1&e).", '(<a href="https://e.lt/a_b_c?d=1&amp;e">https://e.lt/a_b_c?d=1&amp;e</a>).'),
        (
            "ASP.NET, www.e.lt/; info@e.lt.",
            'ASP.NET, <a href="https://www.e.lt/">www.e.lt/</a>; <a href="mailto:info@e.lt">info@e.lt</a>.',
        ),
        ("[a](javascript:alert(1)) [b](/c)", "[a](javascript:alert(1)) [b](/c)"),
        ("5*10*20 <b>mm</b> &amp; # _a_ \\*", "5*10*20 &lt;b&gt;mm&lt;/b&gt; &amp;amp; # _a_ \\*"),
    ],
)
def test_links_can_be_pressed_and_all_else_stays_as_typed(typed, shown):
    assert as_html(typed) == f"<p>{shown}</p>"


@pytest.mark.parametrize(
    "target", ["https://klasteris.lt@e.example/a", "https://e.example?klasteris.lt", "mailto:e.example"]
)
def test_a_plain_text_says_where_its_links_lead(target):
    assert as_typed(f"[Klasteris]({target})") == f'<a href="{target}">Klasteris</a> (e.example)'
