"""The step that changes how one member is billed."""

from typing import Any, cast

from django import forms
from django.contrib import messages
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404
from django.urls import reverse
from django.utils import timezone
from django.utils.text import capfirst
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.forms.editing import state_of_fields
from cluster_portal.base.money import euros
from cluster_portal.desk.admin import DeskAdmin, submitted_data
from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.desk.steps import Preview, Step
from members.fees.billing import ENTER_EMAIL, billing_details_of
from members.fees.classes import class_choices
from members.fees.desk.base import YEARS
from members.fees.mail.missed_notices import return_missed_notices_to_desk
from members.fees.yearly_amounts import suggest_yearly_fees
from members.models import Billing, Fee, FeeSettings, Member, User
from members.people.corrected_addresses import AddressCorrection


class ChangeBilling(Step[Member]):
    """Set a member's billing email, and choose its class by hand."""

    title = gettext_lazy("Billing details")
    button = gettext_lazy("Save")
    stale = gettext_lazy(
        "Somebody has just changed these details. Saving again replaces only the fields that you changed."
    )
    prompts = {"email": ENTER_EMAIL, "fee_class": gettext_lazy("Choose one of the classes in the list.")}

    email = Billing._meta.get_field("email").formfield(
        help_text=gettext_lazy("If it is empty, emails go to the main representatives, or else to the contact person.")
    )
    fee_class = forms.TypedChoiceField(
        label=capfirst(gettext_lazy("class of fee")),
        help_text=gettext_lazy("The class is used for new fees. Existing ones keep their amounts."),
        widget=forms.RadioSelect,
        coerce=int,
        empty_value=None,
        required=False,
    )

    @classmethod
    def serve(cls, fee_admin: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
        """Show the step's page, or lock the ledger and take the step. Raise Http404 if the cluster charges no fees."""
        fee_admin.lock_on_post(request)
        if not FeeSettings.objects.exists():
            raise Http404
        member = get_object_or_404(Member.objects.unmerged(), pk=pk)
        return fee_admin.run_step(
            request, cls(submitted_data(request), record=member, back=_return_url(request, member))
        )

    def __init__(self, *args: Any, record: Member, back: str, **kwargs: Any) -> None:
        self.billing = billing_details_of(record)
        self.back = back
        super().__init__(*args, record=record, **kwargs)
        self.initial.update(email=self.billing.email, fee_class=self.billing.fee_class_id or "")
        if choices := class_choices():
            cast(forms.ChoiceField, self.fields["fee_class"]).choices = [
                ("", _("By the number of employees")),
                *choices,
            ]
        else:
            del self.fields["fee_class"]

    def state(self) -> str:
        return state_of_fields({"email": self.billing.email, "fee_class": self.billing.fee_class_id})

    def preview(self) -> Preview:
        sentence = _(
            "The next notices and reminders go only to the billing email. So do those that have not yet reached the"
            " previous billing email."
        )
        return Preview([sentence])

    def take(self, by: User) -> str:
        """Save the member's billing email and class. The table's history records the change."""
        old_email = self.billing.email.lower()
        self.billing.email = self.cleaned_data["email"]
        if "fee_class" in self.fields:
            self.billing.fee_class_id = self.cleaned_data["fee_class"]
        self.billing.save()
        correction = AddressCorrection(self.record, old_email, self.billing.email.lower(), was_mistyped=False)
        return_missed_notices_to_desk(correction)
        sentences = [_("The billing details are saved: %(member)s.") % {"member": self.record}]
        if "fee_class" in self.changed_data and (differences := self._describe_fees_unlike_class()):
            self.message_level = messages.WARNING
            sentences += differences
        return " ".join(sentences)

    def _describe_fees_unlike_class(self) -> list[str]:
        """Return a sentence on each unpaid fee of this year or later whose amount is not that of the member's class."""
        message = _("%(fee)s stays at %(amount)s until you change its amount. In the new class it would be %(new)s.")
        yearly = Fee.objects.unpaid().filter(member=self.record, kind=Fee.Reason.YEARLY)
        sentences = []
        for fee in yearly.filter(year__gte=timezone.localdate().year):
            [suggested] = suggest_yearly_fees([self.record], fee.year)
            if suggested.amount is not None and suggested.amount != fee.amount:
                sentences.append(
                    message % {"fee": fee.title, "amount": euros(fee.amount), "new": euros(suggested.amount)}
                )
        return sentences

    def back_url(self) -> str:
        """Return the URL of the page that the coordinator came from."""
        return self.back


def _return_url(request: HttpRequest, member: Member) -> str:
    """Return the URL of the page that a parameter names, or else of the member or of all fees.

    `fee` names one of the member's fees. The others name the step that lacked an address, and its year.
    """
    for step in ("remind", "notices", "new-notices"):
        if request.GET.get(step, "") in map(str, YEARS):
            return reverse(f"admin:fees-{step}", args=[request.GET[step]])
    for fee_pk in Fee.objects.filter(member=member).values_list("pk", flat=True):
        if str(fee_pk) == request.GET.get("fee"):
            return reverse("admin:members_fee_overview", args=[fee_pk])
    if works_on(request.user, DeskArea.MEMBERS):
        return reverse("admin:members_member_overview", args=[member.pk])
    return reverse("admin:fees")
