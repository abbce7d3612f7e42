"""Tests that a user's plain text keeps its lines, indents and columns on pages, in emails and in PDFs."""

import re

import pytest
from django.apps import apps
from django.conf import settings
from django.template import engines

from cluster_portal.base.text.cleaning import LongTextField
from cluster_portal.mail.kinds import KINDS
from cluster_portal.mail.words import Words, render_email
from cluster_portal.reports.glyphs import prepare_for_typst

TYPED = "Mokestis*:\n10–49\t300\nnuo 50\t600\n\n1. Mokama:\n   a) iki 03-31;\n\tb) nuo 50   600.\n\n* be PVM"
# A tilde stands for a no-break space.
SHOWN = "Mokestis*:\n10–49~| 300\nnuo 50~| 600\n\n1. Mokama:\n~~~a) iki 03-31;\n~~~~b) nuo 50~~ 600.\n\n* be PVM"
SHOWN = SHOWN.replace("~", "\xa0")
OTHER_VALUES = {
    # These have an editor's formatting.
    *("member.description", "mailing.text_lt", "mailing.text_en"),
    # These are only pieces of a text.
    *("post.outcome", "cluster.description", "profile.description", "part.text"),
    # These only share their name with a field for a long text.
    *("address.answer", "area.description", "bad.answer", "cell.text", "chart.description", "entry.purpose"),
    *("form.comment", "page.purpose", "paragraph.text", "part.stoppage.answer", "row.note", "row.purpose"),
    *("invitation.text", "table.reason", "tally.question", "timeline.about", "value.reason", "vote.question"),
}


def on_a_page(text):
    return engines["django"].from_string("{{ text|as_typed }}").render({"text": text})


def without_styles(html):
    return re.sub("<br[^>]*>", "\n", re.sub("</?span[^>]*>", "", html))


def test_a_page_shows_a_text_as_typed():
    assert without_styles(on_a_page(TYPED)) == SHOWN


def test_a_page_has_the_filled_rows_as_one_table_of_escaped_cells():
    [table] = on_a_page("Eilutė\t2026\t2027\n\t\t\n\t<5\t2 412,50").split('role="table"')[1:]
    rows = table.split('role="row"')[1:]
    cells = [re.findall('role="cell">(.*?)</span>', row) for row in rows]
    assert cells == [["Eilutė", "2026", "2027"], ["–", "&lt;5", "2\xa0412,50"]]


@pytest.mark.parametrize(
    ("typed", "shown"),
    [("Mokestis:\nnuo 50\t600", "Mokestis:<br>nuo 50\xa0\xa0\xa0 600"), ("\uf0b7\tKava", "•\xa0\xa0\xa0 Kava")],
)
def test_a_tab_outside_a_table_stays_a_gap(typed, shown):
    assert on_a_page(typed) == shown


@pytest.mark.parametrize("count", [1, 20_000])
def test_a_text_of_any_length_is_escaped(count):
    assert on_a_page("<b>" * count) == "&lt;b&gt;" * count


@pytest.mark.django_db
@pytest.mark.parametrize("wording", ["> {text}", "Tekstas: {text}"])
def test_an_email_shows_a_text_as_typed(wording):
    kind = KINDS["members/emails/message"]
    assert SHOWN in without_styles(render_email(kind, "lt", {"text": TYPED}, Words("Tema", wording))["html"])


def test_a_pdf_shows_a_text_as_typed_even_if_it_is_prepared_twice():
    assert prepare_for_typst(TYPED) == prepare_for_typst(SHOWN) == SHOWN


@pytest.mark.lint
def test_no_template_shows_a_plain_text_another_way():
    fields = [field for model in apps.get_models() for field in model._meta.fields if type(field) is LongTextField]
    names = "|".join({re.sub("_(lt|en)$", "", field.name) for field in fields})
    printed = re.compile(rf"(?:\{{\{{ |blocktranslate [^%]*=)(\w[\w.]*\.(?:{names})(?:_lt|_en)?)([| ]\S*)")
    faults = []
    for path in (settings.BASE_DIR / "templates").rglob("*.html"):
        source = path.read_text()
        found = re.findall(r'\|linebreaks\w*|\|urlize|class="typed"', source)
        for value, filters in printed.findall(source):
            if "|as_typed" not in filters and value not in OTHER_VALUES:
                found.append(value)
        faults += [f"{path.name}: {fault}" for fault in found]
    assert faults == []
