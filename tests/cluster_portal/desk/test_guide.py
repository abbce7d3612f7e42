"""Tests of the coordinator's guide, as files and as a page of the desk."""

import re

import polib
import pytest
from django.conf import settings

from cluster_portal.desk.guide import FILES, read_guide_tasks
from tests.catalogue import CATALOGUE
from tests.support.markup import markup

PICTURES = settings.BASE_DIR / "static" / "guide"


def test_both_guides_have_the_same_tasks_and_steps():
    outlines = [
        [(task.anchor, re.findall(r"^\d+\.", task.text, re.M)) for task in read_guide_tasks(language)]
        for language in FILES
    ]
    assert outlines[0] == outlines[1]


@pytest.mark.parametrize("language", FILES)
def test_each_task_has_a_small_picture_in_its_language(language):
    pictures = sorted(PICTURES.parent / task.picture for task in read_guide_tasks(language))
    assert pictures == sorted((PICTURES / language).iterdir())
    assert [picture.name for picture in pictures if picture.stat().st_size > 50_000] == []


@pytest.mark.parametrize(("language", "column"), [("en", "msgid"), ("lt", "msgstr")])
@pytest.mark.lint
def test_every_bold_label_is_a_text_of_the_interface(language, column):
    texts = [getattr(entry, column) for entry in polib.pofile(str(settings.BASE_DIR / CATALOGUE))]
    # Forms capitalise their labels, and a button may end with a count in brackets.
    labels = {text[:1].upper() + text[1:].partition(" (")[0] for text in texts}
    bold = set(re.findall(r"\*\*(.+?)\*\*", FILES[language].read_text("utf-8"), re.S))
    assert len(bold) > 50
    assert bold - labels - set(texts) == set()


@pytest.mark.parametrize("language", FILES)
def test_no_task_links_to_a_document_that_the_desk_does_not_serve(language):
    assert [task.anchor for task in read_guide_tasks(language) if re.search(r'href="(?!https://)', task.html)] == []


@pytest.mark.parametrize("is_demo", [True, False])
def test_only_a_demo_mentions_the_demo(settings, is_demo):
    settings.DEMO = is_demo
    assert any("demo" in task.html for task in read_guide_tasks("en")) == is_demo
    assert any("emonstracin" in task.html for task in read_guide_tasks("lt")) == is_demo


@pytest.mark.django_db
def test_the_help_leads_to_the_guide_in_the_users_language(client, coordinator):
    client.force_login(coordinator)
    anchors = re.findall(r'href="/admin/guide/#(\w+)"', client.get("/admin/help/").text)
    # The task about the start page belongs to no section of the help.
    assert sorted(anchors) == sorted(task.anchor for task in read_guide_tasks("lt") if task.anchor != "start")
    page = markup(client.get("/admin/guide/"))
    assert "<strong>Priimti nariu</strong>" in page
    assert re.search(r'<img src="/static/guide/lt/start.webp" alt="[^"]+" width="\d+" height="\d+"', page)

    coordinator.language = "en"
    coordinator.save()
    assert "<strong>Admit as a member</strong>" in client.get("/admin/guide/").text
