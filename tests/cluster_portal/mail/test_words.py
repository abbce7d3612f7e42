"""Tests of email wording: its syntax, validation and layout, and that the default texts are valid."""

import re
from dataclasses import replace
from pathlib import Path

import pytest
from bs4 import BeautifulSoup
from django.conf import settings
from django.template import Engine

from cluster_portal.mail import words
from cluster_portal.mail.kinds import KINDS, EmailKind, Placeholder
from cluster_portal.mail.models import Wording
from cluster_portal.mail.words import (
    Words,
    current_wording,
    default_wording,
    fill_placeholders,
    render_email,
    render_example_email,
    wording_errors,
)
from tests.catalogue import NOT_PROSE, WORD

KIND = EmailKind(
    "account/email/login_code",
    "A mail",
    (
        Placeholder("name", "a name", "Alfa", lambda context: context["name"]),
        Placeholder("note", "a note", "Beta", lambda context: context["note"]),
        Placeholder("page", "a link", "https://example.org/", lambda context: context["page"], is_link=True),
    ),
)
CONTEXT = {"name": "Alfa & <Ko> {note} [x](https://evil.example)", "note": "", "page": "https://example.org/a?b=1&c=2"}
LANGUAGES = [code for code, _name in settings.LANGUAGES]


def composed(text, subject="Subject", **context):
    return render_email(KIND, "en", {**CONTEXT, **context}, Words(subject, text))


@pytest.mark.django_db
@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize("template", KINDS)
def test_every_default_email_keeps_the_rules_and_is_whole(template, language):
    kind = KINDS[template]
    assert wording_errors(kind, *default_wording(kind, language)) == []
    mail = render_example_email(kind, language, default_wording(kind, language))
    assert mail["subject"] == mail["subject"].strip() != ""
    assert ".." not in mail["text"]  # Lithuanian dates end in a full stop, so a date must not end a sentence.
    for part in (mail["text"], mail["html"]):
        assert "{" not in re.sub("(?s)<style>.*?</style>", "", part)
        assert ".." not in part
        assert {"lt": "Gamybos inovacijų slėnio klasteris", "en": "Production Innovation Valley cluster"}[
            language
        ] in part
        assert settings.SITE_URL in part
    assert not re.search(r"<(script|img|link|iframe|object|form)\b|url\(|@import|\bon\w+=", mail["html"])
    assert f'<html lang="{language}">' in mail["html"]
    assert max(map(len, mail["html"].splitlines())) < 998  # This is the line length limit of RFC 5322, section 2.1.1.


def test_every_email_template_is_of_a_kind_that_the_coordinator_can_edit():
    [folder] = Engine.get_default().dirs
    found = {
        str(path.relative_to(folder))[: -len("_lt.txt")]
        for pattern in ("*/emails/*_lt.txt", "*/email/*_lt.txt")
        for path in Path(folder).glob(pattern)
    }
    assert found == set(KINDS)


def test_the_english_of_the_emails_is_spelled_right():
    hunspell = pytest.importorskip("hunspell")
    speller = hunspell.Hunspell("en_US", hunspell_data_dir=str(Path(hunspell.__file__).parent / "dictionaries"))
    right = {
        "organisation",
        "organisations",
        "app",
        "ip",
        "recusal",
        "recused",
        "recuses",
        "spam",
        "dkim",
        "dmarc",
        "online",
        "cancelled",
        "iban",
        "evrk",
        "pdf",
        "recognise",
        "enquiry",
    }
    for template, kind in KINDS.items():
        text = NOT_PROSE.sub(" ", re.sub(r"\{\w+\}|\]\([^)]*\)", " ", " ".join(default_wording(kind, "en"))))
        unknown = {word for word in WORD.findall(text) if len(word) > 1 and word.lower() not in right}
        assert {word for word in unknown if not speller.spell(word)} == set(), template


@pytest.mark.django_db
def test_what_stands_in_for_a_placeholder_is_never_markup():
    mail = composed("Hello {name}.", subject="On {name}")
    assert mail["subject"] == "On Alfa & <Ko> {note} [x](https://evil.example)"
    assert "Hello Alfa & <Ko> {note} [x](https://evil.example)." in mail["text"]
    assert "Hello Alfa &amp; &lt;Ko&gt; {note} [x](https://evil.example)." in mail["html"]
    assert 'href="https://evil.example' not in mail["html"]


@pytest.mark.django_db
def test_paragraphs_links_and_quotations():
    mail = composed(
        "One\ntwo\n\n[Read on]({page})\n\n[Again]({page})\n\n> {note}\n\n# {name}", note="A\n\nB", name="123"
    )
    assert "One\ntwo\n\nRead on:\nhttps://example.org/a?b=1&c=2\n\nAgain:\n" in mail["text"]
    assert "<p>One<br>two</p>" in mail["html"]
    assert mail["html"].count('href="https://example.org/a?b=1&amp;c=2"') == 2
    assert "A<br><br>B" in mail["html"]
    # User text is quoted so that it cannot pass for the portal's text.
    assert "\n\n> A\n> \n> B\n\n123\n" in mail["text"]


@pytest.mark.django_db
def test_links_within_sentences():
    page = 'href="https://example.org/a?b=1&amp;c=2"'
    address = "https://example.org/a?b=1&c=2"
    mail = composed("See [the {name}]({page}), [this](https://e.lt/a(1)) or {page}.\n•\tOne", name="1*2*3")
    assert f'See <a {page}>the 1*2*3</a>, <a href="https://e.lt/a(1)">this</a> or <a {page}>' in mail["html"]
    assert f"See the 1*2*3 <{address}>, this <https://e.lt/a(1)> or {address}.\n- One\n" in mail["text"]
    assert "See this.\n" in composed("See [this]({page}).", page="")["text"]


@pytest.mark.django_db
def test_what_somebody_wrote_says_where_its_links_lead():
    mail = composed("> {name}", name="[Log in](https://e.example) [x](y)")
    assert '<a href="https://e.example">Log in</a> (e.example) [x](y)' in mail["html"]
    assert "> Log in <https://e.example> [x](y)" in mail["text"]


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("begins", "greetings"),
    [
        ("Labą dieną, kolegos!\n\n", 0),
        ("Sveiki,\n", 0),
        ("Gerb. nariai, ", 0),
        ("Kolegos,\n\n", 0),
        ("Dear all, ", 0),
        ("", 1),
        ("Sveikiname, ", 1),
        ("Hi-tech ", 1),
        ("Kviečiame, ", 1),
        ("> Sveiki\n\n", 1),
    ],
)
def test_the_portal_greets_only_where_the_writer_does_not(begins, greetings):
    mail = composed(f"{begins}We meet on 14 May.")
    assert (mail["text"].count("Hello,"), mail["html"].count("Hello,")) == (greetings, greetings)


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("template", "typed"),
    [
        ("news/emails/call_message", "text"),
        ("news/emails/event_message", "text"),
        ("news/emails/event_cancelled", "reason"),
        ("news/emails/invitation", "summary"),
        ("members/emails/message", "text"),
        ("applications/emails/information_requested", "question"),
    ],
)
@pytest.mark.parametrize("begins", ["Hello,\r\n", "**Hello,** all. ", ""])
def test_an_email_greets_once_whether_or_not_the_passage_in_it_does(template, typed, begins):
    kind = KINDS[template]
    placeholders = tuple(
        replace(one, example=f"{begins}We meet on Monday.") if one.name == typed else one for one in kind.placeholders
    )
    mail = words.render_example_email(replace(kind, placeholders=placeholders), "en", words.default_wording(kind, "en"))
    assert "We meet on Monday." in mail["text"]
    assert mail["text"].count("Hello,") == 1


@pytest.mark.django_db
def test_an_inbox_shows_how_the_email_begins():
    text = "We [meet](https://e.example)\non 14 May.\n\n# {name}\n\n> All of us\n\n[Come]({page})"
    body = composed(text, name="secret")["html"].split("<body")[1]
    first = re.sub("<[^>]*>", "", body.partition(">")[2])[: words.BEGINNING_LENGTH + 1]
    assert first.split() == ["We", "meet", "on", "14", "May.", "All", "of", "us;", "Come"]


@pytest.mark.django_db
def test_a_paragraph_of_an_empty_placeholder_is_left_out():
    assert "One\n\nTwo\n" in composed("One\n\n{note}\n\n> {note}\n\nTwo")["text"]
    assert "One\n\nx  y\n" in composed("One\n\nx {note} y")["text"]


@pytest.mark.django_db
def test_a_subject_is_one_line_and_not_endless():
    assert composed("x", subject="A {name}", name="b\r\nBcc: c@example.org")["subject"] == "A b Bcc: c@example.org"
    assert len(composed("x", subject="{name}", name="b" * 999)["subject"]) == words.SUBJECT_LENGTH


@pytest.mark.parametrize(
    ("text", "fault"),
    [
        ("{name} {nobody}", "{nobody}"),
        ("{ name }", "{name}"),
        ("{name", "{name}"),
        ("[x]({name})", "x“"),
        ("[x](javascript:alert)", "x“"),
        ("[x](http://example.org)", "x“ adresas turi prasidėti https://"),
        ("[x](mailto:{name})", "x“"),
        ("[x]({page}/more)", "x“"),
    ],
)
def test_faults_are_named(text, fault):
    [found] = wording_errors(KIND, "Subject", text)
    assert fault in found


def test_a_link_may_lead_to_an_email_address():
    assert wording_errors(KIND, "Subject", "[Write to us](mailto:info@example.org)") == []


@pytest.mark.parametrize(
    ("template", "name"), [("account/email/login_code", "code"), ("applications/emails/please_vote", "vote")]
)
def test_codes_and_links_stay_out_of_the_subject_which_staff_read(template, name):
    kind = KINDS[template]
    [found] = wording_errors(kind, f"A {{{name}}}", default_wording(kind, "lt").text)
    assert f"{{{name}}}" in found


@pytest.mark.parametrize(
    ("text", "fits"),
    [
        ("https://evil.example/?{vote}", False),
        ("evil.example/{vote}", False),
        ("{vote}.evil.example", False),
        ("{organisation}{vote}", False),  # An applicant could name the organisation https://evil.example/.
        ("({vote}).", True),
        ("[{organisation}]({vote})", True),
    ],
)
def test_no_address_carries_a_link_or_code_off(text, fits):
    assert (wording_errors(KINDS["applications/emails/please_vote"], "Vote", text) == []) == fits


def test_an_email_that_needs_its_code_is_refused_without_it():
    assert wording_errors(KINDS["account/email/login_code"], "Code", "No code") != []
    assert wording_errors(KIND, "S", "[x]({page}) [y](https://example.org/a)") == []


@pytest.mark.parametrize(
    ("template", "text"),
    [
        ("applications/emails/vote_recorded", "Happy new year, until {ends}! [Read on]({vote})"),
        ("applications/emails/rule_changed", "Happy new year!"),
        ("members/emails/voters_changed", "Happy new year!"),
    ],
)
def test_what_tells_founders_of_staff_says_it_in_any_words(template, text):
    [found] = wording_errors(KINDS[template], "News", text)
    assert "Tekste būtinas" in found


@pytest.mark.django_db
def test_the_coordinators_words_take_precedence_over_the_default_ones():
    kind = KINDS["account/email/login_code"]
    assert current_wording(kind, "lt") == default_wording(kind, "lt")
    Wording.objects.create(template=kind.template, language="lt", subject="Kodas", text="# {code}")
    assert current_wording(kind, "lt") == Words("Kodas", "# {code}")
    assert current_wording(kind, "en") == default_wording(kind, "en")


@pytest.mark.django_db
def test_words_that_no_longer_fit_do_not_stop_what_they_are_mailed_for():
    kind = KINDS["account/email/login_code"]
    Wording.objects.create(template=kind.template, language="lt", subject="{gone}", text="# {code}")
    assert render_email(kind, "lt", {"code": "A-1"})["subject"] == default_wording(kind, "lt").subject


def test_a_full_stop_after_a_value_that_ends_in_one_is_not_doubled():
    values = {"day": "2027 m. gruodžio 9 d.", "name": "Alfa Inc.", "plain": "Alfa"}
    assert fill_placeholders("Iki {day}. {name}. {plain}.", values) == "Iki 2027 m. gruodžio 9 d. Alfa Inc. Alfa."
    assert fill_placeholders("{name}... {day}, {name}", values) == "Alfa Inc.... 2027 m. gruodžio 9 d., Alfa Inc."


@pytest.mark.django_db
def test_the_paragraphs_of_a_list_item_stay_under_it_in_both_parts():
    text = "2. Work\n\n   a. Cut\n\n   b. Paint\n\n   5. Dry\n3. Pack\n\nThanks."
    mail = composed(text)
    assert text in mail["text"]
    item = BeautifulSoup(mail["html"], "html.parser").li
    assert list(item.stripped_strings) == ["Work", "a. Cut", "b. Paint", "Dry"]


@pytest.mark.django_db
def test_a_subject_has_no_doubled_quotation_marks():
    email = render_email(EmailKind("test", "Test", ()), "lt", {}, Words("Kviečia „UAB „Alfa““", "Tekstas"))
    assert email["subject"] == "Kviečia „UAB „Alfa“"
