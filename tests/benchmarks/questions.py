"""Benchmark of opening and closing a written vote of all members, compared with a tenth of the members.

Run as a program, it prints the median seconds as JSON: `python -m tests.benchmarks.questions ROUNDS MEMBERS…`.
"""

import json
import sys
from collections.abc import Iterator, Sequence
from statistics import median
from time import perf_counter

import django
from django.db import transaction

from tests.benchmarks.bench import Bench
from tests.benchmarks.figures import Figure
from tests.benchmarks.prepare import copy, use

MEMBERS = ("small", "usual")
ROUNDS_MAX = 3
# Ten times the members may take this many times as long, which allows for noise.
MOST_GROWTH = 12


def measure(bench: Bench) -> Iterator[Figure]:
    """Yield the times of opening and of closing, which include queueing the emails and writing the minutes."""
    effort = bench.effort
    arguments = (min(effort.rounds, ROUNDS_MAX), effort.small, effort.usual)
    printed = bench.run("tests.benchmarks.questions", *map(str, arguments))
    small, large = json.loads(printed.splitlines()[-1])
    for step, seconds in large.items():
        name = f"written vote of {effort.usual} members, {step}"
        yield Figure(name, seconds, "s", f"of {effort.small}", small[step], ratio_at_most=MOST_GROWTH)


def main(rounds: int, sizes: Sequence[int]) -> None:
    """Hold votes in clusters of these sizes, in which somebody votes for every member."""
    from tests.benchmarks.activity import create_missing_voters
    from tests.support import factories

    medians = []
    for size in sizes:
        copy(f"members_{size}", f"questions_{size}")
        use(f"questions_{size}")
        coordinator = factories.person(is_staff=True)
        create_missing_voters()
        open_and_close(coordinator)  # This warms the in-process caches.
        timed = [open_and_close(coordinator) for _round in range(rounds)]
        medians.append({step: median(one[step] for one in timed) for step in timed[0]})
    json.dump(medians, sys.stdout)


@transaction.atomic
def open_and_close(coordinator) -> dict[str, float]:
    """Return the seconds of both steps, and roll them back. Exit unless the decision passed and all were asked."""
    from cluster_portal.mail.models import OutgoingMail
    from tests.benchmarks.activity import cast_most_votes
    from tests.support.applications.questions import closed, opened, pdf

    begun = perf_counter()
    question = opened(coordinator, files=[pdf()])
    opening = perf_counter() - begun
    asked = OutgoingMail.objects.filter(topic=question.topic).count()
    cast_most_votes(question, coordinator)
    begun = perf_counter()
    question = closed(question)
    closing = perf_counter() - begun
    if question.status != "approved" or asked != question.ballot.entitled.count():
        sys.exit(f"{asked} members were asked, and the question is {question.status}.")
    transaction.set_rollback(True)
    return {"opening": opening, "closing": closing}


if __name__ == "__main__":
    django.setup()
    main(int(sys.argv[1]), [int(size) for size in sys.argv[2:]])
