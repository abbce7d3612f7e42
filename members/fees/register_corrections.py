"""What happens to fees when the register is corrected: a record was entered by mistake, or two records are merged."""

from dataclasses import dataclass

from django.db.models import Sum
from django.utils.translation import gettext as _

from cluster_portal.base.money import ZERO, euros
from cluster_portal.base.saving import save_fields
from members.fees import ledger
from members.models import Billing, Fee, Member, MembershipStep, Payment


def describe_blocking_payments(member: Member) -> list[str]:
    """Return why payments prevent removing the member as a mistake, if they do.

    A payment that was itself undone as a mistake is no obstacle. Money that came and was returned is one, because the
    accountant's records must go on showing it.
    """
    payments = Payment.objects.without_cancelled_refunds().filter(fee__member=member)
    if payments.exclude(cause=Payment.Cause.RETURNED).aggregate(received=Sum("amount"))["received"]:
        return [_("It has made payments, so it is no mistake. If it has left, end its membership instead.")]
    return []


def describe_waiving(member: Member) -> list[str]:
    """Say which fees are waived if the member is removed as a mistake."""
    message = _("This is waived without an email: %(fee)s, %(amount)s.")
    fees = Fee.objects.filter(member=member, amount__gt=0)
    return [message % {"fee": fee.title, "amount": euros(fee.amount)} for fee in fees]


def waive_all_member_fees(member: Member) -> None:
    """Waive the fees of a record that is about to be removed as a mistake.

    Its billing details are deleted, like its contact person. The caller must hold the ledger's lock.
    """
    Billing.objects.filter(member=member).delete()
    for fee in Fee.objects.filter(member=member, amount__gt=0):
        ledger.change_amount(fee, ZERO)


@dataclass(frozen=True)
class DuplicateFeePair:
    """Two fees for the same thing, one of each of the two records that are merged."""

    stays: Fee
    gives_way: Fee
    # Whether `gives_way` belongs to a membership that had ended before the other began. It is then owed as well.
    is_owed_too: bool = False


def _find_duplicate_fees(kept: Member, other: Member) -> list[DuplicateFeePair]:
    """Return the pairs of yearly fees for one year, and of entry fees.

    The fee that stays is the one with a payment, or else the one that was sent, or else that of the remaining record.
    """
    fees_of_kept = {_duplicate_fee_key(fee): fee for fee in _yearly_and_entry_fees(kept)}
    doubles = []
    for theirs in _yearly_and_entry_fees(other):
        ours = fees_of_kept.pop(_duplicate_fee_key(theirs), None)
        if ours is None:
            continue
        if left_before_other_joined(other, kept):
            doubles.append(DuplicateFeePair(ours, theirs, is_owed_too=True))
        elif left_before_other_joined(kept, other):
            doubles.append(DuplicateFeePair(theirs, ours, is_owed_too=True))
        elif _paid_and_sent_flags(theirs) > _paid_and_sent_flags(ours):
            doubles.append(DuplicateFeePair(theirs, ours))
        else:
            doubles.append(DuplicateFeePair(ours, theirs))
    return doubles


def _yearly_and_entry_fees(member: Member) -> list[Fee]:
    """Return the member's yearly and entry fees that are not waived."""
    return list(Fee.objects.filter(member=member, amount__gt=0).exclude(kind=Fee.Reason.DEBT))


def _duplicate_fee_key(fee: Fee) -> int | None:
    """Return what two fees have in common if they are for the same thing: the year, or None for an entry fee."""
    if fee.kind == Fee.Reason.ENTRY:
        return None
    return fee.year


def _paid_and_sent_flags(fee: Fee) -> tuple[bool, bool]:
    """Return whether something has been paid for the fee, and whether it has been sent."""
    return ledger.paid_without_overpayment(fee) > 0, fee.due_on is not None


def left_before_other_joined(earlier: Member, later: Member) -> bool:
    """Return whether the membership of one record had ended when that of the other began."""
    ending = earlier.steps.filter(kind=MembershipStep.Kind.END).first()
    if earlier.status != Member.Status.FORMER or ending is None or later.joined_on is None:
        return False
    return ending.day <= later.joined_on


def describe_merge(kept: Member, other: Member) -> list[str]:
    """Say what a merge does to the fees of the two records."""
    sentences = []
    if Fee.objects.filter(member=other).exists():
        sentences.append(_("Its fees move to the remaining member, with their notices and payments."))
    for double in _find_duplicate_fees(kept, other):
        if double.is_owed_too:
            message = _("%(fee)s: %(stays)s stays, and %(other)s from the earlier membership becomes an earlier debt.")
        else:
            message = _(
                "%(fee)s: %(stays)s stays, and the second one, of %(other)s, is waived without an email. What is paid"
                " for either counts."
            )
        amounts = {"stays": euros(double.stays.amount), "other": euros(double.gives_way.amount)}
        sentences.append(message % {"fee": double.stays.title, **amounts})
    return sentences


def merge_fees(kept: Member, other: Member) -> None:
    """Move the fees and the billing details of `other` to `kept`. Notices and payments follow their fees.

    A fee that gives way keeps its notices and payments, so that its number still identifies the member and its money
    covers the remaining fees. The caller must hold the ledger's lock.
    """
    for double in _find_duplicate_fees(kept, other):
        if double.is_owed_too:
            save_fields(double.gives_way, kind=Fee.Reason.DEBT)
        else:
            # The member is not told that nothing is left to pay, because it still owes the fee that stays.
            ledger.change_amount(double.gives_way, ZERO)
    Fee.objects.filter(member=other).update(member=kept)
    ledger.settle([kept.pk])
    _merge_billing(kept, other)


def _merge_billing(kept: Member, other: Member) -> None:
    """Fill the gaps in the remaining member's billing details from those of the other record, and delete the latter."""
    theirs = Billing.objects.filter(member=other).first()
    if theirs is None:
        return
    ours, _created = Billing.objects.get_or_create(member=kept)
    ours.email = ours.email or theirs.email
    ours.fee_class = ours.fee_class or theirs.fee_class
    ours.save()
    theirs.delete()
