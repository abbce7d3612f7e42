"""The parts of a member's form that keep the English of its offers, needs and summary up to date."""

from django import forms
from django.contrib import messages
from django.http import HttpRequest
from django.utils.translation import gettext as _

from cluster_portal.base.text.cleaning import clean_line
from members.models import Tag
from members.models.organisation import TAG_LENGTH


class EnglishNameField(forms.CharField):
    """The English name of one tag. Leaving it empty changes nothing."""

    def __init__(self, tag: Tag) -> None:
        self.tag = tag
        super().__init__(
            label=_("“%(name)s” in English") % {"name": tag.name_lt},
            initial=tag.name_en,
            # The page sends back the name that it showed, so an untouched field never undoes somebody else's change.
            show_hidden_initial=True,
            required=False,
            max_length=TAG_LENGTH,
            widget=forms.TextInput({"lang": "en"}),
        )

    def to_python(self, value: str | None) -> str:
        """Return the name on one line, without invisible characters."""
        return clean_line(value or "")


def form_field_name_for_tag(tag: Tag) -> str:
    return f"english_{tag.pk}"


def warn_of_outdated_english(request: HttpRequest, form: forms.ModelForm) -> None:
    english = form.instance.summary_en
    if english and "summary_lt" in form.changed_data and "summary_en" not in form.changed_data:
        message = _("You changed only the Lithuanian summary. Check that the English one is still correct: %(english)s")
        messages.warning(request, message % {"english": english})
