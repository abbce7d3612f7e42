"""The form for the settings of fees, with a row for each class."""

from collections.abc import Sequence
from decimal import Decimal
from typing import Any

from django import forms
from django.http import QueryDict
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from stdnum import iban

from cluster_portal.base.counts import CountFormField
from cluster_portal.base.forms.editing import OptimisticLockForm, copy_data_with_value, state_of_fields
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.forms.wrapped_line import SingleLineField
from cluster_portal.base.money import ZERO, AmountField, euros
from cluster_portal.identity.current import identity
from members.fees.classes import classes_with_employee_ranges
from members.models import FeeClass, FeeSettings, Member

CLASSES_MAX = 15
SETTINGS_FIELDS = ("payee", "iban", "days_to_pay", "entry_fee")
CLASS_FIELDS = ("amount", "name_lt", "name_en", "from_employees")


class FeeClassRow(Prompts, forms.Form):
    """One class on the page of the settings. A row that is left empty stands for no class."""

    prompts = {"from_employees": gettext_lazy("Enter a whole number, such as 0 or 50, or leave it empty.")}

    # The primary key of the class that the row showed, so that members keep the class that was chosen for them.
    pk = forms.IntegerField(widget=forms.HiddenInput, required=False)
    amount = AmountField(label=gettext_lazy("Yearly fee, €"), required=False)
    name_lt = SingleLineField(label=gettext_lazy("Name of the class"), max_length=100, required=False)
    name_en = SingleLineField(label=gettext_lazy("In English (optional)"), max_length=100, required=False)
    from_employees = CountFormField(
        label=gettext_lazy("From this many employees"), min_value=0, max_value=1_000_000, required=False
    )
    remove = forms.BooleanField(label=gettext_lazy("Remove this class"), required=False)

    @property
    def is_blank(self) -> bool:
        """Return whether the row's fields have neither stored nor typed values."""
        values = [self[name].value() for name in CLASS_FIELDS]
        return all(value is None or not str(value).strip() for value in values)

    @property
    def has_class_to_keep(self) -> bool:
        return not self.is_blank and not self["remove"].data

    def clean(self) -> None:
        """Require the amount of a class, which may be zero."""
        if self.has_class_to_keep and self.cleaned_data.get("amount", ZERO) is None:
            self.add_error("amount", _("Enter the yearly fee, or 0 if these members pay none."))

    def values(self) -> dict[str, object]:
        return {name: self.cleaned_data[name] for name in CLASS_FIELDS}


class FeeSettingsForm(OptimisticLockForm):
    """The settings and all classes, which are saved together. The caller must hold the ledger's lock to save them."""

    prompts = {
        "payee": gettext_lazy("Enter the name of the account’s holder."),
        "iban": gettext_lazy("Enter the account’s number, which starts with the country’s code, such as LT."),
        "days_to_pay": gettext_lazy("Enter a number of days from 1 to 365."),
    }

    payee = SingleLineField(
        label=gettext_lazy("Payee’s legal name"),
        help_text=gettext_lazy("Exactly as at the bank, because banks compare it with the account."),
        max_length=140,
    )
    iban = forms.CharField(
        label=gettext_lazy("Account (IBAN)"),
        max_length=60,
        widget=forms.TextInput(attrs={"autocomplete": "off", "spellcheck": "false"}),
    )
    days_to_pay = CountFormField(
        label=gettext_lazy("Days to pay"),
        help_text=gettext_lazy("They count from the day on which a notice is sent."),
        min_value=1,
        max_value=365,
    )
    entry_fee = AmountField(label=gettext_lazy("Entry fee, € (optional)"), required=False)

    def __init__(self, data: QueryDict | None = None) -> None:
        """Load the stored settings and classes, and add blank rows for further classes."""
        self.stored = FeeSettings.current()
        self.classes = list(FeeClass.objects.all())
        super().__init__(data, initial=self._initial_settings(), state=self._stored_state())
        shown = [{"pk": fee_class.pk, **_field_values(fee_class, CLASS_FIELDS)} for fee_class in self.classes]
        shown += [{}] * (CLASSES_MAX - len(shown))
        self.rows = [FeeClassRow(data, initial=values, prefix=f"class-{index}") for index, values in enumerate(shown)]

    def _initial_settings(self) -> dict[str, object]:
        """Return the stored settings as people write them, or what a cluster without fees starts with."""
        if self.stored is None:
            return {"payee": identity().official_name_lt, "days_to_pay": FeeSettings().days_to_pay}
        written = {"iban": self.stored.iban_in_groups, "entry_fee": self.stored.entry_fee or None}
        return _field_values(self.stored, SETTINGS_FIELDS) | written

    def _stored_state(self) -> str:
        values, _classes = self._stored_values()
        for fee_class in self.classes:
            values |= {f"{fee_class.pk}-{name}": getattr(fee_class, name) for name in CLASS_FIELDS}
        return state_of_fields(values)

    def refresh_untouched_fields(self) -> None:
        """Refresh the classes too: one that somebody has removed is emptied, and a new one gets a spare row."""
        if self.stored is None:
            return
        super().refresh_untouched_fields()
        unshown = {fee_class.pk: fee_class for fee_class in self.classes}
        for row in self.rows:
            row.is_valid()  # This fills `cleaned_data`, which blank rows still lack.
            pk = row.cleaned_data.get("pk", 0)
            fee_class = unshown.pop(pk, None)
            for name, sent in row.cleaned_data.items():
                if self.is_as_shown(f"{pk}-{name}", sent):
                    row.data = copy_data_with_value(row.data, row.add_prefix(name), getattr(fee_class, name, None))
        for row, fee_class in zip(self.spare_class_rows, unshown.values(), strict=False):
            row.data = {row.add_prefix(name): getattr(fee_class, name) for name in ("pk", *CLASS_FIELDS)}

    def _stored_values(self) -> tuple[dict[str, object], list[dict[str, object]]]:
        """Return the values of the stored settings, and those of each class."""
        if self.stored is None:
            return {}, []
        return _field_values(self.stored, SETTINGS_FIELDS), [_field_values(one, CLASS_FIELDS) for one in self.classes]

    @property
    def visible_class_rows(self) -> list[FeeClassRow]:
        """Return the rows up to the last one that has any value, and at least the first."""
        last = max((index for index, row in enumerate(self.rows) if not row.is_blank), default=0)
        return self.rows[: last + 1]

    @property
    def spare_class_rows(self) -> list[FeeClassRow]:
        """Return the blank rows, which the page offers one after the other."""
        return self.rows[len(self.visible_class_rows) :]

    @property
    def is_flat_fee(self) -> bool:
        """Return whether the page needs to show only one amount, without the fields that tell classes apart."""
        first, *others = self.visible_class_rows
        described = [first[name].value() for name in ("name_lt", "name_en", "from_employees")]
        return not others and not first["remove"].value() and all(value in (None, "") for value in described)

    @property
    def class_rows(self) -> list[FeeClassRow]:
        return [row for row in self.rows if row.has_class_to_keep]

    def clean_iban(self) -> str:
        """Return the IBAN without spaces and in capitals. Its check digits reveal nearly every slip."""
        if not iban.is_valid(self.cleaned_data["iban"]):
            raise forms.ValidationError(_("This is not a valid IBAN. Compare it with a document from the bank."))
        return str(iban.compact(self.cleaned_data["iban"]))

    def clean_entry_fee(self) -> Decimal:
        return self.cleaned_data["entry_fee"] or ZERO

    def clean(self) -> dict[str, Any]:
        """Check the classes, and refuse the form once if it would overwrite what somebody has saved meanwhile."""
        self._validate_classes()
        self._validate_removals()
        if any(row.errors for row in self.class_rows):
            self.add_error(None, _("Nothing was saved. Correct what is marked below."))
        # The second of two presses finds its own values stored.
        if not self.errors and self._is_stored_already():
            return self.cleaned_data
        return super().clean()

    def _validate_classes(self) -> None:
        """Add an error to each row that cannot be told from another, or that leaves small members without a class."""
        rows = self.class_rows
        if not rows:
            self.add_error(None, _("Enter the yearly fee, or 0 if there is none."))
        names = set()
        rows_by_size: dict[int, FeeClassRow] = {}
        for row in rows:
            if row.errors:
                continue
            name = row.cleaned_data["name_lt"].casefold()
            size = row.cleaned_data["from_employees"]
            if len(rows) > 1 and (not name or name in names):
                row.add_error("name_lt", _("Give each class a name of its own."))
            names.add(name)
            if size in rows_by_size:
                row.add_error("from_employees", _("Another class starts from the same number."))
            elif size is not None:
                rows_by_size[size] = row
        if rows_by_size and min(rows_by_size) > 1 and not any(row.errors for row in rows):
            message = _("Let one class start from 0 employees, so that the smallest members have a class too.")
            # A first class without a number is most likely meant for the smallest members.
            smallest = rows[0] if rows[0].cleaned_data["from_employees"] is None else rows_by_size[min(rows_by_size)]
            smallest.add_error("from_employees", message)

    def _validate_removals(self) -> None:
        """Refuse to remove a class that was chosen for a current member, whose fee would change unnoticed."""
        kept_pks = {row.cleaned_data.get("pk") for row in self.class_rows}
        current = Member.objects.filter(status__in=[Member.Status.ACTIVE, Member.Status.SUSPENDED])
        for fee_class in self.classes:
            if fee_class.pk not in kept_pks and (members := current.filter(billing__fee_class=fee_class)):
                message = _(
                    "The class “%(name)s” cannot be removed, because it was chosen for these members: %(members)s."
                    " First choose another in their billing details."
                )
                self.add_error(None, message % {"name": fee_class, "members": ", ".join(map(str, members))})

    def _is_stored_already(self) -> bool:
        settings, classes = self._stored_values()
        if settings != {name: self.cleaned_data[name] for name in SETTINGS_FIELDS}:
            return False
        typed = [row.values() for row in self.class_rows]
        return len(typed) == len(classes) and all(values in classes for values in typed)

    def why_stale(self) -> str:
        """Return the error for an outdated page, which lists the settings that somebody else has saved meanwhile."""
        if self.stored is None:
            return _("While you were writing, somebody switched fees off. Save again to switch them on.")
        entry_fee = _("Entry fee")
        saved = [
            self.stored.payee,
            self.stored.iban_in_groups,
            f"{self['days_to_pay'].label} – {self.stored.days_to_pay}",
            f"{entry_fee} – {euros(self.stored.entry_fee)}",
            *(f"{one} – {euros(one.amount)}" for one in classes_with_employee_ranges()),
        ]
        return _(
            "While you were writing, %(who)s changed this page. It now says: %(what)s. What you typed is kept"
            " below. Saving again replaces only the fields that you changed."
        ) % {"who": _("somebody else"), "what": "; ".join(saved)}

    def save(self) -> None:
        """Store the settings, and make the classes those of the form."""
        if self._is_stored_already():
            return
        settings = {name: self.cleaned_data[name] for name in SETTINGS_FIELDS}
        FeeSettings.objects.update_or_create(pk=FeeSettings.PRIMARY_KEY, defaults=settings)
        unclaimed = {fee_class.pk for fee_class in self.classes}
        for row in self.class_rows:
            pk = row.cleaned_data["pk"]
            if pk in unclaimed:
                unclaimed.remove(pk)
                FeeClass.objects.filter(pk=pk).update(**row.values())
            else:
                FeeClass.objects.create(**row.values())
        FeeClass.objects.filter(pk__in=unclaimed).delete()


def _field_values(record: FeeSettings | FeeClass, names: Sequence[str]) -> dict[str, object]:
    return {name: getattr(record, name) for name in names}
