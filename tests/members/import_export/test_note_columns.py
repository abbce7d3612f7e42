"""Tests of the columns that the desk keeps as private notes."""

import pytest

from cluster_portal.desk.models import NOTE_LENGTH, Note
from members.models import Member, Upload
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.markup import visible_words
from tests.support.members.import_export import PAGE, choose, load, press, preview

pytestmark = pytest.mark.django_db
LIST = (
    "Nr.;Pavadinimas;Pareigos:;Būsena;Sumokėta?;Pastabos\n"
    '1;UAB Alfa;direktorė;narė;taip;"skambinti rytais\nraktai pas Joną"\n'
    "2;UAB Beta;;;-;\n"
    ";Iš viso:;;;1;sutikrinta\n"
)


def match(desk, content, **chosen):
    """Upload the list, and send the form of its columns with these changes."""
    return desk.post(PAGE, filled_in(choose(desk, content)) | {"match": "", **chosen}, follow=True)


def notes() -> list[tuple[str, str]]:
    return [(note.record.name, note.text) for note in Note.objects.order_by("pk")]


@pytest.mark.parametrize("title", ["Pastabos", "Komentarai", "Pastabos / Notes", "Papildoma informacija", "Remarks"])
def test_only_remarks_are_proposed_and_may_have_several_columns(desk, title):
    press(desk, preview(desk, f"Pavadinimas;Pareigos;{title};Kitos pastabos\nUAB Alfa;vadovė;pirma;antra\n"))
    assert notes() == [("Alfa", f"{title}: pirma\nKitos pastabos: antra")]


@pytest.mark.parametrize(("remark", "proposed"), [("skola 300 Eur", "private_note"), ("a. k. 37503151234", "")])
def test_remarks_are_not_proposed_if_they_hold_a_personal_code(desk, remark, proposed):
    assert filled_in(choose(desk, f"name;Pastabos\nUAB Alfa;{remark}\n"))["1"] == proposed


def test_the_tick_keeps_all_but_row_numbers_and_money_and_the_preview_shows_a_sample(desk, coordinator):
    page = match(desk, LIST, keeps_rest="on")
    words = " ".join(visible_words(page))
    assert "Pavyzdys: Alfa Pareigos: direktorė Būsena: narė" in words
    assert "kurie nedirba su mokesčiais" in words
    assert "Nr., Sumokėta?" in words
    press(desk, page)
    assert notes() == [("Alfa", "Pareigos: direktorė\nBūsena: narė\nPastabos: skambinti rytais; raktai pas Joną")]
    assert Note.objects.get().author == coordinator
    assert "direktorė" not in str(Upload.objects.get().outcome)


@pytest.mark.parametrize(
    ("title", "cell", "is_kept"),
    [
        ("Mokestis 2026, Eur", "600", False),
        ("Skola", "100", False),
        ("Stojamasis", "100", False),
        ("Nario mok.", "100", False),
        ("2026 I ketv.", "100", False),
        ("Eksportas", "100", False),
        ("Eksporto šalys", "Latvija", True),
        ("2025 m.", "+", False),
        ("Fee paid", "yes", False),
        ("Apyvarta", "2 mln.", False),
        ("Vadovo a. k.", "nepateikė", False),
        ("Asmens kodas", "1234", False),
        ("Kita", "37503151234", False),
        ("Kita", "LT12 1000 0111 0100 1000", False),
        ("", "300 €", False),
        ("Vadovo tel.", "+37061234567", True),
        ("Mokymai 2025", "dalyvavo", True),
        ("Europos projektai", "2 Europos projektai", True),
        ("", "skambinti", True),
    ],
)
def test_the_tick_skips_money_and_personal_codes(desk, title, cell, is_kept):
    press(desk, match(desk, f"Pavadinimas;Miestas;{title}\nUAB Alfa;Kaunas;{cell}\n", keeps_rest="on"))
    assert Note.objects.filter(text__endswith=cell).exists() == is_kept


def test_money_is_named_at_the_tick_and_can_be_chosen_singly(desk):
    assert choose(desk, LIST).context["form"]["keeps_rest"].help_text.endswith(": Sumokėta?")
    press(desk, match(desk, LIST, **{"4": "private_note", "5": ""}))
    assert notes() == [("Alfa", "Sumokėta?: taip")]


SEVERAL = (
    "Pavadinimas;El. paštas;Tel.;El. paštas sąskaitoms;Pastabos\n"
    "UAB Alfa;ona@a.lt, info@a.lt;faks. 8 37 300001, 8 600 00001;s1@a.lt, s2@a.lt;\n"
)


def test_the_tick_keeps_the_other_phones_and_addresses_of_a_cell_once_but_no_billing_email(desk):
    press(desk, match(desk, SEVERAL, keeps_rest="on"), typed={"2-contact_email": "info@a.lt"})
    assert notes() == [("Alfa", "El. paštas: ona@a.lt\nTel.: faks. 8 37 300001")]
    press(desk, choose(desk, SEVERAL + "UAB Beta;b1@b.lt / b2@b.lt;;;\n"))
    assert notes()[1:] == [("Beta", "El. paštas: b2@b.lt")]


def test_without_the_tick_no_second_phone_or_address_is_noted(desk):
    press(desk, match(desk, SEVERAL))
    assert (Member.objects.count(), notes()) == (1, [])


def test_a_later_import_adds_only_new_lines_and_edits_no_note(desk):
    factories.member("Alfa")
    factories.member("Beta")
    titles = "name;Pastabos;Komentarai\n"
    press(desk, preview(desk, f"{titles}Alfa;600;sena\n"))
    assert not preview(desk, f"{titles}Alfa;600;sena\n").context["can_import"]
    press(desk, preview(desk, f"{titles}Alfa;60;sena\nBeta;;sena\n"))
    assert notes() == [
        ("Alfa", "Pastabos: 600\nKomentarai: sena"),
        ("Alfa", "Pastabos: 60"),
        ("Beta", "Komentarai: sena"),
    ]


@pytest.mark.parametrize("page", ["/admin/members/member/", "/admin/search/"])
def test_the_desks_search_finds_a_member_by_its_note(desk, client, page):
    press(desk, preview(desk, "name;Pastabos\nUAB Alfa;vadovas Jonas Žukas\nUAB Beta;kita\n"))
    found = desk.get(page, {"q": "zukas"}, follow=True).text
    assert "Alfa" in found
    assert "Beta" not in found
    assert client.get("/api/v1/members?q=zukas").json()["count"] == 0


def test_a_title_stays_text_too(desk):
    press(desk, match(desk, "name;[words](https://example.org/)\nUAB Alfa;x\n", keeps_rest="on"))
    assert notes() == [("Alfa", "[words] (https://example.org/): x")]


def test_a_row_that_is_not_imported_leaves_no_note(desk):
    factories.member("Alfa", company_code="301844044")
    factories.member("Beta", company_code="121215434")
    rows = "Beta;301844044;pervadinta\nUAB Gama;;pirma\nUAB Gama;;antra\n"
    press(desk, preview(desk, f"name;company_code;Pastabos\n{rows}"))
    assert notes() == [("Gama", "Pastabos: pirma")]


def test_what_one_note_cannot_hold_goes_into_further_ones_and_only_once(desk):
    content = f"name;Pastabos;Komentarai\nUAB Alfa;{' '.join(map(str, range(2000)))};{'x' * 3000}\n"
    press(desk, preview(desk, content))
    texts = [text for _name, text in notes()]
    assert max(map(len, texts)) <= NOTE_LENGTH
    assert " ".join(texts).split() == ["Pastabos:", *map(str, range(2000)), "Komentarai:", "x" * 3000]
    assert not preview(desk, content).context["can_import"]


def test_markup_and_formulas_stay_text_and_a_formula_error_is_reported(desk):
    page = preview(desk, "name;Pastabos\nUAB Alfa;=1+1 <i>a</i> **b** [c](https://example.org)\nUAB Beta;#REF!\n")
    assert "<i>" not in page.text
    assert page.context["outcome"].skipped_cells == [[3, "Pastabos"]]
    press(desk, page)
    overview = desk.get(f"/admin/members/member/{Member.objects.get(name='Alfa').pk}/", follow=True)
    assert "Pastabos: =1+1 &lt;i&gt;a&lt;/i&gt; **b** [c] (" in overview.text


def test_the_command_and_a_choice_to_leave_out_keep_no_note(desk, tmp_path):
    load(tmp_path, LIST)
    assert not desk.post(PAGE, filled_in(choose(desk, LIST)) | {"match": "", "5": ""}, follow=True).context[
        "can_import"
    ]
    assert Member.objects.count() == 2
    assert notes() == []
