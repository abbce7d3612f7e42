"""The steps that record and remove a member's paper vote on a question."""

from datetime import date
from typing import cast

from django import forms
from django.utils import timezone
from django.utils.text import capfirst
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.ballot.forms import ask_each_decision, choice_field_names, read_answer
from applications.desk.steps.recording import StepFromPaper
from applications.exceptions import Refused
from applications.models import Question, Vote, VoteHistory
from applications.models.ballot import TIME_TO_OBJECT_TO_RECORDED, Stand
from applications.models.vote import describe_answer
from applications.procedures import procedure_of
from applications.questions import workflow
from applications.questions.desk.steps import QuestionStep
from applications.workflow import voting
from cluster_portal.base.uploads.attachments import format_size_limit
from cluster_portal.desk.steps import Preview
from members.models import Member, User
from members.namesakes import name_with_code


def _label_stand(stand: Stand) -> str:
    """Name the member with what tells it from a namesake on paper, and with the vote that is recorded for it."""
    label = name_with_code(stand.member)
    if stand.vote is None:
        return label
    if stand.vote.objected_at:
        return gettext("%(member)s – disputed") % {"member": label}
    return f"{label} – {stand.vote.get_choice_display()}"


class PaperVoteStep(QuestionStep):
    """A step on the paper vote of one member, which is chosen from a list."""

    stale = _("The paper votes have changed since you opened this page. Check the member, and confirm again if needed.")

    member = forms.ChoiceField(
        label=_("Member"),
        error_messages={
            "required": _("Choose the member."),
            "invalid_choice": _("This member’s vote or membership has changed, so it can no longer be chosen."),
        },
    )

    def __init__(self, *args: object, record: Question, **kwargs: object) -> None:
        super().__init__(*args, record=record, **kwargs)
        self.stands = {str(stand.member.pk): stand for stand in self.list_offered_stands()}
        choices = [(pk, _label_stand(stand)) for pk, stand in self.stands.items()]
        cast(forms.ChoiceField, self.fields["member"]).choices = [("", gettext("Choose")), *choices]

    def list_offered_stands(self) -> list[Stand]:
        """Return the stands of the members that can be chosen."""
        raise NotImplementedError

    def state(self) -> str:
        """Count the changes of paper votes. Members' own votes arrive all the time, and make no page stale."""
        return str(VoteHistory.objects.filter(ballot=self.record.ballot, manner=Vote.Manner.RECORDED).count())

    def clean_member(self) -> Member:
        return self.stands[self.cleaned_data["member"]].member

    def success_url(self) -> str:
        """Lead to the page of the overview that lists the member."""
        return f"{self.back_url()}?row={self.cleaned_data['member'].pk}"


class RecordPaperVote(PaperVoteStep, StepFromPaper[Question]):
    """Record or correct the vote of a member that has not voted in the portal."""

    verb = voting.record_votes
    title = _("Record a paper vote")
    prompts = {**StepFromPaper.prompts, "choice": _("Choose for, against or abstain.")}

    choice = forms.ChoiceField(
        label=capfirst(_("vote")),
        choices=[(one.value, capfirst(one.label)) for one in Vote.CAST],
        widget=forms.RadioSelect,
    )

    def __init__(self, *args: object, record: Question, **kwargs: object) -> None:
        """Ask for every decision, and word the hints for one member's paper."""
        super().__init__(*args, record=record, **kwargs)
        ask_each_decision(self, record.decisions)
        self.order_fields(["member", *choice_field_names(record.decisions)])
        self.fields["member"].help_text = gettext("Only active members that have not voted in the portal are listed.")
        self.fields["reference"].help_text = gettext("For example, “The director’s letter no. 12”.")
        limits = gettext("PDF, picture or e-signed document, at most %(size)s.")
        self.fields["scan"].help_text = limits % {"size": format_size_limit()}

    def list_offered_stands(self) -> list[Stand]:
        recordable = set(self.record.ballot.recordable)
        return [stand for stand in self.record.ballot.stands() if stand.member in recordable]

    def clean_decided_on(self) -> date:
        """Show the workflow's refusal of a date beside its field."""
        day: date = self.cleaned_data["decided_on"]
        try:
            procedure_of(self.record).check_paper_date(day)
        except Refused as refusal:
            raise forms.ValidationError(refusal.message) from refusal
        return day

    def preview(self) -> Preview:
        sentences = [
            gettext("The vote counts, and replaces any earlier paper vote. The minutes say who recorded it."),
            gettext("The member is told, if email reaches it. It can change the vote or object until voting ends."),
        ]
        if self.record.decisions:
            sentences.append(gettext("Record a decision that is left unmarked as an abstention."))
        if self.record.ballot.closes_at - timezone.now() < TIME_TO_OBJECT_TO_RECORDED:
            sentences.append(gettext("That is little time to object, so you may want to extend the vote first."))
        return Preview(sentences)

    def take(self, by: User) -> str:
        """Record the vote, and repeat it in the message, so that a slip is noticed."""
        data = self.cleaned_data
        answer = read_answer(data, self.record.decisions)
        self.verb(self.record, by, {data["member"]: answer}, data["decided_on"], data["reference"], data["scan"])
        recorded = {"member": data["member"], "choice": describe_answer(answer)}
        return gettext("%(member)s: the vote “%(choice)s” is recorded.") % recorded


class RemovePaperVote(PaperVoteStep):
    """Remove a vote that was recorded by mistake."""

    verb = workflow.remove_paper_vote
    title = _("Remove a paper vote")
    will_do = [
        _("Remove only a vote that was recorded by mistake. The minutes will give that as the reason."),
        _("The vote no longer counts, but stays in the history."),
        _("The member is told, if email reaches it."),
    ]

    def list_offered_stands(self) -> list[Stand]:
        """Offer the members whose paper vote counts."""
        return [stand for stand in self.record.ballot.stands() if stand.is_recorded]

    def obstacles(self) -> list[str]:
        if self.record.is_open and not self.stands:
            return [gettext("There is no paper vote that can be removed.")]
        return super().obstacles()

    def take(self, by: User) -> str:
        member = self.cleaned_data["member"]
        self.verb(self.record, by, member)
        return gettext("%(member)s: the paper vote is removed.") % {"member": member}
