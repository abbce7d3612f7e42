"""What a voter fills in: the vote, a recusal, an objection to a recorded vote."""

from typing import Any

from django import forms
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.models import Recusal, Vote
from cluster_portal.base.forms.prompts import Prompts
from members.models import User


class BallotForm(Prompts, forms.Form):
    """The vote; one that a colleague has cast since the page was opened is asked about once."""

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
    seen = forms.CharField(required=False, widget=forms.HiddenInput)  # when the vote that the page showed was cast

    def __init__(self, *args: Any, earlier: Vote | None = None, person: User | None = None, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.earlier, self.person = earlier, person
        self.newest = earlier.cast_at.isoformat() if earlier else "none"
        if earlier and not self.initial:
            self.initial = {"choice": earlier.choice, "comment": earlier.comment}
        self.initial = {"seen": self.newest, **self.initial}

    def clean(self) -> dict[str, Any]:
        cleaned = super().clean() or {}
        vote, seen = self.earlier, cleaned.get("seen", "")
        if vote and vote.voter != self.person and seen not in ("", self.newest):
            sent: Any = self.data
            self.data = sent = sent.copy()
            sent[self.add_prefix("seen")] = self.newest  # who sends it again means it
            words = gettext(
                "%(person)s has voted “%(choice)s” for your organisation since you opened this page. Send your vote"
                " again to replace it."
            )
            self.add_error("choice", words % {"person": vote.voter, "choice": vote.get_choice_display()})
        return cleaned


class RecusalForm(Prompts, forms.Form):
    prompts = {"interest": _("Choose the reason for recusal.")}

    interest = forms.ChoiceField(
        label=_("Why does your organisation recuse itself?"), choices=Recusal.Interest.choices, widget=forms.RadioSelect
    )
    agreed = forms.CharField(required=False, widget=forms.HiddenInput)  # the page that asks sends it
    word = forms.CharField(
        label=_("In a few words"),
        required=False,
        max_length=500,
        help_text=_("It is recorded in the minutes."),
        widget=forms.Textarea(attrs={"rows": 2}),
    )

    def clean(self) -> dict[str, Any]:
        cleaned = super().clean() or {}
        if cleaned.get("interest") == Recusal.Interest.OTHER and not cleaned.get("word"):
            self.add_error("word", _("Describe the conflict of interest in a few words."))
        return cleaned


class ObjectionForm(Prompts, forms.Form):
    prompts = {"objection": _("Describe what is wrong with the recorded vote.")}

    objection = forms.CharField(
        label=_("What is wrong with the recorded vote?"), max_length=2000, widget=forms.Textarea(attrs={"rows": 3})
    )
