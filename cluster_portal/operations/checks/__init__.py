"""The health checks of `manage.py doctor`. `/healthz/full` and `/metrics` run the quick ones among them.

A check is a function without arguments that returns a `Finding`. Its function name appears in the output, so renaming
it changes what monitoring sees. `contents.py` adds the checks of other apps.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace

from django.db import Error

from cluster_portal.operations.checks import (
    background_work,
    configuration,
    database,
    debian,
    disk_space,
    history,
    keys,
    services,
)
from cluster_portal.operations.checks.finding import Finding, State, fault_finding

Check = Callable[[], Finding]

CHECKS: list[Check] = [
    configuration.environment,
    configuration.purpose,
    configuration.deployment,
    disk_space.disk,
    services.redis,
    services.mail_server,
    services.bucket,
    services.certificate,
    debian.security_updates,
]
# These checks query the database. They are skipped if it is unreachable, so that they do not each wait for a timeout.
OF_DATABASE: list[Check] = [
    database.clock,
    database.connections,
    database.migrations,
    background_work.restored,
    background_work.beat,
    background_work.worker,
    background_work.mail,
    background_work.backup,
    background_work.offsite,
    keys.encryption_keys,
    history.roles,
    history.guards,
    history.record,
    history.erasing,
]
# `/healthz/full` and `/metrics` run these checks on every request, so they must be quick.
WATCHED: list[Check] = [
    disk_space.disk,
    services.redis,
    background_work.restored,
    background_work.beat,
    background_work.worker,
    background_work.mail,
    background_work.backup,
]


def run_health_checks(checks: Iterable[Check]) -> Iterator[Finding]:
    """Run the health checks and yield their results. An exception in one becomes a fault, and the others go on.

    Before the first check that needs the database, an extra result says whether the database is reachable. If it is
    not, the checks that need it are skipped.
    """
    database_finding = None
    for check in checks:
        if check in OF_DATABASE:
            if database_finding is None:
                database_finding = replace(database.database(), check="database")
                yield database_finding
            if database_finding.state == State.FAULT:
                continue
        finding = replace(run_check(check), check=check.__name__)
        if finding.state == State.OK:
            finding = replace(finding, remedy="")
        yield finding


def run_check(check: Check) -> Finding:
    """Return the check's finding, or a fault that describes the exception if it raises one."""
    try:
        return check()
    except Error as error:
        reason = str(error).partition("\n")[0]
    except Exception as error:
        reason = repr(error)
    return fault_finding(f"could not be checked: {reason}", "see to the other faults first")


def worst_state(found: Iterable[Finding]) -> State:
    return max((finding.state for finding in found), default=State.OK)
