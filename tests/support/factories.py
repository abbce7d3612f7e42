"""Factories for test data. Each call creates a new object with sensible defaults."""

from datetime import timedelta
from itertools import count
from typing import Any

from allauth.account.models import EmailAddress
from django.contrib.auth.hashers import make_password
from django.core.files.base import ContentFile
from django.db import connection, transaction
from django.test import Client
from django.utils import timezone
from django.utils.text import slugify

from applications.models import Application, Ballot, DecisionRule, Prospect, Scan, Status
from applications.workflow import admission, balloting, closing, joining
from applications.workflow.transitions import allow_ballot_writes
from applications.workflow.voting import cast_vote, record_votes
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.permissions import DeskArea
from members.models import Area, Member, Municipality, Representative, User, VoterEvent, VoterNotice
from members.people.voters import AT_ONCE, create_voter
from news.models import Document, Post
from tests.support.news.questions import DAYS, DIET, ROOM, stored

PASSWORD = "klasteris-2020"
numbers = count(1)


def bare_portal() -> None:
    """Delete the cluster's identity, its history and the areas, as before a cluster is set up."""
    with connection.cursor() as cursor:
        cursor.execute("ALTER TABLE identity_identityevent DISABLE TRIGGER never_emptied")
        cursor.execute("TRUNCATE identity_identity, identity_identityevent, identity_laidout, members_area CASCADE")
        cursor.execute("ALTER TABLE identity_identityevent ENABLE TRIGGER never_emptied")


def company_code(number: int) -> str:
    """Return a nine-digit company code with a valid check digit."""
    digits = [int(digit) for digit in f"{30000000 + number:08}"]
    check = sum(i * d for i, d in enumerate(digits, 1)) % 11
    if check == 10:
        check = sum(i * d for i, d in zip((3, 4, 5, 6, 7, 8, 9, 1), digits, strict=True)) % 11 % 10
    return "".join(map(str, digits)) + str(check)


def person(email: str | None = None, **fields) -> User:
    """Create a user with a verified email address and the password PASSWORD.

    Staff get all desk areas unless `desk_areas` is given.
    """
    if fields.get("is_staff"):
        fields.setdefault("desk_areas", DeskArea.values)
    email = email or f"person{next(numbers)}@example.org"
    user = User.objects.create_user(email, PASSWORD, **fields)
    EmailAddress.objects.create(user=user, email=user.email, verified=True, primary=True)
    return user


def leave_open(client: Client) -> None:
    """Backdate the client's log-in by five minutes, so that sensitive pages ask the user to reauthenticate."""
    session = client.session
    for record in session["account_authentication_methods"]:
        record["at"] -= 300
    session.save()


def member(name: str | None = None, **fields) -> Member:
    """Create an active member."""
    number = next(numbers)
    name = name or f"Narys {number}"
    return Member.objects.create(**{"name": name, "slug": Member.free_slug(name), "number": number + 1000, **fields})


def founder(name: str | None = None, **fields) -> Any:
    """Create a founder with one voter, who is available as its attribute `voter`."""
    organisation: Any = member(name, is_founder=True, **fields)
    organisation.voter = person(f"{organisation.slug}@example.org")
    create_voter(organisation, organisation.voter)
    return organisation


def founders() -> list[Any]:
    """Create the five founders, each with one voter (`founder.voter`). The third is the coordinating member.

    Unless a decision rule exists already, ballots end as soon as the remaining votes cannot change the outcome. Tests
    of the objection period create their own rule.
    """
    if not DecisionRule.objects.exists():
        DecisionRule.objects.create(objection_hours=0)
    names = ("Aedilis", "BaltLed", "Pažangios inovacijos", "Prezicika Metrology", "Proftools")
    # Hundreds of tests call this, so the rows are inserted in bulk.
    organisations: list[Any] = Member.objects.bulk_create(
        Member(
            name=name,
            slug=slugify(name),
            number=next(numbers) + 1000,
            is_founder=True,
            is_coordinator=name == "Pažangios inovacijos",
        )
        for name in names
    )
    password = make_password(PASSWORD)
    voters = User.objects.bulk_create(User(email=f"{one.slug}@example.org", password=password) for one in organisations)
    EmailAddress.objects.bulk_create(
        EmailAddress(user=one, email=one.email, verified=True, primary=True) for one in voters
    )
    for organisation, voter in zip(organisations, voters, strict=True):
        organisation.voter = voter
    Representative.objects.bulk_create(
        Representative(member=one, user=one.voter, role=Representative.Role.VOTER, votes_from=AT_ONCE)
        for one in organisations
    )
    events = VoterEvent.objects.filter(member__in=organisations)
    VoterNotice.objects.bulk_create(VoterNotice(event=event) for event in events)
    return organisations


def event(slug: str = "mokymai", **fields) -> Post:
    """Create a published three-hour event that starts in ten days."""
    start = fields.pop("starts_at", None) or timezone.now().replace(second=0, microsecond=0) + timedelta(days=10)
    usual = {
        "title_lt": "Mokymai",
        "body_lt": "Tekstas",
        "status": "published",
        "published_at": timezone.now() - timedelta(hours=1),
        "ends_at": start + timedelta(hours=3),
        "venue": "Kaunas",
        "admits_guests": True,
    }
    return Post.objects.create(slug=slug, is_event=True, starts_at=start, **{**usual, **fields})


def call(slug: str = "stendas", **fields) -> Post:
    """Create a published call that accepts answers for ten more days."""
    usual = {
        "title_lt": "Stendas",
        "body_lt": "Tekstas",
        "status": "published",
        "published_at": timezone.now() - timedelta(hours=1),
        "answer_by": timezone.localdate() + timedelta(days=10),
        "is_mailed": False,
    }
    return Post.objects.create(slug=slug, is_call=True, **{**usual, **fields})


def survey(slug: str = "apklausa", **fields) -> Post:
    """Create a published survey with a question of each kind, which is open for ten more days."""
    usual = {
        "title_lt": "Mokymų poreikis",
        "body_lt": "Tekstas",
        "status": "published",
        "published_at": timezone.now() - timedelta(hours=1),
        "answer_by": timezone.localdate() + timedelta(days=10),
        "is_mailed": False,
        "questions": stored(DIET, ROOM, DAYS),
    }
    return Post.objects.create(slug=slug, is_survey=True, members_only=True, **{**usual, **fields})


def project(slug: str = "robotai", members=(), **fields) -> Post:
    """Create a published project of these members that began a month ago, and has no end."""
    usual = {
        "title_lt": slug.capitalize(),
        "body_lt": "Tekstas",
        "status": "published",
        "published_at": timezone.now() - timedelta(hours=1),
        "starts_on": timezone.localdate() - timedelta(days=30),
    }
    post = Post.objects.create(slug=slug, is_project=True, **{**usual, **fields})
    post.project_members.set(members)
    return post


def document(post: Post, name: str = "Protokolas.pdf") -> Document:
    file = Document(post=post)
    file.keep(name, "application/pdf", ContentFile(b"%PDF-1.4 %%EOF"))
    return file


def application(applicant: User, **fields) -> Application:
    """Create a complete draft that is ready to be submitted."""
    number = next(numbers)
    draft = Application.objects.create(
        applicant=applicant,
        **{
            "name": f"Pareiškėjas {number}",
            "legal_name": f"UAB „Pareiškėjas {number}“",
            "company_code": company_code(number),
            "municipality": Municipality.objects.first(),
            "summary_lt": "Gaminame tikslias detales.",
            "motivation": "Norime dirbti drauge.",
            "contact_name": "Vardenė Pavardenė",
            "contact_email": applicant.email,
            "consented_at": timezone.now(),
            **fields,
        },
    )
    draft.areas.set(Area.objects.all()[:2])
    return draft


def prospect(name: str = "Šešupės staklės", **fields) -> Prospect:
    return Prospect.objects.create(name=name, **{"met_at": "Paroda „Balttechnika“", **fields})


def submitted(applicant: User, **fields) -> Application:
    return joining.submit(application(applicant, **fields), applicant)


def voting(applicant: User, coordinator: User, **fields) -> Application:
    """Create an application with an open ballot."""
    return balloting.open_voting(submitted(applicant, **fields), coordinator)


def scanned_vote(application: Application, coordinator: User, founder: Member, choice: str = "for") -> Scan:
    """Record a founder's vote from a scanned document and return the scan."""
    file = ("protokolas.pdf", "application/pdf", ContentFile(b"%PDF"))
    [vote] = record_votes(application, coordinator, {founder: choice}, timezone.localdate(), "Protokolas Nr. 9", file)
    return require_not_none(vote.scan)


def approved(applicant: User, coordinator: User, founders: list[Any], **fields) -> Application:
    """Create an application that three founders have voted for."""
    opened = voting(applicant, coordinator, **fields)
    for organisation in founders[:3]:
        cast_vote(opened, organisation.voter, "for")
    opened.refresh_from_db()
    assert opened.status == Status.APPROVED
    return opened


def rejected(applicant: User, coordinator: User, founders: list[Any], **fields) -> Application:
    """Create an application that three founders have voted against. The applicant is not notified yet."""
    opened = voting(applicant, coordinator, **fields)
    for organisation in founders[:3]:
        cast_vote(opened, organisation.voter, "against")
    return Application.objects.get(pk=opened.pk)


def past_deadline(application: Application) -> None:
    """Move the open ballot's deadline to the present moment.

    The application is locked first, so that the deadline falls after any action that is in progress.
    """
    with transaction.atomic(), allow_ballot_writes():
        Application.objects.select_for_update().get(pk=application.pk)
        now = timezone.now()
        Ballot.objects.filter(application=application, closed_at=None).update(
            opened_at=now - timedelta(days=14), closes_at=now, closes_early_at=None
        )


def lapsed(applicant: User, coordinator: User, **fields) -> Application:
    """Create an application on which nobody voted before the deadline."""
    opened = voting(applicant, coordinator, **fields)
    past_deadline(opened)
    return balloting.close_voting(opened, None)


def in_status(status: str, applicant: User, coordinator: User, founders: list[Any]) -> Application:
    """Create an application and take it through the workflow to `status`.

    The applicant is not notified of a rejection.
    """
    if status == Status.DRAFT:
        return application(applicant)
    if status == Status.SUBMITTED:
        return submitted(applicant)
    if status == Status.INFORMATION_REQUESTED:
        return joining.request_information(submitted(applicant), coordinator, "Kiek turite darbuotojų?")
    if status == Status.VOTING:
        return voting(applicant, coordinator)
    if status == Status.APPROVED:
        return approved(applicant, coordinator, founders)
    if status == Status.REJECTED:
        return rejected(applicant, coordinator, founders)
    if status == Status.LAPSED:
        return lapsed(applicant, coordinator)
    if status == Status.ADMITTED:
        return admission.admit(approved(applicant, coordinator, founders), coordinator)
    if status == Status.CLOSED:
        return closing.close(submitted(applicant), coordinator, "mistake")
    assert status == Status.WITHDRAWN
    return joining.withdraw(submitted(applicant), applicant)
