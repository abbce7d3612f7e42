"""The page on which a bank statement is uploaded, reviewed and saved.

The file shows all of the cluster's income and wages, so the server keeps none of it. Between the upload and saving, its
credits and possible refunds travel in the review's form, signed for the user who uploaded them.
"""

from datetime import date, datetime
from decimal import Decimal
from typing import ClassVar

from django import forms
from django.conf import settings
from django.contrib import messages
from django.core import signing
from django.core.files.uploadedfile import UploadedFile
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.requests.downloads import download_response
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.desk.steps import StepRefused
from members.fees.applicants import find_paying_applicants
from members.fees.demo_statement import has_sample, sample_statement
from members.fees.desk.base import year_url
from members.fees.desk.dismissing import DISMISSED
from members.fees.desk.statement_review import StatementReview
from members.fees.desk.statement_tables import ReviewPage
from members.fees.desk.statement_texts import describe_saved_review
from members.fees.ledger import lock_ledger
from members.fees.statements import camt, reading
from members.fees.statements.debits import keep_possible_refunds
from members.fees.statements.matching import own_ibans
from members.fees.statements.periods import AccountPeriod, days_of_oldest_unpaid_notices, find_gaps, gap_warnings
from members.fees.statements.reading import Statement, StatementEntry
from members.models import FeeSettings, UnansweredEntry, User
from members.permissions import logged_in_user_or_403

# The review's form needs up to this many bytes for the coordinator's answers, beside the statement.
ANSWERS_BYTES = 200_000


class StatementForm(Prompts, forms.Form):
    """The form for uploading a statement. When it is valid, it has the `statement` and its `packed` form."""

    prompts: ClassVar = {"file": gettext_lazy("Choose a file.")}

    file = forms.FileField(
        label=gettext_lazy("Statement file"),
        help_text=gettext_lazy("You will see the payments before they are saved. The file itself is not kept."),
        widget=forms.FileInput(attrs={"accept": ".xml,text/xml,application/xml"}),
    )

    def __init__(self, request: HttpRequest) -> None:
        if request.method == "POST" and "statement" not in request.POST:
            super().__init__(request.POST, request.FILES)
        else:
            super().__init__()
        self.user = logged_in_user_or_403(request)
        self.fields["file"].widget.attrs["data-bytes-max"] = reading.BYTES_MAX
        self.fields["file"].widget.attrs["data-too-much"] = reading.TOO_LARGE % {"max": reading.MEGABYTES_MAX}

    def clean_file(self) -> UploadedFile:
        """Read the statement, and refuse one whose credits the review's form could not carry."""
        upload: UploadedFile = self.cleaned_data["file"]
        self.statement = keep_possible_refunds(reading.read_statement(upload.read(reading.BYTES_MAX + 1), own_ibans()))
        self.packed = _sign_statement(self.statement, self.user)
        if len(self.packed) + ANSWERS_BYTES > settings.DATA_UPLOAD_MAX_MEMORY_SIZE:
            raise forms.ValidationError(reading.REFUSALS[camt.EXIT_TOO_MANY])
        return upload


def statement_page(fee_admin: DeskAdmin, request: HttpRequest) -> HttpResponse:
    """Ask for a statement, show the review of an uploaded one, or save a reviewed one."""
    fee_settings = FeeSettings.current()
    if fee_settings is None:
        raise Http404
    form = StatementForm(request)
    if form.is_valid():
        review = StatementReview(form.statement)
        if not review.has_too_many_questions:
            return _show_review(fee_admin, request, review, form.packed)
        form.add_error("file", reading.REFUSALS[camt.EXIT_TOO_MANY])
    if "statement" in request.POST:
        try:
            statement = _load_signed_statement(request.POST["statement"], logged_in_user_or_403(request))
        except signing.BadSignature:
            messages.error(request, _("This page was out of date, so nothing was saved. Upload the statement again."))
            return redirect("admin:fees-statement")
        return _handle_review_submission(fee_admin, request, statement)
    unanswered = list(UnansweredEntry.objects.without_mistakes_or_duplicates().select_related("member"))
    gap_days = [timezone.localdate(gap.start) for gap in find_gaps()]
    unread_from = fee_settings.statement_until or days_of_oldest_unpaid_notices().get(fee_settings.iban)
    needed_days = [unread_from, *gap_days, *(entry.day for entry in unanswered)]
    return fee_admin.show(
        request,
        "admin/members/fee/statement.html",
        _("Upload a bank statement"),
        form=form,
        fee_settings=fee_settings,
        gaps=gap_warnings(fee_settings),
        unanswered=unanswered,
        first_day=min(filter(None, needed_days), default=None),
        has_sample=has_sample(),
        back=reverse("admin:fees"),
    )


def download_sample(fee_admin: DeskAdmin, request: HttpRequest) -> HttpResponse:
    """Serve the demo's sample statement."""
    if not has_sample():
        raise Http404
    return download_response(sample_statement(), "pavyzdinis-israsas.xml")


def _handle_review_submission(fee_admin: DeskAdmin, request: HttpRequest, statement: Statement) -> HttpResponse:
    """Save the reviewed statement, or show the review again with the coordinator's choices."""
    wants_to_save = "open" not in request.POST
    if wants_to_save:
        lock_ledger()
    review = StatementReview(statement, request.POST)
    if wants_to_save and not review.problem:
        try:
            review.save(by=logged_in_user_or_403(request))
        except StepRefused as refusal:
            review.problem = str(refusal)
        else:
            if review.newly_dismissed_count:
                fee_admin.log_change(request, FeeSettings.objects.get(), DISMISSED)
            messages.add_message(
                request, messages.SUCCESS if review.entries_to_record else messages.INFO, describe_saved_review(review)
            )
            years = {fee.year for _finding, booking in review.entries_to_record for fee, _amount in booking.shares}
            if years and timezone.localdate().year not in years:
                return redirect(year_url(max(years)))
            return redirect("admin:fees")
    return _show_review(fee_admin, request, review, request.POST["statement"])


def _show_review(fee_admin: DeskAdmin, request: HttpRequest, review: StatementReview, packed: str) -> HttpResponse:
    """Render the review, whose form carries the `packed` statement."""
    return fee_admin.show(
        request,
        "admin/members/fee/statement_review.html",
        _("Check the payments"),
        review=review,
        page=ReviewPage(review),
        gaps=gap_warnings(FeeSettings.objects.get(), review.statement.periods),
        applicants=find_paying_applicants(),
        may_open_applications=works_on(request.user, DeskArea.APPLICATIONS),
        packed=packed,
        back=reverse("admin:fees"),
    )


def _sign_statement(statement: Statement, user: User) -> str:
    """Return the statement as compressed text that only this user can send back, and nobody can change."""
    entries = [vars(entry) | {"day": str(entry.day), "amount": str(entry.amount)} for entry in statement.entries]
    days = {"first_day": str(statement.first_day or ""), "last_day": str(statement.last_day or "")}
    periods = [(iban, start.isoformat(), end.isoformat()) for iban, start, end in statement.periods]
    values = vars(statement) | days | {"entries": entries, "periods": periods}
    return signing.dumps(values, salt=_salt(user), compress=True)


def _load_signed_statement(packed: str, user: User) -> Statement:
    """Return what `_sign_statement` was given. Raise BadSignature if it was changed or is another user's."""
    values = signing.loads(packed, salt=_salt(user))
    values["entries"] = [
        StatementEntry(**entry | {"day": date.fromisoformat(entry["day"]), "amount": Decimal(entry["amount"])})
        for entry in values["entries"]
    ]
    for name in ("first_day", "last_day"):
        values[name] = date.fromisoformat(values[name]) if values[name] else None
    values["periods"] = [
        AccountPeriod(iban, datetime.fromisoformat(start), datetime.fromisoformat(end))
        for iban, start, end in values.get("periods", ())
    ]
    return Statement(**values)


def _salt(user: User) -> str:
    """Return the salt that binds a signature to this page and this user."""
    return f"fees.statement:{user.pk}"
