"""Benchmark of uploading and saving a year's bank statement, compared with one that has a tenth of its entries.

Run as a program, it prints the median seconds as JSON: `python -m tests.benchmarks.statement MEMBERS ROUNDS ENTRIES…`.
"""

import json
import sys
from collections.abc import Iterator, Sequence
from datetime import date, timedelta
from decimal import Decimal
from statistics import median
from time import perf_counter

import django
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import transaction
from django.test import Client
from django.urls import reverse

from tests.benchmarks.bench import Bench
from tests.benchmarks.figures import Figure
from tests.benchmarks.prepare import copy, use

MEMBERS = ("usual",)
ROUNDS_MAX = 3
MOST_SECONDS = 5
# Ten times the entries may take this many times as long, which allows for noise.
MOST_GROWTH = 12
# Of every ten credits, this many name a notice. One more is a question, and the others are unmatched.
MATCHED = 7


def measure(bench: Bench) -> Iterator[Figure]:
    """Yield the time from the upload to the review, the time of saving, and their sum."""
    effort = bench.effort
    few, many = effort.entries // 10, effort.entries
    arguments = (effort.usual, min(effort.rounds, ROUNDS_MAX), few, many)
    printed = bench.run("tests.benchmarks.statement", *map(str, arguments))
    small, large = json.loads(printed.splitlines()[-1])
    for step, seconds in large.items():
        name = f"statement of {many:,} credits, {step}"
        yield Figure(name, seconds, "s", f"of {few:,}", small[step], at_most=MOST_SECONDS, ratio_at_most=MOST_GROWTH)


def main(members: int, rounds: int, sizes: Sequence[int]) -> None:
    """Upload and save statements of these sizes in turn. Each round is rolled back, so that all its credits are new."""
    from cluster_portal.identity.models import Identity, SecondFactor
    from tests.benchmarks.activity import create_fees
    from tests.support import factories

    copy(f"members_{members}", "statement")
    use("statement")
    Identity.objects.update(second_factor=SecondFactor.OFFERED)
    coordinator = factories.person(is_staff=True, language="lt")
    create_fees()
    client = Client(headers={"host": "127.0.0.1"})
    client.force_login(coordinator)
    files = {size: year_of_credits(size) for size in sizes}
    upload_and_save(client, files[sizes[0]], sizes[0])  # This warms the in-process caches.
    timed = [[upload_and_save(client, files[size], size) for size in sizes] for _ in range(rounds)]
    medians = [{step: median(one[step] for one in alike) for step in alike[0]} for alike in zip(*timed, strict=True)]
    json.dump(medians, sys.stdout)


def year_of_credits(size: int) -> bytes:
    """Return last year's statement. All its entries are credits, which are more work than debits."""
    from members.models import PaymentNotice
    from tests.support.fees.factories import IBAN
    from tests.support.fees.invented_statements import ExampleEntry, statement_xml

    notices = list(PaymentNotice.objects.all())
    first_day = date(notices[0].year - 1, 1, 1)
    entries = []
    for number in range(size):
        notice = notices[number % len(notices)]
        payer, purpose = f"UAB „Pirkėjas {number}“", f"Pagal sąskaitą PRK {number}"
        if number % 10 < MATCHED:
            payer, purpose = notice.member_name, f"Nario mokestis, {notice.number}"
        elif number % 10 == MATCHED:
            payer = notice.member_name
        day = first_day + timedelta(days=number * 365 // size)
        amount = Decimal(1000 + number) / 100
        entries.append(ExampleEntry(day, amount, purpose, payer, f"LT{number:018}", reference=f"R{number:015}"))
    return statement_xml(IBAN, entries)


@transaction.atomic
def upload_and_save(client: Client, content: bytes, size: int) -> dict[str, float]:
    """Return the seconds of the two requests and their sum. Exit unless the matched credits were saved."""
    from members.models import BankEntry
    from tests.support.forms import filled_in

    address = reverse("admin:fees-statement")
    begun = perf_counter()
    review = client.post(address, {"file": SimpleUploadedFile("statement.xml", content)})
    reviewing = perf_counter() - begun
    answers = filled_in(review, "statement")
    begun = perf_counter()
    client.post(address, answers)
    saving = perf_counter() - begun
    # Some credits that name a notice are questions, because it is nearly paid or another member has the same name.
    if not size // 2 <= (saved := BankEntry.objects.count()) <= size * MATCHED // 10:
        sys.exit(f"{saved} of {size} credits were saved.")
    transaction.set_rollback(True)
    return {"upload to review": reviewing, "saving": saving, "both together": reviewing + saving}


if __name__ == "__main__":
    django.setup()
    main(int(sys.argv[1]), int(sys.argv[2]), [int(size) for size in sys.argv[3:]])
