"""Accepting or refusing a change that a member's representatives have requested for its record."""

from typing import Any

from django import forms
from django.core.exceptions import ValidationError
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.changes import Change, diff_field_values, get_forward_field, snapshot_field_values
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.steps import Step
from members.desk.renaming import append_old_name_search_link, set_slug_from_name, validate_name_unique
from members.models import Member, RecordChange, User
from members.people import emails


class DecideRecordChange(Step):
    """The step that answers a requested change. One button accepts it and the other refuses it."""

    title = _("A change that the member asks for")
    stale = _("The member’s representatives have meanwhile changed what they ask for. Look at it again.")
    template = "admin/members/member/record_change.html"
    will_do = [
        _("If you accept it, the record and the public page change at once."),
        _("If the name changes, so does the address of the page; the old address will always lead there."),
        _("The member’s representatives get an email with your answer."),
    ]

    answer = forms.CharField(
        label=_("Reply to its representatives"), required=False, max_length=500, help_text=_("Needed where you refuse.")
    )

    def __init__(self, *args: Any, record: Member, **kwargs: Any) -> None:
        self.change = RecordChange.waiting_of(record)
        super().__init__(*args, record=record, **kwargs)
        self.accepts = "refuse" not in self.data

    @classmethod
    def obstacle(cls, record: Member) -> str:
        if RecordChange.waiting_of(record):
            return ""
        return gettext("No answer is needed: the request has been answered or withdrawn.")

    def state(self) -> str:
        """Return when the member's pending change request was made, as ISO text, or "" if there is none.

        The form compares this value on submit, to notice a request that was altered while the page was open.
        """
        if self.change is None:
            return ""
        return self.change.asked_at.isoformat()

    @property
    def differences(self) -> list[Change]:
        change = require_not_none(self.change)
        return diff_field_values(Member, snapshot_field_values(self.record, change.asked), change.after)

    def clean_answer(self) -> str:
        answer: str = self.cleaned_data["answer"]
        if not (answer or self.accepts):
            raise ValidationError(gettext("Write why it is refused: the member’s representatives read it."))
        return answer

    def clean(self) -> dict[str, Any]:
        """When accepting, validate the requested values again and store the updated member in `changed_member`.

        Another member may have taken the name or company code since the request was made.
        """
        cleaned = super().clean()
        if self.change and self.accepts and not self.errors:
            self.changed_member = _member_copy_with_change_applied(self.change)
        return cleaned

    def take(self, by: User) -> LazyText:
        """Accept or refuse the requested change to the member's data, and return the success message.

        Accepting saves the new values. Either way, the answer is emailed to the requester and the member's main
        representatives.
        """
        change = require_not_none(self.change)
        if self.accepts:
            self.changed_member.save()
            # The logo's file belongs to the member from here on. Unlike `save()`, `update()` does not delete it.
            RecordChange.objects.filter(pk=change.pk).update(logo="")
            outcome = RecordChange.Outcome.ACCEPTED
        else:
            outcome = RecordChange.Outcome.REFUSED
        change.answer = self.cleaned_data["answer"]
        change.decide(outcome, by)
        change.save()
        emails.email_record_change_decided(change)
        if not self.accepts:
            return _("The change has been refused.")
        message = gettext("The member’s record has been changed.")
        return append_old_name_search_link(message, self.record.name, self.changed_member)


def _member_copy_with_change_applied(change: RecordChange) -> Member:
    """Return a fresh instance of the member with the requested values applied but not saved.

    A new name also gives it a new slug. Raise ValidationError if a value is invalid, or if another member has the name
    or company code.
    """
    member = Member.objects.get(pk=change.member_id)
    for name, value in change.after.items():
        setattr(member, get_forward_field(member, name).attname, value)
    unchanged_fields = {field.name for field in member._meta.fields} - change.after.keys()
    member.clean_fields(exclude=unchanged_fields)
    same_code = Member.objects.exclude(pk=member.pk).exclude(company_code="").filter(company_code=member.company_code)
    other = same_code.first()
    if other:
        raise ValidationError(gettext("%(name)s has this company code.") % {"name": other})
    if "name" in change.after:
        validate_name_unique(member.name, member)
        set_slug_from_name(member)
    return member
