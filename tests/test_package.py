"""Test that the portal installs from its source distribution into a new virtualenv and runs from any folder."""

import re
import signal
import subprocess
import sys
import sysconfig
from pathlib import Path

import requests

from cluster_portal.reports.glyphs import FONTS
from tests.support.paths import SECOND_CLUSTER
from tests.support.processes import eventually, free_port
from tests.support.supervisor import TIMEOUT, children_of, environment, left_after, read_until_ready, supervisor

ROOT = Path(__file__).resolve().parent.parent


def install(folder: Path) -> Path:
    """Build and install the package and return the path of its command.

    The dependencies come from the tests' own environment.
    """
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", folder], check=True)
    (packages,) = folder.glob("lib/python3*/site-packages")
    (packages / "needed.pth").write_text(sysconfig.get_path("purelib"))
    source = folder / "source"
    subprocess.run([sys.executable, "-m", "hatchling", "build", "-t", "sdist", "-d", source], cwd=ROOT, check=True)
    pip = [sys.executable, "-m", "pip", "--python", folder / "bin" / "python", "install", "--quiet"]
    options = ["--no-build-isolation", "--no-deps", "--no-index", "--no-compile"]
    subprocess.run([*pip, *options, *source.iterdir()], check=True)
    return folder / "bin" / "cluster-portal"


def test_the_installed_portal_runs_anywhere_and_the_checkout_goes_on_with_its_data(tmp_path):
    """One test covers a cluster file, a council, kill -9, a restart and Ctrl-C, because a first start is slow."""
    command = install(tmp_path / "environment")
    installed = {file.name for file in tmp_path.glob("environment/lib/*/site-packages/cluster_portal/docs/*")}
    assert installed == {"guide.md", "guide.lt.md"}
    fonts = {file.name for file in tmp_path.glob("environment/lib/*/site-packages/cluster_portal/reports/fonts/*")}
    assert fonts == {file.name for file in FONTS.iterdir()}
    home = tmp_path / "home"
    port = free_port()
    home.mkdir()
    data = home / ".local" / "share" / "cluster-portal"
    variables = environment(data, HOME=str(home), PORT=str(port), ADMITTING_BODY="council")
    del variables["DATA_DIR"]
    run = [command, "run", "--cluster", SECOND_CLUSTER]
    portal = subprocess.Popen(run, cwd=home, env=variables, stdout=subprocess.PIPE, text=True)
    try:
        said = read_until_ready(portal)
        ready = said.index(f"Portal ready at http://127.0.0.1:{port}/")
        assert said[ready + 1] == "Demo log-ins, all with the password klasteris-2020:"
        people = ["coordinator", "applicant", "azuolas", "berzas", "klevas", "member"]
        assert [line.split()[0] for line in said[ready + 2 : -2]] == [f"{person}@example.org" for person in people]
        assert said[-2] == f"The mail it sends: http://127.0.0.1:{port}/demo/mail/"
        pages = {path: read(port, path).text for path in ("/", "/en/", "/demo/mail/")}
        assert "Baltijos medienos klasteris" in pages["/"]
        assert re.search(r">\s*Nariai\s*</a>", pages["/"])
        assert "Baltic Wood cluster" in pages["/en/"]
        assert "The council decides who joins." in read(port, "/en/about/").text
        assert ":root" in read(port, re.search(r'href="(/static/css/site/site[^"]+)"', pages["/"])[1]).text
        mails = re.findall(r"\?mail=(\d+)", pages["/demo/mail/"])
        assert any(read(port, f"/demo/mail/?mail={mail}&part=pdf").content.startswith(b"%PDF") for mail in mails)
        eventually(lambda: any(data.glob("beat-schedule*")))
    finally:
        portal.kill()
        portal.communicate()
    assert left_after(data) == []
    assert not (home / ".cache/cluster-portal").exists()

    portal = supervisor("-m", "cluster_portal.local_services", "run", **environment(data, PORT=str(port)))
    try:
        assert f"Portal ready at http://127.0.0.1:{port}/" in read_until_ready(portal)
        assert "Baltijos medienos klasteris" in read(port, "/").text
        assert "priima taryba" in read(port, "/apie/").text
        children = children_of(portal.pid)
    finally:
        portal.send_signal(signal.SIGINT)
        portal.communicate(timeout=TIMEOUT)
    assert portal.returncode == 0
    # The database, the broker, the web server and the worker have all ended before their supervisor.
    assert [Path(f"/proc/{pid}").exists() for pid in children] == [False] * 4
    assert left_after(data) == []


def read(port, path):
    response = requests.get(f"http://127.0.0.1:{port}{path}", timeout=TIMEOUT)
    assert response.status_code == 200, path
    return response
