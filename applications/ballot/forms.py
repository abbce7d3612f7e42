"""Forms for a member's voter: the vote, a recusal, and an objection to a recorded vote."""

from collections.abc import Mapping, Sequence
from copy import deepcopy
from typing import Any, cast

from django import forms
from django.http import QueryDict
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.models import Recusal, Vote
from applications.models.question import Decision
from applications.models.vote import Answer
from applications.questions.rules import name_majority
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.forms.textarea import textarea_field
from members.models import User


def choice_field_names(decisions: Sequence[Decision]) -> list[str]:
    """Return "choice_1", "choice_2" and so on, or only "choice" for a ballot with one decision."""
    return [f"choice_{number}" for number in range(1, len(decisions) + 1)] or ["choice"]


def ask_each_decision(form: forms.BaseForm, decisions: Sequence[Decision]) -> None:
    """Replace the form's field `choice` with a copy for each decision, if there are several."""
    if not decisions:
        return
    original = form.fields.pop("choice")
    for index, name in enumerate(choice_field_names(decisions)):
        field = deepcopy(original)
        field.label = gettext("Decision no. %(number)d") % {"number": index + 1}
        field.help_text = decisions[index]["text"]
        form.fields[name] = field


def read_answer(data: Mapping[str, object], decisions: Sequence[Decision]) -> Answer:
    """Return the vote in a form's data. It is empty if nothing was chosen."""
    if not decisions:
        return str(data.get("choice", ""))
    return [str(data[name]) for name in choice_field_names(decisions) if name in data]


class BallotForm(Prompts, forms.Form):
    """A member's vote and comment.

    If another voter of the member has voted since the page was opened, the form is rejected once with a warning.
    `earlier` is the member's existing vote, and `person` is the user who submits the form.
    """

    prompts = {"choice": _("Choose for, against or abstain.")}

    choice = forms.ChoiceField(
        label=_("Your vote"),
        choices=[(Vote.Choice.FOR, _("For")), (Vote.Choice.AGAINST, _("Against")), (Vote.Choice.ABSTAIN, _("Abstain"))],
        widget=forms.RadioSelect,
    )
    comment = forms.CharField(
        label=_("Comment"),
        required=False,
        max_length=2000,
        help_text=_("The coordinator reads the comment, and it is recorded in the minutes."),
        widget=forms.Textarea(attrs={"rows": 1, "class": "form-control", "placeholder": " "}),
    )
    # The timestamp of the vote that the page showed, or "none".
    seen = forms.CharField(required=False, widget=forms.HiddenInput)

    def __init__(
        self,
        *args: Any,
        earlier: Vote | None = None,
        person: User | None = None,
        decisions: Sequence[Decision] = (),
        **kwargs: Any,
    ) -> None:
        """Prefill the form from the member's `earlier` vote, if any. `person` is the user who is voting."""
        super().__init__(*args, **kwargs)
        ask_each_decision(self, decisions)
        self.decisions = decisions
        self.earlier = earlier
        self.person = person
        self.newest = earlier.cast_at.isoformat() if earlier else "none"
        if earlier and not self.initial:
            choices = zip(choice_field_names(decisions), earlier.choices or [earlier.choice], strict=True)
            self.initial = {**dict(choices), "comment": earlier.comment}
        self.initial = {**self.initial, "seen": self.newest}

    @property
    def choice_fields(self) -> list[tuple[forms.BoundField, str]]:
        """Return each decision's field, with its majority in words if there are several."""
        fields = [self[name] for name in choice_field_names(self.decisions)]
        majorities = [name_majority(decision["majority"]) for decision in self.decisions] or [""]
        return list(zip(fields, majorities, strict=True))

    def clean(self) -> dict[str, Any]:
        """Reject the form once if another voter of the same member has voted since the page was opened.

        Submitting the form again replaces that vote.
        """
        cleaned = super().clean() or {}
        vote = self.earlier
        seen = cleaned.get("seen", "")
        if vote and vote.voter != self.person and seen not in ("", self.newest):
            # Update the hidden field, so that submitting the form again confirms the replacement.
            data = cast(QueryDict, self.data).copy()
            data[self.add_prefix("seen")] = self.newest
            self.data = data
            message = gettext(
                "%(person)s has voted “%(choice)s” for your organisation since you opened this page. Send your vote"
                " again to replace it."
            )
            field_name = None if vote.choices else "choice"
            self.add_error(field_name, message % {"person": vote.voter, "choice": vote.get_choice_display()})
        return cleaned


class RecusalForm(Prompts, forms.Form):
    prompts = {"interest": _("Choose the reason for recusal.")}

    interest = forms.ChoiceField(
        label=_("Why does your organisation recuse itself?"), choices=Recusal.Interest.choices, widget=forms.RadioSelect
    )
    # Only the confirmation page fills this in.
    agreed = forms.CharField(required=False, widget=forms.HiddenInput)
    word = textarea_field(
        _("In a few words"), _("It is recorded in the minutes."), max_length=500, rows=2, required=False
    )

    def clean(self) -> dict[str, Any]:
        cleaned = super().clean() or {}
        if cleaned.get("interest") == Recusal.Interest.OTHER and not cleaned.get("word"):
            self.add_error("word", _("Describe the conflict of interest in a few words."))
        return cleaned


class ObjectionForm(Prompts, forms.Form):
    """A member's objection to the vote that the coordinator recorded for it."""

    prompts = {"objection": _("Describe what is wrong with the recorded vote.")}

    objection = textarea_field(_("What is wrong with the recorded vote?"), max_length=2000, rows=3)
