"""The fees that are proposed when an organisation becomes a member: the entry fee and the months left of the year."""

from datetime import date, timedelta
from decimal import Decimal

from django.db.models import OuterRef, Q, QuerySet
from django.utils import timezone
from django.utils.functional import cached_property
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.money import ZERO, euros
from cluster_portal.desk.permissions import DeskArea
from members.fees import ledger
from members.fees.classes import store_class_unless_by_size
from members.fees.yearly_amounts import SuggestedFee, suggest_yearly_fees
from members.models import Billing, Fee, FeeClass, FeeSettings, Member, MembershipStep
from members.staff_tasks import add_task

# A member that is entered later than this after joining is an old one, whose entry fee was settled outside the portal.
ENTRY_FEE_CHARGED_WITHIN = timedelta(days=90)
CHOOSE_FEE = gettext_lazy("Choose the fee of “%(member)s” for %(year)s. Open that year’s fees and calculate them.")


def exempt_from_entry_fee(
    company_code: str | OuterRef, vat_code: str | OuterRef, pk: int | None = None
) -> QuerySet[Member]:
    """Return the former members with one of these codes, or this primary key.

    They pay no entry fee when they return. The ledger is not asked, because their first may be older than the portal.
    """
    same_company_code = Q(company_code=company_code) & ~Q(company_code="")
    same_vat_code = Q(vat_code=vat_code) & ~Q(vat_code="")
    return Member.objects.filter(same_company_code | same_vat_code | Q(pk=pk), status=Member.Status.FORMER)


class FirstFees:
    """The fees of a member whose membership begins on its `joined_on`. The member may still be unsaved.

    There are none if the cluster charges no fees, or if that day is not recent.
    """

    def __init__(
        self,
        member: Member,
        stated_size: int | None = None,
        entered_on: date | None = None,
        *,
        asked_entry_fee: Decimal | None = None,
        fee_class: FeeClass | None = None,
    ) -> None:
        """Work out the fees, without saving them. A returning member must still be stored as a former one.

        `stated_size` is the number of employees in the member's application. A day of joining also counts as recent if
        it is near `entered_on`, the day on which the joining was first entered. `asked_entry_fee` replaces the amount
        in the settings, and `fee_class` is the class that the coordinator has chosen.
        """
        self.member = member
        self.fee_class = fee_class
        self.stated_size = stated_size
        self.entry_fee: Fee | None = None
        self.suggested_fees: list[SuggestedFee] = []
        # A returning member can already have yearly fees for these years. They stay as they are.
        self.existing: list[Fee] = []
        fee_settings = FeeSettings.current()
        joined_on = member.joined_on
        if fee_settings is None or joined_on is None:
            return
        was_recent = entered_on and abs(joined_on - entered_on) <= ENTRY_FEE_CHARGED_WITHIN
        if joined_on < timezone.localdate() - ENTRY_FEE_CHARGED_WITHIN and not was_recent:
            return

        amount = asked_entry_fee or fee_settings.entry_fee
        if amount and not exempt_from_entry_fee(member.company_code, member.vat_code, member.pk).exists():
            self.entry_fee = Fee(member=member, year=joined_on.year, kind=Fee.Reason.ENTRY, amount=amount)
        charged = Fee.objects.none()
        if member.pk:
            charged = Fee.objects.filter(member=member, amount__gt=0)
        for year in _years_to_charge(joined_on):
            if existing := charged.filter(kind=Fee.Reason.YEARLY, year=year).first():
                self.existing.append(existing)
            else:
                self.suggested_fees += suggest_yearly_fees([member], year, stated_size, fee_class)

    @cached_property
    def fees(self) -> list[Fee]:
        """The new fees, with the entry fee first. `charge` saves them. Without a class there is no yearly fee."""
        yearly = [one.as_fee(one.amount) for one in self.suggested_fees if one.amount is not None]
        if self.entry_fee:
            return [self.entry_fee, *yearly]
        return yearly

    @property
    def first_to_pay(self) -> Fee | None:
        """The fee for which money that has come before the admission is recorded."""
        return next((fee for fee in [*self.fees, *self.existing] if fee.amount), None)

    @property
    def undecided_years(self) -> list[int]:
        """The years whose fee is left for “Calculate the fees”, because no rule gives the member a class."""
        return [proposal.year for proposal in self.suggested_fees if proposal.fee_class is None]

    def is_anything_owed(self, paid: Decimal) -> bool:
        """Return whether the fees exceed `paid` and any overpayment of a returning member. Ask before `charge`."""
        if self.member.pk:
            paid -= min(ledger.balance(self.member), ZERO)
        return bool(self.undecided_years) or sum(fee.amount for fee in self.fees) > paid

    def describe_fees(self) -> list[str]:
        """Describe the fees and the reasons for their amounts. Show this only to staff who see fees."""
        sentences = []
        charged = _("Will be charged: %(fee)s, %(amount)s.")
        if self.entry_fee:
            sentences.append(charged % {"fee": self.entry_fee.title, "amount": euros(self.entry_fee.amount)})
        for proposal in self.suggested_fees:
            if proposal.amount is None:
                message = _("Its class is not known, so you choose its fee for %(year)s under “Calculate the fees”.")
                sentences.append(message % {"year": proposal.year})
            else:
                explained = f"{euros(proposal.amount)} ({'; '.join(proposal.reasons)})"
                sentences.append(charged % {"fee": proposal.as_fee(proposal.amount).title, "amount": explained})
        if self.fees:
            sentences.append(_("No payment notice is sent yet, and you can change the amounts under “Fees”."))
        for fee in self.existing:
            message = _("It has this fee already, which stays as it is: %(fee)s, %(amount)s.")
            sentences.append(message % {"fee": fee.title, "amount": euros(fee.amount)})
        if self.existing:
            sentences.append(_("If the months of the new membership are missing, increase the amount under “Fees”."))
        return sentences

    def charge(self) -> None:
        """Save the fees as proposals that have not been sent. The member must be saved, and the ledger locked."""
        this_year = timezone.localdate().year
        if self.fee_class and suggest_yearly_fees([self.member], this_year, self.stated_size)[0].fee_class:
            # The coordinator has overruled the member's size or its earlier class.
            Billing.objects.update_or_create(member=self.member, defaults={"fee_class": self.fee_class})
        elif self.fee_class:
            store_class_unless_by_size(self.member, self.fee_class)
        if fees := self.fees:
            ledger.charge_fees(fees)
        for year in self.undecided_years:
            # The to-do list asks by itself only for the current year's fees.
            if year != this_year:
                add_task(
                    self.member, CHOOSE_FEE, {"member": self.member, "year": year}, DeskArea.FEES, DeskArea.MEMBERS
                )


def day_readmission_first_entered(member: Member) -> date:
    """Return the day on which a former member's readmission is first entered: today, unless one has been undone."""
    attempts = member.steps.filter(kind__in=[MembershipStep.Kind.READMIT, MembershipStep.Kind.VOID_READMIT])
    if ending := MembershipStep.last_effective_status_change(member):
        attempts = attempts.filter(pk__gt=ending.pk).exclude(day=ending.day)
    return timezone.localdate(min([timezone.now(), *attempts.values_list("made_at", flat=True)]))


def _years_to_charge(joined_on: date) -> list[int]:
    """Return the year of joining, and each later year, up to next year, for which yearly fees already exist."""
    later = Fee.objects.filter(
        kind=Fee.Reason.YEARLY, amount__gt=0, year__gt=joined_on.year, year__lte=timezone.localdate().year + 1
    )
    return [joined_on.year, *later.order_by("year").values_list("year", flat=True).distinct()]
