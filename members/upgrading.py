"""Applies the current rules to the fees and the emails that an earlier release has stored."""

import re

from django.db import transaction
from django.db.models import Prefetch
from django.utils import timezone

from cluster_portal.mail.labels import Label
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.roles import assign_roles, wanted_roles
from members.fees import ledger
from members.fees.mail.facts import facts_of_email
from members.fees.mail.lookups import NOTHING_LEFT, NOTICE
from members.models import Fee, FeeSettings, Member, PaymentNotice, User


def convert_old_rows() -> None:
    """Give the emails their roles and facts, and update `Fee.paid`, if a release before 1.4.0 has left any without.

    Version 1.2.0 covered fees in another order. No balance changes.
    """
    without_roles = OutgoingMail.objects.filter(roles__isnull=True)
    if not without_roles.exists():
        return
    with transaction.atomic():
        ledger.lock_ledger()
        for mail in without_roles.filter(topic__startswith=Label.prefix("fee")):
            _label_fee_email(mail)
        for mail in without_roles.unsent():
            _label_unsent_email(mail)
        without_roles.update(roles=[])
        ledger.settle(set(Fee.objects.values_list("member", flat=True)))


def _label_fee_email(mail: OutgoingMail) -> None:
    """Store the email's facts. Earlier releases named its fees in `occasion`, which an erasure empties."""
    issued_by_then = Prefetch("notices", PaymentNotice.objects.filter(issued_at__lte=mail.created_at))
    named = Fee._base_manager.filter(pk__in=re.findall(r"fee:(\d+) ", mail.occasion))
    fees = list(named.select_related("member").prefetch_related(issued_by_then))
    account: FeeSettings | PaymentNotice | None = FeeSettings.current()
    # Version 1.2.0 left these two kinds in the outbox when the books changed, so the books cannot say what they state.
    for fee in fees:
        if mail.kind == NOTHING_LEFT:
            fee.paid = fee.amount
        elif mail.kind == NOTICE and (notice := fee.notice):
            fee.amount = notice.amount
            fee.paid = notice.amount - notice.to_pay
            fee.due_on = notice.due_on
            account = notice
    mail.roles = []
    if fees:
        mail.facts = facts_of_email(mail.kind, fees[0].member, fees, account)
    mail.save(update_fields=["roles", "facts"])


def _label_unsent_email(mail: OutgoingMail) -> None:
    """Store those of the email's presumable roles that its recipient holds."""
    wanted = wanted_roles(mail)
    # The series of an email about a written vote names its member, and a confidential one has a link to vote.
    if named := re.fullmatch(r"question:\d+:member:(\d+)", mail.series):
        role = "person"
        if mail.confidential:
            role = "voter" if Member.objects.filter(pk=named[1], is_founder=True).exists() else "owner"
        wanted = [f"{role}:{named[1]}"]
    assign_roles([(mail, wanted)])
    # Earlier releases recalled an email when a role was taken away, but not when access to the desk expired.
    expired = User.objects.filter(email=mail.to, is_staff=True, desk_until__lt=timezone.localdate())
    if wanted_roles(mail) and not mail.roles and expired.exists():
        mail.roles = ["desk"]
    mail.save(update_fields=["roles"])
