"""Tests of importing workbooks that have formula errors or a password.

A cell with a formula error must not erase data. A workbook with a password is rejected with that reason.
"""

from datetime import date

import pytest
from django.core.exceptions import ValidationError
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import translation

from members.directory.export import CSV_COLUMNS, PRIVATE_COLUMNS
from members.import_export.reading import read_table
from members.models import Area, Member
from tests.support import factories
from tests.support.members import workbooks
from tests.support.members.import_export import load
from tests.support.members.workbooks import ods, xls, xls_cell, xls_record, xlsx

pytestmark = pytest.mark.django_db
CODE = "301844044"
FORMULA = '<table:table-cell table:formula="of:=IF(1>0;1/0)"'
FAILED = {
    "csv": "Pavadinimas;Įmonės kodas\nAlfa;#N/A\n".encode(),
    "xlsx": xlsx('<c r="C2" t="e"><f>1/0</f><v>#DIV/0!</v></c>'),
    "xlsx-newer-error": xlsx('<c r="C2" t="e"><v>#SPILL!</v></c>'),
    "xlsx-empty-result": xlsx('<c r="C2"><f>A1</f><v></v></c>'),
    "xlsx-no-result": xlsx('<c r="C2" t="str"><f t="shared" si="0"/></c>'),
    "xls-constant": xls(xls_cell(0x205, b"\x2a\x01")),
    "xls-formula": xls(xls_cell(0x06, b"\x02\0\x07\0\0\0\xff\xff" + bytes(6) + b"\x02\0\x1c\x07")),
    "xlsb": workbooks.xlsb_with_error(),
    "ods": ods(
        f'{FORMULA} office:value-type="string" office:string-value="" calcext:value-type="error">'
        "<text:p>Klaida:532</text:p></table:table-cell>"
    ),
    "ods-as-zero": ods(
        f'{FORMULA} office:value-type="float" office:value="0"><text:p>#DIV/0!</text:p></table:table-cell>'
    ),
    "ods-no-result": ods(f"{FORMULA}/>"),
}
EMPTY = {
    "csv": b"name;company_code\nAlfa;-\n",
    "xlsx": xlsx('<c r="C2" t="str"><f>""</f><v></v></c>'),
    "xls": xls(xls_cell(0x201, b"")),
    "ods": ods(f"{FORMULA}><text:p/></table:table-cell>"),
}
COMPUTED = {
    "xlsx": xlsx(f'<c r="C2"><f>A1</f><v>{CODE}</v></c>'),
    "ods": ods(f'{FORMULA} office:value-type="float" office:value="{CODE}"><text:p>3E+8</text:p></table:table-cell>'),
}
WITH_PASSWORD = {
    "xlsx": workbooks.compound_file("EncryptedPackage", bytes(range(256))),
    "xls": xls(b"", first_record=xls_record(0x2F, b"\x01\0" + bytes(52))),
    "ods": workbooks.ods_with_password(),
}


@pytest.mark.parametrize("kind", FAILED)
def test_the_stored_value_stays_and_the_cell_is_named(tmp_path, kind):
    factories.member("Alfa", company_code=CODE)
    _out, err = load(tmp_path, FAILED[kind])
    assert Member.objects.get().company_code == CODE
    assert err == "line 2, column company_code: a formula error was skipped; a stored value stays.\n"


@pytest.mark.parametrize("kind", EMPTY)
def test_an_empty_cell_still_erases(tmp_path, kind):
    factories.member("Alfa", company_code=CODE)
    _out, err = load(tmp_path, EMPTY[kind])
    assert (Member.objects.get().company_code, err) == ("", "")


@pytest.mark.parametrize("kind", COMPUTED)
def test_the_result_of_a_formula_is_read(kind):
    assert read_table(COMPUTED[kind]).rows == [(2, ["Alfa", CODE])]


@pytest.mark.parametrize(
    "error",
    ["#PAVADINIMAS?", "#DALYBA/0!", "#Н/Д", "#N/D!", "#NV", "#¡VALOR!", "#GETTING_DATA", "Klaida:502", "#####"],
)
def test_errors_are_known_in_other_languages_and_a_hashtag_is_none(error):
    table = read_table(f"name;offers\nAlfa;{error}\nBeta;#LED\n{error};{error}\n".encode())
    assert table.rows == [(2, ["Alfa", ""]), (3, ["Beta", "#LED"])]
    assert table.failed_cells == [(2, 1)]


def test_no_column_is_erased(tmp_path):
    member = factories.member(
        "Alfa",
        kind="institution",
        legal_name="VšĮ Alfa",
        municipality_id="LT-15",
        offers=["LED"],
        employees=5,
        joined_on=date(2021, 3, 5),
        contact_email="ona@example.org",
    )
    member.areas.add(Area.objects.first())
    before = Member.objects.values().get()
    columns = [column for column in (*CSV_COLUMNS, *PRIVATE_COLUMNS) if column != "name"]
    out, err = load(tmp_path, f"name;{';'.join(columns)}\nAlfa{';#REF!' * len(columns)}\n")
    assert (Member.objects.values().get(), member.areas.count()) == (before, 1)
    assert out.endswith("0 added, 0 updated, 1 unchanged.\n")
    assert err.count("formula error") == len(columns)


def test_the_desk_names_the_cell_and_imports_the_rest_of_the_row(client, coordinator):
    factories.member("Alfa", company_code=CODE)
    client.force_login(coordinator)
    address = "/admin/members/transfer/import/"
    file = SimpleUploadedFile("nariai.csv", "Pavadinimas;Įmonės kodas;Darbuotojai\nAlfa;#N/A;7\n".encode())
    page = client.post(address, {"file": file, "choose": ""}, follow=True)
    assert "2 eilutė (Įmonės kodas)" in page.text
    client.post(address, {"import": page.context["seen"], "take-employees": "on"})
    assert Member.objects.values_list("company_code", "employees").get() == (CODE, 7)


@pytest.mark.parametrize("kind", WITH_PASSWORD)
def test_a_workbook_with_a_password_is_refused_for_that_reason(kind):
    with translation.override("en"), pytest.raises(ValidationError, match="has a password"):
        read_table(WITH_PASSWORD[kind])
