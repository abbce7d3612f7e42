"""The public home page.

It stays under `WORDS_LIMIT` words, although people write its titles, names and texts at any length. Its content is
therefore loaded once, and rendered in ever smaller `SIZES` until the page is short enough.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from html import unescape
from typing import NamedTuple

from django.contrib.auth.decorators import login_not_required
from django.db.models import Q
from django.http import HttpRequest, HttpResponse
from django.template.loader import render_to_string
from django.utils.functional import Promise, SimpleLazyObject
from django.utils.text import Truncator, capfirst
from django.utils.translation import gettext_lazy as _

from cluster_portal.identity.current import identity
from cluster_portal.page_cache.pages import public_page
from cluster_portal.pages.context import portal
from cluster_portal.pages.key_figures import key_figures
from members.directory.exchange import commonest
from members.directory.tags import ShownTag, shown_tags
from members.models import Member
from members.models.tags import TagGroup
from news.models import Post

WORDS_LIMIT = 300
CHIPS_SHOWN = 3
POSTS_IN_A_ROW = 3
# Groups and logos replace the members' own tiles from this many members on, if the offers fill a row of groups.
MANY_MEMBERS = 12
GROUPS_IN_A_ROW = 4
MEMBER_FIELDS = ("name", "slug", "kind", "logo", "offers", "seeks", "employees", "joined_on", "number", "municipality")
MEMBER_FLAGS = ("is_founder", "is_coordinator", "is_example")
# This finds what a reader does not see of a page: its tags, and the entries of its closed menus.
UNSEEN = re.compile(r"</summary>.*?</details>|<[^>]*>", re.DOTALL)
# A full stop before a small letter belongs to an abbreviation, as in "2020 m. balandžio".
SENTENCE_END = re.compile(r"(?<=[.!?])\s+(?=[„“\"A-ZĄČĘĖĮŠŲŪŽ])")


class Size(NamedTuple):
    """The most that the page shows of each thing. `offers` counts those that head one member's tile."""

    lead_words: int
    benefits: int
    groups: int
    members: int
    offers: int
    posts: int
    names_logos: bool = False


SIZES = (
    Size(lead_words=40, benefits=4, groups=12, members=12, offers=2, posts=6, names_logos=True),
    Size(lead_words=25, benefits=3, groups=8, members=12, offers=2, posts=6, names_logos=True),
    Size(lead_words=25, benefits=3, groups=8, members=12, offers=1, posts=6),
    Size(lead_words=20, benefits=2, groups=8, members=6, offers=1, posts=6),
    Size(lead_words=20, benefits=2, groups=4, members=6, offers=1, posts=6),
    Size(lead_words=20, benefits=2, groups=4, members=6, offers=1, posts=3),
    Size(lead_words=12, benefits=0, groups=4, members=3, offers=1, posts=1),
)


class MemberTile(NamedTuple):
    """A member, with the offers that head its tile."""

    member: Member
    offers: list[ShownTag]


class PostRow(NamedTuple):
    """A row of posts. It links to the list of events if it `has_activities`, and to that of news if it `has_news`."""

    title: str | Promise
    posts: Sequence[Post]
    has_activities: bool = False
    has_news: bool = False


@dataclass(frozen=True)
class Content:
    """All that the page may show. `members` are in order of precedence, and `tags` are by their Lithuanian names."""

    members: list[Member]
    tags: dict[str, ShownTag]
    groups: list[TagGroup]
    activities: list[Post]
    news: list[Post]

    def in_size(self, size: Size) -> dict[str, object]:
        """Return the template variables that depend on the page's size."""
        members = sorted(self.members[: size.members], key=lambda member: member.sort_key)
        largest_groups = sorted(self.groups, key=lambda group: -group.member_count)[: size.groups]
        tiles = [MemberTile(member, self._heading(member, size.offers)) for member in members]
        return {
            "lead": _first_sentences(identity().introduction, size.lead_words),
            "benefits": [line for line in identity().benefits.splitlines() if line.strip()][: size.benefits],
            "groups": [group for group in self.groups if group in largest_groups],
            "members": members,
            "logos_stand_alone": not size.names_logos,
            "member_tiles": tiles,
            "tiles_show_offers": 2 * sum(bool(member.offers) for member in members) > len(members),
            "rows": self._rows(size.posts),
        }

    def _heading(self, member: Member, count: int) -> list[ShownTag]:
        """Return the member's first offers, as the beginning of a sentence."""
        offers = [self.tags[name] for name in member.offers[:count]]
        if offers:
            offers[0] = _capitalised(offers[0])
        return offers

    def _rows(self, posts_max: int) -> list[PostRow]:
        """Return a row of activities and a row of news, or one row for both if there are too few of either."""
        in_a_row = min(posts_max, POSTS_IN_A_ROW)
        activities = self.activities[:in_a_row]
        news = self.news[:in_a_row]
        activities_title = _("Coming events")
        if any(post.is_call for post in activities):
            activities_title = _("Events and partner searches")
        rows = [PostRow(activities_title, activities, has_activities=True), PostRow(_("News"), news, has_news=True)]
        if not activities or not news:
            return [row for row in rows if row.posts]
        # Two activities fill a row well enough to leave the news the room for their pictures.
        activities_needed = POSTS_IN_A_ROW
        if any(post.first_picture for post in news):
            activities_needed -= 1
        if posts_max > POSTS_IN_A_ROW and len(news) == POSTS_IN_A_ROW and len(activities) >= activities_needed:
            return rows
        if len(activities) == POSTS_IN_A_ROW:
            # The last event makes room for a piece of news, and the call stays.
            activities.remove([post for post in activities if post.is_event][-1])
        return [PostRow(_("What is on"), [*activities, *news][:in_a_row], has_activities=True, has_news=True)]


@login_not_required
@public_page()
def home(request: HttpRequest) -> HttpResponse:
    """Show the home page in the largest size that keeps it under the limit of words."""
    members = _members()
    chips = commonest([member.offers for member in members], [member.seeks for member in members])[:CHIPS_SHOWN]
    offers = [name for member in members[: SIZES[0].members] for name in member.offers[: SIZES[0].offers]]
    tags = {tag.value: tag for tag in shown_tags({*chips, *offers})}
    content = Content(members, tags, _groups(len(members)), *_posts(request))
    # Whatever takes a query is in this context, so that rendering the page again takes none.
    context = {
        **portal(request),
        "member_count": len(members),
        "offers": [_capitalised(tags[name]) for name in chips],
        "figures": key_figures(identity(), members),
        "terms_of_joining": SimpleLazyObject(lambda: render_to_string("pages/home/terms.html")),
    }
    for size in SIZES:
        page = render_to_string("pages/home.html", context | content.in_size(size), request)
        if _count_words(page) < WORDS_LIMIT:
            break
    return HttpResponse(page)


def _members() -> list[Member]:
    """Return the active members. Those with a logo and with offers come first, and among equals the newest."""
    members = Member.objects.public().select_related("municipality").only(*MEMBER_FIELDS, *MEMBER_FLAGS, "sort_key")

    def precedence(member: Member) -> tuple[bool, bool, date, int]:
        return bool(member.logo), bool(member.offers), member.joined_on or date.min, member.number

    return sorted(members, key=precedence, reverse=True)


def _groups(member_count: int) -> list[TagGroup]:
    """Return the groups in which members offer something, or none if the members' own tiles say more."""
    if member_count < MANY_MEMBERS:
        return []
    groups = list(TagGroup.objects.with_members())
    if len(groups) < GROUPS_IN_A_ROW:
        return []
    return groups


def _posts(request: HttpRequest) -> tuple[list[Post], list[Post]]:
    """Return the activities, which are the coming events and then one open call, and the latest plain news."""
    visible = Post.objects.visible_to(request.user)
    plain_news = visible.in_news().filter(is_event=False, is_call=False)
    is_shown = (
        Q(pk__in=visible.upcoming()[:POSTS_IN_A_ROW])
        | Q(pk__in=visible.open_calls()[:1])
        | Q(pk__in=plain_news[:POSTS_IN_A_ROW])
    )
    posts = list(visible.filter(is_shown).for_tiles())
    events = sorted((post for post in posts if post.is_event), key=lambda event: (event.starts_at, event.pk))
    calls = [post for post in posts if post.is_call]
    news = [post for post in posts if not post.is_event and not post.is_call]
    return [*events[: POSTS_IN_A_ROW - len(calls)], *calls], news


def _capitalised(tag: ShownTag) -> ShownTag:
    """Return the tag with a capital first letter in the name that is shown."""
    return tag._replace(name=capfirst(tag.name))


def _first_sentences(text: str, words_max: int) -> str:
    """Return as many whole sentences as fit into `words_max` words. If not even the first does, it is cut short."""
    first, *others = SENTENCE_END.split(text)
    shown = first
    for sentence in others:
        longer = f"{shown} {sentence}"
        if len(longer.split()) > words_max:
            break
        shown = longer
    return Truncator(shown).words(words_max, truncate="…")


def _count_words(page: str) -> int:
    """Count the words in a page's body, including numbers and the words that are only for screen readers."""
    body = page[page.index("<body") :]
    return len(unescape(UNSEEN.sub(" ", body)).split())
