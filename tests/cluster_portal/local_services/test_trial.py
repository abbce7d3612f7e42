"""Tests of how a data folder becomes and stays a trial, and of what its start prints."""

import io
import re
import socket
from urllib.parse import urlsplit

import pytest

from cluster_portal.local_services.__main__ import reset
from cluster_portal.local_services.backing import BackingServices
from cluster_portal.local_services.environment import build_local_environment
from cluster_portal.local_services.folder import LocalServiceError, log_ins_file
from cluster_portal.local_services.prepare import refuse_existing_cluster
from cluster_portal.local_services.trial import holds_trial, remember_trial
from cluster_portal.local_services.ways_in import describe_first_log_in, describe_trial
from tests.support.paths import SECOND_CLUSTER
from tests.support.supervisor import environment, refusal


def test_the_choice_outlives_a_failed_start_and_keeps_the_demo_and_other_clusters_out(data_dir, monkeypatch):
    with socket.create_server(("127.0.0.1", 0)) as other:
        said = refusal("check", "--new", **environment(data_dir, PORT=str(other.getsockname()[1])))
    assert f"“DATA_DIR={data_dir} PORT=" in said
    monkeypatch.setenv("DEMO", "1")
    with BackingServices(data_dir, database_url="postgres://given", redis_url="redis://given") as services:
        variables = build_local_environment(services, 8000)
    assert (variables["TRIAL"], variables["DEMO"]) == ("1", "0")
    assert "holds a trial" in refusal("run", "--cluster", str(SECOND_CLUSTER), **environment(data_dir))


def test_the_folder_of_another_cluster_is_not_touched_and_the_refusal_gives_the_command(data_dir):
    data_dir.mkdir()
    log_ins_file(data_dir).touch()
    assert refusal("run", "--new", **environment(data_dir)).endswith(f": DATA_DIR={data_dir}-own make run NEW=1\n")
    assert list(data_dir.iterdir()) == [log_ins_file(data_dir)]


def test_a_trial_may_be_started_with_the_option_again(data_dir):
    remember_trial(data_dir)
    log_ins_file(data_dir).touch()
    remember_trial(data_dir)
    assert holds_trial(data_dir)


@pytest.mark.django_db
def test_a_new_folder_does_not_turn_a_database_with_a_cluster_into_a_trial(data_dir, settings):
    settings.DATA_DIR = data_dir
    remember_trial(data_dir)
    with pytest.raises(LocalServiceError, match="already holds a cluster"):
        refuse_existing_cluster()
    assert not holds_trial(data_dir)


@pytest.mark.django_db
def test_a_later_start_prints_a_link_that_logs_the_administrator_in(trial, superuser, client):
    said = describe_trial()
    assert "Set up your cluster" not in said
    assert "/demo/mail/" in said
    link = re.search(rf"Log in as {superuser.email} .*: (\S+)", said)[1]
    assert client.post(urlsplit(link).path).url == "/admin/"


@pytest.mark.django_db
def test_a_cluster_without_staff_gets_a_command_that_can_be_typed(settings, tmp_path):
    settings.DATA_DIR = tmp_path / "my data"
    command = describe_first_log_in().splitlines()[1]
    assert command.startswith(f"  DATA_DIR='{settings.DATA_DIR}' /")
    assert command.endswith("/manage.py create_coordinator you@example.org")


class Terminal(io.StringIO):
    def isatty(self):
        return True


def test_a_script_resets_a_trial_without_a_question(data_dir, monkeypatch):
    remember_trial(data_dir)
    monkeypatch.setattr("sys.stdin", io.StringIO())
    reset(data_dir)
    assert not holds_trial(data_dir)


def test_a_reset_asks_before_it_deletes_a_trial(data_dir, monkeypatch, capsys):
    remember_trial(data_dir)
    for typed in ("", "\n", "no\n"):
        monkeypatch.setattr("sys.stdin", Terminal(typed))
        with pytest.raises(LocalServiceError, match="Nothing was removed"):
            reset(data_dir)
    assert holds_trial(data_dir)
    monkeypatch.setattr("sys.stdin", Terminal("delete\n"))
    reset(data_dir)
    assert list(data_dir.iterdir()) == []
    assert capsys.readouterr().out.endswith(f": DATA_DIR={data_dir} make run NEW=1\n")
