"""The records of a cluster that is in use: people, ballots, fees, yearly figures, events and partner searches."""

from datetime import timedelta
from decimal import Decimal

from django.db import connection, transaction
from django.test import Client, override_settings
from django.utils import timezone

from applications.models import Question, Vote
from applications.questions.roll import voting_roles
from applications.workflow.transitions import allow_ballot_writes
from cluster_portal.base.required import require_not_none
from cluster_portal.identity.models import Identity, SecondFactor
from members.models import Fee, Member, Representative, User, YearlyFigures
from members.people.voters import create_voter
from news.models import CallAnswer, Registration
from tests.support import factories
from tests.support.applications import questions
from tests.support.fees import factories as fees

# There are this many coming events, and as many open partner searches.
POSTS = 3
# At most this many members have registered for each event, and have answered each partner search.
RESPONDENTS = 30


# The real hasher takes up to a second for each person, and nobody logs in with a password here.
@override_settings(PASSWORD_HASHERS=["django.contrib.auth.hashers.MD5PasswordHasher"])
def create_activity(ballots: int) -> User:
    """Give the members of the current database their activity, with this many open ballots. Return the coordinator."""
    coordinator = factories.person("coordinator@example.org", is_staff=True, is_superuser=True, language="lt")
    Identity.objects.update(second_factor=SecondFactor.OFFERED)
    owners = _create_people()
    for number in range(ballots):
        factories.voting(factories.person(f"applicant{number}@example.org"), coordinator)
    cast_most_votes(questions.opened(coordinator, files=[questions.pdf()]), coordinator)
    create_fees()
    _pay_some_fees()
    _create_yearly_figures(owners)
    for number in range(POSTS):
        _create_event(number, owners[:RESPONDENTS])
        _create_call(number, owners[:RESPONDENTS])
    with connection.cursor() as cursor:
        cursor.execute("VACUUM (ANALYZE)")
    return coordinator


def session_key(user: User) -> str:
    """Log the user in, and return the value of their session cookie."""
    client = Client()
    client.force_login(user)
    return require_not_none(client.session.session_key)


def create_fees() -> None:
    """Give every member this year's fee with a notice. Every second one is overdue."""
    fees.fee_settings()
    for number, member in enumerate(Member.objects.all()):
        fees.notice(fees.fee(member), due_in=-10 if number % 2 else 10)


def create_missing_voters() -> None:
    """Give a person who votes on questions to each member that has none."""
    for member in Member.objects.public().exclude(pk__in=voting_roles().values("member")):
        user = User.objects.create(email=f"voter{member.pk}@example.org")
        role = "voter" if member.is_founder else "owner"
        member.representatives.create(user=user, role=role, votes_from=timezone.now())


def cast_most_votes(question: Question, coordinator: User) -> None:
    """Store the votes of nine members in ten. Those of members for which nobody votes come on paper."""
    voters = dict(voting_roles().values_list("member", "user"))
    on_paper = {"voter": coordinator, "manner": "recorded", "decided_on": timezone.localdate(), "reference": "Raštas"}
    votes = []
    for number, member in enumerate(question.ballot.entitled.all()):
        if number % 10:
            source = {"voter_id": voters[member.pk]} if member.pk in voters else on_paper
            choice = "for" if number % 4 else "against"
            votes.append(Vote(ballot=question.ballot, founder=member, choice=choice, cast_at=timezone.now(), **source))
    with transaction.atomic(), allow_ballot_writes():
        Vote.objects.bulk_create(votes)


def _create_people() -> list[Representative]:
    """Give each founder a voter, and every second of the other members an owner. Return the owners."""
    for founder in Member.objects.founders():
        create_voter(founder, factories.person(f"{founder.slug}@example.org"))
    owned = list(Member.objects.filter(is_founder=False)[::2])
    people = User.objects.bulk_create(User(email=f"owner{member.pk}@example.org") for member in owned)
    return Representative.objects.bulk_create(
        Representative(member=member, user=user, role="owner") for member, user in zip(owned, people, strict=True)
    )


def _pay_some_fees() -> None:
    """Pay a third of the fees in full, and another third in part."""
    for number, fee in enumerate(Fee.objects.all()):
        if number % 3:
            fees.payment(fee, fee.amount / (number % 3))


def _create_yearly_figures(owners: list[Representative]) -> None:
    """Store last year's figures for the members of these owners."""
    now = timezone.now()
    YearlyFigures.objects.bulk_create(
        YearlyFigures(member=owner.member, year=now.year - 1, employees=40, turnover=Decimal(10**6), answered_at=now)
        for owner in owners
    )


def _create_event(number: int, owners: list[Representative]) -> None:
    """Publish an event with a document, and register these owners for it."""
    starts_at = timezone.now() + timedelta(weeks=number + 1)
    event = factories.event(f"renginys-{number}", starts_at=starts_at, places=2 * RESPONDENTS)
    factories.document(event)
    Registration.objects.bulk_create(
        Registration(
            post=event,
            name=f"Dalyvis {owner.pk}",
            email=owner.user.email,
            language="lt",
            member=owner.member,
            status=Registration.State.COMING,
        )
        for owner in owners
    )


def _create_call(number: int, owners: list[Representative]) -> None:
    """Publish a partner search, which the members of these owners have answered."""
    call = factories.call(f"paieska-{number}")
    CallAnswer.objects.bulk_create(
        CallAnswer(post=call, member=owner.member, text="Galime prisidėti.") for owner in owners
    )
