"""Generation and validation of the slugs in the URLs of records."""

import re
import unicodedata
from collections.abc import Iterator
from itertools import count
from typing import Any

from django.conf import settings
from django.core.exceptions import ValidationError
from django.db.models import Model, SlugField
from django.urls import resolve
from django.utils.text import slugify
from django.utils.translation import gettext as _
from django.utils.translation import override

from cluster_portal.base.forms.changes import get_forward_field

# The number of characters that are reserved for a suffix such as "-2".
SUFFIX_LENGTH = 10


def free_slug(model: type[Model], text: str, fallback: str, used: set[str] | None = None) -> str:
    """Return an unused slug for `text`, adding a number if necessary: "alfa", then "alfa-2".

    A slug that would give the record the URL of another page is skipped too. `fallback` is used if the text gives an
    empty slug. A caller that saves the row must call `lock_table` first. To generate many slugs without a query for
    each, pass the slugs of all rows as `used`. The new slug is added to that set.
    """
    length = get_forward_field(model, "slug").max_length or 0
    base = slugify(_hyphenate_adjacent_numbers(text))[: length - SUFFIX_LENGTH].strip("-_") or fallback
    if used is None:
        used = set(model._base_manager.filter(slug__startswith=base).values_list("slug", flat=True))
    slug = next(
        slug for slug in numbered_slug_candidates(base) if slug not in used and not clashes_with_other_url(model, slug)
    )
    used.add(slug)
    return slug


def _hyphenate_adjacent_numbers(text: str) -> str:
    """Put a hyphen wherever `slugify` would join digits into another number, as in "10⁶" and "1½"."""
    text = re.sub(r"(?<=\d)(?=[¹²³⁰-₎¼-¾⅐-⅞])", "-", text)
    return unicodedata.normalize("NFKC", text).replace("\N{FRACTION SLASH}", "-")


def numbered_slug_candidates(base: str) -> Iterator[str]:
    yield base
    for number in count(2):
        yield f"{base}-{number}"


def clashes_with_other_url(model: type[Model], slug: str) -> bool:
    """Return whether a record with this slug would have the URL of another page, in any language.

    An example is "/naujienos/prenumerata/". Models without `get_absolute_url`, such as areas, never collide.
    """
    record = model(slug=slug)
    if not hasattr(record, "get_absolute_url"):
        return False
    for language, _name in settings.LANGUAGES:
        with override(language):
            if resolve(record.get_absolute_url()).kwargs != {"slug": slug}:
                return True
    return False


class PageSlugField(SlugField):
    """A slug field that rejects a slug whose URL belongs to another page.

    The check is on the model field, so it applies to imports and commands as well as to forms.
    """

    def validate(self, value: Any, model_instance: Model | None) -> None:
        """Run the usual validation, and reject a slug that would give the record the URL of another page."""
        super().validate(value, model_instance)
        # Django runs the validators only afterwards, but a malformed slug has no URL to compare.
        self.run_validators(value)
        if clashes_with_other_url(self.model, value):
            raise ValidationError(
                _("“%(slug)s” is the address of another page. Choose another."), code="taken", params={"slug": value}
            )
