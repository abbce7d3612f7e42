"""Moves the waiting emails about a member's fees from those who may no longer get them to those who remain."""

from cluster_portal.base.required import require_not_none
from cluster_portal.mail.models import REMINDER, OutgoingMail
from members.fees.account import load_member_account
from members.fees.collectable import collectable_fees
from members.fees.issuing import queue_notices, reissue_notice_if_outdated
from members.fees.mail.emails import email_nothing_left_to_pay, email_remaining_debt, email_reminder
from members.fees.mail.lookups import fee_emails_of_members, mentioned_fee_pks
from members.fees.mail.outdated import NOTHING_LEFT, NOTICE, REMAINING_DEBT, recall_reminders
from members.fees.mail.recipients import Payer, payer_of
from members.models import Fee, FeeSettings, Member
from members.people.waiting_emails import Leaver


def may_keep_email_about_fee(leaver: Leaver, mail: OutgoingMail) -> bool:
    """Keep the emails about another member's fees, and those about what a former or suspended member still owes."""
    if leaver.is_whole_membership or not Fee.objects.filter(pk=mail.topic_pk, member=leaver.member).exists():
        return True
    return leaver.address in _entitled_addresses(payer_of(leaver.member.pk))


def redirect_unsent_emails(member: Member) -> None:
    """Recall the unsent emails about the member's fees from all who may no longer get them, and send them anew.

    An email is not repeated if one of the remaining people has a copy. The caller must hold the ledger's lock.
    """
    unsent = list(fee_emails_of_members([member.pk]).unsent().order_by("pk"))
    if not unsent:
        return
    payer = payer_of(member.pk)
    entitled = _entitled_addresses(payer)
    if not entitled:
        # This also makes the fees count as not reminded of.
        recall_reminders([member.pk])
    lost = [mail for mail in unsent if mail.to.lower() not in entitled]
    OutgoingMail.objects.filter(pk__in=[mail.pk for mail in lost]).recall()
    for mail in {mail.occasion: mail for mail in lost}.values():
        if not mail.has_copy_for_any(entitled):
            _requeue_email_for_payer(mail, payer)


def _entitled_addresses(payer: Payer) -> set[str]:
    """Return the lower-case addresses of the member's recipients and of its main representatives, who see its fees."""
    recipients = {person.email.lower() for person in payer.recipients}
    return recipients | {owner.email.lower() for owner in payer.member.owners()}


def _requeue_email_for_payer(mail: OutgoingMail, payer: Payer) -> None:
    """Write the email again for the payer. A notice that nobody can get goes onto the desk's to-do list."""
    if mail.kind == NOTHING_LEFT:
        email_nothing_left_to_pay(payer, Fee.objects.get(pk=mail.topic_pk), load_member_account(payer.member).balance)
        return
    fee_pks = mentioned_fee_pks([payer.member.pk], OutgoingMail.objects.filter(pk=mail.pk))
    unpaid = collectable_fees().filter(pk__in=fee_pks)
    fees = list(unpaid)
    if not fees:
        return
    if mail.kind == NOTICE and not payer.recipients:
        unpaid.update(is_notice_cancelled=True)
    elif mail.kind == NOTICE:
        issuer = require_not_none(fees[0].notice).issued_by
        queue_notices(payer, [reissue_notice_if_outdated(fee.pk, issuer) for fee in fees], issuer)
    elif mail.kind == REMINDER:
        email_reminder(payer, fees, require_not_none(FeeSettings.current()))
    elif mail.kind == REMAINING_DEBT:
        email_remaining_debt(payer, fees, require_not_none(FeeSettings.current()))
