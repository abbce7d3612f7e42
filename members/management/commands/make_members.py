"""Generates plausible Lithuanian members for benchmarks, marked as examples."""

from argparse import ArgumentParser
from datetime import date, timedelta
from random import Random
from typing import Any

from django.core.management.base import BaseCommand, CommandError
from django.db import transaction
from django.utils.text import slugify

from cluster_portal.country.lt.codes import check_digit
from members.bulk_creation import NewMember, bulk_create_members
from members.models import Area, Kind, Member, Municipality
from members.vocabulary.loading import add_new_default_terms
from members.vocabulary.reading import DEFAULT_FILE, TermEntry, read_vocabulary

PLACES = [
    "Kauno",
    "Vilniaus",
    "Klaipėdos",
    "Šiaulių",
    "Panevėžio",
    "Alytaus",
    "Utenos",
    "Telšių",
    "Tauragės",
    "Marijampolės",
    "Baltijos",
    "Nemuno",
    "Neries",
]
ROOTS = [
    "Žalgiris",
    "Ąžuolas",
    "Šilas",
    "Vėtra",
    "Gintaras",
    "Aušra",
    "Žaibas",
    "Perkūnas",
    "Eglė",
    "Lūšis",
    "Čiobrelis",
    "Ūla",
    "Sėkmė",
    "Ėriukas",
    "Granitas",
]
# The last word of an organisation's name, by the slug of the vocabulary's group in which it works.
TRADES = {
    "metalo-apdirbimas": "metalas",
    "pavirsiu-apdorojimas": "dangos",
    "plastikai-ir-guma": "plastikas",
    "mediena-ir-baldai": "mediena",
    "elektronika-ir-optika": "elektronika",
    "masinos-ir-irankiai": "mechanika",
    "transporto-priemones": "technika",
    "automatika-ir-it": "sistemos",
    "inzinerija-ir-bandymai": "inžinerija",
    "pakuotes-ir-spauda": "pakuotė",
    "tekstile-maistas-chemija": "gamyba",
    "energetika-ir-aplinka": "energija",
    "logistika-ir-paslaugos": "partneriai",
}
LEGAL_FORMS = {Kind.COMPANY: "UAB", Kind.INSTITUTION: "VšĮ", Kind.OTHER: "Asociacija"}
NAMES_WITHOUT_NUMBER = 500  # Later names get their index appended, because the word lists run out of combinations.


class Command(BaseCommand):
    help = "Makes N synthetic Lithuanian organisations, the same ones for the same seed; for benchmarks only."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("count", type=int)
        parser.add_argument("--seed", type=int, default=1)

    @transaction.atomic
    def handle(self, *args: Any, count: int, seed: int, **options: Any) -> None:
        """Create `count` random example members for benchmarks, skipping those whose company code already exists."""
        if not 0 <= count <= 1_000_000:
            raise CommandError("N must be from 0 to 1,000,000.")
        add_new_default_terms()
        terms = list(read_vocabulary(DEFAULT_FILE).terms.values())
        random = Random(seed)
        places = list(Municipality.objects.order_by("code"))
        areas = list(Area.objects.order_by("slug"))
        first_code = 80_000_000 + seed % 19 * 1_000_000
        members = [
            _build_random_member(random, f"{first_code + index:08}", index, places, terms) for index in range(count)
        ]
        existing_codes = set(Member.objects.values_list("company_code", flat=True))
        members = [member for member in members if member.company_code not in existing_codes]

        new_members = []
        for member in members:
            area_count = min(len(areas), random.randint(1, 3))
            new_members.append(NewMember(member, random.sample(areas, area_count)))
        bulk_create_members(new_members)
        self.stdout.write(f"{len(members)} made, {count - len(members)} were there already.")


def _build_random_member(
    random: Random, code_prefix: str, index: int, places: list[Municipality], terms: list[TermEntry]
) -> Member:
    """Return a random, unsaved member. `code_prefix` is its company code without the check digit."""
    offers = _pick_random_related_terms(random, terms)
    work = offers[0]
    trade = TRADES[work.group]
    seeks = [term for term in random.sample(terms, 2) if term not in offers]
    name = f"{random.choice(PLACES)} {random.choice(ROOTS).lower()} ir {trade}"
    if index >= NAMES_WITHOUT_NUMBER:
        name += f" {index}"
    kind = random.choices(list(LEGAL_FORMS), weights=[90, 5, 5])[0]
    return Member(
        name=name,
        legal_name=f"{LEGAL_FORMS[kind]} „{name}“",
        kind=kind,
        company_code=code_prefix + check_digit(code_prefix),
        municipality=random.choice(places),
        address=f"Pramonės g. {random.randint(1, 120)}",
        website=f"https://{slugify(trade)}-{index}.example.org/",
        email=f"info{index}@example.org",
        summary_lt=f"Mūsų sritis – {work.name_lt}.",
        summary_en=f"Our field is {work.name_en}.",
        description_lt=f"Pavyzdinė organizacija. Pagrindinė veikla – {work.name_lt}.",
        description_en="A synthetic organisation, made for measuring.",
        offers=[term.name_lt for term in offers],
        seeks=[term.name_lt for term in seeks],
        founded=random.randint(1990, 2024),
        employees=random.randint(2, 900),
        joined_on=date(2021, 1, 1) + timedelta(days=random.randint(0, 1800)),
        is_example=True,
    )


def _pick_random_related_terms(random: Random, terms: list[TermEntry]) -> list[TermEntry]:
    """Return one to four terms that one organisation might offer. The vocabulary lists such terms together."""
    first = random.randrange(len(terms))
    neighbours = terms[first : first + random.randint(1, 4)]
    return [term for term in neighbours if term.group == terms[first].group]
