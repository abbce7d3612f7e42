"""Tests that a text keeps its meaning when it loses its markup or is shortened."""

import re

import pytest
from django.conf import settings
from hypothesis import given
from hypothesis import strategies as st
from PIL import Image, ImageDraw

from cluster_portal.base.text import plain, rendering
from cluster_portal.base.text.cleaning import CleanTextMiddleware
from cluster_portal.base.text.shortening import shorten, word_start
from cluster_portal.reports.glyphs import prepare_for_typst
from members.directory.social_image import load_font, wrap_and_truncate
from news import text
from news.mail import email_text
from tests.support.text_meanings import as_read, each_meaning


@pytest.mark.parametrize(
    ("typed", "expected"),
    [
        ("Salė 12<br>300 vietų", "Salė 12; 300 vietų"),
        ("<figure>12</figure><center>300</center>", "12; 300"),
        ("- 5 °C\n- 8 °C", "• 5 °C • 8 °C"),
        ("1. a\n1. b\n1. c", "1. a 2. b 3. c"),
        ("2. a\n   1. b\n   5. c\n2. d", "2. a 1. b 5. c 2. d"),
        ("Kaina<s> 120</s>90, 10<sup>6 </sup>ciklų", "Kaina 90, 10⁶ ciklų"),
        ("2<sup>3<sup>4</sup></sup>, 10<sup><s>5</s>6</sup>, Alfa<sup>®</sup>", "2^(3⁴), 10⁶, Alfa®"),
        ("[~~Registracija~~](https://a.lt/) baigta", "baigta"),
        ("<div><del><table><td>1</table></del>Nėra", "Nėra"),
        ("|a|b|\n|-|-|\n|1\\|2|\n||3|", "a | b; 1¦2 | –; – | 3"),
        ("> |a|\n> |-|\n> |1\\|2|**3**||\n> |4|", "a | –; 1¦2 | 3; 4 | –"),
        ("<section>12</section><address>500</address>", "12; 500"),
        ("<p><b>-</b> 5, 10<sup>- 3</sup></p>", "- 5, 10^(- 3)"),
        ('<p style="text-align:left;text-decoration:red line-through">1<br><b>2</b><p>3', "3"),
        ("<table><tr STYLE='Text-Decoration-Line: Line-Through'><td>1<td>2<tr><td>3<td>4", "3 | 4"),
        ("<table><td style=text-decoration:line-through>1<td style=vertical-align:super>2", "– | 2"),
        ("<ol><li style='text-decoration:line-through'>a<li>b</ol>", "2. b"),
        ("H<font style='vertical-align:sub'>2</font>O 10<sup style='vertical-align:super'>6</sup>", "H₂O 10⁶"),
        ("<b title='text-decoration:line-through' style='text-decoration:none'>&lt;i&gt;</b>", "<i>"),
        ("<table><td hidden>1<td>2<tr style=display:none><td>3<td><b>4<tr><td>5<td>6", "– | 2; 5 | 6"),
        ("<ol><li>a<li hidden>b<li>c</ol>", "1. a 2. c"),
        ("<ol type=a><li><s>a</s><li>b<ul><li>c</ul><li><sup>2</sup></ol>", "b. b • c c. ²"),
        ("<p style='font:9pt Symbol'>m<i style='font-family:Arial,Symbol'>m</i> <font face=Webdings>5", "µm [?]"),
        ("<style>/* p {display:none} */ @media print {i {color:red} p {display:none}}</style><p>1", "1"),
        ("<style>.a {display:block} p {display:none}</style><p class=a>1<p>2<p style=display:block>3", "1; 3"),
        ("> 5 metai\n\n+ a\n\n[//]: # (f)", "5 metai • a"),
        ("a | b\n--|--\n| 1 | 2\n| 3 | 4 |", "a | b; 1 | 2; 3 | 4"),
        ("+ Kava\n+ 5 kalbos\n+ Pietūs", "• Kava • 5 kalbos • Pietūs"),
        ("Storis | Kaina\n-|-\n<5 | 10\n>5 |", "Storis | Kaina; <5 | 10; >5 | –"),
        ('1\n\n[//]: "slapta"\n[comment]: slapta', "1"),
        ("<!--[if mso]><style>p {display:none}</style><![endif]--><p style=mso-hide:all>1", "1"),
        ("<style media=print>p {display:none}</style><p>1", "1"),
        ("<style>.a {display:none} .a.b {display:block}</style><p class='a b'>1", "1"),
        ("<p style='/* a */-webkit-text-decoration:line-through'>1<p>2", "2"),
        ("<table><td>a<td>1<br>250<tr><td>11<td>2", "a | 1 • 250; 11 | 2"),
        ("1.\tKava\n2.\tPietūs", "1. Kava 2. Pietūs"),
        ("**Kaina** 95 €*, kita 80 €*, *iki 5 %*.", "Kaina 95 €*, kita 80 €*, iki 5 %."),
        ("1.\tKava\n2.\tKalba\t10 min\n3.\tKita", "1. Kava 2. Kalba 10 min 3. Kita"),
        ("➢\tKava\n(a)\tKalba\n1.1\tKita", "➢ Kava (a) Kalba 1.1 Kita"),
        ("5 €* be PVM, o *kita (su PVM)*, taip", "5 €* be PVM, o kita (su PVM), taip"),
        ("<style media='screen, print'>b {text-decoration:line-through}</style><p><b>100</b> 80", "80"),
        ("<style>.a {display:none} @media screen {.b {display:block}}</style><p class='a b'>1", "1"),
        ("<style>.a {display:none} .b p {display:block}</style><div class=b><p class=a>1<p hidden>2", "1"),
        ("<style>p {display:none} div p {display:block}</style><div><p>1", "1"),
        ("<style>.a {display:none} @media print {.a {display:block}}</style><p class=a>1<p>2", "2"),
        ("<table><td>a<td rowspan=0>b<tr><td>c<tbody><td>d<td>e", "a | b; c | b; d | e"),
        ("<table><td rowspan=2 colspan=2>a<td>b<tr><td>c", "a | a | b; a | a | c"),
        (
            "## Gamykla „Alfa“\n\n**Investicijos**\n\nĮmonė auga.\n\nToliau",
            "Gamykla „Alfa“; Investicijos; Įmonė auga. Toliau",
        ),
        ("<table><td><table><td>1<td>2</table><td>3", "1 ¦ 2 | 3"),
    ],
)
def test_a_card_and_a_plain_email_read_like_the_page(typed, expected):
    html = text.markdown_to_html(typed)
    assert plain.opening_excerpt(html) == expected
    assert (
        plain.join_into_one_line(
            plain.html_to_email_text(email_text.simplify_html_for_email(html, "https://example.org/"))
        )
        == expected
    )


TAGS = [
    "table",
    "tr",
    "td",
    "th",
    "tfoot",
    "caption",
    "ol",
    "li",
    "s",
    "sup",
    "a",
    "p",
    "pre",
    "svg",
    "math",
    "template",
    "select",
    "details",
    "object",
]


@pytest.mark.slow
@given(st.lists(st.sampled_from(["1", "\n\n", *(f"<{slash}{tag}>" for tag in TAGS for slash in ("", "/"))])))
def test_no_typed_html_breaks_the_plain_text(parts):
    typed = "Pradžia\n\n" + "".join(parts).replace("<a>", "<a style='vertical-align:sub'>")
    assert plain.opening_excerpt(text.markdown_to_html(typed)).startswith("Pradžia")


@pytest.mark.parametrize("typed", ["1. a\n3. b\n7. c", "1. a\n1. b", "Kaina ~~120~~ 90, 2*3*4"])
def test_both_parts_of_a_typed_email_read_alike(typed):
    assert as_read(rendering.as_html(typed)).strip() == rendering.as_text(typed) == typed


@each_meaning
def test_the_fonts_of_a_pdf_keep_the_meaning(meaning):
    assert meaning.faults_in(prepare_for_typst(plain.html_to_text_lines(text.markdown_to_html(meaning.html)))) == []


@pytest.mark.parametrize(
    "whole", ["12 500 000 Eur", "1,5 mln.", "10⁶ ciklų", "20 × 30 mm", "– 5 °C", "+370 612 34567.", "~~tik 120 Eur~~"]
)
def test_a_number_is_quoted_whole_or_not_at_all(whole):
    typed = f"Yra {whole} pabaigoje"
    assert {shorten(typed, length) for length in range(4, len(typed) + 1)} == {"Yra…", f"Yra {whole}…", typed}
    assert {typed[word_start(typed, index) :] for index in range(len(typed))} == {typed, typed[4:], "pabaigoje"}


def test_the_picture_of_a_link_preview_cuts_no_number():
    draw = ImageDraw.Draw(Image.new("RGB", (1, 1)))
    lines = wrap_and_truncate(draw, "10⁻³ bar " + "12 500 000 Eur " * 20, load_font("Regular", 38))
    assert len(lines) == 3
    assert re.fullmatch(r"10\^\(−3\) bar( 12 500 000 Eur)+…", " ".join(lines))


def test_nothing_else_shortens_a_text_or_strips_its_tags():
    careless = re.compile(r"Truncator|truncatechars|truncatewords|strip_tags|striptags|textwrap\.shorten")
    found = [
        path.name
        for folder in ("applications", "cluster_portal", "members", "news", "templates")
        for path in (settings.BASE_DIR / folder).rglob("*")
        if path.suffix in (".py", ".html", ".txt") and careless.search(path.read_text())
    ]
    # That template strips the links from the portal's own error messages.
    assert found == ["error_summary.html"]


def test_no_style_clips_the_lines_of_a_text():
    """A browser would cut "12 500 000" at a space. Only the cluster's own name in the header is cut that way."""
    styles = "".join(path.read_text() for path in (settings.BASE_DIR / "static/css").rglob("*.css"))
    assert re.findall(r"(?m)^(.*) \{[^{}]*line-clamp", styles) == [".site-head .brand span"]


@pytest.mark.parametrize("typed", ["- Kaina 100\n   + 21 %\n   >5 mm", "2026. 05. 12. Kava\n2026. 05. 13. Pietūs"])
def test_a_line_that_only_looks_like_markup_stays_a_line(typed):
    assert plain.html_to_text_lines(text.markdown_to_html(typed)) == typed


def test_both_parts_of_a_typed_email_keep_the_columns_of_a_spreadsheet():
    typed = "Markė\tStoris\tKaina\nS355\t\t950\n\t3\t870"
    for read in (as_read(rendering.as_html(typed)), rendering.as_text(typed)):
        assert plain.join_into_one_line(read) == "Markė | Storis | Kaina; S355 | – | 950; – | 3 | 870"


@pytest.mark.parametrize(
    ("pasted", "expected"),
    [
        ("\tNe\tTaip\r\nJonas\t\tx\r\nOna\tx\t\r\n", "– | Ne | Taip; Jonas | – | x; Ona | x | –"),
        ("\t\t9:00\nA\t1\tKava", "– | – | 9:00; A | 1 | Kava"),
        ("\t2025\t2026\n1.\t5\t\n2.\t\t7", "– | 2025 | 2026; 1. | 5 | –; 2. | – | 7"),
        ("\tTaip\nJonas\tx\nOna\t", "– | Taip; Jonas | x; Ona | –"),
        ("Jonas\t\tx\nKazimieras\tx\t", "Jonas | – | x; Kazimieras | x | –"),
        ("\tPlanas\tFaktas\n2026m.\t500\t", "– | Planas | Faktas; 2026m. | 500 | –"),
        ("Mėnuo\tA\tB\tC\nSaus.\t\t500\t", "Mėnuo | A | B | C; Saus. | – | 500 | –"),
        ('A\tB\tC\nx\t"UAB ""Alfa""\nKaunas"\t5', 'A | B | C; x | UAB "Alfa" • Kaunas | 5'),
        ('A\tB\tC\nx\t1\t"\n"\t4\t5', 'A | B | C; x | 1 | "; " | 4 | 5'),
        ('A\tB\tC\nx\t"\nKaunas"\t5', "A | B | C; x | Kaunas | 5"),
        ('A\tB\tC\nx\t"\n"\t5', "A | B | C; x | – | 5"),
        ("Kava\t\t5\t200\nPietūs su vynu\t2\t500\t\t", "Kava | 5 | 200; Pietūs su vynu | 2 | 500"),
        ("A\tB\nx\thttps://a.lt/?q=1|2", "A | B; x | https://a.lt/?q=1|2"),
        ("Nr.\tPrekė | Kaina\n--- | ---\n1\tKava | 5\n2\tSultys | 7", "Nr. Prekė | Kaina; 1 Kava | 5; 2 Sultys | 7"),
        ('A\tB\n2"\t"\n1"\t4\n\nC\tD\tE\n1\t2\t3', 'A | B; 2" | "; 1" | 4; C | D | E; 1 | 2 | 3'),
        ("A\tB\nx| y\t5", "A | B; x¦ y | 5"),
        ("A\tB\tC\nx | y\t\t5", "A | B | C; x ¦ y | – | 5"),
        ("| A\t| B |\n| ---\t| --- |\n| 1\t| 2 |", "A | B; 1 | 2"),
        ("9:00\tKava\n10:00\tKalba\tA\n11:00\tPietūs", "9:00 • Kava; 10:00 | Kalba | A; 11:00 | Pietūs"),
        ("Kava\t\t5\t200\nPietūs su vynu\t2\t500", "Kava | 5 | 200; Pietūs su vynu | 2 | 500"),
        ("Sveiki.\n\n\tTaip\tNe\nJonas\t\tx\nOna\tx", "Sveiki. – | Taip | Ne; Jonas | – | x; Ona | x"),
        ("2025\t2026\nA\t5\t\nB\t\t7", "2025 • 2026; A | 5 | –; B | – | 7"),
        ("\tA\tB\n9:00\tKalba\n10:00\t\tKava", "– | A | B; 9:00 | Kalba; 10:00 | – | Kava"),
        ("\t\t\n\tTaip\tNe\nJonas\tx\t\n\t\t\nOna\t\tx\n\t\t\n", "– | Taip | Ne; Jonas | x | –; Ona | – | x"),
        ("\tA\tB\n1\t5\t6\tpastaba", "– | A | B; 1 | 5 | 6 | pastaba"),
        ('\t"Kaina\nbe PVM"\tKiekis\nA\t5\t\nB\t\t7', "– | Kaina • be PVM | Kiekis; A | 5 | –; B | – | 7"),
        ("\tKviečiame.\nData:\t05-05\nVieta:\tKaunas", "Kviečiame. Data: | 05-05; Vieta: | Kaunas"),
        ("\t-\tKava\t5 €\n\t-\tPietūs\t10 €", "• Kava 5 € • Pietūs 10 €"),
        ("-\tKava\t5 €\n-\tPietūs\t10 €", "• Kava 5 € • Pietūs 10 €"),
        ("Nr.\tSuma\n1.\t\n2.\t500", "Nr. | Suma; 1. | –; 2. | 500"),
        ("\tPastraipa.\n\tKita.", "Pastraipa. Kita."),
    ],
)
def test_rows_pasted_without_scripts_keep_their_columns_and_gain_none(rf, pasted, expected):
    request = rf.post("/", {"body": pasted})
    CleanTextMiddleware(lambda request: None)(request)
    assert (
        plain.opening_excerpt(text.markdown_to_html(text.FULL.submitted_markdown(request.POST, "body").strip()))
        == expected
    )


def test_a_field_without_an_editor_gains_no_dash(rf):
    pasted = "\tMIG\nSuvirinimas\tTIG\nDažymas\t\n"
    request = rf.post("/", {"offers": pasted})
    CleanTextMiddleware(lambda request: None)(request)
    assert request.POST["offers"] == pasted
