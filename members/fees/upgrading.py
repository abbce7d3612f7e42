"""Applies the ledger's current rules to what an earlier release has stored."""

from django.db import connection, transaction
from django.db.migrations.executor import MigrationExecutor

from members.fees import ledger
from members.fees.issuing import update_waiting_notices
from members.models import Fee


def settle_after_migrating(**details: object) -> None:
    """Update `Fee.paid` and the notices in the outbox of a fully migrated portal. No member's balance changes.

    Version 1.2.0 covered fees in another order, and left the notices of paid fees in the outbox.
    """
    if Fee._meta.db_table not in connection.introspection.table_names() or not Fee.objects.exists():
        return
    executor = MigrationExecutor(connection)
    if executor.migration_plan(executor.loader.graph.leaf_nodes()):
        return
    with transaction.atomic():
        ledger.lock_ledger()
        member_pks = set(Fee.objects.values_list("member", flat=True))
        ledger.settle(member_pks)
        update_waiting_notices(member_pks)
