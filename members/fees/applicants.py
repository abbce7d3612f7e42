"""Applicants who were asked for the entry fee. The ledger knows nothing of their money until they are admitted."""

from collections.abc import Callable
from decimal import Decimal
from typing import NamedTuple


class PayingApplicant(NamedTuple):
    name: str
    amount: Decimal
    url: str


# `contents.py` registers the function that finds them, because this app cannot import that of applications.
FINDERS: list[Callable[[], list[PayingApplicant]]] = []


def find_paying_applicants() -> list[PayingApplicant]:
    return [applicant for find in FINDERS for applicant in find()]
