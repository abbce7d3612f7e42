"""Tags of offers and needs, prepared for display in the active language."""

from collections.abc import Iterable
from typing import NamedTuple

from django.conf import settings
from django.utils.html import conditional_escape, format_html
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import get_language

from cluster_portal.page_cache.parts import cached_part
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


@cached_part
def english_names() -> dict[str, str]:
    """Return the English name of every tag, which may be empty, by its Lithuanian name."""
    return dict(Tag.objects.order_by().values_list("name_lt", "name_en"))


def shown_tags(names: Iterable[str], english: dict[str, str] | None = None) -> list[ShownTag]:
    """Translate Lithuanian tag names into the active language, keeping their order.

    To save a query, pass `english_names()` as `english`, which knows no aliases. Lithuanian pages need no query.
    """
    names = list(names)
    if get_language() == settings.LANGUAGE_CODE:
        return [ShownTag(name, name) for name in names]
    if english is None:
        english = {name: tag.name_en for name, tag in Tag.meant_by(names).items()}
    tags = []
    for name in names:
        if english.get(name):
            tags.append(ShownTag(value=name, name=english[name]))
        else:
            tags.append(ShownTag(value=name, name=name, language=settings.LANGUAGE_CODE))
    return tags


def join_html(tags: Iterable[ShownTag]) -> SafeString:
    """Return the tags' names as escaped HTML, separated by commas."""
    return mark_safe(", ".join(tag.html for tag in tags))
