"""Form fields for choosing among unpaid fees."""

from collections import Counter
from collections.abc import Collection
from functools import cached_property

from django import forms
from django.db.models import Q

from cluster_portal.base.money import euros
from members.fees.undoing import possible_duplicate_payments
from members.models import Fee, Member, Payment
from members.models.fees import FeeQuerySet


class UnpaidFeeField(forms.ModelChoiceField):
    """A choice of one fee, labelled with what is left to pay."""

    @cached_property
    def _member_names_by_pk(self) -> dict[int, str]:
        return disambiguate_member_names(Member.objects.unmerged().only("name", "company_code", "number"))

    def label_from_instance(self, obj: Fee) -> str:
        return f"{self._member_names_by_pk[obj.member_id]} – {obj.title} – {euros(obj.left)}"


class UnpaidFeesField(forms.ModelMultipleChoiceField, UnpaidFeeField):
    widget = forms.CheckboxSelectMultiple


def unpaid_fees() -> FeeQuerySet:
    """Return the fees of which something is left to pay, in the order of their members' names."""
    return Fee.objects.unpaid().select_related("member").order_by("member__sort_key", "year", "pk")


def fees_to_move_payment_to(payment: Payment) -> FeeQuerySet:
    """Return the unpaid fees, and those paid fees to which the payment may belong.

    These are each member's latest fee, the fees from which it may have been moved, and those paid with money that it
    may turn out to be.
    """
    latest = Fee.objects.order_by("member_id", "-year", "-amount").distinct("member_id")
    undone = Payment.objects.filter(cause=Payment.Cause.MISTAKE, day=payment.day, bank_entry=payment.bank_entry)
    related = undone | possible_duplicate_payments(payment)
    return unpaid_fees() | Fee.objects.filter(Q(pk__in=latest.values("pk")) | Q(pk__in=related.values("fee")))


def disambiguate_member_names(members: Collection[Member]) -> dict[int, str]:
    """Return the members' names by primary key. Equal names get the company code or the number in the register."""
    counts = Counter(member.name.casefold() for member in members)
    names = {member.pk: member.name for member in members}
    for member in members:
        if counts[member.name.casefold()] > 1:
            names[member.pk] = f"{member.name} ({member.company_code or member.number})"
    return names
