"""Releases on a server. A release is a folder with the code of one commit and a link to its virtualenv."""

import hashlib
import re
import shutil
import subprocess
from pathlib import Path

from deploy.server import CURRENT, HOME, Refusal, run, say, symlink_atomically

REPOSITORY = HOME / "repository"
RELEASES = HOME / "releases"
ENVIRONMENTS = HOME / "environments"


def git(*words: str | Path) -> str:
    """Run git on the server's bare repository, from which all releases are built, and return its output."""
    return run("git", f"--git-dir={REPOSITORY}", *words).strip()


def ensure_bare_repository(clone: Path) -> None:
    """Create the server's bare repository from the installer's clone, unless it already exists.

    It gets the same `origin` as the clone, and upgrades are fetched from there.
    """
    if not REPOSITORY.exists():
        temporary = REPOSITORY.with_suffix(".new")
        shutil.rmtree(temporary, ignore_errors=True)
        run("git", "clone", "--quiet", "--bare", "--no-hardlinks", clone, temporary)
        source = run("git", "-C", clone, "remote", "get-url", "origin").strip()
        temporary.chmod(0o700)  # The URL of the origin may contain a password.
        run("git", f"--git-dir={temporary}", "remote", "set-url", "origin", source)
        temporary.rename(REPOSITORY)


def fetch_and_resolve_commit(version: str) -> str:
    """Fetch from the origin, and return the full hash of a tag, branch or abbreviated commit."""
    git("fetch", "--quiet", "--force", "--tags", "origin", "+refs/heads/*:refs/heads/*")
    try:
        return git("rev-parse", "--verify", "--quiet", "--end-of-options", f"{version}^{{commit}}")
    except Refusal:
        raise Refusal(
            f"The repository has no branch, commit or tag “{version}”. For the newest version: portal upgrade main"
        ) from None


def is_older(commit: str, release: Path) -> bool:
    """Return whether `commit` comes before the commit that the `release` folder was built from, in git's history."""
    release_commit = release.name.rpartition("-")[2]
    if commit.startswith(release_commit):
        return False
    command = ["git", f"--git-dir={REPOSITORY}", "merge-base", "--is-ancestor", commit, release_commit]
    return subprocess.run(command).returncode == 0


def make_release(commit: str) -> Path:
    """Build a release folder with the code and virtualenv for a git commit, unless it exists, and return its path.

    It is built under a temporary name, so an interruption never leaves an incomplete release.
    """
    match = re.search(r'__version__ = "(.+)"', git("show", f"{commit}:cluster_portal/__init__.py"))
    version = match[1] if match else "0"
    folder = RELEASES / f"{version}-{commit[:10]}"
    if not folder.exists():
        say(f"Making the release {folder.name} …")
        temporary = folder.with_name(f"{folder.name}.new")
        shutil.rmtree(temporary, ignore_errors=True)
        temporary.mkdir(parents=True)
        run("sh", "-c", f'git --git-dir="{REPOSITORY}" archive {commit} | tar --extract --directory="{temporary}"')
        link_virtualenv(temporary)
        python = temporary / ".venv/bin/python"
        run(python, temporary / "deploy/catalogues.py", *temporary.glob("cluster_portal/locale/*/LC_MESSAGES/*.po"))
        run(python, "-m", "compileall", "-q", "-s", temporary, "-p", folder, temporary)
        temporary.rename(folder)
    return folder


def link_virtualenv(release: Path) -> None:
    """Point the release's `.venv` link at a virtualenv with its dependencies, building that first if necessary."""
    symlink_atomically(release / ".venv", build_virtualenv(release))


def has_working_virtualenv(release: Path) -> bool:
    python = release / ".venv/bin/python"
    return python.exists() and subprocess.run([python, "-Ic", "import django"], capture_output=True).returncode == 0


def virtualenv_folder(code: Path) -> Path:
    """Return the place of the virtualenv for a release or a clone. Those that need the same one share it."""
    wanted = hashlib.sha256()
    for file in ("requirements.lock", "environment"):
        wanted.update((code / "deploy" / file).read_bytes())
    return ENVIRONMENTS / wanted.hexdigest()[:16]


def build_virtualenv(code: Path) -> Path:
    """Build the virtualenv for a release or a clone, unless it already exists, and return its path."""
    folder = virtualenv_folder(code)
    # A virtualenv cannot be built under a temporary name, because its scripts contain its path. This marker file is
    # written last instead.
    complete = folder / "complete"
    if not complete.exists():
        say("Installing Python and the packages (about two minutes) …")
        run(code / "deploy/environment", folder)
        complete.touch()
    return folder


def delete_other_releases(*kept: Path) -> None:
    """Delete all release folders except those in `kept`, and every virtualenv that no kept release uses."""
    for folder in set(RELEASES.iterdir()) - set(kept):
        _delete_folder(folder)
    environments_in_use = {(release / ".venv").resolve() for release in kept}
    for folder in set(ENVIRONMENTS.iterdir()) - environments_in_use:
        _delete_folder(folder)


def _delete_folder(folder: Path) -> None:
    """Rename a folder and then delete it, so that a partly deleted folder is never mistaken for a complete one."""
    shutil.rmtree(folder.rename(f"{folder}.old"))


def make_current(release: Path) -> None:
    """Point the `current` link at the release. The services use it from their next start."""
    symlink_atomically(CURRENT, release)
