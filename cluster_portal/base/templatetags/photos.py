"""The tag `{% photo %}` and the filter `light`, which show uploaded photographs and logos in sizes that fit."""

from django import template
from django.urls import reverse
from django.utils.html import format_html
from django.utils.safestring import SafeString

from cluster_portal.base.uploads.light_copies import LOGO_SUFFIX
from cluster_portal.base.uploads.photos import img_tag_attributes

register = template.Library()
# A phone has three or four pixels where a computer has one, and would choose the large file for any photograph. It is
# therefore told a width for which the small copy is enough. The second condition is a phone that is held sideways.
ON_PHONES = "(max-width: 40rem) 80px, (max-height: 30rem) 80px"


@register.simple_tag
def photo(file_name: str, alt: str, sizes: str = "100vw", is_lazy: bool = True, classes: str = "") -> SafeString:
    """Render the stored photograph with this file name. Pass `is_lazy=False` for one on the first screen.

    `sizes` is its width on screens larger than a phone's. A phone always gets the small copy, so the style sheet must
    not give the photograph `width: auto`.
    """
    loading = "lazy" if is_lazy else "eager"
    source = img_tag_attributes(reverse("media", args=[file_name]), f"{ON_PHONES}, {sizes}")
    return format_html('<img {} alt="{}" loading="{}" class="{}">', source, alt, loading, classes)


@register.filter
def light(logo_url: str) -> str:
    """Return the URL of a logo's light copy, which is sharp up to a height of 64 CSS pixels."""
    return logo_url + LOGO_SUFFIX
