"""The steps that create fees: a whole year's from the proposals, or a single one by hand."""

from decimal import Decimal
from hashlib import sha256
from typing import Any

from django import forms
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import cached_property
from django.utils.html import format_html
from django.utils.text import capfirst
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.forms.editing import copy_data_with_value
from cluster_portal.base.money import CENT, ZERO, AmountField, euros, format_amount
from cluster_portal.desk.steps import Preview
from members.fees import ledger, notices
from members.fees.desk.base import YEARS, YearStep, year_url
from members.fees.special_amounts import find_special_amounts
from members.fees.yearly_amounts import SuggestedFee, members_without_yearly_fee, suggest_yearly_fees
from members.models import Fee, FeeClass, Member, User


class CreateYearlyFees(YearStep):
    """The step that gives each active member its yearly fee. It has a field `amount_<pk>` for each member."""

    title = gettext_lazy("Calculate the fees")
    button = gettext_lazy("Save the fees")
    stale = gettext_lazy(
        "The list of members without a fee has changed, so nothing was saved. Check it and save again."
    )
    template = "admin/members/fee/propose.html"
    # The value of `_keep` is the primary key of the member whose field gets last year's amount.
    preview_buttons = ("_preview", "_keep")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Add a field with the proposed amount for each member, and fill in the amount that was just kept."""
        super().__init__(*args, **kwargs)
        for proposal in self.suggested_fees:
            name = f"amount_{proposal.member.pk}"
            self.fields[name] = AmountField(label=str(proposal.member), initial=proposal.amount, required=False)
            # A screen reader then reads the reasons for the amount, and its error if it has one.
            self.fields[name].widget.attrs["aria-describedby"] = f"why-{proposal.member.pk} id_{name}_error"
        for member_pk, amount in self.special_amounts.items():
            if self.data.get("_keep") == str(member_pk):
                name = f"amount_{member_pk}"
                self.data = copy_data_with_value(self.data, name, format_amount(amount))
                self.fields[name].widget.attrs["autofocus"] = True

    @cached_property
    def suggested_fees(self) -> list[SuggestedFee]:
        return suggest_yearly_fees(list(members_without_yearly_fee(self.year)), self.year)

    @cached_property
    def special_amounts(self) -> dict[int, Decimal]:
        """Return last year's exemptions and amounts set by hand, by the member's primary key."""
        return find_special_amounts(self.suggested_fees, self.year)

    @property
    def rows(self) -> list[tuple[SuggestedFee, forms.BoundField, Decimal | None]]:
        """Return each suggested fee with its field and last year's special amount. Those that have one come first."""
        rows = []
        for proposal in sorted(self.suggested_fees, key=lambda one: one.member.pk not in self.special_amounts):
            member_pk = proposal.member.pk
            rows.append((proposal, self[f"amount_{member_pk}"], self.special_amounts.get(member_pk)))
        return rows

    def state(self) -> str:
        """Return a checksum of the listed members, so that a changed list cannot silently drop a typed amount."""
        listed = sorted(proposal.member.pk for proposal in self.suggested_fees)
        return sha256(str(listed).encode()).hexdigest()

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
        if all(amount is None for amount in cleaned.values()):
            raise forms.ValidationError(_("Enter an amount for at least one member."))
        return cleaned

    def preview(self) -> Preview:
        sentences = [
            _("You can change any amount. Enter 0 to waive a fee, or leave the field empty to decide later."),
            _("Saving sends nothing. You send the payment notices afterwards."),
        ]
        if self.special_amounts:
            sentences.append(
                _("Last year’s exemptions and special amounts come first. They lapse unless you keep them.")
            )
        guesses = [proposal for proposal in self.suggested_fees if proposal.is_guess]
        if guesses:
            message = _("Members whose class is not known: %(count)d. They got the class “%(name)s”, so check them.")
            sentences.append(message % {"count": len(guesses), "name": guesses[0].fee_class})
        undated = [proposal.member for proposal in self.suggested_fees if proposal.member.joined_on is None]
        if undated and self.year <= timezone.localdate().year:
            message = _("The whole year’s fee is proposed where the day of joining is not known: %(members)s.")
            sentences.append(message % {"members": notices.format_short_member_list(undated)})
        return Preview(sentences)

    def take(self, by: User) -> str:
        fees = []
        for proposal in self.suggested_fees:
            amount = self.cleaned_data[f"amount_{proposal.member.pk}"]
            if amount is not None:
                fees.append(proposal.as_fee(amount))
        ledger.charge_fees(fees)
        total = sum((fee.amount for fee in fees), ZERO)
        message = _("Fees saved: %(count)d, %(total)s in all. No notices have been sent for them yet.")
        return message % {"count": len(fees), "total": euros(total)}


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
    from_address = ("member", "kind", "year")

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

    def preview(self) -> Preview:
        return Preview([_("Saving sends nothing. You send the payment notices afterwards.")])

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
