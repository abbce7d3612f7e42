"""The text editor, which shows a text as its reader will see it. The stored format is Markdown.

The field is a textarea with the Markdown, and works as such without scripts. `static/js/editor.js` puts the editor in
its place, and adds the parameter `<name>_html` only once the text has been changed. So an untouched text is never
converted. The widget loads its own script and styles, on a page of the desk or of the public site.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import lru_cache
from typing import Any

from django import forms
from django.core.exceptions import ValidationError
from django.forms.renderers import BaseRenderer
from django.utils.functional import cached_property
from django.utils.html import linebreaks
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text import plain, rendering
from cluster_portal.base.text.cleaning import LongTextField, clean_text
from cluster_portal.base.text.converting import FullConverter, SimpleConverter, UnfitHtml
from cluster_portal.base.text.tabbed_rows import fill_empty_outer_cells

# A refused text may be of any length. Beyond this one it is shown as it is, because rendering it would take too long.
RENDERED_LENGTH_MAX = 100_000
# The icon and the label of each button, by the name under which `editor.js` knows it.
TOOLS = {
    "heading": ("heading-1", _("Heading")),
    "subheading": ("heading-2", _("Subheading")),
    "large": ("a-large-small", _("Large text")),
    "bold": ("bold", _("Bold")),
    "italic": ("italic", _("Italic")),
    "bullets": ("list", _("List")),
    "numbers": ("list-ordered", _("Numbered list")),
    "quotation": ("quote", _("Quotation")),
    "link": ("link", _("Link")),
    "picture": ("image", _("Picture")),
    "table": ("table", _("Table")),
    "undo": ("undo-2", _("Undo the last change")),
}


@dataclass(frozen=True)
class EditorProfile:
    """The formatting that one kind of text may have, and its conversion in both directions."""

    # The keys of `TOOLS` that the toolbar offers. The editor accepts no other formatting, even if it is pasted.
    tools: tuple[str, ...]
    # Renders the Markdown as safe HTML.
    render: Callable[[str], str]
    converter: type[SimpleConverter]
    # The name of the URL that stores an uploaded picture, if the tools include pictures.
    upload_url_name: str = ""
    # Tells whether `render` leaves a part of the text's markup as it was typed, because there is too much of it.
    is_oversize: Callable[[str], bool] = lambda text: False

    def as_html(self, text: str) -> SafeString:
        """Render a submitted text of any length as safe HTML."""
        if len(text) > RENDERED_LENGTH_MAX:
            return mark_safe(linebreaks(text, autoescape=True))
        return mark_safe(self.render(text))

    def strip_markup(self, text: str) -> str:
        return plain.html_to_text_lines(self.as_html(text))

    def submitted_markdown(self, data: Mapping[str, Any], name: str) -> str:
        """Return the Markdown that a form's `data` has for the field `name`, whether from the editor or as typed."""
        html = data.get(f"{name}_html")
        if html is None:
            return fill_empty_outer_cells(data.get(name) or "")
        return _html_to_markdown(html, self)

    def render_ahead(self, data: Mapping[str, object], name: str) -> None:
        """Convert and render a submitted text before a lock is taken, so that its form finds the results cached."""
        self.strip_markup(self.submitted_markdown(data, name).strip())


@lru_cache(maxsize=8)
def _html_to_markdown(html: str, profile: EditorProfile) -> str:
    """Return the editor's HTML as Markdown, or only its words if the HTML is refused."""
    try:
        return clean_text(profile.converter().markdown(html))
    except UnfitHtml:
        return _Unformatted(profile.converter().html_to_plain_paragraphs(html))


# For emails and descriptions.
SIMPLE = EditorProfile(("bullets", "numbers", "link", "undo"), rendering.as_html, SimpleConverter)


class _Unformatted(str):
    """The words of a text whose HTML was refused. They are shown again, so that they are not lost."""


class Editor(forms.Textarea):
    """A textarea that `editor.js` replaces with the editor."""

    template_name = "includes/editor.html"

    def __init__(self, profile: EditorProfile, attrs: dict[str, Any] | None = None) -> None:
        super().__init__(attrs)
        self.profile = profile

    def render(
        self, name: str, value: str | None, attrs: dict[str, object] | None = None, renderer: BaseRenderer | None = None
    ) -> SafeString:
        """Show only the textarea for an oversize text. The editor would take the markup of its tables for words."""
        if value and len(value) <= RENDERED_LENGTH_MAX and self.profile.is_oversize(value):
            return forms.Textarea(self.attrs).render(name, value, attrs, renderer)
        return super().render(name, value, attrs, renderer)

    def get_context(self, name: str, value: Any, attrs: dict[str, Any] | None) -> dict[str, Any]:
        context = super().get_context(name, value, attrs)
        context["html"] = self.profile.as_html(value or "")
        context["tools"] = {tool: TOOLS[tool] for tool in self.profile.tools}
        context["is_markdown"] = self.profile.converter is FullConverter
        context["upload_url_name"] = self.profile.upload_url_name
        return context

    def value_from_datadict(self, data: Mapping[str, Any], files: object, name: str) -> str:
        return self.profile.submitted_markdown(data, name)

    def value_omitted_from_data(self, data: Mapping[str, Any], files: object, name: str) -> bool:
        return name not in data and f"{name}_html" not in data


class EditedText(forms.BoundField):
    """The text that was submitted to an `EditorField`."""

    @cached_property
    def data(self) -> str:
        """Return the text without white space around it, or exactly the initial one if only that space differs."""
        text = super().data
        if isinstance(text, _Unformatted):
            return text
        if self.initial and text.strip() == self.initial.strip():
            return self.initial
        return text.strip()


class EditorField(forms.CharField):
    """A form field for a text that is written in the editor. Its value is Markdown, to which `max_length` applies."""

    bound_field_class = EditedText

    def __init__(self, *, profile: EditorProfile = SIMPLE, **kwargs: Any) -> None:
        """Build the field with an `Editor`. Of a `widget` that is passed, only the attributes are used."""
        attrs = getattr(kwargs.pop("widget", None), "attrs", None)
        super().__init__(widget=Editor(profile, attrs), strip=False, **kwargs)

    def to_python(self, value: object) -> str | None:
        """Return the text. Raises ValidationError if the editor's HTML was refused."""
        if isinstance(value, _Unformatted):
            message = gettext(
                "The text is too long, or its formatting is too complex. Its words are kept here without formatting."
                " Check them and try again."
            )
            raise ValidationError(message, code="unfit")
        return super().to_python(value)


class FormattedField(LongTextField):
    """A model field for a text with the formatting of its `profile`. The desk edits it in the editor."""

    profile = SIMPLE

    def in_words(self, text: str) -> str:
        """Return the text without its markup, for a history or a message about conflicting edits."""
        return self.profile.strip_markup(text)
