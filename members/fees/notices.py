"""Issues payment notices and sends them. A member gets the notices that are issued together in one email."""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass
from decimal import Decimal

from django.db import transaction
from django.db.models import Value, prefetch_related_objects
from django.db.models.functions import Greatest
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from cluster_portal.base.money import euros
from cluster_portal.desk.steps import Preview
from cluster_portal.mail.outbox import AttachedFile, Letter, MailPreview, batching_emails
from members.fees import ledger
from members.fees.account import load_member_account
from members.fees.collectable import collectable_fees, fees_on_hold, fees_with_old_account
from members.fees.issuing import draft_notices, last_day_to_pay, reissue_notice_if_outdated
from members.fees.mail.emails import email_nothing_left_to_pay, email_notices
from members.fees.mail.lookups import last_emailed_notices, notice_known_to_member
from members.fees.mail.recipients import Payer, payer_of, payers_by_member
from members.fees.notice_pdf import prepare_notices_pdf
from members.models import Fee, Member, PaymentNotice, User
from members.models.fees import FeeQuerySet

# A message names at most this many members.
MEMBERS_NAMED_MAX = 10


@dataclass(frozen=True)
class SentNotices:
    """The notices that a step has issued or sent again, and the members to whom theirs could not be emailed."""

    notices: list[PaymentNotice]
    unreached: list[Member]

    @property
    def message(self) -> str:
        """Return the sentences that tell the coordinator what was done, or "" if there was no notice."""
        sentences = []
        emailed = [notice for notice in self.notices if notice.fee.member not in self.unreached]
        if len(emailed) == 1:
            sentences.append(_("Notice %(number)s is on its way.") % {"number": emailed[0].number})
        elif emailed:
            message = ngettext("%(count)s notice is on its way.", "%(count)s notices are on their way.", len(emailed))
            sentences.append(message % {"count": len(emailed)})
        if self.unreached:
            sentences.append(describe_members_without_email(self.unreached))
        return " ".join(sentences)


def describe_members_without_email(members: Sequence[Member]) -> str:
    message = _("Nobody gets notices by email at: %(members)s. Download the notice from the fee’s page.")
    return message % {"members": format_short_member_list(members)}


def describe_why_fee_on_hold(fee: Fee) -> str:
    """Return why the member is not asked to pay this fee, or "" if the fee is not on hold."""
    if not fees_on_hold().filter(pk=fee.pk).exists():
        return ""
    return _(
        "The member’s departure is confirmed, and this fee is dropped or lowered on that day. No notice is sent until"
        " then. To keep the fee, confirm the departure again with another choice."
    )


def format_short_member_list(members: Sequence[Member]) -> str:
    names = ", ".join(str(member) for member in members[:MEMBERS_NAMED_MAX])
    if len(members) <= MEMBERS_NAMED_MAX:
        return names
    return _("%(names)s and %(count)s more") % {"names": names, "count": len(members) - MEMBERS_NAMED_MAX}


def fees_awaiting_first_notice(year: int | None = None) -> FeeQuerySet:
    if year is None:
        return collectable_fees().unsent()
    return collectable_fees().unsent().filter(year=year)


def overdue_fees_to_remind_of(year: int | None = None) -> FeeQuerySet:
    """Return the overdue fees of all years. With `year`, leave out the members that are only late with later ones.

    A member whose notice names an old account is not reminded until it has a new notice.
    """
    overdue = collectable_fees().overdue().exclude(member__in=fees_with_old_account().values("member"))
    if year is None:
        return overdue
    late_members = overdue.filter(year__lte=year).values("member")
    return overdue.filter(member__in=late_members)


def group_fees_by_member(fees: Iterable[Fee]) -> dict[int, list[Fee]]:
    grouped = defaultdict(list)
    for fee in fees:
        grouped[fee.member_id].append(fee)
    return dict(grouped)


@transaction.atomic
def send_notices(fees: Sequence[Fee], by: User) -> SentNotices:
    """Issue and email a new notice for each of the fees that is unpaid and not on hold, and set its `due_on`.

    A member that nobody can be reached for gets its notices too, but no email.
    """
    ledger.lock_ledger()
    unpaid = _sendable_fees_in_notice_order(fees)
    unpaid_fees = list(unpaid)
    if not unpaid_fees:
        return SentNotices([], [])
    due_on = last_day_to_pay()
    unpaid.update(due_on=Greatest(Value(due_on), "deferred_until"), is_notice_cancelled=False)
    for fee in [*unpaid_fees, *(fee for fee in fees if fee in unpaid_fees)]:
        fee.due_on = max(due_on, fee.deferred_until or due_on)
    return _email_notices_to_members(_create_notices(unpaid_fees, by))


@transaction.atomic
def replace_notices_with_old_account(by: User) -> SentNotices:
    """Issue and email a new notice for each one that names an old account. The last days to pay stay."""
    ledger.lock_ledger()
    fees = _sendable_fees_in_notice_order(list(fees_with_old_account()))
    fees.update(due_on=Greatest("due_on", "deferred_until"))
    return _email_notices_to_members(_create_notices(list(fees), by))


@transaction.atomic
def resend_notice(fee: Fee, by: User) -> SentNotices:
    """Email the notice of an unpaid fee again. If it is out of date, a new one with `Fee.last_day` replaces it."""
    ledger.lock_ledger()
    return _email_notices_to_members([reissue_notice_if_outdated(fee.pk, by)])


@transaction.atomic
def notify_of_new_amounts(member: Member, fees: Sequence[Fee], by: User) -> SentNotices:
    """Tell the member of the new amounts of those fees that have had a notice.

    For each it gets a new notice, or a short email if nothing is left to pay.
    """
    ledger.lock_ledger()
    with_notice = [fee for fee in Fee.objects.filter(pk__in=[fee.pk for fee in fees]) if fee.notice]
    sent = send_notices([fee for fee in fees if fee in with_notice], by)
    for fee in with_notice:
        if not fee.left:
            email_nothing_left_to_pay(payer_of(member.pk), fee, load_member_account(member).balance)
    return sent


def preview_amount_change(fee: Fee, amount: Decimal) -> Preview:
    """Describe what `notify_of_new_amounts` will do once the fee has this amount, and name the email's recipients."""
    if fee.notice is None:
        return Preview([_("No notice has been sent for this fee, so the member gets no email.")])
    left = amount - ledger.amount_paid_if_fee_changed(fee, amount)
    recipients = payer_of(fee.member_id).recipients
    values = {"number": fee.notice.number, "amount": euros(left)}
    sentences = []
    if left:
        sentences.append(_("A new notice for %(amount)s replaces notice %(number)s.") % values)
    elif recipients:
        values["number"] = notice_known_to_member(fee).number
        sentences.append(_("The member is told that nothing is left to pay under notice %(number)s.") % values)
    if not recipients:
        sentences.append(_("No email address is known for this member, so you have to tell it yourself."))
    return Preview(sentences, recipients=recipients)


def preview_new_notice_emails(payer: Payer, fees: Sequence[Fee]) -> list[Letter]:
    """Render the email that one member would get with new notices for these fees, without saving anything.

    Pass the fees of all members that are sent together, because they decide which numbers this member gets.
    """
    due_on = last_day_to_pay()
    dated = list(_sendable_fees_in_notice_order(fees))
    for fee in dated:
        if fee.state == Fee.Standing.UNSENT:
            fee.due_on = due_on
    own_drafts = [draft for draft in draft_notices(dated) if draft.fee.member == payer.member]
    if not own_drafts:
        return []
    return render_notice_emails(payer, own_drafts)


def _sendable_fees_in_notice_order(fees: Sequence[Fee]) -> FeeQuerySet:
    """Return those of the fees that may get a notice, in the order in which the notices are numbered."""
    asked_for = collectable_fees().filter(pk__in=[fee.pk for fee in fees])
    return asked_for.select_related("member").order_by("member__number", "year", "pk")


def render_notice_emails(payer: Payer, notices: Sequence[PaymentNotice]) -> list[Letter]:
    """Render the email with these notices, without queuing it."""
    preview = MailPreview()
    email_notices(payer, notices, last_emailed_notices([notice.fee for notice in notices]), pdfs={}, put=preview)
    return preview.letters


def _create_notices(fees: Sequence[Fee], by: User) -> list[PaymentNotice]:
    """Save a new notice for each fee. The caller must hold the ledger's lock, which keeps the numbers unique."""
    notices = draft_notices(fees)
    for notice in notices:
        notice.issued_by = by
    PaymentNotice.objects.bulk_create(notices)
    prefetch_related_objects(fees, "notices")
    return notices


def _email_notices_to_members(notices: list[PaymentNotice]) -> SentNotices:
    by_payer = defaultdict(list)
    for notice in notices:
        by_payer[notice.fee.member_id].append(notice)
    payers = payers_by_member(by_payer.keys())
    emailed = last_emailed_notices([notice.fee for notice in notices])
    # The PDFs take half of the time, and Typst lets other threads run while it typesets.
    with batching_emails(), ThreadPoolExecutor(2) as threads:
        pdfs: dict[int, dict[str, Future[AttachedFile]]] = defaultdict(dict)
        for pk, payer in payers.items():
            for language in {recipient.language for recipient in payer.recipients}:
                pdfs[pk][language] = threads.submit(prepare_notices_pdf(by_payer[pk], language))
        for pk, payer in payers.items():
            email_notices(payer, by_payer[pk], emailed, pdfs[pk])
    return SentNotices(notices, [payer.member for payer in payers.values() if not payer.recipients])
