"""Releases of the portal on a server: the code of one commit each, with the environment of its packages."""

import hashlib
import re
import shutil
import subprocess
import sys
from pathlib import Path

from deploy.server import CURRENT, HOME, Refusal, link, run, say

REPOSITORY = HOME / "repository"
RELEASES = HOME / "releases"
ENVIRONMENTS = HOME / "environments"


def git(*words: str | Path) -> str:
    """What git says of the repository that all releases are taken from."""
    return run("git", f"--git-dir={REPOSITORY}", *words).strip()


def keep_repository(clone: Path) -> None:
    """Makes the repository from the clone that the installation runs from; later versions come from where that came
    from.
    """
    if not REPOSITORY.exists():
        aside = REPOSITORY.with_suffix(".new")
        shutil.rmtree(aside, ignore_errors=True)
        run("git", "clone", "--quiet", "--bare", "--no-hardlinks", clone, aside)
        source = run("git", "-C", clone, "remote", "get-url", "origin").strip()
        aside.chmod(0o700)  # the address may have a password in it
        run("git", f"--git-dir={aside}", "remote", "set-url", "origin", source)
        aside.rename(REPOSITORY)


def commit_of(version: str) -> str:
    """The commit that a tag, a branch or the beginning of a commit's id names, after asking the source for
    what is new.
    """
    git("fetch", "--quiet", "--force", "--tags", "origin", "+refs/heads/*:refs/heads/*")
    try:
        return git("rev-parse", "--verify", "--quiet", "--end-of-options", f"{version}^{{commit}}")
    except Refusal:
        raise Refusal(f"There is no version “{version}”: name a tag, a branch or a commit.") from None


def is_older(commit: str, release: Path) -> bool:
    """Whether the release has all that is in the commit, and more."""
    served = release.name.rpartition("-")[2]
    if commit.startswith(served):
        return False
    return not subprocess.run(
        ["git", f"--git-dir={REPOSITORY}", "merge-base", "--is-ancestor", commit, served]
    ).returncode


def make_release(commit: str) -> Path:
    """The folder with the code of the commit, ready to run; made aside, so that none is ever half there."""
    version = re.search(r'__version__ = "(.+)"', git("show", f"{commit}:cluster_portal/__init__.py"))
    folder = RELEASES / f"{version[1] if version else 0}-{commit[:10]}"
    if not folder.exists():
        say(f"Making the release {folder.name} …")
        aside = folder.with_name(f"{folder.name}.new")
        shutil.rmtree(aside, ignore_errors=True)
        aside.mkdir(parents=True)
        run("sh", "-c", f'git --git-dir="{REPOSITORY}" archive {commit} | tar --extract --directory="{aside}"')
        give_environment(aside)
        python = aside / ".venv/bin/python"
        run(python, aside / "deploy/catalogues.py", *aside.glob("cluster_portal/locale/*/LC_MESSAGES/*.po"))
        run(python, "-m", "compileall", "-q", "-s", aside, "-p", folder, aside)
        aside.rename(folder)
    return folder


def give_environment(release: Path) -> None:
    """Lets the release have its packages, for the Python that is here now: an upgrade of Debian brings another."""
    link(release / ".venv", make_environment(release / "deploy"))


def make_environment(deploy: Path) -> Path:
    """The virtual environment of a release's packages: one for all releases that have the same."""
    wanted = hashlib.sha256(str(sys.version_info[:2]).encode())
    for file in ("requirements.lock", "environment"):
        wanted.update((deploy / file).read_bytes())
    folder = ENVIRONMENTS / wanted.hexdigest()[:16]
    complete = folder / "complete"  # written last; an environment cannot be made aside, as its programs name its folder
    if not complete.exists():
        say("Installing its packages (about a minute) …")
        run(deploy / "environment", folder)
        complete.touch()
    return folder


def remove_others(*kept: Path) -> None:
    """Deletes all releases but these, and the environments that none of these has: they would fill the disk."""
    for folder in {*RELEASES.iterdir()} - {*kept}:
        remove(folder)
    for folder in {*ENVIRONMENTS.iterdir()} - {(release / ".venv").resolve() for release in kept}:
        remove(folder)


def remove(folder: Path) -> None:
    """Deletes a folder so that there is never half of it under its name."""
    shutil.rmtree(folder.rename(f"{folder}.old"))


def make_current(release: Path) -> None:
    """Lets the release serve from the next start of the processes on; the link always leads to one."""
    link(CURRENT, release)
