"""Offers and needs as pages show them, in the language of the page."""

from collections.abc import Iterable
from typing import NamedTuple

from django.conf import settings
from django.utils.html import conditional_escape, format_html
from django.utils.safestring import SafeString
from django.utils.translation import get_language

from members.models import Tag


class ShownTag(NamedTuple):
    """A tag as a page shows it: its Lithuanian name, which members carry, and its name in the page's language.

    `language` is "lt" on an English page where the tag has no English name, else empty.
    """

    value: str
    name: str
    language: str = ""

    @property
    def html(self) -> SafeString:
        """The name, marked where it is in another language than the page."""
        if self.language:
            return format_html('<span lang="{}">{}</span>', self.language, self.name)
        return conditional_escape(self.name)


def shown_tags(names: Iterable[str], known: dict[str, Tag] | None = None) -> list[ShownTag]:
    """Tags as the current language calls them, in their order; for Lithuanian the database is not asked."""
    names = list(names)
    if get_language() == settings.LANGUAGE_CODE:
        return [ShownTag(name, name) for name in names]
    known = Tag.meant_by(names) if known is None else known
    english = ((name, known[name].name_en if name in known else "") for name in names)
    return [ShownTag(name, said) if said else ShownTag(name, name, settings.LANGUAGE_CODE) for name, said in english]
