"""A visitor that reads pages as a browser does: where they lead, and what their forms would send."""

from dataclasses import dataclass, field
from html.parser import HTMLParser
from urllib.parse import urljoin

from django.conf import settings

# What an empty field is filled in with, by its type; any other gets the robot's own text.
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
    """A form of a page: where it goes, and what it sends, every box ticked and every field filled in."""

    address: str
    method: str
    fields: dict[str, str] = field(default_factory=dict)
    choices: set[str] = field(default_factory=set)  # the fields in which one chooses
    files: list[str] = field(default_factory=list)  # the fields that take one


class Page(HTMLParser):
    """The addresses in a page, whatever names them (links, pictures, frames, what scripts load), and its forms."""

    def __init__(self, address: str, html: str, text: str) -> None:
        """`text` is what the robot types where a text is asked for."""
        super().__init__()
        self.address, self.text = address, text
        self.links: list[str] = []
        self.forms: list[Form] = []
        self.area = self.select = ""  # the names of the open <textarea> and <select>
        self.feed(html)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        given = {name: value or "" for name, value in attrs}
        name, value = given.get("name", ""), given.get("value", "")
        for one in given.values():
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
        """A field of the last form, unless it is filled in."""
        if self.forms:
            self.forms[-1].fields.setdefault(name, value)
