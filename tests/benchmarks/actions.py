"""Time the actions that people wait for: `python -m tests.benchmarks.actions FEW MANY`.

It prints their milliseconds as JSON. What is sent to all members goes to MANY, and all else is done among FEW.
This file is also run in the previous release, so it may use only what that release has.
"""

import json
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from itertools import islice, product
from time import perf_counter
from uuid import uuid4

import django
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.test import Client, override_settings
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone
from PIL import Image, ImageCms

from tests.benchmarks.prepare import copy, use
from tests.benchmarks.statement import upload_and_save, year_of_credits
from tests.support.forms import filled_in
from tests.support.members.phrases import SHORT_NOUNS
from tests.support.photographs import photograph
from tests.support.uploads import encoded

IMPORTED = 30
OFFERS_OF_EACH = 6
CREDITS_OF_A_MONTH = 50
PHOTOGRAPHS = 6
TWELVE_MEGAPIXELS = (4032, 3024)
# The real hasher takes up to a second for each person, and only one of them logs in with a password.
quick_hashing = override_settings(PASSWORD_HASHERS=["django.contrib.auth.hashers.MD5PasswordHasher"])


class Stopwatch:
    """The milliseconds that each action took the last time."""

    def __init__(self) -> None:
        self.times: dict[str, float] = {}

    @contextmanager
    def timing(self, name: str) -> Iterator[None]:
        begun = perf_counter()
        yield
        self.times[name] = (perf_counter() - begun) * 1000

    def submit(self, name: str, client: Client, url: str, /, **data: object) -> None:
        """Time a form's request together with the page that it leads to."""
        with self.timing(name):
            response = client.post(url, data, follow=True)
        assert response.redirect_chain, f"The form of {name} was refused."
        assert response.status_code == 200

    def confirm(self, name: str, client: Client, url: str) -> None:
        """Time the confirmation of a step at the desk, with what its page proposes."""
        self.submit(name, client, url, **filled_in(client.get(url), "seen"))


def main(few: int, many: int) -> None:
    """Do everything twice, each time in a new copy of the database. The first time loads the code."""
    stopwatch = Stopwatch()
    for size in (few, many):
        use_copy(few)
        for action in EVERYDAY:
            action(stopwatch)
        for action in TO_ALL_MEMBERS:
            use_copy(size)
            action(stopwatch)
    json.dump(stopwatch.times, sys.stdout)


def use_copy(members: int) -> None:
    from cluster_portal.identity.models import Identity, SecondFactor

    database = f"actions_{uuid4().hex}"
    copy(f"members_{members}", database)
    use(database)
    Identity.objects.update(second_factor=SecondFactor.OFFERED)


def new_client() -> Client:
    client = Client(headers={"host": "127.0.0.1"})
    client.get("/robots.txt")  # A client's first request loads the middleware, which a server does only once.
    return client


def client_of(user) -> Client:
    client = new_client()
    client.force_login(user)
    return client


def log_in(stopwatch: Stopwatch) -> None:
    from tests.support import factories

    client = new_client()
    address = factories.person().email
    stopwatch.submit("a log-in", client, reverse("account_login"), login=address, password=factories.PASSWORD)


@quick_hashing
def join(stopwatch: Stopwatch) -> None:
    """Take an application from a step of its form to its admission."""
    from applications.models import DecisionRule
    from applications.workflow import balloting, joining
    from members.models import Member
    from members.people.voters import create_voter
    from tests.support import factories

    coordinator = factories.person(is_staff=True)
    DecisionRule.objects.create(objection_hours=0)
    voters = []
    for founder in Member.objects.founders():
        voters.append(factories.person())
        create_voter(founder, voters[-1])
    applicant = factories.person()
    application = factories.application(applicant)
    step = reverse("applications:section", args=[application.pk, "contact"])
    stopwatch.submit("saving a step", client_of(applicant), step, contact_name="Ona", contact_email=applicant.email)

    balloting.open_voting(joining.submit(application, applicant), coordinator)
    ballot = reverse("ballots:detail", args=[application.pk])
    for name, voter in zip(["a vote", "a vote", "the deciding vote"], voters, strict=False):
        stopwatch.submit(name, client_of(voter), ballot, choice="for")

    admission = reverse("admin:applications_application_admit", args=[application.pk])
    stopwatch.submit("an admission", client_of(coordinator), admission)
    assert Member.objects.filter(name=application.name).exists()


@quick_hashing
def read_statement(stopwatch: Stopwatch) -> None:
    from tests.benchmarks.activity import create_fees
    from tests.support import factories

    create_fees()
    desk = client_of(factories.person(is_staff=True))
    seconds = upload_and_save(desk, year_of_credits(CREDITS_OF_A_MONTH), CREDITS_OF_A_MONTH)
    stopwatch.times["a month's statement"] = seconds["both together"] * 1000


@quick_hashing
def import_members(stopwatch: Stopwatch) -> None:
    """Upload, review and save a list whose offers are all new, as those of a trade outside the vocabulary are."""
    from members.models import Member, Upload
    from tests.support import factories
    from tests.support.members.import_export import PAGE, choose

    offers = product(
        ["senovinių", "ąžuolinių", "nestandartinių"], SHORT_NOUNS, ["nuoma", "remontas", "patikra", "apdaila"]
    )
    lines = ["name;company_code;contact_email;offers"]
    for number in range(IMPORTED):
        its_offers = ", ".join(" ".join(words) for words in islice(offers, OFFERS_OF_EACH))
        lines.append(f"Dirbtuvė {number};{factories.company_code(900 + number)};d{number}@example.org;{its_offers}")
    desk = client_of(factories.person(is_staff=True))
    with CaptureQueriesContext(connection) as queries, stopwatch.timing("an import"):
        choose(desk, "\n".join(lines))
        desk.post(PAGE, {"import": Upload.objects.get().changed_at.isoformat()}, follow=True)
    stopwatch.times["an import's longest SQL statement"] = max(float(query["time"]) for query in queries) * 1000
    assert Member.objects.filter(name__startswith="Dirbtuvė ").count() == IMPORTED


@cache
def phone_photograph(seed: int) -> bytes:
    """Return a JPEG with a colour profile, as phones write them."""
    profile = ImageCms.ImageCmsProfile(ImageCms.createProfile("sRGB")).tobytes()
    with Image.open(photograph(seed, TWELVE_MEGAPIXELS)) as picture:
        return encoded(picture, "JPEG", quality=92, icc_profile=profile)


@quick_hashing
def upload_photographs(stopwatch: Stopwatch) -> None:
    from tests.support import factories

    member = factories.member("Fotografų dirbtuvė")
    editor = factories.person()
    member.representatives.create(user=editor, role="editor")
    files = [SimpleUploadedFile(f"{seed}.jpg", phone_photograph(seed)) for seed in range(PHOTOGRAPHS)]
    page = f"/mano-organizacija/{member.slug}/nuotraukos/"
    stopwatch.submit("an upload of six photographs", client_of(editor), page, new_photos=files)
    assert member.photos.count() == PHOTOGRAPHS


@quick_hashing
def open_written_vote(stopwatch: Stopwatch) -> None:
    from tests.benchmarks.activity import create_missing_voters
    from tests.support import factories
    from tests.support.applications.questions import opened, pdf

    coordinator = factories.person(is_staff=True)
    create_missing_voters()
    with stopwatch.timing("opening a written vote"):
        opened(coordinator, files=[pdf()])


def create_owners() -> None:
    """Give a main representative to each member that has none."""
    from members.models import Member, User

    for member in Member.objects.public().lacking("owner"):
        member.representatives.create(user=User.objects.create(email=f"owner{member.pk}@example.org"), role="owner")


def assert_all_members_were_emailed(kind: str) -> None:
    from cluster_portal.mail.models import OutgoingMail
    from members.models import Member

    assert OutgoingMail.objects.filter(kind=kind).count() == Member.objects.public().count()


@quick_hashing
def send_notices(stopwatch: Stopwatch) -> None:
    from members.models import Member
    from tests.support import factories
    from tests.support.fees import factories as fees

    create_owners()
    fees.fee_settings()
    for member in Member.objects.public():
        fees.fee(member)
    page = reverse("admin:fees-notices", args=[timezone.localdate().year])
    stopwatch.confirm("sending notices", client_of(factories.person(is_staff=True)), page)
    assert_all_members_were_emailed("notice")


@quick_hashing
def ask_for_figures(stopwatch: Stopwatch) -> None:
    from members.models import Member
    from tests.support import factories

    create_owners()
    # Only those who were members in a year are asked for its figures.
    Member.objects.update(joined_on="2020-01-01")
    page = reverse("admin:figures-ask", query={"year": timezone.localdate().year - 1})
    stopwatch.confirm("asking for figures", client_of(factories.person(is_staff=True)), page)
    assert_all_members_were_emailed("figures_asked")


EVERYDAY = (log_in, join, read_statement, import_members, upload_photographs)
TO_ALL_MEMBERS = (open_written_vote, send_notices, ask_for_figures)

if __name__ == "__main__":
    django.setup()
    main(int(sys.argv[1]), int(sys.argv[2]))
