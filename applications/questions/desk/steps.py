"""The base of the steps on an open written vote, and those that extend it, cancel it or add remarks."""

from datetime import date, timedelta
from hashlib import sha256
from typing import ClassVar

from django import forms
from django.urls import reverse
from django.utils.formats import date_format
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from applications.models import Question
from applications.models.question import TEXT_LENGTH
from applications.questions import workflow
from applications.questions.desk.forms import CHOOSE_LAST_DAY, WRITE_THE_REASON, reason_field
from applications.workflow import balloting
from applications.workflow.transitions import Verb
from cluster_portal.base.dates import short_date
from cluster_portal.base.forms.date_picker import DatePickerField
from cluster_portal.base.forms.textarea import textarea_field
from cluster_portal.desk.steps import Preview, Step
from members.models import User


class QuestionStep(Step[Question]):
    verb: ClassVar[Verb]

    @classmethod
    def obstacle(cls, record: Question) -> str:
        if refusal := cls.verb.refusal(record):
            return refusal.message
        return ""

    def back_url(self) -> str:
        return reverse("admin:question", args=[self.record.pk])


class ExtendQuestion(QuestionStep):
    """Move the last day. The form asks for the day itself, so that sending it twice cannot add the time twice."""

    verb = balloting.extend_voting
    title = _("Extend the vote")
    stale = _("The vote has been extended since you opened this page. Check whether it needs still more time.")
    prompts = {"last_day": CHOOSE_LAST_DAY, "reason": WRITE_THE_REASON}

    last_day = DatePickerField(label=_("New last day"))
    reason = reason_field()

    def state(self) -> str:
        return self.record.ballot.last_day.isoformat()

    def clean_last_day(self) -> date:
        day: date = self.cleaned_data["last_day"]
        first = self.record.ballot.last_day + timedelta(days=1)
        last = self.record.ballot.last_day + timedelta(days=workflow.MOST_VOTING_DAYS)
        if not first <= day <= last:
            message = gettext("Choose a day from %(first)s to %(last)s.")
            raise forms.ValidationError(message % {"first": short_date(first), "last": short_date(last)})
        return day

    def preview(self) -> Preview:
        day = date_format(self.record.ballot.last_day, "DATE_FORMAT")
        return Preview(
            [
                gettext("The last day is now %(day)s.") % {"day": day},
                gettext("Those who vote get an email with the new day and your reason."),
                gettext("Votes already cast stay and may be changed."),
            ]
        )

    def take(self, by: User) -> str:
        added = self.cleaned_data["last_day"] - self.record.ballot.last_day
        self.verb(self.record, by, added.days, self.cleaned_data["reason"])
        return gettext("The vote was extended; those who vote are being notified.")


class CancelQuestion(QuestionStep):
    """End a vote without a decision."""

    verb = workflow.cancel_question
    title = _("Cancel the vote")
    is_final = True
    prompts = {"reason": WRITE_THE_REASON}

    reason = reason_field()

    def preview(self) -> Preview:
        return Preview(
            [
                gettext("The portal will not count the votes or issue minutes. This cannot be undone."),
                gettext("Votes that will not count: %(count)d.") % {"count": self.record.ballot.tally().voted},
                gettext("Those who vote get an email with your reason."),
            ]
        )

    def take(self, by: User) -> str:
        self.verb(self.record, by, self.cleaned_data["reason"])
        return gettext("The vote was cancelled; those who vote are being notified.")


class WriteRemarks(QuestionStep):
    """Write, change or remove the remarks that the minutes will quote."""

    verb = workflow.save_remarks
    title = _("Remarks for the minutes")
    button = _("Save")
    log_message = gettext_noop("The remarks for the minutes were changed.")
    initial_from_record = ("remarks",)

    remarks = textarea_field(
        _("Remarks"),
        _("For example, that a member objects to deciding in writing, or was told by post."),
        max_length=TEXT_LENGTH,
        required=False,
    )

    def state(self) -> str:
        return sha256(self.record.remarks.encode()).hexdigest()

    def why_stale(self) -> str:
        """Quote the saved remarks, because saving again would replace them."""
        message = gettext("The remarks have changed since you opened this page. Saving again replaces these: %(text)s")
        return message % {"text": self.record.remarks or "–"}

    def preview(self) -> Preview:
        readers = gettext(
            "The minutes quote these words. The people of every member that may vote can read them there."
        )
        final = gettext("You can change them until the end of %(day)s. Minutes are permanent, and cannot be corrected.")
        return Preview(
            [
                readers,
                final % {"day": date_format(self.record.ballot.last_day, "DATE_FORMAT")},
                gettext("Remarks do not stop the vote or change its result."),
            ]
        )

    def take(self, by: User) -> str:
        self.verb(self.record, by, self.cleaned_data["remarks"])
        return gettext("The remarks were saved.")
