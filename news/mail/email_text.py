"""Converts a post's text for an email, as simple HTML. Pictures are left out."""

import re
from urllib.parse import urljoin

import nh3

from cluster_portal.base.text.plain import BLOCKS, HEADINGS, LISTS, RARE_BLOCKS, STRUCK
from cluster_portal.base.text.tables import CELLS, ROW_GROUPS

TAGS = {*BLOCKS, *LISTS, *CELLS, *ROW_GROUPS, *STRUCK, "li", "tr", "br", "a", "strong", "b", "em", "i", "sub", "sup"}
ATTRIBUTES = {"a": {"href"}, "ol": {"start"}, **{cell: {"align", "colspan", "rowspan"} for cell in CELLS}}
# Many email clients ignore style sheets, so each element carries its own style.
CELL_STYLE = "padding:6px 10px;border:1px solid #dfe4e0;vertical-align:top;overflow-wrap:break-word;"
STYLES = {
    **dict.fromkeys(HEADINGS, "margin:24px 0 8px;font-size:16px;line-height:1.3;"),
    **dict.fromkeys(CELLS, CELL_STYLE),
    "h2": "margin:24px 0 8px;font-size:19px;line-height:1.3;",
    "table": "margin:16px 0;border-collapse:collapse;",
    "blockquote": "margin:16px 0;padding-left:16px;border-left:3px solid #dfe4e0;",
    "pre": "white-space:pre-wrap;",
}
# A link or a paragraph that contained only a picture.
EMPTY_LINK = re.compile(r"<a\b[^<>]*>\s*</a>")
EMPTY_PARAGRAPH = re.compile(r"<p>(\s|<br>)*</p>")
RARE_BLOCK = re.compile(rf"(</?)(?:{'|'.join(RARE_BLOCKS)})\b")


def simplify_html_for_email(html: str, page_url: str) -> str:
    """Reduce a post's sanitised HTML to what email clients show well. Relative links are resolved from `page_url`."""

    def with_absolute_link(_element: str, attribute: str, value: str) -> str:
        if attribute == "href":
            return urljoin(page_url, value)
        return value

    # Whatever is left out must leave a gap, or the numbers on both sides of it would read as one.
    with_gaps = RARE_BLOCK.sub(r"\1div", html).replace("<img", " <img")
    simple = nh3.clean(
        with_gaps,
        tags=TAGS,
        attributes=ATTRIBUTES,
        attribute_filter=with_absolute_link,
        set_tag_attribute_values={tag: {"style": style} for tag, style in STYLES.items()},
        link_rel=None,
    )
    # Browsers centre a heading cell, which looks wrong above a column of text.
    simple = simple.replace("<th style=", '<th align="left" style=')
    return EMPTY_PARAGRAPH.sub("", EMPTY_LINK.sub("", simple)).strip()
