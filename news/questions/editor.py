"""The field of the post's form in which the coordinator writes questions. It needs no script."""

import re
from collections import Counter
from collections.abc import Mapping
from typing import Any, cast

from django import forms
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.forms.textarea import textarea_field
from cluster_portal.base.text.cleaning import clean_line, lines
from news.models import Post
from news.models.questions import LABEL_LENGTH, Question, StoredQuestion
from news.questions.results import count_replies

QUESTIONS_MAX = 15
CHOICES_MAX = 30
CHOICES_LENGTH = 3000
WORDS = ("label_lt", "options_lt", "label_en", "options_en")
# A list that is pasted from a document brings its bullets.
BULLETS = re.compile("^([•·▪●○◦‣■□☐\uf000-\uf0ff] ?|[-–—*] )+")

# What the inputs of one question hold.
type Card = Mapping[str, object]


class QuestionForm(Prompts, forms.Form):
    """The card of one question. `fixed` is the stored question, if somebody has answered it."""

    use_required_attribute = False
    prompts = {"label_lt": _("Write the question, or tick “Remove”."), "position": _("Enter a whole number.")}

    # The words that the question had when the page was opened.
    was = forms.CharField(required=False, widget=forms.HiddenInput)
    position = forms.IntegerField(label=_("No."), required=False, widget=forms.TextInput({"inputmode": "numeric"}))
    label_lt = forms.CharField(label=_("Question"), max_length=LABEL_LENGTH)
    kind = forms.ChoiceField(label=_("Kind of answer"), choices=Question.Kind.choices)
    options_lt = textarea_field(_("Choices, one on each line"), max_length=CHOICES_LENGTH, rows=4, required=False)
    is_required = forms.BooleanField(label=_("An answer is required"), required=False)
    is_removed = forms.BooleanField(label=_("Remove"), required=False)
    label_en = forms.CharField(label=_("Question (English)"), max_length=LABEL_LENGTH, required=False)
    options_en = textarea_field(_("Choices (English)"), max_length=CHOICES_LENGTH, rows=4, required=False)

    def __init__(self, card: Card | None, number: int, fixed: Question | None = None) -> None:
        prefix = f"questions-{number}"
        data = None
        if card is not None:
            data = {f"{prefix}-{name}": value for name, value in {"position": number, **card}.items()}
        super().__init__(data, prefix=prefix, initial={"position": number}, label_suffix="", empty_permitted=True)
        self.fixed = fixed
        for name in ("label_lt", "label_en"):
            # Words that were changed before the first answer came must stay editable, so that she can put them back.
            if fixed and getattr(fixed, name) and self[name].data == getattr(fixed, name):
                self.fields[name].widget.attrs["readonly"] = True

    def has_changed(self) -> bool:
        """Return False if “Remove” is ticked, so that `empty_permitted` skips the card's validation."""
        return not self["is_removed"].data

    def clean_label_lt(self) -> str:
        if label := clean_line(self.cleaned_data["label_lt"]):
            return label
        raise forms.ValidationError(self.prompts["label_lt"])

    def clean(self) -> None:
        if self.errors:
            return
        data = self.cleaned_data
        data["label_en"] = clean_line(data["label_en"])
        for name in ("options_lt", "options_en"):
            choices = [BULLETS.sub("", clean_line(line)) for line in lines(data[name])]
            data[name] = "\n".join(filter(None, choices))
        question = Question(**self.stored())
        if self.fixed:
            self.check_fixed(question, self.fixed)
        if not self.errors:
            self.check_choices(question)

    def check_choices(self, question: Question) -> None:
        lithuanian = lines(question.options_lt)
        english = lines(question.options_en)
        if question.kind == Question.Kind.TEXT and (lithuanian or english):
            self.add_error("kind", gettext("A text has no choices. Choose another kind, or delete the choices."))
        elif question.kind != Question.Kind.TEXT and not 0 < len(lithuanian) <= CHOICES_MAX:
            message = gettext("Write from 1 to %(count)d choices, one on each line.")
            self.add_error("options_lt", message % {"count": CHOICES_MAX})
        elif repeated := [choice for choice in lithuanian if lithuanian.count(choice) > 1]:
            self.add_error("options_lt", gettext("“%(choice)s” is there twice.") % {"choice": repeated[0]})
        elif english and len(english) != len(lithuanian):
            self.add_error("options_en", gettext("Write as many choices as in Lithuanian, in the same order."))

    def check_fixed(self, question: Question, fixed: Question) -> None:
        """Refuse any change to the words that people have answered. Words may only follow them, on a new line."""
        message = gettext("Somebody has answered, so this must stay as it was: %(words)s")
        if question.kind != fixed.kind:
            self.add_error("kind", message % {"words": Question.Kind(fixed.kind).label})
        for name in WORDS:
            before = lines(getattr(fixed, name))
            if lines(getattr(question, name))[: len(before)] != before:
                self.add_error(name, message % {"words": " / ".join(before)})

    def stored(self) -> StoredQuestion:
        return cast(StoredQuestion, {name: self.cleaned_data[name] for name in StoredQuestion.__annotations__})


def build_cards(cards: list[Card], fixed: Mapping[str, Question]) -> list[QuestionForm]:
    card_forms = []
    for number, card in enumerate(cards, 1):
        # A stored question comes without `was`.
        was = str(card.get("was", card["label_lt"]))
        card_forms.append(QuestionForm({**card, "was": was}, number, fixed.get(was)))
    return card_forms


def _check_cards(card_forms: list[QuestionForm]) -> None:
    if not all(form.is_valid() for form in card_forms):
        raise forms.ValidationError(gettext("Correct the marked questions."))


class QuestionsWidget(forms.Widget):
    """Shows a card for each question. The spare cards are folded, each behind “Add a question”."""

    template_name = "admin/news/post/questions.html"
    use_fieldset = True
    # The stored questions that have replies, by their words.
    fixed: Mapping[str, Question] = {}

    class Media:
        css = {"all": ["css/desk/questions.css"]}

    def value_from_datadict(self, data: Mapping[str, Any], files: object, name: str) -> list[Card]:
        """Return the cards that hold a stored question or any words."""
        cards: list[Card] = []
        for number in range(1, QUESTIONS_MAX + 1):
            card = {key: data.get(f"{name}-{number}-{key}", "") for key in QuestionForm.base_fields}
            if any(card[key].strip() for key in ("was", *WORDS)):
                cards.append(card)
        return cards

    def value_omitted_from_data(self, data: object, files: object, name: str) -> bool:
        return False

    def get_context(self, name: str, value: list[Card] | None, attrs: object) -> dict[str, object]:
        written = build_cards(value or [], self.fixed)
        spare = [QuestionForm(None, number) for number in range(len(written) + 1, QUESTIONS_MAX + 1)]
        return {"cards": written + spare}


class QuestionsFormField(forms.Field):
    widget: QuestionsWidget = QuestionsWidget()
    reply_counts: Counter[str] = Counter()

    def fix_answered(self, post: Post) -> None:
        """Fix the words of the post's questions that have replies. A form that saves must hold the post's row lock."""
        self.reply_counts = count_replies(post)
        self.widget.fixed = {one.label_lt: one for one in post.asked if one.label_lt in self.reply_counts}

    def check_fixed(self, cards: list[Card]) -> None:
        """Refuse changes to answered words. `clean` does not, so that untouched cards of a stale page are no edit."""
        _check_cards(build_cards(cards, self.widget.fixed))

    def to_python(self, value: list[Card] | None) -> list[StoredQuestion]:
        kept = [form for form in build_cards(value or [], {}) if not form["is_removed"].data]
        _check_cards(kept)
        # A question that was given another's number takes its place, whether it moves up or down.
        places = {}
        for index, form in enumerate(kept):
            position = form.cleaned_data["position"] or form.initial["position"]
            places[index] = (position, position - form.initial["position"])
        questions = [kept[index].stored() for index in sorted(places, key=places.__getitem__)]
        if len({question["label_lt"] for question in questions}) < len(questions):
            raise forms.ValidationError(gettext("Two questions have the same words. Change one."))
        return questions

    def lost_replies(self, cards: list[Card]) -> dict[str, int]:
        """Return the answered questions that these cards do not keep, each with its number of replies."""
        kept = {card["was"] for card in cards if not card["is_removed"]}
        return {label: self.reply_counts[label] for label in self.widget.fixed if label not in kept}
