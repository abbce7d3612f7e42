"""Browser tests of a coordinator writing posts in the text editor."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import expect

from news.models import Post
from tests.journeys.audit import faults, note_complaints
from tests.journeys.pictures import PHOTOGRAPH

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]
FROM_WORD = (Path(__file__).parent.parent / "cases" / "pasted-from-word.html").read_text()
# Word puts a picture of the copied text on the clipboard too.
PASTE = """(editor, html) => {
  const clipboardData = new DataTransfer();
  if (html) clipboardData.setData("text/html", html);
  clipboardData.items.add(new File(["picture"], "image.png", { type: "image/png" }));
  editor.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
}"""
AS_STORED = """\
## Metinė ataskaita

<strong>Vieta:</strong>Kaunas, *Žalgirio* arena, 500 m<sup>2</sup>, [nuoroda](https://example.org/a_%28b%29).

- Pirmas
  - Vidinis
- Antras

Darbotvarkė:

1. Atidarymas
2. Balsavimas

| **Narys** | **Suma** |
| --- | ---: |
| A \\| B<br>antra eilutė | 1 200 |

Sujungta:

<table><tbody><tr><th rowspan="2">Kaunas</th><th>2025</th></tr><tr><td>2026</td></tr></tbody></table>

2026\\. gruodis, 5\\*3 = 15<br>+370 612 34567"""


def press(page, *keys):
    for key in keys:
        page.keyboard.press(key)


def test_a_post_is_written_with_the_tools_and_read_on_a_phone(person, coordinator):
    desk = person(coordinator.email)
    complaints = note_complaints(desk)
    desk.goto("/admin/news/post/add/?kind=news")
    desk.locator("[name=title_lt]").fill("Nariai parodoje")
    desk.locator("#id_body_lt_editor").click()
    # Escape leads to the toolbar, whose first button makes a heading.
    press(desk, "Escape", "Enter", *"Planas", "Enter", "Control+b", *"Kur", "Control+b", *": *")
    press(desk, "Control+k", *"Kaunas", "Tab", *"www.example.org", "Enter", "Enter")
    with desk.expect_file_chooser() as chooser:
        desk.get_by_role("button", name="Paveikslėlis").click()
    chooser.value.set_files(PHOTOGRAPH)
    dialog = desk.get_by_role("dialog")
    dialog.get_by_role("button", name="Taikyti").press("Enter")
    expect(dialog).to_contain_text("Aprašykite paveikslėlį.")
    assert faults(desk, "the picture's dialog") == []
    press(desk, *"Nariai prie stendo", "Enter")
    expect(desk.get_by_role("img", name="Nariai prie stendo")).to_be_visible()
    desk.get_by_role("button", name="Lentelė").click()
    press(desk, "A", "Tab", "B", "Tab", "1")
    desk.get_by_role("button", name="Pašalinti eilutę").press("Enter")
    assert faults(desk, "the editor") == []
    desk.get_by_role("button", name="Paskelbti…").click()
    desk.get_by_role("button", name="Paskelbti dabar").click()
    expect(desk.locator(".messagelist")).to_contain_text("Paskelbta")
    assert complaints == []
    assert re.sub(r"/media/.*webp", "…", Post.objects.get().body_lt).split("\n\n") == [
        "## Planas",
        "**Kur**: \\*[Kaunas](https://www.example.org)",
        "![Nariai prie stendo](…)",
        "| A | B |\n| --- | --- |\n|  |  |",
    ]

    phone = person(width=320)
    phone.goto("/naujienos/nariai-parodoje/")
    picture = phone.get_by_role("img", name="Nariai prie stendo")
    picture.scroll_into_view_if_needed()
    expect(picture).to_have_js_property("complete", True)
    assert picture.evaluate("picture => picture.currentSrc.endsWith('-small.webp') && picture.naturalWidth > 0")
    assert faults(phone, "a post with a picture") == []


def test_a_text_is_pasted_from_word_and_an_untouched_one_stays_as_it_was(person, coordinator):
    untouched = "Plan\n====\n\n* __one__\n\nA | B\n-|-\n1 | 2"
    post = Post.objects.create(title_lt="Planas", slug="planas", body_lt="Senas", title_en="Plan", body_en=untouched)
    desk = person(coordinator.email, width=320)
    complaints = note_complaints(desk)
    desk.goto(f"/admin/news/post/{post.pk}/change/")
    text = desk.locator("#id_body_lt_editor")
    text.press("Control+a")
    text.evaluate(PASTE, FROM_WORD)
    expect(desk.get_by_text("paveikslėliai neįterpti").first).to_be_visible()
    assert desk.evaluate("!dispatchEvent(new Event('beforeunload', { cancelable: true }))")
    text.evaluate(PASTE, "")
    expect(desk.get_by_role("dialog", name="Paveikslėlis").get_by_role("textbox")).to_be_focused()
    desk.keyboard.press("Escape")
    desk.locator("details:has([name=body_en]) summary").click()
    for key in ("x", "Control+z"):
        desk.locator("#id_body_en_editor").press(key)
    assert faults(desk, "the editor on a phone") == []
    desk.get_by_role("button", name="Išsaugoti juodraštį").click()
    expect(desk.locator(".messagelist")).to_be_visible()
    post.refresh_from_db()
    assert (post.body_lt, post.body_en, complaints) == (AS_STORED, untouched, [])


def test_several_pictures_are_chosen_at_once_and_described_in_turn(person, coordinator):
    desk = person(coordinator.email)
    desk.goto("/admin/news/post/add/?kind=news")
    desk.locator("[name=title_lt]").fill("Nariai parodoje")
    desk.locator("#id_body_lt_editor").click()
    with desk.expect_file_chooser() as chooser:
        desk.get_by_role("button", name="Paveikslėlis").click()
    chooser.value.set_files([PHOTOGRAPH, {**PHOTOGRAPH, "buffer": b"damaged"}, PHOTOGRAPH])
    dialog = desk.get_by_role("dialog")
    expect(dialog.locator("canvas")).to_be_visible()
    press(desk, *"Stendas", "Enter")
    expect(dialog).to_contain_text("2/3")
    press(desk, *"Sugadinta", "Enter")
    expect(dialog.locator(".editor-error")).not_to_be_empty()
    dialog.get_by_role("button", name="Pašalinti").click()
    expect(dialog).to_contain_text("3/3")
    press(desk, *"Nariai", "Enter")
    expect(dialog).to_be_hidden()
    desk.get_by_role("button", name="Paskelbti…").click()
    expect(desk.get_by_role("button", name="Paskelbti dabar")).to_be_visible()
    assert re.sub(r"\(/media/\S+\)", "", Post.objects.get().body_lt) == "![Stendas]\n\n![Nariai]"
