"""The coordinator's steps for the answers to a call, and the list of all its steps."""

from typing import Any, cast

from django import forms
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.textarea import textarea_field
from cluster_portal.desk.admin import parse_pk
from cluster_portal.desk.steps import Preview, Step, StepRefused
from members.models import Member, User
from news.calls.answers import save_answer
from news.calls.desk.closing_steps import CallStep, ChangeDeadline, RecordOutcome
from news.models import CallAnswer, Post
from news.models.answer import ANSWER_LENGTH


class AddAnswer(CallStep):
    """Record an answer that a member gave by phone or email. This also works after the deadline."""

    title = _("Add an answer")
    log_message = gettext_noop("An answer was added.")
    button = _("Add to the list")
    prompts = {"member": _("Choose the member.")}

    member = forms.ModelChoiceField(
        Member.objects.none(),
        label=_("Member"),
        error_messages={"invalid_choice": _("This member has answered in the meantime, or has left.")},
    )
    text = textarea_field(_("Their answer (optional)"), max_length=ANSWER_LENGTH, rows=3, required=False)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Offer only the active members that have no current answer to the call and did not propose it."""
        super().__init__(*args, **kwargs)
        field = cast(forms.ModelChoiceField, self.fields["member"])
        members = Member.objects.public().exclude(pk__in=self.record.answers.standing().values("member"))
        if self.record.source:
            members = members.exclude(pk=self.record.source.pk)
        field.queryset = members

    def preview(self) -> Preview:
        sentences = [_("The member’s representatives see the answer; other members do not. Nobody is emailed.")]
        if self.record.acting_author():
            sentences.append(
                _("The partner search’s author does not see it either. If the member agrees, pass it on yourself.")
            )
        return Preview(sentences)

    def take(self, by: User) -> str:
        save_answer(self.record, self.cleaned_data["member"], self.cleaned_data["text"])
        return gettext("Saved.")


class RemoveAnswer(Step[Post]):
    """Delete the answer given by the query parameter `who`, if it was a mistake or its author asks for it."""

    title = _("Remove the answer")
    log_message = gettext_noop("An answer was removed.")
    is_final = True
    initial_from_query = ("who",)

    def selected_answer(self) -> CallAnswer:
        """Return the answer named by the query parameter `who`. Raise StepRefused if it has been deleted."""
        found = self.record.answers.filter(pk=parse_pk(CallAnswer, self.initial.get("who", ""))).first()
        if found is None:
            raise StepRefused(gettext("This answer has been removed already."))
        return found

    def preview(self) -> Preview:
        message = gettext("The answer of “%(name)s” will be deleted, and nobody is emailed. This cannot be undone.")
        return Preview([message % {"name": self.selected_answer()}])

    def take(self, by: User) -> str:
        self.selected_answer().delete()
        return gettext("The answer has been removed.")


# Each key is the last segment of the step's URL.
STEPS: dict[str, type[Step]] = {
    "deadline": ChangeDeadline,
    "outcome": RecordOutcome,
    "add-answer": AddAnswer,
    "remove-answer": RemoveAnswer,
}
