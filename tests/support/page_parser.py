"""An HTML parser that extracts a page's links and the data that its forms would submit."""

from dataclasses import dataclass, field
from html.parser import HTMLParser
from urllib.parse import urljoin

from django.conf import settings

# Empty fields get these values by input type. Other types get the `text` given to `Page`.
PLAUSIBLE = {
    "checkbox": "on",
    "date": "2026-12-01",
    "email": "kas@example.org",
    "number": "1",
    "password": "klasteris-2020",
    "tel": "+37060000000",
    "url": "https://example.org",
}


@dataclass
class Form:
    """A form's URL, method and data, with every box ticked and every field filled in."""

    address: str
    method: str
    fields: dict[str, str] = field(default_factory=dict)
    choices: set[str] = field(default_factory=set)  # These are the names of selects and radio buttons.
    files: list[str] = field(default_factory=list)  # These are the names of file inputs.


class Page(HTMLParser):
    """A parsed page with its forms and all internal URLs in any attribute (links, pictures, frames, scripts)."""

    def __init__(self, address: str, html: str, text: str) -> None:
        """Parse `html`. `text` is the value to enter in empty text fields."""
        super().__init__()
        self.address = address
        self.text = text
        self.links: list[str] = []
        self.forms: list[Form] = []
        self.area = self.select = ""  # These are the names of the open <textarea> and <select>.
        self.feed(html)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        given = {name: value or "" for name, value in attrs}
        name = given.get("name", "")
        value = given.get("value", "")
        # A picture's `srcset` is a list of URLs, each followed by a width.
        sources = given.pop("srcset", "").replace(",", " ").split()
        for one in (*given.values(), *sources):
            if one.startswith(("/", "?", settings.SITE_URL)):
                self.links.append(urljoin(self.address, one.removeprefix(settings.SITE_URL)))
        if tag == "form":
            self.forms.append(Form(urljoin(self.address, given.get("action", "")), given.get("method", "get").lower()))
        elif tag == "select":
            self.select = name
            self.note_choice(name)
        elif tag == "option" and self.select and value:
            self.fill_in(self.select, value)
        elif tag == "textarea":
            self.area = name
        elif given.get("type") == "file" and self.forms:
            self.forms[-1].files.append(name)
        elif tag in ("input", "button") and name:
            if given.get("type") == "radio":
                self.note_choice(name)
            self.fill_in(name, value or PLAUSIBLE.get(given.get("type", ""), self.text))

    def handle_data(self, data: str) -> None:
        if self.area and data.strip():
            self.fill_in(self.area, data)

    def handle_endtag(self, tag: str) -> None:
        if tag == "textarea" and self.area:
            self.fill_in(self.area, self.text)
            self.area = ""
        elif tag == "select":
            self.select = ""

    def note_choice(self, name: str) -> None:
        if self.forms:
            self.forms[-1].choices.add(name)

    def fill_in(self, name: str, value: str) -> None:
        """Set a field of the current form, unless it already has a value."""
        if self.forms:
            self.forms[-1].fields.setdefault(name, value)
