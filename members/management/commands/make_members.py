"""Generates plausible Lithuanian members for benchmarks, marked as examples."""

from argparse import ArgumentParser
from datetime import date, timedelta
from random import Random
from typing import Any

from django.core.management.base import BaseCommand, CommandError
from django.db import transaction
from django.utils.text import slugify

from cluster_portal.base.numbering import next_number
from cluster_portal.country.lt.codes import check_digit
from members.models import Area, Kind, Member, MemberAddress, Municipality, Tag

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
# Each trade is a word for the organisation's name, and a tag in Lithuanian and in English.
TRADES = [
    ("metalas", "metalo apdirbimas", "metalworking"),
    ("plastikas", "plastiko liejimas", "plastic moulding"),
    ("mediena", "medienos gaminiai", "wood products"),
    ("elektronika", "elektronikos surinkimas", "electronics assembly"),
    ("robotika", "robotų diegimas", "robot integration"),
    ("optika", "tikslioji optika", "precision optics"),
    ("maistas", "maisto gamyba", "food production"),
    ("chemija", "pramoninė chemija", "industrial chemicals"),
    ("tekstilė", "techninė tekstilė", "technical textiles"),
    ("pakuotė", "pakuočių gamyba", "packaging production"),
    ("automatika", "linijų automatizavimas", "line automation"),
    ("staklės", "staklių priežiūra", "machine tool maintenance"),
    ("lazeriai", "lazerinis pjovimas", "laser cutting"),
    ("baldai", "baldų gamyba", "furniture production"),
    ("matavimai", "matavimo paslaugos", "measurement services"),
]
LEGAL_FORMS = {Kind.COMPANY: "UAB", Kind.INSTITUTION: "VšĮ", Kind.OTHER: "Asociacija"}
NAMES_WITHOUT_NUMBER = 500  # Later names get their index appended, because the word lists run out of combinations.
BATCH_SIZE = 1000


class Command(BaseCommand):
    help = "Makes N synthetic Lithuanian organisations, the same ones for the same seed; for benchmarks only."

    def add_arguments(self, parser: ArgumentParser) -> None:
        """Add the argument for the number of members and the `--seed` option."""
        parser.add_argument("count", type=int)
        parser.add_argument("--seed", type=int, default=1)

    @transaction.atomic
    def handle(self, *args: Any, count: int, seed: int, **options: Any) -> None:
        """Create `count` random example members for benchmarks, skipping those whose company code already exists."""
        if not 0 <= count <= 1_000_000:
            raise CommandError("N must be from 0 to 1,000,000.")
        Tag.introduce({work: work_en for _word, work, work_en in TRADES})
        random = Random(seed)
        places = list(Municipality.objects.order_by("code"))
        areas = list(Area.objects.order_by("slug"))
        first_code = 80_000_000 + seed % 19 * 1_000_000
        members = [make_member(random, f"{first_code + index:08}", index, places) for index in range(count)]
        existing_codes = set(Member.objects.values_list("company_code", flat=True))
        members = [member for member in members if member.company_code not in existing_codes]

        slugs = set(MemberAddress.objects.values_list("slug", flat=True))
        for number, member in enumerate(members, next_number(Member)):
            member.number = number
            member.slug = Member.free_slug(member.name, slugs)
        Member.objects.bulk_create(members, batch_size=BATCH_SIZE)

        through = Member.areas.through
        links = []
        for member in members:
            area_count = min(len(areas), random.randint(1, 3))
            links += [through(member=member, area=area) for area in random.sample(areas, area_count)]
        through.objects.bulk_create(links, batch_size=BATCH_SIZE)
        self.stdout.write(f"{len(members)} made, {count - len(members)} were there already.")


def make_member(random: Random, code_prefix: str, index: int, places: list[Municipality]) -> Member:
    """Return a random, unsaved member. `code_prefix` is its company code without the check digit."""
    trade, work, _work_en = random.choice(TRADES)
    _trade, other, _other_en = random.choice(TRADES)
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
        summary_lt=f"Mūsų darbas – {work}.",
        summary_en=f"A synthetic example organisation no. {index}.",
        description_lt=f"Pavyzdinė organizacija. Pagrindinė veikla – {work}, taip pat {other}.",
        description_en="A synthetic organisation, made for measuring.",
        offers=[work],
        seeks=[other],
        founded=random.randint(1990, 2024),
        employees=random.randint(2, 900),
        joined_on=date(2021, 1, 1) + timedelta(days=random.randint(0, 1800)),
        is_example=True,
    )
