"""Tests that `make messages` changes only the entries that changed in the source."""

import ast
import re

import polib
import pytest

from tests import messages


def catalogue(*entries: tuple[str, str]) -> polib.POFile:
    file = polib.POFile()
    file.extend(polib.POEntry(msgid=words, msgstr=lithuanian) for words, lithuanian in entries)
    return file


def test_new_messages_come_after_their_neighbours_and_gone_ones_go():
    kept = catalogue(("Leave", "Išstoti"), ("Gone", "Dingo"), ("Join", "Stoti"), ("Vote", "Balsuoti"))
    messages.update(
        kept, catalogue(("First", ""), ("Join", ""), ("Try", ""), ("Try again", ""), ("Vote", ""), ("Leave", ""))
    )
    assert [(entry.msgid, entry.msgstr) for entry in kept] == [
        ("First", ""),
        ("Leave", "Išstoti"),
        ("Join", "Stoti"),
        ("Try", ""),
        ("Try again", ""),
        ("Vote", "Balsuoti"),
    ]


@pytest.mark.lint
def test_the_catalogue_is_written_as_it_stands():
    assert str(messages.read()) == messages.CATALOGUE.read_text()


def test_what_a_package_says_stays_translated():
    kept = catalogue(("Please select only one.", "Pasirinkite vieną."), ("Gone", "Dingo"))
    messages.update(kept, catalogue(), messages.of_packages())
    assert [entry.msgid for entry in kept] == ["Please select only one."]


@pytest.mark.lint
def test_no_message_stands_in_an_f_string():
    """xgettext does not look inside f-strings, so such a message would stay untranslated."""
    folders = ("applications", "cluster_portal", "members", "news")
    hidden = [
        f"{path}:{text.lineno}"
        for folder in folders
        for path in sorted((messages.ROOT / folder).rglob("*.py"))
        for text in ast.walk(ast.parse(path.read_text()))
        if isinstance(text, ast.FormattedValue) and re.search(r"\b(_|n?p?gettext\w*)\(['\"]", ast.unparse(text))
    ]
    assert hidden == []
