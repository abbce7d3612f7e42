"""Tests that catalogues are compiled when they are needed, and that nothing starts without them."""

import os
import subprocess
import sys
from gettext import GNUTranslations
from io import BytesIO

import pytest
from django.core.checks import run_checks

from cluster_portal.base import catalogues
from tests.support.checkout import copy_checkout
from tests.support.supervisor import TIMEOUT

HEADER = 'msgid ""\nmsgstr "Language: lt\\nContent-Type: text/plain; charset=UTF-8\\n"\n\n'


@pytest.fixture
def messages(tmp_path, monkeypatch):
    file = tmp_path / "lt/LC_MESSAGES/django.po"
    file.parent.mkdir(parents=True)
    file.write_text(f'{HEADER}msgid "founder"\nmsgstr "steigėjas"\n')
    file.with_name("board.po").write_text(HEADER)
    monkeypatch.setattr(catalogues, "LOCALE", tmp_path)
    monkeypatch.setattr(catalogues, "MESSAGES", file)
    return file


def compile_stale():
    for source in catalogues.stale_sources():
        catalogues.compile_file(source)


def failed_checks():
    return [message.id for message in run_checks(tags=["translation"])]


def test_an_edit_reaches_a_councils_catalogue_even_if_it_is_dated_in_the_future(messages, tmp_path):
    catalogues.compile_file(messages)
    assert failed_checks() == ["portal.E001"]
    compile_stale()
    assert failed_checks() == []

    messages.write_text(f'{HEADER}msgid "founder"\nmsgstr "steigėja"\n')
    future = messages.stat().st_mtime + 3600
    os.utime(messages, (future, future))
    assert failed_checks() == ["portal.W001"]
    compile_stale()
    assert failed_checks() == []
    compiled = (tmp_path / "council/lt/LC_MESSAGES/django.mo").read_bytes()
    assert GNUTranslations(BytesIO(compiled)).gettext("founder") == "tarybos narė"


@pytest.mark.parametrize("arguments", ["-m cluster_portal.wsgi", "-m celery -A cluster_portal worker"])
def test_a_server_that_cannot_compile_its_lithuanian_says_what_to_run(tmp_path, arguments):
    checkout = copy_checkout(tmp_path)
    (checkout / "cluster_portal/locale/lt/LC_MESSAGES/django.po").write_text("<<<<<<< HEAD\n")
    command = [sys.executable, *arguments.split()]
    result = subprocess.run(command, cwd=checkout, capture_output=True, text=True, timeout=TIMEOUT)
    assert result.returncode == 1
    assert "not compiled. Run “python deploy/catalogues.py”" in result.stderr
