"""Write the snapshot of the migrations, for `make snapshot`.

The migrations run on a temporary PostgreSQL server, so the data of no portal can get into the snapshot.
"""

import gzip
import os
import re
import subprocess
import tempfile
from pathlib import Path

import django
from django.db import connection
from django.db.migrations.executor import MigrationExecutor

from cluster_portal.local_services.backing import BackingServices
from cluster_portal.local_services.programs import find_server_binary
from cluster_portal.operations.snapshot import SNAPSHOT

# These lines of a dump are commands for psql, settings that would outlast the transaction or that older servers lack,
# comments that only a superuser may make, and version numbers.
UNWANTED_LINES = re.compile(
    r"^(\\(un)?restrict .*|SET \w+ = .*;|SELECT pg_catalog\.set_config.*;|COMMENT ON EXTENSION .*;|-- Dumped .*)\n",
    re.M,
)
# A dump creates functions before the tables that they read. Some of them fix a setting of pg_trgm, which only a
# superuser may do until the session has used that library.
PREAMBLE = """
SET LOCAL check_function_bodies = false;
CREATE EXTENSION IF NOT EXISTS pg_trgm WITH SCHEMA public;
SELECT public.similarity('', '');
"""
# Each database must have its own set-up time and its own generation of the page cache.
REMOVE_OWN_VALUES = "UPDATE django_migrations SET applied = 'epoch'; DELETE FROM public_mark;"
CREATE_OWN_VALUES = """
UPDATE public.django_migrations SET applied = now();
INSERT INTO public.public_mark DEFAULT VALUES;
"""


def dump(database_url: str, *options: str) -> str:
    """Return the database as an SQL script that the owner of an empty database can run in one transaction."""
    command = [find_server_binary("pg_dump"), "--no-owner", "--no-acl", "--inserts", *options, database_url]
    script = subprocess.check_output(command, encoding="utf-8", env={**os.environ, "PGTZ": "UTC"})
    return PREAMBLE + UNWANTED_LINES.sub("", script)


def main() -> None:
    with (
        tempfile.TemporaryDirectory() as folder,
        BackingServices(Path(folder), durable=False) as services,
    ):
        os.environ.update(
            DJANGO_SETTINGS_MODULE="cluster_portal.settings",
            SECRET_KEY="of-nothing",
            DEBUG="1",
            DATABASE_URL=services.database_url,
            REDIS_URL=services.redis_url,
        )
        django.setup()
        executor = MigrationExecutor(connection)
        executor.migrate(executor.loader.graph.leaf_nodes())
        with connection.cursor() as cursor:
            cursor.execute(REMOVE_OWN_VALUES)
        connection.close()
        script = dump(services.database_url) + CREATE_OWN_VALUES
    SNAPSHOT.write_bytes(gzip.compress(script.encode(), mtime=0))
    print(f"Wrote {SNAPSHOT}.")


if __name__ == "__main__":
    main()
