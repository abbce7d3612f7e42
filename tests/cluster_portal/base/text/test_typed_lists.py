"""Offers, needs and certificates are read as their writer listed them."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.base.text.typed_lists import join_phrases, split_phrases
from members.organisation.forms import PhrasesField, TagsField

WELDING = "Plieno, aliuminio ir vario suvirinimas"


@pytest.mark.parametrize(
    ("typed", "offers"),
    [
        (f"• {WELDING}\r\n• Dažymas", [WELDING, "Dažymas"]),
        (f"Dažymas\n\n{WELDING}\n", ["Dažymas", WELDING]),
        (f"• {WELDING}", [WELDING]),
        (WELDING, [WELDING]),
        ("dažymas, langų, durų bei vartų gamyba", ["dažymas", "langų, durų bei vartų gamyba"]),
        ("dalys iš plieno, vario ir alavo liejimas", ["dalys iš plieno", "vario ir alavo liejimas"]),
        (f"- {WELDING},\n- Dažymas,", [WELDING, "Dažymas"]),
        (f"1. {WELDING};\n2) Dažymas", [WELDING, "Dažymas"]),
        (f"\uf0b7\t{WELDING}\no\tDažymas", [WELDING, "Dažymas"]),
        ("-40 °C bandymai\n2.5 m lenkimas\n5 ašys", ["-40 °C bandymai", "2.5 m lenkimas", "5 ašys"]),
        ("1) pjovimas, 2) lenkimas", ["pjovimas", "lenkimas"]),
        ("pjovimas, lenkimas\r\n", ["pjovimas", "lenkimas"]),
        ("pjovimas, lenkimas,\ndažymas", ["pjovimas", "lenkimas", "dažymas"]),
        ("Rėmų, skirtų stogams, gamyba; Dažymas", ["Rėmų, skirtų stogams, gamyba", "Dažymas"]),
        ("Rėmų, išskyrus durų, langų rėmus, gamyba", ["Rėmų, išskyrus durų, langų rėmus, gamyba"]),
        ("Kita, niekur kitur nepriskirta, gamyba", ["Kita, niekur kitur nepriskirta, gamyba"]),
        ("pjovimas, lenkimas;", ["pjovimas", "lenkimas"]),
    ],
)
def test_offers_are_cut_at_commas_unless_lines_or_semicolons_separate_them(typed, offers):
    assert TagsField().clean(typed) == offers


@pytest.mark.parametrize("stored", [["pjovimas", "lenkimas"], [WELDING], [WELDING, "lenkimas"]])
def test_a_new_line_adds_one_offer_to_the_stored_ones(stored):
    field = TagsField()
    assert field.clean(f"{field.prepare_value(stored)}\ndažymas") == [*stored, "dažymas"]


def test_deleting_the_other_lines_leaves_an_offer_whole():
    field = TagsField()
    first_line, _second_line = field.prepare_value(["tvirti, lengvi rėmai", "lenkimas"]).splitlines()
    assert field.clean(first_line) == ["tvirti, lengvi rėmai"]


@pytest.mark.parametrize("mark", [", ", "|", "\n"])
def test_offers_that_an_earlier_version_cut_are_read_back_unchanged(mark):
    stored = ["Plieno", "aliuminio ir vario suvirinimas", "• Dažymas"]
    assert split_phrases(join_phrases(stored, mark)) == stored


def test_a_stored_piece_of_an_aside_does_not_join_the_other_offers():
    stored = ["pjovimas", "rėmai", "išskyrus langų"]
    assert split_phrases(join_phrases(stored)) == stored


def test_commas_always_separate_certificates():
    assert PhrasesField().clean("• ISO 9001, ISO 14001\n• EN 1090-2") == ["ISO 9001", "ISO 14001", "EN 1090-2"]


@given(st.lists(st.text(st.sampled_from('a12-•.) ,|;"\n'), min_size=1, max_size=6)), st.sampled_from([", ", "|", "\n"]))
def test_a_list_of_tags_is_read_back(tags, mark):
    clean = [tag for tag in map(clean_line, tags) if tag]
    assert split_phrases(join_phrases(clean, mark)) == clean


def test_a_decimal_comma_does_not_split_a_tag():
    tags = ["lenkimas iki 2,5 m", "0,05 mm"]
    assert join_phrases(tags) == "lenkimas iki 2,5 m, 0,05 mm"
    assert split_phrases("lenkimas iki 2,5 m,0,05 mm") == tags
    assert split_phrases("ISO 9001,14001, 5 ašys,3D") == ["ISO 9001", "14001", "5 ašys", "3D"]
