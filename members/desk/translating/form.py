"""The form that shows each text beside its translation."""

from collections import defaultdict
from collections.abc import Mapping
from typing import Self

from django import forms
from django.utils.translation import gettext as _

from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.forms.wrapped_line import WrappedLineField
from members.desk.translating.texts import Text, read_numbered_lines, save_translations


class TranslationsForm(Prompts, forms.Form):
    """A field for the English of each text. A text whose field stays empty is left for another time."""

    def __init__(self, texts: list[Text], data: Mapping[str, object]) -> None:
        super().__init__(data, label_suffix="")
        self.texts = texts
        # These were typed for texts that somebody has changed or translated meanwhile.
        keys = {text.key for text in texts}
        self.left_out = [
            str(english) for key, english in data.items() if key.startswith("english_") and english and key not in keys
        ]
        for text in texts:
            field = WrappedLineField(text.line, text.max_length, rows=1)
            if text.is_summary:
                field.widget.attrs["rows"] = 3
            field.widget.attrs["lang"] = "en"
            self.fields[text.key] = field
        self.prompt_fields()

    @classmethod
    def from_pasted(cls, texts: list[Text], pasted: str) -> Self:
        """Fill the form from numbered lines, and put a hint on each field whose line is doubtful."""
        lines = read_numbered_lines(pasted, texts)
        form = cls(texts, {text.key: found[0] for text, found in lines.translations.items() if len(set(found)) == 1})
        form.left_out = lines.strays
        # Somebody who pasted nothing wants to type the translations.
        if not pasted.strip():
            return form
        for text in texts:
            found = lines.translations.get(text, [])
            field = form[text.key]
            if not found:
                field.help_text = _("Missing from the translation")
            elif len(found) > 1:
                field.help_text = _("Pasted more than once")
            elif text in lines.maybe_cut:
                field.help_text = _("Its end may be among the lines that were left out")
            elif found == [text.lithuanian]:
                field.help_text = _("Same as the Lithuanian")
            if len(set(found)) > 1:
                form.left_out += [f"[{text.number}] {english}" for english in found]
        return form

    def rows(self) -> list[tuple[Text, forms.BoundField]]:
        return [(text, self[text.key]) for text in self.texts]

    def texts_by_fault(self) -> dict[str, list[Text]]:
        faults = defaultdict(list)
        for text, field in self.rows():
            if field.errors:
                faults[_("Too long to be saved")].append(text)
            elif field.help_text:
                faults[str(field.help_text)].append(text)
        return dict(faults)

    def save(self) -> int:
        """Store the translations of the valid form, and return their number."""
        translations = {text: self.cleaned_data[text.key] for text in self.texts if self.cleaned_data[text.key]}
        save_translations(translations)
        return len(translations)
