"""Tests of reading real-world member spreadsheets: finding the table, matching columns and parsing cells."""

import io
from datetime import date

import pytest
from openpyxl import Workbook

from cluster_portal.country.lt.date_parsing import months_come_first, parse_possible_dates
from members.import_export.column_titles import match_titles_to_fields
from members.import_export.reading import read_table

TITLES = ["Pavadinimas", "Įmonės kodas", "Savivaldybė"]
ALFA = ["Alfa", "301844044", "Kaunas"]
BETA = ["Beta", "121215434", "Vilnius"]


def workbook(sheets: dict[str, list[list]], *merged: str, hidden: str = "") -> bytes:
    book = Workbook()
    for name, rows in sheets.items():
        sheet = book.create_sheet(name)
        for row in rows:
            sheet.append(row)
        for cells in merged:
            sheet.merge_cells(cells)
        sheet.sheet_state = "hidden" if name == hidden else "visible"
    book.remove(book.worksheets[0])
    book.save(content := io.BytesIO())
    return content.getvalue()


@pytest.mark.parametrize(
    ("above", "titles"),
    [
        ("Narių sąrašas 2026;;\n\nPavadinimas;Įm. kodas;Miestas\n", ["Pavadinimas", "Įm. kodas", "Miestas"]),
        ("Įmonė;;Kontaktai;\n;Kodas;Miestas;\n", ["Įmonė", "Kodas", "Kontaktai › Miestas"]),
        ("Nariai 2026 m.;;\nĮmonė;;Miestas\n;Kodas;\n", ["Įmonė", "Kodas", "Miestas"]),
        ("Pavadinimas;Rekvizitai;Savivaldybė\n;Kodas;\n", ["Pavadinimas", "Rekvizitai › Kodas", "Savivaldybė"]),
        ("Pavadinimas;Kodas;Savivaldybė\n1;2;3\n", ["Pavadinimas", "Kodas", "Savivaldybė"]),
        ("", ["name", "company_code", ""]),
        (
            "Pavadinimas;Įm. kodas (JAR);Savivaldybė, miestas\n",
            ["Pavadinimas", "Įm. kodas (JAR)", "Savivaldybė, miestas"],
        ),
    ],
    ids=[
        "below-a-title",
        "below-groups",
        "below-a-title-in-two-rows",
        "in-two-rows",
        "numbered",
        "missing",
        "with-commas",
    ],
)
def test_titles_are_found_where_people_put_them(above, titles):
    table = read_table(f"{above}UAB Alfa;301844044;Kaunas\nBeta;;Vilnius\n".encode())
    assert (table.titles, [cells[0] for _line, cells in table.rows]) == (titles, ["UAB Alfa", "Beta"])


def test_all_sheets_with_the_same_columns_are_read_and_others_are_named():
    sheets = {"Pastabos": [["Atnaujinta", "Onos"]], "Kaunas": [TITLES, ALFA], "Vilnius": [TITLES[::-1], BETA[::-1]]}
    sheets["Buvę nariai"] = [TITLES, ["Gama", "110053842", "Kaunas"]]
    sheets |= {"Lapas3": [], "2020": [TITLES, ALFA]}
    table = read_table(workbook(sheets, hidden="2020"))
    assert (table.titles, table.rows, table.unread) == (
        TITLES,
        [("2 (Kaunas)", ALFA), ("2 (Vilnius)", BETA)],
        ["2020", "Pastabos", "Buvę nariai"],
    )


def test_a_table_below_another_goes_on_with_it_whatever_the_order_of_its_columns():
    one = "Pavadinimas;Įm. kodas;Savivaldybė\nAlfa;301844044;Kaunas\n\n"
    other = "PAVADINIMAS;SAVIVALDYBĖ;ĮM. KODAS;EL. PAŠTAS\nBeta;Vilnius;121215434;b@b.lt\n\n"
    table = read_table(f"{one}{other}Pavadinimas;Telefonas\nbeta;1\n".encode())
    assert (table.titles, table.rows, table.unread) == (
        ["Pavadinimas", "Įm. kodas", "Savivaldybė", "EL. PAŠTAS"],
        [(2, [*ALFA, ""]), (5, [*BETA, "b@b.lt"])],
        ["nuo 8 eilutės"],
    )


def test_titles_with_nothing_below_them_are_no_table():
    table = read_table(b"Pavadinimas;Kodas\nName;Code\nUAB Alfa;301844044\nTelefonas;El. p.\n")
    assert (len(table.rows), table.unread) == (1, [])


def test_of_the_same_list_year_by_year_the_last_is_read():
    gama = ["Gama", "110053842", "Kaunas"]
    table = read_table(
        workbook(
            {"Nariai_2025": [TITLES, ALFA, BETA], "Nariai_2026": [TITLES, BETA, gama], "2024": [TITLES, ALFA, BETA]}
        )
    )
    assert (table.rows, table.unread) == ([(2, BETA), (3, gama)], ["Nariai_2025", "2024"])


def test_a_merged_cell_counts_for_all_its_rows_wherever_the_table_begins():
    rows = [[], [None, *TITLES], [None, *ALFA], [None, "Beta", "121215434"], [None, "Gama"], [None, "Delta"]]
    table = read_table(workbook({"Nariai": rows}, "D3:D5", "A7:A9"))
    assert [cells[2] for _line, cells in table.rows] == ["Kaunas", "Kaunas", "Kaunas", ""]


def test_an_empty_merged_cell_left_of_the_table_changes_no_row():
    rows = [[None, None, *row] for row in (TITLES, ALFA, BETA)]
    table = read_table(workbook({"Nariai": rows}, "A2:A3"))
    assert table.rows == [(2, ALFA), (3, BETA)]


@pytest.mark.parametrize("nothing", ["-", "–", "nėra", "Nėra", "#N/A", "#REF!", "#DIV/0!", "n/a", "####"])
def test_what_people_and_spreadsheets_write_for_nothing_is_an_empty_cell(nothing):
    assert read_table(f"name;address\nAlfa;{nothing}\nBeta;-5 aukštas".encode()).rows == [
        (2, ["Alfa", ""]),
        (3, ["Beta", "-5 aukštas"]),
    ]


@pytest.mark.parametrize("encoding", ["utf-8-sig", "cp1257", "utf-16", "utf-16-le"])
def test_letters_are_read_in_the_encodings_of_windows(encoding):
    assert read_table("Pavadinimas\nŽąsis\n".encode(encoding)).rows == [(2, ["Žąsis"])]


def test_a_list_with_many_symbols_is_text_too():
    content = "Pavadinimas;Kodas\n" + "UAB „Žąsis“;–;+;600 €\n" * 30
    assert read_table(content.encode("cp1257")).rows[0][1][0] == "UAB „Žąsis“"


@pytest.mark.parametrize(
    ("column", "titles"),
    [
        (
            "name",
            (
                "Įmonė, Įmonės pav., Pavadinimas / Name, Organizacijos pavadinimas, Narys, Juridinio asmens"
                " pavadinimas, Company name"
            ),
        ),
        (
            "company_code",
            "Įm. kodas, Kodas, JA kodas, Įstaigos kodas, Juridinio asm. kodas, Imones kodas, Reg. Nr., Company No.",
        ),
        ("vat_code", "PVM kodas, PVM mok. kodas, PVM mokėtojo kodas, VAT number"),
        ("municipality", "Miestas, Miestas / rajonas, Sav., City"),
        ("address", "Adresas, Buveinės adresas, Pašto adresas, Registered address"),
        ("website", "Tinklapis, Interneto svetainė, Internetinė svetainė, WWW, Web site"),
        ("areas", "Interesai klasteryje, Interests in the cluster, Veiklos sritys, Areas of activity"),
        ("contact_phone", "Tel. nr., Telefono nr., Telefono numeris, Mob."),
        ("employees", "Darb. sk., Darbuotojų skaičius, Darbuotojų sk. (2025 m.), Number of employees"),
        ("founded", "Įkurta, Įkūrimo m., Įsteigimo metai, Established, Year of foundation"),
        ("joined_on", "Narys nuo, Įstojimo data, Priėmimo data, Member since"),
        ("", "Eil. Nr., Nr., #, No."),
        (
            None,
            (
                "Pastabos, Aprašymas (EN), Kodas (pašto), Išstojimo data, Vadovas, Veiklos sritis, Pašto kodas, Įmonės"
                " el. paštas, 2025"
            ),
        ),
        # Downloads of earlier releases have these titles.
        ("kind", "Rūšis, Kind"),
        ("offers", "Pasiūla, Offers"),
    ],
)
def test_usual_titles_are_known(column, titles):
    assert {title: match_titles_to_fields([title])[0] for title in titles.split(", ")} == dict.fromkeys(
        titles.split(", "), column
    )


@pytest.mark.parametrize(
    "text",
    [
        "2020-04-27",
        "2020.04.27",
        "2020/4/27",
        "27.04.2020",
        "27/04/2020",
        "4/27/2020",
        "2020 m. balandžio 27 d.",
        "2020 balandžio 27",
        "2020-04-27 00:00:00",
        "nuo 2020-04-27 (protokolas Nr. 3)",
        "2020m. balandžio 27d.",
        "20200427",
        "27 April 2020",
        "Apr 27th, 2020",
        "43948",
    ],
)
def test_days_are_read_as_people_write_them(text):
    assert parse_possible_dates(text) == [date(2020, 4, 27)]


def test_a_day_that_may_be_another_one_is_read_as_the_others_of_its_column_show():
    assert parse_possible_dates("03/04/2020") == [date(2020, 4, 3), date(2020, 3, 4)]
    assert parse_possible_dates("03.04.2020") == [date(2020, 4, 3)]
    assert [parse_possible_dates(text) for text in ("2020", "2020-04", "27.04.20", "2020-02-30", "netrukus")] == [
        []
    ] * 5
    orders = [
        months_come_first(days) for days in (["03/04/2020", "27/04/2020"], ["3/4/2020", "4/27/2020"], ["3/4/2020"])
    ]
    assert orders == [False, True, None]
    assert months_come_first(["27/04/2020", "4/27/2020"]) is None
