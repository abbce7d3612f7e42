"""What people call the columns of their lists of members."""

import re
from functools import cache

from django.conf import settings
from django.utils.translation import override

from cluster_portal.base.forms.changes import own_field
from cluster_portal.base.text.cleaning import bare_words
from members.directory.export import CSV_COLUMNS, PRIVATE_COLUMNS
from members.files.downloads import PORTAL_COLUMNS
from members.files.rows import LETTERS
from members.models import Member

COLUMNS = (*CSV_COLUMNS, *PRIVATE_COLUMNS)
# Beside a title in brackets or after a comma these make it another one: "Aprašymas (EN)", "Kodas (pašto)"; and a name
# is none.
DISTINCT = re.compile(r"\b(en|eng|angl\w*|pašt\w*|el|buv\w*|uab|ab|mb|vši|iį)\b", re.IGNORECASE)
# What words of titles are short for, or another form of.
WORDS = {
    "im": "imones",
    "pav": "pavadinimas",
    "org": "organizacijos",
    "organization": "organisation",
    "pavad": "pavadinimas",
    "jur": "juridinio",
    "asm": "asmens",
    "reg": "registracijos",
    "mok": "moketojo",
    "internetine": "interneto",
    "internetinis": "interneto",
    "sav": "savivaldybe",
    "adr": "adresas",
    "darb": "darbuotoju",
    "sk": "skaicius",
    "kont": "kontaktinis",
    "tel": "telefonas",
    "telef": "telefonas",
    "telefono": "telefonas",
    "mob": "mobilusis",
    "mobilus": "mobilusis",
    "e": "el",
    "elektroninis": "el",
    "elektroninio": "el",
    "p": "pastas",
    "pasto": "pastas",
    "epastas": "el pastas",
    "elpastas": "el pastas",
    "email": "el mail",
    "numeris": "nr",
    "number": "nr",
    "no": "nr",
    "m": "",
}
# Titles in the shape of `title_key`, beside the portal's own.
TITLES = {
    "name": (
        "organizacija, organizacijos pavadinimas, imones pavadinimas, imone, imones, klasterio nariai, nariu sarasas,"
        " bendrove, bendroves pavadinimas, istaiga, istaigos pavadinimas, firma, narys, nariai, nario pavadinimas,"
        " juridinis asmuo, organisation, organisation name, company, company name, member, member name"
    ),
    "legal_name": (
        "juridinis pavadinimas, juridinio asmens pavadinimas, pilnas pavadinimas, visas pavadinimas, oficialus"
        " pavadinimas, legal name, registered name"
    ),
    "kind": "tipas, nario tipas, organizacijos tipas, type",
    "company_code": (
        "kodas, i k, registracijos code, juridinio asmens kodas, ja kodas, j a kodas, jar kodas, organizacijos kodas,"
        " istaigos kodas, registracijos kodas, imones registracijos kodas, legal entity code, registro kodas,"
        " registracijos nr, imones nr, code, registration code, registration nr, company registration nr, company nr"
    ),
    "vat_code": "pvm, pvm kodas, vat, vat id",
    "municipality": "miestas, rajonas, miestas rajonas, miestas savivaldybe, city, town",
    "address": (
        "buveine, buveines adresas, registracijos adresas, imones adresas, pastas adresas, registered address, office"
        " address"
    ),
    "website": (
        "interneto svetaine, svetaines adresas, tinklapis, tinklalapis, interneto puslapis, interneto adresas,"
        " puslapis, www, web, web site, web page, webpage, homepage, url"
    ),
    "areas": "sritys, area",
    "summary_lt": "santrauka, trumpas aprasymas, summary",
    "description_lt": "aprasymas, veiklos aprasymas, apie, apie imone, description",
    "offers": "siulome, pasiula, offer",
    "seeks": "ieskome, poreikiai, needs",
    "founded": (
        "ikurta, ikurimo, ikurimo data, isteigta, steigimo metai, isteigimo metai, established, year founded, "
        "year established, year of foundation"
    ),
    "employees": (
        "darbuotoju, darbuotoju skaicius, darbuotoju kiekis, nr of employees, staff, headcount, employee count"
    ),
    "joined_on": (
        "narys nuo, nare nuo, nariai nuo, nario nuo, stojimo data, date of joining, istojo i klasteri, istojimo diena,"
        " istojimo data, istojimas, priimta, priemimo data, prisijungimo data, prisijunge, narystes pradzia, member"
        " since, joined, date joined, join date, joining date"
    ),
    # Whose address or number it is, a list seldom says: only the portal's own names and titles make one public.
    "contact_name": (
        "kontaktas, kontaktinio asmens vardas, kontaktinio asmens vardas ir pavarde, vardas ir pavarde, vardas pavarde,"
        " atsakingas asmuo, atstovas, contact, contact name, representative"
    ),
    "contact_email": (
        "el pastas, el pastas adresas, kontaktinio asmens el pastas, el mail, el mail address, contact el mail"
    ),
    "contact_phone": (
        "telefonas, telefonai, mobilusis, mobilusis telefonas, kontaktinio asmens telefonas, phone, telephone, mobile, "
        "mobile phone, cell phone"
    ),
    "": "nr, eil nr, eiles nr",
}


def title_key(title: str) -> str:
    """The shape in which titles are compared: "Įm. kodas" is "imones kodas"."""
    return " ".join(
        filter(None, (WORDS.get(word, word) for word in bare_words(title.replace("#", "nr")) if not word.isdigit()))
    )


@cache
def known_titles() -> dict[str, str]:
    """What columns are called, in both languages → the column; those that only the portal writes have none."""
    titles = {title_key(column): column for column in COLUMNS}
    titles |= {title: column for column, usual in TITLES.items() for title in usual.split(", ")}
    for language, _name in settings.LANGUAGES:
        with override(language):
            titles |= {
                title_key(str(own_field(Member, column).verbose_name)): column if column in COLUMNS else ""
                for column in (*COLUMNS, *PORTAL_COLUMNS)
            }
    return titles


def column_called(title: str) -> str | None:
    """The column that the title means, an empty text for one that is left out, or None."""
    if title in COLUMNS:  # so exactly, as “Email” may be anybody's
        return title
    titles = known_titles()
    if len(title) > LETTERS:
        return None
    # "Adresas (gatvė, namas)", "Darbuotojų sk., vnt."
    short = "" if DISTINCT.search(title) else re.sub(r"\(.*\)|,.*", "", title)
    for text in filter(None, (title, short)):
        key = title_key(text)
        if key in titles or (key := key.removesuffix(" nr").removeprefix("nr ")) in titles:
            return titles[key]
    parts = {column_called(part) for part in title.split("/")} if "/" in title else set()  # in two languages
    return parts.pop() if len(parts) == 1 else None


def recognised(titles: list[str]) -> list[str | None]:
    """For each title the column that it means, each once, or an empty text where it is left out; None where it is
    unknown.
    """
    found: list[str | None] = []
    for column in map(column_called, titles):
        found.append(None if column and column in found else column)
    if "name" not in found and "legal_name" in found:  # the only name that the list has
        found[found.index("legal_name")] = "name"
    return found
