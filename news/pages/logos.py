"""Recognises the logos in a page's text, such as a funder's, so that they are not shown as large as photographs."""

import re

from news.text import IMG_TAG, PICTURE

# Only the nominative counts in Lithuanian: „stendas su logotipu“ describes a photograph.
CALLED_A_LOGO = re.compile(r'alt="[^"]*\b(logos?|emblems?|logotipas|logotipai|emblema)\b', re.IGNORECASE)
# A picture that is this many times as wide as it is high is an emblem with words beside it, or a row of logos.
STRIP_RATIO = 3


def add_css_class_to_logos(html: str) -> str:
    """Give the class "text-logo" to each picture of the sanitised HTML that is described or shaped like a logo."""
    return IMG_TAG.sub(_add_css_class_if_logo, html)


def _add_css_class_if_logo(image: re.Match[str]) -> str:
    attributes = image[0].removeprefix("<img ")
    size = PICTURE.search(attributes)
    is_strip = size is not None and int(size[1]) >= STRIP_RATIO * int(size[2])
    if is_strip or CALLED_A_LOGO.search(attributes):
        return f'<img class="text-logo" {attributes}'
    return image[0]
