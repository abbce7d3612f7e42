"""Municipalities as people write them."""

import re
from collections.abc import Iterable
from typing import Generic, Protocol, TypeVar

from cluster_portal.base.text.cleaning import bare_words


class Named(Protocol):
    """A municipality's ISO code and its names."""

    code: str
    name_lt: str
    name_en: str


Place = TypeVar("Place", bound=Named)
GENITIVES = (("iai", "iu"), ("ai", "u"), ("as", "o"), ("a", "os"), ("e", "es"))
MUNICIPALITY = frozenset(("savivaldybe", "savivaldybes", "sav", "municipality"))
CITY, DISTRICT = "city", "district"
POSTCODE, PARTS = re.compile(r"\b(LT-?)?[0-9]{5}\b", re.IGNORECASE), re.compile("[,;()]")
# Towns that are not called as their municipality is.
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
    """The genitive of a town's name without diacritics: "marijampole" → "marijampoles"."""
    for ending, replacement in GENITIVES:
        if name.endswith(ending):
            return name.removesuffix(ending) + replacement
    return name


def town_and_kind(text: str) -> tuple[str, str]:
    """The town that a municipality is named after, and whether the text calls it a city or a district, or neither."""
    first, *others = [word for word in bare_words(text) if word not in MUNICIPALITY] or [""]
    kind = next((KINDS[word] for word in others if word in KINDS), "")
    return " ".join([first, *(word for word in others if word not in KINDS)]), kind


class Places(Generic[Place]):
    """Finds a municipality by its ISO code or any of its usual names, with or without diacritics.

    "LT-15", "Kauno miestas", "Kauno miesto savivaldybė", "Kauno m. sav.", "Kaunas m." and "Kaunas City" are one place.
    A bare name means the town where a district has the same name; where there is one municipality alone, it may be
    called either.
    """

    def __init__(self, municipalities: Iterable[Place]) -> None:
        self.codes: dict[str, Place] = {}
        self.named: dict[str, dict[str, Place]] = {}  # by town, then by kind
        for place in municipalities:
            self.codes[" ".join(bare_words(place.code))] = place
            lithuanian, kind = town_and_kind(place.name_lt)
            for town in (lithuanian, town_and_kind(place.name_en)[0], *([] if kind else [genitive(lithuanian)])):
                self.named.setdefault(town, {})[kind] = place

    def find(self, text: str) -> Place | None:
        """The municipality that `text` names, or None; also of "Garliava, Kauno r." and "LT-44249 Kaunas"."""
        text = POSTCODE.sub("", text)
        places = {place.code: place for part in [text, *PARTS.split(text)] if (place := self.named_so(part))}
        return next(iter(places.values())) if len(places) == 1 else None

    def named_so(self, text: str) -> Place | None:
        town, kind = town_and_kind(text)
        town, kind = SEATS.get(town, (town, kind))
        kinds = self.named.get(town, {})
        found = (kinds[kind] for kind in (kind, "", CITY, DISTRICT) if kind in kinds)
        return next(found, self.codes.get(" ".join(bare_words(text))))
