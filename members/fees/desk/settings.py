"""The desk's page for the settings of fees, and the step that switches fees off."""

from django.contrib import admin, messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import URLPattern, path, reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.desk.admin import DeskAdmin, submitted_data
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.desk.steps import Step
from members.fees.applicants import find_paying_applicants
from members.fees.collectable import fees_with_old_account
from members.fees.desk.settings_form import FeeSettingsForm
from members.fees.permissions import may_open_fees
from members.models import Billing, Fee, FeeClass, FeeSettings, StatementPeriod, UnansweredEntry, User


def settings_page(fee_admin: DeskAdmin, request: HttpRequest) -> HttpResponse:
    """Show or save the settings. The first save switches fees on."""
    fee_admin.lock_on_post(request)
    form = FeeSettingsForm(submitted_data(request))
    if not form.is_valid():
        return fee_admin.show(
            request,
            "admin/members/fee/settings.html",
            _("Settings of fees"),
            status=422 if form.is_bound else None,
            form=form,
            may_switch_off=form.stored and not SwitchFeesOff.obstacle(form.stored),
        )
    form.save()
    if form.stored is None:
        messages.success(request, _("Fees are switched on. Nothing has been sent to members."))
        return redirect("admin:fees")
    messages.success(request, _("Saved. Fees that have been proposed keep their amounts."))
    is_new_account = FeeSettings.objects.exclude(payee=form.stored.payee, iban=form.stored.iban).exists()
    if is_new_account and (fees_with_old_account().exists() or find_paying_applicants()):
        return redirect("admin:fees-new-notices", timezone.localdate().year)
    return redirect("admin:fees")


class SwitchFeesOff(Step[FeeSettings]):
    """Remove the settings of a cluster that has not charged any fee."""

    title = gettext_lazy("Switch fees off")
    is_final = True
    will_do = [
        gettext_lazy("The account, the amounts and the members’ billing details are removed."),
        gettext_lazy("Fees disappear from the desk and from the public pages. You can set them again in the settings."),
    ]

    @classmethod
    def serve(cls, fee_admin: DeskAdmin, request: HttpRequest) -> HttpResponse:
        """Show the step's page, or lock the ledger and take the step."""
        fee_admin.lock_on_post(request)
        fee_settings = FeeSettings.current()
        if fee_settings is None:
            return redirect("admin:fees-settings")
        return fee_admin.run_step(request, cls(submitted_data(request), record=fee_settings))

    @classmethod
    def obstacle(cls, record: FeeSettings) -> str:
        """Return a refusal if an applicant was asked to pay, or any fee exists, even of a member entered by mistake."""
        if Fee._base_manager.exists():
            return _("Members have been charged fees, and those stay on record.")
        if find_paying_applicants():
            return _("An applicant has been asked for the entry fee, and its application is still open.")
        return ""

    def take(self, by: User) -> str:
        Billing.objects.all().delete()
        FeeClass.objects.all().delete()
        StatementPeriod.objects.all().delete()
        UnansweredEntry.objects.all().delete()
        self.record.delete()
        return _("Fees are switched off.")

    def back_url(self) -> str:
        return reverse("admin:fees-settings")

    def success_url(self) -> str:
        return reverse("admin:settings")


@admin.register(FeeSettings)
class FeeSettingsAdmin(DeskAdmin):
    """The admin through which the desk's log shows changes of the settings. Its URLs lead to `settings_page`."""

    section = "settings"
    area = DeskArea.FEES
    list_title = change_title = gettext_lazy("Settings of fees")

    def has_view_permission(self, request: HttpRequest, obj: object = None) -> bool:
        """Keep the settings out of the log of a cluster that charges no fees."""
        return may_open_fees(request)

    def get_urls(self) -> list[URLPattern]:
        """Return only the two URLs to which the desk links, without Django's forms."""
        view = self.admin_site.admin_view(self.redirect_to_settings)
        return [
            path("", view, name="members_feesettings_changelist"),
            path("<int:pk>/change/", view, name="members_feesettings_change"),
        ]

    def redirect_to_settings(self, request: HttpRequest, pk: int | None = None) -> HttpResponse:
        return redirect("admin:fees-settings")
