"""A page's HTML without the template's indentation, so that tests do not depend on how a template is formatted."""

import re
from html import unescape

_BLOCK = (
    "article|aside|blockquote|br|caption|dd|details|div|dl|dt|fieldset|footer|form|h[1-6]|header|legend|li|main|nav|ol"
    "|option|p|section|summary|table|tbody|td|th|thead|title|tr|ul"
)
_LINE_BREAK = r"[ \n]*\n[ \n]*"
_TEXTAREA_CONTENT = re.compile(r"(?s)(<textarea\b[^>]*>)(.*?)(?=</textarea>)")


def markup(response) -> str:
    """Return the response's HTML on one line. The content of text areas keeps its line breaks."""
    html = response.content.decode()
    html = _TEXTAREA_CONTENT.sub(lambda found: found[1] + found[2].replace("\n", "\0"), html)
    html = re.sub(r"[ \n]+>", ">", html)
    # Line breaks vanish just inside an element and around a block. Elsewhere they become a space.
    html = re.sub(rf"{_LINE_BREAK}(?=</|<(?:{_BLOCK})\b)", "", html)
    html = re.sub(rf"(<(?!input|img)\w[^<>]*>|</(?:{_BLOCK})>){_LINE_BREAK}", r"\1", html)
    return re.sub(_LINE_BREAK, " ", html).replace("\0", "\n")


def visible_words(response) -> list[str]:
    """Return the words and numbers that a visitor sees on a page, including its header and footer.

    The names below members' logos are left out, because they repeat what the logos say.
    """
    html = re.sub(r'<ul class="logos">.*?</ul>', "", markup(response))
    unseen = r'</summary>.*?</details>|<a class="skip".*?</a>|<span\s+class="visually-hidden".*?</span>|<[^>]+>'
    text = unescape(re.sub(unseen, " ", html[html.index("<body") :]))
    return [word for word in text.split() if re.search(r"\w", word)]
