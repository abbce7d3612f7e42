"""The part of a cluster's data file that holds its first posts."""

from datetime import date, datetime, time
from typing import Any

from django.core.exceptions import ValidationError
from django.utils import timezone

from cluster_portal.base.dates import day_or_moment_to_come
from cluster_portal.identity.cluster_file import TYPE_FAULTS, File, Table
from members.models import Member
from news.models import TEXTS, Post

# The file gives only the day of a post, so this is used as its time.
NOON = time(12)


class PostsTable(Table):
    """Loads published news and pages. The key of each entry is the post's slug."""

    name = "posts"
    model = Post
    fields = (*TEXTS, "linked_from", "position", "short_title_lt", "short_title_en")
    notes = {"published_on": date, "member": str}
    refers_to = {"member": ("members", "founders")}

    def build_record(self, key: str, entry: dict[str, Any], file: File) -> Post:
        """Build an unsaved, published post with the slug `key` from an entry of the cluster's data file.

        An entry with the key `linked_from` is a page, and needs no date. For news, raise ValidationError if
        `published_on` is missing or invalid.
        """
        post = super().build_record(key, entry, file)
        post.slug = key
        post.status = Post.Status.PUBLISHED
        post.is_page = "linked_from" in entry
        if post.is_page:
            return post
        day = entry.get("published_on")
        if day is None:
            raise ValidationError({"published_on": str(TYPE_FAULTS[date])})
        try:
            day_or_moment_to_come(day)
        except ValidationError as error:
            raise ValidationError({"published_on": error}) from error
        post.published_at = datetime.combine(day, NOON, timezone.get_default_timezone())
        return post

    def save(self, record: Post, key: str, entry: dict[str, Any], loaded: dict[str, int]) -> None:
        record.member = Member.objects.filter(pk__in=self.referenced_pks("member", entry, loaded)).first()
        super().save(record, key, entry, loaded)
