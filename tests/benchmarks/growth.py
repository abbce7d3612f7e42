"""Benchmark of the coordinator's work through its pages, with many members and with a tenth of them.

Run as a program, it prints the median milliseconds as JSON: `python -m tests.benchmarks.growth ROUNDS MEMBERS…`.
"""

import json
import re
import sys
from collections.abc import Callable, Iterator, Sequence
from datetime import date
from itertools import cycle, islice, product
from statistics import median
from uuid import uuid4

import django
from django.db import connection
from django.urls import reverse
from django.utils import timezone

from tests.benchmarks.actions import (
    Stopwatch,
    ask_for_figures,
    client_of,
    create_owners,
    quick_hashing,
    send_notices,
    use_copy,
)
from tests.benchmarks.asking import answer_survey, download_result, read_result, register_with_replies
from tests.benchmarks.bench import Bench
from tests.benchmarks.figures import Figure
from tests.benchmarks.questions import MOST_GROWTH, ROUNDS_MAX

MEMBERS = ("small", "usual")
# Nothing in an ordinary week should take longer.
WEEKLY_MS = 500
SEARCH_MS = 150
ANSWER_MS = 100
RESULT_MS = 300
SENDING_MS = 1000
SUBSCRIBERS = 1000
# A word of every note, a name in the other order, a phone number and a question.
SEARCHES = ("mokesčiai", "Petraitis Jonas", "8 612 00007", "kaip pakeisti banko sąskaitą")


def measure(bench: Bench) -> Iterator[Figure]:
    effort = bench.effort
    printed = bench.run(__name__, *map(str, (min(effort.rounds, ROUNDS_MAX), effort.small, effort.usual)))
    for most_ms, few, many in json.loads(printed.splitlines()[-1]):
        limits = {"ratio_at_most": MOST_GROWTH, "at_most": most_ms}
        for name, ms in many.items():
            yield Figure(f"{name}, {effort.usual} members", ms, "ms", f"with {effort.small}", few[name], **limits)


def main(rounds: int, sizes: Sequence[int]) -> None:
    results = []
    for action in (*MOST_MS, *OCCASIONAL):
        time_in_copy(action, sizes[0])  # This loads the code.
        medians = []
        for size in sizes:
            timed = [time_in_copy(action, size) for _round in range(rounds)]
            medians.append({name: median(one[name] for one in timed) for name in timed[0]})
        results.append([MOST_MS.get(action), *medians])
    json.dump(results, sys.stdout)


def time_in_copy(action: Callable[[Stopwatch], None], size: int) -> dict[str, float]:
    use_copy(size)
    stopwatch = Stopwatch()
    action(stopwatch)
    return stopwatch.times


@quick_hashing
def new_coordinator():
    from tests.support import factories

    return factories.person(is_staff=True)


def keep_prospects(stopwatch: Stopwatch) -> None:
    """Add a prospect and open the list, which has one with a note for every member."""
    from members.models import Member
    from tests.support import factories

    coordinator = new_coordinator()
    desk = client_of(coordinator)
    for number in range(Member.objects.count()):
        prospect = factories.prospect(f"Staklės {number}", email=f"p{number}@example.org")
        prospect.notes.create(text="Paskambinta.", author=coordinator)
    card = {"name": "Šešupės staklės", "met_at": "Paroda", "email": "ona@example.org", "language": "lt"}
    stopwatch.submit("adding a prospect", desk, reverse("admin:applications_prospect_add"), **card)
    with stopwatch.timing("the list of prospects"):
        page = desk.get(reverse("admin:applications_prospect_changelist"))
    assert "Šešupės staklės" in page.text


def search_desk(stopwatch: Stopwatch) -> None:
    """Search a desk that has ten notes for every three members, and a task and twenty emails for each."""
    from cluster_portal.desk.models import Note, Task
    from cluster_portal.mail.models import OutgoingMail
    from members.models import Member
    from tests.support.fees import factories as fees

    create_owners()
    fees.fee_settings()
    coordinator = new_coordinator()
    members = list(Member.objects.all())
    notes = []
    for number, member in enumerate(islice(cycle(members), len(members) * 10 // 3)):
        text = f"Jonas Petraitis, tel. +370 612 {number:05}, klausė dėl nario mokesčio. {member.summary_lt}"
        notes.append(Note(record=member, text=text, author=coordinator))
    Note.objects.bulk_create(notes)
    today = timezone.localdate()
    Task.objects.bulk_create(
        Task(record=one, text="Paskambinti", due_on=today, assignee=coordinator) for one in members
    )
    invitation = {"subject": "Kvietimas į renginį „Pramonės skaitmeninimas“", "due_at": timezone.now()}
    OutgoingMail.objects.bulk_create(
        OutgoingMail(key=f"{member.pk}:{number}", to=f"{member.slug}@example.org", status="discarded", **invitation)
        for member, number in product(members, range(20))
    )
    with connection.cursor() as cursor:
        cursor.execute("ANALYZE")
    desk = client_of(coordinator)
    for words in SEARCHES:
        with stopwatch.timing(f"the desk's search for “{words}”"):
            page = desk.get(reverse("admin:search"), {"q": words})
        assert "row whole" in page.text


def invite_group(stopwatch: Stopwatch) -> None:
    """Publish the meeting of a working group that has a quarter of the members. The worker queues its emails."""
    from cluster_portal.mail.models import OutgoingMail
    from members.models import Area, Member
    from news.tasks import mail_new_posts
    from tests.support import factories

    create_owners()
    group = Area.objects.create(slug="darbo-grupe", name_lt="Darbo grupė", name_en="Working group")
    group.members.set(Member.objects.public()[::4])
    event = factories.event(status="draft", invited_area=group)
    desk = client_of(new_coordinator())
    page = f"/admin/news/post/publish/?post={event.pk}"
    with stopwatch.timing("the preview of a group's invitation"):
        desk.get(page)
    stopwatch.confirm("publishing a group's meeting", desk, page)
    with stopwatch.timing("queueing a group's invitation"):
        mail_new_posts()
    assert OutgoingMail.objects.filter(series=event.topic).count() >= group.members.count()


def report_projects(stopwatch: Stopwatch) -> None:
    """Work with 30 running projects, each of a tenth of the members, all of which have stated their size."""
    from members.models import Member, YearlyFigures
    from tests.support import factories

    year = timezone.localdate().year
    members = list(Member.objects.public())
    for number in range(30):
        project = factories.project(f"projektas-{number}", members[number % 10 :: 10], starts_on=date(year - 1, 1, 1))
    details = {"year": year, "size_class": "small", "activity_code": "25.11"}
    YearlyFigures.objects.bulk_create(YearlyFigures(member=member, **details) for member in members)
    desk = client_of(new_coordinator())
    pages = {
        "the list of 30 projects, not cached": reverse("projects"),
        "a project's page, not cached": project.get_absolute_url(),
        "a project's form": reverse("admin:news_post_change", args=[project.pk]),
        "the year's report with 30 projects": reverse("admin:report-year", query={"year": year}),
        "the table for a funder": reverse("admin:report-funder", query={"year": year}),
        "the workbook for a funder": reverse("admin:report-funder-xlsx", query={"year": year}),
    }
    for name, url in pages.items():
        with stopwatch.timing(name):
            response = desk.get(url)
        assert response.status_code == 200


def draft_newsletter():
    """Return a coordinator's client, and the preview of a newsletter of 20 posts to members and subscribers."""
    from cluster_portal.mail.models import Subscription
    from members.models import Mailing
    from tests.support import factories
    from tests.support.news.posts import make_post

    create_owners()
    # The benchmark's own test drafts both newsletters in one database.
    Subscription.objects.all().delete()
    Subscription.objects.bulk_create(
        Subscription(address=f"s{number}@example.org", announcement="news", wanted=True, language=language)
        for number, language in zip(range(SUBSCRIBERS), cycle(["lt", "lt", "en"]))
    )
    posts = [make_post(uuid4().hex, body_lt=f"Klasterio **{number}** naujiena. " * 100) for number in range(10)]
    posts += [factories.event(uuid4().hex, members_only=number < 3) for number in range(10)]
    coordinator = new_coordinator()
    mailing = Mailing.objects.create(
        about="newsletter",
        author=coordinator,
        groups=["members", "subscribers"],
        post_pks=[post.pk for post in posts],
        subject_lt="Sausis klasteryje",
        text_lt="Metus pradedame mokymais.",
    )
    return client_of(coordinator), mailing.get_absolute_url()


def preview_newsletter(stopwatch: Stopwatch) -> None:
    desk, preview = draft_newsletter()
    pages = {
        "a newsletter's form": reverse("admin:news_post_newsletter"),
        f"a newsletter's preview with {SUBSCRIBERS:,} subscribers": preview,
        "one edition in that preview": preview.replace("send/", "letter/lt/?edition=subscribers"),
    }
    for name, url in pages.items():
        with stopwatch.timing(name):
            response = desk.get(url)
        assert response.status_code == 200


def send_newsletter(stopwatch: Stopwatch) -> None:
    from cluster_portal.mail.models import OutgoingMail

    desk, preview = draft_newsletter()
    [seen] = re.findall(r'name="send" value="(\w+)"', desk.get(preview).text)
    stopwatch.submit(f"sending a newsletter with {SUBSCRIBERS:,} subscribers", desk, preview, send=seen)
    assert OutgoingMail.objects.filter(kind="newsletter").count() > SUBSCRIBERS


def import_again(stopwatch: Stopwatch) -> None:
    """Upload the members' own export, in which every tenth has a new number of employees, and save those."""
    from members.models import Member, Upload
    from tests.support.members.import_export import PAGE, choose, download

    desk = client_of(new_coordinator())
    changed = Member.objects.filter(pk__in=[member.pk for member in Member.objects.all()[::10]])
    changed.update(employees=777)
    exported = download(desk, ending="csv")
    changed.update(employees=7)
    with stopwatch.timing("the preview of a second import"):
        choose(desk, exported)
    ticked = {"import": Upload.objects.get().changed_at.isoformat(), "take-all": "on"}
    stopwatch.submit("saving a second import", desk, PAGE, **ticked)
    assert not changed.exclude(employees=777).exists()


WEEKLY = (keep_prospects, invite_group, download_result, report_projects, preview_newsletter)
OCCASIONAL = (import_again, send_notices, ask_for_figures)
MOST_MS = {
    search_desk: SEARCH_MS,
    answer_survey: ANSWER_MS,
    register_with_replies: ANSWER_MS,
    read_result: RESULT_MS,
    send_newsletter: SENDING_MS,
    **dict.fromkeys(WEEKLY, WEEKLY_MS),
}

if __name__ == "__main__":
    django.setup()
    main(int(sys.argv[1]), [int(size) for size in sys.argv[2:]])
