"""Turns the links that a reader cannot open into plain words."""

import re

from django.utils.safestring import SafeString, mark_safe

_LINK = re.compile(r'<a href="(?P<url>[^"]*)"(?P<attributes>[^>]*)>(?P<words>.*?)</a>', re.DOTALL)


def remove_links(html: str, *url_prefixes: str) -> SafeString:
    """Keep only the words of each link whose URL has one of the prefixes. The portal must have rendered the HTML."""

    def replacement(link: re.Match[str]) -> str:
        if not link["url"].startswith(url_prefixes):
            return link[0]
        # An email's button has its style in an attribute.
        return f"<span{link['attributes']}>{link['words']}</span>"

    return mark_safe(_LINK.sub(replacement, html))
