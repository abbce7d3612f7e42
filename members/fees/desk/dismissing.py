"""The step that closes a statement's unanswered question without the statement."""

from django.http import HttpRequest, HttpResponse, QueryDict
from django.shortcuts import get_object_or_404, redirect
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from cluster_portal.desk.admin import DeskAdmin, submitted_data
from cluster_portal.desk.steps import Step
from members.models import DismissedEntry, FeeSettings, UnansweredEntry, User

DISMISSED = gettext_noop("An entry of a bank statement was dismissed.")


class DismissQuestion(Step[FeeSettings]):
    """Note that an unanswered entry is not to be recorded."""

    title = gettext_lazy("Dismiss the question")
    log_message = DISMISSED
    will_do = [
        gettext_lazy("No money is recorded. Do this only if the entry is not a fee, or is already recorded."),
        gettext_lazy("If a statement shows the entry again, you are asked again."),
    ]

    @classmethod
    def serve(cls, fee_admin: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
        """Show the step's page, or lock the ledger and take the step. A closed question leads back to the list."""
        fee_admin.lock_on_post(request)
        fee_settings = get_object_or_404(FeeSettings)
        entry = UnansweredEntry.objects.without_mistakes_or_duplicates().filter(pk=pk).first()
        if entry is None:
            return redirect("admin:fees-statement")
        return fee_admin.run_step(request, cls(submitted_data(request), record=fee_settings, entry=entry))

    def __init__(self, data: QueryDict | None, *, record: FeeSettings, entry: UnansweredEntry) -> None:
        """Create the form for this entry, whichever members it points to."""
        self.entry = entry
        self.rows = UnansweredEntry.objects.filter(key=entry.key)
        super().__init__(data, record=record)

    def take(self, by: User) -> str:
        """Remember the entry's key, and forget the question."""
        facts = {"day": self.entry.day, "amount": self.entry.amount, "is_answered": False}
        DismissedEntry.objects.get_or_create(key=self.entry.key, defaults=facts)
        self.rows.delete()
        return _(DISMISSED)

    def back_url(self) -> str:
        """Return the URL of the page that lists the unanswered questions."""
        return reverse("admin:fees-statement")

    def extra_context(self) -> dict[str, list[str]]:
        return {
            "also": [
                str(self.entry),
                *self.rows.without_mistakes_or_duplicates().values_list("member__name", flat=True),
            ]
        }
