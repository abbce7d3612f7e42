"""Tests of the cells that the coordinator checks in the preview, and of what the portal proposes."""

from datetime import date

import pytest
from django.utils import timezone

from cluster_portal.desk.models import Note
from cluster_portal.identity.models import Identity
from members.models import Member
from tests.support import factories
from tests.support.members.import_export import (
    cells_to_check,
    choose,
    differences,
    download,
    load,
    press,
    preview,
)

pytestmark = pytest.mark.django_db
CODE = "301844044"
LIST = (
    "name;company_code;address;contact_email;contact_phone;joined_on\n"
    f"UAB Alfa;{CODE};Minijos g. 1, Klaipėda;Ona@a.lt, info@a.lt;846 300014, 8 699 00014;2019 m.\n"
    "Pajūrio universitetas;121215434;Dreverna, Klaipėdos r.;;;2020-10\n"
    "Fjord AS;912 345 688;Ålesund, Norvegija;;;2018\n"
    "Jonas Jonaitis (ind. veikla);IV 784512;Kaunas, Vilnius;;;2021 m. kovas\n"
)


@pytest.fixture
def desk(desk):
    Identity.objects.update(formed_on=date(2018, 3, 15))
    return desk


def test_a_year_before_the_clusters_formation_is_not_proposed_as_another_year(desk):
    assert cells_to_check(choose(desk, "name;joined_on\nAlfa;2017\n"), "value") == [("2017-01-01",)]


def test_the_proposals_import_the_whole_list_and_never_undo_a_correction(desk):
    factories.member("Pajūrio universitetas", is_founder=True)
    press(desk, choose(desk, LIST))
    members = Member.objects.order_by("pk")
    assert list(members.values_list("kind", "company_code", "municipality__name_lt", "joined_on")) == [
        ("institution", "121215434", "Klaipėdos rajonas", date(2020, 10, 1)),
        ("company", CODE, "Klaipėdos miestas", date(2019, 1, 1)),
        ("company", "", None, date(2018, 3, 15)),
        ("company", "", None, date(2021, 3, 1)),
    ]
    assert members.values_list("contact_email", "contact_phone")[1] == ("Ona@a.lt", "+37046300014")
    assert not Note.objects.exists()

    members.update(kind="company", municipality="LT-15", joined_on=date(2019, 6, 5))
    members.filter(name="Alfa").update(contact_email="info@a.lt")
    again = choose(desk, LIST)
    assert again.context["upload"].outcome["changes"] == []
    assert [cell for cell in cells_to_check(again, "name", "value") if cell[0] == "Alfa" or cell[1]] == []


@pytest.mark.parametrize(
    ("name", "kind"),
    [
        ("VšĮ Ąžuolo ligoninė", "other"),
        ("BĮ Turizmo centras", "other"),
        ("Viešoji įstaiga „Sparnai“", "other"),
        ("Pamario verslo asociacija", "other"),
        ("VšĮ Pamario kolegija", "institution"),
        ("UAB „Vairavimo mokykla“", "company"),
    ],
)
def test_the_kind_is_proposed_from_the_name(desk, name, kind):
    press(desk, choose(desk, f"name\n{name}\n"))
    assert Member.objects.get().kind == kind


def test_a_year_that_a_spreadsheet_took_for_a_day_of_1905_is_proposed_as_that_year(desk):
    page = choose(desk, "name;joined_on\nUAB Beta;1905-07-11\n")
    assert cells_to_check(page, "name", "value") == [("Beta", "2019-01-01")]


def test_a_mistyped_code_that_is_left_out_is_noted_on_its_member(desk):
    press(desk, choose(desk, "name;company_code\nUAB Beta;301844045\n"))
    assert "kodas" in Note.objects.get().text


def test_an_offer_that_is_too_long_does_not_take_the_others_with_it(desk):
    too_long = "Įvairių formų ir dydžių metalinių rėmų gamyba pagal užsakovo brėžinius"
    page = choose(desk, f'name;offers\nUAB Beta;"{too_long}; Rėmų, skirtų stogams, gamyba; Dažymas; {too_long} 2"\n')
    hint = dict(cells_to_check(page, "column", "hint"))["offers"]
    assert hint.endswith(f": {too_long}; {too_long} 2")
    press(desk, page)
    assert Member.objects.get().offers == ["Rėmų, skirtų stogams, gamyba", "Dažymas"]


def test_an_offer_that_is_stored_in_another_spelling_is_no_change(desk):
    factories.member("Beta", offers=["lazerinis pjovimas"])
    content = "name;offers;seeks\nUAB Alfa;Lazerinis pjovimas, lenkimas;LAZERINIS PJOVIMAS\n"
    press(desk, choose(desk, content))
    assert choose(desk, content).context["outcome"].changes == []


def test_the_download_gets_no_proposal(desk):
    factories.member("Grožio institutas", address="Kaunas", language="en")
    outcome = choose(desk, download(desk)).context["upload"].outcome
    assert (outcome["changes"], outcome["cells"], outcome["errors"]) == ([], [], [])


def test_the_command_proposes_nothing(tmp_path):
    load(tmp_path, "name;address;Veikla\nPajūrio universitetas;Kaunas;Studijos\n")
    assert Member.objects.values_list("kind", "municipality", "offers").get() == ("company", None, [])


def test_the_current_year_is_asked_and_a_refusal_keeps_what_was_typed(desk):
    today = timezone.localdate()
    page = choose(desk, f"name;joined_on;employees;founded\nUAB Alfa;{today.year};daug;seniai\n")
    page = press(desk, page, typed={"2-employees": "12", "2-founded": "99x"})
    cells = [(value, bool(error)) for value, error in cells_to_check(page, "value", "error")]
    assert (cells, Member.objects.count()) == ([("", True), ("12", False), ("99x", True)], 0)
    press(desk, page, typed={"2-joined_on": str(today), "2-founded": ""})
    assert Member.objects.values_list("joined_on", "employees", "founded").get() == (today, 12, None)


def test_an_emptied_proposal_stays_empty(desk):
    page = press(desk, choose(desk, "name;joined_on\nUAB Alfa;2019\n"), "recheck", {"2-joined_on": ""})
    press(desk, page)
    assert Member.objects.get().joined_on is None


def test_a_proposal_lapses_if_the_member_gets_a_value_meanwhile(desk):
    factories.member("Alfa")
    page = choose(desk, "name;joined_on;founded\nAlfa;2019;1999\n")
    Member.objects.update(joined_on=date(2020, 2, 2))
    press(desk, press(desk, page))
    assert Member.objects.values_list("joined_on", "founded").get() == (date(2020, 2, 2), 1999)


def test_a_correction_that_changes_more_than_its_cell_is_shown_first(desk):
    factories.member("Alfa", company_code=CODE)
    page = press(desk, choose(desk, "name;company_code\nUAB Beta;x\n"), typed={"2-company_code": CODE})
    assert (differences(page)["name"], Member.objects.get().name) == ([["Alfa", "Alfa", "Beta"]], "Alfa")


def test_more_cells_than_a_form_can_have_are_corrected_in_the_file(desk, monkeypatch):
    monkeypatch.setattr("members.import_export.preview.CELLS_TO_CHECK_MAX", 1)
    page = choose(desk, "name;joined_on\nUAB Alfa;2019\nUAB Beta;2019\n")
    assert (cells_to_check(page), page.context["faulty_rows"]) == ([], 2)


def test_an_erasure_stands_out(desk):
    factories.member("Alfa", employees=5)
    page = choose(desk, "name;employees\nAlfa;\n")
    assert ("Tuščia – bus ištrinta" in page.text, "status late" in page.text) == (True, True)


def test_activities_are_proposed_as_offers_and_the_result_leads_to_their_translation(desk):
    result = press(desk, preview(desk, "Pavadinimas;Veikla\nAlfa;Kurėnų dervavimas\n"))
    assert (len(Member.objects.get().offers), "/member/translate/" in result.text) == (1, True)


def test_a_language_is_read_in_words_and_an_empty_cell_keeps_it(tmp_path):
    factories.member("A", language="en")
    factories.member("B", language="en")
    load(tmp_path, "name;Kalba\nUAB A;\nUAB B;Lietuvių k.\nUAB C;anglų\nUAB D;English\nUAB E;EN\nUAB F;\n")
    assert [member.language for member in Member.objects.order_by("name")] == ["en", "lt", "en", "en", "en", "lt"]
    assert "not one of: lt, en" in load(tmp_path, "name;Language\nUAB A;lt / en\n")[1]


@pytest.mark.parametrize("cell", ["faks. 8 37 000001, mob. 8 600 00001", "8 37 300001 (Fax) / 8 600 00001"])
def test_a_phone_is_proposed_rather_than_a_fax(desk, cell):
    assert cells_to_check(choose(desk, f"name;Phone\nUAB Alfa;{cell}\n"), "value") == [("8 600 00001",)]


@pytest.mark.parametrize(
    ("address", "place"),
    [
        ("Taikos pr. 1, Kaunas", "Kauno miestas"),
        ("Minijos gatvė 1, Klaipėda", "Klaipėdos rajonas"),
        ("Minijos g. 1", "Klaipėdos rajonas"),
    ],
)
def test_the_municipality_follows_only_an_address_that_has_moved_to_another(desk, address, place):
    factories.member("Alfa", address="Minijos g. 1, Klaipėda", municipality_id="LT-21")
    press(desk, choose(desk, f"name;address\nAlfa;{address}\n"))
    assert Member.objects.get().municipality.name_lt == place


def test_an_address_that_is_only_completed_keeps_the_municipality(desk):
    factories.member("Alfa", address="Minijos g. 1", municipality_id="LT-21")
    press(desk, choose(desk, "name;address\nAlfa;Minijos g. 1, Klaipėda\n"))
    assert Member.objects.values_list("address", "municipality").get() == ("Minijos g. 1, Klaipėda", "LT-21")
