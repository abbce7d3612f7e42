"""Tests of importing and exporting members at the desk, and of how both are logged."""

import csv
import io
import tracemalloc
import zipfile
from datetime import date
from typing import Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from django.utils import timezone
from openpyxl import Workbook, load_workbook

from cluster_portal.mail.outbox import Recipient
from members.desk.merging import Merge
from members.import_export.column_titles import match_titles_to_fields
from members.import_export.reading import read_table
from members.models import Area, Member, MemberInvitation, Municipality, Representative, Transfer, Upload, User
from members.people.contact_persons import invite_contacts
from members.tasks import UPLOADS_KEPT, forget_uploads
from news.mail.emails import queue_invitations
from tests.support import factories
from tests.support.markup import markup
from tests.support.members.import_export import PAGE, cells_to_check, choose, differences, download, press
from tests.support.members.steps import apply_step_by_kind

pytestmark = pytest.mark.django_db


def workbook(*rows, before: str = "") -> bytes:
    """Return an XLSX file with these rows. With `before`, the first sheet has that text and the second the rows."""
    book = Workbook()
    if before:
        book.active.append([before])
        book.active = book.create_sheet()
    for row in rows:
        book.active.append(row)
    book.save(content := io.BytesIO())
    return content.getvalue()


def text(page) -> str:
    return " ".join(markup(page).split())


# Importing

EXCEL = (
    "Pavadinimas;Įmonės kodas;Rūšis;Savivaldybė;Veiklos sritys;Įkūrimo metai;Įstojo;Svetainė\r\n"
    "UAB „Žąsis“;301844044;Įmonė;Kauno m. sav.;{area};1999;2021-03-05;zasis.lt\r\n"
    "Šilas;;Kita organizacija;;;;;\r\n"
)


def test_a_file_from_excel_is_shown_before_it_is_written_and_the_second_time_changes_nothing(desk, coordinator):
    area = Area.objects.all()[1]
    known = factories.member("Senas vardas", company_code="301844044", founded=1998)
    content = EXCEL.format(area=area.name_lt).encode("cp1257")
    page = choose(desk, content)
    assert page.context["upload"].outcome["errors"] == []
    assert differences(page)["founded"] == [["Senas vardas", "1998", "1999"]]
    assert "windows-1257" in text(page)
    assert Member.objects.get() == known
    assert "1 naujas narys" in text(press(desk, page))
    member, other = Member.objects.order_by("pk")
    assert (member.pk, member.name, member.municipality_id, member.founded) == (known.pk, "Žąsis", "LT-15", 1999)
    assert (member.joined_on, list(member.areas.all()), other.kind) == (date(2021, 3, 5), [area], "other")
    assert member.events.order_by("-pgh_id").first().pgh_context.metadata["user"] == coordinator.pk
    transfer = Transfer.objects.get()
    assert (transfer.person, transfer.what, transfer.file, transfer.rows) == (coordinator, "import", "nariai.csv", 2)
    assert transfer.details == "Pridėta: 1, pakeista: 1."
    again = choose(desk, content)
    assert "importuoti nėra ko" in text(again)
    press(desk, again)
    assert Transfer.objects.count() == 1


def test_the_log_counts_an_imports_rows_and_names_the_members_whose_contact_it_changed(desk):
    alfa = factories.member("Alfa", contact_name="Ona")
    factories.member("Beta", contact_name="Jonas")
    press(desk, choose(desk, b"name;contact_name\nAlfa;Rasa\nBeta;Jonas\nGama;Petras\n"))
    log = desk.get("/admin/log/")
    sentence = "Importuojant pakeisti kontaktinio asmens duomenys"
    assert [line.name for line in log.context["lines"] if sentence in line.sentences] == ["Alfa"]
    assert sentence in desk.get(f"/admin/members/member/{alfa.pk}/").text
    assert "Narių importas (eilučių: 3)" in log.text


def test_a_member_gets_no_name_that_another_has_but_two_may_change_theirs_over(desk):
    factories.member("Alfa", company_code="301844044")
    factories.member("Beta", company_code="121215434")
    page = choose(desk, "name,company_code\nbeta,301844044\n")
    assert [error[0] for error in page.context["upload"].outcome["errors"]] == [2]
    assert "Narys tokiu pavadinimu jau yra: Beta" in text(page)
    press(desk, choose(desk, "name,company_code\nBeta,301844044\nAlfa,121215434\n"))
    assert dict(Member.objects.values_list("company_code", "name")) == {"301844044": "Beta", "121215434": "Alfa"}


def test_who_is_no_active_member_is_named_for_no_import_takes_them_back(desk):
    factories.member("Alfa", status="former")
    factories.member("Beta")
    factories.member("Gama", status="suspended")
    page = choose(desk, "name\nAlfa\nBeta\n")
    assert "narystės neatkuria: Alfa (buvęs)" in text(page)
    assert "Gama" not in text(page)


def test_a_workbook_is_read_as_people_see_it(desk):
    page = choose(
        desk,
        workbook(
            ["Name", "Company code", "Joined on", "Employees", None],
            [],
            ["Alfa", 301844044, date(2021, 3, 5), 12.0, None],
            before="Exported from the register",
        ),
        "members.xlsx",
    )
    press(desk, page)
    member = Member.objects.get()
    assert (member.company_code, member.joined_on, member.employees) == ("301844044", date(2021, 3, 5), 12)


def test_what_stands_above_the_titles_of_the_columns_is_passed_over(desk):
    page = choose(
        desk,
        "Nariai, 2026 m., Kaunas, parengė Ona\n\nPavadinimas;Įmonės kodas;Rūšis\nAlfa;301844044;Įmonė\nBeta;x;Įmonė\n",
    )
    assert cells_to_check(page, "line", "title") == [(5, "Įmonės kodas")]


@pytest.mark.parametrize(
    ("typed", "read"),
    [
        ("1 250", 1250),
        ("1250,0", 1250),
        ("1250.00", 1250),
        ("1,25E+2", 125),
        ("1.250", None),
        ("1,25E+5", None),
        ("~12", 12),
        ("apie 50 (5 nuotoliu)", 50),
        ("25-30", None),
    ],
)
def test_a_number_is_read_as_spreadsheets_write_it_unless_it_may_be_two(desk, typed, read):
    outcome = choose(desk, f"Pavadinimas;Darbuotojai;Įstojo\nAlfa;{typed};2021/03/05\n").context["upload"].outcome
    if read:
        assert ["Darbuotojai", "", str(read)] in outcome["changes"][0][3]
    else:
        assert [cell["hint"] for cell in outcome["cells"]] == [f"„{typed}“ nėra sveikasis skaičius."]


def test_rows_with_faults_stay_out_and_are_named_by_row_and_column_until_they_are_corrected(desk, monkeypatch):
    monkeypatch.setattr("members.import_export.preview.CELLS_TO_CHECK_MAX", 2)
    rows = "".join(f"Narys {number};{factories.company_code(number)};\n" for number in range(3))
    page = choose(
        desk,
        'Pavadinimas;Įmonės kodas;Įstojo;Įkūrimo metai\n"UAB'
        f' Pirma\neilutė";;\n{rows}Paskutinis;301844045;20200-01-01;20200\n',
    )
    faults = [
        [6, "Įmonės kodas", "Neteisingas kodo „301844045“ kontrolinis skaitmuo.", "Paskutinis"],
        [6, "Įstojo", "„20200-01-01“ nėra data: rašykite taip – 2026-01-31.", "Paskutinis"],
        [6, "Įkūrimo metai", "Įrašykite metus nuo 1000 iki šių metų.", "Paskutinis"],
    ]
    imported = press(desk, page)
    assert imported.context["faults"] == faults
    assert Member.objects.count() == 4
    # The invalid row is still shown, so that it can be corrected.
    assert "Neteisingas kodo „301844045“" in text(imported)
    # The corrected file is uploaded on the same page.
    fixed = choose(desk, "Pavadinimas;Įmonės kodas\nPaskutinis;301844044\n")
    assert "Importuoti 1 narį" in text(fixed)


def test_a_file_with_nothing_but_faults_imports_nothing(desk):
    page = choose(desk, "name;company_code;contact_email\n;301844044;ona@\n")
    assert "„ona@“ nėra el. pašto adresas" in text(page)
    press(desk, page)
    assert Member.objects.count() == 0


def test_an_imported_address_of_a_contact_person_ends_the_invitation_to_the_old_one(desk, coordinator):
    factories.member("Alfa", contact_email="petras@example.org")
    invite_contacts(Member.objects.all(), coordinator)
    press(desk, choose(desk, "name;contact_email\nAlfa;ona@example.org\n"))
    assert MemberInvitation.objects.get().revoked_by == coordinator


def test_an_import_names_the_waiting_invitation_that_it_cancels(desk):
    factories.member("Alfa", contact_name="Ona Žukė", contact_email="onna@example.org")
    queue_invitations(factories.event(title_lt="Paroda"), [Recipient("onna@example.org", "lt")], "mailings")
    assert "Paroda" in text(press(desk, choose(desk, "name;contact_email\nAlfa;ona@example.org\n")))


def test_nobody_joins_after_having_left(desk):
    """Neither an import nor a merge may put the joining date after the leaving date."""
    member, other = (
        factories.member(name, joined_on=day)
        for name, day in (("Alfa", date(2020, 1, 1)), ("Alfa UAB", date(2025, 1, 1)))
    )
    apply_step_by_kind(member, "suspend", day=date(2024, 1, 1), reason="x")
    page = choose(desk, "name;joined_on\nAlfa;2025-01-01\n")
    assert "Narys įstojo ne vėliau kaip 2024-01-01" in text(page)
    form = Merge({"joined_on": "other"}, record=member, initial={"other": other.pk})
    assert "Narys įstojo ne vėliau kaip" in str(form.errors["joined_on"])


def test_two_rows_of_one_organisation_are_refused(desk):
    page = choose(desk, "name,company_code\nAlfa,301844044\nBeta,301844044\n")
    assert page.context["upload"].outcome["errors"] == [
        [3, "company_code", "Ta pati organizacija kaip 2 eilutėje.", "Beta"]
    ]


def test_a_new_member_that_may_be_there_already_is_shown_first(desk):
    factories.member("BaltLed", legal_name="UAB „Šviesos sprendimai“")
    factories.member("Alfa", company_code="301844044")
    renamed = factories.member("Senasis vardas")
    renamed.name = "Gama"
    renamed.save()
    rows = 'Naujas;\nUAB "Alfa";121215434\nUAB „BaltLed“;110053842\n'
    rows += "Uždaroji akcinė bendrovė „Sviesos sprendimai“;\nUAB „Vardas senasis“;\n"
    page = choose(desk, "Pavadinimas;Įmonės kodas\n" + rows)
    first = [(row[1], row[3][0]) for row in page.context["upload"].outcome["changes"][:2]]
    said = "Panašiai vadinasi narys"
    assert first == [
        ("Sviesos sprendimai", [said, "", "BaltLed"]),
        ("Vardas senasis", [said, "", "Gama"]),
    ]
    assert "2 nauji nariai vadinasi panašiai kaip jau esantys." in text(page)
    press(desk, page)
    assert Member.objects.get(name="BaltLed").company_code == "110053842"
    assert Member.objects.get(company_code="121215434").legal_name == "UAB „Alfa“"


def test_unknown_columns_are_matched_by_hand_or_left_out(desk):
    page = choose(desk, "Klientas;Pastabos;Kodas\nAlfa;skambinti;301844044\n")
    assert [(field.label, field.value(), field.help_text) for field in page.context["form"]] == [
        ("Praleidžiamus stulpelius išsaugoti kaip vidines pastabas", False, ""),
        ("Klientas", "", "Alfa"),
        ("Pastabos", "private_note", "skambinti"),
        ("Kodas", "company_code", "301844044"),
    ]
    refused = desk.post(PAGE, {"match": "", "0": "", "1": "", "2": "company_code"})
    assert "Nurodykite, kuriame stulpelyje yra organizacijos pavadinimas." in text(refused)
    refused = desk.post(PAGE, {"match": "", "0": "name", "1": "name", "2": "company_code"})
    assert text(refused).count("Tai nurodyta dviem stulpeliams.") == 2
    page = desk.post(PAGE, {"match": "", "0": "name", "1": "", "2": "company_code"}, follow=True)
    assert "Praleidžiami stulpeliai: Pastabos" in text(page)
    press(desk, page)
    assert Member.objects.values_list("name", "company_code").get() == ("Alfa", "301844044")
    again = choose(desk, "Klientas;Pastabos;Kodas\nBeta;;121215434\n")  # The column mapping is remembered.
    assert [change[1] for change in again.context["upload"].outcome["changes"]] == ["Beta"]
    desk.post(PAGE, {"discard": ""})
    assert 'href="?columns"' in text(choose(desk, "Klientas;Pastabos;Kodas\nBeta;;1\n"))


def test_the_contacts_in_an_offices_list_are_the_contact_persons_and_not_public(desk):
    page = choose(
        desk,
        "Pavadinimas;Kontaktinis asmuo;El. paštas;Telefonas\nAlfa;Ona Onaitė;ona@alfa.example;8 612 34567\n",
    )
    assert "Viešai nerodoma: Kontaktinis asmuo, El. paštas, Telefonas" in text(page)
    press(desk, page)
    member = Member.objects.get()
    assert (member.email, str(member.phone)) == ("", "")
    contact = (member.contact_name, member.contact_email, member.contact_phone)
    assert contact == ("Ona Onaitė", "ona@alfa.example", "+37061234567")


@pytest.mark.parametrize(
    ("column", "titles"),
    [
        ("email", ["email", "Viešas el. paštas", "Public email"]),
        ("phone", ["phone", "Viešas telefonas", "Public phone"]),
        ("contact_name", ["contact_name", "Kontaktinis asmuo", "KONTAKTAS", "Vardas, pavardė", "Contact person"]),
        (
            "contact_email",
            [
                "El. paštas:",
                "El. p.",
                "El. pašto adresas",
                "Kontaktinis el. paštas",
                "E-mail",
                "Email",
                "Contact e-mail",
            ],
        ),
        (
            "contact_phone",
            ["Telefonas", "Tel.", "Tel. nr.", "Mob. tel.", "Kontaktinis telefonas", "Phone", "Telephone"],
        ),
        (None, ["Įmonės el. paštas", "Telefonas / faksas", "Kontaktai"]),
    ],
)
def test_only_what_is_headed_as_public_is_taken_for_a_public_contact(column, titles):
    assert [match_titles_to_fields([title]) for title in titles] == [[column]] * len(titles)


def test_who_says_which_column_is_which_sees_what_is_not_public(desk):
    page = choose(desk, "Pavadinimas;El. paštas;Pastabos\nAlfa;ona@alfa.example;x\n")
    field = page.context["form"].fields["1"]
    assert dict(field.choices)[field.initial] == "Kontaktinis el. paštas – viešai nerodoma"
    assert dict(field.choices)["email"] == "Viešas el. paštas"


def bomb() -> bytes:
    """Return a zip bomb: a workbook of a few dozen kilobytes whose one data cell has 40 million characters."""
    packed = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(workbook(["name"], ["BOMB"]))) as book, zipfile.ZipFile(packed, "w", 8) as out:
        for name in book.namelist():
            out.writestr(name, book.read(name).replace(b"BOMB", b"a" * 40_000_000))
    return packed.getvalue()


@pytest.mark.parametrize(
    ("content", "said"),
    [
        ("", "tuščias"),
        ("name\n", "nėra nė vienos eilutės"),
        ("name\n" + "a\n" * 3_001, "ne daugiau kaip 3000 eilučių"),
        ("name\n" + "a\n" * 10_001, "ne daugiau kaip 3000 eilučių"),
        (";".join("a" * 101) + "\n" + ";".join("b" * 101), "ne daugiau kaip 100"),
        (b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" + bytes(100), "„Excel“ failo perskaityti nepavyko"),
        ("<html><table><tr><td>Pavadinimas</td></tr></table>", "Tai ne „Excel“ ir ne CSV failas"),
        ("name\nPaštas\n".encode("windows-1252"), "„CSV UTF-8“"),
        (bytes(range(256)) * 2, "Tai ne „Excel“ ir ne CSV failas"),
        (b"PK\x03\x04 no workbook", "„Excel“ failo perskaityti nepavyko"),
        ('name\n"' + "a" * 200_000, "2 eilutės nepavyko perskaityti"),
        ("[" + '{"a": 1},' * 1_000_000 + "]", "ne daugiau kaip 100"),
        ("name;kind\n" + "name;kind\nAlfa;company\n" * 5_020, "Failas per ilgas"),
    ],
)
def test_what_is_no_table_of_members_is_refused_in_words(desk, content, said):
    assert said in text(choose(desk, content))
    assert Upload.objects.count() == 0


def test_rows_and_columns_that_a_spreadsheet_has_left_empty_take_no_memory():
    """A file of a few megabytes can contain a million empty rows or columns."""
    tracemalloc.start()
    table = read_table(b"name;kind\n" + b";;;;\n" * 300_000 + b"Alfa;company" + b";" * 1_000_000)
    _now, most = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    assert (table.titles, table.rows) == (["name", "kind"], [(300_002, ["Alfa", "company"])])
    assert most < 60_000_000


def test_a_workbook_of_thousands_of_columns_is_refused(desk):
    far = {"A": "Alfa", "XFD": "x"}
    assert "ne daugiau kaip 100" in text(choose(desk, workbook(["name"], far), "a.xlsx"))


def test_a_workbook_that_unpacks_to_any_size_is_refused(desk):
    content = bomb()
    assert len(content) < 1_000_000
    page = choose(desk, content, "a.xlsx")
    assert "„Excel“ failo perskaityti nepavyko" in text(page) or "eilučių" in text(page)


def test_a_file_of_50_mb_is_refused_before_it_is_read(desk, monkeypatch):
    monkeypatch.setattr("members.import_export.desk.read_table", None)
    assert "Failas didesnis nei 10 MB" in text(choose(desk, bytes(50 * 1024**2)))


def test_what_has_changed_since_it_was_shown_is_shown_again(desk):
    member = factories.member("Alfa", founded=1998)
    page = choose(desk, "name,founded\nAlfa,1999\n")
    Member.objects.update(founded=1990)
    page = press(desk, page)
    assert "Tai, ką matėte, nebegalioja." in text(page)
    assert differences(page) == {"founded": [["Alfa", "1990", "1999"]]}
    member.refresh_from_db()
    assert member.founded == 1990
    press(desk, page)
    member.refresh_from_db()
    assert member.founded == 1999


def test_of_two_presses_of_the_button_the_first_counts(desk, coordinator, monkeypatch):
    """Both requests parse their file before either has saved an `Upload`."""

    def read_twice(content: bytes) -> Any:
        monkeypatch.undo()
        desk.post(PAGE, {"file": SimpleUploadedFile("pirmas.csv", content), "choose": ""})
        return read_table(content)

    monkeypatch.setattr("members.import_export.desk.read_table", read_twice)
    answer = desk.post(PAGE, {"file": SimpleUploadedFile("antras.csv", b"name\nAlfa\n"), "choose": ""})
    assert answer.url == PAGE
    assert Upload.objects.get().name == "pirmas.csv"


def test_a_second_press_of_the_button_shows_what_the_first_has_imported(desk):
    page = choose(desk, "name\nAlfa\n")
    first = press(desk, page)
    second = press(desk, page)
    assert "Nariai importuoti" in text(first)
    assert ("Nariai importuoti" in text(second), "nebegalioja" in text(second)) == (True, False)
    assert Member.objects.count() == 1


def test_a_page_that_shows_another_file_imports_nothing(desk):
    old = choose(desk, "name\nAlfa\n")
    choose(desk, "name\nBeta\n")
    press(desk, old)
    assert Member.objects.count() == 0


def test_a_file_waits_for_its_person_alone_and_not_for_long(desk, client, coordinator):
    choose(desk, "name\nAlfa\n")
    other = factories.person(is_staff=True)
    client.force_login(other)
    assert client.get(PAGE).context["upload"] is None
    Upload.objects.update(changed_at=timezone.now() - UPLOADS_KEPT)
    forget_uploads()
    assert Upload.objects.count() == 0


def test_of_a_long_text_the_part_is_shown_that_differs(desk):
    factories.member("Alfa", description_lt="žodis " * 200 + "senas")
    page = choose(desk, f"name;description_lt\nAlfa;{'žodis ' * 200}naujas\n")
    assert ("žodis senas</td>" in text(page), "žodis naujas</td>" in text(page)) == (True, True)


def test_the_columns_that_the_portal_writes_are_known_in_both_languages(desk, coordinator):
    for language in ("lt", "en"):
        User.objects.update(language=language)
        titles = next(
            csv.reader(io.StringIO(download(desk, words="people", ending="csv").decode("utf-8-sig")), delimiter=";")
        )
        assert None not in match_titles_to_fields(titles)


# Downloading


def cells(content: bytes) -> list[tuple]:
    return list(load_workbook(io.BytesIO(content)).active.values)


@pytest.mark.parametrize("ending", ["csv", "xlsx"])
@pytest.mark.parametrize("words", ["people", "machine"])
def test_what_is_downloaded_can_be_imported_again_and_changes_nothing(desk, words, ending):
    names = ["=1+1", "+1", "-1", "@A1", "-LED", "Žąsis, UAB; „a“|b"]
    for number, name in enumerate(names):
        member = factories.member(
            name,
            company_code=factories.company_code(number),
            offers=["a, b", "c|d", "=e"],
            seeks=["f"],
            certifications=["ISO 9001", "CE"],
            municipality=Municipality.objects.all()[number],
            kind=["company", "institution", "other"][number % 3],
            phone="+370 343 12345 ext. 12",
            joined_on=date(2021, 3, 5),
            founded=1999,
            employees=0,
            description_lt="- pirma\n- antra",
            contact_name="Ona",
            contact_email="ona@example.org",
            contact_phone="+37061234567",
        )
        member.areas.set(Area.objects.all()[: number % 4])
    content = download(desk, words=words, ending=ending)
    if ending == "xlsx":
        sheet = load_workbook(io.BytesIO(content)).active
        assert {cell.value for cell in sheet["C" if words == "people" else "A"][1:]} == set(names)
        assert "f" not in {cell.data_type for row in sheet for cell in row}
        assert words == "people" or [cell.value for cell in sheet[2][-3:]] == ["0", "2021-03-05", "ISO 9001|CE"]
        assert min(column.width for column in sheet.column_dimensions.values()) > len("2021-03-05")
    else:
        assert "'+370" not in content.decode()
        assert (content.count(b"ona@example.org"), content.count(b"+37061234567")) == 2 * (6 * (words == "people"),)
    outcome = choose(desk, content, f"nariai.{ending}").context["upload"].outcome
    assert (outcome["errors"], outcome["changes"], outcome["unchanged"]) == ([], [], 6)


def test_exactly_the_filtered_list_is_downloaded_and_that_is_recorded(desk, coordinator):
    factories.member("Alfa", kind="other"), factories.member("Beta", kind="other"), factories.member("Alfa du")
    question = "?kind__exact=other&q=alf"
    assert "1 narys" in text(desk.get(f"{reverse('admin:members_member_export')}{question}"))
    titles, row = cells(download(desk, question))
    assert (titles[:3], row[1:3]) == (("Nario numeris", "Būsena", "Pavadinimas"), ("aktyvus", "Alfa"))
    transfer = Transfer.objects.get()
    assert (transfer.person, transfer.what, transfer.file, transfer.rows) == (coordinator, "members", "nariai.xlsx", 1)
    assert transfer.details == "Paieška: alf; Organizacijos tipas: Kita organizacija"
    log = text(desk.get(reverse("admin:members_transfer_changelist"), follow=True))
    assert "<strong>nariai.xlsx</strong>" in log


def test_the_people_of_the_listed_members_have_a_row_each(desk):
    alfa = factories.member("Alfa")
    beta = factories.member("Beta")
    ona = factories.person("ona@example.org", first_name="Ona", last_name="=Onaitė")
    closed = factories.person("uzdaryta@example.org", is_active=False)
    for member, person, role in (
        (alfa, ona, "owner"),
        (alfa, ona, "editor"),
        (beta, ona, "owner"),
        (alfa, closed, "owner"),
    ):
        Representative.objects.create(member=member, user=person, role=role)
    rows = cells(download(desk, "?q=alfa", what="people"))
    assert rows[1:] == [
        ("Alfa", None, "Ona", "=Onaitė", "ona@example.org", "redaktorius, pagrindinis atstovas", "Lietuvių kalba")
    ]
    assert Transfer.objects.values_list("what", "rows").get() == ("people", 1)


def test_the_preview_names_the_members_whose_english_summary_stays_behind(desk):
    factories.member("Alfa", summary_lt="Viriname.", summary_en="We weld.")
    factories.member("Beta", summary_lt="Viriname.", summary_en="We weld.")
    factories.member("Gama", summary_lt="Viriname.", summary_en="")
    page = choose(desk, "name,summary_lt,summary_en\nAlfa,Dažome.,We weld.\nBeta,Dažome.,We paint.\nGama,Dažome.,\n")
    assert "patikrinkite ir anglišką: Alfa </span>" in " ".join(page.text.split())
