"""Filling the test databases, and restoring their rows after a test that commits."""

from importlib import import_module

import pytest
from django.apps import apps
from django.db import OperationalError, connection, transaction
from django.test import TransactionTestCase

from cluster_portal.identity import cluster_file
from cluster_portal.identity.models import Identity


def load_the_cluster(sender, **details):
    """Load the places and our cluster's identity and areas after `migrate` and after a database flush.

    Members and posts are not loaded, because the tests create their own.
    """
    if sender is not apps.get_app_config("identity") or Identity.objects.exists():
        return
    import_module("members.migrations.0003_places").load(apps, None)
    file = cluster_file.read_file(cluster_file.OWN_FILE)
    loaded: dict[str, int] = {}
    for table in ("identity", "areas"):
        cluster_file.load_table(cluster_file.TABLES[table], file, loaded)


def let_seals_outwait_autovacuum():
    """Let a seal wait until PostgreSQL interrupts autovacuum for it. The portal tries again, but a test cannot."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT proconfig FROM pg_proc WHERE proname = 'make_seal'")
        assert "lock_timeout=50ms" in cursor.fetchone()[0]
        cursor.execute("ALTER FUNCTION make_seal SET lock_timeout = '2s'")


def put_back_quickly():
    """Make transactional tests restore the freshly migrated rows from copies instead of flushing.

    Django would empty all tables and load the cluster again, which takes a second per test. Only a PostgreSQL superuser
    may bypass triggers and foreign keys, so any other database user gets Django's flush.
    """
    with connection.cursor() as cursor:
        cursor.execute("SELECT usesuper FROM pg_user WHERE usename = current_user")
        if cursor.fetchone() != (True,):
            cursor.execute("DROP FUNCTION never_emptied CASCADE")  # These triggers would forbid the flush.
            return
        tables = connection.introspection.django_table_names(only_existing=True, include_views=False)
        cursor.execute("CREATE SCHEMA as_migrated")
        # Locking the tables waits for any writes that the test's server or worker has not finished.
        script = [
            "SET LOCAL session_replication_role = replica",
            f"LOCK TABLE {', '.join(tables)}, public_mark IN ACCESS EXCLUSIVE MODE",
            *(f"DELETE FROM {table}" for table in tables),
            "DELETE FROM public_mark",
            "INSERT INTO public_mark DEFAULT VALUES",
        ]
        for table in tables:
            cursor.execute(f"CREATE TABLE as_migrated.{table} AS TABLE public.{table}")
            if cursor.rowcount:
                cursor.execute(
                    "SELECT string_agg(quote_ident(attname), ', ') FROM pg_attribute WHERE attrelid = %s::regclass"
                    " AND attnum > 0 AND NOT attisdropped AND attgenerated = ''",
                    [table],
                )
                columns = cursor.fetchone()[0]
                script.append(f"INSERT INTO {table} ({columns}) SELECT {columns} FROM as_migrated.{table}")

    def put_back(test):
        while True:
            try:
                with transaction.atomic(), connection.cursor() as cursor:
                    cursor.execute("; ".join(script))
                return
            except OperationalError as error:
                # Retry after a deadlock (40P01) with a request that was still running when the browser test ended.
                if getattr(error.__cause__, "pgcode", "") != "40P01":
                    raise

    pytest.MonkeyPatch().setattr(TransactionTestCase, "_fixture_teardown", put_back)


def disconnect_all() -> None:
    """Close the connections that killed processes and open browsers have left, so that the database can be dropped."""
    database = connection.settings_dict["NAME"]
    # Use a new connection, because an outage test may have cut the usual one.
    with connection._nodb_cursor() as cursor:
        cursor.execute(f'ALTER DATABASE "{database}" ALLOW_CONNECTIONS false')
        cursor.execute(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = %s"
            " AND usename = current_user AND backend_type = 'client backend'",
            [database],
        )
