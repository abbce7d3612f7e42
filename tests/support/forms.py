"""Build the POST data that a browser would send from a page's form."""

from typing import Any

from lxml import html


def filled_in(answer: Any, field: str = "csrfmiddlewaretoken") -> dict[str, str]:
    """Return the POST data for saving, unchanged, the page's only form that has `field`."""
    content = html.fromstring(answer.content.decode()).get_element_by_id("content")
    for empty in content.xpath("//input[not(@value)][not(@type='checkbox' or @type='radio' or @type='file')]"):
        empty.set("value", "")  # A browser submits inputs without a value, but lxml would skip them.
    for empty in content.xpath("//input[@type='radio'][@value=''][@checked]"):
        del empty.attrib["checked"]  # lxml would submit it as "on".
    forms = content.forms
    [typed] = [dict(form.form_values()) for form in forms if field in form.fields]
    return {**typed, "_save": ""}
