"""Tests that an invitation carries the whole text of its event or call."""

import pytest
from lxml import html

from cluster_portal.base.text import plain
from cluster_portal.mail.models import OutgoingMail, Wording
from cluster_portal.mail.outbox import Recipient
from news import text
from news.mail import email_text, emails
from tests.support import factories
from tests.support.news.posts import invitation

PAGE = "https://example.org/naujienos/mokymai/"
AGENDA = "## Darbotvarkė\n\n1. Kava\n2. Robotai\n\n" + "Ilgas pranešimas. " * 50 + "\n\nPabaiga."


def buttons(mail: OutgoingMail) -> list[str]:
    return html.fromstring(mail.html).xpath("//td/a[@style]/text()")


@pytest.mark.parametrize(
    ("markdown", "expected"),
    [
        ("## Tema\n\n**Alfa** & *Ko*\n\nKaunas  \nLietuva", "Tema\n\nAlfa & Ko\n\nKaunas\nLietuva"),
        ("Prieš\n\n3. A\n   - a\n   - b\n4. B\n\nPo", "Prieš\n\n3. A\n   - a\n   - b\n4. B\n\nPo"),
        ("- A\n\n  dar\n\n- B", "- A\n   dar\n- B"),
        ("| Laikas | Tema |\n| - | -: |\n| 9:00 | Kava<br>ir arbata |", "Laikas | Tema\n9:00 | Kava ir arbata"),
        ("[Nariai](/nariai/), a@b.lt, www.b.lt", "Nariai <https://example.org/nariai/>, a@b.lt, www.b.lt"),
        ("[![Salė](/media/a.webp)](/apie/)\n\nTekstas <script>x</script>", "Tekstas"),
        ("<b>" * 3000 + "Gilu", "Gilu"),
    ],
    ids=["paragraphs", "lists", "loose list", "table", "links", "picture", "deep"],
)
def test_the_plain_text_is_readable(markdown, expected):
    assert (
        plain.html_to_email_text(email_text.simplify_html_for_email(text.markdown_to_html(markdown), PAGE)) == expected
    )


def test_the_html_keeps_the_structure_without_pictures_and_with_absolute_links():
    markdown = "![Salė](/media/a.webp)\n\n## Tema\n\n- [Nariai](/nariai/)\n\n| A |\n| - |\n| 1 |"
    body = html.fromstring(email_text.simplify_html_for_email(text.markdown_to_html(markdown), PAGE))
    assert [element.tag for element in body] == ["h2", "ul", "table"]
    assert body.xpath("//@href | //@src") == ["https://example.org/nariai/"]


@pytest.mark.django_db
@pytest.mark.parametrize("make", [factories.event, factories.call])
def test_a_long_text_arrives_whole_after_its_summary_and_between_two_buttons(make):
    mail = invitation(make(summary_lt="Trumpai.", body_lt=AGENDA))
    _before, between, _after = mail.text.split("/renginiai/nuoroda/", 2)
    assert "Trumpai.\n\nDarbotvarkė\n\n1. Kava\n2. Robotai" in between
    assert "Pabaiga." in between
    assert (len(buttons(mail)), "<li>Robotai</li>" in mail.html) == (2, True)


@pytest.mark.django_db
def test_each_reader_gets_the_text_in_their_language():
    event = factories.event(body_lt="Lietuviškai", body_en="In English")
    emails.queue_invitations(event, [Recipient("a@example.org", "lt"), Recipient("b@example.org", "en")], "mailings")
    found = {mail.language: "In English" in mail.text for mail in OutgoingMail.objects.all()}
    assert found == {"lt": False, "en": True}


@pytest.mark.django_db
def test_the_text_adds_no_placeholder_and_no_button():
    mail = invitation(factories.event(body_lt="{link} {nėra}\n\n[Spausk](https://b.lt/)"))
    assert "{link} {nėra}\n\nSpausk <https://b.lt/>" in mail.text
    assert (buttons(mail), mail.html.count("/nuoroda/")) == (["Registruotis"], 1)


@pytest.mark.django_db
@pytest.mark.parametrize("line", ["{summary}", "Apie: {summary}", "> {summary}"])
def test_a_saved_wording_gets_the_whole_text_but_a_short_subject(line):
    wording = f"Kviečiame ({{summary}}).\n{line}\nLaukiame.\n\n[Ateisiu]({{link}})"
    Wording.objects.create(template="news/emails/invitation", language="lt", subject="Tema: {summary}", text=wording)
    mail = invitation(factories.event(summary_lt="Trumpai", body_lt=AGENDA))
    assert mail.subject == "Tema: Trumpai"
    assert "Kviečiame (Trumpai)." in mail.text
    assert "Pabaiga.\n\nLaukiame." in mail.text


@pytest.mark.django_db
@pytest.mark.parametrize("has_files", [True, False])
def test_even_a_saved_wording_links_to_the_files_if_there_are_any(has_files):
    wording = "{summary}\n\n[Ateisiu]({link})"
    Wording.objects.create(template="news/emails/invitation", language="lt", subject="Tema", text=wording)
    event = factories.event()
    if has_files:
        event.documents.create(name="a.pdf", content_type="application/pdf", size=1)
    line = f"Failus galite atsisiųsti portale <{event.emailed_link()}>"
    assert (line in invitation(event).text) == has_files
