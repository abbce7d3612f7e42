"""Texts whose meaning is easily lost between the clipboard and the reader. Every input and output is tried with them.

Check plain text with `meaning.faults_in(text)`, and HTML with `meaning.faults_in(as_read(html))`.
"""

import re
from dataclasses import dataclass

import pytest
from bs4 import BeautifulSoup, Tag


@dataclass(frozen=True)
class Meaning:
    """A text, with regular expressions for what its reader must read and must never read."""

    name: str
    html: str
    reads: tuple[str, ...]
    never: tuple[str, ...] = ()

    def faults_in(self, text: str) -> list[str]:
        """Return what is missing or misleading in a plain text. All white space counts as one space."""
        text = " ".join(text.split())
        missing = [f"{pattern!r} is missing in {text!r}" for pattern in self.reads if not re.search(pattern, text)]
        return missing + [f"{pattern!r} misleads in {text!r}" for pattern in self.never if re.search(pattern, text)]


def row(cells: dict[str, str]) -> str:
    """Return the pattern of a table's row: all its cells between bars, or each filled one after its heading."""
    between_bars = r" \| ".join(re.escape(value or "–") for value in cells.values())
    labelled = r"\W+".join(re.escape(f"{heading}: {value}") for heading, value in cells.items() if value)
    return f"{between_bars}|{labelled}"


MEANINGS = [
    Meaning("power", "<p>Resursas 10<sup>6</sup> ciklų.</p>", (r"10(⁶|\^\(6\)) ciklų",), ("10 ?6 ciklų",)),
    Meaning("negative power", "<p>Slėgis 10<sup>-3</sup> bar.</p>", (r"10(⁻³|\^\(-3\)) bar",), ("10-3 bar",)),
    Meaning("minutes", "<p>Pradžia 9<sup>30</sup> ryto.</p>", (r"9(³⁰|\^\(30\)) ryto",), ("930 ryto",)),
    Meaning(
        "tolerance",
        "<p>Skylė 20<sup>+0,1</sup><sub>-0,2</sub> mm.</p>",
        (r"20\^\(\+0,1\)_\(-0,2\) mm",),
        (r"20\+0,1",),
    ),
    Meaning("index", "<p>Kodas 101<sub>2</sub> tinka.</p>", (r"101(₂|_\(2\)) tinka",), ("1012 tinka",)),
    Meaning("typed signs", "<p>Danga 80 µm, 10⁶ ciklų, 1½ colio, 5 m².</p>", ("80 µm, 10⁶ ciklų, 1½ colio, 5 m²",)),
    Meaning("dimensions", "<p>Lakštas 2*1250*2500 mm, ~5 ar ~7 kg.</p>", (r"2\*1250\*2500 mm, ~5 ar ~7 kg",)),
    Meaning("comparison", "<p>Tarpas &lt;5 mm, ilgis &gt;20 mm.</p>", ("<5 mm, ilgis >20 mm",)),
    Meaning("struck price", "<p>Kaina <s>120</s> 90 Eur.</p>", ("Kaina 90 Eur",), ("Kaina 120",)),
    Meaning("deleted day", "<p>Iki gegužės <del>12</del><ins>19</ins> d.</p>", ("gegužės 19 d",), ("gegužės 12",)),
    Meaning(
        "struck passage",
        "<p>Vieta: <strike><b>Kaunas</b>, 2<sup>a</sup> salė</strike> Alytus.</p>",
        ("Vieta: Alytus",),
        ("Vieta: Kaunas",),
    ),
    Meaning(
        "styles",
        '<p>Įnašas <span style="text-decoration:line-through">70</span> 50 Eur,'
        ' 10<span style="vertical-align: super">4</span> vnt.</p>',
        (r"Įnašas 50 Eur, 10(⁴|\^\(4\)) vnt",),
        ("Įnašas 70", "104 vnt"),
    ),
    Meaning(
        "style sheet",
        "<style>span.old, .gone {text-decoration: line-through} .high {vertical-align: super}</style>"
        '<p>Nuoma <span class="old">35</span> 25 Eur, 10<span class="small high">5</span> kartų.</p>',
        (r"Nuoma 25 Eur, 10(⁵|\^\(5\)) kartų",),
    ),
    Meaning(
        "symbol font",
        '<p style="font-family:\'Calibri (Headings)\'">Sluoksnis <font face="Symbol">³</font>60'
        ' <span style="font-family:Symbol"><b>m</b></span>m.</p>',
        ("Sluoksnis ≥60 µm",),
    ),
    Meaning(
        "hidden text",
        '<p>Dalyvių 4<span style="display:none">7</span>5<span hidden> slapta</span>.</p>'
        '<p class="MsoCommentText">Tai slapta.</p>',
        (r"Dalyvių 45\.",),
        ("slapta",),
    ),
    Meaning(
        "list markers",
        '<ol type="a" start="2"><li>Pjauti</li><li><p>Lenkti</p></li></ol>'
        '<ol reversed><li>Sidabras</li><li>Auksas</li></ol><ol><li>Įžanga</li><li value="7">Kita</li></ol>'
        '<ol style="list-style-type:upper-roman" start="4"><li>Etapas</li></ol>',
        (r"b\. Pjauti c\. Lenkti 2\. Sidabras 1\. Auksas 1\. Įžanga 7\. Kita;? IV\. Etapas",),
    ),
    Meaning(
        "minus",
        "<p>- 18 °C</p><table><tr><th>Nuo</th><th>Iki</th></tr><tr><td>- 40</td><td>- 5</td></tr></table>",
        ("- 18 °C", row({"Nuo": "- 40", "Iki": "- 5"})),
    ),
    Meaning("line break", "<p>Kabinetas 12<br>300 vietų</p>", (r"12\W+300 vietų",), ("12300",)),
    Meaning(
        "list numbers",
        '<ol start="4"><li>Biudžetas</li><li>Rinkimai</li></ol>',
        (r"4\. Biudžetas", r"5\. Rinkimai"),
        (r"1\. Biudžetas",),
    ),
    Meaning(
        "empty cells",
        "<table><tr><th>Detalė</th><th>Cinkuoti</th><th>Dažyti</th></tr>"
        "<tr><td>Įvorė</td><td>400</td><td></td></tr><tr><td>Rėmas</td><td>&nbsp;</td><td>60</td></tr></table>",
        (
            row({"Detalė": "Įvorė", "Cinkuoti": "400", "Dažyti": ""}),
            row({"Detalė": "Rėmas", "Cinkuoti": "", "Dažyti": "60"}),
        ),
    ),
    Meaning(
        "adjacent numbers",
        "<table><tr><th>Kiekis</th><th>Kaina</th></tr><tr><td>12</td><td>500</td></tr></table>",
        (row({"Kiekis": "12", "Kaina": "500"}),),
        ("12 ?500",),
    ),
    Meaning(
        "merged rows",
        "<table><tr><th>Laikas</th><th>Salė A</th><th>Salė B</th></tr>"
        '<tr><td rowspan="2">10:00</td><td>Lazeriai</td><td>Robotai</td></tr>'
        "<tr><td>Dažai</td><td>Eksportas</td></tr></table>",
        (row({"Laikas": "10:00", "Salė A": "Dažai", "Salė B": "Eksportas"}),),
    ),
    Meaning(
        "merged columns",
        "<table><tr><th>Salė A</th><th>Salė B</th><th>Salė C</th></tr>"
        '<tr><td colspan="2">Pietūs</td><td>Valdyba</td></tr></table>',
        (row({"Salė A": "Pietūs", "Salė B": "Pietūs", "Salė C": "Valdyba"}),),
    ),
    Meaning(
        "struck cell",
        "<table><tr><th>Prekė</th><th>Nariams</th><th>Kitiems</th></tr>"
        "<tr><td>Bilietas</td><td><s>15</s></td><td>40</td></tr></table>",
        (row({"Prekė": "Bilietas", "Nariams": "", "Kitiems": "40"}),),
    ),
]
each_meaning = pytest.mark.parametrize("meaning", MEANINGS, ids=lambda meaning: meaning.name)


def as_read(html: str) -> str:
    """Return what a reader takes for valid in the HTML. It shares no code with the portal, whose output it judges."""
    soup = BeautifulSoup(html, "html.parser")
    for unread in soup.select("s, del, strike, head, script, style"):
        unread.extract()
    for name, sign in (("sup", "^"), ("sub", "_")):
        for element in soup.select(name):
            element.replace_with(f"{sign}({element.get_text()})")
    for numbered in soup.select("ol"):
        for number, item in enumerate(numbered.select(":scope > li"), int(str(numbered.get("start", 1)))):
            item.insert(0, f"{number}. ")
    for block in soup.select("p, div, li, br, h1, h2, h3"):
        block.insert_after("\n")
    for table in reversed(soup.select("table:not([role=presentation])")):
        table.replace_with(_laid_out(table))
    return soup.get_text()


def _laid_out(table: Tag) -> str:
    """Return a line for each row, with a merged cell in every place that it covers in a browser."""
    rows = table.select("tr")
    places: list[dict[int, str]] = [{} for _row in rows]
    for top, cells in enumerate(rows):
        for cell in cells.select("th, td"):
            left = min(set(range(len(places[top]) + 1)) - set(places[top]))
            columns = range(left, left + int(str(cell.get("colspan", 1))))
            for covered in places[top : top + int(str(cell.get("rowspan", 1)))]:
                covered.update(dict.fromkeys(columns, cell.get_text().strip() or "–"))
    return "".join("\n" + " | ".join(line[column] for column in sorted(line)) for line in places) + "\n"
