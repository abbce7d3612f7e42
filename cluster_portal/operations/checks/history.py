"""Health checks that the recorded history is protected and unchanged, and that old data is being erased."""

from datetime import timedelta

import pgtrigger
from django.db import connection
from django.utils import timezone

from cluster_portal.operations import retention, seals
from cluster_portal.operations.checks.finding import Finding, fault_finding, ok_finding, warning_finding
from cluster_portal.operations.models import Seal

# Triggers whose names start like this refuse changes to rows.
GUARDS = ("pgtrigger_append_only", "pgtrigger_only_by_workflow", "pgtrigger_never_")


def roles() -> Finding:
    """Check that the portal's database role does not own the tables, since an owner could rewrite the history."""
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT current_user, EXISTS (SELECT FROM pg_class WHERE relkind = 'r' AND relnamespace ="
            " 'public'::regnamespace AND pg_has_role(relowner, 'USAGE'))"
        )
        role, owns = cursor.fetchone()
    if owns:
        found = f"the portal’s database role “{role}” owns the tables: whoever breaks in could rewrite the history"
        return warning_finding(found, "set DATABASE_OWNER_URL to the tables’ owner and run “portal migrate”")
    return ok_finding(f"the portal’s database role “{role}” can neither alter nor empty a table")


def guards() -> Finding:
    """Check that all triggers that record and protect the history exist and are enabled."""
    wanted = {(model._meta.db_table, trigger.get_pgid(model)) for model, trigger in pgtrigger.registered()}
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT tgrelid::regclass::text, tgname FROM pg_trigger WHERE NOT tgisinternal AND tgenabled IN ('O', 'A')"
        )
        enabled = set(cursor.fetchall())
    # A table whose rows are protected must also be protected from TRUNCATE (`sql/guards.sql`).
    wanted |= {(table, "never_emptied") for table, name in wanted if name.startswith(GUARDS)}
    if missing := sorted(wanted - enabled):
        found = f"{len(missing)} guards of the history are missing or switched off, the first on {missing[0][0]}"
        remedy = (
            "run “portal migrate”; if that does not help, ALTER TABLE … ENABLE TRIGGER ALL, and find out who did it"
        )
        return fault_finding(found, remedy)
    return ok_finding(f"all {len(wanted)} triggers that record and guard the history are on")


def record() -> Finding:
    """Check that nobody has altered the change history, the minutes of votes or the voting rules.

    They are compared with their stored daily checksums (seals). A mismatch is a fault. Having no seal from the last two
    days is a warning.
    """
    last = Seal.objects.last()
    if broken := seals.broken_seal_times():
        days = ", ".join(dict.fromkeys(str(timezone.localdate(sealed_at)) for sealed_at in broken))
        found = f"the history or minutes sealed on {days} were changed afterwards"
        return fault_finding(found, "see “the record was changed” in docs/operations.md")
    remedy = "wait two minutes after a start; else see that portal-worker and portal-beat run, and their logs"
    if last is None:
        return warning_finding("the history has not been sealed yet", remedy)
    if timezone.now() - last.sealed_at > timedelta(days=2):
        return warning_finding(f"the history has not been sealed since {timezone.localdate(last.sealed_at)}", remedy)
    found = f"{Seal.objects.count()} seals hold; that of {timezone.localdate(last.sealed_at)} is {last.value}"
    return ok_finding(found)


def erasing() -> Finding:
    """Check that every rule for erasing old personal data has run within the last two days."""
    last_run_times = {name: run.at for name, run in retention.last_runs().items()}
    two_days_ago = timezone.now() - timedelta(days=2)
    # A rule that has never run is not late on a new portal. The first seal shows when the portal started.
    first_seal = Seal.objects.first()
    started_at = first_seal.sealed_at if first_seal else timezone.now()
    late = [name for name in retention.RULES if last_run_times.get(name, started_at) < two_days_ago]
    if late:
        found = f"what is old has not been erased for two days: {', '.join(late)}"
        remedy = "look for “retention” in the log of portal-worker"
        return warning_finding(found, remedy)
    return ok_finding("what was kept for its time has been erased")


def check_seal_exists(arguments: list[str]) -> Finding:
    """Check that a checksum of the history (a seal), copied from a monthly email, is still in the database.

    If it is not, the history may have been rewritten. The checksum may be split over several command-line arguments.
    Spaces and letter case are ignored.
    """
    value = "".join("".join(arguments).split()).lower()
    if seal := Seal.objects.filter(value=value).first():
        found = (
            f"the value is that of {timezone.localdate(seal.sealed_at)}; “record” says whether all until then still"
            " holds"
        )
        return ok_finding(found)
    found = (
        "no seal has this value: the history was rewritten, a backup from before the email was restored, or a part of"
        " the value is missing"
    )
    return fault_finding(found, "see “the record was changed” in docs/operations.md")
