"""Tests of lists with a director and a contact person in each row."""

import random

import pytest

from cluster_portal.desk.models import Note
from members.directory.export import CSV_COLUMNS
from members.import_export.reading import read_table
from members.import_export.two_people import match_titles_and_people
from members.models import Member
from tests.support.forms import filled_in
from tests.support.markup import visible_words
from tests.support.members.import_export import PAGE, choose, load, press, preview
from tests.support.paths import CASES

pytestmark = pytest.mark.django_db
WARNING = "balsuos nario vardu"
CONTACT = ("contact_name", "contact_email", "contact_phone")


@pytest.mark.parametrize(
    "titles",
    [
        "Direktorius;El. paštas;*Kontaktinis asmuo;*Telefonas",
        "Direktorius;Tel.;*Kontaktinis asmuo;*El. paštas",
        "Vadovas;*Kontaktinis asmuo;Pareigos;*Tel.;*El. paštas",
        "Vadovas;*Kontaktinis asmuo;Adresas;El. paštas",
        "Vadovas;*Kontaktinis asmuo;El. paštas;El. paštas",
        "*Contact;*Email;CEO;Email;Phone",
        "*Atstovas;Vadovas;El. paštas;*Kontaktinio asmens el. paštas",
        "El. paštas;Direktorius (-ė);*Kontaktinis asmuo",
        "*Kontaktinis asmuo;Direktorė;El. paštas",
        "Vadovas (vardas, pareigos);El. paštas;*Atstovas;*El. paštas",
        "Vardas, pavardė;El. paštas;*Kontaktinis asmuo;*El. paštas",
        "*Kontaktinis asmuo;El. paštas (vadovo);Įmonės tel.",
        "Buhalterė;El. paštas;*Kontaktinis asmuo;*Tel.",
        "El. paštas;*Kontaktinis asmuo;*Tel.;Mob.",
        "*El. paštas;*Tel.;Adresas;*Kontaktinis asmuo;Buhalterės el. paštas;Viešas el. paštas",
        "director;email;*contact;*phone",
        "Tel.;El. paštas;*Kontaktinis asmuo;El. paštas;Direktorius",
        "Vadovo pavardė;El. paštas;*Kontaktinis asmuo;*Tel.",
        "Chairman;Email;*Contact;*Phone",
        "*Contact;*Phone;Billing contact;Email",
        "Atstovas;Atstovo el. paštas;*Kontaktinis asmuo;*Tel.",
        "*Kontaktinis asmuo 1;*Tel.;Kontaktinis asmuo 2;Kontaktinio asmens 2 el. paštas",
        "*contact;*e-mail;*phone",
    ],
)
def test_only_the_starred_columns_are_proposed_for_the_contact_person(titles):
    columns = match_titles_and_people(titles.replace("*", "").split(";"))
    assert [column in CONTACT for column in columns] == [title.startswith("*") for title in titles.split(";")]
    assert not {"email", "phone"} & set(columns[:4])


def test_a_column_of_names_is_a_person_whatever_its_title(desk, tmp_path):
    content = "Pavadinimas;Technologas;El. paštas;Atstovas;Tel.\nUAB Alfa;Jonas Šukys;j@a.lt;Ona;860000001\n"
    assert filled_in(choose(desk, content))["2"] == ""
    load(tmp_path, content)
    load(tmp_path, "company;name;email\nUAB Beta;Rasa Ūsė-Žemaitė;r@b.lt\n")
    assert list(Member.objects.values_list("contact_email", "email")) == [("", ""), ("r@b.lt", "")]


@pytest.mark.parametrize(
    "heading",
    [
        ";Direktorius;Kontaktinis asmuo;\nPavadinimas;El. paštas;Vardas, pavardė;Tel.",
        ";Director;;Contact person;\nCompany;Name;Email;Name;Phone",
        ";Vadovo kontaktai;;\nPavadinimas;El. paštas;Tel.;Kontaktinis asmuo",
    ],
)
def test_an_officer_above_an_email_keeps_it(heading):
    table = read_table(f"{heading}\nUAB Alfa;x;x;x\n".encode())
    assert "contact_email" not in match_titles_and_people(table.titles)


def test_the_desk_always_stops_at_the_columns_and_the_command_names_the_doubtful_ones(desk, tmp_path):
    content = "Pavadinimas;Direktorius;El. paštas;Kontaktinis asmuo;Telefonas\nUAB Alfa;Jonas;j@a.lt;Ona;860000001\n"
    assert WARNING in preview(desk, content).text
    assert choose(desk, content).context["is_matching"]
    _out, err = load(tmp_path, content)
    assert err == "Columns left out, as they may not be the contact person's: Direktorius; El. paštas\n"
    assert Member.objects.values_list(*CONTACT).get() == ("Ona", "", "+37060000001")


@pytest.mark.parametrize(
    ("titles", "is_private_in_command"),
    [("company;contact;email;phone", True), ("name;contact_name;email;phone", False)],
)
def test_an_email_and_a_phone_beside_a_person_are_private(desk, tmp_path, titles, is_private_in_command):
    content = f"{titles}\nUAB Alfa;Ona;ona@a.lt;+37060000001\n"
    page = preview(desk, content)
    assert "(viešai nerodoma): Ona, ona@a.lt, +37060000001" in " ".join(visible_words(page))
    press(desk, page)
    assert Member.objects.values_list("email", "phone", *CONTACT[1:]).get() == ("", "", "ona@a.lt", "+37060000001")
    load(tmp_path, content)
    assert (Member.objects.get().email == "") == is_private_in_command


@pytest.mark.parametrize(
    ("titles", "proposed"),
    [
        ("name;email;phone", ["contact_email", "contact_phone"]),
        ("Pavadinimas;Email;phone", ["contact_email", "contact_phone"]),
        (";Kontaktai;\nname;email;phone", ["contact_email", "contact_phone"]),
        ("name;email;contact_email", ["email", "contact_email"]),
    ],
)
def test_the_desk_asks_whose_a_plain_email_and_phone_are(desk, titles, proposed):
    page = choose(desk, f"{titles}\nUAB Alfa;ona@a.lt;\n")
    assert "kontaktinio asmens" in " ".join(visible_words(page))
    assert page.context["is_matching"]
    assert [filled_in(page)[index] for index in "12"] == proposed


@pytest.mark.parametrize("columns", [CSV_COLUMNS, CSV_COLUMNS[: CSV_COLUMNS.index("certifications")]])
def test_the_exports_whole_header_is_public_without_a_question(desk, columns):
    cells = [{"name": "UAB Alfa", "email": "info@a.lt"}.get(column, "") for column in columns]
    press(desk, choose(desk, ";".join(columns) + "\n" + ";".join(cells)))
    assert Member.objects.get().email == "info@a.lt"


def test_the_example_says_what_becomes_public(desk):
    page = choose(desk, "name;Public email;Public phone\nUAB Alfa;;\nUAB Beta;info@b.lt;+37060000001\n")
    assert "Viešas el. paštas ir telefonas: info@b.lt, +37060000001" in " ".join(visible_words(page))


def test_a_heading_of_two_rows_keeps_its_upper_titles(desk):
    press(desk, preview(desk, (CASES / "import-two-row-heading.xlsx").read_bytes()))
    member = Member.objects.get(contact_name="Aistė Alfė")
    assert (member.contact_email, member.contact_phone) == ("aiste@alfa.example.lt", "+37061200001")
    assert Note.objects.get(object_id=member.pk).text.startswith("Vadovas › Vardas, pavardė: Aldas Alfa\n")


def test_a_further_table_with_its_people_in_another_order_is_not_mixed_in():
    first = "Pavadinimas;Vadovas;El. paštas;Atstovas;El. paštas\nUAB Alfa;Jonas;j@a.lt;Ona;o@a.lt\n"
    table = read_table(f"{first}Pavadinimas;Atstovas;El. paštas\nUAB Beta;Rasa;r@b.lt\n".encode())
    assert (len(table.rows), table.unread) == (1, ["nuo 4 eilutės"])


def test_nobody_gets_the_directors_details_however_the_list_is_saved():
    chance = random.Random(1)
    people = {"Vadovas": ["Jonas", "jonas@a.lt", "860000001"], "Kontaktinis asmuo": ["Ona", "ona@a.lt", "860000002"]}
    for _list in range(300):
        has_two_rows = chance.random() < 0.5
        groups = [[("Pavadinimas", "", "UAB Žąsis")], [("Įmonės kodas", "", "301844044")], [("Adresas", "", "Šilutė")]]
        for person, (name, email, phone) in people.items():
            details = chance.sample([("El. paštas", email), ("Tel.", phone), ("Pareigos", "x")], chance.randint(0, 3))
            if has_two_rows:
                groups.append([(person, "Vardas ir pavardė", name), *(("", *detail) for detail in details)])
            else:
                groups.append([(person, "", name), *((title, "", cell) for title, cell in details)])
        chance.shuffle(groups)
        upper, lower, cells = zip(*(column for group in groups for column in group), strict=True)
        heading = chance.choice([[], [["Nariai 2026 m."]], [["Tvirtinu: klasterio vadovė"], []]])
        rows = [*heading, upper, lower, cells, upper, lower] if has_two_rows else [*heading, upper, cells]
        text = "\r\n".join(map(chance.choice(";,\t").join, rows))
        table = read_table(text.encode(chance.choice(["utf-8", "utf-8-sig", "cp1257", "utf-16", "utf-16-le"])))
        read = dict(zip(match_titles_and_people(table.titles), table.rows[0][1], strict=True))
        own = [cell for cell in people["Kontaktinis asmuo"] if cell in cells]
        assert (read["name"], [read[field] for field in CONTACT if field in read]) == ("UAB Žąsis", own), text


def test_the_director_can_be_chosen_and_the_contact_person_becomes_a_note(desk):
    page = choose(desk, "Pavadinimas;Vadovas;Vadovo el. paštas;Atstovas;El. paštas\nUAB Alfa;Jonas;j@a.lt;Ona;o@a.lt\n")
    assert WARNING in page.text
    chosen = {"1": "contact_name", "2": "contact_email", "3": "", "4": "", "keeps_rest": "on", "match": ""}
    page = desk.post(PAGE, filled_in(page) | chosen, follow=True)
    assert "Jonas, j@a.lt" in page.text
    press(desk, page)
    assert Note.objects.get().text == "Atstovas: Ona\nEl. paštas: o@a.lt"


def test_a_mistake_in_changing_the_columns_is_shown_with_what_was_chosen(desk):
    preview(desk, "Pavadinimas;Vadovas;Atstovas\nUAB Alfa;Jonas;Ona\n")
    page = desk.post(PAGE, filled_in(desk.get(f"{PAGE}?columns")) | {"1": "contact_name", "match": ""})
    assert "Tai nurodyta dviem stulpeliams." in page.text
    assert filled_in(page)["1"] == "contact_name"


def test_a_list_with_one_person_in_a_row_says_nothing_of_votes(desk):
    assert WARNING not in choose(desk, "Pavadinimas;Atstovas;Pareigos;Vadovo tel.\nUAB Alfa;Ona;vadovė;1\n").text
