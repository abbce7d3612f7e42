"""Tests of Debian's automatic updates and of what the doctor says about them, with a separate APT configuration."""

import shutil
from datetime import UTC, datetime
from unittest.mock import Mock

import pytest

from cluster_portal.operations.checks import debian as doctor
from cluster_portal.operations.checks.finding import State
from deploy import debian
from deploy.server import Refusal

pytestmark = pytest.mark.skipif(not shutil.which("apt-config"), reason="this system has no APT")
OFF = 'APT::Periodic::Unattended-Upgrade "0";\n'


@pytest.fixture(autouse=True)
def server(tmp_path, clock, monkeypatch):
    parts = tmp_path / "apt.conf.d"
    parts.mkdir()
    (tmp_path / "first.conf").write_text(f'Dir::Etc "{tmp_path}";')
    monkeypatch.setenv("APT_CONFIG", str(tmp_path / "first.conf"))
    monkeypatch.setattr(debian, "APT_FILE", parts / "20auto-upgrades")
    monkeypatch.setattr(debian, "UPDATES_DECIDED", tmp_path / "decided")
    monkeypatch.setattr(debian, "install_missing_packages", lambda name: doctor.UPDATER.touch())
    for name in ("INSTALLERS_FILE", "UPDATER", "LAST_SUCCESS", "RESTART_DUE"):
        monkeypatch.setattr(doctor, name, tmp_path / name)
    doctor.INSTALLERS_FILE.touch()
    clock.set_to(datetime.fromtimestamp(tmp_path.stat().st_ctime, UTC))


def warning() -> str:
    finding = doctor.security_updates()
    assert finding.state == State.WARNING
    assert finding.remedy
    return finding.found


def test_updates_are_turned_on_once_and_stay_off_after_their_package_is_purged():
    assert "are off" in warning()
    debian.turn_on_security_updates()
    assert doctor.security_updates().state == State.OK
    doctor.UPDATER.unlink()
    assert "are off" in warning()
    debian.APT_FILE.unlink()
    debian.turn_on_security_updates()
    assert "are off" in warning()


def test_updates_that_the_administrator_has_turned_off_stay_off():
    debian.APT_FILE.with_name("10periodic").write_text(OFF)
    debian.turn_on_security_updates()
    assert not doctor.UPDATER.exists()
    doctor.UPDATER.touch()
    assert "are off" in warning()


@pytest.mark.parametrize("name", ["Enable", "Update-Package-Lists"])
def test_the_doctor_knows_the_other_settings_that_stop_the_updates(name):
    debian.turn_on_security_updates()
    debian.APT_FILE.with_name("99local").write_text(f'APT::Periodic::{name} "0";')
    assert "are off" in warning()


def test_a_failure_of_apt_is_reported_and_the_next_run_tries_again(monkeypatch, capsys):
    with monkeypatch.context() as patch:
        patch.setattr(debian, "install_missing_packages", Mock(side_effect=Refusal("The mirror is down.")))
        debian.turn_on_security_updates()
    assert "The mirror is down." in capsys.readouterr().out
    debian.turn_on_security_updates()
    assert doctor.security_updates().state == State.OK


def test_the_doctor_tells_of_a_due_restart_and_of_updates_that_do_not_run(clock):
    debian.turn_on_security_updates()
    doctor.RESTART_DUE.touch()
    assert "after a restart" in warning()
    clock.move(days=15, hours=1)
    assert "have not succeeded for 15 days" in warning()


def test_a_laptop_or_a_container_gets_no_advice_about_debian():
    doctor.INSTALLERS_FILE.unlink()
    assert doctor.security_updates().state == State.OK
