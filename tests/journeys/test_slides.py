"""Browser test of sending slides to those who attended an event, with a real worker and SMTP server."""

from datetime import timedelta

import pytest
from django.utils import timezone
from playwright.sync_api import expect

from cluster_portal.base.uploads.inspection import OFFICE_KINDS
from news.models import Registration
from tests.journeys.hand import Hand
from tests.support import factories
from tests.support.processes import eventually
from tests.support.uploads import open_xml

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]
NAME = "Skaidrės „Žalioji gamyba“.pptx"
SLIDES = open_xml(OFFICE_KINDS["pptx"])


def test_slides_reach_those_who_came_in_four_presses(person, inbox, coordinator):
    event = factories.event(starts_at=timezone.now() - timedelta(days=1))
    for name, attended in (("ona", True), ("petras", False), ("jonas", True)):
        Registration.objects.create(
            post=event, name=name, email=f"{name}@example.org", language="lt", status="coming", attended=attended
        )
    desk = person(coordinator.email)
    hand = Hand(desk)
    hand.begin()
    hand.open("Mokymai")
    hand.press("link", "Siųsti skaidres dalyvavusiems")
    desk.locator("#id_text_lt_editor").fill("Ačiū, kad dalyvavote.")
    desk.set_input_files("[name=new_files]", {"name": NAME, "mimeType": "application/zip", "buffer": SLIDES})
    hand.press("button", "Toliau: peržiūrėti prieš siunčiant")
    hand.press("button", "Išsiųsti (gavėjų: 2)")
    hand.said("Siunčiami 2 laiškai.")
    assert hand.presses == 4

    eventually(lambda: len(inbox.mails) == 2)
    assert sorted(recipient for recipient, _message in inbox.mails) == ["jonas@example.org", "ona@example.org"]
    for _recipient, message in inbox.mails:
        assert "Laba diena,\n\nAčiū, kad dalyvavote.\n\n" in message.get_body(["plain"]).get_content().replace("\r", "")
        [file] = message.iter_attachments()
        assert (file.get_filename(), file.get_content_type(), file.get_content()) == (
            NAME,
            OFFICE_KINDS["pptx"],
            SLIDES,
        )
    hand.press("link", "Mokymai")
    expect(desk.locator("#content .row", has_text=NAME)).to_contain_text("2 gavėjai")


def test_a_refused_file_leaves_the_focus_on_the_file_field_and_not_on_a_kept_file(person, coordinator):
    desk = person(coordinator.email)
    desk.goto("/admin/members/mailing/add/")
    desk.locator("[name=subject_lt]").fill("Skaidrės")
    desk.locator("#id_text_lt_editor").fill("Pridedame.")
    slides = {"name": NAME, "mimeType": "application/zip", "buffer": SLIDES}
    desk.set_input_files("[name=new_files]", [slides, {**slides, "name": "programa.exe", "buffer": b"MZ"}])
    desk.locator("[name=_save]").click()
    expect(desk.locator(".kept-files")).to_contain_text(NAME)
    expect(desk.locator("[name=new_files]")).to_be_focused()
