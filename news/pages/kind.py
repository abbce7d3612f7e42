"""The page as a kind of post: what the shared code of `news` needs to know about pages."""

from collections.abc import Sequence
from typing import TYPE_CHECKING, ClassVar

from django.conf import settings
from django.utils.html import escape
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.text.bilingual import text_language
from members.directory import schema_org
from news.kinds import PostKind
from news.pages.logos import add_css_class_to_logos

if TYPE_CHECKING:
    from news.models import Post


class PageKind(PostKind):
    """A post without a date, which readers reach from the menu, the footer or the search."""

    name = "page"
    flag = "is_page"

    # The form at the desk

    add_title = _("New page")
    change_title = _("Edit the page")
    saved_message = _("The page was saved.")
    form_fields: ClassVar[tuple[str, ...]] = ("is_page", "linked_from", "position", "short_title_lt")
    english_form_fields = ("short_title_en",)

    @classmethod
    def help_texts(cls, post: Post) -> dict[str, str]:
        return {
            "summary_lt": gettext("Optional. Shown below the title and in search results."),
            "members_only": gettext("Only members’ representatives see the page and the link to it, after logging in."),
            "picture_alt_lt": gettext("Needed with a picture. If it has the word “logo”, the picture is shown small."),
            "position": _menu_position_help_text(post),
            "short_title_lt": gettext("For the menu or the footer, if the title is long."),
        }

    @classmethod
    def form_rows(cls) -> Sequence[str | tuple[str, str]]:
        return ("is_page", "linked_from", ("short_title_lt", "position"))

    # The rest of the desk

    desk_list_url_name = "admin:news_post_pages"
    desk_list_title = _("Pages")
    overview_template = "admin/news/page/overview.html"

    def details(self) -> list[tuple[LazyText, object]]:
        post = self.post
        # The overview leaves out empty values, and would take the number 0 for one.
        position = ""
        if post.position is not None:
            position = str(post.position)
        return [
            (_("Readers"), self.readers()),
            (_("link to the page"), post.get_linked_from_display()),
            (_("position"), position),
            (_("short title (Lithuanian)"), post.short_title_lt),
            (_("short title (English)"), post.short_title_en),
        ]

    def desk_summary(self) -> str:
        """Return the word that tells a page from news, for when the desk's search of posts finds one."""
        return gettext("Page")

    # Publishing

    unpublishing_note = _("Nobody is emailed. You can unpublish the page at any time.")
    unpublishing_effects = (
        _("The page and its link disappear from the site at once. It is a draft again; nothing of it is lost."),
    )

    def publishing_notes(self) -> list[str]:
        post = self.post
        readers = gettext("Everyone sees the page at %(address)s, and the search finds it.")
        if post.members_only:
            readers = gettext("Only members’ representatives see the page at %(address)s, after logging in.")
        links = {
            post.LinkedFrom.MENU.value: gettext("The menu links to it."),
            post.LinkedFrom.FOOTER.value: gettext("The footer links to it."),
        }
        unlinked = gettext("Neither the menu nor the footer links to it.")
        return [
            readers % {"address": settings.SITE_URL + post.get_absolute_url()},
            links.get(post.linked_from, unlinked),
        ]

    # Public pages

    is_news = False
    url_name = "page"
    template = "news/pages/detail.html"

    def add_page_markup(self, html: str) -> str:
        return add_css_class_to_logos(html)

    def linked_data(self) -> list[dict[str, object]]:
        """Return the schema.org objects of the page and of its breadcrumbs. Unlike an article, it has no dates."""
        post = self.post
        web_page = {
            "@type": "WebPage",
            "@id": settings.SITE_URL + post.get_absolute_url(),
            "name": post.title,
            "inLanguage": text_language(post, "title"),
            "publisher": schema_org.cluster_json_ld(),
        }
        return [web_page, schema_org.breadcrumbs_json_ld((post.title, ""))]


def _menu_position_help_text(post: Post) -> str:
    """Return the HTML that explains the position, and lists the numbers of the other pages in the menu and footer."""
    sentences = [gettext("Lower numbers come first, starting from 0. With equal numbers, the older page is first.")]
    others = type(post).objects.pages().exclude(pk=post.pk).exclude(position=None)
    for place in (post.LinkedFrom.MENU, post.LinkedFrom.FOOTER):
        numbered = [
            f"{page.position} – {page.short_title_lt or page.title_lt}" for page in others.filter(linked_from=place)
        ]
        if numbered:
            sentences.append(f"{place.label}: {', '.join(numbered)}.")
    return escape(" ".join(sentences))
