"""Factories for members with yearly figures, and a way to fill in their forms as a browser does."""

import re
from datetime import date
from html import unescape

from django.utils import timezone

from members.models import Member, Representative, User, YearlyFigures
from tests.support import factories

# The year is fixed when the tests start, so that it cannot change in the middle of one.
YEAR = timezone.localdate().year - 1
TABLE = f"/admin/figures/?year={YEAR}"
PUBLISH = f"/admin/figures/publish/?year={YEAR}"
WITHDRAW = f"/admin/figures/withdraw/?year={YEAR}"
FUNDER = f"/admin/reports/funder/?year={YEAR}"
WORKBOOK = f"/admin/reports/funder.xlsx?year={YEAR}"
ASK = f"/admin/figures/ask/?year={YEAR}"


def member(name=None, **fields) -> Member:
    """Create a member that joined long before YEAR."""
    return factories.member(name, **{"joined_on": date(YEAR - 3, 5, 1), **fields})


def representative(of: Member, role="owner", **fields) -> User:
    person = factories.person(**fields)
    Representative.objects.create(member=of, user=person, role=role)
    return person


def answer(of: Member | None = None, year=YEAR, **figures) -> YearlyFigures:
    """Store the figures of a member, which is created if none is given."""
    return YearlyFigures.objects.create(member=of or member(), year=year, answered_at=timezone.now(), **figures)


def known(of: Member, year=YEAR) -> dict:
    return YearlyFigures.objects.get(member=of, year=year).known


def inputs(response) -> dict[str, str]:
    """Return the names and values of the page's inputs, as a browser would submit them."""
    found = {}
    for tag in re.findall(r"<input\b[^>]*>", response.content.decode()):
        attributes = dict(re.findall(r'([\w-]+)="([^"]*)"', tag))
        if "name" in attributes:
            found[attributes["name"]] = unescape(attributes.get("value", ""))
    return found
