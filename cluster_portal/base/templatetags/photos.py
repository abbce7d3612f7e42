"""The tag `{% photo %}`, which shows an uploaded photograph in a size that fits the screen."""

from django import template
from django.utils.html import format_html
from django.utils.safestring import SafeString

from cluster_portal.base.addresses import address
from cluster_portal.base.uploads.photos import source_attributes

register = template.Library()


@register.simple_tag
def photo(file_name: str, alt: str, sizes: str = "100vw", is_lazy: bool = True) -> SafeString:
    """Render the stored photograph with this file name. Pass `is_lazy=False` for one on the first screen."""
    loading = "lazy" if is_lazy else "eager"
    source = source_attributes(address("media", file_name), sizes)
    return format_html('<img {} alt="{}" loading="{}">', source, alt, loading)
