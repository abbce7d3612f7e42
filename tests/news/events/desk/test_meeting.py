"""Tests of the count of members at the door, and of the sheet that lists them all."""

from io import BytesIO

import pytest
from pypdf import PdfReader

from members.desk.merging import merge_members
from members.models import MembershipStep
from news.events.desk import downloads, meeting
from news.models import Registration
from tests.support import factories
from tests.support.news.moments import at
from tests.support.news.posts import desk_url

pytestmark = pytest.mark.django_db
JOINED = at(1, 0).date()


@pytest.fixture
def event(db, clock):
    """Return an event without guests that is under way. It ends on 14 May at 13:00."""
    event = factories.event(admits_guests=False)
    clock.set_to(at(14, 11))
    return event


def arrive(event, member, **fields) -> Registration:
    return Registration.objects.create(post=event, member=member, name="Ona", status="coming", attended=True, **fields)


def sentence(event) -> str:
    turnout = meeting.count_members(event)
    assert turnout
    return turnout.sentence


def test_each_active_member_counts_once_and_nobody_else_does(event, desk):
    alfa, namesake, _absent = (factories.member("Alfa") for _ in range(3))
    inactive = [factories.member(status=status) for status in ("suspended", "former", "mistake")]
    for member in (alfa, alfa, namesake, None, *inactive):
        arrive(event, member)
    page = desk.get(desk_url(event)).text
    assert "Dalyvauja 2 nariai iš 3." in page
    assert page.count("neįskaičiuojama į aktyvius narius") == 3


def test_members_are_not_counted_before_the_day_or_with_guests(event):
    assert meeting.count_members(factories.event("kitas", admits_guests=False)) is None
    event.admits_guests = True
    assert meeting.count_members(event) is None


@pytest.mark.parametrize("words", ["0 narių", "1 narys", "2 nariai", "11 narių", "21 narys"])
def test_the_noun_agrees_with_the_number(words):
    turnout = meeting.MemberTurnout(set(range(24)), int(words.split()[0]), is_over=False)
    assert turnout.sentence == f"Dalyvauja {words} iš 24."


def test_a_member_is_here_until_its_last_tick_is_taken_back(event, desk):
    alfa = factories.member()
    for row, words in [(arrive(event, alfa), "1 narys"), (arrive(event, alfa), "0 narių")]:
        answer = desk.post(desk_url(event, "attendance/"), {"absent": row.pk}, HTTP_ACCEPT="application/json").json()
        assert answer["turnout"] == f"Dalyvauja {words} iš 1."
        assert answer["turnout"] in answer["message"]


def test_a_person_is_added_again_for_a_second_member(event, desk):
    arrive(event, factories.member(), email="ona@example.org")
    desk.post(desk_url(event, "add-person/"), {"name": "Ona", "member": factories.member().pk})
    assert sentence(event) == "Dalyvauja 2 nariai iš 2."


@pytest.mark.parametrize(
    ("status", "steps", "counts"),
    [
        ("suspended", [], False),
        ("active", [("return", at(15, 9))], False),
        ("suspended", [("suspend", at(10, 9)), ("suspend", at(15, 9))], True),
        ("suspended", [("suspend", at(15, 9))], True),
        ("suspended", [("suspend", at(14, 15))], True),
        ("active", [("suspend", at(10, 9)), ("return", at(15, 9))], False),
        ("former", [("suspend", at(10, 9)), ("return", at(11, 9)), ("end", at(15, 9))], True),
        ("former", [("suspend", at(10, 9)), ("end", at(15, 9))], False),
        ("former", [("end", at(14, 9))], False),
        ("former", [("end", at(14, 15))], True),
        ("active", [("end", at(10, 9)), ("readmit", at(14, 15))], False),
        ("active", [("end", at(15, 9)), ("readmit", at(16, 9))], True),
    ],
)
def test_a_past_event_counts_those_that_were_active_at_its_end(event, clock, status, steps, counts):
    member = factories.member(status=status, joined_on=dict(steps).get("readmit", at(1, 0)).date())
    for kind, moment in steps:
        MembershipStep.objects.create(member=member, kind=kind, day=moment.date(), made_at=moment, joined_on=JOINED)
    clock.set_to(at(20, 9))
    assert (member.pk in meeting.counted_member_pks(event)) == counts


def test_a_member_that_is_entered_afterwards_counts_only_if_it_had_joined_before(event, clock):
    clock.set_to(at(20, 9))
    members = [factories.member(joined_on=day) for day in (JOINED, at(14, 0).date(), at(15, 0).date(), None)]
    assert meeting.counted_member_pks(event) == {members[0].pk}


def test_merged_records_count_as_one(event, clock, coordinator):
    kept, duplicate = factories.member(), factories.member()
    arrive(event, duplicate)
    clock.set_to(at(20, 9))
    merge_members(kept, duplicate, {}, coordinator)
    assert sentence(event) == "Dalyvavo 1 narys iš 1."


def test_a_member_that_has_left_since_is_added_from_the_signed_sheet(event, clock, desk):
    member = factories.member(status="former", joined_on=JOINED)
    clock.set_to(at(14, 15))
    MembershipStep.objects.create(member=member, kind="end", day=at(14, 0).date(), made_at=at(14, 15), joined_on=JOINED)
    assert sentence(event) == ""
    desk.post(desk_url(event, "add-person/"), {"name": "Ona", "member": member.pk})
    assert sentence(event) == "Dalyvavo 1 narys iš 1."


def test_the_sheet_lists_every_active_member_and_tells_equal_names_apart(event, desk):
    arrive(event, factories.member("Žara"))
    factories.member("Alfa", company_code="123456789")
    factories.member("Alfa", number=7)
    factories.member("Beta", status="suspended")
    sheet = desk_url(event, "participants.pdf?list=members")
    assert sheet in desk.get(desk_url(event)).text
    text = " ".join(PdfReader(BytesIO(desk.get(sheet).content)).pages[0].extract_text().split())
    assert "Parašas 1 Alfa (123456789) 2 Alfa (nario Nr. 7) 3 Žara Organizatoriaus" in text


def test_the_total_says_that_it_lacks_members_imported_later_without_a_joining_date(event, clock):
    arrive(event, factories.member())
    clock.set_to(at(20, 9))
    for day in (None, None, at(15, 0).date()):
        factories.member(joined_on=day)
    assert sentence(event) == "Dalyvavo 1 narys iš 1. Neįskaičiuota narių, kurių įstojimo data nežinoma: 2."
    assert "nežinoma: 2." in PdfReader(BytesIO(downloads.members_sheet_pdf(event))).pages[0].extract_text()


def test_a_member_that_is_typed_as_a_guests_organisation_must_be_chosen(event, desk):
    member = factories.member("Žara")
    typed = {"name": "Ona", "organisation": "UAB „zara“"}
    assert "Žara yra narys" in desk.post(desk_url(event, "add-person/"), typed).text
    desk.post(desk_url(event, "add-person/"), {**typed, "member": member.pk})
    desk.post(desk_url(event, "add-person/"), {"name": "Jonas", "organisation": "Ministerija"})
    assert dict(event.registrations.values_list("name", "member")) == {"Ona": member.pk, "Jonas": None}
