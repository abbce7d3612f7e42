"""What `manage.py doctor` looks at, and what of it `/healthz/full` does each time that it is asked.

A check is a function that answers with one finding; `contents.py` adds those of the apps' records.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace

from django.db import Error

from cluster_portal.operations.checks import configuration, database, record, services, work
from cluster_portal.operations.checks.finding import Finding, State, fault

Check = Callable[[], Finding]

CHECKS: list[Check] = [
    configuration.environment,
    configuration.purpose,
    configuration.deployment,
    configuration.disk,
    services.redis,
    services.mail_server,
    services.bucket,
    services.certificate,
]
# Those that ask the database: without an answer none of them is waited for.
OF_DATABASE: list[Check] = [
    database.clock,
    database.connections,
    database.migrations,
    work.restored,
    work.beat,
    work.worker,
    work.mail,
    work.backup,
    record.roles,
    record.guards,
    record.record,
    record.erasing,
]
# These must be quick.
WATCHED: list[Check] = [
    configuration.disk,
    services.redis,
    work.restored,
    work.beat,
    work.worker,
    work.mail,
    work.backup,
]


def findings(checks: Iterable[Check]) -> Iterator[Finding]:
    """What each has found; a check that fails is a finding, and holds up no other."""
    answers = None
    for check in checks:
        if check in OF_DATABASE and answers is None:
            answers = replace(database.database(), check="database")
            yield answers
        if check in OF_DATABASE and answers and answers.state == State.FAULT:
            continue
        try:
            found = check()
        except Exception as error:
            reason = str(error).partition("\n")[0] if isinstance(error, Error) else repr(error)
            found = fault(f"could not be checked: {reason}", "see to the other faults first")
        yield replace(found, check=check.__name__, remedy=found.remedy if found.state else "")


def worst(found: Iterable[Finding]) -> State:
    """The state of them all together."""
    return max((finding.state for finding in found), default=State.OK)
