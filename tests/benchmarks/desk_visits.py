"""Time the desk's pages: `python -m tests.benchmarks.desk_visits ROUNDS MEMBERS:BALLOTS…`.

Each size runs on a copy of its database. The output is JSON with the number of queries and the median milliseconds for
every page and size.
"""

import json
import sys
from statistics import median
from time import perf_counter

import django
from django.conf import settings
from django.db import connection
from django.test import Client
from django.urls import reverse

from tests.benchmarks.prepare import copy, use

SETTING_UP = 1  # This many unmeasured visits warm the in-process caches.


def main(rounds: int, sizes: list[str]) -> None:
    """Visit the start page, the search, every page in the navigation, one member and one application."""
    django.setup()
    settings.PAGE_CACHE = False
    seen = []
    for size in sizes:
        members, ballots = map(int, size.split(":"))
        copy(f"members_{members}", f"desk_{members}")
        use(f"desk_{members}")
        coordinator = create_records(ballots)
        client = Client(headers={"host": "127.0.0.1"})
        client.force_login(coordinator, backend="django.contrib.auth.backends.ModelBackend")
        for name, path in pages(coordinator):
            # The list of a singleton model redirects to its only record.
            if moved := client.get(path).headers.get("Location"):
                path = moved
            visits = [visit(client, path) for _ in range(SETTING_UP + rounds)][SETTING_UP:]
            milliseconds = median(time for _queries, time in visits)
            seen.append({"page": name, "members": members, "queries": visits[-1][0], "milliseconds": milliseconds})
    json.dump(seen, sys.stdout)


def create_records(ballots: int):
    """Create voters, an owner for every second member, fees and open ballots. Return the coordinator."""
    from cluster_portal.identity.models import Identity, SecondFactor
    from members.models import Member, Representative, User
    from members.people.voters import create_voter
    from tests import factories

    coordinator = factories.person("coordinator@example.org", is_staff=True, is_superuser=True, language="lt")
    for founder in Member.objects.founders():
        create_voter(founder, factories.person(f"{founder.slug}@example.org"))
    owned = list(Member.objects.filter(is_founder=False)[::2])
    people = User.objects.bulk_create(User(email=f"owner{member.pk}@example.org") for member in owned)
    Representative.objects.bulk_create(
        Representative(member=member, user=user, role="owner") for member, user in zip(owned, people, strict=True)
    )
    Identity.objects.update(second_factor=SecondFactor.OFFERED)
    applicant = factories.person("applicant@example.org")
    for _ in range(ballots):
        factories.voting(applicant, coordinator)
    create_fees()
    pay_some_fees()
    with connection.cursor() as cursor:
        cursor.execute("VACUUM (ANALYZE)")
    return coordinator


def create_fees() -> None:
    """Give every member this year's fee with a notice. Every second one is overdue."""
    from members.models import Member
    from tests.members.fees import factories

    factories.fee_settings()
    for number, member in enumerate(Member.objects.all()):
        factories.notice(factories.fee(member), due_in=-10 if number % 2 else 10)


def pay_some_fees() -> None:
    """Pay a third of the fees in full, and another third in part."""
    from members.models import Fee
    from tests.members.fees import factories

    for number, fee in enumerate(Fee.objects.all()):
        if number % 3:
            factories.payment(fee, fee.amount / (number % 3))


def pages(coordinator) -> list[tuple[str, str]]:
    """Return the name and URL of each desk page to measure."""
    from applications.models import Application
    from cluster_portal.base.required import required
    from members.models import Member
    from tests.desk_pages import listed_pages

    member, application = required(Member.objects.first()), required(Application.objects.first())
    start, *listed = listed_pages(coordinator)
    return [
        ("start page", start),
        ("search", f"{reverse('admin:search')}?q=veikla"),
        *((path, path) for path in listed),
        ("a member", reverse("admin:members_member_overview", args=[member.pk])),
        ("an application", reverse("admin:applications_application_overview", args=[application.pk])),
    ]


def visit(client: Client, path: str) -> tuple[int, float]:
    """Request the path and return the number of queries and the milliseconds. Exit unless the status is 200."""
    statements = 0

    def count(execute, sql, params, many, context):
        nonlocal statements
        statements += 1
        return execute(sql, params, many, context)

    with connection.execute_wrapper(count):
        begun = perf_counter()
        response = client.get(path)
        milliseconds = (perf_counter() - begun) * 1000
    if response.status_code != 200:
        sys.exit(f"{path}: {response.status_code}")
    return statements, milliseconds


if __name__ == "__main__":
    main(int(sys.argv[1]), sys.argv[2:])
