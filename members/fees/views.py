"""The page under "My organisation" on which a member's main representatives see its fees."""

from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.utils.translation import gettext as _
from django.views.decorators.http import require_safe

from cluster_portal.base.text.bilingual import current_language
from cluster_portal.desk.admin import submitted_data
from members.fees.account import load_member_account
from members.fees.billing import BillingEmailForm, billing_details_of
from members.fees.collectable import notices_with_old_account
from members.fees.notice_pdf import pdf_response
from members.models import FeeSettings, Member, PaymentNotice
from members.organisation.views import member_editor_required
from members.organisation.yearly_confirmation import may_act_as_owner
from members.permissions import is_owner, logged_in_user_or_403, members_editable_by


@member_editor_required
def organisation_fees(request: HttpRequest, member: Member) -> HttpResponse:
    """Show a main representative what the member has to pay and has paid, and save its billing email."""
    if not may_act_as_owner(request, logged_in_user_or_403(request), member):
        raise PermissionDenied
    fee_settings = FeeSettings.current()
    if fee_settings is None:
        raise Http404
    form = BillingEmailForm(submitted_data(request), instance=billing_details_of(member))
    if form.is_valid():
        email = form.save().email
        if email:
            messages.success(request, _("Payment notices will go to %(email)s.") % {"email": email})
        else:
            messages.success(request, _("Payment notices will go to the main representatives."))
        return redirect("organisation-fees", member.slug)
    context = {
        "member": member,
        "account": load_member_account(member),
        "fee_settings": fee_settings,
        "form": form,
        "withheld_notices": notices_with_old_account().filter(fee__member=member),
    }
    return render(request, "members/fees/own.html", context)


@require_safe
def organisation_notice_pdf(request: HttpRequest, slug: str, pk: int) -> HttpResponseBase:
    """Serve the PDF of one of the member's notices to a main representative."""
    member = members_editable_by(request.user).filter(addresses=slug).first()
    if member is None or not is_owner(logged_in_user_or_403(request), member):
        raise PermissionDenied
    notice = get_object_or_404(PaymentNotice.objects.select_related("fee"), fee__member=member, pk=pk)
    return pdf_response(notice, current_language())
