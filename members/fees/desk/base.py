"""What the steps about fees share."""

from typing import Any

from django.http import Http404, HttpRequest, HttpResponse
from django.urls import reverse

from cluster_portal.desk.admin import DeskAdmin, submitted_data
from cluster_portal.desk.steps import Step
from members.models import Fee, FeeSettings

# Fees can be for these years. The limits only keep nonsense out of URLs and forms.
YEARS = range(2000, 2100)


def year_url(year: int) -> str:
    return f"{reverse('admin:fees')}?year={year}"


def row_url(fee: Fee) -> str:
    return f"{year_url(fee.year)}&row={fee.pk}#fee-{fee.pk}"


class FeeStep(Step[Fee]):
    """A step on one fee. It is refused once if the fee was changed or paid while its page was open."""

    def state(self) -> str:
        """Return a fingerprint of the fee's amounts, last day and payments, by which an outdated page is detected."""
        fee = self.record
        return f"{fee.amount} {fee.paid} {fee.due_on} {fee.payments.count()}"

    def back_url(self) -> str:
        return row_url(self.record)

    def success_url(self) -> str:
        """Return the URL of the page of the fee's year. It has no anchor, so that the message at the top is seen."""
        return year_url(self.record.year)


class YearStep(Step[FeeSettings]):
    """A step on many fees, which starts from the page of a year. `serve` is its view."""

    def __init__(self, *args: Any, year: int, **kwargs: Any) -> None:
        self.year = year
        super().__init__(*args, **kwargs)

    @classmethod
    def serve(cls, fee_admin: DeskAdmin, request: HttpRequest, year: int) -> HttpResponse:
        """Show the step's page, or lock the ledger and take the step. Raise Http404 if the cluster charges no fees."""
        fee_admin.lock_on_post(request)
        fee_settings = FeeSettings.current()
        if fee_settings is None or year not in YEARS:
            raise Http404
        initial = {name: value for name, value in request.GET.items() if name in cls.initial_from_query}
        return fee_admin.run_step(
            request, cls(submitted_data(request), record=fee_settings, year=year, initial=initial)
        )

    def back_url(self) -> str:
        return year_url(self.year)
