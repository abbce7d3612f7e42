"""Test that a backup from each earlier release can be restored into this version without losing anything."""

import json
import lzma
import re
from collections import Counter
from collections.abc import Iterator
from hashlib import sha256
from pathlib import Path

import pytest
from allauth.mfa.models import Authenticator
from django.db import connection, transaction
from django.test import Client
from django.utils import timezone, translation
from lxml import html

from applications.minutes_text import build_minutes_text
from applications.models import Application, DecisionRule, Minutes, Question
from applications.workflow import balloting, joining, voting
from cluster_portal.base.requests.emailed_links import NOT_VALID
from cluster_portal.desk.permissions import DeskArea, is_lead_coordinator
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.roles import check_unsent_emails
from cluster_portal.operations.backup import restoring
from cluster_portal.operations.backup.archive import DUMP, verify_archive
from cluster_portal.operations.backup.files import upload_storages
from cluster_portal.operations.checks import CHECKS, OF_DATABASE, background_work, run_health_checks
from cluster_portal.operations.checks.finding import State
from cluster_portal.operations.seals import broken_seal_times
from cluster_portal.reports.tables import summary_figure_rows
from members.accounts.second_factor import SecondFactorAdapter
from members.fees.statements.matching import match_entries
from members.models import FeeClass, FeeSettings, Mailing, Member, Tag, TagCoverage, TagGroup, User
from members.vocabulary.reading import DEFAULT_FILE, read_vocabulary
from news.calls import emails as call_emails
from news.events.emails import emails_to_participants
from news.mail.emails import emails_announcing_post
from news.models import Post
from tests.support import factories
from tests.support.applications import meetings, questions
from tests.support.applications.terms import take
from tests.support.fees import factories as fees
from tests.support.fees.camt_files import read
from tests.support.members.phrases import LISTS, add_member_in_any_release
from tests.support.restorable_portal import restorable

pytestmark = pytest.mark.slow
ARCHIVES = sorted(Path(__file__).parent.glob("*.tar.xz"))
# These tables may be empty in the archives, for the given reasons.
EMPTY = {
    "account_emailconfirmation": "allauth signs its links instead",
    **dict.fromkeys(
        ["auth_group", "auth_group_permissions", "members_user_groups", "members_user_user_permissions"],
        "rights go by the areas of the desk",
    ),
    **dict.fromkeys(["base_numberfloor", "base_restoredcopy"], "only a restored portal has rows"),
    "mail_stoppage": "only while the mail server takes nothing",
}
# These are the texts expected by user and URL. They appear on any date, even after an event or a call has ended.
PAGES_1_0_0 = {
    "nobody": {
        "/": ["Žaliosios dangos (pavyzdys)", "Klasterio diena gamykloje"],
        "/en/": ["Production Innovation Valley cluster", "The cluster’s day at a factory"],
        "/nariai/": ["Aedilis", "Marijampolės LEZ", "Pavyzdinė gamykla"],
        "/nariai/pavyzdine-gamykla/": ["Pavyzdinė gamykla su ženklu."],
        "/en/members/pavyzdine-gamykla/": ["Here a member tells what it makes", "/media/logos/"],
        "/naujienos/klasterio-diena-gamykloje/": ["Susitikome <strong>gamykloje</strong>", "/media/news/"],
    },
    "applicant": {
        "/prasymai/": ["Aukštaičių spyruoklės (pavyzdys)"],
        "/prasymai/10/attachments/": ["gaminiai.pdf"],
    },
    "aedilis": {
        "/balsavimai/": ["Gintaro robotika (pavyzdys)", "Pramonės prekyba (pavyzdys)"],
        "/balsavimai/4/": ["Posėdžio protokolas Nr. 7"],
    },
    "member": {"/mano-organizacija/": ["Pavyzdinė gamykla su ženklu.", "AB „Pavyzdinė gamykla“"]},
    "coordinator": {
        "/admin/": ["Pieno laboratorija (pavyzdys)"],
        "/admin/applications/application/4/change/": ["Gintaro robotika (pavyzdys)", "/balsavimai/dokumentai/1/"],
        "/admin/members/member/7/": ["Žada atsiųsti naują logotipą."],
        "/admin/members/member/?q=beržo+detalės": ["Beržo mechanika (pavyzdys)", "Beržo detalės (pavyzdys)"],
    },
}
PICTURE = "/media/news/594e800916aa4ac5-1200x600.webp"
FILE = "/naujienos/failai/1/"
FOR_MEMBERS = "/naujienos/nariu-susirinkimo-protokolas/"
PAGES_1_1_0 = {
    "nobody": {
        "/naujienos/suvirinimo-mokymai/": ["Mokysimės virinti aliuminį.", "Kaunas, Gamyklos g. 1"],
        "/en/news/suvirinimo-mokymai/": ["Welding training", "We will weld aluminium."],
        "/naujienos/bendras-stendas/": ["Ieškome partnerių bendram stendui."],
    },
    "member": {
        FOR_MEMBERS: ["<strong>bendro stendo</strong>", PICTURE, "Susirinkimo salė", FILE, "Posėdžio protokolas.pdf"],
        "/naujienos/bendras-stendas/": ["Galime pagaminti stendo rėmą."],
    },
    "coordinator": {
        "/admin/news/post/7/": ["Rūta Žilė", "Ona Liepaitė", "Mary Smith", "Example Ltd", "Petras Klevas"],
        "/admin/news/post/9/": ["Atvešime gaminių pavyzdžių.", "Skambino: prisidės įrankiais."],
    },
}
PAGES_1_2_0 = {
    "nobody": {
        "/en/": ["€25m", "combined turnover of 6 members, 2025"],
        "/p/pavyzdiniai-projektai/": ["Robotai mažoms serijoms", "/media/news/"],
        "/nariai/pavyzdine-gamykla/": ["Nuotraukos", "EN 1090-2"],
    },
    "member": {
        "/mano-organizacija/pavyzdine-gamykla/mokesciai/": ["MP-2025-001", "MP-2026-009", "Mokėti nieko nereikia"],
        "/nariams/pasiulyti-irasai/": ["kokio skersmens vamzdžius pjaunate", "Ant gamyklos stogo"],
        "/nariams/kontaktai/": ["Projektų vadovė", "sestoji-asis@example.org"],
    },
    "coordinator": {
        "/admin/members/fee/10/": ["Nario mokestis pagal pranešimą MP-2026-009"],
        "/admin/figures/?year=2025": ["Atsakyta 2026-12-11"],
        "/admin/reports/year/?year=2026": ["<strong>dirbo kartu</strong>"],
        "/admin/news/post/12/": ["Du nariai laimėjo metų užsakymą lentynoms.", "Galime dažyti."],
        "/admin/news/post/projects/": ["Bendras pasiūlymas baldų gamintojui"],
    },
}
PAGES_1_3_0 = {
    "nobody": {"/en/": ["€25m"]},
    "member": {
        "/balsavimai/klausimai/1/": ["Parodos biudžetas", "Skirti parodai", "Biudžetas.pdf"],
        "/balsavimai/klausimai/2/": ["Patvirtinti veiklos planą."],
    },
    "coordinator": {
        "/admin/applications/question/1/": ["Parodos biudžetas", "Prisidėsime stendu."],
        "/admin/members/fee/19/": ["Atšaukta: rasta banko išraše"],
        "/admin/members/fee/24/": ["MP-2027-001", "neatsakyta į klausimą apie banko išrašą"],
    },
}
PAGES_1_4_0 = {
    "member": {"/balsavimai/klausimai/4/": ["Nustatyti 600 Eur nario mokestį."]},
    "coordinator": {
        "/admin/applications/question/3/": ["Suma buvo nurodyta klaidingai."],
        "/admin/applications/question/4/": ["Vienas narys siūlė mokėti dalimis."],
        "/admin/members/fee/12/": ["kovo\u00a01"],
    },
}
PAGES_1_5_0 = {
    "nobody": {
        "/asmens-duomenys/": ["Gamyklos g. 1, Vilnius"],
        "/nariai/": ["Kuršių lynai (pavyzdys)", "Marių laivai (pavyzdys)"],
    },
    "coordinator": {
        "/admin/applications/application/11/": ["raštas.pdf"],
        "/admin/applications/application/12/": ["Kitą korpusą statysime kartu.", "Jonas Irklys, direktorius"],
    },
}
PAGES_1_6_0 = {
    "nobody": {
        "/kaip-prisijungti/": ["Registro išrašas", "(privalomas dokumentas)", "Sutartį pasirašo vadovas."],
        "/nariai/suduvos-varikliai-pavyzdys/": ["Prezidiumas"],
    },
    "stiklas": {"/prasymai/13/": ["Stojamasis mokestis", "pasirašyta.pdf"]},
    "member": {"/balsavimai/klausimai/7/": ["Patvirtinti kitų metų sąmatą.", "Pakeisti įstatus."]},
    "coordinator": {
        "/admin/applications/application/14/": ["Aedilis ir BaltLed", "1–5 mln. €", "išrašas.pdf", "Prezidiumas"],
        "/admin/applications/question/6/": ["Metinio susirinkimo darbotvarkė", "Pakeisti įstatus."],
    },
}
PAGES_1_7_0 = {
    "nobody": {"/apie/": [">Tarybos nariai</h2>"]},
    "coordinator": {
        "/admin/applications/application/14/": ["priedas.pdf"],
        "/admin/members/member/16/": ["Sausio 3 d. raštas Nr. 2"],
    },
}
PAGES_1_8_0 = {
    "nobody": {"/": ['href="https://slenis.example.org/"']},
    "coordinator": {"/admin/members/fee/30/": ["MP-2027-002"]},
}
PAGES_2_0_0 = {
    "nobody": {"/nariai/nevezio-liejykla-pavyzdys/": ["ISO 9001"]},
    "coordinator": {
        "/admin/applications/prospect/1/": ["Ona Šešupė", "Gamyba 2027", "Domisi bendru stendu.", "Paskambinti Onai"],
        "/admin/applications/application/3/": ["Balansas.pdf"],
        "/admin/news/post/16/": ["Darbo grupės susitikimas", "Bendradarbiavimas"],
    },
}
PAGES_2_1_0 = {
    "nobody": {
        "/projektai/skaitmeninis-cechas/": ["Pavyzdinė inovacijų programa", "Pavyzdžių kolegija", "Cecho planas"],
        "/en/projects/skaitmeninis-cechas/": [
            "Example innovation programme",
            "30 June 2028",
            "€240,000.50",
            "€180,000",
            "Trys sluoksniai (pavyzdys)",
        ],
    },
    "member": {
        "/naujienos/mokymu-poreikiai/": ["Robotų programavimo; Eksporto", "Mokymus rengti gamyklose."],
        "/mano-organizacija/pavyzdine-gamykla/rodikliai/?year=2025": ['value="25.11"'],
    },
    "coordinator": {
        "/admin/news/post/17/": ["Du nariai laimėjo metų užsakymą lentynoms.", "juos matys tik koordinatoriai"],
        "/admin/news/post/18/?tab=answers": ["Ko nevalgote?", "Riešutų", "Klasterio autobusu", "Rasa Ašienė"],
        "/admin/news/post/19/": ["Kokių mokymų reikia?", "Pakviesti lektorių iš Estijos."],
        "/admin/members/mailing/6/": ["Sausio naujienlaiškis", "Nariams · Prenumeratoriams", "Narių išvyka į Panevėžį"],
        "/admin/reports/funder/?year=2026": ['value="22.29"', 'value="medium" selected'],
        "/admin/applications/prospect/3/": ["Pajūrio virvės (pavyzdys)", "/admin/members/member/20/"],
        "/admin/members/member/20/": ["Pakviesti Tomą į išvyką"],
        "/admin/members/fee/12/": ["Išsiųstas priminimas"],
        "/admin/mail/wording/edit/lt/news/emails/invitation/": ["Iki pasimatymo!"],
    },
}
PAGES = {
    "1.0.0": PAGES_1_0_0,
    "1.1.0": PAGES_1_1_0,
    "1.2.0": PAGES_1_2_0,
    "1.3.0": PAGES_1_3_0,
    "1.4.0": PAGES_1_4_0,
    "1.5.0": PAGES_1_5_0,
    "1.6.0": PAGES_1_6_0,
    "1.7.0": PAGES_1_7_0,
    "1.8.0": PAGES_1_8_0,
    "2.0.0": PAGES_2_0_0,
    "2.1.0": PAGES_2_1_0,
}
# These releases had no fees.
BEFORE_FEES = {"1.0.0", "1.1.0"}
# These releases had no written votes.
BEFORE_QUESTIONS = {*BEFORE_FEES, "1.2.0"}
# These releases recorded a joint project as an outcome, if at all, and had no group of vehicles in the vocabulary.
BEFORE_PROJECTS = {*BEFORE_QUESTIONS, "1.3.0", "1.4.0", "1.5.0", "1.6.0", "1.7.0", "1.8.0", "2.0.0"}
# The payments of this bank statement are recorded in the archive of 1.2.0.
STATEMENT = Path(__file__).with_name("statement.xml")
# The database derives these columns for the search, and an upgrade may work them out differently.
DERIVED = [
    "search_vector",
    "stems",
    "related_stems",
    "direct_words",
    "all_words",
    "as_offer",
    "as_need",
    "english_terms",
]
# This lists the functions, columns, foreign keys, indexes and triggers in a form that a dump and a restore do not
# change. The tests have their own `make_seal`.
SCHEMA = """
    SELECT pg_get_functiondef(oid) FROM pg_proc
        WHERE pronamespace = 'public'::regnamespace AND prokind = 'f' AND proname <> 'make_seal'
    UNION SELECT concat_ws(' ', table_name, column_name, udt_name, character_maximum_length, is_nullable)
        FROM information_schema.columns WHERE table_schema = 'public'
    UNION SELECT conname FROM pg_constraint WHERE contype = 'f'
    UNION SELECT indexname FROM pg_indexes WHERE schemaname = 'public'
    UNION SELECT tgrelid::regclass || ' ' || tgname FROM pg_trigger WHERE NOT tgisinternal
"""


def contents() -> dict[str, list[dict]]:
    """Return the rows of each table, without the derived columns."""
    found = {}
    with connection.cursor() as cursor:
        for table in connection.introspection.table_names(cursor):
            cursor.execute(f"SELECT to_jsonb(t) - %s::text[] FROM {table} t", [DERIVED])
            found[table] = [json.loads(row) for (row,) in cursor.fetchall()]
    return found


def schema() -> set[str]:
    with connection.cursor() as cursor:
        cursor.execute(SCHEMA)
        return {line for (line,) in cursor.fetchall()}


def lost(before: list[dict], now: list[dict]) -> list[dict]:
    """Return the rows of `before` that are missing from `now`, comparing only the old columns."""
    there = [{name: row.get(name) for name in before[0]} for row in now if before]
    return [row for row in before if row not in there]


def _client_of(person: str) -> Client:
    client = Client()
    if person != "nobody":
        client.force_login(User.objects.get(email=f"{person}@example.org"))
    return client


def lacking(version: str) -> Iterator[str]:
    """Yield the texts from `PAGES[version]` that the pages do not show."""
    for person, pages in PAGES[version].items():
        client = _client_of(person)
        for path, words in pages.items():
            page = client.get(path, follow=True).content.decode()
            yield from (f"{path}: {text}" for text in words if text not in page)


def refused_links(texts: str) -> Iterator[str]:
    """Try one signed link of each kind in the archive's emails, and yield the paths of those that are refused.

    The links were signed with the tests' SECRET_KEY.
    """
    links = dict(re.findall(r"^http://[\d.:]+(/\S+/)([\w:-]{40,}/)$", texts, re.M))
    assert len(links) > 5
    for path, key in links.items():
        page = Client().get(path + key, follow=True).content.decode()
        with translation.override("en" if path.startswith("/en/") else "lt"):
            if str(NOT_VALID) in page:
                yield path


def _expect_fees_area(people: list[dict]) -> None:
    """Give the area of fees to those of an archive's people who worked on everything, as the migration does."""
    leads = [one for one in people if set(one["desk_areas"]) == {"applications", "members", "news", "settings"}]
    assert leads
    for lead in leads:
        lead["desk_areas"] = DeskArea.values


def _expect_newer_wordings(before: list[dict], now: list[dict]) -> None:
    """Let the archive's terms have more related wordings, which a newer vocabulary brings, but lose none."""
    related = {tag["id"]: tag["related"] for tag in now}
    for tag in before:
        if tag.get("related"):
            assert set(" = ".join(tag["related"]).split(" = ")) <= set(" = ".join(related[tag["id"]]).split(" = "))
            tag["related"] = related[tag["id"]]


def _expect_group_of_vehicles(before: dict[str, list[dict]]) -> None:
    """Move the archive's two terms for vehicles into their own group, which follows that of machinery."""
    vehicles = TagGroup.objects.get(slug="transporto-priemones")
    moved = set(vehicles.terms.values_list("pk", flat=True))
    assert len(moved) == 2
    for tag in before["members_tag"]:
        if tag["id"] in moved and "group_id" in tag:
            tag["group_id"] = vehicles.pk
    for coverage in before.get("members_tagcoverage", []):
        if coverage["tag_id"] in moved and "groups" in coverage:
            coverage["groups"] = [vehicles.pk]
    for group in before.get("members_taggroup", []):
        if group["position"] >= vehicles.position:
            group["position"] += 1
    # The new vocabulary renews every member's row, whose trigger then notes that it has a contact person.
    for member in before["members_member"]:
        if "had_contact" in member and member["contact_email"]:
            member["had_contact"] = True


def _expect_later_calendar_versions(before: list[dict], now: list[dict]) -> None:
    """Let the posts skip the versions of their calendar entries that a restore may have lost."""
    versions = {post["id"]: post["sequence"] for post in now}
    for post in before:
        if "sequence" in post:
            assert versions[post["id"]] > post["sequence"]
            post["sequence"] = versions[post["id"]]


def _expect_conversions(before: dict[str, list[dict]]) -> None:
    """Make those changes to the archive's rows that `test_conversions.py` tests."""
    before["members_upload"] = [upload for upload in before["members_upload"] if upload["state"] == "imported"]
    for cluster in before["identity_identity"]:
        cluster["admitting_body"] = cluster.get("admitting_body") or "founders"
    for content in before["mail_content"]:
        for part in ("text", "html"):
            content[part] = re.sub(r"(?<=/patvirtinti-duomenis/)[\w:-]+", "***", content[part])
    for mail in before["mail_outgoingmail"]:
        if mail.get("roles") is None:
            mail["roles"] = OutgoingMail.objects.get(pk=mail["id"]).roles


def _expect_outcomes_as_projects(before: dict[str, list[dict]]) -> None:
    """Check that each year has the projects and participants that the archive's outcomes gave it, and move those."""
    outcomes = [post for post in before["news_post"] if post.get("outcome_on") and post["is_joint_project"]]
    assert outcomes
    expected: dict[int, list[set[int]]] = {year: [] for year in range(2020, 2028)}
    for call in outcomes:
        parts = [part for part in before["news_callpartner"] if part["post_id"] == call["id"]]
        expected[int(call["outcome_on"][:4])].append({part["member_id"] for part in parts})
        call["outcome_on"] = None
        for part in parts:
            part["post_id"] = Post.objects.projects().get(title_lt=call["title_lt"]).pk
    for year, participants in expected.items():
        assert [{one.pk for one in post.participants} for post in Post.objects.projects_in(year)] == participants


def _check_the_counts_that_2_0_0_reported() -> None:
    counts = {}
    with translation.override("en"):
        for year in (2025, 2026):
            rows = {row.label: row.values[0] for row in summary_figure_rows(year)}
            counts[year] = (rows.get("Joint projects"), rows.get("Members that took part in something"))
    assert counts == {2025: (None, None), 2026: (1, 8)}


def _check_that_the_vocabulary_came(before: dict[str, list[dict]], now: dict[str, list[dict]]) -> None:
    """Check that the upgrade added the vocabulary without a trace in the members' history, and that it is searched."""
    assert Tag.objects.exclude(group=None).count() >= len(read_vocabulary(DEFAULT_FILE).terms)
    assert len(now["members_memberevent"]) == len(before["members_memberevent"])
    assert "pavyzdine-gamykla" in [member.slug for member in Member.objects.search("metalworking")]


def _check_that_waiting_emails_stay_while_justified(version: str) -> None:
    """Check that the upgrade recalls no waiting email, and that those to members go with their roles."""
    unsent = OutgoingMail.objects.unsent()
    count = unsent.count()
    check_unsent_emails()
    assert (unsent.count(), unsent.filter(roles__isnull=True).count()) == (count, 0)
    calls = unsent.filter(topic__startswith="question:", kind="please_vote")
    assert calls.exists() == (version not in BEFORE_QUESTIONS)
    with transaction.atomic():
        Member.objects.filter(status="active").update(status="suspended")
        check_unsent_emails()
        assert not calls.exists()
        transaction.set_rollback(True)


def _check_that_fees_can_be_charged() -> None:
    """Check that the lead coordinator switches fees on, and that an earlier member is charged and pays."""
    assert is_lead_coordinator(User.objects.get(email="coordinator@example.org"))
    desk = _client_of("coordinator")
    desk.post("/admin/fees/settings/", {"payee": "A", "iban": fees.IBAN, "days_to_pay": 30, "class-0-amount": "600"})
    fee = fees.fee(Member.objects.get(slug="pavyzdine-gamykla"))
    notice = fees.notice(fee)
    fees.payment(fee)
    assert notice.number in desk.get(f"/admin/log/?of=members.member:{fee.member_id}").text


def _check_that_open_votes_close_as_before() -> None:
    results = {}
    for question in Question.objects.filter(status="voting"):
        content = questions.closed(question).minutes.get().content
        results[question.pk] = (content["outcome"], content["count"]["for"], content["count"]["entitled"])
    assert results == {2: ("inquorate", 0, 17), 4: ("inquorate", 1, 17), 5: ("inquorate", 0, 19)}


def _check_that_open_applications_can_be_finished() -> None:
    """Take each of them to its end, by a vote or at a meeting. The archive's deadlines may have passed by now."""
    coordinator = User.objects.get(email="coordinator@example.org")
    left = {one.status: one for one in Application.objects.exclude(company_code="")}
    meetings.adopt("both")
    joining.submit(left["draft"], left["draft"].applicant)
    joining.record_answer(left["information_requested"], coordinator, "Atsakėme.")
    for status in ("draft", "information_requested", "lapsed"):
        meetings.decide(left[status], coordinator)
    balloting.open_voting(left["submitted"], coordinator)
    balloting.extend_after_restore(left["voting"], None, timezone.now())
    for status in ("submitted", "voting"):
        for name in ("aedilis", "baltled", "pazangios"):
            voting.cast_vote(left[status], User.objects.get(email=f"{name}@example.org"), "for")
    factories.past_deadline(left["voting"])
    balloting.close_voting(left["voting"], None)

    desk = _client_of("coordinator")
    for status in ("draft", "submitted", "information_requested", "voting", "lapsed"):
        take(desk, left[status], "admit", fee_class=FeeClass.objects.earliest("pk").pk)
        assert left[status].status == "admitted"
    take(desk, left["rejected"], "reject", reason="Kita sritis.")
    assert left["rejected"].public_status == "rejected"


def _check_that_an_applicant_owes_what_it_was_asked() -> None:
    application = Application.objects.get(applicant__email="stiklas@example.org")
    assert (application.fee_stage, application.papers_stage) == ("awaited", "done")
    FeeSettings.objects.update(entry_fee=500)
    take(_client_of("coordinator"), application, "admit", paid="0")
    assert application.member.fees.get(kind="entry").amount == 300


def _check_that_a_question_can_be_decided() -> None:
    """Check that an earlier member's representative votes, and that the rule for admissions stays."""
    rule = DecisionRule.current()
    question = questions.opened(User.objects.get(email="coordinator@example.org"))
    member = Member.objects.get(slug="pavyzdine-gamykla")
    voting.cast_vote(question, User.objects.get(email="member@example.org"), "for", member=member)
    [minutes] = questions.closed(question).minutes.listed()
    assert minutes.content["count"]["for"] == 1
    assert _client_of("member").get(minutes.files[0]["url"]).getvalue().startswith(b"%PDF")
    assert DecisionRule.current() == rule
    assert broken_seal_times() == []


def _check_what_came_with_1_1_0(version: str) -> None:
    """Check the waiting list's order, that members-only files stay private, and the emails of events and calls."""
    event = Post.objects.get(slug="suvirinimo-mokymai")
    assert [row.name for row in event.registrations.coming()] == ["Rūta Žilė", "Ona Liepaitė"]
    assert [row.name for row in event.registrations.waiting()] == ["Mary Smith", "Petras Klevas"]

    member = _client_of("member")
    assert member.get(PICTURE).getvalue().startswith(b"RIFF")
    assert member.get(FILE).getvalue().startswith(b"%PDF")
    outsider = _client_of("applicant")
    assert [outsider.get(path).status_code for path in (FOR_MEMBERS, PICTURE, FILE)] == [404, 404, 404]

    call = Post.objects.get(slug="bendras-stendas")
    to_interested = OutgoingMail.objects.filter(series=call_emails.call_series_key(call))
    assert Counter(mail.status for mail in emails_announcing_post(event)) == {"sent": 8}
    assert Counter(mail.status for mail in emails_announcing_post(call)) == {"sent": 8}
    # The emails that waited in the archive of 1.1.0 were delivered while the next archive was made.
    later = "queued" if version == "1.1.0" else "sent"
    assert Counter(mail.status for mail in emails_to_participants(event)) == Counter(["sent"] * 3 + [later] * 5)
    assert Counter(mail.status for mail in to_interested) == Counter(["sent"] * 3 + [later] * 3)


def _check_what_came_with_1_2_0() -> None:
    """Check that a recorded bank statement is still recognised, and that an issued notice still has its PDF."""
    again = match_entries(read(STATEMENT.read_bytes()).entries)
    assert (again.recorded, again.preselected()) == (4, [])

    member = _client_of("member")
    page = html.fromstring(member.get("/mano-organizacija/pavyzdine-gamykla/mokesciai/").text)
    [notice] = page.xpath("//a[contains(., 'MP-2026-009')]/@href")
    assert member.get(notice).getvalue().startswith(b"%PDF")


def _check_what_came_with_2_1_0() -> None:
    """Check what no page shows on every date: who cannot come, and each edition of the waiting newsletter."""
    event = Post.objects.get(slug="nariu-isvyka-i-panevezi")
    assert [answer.member.slug for answer in event.answers.all()] == ["trys-sluoksniai"]
    texts = {mail.to: mail.text for mail in Mailing.objects.get(subject_lt="Sausio naujienlaiškis").mails()}
    assert [FOR_MEMBERS in texts[f"{name}@example.org"] for name in ("member", "skaitytoja")] == [True, False]


@pytest.mark.parametrize("released", ARCHIVES, ids=lambda path: path.name)
def test_its_data_are_all_there(released, django_db_setup, django_db_blocker, tmp_path, monkeypatch, settings):
    version = released.name.removesuffix(".tar.xz")
    archive, before, load = tmp_path / "released.tar", {}, restoring.load_database_dump
    archive.write_bytes(lzma.decompress(released.read_bytes()))
    with archive.open("rb") as file:
        manifest = verify_archive(file)
    assert {table for table, rows in manifest.rows.items() if not rows} <= EMPTY.keys()

    def load_and_look(*arguments):
        load(*arguments)
        if version != "1.3.0":  # That release could not store these phrases.
            add_member_in_any_release("Langai", LISTS)
        before.update(contents())

    monkeypatch.setattr(restoring, "load_database_dump", load_and_look)
    # The desk offers only the reports of recent years, and the archives' years stay the same.
    monkeypatch.setattr("cluster_portal.reports.permissions.YEARS", 100)
    # A backup says which body admits members, whatever this server would begin with.
    settings.ADMITTING_BODY = "board"
    with django_db_blocker.unblock():
        new_schema = schema()
        with restorable(tmp_path, archive) as _portal:
            assert schema() == new_schema
            now = contents()
            # Restoring updates the heartbeat, and any migration that writes data changes `public_mark`.
            del before["operations_heartbeat"], before["public_mark"]
            # The record of off-site copies belongs to a server, so a restore leaves the archive's behind.
            assert not any(row in now["operations_offsitecopy"] for row in before.pop("operations_offsitecopy", []))
            if version in BEFORE_FEES:
                _expect_fees_area(before["members_user"])
            emailed = "\n".join(content["text"] for content in before["mail_content"])
            _expect_conversions(before)
            if version in BEFORE_PROJECTS:
                if "news_callpartner" in before:
                    _expect_outcomes_as_projects(before)
                _expect_group_of_vehicles(before)
            _expect_newer_wordings(before["members_tag"], now["members_tag"])
            _expect_later_calendar_versions(before["news_post"], now["news_post"])
            assert {table: rows for table in before if (rows := lost(before[table], now[table]))} == {}
            _check_that_the_vocabulary_came(before, now)
            _check_that_waiting_emails_stay_while_justified(version)
            assert not TagCoverage.objects.filter(as_offer=None).exists()
            files = {
                name: sha256(upload_storages().read(name) or b"").hexdigest() for name in manifest.parts if name != DUMP
            }
            assert files == {name: manifest.parts[name][1] for name in files}
            assert [*lacking(version), *refused_links(emailed)] == []
            if version != "1.0.0":  # Each archive is made from the one before it.
                _check_what_came_with_1_1_0(version)
            assert all(
                build_minutes_text(minutes, "lt") for minutes in Minutes.objects.all()
            )  # An admission renders the minutes again, so old ones must still render.
            if version in BEFORE_FEES:
                _check_that_fees_can_be_charged()
            else:
                _check_what_came_with_1_2_0()
            if version not in BEFORE_PROJECTS:
                _check_what_came_with_2_1_0()
            if version == "2.0.0":
                _check_the_counts_that_2_0_0_reported()
            if version == "1.5.0":
                _check_that_open_votes_close_as_before()
                _check_that_open_applications_can_be_finished()
            if version == "1.6.0":
                _check_that_an_applicant_owes_what_it_was_asked()
            _check_that_a_question_can_be_decided()
            second_factors = Authenticator.objects.filter(type=Authenticator.Type.TOTP)
            assert [SecondFactorAdapter().decrypt(app.data["secret"]) for app in second_factors] != []
            checks = {*CHECKS, *OF_DATABASE} - {background_work.backup}  # The last backup is as old as the archive.
            assert [found for found in run_health_checks(checks) if found.state == State.FAULT] == []
