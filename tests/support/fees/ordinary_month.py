"""An ordinary month of a cluster with 25 members: 37 credits and 14 debits, and what each member then owes."""

from datetime import date
from decimal import Decimal

from tests.support import factories
from tests.support.fees.factories import fee, notice
from tests.support.fees.invented_statements import ExampleEntry

PLACES = ["Minijos", "Nemuno", "Kuršių", "Suvalkijos", "Dzūkijos"]
PRODUCTS = ["baldai", "robotai", "dažai", "kabeliai", "faneros"]
FEE_WORDS = ["nario mokestis 2024", "NARIO MOKESTIS", "Metinis narystes mokestis"]
OTHER_INCOME = ["Už seminarą SEM-2024-004", "Projekto finansavimas", "Viešbučio rezervacijos grąžinimas"]


def create_month():
    """Create the members with their notices. Return the statement's entries, and the true balances by member."""
    names = [f"{place} {product}" for product in PRODUCTS for place in PLACES]
    fees = []
    for number, name in enumerate(names):
        amount = 600 if number > 19 else [300, 600, 1200][number % 3]
        # Each invoice has the number of another member's notice.
        invoice = f"KLA-2024-{number - 8:03}" if 14 <= number < 19 else ""
        fees.append(fee(factories.member(name), amount, year=2024, invoice_number=invoice))
    numbers = [notice(one).number for one in fees]
    owed = {one.member: one.amount for one in fees}
    rows = []

    def pay(index, purpose, amount=None, for_the_fee=None, payer=""):
        member = fees[index].member
        amount = amount or fees[index].amount
        owed[member] -= amount if for_the_fee is None else for_the_fee
        rows.append((amount, purpose, payer or f"UAB {member.name}"))

    for index in range(6):
        pay(index, numbers[index])
    for index in range(6, 14):
        pay(index, FEE_WORDS[index % 3])
    for index in range(14, 19):
        pay(index, f"Pagal sąskaitą {fees[index].invoice_number}")
    pay(19, f"Nario mokestis 2024 už UAB {names[19]}", payer="Rimas Pavyzdys")
    pay(20, "Nario mokestis 2024 I pusm.", 300)
    pay(21, "Nario mokestis 2024 ir seminaras", 660, for_the_fee=600)
    pay(22, "Pagal sąskaitą KLA-2024-017", for_the_fee=0)
    for index in (0, 7, 15, 20, 23):
        pay(index, "Už seminarą, sąsk. KLA-2024-012", 60, for_the_fee=0)
    rows += [(120 + number, OTHER_INCOME[number % 3], f"UAB Svečias {number}") for number in range(9)]
    rows += [(-200 - number, f"Pagal sąskaitą TK-2024-{number:03}", f"UAB Tiekėjas {number}") for number in range(14)]
    entries = [
        ExampleEntry(date(2024, 2, 1 + number % 28), Decimal(amount), purpose, name, reference=f"R{number}")
        for number, (amount, purpose, name) in enumerate(rows)
    ]
    return entries, owed
