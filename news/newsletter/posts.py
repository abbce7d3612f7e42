"""Which posts a newsletter can include, how it shows them, and what happens when one of them is withdrawn."""

import re
from collections import defaultdict
from collections.abc import Iterable
from datetime import timedelta
from math import ceil
from typing import NamedTuple

from django.conf import settings
from django.db.models import Q
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html
from django.utils.safestring import mark_safe
from django.utils.translation import gettext, pgettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import short_date
from cluster_portal.base.text.plain import html_to_email_text
from cluster_portal.base.uploads.light_copies import JPEG_SUFFIX
from cluster_portal.base.uploads.photos import dimensions_from_name, small_copy_name
from cluster_portal.base.uploads.reencoding import SMALL_SIDE
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.mail.models import NEWSLETTER, Announcement, OutgoingMail, OutgoingMailQuerySet
from cluster_portal.mail.words import LongText
from members.models import Mailing
from members.staff_tasks import add_task
from news.kinds import NewsKind
from news.models import Post, PostQuerySet

# The first newsletter has the news of this period. Later ones offer it too, for a second one to the other list.
MONTH = timedelta(days=31)
PICTURE_SIDE = 140
RECALLED = _(
    "Decide whether to write the newsletter again. Its unsent copies were cancelled (%(count)d), because a post in it"
    " was withdrawn or changed: “%(title)s”."
)


class Choice(NamedTuple):
    """A post in the newsletter's form."""

    pk: int
    label: str
    is_ticked: bool


class Thumbnail(NamedTuple):
    url: str
    width: int


def sort_under_headings(posts: PostQuerySet) -> dict[str, list[Post]]:
    """Return the news, the coming events and the open calls among the posts. A heading without any is left out."""
    posts = posts.select_related("member", "invited_area")
    sections = {
        gettext("News"): posts.plain_news(),
        gettext("Upcoming events"): posts.upcoming(),
        pgettext("in a newsletter", "Open partner searches"): posts.open_calls(),
    }
    return {heading: list(found) for heading, found in sections.items() if found}


def choices_under_headings(chosen: list[int]) -> dict[str, list[Choice]]:
    """Return the posts to offer, including the `chosen` ones of a draft that can still be sent."""
    month_ago = timezone.now() - MONTH
    last_to_anybody = _last_newsletter(Announcement.MAILINGS, Announcement.NEWS) or Mailing(created_at=month_ago)
    last_to_members = _last_newsletter(Announcement.MAILINGS) or Mailing(created_at=month_ago)
    is_recent = Q(published_at__gte=min(last_to_anybody.created_at, month_ago))
    is_recent |= Q(published_at__gte=last_to_members.created_at, members_only=True)
    too_old = Post.objects.plain_news().exclude(is_recent).exclude(pk__in=chosen)
    sections = sort_under_headings(Post.objects.live().exclude(pk__in=too_old))
    emailed = _emailed_by_themselves(post for posts in sections.values() for post in posts)
    choices = defaultdict(list)
    earlier = []
    for heading, posts in sections.items():
        for post in posts:
            last = last_to_members if post.members_only else last_to_anybody
            label = _label(post, is_emailed=post in emailed, was_included=post.pk in last.post_pks)
            # A post that appeared while the last newsletter was a draft is still new, unless it was added to that.
            if isinstance(post.kind, NewsKind) and (post.published_at < last.created_at or post.pk in last.post_pks):
                earlier.append(Choice(post.pk, label, is_ticked=False))
            else:
                choices[heading].append(Choice(post.pk, label, is_ticked=not post.invited_area_id))
    if earlier:
        choices[gettext("Earlier news")] = earlier
    return choices


def _last_newsletter(*lists: str) -> Mailing | None:
    """Return the newest newsletter that went to any of these lists. It does not count if most copies were cancelled."""
    for mailing in Mailing.objects.filter(about=NEWSLETTER).exclude(sent_at=None):
        copies = mailing.mails().filter(announcement__in=lists)
        if copies.count() > 2 * copies.filter(status=OutgoingMail.Status.DISCARDED).count():
            return mailing
    return None


def _emailed_by_themselves(posts: Iterable[Post]) -> set[Post]:
    by_key = {key: post for post in posts for key in (post.topic, post.kind.invitation_key)}
    mails = OutgoingMail.objects.filter(occasion__in=by_key).exclude(status=OutgoingMail.Status.DISCARDED)
    return {by_key[key] for key in mails.order_by().values_list("occasion", flat=True).distinct()}


def _label(post: Post, *, is_emailed: bool, was_included: bool) -> str:
    facts = [short_date(timezone.localdate(post.listed_at)), post.group_line]
    if post.members_only:
        facts.append(gettext("For members only"))
    if is_emailed:
        facts.append(gettext("Already emailed"))
    if was_included:
        facts.append(gettext("In the last newsletter"))
    return format_html('<span>{} <small class="meta">{}</small></span>', post.title, " · ".join(filter(None, facts)))


def render_posts(posts: PostQuerySet) -> LongText:
    """Render the posts for an email in the active language."""
    sections = [
        (heading, [(post, _thumbnail(post)) for post in found]) for heading, found in sort_under_headings(posts).items()
    ]
    indented = render_to_string("news/emails/newsletter.html", {"sections": sections})
    # The template's indentation would be a third of the email's size.
    html = mark_safe(re.sub(r"\n[ \n]*", " ", indented))
    text = html_to_email_text(html)
    return LongText(text, text=text, html=html)


def _thumbnail(post: Post) -> Thumbnail | None:
    """Return the post's picture within a square. An email program could not fetch that of a members-only post."""
    picture = post.first_picture
    if not picture or post.members_only:
        return None
    width, height = dimensions_from_name(picture.name)
    longer_side = max(width, height)
    name = picture.name
    if longer_side > SMALL_SIDE:
        name = small_copy_name(name)
    url = settings.SITE_URL + reverse("media", args=[name + JPEG_SUFFIX])
    return Thumbnail(url, ceil(width * PICTURE_SIDE / longer_side))


def newsletter_copies_with(post: Post) -> OutgoingMailQuerySet:
    """Return the emails of the newsletters that include the post. A members-only post is in one edition."""
    newsletters = Mailing.objects.filter(about=NEWSLETTER, post_pks__contains=[post.pk])
    copies = OutgoingMail.objects.filter(kind=NEWSLETTER, topic__in=[mailing.topic for mailing in newsletters])
    if post.members_only:
        return copies.filter(announcement=Announcement.MAILINGS)
    return copies


def recall_newsletters_with(post: Post) -> int:
    """Cancel the unsent newsletters that include the post, and return how many emails that was.

    Call it under the post's row lock when it is unpublished, cancelled, closed or restricted to members, or when its
    time, venue or last day changes. Its `members_only` must be as it was before. The staff get a task, unless only
    copies that had failed were left.
    """
    copies = newsletter_copies_with(post).unsent()
    was_on_its_way = copies.filter(status=OutgoingMail.Status.QUEUED).exists()
    count = copies.recall()
    if was_on_its_way:
        add_task(None, RECALLED, {"count": count, "title": post}, DeskArea.MEMBERS, DeskArea.NEWS)
    return count
