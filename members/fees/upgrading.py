"""Applies the ledger's current rules to what an earlier release has stored."""

from django.db import connection, transaction
from django.db.migrations.executor import MigrationExecutor

from cluster_portal.base.required import require_not_none
from cluster_portal.mail.models import OutgoingMail
from members.fees import ledger
from members.fees.collectable import collectable_fees
from members.fees.mail.lookups import fee_emails_of_members, fee_topic
from members.fees.mail.outdated import NOTHING_LEFT, unsent_notice_emails
from members.fees.mail.updating import update_unsent_emails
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
        _correct_queued_notices(member_pks)


def _correct_queued_notices(member_pks: set[int]) -> None:
    """Cancel or replace the notices that ask for too much, without reviving the failed emails of overdue fees."""
    latest = fee_emails_of_members(member_pks).order_by("pk").last()
    if latest is None:
        return
    for member_pk in member_pks:
        for copies, fee_pks in unsent_notice_emails(member_pk):
            to_pay = {
                fee.pk
                for fee in collectable_fees().filter(pk__in=fee_pks)
                if fee.left == require_not_none(fee.notice).to_pay
            }
            if to_pay != fee_pks and copies.exclude(status=OutgoingMail.Status.QUEUED).recall():
                overdue = collectable_fees().overdue()
                Fee.objects.filter(pk__in=fee_pks).exclude(pk__in=overdue).update(is_notice_cancelled=True)
    overdue_topics = [fee_topic(fee.pk) for fee in Fee.objects.overdue()]
    OutgoingMail.objects.filter(kind=NOTHING_LEFT, topic__in=overdue_topics).recall()
    update_unsent_emails(member_pks)
    # After a restore, the operator may discard the backup's emails. Their replacements must count among them.
    fee_emails_of_members(member_pks).filter(pk__gt=latest.pk).update(created_at=latest.created_at)
