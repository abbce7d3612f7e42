"""Tests that a cluster file is loaded only once, whatever users change later, and not at all if invalid."""

import re
import subprocess
import tomllib
from pathlib import Path

import pytest
from django.apps import apps
from django.conf import settings
from django.core.management import CommandError, call_command

from cluster_portal.identity import cluster_file
from cluster_portal.identity.models import Identity, LaidOut
from members.models import Area, Member
from news.models import Post
from tests.support import factories

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("tiny_default_vocabulary")]
FIRST = r"Gamybos inovacij|Production Innovation Valley|Pažangios inovacijos|Prezicika|BaltLed|Proftools|Aedilis"


def rows() -> dict[str, list]:
    """Return every row of the identity, members, news and applications apps, by model."""
    ours = ("identity", "members", "news", "applications")
    models = [model for label in ours for model in apps.get_app_config(label).get_models()]
    return {model._meta.label: list(model._base_manager.order_by("pk").values()) for model in models}


def test_loading_it_again_after_people_have_edited_it_changes_nothing():
    call_command("seed_cluster")
    Member.objects.filter(name="Aedilis").update(name="Aedilis ir Ko", slug="kitas-adresas")
    Member.objects.filter(is_coordinator=True).update(name="Naujas koordinatorius", legal_name="")
    Member.objects.filter(slug="marijampoles-lez").update(slug="lez", name="LEZ")
    Post.objects.filter(slug="klasterio-ikurimas").update(slug="pradzia")
    Post.objects.get(slug="klasteris-priima-narius").delete()
    Area.objects.filter(slug="bendra-rinkodara").update(slug="rinkodara", name_lt="Rinkodara", position=9)
    Identity.objects.update(name_lt="Kitas klasteris", primary_colour="#7a1f5c")
    before = rows()
    call_command("seed_cluster")
    call_command("load_cluster", cluster_file.OWN_FILE)
    assert rows() == before


def test_a_file_whose_keys_have_changed_gives_no_founder_a_second_vote(tmp_path, capsys):
    call_command("seed_cluster")
    before = rows()
    file = tmp_path / "klasteris.toml"
    file.write_text(cluster_file.OWN_FILE.read_text().replace("[founders.baltled]", "[founders.balt-led]"))
    with pytest.raises(CommandError):
        call_command("load_cluster", file)
    assert "founders.balt-led: This was not in the file when" in capsys.readouterr().err
    assert rows() == before


@pytest.mark.parametrize(
    ("old", "new", "place"),
    [
        ('coordinator = "pazangios-inovacijos"', 'coordinator = "nera"', "coordinator: "),
        ('name = "BaltLed"', 'nmae = "BaltLed"', "founders.baltled.nmae: There is no such field."),
        ('municipality = "LT-25"', 'municipality = "LT-99"', "members.marijampoles-lez.municipality: “LT-99” is not a"),
        ('member = "marijampoles-lez"', 'member = "nera"', "posts.marijampoles-lez-tapo-nare.member: "),
        ('primary_colour = "#14532d"', 'primary_colour = "#b0c4b8"', "identity.primary_colour: Against the page’s"),
        ("published_on = 2020-04-27", 'published_on = "seniai"', "posts.klasterio-ikurimas.published_on: "),
        (
            "published_on = 2020-04-27",
            "published_on = 0020-04-27",
            "posts.klasterio-ikurimas.published_on: Enter a date",
        ),
        ("formed_on = 2020-04-27", "formed_on = 2062-04-27", "identity.formed_on: Enter a date"),
        ("[identity]", "[identity", "line 8"),
    ],
)
def test_a_fault_is_named_by_its_place_and_nothing_is_created(old, new, place, tmp_path, capsys):
    text = cluster_file.OWN_FILE.read_text()
    assert old in text
    file = tmp_path / "klasteris.toml"
    file.write_text(text.replace(old, new, 1))
    before = rows()
    with pytest.raises(CommandError):
        call_command("load_cluster", file)
    assert place in capsys.readouterr().err
    assert rows() == before


def test_a_post_that_says_where_it_is_linked_from_is_a_page_without_a_date(tmp_path):
    page = '[posts.projektai]\ntitle_lt = "Projektai"\nbody_lt = "Tekstas"\nlinked_from = "menu"\nposition = 1\n'
    file = tmp_path / "klasteris.toml"
    file.write_text(f"{cluster_file.OWN_FILE.read_text()}\n{page}")
    call_command("load_cluster", file)
    assert list(Post.objects.published().pages().values_list("slug", "position")) == [("projektai", 1)]


def test_the_guide_names_every_field_that_a_file_may_have():
    guide = Path(settings.BASE_DIR, "docs", "identity.md").read_text()
    named = {}
    for tables, rows in re.findall(r"^\| (`\[.*?) \|.*\n((?:\|.*\n)+)", guide, re.M):
        cells = "".join(re.findall(r"^\|(.*?)\|", rows, re.M))
        stems = re.findall(r"`(\w+?)(_\*)?`", cells)
        names = sorted(stem + ending for stem, both in stems for ending in (("_lt", "_en") if both else ("",)))
        named |= dict.fromkeys(re.findall(r"\[(\w+)", tables), names)
    fields = {name: sorted({*table.fields, *table.notes}) for name, table in cluster_file.TABLES.items()}
    fields["members"] = fields["founders"]  # The guide describes both in one table.
    assert named == fields


def test_the_example_of_the_guide_gives_a_demo(tmp_path):
    factories.bare_portal()
    (example,) = re.findall(r"```toml\n(.*?)```", Path(settings.BASE_DIR, "docs", "identity.md").read_text(), re.S)
    file = tmp_path / "klasteris.toml"
    file.write_text(example)
    call_command("seed_demo", file)
    assert Member.objects.filter(is_founder=True).count() == 3


def test_municipalities_are_taken_by_their_names(tmp_path):
    file = tmp_path / "klasteris.toml"
    file.write_text(
        cluster_file.OWN_FILE.read_text().replace('municipality = "LT-25"', 'municipality = "Kauno r. sav."')
    )
    call_command("load_cluster", file)
    assert Member.objects.get(slug="marijampoles-lez").municipality_id == "LT-16"


def test_what_only_the_database_refuses_is_said_in_words(tmp_path, capsys):
    call_command("seed_cluster")
    text = cluster_file.OWN_FILE.read_text()
    file = tmp_path / "klasteris.toml"
    for more, coordinator, refusal in (
        (
            (
                '[members.a]\nname = "A"\ncompany_code = "301844044"\n[members.b]\nname = "B"\ncompany_code ='
                ' "301844044"\n'
            ),
            "pazangios-inovacijos",
            "members.b: Another member has this company code.",
        ),
        ('[founders.c]\nname = "C"\n', "c", "founders.c: This was not in the file when the portal was set up."),
    ):
        file.write_text(text.replace('coordinator = "pazangios-inovacijos"', f'coordinator = "{coordinator}"') + more)
        with pytest.raises(CommandError):
            call_command("load_cluster", file)
        assert refusal in capsys.readouterr().err


def test_a_portal_that_is_created_takes_no_second_cluster(tmp_path, capsys):
    file = tmp_path / "kitas.toml"
    file.write_text(cluster_file.OWN_FILE.read_text().replace('key = "gamybos-inovaciju-slenis"', 'key = "kitas"'))
    with pytest.raises(CommandError):
        call_command("load_cluster", file)
    assert "key: This portal has already been set up" in capsys.readouterr().err
    assert LaidOut.objects.filter(table="founders").count() == 0


@pytest.mark.lint
def test_no_file_but_the_data_file_names_the_cluster_or_its_founders():
    exempt = [":!cluster_portal/identity/data/", ":!tests/", ":!docs/", ":!README.md", ":!CHANGELOG.md"]
    file = tomllib.loads(cluster_file.OWN_FILE.read_text())
    identity = file["identity"]
    names = [identity[name] for name in identity if "name" in name or name.endswith("_colour")]
    names += [one["name"] for table in ("founders", "members") for one in file[table].values()]
    names += re.findall(r' d="([^"]{8,})"', identity["mark"])
    assert len(names) > 15
    found = subprocess.run(
        ["git", "grep", "-nIiE", "|".join([FIRST, *map(re.escape, names)]), "--", *exempt],
        cwd=Path(settings.BASE_DIR),
        capture_output=True,
        text=True,
    )
    assert found.stdout == ""


def test_a_file_is_read_with_a_byte_order_mark_and_one_in_another_encoding_is_told_how_to_be_saved(tmp_path):
    file = tmp_path / "klasteris.toml"
    text = 'key = "a"\n# Žąsis\n'
    file.write_text(text, "utf-8-sig")
    assert cluster_file.read_file(file) == {"key": "a"}
    file.write_text(text, "cp1257")
    with pytest.raises(cluster_file.FileRefused, match=r"2 eilutėje.*UTF-8"):
        cluster_file.read_file(file)
