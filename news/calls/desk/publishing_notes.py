"""What the publishing page says about a call."""

from collections.abc import Iterable

from django.utils.formats import date_format
from django.utils.translation import gettext

from cluster_portal.base.required import require_not_none
from cluster_portal.base.text.shortening import shorten
from cluster_portal.base.text.typed_lists import listed
from members.models import Member, Tag
from news.models import Post


def describe_call_for_publishing(post: Post) -> list[str]:
    """Return the publishing page's notes on a call for partners, as a list of sentences.

    They give its deadline, the members who will be emailed, and what it seeks that no member offers. A closed call gets
    only a warning.
    """
    if not post.takes_answers:
        return [gettext("The partner search is closed, so nobody can answer. Check its last day.")]
    deadline = date_format(require_not_none(post.answer_by), "DATE_FORMAT")
    sentences = [gettext("Members can answer until %(day)s.") % {"day": deadline}]
    if post.acting_author():
        sentences.append(gettext("The answers will also go to the person who proposed the search."))

    matching = post.matching_members()
    if matching:
        message = gettext("Members whose offers match (%(count)d): %(names)s")
        sentences.append(message % {"count": len(matching), "names": _truncated_member_list(matching)})

    offered = {name for member in matching for name in member.offers}
    tags = post.tags()
    covering = Tag.covering(tag.name_lt for tag in tags)
    lacking = listed(tag for tag in tags if offered.isdisjoint(covering[tag.name_lt]))
    if lacking:
        sentences.append(gettext("No member offers this, at least not in these words: %(names)s") % {"names": lacking})
    return sentences


def _truncated_member_list(members: Iterable[Member]) -> str:
    return shorten(", ".join(member.name for member in members), 600)
