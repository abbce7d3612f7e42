"""Demo accounts, example members with their news, events and calls (`seed_demo.toml`), and an example application at
each stage, made through the workflow. They are created once: later, what people have made of them stays.
"""

import tomllib
from argparse import ArgumentParser
from datetime import timedelta
from pathlib import Path
from typing import Any

from allauth.account.models import EmailAddress
from django.conf import settings
from django.contrib.auth.hashers import make_password
from django.core.files.base import ContentFile
from django.core.management import call_command
from django.core.management.base import BaseCommand, CommandError
from django.db import transaction
from django.utils import timezone

from applications.models import Application, Ballot
from applications.vote_links import VoteLink
from applications.workflow import balloting, closing, joining, voting
from applications.workflow.transitions import Verb, guard_lifted
from cluster_portal.base.numbering import next_number
from cluster_portal.base.required import required
from cluster_portal.base.uploads.redrawing import drawn
from cluster_portal.country.lt.codes import company_code_is_valid
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.identity.cluster_file import OWN_FILE, File, read_file, record_of
from cluster_portal.mail.models import OutgoingMail
from members.models import Area, Member, Representative, Tag, User
from members.organisation.logo import LOGO_SIDE
from members.people.voters import create_voter
from members.permissions import founder_of
from news.demo import example_news

PASSWORD = "klasteris-2020"
VOTERS_MIN = 3  # for the example whose founders recuse themselves, object and still approve
ENGLISH = 4  # the number of the founder whose voter reads English
# Stage → the example's name and a company code from a range that the register does not give out (first digit 9).
EXAMPLES = {
    "draft": ("Šilo baldai (pavyzdys)", "900000011"),
    "submitted": ("Tikslieji įrankiai (pavyzdys)", "900000022"),
    "information_requested": ("Nemuno plastikas (pavyzdys)", "900000033"),
    "voting": ("Gintaro robotika (pavyzdys)", "900000044"),
    "approved": ("Žaliosios dangos (pavyzdys)", "900000055"),
    "rejected": ("Pramonės prekyba (pavyzdys)", "900000066"),
    "withdrawn": ("Miško technologijos (pavyzdys)", "900000077"),
    "lapsed": ("Pieno laboratorija (pavyzdys)", "900000088"),
    "closed": ("Vėjo jėgainės (pavyzdys)", "900000099"),
}


class Command(BaseCommand):
    help = "Makes the demo accounts and example applications; only with DEMO=1; safe to run again."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("file", nargs="?", type=Path, default=OWN_FILE, help="the cluster's file; ours by default")

    def handle(self, *args: Any, file: Path, **options: Any) -> None:
        if not settings.DEMO:
            raise CommandError("Demo accounts exist only where DEMO=1 is set.")
        # What is asked for here are the log-ins.
        call_command("load_cluster", file, stdout=self.stderr, stderr=self.stderr)
        with transaction.atomic():
            if not User.objects.filter(is_demo=True).exists():
                load(read_file(file))
        self.stdout.write(log_ins())


def load(file: File) -> None:
    """Everything of the demo."""
    accounts = {key: founder["demo_account"] for key, founder in file["founders"].items() if "demo_account" in founder}
    if len(accounts) < VOTERS_MIN:
        raise CommandError(
            f"A demo needs at least {VOTERS_MIN} founders with a demo_account; the file has {len(accounts)}. "
            "Without one `create_coordinator ADDRESS` lets somebody in."
        )
    hashed = make_password(PASSWORD)  # hashing is slow on purpose; one is enough here
    coordinator = person("coordinator", hashed, "Koordinatorė", is_staff=True, desk_areas=DeskArea.values)
    founders = [Member.objects.get(pk=required(record_of("founders", key))) for key in accounts]
    voters = [
        # One of them is written to in English, so that the emails can be read in both languages.
        person(local, hashed, founder.name, language="en" if number == ENGLISH else "lt")
        for number, (local, founder) in enumerate(zip(accounts.values(), founders, strict=True), 1)
    ]
    owner = person("member", hashed, "Narys")
    applicants = [person(f"example{number}", hashed, "Pavyzdys") for number, _stage in enumerate(EXAMPLES, 1)]
    people = [coordinator, person("applicant", hashed, "Pareiškėja"), *voters, owner, *applicants]
    User.objects.bulk_create(people)
    EmailAddress.objects.bulk_create(
        EmailAddress(user=each, email=each.email, verified=True, primary=True) for each in people
    )
    for founder, voter in zip(founders, voters, strict=True):
        create_voter(founder, voter)
    example_members(owner)
    for (stage, (name, code)), applicant in zip(EXAMPLES.items(), applicants, strict=True):
        application = example(applicant, name, code)
        for step in steps_to(stage, applicant, coordinator, voters):
            take(application, *step)


def log_ins() -> str:
    """Who may log in and as what, a line each; the applicants of the examples have nothing to do and are left out."""
    accounts = User.objects.filter(is_demo=True, is_active=True).exclude(email__startswith="example").order_by("pk")
    lines = [f"  {account.email:26} {position(account)}" for account in accounts]
    return "\n".join([f"Demo log-ins, all with the password {PASSWORD}:", *lines])


def position(account: User) -> str:
    """What a demo account is there for."""
    if account.is_staff:
        return "coordinator, works in /admin/"
    roles = [f"{each.role} of {each.member.name}" for each in account.representations.select_related("member")]
    return "; ".join(roles) or "applicant"


def person(local: str, hashed: str, first_name: str, **fields: Any) -> User:
    """The account local@example.org, not saved."""
    names = {"first_name": first_name, "last_name": "(pavyzdys)"}
    return User(email=f"{local}@example.org", password=hashed, is_demo=True, **names, **fields)


def example_members(owner: User) -> None:
    """Members that show what each page is for, and a year of news about them, which nobody is emailed; `owner` acts for
    the first.
    """
    examples = tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"))
    Tag.introduce(examples["tags"])
    areas, members = list(Area.objects.all()), {}
    for place, (slug, entry) in enumerate(examples["members"].items()):
        members[slug] = member = Member.objects.create(
            slug=slug,
            number=next_number(Member),
            joined_on=timezone.localdate() - timedelta(days=entry.pop("days_ago")),
            logo=ContentFile(drawn(entry.pop("logo").encode(), LOGO_SIDE), name=f"{slug}.png"),
            website=f"https://{slug}.example.org",
            is_example=True,
            **entry,
        )
        member.areas.set(areas[place % len(areas) :][:2])
    Representative.objects.create(member=next(iter(members.values())), user=owner, role=Representative.Role.OWNER)
    example_news(examples, members)


def example(applicant: User, name: str, code: str) -> Application:
    """A complete draft."""
    draft = Application.objects.create(
        applicant=applicant,
        name=name,
        legal_name=f"UAB „{name.removesuffix(' (pavyzdys)')}“ (pavyzdys)",
        company_code=code,
        company_code_confirmed=not company_code_is_valid(code),
        municipality_id="LT-25",
        summary_lt="Pavyzdinis prašymas, skirtas portalui išbandyti.",
        description_lt="Tai pavyzdys, o ne tikra organizacija.",
        motivation="Norime bendrų projektų su kitomis gamybos įmonėmis.",
        contact_name=str(applicant),
        contact_email=applicant.email,
        offers=["gamybos pajėgumai"],
        seeks=["partneriai eksportui"],
        consented_at=timezone.now(),
        is_example=True,
    )
    draft.areas.set(Area.objects.all()[:3])
    return draft


def steps_to(stage: str, applicant: User, coordinator: User, voters: list[User]) -> list[tuple[Any, ...]]:
    """The steps that bring a draft to `stage`: the verb, who takes it, and its other arguments. Between them they show
    every email.

    The last founders act first, so that the demo's first log-ins find a ballot waiting.
    """
    last, objecting, *others = reversed(voters)
    founder = required(founder_of(objecting))

    def votes(*choices: str, by: list[User] | None = None) -> list[tuple[Any, ...]]:
        """As many as there are founders."""
        who = by or [last, objecting, *others]
        return [(voting.cast_vote, *vote, "Pavyzdinis balsas.") for vote in zip(who, choices, strict=False)]

    asked = (joining.request_information, coordinator, "Patikslinkite, kokius gaminius eksportuojate.")
    opened, ended = (balloting.open_voting, coordinator), (balloting.close_voting, None)
    steps: dict[str, list[tuple[Any, ...]]] = {
        "submitted": [],
        "information_requested": [asked],
        "closed": [asked, (closing.close, coordinator, "silent", "Pavyzdys: klausėme ir telefonu.")],
        "voting": [opened, *votes("for", "against")],
        "approved": [
            opened,
            (voting.recuse, last, "affiliate", "Pavyzdinė priežastis: tas pats akcininkas."),
            (
                voting.record_votes,
                coordinator,
                {founder: "against"},
                timezone.localdate(),
                "Pavyzdinis protokolas Nr. 1",
            ),
            (voting.object_to_vote, objecting, "Pavyzdys: posėdyje nedalyvavome."),
            (balloting.remind_voters, coordinator),
            (balloting.extend_voting, coordinator, 3, "Pavyzdinė priežastis: laukiame vieno steigėjo balso."),
            *votes("for", "for", "for", by=[objecting, *others]),
            ended,
        ],
        "rejected": [
            opened,
            *votes("against", "against", "against"),
            ended,
            (balloting.reopen_voting, coordinator, 14, "Pavyzdinė priežastis: pareiškėjas pateikė naujų duomenų."),
            *votes("against", "against", "against"),
            ended,
        ],
        "withdrawn": [opened, *votes("for"), (voting.take_back, last), (joining.withdraw, applicant)],
        "lapsed": [
            opened,
            *votes("for"),
            ended,
            (balloting.extend_voting, coordinator, 3, "Pavyzdinė priežastis: balsavo per mažai steigėjų."),
            *(
                (voting.recuse, voter, "competitor", "Pavyzdinė priežastis: gaminame tą patį.")
                for voter in reversed(voters)
            ),
            ended,
        ],
    }
    return [(joining.submit, applicant), *steps[stage]] if stage in steps else []


def take(application: Application, verb: Verb[Any, ..., Any], by: User | None, *said: Any) -> None:
    """Take a step when the emails of the one before have been sent: it would discard some. Votes come by their links; a
    ballot closes as if its deadline had come, or the end of the time to object.
    """
    now, ballots = timezone.now(), Ballot.objects.filter(application=application)
    mails = OutgoingMail.objects.filter(topic=application.topic, status=OutgoingMail.Status.QUEUED)
    mails.update(status=OutgoingMail.Status.SENT, sent_at=now)
    link = {}
    if verb is voting.cast_vote and by:
        link["link"] = VoteLink.make(ballots.get(), required(founder_of(by)), by)
    if verb is balloting.close_voting:
        with guard_lifted():
            if not ballots.filter(closes_early_at__isnull=False).update(closes_early_at=now):
                ballots.update(opened_at=now - timedelta(days=14), closes_at=now)
    verb(application, by, *said, **link)
