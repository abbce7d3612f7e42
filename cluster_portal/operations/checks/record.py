"""Whether what was recorded is still what it was, and whether what is old is erased."""

from datetime import timedelta

import pgtrigger
from django.db import connection
from django.utils import timezone

from cluster_portal.operations import retention, seals
from cluster_portal.operations.checks.finding import Finding, fault, fine, warning
from cluster_portal.operations.models import Seal

# The triggers that refuse changes of rows
GUARDS = ("pgtrigger_append_only", "pgtrigger_only_by_workflow", "pgtrigger_never_")


def roles() -> Finding:
    """Whether the portal's role could change the tables themselves, and so what was recorded."""
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT current_user, EXISTS (SELECT FROM pg_class WHERE relkind = 'r' AND relnamespace ="
            " 'public'::regnamespace AND pg_has_role(relowner, 'USAGE'))"
        )
        role, owns = cursor.fetchone()
    if owns:
        found = f"the portal’s database role “{role}” owns the tables: whoever breaks in could rewrite the history"
        return warning(found, "set DATABASE_OWNER_URL to the tables’ owner and run “portal migrate”")
    return fine(f"the portal’s database role “{role}” can neither alter nor empty a table")


def guards() -> Finding:
    """Whether the triggers that record history and guard it are all there and switched on."""
    wanted = {(model._meta.db_table, trigger.get_pgid(model)) for model, trigger in pgtrigger.registered()}
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT tgrelid::regclass::text, tgname FROM pg_trigger WHERE NOT tgisinternal AND tgenabled IN ('O', 'A')"
        )
        there = set(cursor.fetchall())
    # A table that guards its rows is not emptied as a whole either (`sql/guards.sql`).
    wanted |= {(table, "never_emptied") for table, name in wanted if name.startswith(GUARDS)}
    if missing := sorted(wanted - there):
        found = f"{len(missing)} guards of the history are missing or switched off, the first on {missing[0][0]}"
        remedy = (
            "run “portal migrate”; if that does not help, ALTER TABLE … ENABLE TRIGGER ALL, and find out who did it"
        )
        return fault(found, remedy)
    return fine(f"all {len(wanted)} triggers that record and guard the history are on")


def record() -> Finding:
    """Whether histories, minutes and rules are what they were when they were sealed."""
    last = Seal.objects.last()
    if broken := seals.broken():
        days = ", ".join(dict.fromkeys(str(timezone.localdate(sealed_at)) for sealed_at in broken))
        found = f"the history or minutes sealed on {days} were changed afterwards"
        return fault(found, "see “the record was changed” in docs/operations.md")
    if last is None or timezone.now() - last.sealed_at > timedelta(days=2):
        since = f"since {timezone.localdate(last.sealed_at)}" if last else "yet"
        found = f"the history has not been sealed {since}"
        return warning(
            found, "wait two minutes after a start; else see that portal-worker and portal-beat run, and their logs"
        )
    found = f"{Seal.objects.count()} seals hold; that of {timezone.localdate(last.sealed_at)} is {last.value}"
    return fine(found)


def erasing() -> Finding:
    """Whether each night's erasing of old data has been done; a portal of yesterday has had no night."""
    runs, day, first_seal = retention.last_runs(), timezone.now() - timedelta(days=2), Seal.objects.first()
    times = {name: run.at for name, run in runs.items()}
    begun = first_seal.sealed_at if first_seal else timezone.now()
    if late := [name for name in retention.RULES if times.get(name, begun) < day]:
        found = f"what is old has not been erased for two days: {', '.join(late)}"
        remedy = "look for “retention” in the log of portal-worker"
        return warning(found, remedy)
    return fine("what was kept for its time has been erased")


def compared(words: list[str]) -> Finding:
    """Whether the value that was once emailed, typed in groups or not, is still a seal of the chain."""
    if seal := Seal.objects.filter(value="".join("".join(words).split()).lower()).first():
        found = (
            f"the value is that of {timezone.localdate(seal.sealed_at)}; “record” says whether all until then still"
            " holds"
        )
        return fine(found)
    found = "no seal has this value: the history was rewritten, or a part of the value is missing"
    return fault(found, "see “the record was changed” in docs/operations.md")
