"""Makes plausible Lithuanian organisations for benchmarks; each is marked as an example."""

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
# A word of the name, and what such organisations offer and look for, in both languages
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
BATCH = 1000  # rows that one statement writes


class Command(BaseCommand):
    help = "Makes N synthetic Lithuanian organisations, the same ones for the same seed; for benchmarks only."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("count", type=int)
        parser.add_argument("--seed", type=int, default=1)

    @transaction.atomic
    def handle(self, *args: Any, count: int, seed: int, **options: Any) -> None:
        """Those that are there already (by company code) are left as they are."""
        if not 0 <= count <= 1_000_000:
            raise CommandError("N must be from 0 to 1,000,000.")
        Tag.introduce({work: work_en for _word, work, work_en in TRADES})
        random = Random(seed)
        places, areas = list(Municipality.objects.order_by("code")), list(Area.objects.order_by("slug"))
        first = 80_000_000 + seed % 19 * 1_000_000
        made = [organisation(random, f"{first + index:08}", index, places) for index in range(count)]
        codes = set(Member.objects.values_list("company_code", flat=True))
        made = [member for member in made if member.company_code not in codes]
        slugs = set(MemberAddress.objects.values_list("slug", flat=True))
        for number, member in enumerate(made, next_number(Member)):
            member.number, member.slug = number, Member.free_slug(member.name, slugs)
        Member.objects.bulk_create(made, BATCH)
        link = Member.areas.through
        chosen = ((member, random.sample(areas, min(len(areas), random.randint(1, 3)))) for member in made)
        link.objects.bulk_create([link(member=member, area=area) for member, some in chosen for area in some], BATCH)
        self.stdout.write(f"{len(made)} made, {count - len(made)} were there already.")


def organisation(random: Random, eight: str, index: int, places: list[Municipality]) -> Member:
    """One organisation, not saved; `eight` are the first digits of its company code."""
    (trade, work, _work_en), (_trade, other, _other_en) = random.choice(TRADES), random.choice(TRADES)
    name = f"{random.choice(PLACES)} {random.choice(ROOTS).lower()} ir {trade}{f' {index}' if index >= 500 else ''}"
    forms = {Kind.COMPANY: "UAB", Kind.INSTITUTION: "VšĮ", Kind.OTHER: "Asociacija"}
    kind = random.choices([*forms], [90, 5, 5])[0]
    return Member(
        name=name,
        legal_name=f"{forms[kind]} „{name}“",
        kind=kind,
        company_code=eight + check_digit(eight),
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
