"""The desk's navigation: sections in the coordinator's words, each with its pages; `contents.py` lists them.

Settings are met seldom, so they are a page that lists them.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, NamedTuple

from django.db.models import Model
from django.http import HttpRequest
from django.urls import reverse
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

SECTIONS: dict[str, str | Promise] = {
    "applications": _("Applications"),
    "members": _("Members"),
    "news": _("News"),
    "mail": _("Emails"),
    "reports": _("Reports"),
    "settings": _("Settings"),
}


class Subject(NamedTuple):
    """Records of a model, or the one with this key, as the desk's addresses name them."""

    model: type[Model]
    key: Any = None

    def __str__(self) -> str:
        return f"{self.model._meta.label_lower}:{self.key}" if self.key else self.model._meta.label_lower

    @property
    def address(self) -> str:
        """The address of the record's page at the desk."""
        return reverse(f"admin:{self.model._meta.app_label}_{self.model._meta.model_name}_change", args=[self.key])

    @property
    def log(self) -> str:
        """The address of what the log has of it."""
        return f"{reverse('admin:log')}?of={self}"


@dataclass(frozen=True)
class Page:
    """A page that the navigation leads to. `name` is that of its address, and `purpose` half a line for the list of
    settings.
    """

    title: str | Promise
    name: str
    may_see: Callable[[HttpRequest], bool] = lambda request: True
    purpose: str | Promise = ""

    @property
    def address(self) -> str:
        return reverse(self.name)


@dataclass(frozen=True)
class MenuSection:
    """A section with the pages that the person may see; `current` is the address of the page that they are on, or
    belong to.
    """

    name: str
    pages: list[Page]
    is_current: bool
    current: str

    @property
    def title(self) -> str | Promise:
        return SECTIONS[self.name]

    @property
    def address(self) -> str:
        return reverse("admin:settings") if self.name == "settings" else self.pages[0].address


# The pages of each section; a model stands for the list of its records.
MENU: dict[str, list[Page | type[Model]]] = {}
# The section of other pages, by the name of their address; a page for records says it by `DeskAdmin.section`.
SECTION_OF_PAGE = {"admin:settings": "settings"}
# What the help page says about each section: a template
HELP: dict[str, str] = {}


def navigation(request: HttpRequest, lists: Mapping[type[Model], Any]) -> list[MenuSection]:
    """The sections that the person may see, with their pages; `lists` are the site's pages for records."""
    of_records = {
        model: Page(
            one.list_title,
            f"admin:{model._meta.label_lower.replace('.', '_')}_changelist",
            one.has_view_permission,
            one.purpose,
        )
        for model, one in lists.items()
    }
    menu = {
        section: [
            page
            for page in (one if isinstance(one, Page) else of_records[one] for one in MENU[section])
            if page.may_see(request)
        ]
        for section in SECTIONS
    }
    sections = {reverse(name): section for name, section in SECTION_OF_PAGE.items()}
    sections |= {reverse(page.name): lists[model].section for model, page in of_records.items()}
    sections |= {reverse(page.name): section for section, pages in menu.items() for page in pages}
    current = max((place for place in sections if request.path.startswith(place)), key=len, default="")
    return [MenuSection(name, pages, sections.get(current) == name, current) for name, pages in menu.items() if pages]
