"""Tests that the HTML of the text editor becomes Markdown which is rendered as the same text again."""

from html import escape
from random import Random

import pytest
from bs4 import BeautifulSoup

from cluster_portal.base.forms.editor import SIMPLE
from cluster_portal.base.text.converting import FullConverter, SimpleConverter, UnfitHtml
from cluster_portal.base.text.plain import opening_excerpt
from cluster_portal.mail.editor import WORDING
from cluster_portal.mail.kinds import KINDS
from cluster_portal.mail.words import Words, default_wording, render_example_email
from news.text import FULL
from tests.support.text_meanings import as_read

WORDS = ["Žalgiris", "a", "2026", "snake_case", "+370", "„A“", "5*3", "<b>", "<br>", "&amp;", "&", "a|b", "!", "(", "."]
SIGNS = ["*", "**", "_", "__", "<", ">", "|", "#", "##", "`", "```", "~~~", "\\", "=", "===", ":"]
MARKERS = ["1. a", "12) a", "- a", "+ a", "* a", "# a", "> a"]
# The simple format has no way to escape these.
ONLY_IN_POSTS = ["[", "]", "[a](b)", "![a](b)", "[a]: b", "-", "---", "- - -", "1.", "•", "o \xa0a"]
URLS = ["https://e.lt/a_b?c=1&amp;d=2", "mailto:a@e.lt"]
INLINE = {"a", "strong", "em", "s", "sup", "code"}


class Writer:
    """Writes random HTML such as the editor produces, full of characters that Markdown treats as syntax."""

    def __init__(self, seed, is_full):
        self.random = Random(seed)
        self.is_full = is_full
        self.words = WORDS + SIGNS + MARKERS + ONLY_IN_POSTS
        if not is_full:
            self.words = WORDS + [f"{sign}a" for sign in SIGNS] + MARKERS

    def some(self, make, most=3, between=""):
        return between.join(make() for _ in range(self.random.randint(1, most)))

    def text(self):
        return self.some(lambda: escape(self.random.choice(self.words)), between=self.random.choice([" ", " ", ""]))

    def run(self, marks):
        """Return text within some of the marks, which are nested in their order."""
        if not marks or self.random.random() < 0.4:
            if self.is_full and self.random.random() < 0.05:
                return f'<img src="/media/a.webp" alt="{self.text()}">'
            return self.text()
        place = self.random.randrange(len(marks))
        tag = marks[place]
        inner = self.some(lambda: self.run(marks[place + 1 :]), 2, " ")
        if tag == "a":
            return f'<a href="{self.random.choice(URLS)}">{inner}</a>'
        if tag == "code":
            inner = self.text()
        return f"<{tag}>{inner}</{tag}>"

    def line(self):
        marks = ["a", "strong", "em", "s", "sup", "code"] if self.is_full else ["a"]
        return self.some(lambda: self.run(marks), between=self.random.choice(["", " ", "<br>"]))

    def paragraph(self):
        return f"<p>{self.line()}</p>"

    def item(self, depth):
        rest = self.block(depth + 1) if self.random.random() < 0.3 else ""
        return f"<li>{self.paragraph()}{rest}</li>"

    def row(self, tag, depth):
        def cell():
            content = self.block(depth + 2) if self.random.random() < 0.1 else self.paragraph()
            return f"<{tag}>{content}</{tag}>"

        return f"<tr>{cell()}{cell()}</tr>"

    def block(self, depth=0):
        tags = ["p", "ul", "ol"]
        if self.is_full:
            tags += ["h2", "h3", "blockquote", "table", "pre", "hr"]
        tag = self.random.choice(tags) if depth < 3 else "p"
        if tag in ("ul", "ol"):
            start = self.random.choice(["", ' start="7"']) if tag == "ol" else ""
            return f"<{tag}{start}>{self.some(lambda: self.item(depth))}</{tag}>"
        if tag == "blockquote":
            return f"<blockquote>{self.some(lambda: self.block(depth + 1), 2)}</blockquote>"
        if tag == "table":
            return f"<table><tbody>{self.row('th', depth)}{self.row('td', depth)}</tbody></table>"
        if tag == "pre":
            return f"<pre><code>{self.text()}\n{self.text()}</code></pre>"
        if tag == "hr":
            return "<hr>"
        return f"<{tag}>{self.line()}</{tag}>"


def reading(html):
    """Return what a reader sees: each character with its formatting, and the beginnings and ends of the blocks."""

    def read(element, marks):
        if element.name is None:
            return [(character, marks) for character in element if not character.isspace()]
        if element.name in INLINE:
            marks = marks | {element.get("href", element.name)}
        content = [part for child in element.children for part in read(child, marks)]
        # Markdown leaves out the paragraph tags within a list item or a cell, and adds a table's head.
        is_implied = element.name == "p" and element.parent.name in ("li", "th", "td")
        if is_implied or element.name in {*INLINE, "thead", "tbody"}:
            return content
        return [(element.name, element.get("start"), element.get("alt")), *content, f"/{element.name}"]

    return read(BeautifulSoup(html, "html.parser"), frozenset())


@pytest.mark.slow
@pytest.mark.parametrize("profile", [FULL, SIMPLE], ids=["full", "simple"])
def test_random_texts_keep_their_words_and_structure(profile):
    for seed in range(200):
        writer = Writer(seed, is_full=profile is FULL)
        html = writer.some(writer.block)
        markdown = profile.submitted_markdown({"text_html": html}, "text")
        assert reading(profile.as_html(markdown)) == reading(html), f"{seed}\n{html}\n{markdown}"


@pytest.mark.parametrize(
    ("html", "markdown"),
    [
        (
            "<h2>Planas</h2><p></p><p>Tai <strong>labai </strong>ir <em>svarbu</em>.</p>",
            "## Planas\n\nTai **labai** ir *svarbu*.",
        ),
        ("<p><strong>Vieta:</strong>Kaunas</p>", "<strong>Vieta:</strong>Kaunas"),
        ("<p>+370 612 34567, a_b = 5 &amp; 6</p>", "+370 612 34567, a_b = 5 & 6"),
        ("<ol><li><p>A</p><ul><li><p>B</p></li></ul></li><li><p>C</p></li></ol>", "1. A\n   - B\n2. C"),
        ('<p><a href="https://www.e.lt">www.e.lt</a> <a href="/a (b)">c</a></p>', "www.e.lt [c](/a%20%28b%29)"),
        ('<p><a href="javascript:alert(1)">a</a> <span lang="lt">b</span></p>', 'a <span lang="lt">b</span>'),
        (
            "<table><tbody><tr><td><p>A</p></td><td><p></p></td></tr>"
            '<tr><td><p>B</p><p>C</p></td><td align="right"><p>1</p></td></tr></tbody></table>',
            "| A |  |\n| --- | ---: |\n| B<br>C | 1 |",
        ),
        (
            '<table><tbody><tr><td colspan="2"><p>A</p></td></tr></tbody></table>',
            '<table><tbody><tr><th colspan="2">A</th></tr></tbody></table>',
        ),
        (
            "<table><tbody><tr><th><p>9.30–10.00</p></th><th><p>Kava</p></th></tr></tbody></table>",
            "<table><tbody><tr><td>9.30–10.00</td><td>Kava</td></tr></tbody></table>",
        ),
        ('<p><a href="../a">a</a> <a href="HTTPS://E.LT">b</a> <a href="">c</a></p>', "[a](../a) [b](HTTPS://E.LT) c"),
        ('<p><a href="http://www.e.lt/">www.e.lt</a></p>', "www.e.lt"),
        ("<p><br></p><h2></h2><ul><li><p></p></li></ul>", ""),
    ],
)
def test_the_markdown_is_as_plain_as_the_text_allows(html, markdown):
    assert FullConverter().markdown(html) == markdown


@pytest.mark.parametrize(
    "html",
    [
        "<p>" + "a" * 500_000 + "</p>",
        "<br>" * 20_001,
        "<blockquote>" * 20 + "a",
        "<p><strong>a</p></strong>",
        "<script>alert(1)</script>",
        "<img src=x onerror=alert(1)>",
        "<p>&#" + "9" * 5000 + ";</p>",
    ],
    ids=["long", "many tags", "deep", "misnested", "unknown tag", "unquoted", "entity"],
)
def test_html_that_the_editor_would_not_send_is_not_parsed(html):
    with pytest.raises(UnfitHtml):
        FullConverter().markdown(html)


def test_the_words_of_a_refused_text_keep_their_meaning():
    html = "<p><s>12</s>10<sup>6</sup></p><table><tr><td><p>A</p></td><td><p></p></td><td><p>60</p></td></tr></table>"
    assert SimpleConverter().html_to_plain_paragraphs(html) == "10^(6)\n\nA | – | 60"


@pytest.mark.parametrize(
    ("html", "read"),
    [
        ("<ol><li><p>A</p></li><li><p></p></li><li><p>C</p></li></ol><ol><li><p>D</p></li></ol>", "1. A 3. C 1. D"),
        ("<ol><li><p>A</p></li></ol><ul><li><p></p></li></ul><ol><li><p>B</p></li></ol>", "1. A 1. B"),
        ("<p>Ø  40</p><p>–\t5 °C</p><p>□ 6</p>", "Ø 40 – 5 °C ☐ 6"),
        ('<p><a href="tel:+37061234567">Ona</a>, <a href="tel:112">112</a></p>', "Ona (+37061234567), 112"),
    ],
    ids=["empty item", "empty list", "signs like bullets", "phone"],
)
def test_no_number_of_a_simple_text_is_changed_or_lost(html, read):
    assert as_read(SIMPLE.as_html(SimpleConverter().markdown(html))).split() == read.split()


def test_the_deepest_list_that_is_accepted_is_rendered_whole():
    html = "<ul><li><p>a</p>" * 9 + "</li></ul>" * 9
    assert reading(FULL.as_html(FullConverter().markdown(html))) == reading(html)


def test_a_simple_text_takes_no_formatting_that_it_could_not_show():
    with pytest.raises(UnfitHtml):
        SimpleConverter().markdown("<p><strong>a</strong></p>")


@pytest.mark.slow
def test_every_default_email_is_the_same_after_a_pass_through_the_editor(db):
    for kind in KINDS.values():
        words = default_wording(kind, "lt")
        # The editor wraps the text of a list item in a paragraph.
        html = WORDING.as_html(words.text).replace("<li>", "<li><p>").replace("</li>", "</p></li>")
        edited = words._replace(text=WORDING.submitted_markdown({"text_html": html}, "text"))
        assert render_example_email(kind, "lt", edited)["html"] == render_example_email(kind, "lt", words)["html"], (
            kind.template
        )


def test_signs_that_are_typed_at_the_start_of_a_paragraph_stay_text_in_an_email(db):
    kind = KINDS["news/emails/news_post"]
    text = WORDING.submitted_markdown({"text_html": "<p>&gt; 5</p><p># 6</p><p>2027. gegužė</p>"}, "text")
    html = render_example_email(kind, "lt", Words("Tema", text))["html"]
    assert {"> 5", "# 6", "2027. gegužė"} <= {" ".join(line.split()) for line in as_read(html).splitlines()}


def test_the_beginning_of_a_text_keeps_its_lines_and_cells_apart():
    assert (
        opening_excerpt("<p>a<br><strong>b</strong>c</p><table><tr><td>d</td><td>e</td></tr></table>") == "a bc; d | e"
    )
