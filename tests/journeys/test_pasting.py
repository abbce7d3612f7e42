"""Browser tests that a text means the same after it was pasted, dropped or opened in an editor of any kind.

A file `cases/pasted-…-in-webkit.html` is what WebKitGTK 2.50 handed to the page when the file without that ending was
on the system's clipboard.
"""

from pathlib import Path

import pytest
from playwright.sync_api import expect

from cluster_portal.base.forms.editor import SIMPLE, Editor
from cluster_portal.mail.editor import WORDING
from cluster_portal.reports.introduction_text import WITH_EMPHASIS
from news.proposals.forms import ProposalForm
from news.text import FULL
from tests.journeys.audit import note_complaints
from tests.support.text_meanings import MEANINGS, as_read

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]
PROPOSAL = ProposalForm.base_fields["body"].widget.profile
PROFILES = {"post": FULL, "proposal": PROPOSAL, "email": SIMPLE, "wording": WORDING, "introduction": WITH_EMPHASIS}
INSERT = """(text, { content, type, before, isDropped, bare }) => {
  text.editor.chain().setContent(before).focus("end").run();
  if (before.startsWith("<pre>")) text.editor.commands.setTextSelection(1);
  const data = new DataTransfer();
  data.setData(type, content);
  if (bare) data.setData("text/plain", bare);
  const { x, y } = (text.querySelector("code") ?? text).getBoundingClientRect();
  const options = { clipboardData: data, dataTransfer: data, clientX: x + 20, clientY: y + 10, cancelable: true };
  text.dispatchEvent(isDropped ? new DragEvent("drop", options) : new ClipboardEvent("paste", options));
}"""


class OpenEditor:
    """An editor of one profile, alone on a page that has the portal's Content-Security-Policy."""

    def __init__(self, page, profile, stored=""):
        self.page = page
        self.profile = profile
        self.complaints = note_complaints(page)
        widget = Editor(profile).render("text", stored, {"id": "text"})
        html = f'<!doctype html><link rel="icon" href="/"><form>{widget}</form>'
        page.route("/", lambda route: route.fulfill(response=route.fetch(), body=html))
        page.goto("/")
        self.text = page.locator("#text_editor")

    def paste(self, content, kind="text/html", before="", is_dropped=False, bare=""):
        """Paste after the text `before`, and return what would be stored. `bare` is the clipboard's plain text."""
        options = {"content": content, "type": kind, "before": before, "isDropped": is_dropped, "bare": bare}
        self.text.evaluate(INSERT, options)
        return self.stored()

    def stored(self):
        return self.profile.submitted_markdown(
            {"text_html": self.page.locator("[name=text_html]").input_value()}, "text"
        )

    def read(self):
        """Return what the reader of the stored text takes for valid, on one line."""
        return " ".join(as_read(self.profile.as_html(self.stored())).split())

    def notices(self):
        return " ".join(one.get_attribute("data-loss") for one in self.page.locator("[data-loss]:visible").all())


def items(*paragraphs):
    """Return Word's HTML for list items, each given as its level, its marker and its words."""
    item = "<p style='mso-list:\r\nl0 level{} lfo1'><span style='mso-list:\r\nIgnore'>{}&nbsp; </span>{}</p>"
    return "".join(item.format(*paragraph) for paragraph in paragraphs)


def styled(style, words):
    return f"<span style='{style}'>{words}</span>"


# What is on the clipboard, what the reader of an email gets, and the notices that its writer sees.
CLIPBOARDS = [
    # Symbols and formulas.
    (styled("font:9pt Symbol", "<span>£ ³ ± ´ W a Ö ¥ ® » å 1,5</span>"), "≤ ≥ ± × Ω α √ ∞ → ≈ ∑ 1,5", ""),
    ('<font face="Symbol, serif">\uf06d<font face=Arial>m</font></font>', "µm", ""),
    (styled('font-family:"Segoe UI Symbol",Symbol', "mm") + styled("mso-bidi-font-family:Symbol", "m"), "mmm", ""),
    (styled("font-family:Wingdings", "ü û \uf0fe ¨ à"), "✓ ✗ ☑ ☐ →", ""),
    (styled("font-family:Webdings", "4") + "5 \ue123", "[?]5 [?]", "symbols"),
    ("Po <math><mfrac><mn>1</mn><mn>2</mn></mfrac></math> val.", "Po [?] val.", "symbols"),
    ("S = <!--[if gte msEquation 12]><m:oMath>2</m:oMath><![endif]--><img src=a>", "S = [?]", "symbols pictures"),
    ("5<u>+</u>1, <u>&lt; </u>7", "5±1, ≤ 7", ""),
    # Raised, lowered and struck-out text.
    ("20" + styled("vertical-align:super", "+0") + styled("VERTICAL-ALIGN: super", ",1"), "20^(+0,1)", ""),
    ("10<sup style='vertical-align:super'>6</sup> H" + styled("vertical-align:sub", "2"), "10⁶ H₂", ""),
    ("10" + styled("position:relative;top:-.5em", "6") + styled("font-size:0", "1"), "10⁶", "private"),
    ("2<sup>3<sup>2</sup></sup>", "2^(3²)", ""),
    ("<p title='a>b' style='text-decoration-line:line-through'>120</p><p>90</p>", "90", "struck"),
    ("<style>.x{text-decoration:line-through}</style><p class=x style='text-decoration:none'>9</p>", "9", ""),
    ("<pre>10<sup>6</sup> <s>7</s>\n8</pre>", "10⁶ 8", "struck formatting"),
    ("<p data-pm-slice='1 1 []'><s>12</s> 10<sup>6</sup></p>", "10⁶", "struck"),
    # Comments, hidden text and footnotes.
    ("<style>.h{display:none}</style>9<span class=h>1</span><i hidden>2</i><comment>3</comment>", "9", "private"),
    ("<p>5<a class=sdfootnoteanc><sup>1</sup></a></p><p><a class=sdfootnotesym>1</a>20 kg", "5[1] [1]20 kg", ""),
    # Lists.
    (items((1, "1.", "A"), (2, "1.1", "B"), (1, "5.", "C"), (1, "1.", "D")), "1. A 1.1 B 5. C 1. D", ""),
    (items((1, "IV.", "A"), (2, "(c)", "B"), (2, "o", "C"), (1, "3 etapas.", "D")), "IV. A (c) B C 3 etapas. D", ""),
    (items((2, "3.", "A"), (1, "0.", "B"), (1, "✗", "C")), "3. A 0. B ✗ C", ""),
    ("<ol type=I start=9><li>A<li>B</ol><ol><ol type=a start=27><li>C</ol></ol>", "IX. A X. B aa. C", ""),
    ("<ol><li>A</li><ol><li style='list-style-type:upper-alpha'><p>B</ol><li>C</ol>", "1. A A. B 2. C", ""),
    ("<ol><li>A<li value=7>B<li>C</ol><ol reversed><li>D<li>E</ol>", "1. A 7. B 8. C 2. D 1. E", ""),
    ("<ol><li>A<li><s>B</s><li>C</ol>", "1. A 3. C", "struck"),
    ("<ol start=3><li><h3>A</h3><li><ul><li>B</ul><li>C</ol>", "3. A 4. B 5. C", "formatting"),
    ("<ol> <li>A</li>B<li>C</ol>", "1. A B 2. C", ""),
    # Tables.
    ("<table><tfoot><tr><td>B<td>9<tbody><tr><td>A<td>1</table>", "A | 1 B | 9", "table"),
    ("<col><tr><td>12<td>500<tr><td><td>7", "12 | 500 – | 7", "table"),
    ("<table><tr><td>A<td>B<tr><td>1<td>2<td>3</table>", "A | B | – 1 | 2 | 3", "table"),
    ("<table><tr><td colspan=2 style='mso-ignore:colspan'>A<td>3</table>", "A | – | 3", "table"),
    ("<table><tr><td>A<td rowspan=0>B<td>C<tr><td>1<td>3</table>", "A | B | C 1 | B | 3", "table"),
    ("<table><tr><td style='visibility:hidden'>1<td>2</table>", "– | 2", "table private"),
    (
        "<style><!--.xl65{text-decoration:line-through} td{text-decoration:none}--></style>"
        "<table><tr><td class=xl65>1<td>2</table>",
        "– | 2",
        "struck table",
    ),
    ("<table><caption>A</caption><tr><td>12</table>", "A 12", ""),
    ("<div style='display:flex'><span>A</span> <span>2</span>150<!-- --> Eur</div>", "A | 2 | 150 Eur", ""),
    ("<div style='display:flex'><div>A</div><span>2</span><span>150</span><span>,50</span></div>", "A 2 | 150,50", ""),
    # Whatever else an editor has no place for.
    ("<center>12</center><center>500</center>", "12 500", ""),
    ("<input type=checkbox checked>A", "A", "formatting"),
    ("A " + styled("background:yellow", "B"), "A B", "formatting"),
    ("A " + styled("text-decoration:underline", "B"), "A B", "formatting"),
    (2 * f"<p>A{styled('mso-tab-count:2', '&nbsp; ')}60</p>", "A 60 A 60", "formatting"),
    (
        f"<b style='font-weight:normal'><p dir=ltr>{styled('color:#000;background-color:transparent', 'A')} "
        f"<a href='https://e.lt'>{styled('color:blue;text-decoration:underline', 'B')}</a><o:p></o:p> C</p></b>",
        "A B C",
        "",
    ),
]
FILES = {
    "numbers": "Ieškome, kas padengtų 400 įvorių. Dangos storis 80 µm, skersmuo ∅40. Ačiū ☺ Skylė 20^(+0,1) mm,"
    " resursas 10⁶ ciklų. Kaina 9 Eur. Pradžia 9³⁰. Detalė | Cinkuoti, vnt. | Dažyti, vnt. Įvorė | 400 | –"
    " Rėmas | – | 60",
    "comment": "Kaina 90 Eur.",
    "styles": "Kaina 90 Eur, 10⁶, 5², 7[1] 2. Darbai a. Pjauti Paaiškinimas. b. Dažyti Pakuoti",
}


def from_each_engine(name):
    cases = Path(__file__).parent.parent / "cases"
    return [(cases / f"pasted-{name}{ending}.html").read_text() for ending in ("", "-in-webkit")]


@pytest.mark.parametrize("name", PROFILES)
def test_every_meaning_survives_pasting_and_dropping(person, name):
    editor = OpenEditor(person(), PROFILES[name])
    faults = []
    for meaning in MEANINGS:
        for way in ({}, {"before": "<p>Sveiki.</p>"}, {"is_dropped": True}):
            editor.paste(meaning.html, **way)
            faults += meaning.faults_in(editor.read())
    assert (faults, editor.complaints) == ([], [])


@pytest.mark.parametrize("name", ["post", "proposal"])
def test_every_meaning_survives_a_change_to_a_stored_text(person, name):
    editor = OpenEditor(person(), PROFILES[name], "\n\n".join(["Sveiki.", *(meaning.html for meaning in MEANINGS)]))
    editor.text.press("x")
    read = editor.read()
    assert [fault for meaning in MEANINGS for fault in meaning.faults_in(read)] == []


@pytest.mark.parametrize("name", FILES)
def test_a_text_from_word_means_the_same_in_each_engine(person, name):
    editor = OpenEditor(person(), PROPOSAL)
    for html in from_each_engine(name):
        editor.paste(html)
        assert editor.read() == FILES[name]


def test_an_inner_item_stays_under_its_number_after_an_explanation(person):
    editor = OpenEditor(person(), FULL)
    for html in from_each_engine("styles"):
        assert editor.paste(html).endswith("2. Darbai\n\n   a. Pjauti\n\n   Paaiškinimas.\n\n   b. Dažyti\n\n- Pakuoti")


def test_an_email_keeps_the_meaning_of_a_pasted_text_or_tells_what_it_lost(person):
    editor = OpenEditor(person(), SIMPLE)
    results = []
    for html, _read, _notices in CLIPBOARDS:
        editor.paste(html)
        results.append((html, editor.read(), editor.notices()))
    assert ([result for result in results if result not in CLIPBOARDS], editor.complaints) == ([], [])


def test_a_post_reads_like_an_email(person):
    editor = OpenEditor(person(), FULL)
    differences = []
    for html, read, _notices in CLIPBOARDS:
        editor.paste(html)
        # A post keeps its raised digits and its struck-out item as such.
        in_post = editor.read().replace("^(6)", "⁶").replace("_(2)", "₂").replace("A 2. 3.", "A 3.")
        if in_post != read:
            differences.append((in_post, read))
    assert differences == []


def test_a_block_of_code_keeps_the_meaning_of_a_text_and_the_spaces_of_code(person):
    editor = OpenEditor(person(), FULL)
    for html, bare, code, notices in [
        ("10<sup>6</sup><s>7</s> <font face=Symbol>m</font>m", "1067 mm", "10⁶ µm", "struck"),
        ("<ol start=4><li>A<br>B<li>C</ol>", "A\nB\nC", "4. A&#10;B&#10;5. C", ""),
        ("<table><tr><td><td>60</table>", "\t60", "– | 60", "table"),
        ("<div>if a:</div><div>    b</div>", "if a:\r\n    b", "if a:&#10;    b", ""),
    ]:
        for way in (False, True):
            stored = editor.paste(html, before="<pre>@</pre><p>Z</p>", is_dropped=way, bare=bare)
            assert (stored.replace("@", ""), editor.notices()) == (f"<pre><code>{code}</code></pre>\n\nZ", notices)


def test_a_row_stays_one_line_whatever_its_cells_contain(person):
    html = "<table><tr><td><p>12</p>\n<p>300<br>A|B</p><td><ol start=4><li>C<li>D</ol><tr><td colspan=2>E</table>"
    assert OpenEditor(person(), SIMPLE).paste(html, before="5") == "5\n\n12; 300; A¦B | 4. C; 5. D\n\nE"


def test_a_newsletter_loses_its_layout_tables_and_keeps_its_table_of_values(person):
    values = "<table role=presentation><tr><td>A<td>1<tr><td>B<td>2</table>"
    columns = "<table><tr><td><h2>C</h2>D<td>E</table>"
    html = f"<table><tr><td>&nbsp;<td><table><tr><td>Sveiki<tr><td>{values}<tr><td>{columns}</table><td></table>"
    assert OpenEditor(person(), FULL).paste(html) == "Sveiki\n\n| A | 1 |\n| --- | --- |\n| B | 2 |\n\n## C\n\nD\n\nE"


def test_a_web_row_that_is_copied_alone_keeps_its_items_apart(person):
    editor = OpenEditor(person(), SIMPLE)
    html = "<span>2</span><span>150 Eur</span>"
    assert [editor.paste(html, bare=bare) for bare in ("2\r\n150 Eur", "2150 Eur")] == ["2 | 150 Eur", "2150 Eur"]


def test_a_quoted_list_keeps_its_numbers_after_other_words(person):
    html = "<blockquote><ol start=4><li>A<li>B</ol></blockquote>"
    assert OpenEditor(person(), FULL).paste(html, before="C") == "C\n\n> 4. A\n> 5. B"


def test_links_and_a_piece_of_a_line_are_pasted_as_they_were(person):
    editor = OpenEditor(person(), FULL)
    html = '<p><a href="https://e.lt/a">www.e.lt</a> ir <a href="https://e.lt/b"><code>b</code></a> <s>c</s></p>'
    stored = "Žr.[www.e.lt](https://e.lt/a) ir [<code>b</code>](https://e.lt/b) <s>c</s>"
    assert (editor.paste(html, before="Žr."), editor.notices()) == (stored, "")


def test_text_without_formatting_keeps_its_columns_numbers_and_symbols(person):
    editor = OpenEditor(person(), SIMPLE)
    for text, stored in [
        ("A\tB\tC\r\n1.\t\t60\r\n\t4\t\r\n", "A | B | C\n\n1.\xa0| – | 60\n\n– | 4 | –"),
        ("3.\tA\n7.\tB\n\uf0a7\tC\n§\tD", "3. A\n\n7) B\n\n- C\n- D"),
        ("\uf0c640, 80 \uf06dm \uf04a\nØ  50", "∅40, 80 µm [?]\n\nØ 50"),
        ("12\t500", "12 | 500"),
        ("-\t5 vnt.\nb)\t6 vnt.", "- 5 vnt.\n\nb) 6 vnt."),
        ("\t<A>\n\tB", "<A>\n\nB"),
    ]:
        assert [editor.paste(text, "text/plain", is_dropped=way) for way in (False, True)] == [stored, stored]


@pytest.mark.parametrize(
    "picture",
    ['<img src="file:///C:/a.png">', "<!--[if gte vml 1]><v:shape><v:imagedata src=a.png /></v:shape><![endif]-->"],
    ids=["picture", "drawing"],
)
def test_pasting_only_a_picture_gives_a_notice_and_keeps_the_selected_text(person, picture):
    editor = OpenEditor(person(permissions=["clipboard-read", "clipboard-write"]), SIMPLE, "Sveiki")
    editor.text.press("Control+a")
    editor.page.evaluate(
        "html => navigator.clipboard.write([new ClipboardItem({'text/html': new Blob([html], {type: 'text/html'})})])",
        f"<p class=MsoNormal>{picture}<o:p></o:p></p>",
    )
    editor.text.press("Control+v")
    assert "paveikslėli" in editor.page.locator(".editor-notice").inner_text().lower()
    expect(editor.text).to_have_text("Sveiki")


@pytest.mark.parametrize(
    "stored", ["<u>A</u>", "<details><summary>A</summary>B</details>", "<kbd>A</kbd>", '[A](https://e.lt "B")']
)
def test_a_stored_text_warns_of_what_a_change_would_lose_until_the_notice_is_closed(person, stored):
    editor = OpenEditor(person(), FULL, stored)
    editor.text.press("x")
    editor.paste("y")
    assert editor.notices() == "stored"
    editor.page.get_by_role("button", name="Užverti").press("Enter")
    assert editor.notices() == ""
    expect(editor.text).to_be_focused()


def test_a_text_that_the_editor_wrote_is_opened_cut_and_pasted_without_a_change_or_a_notice(person):
    stored = (
        '## A\n\n**B** *C* <s>D</s> 1<sup>2</sup> <span lang="en">E</span> [F](/f)<br>![G](/media/news/g.webp)\n\n'
        "4. H\n   - I\n\n> J\n\n---\n\n| K | L |\n| --- | ---: |\n|  | 1 |\n\n<pre><code>M&#10;N</code></pre>"
    )
    editor = OpenEditor(person(), FULL, stored)
    editor.text.press("x")
    assert (editor.stored().replace("x", ""), editor.notices()) == (stored, "")
    for key in ("Control+a", "Control+x", "Control+v"):
        editor.text.press(key)
    assert (editor.stored().replace("x", ""), editor.notices()) == (stored, "")
