"""Tests of importing members, generating synthetic members and validating organisation codes."""

import os
import re
import subprocess
import sys
from io import StringIO

import pytest
from django.conf import settings
from django.core.management import CommandError, call_command
from django.db import connection

from cluster_portal.country.lt.codes import company_code_is_valid, vat_code_is_valid
from cluster_portal.country.lt.places import Places
from members.directory.export import CSV_COLUMNS
from members.models import Area, Member, Municipality, Representative, Tag
from members.models.tags import TagGroup
from members.people.contact_persons import invite_contacts, open_invitations
from tests.support import factories
from tests.support.members.import_export import load
from tests.support.paths import CASES

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("start", ["", "\ufeff"])
@pytest.mark.parametrize("mark", [",", ";"])
def test_both_separators_with_and_without_bom(tmp_path, start, mark):
    rows = [
        ["name", "company_code", "municipality", "areas", "offers", "joined_on"],
        ["BaltLed", "301844044", "Kauno m. sav.", "bendradarbiavimas|bendra-rinkodara", "LED|optika", "2020-04-27"],
    ]
    out, err = load(tmp_path, start + "\r\n".join(mark.join(row) for row in rows))
    nameless = "Offers and needs without an English name: 2. To give them names: http://127.0.0.1:8000/admin/members/member/translate/"
    assert (out, err) == (f"+ BaltLed\n{nameless}\n1 added, 0 updated, 0 unchanged.\n", "")
    member = Member.objects.get()
    assert (member.municipality_id, member.areas.count(), member.offers) == ("LT-15", 2, ["LED", "optika"])


def test_a_new_member_is_found_by_its_areas(tmp_path):
    load(tmp_path, "name,areas\nAlfa,bendradarbiavimas\nBeta,\n")
    assert [member.name for member in Member.objects.search_words(["bendradarbiavimas"])] == ["Alfa"]


def test_by_code_else_by_name_and_again_unchanged(tmp_path):
    factories.member("Senas", company_code="301844044")
    factories.member("Aedilis")
    csv = "name,company_code,website\nNaujas,301844044,a.example.org\nAEDILIS,,\n"
    assert load(tmp_path, csv)[0].splitlines()[-1] == "0 added, 2 updated, 0 unchanged."
    assert load(tmp_path, csv)[0].splitlines()[-1] == "0 added, 0 updated, 2 unchanged."
    assert set(Member.objects.values_list("name", flat=True)) == {"Naujas", "AEDILIS"}


def test_a_contact_person_is_imported_beside_the_public_contacts(tmp_path):
    csv = "name,email,phone,contact_name,contact_email,contact_phone\n"
    csv += "A,info@a.example,+37060000001,Ona,ona@a.example,+37060000002\n"
    assert load(tmp_path, csv)[1] == ""
    member = Member.objects.get()
    assert (member.email, member.phone) == ("info@a.example", "+37060000001")
    contact = (member.contact_name, member.contact_email, member.contact_phone)
    assert contact == ("Ona", "ona@a.example", "+37060000002")


def test_a_dry_run_changes_nothing(tmp_path):
    out, _err = load(tmp_path, "name\nX\n", dry_run=True)
    assert (out.splitlines()[0], Member.objects.count()) == ("+ X", 0)


@pytest.mark.parametrize(
    ("content", "fault"),
    [
        ("name,company_code\nA,301844044\nB,301844045\n", "line 3, column company_code: The check digit"),
        ("name,company_code\nA,301844044\nB,301844044\n", "line 3, column company_code: The same organisation"),
        ("name,company_code\nA,12\n", "line 2, column company_code: A company code has nine digits"),
        ("name,company_code\nA,١٢٣٤٥٦٧\n", "line 2, column company_code: A company code has nine digits"),
        ("name\nA\nA\n", "line 3, column name: The same organisation as in line 2."),
        ('name,address\n"A","x\ny"\n,b\n', "line 4, column name: The name is missing."),
        ("name,kind\nA,firm\n", "line 2, column kind: “firm” is not one of"),
        ("name,vat_code\nA,LT1\n", "line 2, column vat_code"),
        ("name,municipality\nA,Paris\n", "line 2, column municipality: “Paris” is not a municipality"),
        ("name,areas\nA,x\n", "line 2, column areas: “x” is not an interest in the cluster"),
        ("name,founded\nA,soon\n", "line 2, column founded"),
        ("name,founded\nA,3000\n", "line 2, column founded"),
        ("name,joined_on\nA,2020-13-01\n", "line 2, column joined_on"),
        ("name,email\nA,x\n", "line 2, column email"),
        ("name,phone\nA,12\n", "line 2, column phone"),
        ("name,website\nA,java script\n", "line 2, column website"),
        ("name,summary_lt\nA," + "x" * 201, "line 2, column summary_lt"),
        ("name,kind\nA,,,b\n", "line 2, column 3: the column has no name in the header."),
        ("name,,kind\nA,b,\n", "line 2, column 2: the column has no name in the header."),
        ("sep=;\nname;kind\n\nA;b\n", "line 4, column kind: “b” is not one of"),
        ("nom\nA\n", "the header with the column “name” is missing"),
        ("", "The file has no rows"),
        ('name\nA\n"' + "x" * 200000, "Row 3 cannot be read"),
        (
            "name,email\nA,a@a.example; b@a.example\n",
            "line 2, column email: Several values in one cell: “a@a.example; b@a.example”. Keep one.",
        ),
        ("name,phone\nA,+370 5 2123456 / 8 612 34567\n", "line 2, column phone: Several values in one cell"),
        ("name,website\nA,a.example b.example\n", "line 2, column website: Several values in one cell"),
    ],
)
def test_a_bad_row_is_named_and_nothing_is_imported(tmp_path, content, fault):
    _out, err = load(tmp_path, content)
    assert fault in err
    assert Member.objects.count() == 0


def test_what_excel_makes_of_a_file_is_read(tmp_path):
    csv = (
        '\ufeffname;phone;description_lt;joined_on\r\n"Alfa;'
        ' UAB";37060000001;"Pirma\r\n""antra""";2021-03-05\r\n;;;\r\n'
    )
    assert load(tmp_path, csv) == ("+ Alfa; UAB\n1 added, 0 updated, 0 unchanged.\n", "")
    member = Member.objects.get()
    assert (member.phone, member.description_lt) == ("+37060000001", 'Pirma\n"antra"')


def test_what_the_command_leaves_out_or_guesses_it_says(tmp_path):
    csv = "Nariai 2026;;\nĮmonė;Pastabos;Darb. sk.\nŽalgiris;skambinti;5\nIš viso:;;5\n"
    out, err = load(tmp_path, csv.encode("cp1257"))
    assert out.splitlines()[0] == "+ Žalgiris"
    assert err.splitlines() == [
        "Columns left out, as they are unknown or repeated: Pastabos",
        "The file is not in UTF-8; it was read as windows-1257.",
        "line 4: left out, as it does not look like a member: “Iš viso:”",
    ]


MEMBERS = "Alfa;301844044;Kaunas;5\nBeta;121215434;Kaunas;7\nGama;110053842;Vilnius;\n"


@pytest.mark.parametrize(
    "row",
    [
        "Iš viso:;;;12",
        "Bendras skaičius;;;12",
        ";;;12",
        "Total;2700003076;;12",
        "Total;301844044;;12",
        "Vidurkis;;;9,5",
        "Iš viso narių;;3 nariai;",
        "Kaunas",
        "UAB",
        "Sekretorius;;Jonas",
        "Sąrašą tvarko UAB „Delta“",
        "Kauno apskritis",
        "2024 m. priimti",
        "Parengė Ona Onaitė",
        "Klasterio vadovė;Ona Onaitė",
        "Atnaujinta;2026-01-15",
    ],
)
def test_rows_about_no_member_are_left_out_and_named(tmp_path, row):
    out, err = load(tmp_path, f"name;company_code;municipality;employees\n{MEMBERS}{row}\n")
    assert out.splitlines()[-1] == "3 added, 0 updated, 0 unchanged."
    assert err == f"line 5: left out, as it does not look like a member: “{row.strip(';').partition(';')[0]}”\n"


def test_nothing_below_a_total_or_a_signature_is_a_member_but_the_next_ones(tmp_path):
    below = [
        "Viso;;2",
        "A. V.",
        "2026-12-01",
        "Nemokėjo UAB „Alfa“ ir kiti.",
        ";(parašas)",
        "____;Ona",
        "Nauji",
        "Gama;Vilnius",
        "Delta",
    ]
    out, err = load(tmp_path, "name;address;employees\nAlfa;Kaunas;1\nBeta;;1\n" + "\n".join(below))
    assert re.findall(r"(?m)^\+ (.+)", out) == ["Alfa", "Beta", "Gama", "Delta"]
    assert len(err.splitlines()) == 7


FULL = "UAB Alfa;Kaunas;1;a@a.lt;Ona\nUAB Beta;Kaunas;1;b@a.lt;Ona\nUAB Gama;Utena;1;c@a.lt;Ona\n"


@pytest.mark.parametrize(
    ("rows", "members"),
    [
        (f"{FULL}Teltonika;Vilnius;5;;Ona\nSenas malūnas;Vilnius;5;x@a.lt\nViso ciklo gamyba, UAB;Vilnius", 6),
        (f"{FULL}Delta;Viso ciklo gamyba;3\nBuhalteris;Jonas Jonaitis\nEkspla;Vilnius;3;e@a.lt;Ona", 5),
        (f"{FULL}2025 m. buvo priimti\nUAB Delta", 4),
        (f"{FULL}Išstoję nariai\n2023 m.\nUAB Delta\nUAB Epsilon;Utena", 3),
        ("name;address\nAlfa;Kaunas\naddress;name\nVilnius;Beta\nname;address\nGama;Utena", 3),
    ],
)
def test_members_are_told_from_what_stands_among_them(tmp_path, rows, members):
    titles = "" if rows.startswith("name") else "name;address;employees;contact_email;contact_name\n"
    out, _err = load(tmp_path, titles + rows)
    assert out.count("+ ") == members
    assert not Member.objects.filter(name__in=["Utena", "Vilnius"])


@pytest.mark.parametrize(
    ("title", "stays", "leaves"),
    [
        ("Išstojo", "Ne", "2024-05"),
        ("Narystės pabaiga", "2999-12-31", "2024-12-31"),
        ("Būsena", "Aktyvus", "Buvęs narys"),
    ],
)
def test_a_column_may_say_who_is_a_member_still(tmp_path, title, stays, leaves):
    out, err = load(tmp_path, f"name;{title}\nUAB Alfa;{stays}\nUAB Beta;{leaves}\nUAB Gama;\n")
    assert re.findall(r"(?m)^\+ (.+)", out) == ["Alfa", "Gama"]
    assert "“UAB Beta”" in err


def test_a_cell_of_whatever_length_is_soon_refused(tmp_path):
    odd = ["(" * 30_000, "1" + "E" * 30_000, "t" * 30_000, "5" + " \n" * 15_000 + "x"]
    columns = ["employees", "joined_on", "website", "contact_email", "contact_phone", "municipality", "company_code"]
    rows = [f'UAB {number}{place}{";" * place}"{text}"' for number, text in enumerate(odd) for place in range(1, 8)]
    out, err = load(tmp_path, "\n".join([";".join(["name", *columns]), *rows, "x" * 30_000]))
    assert (out, err.count("\nline ")) == ("", 28)


def test_those_who_have_left_and_candidates_are_no_members(tmp_path):
    left = [
        "UAB Beta (išstojo 2024 m.);Kaunas;",
        "UAB Gama;Kaunas;2024-05-01",
        "Kandidatai į narius:;;",
        "UAB Delta;Kaunas;",
    ]
    rows = ["name;address;Išstojo", "UAB Alfa;Kaunas;", *left, "Nauji nariai:", "UAB Epsilon;Utena;"]
    out, err = load(tmp_path, "\n".join(rows))
    assert re.findall(r"(?m)^\+ (.+)", out) == ["Alfa", "Epsilon"]
    assert all(name in err for name in ("Beta", "Gama", "Delta"))


@pytest.mark.parametrize(
    ("column", "typed", "value"),
    [
        ("name", "1. UAB Alfa*", "Alfa"),
        ("name", "VšĮ Kauno inovacijų centras", "VšĮ Kauno inovacijų centras"),
        ("name", 'Asociacija "Alfa"', "Asociacija „Alfa“"),
        ("name", "Alfa, UAB", "Alfa"),
        ("company_code", "į. k. 301844044", "301844044"),
        ("company_code", "301,844,044", "301844044"),
        ("kind", "Asociacija", "other"),
        ("website", "http:/www.alfa.example (kuriama)", "http://www.alfa.example"),
        ("website", "https://alfa.example/?a=1;b,c", "https://alfa.example/?a=1;b,c"),
        ("contact_email", "Ona <ona@alfa.example>;", "ona@alfa.example"),
        ("contact_phone", "tel. 8 37 123456, vid. nr. 12 (Ona)", "+37037123456 ext. 12"),
        ("employees", "Apie 50 žm.", 50),
        ("founded", "nuo 2015 m. gegužės", 2015),
        ("founded", "2015-05-12", 2015),
        ("offers", "• langai\n• durys", ["langai", "durys"]),
        ("seeks", "neieško", []),
    ],
)
def test_values_are_read_as_people_write_them(tmp_path, column, typed, value):
    titles, cells = (column, typed) if column == "name" else (f"name;{column}", f'UAB Alfa;"{typed}"')
    assert load(tmp_path, f"{titles}\n{cells}\n")[1] == ""
    assert getattr(Member.objects.get(), column) == value


@pytest.mark.parametrize(
    "row",
    [
        "UAB Delta",
        "Signature Foods, UAB;;Kaunas",
        "Total, UAB;;Kaunas",
        "Kauno kolegija;;Kaunas",
        "Total;300000003",
        "Senas",
    ],
)
def test_members_with_little_beside_their_name_or_an_odd_one_are_imported(tmp_path, row):
    factories.member("Senas")
    out, err = load(tmp_path, f"name;company_code;municipality;employees\n{MEMBERS}{row}\n")
    assert (err, out.count("+ ")) == ("", 3 + (row != "Senas"))


def test_a_dry_run_keeps_nobody_from_writing(tmp_path):
    load(tmp_path, "name\nAlfa\n", dry_run=True)
    with connection.cursor() as cursor:
        cursor.execute("SELECT count(*) FROM pg_locks WHERE mode = 'ShareRowExclusiveLock' AND pid = pg_backend_pid()")
        assert cursor.fetchone() == (0,)


def test_a_dry_run_shows_what_would_change_from_what_to_what(tmp_path):
    member = factories.member("Alfa", website="https://a.example.org/", summary_lt="x" * 100)
    csv = "name,website,areas,summary_lt\nAlfa,https://b.example.org/,bendradarbiavimas,Nauja\n"
    out, _err = load(tmp_path, csv, dry_run=True)
    change = (
        f"~ Alfa: website “https://a.example.org/” → “https://b.example.org/”, summary_lt “{'x' * 59}…” → “Nauja”,"
        " areas"
    )
    assert out.startswith(change)
    assert out.endswith("Dry run, nothing was changed: 0 added, 1 updated, 0 unchanged.\n")
    assert list(Member.objects.values_list("website", "summary_lt")) == [("https://a.example.org/", "x" * 100)]
    assert member.areas.count() == 0


def test_an_update_leaves_the_columns_that_the_file_has_not(tmp_path):
    member = factories.member("Alfa", website="https://a.example.org/", is_founder=True, status="suspended")
    member.areas.set(Area.objects.all()[:3])
    changed = member.updated_at
    load(tmp_path, "name,employees\nAlfa,5\n")
    member.refresh_from_db()
    assert (member.website, member.is_founder, member.status) == ("https://a.example.org/", True, "suspended")
    assert (member.employees, member.areas.count(), member.updated_at > changed) == (5, 3, True)
    assert member.events.count() == 2  # The update is recorded in the history.


def test_of_two_members_with_one_name_none_is_guessed(tmp_path):
    factories.member("Alfa"), factories.member("ALFA")
    _out, err = load(tmp_path, "name\nAlfa\n")
    assert "line 2, column name: 2 members have this name: enter the company code." in err


def test_namesakes_with_codes_of_their_own_are_two_organisations(tmp_path):
    csv = "name,company_code\nAlfa,301844044\nAlfa,121215434\n"
    assert load(tmp_path, csv)[0].splitlines()[-1] == "2 added, 0 updated, 0 unchanged."
    assert set(Member.objects.values_list("slug", flat=True)) == {"alfa", "alfa-2"}
    assert load(tmp_path, csv)[0] == "0 added, 0 updated, 2 unchanged.\n"


@pytest.mark.slow
def test_the_command_ends_with_status_1_and_every_fault_named(tmp_path):
    file = tmp_path / "members.csv"
    file.write_text("name,kind,founded\nA,firma,x\nB,,\n,,\n", encoding="utf-8")
    command = [sys.executable, "manage.py", "import_members", file]
    name = connection.settings_dict["NAME"]
    url = os.environ["DATABASE_URL"]
    environment = {**os.environ, "DATABASE_URL": re.sub(r"/\w+(?=\?|$)", f"/{name}", url)}
    done = subprocess.run(command, cwd=settings.BASE_DIR, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 1
    assert [line.partition(":")[0] for line in done.stderr.splitlines() if line.startswith("line ")] == [
        "line 2, column kind",
        "line 2, column founded",
    ]
    assert "Nothing was imported: 2 error(s)" in done.stderr


@pytest.mark.slow
def test_many_rows_take_few_queries(tmp_path, django_assert_max_num_queries):
    rows = "".join(
        f"Narys {number};{factories.company_code(number)};bendradarbiavimas|bendra-rinkodara\n" for number in range(600)
    )
    with django_assert_max_num_queries(177) as queries:
        out, err = load(tmp_path, f"name;company_code;areas\n{rows}")
    # With new phrases in them, more members in one statement could run into its timeout.
    assert sum(query["sql"].startswith('INSERT INTO "members_member" ') for query in queries) == 150
    assert (out.splitlines()[-1], err) == ("600 added, 0 updated, 0 unchanged.", "")
    with django_assert_max_num_queries(20):
        assert load(tmp_path, f"name;company_code;areas\n{rows}")[0] == "0 added, 0 updated, 600 unchanged.\n"


def test_a_missing_file_is_told(tmp_path):
    with pytest.raises(CommandError, match="No such file"):
        call_command("import_members", tmp_path / "none.csv")


@pytest.mark.slow
def test_synthetic_members_are_the_same_for_the_same_seed():
    call_command("make_members", 40, seed=7, stdout=StringIO())
    first = list(Member.objects.values_list("name", "company_code", "slug", "offers"))
    assert all(company_code_is_valid(code) for _name, code, _slug, _offers in first)
    assert Member.objects.filter(is_example=True).count() == 40
    Member.objects.all().delete()
    call_command("make_members", 40, seed=7, stdout=StringIO())
    call_command("make_members", 40, seed=7, stdout=StringIO())
    assert list(Member.objects.values_list("name", "company_code", "slug", "offers")) == first


@pytest.mark.slow
def test_synthetic_members_offer_the_terms_of_every_group():
    mine = factories.member("Mano", offers=["Matavimo paslaugos"])
    Tag.objects.get().rename("matavimai", "measuring")
    call_command("make_members", 100, stdout=StringIO())
    assert not Tag.objects.filter(group=None).exists()
    assert TagGroup.objects.with_members().count() == TagGroup.objects.count() > 0
    mine.refresh_from_db()
    assert mine.offers == ["matavimai"]  # Offers that people entered are left unchanged.


@pytest.mark.parametrize(
    ("code", "holds"),
    [
        ("121215434", True),
        ("110053842", True),
        ("301844044", True),
        ("1234567", True),
        ("301844045", False),
        ("", False),
        ("12345678", False),
        ("٣٠١٨٤٤٠٤٤", False),
    ],
)
def test_company_codes(code, holds):
    assert company_code_is_valid(code) is holds


@pytest.mark.parametrize(
    ("code", "holds"),
    [
        ("LT119511515", True),
        ("LT100001919017", True),
        ("LT119511516", False),
        ("119511515", False),
        ("PL5260250995", True),
        ("PL1234567890", False),
        ("EL094259216", True),
        ("XX094259216", False),
    ],
)
def test_vat_codes(code, holds):
    assert vat_code_is_valid(code) is holds


@pytest.mark.parametrize(
    ("text", "code"),
    [
        ("LT-15", "LT-15"),
        ("Kaunas", "LT-15"),
        ("kauno miestas", "LT-15"),
        ("Kauno miesto savivaldybė", "LT-15"),
        ("Kauno m. sav.", "LT-15"),
        ("Kauno rajono savivaldybė", "LT-16"),
        ("Kauno r. sav.", "LT-16"),
        ("Marijampolė", "LT-25"),
        ("Marijampolės savivaldybė", "LT-25"),
        ("Marijampolės sav.", "LT-25"),
        ("Elektrėnų savivaldybė", "LT-08"),
        ("Pagėgių sav.", "LT-29"),
        ("Utena", "LT-54"),
        ("Visagino m. sav.", "LT-59"),
        ("Marijampolės r.", "LT-25"),
        ("Kaunas r.", "LT-16"),
        ("Kaunas m", "LT-15"),
        ("Vilniaus miesto savivaldybės", "LT-57"),
        ("Siauliai", "LT-43"),
        ("Kazlų Rūdos sav.", "LT-17"),
        ("Jonavos m.", "LT-10"),
        ("Kaunas District", "LT-16"),
        ("lt 15", "LT-15"),
        ("Kauno apskritis", None),
        ("m.", None),
        ("Kaunas, Kauno m. sav.", "LT-15"),
        ("Garliava, Kauno r.", "LT-16"),
        ("LT-44249 Kaunas", "LT-15"),
        ("Kauno m. sav. Kauno m. Vilniaus g. 1", "LT-15"),
        ("Kauno r.sav.Garliavos m. Liepų g. 1", "LT-16"),
        ("Kauno rajono savivaldybė Ringaudų k. Liepų g. 1", "LT-16"),
        ("KAUNO M. LIEPŲ G. 1", "LT-15"),
        ("Kauno raj. Ringaudų k.", "LT-16"),
        ("Kauno g. 1", None),
        ("N. Akmenė", "LT-01"),
        ("Kaunas, Vilnius", None),
        ("Paryžius", None),
    ],
)
def test_municipalities_by_their_usual_names(text, code):
    place = Places(Municipality.objects.all()).find(text)
    assert (place.code if place else None) == code


# Untidy files as people and spreadsheets produce them (see tests/cases)


@pytest.mark.parametrize("name", ["sep-line", "short-row", "trailing-empty-columns"])
def test_what_excel_leaves_behind_is_passed_over(tmp_path, name):
    content = (CASES / f"import-excel-{name}-refused.csv").read_bytes()
    out, err = load(tmp_path, content)
    assert (out.splitlines()[-1], err) == ("1 added, 0 updated, 0 unchanged.", "")
    member = Member.objects.get()
    assert member.name.startswith("Bandomoji ")
    assert (member.kind, member.summary_lt) == ("company", "" if name == "short-row" else "tekstas")


def test_an_empty_column_in_the_middle_is_passed_over(tmp_path):
    out, err = load(tmp_path, "name;;kind;\nAlfa;;other;;;\n")
    assert (out.splitlines()[-1], err, Member.objects.get().kind) == ("1 added, 0 updated, 0 unchanged.", "", "other")


def test_a_name_with_two_blanks_is_the_same_member(tmp_path):
    load(tmp_path, (CASES / "import-whitespace-1-first-run-this.csv").read_bytes())
    no_break = "name;kind;summary_lt\nBandomoji\u00a0UAB\u00a0Ąžuolas;company;be NBSP\n"
    assert load(tmp_path, no_break)[0] == "0 added, 0 updated, 1 unchanged.\n"
    out, _err = load(tmp_path, (CASES / "import-whitespace-3-two-spaces-doubles.csv").read_bytes())
    assert out.splitlines()[-1] == "0 added, 1 updated, 0 unchanged."
    assert list(Member.objects.values_list("name", "summary_lt")) == [("Bandomoji UAB Ąžuolas", "dvigubas tarpas")]


def test_a_municipality_written_on_a_mac_is_known(tmp_path):
    load(tmp_path, (CASES / "import-nfd-municipality-refused.csv").read_bytes())
    assert Member.objects.get().municipality_id == "LT-43"


def test_names_written_on_a_mac_are_in_their_places_and_are_found(tmp_path, client):
    load(tmp_path, (CASES / "import-nfd-sorts-wrong.csv").read_bytes())
    names = [member["name"] for member in client.get("/api/v1/members").json()["results"]]
    assert names == ["Svirnas", "Šaltinis", "Šaltis", "Zuikis", "Žalgirio gamykla", "Žara"]
    found = client.get("/api/v1/members", {"q": "šaltinis"}).json()["results"]
    assert [member["summary"] for member in found] == ["gręžimas ir šlifavimas"]


def test_a_year_that_cannot_be_is_named_by_line_and_column(tmp_path):
    _out, err = load(tmp_path, (CASES / "import-joined-in-2062-newest-on-home.csv").read_bytes())
    assert err.splitlines()[:2] == [
        f"line {line}, column joined_on: Enter a date between 1900 and today." for line in (2, 3)
    ]
    assert Member.objects.count() == 0


def test_an_email_address_is_no_website(tmp_path):
    _out, err = load(tmp_path, (CASES / "import-website-is-email-accepted.csv").read_bytes())
    assert err.splitlines()[0] == (
        "line 2, column website: This is an email address. Enter the address of the website."
    )
    assert load(tmp_path, "name,website\nAlfa,https://example.org/@alfa\n")[1] == ""


def test_invisible_characters_are_dropped_from_every_cell(tmp_path):
    csv = "\ufeffna\u200bme;company_code;email\nAl\u00adfa\0;\u202d110053842\u202c;info@ž\u200b.lt\n\u200b;\u200b;\n"
    assert load(tmp_path, csv) == ("+ Alfa\n1 added, 0 updated, 0 unchanged.\n", "")
    member = Member.objects.get()
    assert (member.name, member.company_code, member.email) == ("Alfa", "110053842", "info@ž.lt")


ODD_TAGS = ["a, b", "c|d", "e;f", '19" rėmai', '"g" h', '"i", j', '""', "=k", "'l", "m\u00a0n"]


def test_tags_read_back_unchanged_whatever_marks_they_have(tmp_path, client, applicant):
    member = factories.member("Alfa", summary_lt="x", offers=ODD_TAGS)
    member.refresh_from_db()
    kept = member.offers
    assert len(kept) == len(ODD_TAGS)
    exported = client.get("/nariai/export.csv").content
    assert load(tmp_path, exported)[0].endswith("\n0 added, 0 updated, 1 unchanged.\n")
    Representative.objects.create(member=member, user=applicant, role="owner")
    client.force_login(applicant)
    form = client.get("/mano-organizacija/alfa/").context["form"]
    data = {name: value for name in form.fields if (value := form[name].value()) is not None}
    assert client.post("/mano-organizacija/alfa/", {**data, "summary_lt": "y"}).status_code == 302
    member.refresh_from_db()
    assert (member.offers, member.summary_lt) == (kept, "y")


def test_what_is_exported_is_what_is_imported():
    assert (
        tuple(
            [
                "name",
                "legal_name",
                "kind",
                "company_code",
                "vat_code",
                "municipality",
                "address",
                "website",
                "email",
                "phone",
                "areas",
                "summary_lt",
                "summary_en",
                "description_lt",
                "description_en",
                "offers",
                "seeks",
                "founded",
                "employees",
                "joined_on",
                "certifications",
            ]
        )
        == CSV_COLUMNS
    )


def test_the_command_revokes_the_invitation_of_a_replaced_contact(tmp_path, coordinator):
    factories.member("Alfa", contact_email="ona@example.org")
    invite_contacts(Member.objects.all(), coordinator)
    for dry_run in (True, False):
        load(tmp_path, "name,contact_email\nAlfa,jonas@example.org\n", dry_run=dry_run)
        assert open_invitations().exists() == dry_run


@pytest.mark.parametrize("cell", ["Taip (ISO 9001, CE)", "Taip – ISO 9001, CE", "yes: ISO 9001; CE"])
def test_a_yes_before_the_certificates_is_no_part_of_their_names(tmp_path, cell):
    load(tmp_path, f'Pavadinimas;Sertifikatai\nUAB Alfa;"{cell}"\n')
    assert Member.objects.get().certifications == ["ISO 9001", "CE"]


def test_certificates_are_names_and_no_answers(tmp_path, client):
    cells = ["ISO 9001, ISO 14001", "Taip", "Ne", "Taip, CE", "Ne, bet planuoja"]
    load(tmp_path, "Pavadinimas;Sertifikatai\n" + "".join(f"UAB Nr{row};{cell}\n" for row, cell in enumerate(cells)))
    assert [member.certifications for member in Member.objects.all()] == [["ISO 9001", "ISO 14001"], [], [], ["CE"], []]
    assert client.get("/api/v1/members?q=14001").json()["count"] == 1
    assert load(tmp_path, "name;Sertifikatai\nNr0;Taip\n")[0] == "0 added, 0 updated, 1 unchanged.\n"
