"""The steps that create fees: a whole year's from the proposals, or a single one by hand."""

from decimal import Decimal
from typing import Any

from django import forms
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import cached_property
from django.utils.html import format_html
from django.utils.text import capfirst
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.forms.editing import state_of_fields
from cluster_portal.base.money import CENT, ZERO, AmountField, euros
from cluster_portal.desk.steps import Preview
from members.fees import ledger, notices
from members.fees.classes import classes_with_employee_ranges, store_class_unless_by_size
from members.fees.desk.base import YEARS, YearStep, year_url
from members.fees.special_amounts import find_special_amounts
from members.fees.yearly_amounts import SuggestedFee, members_without_yearly_fee, suggest_yearly_fees
from members.models import Fee, FeeClass, Member, User

# This choice stands for last year's special amount. Each other choice is the primary key of a class.
AS_LAST_YEAR = "last"


class CreateYearlyFees(YearStep):
    """The step that gives each active member its yearly fee.

    Each member has a field `amount_<pk>`. If no rule gives its amount, that field is empty, and `choice_<pk>` offers
    the likely ones.
    """

    title = gettext_lazy("Calculate the fees")
    button = gettext_lazy("Save the fees")
    stale = gettext_lazy(
        "The members without a fee or their amounts have changed, so nothing was saved. Check them and save again."
    )
    template = "admin/members/fee/propose.html"

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.classes = {str(one.fee_class.pk): one for one in classes_with_employee_ranges()}
        for proposal in self.suggested_fees:
            pk = proposal.member.pk
            amount = self.fields[f"amount_{pk}"] = AmountField(label=str(proposal.member), required=False)
            # A screen reader then reads the reasons for the amount, and its error if it has one.
            amount.widget.attrs["aria-describedby"] = f"why-{pk} id_amount_{pk}_error"
            amount.initial = self._proposed_amount(proposal)
            if self._is_undecided(proposal):
                self.fields[f"choice_{pk}"] = forms.ChoiceField(choices=self._choices(proposal), required=False)

    def _proposed_amount(self, proposal: SuggestedFee) -> Decimal | None:
        return None if self._is_undecided(proposal) else proposal.amount

    def _is_undecided(self, proposal: SuggestedFee) -> bool:
        return proposal.fee_class is None or proposal.member.pk in self.special_amounts

    def _choices(self, proposal: SuggestedFee) -> list[tuple[str, str]]:
        """Return the choices with their amounts first, because a phone cuts a long one short."""
        choices = [("", _("Decide later"))]
        if proposal.member.pk in self.special_amounts:
            amount = euros(self.special_amounts[proposal.member.pk])
            choices.append((AS_LAST_YEAR, _("%(amount)s – as last year") % {"amount": amount}))
        for key, one in self.classes.items():
            if proposal.fee_class in (None, one.fee_class):
                choices.append((key, f"{euros(proposal.amount_in(one.fee_class))} – {one}"))
        return choices

    @cached_property
    def suggested_fees(self) -> list[SuggestedFee]:
        return suggest_yearly_fees(list(members_without_yearly_fee(self.year)), self.year)

    @cached_property
    def special_amounts(self) -> dict[int, Decimal]:
        """Return last year's exemptions and amounts set by hand, by the member's primary key."""
        return find_special_amounts(self.suggested_fees, self.year)

    @property
    def rows(self) -> list[tuple[SuggestedFee, forms.BoundField, forms.BoundField | None]]:
        """Return each suggested fee with its amount and its choice. The undecided come first, then the changed."""
        rows = []
        for proposal in self.suggested_fees:
            choice = None
            if self._is_undecided(proposal):
                choice = self[f"choice_{proposal.member.pk}"]
            rows.append((proposal, self[f"amount_{proposal.member.pk}"], choice))
        return sorted(rows, key=lambda row: (row[2] is None, row[0].last_year in (None, row[0].amount)))

    def state(self) -> str:
        """Return a fingerprint of each proposed amount, and of the prices and months behind the choices."""
        amounts = {f"amount_{one.member.pk}": self._proposed_amount(one) for one in self.suggested_fees}
        months = [one.months_charged for one in self.suggested_fees]
        prices = list(FeeClass.objects.values_list("pk", "amount"))
        return state_of_fields({**amounts, "choices": [months, prices]})

    def obstacles(self) -> list[str]:
        if self.suggested_fees:
            return []
        if not FeeClass.objects.exists():
            return [_("Enter a yearly fee in the settings of fees first.")]
        return [_("Every active member that owes a fee for %(year)s has one already.") % {"year": self.year}]

    def clean(self) -> dict[str, Any]:
        """Refuse a table without any amount. Point to wrong amounts, which may be far down the page."""
        cleaned = super().clean()
        if self.errors:
            raise forms.ValidationError(_("Nothing was saved. Correct the amounts that are marked below."))
        if all(self._decided_amount(proposal) is None for proposal in self.suggested_fees):
            raise forms.ValidationError(_("Enter an amount for at least one member."))
        return cleaned

    def _chosen_class(self, proposal: SuggestedFee) -> FeeClass | None:
        if chosen := self.classes.get(self.cleaned_data.get(f"choice_{proposal.member.pk}", "")):
            return chosen.fee_class
        return None

    def _decided_amount(self, proposal: SuggestedFee) -> Decimal | None:
        """Return the typed amount, or else the chosen one, or None if the decision is left for later."""
        pk = proposal.member.pk
        typed: Decimal | None = self.cleaned_data[f"amount_{pk}"]
        if typed is not None:
            return typed
        if self.cleaned_data.get(f"choice_{pk}") == AS_LAST_YEAR:
            return self.special_amounts[pk]
        if fee_class := self._chosen_class(proposal):
            return proposal.amount_in(fee_class)
        return None

    def preview(self) -> Preview:
        sentences = [
            _("You can change any amount. Enter 0 to waive a fee. A member without an amount is left for later."),
            _("Saving sends nothing. You send the payment notices afterwards."),
        ]
        if undecided := sum(map(self._is_undecided, self.suggested_fees)):
            message = _("Members whose amount you must decide: %(count)d. Choose one in the row, or type another.")
            sentences.append(message % {"count": undecided})
        lacks_class = any(proposal.fee_class is None for proposal in self.suggested_fees)
        if lacks_class and any(one.fee_class.from_employees is None for one in self.classes.values()):
            sentences.append(_("A class that does not depend on size also applies in later years."))
        undated = [proposal.member for proposal in self.suggested_fees if proposal.member.joined_on is None]
        if undated and self.year <= timezone.localdate().year:
            message = _("The whole year’s fee is proposed where the day of joining is not known: %(members)s.")
            sentences.append(message % {"members": notices.format_short_member_list(undated)})
        return Preview(sentences)

    def take(self, by: User) -> str:
        fees = []
        for proposal in self.suggested_fees:
            amount = self._decided_amount(proposal)
            if amount is not None:
                fees.append(proposal.as_fee(amount))
            fee_class = self._chosen_class(proposal)
            if fee_class and proposal.fee_class is None:
                store_class_unless_by_size(proposal.member, fee_class)
        ledger.charge_fees(fees)
        total = sum((fee.amount for fee in fees), ZERO)
        message = _("Fees saved: %(count)d, %(total)s in all. No notices have been sent for them yet.")
        message %= {"count": len(fees), "total": euros(total)}
        if left := len(self.suggested_fees) - len(fees):
            message += " " + _("Members that have no fee yet: %(count)d.") % {"count": left}
        return message


class MemberWithStatusField(forms.ModelChoiceField):
    """A choice of members that marks those which are not active."""

    def label_from_instance(self, member: Member) -> str:
        if member.status == Member.Status.ACTIVE:
            return str(member)
        return f"{member} ({member.get_status_display()})"


class AddFee(YearStep):
    """The step that adds one fee or an earlier debt, for a member of any status."""

    title = gettext_lazy("Add a fee or a debt")
    button = gettext_lazy("Add")
    template = "admin/members/fee/add.html"
    will_do = [gettext_lazy("Saving sends nothing. You send the payment notices afterwards.")]
    initial_from_query = ("member", "kind", "year")

    prompts = {
        "member": gettext_lazy("Choose a member."),
        "kind": gettext_lazy("Choose what the amount is for."),
        "year": gettext_lazy("Enter a year, such as 2026."),
        "amount": gettext_lazy("Enter the amount."),
    }

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Add the fields. They are not declared in the class, where `year` is the year of the page."""
        super().__init__(*args, **kwargs)
        self.fields["member"] = MemberWithStatusField(Member.objects.unmerged(), label=_("Member"))
        self.fields["kind"] = forms.ChoiceField(
            label=_("What it is for"),
            choices=[(kind, capfirst(label)) for kind, label in Fee.Reason.choices],
            initial=Fee.Reason.YEARLY,
            widget=forms.RadioSelect,
        )
        self.fields["year"] = forms.IntegerField(
            label=_("Year"),
            help_text=_("For a debt, the year in which it arose."),
            initial=self.year,
            min_value=YEARS[0],
            max_value=YEARS[-1],
        )
        self.fields["amount"] = AmountField(label=_("Amount, €"), least=CENT)
        self.prompt_fields()

    def clean(self) -> dict[str, Any]:
        """Refuse a second fee of one kind for a member and a year. A double press therefore adds nothing twice."""
        cleaned = super().clean()
        if self.errors:
            return cleaned
        same = Fee.objects.filter(member=cleaned["member"], year=cleaned["year"], kind=cleaned["kind"], amount__gt=0)
        if existing := same.first():
            message = _("This has been entered already: %(fee)s, %(amount)s.")
            raise forms.ValidationError(
                format_html(
                    '{} <a href="{}">{}</a>',
                    message % {"fee": existing, "amount": euros(existing.amount)},
                    reverse("admin:fee-amount", args=[existing.pk]),
                    _("Change the amount"),
                )
            )
        return cleaned

    def take(self, by: User) -> str:
        fee = Fee(**self.cleaned_data)
        ledger.charge_fees([fee])
        message = _("Added: %(fee)s, %(amount)s.") % {"fee": fee, "amount": euros(fee.amount)}
        return f"{message} {notices.describe_why_fee_on_hold(fee)}".strip()

    def success_url(self) -> str:
        year = self.cleaned_data["year"]
        if "_another" in self.data:
            return reverse("admin:fees-add", args=[self.year], query={"kind": self.cleaned_data["kind"], "year": year})
        return year_url(year)
