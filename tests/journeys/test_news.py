"""Browser test of a coordinator writing and publishing a post with a picture."""

import re

import pytest
from PIL import Image
from playwright.sync_api import expect

from tests.cluster_portal.test_pictures import encoded
from tests.journeys.audit import faults

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]
PHOTOGRAPH = {
    "name": "a.jpg",
    "mimeType": "image/jpeg",
    "buffer": encoded(Image.new("RGB", (1600, 900), "green"), "JPEG"),
}


def test_a_post_is_written_with_the_tools_and_read_on_a_phone(person, coordinator):
    desk = person(coordinator.email)
    refused = []  # This collects CSP violations and script errors.
    desk.on("console", lambda message: refused.append(message.text) if message.type == "error" else None)
    desk.on("pageerror", lambda error: refused.append(str(error)))
    desk.goto("/admin/news/post/add/")
    desk.locator("[name=title_lt]").fill("Nariai parodoje")
    text = desk.locator("[name=body_lt]")
    text.fill("Kaunas\nAlytus")
    text.press("Control+a")
    tools = desk.get_by_role("toolbar").first
    tools.get_by_role("button", name="Numeruotas sąrašas").click()
    expect(text).to_have_value("1. Kaunas\n2. Alytus")
    # The toolbar is a single tab stop. The left arrow wraps round to its last button.
    tools.get_by_role("button", name="Paryškinti").focus()
    desk.keyboard.press("ArrowLeft")
    desk.keyboard.press("Enter")
    expect(text).to_have_value(re.compile(r"2\. Alytus\n\n\|"))
    text.press("Control+z")
    expect(text).to_have_value("1. Kaunas\n2. Alytus")
    desk.locator("[name=picture]").set_input_files(PHOTOGRAPH)
    desk.get_by_role("button", name="Paskelbti…").click()
    expect(desk.locator(".errorlist").first).to_contain_text("kas pavaizduota")
    # The picture does not have to be uploaded again.
    expect(desk.get_by_role("img", name="Pasirinktas paveikslėlis")).to_be_visible()
    desk.locator("[name=picture_alt_lt]").fill("Nariai prie stendo")
    desk.get_by_role("button", name="Paskelbti…").click()
    expect(desk.get_by_role("heading", name="Paskelbti")).to_be_visible()
    desk.get_by_role("button", name="Paskelbti dabar").click()
    expect(desk.locator(".messagelist")).to_contain_text("Paskelbta 1 naujiena.")
    assert refused == []

    phone = person(width=320)
    phone.goto("/naujienos/nariai-parodoje/")
    picture = phone.get_by_role("img", name="Nariai prie stendo")
    picture.scroll_into_view_if_needed()
    phone.wait_for_function("picture => picture.complete", arg=picture.element_handle())
    assert picture.evaluate("picture => [picture.currentSrc.endsWith('-small.webp'), picture.naturalWidth > 0]") == [
        True,
        True,
    ]
    assert faults(phone, "a post with a picture") == []
