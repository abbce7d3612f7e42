"""The coordinator's guide at the desk, which shows the tasks of `docs/guide.md` or `docs/guide.lt.md`.

In these files a task is a second-level heading, its text and one picture, which comes last. Quoted lines say how to try
the task in the demo. The opening above the first task is meant for those who read the files in the repository.
"""

import re
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from django.conf import settings
from django.core.files.images import get_image_dimensions
from django.http import HttpRequest, HttpResponse
from django.urls import URLPattern, path, reverse
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import get_language
from django.utils.translation import gettext as _
from markdown_it import MarkdownIt

from cluster_portal.base.required import required
from cluster_portal.desk.navigation import Link
from cluster_portal.desk.site import CoordinatorSite

FILES = {
    "en": settings.BASE_DIR / "docs" / "guide.md",
    "lt": settings.BASE_DIR / "docs" / "guide.lt.md",
}
TASK = re.compile(r"(?P<title>.+?)\n(?P<text>.+)!\[(?P<alt>.+)\]\(\.\./static/(?P<picture>.+)\)\s*", re.DOTALL)
ABOUT_THE_DEMO = re.compile(r"^>.*\n", re.MULTILINE)
MARKDOWN = MarkdownIt("commonmark", {"html": False})


@dataclass(frozen=True)
class GuideTask:
    """A task of the guide. `text` is Markdown, and `picture` is the name of a static file."""

    title: str
    text: str
    alt: str
    picture: str

    @property
    def anchor(self) -> str:
        """Return the task's URL fragment. It is the picture's name, which is the same in both languages."""
        return Path(self.picture).stem

    @property
    def html(self) -> SafeString:
        """Render the text. Only a demo shows what is said about the demo."""
        text = self.text
        if not settings.DEMO:
            text = ABOUT_THE_DEMO.sub("", text)
        return mark_safe(MARKDOWN.render(text))

    @property
    def picture_size(self) -> tuple[int | None, int | None]:
        """Return the picture's width and height in pixels."""
        return get_image_dimensions(settings.BASE_DIR / "static" / self.picture)


def read_tasks(language: str) -> list[GuideTask]:
    """Return the tasks of the guide in this language."""
    _opening, *sections = FILES[language].read_text("utf-8").split("\n## ")
    return [GuideTask(**required(TASK.fullmatch(section)).groupdict()) for section in sections]


def guide_page(site: CoordinatorSite, request: HttpRequest) -> HttpResponse:
    """Show the guide in the user's language."""
    return site.show(
        request,
        "admin/guide.html",
        _("The coordinator’s guide"),
        tasks=read_tasks(get_language()),
        back_link=Link(_("Help"), reverse("admin:help")),
    )


def urls(site: CoordinatorSite) -> list[URLPattern]:
    """Return the URL pattern of the guide, for the desk's admin site."""
    return [path("guide/", site.admin_view(partial(guide_page, site)), name="guide")]
