"""The map of Lithuania: the municipalities' outlines, drawn by us in `outlines.json`.

It is schematic. The country's and the counties' borders are Natural Earth's (public domain), simplified; within them
each municipality takes what is nearest to its middle, and the towns that a district surrounds are hexagons on it.
"""

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

from django.utils.translation import ngettext

DRAWING = json.loads(Path(__file__).with_name("outlines.json").read_text())
SPIT = "LT-28"  # the Curonian Spit is too narrow for a figure, which stands beside it


def country(names: dict[str, str], counts: dict[str, int], url: Callable[[str], str]) -> dict[str, Any]:
    """What `members/map_view.html` draws, by municipality code: `places` in the order of drawing, `peopled` from the
    most members down. `url` gives the address of the list of a place's members.
    """
    most = max(counts.values(), default=0)
    places: list[dict[str, Any]] = []
    for code, drawn in DRAWING["places"].items():  # its `path`, and `x` and `y` of its figure
        count = counts.get(code, 0)
        place = {
            "name": names.get(code, ""),
            "count": count,
            "members": ngettext("%(n)s member", "%(n)s members", count) % {"n": count},
            "url": url(code),
            "level": -(-4 * count // most) if count else 0,  # how dark: from 0 (no member) to 4 (as many as anywhere)
            "is_outside": code == SPIT,
        }
        places.append(drawn | place)
    peopled = sorted((place for place in places if place["count"]), key=lambda place: -place["count"])
    return {"places": places, "peopled": peopled, "width": DRAWING["width"], "height": DRAWING["height"]}
