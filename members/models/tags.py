"""Tags for members' offers and needs, and the word list for correcting typos in searches."""

import re
from collections.abc import Iterable

import pghistory
from django.contrib.postgres.indexes import GinIndex
from django.db import models, transaction
from django.db.models import Func, Value
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.text.bilingual import Bilingual
from cluster_portal.base.text.cleaning import LineField, clean_line
from cluster_portal.country.lt.sorting import sort_key_field
from members.models.member import Member
from members.models.organisation import TAG_LENGTH

# One tag in a typed list. It is either plain, or in double quotes if it contains a separator.
LISTED = re.compile(r'\s*(?:"((?:[^"]|"")*)"\s*(?=[,;\n|]|\Z)|([^,;\n|]*))(?:[,;\n|]|\Z)')
NEEDS_QUOTES = re.compile(r'"|.*[,;\n|]')


def split_tags(text: str) -> list[str]:
    """Split a text into tags at commas, semicolons, line breaks and vertical bars.

    A tag in double quotes may contain these separators.
    """
    tags = (clean_line(quoted.replace('""', '"') or plain) for quoted, plain in LISTED.findall(text))
    return [tag for tag in tags if tag]


def join_tags(tags: Iterable[str], mark: str = ", ") -> str:
    """Join tags with the separator `mark`, quoting them where needed so that `split_tags` restores them."""
    items = []
    for tag in tags:
        if NEEDS_QUOTES.match(tag):
            escaped = tag.replace('"', '""')
            items.append(f'"{escaped}"')
        else:
            items.append(tag)
    return mark.join(items)


def tag_key(name: str) -> Func:
    """Return a database expression that normalises a tag name for comparison: lower case, without diacritics."""
    return Func(Value(name), function="tag_key", output_field=models.TextField())


@pghistory.track(
    pghistory.InsertEvent(),
    pghistory.UpdateEvent(),
    pghistory.DeleteEvent(),
    fields=["name_lt", "name_en"],
    obj_field=pghistory.ObjForeignKey(related_name="events"),
    model_name="TagEvent",
)
class Tag(models.Model):
    """A product or service that members offer or seek, with one name in each language.

    `Member.offers` and `Member.seeks` contain `name_lt`. Users type freely. A trigger on the member table replaces what
    they typed with the tag's name, and creates a tag for a new word (see `canonical_tags` in the migrations).
    """

    name_lt = LineField(_("name (Lithuanian)"), max_length=TAG_LENGTH, unique=True)
    name_en = LineField(_("name (English)"), max_length=TAG_LENGTH, blank=True)
    sort_key = sort_key_field("name_lt")

    name = Bilingual()
    # The word that led to this tag. Only the query in `meant_by` sets it.
    typed: str

    class Meta:
        verbose_name = _("tag")
        verbose_name_plural = _("tags")
        ordering = ["sort_key"]

    def __str__(self) -> str:
        """Return the tag's name in the active language."""
        return self.name

    @classmethod
    def meant_by(cls, words: Iterable[str]) -> "dict[str, Tag]":
        """Return a dictionary from each of `words` to the tag that it names. Unknown words are left out.

        A word may be any of a tag's names. Case and diacritics are ignored.
        """
        words = list(words)
        if not words:
            return {}
        query = """
            SELECT typed, tag.id, tag.name_lt, tag.name_en FROM unnest(%s::text[]) AS typed
            JOIN members_tagname AS name ON name.key = tag_key(typed) JOIN members_tag AS tag ON tag.id = name.tag_id
        """
        return {tag.typed: tag for tag in cls.objects.raw(query, [words])}

    @classmethod
    def introduce(cls, names: dict[str, str]) -> None:
        """Create a tag for each item of `names`, which maps Lithuanian names to English ones.

        An item is skipped if either of its names already belongs to a tag.
        """
        for name_lt, name_en in names.items():
            if not TagName.objects.filter(key__in=[tag_key(name_lt), tag_key(name_en)]).exists():
                cls.objects.create(name_lt=name_lt, name_en=name_en).known_as(name_lt, name_en)

    def known_as(self, *names: str) -> None:
        """Make `names` aliases of this tag, even if they belonged to another tag."""
        for name in filter(None, names):
            TagName.objects.bulk_create(
                [TagName(key=tag_key(name), tag=self)],
                update_conflicts=True,
                unique_fields=["key"],
                update_fields=["tag"],
            )

    @transaction.atomic
    def rename(self, name_lt: str, name_en: str) -> None:
        """Rename the tag, also in every member that uses it. The old names remain as aliases."""
        # Wait for transactions that are saving a member: they may be adding the same names.
        lock_table(Member)
        old = Tag.objects.select_for_update().get(pk=self.pk).name_lt
        self.name_lt = name_lt
        self.name_en = name_en
        self.save()
        self.known_as(name_lt, name_en)
        Member.objects.rewrite_tags([old])

    @transaction.atomic
    def absorb(self, others: "models.QuerySet[Tag]") -> None:
        """Merge the tags `others` into this tag, and delete them.

        Members that used them get this tag instead, and their names become aliases of this tag.
        """
        lock_table(Member)
        merged = list(others.exclude(pk=self.pk).select_for_update().order_by("pk"))
        TagName.objects.filter(tag__in=merged).update(tag=self)
        Member.objects.rewrite_tags([self.name_lt, *(tag.name_lt for tag in merged)])
        Tag.objects.filter(pk__in=[tag.pk for tag in merged]).delete()


class TagName(models.Model):
    """One name or alias of a tag, normalised by `tag_key` to lower case without diacritics."""

    key = models.CharField(max_length=120, primary_key=True)
    tag = models.ForeignKey(Tag, models.CASCADE, related_name="names")

    def __str__(self) -> str:
        """Return the normalised name."""
        return self.key


class SearchWord(models.Model):
    """A normalised word from a member or a post, used to correct typos in searches. Triggers add the rows."""

    word = models.CharField(max_length=60, primary_key=True)

    class Meta:
        indexes = [GinIndex(fields=["word"], opclasses=["gin_trgm_ops"], name="search_word_near")]

    def __str__(self) -> str:
        """Return the normalised word."""
        return self.word
