"""How the site's search finds “How to join” and “About”, which are templates and therefore in no search index."""

from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from django.conf import settings
from django.urls import reverse
from django.utils.translation import gettext, gettext_noop, override

from cluster_portal.country.lt.search import is_filler
from cluster_portal.identity.current import identity
from members.directory.highlight import Highlighter
from members.directory.match_excerpts import MatchExcerpt, SearchedText, bilingual_searched_texts, build_match_excerpts


class FoundPage(NamedTuple):
    """A page as the search results show it."""

    url: str
    title: str
    summary: str
    reasons: list[MatchExcerpt]


@dataclass(frozen=True)
class FixedPage:
    """What the search knows of a page. Its texts are untranslated, because a search reads both languages."""

    url_name: str
    title: str
    summary: str
    keywords: str
    # These are the names of the identity's bilingual texts that the page shows.
    texts: tuple[str, ...]

    @cached_property
    def title_and_keywords(self) -> str:
        parts = []
        for language, _name in settings.LANGUAGES:
            with override(language):
                parts += [gettext(self.title), gettext(self.keywords)]
        return " ".join(parts)

    def searched_texts(self) -> list[SearchedText]:
        """Return what the cluster has written on the page."""
        cluster = identity()
        label = gettext("In the text")
        return [text for name in self.texts for text in bilingual_searched_texts(label, cluster, name)]


PAGES = [
    FixedPage(
        url_name="how-to-join",
        title=gettext_noop("How to join"),
        summary=gettext_noop("What members get, what it costs, who may join and how to apply."),
        keywords=gettext_noop(
            "become a member, joining the cluster, membership, apply, application form, admission, yearly or annual"
            " fee, entry fee, dues, cost, price, benefits, obligations, terms, conditions, requirements, statutes"
        ),
        texts=("fee", "welcome", "benefits", "may_join", "duties", "decision_time"),
    ),
    FixedPage(
        url_name="about",
        title=gettext_noop("About the cluster"),
        summary=gettext_noop(
            "Who formed the cluster, what it works for, in which areas it is active and how it decides."
        ),
        keywords=gettext_noop(
            "founders, coordinator, history, purpose, goals, mission, contact details, address, phone, voting, quorum"
        ),
        texts=("about", "purpose_lead", "purpose", "participation", "name", "official_name"),
    ),
]


def find_fixed_pages(words: list[str]) -> list[FoundPage]:
    """Return the pages that have all the words of a search, or whose title and keywords have most of them."""
    wanted = [word for word in dict.fromkeys(words) if len(word) > 2 and not is_filler(word)]
    if not wanted:
        return []
    marker = Highlighter(wanted)
    found = []
    for page in PAGES:
        texts = page.searched_texts()
        in_subject = marker.words_in(page.title_and_keywords)
        in_texts = marker.words_in(" ".join(source.text for source in texts))
        if len(in_subject) > len(wanted) / 2 or in_subject | in_texts == set(wanted):
            excerpts = build_match_excerpts(marker, in_subject, texts)
            found.append(FoundPage(reverse(page.url_name), gettext(page.title), gettext(page.summary), excerpts))
    return found
