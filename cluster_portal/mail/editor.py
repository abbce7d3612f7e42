"""The text editor for the wording of an email, which adds quotations, large text and placeholders (see `words.py`)."""

from typing import Any

from bs4 import Tag

from cluster_portal.base.forms.editor import Editor, EditorField, EditorProfile
from cluster_portal.base.text import rendering
from cluster_portal.base.text.converting import SimpleConverter
from cluster_portal.mail.kinds import EmailKind
from cluster_portal.mail.words import PLACEHOLDER


class WordingParser(rendering.Plain):
    """A Markdown parser that shows an email's wording with its placeholders not yet filled in."""

    def __init__(self) -> None:
        """Recognise also quotations and large text."""
        super().__init__()
        self.enable(["blockquote", "heading"])

    def validateLink(self, url: str) -> bool:
        return PLACEHOLDER.fullmatch(url) is not None or super().validateLink(url)

    def normalizeLink(self, url: str) -> str:
        """Leave the URL as it is, so that a placeholder keeps its curly brackets."""
        return url


class WordingConverter(SimpleConverter):
    """Writes an email's wording."""

    tags = SimpleConverter.tags | {"blockquote", "h1"}

    def is_allowed_link_url(self, url: str) -> bool:
        return PLACEHOLDER.fullmatch(url) is not None or super().is_allowed_link_url(url)

    def convert_h1(self, element: Tag, text: str, parent_tags: set[str]) -> str:
        """Return large text, which is one line without links, or nothing if it is empty."""
        words = " ".join(element.get_text(" ").split())
        if not words:
            return ""
        return f"\n\n# {words}\n\n"


PARSER = rendering.enable_autolinks(WordingParser())
WORDING = EditorProfile(
    tools=("bullets", "numbers", "quotation", "large", "link", "undo"),
    render=lambda text: rendering.as_html(text, PARSER),
    converter=WordingConverter,
)


class WordingEditor(Editor):
    """An editor that offers the placeholders of one kind of email: links in the link dialog, the rest by a button."""

    def __init__(self, kind: EmailKind, language: str) -> None:
        super().__init__(WORDING, {"rows": 14, "lang": language})
        self.kind = kind

    def get_context(self, name: str, value: Any, attrs: dict[str, Any] | None) -> dict[str, Any]:
        """Add the two groups of placeholders, each as pairs of "{name}" and its meaning."""
        context = super().get_context(name, value, attrs)
        context.update(placeholders=[], link_placeholders=[])
        for placeholder in self.kind.placeholders:
            group = "link_placeholders" if placeholder.is_link else "placeholders"
            context[group].append(("{" + placeholder.name + "}", placeholder.meaning))
        return context


class WordingField(EditorField):
    """A form field for the text of one kind of email in one language."""

    def __init__(self, kind: EmailKind, language: str, **kwargs: Any) -> None:
        super().__init__(max_length=20000, **kwargs)
        self.widget = WordingEditor(kind, language)
