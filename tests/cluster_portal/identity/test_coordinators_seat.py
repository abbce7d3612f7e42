"""Tests of setting up a board or a council, whose coordinating member needs no seat."""

import pytest

from cluster_portal.identity.cluster_file import FileRefused, load
from cluster_portal.identity.models import Identity
from members.desk.merging import describe_merge_obstacles
from members.desk.mistakes import EnteredByMistake
from members.desk.steps.founders import AppointCoordinator, RevokeFounderStatus
from members.models import Member
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.identity.set_up import ADDRESS, SUBMITTED
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
COUNCIL = SUBMITTED | {"admitting_body": "council", "vocabulary": "false"}
WITHOUT_SEAT = COUNCIL | {"coordinator": "Biuras", "coordinator_has_no_seat": "on"}


@pytest.fixture
def desk(client, superuser):
    client.force_login(superuser)
    return client


@pytest.mark.parametrize("chosen", ["founders", "board"])
def test_the_set_up_proposes_the_settings_body_and_stores_the_chosen_one(bare, desk, settings, chosen):
    settings.ADMITTING_BODY = "board"
    assert filled_in(desk.get(ADDRESS), "founders")["admitting_body"] == "board"
    desk.post(ADDRESS, COUNCIL | {"admitting_body": chosen})
    assert Identity.objects.get().admitting_body == chosen


@pytest.mark.parametrize(
    "changes", [{"coordinator_has_no_seat": ""}, {"admitting_body": "founders"}, {"coordinator": "beržo baldai"}]
)
def test_the_set_up_refuses_a_coordinator_whose_seat_is_unclear(bare, desk, changes):
    assert list(desk.post(ADDRESS, WITHOUT_SEAT | changes).context["form"].errors) == ["coordinator"]


def test_a_coordinator_without_a_seat_is_neither_published_nor_counted_as_having_one(bare, desk):
    start_page = desk.post(ADDRESS, WITHOUT_SEAT, follow=True)
    assert "Importuokite narių sąrašą" in start_page.text
    assert "Pakvieskite narius" in start_page.text
    assert "Įrašykite tarybos narių" not in start_page.text
    member = Member.objects.get(is_coordinator=True, is_founder=False, name="Biuras")
    assert "Klasterio koordinatorius" in desk.get(member.get_absolute_url()).text
    facts, _heading, seats = markup(desk.get("/en/about/")).partition('id="founders"')
    assert "Biuras" in facts
    assert "Biuras" not in seats.partition("</section>")[0]
    assert "2 of" in seats
    assert "coordinates the cluster" in EnteredByMistake.obstacle(member)
    assert "First appoint" in describe_merge_obstacles(Member.objects.founders().first(), member)[0]


def test_a_file_names_a_coordinator_without_a_seat_only_with_a_board_or_a_council(bare):
    names = {"name_lt": "Sveikata", "name_genitive_lt": "Sveikatos", "name_en": "Health"}
    file = {
        "key": "sveikata",
        "vocabulary": False,
        "coordinator": "biuras",
        "identity": names | {"admitting_body": "board"},
        "founders": {"alfa": {"name": "Alfa"}},
        "members": {"biuras": {"name": "Biuras"}},
    }
    for changes, place in (
        ({"identity": names}, "coordinator"),
        ({"coordinator": ["biuras"]}, "coordinator"),
        ({"founders": {}}, "founders"),
        ({"identity": names | {"admitting_body": "valdyba"}}, "identity.admitting_body"),
    ):
        with pytest.raises(FileRefused) as refusal:
            load(file | changes)
        assert [fault.place for fault in refusal.value.faults] == [place]
    load(file)
    assert Identity.objects.get().admitting_body == "board"
    assert Member.objects.get(is_coordinator=True, is_founder=False).name == "Biuras"


@pytest.mark.parametrize(("body", "needs_seat"), [("founders", True), ("board", False)])
def test_the_desk_requires_a_seat_only_among_founders(founders, body, needs_seat):
    Identity.objects.update(admitting_body=body)
    assert bool(RevokeFounderStatus.obstacle(Member.objects.get(is_coordinator=True))) == needs_seat
    assert bool(AppointCoordinator.obstacle(factories.member())) == needs_seat
    assert AppointCoordinator.obstacle(factories.member(status="suspended"))
