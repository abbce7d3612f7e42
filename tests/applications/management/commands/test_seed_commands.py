"""Tests that the seed commands create the expected data and can be run repeatedly."""

import re
import shutil

import pytest
from django.core.management import CommandError, call_command

from cluster_portal.identity.cluster_file import OWN_FILE
from cluster_portal.local_services.prepare import seed
from members.models import Member, User
from news.models import Post
from tests.support import factories
from tests.support.paths import SECOND_CLUSTER

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("tiny_default_vocabulary")]


def test_the_cluster_is_created_once():
    call_command("seed_cluster")
    call_command("seed_cluster")
    assert list(Member.objects.filter(is_founder=True).order_by("number").values_list("name", flat=True)) == [
        "Aedilis",
        "BaltLed",
        "Pažangios inovacijos",
        "Prezicika Metrology",
        "Proftools",
    ]
    assert Member.objects.get(is_coordinator=True).name == "Pažangios inovacijos"
    assert set(Member.objects.values_list("company_code", "address", "email")) == {("", "", "")}
    first = Member.objects.get(slug="marijampoles-lez")
    assert (first.joined_on, first.municipality_id, first.posts.get().published_at.year) == (None, "LT-25", 2021)
    assert Post.objects.count() == 3


def test_a_demo_needs_founders_who_vote(settings, tmp_path):
    settings.DEMO = True
    file = tmp_path / "klasteris.toml"
    file.write_text(re.sub('demo_account = "(aedilis|baltled|pazangios)"\n', "", OWN_FILE.read_text()))
    with pytest.raises(CommandError, match="at least 3 founders with a demo_account; the file has 2"):
        call_command("seed_demo", file)
    assert not User.objects.exists()


def test_a_run_adds_nothing_to_another_cluster(settings, capsys):
    settings.DEMO = True
    factories.bare_portal()
    call_command("load_cluster", SECOND_CLUSTER)
    assert seed() == ""
    assert "This portal has already been set up as “Baltic Wood cluster”" in capsys.readouterr().err
    assert not User.objects.exists()


def test_a_run_begins_with_the_cluster_of_a_file_and_later_ones_go_on_with_it(settings, tmp_path, capsys):
    settings.DEMO = True
    settings.DATA_DIR = tmp_path / "data"
    settings.DATA_DIR.mkdir()
    factories.bare_portal()
    file = tmp_path / "klasteris.toml"
    file.write_text(SECOND_CLUSTER.read_text().replace('name = "Beržo baldai"', 'nmae = "Beržo baldai"'))
    with pytest.raises(SystemExit) as refused:
        seed(file)
    assert "founders.berzo-baldai.nmae: There is no such field." in capsys.readouterr().out
    assert str(refused.value) == f"Nothing was saved: 1 fault(s) in {file}."
    shutil.copyfile(SECOND_CLUSTER, file)
    log_ins = seed(file)
    assert "berzas@example.org" in log_ins
    file.unlink()
    assert seed() == log_ins


def test_there_is_no_demo_without_its_setting(settings):
    settings.DEMO = False
    with pytest.raises(CommandError):
        call_command("seed_demo")
    assert User.objects.count() == 0
