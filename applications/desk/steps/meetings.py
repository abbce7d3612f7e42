"""The steps that record a meeting, add its minutes later, and take one application's record back."""

import re
from typing import Any, NamedTuple

from django import forms
from django.db.models import Model, Q
from django.urls import reverse
from django.utils.html import format_html
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from applications import emails
from applications.desk.steps.base import ApplicationStep
from applications.double_roles import describe_double_roles
from applications.models import Application, ApplicationHistory, Meeting, Status
from applications.terms import Progress
from applications.workflow import meetings
from cluster_portal.base.dates import day_until_now
from cluster_portal.base.forms.date_picker import DatePickerField
from cluster_portal.base.required import require_not_none
from cluster_portal.base.uploads.attachments import CheckedFileField
from cluster_portal.desk.admin import parse_pk
from cluster_portal.desk.steps import Preview, Step
from members.models import Member, User

OUTCOMES = {
    Status.APPROVED.value: Status.APPROVED.label,
    Status.REJECTED.value: Status.REJECTED.label,
    "": _("not discussed"),
}
# The page also lists these applications, so that the coordinator does not wonder where they are.
WAITING_ELSEWHERE = {
    Status.VOTING.value: _("Its vote is open, and that vote decides."),
    Status.INFORMATION_REQUESTED.value: _(
        "Your question is not answered yet. First record the answer, or that none came."
    ),
}
WORDS_BEFORE_NUMBER = re.compile(r"^(posėdžio |protokol\w+ |minutes )*(nr|no)[. ]+", re.IGNORECASE)


class _StepWithMinutes[RecordT: Model](Step[RecordT]):
    number = forms.CharField(
        label=_("Number of the minutes (optional)"),
        help_text=_("A new member’s public page shows it."),
        max_length=40,
        required=False,
    )
    scan = CheckedFileField(
        label=_("Scan of the minutes (optional)"),
        help_text=_("One PDF, picture or e-signed document. The voters can open it, but applicants cannot."),
        required=False,
    )

    def clean_number(self) -> str:
        """Keep "4" of "Protokolas Nr. 4", because each language adds its own words."""
        return WORDS_BEFORE_NUMBER.sub("", self.cleaned_data["number"])


class AgendaItem(NamedTuple):
    """An application on the page. With an `obstacle`, its field only keeps what was chosen, and is not recorded."""

    application: Application
    field: forms.BoundField
    obstacle: str


class RecordMeeting(_StepWithMinutes[Meeting]):
    """Record one meeting on all the applications that wait. Its `record` is an empty `Meeting`."""

    title = _("Record a meeting’s decisions")
    template = "admin/applications/application/meeting.html"
    prompts = {"day": _("Enter the day of the meeting.")}

    day = DatePickerField(
        label=_("Day of the meeting"),
        help_text=_("A new member’s public page shows it, and it cannot be corrected after the admission."),
        validators=[day_until_now],
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """List the undecided applications, and those that were chosen but have moved on since the page was opened."""
        super().__init__(*args, **kwargs)
        chosen_names = [name for name in self.data if name.startswith("outcome_") and self.data[name]]
        chosen_pks = [parse_pk(Application, name.removeprefix("outcome_")) for name in chosen_names]
        is_listed = Q(status__in=[*meetings.record_decision.sources, *WAITING_ELSEWHERE]) | Q(pk__in=chosen_pks)
        self.agenda = []
        for application in Application.objects.filter(is_listed, submitted_at__isnull=False).order_by("submitted_at"):
            name = f"outcome_{application.pk}"
            self.fields[name] = forms.ChoiceField(
                label=str(application),
                help_text=" ".join(describe_double_roles(application)),
                choices=OUTCOMES,
                initial="",
                required=False,
                widget=forms.RadioSelect,
            )
            obstacle = WAITING_ELSEWHERE.get(application.status) or meetings.record_decision.refusal(application)
            self.agenda.append(AgendaItem(application, self[name], str(obstacle or "")))
        self.chosen = [item for item in self.agenda if item.field.data]
        self.outcomes = {item.application: item.field.data for item in self.chosen if not item.obstacle}

    def obstacles(self) -> list[str]:
        if message := meetings.why_no_meetings():
            return [message]
        if not self.agenda:
            return [gettext("No application is waiting for a decision.")]
        if self.chosen and all(item.application.meeting_id for item in self.chosen):
            return [
                gettext(
                    "These decisions are already recorded. To correct one, first cancel it on its application’s page."
                ),
                *(f"{item.application} – {item.application.get_status_display()}" for item in self.chosen),
            ]
        return []

    def clean(self) -> dict[str, Any]:
        cleaned = super().clean()
        if not self.outcomes:
            self.add_error(None, gettext("Choose what the meeting decided on at least one application."))
        for application in self.outcomes:
            if "day" in cleaned and (message := meetings.why_day_is_too_early(application, cleaned["day"])):
                self.add_error(f"outcome_{application.pk}", message)
        return cleaned

    def fingerprint(self) -> str:
        """Return a text that identifies what a valid form would record.

        It includes the length of the applications' history, so that resending an old form cannot restore a decision
        that has been cancelled.
        """
        outcomes = [f"{application.pk}:{outcome}" for application, outcome in self.outcomes.items()]
        history_length = ApplicationHistory.objects.filter(pgh_obj__in=list(self.outcomes)).count()
        return f"{self.cleaned_data['day']} {','.join(outcomes)} {history_length}"

    def is_valid(self) -> bool:
        """Accept only the day and the decisions that the preview has shown."""
        return super().is_valid() and self.data.get("previewed") == self.fingerprint()

    def preview(self) -> Preview:
        if not super().is_valid():
            return Preview([])
        meeting = meetings.find_or_build_meeting(self.cleaned_data["day"], self.cleaned_data["number"])
        sentences = [gettext("Decision: %(meeting)s") % {"meeting": meeting}]
        for application, field, obstacle in self.agenda:
            outcome = OUTCOMES[field.data or ""]
            if obstacle:
                outcome = _("nothing is recorded; see why below")
            sentences.append(format_html("{} – <strong>{}</strong>", application, outcome))
        if meeting.pk:
            sentences.append(gettext("This meeting is on record already. A new number or scan replaces the old one."))
        sentences.append(
            gettext("Applicants get no email yet. They see an approval at once, and a rejection only when you send it.")
        )
        return Preview(sentences, emails.result_recipients(Member.objects.founders(), list(self.outcomes)))

    def take(self, by: User) -> str:
        data = self.cleaned_data
        meetings.record_meeting(self.outcomes, by, data["day"], data["number"], data["scan"])
        return gettext(
            "The meeting’s decisions are recorded. No applicant has been emailed yet: open each application."
        )

    def back_url(self) -> str:
        return reverse("admin:applications_application_open")


class AddMinutes(_StepWithMinutes[Application]):
    """Add or correct the minutes of the meeting that decided the application, however much later."""

    title = _("The meeting’s minutes")
    button = _("Save")
    log_message = gettext_noop("The meeting’s minutes were changed")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        meeting = self.record.meeting or Meeting()
        self.initial["number"] = meeting.number
        if hasattr(meeting, "scan"):
            label = gettext("Remove the present scan: %(name)s") % {"name": meeting.scan}
            self.fields["remove_scan"] = forms.BooleanField(label=label, required=False)

    @classmethod
    def obstacle(cls, record: Application) -> str:
        if record.meeting_id is None:
            return gettext("No meeting has decided on this application.")
        return ""

    def state(self) -> str:
        return str(Meeting.objects.filter(applications=self.record).values_list("pk", "number", "scan").first())

    def preview(self) -> Preview:
        sentence = gettext("The number and the scan apply to all applications of this meeting. Nobody gets an email.")
        return Preview([str(self.record.meeting), sentence])

    def take(self, by: User) -> str:
        data = self.cleaned_data
        meeting = require_not_none(self.record.meeting)
        meeting.number = data["number"]
        meetings.save_with_scan(meeting, data["scan"], remove_scan=data.get("remove_scan", False))
        return gettext("The minutes are saved.")


class TakeBackRecord(ApplicationStep):
    verb = meetings.take_back_record
    is_rare = True
    title = _("Cancel the recorded decision")
    done = _("The record is cancelled. The application is waiting for a decision again.")

    def preview(self) -> Preview:
        sentences = [
            gettext("This application will be waiting for a decision again. The meeting’s other decisions stay."),
            gettext("The history keeps both the record and its cancellation."),
        ]
        if Progress(self.record).was_told:
            sentences.append(
                gettext("The applicant is emailed that the decision is being reviewed, and asked not to pay or sign.")
            )
        elif self.record.status == Status.APPROVED:
            sentences.append(gettext("The applicant gets no email, but may have seen the approval on its page."))
        return Preview(sentences, emails.result_recipients(Member.objects.founders(), [self.record]))
