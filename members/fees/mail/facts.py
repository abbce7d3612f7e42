"""The facts that an email about fees states. They are stored with it, and compared with the books at delivery."""

from collections.abc import Collection, Sequence

from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.required import require_not_none
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.mail.models import REMINDER, OutgoingMail, OutgoingMailQuerySet
from members.fees.account import load_member_account
from members.fees.collectable import fees_on_hold, fees_with_old_account
from members.fees.mail.lookups import NOTHING_LEFT, NOTICE, REMAINING_DEBT, fee_emails_of_members
from members.fees.mail.recipients import payers_by_member
from members.models import Fee, FeeSettings, Member, PaymentNotice
from members.staff_tasks import add_task

TELL_BALANCE = _("Tell “%(member)s” what is left to pay. An email about its fees was not sent.")


def facts_of_email(
    kind: str, member: Member, fees: Sequence[Fee], account: FeeSettings | PaymentNotice | None
) -> dict[str, object]:
    """Return what an email of this kind states about these fees of the member. `account` says where to pay."""
    facts: dict[str, object] = {"fees": [_facts_of_fee(fee) for fee in fees]}
    if kind == NOTHING_LEFT:
        # Equal amounts need equal texts, and "z" removes the sign of a negative zero.
        facts["balance"] = f"{load_member_account(member).balance:z.2f}"
    elif account:
        facts["account"] = [account.payee, account.iban]
    if kind == NOTICE:
        facts["payer"] = [member.legal_name or member.name, member.company_code]
    elif kind == REMAINING_DEBT:
        facts["status"] = member.status
    return facts


def _facts_of_fee(fee: Fee) -> dict[str, object]:
    notice = fee.notice
    return {
        "pk": fee.pk,
        "amount": f"{fee.amount:.2f}",
        "left": f"{fee.left:z.2f}",
        "due_on": str(fee.due_on),
        "notice": notice.pk if notice else None,
    }


def find_outdated_emails(mails: Collection[OutgoingMail]) -> list[OutgoingMail]:
    """Return the emails whose facts differ from the books, whose fee is on hold, or whose recipient is wrong.

    A reminder is also outdated if one of its fees has been deferred.
    """
    fee_pks = {mail: [stated["pk"] for stated in mail.facts["fees"]] for mail in mails if mail.facts}
    if not fee_pks:
        return []
    account = FeeSettings.current()
    not_on_hold = Fee.objects.exclude(pk__in=fees_on_hold()).select_related("member").prefetch_related("notices")
    books = not_on_hold.in_bulk({pk for pks in fee_pks.values() for pk in pks})
    payers = payers_by_member({fee.member_id for fee in books.values()})
    outdated = []
    for mail, pks in fee_pks.items():
        fees = [books[pk] for pk in pks if pk in books]
        if mail.kind == REMINDER:
            fees = [fee for fee in fees if not fee.is_deferred]
        is_entitled = fees and mail.to.lower() in payers[fees[0].member_id].entitled_addresses
        if not is_entitled or mail.facts != facts_of_email(mail.kind, fees[0].member, fees, account):
            outdated.append(mail)
    return outdated


def return_fees_to_desk(mail: OutgoingMail) -> None:
    """Put what a recalled email was to say back on the to-do list, unless another email has told the member the same.

    The caller must hold the ledger's lock.
    """
    stated_fees = mail.facts["fees"] if mail.facts else []
    for fee in Fee.objects.filter(pk__in=[stated["pk"] for stated in stated_fees]):
        others = fee_emails_of_members([fee.member_id]).exclude(status=OutgoingMail.Status.DISCARDED)
        same_terms = {"pk": fee.pk, "amount": f"{fee.amount:.2f}", "due_on": str(fee.due_on)}
        with_same_terms = others.filter(facts__contains={"fees": [same_terms]})
        if mail.kind == REMINDER:
            _undo_reminder(fee, others)
        elif mail.kind == NOTHING_LEFT and not fee.left:
            if not with_same_terms.exists():
                add_task(fee.member, TELL_BALANCE, {"member": fee.member}, DeskArea.FEES, DeskArea.MEMBERS)
        elif mail.kind == NOTICE and _is_new_account_untold(fee, others):
            # If the account has changed again, the step for that sends the next notice, and keeps the last day.
            Fee.objects.filter(pk=fee.pk).exclude(pk__in=fees_with_old_account()).update(is_notice_cancelled=True)
        elif mail.kind != REMAINING_DEBT and not with_same_terms.filter(kind=NOTICE).exists():
            # If the fee was overdue already, this was only a copy, and the first notice may have gone on paper.
            not_overdue_then = Fee.objects.filter(pk=fee.pk, due_on__gte=timezone.localdate(mail.created_at))
            not_overdue_then.update(is_notice_cancelled=True)


def _is_new_account_untold(fee: Fee, other_emails: OutgoingMailQuerySet) -> bool:
    """Return whether the fee's latest notice has other bank details than an earlier one, and no email has them."""
    notice = require_not_none(fee.notice)
    stated = {"fees": [{"pk": fee.pk}], "account": [notice.payee, notice.iban]}
    has_changed = fee.notices.exclude(payee=notice.payee, iban=notice.iban).exists()
    return has_changed and not other_emails.filter(facts__contains=stated).exists()


def _undo_reminder(fee: Fee, other_emails: OutgoingMailQuerySet) -> None:
    """Set the time of the fee's last reminder back to that of the last one among the other emails."""
    row = Fee.objects.filter(pk=fee.pk)
    last = other_emails.filter(kind=REMINDER, facts__contains={"fees": [{"pk": fee.pk}]}).order_by("pk").last()
    if last is None:
        row.update(reminded_at=None)
    else:
        row.filter(reminded_at__gt=last.created_at).update(reminded_at=last.created_at)
