"""Issues payment notices and sends them. A member gets the notices that are issued together in one email."""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from copy import copy
from dataclasses import dataclass
from datetime import date, timedelta
from decimal import Decimal
from itertools import count

from django.db import transaction
from django.db.models import prefetch_related_objects
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from cluster_portal.base.money import euros
from cluster_portal.base.numbering import number_after_the_last
from cluster_portal.base.required import required
from cluster_portal.desk.steps import Preview
from cluster_portal.identity.current import read_once
from cluster_portal.mail.outbox import Letter, MailPreview
from members.fees import ledger
from members.fees.account import account_of
from members.fees.emails import email_nothing_left, email_notices
from members.fees.recalling import NOTHING_LEFT, emails_about, fee_topic, recall_reminders, unsent_notices
from members.fees.recipients import Payer, payer_of, payers
from members.models import Fee, FeeSettings, Member, PaymentNotice, User
from members.models.fees import FeeQuerySet

# A message names at most this many members.
NAMED = 10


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
            sentences.append(no_address_message(self.unreached))
        return " ".join(sentences)


def no_address_message(members: Sequence[Member]) -> str:
    """Return the sentences that ask the coordinator to pass on the notices of these members."""
    message = _("No email address is known for: %(members)s. Download the notice from the fee’s page.")
    return message % {"members": some_names(members)}


def some_names(members: Sequence[Member]) -> str:
    """Return the members' names for a message. A long list ends with the number of the others."""
    names = ", ".join(str(member) for member in members[:NAMED])
    if len(members) <= NAMED:
        return names
    return _("%(names)s and %(count)s more") % {"names": names, "count": len(members) - NAMED}


def to_send(year: int | None = None) -> FeeQuerySet:
    """Return the fees that wait for their first notice, in this year or in any."""
    if year is None:
        return Fee.objects.unsent()
    return Fee.objects.unsent().filter(year=year)


def to_remind(year: int | None = None) -> FeeQuerySet:
    """Return the overdue fees of all years. With `year`, leave out the members that are only late with later ones."""
    if year is None:
        return Fee.objects.overdue()
    late_members = Fee.objects.overdue().filter(year__lte=year).values("member")
    return Fee.objects.overdue().filter(member__in=late_members)


def by_member(fees: Iterable[Fee]) -> dict[int, list[Fee]]:
    """Group the fees by the primary keys of their members, keeping their order."""
    grouped = defaultdict(list)
    for fee in fees:
        grouped[fee.member_id].append(fee)
    return dict(grouped)


def last_day_to_pay() -> date:
    """Return the last day to pay a notice that is issued today."""
    return timezone.localdate() + timedelta(days=required(FeeSettings.current()).days_to_pay)


@transaction.atomic
def send_notices(fees: Sequence[Fee], by: User) -> SentNotices:
    """Issue and email a new notice for each of the fees of which something is left, and set its `due_on`.

    A member that nobody can be reached for gets its notices too, but no email.
    """
    ledger.lock_ledger()
    unpaid = Fee.objects.unpaid().filter(pk__in=[fee.pk for fee in fees]).order_by("member__number", "year", "pk")
    unpaid_fees = list(unpaid.select_related("member"))
    if not unpaid_fees:
        return SentNotices([], [])
    due_on = last_day_to_pay()
    unpaid.update(due_on=due_on)
    for fee in [*unpaid_fees, *(fee for fee in fees if fee in unpaid_fees)]:
        fee.due_on = due_on
    return _send(_issue(unpaid_fees, by), by)


@transaction.atomic
def send_again(fee: Fee, by: User) -> SentNotices:
    """Email the notice of an unpaid fee again. If it is out of date, a new one with the same last day replaces it."""
    ledger.lock_ledger()
    return _send([_true_notice(fee.pk, by)], by)


@transaction.atomic
def amount_changed(fee: Fee, by: User) -> SentNotices:
    """Tell the member of a fee's new amount, unless the fee has no notice yet.

    The member gets a new notice, or a short email if nothing is left to pay.
    """
    ledger.lock_ledger()
    stored = Fee.objects.select_related("member").get(pk=fee.pk)
    if stored.notice is None:
        return SentNotices([], [])
    emails_about([fee.member_id]).filter(topic=fee_topic(fee.pk), kind=NOTHING_LEFT).recall()
    if stored.left:
        return send_notices([fee], by)
    payer = payer_of(fee.member_id)
    _email(payer, [], by)
    account = account_of(stored.member)
    # An overpayment beside an unpaid fee has gone to a proposal, so it does not lessen what the notices ask for.
    email_nothing_left(payer, stored, account.to_pay or -account.overpaid)
    return SentNotices([], [])


def renew_unsent(member: Member, by: User) -> None:
    """Replace the member's notices that have gone out of date while their email waits in the outbox.

    The caller must hold the ledger's lock.
    """
    if emails_about([member.pk]).exists():
        _email(payer_of(member.pk), [], by)


def account_changed(by: User) -> None:
    """Keep the emails that still wait in the outbox from naming the old payee or account.

    Their notices are replaced, and reminders are recalled. The caller must hold the ledger's lock.
    """
    member_pks = set(Fee.objects.unpaid().exclude(due_on=None).values_list("member", flat=True))
    recall_reminders(member_pks)
    with read_once():
        for payer in payers(member_pks).values():
            _email(payer, [], by)


def preview_of_change(fee: Fee, amount: Decimal) -> Preview:
    """Describe what `amount_changed` will do once the fee has this amount, and name the email's recipients."""
    if fee.notice is None:
        return Preview([_("No notice has been sent for this fee, so the member gets no email.")])
    left = amount - ledger.paid_if_changed(fee, amount)
    recipients = payer_of(fee.member_id).recipients
    values = {"number": fee.notice.number, "amount": euros(left)}
    sentences = []
    if left:
        sentences.append(_("A new notice for %(amount)s replaces notice %(number)s.") % values)
    elif recipients:
        sentences.append(_("The member is told that nothing is left to pay under notice %(number)s.") % values)
    if not recipients:
        sentences.append(_("No email address is known for this member, so you have to tell it yourself."))
    return Preview(sentences, recipients=recipients)


def sample_letters(payer: Payer, fees: Sequence[Fee]) -> list[Letter]:
    """Render the email that `send_notices` would queue for these fees of one member, without saving anything."""
    due_on = last_day_to_pay()
    dated = [copy(fee) for fee in fees]
    for fee in dated:
        fee.due_on = due_on
    return letters_with(payer, _drafts(dated))


def letters_with(payer: Payer, notices: Sequence[PaymentNotice]) -> list[Letter]:
    """Render the email with these notices, without queuing it."""
    preview = MailPreview()
    email_notices(payer, notices, put=preview)
    return preview.letters


def notice_as_of_today(fee: Fee) -> PaymentNotice:
    """Return the notice of an unpaid fee that was sent, or an unsaved replacement if its details are out of date."""
    notice = fee.notice
    [draft] = _drafts([fee])
    facts = ("amount", "to_pay", "payee", "iban", "member_name", "company_code")
    if notice and all(getattr(notice, fact) == getattr(draft, fact) for fact in facts):
        return notice
    return draft


def _drafts(fees: Sequence[Fee]) -> list[PaymentNotice]:
    """Return an unsaved notice for each fee, with the next numbers of the fee's year. The fees need a `due_on`."""
    account = required(FeeSettings.current())
    years = {fee.year for fee in fees}
    sequences = {year: count(number_after_the_last(PaymentNotice, "sequence", year=year)) for year in years}
    return [
        PaymentNotice(
            fee=fee,
            year=fee.year,
            sequence=next(sequences[fee.year]),
            amount=fee.amount,
            to_pay=fee.left,
            due_on=required(fee.due_on),
            payee=account.payee,
            iban=account.iban,
            member_name=fee.member.legal_name or fee.member.name,
            company_code=fee.member.company_code,
        )
        for fee in fees
    ]


def _issue(fees: Sequence[Fee], by: User) -> list[PaymentNotice]:
    """Save a new notice for each fee. The caller must hold the ledger's lock, which keeps the numbers unique."""
    notices = _drafts(fees)
    for notice in notices:
        notice.issued_by = by
    PaymentNotice.objects.bulk_create(notices)
    prefetch_related_objects(fees, "notices")
    return notices


def _true_notice(fee_pk: int, by: User) -> PaymentNotice:
    """Return the notice of an unpaid fee that was sent, after replacing it if it is out of date."""
    notice = notice_as_of_today(Fee.objects.select_related("member").get(pk=fee_pk))
    if notice.pk is None:
        notice.issued_by = by
        notice.save()
    return notice


def _send(notices: list[PaymentNotice], by: User) -> SentNotices:
    """Email each member its notices."""
    by_payer = defaultdict(list)
    for notice in notices:
        by_payer[notice.fee.member_id].append(notice)
    unreached = []
    with read_once():
        for member_pk, payer in payers(by_payer.keys()).items():
            _email(payer, by_payer[member_pk], by)
            if not payer.recipients:
                unreached.append(payer.member)
    return SentNotices(notices, unreached)


def _email(payer: Payer, notices: list[PaymentNotice], by: User) -> None:
    """Email a member these notices, if there are any, and recall its unsent emails that they repeat or that are wrong.

    A recalled email may have had the notices of other unpaid fees too, so the new one takes those over.
    """
    fee_pks = {notice.fee_id for notice in notices}
    recalled_pks: set[int] = set()
    for copies, carried_pks in unsent_notices(payer.member.pk):
        if (carried_pks & fee_pks or _any_out_of_date(carried_pks)) and copies.recall():
            recalled_pks |= carried_pks
    if recalled_pks:
        asked_for = Fee.objects.unpaid().filter(pk__in=fee_pks | recalled_pks)
        notices = [_true_notice(fee_pk, by) for fee_pk in asked_for.values_list("pk", flat=True)]
    if notices:
        email_notices(payer, notices)


def _any_out_of_date(fee_pks: Iterable[int]) -> bool:
    """Return whether the notice of any of these fees is out of date. The fees must have been sent."""
    fees = Fee.objects.filter(pk__in=fee_pks).select_related("member")
    return any(notice_as_of_today(fee).pk is None for fee in fees)
