"""Steps that reject, close or withdraw an application, or reopen a closed one."""

from datetime import timedelta
from typing import Any

from django import forms
from django.utils import formats, timezone
from django.utils.translation import gettext_lazy as _

from applications import emails
from applications.desk.applicant_checks import describe_answers
from applications.desk.steps.base import ApplicationStep
from applications.models import Application, ClosingReason, Status
from applications.models.application import TIME_TO_REOPEN
from applications.terms import may_have_paid
from applications.workflow import closing, joining
from cluster_portal.base.dates import day_until_now
from cluster_portal.base.forms.date_picker import DatePickerField
from cluster_portal.base.forms.textarea import textarea_field
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.desk.steps import Preview
from cluster_portal.mail.outbox import deduplicate_recipients
from members.models import Member


class Reject(ApplicationStep):
    """Send the applicant the rejection and its reason, which makes the rejection final."""

    verb = closing.reject
    usual_in = (Status.REJECTED,)
    is_final = True
    title = _("Reject the application")
    title_in = {Status.REJECTED: _("Tell the applicant of the rejection")}
    button = _("Send the decision to the applicant")
    done = _("The applicant is being notified of the decision.")

    prompts = {"reason": _("Write the reason; the applicant will read it.")}

    reason = textarea_field(_("Reason"), _("The applicant reads exactly these words."))

    def preview(self) -> Preview:
        if self.record.status == Status.REJECTED:
            effect = _("The decision is against the application. Once the applicant knows, it cannot be undone.")
        else:
            effect = _("The application will be rejected. This cannot be undone.")
        sentences = [effect, _("The applicant is notified of the decision and your reason.")]
        return Preview(sentences, recipients=emails.applicant_recipients(self.record))


class Close(ApplicationStep):
    """Close the application without a decision, for example as a duplicate or as spam."""

    verb = closing.close
    title = _("Close without a decision")
    button = _("Close the application")
    done = _("The application is closed.")
    initial_from_query = ("reason",)

    prompts = {"reason": _("Choose why the application is closed.")}

    reason = forms.ChoiceField(
        label=_("Why is it closed?"), choices=ClosingReason.choices, widget=forms.RadioSelect(attrs={"class": "radio"})
    )
    words = textarea_field(_("Explanation (optional)"), _("The applicant reads exactly these words."), required=False)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        field = self.fields["reason"]
        if isinstance(field, forms.ChoiceField):
            field.choices = [(reason.value, reason.label) for reason in closing.reasons_to_close(self.record)]

    def preview(self) -> Preview:
        sentences: list[LazyText] = [
            _("The application ends without a decision, and the organisation may apply again."),
            _("The applicant gets an email with the reason and your explanation. No email is sent for spam."),
        ]
        others = Application.objects.open().of_same_organisation(self.record)
        if others.exclude(applicant=self.record.applicant).exists():
            sentences.append(
                _(
                    "Somebody else has applied for the same organisation. If you close this one as a duplicate, its "
                    "applicant learns that there is another application."
                )
            )
        return Preview([*sentences, _describe_time_to_reopen()])


def _describe_time_to_reopen() -> str:
    day = formats.date_format(timezone.localdate() + TIME_TO_REOPEN, "DATE_FORMAT")
    return _("You can reopen it until %(day)s.") % {"day": day}


class CloseOverdue(ApplicationStep):
    verb = closing.close_overdue
    title = Close.button
    done = Close.done

    words = textarea_field(_("Explanation (optional)"), _("The applicant reads exactly these words."), required=False)

    def preview(self) -> Preview:
        sentences: list[LazyText] = [*describe_answers(self.record)]
        if may_have_paid(self.record):
            sentences.append(_("Check the bank first: the portal does not see an applicant’s payment, or return it."))
        sentences.append(_("The organisation does not become a member, and may apply again."))
        sentences.append(_describe_time_to_reopen())
        told = [*emails.applicant_recipients(self.record), *emails.voter_recipients(Member.objects.founders())]
        return Preview(sentences, deduplicate_recipients(told))


class WithdrawForApplicant(ApplicationStep):
    """Withdraw the application for an applicant who asked for that by letter or email."""

    verb = joining.withdraw_for_applicant
    is_final = True
    is_rare = True
    title = _("Withdraw for the applicant")
    button = _("Withdraw the application")
    done = _("The application is withdrawn; the applicant is being notified.")

    prompts = {
        "requested_on": _("Enter the date of the applicant’s letter or email."),
        "reference": _("Enter where the applicant’s letter or email can be found."),
    }

    requested_on = DatePickerField(label=_("Date of the applicant’s letter or email"), validators=[day_until_now])
    reference = forms.CharField(
        label=_("Where can it be found?"),
        help_text=_("For example, “email to the coordinator”. The applicant reads it too."),
        max_length=200,
    )

    def preview(self) -> Preview:
        application = self.record
        voters = []
        if application.status == Status.VOTING:
            voters = emails.voter_recipients(application.ballot.entitled.all())
        sentences = [_("The application will be withdrawn. This cannot be undone; the organisation may apply again.")]
        if voters:
            sentences.append(_("The vote ends without a decision."))
        return Preview(
            sentences, recipients=deduplicate_recipients([*emails.applicant_recipients(application), *voters])
        )


class Reopen(ApplicationStep):
    """Return an application that was closed to its previous status."""

    verb = closing.reopen
    title = _("Reopen the application")
    button = _("Reopen it")
    done = _("The application is open again.")

    def preview(self) -> Preview:
        """Describe what reopening will do. Raise Refused if the application cannot be reopened."""
        application = self.record
        closing.check_may_reopen(application)
        status = closing.status_before_closing(application)
        sentences: list[LazyText] = [_("The status becomes “%(status)s” again.") % {"status": status.label}]
        if status == Status.INFORMATION_REQUESTED:
            day = formats.date_format(timezone.localdate() + timedelta(days=joining.DAYS_TO_ANSWER), "DATE_FORMAT")
            sentences.append(
                _("The applicant is asked the same question again and may answer until %(day)s.") % {"day": day}
            )
        elif application.closing_reason == ClosingReason.SPAM:
            return Preview([*sentences, _("The applicant was not told that it was closed, and gets no email now.")])
        elif application.closing_reason == ClosingReason.UNMET:
            sentences.append(_("The voters were told that it did not join, and get no email now."))
        return Preview(sentences, emails.applicant_recipients(application))
