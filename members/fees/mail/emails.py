"""The emails about fees. Each function queues one for a member, or only renders it if `put` is a `MailPreview`."""

from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import Future
from datetime import date
from decimal import Decimal
from functools import partial
from uuid import uuid4

from django.utils.formats import date_format
from django.utils.translation import gettext as _

from cluster_portal.base.money import euros
from cluster_portal.mail.models import REMINDER
from cluster_portal.mail.outbox import AttachedFile, queue_mails
from members.fees.mail.facts import facts_of_email
from members.fees.mail.lookups import (
    NOTHING_LEFT,
    NOTICE,
    REMAINING_DEBT,
    fee_topic,
    notice_known_to_member,
)
from members.fees.mail.recipients import Payer
from members.fees.notice_pdf import replacement_note
from members.models import Fee, FeeSettings, PaymentNotice

Put = Callable[..., None]


def email_notices(
    payer: Payer,
    notices: Sequence[PaymentNotice],
    emailed: Mapping[int, PaymentNotice],
    pdfs: Mapping[str, Future[AttachedFile]],
    put: Put = queue_mails,
) -> None:
    """Email a member these notices, with their PDF in each recipient's language. They must name the same account.

    `emailed` has the `last_emailed_notices` of their fees.
    """
    first_day = min(notice.due_on for notice in notices)
    context = {
        "numbers": ", ".join(notice.number for notice in notices),
        # The text is written later, in each recipient's language.
        "fees": lambda: "\n\n".join(
            [*_describe_new_account(notices, emailed), *(_describe_notice(notice, first_day) for notice in notices)]
        ),
        "amount": sum(notice.to_pay for notice in notices),
        "day": first_day,
    }
    fees = [notice.fee for notice in notices]
    _queue_fee_email(NOTICE, payer, fees, notices[0], context, put=put, attach=lambda language: pdfs[language].result())


def email_reminder(payer: Payer, fees: Sequence[Fee], account: FeeSettings, put: Put = queue_mails) -> None:
    """Email a member what is left to pay of these fees."""
    _queue_fee_email(REMINDER, payer, fees, account, _bank_transfer_context(fees), put=put)


def email_remaining_debt(payer: Payer, fees: Sequence[Fee], account: FeeSettings, put: Put = queue_mails) -> None:
    _queue_fee_email(REMAINING_DEBT, payer, fees, account, _bank_transfer_context(fees), put=put)


def _bank_transfer_context(fees: Sequence[Fee]) -> dict[str, object]:
    """Return the context of an email that asks for one payment of all these fees."""
    numbers = [fee.notice.number for fee in fees if fee.notice]
    return {
        "numbers": lambda: ", ".join(numbers or [fee.title for fee in fees]),
        "fees": lambda: "\n\n".join(_describe_unpaid(fee) for fee in fees),
        "amount": sum(fee.left for fee in fees),
    }


def email_nothing_left_to_pay(payer: Payer, fee: Fee, balance: Decimal, put: Put = queue_mails) -> None:
    """Email a member that a fee's notice need not be paid, because the fee was waived or lowered to what is paid."""
    context = {"number": notice_known_to_member(fee).number, "fee": partial(_describe_settled, fee), "balance": balance}
    _queue_fee_email(NOTHING_LEFT, payer, [fee], None, context, put=put)


def _queue_fee_email(
    kind: str,
    payer: Payer,
    fees: Sequence[Fee],
    account: FeeSettings | PaymentNotice | None,
    context: dict[str, object],
    *,
    put: Put,
    **options: object,
) -> None:
    """Queue the email `members/emails/fee_<kind>` about these fees of one member. `account` says where to pay."""
    put(
        key=f"{fee_topic(fees[0].pk)}:{uuid4()}",
        recipients=payer.recipients,
        template=f"members/emails/fee_{kind}",
        context={"member": payer.member, "may_open_page": payer.may_open_page, "account": account, **context},
        topic=fee_topic(fees[0].pk),
        kind=kind,
        # The check of the facts also asks who gets the member's emails about fees.
        roles=[],
        facts=facts_of_email(kind, payer.member, fees, account),
        **options,
    )


def _describe_amount_and_paid(title: str, amount: Decimal, left: Decimal) -> list[str]:
    lines = [f"{title}: {euros(amount)}"]
    if left < amount:
        label = _("Already paid or covered by an overpayment")
        lines.append(f"{label}: {euros(amount - left)}")
    return lines


def _describe_new_account(notices: Sequence[PaymentNotice], emailed: Mapping[int, PaymentNotice]) -> list[str]:
    """Return paragraphs on how the bank details differ from those in the member's previous notices."""
    new = notices[0]
    earlier = []
    for notice in notices:
        others = [other for other in notice.fee.notices.all() if (other.payee, other.iban) != (new.payee, new.iban)]
        if others:
            # A notice that no email has brought may have gone on paper.
            earlier.append(emailed.get(notice.fee_id, others[-1]))
    changes = []
    if payees := [other.payee for other in earlier if other.payee != new.payee]:
        message = _("The payee has changed: it is now %(new)s instead of %(old)s.")
        changes.append(message % {"new": new.payee, "old": payees[-1]})
    if ibans := [other.iban for other in earlier if other.iban != new.iban]:
        # The old number is cut short, so that nobody copies it into the bank.
        message = _("The bank account has changed. Do not use the earlier one, which ends in %(digits)s.")
        changes.append(message % {"digits": ibans[-1][-4:]})
    if not changes:
        return []
    advice = _(
        "If you have paid already, do not pay again. Before you pay, check the details in the portal, where your main"
        " representative sees them under “My organisation” → “Fees”, or ask the coordinator."
    )
    return [" ".join(changes), advice]


def _describe_notice(notice: PaymentNotice, first_day: date) -> str:
    """Return the lines on one notice. They state its last day only if that is later than the email's `first_day`."""
    lines = _describe_amount_and_paid(notice.fee.title, notice.amount, notice.to_pay)
    if notice.due_on != first_day:
        lines.append(_("This fee may be paid by %(day)s") % {"day": date_format(notice.due_on, "DATE_FORMAT")})
    if note := replacement_note(notice):
        lines.append(note)
    return "\n".join(lines)


def _describe_unpaid(fee: Fee) -> str:
    """Return the lines on one unpaid fee, with its last day if it has had a notice."""
    lines = _describe_amount_and_paid(fee.title, fee.amount, fee.left)
    if fee.last_day:
        message = _("This fee may be paid by %(day)s")
        if fee.state == Fee.Standing.OVERDUE:
            message = _("The last day to pay was %(day)s")
        lines.append(message % {"day": date_format(fee.last_day, "DATE_FORMAT")})
    return "\n".join(lines)


def _describe_settled(fee: Fee) -> str:
    if not fee.amount:
        return _("%(fee)s: waived.") % {"fee": fee.title}
    message = _("%(fee)s: the amount is now %(amount)s, and it is paid.")
    return message % {"fee": fee.title, "amount": euros(fee.amount)}
