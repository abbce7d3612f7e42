"""Tests of the container set-up. No container engine is available, so its conditions are simulated."""

import os
import re
import subprocess
from pathlib import Path

import pytest
import requests
import yaml
from django.conf import settings

from cluster_portal.base import environment
from cluster_portal.desk import guide
from cluster_portal.local_services.processes import Child, stop, wait_until
from tests.support.processes import database_url, free_port, in_procfile

DEPLOY = Path(settings.BASE_DIR, "deploy")
SERVICES = yaml.safe_load((DEPLOY / "compose.yaml").read_text())["services"]
PORTAL = {name: service for name, service in SERVICES.items() if service["image"] == "cluster-portal"}
# As in a container, the process runs under a bare user id and can only write to /tmp.
CONTAINER = """
mount --rbind /tmp /tmp
mount --rbind "$PWD" "$PWD"
mount -o remount,bind,ro "$PWD"
mount -o remount,bind,ro /
cd "$PWD"
exec unshare --user --map-user=10001 --map-group=10001 "$@"
"""
IN_A_CONTAINER = ["unshare", "--user", "--map-root-user", "--mount", "sh", "-ec", CONTAINER, "sh"]


def test_the_containers_run_what_the_other_servers_run():
    lines = dict(re.findall(r"^(\w+): (.+)", Path(settings.BASE_DIR, "Procfile").read_text(), re.M))
    in_an_image = {"127.0.0.1:${PORT:-8000}": "0.0.0.0:8000", "${DATA_DIR:-.local}": "/var/lib/cluster-portal"}
    for words, instead in in_an_image.items():
        lines = {name: line.replace(words, instead) for name, line in lines.items()}
    assert {name: PORTAL[name]["command"] for name in ("web", "worker", "beat")} == {
        name: lines[name] for name in ("web", "worker", "beat")
    }


def test_the_containers_variables_are_the_portals_and_only_migrations_and_backups_have_the_owners_password():
    for name, service in PORTAL.items():
        variables = dict(service["environment"])
        assert variables.pop("OWNER_PASSWORD") == ""
        assert variables.keys() <= environment.WANTED.keys()
        assert ("OWNER_PASSWORD" in str(variables)) == (name in ("migrate", "backup"))


def test_one_service_builds_the_image_with_the_client_of_the_database_servers_version():
    assert [name for name, service in SERVICES.items() if "build" in service] == ["migrate"]
    version = SERVICES["postgresql"]["image"].rpartition(":")[2]
    assert f" postgresql-client-{version} " in (DEPLOY / "Containerfile").read_text()


def test_every_container_rotates_its_log():
    for service in SERVICES.values():
        assert service["logging"]["options"].keys() == {"max-size", "max-file"}


def test_the_upgrade_pulls_every_image_that_is_not_built():
    others = " ".join(name for name in SERVICES if name not in PORTAL)
    assert f"docker compose pull {others}\n" in (DEPLOY / "compose.yaml").read_text()


def test_the_image_has_all_code():
    copied = set(re.findall(r"^COPY (\w+) \1$", (DEPLOY / "Containerfile").read_text(), re.M))
    apps = {name.partition(".")[0] for name in settings.INSTALLED_APPS}
    assert copied == {name for name in apps if Path(settings.BASE_DIR, name).exists()} | {"static", "templates"}


def test_the_image_has_the_guide():
    files = " ".join(str(file.relative_to(settings.BASE_DIR)) for file in guide.FILES.values())
    assert f"\nCOPY {files} docs/\n" in (DEPLOY / "Containerfile").read_text()


def test_the_portal_runs_as_a_user_without_a_name_who_can_write_its_data_alone(transactional_db, tmp_path):
    if subprocess.run([*IN_A_CONTAINER, "true"], capture_output=True).returncode:
        pytest.skip("this system lets nobody make namespaces")
    (tmp_path / "static").mkdir()
    variables = {
        "DATABASE_URL": database_url(),
        "DATA_DIR": str(tmp_path),
        "PORT": str(port := free_port()),
        "DEMO": "0",
    }
    signs = {"web": "Listening at", "worker": " ready."}
    fewer = {"web": ["--workers", "1"]}
    children = [
        Child(
            name, [*IN_A_CONTAINER, *in_procfile(name, *fewer.get(name, ()))], tmp_path, env={**os.environ, **variables}
        )
        for name in ("web", "worker", "beat")
    ]
    try:
        wait_until(
            lambda: all(signs[it.name] in it.log.read_text() for it in children[:2]), children, 120, "the portal"
        )
        wait_until(lambda: any(tmp_path.glob("beat-schedule*")), children, 120, "beat")
        assert requests.get(f"http://127.0.0.1:{port}/healthz", timeout=60).status_code == 200
    finally:
        stop(children, 1)
