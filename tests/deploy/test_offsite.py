"""Tests of how root writes a copy's secret keys into the environment file."""

import pytest

from deploy.environment_file import read_environment
from deploy.offsite import write_keys
from deploy.server import Refusal

KEYS = {"SECRET_KEY": 'it\'s "$odd" \\ #', "SECRET_KEY_FALLBACKS": "", "ENCRYPTION_KEYS": "new,old"}
BEFORE = "# SECRET_KEY=a comment\n SECRET_KEY=first\nSECRET_KEY_FALLBACKS=older\nFROM=Klasteris <a@example.org>"


@pytest.fixture
def file(tmp_path):
    path = tmp_path / "portal.env"
    path.write_text(BEFORE)
    path.chmod(0o640)
    return path


def test_only_the_three_keys_change(file):
    write_keys(file, {**KEYS, "PATH": "/elsewhere"})
    assert read_environment(file) == {**KEYS, "FROM": "Klasteris <a@example.org>"}
    assert file.read_text().startswith("# SECRET_KEY=a comment\nFROM=")
    assert file.stat().st_mode & 0o777 == 0o640


def test_a_key_cannot_add_a_line(file):
    with pytest.raises(Refusal):
        write_keys(file, {**KEYS, "SECRET_KEY": "a\nDEBUG=1"})
    assert file.read_text() == BEFORE


def test_an_interruption_leaves_no_key_behind(file, monkeypatch):
    def interrupt(descriptor):
        raise KeyboardInterrupt

    monkeypatch.setattr("os.fsync", interrupt)
    with pytest.raises(KeyboardInterrupt):
        write_keys(file, KEYS)
    assert list(file.parent.iterdir()) == [file]
    assert file.read_text() == BEFORE
