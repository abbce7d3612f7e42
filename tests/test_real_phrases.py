"""Tests with words that we did not write: the titles of economic activities, and names from the company register."""

import csv
import io
import lzma
from itertools import cycle

import pytest
from django.core.management import CommandError, call_command

from cluster_portal.base.text.typed_lists import join_phrases
from cluster_portal.operations.backup import restoring
from members.models import Member, Tag
from members.models.organisation import TAG_LENGTH
from members.organisation.forms import TAGS_MAX
from tests.support.factories import company_code
from tests.support.members.phrases import add_member_in_any_release
from tests.support.paths import REAL_NAMES, REAL_PHRASES, TESTS
from tests.support.restorable_portal import restorable

pytestmark = [
    pytest.mark.skipif(not (REAL_PHRASES.exists() and REAL_NAMES.exists()), reason="the real phrases are absent"),
]


def read_phrases(*languages: str) -> list[str]:
    with REAL_PHRASES.open(encoding="utf-8") as file:
        rows = list(csv.DictReader(file, delimiter="\t", quoting=csv.QUOTE_NONE))
    return list({row[language].lower(): row[language] for language in languages for row in rows}.values())


def deal_out(phrases: list[str], per_member: int = TAGS_MAX) -> list[tuple[str, list[str]]]:
    """Return real names, each with its share of the phrases as offers."""
    with REAL_NAMES.open(encoding="utf-8") as file:
        names = [row["ja_pavadinimas"] for row in csv.DictReader(file, delimiter="|")]
    shares = [phrases[start : start + per_member] for start in range(0, len(phrases), per_member)]
    return list(zip(cycle(names), shares))


def import_members(folder, members: list[tuple[str, list[str]]], **streams) -> None:
    with (folder / "members.csv").open("w", encoding="utf-8", newline="") as file:
        writer = csv.writer(file)
        writer.writerow(["name", "company_code", "offers"])
        for number, (name, offers) in enumerate(members):
            writer.writerow([name, company_code(number), join_phrases(offers, "\n")])
    call_command("import_members", folder / "members.csv", stdout=io.StringIO(), **streams)


def names_that_find_no_member() -> list[str]:
    return [member.name for member in Member.objects.public() if member not in Member.objects.search(member.name)]


def phrases_that_find_no_supplier(phrases: list[str]) -> list[str]:
    """Return the phrases for which the search or a need in the same words misses a member that offers them."""
    tags = Tag.meant_by(phrases)
    covering = Tag.covering(phrases)
    return [
        phrase
        for phrase in phrases
        if tags[phrase].name_lt not in covering[phrase]
        or not Member.objects.search(phrase).filter(offers__contains=[tags[phrase].name_lt]).exists()
    ]


def test_every_phrase_that_fits_is_imported_and_found(vocabulary, tmp_path):
    phrases = [phrase for phrase in read_phrases("lt", "en") if len(phrase) <= TAG_LENGTH]
    import_members(tmp_path, deal_out(phrases))
    assert phrases_that_find_no_supplier(phrases) == []
    assert names_that_find_no_member() == []


def test_every_other_phrase_is_refused_for_its_length(db, tmp_path):
    phrases = [phrase for phrase in read_phrases("lt", "en") if len(phrase) > TAG_LENGTH]
    errors = io.StringIO()
    with pytest.raises(CommandError, match="Nothing was imported"):
        import_members(tmp_path, deal_out(phrases, 1), stderr=errors)
    assert errors.getvalue().count(f"is too long: use at most {TAG_LENGTH} characters") == len(phrases)


def test_a_portal_of_1_2_0_with_all_the_phrases_is_upgraded(django_db_setup, django_db_blocker, tmp_path, monkeypatch):
    phrases = [phrase for phrase in read_phrases("lt") if len(phrase) <= TAG_LENGTH]
    archive = tmp_path / "released.tar"
    archive.write_bytes(lzma.decompress((TESTS / "released" / "1.2.0.tar.xz").read_bytes()))
    load = restoring.load_database_dump

    def load_and_add_phrases(*arguments):
        load(*arguments)
        for name, offers in deal_out(phrases):
            add_member_in_any_release(name, offers)

    monkeypatch.setattr(restoring, "load_database_dump", load_and_add_phrases)
    with django_db_blocker.unblock(), restorable(tmp_path, archive):
        assert phrases_that_find_no_supplier(phrases) == []
        assert names_that_find_no_member() == []
