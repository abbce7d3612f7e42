"""Tests of an association's list: services in sentences, classes of fee, and choices that the portal lacks."""

import pytest
from django.utils import timezone

from members.fees.yearly_amounts import suggest_yearly_fees
from members.import_export.column_titles import match_titles_to_fields, propose_fields
from members.import_export.desk_reading import holds_sentences
from members.models import Area, Billing, FeeClass, Member
from tests.support import factories
from tests.support.markup import markup
from tests.support.members.import_export import cells_to_check, choose, load, press, preview

pytestmark = pytest.mark.django_db
SENTENCE = "Garso įrašų studija: filmų ir žaidimų įgarsinimas bei suvedimas, įrangos nuoma."
LONG = " ".join([SENTENCE] * 3)
CLASSES = "name;Mokesčio grupė\nUAB Alfa;mokslo  įstaiga\nUAB Beta;Įmonė\nUAB Gama;Garbės\nUAB Delta;Garbės\n"


@pytest.fixture
def exempt():
    FeeClass.objects.create(name_lt="Įmonė", amount=300, from_employees=0)
    return FeeClass.objects.create(name_lt="Mokslo įstaiga", amount=0)


@pytest.mark.parametrize(
    ("titles", "proposed"),
    [
        (["Prekės ženklas", "Paslaugos", "Mokesčio grupė"], ["", "offers", "fee_class"]),
        (["Ieškomos paslaugos", "Produktai ir paslaugos"], ["", "offers"]),
        (["Veikla", "Teikiamos paslaugos"], ["", "offers"]),
        (["Services", "Products"], ["description_lt", "offers"]),
    ],
)
def test_proposed_columns(titles, proposed):
    assert propose_fields(titles, match_titles_to_fields(titles), never=[]) == proposed


@pytest.mark.parametrize(
    ("cell", "expected"),
    [
        (SENTENCE.rstrip("."), True),
        ("Gydome nugarą, atliekame masažus", True),
        ("Rūpinamės sodais, parkais", True),
        ("Šeimos viešbutis. Pirtis.", True),
        ("Trys studijos: įgarsinimas, suvedimas.", True),
        ("Kostiumai kino, teatro ir televizijos projektams.", True),
        ("Metalo konstrukcijų gamyba ir montavimas, dažymas", False),
        ("Tekinimas, frezavimas, suvirinimas.", False),
        ("Masažai, pirtys ir kt.", False),
        ("Nakvynė; pirtys.", False),
        ("Drėgmės izoliacija, MES sistemos", False),
        ("", False),
    ],
)
def test_a_sentence_is_told_from_a_list(cell, expected):
    assert holds_sentences([cell, ""]) is expected


@pytest.mark.parametrize(
    ("lists", "switches", "stored"),
    [
        (1, False, ("Nakvynė, pirtys.", [])),
        (1, True, ("", ["Nakvynė", "pirtys"])),
        (2, False, ("", ["Nakvynė", "pirtys"])),
        (2, True, ("Nakvynė, pirtys.", [])),
    ],
)
def test_a_whole_column_is_read_in_one_way_which_the_coordinator_can_switch(desk, lists, switches, stored):
    rows = "".join(f"UAB Narys {number};Nakvynė, pirtys.\n" for number in range(lists))
    page = preview(desk, f"name;Produktai\nUAB Alfa;{SENTENCE}\n{rows}")
    if switches:
        press(desk, page, "reread")
        # A double click switches only once.
        page = press(desk, page, "reread")
    assert f"„Produktai“ skaitomas kaip {'sakiniai' if stored[0] else 'sąrašai'}" in markup(page)
    press(desk, page)
    assert Member.objects.values_list("summary_lt", "offers").get(name="Narys 0") == stored
    assert "filmų ir žaidimų" in "".join(Member.objects.values_list("summary_lt", "description_lt").get(name="Alfa"))


def test_a_sentence_fills_the_first_empty_text_that_holds_it_and_is_found(desk):
    factories.member("Alfa", summary_lt="Savi žodžiai.", description_lt="", offers=["garsas"])
    content = f"name;Paslaugos\nAlfa;{SENTENCE}\nBeta;{SENTENCE}\nDelta;{LONG}\nGama;nakvynė, pirtys\n"
    page = preview(desk, content)
    assert cells_to_check(page) == []
    press(desk, page)
    assert list(Member.objects.order_by("name").values_list("summary_lt", "description_lt", "offers")) == [
        ("Savi žodžiai.", SENTENCE, ["garsas"]),
        (SENTENCE, "", []),
        ("", LONG, []),
        ("nakvynė, pirtys", "", []),
    ]
    assert desk.get("/api/v1/members?q=įgarsinimas").json()["count"] == 3
    assert preview(desk, content).context["upload"].outcome["changes"] == []


def test_a_column_of_sentences_never_replaces_what_members_have_written(desk):
    for name in ("Alfa", "Beta"):
        factories.member(name, summary_lt="Savi žodžiai.", description_lt="Ir dar.", offers=["garsas"])
    page = preview(desk, "name;Paslaugos\nAlfa;Gydome nugaros, sąnarių ligas.\nBeta;\n")
    assert page.context["upload"].outcome["changes"] == []
    assert "savo tekstus: Alfa" in markup(page)
    assert "portale jau yra" not in markup(page)


def test_a_list_with_a_long_item_is_also_proposed_as_the_description(desk):
    cell = f"Nuoma; {SENTENCE.rstrip('.')}"
    press(desk, preview(desk, f'name;Paslaugos\nUAB Alfa;"{cell}"\n'))
    assert Member.objects.values_list("offers", "description_lt").get() == (["Nuoma"], cell)


@pytest.mark.parametrize(
    "offers",
    [
        ["masažai (veido, pėdų, kūno)", "kaukės (veido, kūno)", "pirtys"],
        ["masažai (veido", "pirtys"],
        ["baldai (stalai, kėdės), išskyrus lovas"],
    ],
)
def test_a_comma_between_brackets_separates_nothing(desk, offers):
    content = f"name;Paslaugos\nUAB Alfa;{', '.join(offers)}\n"
    press(desk, preview(desk, content))
    assert Member.objects.get().offers == offers
    assert preview(desk, content).context["upload"].outcome["changes"] == []


def test_a_class_that_is_chosen_by_hand_is_set_and_other_values_are_reported_once(desk, exempt):
    page = preview(desk, CLASSES)
    assert cells_to_check(page) == []
    assert "Mokesčio grupė: Mokslo įstaiga" in markup(page)
    assert "vietoj jos importuokite darbuotojų skaičių" in markup(page)
    for shown in (page, press(desk, page)):
        assert markup(shown).count("reikšmės: Įmonė; Garbės.") == 1
    assert list(Billing.objects.values_list("member__name", "fee_class")) == [("Alfa", exempt.pk)]
    fees = suggest_yearly_fees(list(Member.objects.order_by("name")), timezone.localdate().year)
    assert [fee.amount for fee in fees] == [0, None, None, None]
    for content in (CLASSES, "name;Mokesčio grupė\nUAB Alfa;\n"):
        assert preview(desk, content).context["upload"].outcome["changes"] == []


def test_the_preview_says_that_a_new_class_changes_no_existing_fee(desk, exempt):
    factories.member("Alfa", founded=1999)
    assert "Esamų mokesčių sumos nesikeičia" in markup(preview(desk, CLASSES))


def test_a_member_without_a_brand_goes_by_its_legal_name(desk):
    press(desk, preview(desk, "legal_name;name;address\nUAB „Alfa“;Pušynas;Kaunas\nUAB „Beta“;;Utena\n"))
    assert dict(Member.objects.values_list("name", "legal_name")) == {"Pušynas": "UAB „Alfa“", "Beta": "UAB „Beta“"}


def test_a_colleague_without_fees_sets_no_class(desk, coordinator, exempt):
    # The session remembers the columns from a time when she worked on fees.
    preview(desk, CLASSES)
    coordinator.desk_areas = ["members"]
    coordinator.save()
    press(desk, preview(desk, CLASSES))
    assert (Member.objects.count(), Billing.objects.count()) == (4, 0)
    assert 'value="fee_class"' not in markup(choose(desk, "Narys;Mokesčio grupė\nUAB Alfa;Įmonė\n"))


@pytest.mark.parametrize("title", ["Sritys", "Tipas"])
def test_a_column_of_unknown_choices_has_one_message_and_erases_nothing(desk, title):
    alfa = factories.member("Alfa", kind="other", legal_name="VšĮ „Alfa“")
    alfa.areas.add(Area.objects.first())
    rows = "".join(f"UAB Narys {number};Klinika\n" for number in range(30))
    page = preview(desk, f"name;{title}\nAlfa;\n{rows}")
    outcome = page.context["upload"].outcome
    assert (outcome["cells"], outcome["errors"], outcome["added"], outcome["updated"]) == ([], [], 30, 0)
    assert markup(page).count("Klinika") == 1


def test_the_command_reads_none_of_this(tmp_path, exempt):
    load(tmp_path, f"name;Produktai;Paslaugos;Mokesčio grupė\nUAB Alfa;Kepame duoną.;{SENTENCE};Mokslo įstaiga\n")
    assert Member.objects.values_list("summary_lt", "description_lt", "offers").get() == ("", "", ["Kepame duoną."])
    assert not Billing.objects.exists()
