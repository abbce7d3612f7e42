"""What a member's people have asked to be changed in its record: accepting it, or not."""

from typing import Any

from django import forms
from django.core.exceptions import ValidationError
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.changes import Change, changes, own_field, values
from cluster_portal.base.required import required
from cluster_portal.desk.steps import Preview, Step
from members import emails
from members.desk.renaming import follow_name, refuse_taken_name, with_old_name
from members.models import Member, RecordChange, User


class ChangeAnswer(Step):
    """The coordinator's answer to the change that its page shows: one button accepts it, the other refuses."""

    title = _("A change that the member asks for")
    stale = _("The member’s representatives have meanwhile changed what they ask for. Look at it again.")
    template = "admin/members/member/record_change.html"

    answer = forms.CharField(
        label=_("Reply to its representatives"), required=False, max_length=500, help_text=_("Needed where you refuse.")
    )

    def __init__(self, *args: Any, record: Member, **kwargs: Any) -> None:
        self.change = RecordChange.waiting_of(record)
        super().__init__(*args, record=record, **kwargs)
        self.accepts = "refuse" not in self.data

    @classmethod
    def obstacle(cls, record: Member) -> str:
        answered = gettext("No answer is needed: the request has been answered or withdrawn.")
        return "" if RecordChange.waiting_of(record) else answered

    def state(self) -> str:
        return self.change.asked_at.isoformat() if self.change else ""

    @property
    def differences(self) -> list[Change]:
        """What the change would make of the member's record as that is now."""
        change = required(self.change)
        return changes(Member, values(self.record, change.asked), change.after)

    def clean_answer(self) -> str:
        answer: str = self.cleaned_data["answer"]
        if not (answer or self.accepts):
            raise ValidationError(gettext("Write why it is refused: the member’s representatives read it."))
        return answer

    def clean(self) -> dict[str, Any]:
        """A name or code may have become another member's since."""
        cleaned = super().clean()
        if self.change and self.accepts and not self.errors:
            self.accepted = with_change(self.change)
        return cleaned

    def preview(self) -> Preview:
        return Preview(
            [
                _("If you accept it, the record and the public page change at once."),
                _("If the name changes, so does the address of the page; the old address will always lead there."),
                _("The member’s representatives get an email with your answer."),
            ]
        )

    def take(self, by: User) -> Any:
        """Accept or refuse the change, and tell who asked for it."""
        change = required(self.change)
        if self.accepts:
            self.accepted.save()
            # The new logo's file is the member's now: an update lets it be.
            RecordChange.objects.filter(pk=change.pk).update(logo="")
        change.answer = self.cleaned_data["answer"]
        change.decide(RecordChange.Outcome.ACCEPTED if self.accepts else RecordChange.Outcome.REFUSED, by)
        change.save()
        emails.record_change_decided(change)
        if not self.accepts:
            return _("The change has been refused.")
        return with_old_name(gettext("The member’s record has been changed."), self.record.name, self.accepted)


def with_change(change: RecordChange) -> Member:
    """The member with the new values, not saved. Raises ValidationError, in words, for what cannot be the
    member's now.
    """
    member = Member.objects.get(pk=change.member_id)
    for name, value in change.after.items():
        setattr(member, own_field(member, name).attname, value)
    member.clean_fields(exclude={field.name for field in member._meta.fields} - change.after.keys())
    same_code = Member.objects.exclude(pk=member.pk).exclude(company_code="").filter(company_code=member.company_code)
    if other := same_code.first():
        raise ValidationError(gettext("%(name)s has this company code.") % {"name": other})
    if "name" in change.after:
        refuse_taken_name(member.name, member)
        follow_name(member)
    return member
