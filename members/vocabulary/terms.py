"""Turning the entries of a vocabulary into groups and tags, without changing what people have named.

A tag that has one of a term's names keeps it, with its own wording. The term's other names go to the tag with its
Lithuanian name, which is made if there is none. Two tags for one term thus stay two, and each covers the other.

Only an exact synonym replaces what a member typed. Broader and related terms serve the search alone, because a member's
own wording is usually the more precise one.
"""

import json
from collections import defaultdict

from django.db import connection

from cluster_portal.base.text.cleaning import fold_case_and_accents
from cluster_portal.identity.models import LaidOut
from members.models import Tag, TagGroup, TagName
from members.vocabulary.reading import TermEntry, Vocabulary, normalise_term_names

# `LaidOut` remembers the loaded terms under this name.
TERMS = "terms"


def save_terms(vocabulary: Vocabulary) -> int:
    """Bring the groups and tags up to date with the vocabulary, and return the number of new terms."""
    groups = _save_groups(vocabulary)
    saving = _TermSaver(vocabulary.terms)
    saving.find_or_create_main_tags()
    saving.fill_english_names()
    saving.assign_groups_and_broader_terms(groups)
    saving.add_missing_aliases()
    TagGroup.objects.exclude(slug__in=groups).filter(terms=None).delete()
    return len(saving.new_keys)


def _save_groups(vocabulary: Vocabulary) -> dict[str, TagGroup]:
    groups = {}
    for position, (slug, entry) in enumerate(vocabulary.groups.items(), 1):
        values = {"name_lt": entry.name_lt, "name_en": entry.name_en, "icon": entry.icon, "position": position}
        group = TagGroup.objects.filter(slug=slug, **values).first()
        groups[slug] = group or TagGroup.objects.update_or_create(slug=slug, defaults=values)[0]
    return groups


class _TermSaver:
    """The steps of saving terms. Each writes once, because the triggers work after every statement."""

    def __init__(self, terms: dict[str, TermEntry]) -> None:
        """Read all tags, their names, and which of the terms were loaded before."""
        self.terms = terms
        self.keys = normalise_term_names(terms.values())
        self.tags = Tag.objects.in_bulk()
        self.holders = {key: self.tags[tag] for key, tag in TagName.objects.values_list("key", "tag")}
        self.loaded = dict(LaidOut.objects.filter(table=TERMS).values_list("key", "record"))
        self.new_keys = [key for key in terms if key not in self.loaded]
        # The main tag of each term. A term that was deleted has none.
        self.main: dict[str, Tag] = {}

    def find_or_create_main_tags(self) -> None:
        """Find the main tag of each term, and create it for a new term that has none."""
        by_name = {tag.name_lt: tag for tag in self.tags.values()}
        for key, term in self.terms.items():
            tag = self.tags.get(self.loaded.get(key, 0))
            tag = tag or self.holders.get(self.keys[term.name_lt]) or by_name.get(term.name_lt)
            if tag:
                self.main[key] = tag
            elif key not in self.loaded:
                self.main[key] = Tag(name_lt=term.name_lt, name_en=term.name_en)
        created = Tag.objects.bulk_create([tag for tag in self.main.values() if tag.pk is None])
        self.tags |= {tag.pk: tag for tag in created}
        LaidOut.objects.bulk_create(LaidOut(table=TERMS, key=key, record=self.main[key].pk) for key in self.new_keys)

    def fill_english_names(self) -> None:
        """Give the tags of each new term its English name if they have none."""
        # A tag into which others were merged has several terms. The one with its own name translates it best.
        keys = sorted(self.new_keys, key=lambda key: self.main[key].name_lt != self.terms[key].name_lt)
        filled = []
        for key in keys:
            for tag in self._tags_of_term(key):
                if not tag.name_en:
                    tag.name_en = self.terms[key].name_en
                    filled.append(tag)
        Tag.objects.bulk_update(filled, ["name_en"])

    def assign_groups_and_broader_terms(self, groups: dict[str, TagGroup]) -> None:
        """Give each tag the group, broader terms and related words of its terms, unless it was placed by hand."""
        group_of: dict[int, int] = {}
        broader: dict[int, set[str]] = defaultdict(set)
        related: dict[int, set[str]] = defaultdict(set)
        for key, main in self.main.items():
            term = self.terms[key]
            tags = self._tags_of_term(key)
            wider = [self.main[wider_key] for wider_key in term.broader if wider_key in self.main]
            for tag in tags:
                if tag.pk not in group_of or tag.name_lt == term.name_lt:
                    group_of[tag.pk] = groups[term.group].pk
                broader[tag.pk].update(other.name_lt for other in (*wider, main) if other != tag)
            broader[main.pk].update(tag.name_lt for tag in tags[1:] if self._is_synonym(tag, term))
            # Aliases lose their diacritics, which the search needs to tell the endings of synonyms.
            related[main.pk].update(term.related, term.same)
        changed = []
        for pk, tag in self.tags.items():
            place = (group_of.get(pk), sorted(broader[pk]), sorted(related[pk]))
            if not tag.is_placed_by_hand and place != (tag.group_id, tag.broader, tag.related):
                changed.append({"id": pk, "group_id": place[0], "broader": place[1], "related": place[2]})
        _bulk_save_tag_hierarchy(changed)

    def add_missing_aliases(self) -> None:
        """Give each term's main tag those of its names that no tag has."""
        names = {self.keys[name]: tag for key, tag in self.main.items() for name in self.terms[key].names}
        TagName.objects.bulk_create(TagName(key=key, tag=tag) for key, tag in names.items() if key not in self.holders)

    def _tags_of_term(self, key: str) -> list[Tag]:
        """Return the term's main tag, followed by the other tags that have one of its names."""
        holders = (self.holders.get(self.keys[name]) for name in self.terms[key].names)
        return list(dict.fromkeys([self.main[key], *filter(None, holders)]))

    def _is_synonym(self, tag: Tag, term: TermEntry) -> bool:
        """Return whether the tag's own wording is a name of the term. A translation or an alias may be loose."""
        return fold_case_and_accents(tag.name_lt) in map(fold_case_and_accents, term.names)


def _bulk_save_tag_hierarchy(places: list[dict[str, object]]) -> None:
    """Save the group, broader terms and related words of many tags. `bulk_update` takes long to build its query."""
    if not places:
        return
    query = """
        UPDATE members_tag AS tag SET group_id = new.group_id, broader = new.broader, related = new.related
        FROM json_populate_recordset(NULL::members_tag, %s) AS new WHERE tag.id = new.id
    """
    with connection.cursor() as cursor:
        cursor.execute(query, [json.dumps(places)])
