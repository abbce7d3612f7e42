"""Tests that organisation details are normalised alike in an application, at the desk and in a CSV import."""

from io import StringIO

import pytest
from django.core.management import call_command

from applications.models import Application
from members.models import Member
from tests.support import factories
from tests.support.paths import CASES

pytestmark = pytest.mark.django_db
PASTED_CODES = (CASES / "company-codes-invisible-refused.txt").read_text().splitlines()

# This maps each field to its stored value and the ways to type that value.
TYPED = {
    "company_code": (
        "110053842",
        [
            *PASTED_CODES,
            "110 053 842",
            "110\u00a0053\u00a0842",
            "110-053-842",
            "110\u2011053\u2011842",
            "110.053.842\t",
        ],
    ),
    "vat_code": (
        "LT119511515",
        ["LT 119 511 515", "lt119511515", "119511515", "LT-119\u00a0511\u00a0515", "\u200eLT119511515"],
    ),
    "phone": (
        "+370 343 12345 ext. 12",
        [
            "8 343 12345 ext. 12",
            "(8-343)\u00a012345 x12",
            "+370-343-12345, vid. 12",
            "+370\u2011343\u201112345#12",
            "\u202d+37034312345 ext. 12\u202c",
        ],
    ),
    "email": (
        "info@žalgiris.lt",
        ["info@žalgiris.lt", "info@ŽALGIRIS.LT\u00a0", "info@z\u030calgiris.lt", "info@XN--algiris-cxb.lt"],
    ),
    "website": ("https://žalgiris.lt", ["žalgiris.lt", "\u00a0https://Žalgiris.lt \ufeff", "xn--algiris-cxb.lt"]),
    "joined_on": ("2020-04-27", ["2020.04.27", "2020 04\u00a027", "27.04.2020", "2020-04-27\u00a0"]),
}
WAYS = [(field, kept, typed) for field, (kept, ways) in TYPED.items() for typed in ways]
OF_AN_APPLICATION = {"phone": "contact_phone", "email": "contact_email"}


@pytest.mark.parametrize("field", [field for field in TYPED if field != "joined_on"])
def test_by_an_applicant(client, applicant, field):
    client.force_login(applicant)
    name, (kept, ways) = OF_AN_APPLICATION.get(field, field), TYPED[field]
    section = "contact" if field in OF_AN_APPLICATION else "code" if field == "company_code" else "organisation"
    draft = factories.application(applicant)
    for typed in ways:
        Application.objects.update(**{name: ""})
        client.post(f"/prasymai/{draft.pk}/{section}/", {"name": "Alfa", "kind": "company", name: typed, "later": "1"})
        assert str(getattr(Application.objects.get(), name)) == kept, typed


@pytest.mark.parametrize("way", range(max(len(ways) for _kept, ways in TYPED.values())))
def test_at_the_desk(client, coordinator, way):
    """Each run submits one spelling of every field."""
    typed = {field: ways[way % len(ways)] for field, (_kept, ways) in TYPED.items()}
    client.force_login(coordinator)
    member = factories.member("Alfa")
    page = f"/admin/members/member/{member.pk}/change/"
    form = client.get(page).context["adminform"].form
    data = {name: value for name in form.fields if name != "logo" and (value := form[name].value())}
    answer = client.post(page, data | typed)
    assert answer.status_code == 302, answer.context["adminform"].form.errors
    member.refresh_from_db()
    assert {field: str(getattr(member, field)) for field in TYPED} == {
        field: kept for field, (kept, _ways) in TYPED.items()
    }


@pytest.mark.parametrize(("field", "kept", "typed"), WAYS)
def test_in_a_file(tmp_path, field, kept, typed):
    file = tmp_path / "members.csv"
    file.write_text(f"name;{field}\nAlfa;{typed}\n")
    call_command("import_members", file, stdout=StringIO())
    assert str(getattr(Member.objects.get(), field)) == kept


@pytest.mark.parametrize(
    ("code", "refusal"),
    [
        ("LT 110 053 842", "Įmonės kodą sudaro devyni skaitmenys (senesnį – septyni)."),
        ("110 053 842 1", "Įmonės kodą sudaro devyni skaitmenys (senesnį – septyni)."),
    ],
)
def test_what_is_no_company_code_is_refused_once_at_the_desk_as_when_applying(
    client, coordinator, applicant, code, refusal
):
    member = factories.member("Alfa")
    client.force_login(coordinator)
    answer = client.post(f"/admin/members/member/{member.pk}/change/", {"company_code": code})
    assert answer.context["adminform"].form.errors["company_code"] == [refusal]
    client.force_login(applicant)
    answer = client.post("/prasymai/naujas/", {"name": "Alfa", "kind": "company", "company_code": code})
    assert answer.context["form"].errors["company_code"] == [refusal]
