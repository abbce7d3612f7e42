"""Health checks of the PostgreSQL server: reachability, clock, connections and migrations."""

import time

from django.db import Error, connection
from django.db.migrations.executor import MigrationExecutor

from cluster_portal.operations.checks.finding import Finding, fault_finding, ok_finding, warning_finding

MAX_CLOCK_SKEW_SECONDS = 5
# Using more than this share of the server's connections gives a warning.
MAX_CONNECTION_SHARE = 0.8


def database() -> Finding:
    try:
        with connection.cursor() as cursor:
            cursor.execute("SHOW server_version")
            version = cursor.fetchone()[0]
    except Error as error:
        reason = str(error).strip().partition("\n")[0]
        found = f"does not answer, so nothing in it was checked: {reason}"
        return fault_finding(found, "see that PostgreSQL runs, and correct DATABASE_URL")
    return ok_finding(f"PostgreSQL {version} answers")


def clock() -> Finding:
    """Check that this machine's clock agrees with the database server's."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT extract(epoch FROM clock_timestamp())")
        skew = time.time() - float(cursor.fetchone()[0])
    if abs(skew) > MAX_CLOCK_SKEW_SECONDS:
        direction = "ahead of" if skew > 0 else "behind"
        found = f"{abs(skew):.0f} s {direction} PostgreSQL’s"
        remedy = "switch on time synchronisation on both machines: “timedatectl set-ntp true”"
        return fault_finding(f"{found}: deadlines come at the wrong time", remedy)
    return ok_finding("that of PostgreSQL’s")


def connections() -> Finding:
    """Check that the PostgreSQL server is not running out of connections, counting those of all its clients."""
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT sum(numbackends), current_setting('max_connections')::int"
            " - current_setting('superuser_reserved_connections')::int FROM pg_stat_database"
        )
        used, limit = cursor.fetchone()
    found = f"{used} of {limit} connections are taken"
    remedy = "raise max_connections in PostgreSQL’s configuration, or run fewer processes and threads of the portal"
    if used > MAX_CONNECTION_SHARE * limit:
        return warning_finding(found, remedy)
    return ok_finding(found, remedy)


def migrations() -> Finding:
    """Check that all migrations have been applied."""
    executor = MigrationExecutor(connection)
    if missing := executor.migration_plan(executor.loader.graph.leaf_nodes()):
        found = f"{len(missing)} migrations were not applied, the first is {missing[0][0]}"
        return fault_finding(found, "run “portal migrate”")
    return ok_finding("all are applied")
