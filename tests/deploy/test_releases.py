"""Tests of the release folders on a server."""

import resource
import subprocess
import sys
from gettext import GNUTranslations
from pathlib import Path

import polib
import pytest

from cluster_portal.base import admitting_body, catalogues
from deploy import releases, server
from deploy.server import Refusal
from tests import lock_python
from tests.deploy.drill import git

LARGE = 100_000  # This is a size in bytes.
CATALOGUES = Path(releases.__file__).with_name("catalogues.py")
CODE = {
    "cluster_portal/__init__.py": '__version__ = "1.1"\n',
    "cluster_portal/locale/lt/LC_MESSAGES/django.po": 'msgid ""\nmsgstr ""\n',
    "deploy/catalogues.py": CATALOGUES.read_text(),
    "cluster_portal/base/admitting_body.py": Path(admitting_body.__file__).read_text(),
    "cluster_portal/base/catalogues.py": Path(catalogues.__file__).read_text(),
    "deploy/requirements.lock": "",
    "deploy/environment": f"""#!/bin/sh
mkdir -p "$1/bin"
printf '#!/bin/sh\\nexec {sys.executable} "$@"\\n' > "$1/bin/python"
chmod +x "$1/bin/python"
""",
    "large.txt": "x" * LARGE,
}


@pytest.fixture
def home(tmp_path, monkeypatch):
    """Move the repository, the releases and the environments to a temporary folder, and return it."""
    for name in ("repository", "releases", "environments"):
        monkeypatch.setattr(releases, name.upper(), tmp_path / name)
    return tmp_path


@pytest.fixture
def commit(home) -> str:
    """Commit a version to the repository that uses the tests' packages."""
    for name, text in CODE.items():
        (home / "code" / name).parent.mkdir(parents=True, exist_ok=True)
        (home / "code" / name).write_text(text)
    (home / "code/deploy/environment").chmod(0o755)
    for words in (["init"], ["add", "--all"], ["commit", "--message=Now"], ["remote", "add", "origin", "nowhere"]):
        git(home / "code", *words)
    releases.ensure_bare_repository(home / "code")
    return git(home / "code", "rev-parse", "HEAD")


def test_main_names_the_newest_commit_in_a_repository_without_tags(home, commit):
    releases.git("remote", "set-url", "origin", home / "code")
    git(home / "code", "checkout", "-B", "main")
    git(home / "code", "commit", "--allow-empty", "--message=Later")
    assert releases.fetch_and_resolve_commit("main") == git(home / "code", "rev-parse", "HEAD")
    assert releases.fetch_and_resolve_commit(commit[:8]) == commit
    with pytest.raises(Refusal, match="portal upgrade main"):
        releases.fetch_and_resolve_commit("1.1")


def test_a_full_disk_leaves_no_release_that_is_half_there(home, commit):
    soft, hard = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (LARGE // 2, hard))
    try:
        with pytest.raises(Refusal):
            releases.make_release(commit)
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, (soft, hard))
    name = f"1.1-{commit[:10]}"
    assert not (home / "releases" / name).exists()
    assert releases.make_release(commit) == home / "releases" / name
    assert (home / "releases" / name / "large.txt").stat().st_size == LARGE


@pytest.mark.lint
def test_another_python_gets_another_virtualenv():
    assert lock_python.SCRIPT.read_text() == lock_python.script_with_checksum(), "`make lock` renews the checksum"


def test_what_nobody_goes_back_to_is_deleted(home):
    for release, environment in (("1.0", "a"), ("1.1", "a"), ("1.2", "b"), ("1.3", "c"), ("0.9.old", "d")):
        (home / "releases" / release).mkdir(parents=True)
        (home / "environments" / environment).mkdir(parents=True, exist_ok=True)
        (home / "releases" / release / ".venv").symlink_to(home / "environments" / environment)
    releases.delete_other_releases(home / "releases/1.3", home / "releases/1.1")
    assert sorted(folder.name for folder in home.glob("*/*")) == ["1.1", "1.3", "a", "c"]


def test_nobody_else_keeps_an_upgrade_from_beginning(tmp_path, monkeypatch):
    """An intruder in the portal must not be able to block upgrades by taking the lock."""
    monkeypatch.setattr(server, "HOME", tmp_path)
    with server.installation_lock():
        assert (tmp_path / ".lock").stat().st_mode & 0o777 == 0o600


def test_a_word_that_is_counted_elsewhere_is_translated_by_itself_too(tmp_path):
    file = tmp_path / "django.po"
    catalogue = polib.POFile()
    catalogue.metadata = {
        "Content-Type": "text/plain; charset=UTF-8",
        "Plural-Forms": "nplurals=3; plural=(n%10==1 && n%100!=11 ? 0 : n%10>=2 && (n%100<10 || n%100>=20) ? 1 : 2);",
    }
    forms = {0: "steigėjas", 1: "steigėjai", 2: "steigėjų"}
    catalogue.append(polib.POEntry(msgid="founder", msgid_plural="founders", msgstr_plural=forms))
    catalogue.save(str(file))
    subprocess.run([sys.executable, CATALOGUES, file], check=True)
    with file.with_suffix(".mo").open("rb") as compiled:
        texts = GNUTranslations(compiled)
    assert texts.ngettext("founder", "founders", 12) == "steigėjų"
    assert texts._catalog["founder"] == "steigėjas"  # type: ignore[attr-defined]
