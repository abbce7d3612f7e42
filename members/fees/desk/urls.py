"""The URLs of the fees at the desk, which are all below `/admin/fees/`."""

from collections.abc import Callable
from functools import partial

from django.http import HttpResponseBase
from django.urls import URLPattern

from cluster_portal.desk.admin import desk_admin_for
from cluster_portal.desk.site import CoordinatorSite
from cluster_portal.desk.steps import Step
from members.fees.desk import (
    amounts,
    billing,
    creating,
    deferring,
    dismissing,
    erasing,
    invoice,
    payments,
    refunds,
    reminding,
    sending,
    settings,
    statement,
    undoing,
    workbook,
    year,
)
from members.models import Fee

# Each page has its path, its URL name and its view. A view gets the admin of fees before the request.
PAGES: list[tuple[str, str, Callable[..., HttpResponseBase]]] = [
    ("", "fees", year.year_page),
    ("statement/", "fees-statement", statement.statement_page),
    ("statement/sample/", "fees-sample-statement", statement.download_sample),
    ("questions/<int:pk>/dismiss/", "fees-dismiss", dismissing.DismissQuestion.serve),
    ("<int:year>/propose/", "fees-propose", creating.CreateYearlyFees.serve),
    ("<int:year>/add/", "fees-add", creating.AddFee.serve),
    ("settings/", "fees-settings", settings.settings_page),
    ("settings/off/", "fees-off", settings.SwitchFeesOff.serve),
    ("<int:year>/mark-paid/", "fees-mark-paid", payments.MarkSeveralPaid.serve),
    ("<int:year>/notices/", "fees-notices", sending.SendNotices.serve),
    ("<int:year>/new-notices/", "fees-new-notices", sending.ReplaceNotices.serve),
    ("<int:year>/remind/", "fees-remind", reminding.RemindMembers.serve),
    ("notices/<int:pk>/pdf/", "fees-notice-pdf", sending.notice_pdf),
    ("members/<int:pk>/billing/", "fees-billing", billing.ChangeBilling.serve),
    ("payments/<int:pk>/erase-payer/", "fees-erase-payer", erasing.ErasePayer.serve),
    ("<int:year>/workbook/", "fees-workbook", workbook.download),
    ("payments/<int:pk>/undo/", "fees-undo", undoing.undo_page),
    ("credits/<int:pk>/undo/", "fees-undo-credit", refunds.UndoRefundedCredit.serve),
]
# These steps act on one fee. A step's URL name is "fee-" and its key.
STEPS: dict[str, type[Step[Fee]]] = {
    "notice": sending.SendOneNotice,
    "pay": payments.RecordPayment,
    "amount": amounts.ChangeAmount,
    "waive": amounts.WaiveFee,
    "defer": deferring.DeferFee,
    "invoice": invoice.NoteInvoice,
}


def urls(site: CoordinatorSite) -> list[URLPattern]:
    """Return the URL patterns of all pages about fees. Only the staff who work on fees may open them."""
    fee_admin = desk_admin_for(Fee)
    patterns = [fee_admin.route(f"fees/{route}", partial(view, fee_admin), name) for route, name, view in PAGES]
    for name, step in STEPS.items():
        view = partial(fee_admin.step_view, step=step)
        patterns.append(fee_admin.route(f"fees/<int:pk>/{name}/", view, f"fee-{name}"))
    return patterns
