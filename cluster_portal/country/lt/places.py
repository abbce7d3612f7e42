"""Recognition of Lithuanian municipalities from the various ways in which people write them."""

import re
from collections.abc import Iterable
from typing import Protocol

from cluster_portal.base.text.cleaning import unaccented_lower_words


class Named(Protocol):
    """A municipality with its ISO code and its names."""

    code: str
    name_lt: str
    name_en: str


GENITIVES = (("iai", "iu"), ("ai", "u"), ("as", "o"), ("a", "os"), ("e", "es"))
MUNICIPALITY = frozenset(("savivaldybe", "savivaldybes", "sav", "municipality"))
CITY = "city"
DISTRICT = "district"
POSTCODE = re.compile(r"\b(LT-?)?[0-9]{5}\b", re.IGNORECASE)
# The register's addresses have no commas: „Vilniaus m. sav. Vilniaus m. Liepų g. 1“.
SEPARATORS = re.compile(r"[,;()]|(?<=\b[mr]\.)|(?<=\b(?:sav|raj)\.)|(?<=\bsavivaldybė )", re.IGNORECASE)
# Towns whose municipality has a different name, each with that name and the municipality's kind.
SEATS = {
    "gargzdai": ("klaipeda", DISTRICT),
    "kursenai": ("siauliai", DISTRICT),
    "garliava": ("kaunas", DISTRICT),
    "nida": ("neringa", ""),
    "naujoji akmene": ("akmene", ""),
    "n akmene": ("akmene", ""),
}
KINDS = dict.fromkeys(("miestas", "miesto", "m", CITY), CITY)
KINDS |= dict.fromkeys(("rajonas", "rajono", "raj", "r", DISTRICT), DISTRICT)


def genitive(name: str) -> str:
    """Return the genitive of a town's name that has no diacritics: "marijampole" gives "marijampoles"."""
    for ending, replacement in GENITIVES:
        if name.endswith(ending):
            return name.removesuffix(ending) + replacement
    return name


def _split_municipality_name(text: str) -> tuple[str, str]:
    """Split a municipality's name into its town and its kind, which is CITY, DISTRICT or "" if it names neither.

    The town is returned in lower case and without diacritics.
    """
    words = [word for word in unaccented_lower_words(text) if word not in MUNICIPALITY]
    if not words:
        return "", ""
    first, *others = words
    kind = next((KINDS[word] for word in others if word in KINDS), "")
    town_words = [word for word in others if word not in KINDS]
    return " ".join([first, *town_words]), kind


class Places[Place: Named]:
    """An index that finds a municipality by its ISO code or any of its usual names, with or without diacritics.

    "LT-15", "Kauno miestas", "Kauno miesto savivaldybė", "Kauno m. sav.", "Kaunas m." and "Kaunas City" all give the
    same municipality. If a city and a district share a name, the name alone means the city. If only one municipality
    has the name, it is found whether it is called a city or a district.
    """

    def __init__(self, municipalities: Iterable[Place]) -> None:
        """Index the municipalities by ISO code and by their Lithuanian and English names, for `find`."""
        self.codes: dict[str, Place] = {}
        # The municipalities by town, then by kind.
        self.named: dict[str, dict[str, Place]] = {}
        for place in municipalities:
            self.codes[" ".join(unaccented_lower_words(place.code))] = place
            lithuanian, kind = _split_municipality_name(place.name_lt)
            english, _kind = _split_municipality_name(place.name_en)
            towns = [lithuanian, english]
            # A name that includes its kind, such as "Kauno miestas", is already in the genitive.
            if not kind:
                towns.append(genitive(lithuanian))
            for town in towns:
                self.named.setdefault(town, {})[kind] = place

    def find(self, text: str) -> Place | None:
        """Return the municipality that the text names, or None if it names none or several.

        The text may be part of a postal address, such as "Garliava, Kauno r." or "LT-44249 Kaunas".
        """
        text = POSTCODE.sub("", text)
        matches = {}
        for part in [text, *SEPARATORS.split(text)]:
            if place := self._look_up(part):
                matches[place.code] = place
        if len(matches) != 1:
            return None
        return next(iter(matches.values()))

    def _look_up(self, text: str) -> Place | None:
        """Return the municipality whose name or ISO code is the whole text, or None."""
        town, kind = _split_municipality_name(text)
        if town in SEATS:
            town, kind = SEATS[town]
        by_kind = self.named.get(town, {})
        for candidate in (kind, "", CITY, DISTRICT):
            if candidate in by_kind:
                return by_kind[candidate]
        return self.codes.get(" ".join(unaccented_lower_words(text)))
