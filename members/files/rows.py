"""What the rows of a list of members say: which are about members, and what their cells mean.

Offices write headings, totals, signatures and notes among and below them.
"""

import re
from collections.abc import Callable, Sequence
from datetime import date
from functools import partial
from typing import Any

from django.conf import settings
from django.core.exceptions import ValidationError
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import override

from cluster_portal.base.text.cleaning import AddressField
from cluster_portal.country.lt.codes import clean_code, clean_vat_code
from cluster_portal.country.lt.days import possible_days
from cluster_portal.country.lt.places import Places
from members.models import Area, Kind, Municipality
from members.models.places import municipality_named
from members.organisation.forms import TagsField

LETTERS = 300  # of a text: no name, address or number has more
LEGAL_FORM = re.compile(r"\b(?i:UAB|AB|MB|VšĮ|VĮ|IĮ|Ltd|GmbH|SIA|OÜ)\b")
# A name with its legal form before or after it, in quotation marks, or with the word for what the organisation is.
ORGANISATION = re.compile(
    rf"^[\W\d]*{LEGAL_FORM.pattern}\W+\w|\w\W+{LEGAL_FORM.pattern}\W*$|^[„“\"«][^„“”\"»]+[“”\"»]$"
    r"|(?i:\b(bendrov|bendrij|įstaig|įmon|kolegij|universitet|akademij|institut|asociacij|draugij|mokykl|gimnazij|savivaldyb|kooperatyv)"
    r"(ė|a|as)\b|\b(centras|parkas|klasteris|rūmai|fondas|college|university|association|institute|school|foundation|chamber)\b)"
)
CODE = re.compile("[0-9]{7}|[0-9]{9}")
SUM = re.compile(r"((narių )?iš )?viso\b", re.IGNORECASE)
# Beside numbers alone
TOTAL = re.compile(
    r"bendr\w+ (suma|skaičius|kiekis)|sum[ao]s?\b|vidurk\w+|vidutin\w+|((narių|įmonių|darbuotojų) )?(skaičius|kiekis)\b"
    r"|(grand |sub)?total\b|average\b|number of\b",
    re.IGNORECASE,
)
COUNT = re.compile(r"[0-9][0-9 .,%+]*(E\+[0-9]+)?( ?[^\W\d]+\.?)?")  # "1 250", "9,5", "38 darbuotojai"
MEMBERS = re.compile(r"[0-9]+ (nar|member|įmon)\w+")  # so many in a part of the list
# Who answers for the list, and when; no name of an organisation begins so.
NOTE = re.compile(
    r"(sąraš(as|ą)|parengė|sudarė|tvirtinu|(pa)?tvirtinta|suderinta|pritarta|parašas|atnaujinta|pastab(a|os)|prepared"
    r" by)\b|\*|a\. ?v\.?$",
    re.IGNORECASE,
)
# The same where there is little beside it.
SIGNATURE = re.compile(
    r"^(approved|signature|updated|notes?)\b|\bvaldybos nar(ys|ė)\b"
    r"|\b(direktor|pirminink|koordinator|vadov|buhalter|administrator|sekretor|vadybinink|specialist)(ius|as|is|ė)\b",
    re.IGNORECASE,
)
HEADING = re.compile(
    r".*(\b(nariai|steigėjai|partneriai|įmonės|įstaigos|institucijos|members|founders|partners|apskritis)|:)$|.*\bpriimti\b",
    re.IGNORECASE,
)
GONE = re.compile(r"(?<![^\W_])(išstoj|pasitrauk|pašalint)", re.IGNORECASE)
# Of a heading, a sheet or a member's status: an import would make active members of them.
OTHERS = re.compile(
    rf"{GONE.pattern}|(?<![^\W_])(išstoję|buvę|buvus|archyv|kandidat|potencial|rėmėj|sen(as|i)"
    r" (sąraš|nari)|former|archive|candidate)",
    re.IGNORECASE,
)
# Columns that say whether somebody is a member still, or until when.
STANDING = re.compile(r"\b(išstoj|narystės pabaiga|būsena|statusas|status|left|until)", re.IGNORECASE)
LETTER = re.compile(r"[^\W\d_]")

Line = int | str
Texts = dict[str, str]


def members_among(
    titles: Sequence[str],
    columns: Sequence[str | None],
    rows: list[tuple[Line, list[str]]],
    is_known: Callable[[Texts], bool],
) -> tuple[list[tuple[Line, Texts]], list[tuple[Line, str]]]:
    """The rows about members, by column but for those that are left out; and the other rows, each with its text."""
    chosen = [{column: cell for column, cell in zip(columns, cells, strict=True) if column} for _line, cells in rows]
    certain = [is_known(cells) or is_organisation(cells) for cells in chosen]
    needed = usually_filled(chosen, certain) // 2 + 1
    standings = [place for place, title in enumerate(titles) if STANDING.search(title)]
    members: list[tuple[Line, Texts]] = []
    others: list[tuple[Line, str]] = []
    is_over = is_of_others = False  # below a total or a signature; below a heading like "Išstoję nariai"
    for (line, whole_row), cells, is_certain in zip(rows, chosen, certain, strict=True):
        texts = [cell[:LETTERS] for cell in whole_row if cell]
        words = cells["name"][:LETTERS] or next(filter(LETTER.search, texts), texts[0])
        has_left = is_of_others or GONE.search(words) or any(says_left(whole_row[place]) for place in standings)
        is_member = False
        if is_certain:
            is_member = not has_left or is_known(cells)
        elif is_total_or_signature(words, texts):
            is_over = True
        elif len(set(texts)) == 1 and (needed > 1 or is_over or HEADING.match(words) or OTHERS.search(words)):
            is_of_others = bool(OTHERS.search(words)) or (is_of_others and not HEADING.match(words))
        elif cells["name"] or not is_over:
            is_member = not has_left and filled(cells) + (not cells["name"]) >= needed
        if is_member:
            members.append((line, cells))
            is_over = False
        else:
            others.append((line, words))
    return members, others


def is_organisation(cells: Texts) -> bool:
    """Whether the row has a company code, or a name that only an organisation has. The sum of the codes may look like
    one.
    """
    name, others = cells["name"][:LETTERS], [cell for column, cell in cells.items() if cell and column != "name"]
    if NOTE.match(name):
        return False
    if (SUM.match(name) or (TOTAL.match(name) and len(others) > 1)) and all(map(is_count, others)):
        return False
    return bool(CODE.fullmatch(clean_code(whole(cells.get("company_code", "")))) or ORGANISATION.search(name))


def is_total_or_signature(words: str, texts: list[str]) -> bool:
    """Whether a row of these texts is a total beside numbers alone, or has who answers for the list, and when."""
    if SUM.match(words) or NOTE.match(words) or any(map(MEMBERS.fullmatch, texts)):
        return True
    rest = [text for text in texts if not (TOTAL.match(text) or SUM.fullmatch(text.rstrip(": ")))]
    is_total = len(rest) < len(texts) and all(map(is_count, rest))
    return is_total or (len(texts) < 3 and bool(SIGNATURE.search(words) or not LETTER.search(words)))


def is_count(text: str) -> bool:
    return len(text) < 50 and COUNT.fullmatch(text) is not None


def says_left(text: str) -> bool:
    """Whether a standing means that somebody is no member: "išstojęs", or a day or year that has come."""
    today = timezone.localdate()
    if days := possible_days(text):
        return days[0] <= today
    year = re.match(r"20[0-9]{2}\b", text)
    return int(year[0]) <= today.year if year else bool(OTHERS.search(text[:LETTERS]))


def filled(cells: Texts) -> int:
    return sum(map(bool, cells.values()))


def usually_filled(rows: list[Texts], certain: list[bool]) -> int:
    """How many cells most members have: what has half as many at most, and is not certain to be one, is none."""
    counts = sorted(filled(cells) for cells, is_certain in zip(rows, certain, strict=True) if is_certain)
    if len(counts) > max(1, len(rows) // 3):
        return counts[len(counts) // 4]
    counts = sorted(map(filled, rows))  # of names that say nothing themselves
    return min(counts[len(counts) // 4], 2)


# What offices write for them.
KINDS = {
    Kind.COMPANY: "uab, ab, mb, iį, bendrovė, verslas, verslo įmonė, gamintojas, business",
    Kind.INSTITUTION: (
        "mokslo institucija, mokslo įstaiga, švietimo įstaiga, universitetas, kolegija, institutas, university"
    ),
    Kind.OTHER: "asociacija, fondas, savivaldybė, viešoji įstaiga, vši, association",
}


def whole(cell: str) -> str:
    """A whole number as spreadsheets write it ("1 250", "1999,0", "3.01844044E+08") by its digits alone; another text
    as it is.

    "1,250" may be either number, and an exponent of fewer digits has lost some: they stay, and are refused.
    """
    if re.fullmatch(r"[0-9]{1,3}(( [0-9]{3})+|([,.][0-9]{3}){2,})", cell):
        return re.sub("[ ,.]", "", cell)
    if plain := re.fullmatch(r"([0-9]+)[.,]00?", cell):
        return plain[1]
    power = re.fullmatch(r"([0-9])(?:[.,]([0-9]+))?E\+([0-9]+)", cell)
    rest = (power and power[2]) or ""
    return power[1] + rest if power and len(rest) == int(power[3]) else cell


def tags(cell: str) -> list[str]:
    """The tags of a cell, also where they are a list with bullets or numbers."""
    return TagsField(required=False).clean(re.sub(r"(?:^|(?<=[;,\n])) ?(?:[•·▪]|[0-9]{1,2}\)) ?", "", cell))


class Cells:
    """What the text of a cell means in its column: as the export writes it, or in people's words of either language."""

    def __init__(self, months_first: bool | None) -> None:
        """`months_first` tells how days like 03/04/2020 are meant (see `months_come_first`)."""
        self.months_first = months_first
        self.areas = list(Area.objects.all())
        self.area_names = {
            name.casefold(): area for area in self.areas for name in (area.slug, area.name_lt, area.name_en)
        }
        self.kinds = {word: kind.value for kind, words in KINDS.items() for word in [kind.value, *words.split(", ")]}
        for language, _name in settings.LANGUAGES:
            with override(language):
                self.kinds |= {str(label).casefold(): value for value, label in Kind.choices}
        self.readers: dict[str, Callable[[str], Any]] = {
            "name": self.name,
            "kind": self.kind,
            "company_code": self.company_code,
            "vat_code": clean_vat_code,
            "municipality": partial(municipality_named, places=Places(Municipality.objects.all())),
            "website": self.website,
            "email": self.email,
            "contact_email": self.email,
            "phone": self.phone,
            "contact_phone": self.phone,
            "areas": self.area_list,
            "offers": tags,
            "seeks": tags,
            "founded": self.year,
            "employees": self.whole_number,
            "joined_on": self.day,
        }

    def read(self, column: str, cell: str) -> Any:
        """The value of a cell. Raises ValidationError; what the model refuses is left to it."""
        if column not in self.readers:
            return cell
        if len(cell) > LETTERS and column not in ("name", "areas", "offers", "seeks"):
            raise one_is_enough(f"{cell[:50]}…")
        return self.readers[column](cell)

    def name(self, cell: str) -> str:
        """Without its number in the list, and the mark of a footnote."""
        if not cell:
            raise ValidationError(_("The name is missing."))
        return re.sub(r"^[0-9]{1,3}[.)]( +|(?=(UAB|AB|MB|VšĮ|IĮ)\b))|(?<=[^* ]) ?\*{1,3}$", "", cell)

    def kind(self, cell: str) -> str:
        if not cell:
            return Kind.COMPANY.value
        if cell.casefold() not in self.kinds:
            known = ", ".join(str(label) for label in Kind.labels)
            raise ValidationError(_("“%(cell)s” is not one of: %(known)s.") % {"cell": cell, "known": known})
        return self.kinds[cell.casefold()]

    def company_code(self, cell: str) -> str:
        """Also of "į. k. 301844044"."""
        code = clean_code(whole(cell))
        found = re.fullmatch(r"[^0-9]*([0-9]{7}|[0-9]{9})[^0-9]*", code)
        return found[1] if found else code

    def website(self, cell: str) -> str:
        address = only_one(r"(?:https?:/+ *)?[^\s,;()/]+\.[^\s,;()/]+(?:/\S*)?", cell)
        return re.sub(r"^(?:(https?):/+ *)?", lambda scheme: f"{scheme[1] or 'https'}://", address) if address else ""

    def email(self, cell: str) -> str:
        """Also of "Ona <ona@example.org>"."""
        address = only_one(r"[^\s<>(),;:]+@[^\s<>(),;]*[^\s<>(),;.]", cell)
        try:
            return address and AddressField().clean(address, None)
        except ValidationError as error:
            raise ValidationError(_("“%(cell)s” is not an email address.") % {"cell": cell}) from error

    def phone(self, cell: str) -> str:
        """With the word for an extension that phone numbers are read with."""
        parts = re.split(r"[,;/\n]|\b(?:ir|arba|and|or)\b", cell)
        if sum(len(re.findall("[0-9]", part)) > 5 for part in parts) > 1:
            raise one_is_enough(cell)
        cell = re.sub(r"(?i)[(,]? *\bvid(inis)?\b\.? *((tel|nr)\b\.?)?(?= *[0-9])", " ext.", cell)
        return re.sub(r"\([^0-9()]+\)|^[^0-9+(]+(?=[0-9+(])", "", cell).strip()

    def area_list(self, cell: str) -> list[Area]:
        names = [name for part in re.split(r"[|;\n]", cell) if (name := part.strip())]
        if any(name.casefold() not in self.area_names for name in names):  # a name may have a comma itself
            names = [name.strip() for part in names for name in part.split(",")]
        for name in names:
            if name.casefold() not in self.area_names:
                known = "; ".join(area.name for area in self.areas)
                raise ValidationError(
                    _("“%(name)s” is not an area; there are: %(known)s.") % {"name": name, "known": known}
                )
        return list(dict.fromkeys(self.area_names[name.casefold()] for name in names))

    def whole_number(self, cell: str) -> int | None:
        """Also of "~15", "apie 50" and "12 žm. (2 nuotoliu)"."""
        cell = re.sub(
            r"(?i)^([~≈]|apie|maždaug|about) *| *((darb|žm|vnt|asm|emp|people|staff)\w*\.?)? *(\(.*\))?$", "", cell
        )
        if cell and not re.fullmatch(r"[0-9]{1,9}", whole(cell)):
            raise ValidationError(_("“%(cell)s” is not a whole number.") % {"cell": cell})
        return int(whole(cell)) if cell else None

    def year(self, cell: str) -> int | None:
        """The only one that the cell has, as in a day."""
        years = re.findall(r"(?<![0-9])(?:1[0-9]|20)[0-9]{2}(?![0-9])", cell)
        return int(years[0]) if len(years) == 1 else self.whole_number(cell)

    def day(self, cell: str) -> date | None:
        if not cell:
            return None
        days = possible_days(cell)
        if not days:
            raise ValidationError(_("“%(cell)s” is not a date like 2026-01-31.") % {"cell": cell})
        if len(days) > 1 and self.months_first is None:
            raise ValidationError(
                _("“%(cell)s” may be %(one)s or %(other)s: write one of the two.")
                % {"cell": cell, "one": days[0], "other": days[1]}
            )
        return days[-1 if self.months_first else 0]


def only_one(pattern: str, cell: str) -> str:
    """What the cell has of the kind, whatever stands around it; the cell itself where there is none. Raises
    ValidationError for more.
    """
    found = re.findall(pattern, cell)
    if len(found) > 1:
        raise one_is_enough(cell)
    return found[0] if found else cell


def one_is_enough(cell: str) -> ValidationError:
    return ValidationError(_("Several values in one cell: “%(cell)s”. Keep one.") % {"cell": cell})
