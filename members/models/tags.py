"""Tags for members' offers and needs, their groups, and the word list for correcting typos in searches.

A tag with a group is a term of the vocabulary. An offer covers its own tag, the terms that it names in other words, and
their broader terms. `members/sql/wordings.sql` holds that rule, and `linear_needs.sql` says which offers meet a need.
"""

from collections.abc import Iterable
from typing import NamedTuple, Self

from django.contrib.postgres.fields import ArrayField
from django.contrib.postgres.indexes import GinIndex
from django.contrib.postgres.search import SearchQueryField, SearchVectorField
from django.db import connection, models, transaction
from django.db.models import F, Func, OuterRef, Value
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import count_subquery, lock_table
from cluster_portal.base.generated_field import GeneratedField
from cluster_portal.base.history import keeps_history
from cluster_portal.base.saving import save_fields
from cluster_portal.base.text.bilingual import Bilingual, fields_current_language_first
from cluster_portal.base.text.cleaning import LineField
from cluster_portal.country.lt.sorting import sort_key_field
from members.models.member import Member, OffersInGroups
from members.models.organisation import TAG_LENGTH


def normalised_name_expression(name: str) -> Func:
    """Return a database expression that normalises a tag name for comparison: lower case, without diacritics."""
    return Func(Value(name), function="tag_key", output_field=models.TextField())


class TagFinding(NamedTuple):
    """How one word of a search finds an offer."""

    word: str
    is_own_name: bool  # True if one of the tag's own names has the word.
    term: str | None  # The name, in the active language, of the covered term that has the word, if there is one.


class TagGroupQuerySet(models.QuerySet["TagGroup"]):
    def with_offers(self) -> Self:
        """Annotate each group with `offers`, the Lithuanian names of all the tags that cover one of its terms."""
        return self.annotate(offers=OffersInGroups(Func(F("slug"), template="ARRAY[%(expressions)s]")))

    def with_members(self) -> Self:
        """Return the groups in which active members offer something, annotated with `member_count`."""
        offers = OffersInGroups(Func(OuterRef("slug"), template="ARRAY[%(expressions)s]"))
        members = Member.objects.public().filter(offers__overlap=offers)
        return self.annotate(member_count=count_subquery(members)).filter(member_count__gt=0)


class TagGroup(models.Model):
    """A heading of the vocabulary, such as metalworking, by which visitors browse the members."""

    slug = models.SlugField(max_length=120, unique=True)
    name_lt = LineField(_("name (Lithuanian)"), max_length=TAG_LENGTH)
    name_en = LineField(_("name (English)"), max_length=TAG_LENGTH)
    icon = models.SlugField(db_index=False)
    position = models.PositiveIntegerField(_("position"), default=0)

    name = Bilingual()
    objects = TagGroupQuerySet.as_manager()
    # Only the methods of `TagGroupQuerySet` set these.
    offers: list[str]
    member_count: int

    class Meta:
        ordering = ["position", "slug"]

    def __str__(self) -> str:
        return self.name


@keeps_history(with_deletions=True, fields=["name_lt", "name_en"], model_name="TagEvent")
class Tag(models.Model):
    """A product or service that members offer or seek, with one name in each language.

    `Member.offers` and `Member.seeks` contain `name_lt`. Users type freely. A trigger on the member table replaces what
    they typed with the tag's name, and creates a tag for a new word (see `canonical_tags` in the migrations).
    """

    name_lt = LineField(_("name (Lithuanian)"), max_length=TAG_LENGTH, unique=True)
    name_en = LineField(_("name (English)"), max_length=TAG_LENGTH, blank=True)
    sort_key = sort_key_field("name_lt")
    group = models.ForeignKey(
        TagGroup, models.SET_NULL, null=True, blank=True, related_name="terms", verbose_name=_("group")
    )
    # Whoever offers this tag also offers the terms with these names. Names follow renames and merges, as aliases do.
    broader = ArrayField(LineField(max_length=TAG_LENGTH), blank=True, default=list, db_default=[])
    # These wordings find the tag in a search, and an offer that contains one covers it. They replace nothing.
    related = ArrayField(LineField(max_length=TAG_LENGTH), blank=True, default=list, db_default=[])
    related_stems = GeneratedField(
        expression=Func("related", function="stems_of_names"),
        output_field=ArrayField(models.TextField()),
        db_persist=True,
    )
    # Once the coordinator has placed or merged the tag, no file changes its group, broader terms or related wordings.
    is_placed_by_hand = models.BooleanField(default=False, db_default=False, editable=False)

    name = Bilingual()
    # Only the query in `meant_by` sets these: the word that led to this tag, and the field of its `TagCoverage`.
    typed: str
    english_terms: str | None

    class Meta:
        verbose_name = _("tag")
        verbose_name_plural = _("tags")
        ordering = ["sort_key"]
        # A related wording can be part of a text only if its first stem is, and this index finds such wordings.
        indexes = [GinIndex(Func("related_stems", function="first_stems"), name="tag_first_stems", fastupdate=False)]

    def __str__(self) -> str:
        return self.name

    @classmethod
    def meant_by(cls, words: Iterable[str]) -> dict[str, Tag]:
        """Return a dictionary from each of `words` to the tag that it names. Unknown words are left out.

        A word may be any of a tag's names. Case and diacritics are ignored.
        """
        words = list(words)
        if not words:
            return {}
        query = """
            SELECT typed, tag.id, tag.name_lt, tag.name_en,
                (SELECT english_terms FROM members_tagcoverage WHERE tag_id = tag.id)
            FROM unnest(%s::text[]) AS typed
            JOIN members_tagname AS name ON name.key = tag_key(typed) JOIN members_tag AS tag ON tag.id = name.tag_id
        """
        return {tag.typed: tag for tag in cls.objects.raw(query, [words])}

    @staticmethod
    def covering(names: Iterable[str], *, and_covered_by: Iterable[str] = ()) -> dict[str, set[str]]:
        """Return a dictionary from each of the sought `names` to the offers that cover it, in one query.

        The offers are Lithuanian names, as in `Member.offers`. A sought name need not be a tag. The dictionary also has
        at least every tag that one of the offers `and_covered_by` covers.
        """
        names = list(names)
        offers = list(and_covered_by)
        if not names and not offers:
            return {}
        # The steps are arrays, because one join of them all takes minutes if the tables' statistics are stale.
        query = """
            SELECT sought, array_agg(offer) FROM covering(%(names)s::text[] || ARRAY(
                SELECT name_lt::text FROM members_tag WHERE id = ANY (ARRAY(
                    SELECT tag_id FROM members_tagcoverage WHERE as_need @@ ANY (ARRAY(
                        SELECT as_offer FROM members_tagcoverage WHERE tag_id = ANY (ARRAY(
                            SELECT id FROM members_tag WHERE name_lt = ANY (%(offers)s::text[])))))))
            )) GROUP BY sought
        """
        with connection.cursor() as cursor:
            cursor.execute(query, {"names": names, "offers": offers})
            found = {sought: set(covering) for sought, covering in cursor.fetchall()}
        return {name: set() for name in names} | found

    @staticmethod
    def found_by(words: list[str], offers: Iterable[str]) -> dict[str, list[TagFinding]]:
        """Return a dictionary from each of the `offers` to how the search's `words` find it, in one query.

        Offers that no word finds are left out.
        """
        offers = list(offers)
        if not words or not offers:
            return {}
        own_field, _other_field = fields_current_language_first("name")
        # The best term has the whole search in its names, or else the word. Among equals the broadest is the source.
        # The steps are materialised, so that each word's query and each tag's own words are worked out only once.
        query = """
            WITH typed AS MATERIALIZED (
                SELECT word, position, member_word_query(word) AS query
                FROM unnest(%(words)s::text[]) WITH ORDINALITY AS typed (word, position)
            ), found AS MATERIALIZED (
                SELECT name_lt, covers, search_vector, words_of(tag_words(ARRAY[id], false)) AS own_words
                FROM members_tag JOIN members_tagcoverage ON tag_id = id
                WHERE name_lt = ANY (%(offers)s) AND search_vector @@ ANY (ARRAY(SELECT query FROM typed))
            )
            SELECT found.name_lt, word, own_words @@ query, (
                SELECT CASE %(field)s WHEN 'name_en' THEN term.name_en ELSE term.name_lt END
                FROM members_tagcoverage AS its
                    JOIN members_tag AS term ON term.id = its.tag_id,
                    ts_filter(its.search_vector, '{b}') AS names
                WHERE its.tag_id = ANY (found.covers) AND term.group_id IS NOT NULL AND its.search_vector @@ query
                ORDER BY names @@ member_query(%(words)s::text[]) DESC, names @@ query DESC,
                    cardinality(its.covers), term.id
                LIMIT 1
            )
            FROM typed JOIN found ON found.search_vector @@ query ORDER BY typed.position
        """
        findings: dict[str, list[TagFinding]] = {}
        with connection.cursor() as cursor:
            cursor.execute(query, {"words": words, "offers": offers, "field": own_field})
            for offer, word, is_own_name, term in cursor.fetchall():
                findings.setdefault(offer, []).append(TagFinding(word, is_own_name, term))
        return findings

    @classmethod
    def introduce(cls, names: dict[str, str]) -> None:
        """Create a tag for each item of `names`, which maps Lithuanian names to English ones.

        An item is skipped if either of its names already belongs to a tag.
        """
        for name_lt, name_en in names.items():
            if not TagName.objects.filter(
                key__in=[normalised_name_expression(name_lt), normalised_name_expression(name_en)]
            ).exists():
                cls.objects.create(name_lt=name_lt, name_en=name_en).known_as(name_lt, name_en)

    def known_as(self, *names: str) -> None:
        """Make `names` aliases of this tag, even if they belonged to another tag."""
        for name in filter(None, names):
            TagName.objects.bulk_create(
                [TagName(key=normalised_name_expression(name), tag=self)],
                update_conflicts=True,
                unique_fields=["key"],
                update_fields=["tag"],
            )

    def covered_terms(self) -> models.QuerySet[Tag]:
        """Return the other terms that whoever offers this tag also offers."""
        covered = TagCoverage.objects.filter(tag=self).values(term=Func("covers", function="unnest"))
        return Tag.objects.filter(pk__in=covered).exclude(pk=self.pk)

    @transaction.atomic
    def place(self, group: TagGroup | None, broader: Iterable[Tag]) -> None:
        """Give the tag a group and broader terms.

        With a group it is a term, is in no other group, and covers only `broader` and their broader terms. Without one,
        it also covers the terms that it names.
        """
        lock_table(Member)
        save_fields(
            self, group=group, broader=[term.name_lt for term in broader if term != self], is_placed_by_hand=True
        )

    @transaction.atomic
    def rename(self, name_lt: str, name_en: str) -> None:
        """Rename the tag, also in every member that uses it. The old names remain as aliases.

        An English name that another tag has is shown and searched, but typing it still gives that other tag.
        """
        # Wait for transactions that are saving a member: they may be adding the same names.
        lock_table(Member)
        old = Tag.objects.select_for_update().get(pk=self.pk).name_lt
        save_fields(self, name_lt=name_lt, name_en=name_en)
        self.known_as(name_lt)
        if not TagName.objects.filter(key=normalised_name_expression(name_en)).exists():
            self.known_as(name_en)
        Member.objects.rewrite_tags([old])

    @transaction.atomic
    def absorb(self, others: models.QuerySet[Tag]) -> None:
        """Merge the tags `others` into this tag, and delete them.

        Members that used them get this tag instead, and their names become aliases of this tag. It also takes over
        their broader terms and related words, and a group if it has none.
        """
        lock_table(Member)
        merged = list(others.exclude(pk=self.pk).select_for_update().order_by("pk"))
        TagName.objects.filter(tag__in=merged).update(tag=self)
        self.refresh_from_db()
        for tag in merged:
            self.group_id = self.group_id or tag.group_id
            self.broader = list(dict.fromkeys([*self.broader, *tag.broader]))
            self.related = list(dict.fromkeys([*self.related, *tag.related]))
        if self.group_id or self.broader:
            self.is_placed_by_hand = True
        self.save()
        Member.objects.rewrite_tags([self.name_lt, *(tag.name_lt for tag in merged)])
        Tag.objects.filter(pk__in=[tag.pk for tag in merged]).delete()


class TagName(models.Model):
    """One name or alias of a tag, normalised by `normalised_name_expression` to lower case without diacritics."""

    KEY_LENGTH = 120

    key = models.CharField(max_length=KEY_LENGTH, primary_key=True)
    tag = models.ForeignKey(Tag, models.CASCADE, related_name="names")
    stems = GeneratedField(
        expression=Func("key", function="name_stems"), output_field=ArrayField(models.TextField()), db_persist=True
    )

    class Meta:
        # A name can be part of an offer only if its first stem is, and this index finds such names.
        indexes = [models.Index(F("stems__0"), name="tag_name_first_stem")]

    def __str__(self) -> str:
        return self.key


class TagCoverage(models.Model):
    """What an offer of one tag covers, and the words that find it. Only triggers write the rows."""

    tag = models.OneToOneField(Tag, models.DO_NOTHING, primary_key=True, related_name="+")
    # The primary keys of the covered tags, including this one.
    covers = ArrayField(models.BigIntegerField())
    # The words of the tag and of the terms that it names. They rank above the rest of `all_words`.
    direct_words = models.TextField()
    all_words = models.TextField()
    search_vector = GeneratedField(
        expression=Func(
            Func("direct_words", template="setweight(words_of(%(expressions)s), 'B')"),
            Func("all_words", template="setweight(words_of(%(expressions)s), 'C')"),
            function="tsvector_concat",
        ),
        output_field=SearchVectorField(),
        db_persist=True,
    )
    # The primary keys of the groups under which the offer is listed.
    groups = ArrayField(models.BigIntegerField(), db_default=[])
    # English pages show this beside a tag that has no English name. It is empty unless the vocabulary has an exact one.
    english_terms = models.TextField(db_default="")
    # An offer meets a need if `as_offer @@ as_need`.
    as_offer = SearchVectorField(null=True)
    as_need = SearchQueryField(null=True)

    class Meta:
        indexes = [
            GinIndex(fields=["covers"], name="coverage_covers", fastupdate=False),
            GinIndex(fields=["as_offer"], name="coverage_as_offer", fastupdate=False),
        ]

    def __str__(self) -> str:
        return self.all_words


class SearchWord(models.Model):
    """A normalised word from a member or a post, used to correct typos in searches. Triggers add the rows."""

    word = models.CharField(max_length=60, primary_key=True)

    class Meta:
        indexes = [GinIndex(fields=["word"], opclasses=["gin_trgm_ops"], name="search_word_near")]

    def __str__(self) -> str:
        return self.word
