"""Keeps the emails about fees that have not left the outbox in step with the ledger."""

from collections import defaultdict
from collections.abc import Collection
from itertools import takewhile

from django.db.models import Max
from django.utils.translation import gettext as _

from cluster_portal.base.required import require_not_none
from cluster_portal.identity.current import caching_identity
from members.fees.account import load_member_account
from members.fees.collectable import collectable_fees, sent_fees_and_debts
from members.fees.issuing import last_day_to_pay, queue_notices, reissue_notice_if_outdated
from members.fees.mail.emails import email_nothing_left_to_pay, email_remaining_debt
from members.fees.mail.outdated import (
    fee_pks_with_unsent_notices,
    fees_of_recalled_debt_email,
    recall_failed_copies,
    recall_wrong_nothing_left_emails,
    was_notice_emailed_since,
)
from members.fees.mail.recipients import payer_of, payers_by_member
from members.models import Fee, FeeSettings, Member, MembershipStep, User


def update_unsent_emails(member_pks: Collection[int], by: User | None = None) -> None:
    """Make these members' emails in the outbox ask for what is left to pay now. If none waits, this takes five queries.

    Without `by`, a new notice is issued in the name of whoever issued the old one. The caller must hold the ledger's
    lock.
    """
    _correct_waiting_notices(member_pks, by)
    _correct_nothing_left_emails(member_pks)
    _resume_cancelled_notices(member_pks, by)
    _resume_debt_emails(member_pks)


def _correct_waiting_notices(member_pks: Collection[int], by: User | None) -> None:
    """Cancel each waiting notice whose fee is paid or on hold, and replace it if another amount is left.

    An email that failed for only some recipients is not replaced.
    """
    waiting_pks = fee_pks_with_unsent_notices(member_pks)
    if not waiting_pks:
        return
    asked_pks = set(collectable_fees().filter(pk__in=waiting_pks).values_list("pk", flat=True))
    wrong_fees = defaultdict(list)
    for fee in Fee.objects.filter(pk__in=waiting_pks).prefetch_related("notices"):
        if fee.pk not in asked_pks or fee.left != require_not_none(fee.notice).to_pay:
            wrong_fees[fee.member_id].append(fee)
    if not wrong_fees:
        return
    with caching_identity():
        for member_pk, payer in payers_by_member(wrong_fees.keys()).items():
            fees = wrong_fees[member_pk]
            asked_pks -= recall_failed_copies(member_pk, {fee.pk for fee in fees})
            issuer = by or require_not_none(fees[0].notice).issued_by
            queue_notices(
                payer, [reissue_notice_if_outdated(fee.pk, issuer) for fee in fees if fee.pk in asked_pks], issuer
            )
            for fee in fees:
                if not fee.left and _is_reduction_unannounced(fee):
                    email_nothing_left_to_pay(payer, fee, load_member_account(payer.member).balance)


def _is_reduction_unannounced(fee: Fee) -> bool:
    """Return whether the member has a notice for more, because the one with the fee's lower amount has not left."""
    higher = [notice.issued_at for notice in fee.notices.all() if notice.amount > fee.amount]
    # If the amount has changed again, `notify_of_new_amounts` tells the member.
    if not higher or require_not_none(fee.notice).amount != fee.amount:
        return False
    return was_notice_emailed_since(fee, min(higher)) and not _member_has_notice(fee)


def _correct_nothing_left_emails(member_pks: Collection[int]) -> None:
    """Replace each wrong email which says that nothing is left to pay. A fee that is unpaid again needs a notice."""
    for fee in recall_wrong_nothing_left_emails(member_pks):
        if fee.left:
            Fee.objects.filter(pk=fee.pk).update(is_notice_cancelled=True)
        else:
            email_nothing_left_to_pay(payer_of(fee.member_id), fee, load_member_account(fee.member).balance)


def _resume_cancelled_notices(member_pks: Collection[int], by: User | None) -> None:
    """Send the cancelled notices of fees that are to be paid after all. The time to pay starts again today."""
    reopened = collectable_fees().filter(member__in=member_pks, is_notice_cancelled=True)
    fees = list(reopened.prefetch_related("notices"))
    if not fees:
        return
    reopened.update(is_notice_cancelled=False)
    unasked = defaultdict(list)
    for fee in fees:
        if not _member_has_notice(fee):
            unasked[fee.member_id].append(fee)
    for member_pk, payer in payers_by_member(unasked.keys()).items():
        fee_pks = [fee.pk for fee in unasked[member_pk]]
        if not payer.recipients:
            # The desk's to-do list keeps showing these fees.
            Fee.objects.filter(pk__in=fee_pks).update(is_notice_cancelled=True)
            continue
        Fee.objects.filter(pk__in=fee_pks).update(due_on=last_day_to_pay())
        issuer = by or require_not_none(unasked[member_pk][0].notice).issued_by
        queue_notices(payer, [reissue_notice_if_outdated(fee_pk, issuer) for fee_pk in fee_pks], issuer)


def _member_has_notice(fee: Fee) -> bool:
    """Return whether an email with the fee's amount and the last day of its latest notice has left the outbox."""
    latest = require_not_none(fee.notice)
    if latest.amount != fee.amount:
        return False
    newest_first = sorted(fee.notices.all(), key=lambda notice: notice.pk, reverse=True)
    alike = takewhile(lambda notice: (notice.amount, notice.due_on) == (latest.amount, latest.due_on), newest_first)
    return was_notice_emailed_since(fee, min(notice.issued_at for notice in alike))


def _recalled_debt_emails(member_pks: Collection[int]) -> dict[int, set[int]]:
    """Return the former members whose email about their debt needs a replacement, each with its fees' primary keys."""
    endings = MembershipStep.objects.filter(
        member__in=member_pks, member__status=Member.Status.FORMER, kind=MembershipStep.Kind.END
    )
    recalled = {}
    for member_pk, ended_at in endings.order_by().values_list("member").annotate(Max("made_at")):
        if fee_pks := fees_of_recalled_debt_email(member_pk, since=ended_at):
            recalled[member_pk] = fee_pks
    return recalled


def _resume_debt_emails(member_pks: Collection[int]) -> None:
    """Tell former members what they owe now, if the email about their debt was recalled before it reached anybody."""
    for member_pk, fee_pks in _recalled_debt_emails(member_pks).items():
        still_owed = collectable_fees().filter(pk__in=fee_pks)
        if still_owed.exists():
            fees = (still_owed | sent_fees_and_debts().filter(member=member_pk)).prefetch_related("notices")
            email_remaining_debt(payer_of(member_pk), list(fees), require_not_none(FeeSettings.current()))


def describe_cancelled_emails(member_pk: int) -> list[str]:
    """Return sentences for a preview on the member's emails that go after all if the step reopens their fees."""
    cancelled = Fee.objects.filter(member=member_pk, is_notice_cancelled=True, amount__gt=0)
    message = _("%(fee)s: its notice never left. If the fee is unpaid again, a notice goes with a new last day.")
    sentences = [message % {"fee": fee.title} for fee in cancelled if not _member_has_notice(fee)]
    if _recalled_debt_emails([member_pk]):
        sentences.append(_("The email about the former member’s debt never left. If it owes again, that email goes."))
    return sentences
