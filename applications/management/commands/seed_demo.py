"""Creates the demo data: accounts, example members, their news, fees and figures, applications and questions.

The members, news, events, calls and pages come from `seed_demo.toml`. The applications go through the real workflow.
The data is created only once, so running the command again keeps what users have changed.
"""

import tomllib
from argparse import ArgumentParser
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from pathlib import Path
from typing import Any

from allauth.account.models import EmailAddress
from django.conf import settings
from django.contrib.auth.hashers import UNUSABLE_PASSWORD_PREFIX, make_password
from django.core.files.base import ContentFile
from django.core.management import call_command
from django.core.management.base import BaseCommand, CommandError
from django.db import transaction
from django.utils import timezone

from applications.models import Application, Ballot, DecisionRule, Prospect
from applications.questions.demo import create_example_questions
from applications.vote_links import VoteLink
from applications.workflow import balloting, closing, joining, voting
from applications.workflow.transitions import Verb, allow_ballot_writes
from cluster_portal.base.numbering import lock_and_get_next_number
from cluster_portal.base.required import require_not_none
from cluster_portal.base.uploads.reencoding import render_svg_as_png
from cluster_portal.country.lt.codes import company_code_is_valid
from cluster_portal.desk.models import Note, Task
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.identity.cluster_file import OWN_FILE, File, loaded_record_pk, read_file
from cluster_portal.identity.current import identity
from cluster_portal.identity.models import Identity
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.reports.models import ReportIntroduction
from members.accounts.demo_roles import PASSWORD
from members.demo_drawings import drawing_as_photo_files, render_all_drawings
from members.desk.keeping_in_touch import DRIFT_PERIOD
from members.fees.demo import create_example_fees
from members.figures.demo import create_example_figures
from members.figures.disclosure import published_totals
from members.models import Area, Mailing, Member, MemberPhoto, Representative, Tag, User
from members.organisation.logo import LOGO_SIDE
from members.people.voters import create_voter
from members.permissions import founder_user_votes_for
from news.demo import create_demo_news, send_demo_mailing

# The phone number of the example people. The voters of the real founders get none.
PHONE = "+370 600 00000"
# In the approved example one founder recuses itself and one objects, and the application must still pass.
VOTERS_MIN = 3
# The voter of the founder at this position (counted from 1) reads English, so the demo has emails in both languages.
ENGLISH_VOTER_POSITION = 4
# The name and company code of the example for each stage. The state register issues no codes that begin with 9.
EXAMPLES = {
    "draft": ("Šilo baldai (pavyzdys)", "900000011"),
    "submitted": ("Tikslieji įrankiai (pavyzdys)", "900001207"),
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
        """Load the cluster's description from `file`, create the demo data unless it exists, and print the log-ins.

        Raise CommandError unless DEMO=1 is set.
        """
        if not settings.DEMO:
            raise CommandError("Demo accounts exist only where DEMO=1 is set.")
        with ThreadPoolExecutor() as background:
            if not User.objects.filter(is_demo=True).exists():
                background.submit(render_all_drawings)
            # Send the output of `load_cluster` to stderr, so that stdout has only the log-ins.
            call_command("load_cluster", file, stdout=self.stderr, stderr=self.stderr)
        # The examples name the admitting body, which the file may just have chosen.
        identity()
        with transaction.atomic():
            if not User.objects.filter(is_demo=True).exists():
                _create_demo_data(read_file(file))
        self.stdout.write(_describe_demo_accounts())


def _create_demo_data(file: File) -> None:
    """Create the demo data: user accounts, example members with news, and example applications in several statuses.

    `file` is the parsed file that describes the cluster, whose founders must already be in the database. Each founder
    with a `demo_account` entry gets a voter. Raise CommandError if there are fewer than `VOTERS_MIN` such founders.
    """
    accounts = {key: founder["demo_account"] for key, founder in file["founders"].items() if "demo_account" in founder}
    if len(accounts) < VOTERS_MIN:
        raise CommandError(
            f"A demo needs at least {VOTERS_MIN} founders with a demo_account; the file has {len(accounts)}."
        )
    # Hashing is slow by design, so all accounts share one hash.
    hashed = make_password(PASSWORD)
    coordinator = _build_demo_user("coordinator", hashed, "Rasa", is_staff=True, desk_areas=DeskArea.values)
    founders = [Member.objects.get(pk=require_not_none(loaded_record_pk("founders", key))) for key in accounts]
    voters = []
    for number, (local_part, founder) in enumerate(zip(accounts.values(), founders, strict=True), start=1):
        language = "en" if number == ENGLISH_VOTER_POSITION else "lt"
        voters.append(_build_demo_user(local_part, hashed, founder.name, language=language))
    owner = _build_demo_user("member", hashed, "Ona", job_title="Gamybos vadovė", phone=PHONE)
    applicants = [
        _build_demo_user(f"example{number}", hashed, "Tadas", job_title="Direktorius", phone=PHONE)
        for number in range(1, len(EXAMPLES) + 1)
    ]
    people = [coordinator, _build_demo_user("applicant", hashed, "Lina"), *voters, owner, *applicants]
    User.objects.bulk_create(people)
    EmailAddress.objects.bulk_create(
        EmailAddress(user=each, email=each.email, verified=True, primary=True) for each in people
    )
    for founder, voter in zip(founders, voters, strict=True):
        create_voter(founder, voter)
    examples = tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"))
    _create_demo_members(examples, owner, coordinator)
    fill_demo_home_page(examples)
    create_example_questions(coordinator, still_to_vote=[owner, voters[0]])
    for card in examples["prospects"]:
        dealings = card.pop("dealings")
        _create_demo_notes_and_task(dealings, Prospect.objects.create(**card), coordinator)
    _create_demo_applications(applicants, coordinator, voters)


def _create_demo_applications(applicants: list[User], coordinator: User, voters: list[User]) -> None:
    """Create an example application at each stage, and adopt a rule under which a visitor waits for nothing."""
    drafts = {
        stage: _create_demo_application(applicant, name, code)
        for (stage, (name, code)), applicant in zip(EXAMPLES.items(), applicants, strict=True)
    }

    def bring_to_stage(stage: str) -> None:
        draft = drafts[stage]
        for step in _verbs_to_reach_stage(stage, draft.applicant, coordinator, voters):
            _run_workflow_verb(draft, *step)

    # The finished ballots show objections and withdrawn votes, so they run under the default rule.
    for stage in EXAMPLES:
        if stage != "voting":
            bring_to_stage(stage)
    DecisionRule.objects.create(objection_hours=0)
    bring_to_stage("voting")


def _describe_demo_accounts() -> str:
    """Return the text that lists the demo accounts and their roles.

    The applicants of the example applications are left out, because they have nothing to do. So are the people in the
    members' contacts, who have no password.
    """
    accounts = User.objects.filter(is_demo=True, is_active=True).exclude(email__startswith="example").order_by("pk")
    accounts = accounts.exclude(password__startswith=UNUSABLE_PASSWORD_PREFIX)
    lines = [f"  {account.email:26} {_describe_account_role(account)}" for account in accounts]
    return "\n".join([f"Demo log-ins, all with the password {PASSWORD}:", *lines])


def _describe_account_role(account: User) -> str:
    if account.is_staff:
        return "coordinator, works in /admin/"
    roles = [f"{each.role} of {each.member.name}" for each in account.representations.select_related("member")]
    return "; ".join(roles) or "applicant"


def _build_demo_user(local_part: str, password_hash: str, first_name: str, **fields: Any) -> User:
    return User(
        email=f"{local_part}@example.org",
        password=password_hash,
        is_demo=True,
        first_name=first_name,
        last_name="(pavyzdys)",
        **fields,
    )


def _create_demo_members(examples: dict[str, Any], owner: User, coordinator: User) -> None:
    """Create the example members with their people, news, fees and figures, and the coordinator's emails and notes.

    `examples` is the data in `seed_demo.toml`. `owner` becomes the main representative of the first member, with which
    `coordinator` has kept in touch.
    """
    Tag.introduce(examples["english_names"])
    areas = list(Area.objects.all())
    members = {}
    for index, (slug, entry) in enumerate(examples["members"].items()):
        drawings = {name: examples["drawings"][name] for name in entry.pop("drawings")}
        member = Member.objects.create(
            slug=slug,
            number=lock_and_get_next_number(Member),
            joined_on=timezone.localdate() - timedelta(days=entry.pop("days_ago")),
            logo=ContentFile(render_svg_as_png(entry.pop("logo").encode(), LOGO_SIDE), name=f"{slug}.png"),
            website=f"https://{slug}.example.org",
            is_example=True,
            **entry,
        )
        members[slug] = member
        _create_demo_photos(member, drawings)
        if areas:
            first_area = index % len(areas)
            member.areas.set(areas[first_area : first_area + 2])
    # The desk judges a member's silence only if the portal has known it for this long.
    known_since = timezone.now() - DRIFT_PERIOD
    Member.objects.exclude(joined_on__gte=timezone.localdate(known_since)).update(created_at=known_since)
    first = next(iter(members.values()))
    Representative.objects.create(member=first, user=owner, role=Representative.Role.OWNER)
    _create_demo_contacts(examples["contacts"], members)
    create_demo_news(examples, members, owner)
    send_demo_mailing(examples["letter"], coordinator)
    ReportIntroduction.objects.get_or_create(year=timezone.localdate().year, defaults=examples["introduction"])
    _create_demo_notes_and_task(examples["dealings"], first, coordinator)
    _create_demo_email(examples["dealings"]["email"], first, coordinator)
    create_example_fees(members, coordinator)
    create_example_figures(list(members.values()))


def _create_demo_photos(member: Member, drawings: dict[str, dict[str, str]]) -> None:
    """Give the member these drawings as its photographs. `drawings` maps their names to their descriptions."""
    for position, (name, descriptions) in enumerate(drawings.items()):
        files = drawing_as_photo_files(name)
        MemberPhoto.objects.create(
            member=member, file=files.large, small=files.small, position=position, **descriptions
        )


def fill_demo_home_page(examples: dict[str, Any]) -> None:
    """Give the home page a picture, a person to call and last year's totals, except where the cluster has its own."""
    home = examples["home"]
    cluster = Identity.objects.get()
    if not cluster.picture:
        files = drawing_as_photo_files(home["drawing"])
        descriptions = examples["drawings"][home["drawing"]]
        cluster.picture = files.large
        cluster.small_picture = files.small
        cluster.picture_alt_lt = descriptions["alt_lt"]
        cluster.picture_alt_en = descriptions["alt_en"]
    # An invented name must not stand beside a real phone number or address, so the three are set only together.
    if not (cluster.contact_person or cluster.contact_phone or cluster.contact_email):
        cluster.contact_person = home["contact_person"]
        cluster.contact_phone = home["contact_phone"]
        cluster.contact_email = home["contact_email"]
    last_year = timezone.localdate().year - 1
    if not cluster.totals_year and published_totals(last_year):
        cluster.totals_year = last_year
    cluster.save()


def _create_demo_contacts(contacts: dict[str, dict[str, str]], members: dict[str, Member]) -> None:
    """Give some of the example `members` a main representative who has agreed to be listed in the contacts.

    Both dictionaries are keyed by the members' slugs.
    """
    for slug, entry in contacts.items():
        member = members[slug]
        person = _build_demo_user(slug, make_password(None), phone=member.contact_phone, in_contacts=True, **entry)
        person.save()
        EmailAddress.objects.create(user=person, email=person.email, verified=True, primary=True)
        Representative.objects.create(member=member, user=person, role=Representative.Role.OWNER)


def _create_demo_notes_and_task(dealings: dict[str, Any], record: Member | Prospect, coordinator: User) -> None:
    for entry in dealings["notes"]:
        moment = timezone.now() - timedelta(days=entry.pop("days_ago"))
        note = Note.objects.create(record=record, author=coordinator, day=timezone.localdate(moment), **entry)
        Note.objects.filter(pk=note.pk).update(created_at=moment)
    if "task" in dealings:
        due_on = timezone.localdate() + timedelta(days=9)
        Task.objects.create(
            record=record, author=coordinator, assignee=coordinator, due_on=due_on, text=dealings["task"]
        )


def _create_demo_email(entry: dict[str, Any], member: Member, coordinator: User) -> None:
    sent_at = timezone.now() - timedelta(days=entry.pop("days_ago"))
    mailing = Mailing.objects.create(author=coordinator, sent_by=coordinator, sent_at=sent_at, **entry)
    mailing.members.add(member)


def _create_demo_application(applicant: User, name: str, code: str) -> Application:
    """Create and return an example draft application that is ready to submit."""
    draft = Application.objects.create(
        applicant=applicant,
        name=name,
        legal_name=f"UAB „{name.removesuffix(' (pavyzdys)')}“ (pavyzdys)",
        company_code=code,
        company_code_confirmed=not company_code_is_valid(code),
        municipality_id="LT-25",
        employees=24,
        summary_lt="Pavyzdinis prašymas, skirtas portalui išbandyti.",
        summary_en="A made-up application for trying the portal out.",
        description_lt="Tai pavyzdys, o ne tikra organizacija.",
        description_en="This is an example, not a real organisation.",
        motivation="Norime bendrų projektų su kitomis gamybos įmonėmis.",
        contact_name=str(applicant),
        contact_email=applicant.email,
        contact_phone=applicant.phone,
        offers=["gamybos pajėgumai"],
        seeks=["partneriai eksportui"],
        consented_at=timezone.now(),
        is_example=True,
    )
    draft.areas.set(Area.objects.all()[:3])
    return draft


def _verbs_to_reach_stage(stage: str, applicant: User, coordinator: User, voters: list[User]) -> list[tuple[Any, ...]]:
    """Return the workflow actions that bring a demo draft to `stage`, each as (action, user, *other arguments).

    `stage` is a status such as "voting" or "approved". Together the stages produce every kind of application email.
    `voters` act in reverse order, so that the first ones in the list still have a vote to cast when somebody tries the
    demo.
    """
    last, objecting, *others = reversed(voters)
    founder = require_not_none(founder_user_votes_for(objecting))

    def votes(*choices: str, by: list[User] | None = None) -> list[tuple[Any, ...]]:
        """Return a `cast_vote` step for each choice, paired with the voters in order. Extra choices are dropped."""
        casting = by or [last, objecting, *others]
        return [
            (voting.cast_vote, voter, choice, "Pavyzdinis balsas.")
            for voter, choice in zip(casting, choices, strict=False)
        ]

    asked = (joining.request_information, coordinator, "Patikslinkite, kokius gaminius eksportuojate.")
    opened = (balloting.open_voting, coordinator)
    ended = (balloting.close_voting, None)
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
    if stage == "draft":
        return []
    return [(joining.submit, applicant), *steps[stage]]


def _run_workflow_verb(application: Application, verb: Verb[Any, Any, ..., Any], by: User | None, *args: Any) -> None:
    """Run the workflow action `verb` on a demo application as the user `by`, without waiting for real time to pass.

    The application's queued emails are first marked as sent. Before a ballot is closed, its end is moved to now.
    """
    now = timezone.now()
    ballots = Ballot.objects.filter(application=application)
    # Mark the queued emails as sent, because the verb would cancel some of them.
    queued = OutgoingMail.objects.filter(topic=application.topic, status=OutgoingMail.Status.QUEUED)
    queued.update(status=OutgoingMail.Status.SENT, sent_at=now)
    kwargs = {}
    if verb is voting.cast_vote and by:
        # The example votes are cast through emailed links.
        kwargs["link"] = VoteLink.make(ballots.get(), require_not_none(founder_user_votes_for(by)), by)
    if verb is balloting.close_voting:
        # Move the early closing time, or else the deadline, to now, so that the ballot can be closed.
        with allow_ballot_writes():
            closes_early = ballots.filter(closes_early_at__isnull=False).update(closes_early_at=now)
            if not closes_early:
                ballots.update(opened_at=now - timedelta(days=14), closes_at=now)
    verb(application, by, *args, **kwargs)
