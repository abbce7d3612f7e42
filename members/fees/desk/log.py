"""The entries about fees in the desk's log and in timelines.

They are logged for the fee or the settings, so only the staff who work on fees see them. They never name a payer, a
payer's account or a payment's purpose, which must stay erasable.
"""

from dataclasses import replace
from operator import attrgetter

from django.db.models import F, Value
from django.utils.translation import gettext as _

from cluster_portal.base.dates import short_date
from cluster_portal.base.money import euros
from cluster_portal.desk.log.lines import REMOVED, LogLine
from cluster_portal.desk.log.trails import Trail, Words, describe_history_row
from cluster_portal.desk.timeline import Entry, logged_entries
from members.models import (
    BillingEvent,
    Fee,
    FeeClass,
    FeeClassEvent,
    FeeEvent,
    FeeSettings,
    FeeSettingsEvent,
    Member,
    Payment,
    PaymentNotice,
)
from members.models.tariff import format_iban

# The name of the filter that shows only fees in a member's timeline.
TOPIC = "fees"
# The models for which the entries about fees are logged.
LOGGED_FOR = [Fee, FeeSettings]


def _describe_settings_change(row: FeeSettingsEvent, before: FeeSettingsEvent | None) -> Words:
    if row.pgh_label == "delete":
        return _("Fees are switched off."), []
    if row.pgh_label == "insert":
        message = _("Fees are switched on. Payee: %(payee)s, %(iban)s. Days to pay: %(days)d. Entry fee: %(amount)s.")
        iban = format_iban(row.iban)
        return message % {"payee": row.payee, "iban": iban, "days": row.days_to_pay, "amount": euros(row.entry_fee)}, []
    return describe_history_row(row, before)


def _describe_class_change(row: FeeClassEvent, before: FeeClassEvent | None) -> Words:
    if row.pgh_label == "delete":
        return _("Class removed: %(fee_class)s") % {"fee_class": _format_fee_class(row)}, []
    if before is None:
        return _("Class added: %(fee_class)s") % {"fee_class": _format_fee_class(row)}, []
    message = _("Class changed: %(before)s → %(after)s")
    return message % {"before": _format_fee_class(before), "after": _format_fee_class(row)}, []


def _format_fee_class(row: FeeClassEvent) -> str:
    """Return everything that a history row says of its class, as in "Small, €300, employees from 10"."""
    names = " / ".join(name for name in (row.name_lt, row.name_en) if name)
    parts = [names or str(FeeClass()), euros(row.amount)]
    if row.from_employees is not None:
        parts.append(_("employees from %(first)d") % {"first": row.from_employees})
    return ", ".join(parts)


def _describe_billing_change(row: BillingEvent, before: None) -> Words:
    if row.pgh_label == "email":
        return _("Billing email changed"), []
    if row.fee_class_id is None:
        return _("Class of fee: by the number of employees"), []
    name = str(REMOVED)
    if row.log_class_lt is not None:
        name = str(FeeClass(name_lt=row.log_class_lt, name_en=row.log_class_en or ""))
    return _("Class of fee chosen by hand: %(fee_class)s") % {"fee_class": name}, []


def _describe_fee_change(row: FeeEvent, before: FeeEvent | None) -> Words:
    """Describe a fee that was added or changed. A new last day to pay is left to the notice that set it."""
    if before is None and not row.amount:
        return _("Waived"), []
    if before is None:
        return _("Charged: %(amount)s") % {"amount": euros(row.amount)}, []
    sentences = []
    if row.member_id != before.member_id:
        sentences.append(_("Taken over from a merged record"))
    if row.amount != before.amount:
        message = _("Amount changed from %(old)s to %(new)s") if row.amount else _("Waived: it was %(old)s")
        sentences.append(message % {"old": euros(before.amount), "new": euros(row.amount)})
    # The time goes back when a reminder is recalled before it has left.
    if row.reminded_at and (before.reminded_at is None or row.reminded_at > before.reminded_at):
        sentences.append(_("Reminder sent"))
    _sentence, changes = describe_history_row(row, before)
    listed_fields = ("kind", "invoice_number", "deferred_until")
    return ". ".join(sentences), [change for change in changes if change.field.name in listed_fields]


def describe_notice(notice: PaymentNotice, before: None) -> Words:
    values = {"number": notice.number, "amount": euros(notice.to_pay), "day": short_date(notice.due_on)}
    return _("Notice %(number)s issued: %(amount)s to pay by %(day)s") % values, []


def describe_payment(payment: Payment, before: None) -> Words:
    if payment.cancels_id:
        message = _("Return of money undone: %(amount)s, dated %(day)s")
    elif payment.cause == Payment.Cause.RETURNED and payment.bank_entry_id:
        message = _("Sent back, as a bank statement shows: %(amount)s, dated %(day)s")
    elif payment.cause == Payment.Cause.RETURNED:
        message = _("Returned to the payer: %(amount)s, dated %(day)s")
    elif payment.reverses_id:
        message = _("Payment undone: %(amount)s, %(cause)s")
    elif payment.bank_entry_id:
        message = _("Payment from a bank statement: %(amount)s, received on %(day)s")
    else:
        message = _("Payment recorded by hand: %(amount)s, received on %(day)s")
    values = {"amount": euros(abs(payment.amount)), "day": short_date(payment.day)}
    return message % {**values, "cause": payment.cause_in_words}, []


def _extend_trail_to_member(trail: Trail) -> Trail:
    """Extend a trail of rows about a fee, so that they appear in the member's log and are named in one query."""
    fee = trail.about[Fee]
    return replace(
        trail,
        about={Fee: fee, Member: f"{fee}__member"},
        annotations={
            "log_member": F(f"{fee}__member__name"),
            "log_kind": F(f"{fee}__kind"),
            "log_year": F(f"{fee}__year"),
        },
        name=lambda row: f"{row.log_member} – {Fee(kind=row.log_kind, year=row.log_year).title}",
    )


TRAILS = [
    Trail(FeeSettingsEvent, {FeeSettings: "pgh_obj"}, _describe_settings_change),
    Trail(
        FeeClassEvent,
        {FeeSettings: "settings"},
        _describe_class_change,
        annotations={"settings": Value(FeeSettings.PRIMARY_KEY)},
    ),
    Trail(
        BillingEvent,
        {FeeSettings: "settings", Member: "member"},
        _describe_billing_change,
        has_page=False,
        annotations={
            "settings": Value(FeeSettings.PRIMARY_KEY),
            "log_member": F("member__name"),
            "log_class_lt": F("fee_class__name_lt"),
            "log_class_en": F("fee_class__name_en"),
        },
        name=lambda row: row.log_member,
        part=attrgetter("member_id"),
    ),
    _extend_trail_to_member(Trail(FeeEvent, {Fee: "pgh_obj"}, _describe_fee_change)),
    _extend_trail_to_member(Trail(PaymentNotice, {Fee: "fee"}, describe_notice, at="issued_at", by="issued_by")),
    _extend_trail_to_member(
        Trail(Payment, {Fee: "fee"}, describe_payment, at="recorded_at", by="recorded_by", may_repeat=True)
    ),
]


def fee_timeline_entries(fee: Fee) -> list[Entry]:
    return [replace(entry, icon="euro") for entry in logged_entries(fee)]


def member_timeline_entries(lines: list[LogLine]) -> list[Entry]:
    """Return the timeline's entries for those of the log's lines about a member that belong to `LOGGED_FOR`."""
    about_billing = [line for line in lines if line.record.model is FeeSettings]
    entries = [
        Entry(
            at=line.at,
            icon="euro",
            what="",
            subject=line.instance.title,
            url=line.url,
            who=_author(line),
            details=line.sentences,
            changes=line.changes,
            topic=TOPIC,
        )
        for line in lines
        if isinstance(line.instance, Fee)
    ]
    for line in about_billing:
        what, *details = line.sentences
        entries.append(Entry(line.at, "euro", what, who=_author(line), details=details, topic=TOPIC))
    return entries


def _author(line: LogLine) -> str:
    """Return the name of the person who made the logged change, or else how it was made."""
    return str(line.by or line.manner)
