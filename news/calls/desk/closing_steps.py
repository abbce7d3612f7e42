"""The coordinator's steps that close or extend a call, and record its outcome."""

import json
from datetime import date
from typing import Any, cast

from django import forms
from django.db.models import Q
from django.forms.boundfield import BoundWidget
from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import day_until_now
from cluster_portal.base.forms.changes import snapshot_field_values
from cluster_portal.base.forms.editing import hash_field_values
from cluster_portal.desk.steps import Preview, Step
from members.models import Member, User
from news.calls.closing import close_call, save_call
from news.calls.desk.validation import mistyped_year_error
from news.models import CallPartner, Post
from news.models.call import OUTCOME_LENGTH

CLOSE_BUTTON = "_close"


class CallStep(Step[Post]):
    """The base class of the steps that need a published call."""

    @classmethod
    def obstacle(cls, record: Post) -> str:
        if record.is_hidden or not record.is_call:
            return gettext("This post is not a published partner search.")
        return ""


class ChangeDeadline(CallStep):
    """Closes the call now, or gives it another last day, which opens a closed call again."""

    title = _("Close or extend the partner search")
    log_message = gettext_noop("The time to answer was changed.")
    template = "admin/news/call/deadline.html"
    stale = _("The partner search was closed or extended after you opened this page. Check it and try again.")
    prompts = {"answer_by": _("Enter the last day to answer.")}

    answer_by = forms.DateField(label=_("Last day to answer"), widget=forms.DateInput({"type": "date"}, "%Y-%m-%d"))

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Offer the present last day unless it has passed. Closing the call needs no day."""
        super().__init__(*args, **kwargs)
        field = self.fields["answer_by"]
        field.required = CLOSE_BUTTON not in self.data
        today = timezone.localdate()
        field.widget.attrs["min"] = today.isoformat()
        if self.record.answer_by and self.record.answer_by >= today:
            field.initial = self.record.answer_by

    @classmethod
    def title_for(cls, record: Post) -> str:
        if record.takes_answers:
            return str(cls.title)
        return gettext("Open the partner search again")

    def state(self) -> str:
        """Return the call's last day and whether it is closed, to notice a colleague's change."""
        return f"{self.record.answer_by} {self.record.is_closed_early}"

    def clean_answer_by(self) -> date | None:
        """Return the new last day, or None if the call is being closed. Refuse a past day and an unlikely year."""
        if CLOSE_BUTTON in self.data:
            return None
        day: date = self.cleaned_data["answer_by"]
        if day < timezone.localdate():
            raise forms.ValidationError(gettext("This day has passed. Choose today or a later day."))
        if fault := mistyped_year_error(day):
            raise forms.ValidationError(fault)
        return day

    def preview(self) -> Preview:
        sentences = [_("Members can answer until the end of the last day. Nobody is emailed about the change.")]
        if self.record.takes_answers:
            sentences.append(_("If you close it now, the answers stay, and unsent invitations are cancelled."))
        return Preview(sentences)

    def take(self, by: User) -> str:
        day = self.cleaned_data["answer_by"]
        if day is None:
            close_call(self.record)
            self.log_message = gettext_noop("The partner search is closed.")
            return gettext(self.log_message)
        save_call(self.record, answer_by=day, is_closed_early=False)
        return gettext("Members can answer until %(day)s.") % {"day": date_format(day, "DATE_FORMAT")}


class RecordOutcome(CallStep):
    """Records or corrects what came of the call, when, and which members took part."""

    title = _("Record the outcome")
    log_message = gettext_noop("The outcome was recorded.")
    button = _("Save the outcome")
    template = "admin/news/call/outcome_form.html"
    stale = _("The outcome was saved after you opened this page. Saving again replaces it with what you see here.")
    prompts = {"outcome": _("Write what came of it."), "outcome_on": _("Enter the date of the outcome.")}

    outcome = forms.CharField(
        label=_("What came of it"), max_length=OUTCOME_LENGTH, widget=forms.Textarea(attrs={"rows": 3})
    )
    is_joint_project = forms.BooleanField(
        label=_("It became a joint project"),
        required=False,
        help_text=_("Such as a joint bid, order or stand. Untick this if nothing came of it."),
    )
    outcome_on = forms.DateField(
        label=_("Date of the outcome"), validators=[day_until_now], widget=forms.DateInput({"type": "date"}, "%Y-%m-%d")
    )
    members = forms.ModelMultipleChoiceField(
        Member.objects.none(),
        label=_("Members that took part"),
        required=False,
        widget=forms.CheckboxSelectMultiple,
        error_messages={"invalid_choice": _("One of the chosen members has left or was merged. Check the list.")},
    )

    def __init__(self, *args: Any, record: Post, **kwargs: Any) -> None:
        """Fill in the stored outcome. Offer the active members, and any other that answered or is listed already."""
        self.partner_ids = sorted(record.partners.values_list("member", flat=True))
        super().__init__(*args, record=record, **kwargs)
        self.likely_ids = {*self.partner_ids, *record.answers.standing().values_list("member", flat=True)}
        field = cast(forms.ModelMultipleChoiceField, self.fields["members"])
        field.queryset = Member.objects.filter(Q(status=Member.Status.ACTIVE) | Q(pk__in=self.likely_ids))
        self.initial = {
            **self.initial,
            "outcome": record.outcome,
            "is_joint_project": record.is_joint_project,
            "outcome_on": record.outcome_on or timezone.localdate(),
            "members": self.partner_ids,
        }

    @classmethod
    def title_for(cls, record: Post) -> str:
        if record.outcome:
            return gettext("Edit the outcome")
        return str(cls.title)

    def state(self) -> str:
        """Return a fingerprint of the stored outcome and its members, to notice a colleague's change."""
        stored = snapshot_field_values(self.record, ["outcome", "is_joint_project", "outcome_on"])
        return json.dumps(hash_field_values({**stored, "members": self.partner_ids}))

    def extra_context(self) -> dict[str, Any]:
        """Split the members' checkboxes into those that answered or are listed already, and the others."""
        likely: list[BoundWidget] = []
        others: list[BoundWidget] = []
        for checkbox in self["members"].subwidgets:
            if checkbox.data["value"].value in self.likely_ids:
                likely.append(checkbox)
            else:
                others.append(checkbox)
        is_other_chosen = any(checkbox.data["selected"] for checkbox in others)
        return {"likely": likely, "others": others, "is_other_chosen": is_other_chosen}

    def closes_call(self) -> bool:
        """Return whether saving closes the call. Correcting an outcome leaves a reopened call open."""
        return self.record.takes_answers and not self.record.outcome

    def preview(self) -> Preview:
        sentences = [
            _("Members read the text on the partner search’s page. Nobody is emailed."),
            _("The yearly report lists a joint project and its members in the year of the outcome."),
        ]
        if self.closes_call():
            sentences.insert(0, _("The partner search closes, so nobody can answer any more."))
        return Preview(sentences)

    def take(self, by: User) -> str:
        data = self.cleaned_data
        save_call(
            self.record,
            outcome=data["outcome"],
            is_joint_project=data["is_joint_project"],
            outcome_on=data["outcome_on"],
            is_closed_early=self.record.is_closed_early or self.closes_call(),
        )
        self.record.partners.exclude(member__in=data["members"]).delete()
        partners = [CallPartner(post=self.record, member=member) for member in data["members"]]
        CallPartner.objects.bulk_create(partners, ignore_conflicts=True)
        return gettext("The outcome has been saved.")
