"""Tests that data from another version of the portal is recognised and refused before anything changes."""

from pathlib import Path

import psycopg2
from django.db import connection

from cluster_portal.local_services.backing import BackingServices
from cluster_portal.local_services.prepare import refuse_unknown_migrations
from tests.support.processes import free_port
from tests.support.supervisor import environment, refusal

OLD_DATA = """
    CREATE TABLE django_migrations (id serial, app varchar(255), name varchar(255), applied timestamptz DEFAULT now());
    INSERT INTO django_migrations (app, name) VALUES ('members', '0001_initial'), ('members', '0007_of_old');
    CREATE TABLE members_member (id serial, name text);
"""


def test_what_this_version_made_fits(db) -> None:
    refuse_unknown_migrations()


def test_a_migration_of_a_package_is_the_packages_affair(db) -> None:
    with connection.cursor() as cursor:
        cursor.execute("INSERT INTO django_migrations (app, name, applied) VALUES ('account', '0099_of_old', now())")
    refuse_unknown_migrations()


def test_a_run_on_data_of_another_version_is_refused_and_changes_nothing(data_dir: Path) -> None:
    """This applies both to a database given by URL and to the one in the data folder."""
    misfit = "its migration members.0007_of_old is unknown here"
    with BackingServices(data_dir, redis_url="redis://given", durable=False) as services:
        execute(services.database_url, OLD_DATA)
        given = environment(data_dir.with_name("another"), PORT=str(free_port()), DATABASE_URL=services.database_url)
        what_to_do = "set DATABASE_URL to a new, empty one."
        assert refusal("run", **given).splitlines()[-1] == (
            f"The database is of another version of the portal ({misfit}): {what_to_do}"
        )
    what_to_do = f"empty them with “DATA_DIR={data_dir} make reset”, or keep them and set DATA_DIR to another folder."
    assert refusal("run", **environment(data_dir, PORT=str(free_port()))).splitlines()[-1] == (
        f"The data in {data_dir} are of another version of the portal ({misfit}): {what_to_do}"
    )
    with BackingServices(data_dir, redis_url="redis://given", durable=False) as services:
        tables = "SELECT array_agg(tablename::text ORDER BY 1) FROM pg_tables WHERE schemaname = 'public'"
        assert execute(services.database_url, tables) == ["django_migrations", "members_member"]


def execute(url: str, statements: str) -> object:
    """Run the SQL statements and return the last one's single value, if it has one."""
    database = psycopg2.connect(url)
    try:
        with database, database.cursor() as cursor:
            cursor.execute(statements)
            return cursor.fetchone()[0] if cursor.description else None
    finally:
        database.close()
