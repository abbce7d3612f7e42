"""The unpaid notices that went only to an address which has since been corrected."""

from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.saving import save_fields
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.mail.models import OutgoingMail
from members.fees.collectable import sent_fees_and_debts
from members.fees.mail.lookups import GONE, NOTICE, fee_emails_of_members
from members.fees.mail.recipients import payer_of
from members.people.corrected_addresses import AddressCorrection
from members.staff_tasks import add_task

SEND_AGAIN = _("Send “%(member)s” notice %(number)s again if needed. It went to an address that has since changed.")


def return_missed_notices_to_desk(correction: AddressCorrection) -> list[str]:
    """Count each such notice as not sent, or add a task if it may have arrived.

    No sentence is returned, because its reader may not be allowed to see fees. An email that has not left the outbox is
    dealt with by the check at delivery.
    """
    member = correction.member
    emails = fee_emails_of_members([member.pk]).filter(kind=NOTICE)
    to_old = emails.filter(to__iexact=correction.old, status__in=GONE)
    if not to_old.exists() or correction.old in payer_of(member.pk).entitled_addresses:
        return []
    to_others = emails.exclude(to__iexact=correction.old).filter(status__in=[*GONE, OutgoingMail.Status.QUEUED])
    for fee in sent_fees_and_debts().filter(member=member):
        notice = fee.notice
        if notice is None:
            continue
        stated = {"fees": [{"notice": notice.pk}]}
        first = to_old.filter(facts__contains=stated).order_by("pk").first()
        if first is None or to_others.filter(facts__contains=stated).exists():
            continue
        # If the fee was overdue already, this was only a copy, and the first notice may have gone on paper.
        was_copy = notice.due_on < timezone.localdate(first.created_at)
        has_paid_since = fee.left < notice.to_pay
        if correction.was_mistyped and not (was_copy or has_paid_since):
            save_fields(fee, is_notice_cancelled=True)
        else:
            add_task(member, SEND_AGAIN, {"member": member, "number": notice.number}, DeskArea.FEES, DeskArea.MEMBERS)
    return []
