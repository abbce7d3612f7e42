"""Tests of what the minutes on a question state."""

import hashlib
import io
import re
from datetime import timedelta

import pghistory
import pytest
from django.contrib.admin.models import LogEntry
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone, translation
from pypdf import PdfReader

from applications.minutes import CLUSTER_FIELDS, _build_minutes_content
from applications.minutes_text import build_minutes_text, format_iso_datetime
from applications.privacy import _minutes_naming_user_filter
from applications.questions.minutes import _changes_of_roll
from applications.questions.workflow import ask_again, remove_paper_vote
from applications.workflow import balloting, voting
from cluster_portal.identity.models import Identity
from cluster_portal.mail import outbox
from members.desk.merging import describe_merge_obstacles, merge_members
from members.models import Member, MemberInvitation, User
from members.privacy.erasure import anonymise
from tests.support import factories
from tests.support.applications.questions import closed, emails, member_with_owner, opened, pdf
from tests.support.clock import in_days
from tests.support.members.steps import apply_step_by_kind

pytestmark = pytest.mark.django_db


def read_minutes(question):
    """Close the vote, and return the English text of its minutes with the sections by their headings."""
    words = build_minutes_text(closed(question).minutes.get(), "en")
    return words | {section["heading"]: section for section in words["sections"]}


def record(question, coordinator, choices):
    voting.record_votes(question, coordinator, choices, timezone.localdate(), "Raštas Nr. 1")


def test_the_minutes_state_what_was_decided_by_whom_and_by_which_rule(coordinator, founders):
    question = opened(coordinator, text="1. Pritarti.\n\n2. #panic()", files=[pdf()], is_example=True)
    for founder, choice in zip(founders, ["for", "for", "against", "abstain"], strict=False):
        voting.cast_vote(question, founder.voter, choice)
    words = read_minutes(question)
    assert (words["subject"], words["Resolved"]["text"]) == (question.title, "1. Pritarti.\n\n2. #panic()")
    assert words["title"].startswith("Minutes of the general meeting’s written vote")
    assert words["example"].startswith("Example")
    assert words["decision"]["sentence"] == "The decision passed."
    first_page = PdfReader(io.BytesIO(question.minutes.get().pdf_en)).pages[0].extract_text()
    assert f"Biudžetas.pdf\nSHA-256: {hashlib.sha256(pdf().content.read()).hexdigest()}" in first_page
    assert dict(words["How the vote was held"]["facts"])["Entitled to vote"].startswith("All active members")
    assert words["Quorum and majority"]["sentences"][0].startswith("At least 3 of 5 must take part")
    assert words["Quorum and majority"]["sentences"][1].endswith("fails on a tie.")
    assert words["Count"]["figures"] == ["5", "2", "1", "1", "1"]
    assert re.findall("founder|applica|recus", str(words).lower()) == []
    lithuanian = str(build_minutes_text(question.minutes.get(), "lt")).lower()
    assert re.findall("steigėj|prašym|nusišal|priėmim", lithuanian) == []


def test_the_minutes_align_the_columns_of_a_pasted_table(coordinator):
    member_with_owner()
    question = closed(opened(coordinator, text="Biudžetas:\nRenginiai ir mokymai\t4100\tnauja\nNuoma\t7300\nViskas."))
    page = PdfReader(io.BytesIO(question.minutes.get().pdf_lt)).pages[0].extract_text(extraction_mode="layout")
    columns = {line.index(amount) for line in page.splitlines() for amount in ("4100", "7300") if amount in line}
    assert len(columns) == 1
    assert "|" not in page
    assert "Viskas." in page


def test_a_repeated_vote_cites_the_first_and_both_are_numbered_with_admissions(applicant, coordinator, founders):
    admission = factories.approved(applicant, coordinator, founders).minutes.get()
    first = opened(coordinator, files=[pdf()])
    assert read_minutes(first)["decision"]["sentence"] == "The decision did not pass, because too few took part."
    second = ask_again(first, coordinator, in_days(7))
    voting.cast_vote(second, founders[0].voter, "against")
    words = read_minutes(second)
    assert second.minutes.get().sequence == admission.sequence + 2
    assert first.minutes.get().number in dict(words["How the vote was held"]["facts"])["Repeated vote"]
    assert words["decision"]["sentence"] == "The decision did not pass."
    assert "quorum" not in words["decision"]["grounds"]
    assert words["Count"]["sentences"] == ["1 of 5 took part; no quorum was needed."]
    assert len(words["Files of the proposed decision"]["files"]) == 1
    assert (words["Proposed decision"]["text"], "Resolved" in words) == (first.text, False)


@pytest.mark.parametrize(
    ("known", "line"),
    [
        ({}, ""),
        ({"postal_address": "Sodų g. 1"}, "Sodų g. 1"),
        (
            {"official_name_lt": "Asociacija „A“", "company_code": "305", "seat": "Upės g. 2", "postal_address": "B"},
            "Asociacija „A“, legal entity code 305, registered office: Upės g. 2",
        ),
    ],
)
def test_the_minutes_name_the_cluster_as_it_was_known_when_they_were_issued(coordinator, founders, known, line):
    unknown = dict.fromkeys(CLUSTER_FIELDS, "")
    Identity.objects.update(**unknown | known)
    minutes = closed(opened(coordinator, electorate="founders")).minutes.get()
    Identity.objects.update(company_code="999")
    words = build_minutes_text(minutes, "en")
    assert words["particulars"] == line
    assert words["title"].startswith("Minutes of the founders’ written vote")


def test_equal_names_are_told_apart_and_a_member_that_has_left_is_marked(coordinator):
    stays, leaves = (member_with_owner("Alfa", factories.person(first_name="Ona", last_name="Ūla")) for _ in range(2))
    question = opened(coordinator)
    for member in (stays, leaves):
        voting.cast_vote(question, member.owner, "for")
    Member.objects.filter(pk=leaves.pk).update(status="suspended")
    rows = {names[-1]: lines[1:] for names, _vote, lines in read_minutes(question)["Votes"]["votes"]}
    assert rows[f"Member no. {stays.number}"] == [f"Cast by: Ona Ūla (portal user no. {stays.owner.pk})"]
    assert rows[f"Member no. {leaves.number}"] == [
        f"Cast by: Ona Ūla (portal user no. {leaves.owner.pk})",
        "No longer an active member when voting closed; it stays in the count.",
    ]


def test_the_course_has_everything_by_which_the_desk_could_sway_the_vote(coordinator, founders):
    alfa, beta, gama = map(member_with_owner, ["Alfa", "Beta", "Gama"])
    question = opened(coordinator)
    with translation.override("en"):
        first_deadline = format_iso_datetime(question.ballot.closes_at.isoformat())
    balloting.extend_voting(question, coordinator, 3, "Šventės.")
    record(question, coordinator, {alfa: "for", beta: "for", gama: "for"})
    remove_paper_vote(question, coordinator, alfa)
    voting.object_to_vote(question, beta.owner, "Nebalsavome.")
    record(question, coordinator, {beta: "for"})
    voting.object_to_vote(question, gama.owner, "Ne mūsų raštas.")
    role = alfa.representatives.create(user=factories.person(), role="owner")
    User.objects.filter(pk=gama.owner.pk).update(email="kitas@example.org")
    balloting.call_new_voters(question, None)
    role.delete()
    words = read_minutes(question)
    assert dict(words["How the vote was held"]["facts"])["Manner of voting"].endswith("and on paper")
    course = [text for _time, text in words["Course of the ballot"]["facts"][1:-1]]
    expected = [
        f"Reason: Šventės.\nEarlier deadline: {first_deadline}",
        f"removed the paper vote of Alfa (member no. {alfa.number}) as recorded by mistake",
        "Objection: Nebalsavome.",
        "was appointed main representative of Alfa",
        "The email address of",
    ]
    for part, text in zip(expected, course, strict=True):
        assert part in text
    assert question.minutes.filter(_minutes_naming_user_filter(role.user)).exists()
    ((vote, lines),) = [row[1:] for row in words["Votes"]["votes"] if row[0][0] == "Gama"]
    assert vote == "Not counted"
    assert re.fullmatch(r"The member objected on .+: Ne mūsų raštas\.", lines[-1])


def test_more_votes_need_no_more_queries(coordinator, founders):
    counts = []
    for voters in (founders[:1], founders):
        question = opened(coordinator)
        record(question, coordinator, dict.fromkeys(voters, "for"))
        for founder in voters:
            remove_paper_vote(question, coordinator, founder)
            voting.cast_vote(question, founder.voter, "for")
        question = closed(question)
        with CaptureQueriesContext(connection) as queries:
            _build_minutes_content(question, question.ballot)
        counts.append(len(queries))
    assert counts[0] == counts[1]


def test_a_suspension_that_was_lifted_during_the_vote_is_in_the_minutes_without_its_reason(coordinator, clock):
    member = member_with_owner("Alfa")
    # The history has the time at which the test's transaction began.
    clock.move(hours=-1)
    question = opened(coordinator)
    clock.move(hours=2)
    for step in ("suspend", "return"):
        apply_step_by_kind(member, step, coordinator, reason="Skola")
    assert [line for _moment, line in read_minutes(question)["Course of the ballot"]["facts"][1:-1]] == [
        f"Alfa (member no. {member.number}) is no longer an active member, and cannot vote.",
        f"Alfa (member no. {member.number}) is an active member again.",
    ]


def test_the_end_of_a_merged_duplicate_is_not_reported_of_the_member_that_stays(coordinator, clock):
    member = member_with_owner()
    clock.move(hours=-1)
    question = opened(coordinator)
    clock.move(hours=2)
    duplicate = factories.member()
    apply_step_by_kind(duplicate, "end", coordinator, reason="Dublikatas")
    assert not describe_merge_obstacles(member, duplicate)
    merge_members(member, duplicate, {}, coordinator)
    assert "no longer an active member" not in str(read_minutes(question))


def test_a_call_that_was_discarded_after_a_restore_may_have_been_sent(coordinator):
    member_with_owner()
    question = opened(coordinator)
    outbox.discard(emails(question, "please_vote"))
    assert "no invitation" not in str(read_minutes(question))


def test_erasing_a_person_does_not_take_their_appointment_out_of_the_minutes(coordinator):
    member = member_with_owner()
    question = opened(coordinator)
    person = member.representatives.create(user=factories.person("ona@example.org"), role="owner").user
    balloting.call_new_voters(question, None)
    anonymise(person, coordinator)
    words = str(read_minutes(question))
    assert f"(portal user no. {person.pk}) was appointed" in words
    assert "ona@" not in words


@pytest.mark.parametrize("lost", ["bodies", "person", "invitation"])
def test_a_member_is_said_to_have_had_no_call_only_if_that_is_certain(coordinator, lost):
    called, recalled = map(member_with_owner, ["Alfa", "Beta"])
    factories.member("Gama", contact_email="info@gama.example")
    factories.member("Zeta", contact_email="")
    question = opened(coordinator)
    calls = emails(question, "please_vote")
    calls.filter(to=recalled.owner.email).recall()
    calls.update(status="sent", sent_at=timezone.now())
    calls.delete_bodies()
    if lost == "person":
        called.representatives.all().delete()
        anonymise(called.owner, coordinator)
    if lost == "invitation":
        MemberInvitation.objects.all().delete()
    rows = read_minutes(question)["Votes"]["votes"]
    uncalled = [names[0] for names, _vote, lines in rows if "no invitation" in str(lines)]
    assert uncalled == (["Beta", "Zeta"] if lost == "bodies" else [])


@pytest.mark.parametrize("is_own", [True, False])
@pytest.mark.parametrize("kind", ["owner", "voter"])
def test_an_appointment_says_who_made_it_and_whether_it_gave_no_vote(coordinator, clock, kind, is_own):
    member = factories.member(is_founder=kind == "voter")
    # The history has the time at which the test's transaction began.
    clock.move(hours=-1)
    question = opened(coordinator)
    clock.move(hours=2)
    with pghistory.context(user=coordinator.pk, url="/admin/"):
        role = member.representatives.create(user=coordinator if is_own else factories.person(), role=kind)
    balloting.call_new_voters(question, None)
    with pghistory.context(user=factories.person().pk):
        member.representatives.filter(pk=role.pk).update(role="editor")
    course = str(read_minutes(question)["Course of the ballot"])
    assert f"Appointed by: {coordinator} (portal user no. {coordinator.pk})" in course
    assert ("could not vote" in course) == is_own
    assert question.minutes.filter(_minutes_naming_user_filter(coordinator)).exists()


def test_changes_of_the_roll_keep_their_own_times_when_they_are_announced_late(coordinator):
    alfa = member_with_owner("Alfa")
    question = opened(coordinator)
    role = alfa.representatives.create(user=factories.person(), role="owner")
    User.objects.filter(pk=alfa.owner.pk).update(email="kitas@example.org")
    LogEntry.objects.log_actions(coordinator.pk, [alfa.owner], 2, [{"changed": {"fields": ["email address"]}}])
    balloting.call_new_voters(question, None)
    appointed_at = role.events.get().pgh_created_at
    # The history has the time at which the test's transaction began.
    question.ballot.opened_at = appointed_at
    question.roll.exclude(announced_at=None).update(announced_at=appointed_at + timedelta(days=5))
    assert {event["event"]: event["at"] for event in _changes_of_roll(question)} == {
        "representative_appointed": appointed_at.isoformat(),
        "address_changed": LogEntry.objects.get().action_time.isoformat(),
    }
