"""Steps for asking the applicant a question, recording the answer, and removing a file that was recorded wrongly."""

from datetime import timedelta
from typing import Any, cast

from django import forms
from django.conf import settings
from django.db.models import QuerySet
from django.utils import timezone
from django.utils.translation import gettext, gettext_noop, ngettext
from django.utils.translation import gettext_lazy as _

from applications import emails
from applications.desk.steps.base import ApplicationStep
from applications.models import Application, Attachment, Status
from applications.workflow import joining
from cluster_portal.base.forms.date_picker import DatePickerField
from cluster_portal.base.forms.textarea import textarea_field
from cluster_portal.base.uploads.attachments import CheckedFile
from cluster_portal.base.uploads.documents import DocumentsField, RemovedFilesField
from cluster_portal.desk.steps import Preview, Step
from members.models import User


class RequestInformation(ApplicationStep):
    """Send the applicant a question, or replace the question that is still unanswered."""

    verb = joining.request_information
    title = _("Ask the applicant")
    title_in = {Status.INFORMATION_REQUESTED: _("Ask again or set a new date")}
    button = _("Send the question")
    done = _("The question was sent to the applicant.")

    prompts = {
        "question": _("Write what the applicant should clarify."),
        "answer_by": _("Enter the last day for the answer."),
    }

    question = textarea_field(
        _("What should the applicant clarify?"),
        _("The applicant reads exactly these words. The founders will read the question and the answer."),
    )

    section = forms.ChoiceField(
        label=_("Which section is it about?"),
        help_text=_("The applicant sees the question there, above the fields."),
        required=False,
    )
    answer_by = DatePickerField(
        label=_("Until when may the applicant answer?"),
        help_text=_(
            "Reminders are sent one week before and again one day before. If you set no date, the applicant has two"
            " weeks."
        ),
        required=False,
        validators=[joining.validate_answer_deadline],
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        sections = [("", _("The whole application")), *self.record.section_choices]
        cast(forms.ChoiceField, self.fields["section"]).choices = sections
        if self.record.status == Status.INFORMATION_REQUESTED:
            self.initial.setdefault("question", self.record.information_request)
            self.initial.setdefault("section", self.record.question_section)
        self.initial.setdefault("answer_by", timezone.localdate() + timedelta(days=joining.DAYS_TO_ANSWER))

    @classmethod
    def is_usual_for(cls, application: Application) -> bool:
        """Return whether the applicant has missed the date for an answer."""
        return application.status == Status.INFORMATION_REQUESTED and application.waits_for_coordinator

    def preview(self) -> Preview:
        if self.record.status == Status.INFORMATION_REQUESTED:
            effect = _("The applicant gets this question in place of the earlier one.")
        else:
            effect = _(
                "The status becomes “information requested”; the applicant can change the application and answer."
            )
        sentences = [effect, _("The application can be decided once the answer has arrived.")]
        return Preview(sentences, recipients=emails.applicant_recipients(self.record))


class RecordAnswer(ApplicationStep):
    verb = joining.record_answer
    usual_in = (Status.INFORMATION_REQUESTED,)
    title = _("Record the applicant’s answer")
    button = _("Record the answer")
    done = _("The answer is recorded.")

    prompts = {"answer": _("Write what the applicant answered.")}

    answer = textarea_field(
        _("What did the applicant answer by email or phone?"),
        _("The founders and the applicant will read this as its answer."),
    )
    documents = DocumentsField(
        label=_("Files that the applicant sent"),
        help_text=_("The applicant and those who decide can open them."),
        required=False,
    )
    documents.widget.attrs["data-too-much"] = _(
        "These files are too large to send at once. Choose fewer or smaller ones, and save."
    )

    def clean_documents(self) -> list[CheckedFile]:
        files = self.cleaned_data["documents"]
        if len(files) > settings.ATTACHMENTS_MAX:
            most = settings.ATTACHMENTS_MAX
            message = ngettext(
                "At most %(count)d file can be attached.", "At most %(count)d files can be attached.", most
            )
            raise forms.ValidationError(message % {"count": most})
        return files

    def preview(self) -> Preview:
        return Preview(
            [
                _("The answer is filed under this question: %(question)s")
                % {"question": self.record.information_request},
                _("The status becomes “%(status)s” again.") % {"status": Status.SUBMITTED.label},
            ]
        )


class RemoveRecordedFiles(Step[Application]):
    """Remove files that came with a recorded answer, in any status. The applicant's own files are not offered."""

    title = _("Remove files")
    log_message = gettext_noop("Files that were attached by mistake were removed")
    is_final = True
    will_do = [_("The files that you tick are deleted from the application. Nobody gets an email.")]

    removed = RemovedFilesField(label=_("Files that you attached with an answer"))

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        cast(RemovedFilesField, self.fields["removed"]).choices = self.record.recorded_files.values_list("pk", "name")

    @classmethod
    def obstacle(cls, record: Application) -> str:
        if record.recorded_files.exists():
            return ""
        return gettext("The application has no file that you attached with an answer.")

    def clean_removed(self) -> QuerySet[Attachment]:
        files = self.record.recorded_files.filter(pk__in=self.cleaned_data["removed"])
        if not files:
            raise forms.ValidationError(gettext("Choose a file."))
        return files

    def take(self, by: User) -> str:
        for file in self.cleaned_data["removed"]:
            self.record.revisions.all().forget_file(file)
            file.delete()
        return gettext("The files are removed.")
