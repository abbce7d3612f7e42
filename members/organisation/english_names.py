"""The part of a member's form that asks what its offers and needs are called in English."""

from django import forms
from django.utils.translation import gettext as _

from cluster_portal.base.text.cleaning import clean_line
from members.models import Tag
from members.models.organisation import TAG_LENGTH


class EnglishNameField(forms.CharField):
    """The English name of one tag. Leaving it empty changes nothing."""

    def __init__(self, tag: Tag) -> None:
        """Create the field for this tag, with its present English name."""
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
    """Return the name of the form field for the tag's English name."""
    return f"english_{tag.pk}"
