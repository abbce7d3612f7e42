"""A run brings the database and the files up to date: in a process of its own, since it loads Django.

Only here are the packages of requirements.txt imported. Its argument, if any, is the file of the cluster to begin with.
"""

import io
import os
import shutil
import sys
from pathlib import Path

import django
from django.apps import apps
from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.core.management import CommandError, call_command
from django.db import Error, connection
from django.db.migrations.loader import MigrationLoader
from redis import Redis
from redis.exceptions import RedisError

from cluster_portal.base.database import as_owner
from cluster_portal.base.folders import COMMAND
from cluster_portal.local_services.folder import LocalServiceError, log_ins_file
from cluster_portal.local_services.postgres import RUNTIME_ROLE, database_url

OWN_PACKAGES = ("applications", "cluster_portal", "members", "news")


def prepare(cluster: Path | None = None) -> None:
    """Brings the database and the files up to date; raises LocalServiceError where it cannot."""
    django.setup()
    with as_owner():  # the portal's own role may not be there yet
        refuse_silence()
        refuse_other_version()
    print("Migrating the database …", flush=True)
    call_command("migrate", verbosity=0)
    log_ins_file(settings.DATA_DIR).write_text(seed(cluster))
    if not settings.DEBUG:  # then they are served from where they are
        print("Collecting the static files …", flush=True)
        call_command("collectstatic", interactive=False, verbosity=0)


def refuse_silence() -> None:
    """Raises LocalServiceError where the database or the broker of the settings does not answer."""
    try:
        connection.ensure_connection()
        Redis.from_url(settings.REDIS_URL, socket_connect_timeout=5, socket_timeout=5).ping()
    except (Error, ImproperlyConfigured) as error:
        reason = str(error).splitlines()[0].removesuffix(".")
        raise LocalServiceError(f"The database cannot be used: {reason}. Start it, or correct DATABASE_URL.") from None
    except RedisError:
        raise LocalServiceError("The broker does not answer: start it, or correct REDIS_URL.") from None
    except ValueError as error:  # the address is none
        raise LocalServiceError(f"The broker cannot be used: {error}. Correct REDIS_URL.") from None


def refuse_other_version() -> None:
    """Raises LocalServiceError where a newer version of the portal made the data. Nothing is changed."""
    loader = MigrationLoader(connection)
    ours = {app.label for app in apps.get_app_configs() if app.name.split(".")[0] in OWN_PACKAGES}
    unknown = sorted(key for key in loader.applied_migrations.keys() - loader.disk_migrations.keys() if key[0] in ours)
    if not unknown:
        return
    reason = f"its migration {'.'.join(unknown[0])} is unknown here"
    if database_url(settings.DATA_DIR, RUNTIME_ROLE) != settings.DATABASE_URL:
        raise LocalServiceError(
            f"The database is of another version of the portal ({reason}): set DATABASE_URL to a new, empty one."
        )
    raise LocalServiceError(
        f"The data in {settings.DATA_DIR} are of another version of the portal ({reason}): "
        f"empty them with “{COMMAND} reset”, or keep them and set DATA_DIR to another folder."
    )


def seed(cluster: Path | None = None) -> str:
    """Loads the cluster, and a demo's accounts and examples; returns what is said of who may log in to a demo.

    A file that is asked for is loaded, or LocalServiceError is raised; later runs take it from the data. Otherwise a
    database that has another cluster stays as it is, and that cluster's portal runs.
    """
    kept = settings.DATA_DIR / "cluster.toml"
    if cluster:
        print(f"Loading the cluster of {cluster} …", flush=True)
        faults = io.StringIO()
        try:
            call_command("load_cluster", cluster, stderr=faults)
        except CommandError as refusal:
            print(faults.getvalue(), end="", flush=True)
            is_another = log_ins_file(settings.DATA_DIR).exists() and faults.getvalue().startswith("key: ")
            remedy = f" For another cluster empty the data first: “{COMMAND} reset”." if is_another else ""
            raise LocalServiceError(f"{refusal}{remedy}") from None
        shutil.copyfile(cluster, kept)
    files, said = [kept] if kept.exists() else [], io.StringIO()
    try:
        if settings.DEMO:
            print("Loading the cluster and its demo …", flush=True)
            call_command("seed_demo", *files, stdout=said)
        else:
            print("Loading the cluster …", flush=True)
            call_command("load_cluster" if files else "seed_cluster", *files)
    except CommandError as refusal:  # the command has named the reason
        print(refusal, flush=True)
    return said.getvalue()


if __name__ == "__main__":
    try:
        prepare(*map(Path, sys.argv[1:]))
    except SystemExit as refusal:  # of the settings too; whoever started us says the sentence
        print(refusal, file=sys.stderr)
        sys.exit(os.EX_CONFIG)
