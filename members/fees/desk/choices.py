"""Form fields for choosing among unpaid fees."""

from django import forms

from cluster_portal.base.money import euros
from members.models import Fee
from members.models.fees import FeeQuerySet


class UnpaidFeeField(forms.ModelChoiceField):
    """A choice of one fee, labelled with what is left to pay."""

    def label_from_instance(self, obj: Fee) -> str:
        """Return the member, what the fee is for, and what is left of it."""
        return f"{obj} – {euros(obj.left)}"


class UnpaidFeesField(forms.ModelMultipleChoiceField, UnpaidFeeField):
    """A choice of several fees, each labelled with what is left to pay."""

    widget = forms.CheckboxSelectMultiple


def unpaid_fees() -> FeeQuerySet:
    """Return the fees of which something is left to pay, in the order of their members' names."""
    return Fee.objects.unpaid().select_related("member").order_by("member__sort_key", "year", "pk")
