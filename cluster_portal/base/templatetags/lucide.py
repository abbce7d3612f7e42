"""The tag `{% lucide %}`. It caches the icons, because the package's own tag serialises the SVG on every call."""

from functools import cache

from django import template
from lucide.templatetags.lucide import lucide as render_icon

register = template.Library()
lucide = register.simple_tag(cache(render_icon))
