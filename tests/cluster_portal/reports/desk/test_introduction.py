"""Tests of the coordinator's introduction to a year's report: its form, its log and its formatting."""

import pytest
from django.urls import reverse
from django.utils import timezone
from lxml import html

from cluster_portal.desk.permissions import DeskArea
from cluster_portal.reports.documents import render_report_pdf
from cluster_portal.reports.glyphs import HAS_GLYPH
from cluster_portal.reports.introduction_text import WITH_EMPHASIS
from cluster_portal.reports.models import INTRODUCTION_LENGTH, ReportIntroduction
from cluster_portal.reports.parts import Report
from tests.support import factories
from tests.support import pdf as pdf_reader

pytestmark = pytest.mark.django_db


@pytest.fixture
def year():
    return timezone.localdate().year


@pytest.fixture
def form_url(year):
    return reverse("admin:reports_reportintroduction_change", args=[year])


def seen_on(page) -> str:
    return html.fromstring(page.text).xpath("//input[@name='seen']/@value")[0]


def as_pdf(text: str) -> bytes:
    return render_report_pdf(
        Report("Ataskaita", "Parengta", [], introduction=ReportIntroduction(year=2026, text_lt=text))
    )


def test_it_is_saved_for_its_year_shown_in_both_languages_and_logged(client, coordinator, year, form_url):
    type(coordinator).objects.filter(pk=coordinator.pk).update(language="en")
    client.force_login(coordinator)
    written = {"seen": seen_on(client.get(form_url)), "text_lt_html": "<p>Geri <strong>metai</strong></p>"}
    assert not ReportIntroduction.objects.exists()
    page = client.post(form_url, written, follow=True)
    assert '<div class="introduction" lang="lt"><p>Geri <strong>metai</strong></p></div>' in page.text
    assert "Geri" not in client.get(reverse("admin:report-year"), {"year": year - 1}).text
    [line] = [line for line in client.get(reverse("admin:log")).context["lines"] if line.url == form_url]
    assert (line.by, line.name, line.sentences) == (coordinator, f"Report for {year}", ["Changed text (Lithuanian)"])

    page = client.post(form_url, {"text_lt": "Geri metai", "text_en": "A good year"}, follow=True)
    assert 'lang="en"><p>A good year</p>' in page.text
    assert client.post(form_url, {"text_lt": "", "text_en": ""}, follow=True).context["report"].introduction is None


def test_the_first_text_of_a_colleague_is_not_overwritten_unseen(client, coordinator, year, form_url):
    client.force_login(coordinator)
    mine = {"seen": seen_on(client.get(form_url)), "text_lt": "Mano tekstas"}
    ReportIntroduction.objects.create(year=year, text_lt="Kolegės tekstas")
    refused = client.post(form_url, mine)
    assert "Kolegės tekstas" in refused.text
    assert "Mano tekstas" in refused.text
    assert ReportIntroduction.objects.get().text_lt == "Kolegės tekstas"
    client.post(form_url, {**mine, "seen": seen_on(refused)})
    assert ReportIntroduction.objects.get().text_lt == "Mano tekstas"


def test_nothing_is_saved_for_a_year_to_come_past_the_limit_or_without_the_reports(client, coordinator, year, form_url):
    client.force_login(coordinator)
    client.post(reverse("admin:reports_reportintroduction_change", args=[year + 1]), {"text_lt": "Ateitis"})
    assert client.post(form_url, {"text_lt": "a" * (INTRODUCTION_LENGTH + 1)}).context["errors"]
    client.force_login(factories.person(is_staff=True, desk_areas=[DeskArea.MEMBERS]))
    assert client.post(form_url, {"text_lt": "Tekstas"}).status_code == 403
    assert not ReportIntroduction.objects.exists()


def test_the_editors_formatting_reaches_the_pdf_as_structure():
    edited = (
        '<p><strong>Svarbu:</strong>tai <em>mūsų</em> metai!<a href="https://example.org/a">Daugiau</a></p>'
        '<ul><li><p>Pirma</p><ol start="3"><li><p>Vidinė</p></li></ol></li><li><p>Antra<br>eilutė</p></li></ul>'
    )
    document = as_pdf(WITH_EMPHASIS.submitted_markdown({"text_html": edited}, "text"))
    assert "Svarbu:tai mūsų metai!Daugiau • Pirma 3. Vidinė • Antra eilutė" in pdf_reader.text(document)
    tags = pdf_reader.tags(document)
    assert [tags.count(tag) for tag in ("Strong", "Em", "Link", "L", "LI")] == [1, 1, 1, 2, 3]
    assert pdf_reader.links(document) == ["https://example.org/a"]


def test_signs_of_typst_and_html_stay_text():
    typed = '#panic("x") $a$ @b <c> // d /* e */ = f `g` ] <script>h</script>'
    text = WITH_EMPHASIS.submitted_markdown({"text_html": f"<p>{typed.replace('<', '&lt;')}</p>"}, "text")
    assert typed in pdf_reader.text(as_pdf(text))
    assert "<script>" not in WITH_EMPHASIS.as_html(typed)


@pytest.mark.parametrize("stars", ["*", "**", "***"])
def test_every_letter_can_be_set_in_italic_in_bold_and_in_both(stars):
    letters = sorted(letter for letter in HAS_GLYPH if "\xa0" < letter < "\u0500")
    assert "Əliyev" in pdf_reader.text(as_pdf(f"{stars}Əliyev {' '.join(letters)} ① ✓ 漢 pabaiga{stars}"))


def test_no_text_that_can_be_typed_prevents_the_pdf():
    awkward = [
        "- <strong>neuždaryta\n  - vidinė\n- </em>kita",
        "-\n-",
        "- " * 30 + "gilu",
        "<em>" * 300 + "gilu",
        "[ ](https://example.org) [<br>](https://example.org) [\u200b](https://example.org) <br>",
        f"[ilga](https://example.org/{'ą' * 2000})",
        "漢 &#12; &#0; " + "a" * 300,
        "0. nulis\n\n999999999) daug",
    ]
    for text in awkward:
        assert "Metų apžvalga" in pdf_reader.text(as_pdf(text)), text
