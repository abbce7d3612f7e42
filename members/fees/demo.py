"""Creates the demo's fees: last year's are paid, and this year's are in every state.

They are invented, so only the example members get any. The notices are dated back, and none is emailed.
"""

from collections.abc import Mapping
from datetime import date, datetime, time, timedelta
from decimal import Decimal

from django.utils import timezone
from stdnum import iban

from cluster_portal.base.money import ZERO
from cluster_portal.base.numbering import peek_next_number
from cluster_portal.base.required import require_not_none
from cluster_portal.base.saving import save_fields
from cluster_portal.identity.issuer import current_issuer
from members.fees import ledger
from members.fees.classes import EXAMPLE_ENTRY_FEE
from members.fees.statements.keys import first_occurrence_key
from members.fees.statements.periods import AccountPeriod, midnight, store_periods
from members.fees.yearly_amounts import suggest_yearly_fees
from members.models import BankEntry, Billing, Fee, FeeClass, FeeSettings, Member, Payment, PaymentNotice, User

IBAN = "LT121000011101001000"
# "How to join" shows the classes in public, so their names say that they are not the cluster's own.
CLASSES = (
    ("Labai mažos organizacijos (pavyzdys)", "Very small organisations (example)", 0, 300),
    ("Mažos organizacijos (pavyzdys)", "Small organisations (example)", 10, 600),
    ("Didesnės organizacijos (pavyzdys)", "Larger organisations (example)", 50, 1200),
)
# The sample statement covers this many days before the demo was created. Earlier payments are recorded already.
SAMPLE_DAYS = 10
PAID_BY_HAND_DAYS_AGO = 6

# These are the slugs of the example members in `seed_demo.toml`, by what has become of this year's fee.
DUE = "pavyzdine-gamykla"
ALSO_DUE = "medzio-rastas"
PAID = "zalia-plokste"
PAID_BY_HAND = "kampas-prie-kampo"
PAID_AFTER_A_MISTAKE = "trys-sluoksniai"
PART_PAID = "sestoji-asis"
OVERPAID = "lietos-formos"
IN_DEBT = "desimtoji-mikrono"
WAIVED = "taikomosios-gamybos-institutas"
NEWCOMER = "pamario-pramones-parkas"


def demo_creation_date() -> date:
    """Return the day on which the demo was created. Its fees and its sample statement are dated from that day."""
    return timezone.localdate(User.objects.filter(is_demo=True).earliest("date_joined").date_joined)


def example_iban(number: int) -> str:
    """Return a valid IBAN at a bank that does not exist."""
    account = f"99999{number:011}"
    return f"LT{iban.calc_check_digits(f'LT00{account}')}{account}"


def create_example_fees(members: Mapping[str, Member], coordinator: User) -> None:
    """Switch fees on, and create those of the example `members`, which are given by slug.

    A cluster that has set fees already keeps them, and gets no examples.
    """
    if FeeSettings.objects.exists():
        return
    today = demo_creation_date()
    account = FeeSettings.objects.create(
        pk=FeeSettings.PRIMARY_KEY,
        payee="Asociacija „Klasteris“ (pavyzdys)",
        iban=IBAN,
        entry_fee=EXAMPLE_ENTRY_FEE,
    )
    start = midnight(date(today.year - 2, 1, 1))
    store_periods([AccountPeriod(IBAN, start, midnight(today - timedelta(days=SAMPLE_DAYS)))])
    FeeClass.objects.bulk_create(
        FeeClass(name_lt=name_lt, name_en=name_en, from_employees=employees, amount=Decimal(amount))
        for name_lt, name_en, employees, amount in CLASSES
    )
    # Most example members have no people, so their notices and reminders would have nowhere to go.
    Billing.objects.bulk_create(
        Billing(member=member, email=f"{slug}@example.org") for slug, member in members.items() if slug != DUE
    )
    books = ExampleLedger(account, coordinator, today)
    _create_last_years_fees(books, members)
    _create_this_years_fees(books, members)
    ledger.record_payments(books.payments)


def _create_last_years_fees(books: ExampleLedger, members: Mapping[str, Member]) -> None:
    """Create last year's fees, which are all settled."""
    year = books.today.year - 1
    earlier = [member for slug, member in members.items() if slug != NEWCOMER]
    for fee in books.charge_fees(
        [member for member in earlier if require_not_none(member.joined_on).year <= year], year
    ):
        if fee.member.slug == WAIVED:
            ledger.change_amount(fee, ZERO)
        else:
            books.add_bank_payment(books.issue_notice(fee))


def _create_this_years_fees(books: ExampleLedger, members: Mapping[str, Member]) -> None:
    """Create this year's fees in every state, and a debt from before last year."""
    year = books.today.year
    yearly = {}
    for fee in books.charge_fees(list(members.values()), year):
        if fee.kind == Fee.Reason.YEARLY:
            yearly[fee.member.slug] = fee
        elif fee.member.slug != NEWCOMER:
            books.add_bank_payment(books.issue_notice(fee))

    ledger.change_amount(yearly[WAIVED], ZERO)
    books.add_bank_payment(books.issue_notice(yearly[PAID]))
    books.add_bank_payment(books.issue_notice(yearly[PART_PAID]), yearly[PART_PAID].amount / 2)
    books.add_bank_payment(books.issue_notice(yearly[OVERPAID]), yearly[OVERPAID].amount + 50)

    notice = books.issue_notice(yearly[PAID_AFTER_A_MISTAKE])
    books.record_and_undo_payment(notice)
    books.add_bank_payment(notice)

    books.issue_notice(yearly[PAID_BY_HAND])
    books.payments.append(books.build_manual_payment(yearly[PAID_BY_HAND], books.days_ago(PAID_BY_HAND_DAYS_AGO)))

    debt = Fee(member=members[IN_DEBT], year=year - 2, kind=Fee.Reason.DEBT, amount=Decimal(250))
    debt.created_at = yearly[IN_DEBT].created_at
    ledger.charge_fees([debt])
    for fee in (debt, yearly[IN_DEBT]):
        books.issue_notice(fee)
        save_fields(fee, reminded_at=_morning_of(books.days_ago(SAMPLE_DAYS + 1)))

    for slug in (DUE, ALSO_DUE):
        books.issue_notice(yearly[slug], books.days_ago(SAMPLE_DAYS + 2))


def _morning_of(day: date) -> datetime:
    return timezone.make_aware(datetime.combine(day, time(10)))


class ExampleLedger:
    """The coordinator's past work on fees. `payments` collects the payments, so that they are recorded together."""

    def __init__(self, account: FeeSettings, coordinator: User, today: date) -> None:
        self.account = account
        self.coordinator = coordinator
        self.today = today
        self.payments: list[Payment] = []

    def days_ago(self, days: int) -> date:
        """Return the day that was this many days before the demo was created."""
        return self.today - timedelta(days=days)

    def charge_fees(self, members: list[Member], year: int) -> list[Fee]:
        """Charge the proposed yearly fees, and the entry fees of those that joined in the year."""
        # Early in a year, its fees were charged in advance. Otherwise none of them could be overdue yet.
        usual_day = min(date(year, 1, 15), self.days_ago(60))
        fees = []
        for proposal in suggest_yearly_fees(members, year):
            member = proposal.member
            joined_on = require_not_none(member.joined_on)
            its_fees = [proposal.as_fee(require_not_none(proposal.amount))]
            if joined_on.year == year or member.slug == NEWCOMER:
                its_fees.append(Fee(member=member, year=year, kind=Fee.Reason.ENTRY, amount=EXAMPLE_ENTRY_FEE))
            for fee in its_fees:
                fee.created_at = _morning_of(max(usual_day, joined_on))
            fees += its_fees
        ledger.charge_fees(fees)
        return fees

    def issue_notice(self, fee: Fee, day: date | None = None) -> PaymentNotice:
        """Issue the fee's notice on this day, by default on the one on which the fee was charged."""
        day = day or timezone.localdate(fee.created_at)
        fee.due_on = day + timedelta(days=self.account.days_to_pay)
        fee.save(update_fields=["due_on"])
        return PaymentNotice.objects.create(
            fee=fee,
            year=fee.year,
            sequence=peek_next_number(PaymentNotice, "sequence", year=fee.year),
            amount=fee.amount,
            to_pay=fee.amount,
            due_on=fee.due_on,
            payee=self.account.payee,
            iban=self.account.iban,
            member_name=fee.member.legal_name,
            company_code=fee.member.company_code,
            issuer=current_issuer(),
            issued_at=_morning_of(day) + timedelta(minutes=5),
            issued_by=self.coordinator,
        )

    def build_manual_payment(self, fee: Fee, day: date) -> Payment:
        return Payment(fee=fee, amount=fee.amount, day=day, recorded_at=_morning_of(day), recorded_by=self.coordinator)

    def add_bank_payment(self, notice: PaymentNotice, amount: Decimal | None = None) -> None:
        """Add a payment from a bank statement, a week or two after the notice. By default it pays in full."""
        day = timezone.localdate(notice.issued_at) + timedelta(days=7 + notice.sequence)
        payment = self.build_manual_payment(notice.fee, day)
        payment.amount = amount or notice.to_pay
        payer_iban = example_iban(notice.fee.member_id)
        payment.bank_entry = BankEntry.objects.create(
            key=first_occurrence_key(IBAN, notice.number, day, payment.amount, payer_iban, 0),
            day=day,
            amount=payment.amount,
            payer_name=notice.member_name,
            payer_iban=payer_iban,
            purpose=f"Pagal mokėjimo pranešimą {notice.number}",
        )
        self.payments.append(payment)

    def record_and_undo_payment(self, notice: PaymentNotice) -> None:
        payment = self.build_manual_payment(notice.fee, timezone.localdate(notice.issued_at) + timedelta(days=2))
        ledger.record_payments([payment])
        reversal = ledger.build_reversal(payment, Payment.Cause.MISTAKE, day=payment.day, by=self.coordinator)
        reversal.recorded_at = payment.recorded_at + timedelta(days=1)
        self.payments.append(reversal)
