"""Tests of a cluster that has no coordinating member."""

from datetime import date

import pytest

from cluster_portal.identity.cluster_file import FileRefused, load
from cluster_portal.identity.models import Identity
from members.models import Member
from tests.support.identity.desk import faults, save, stored
from tests.support.identity.set_up import ADDRESS, SUBMITTED
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
OFFICE = {"company_code": "305000001", "seat": "Sodų g. 1, Birštonas", "contact_email": "biuras@example.org"}
NAMES = {"name_lt": "Sveikata", "name_genitive_lt": "Sveikatos", "name_en": "Health"}
FILE = {"key": "sveikata", "vocabulary": False, "identity": NAMES | OFFICE, "founders": {"alfa": {"name": "Alfa"}}}


@pytest.fixture
def desk(client, superuser):
    client.force_login(superuser)
    return client


def test_the_set_up_asks_for_the_details_that_the_pages_then_show(bare, desk):
    typed = SUBMITTED | {"coordinator": "", "vocabulary": "false"}
    assert set(desk.post(ADDRESS, typed).context["form"].errors) == set(OFFICE)
    desk.post(ADDRESS, typed | OFFICE | {"official_name_lt": "Asociacija „Mediena“"})
    assert not Member.objects.filter(is_coordinator=True).exists()
    for path in ("/apie/", "/en/personal-data/"):
        page = markup(desk.get(path)).partition("<main")[2].partition("</main>")[0]
        assert [words for words in ("Asociacija „Mediena“", *OFFICE.values()) if words not in page] == []
        assert "koordinuoja" not in page


@pytest.mark.parametrize(
    ("changes", "places"),
    [
        ({"identity": NAMES | OFFICE | {"seat": " "}}, ["identity.seat"]),
        ({"founders": {}}, ["founders"]),
        ({"coordinator": "beta"}, ["coordinator"]),
    ],
)
def test_an_incomplete_file_is_refused(bare, changes, places):
    with pytest.raises(FileRefused) as refusal:
        load(FILE | changes)
    assert [fault.place for fault in refusal.value.faults] == places


@pytest.mark.parametrize(("body", "joined_on"), [("founders", date(2013, 5, 6)), ("board", None)])
def test_only_a_real_founder_is_taken_to_have_joined_on_the_first_day(bare, settings, body, joined_on):
    settings.ADMITTING_BODY = body
    load(FILE | {"identity": NAMES | OFFICE | {"formed_on": date(2013, 5, 6)}})
    assert Member.objects.get().joined_on == joined_on


def test_the_role_ends_only_while_the_cluster_has_its_own_details(desk, founders):
    member = Member.objects.get(is_coordinator=True)
    step = f"/admin/members/member/{member.pk}/step/stand-down/"
    Identity.objects.update(**OFFICE)
    save(desk, "names", seat="")
    assert "Pirmiausia įrašykite jo kodą" in markup(desk.post(step, follow=True))
    assert member.name in markup(desk.get("/asmens-duomenys/"))

    save(desk, "names", **OFFICE)
    desk.post(step, follow=True)
    assert member.name not in markup(desk.get("/asmens-duomenys/"))
    assert member.steps.get().kind == "stand-down"
    assert member in Member.objects.founders()

    assert set(faults(save(desk, "names", **dict.fromkeys(OFFICE, "")))) == set(OFFICE)
    assert stored(*OFFICE) == tuple(OFFICE.values())
