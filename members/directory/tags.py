"""Tags of offers and needs, prepared for display in the active language."""

from collections.abc import Iterable
from typing import NamedTuple

from django.conf import settings
from django.utils.html import conditional_escape, format_html
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import get_language

from members.models import Tag


class ShownTag(NamedTuple):
    """A tag for display. `value` is its Lithuanian name, which members store, and `name` is the text to show.

    `language` is "lt" on an English page if the tag has no English name. Otherwise it is empty.
    """

    value: str
    name: str
    language: str = ""

    @property
    def html(self) -> SafeString:
        """Return the escaped name, in a span with a `lang` attribute if it is not in the page's language."""
        if self.language:
            return format_html('<span lang="{}">{}</span>', self.language, self.name)
        return conditional_escape(self.name)


def shown_tags(names: Iterable[str], known: dict[str, Tag] | None = None) -> list[ShownTag]:
    """Translate Lithuanian tag names into the active language, keeping their order.

    Pass the result of `Tag.meant_by` as `known` to save a query. Lithuanian pages need no query.
    """
    names = list(names)
    if get_language() == settings.LANGUAGE_CODE:
        return [ShownTag(name, name) for name in names]
    if known is None:
        known = Tag.meant_by(names)
    tags = []
    for name in names:
        tag = known.get(name)
        if tag and tag.name_en:
            tags.append(ShownTag(value=name, name=tag.name_en))
        else:
            tags.append(ShownTag(value=name, name=name, language=settings.LANGUAGE_CODE))
    return tags


def join_html(tags: Iterable[ShownTag]) -> SafeString:
    """Return the tags' names as escaped HTML, separated by commas."""
    return mark_safe(", ".join(tag.html for tag in tags))
