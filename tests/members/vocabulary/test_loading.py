"""Tests of loading a vocabulary: by the command, with a cluster file, and by an upgrade."""

import shutil
from pathlib import Path

import pytest
from django.core.management import CommandError, call_command
from django.db import connection
from django.urls import reverse

from cluster_portal.identity.cluster_file import OWN_FILE
from cluster_portal.identity.models import LaidOut
from deploy.installation import copy_cluster_file
from members.bulk_creation import MEMBERS_PER_STATEMENT
from members.models import Member, MemberEvent, Tag, TagCoverage, TagGroup, TagName
from members.vocabulary import loading, reading
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.members.searching import tag_named

pytestmark = pytest.mark.django_db
METAL = """
[groups.metalas]
name_lt = "Metalas"
name_en = "Metal"
icon = "nut"
[terms.apdirbimas]
group = "metalas"
name_lt = "mechaninis apdirbimas"
name_en = "machining"
[terms.frezavimas]
group = "metalas"
name_lt = "frezavimas"
name_en = "milling"
broader = ["apdirbimas"]
[terms.tekinimas]
group = "metalas"
name_lt = "tekinimas"
name_en = "turning"
broader = ["apdirbimas"]
[terms.lazeris]
group = "metalas"
name_lt = "lazerinis pjovimas"
name_en = "laser cutting"
same = ["pjaustymas lazeriu"]
"""
FOOD = """
groups.maistas = {name_lt = "Maistas", name_en = "Food", icon = "milk"}
terms.suris = {group = "maistas", name_lt = "sūriai", name_en = "cheese"}
"""


@pytest.fixture(autouse=True)
def default_file(tmp_path, monkeypatch) -> Path:
    """Put a small file in the place of the default vocabulary."""
    path = tmp_path / "default.toml"
    path.write_text(METAL)
    monkeypatch.setattr(loading, "DEFAULT_FILE", path)
    return path


@pytest.fixture
def food(tmp_path) -> Path:
    path = tmp_path / "food.toml"
    path.write_text(FOOD)
    return path


def upgrade() -> None:
    loading.add_new_default_terms()


def english() -> dict[str, str]:
    return dict(Tag.objects.values_list("name_lt", "name_en"))


def offering(name: str) -> list[str]:
    return [member.name for member in Member.objects.offering([name])]


def rows() -> list[list[dict]]:
    models = (Tag, TagName, TagGroup, TagCoverage, LaidOut, Member, Tag.events.rel.related_model)
    return [list(model.objects.order_by("pk").values()) for model in models]


def test_migrate_adds_the_vocabulary_once_the_portal_has_members():
    call_command("migrate", verbosity=0)
    assert english() == {}
    factories.member("A", offers=["plieno frezavimas"])
    call_command("migrate", verbosity=0)
    assert [member.name for member in Member.objects.search("machining")] == ["A"]


def test_an_upgrade_fills_empty_english_names_and_changes_nothing_that_people_wrote(client, coordinator):
    offers = ["Frezavimas", "tekinimas", "metalo darbai"]
    member = factories.member("A", offers=offers)
    tag_named("tekinimas").rename("tekinimo darbai", "lathe work")
    tag_named("metalo darbai").rename("metalo darbai", "machining")
    member.refresh_from_db()
    written = (member.offers, member.updated_at, MemberEvent.objects.count())
    upgrade()

    member.refresh_from_db()
    assert (member.offers, member.updated_at, MemberEvent.objects.count()) == written
    assert english() == {
        "Frezavimas": "milling",
        "tekinimo darbai": "lathe work",
        "metalo darbai": "machining",
        "mechaninis apdirbimas": "machining",
        "lazerinis pjovimas": "laser cutting",
    }
    meant = Tag.meant_by(["machining", "turning"])
    assert (meant["machining"].name_lt, meant["turning"].name_lt) == ("metalo darbai", "tekinimo darbai")
    client.force_login(coordinator)
    log = client.get("/admin/log/").text
    assert ("lathe work" in log, "milling" in log, "lazerinis" in log) == (True, False, False)


def test_several_tags_for_one_term_keep_their_wording_and_cover_each_other(client, coordinator):
    names = ["lazerinis pjovimas", "pjaustymas lazeriu", "laser cutting"]
    for number, name in enumerate(names):
        factories.member(f"N{number}", offers=[name])
    upgrade()
    assert [member.offers for member in Member.objects.all()] == [[name] for name in names]
    assert [offering(name) for name in names] == [["N0", "N1", "N2"]] * 3
    assert {english()[name] for name in names} == {"laser cutting"}

    # Their common English name does not stop the coordinator from saving one of them.
    client.force_login(coordinator)
    address = reverse("admin:members_tag_change", args=[tag_named("pjaustymas lazeriu").pk])
    client.post(address, {"name_lt": "raižymas lazeriu", "name_en": "laser cutting"})
    assert "raižymas lazeriu" in english()


def test_an_upgrade_undoes_no_earlier_merge():
    factories.member("A", offers=["frezavimas", "tekinimas"])
    tag_named("tekinimas").absorb(Tag.objects.all())
    upgrade()
    assert "frezavimas" not in english()
    assert (english()["tekinimas"], offering("milling")) == ("turning", ["A"])


def test_an_upgrade_keeps_the_place_that_the_coordinator_gave_a_tag_before_merging_it():
    upgrade()
    factories.member("A", offers=["velenai", "ašys"])
    tag_named("velenai").place(None, [tag_named("tekinimas")])
    tag_named("velenai").absorb(Tag.objects.filter(name_lt="ašys"))
    upgrade()
    assert offering("turning") == ["A"]


def test_a_later_upgrade_adds_what_is_new_and_keeps_every_edit(default_file):
    upgrade()
    tag_named("tekinimas").absorb(Tag.objects.filter(name_lt="frezavimas"))
    tag_named("tekinimas").place(TagGroup.objects.get(), [])
    tag_named("mechaninis apdirbimas").rename("apdirbimas", "")
    tag_named("lazerinis pjovimas").delete()
    upgrade()
    assert (english(), tag_named("tekinimas").broader) == ({"apdirbimas": "", "tekinimas": "turning"}, [])
    before = rows()
    upgrade()
    assert rows() == before

    new_term = '[terms.k]\ngroup = "metalas"\nname_lt = "kalimas"\nname_en = "forging"\nbroader = ["apdirbimas"]'
    default_file.write_text(METAL + new_term)
    upgrade()
    assert list(tag_named("kalimas").covered_terms()) == [tag_named("apdirbimas")]


def test_an_upgrade_moves_a_term_and_the_offers_that_name_it_to_a_new_group(default_file):
    upgrade()
    factories.member("Alfa", offers=["plieno pjaustymas lazeriu"])
    moved = METAL.replace('[terms.lazeris]\ngroup = "metalas"', '[terms.lazeris]\ngroup = "lazeriai"')
    default_file.write_text(moved + '[groups.lazeriai]\nname_lt = "Lazeriai"\nname_en = "Lasers"\nicon = "zap"')
    upgrade()
    assert [group.slug for group in TagGroup.objects.with_members()] == ["lazeriai"]


def test_replacing_removes_idle_terms_and_no_upgrade_brings_them_back(food):
    upgrade()
    factories.member("A", seeks=["frezavimas"])
    factories.call(offers=["Turning"])
    tag_named("lazerinis pjovimas").rename("lazerinis pjovimas", "lasering")
    call_command("load_vocabulary", food)
    assert set(english()) == {"sūriai", "frezavimas", "tekinimas", "lazerinis pjovimas"}
    assert [group.slug for group in TagGroup.objects.all()] == ["maistas"]
    before = rows()
    upgrade()
    call_command("load_vocabulary", food)
    assert rows() == before


LOAD = "/admin/members/tag/load/"
REMOVE = "/admin/members/tag/unload/"


def offered_steps(desk) -> list[str]:
    page = desk.get(reverse("admin:members_tag_changelist")).text
    return [step for step in (LOAD, REMOVE) if step in page]


def press_step(desk, step: str) -> None:
    assert desk.post(step, filled_in(desk.get(step), "seen")).status_code == 302


def test_the_desk_loads_the_default_vocabulary_and_removes_it_for_good(desk, monkeypatch):
    monkeypatch.setattr(loading, "DEFAULT_FILE", reading.DEFAULT_FILE)
    member = factories.member("A", offers=["lazerinis pjovimas", "aliuminio frezavimas"])
    assert offered_steps(desk) == [LOAD]
    press_step(desk, LOAD)
    assert (offered_steps(desk), offering("mechaninis apdirbimas")) == ([REMOVE], ["A"])
    assert english()["lazerinis pjovimas"] == "laser cutting"

    press_step(desk, REMOVE)
    upgrade()
    assert (offered_steps(desk), TagGroup.objects.count()) == ([LOAD], 0)
    assert english() == {"lazerinis pjovimas": "laser cutting", "aliuminio frezavimas": ""}
    member.refresh_from_db()
    assert member.offers == ["lazerinis pjovimas", "aliuminio frezavimas"]
    log = desk.get(reverse("admin:log")).text
    assert ("žodynas įkeltas" in log, "žodynas pašalintas" in log) == (True, True)

    press_step(desk, LOAD)
    assert offering("mechaninis apdirbimas") == ["A"]


def test_a_removed_term_leaves_no_trace_in_the_offers_and_descriptions_that_named_it(default_file):
    default_file.write_text(f'{METAL}related = ["lazeriai = lasers"]')
    factories.member("A", offers=["lazerių nuoma"])
    factories.member("B", summary_lt="Turime lazerius.")

    def derived() -> list[list]:
        return [list(TagCoverage.objects.values()), list(Member.objects.values_list("search_vector"))]

    before = derived()
    upgrade()
    assert offering("laser cutting") == ["A"]
    loading.remove_vocabulary()
    assert derived() == before


def test_no_statement_renews_more_than_a_few_members_and_a_repeated_load_renews_none(default_file):
    def count_renewed(execute, *arguments):
        count = "SELECT pg_stat_get_xact_tuples_updated('members_member'::regclass)"
        with connection.connection.cursor() as cursor:
            cursor.execute(count)
            [before] = cursor.fetchone()
            result = execute(*arguments)
            cursor.execute(count)
            renewed.append(cursor.fetchone()[0] - before)
        return result

    members = MEMBERS_PER_STATEMENT + 1
    for _number in range(members):
        factories.member(offers=["CNC frezavimas"])
    for step, expected in (
        (loading.add_new_default_terms, members),
        (loading.add_new_default_terms, 0),
        (loading.remove_vocabulary, members),
    ):
        renewed = []
        with connection.execute_wrapper(count_renewed):
            step()
        assert sum(renewed) == expected
        assert max(renewed) < members


@pytest.mark.parametrize("step", [LOAD, REMOVE])
def test_the_desk_leaves_a_clusters_own_vocabulary_alone(desk, food, step):
    submitted = filled_in(desk.get(step), "seen")
    call_command("load_vocabulary", food)
    before = rows()
    assert "Klasteris turi savo žodyną" in desk.post(step, submitted).text
    assert (offered_steps(desk), rows()) == ([], before)


def test_a_corrected_file_corrects_its_idle_terms(food):
    call_command("load_vocabulary", food)
    food.write_text(FOOD.replace("cheese", "cheeses").replace("Food", "Dairy"))
    call_command("load_vocabulary", food)
    assert (english(), TagGroup.objects.get().name_en) == ({"sūriai": "cheeses"}, "Dairy")


def test_the_command_without_a_file_returns_to_the_default_vocabulary(food):
    call_command("load_vocabulary", food)
    call_command("load_vocabulary")
    assert ("sūriai" in english(), "frezavimas" in english()) == (False, True)


def cluster_file(folder: Path, line: str) -> Path:
    path = folder / "cluster.toml"
    path.write_text(f"{line}\n{OWN_FILE.read_text()}")
    return path


@pytest.mark.parametrize(
    ("line", "groups"), [("", ["metalas"]), ("vocabulary = false", []), ('vocabulary = "food.toml"', ["maistas"])]
)
def test_a_cluster_file_chooses_the_vocabulary(bare, food, tmp_path, line, groups):
    # The installer loads copies of the files, and `make run` later loads a copy of the cluster file alone.
    for folder in ("installer", "data"):
        (tmp_path / folder).mkdir()
    file = cluster_file(tmp_path, line)
    call_command("load_cluster", copy_cluster_file(file, tmp_path / "installer"))
    call_command("load_cluster", shutil.copy(file, tmp_path / "data"))
    upgrade()
    assert [group.slug for group in TagGroup.objects.all()] == groups


@pytest.mark.parametrize(
    ("value", "fault"), [("true", "vocabulary: Must"), ('"../a.toml"', "vocabulary: Must"), ('"a.toml"', "a.toml: No")]
)
def test_a_cluster_file_with_a_wrong_vocabulary_is_refused(bare, tmp_path, capsys, value, fault):
    with pytest.raises(CommandError):
        call_command("load_cluster", cluster_file(tmp_path, f"vocabulary = {value}"))
    assert fault in capsys.readouterr().err
    assert not LaidOut.objects.exists()


@pytest.mark.parametrize(
    ("old", "new", "fault"),
    [
        ('"nut"', '"no-such"', "groups.metalas.icon: Must be the name of a Lucide icon"),
        ('name_en = "Metal"', "", "groups.metalas.name_en: This field is required."),
        ('"milling"', f'"{"m" * 61}"', "terms.frezavimas.name_en: A name needs"),
        ('["pjaustymas lazeriu"]', '[" "]', "terms.lazeris.same: A name needs"),
        ('["pjaustymas lazeriu"]', '"a"', "terms.lazeris.same: Must be a list"),
        ('["pjaustymas lazeriu"]', '["Tėkinimas"]', "terms.lazeris: “Tėkinimas” is already a name of the term “tekin"),
        ('["apdirbimas"]', '["nera"]', "terms.frezavimas.broader: There is no “nera” in [terms]."),
        ('group = "metalas"', "group = 1", "terms.apdirbimas.group: Must be a text"),
        pytest.param(METAL, "", "terms: The file needs at least one term.", id="empty"),
        ("[terms.lazeris]", "[term.lazeris]", "term: There is no such table."),
    ],
)
def test_a_file_with_a_fault_is_refused_as_a_whole(tmp_path, capsys, old, new, fault):
    file = tmp_path / "own.toml"
    file.write_text(METAL.replace(old, new))
    with pytest.raises(CommandError):
        call_command("load_vocabulary", file)
    assert fault in capsys.readouterr().err
    assert english() == {}


BOATS = {"name_lt": "Laivai ir jų įranga", "name_en": "Boats"}


def move(desk, names: list[str], **typed):
    chosen = {"action": "move", "_selected_action": [tag_named(name).pk for name in names]}
    return desk.post(reverse("admin:members_tag_changelist"), {**chosen, "asked": "1", **typed})


def members_by_group() -> dict[str, int]:
    return {group.name_en: group.member_count for group in TagGroup.objects.with_members()}


def test_a_group_of_her_own_and_its_tags_outlast_an_upgrade_and_another_vocabulary(desk, food):
    upgrade()
    member = factories.member(offers=["sraigtų frezavimas", "tekinimas"])
    metal = TagGroup.objects.get()
    listed = desk.get(reverse("admin:members_tag_changelist"), {"group__id__exact": metal.pk, "used": "yes"})
    assert [(row.name_lt, row.listed_under) for row in listed.context["cl"].result_list] == [
        (offer, ["Metalas"]) for offer in member.offers
    ]
    move(desk, member.offers, **BOATS)
    upgrade()
    assert members_by_group() == {"Boats": 1}
    assert list(Member.objects.offering(["frezavimas"])) == [member]
    loading.load_vocabulary(food)
    assert members_by_group() == {"Boats": 1}


def test_a_moved_offer_still_meets_the_need_that_it_names(desk):
    offers = ["jachtų dažymas ir remontas", "jachtų remontas"]
    factories.member(offers=offers)
    move(desk, offers, **BOATS)
    assert Tag.covering(["jachtų remontas"]) == {"jachtų remontas": set(offers)}


@pytest.mark.parametrize("slip", [{"name_lt": "Laviai"}, {"name_en": "Baots"}])
def test_a_slip_in_her_groups_name_is_corrected_by_moving_again(desk, slip):
    factories.member(offers=["burės"])
    move(desk, ["burės"], **BOATS | slip)
    move(desk, ["burės"], **BOATS)
    assert list(TagGroup.objects.values("name_lt", "name_en")) == [BOATS]


def test_moving_needs_either_a_group_or_both_names(desk):
    upgrade()
    metal = TagGroup.objects.get()
    factories.member(offers=["burės"])
    assert list(move(desk, ["burės"], name_lt="Laivai").context["form"].errors) == ["name_en"]
    assert list(move(desk, ["burės"], name_lt="Laivai", group=metal.pk).context["form"].errors) == ["name_lt"]
    assert members_by_group() == {}
    move(desk, ["burės"], group=metal.pk)
    assert members_by_group() == {"Metal": 1}
