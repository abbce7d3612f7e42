"""Tests of adding, renaming, reordering and deleting areas of activity at the desk."""

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from lxml import html

from cluster_portal.base.forms.changes import format_field_value
from cluster_portal.base.required import require_not_none
from members.models import Area, AreaEvent, Member, MemberAreaEvent, Representative
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.processes import after

pytestmark = pytest.mark.django_db
LIST = "/admin/members/area/"
ADD = "/admin/members/area/add/"
NEW = {"name_lt": "Žaliasis vandenilis", "name_en": "Green hydrogen", "description_lt": "", "description_en": ""}


def change(area: Area) -> str:
    return reverse("admin:members_area_change", args=[area.pk])


def delete(area: Area) -> str:
    return reverse("admin:members_area_delete", args=[area.pk])


def record(desk, area: Area, **changes) -> dict:
    """Return the POST data of the area's admin form, with `changes` applied."""
    return filled_in(desk.get(change(area)), "name_lt") | changes


def test_a_new_area_gets_an_address_comes_last_and_is_a_choice_at_once(desk, coordinator, applicant):
    assert desk.post(ADD, NEW).status_code == 302
    area = require_not_none(Area.objects.last())
    assert (area.slug, area.name_en) == ("zaliasis-vandenilis", "Green hydrogen")
    event = AreaEvent.objects.get(pgh_obj=area)
    assert (event.pgh_label, event.pgh_context.metadata["user"]) == ("insert", coordinator.pk)
    assert "Žaliasis vandenilis" in desk.get("/apie/").content.decode()
    draft = factories.application(applicant)
    desk.force_login(applicant)
    page = desk.get(reverse("applications:section", args=[draft.pk, "activity"])).content.decode()
    assert f'value="{area.pk}"' in page


def test_an_area_has_a_name_in_both_languages_that_no_other_has(desk):
    used = require_not_none(Area.objects.first())
    for typed, refusal in (
        ({"name_en": ""}, "Įrašykite anglišką pavadinimą."),
        ({"name_lt": " "}, "Įrašykite lietuvišką pavadinimą."),
        ({"name_lt": used.name_lt.upper()}, "Taip jau vadinasi kita sritis."),
        ({"name_en": used.name_en.lower()}, "Taip jau vadinasi kita sritis."),
    ):
        assert refusal in desk.post(ADD, NEW | typed).content.decode(), typed
    assert not Area.objects.filter(slug="zaliasis-vandenilis").exists()


def test_an_area_keeps_its_address_when_it_is_renamed_and_another_gets_another(desk):
    desk.post(ADD, NEW)
    area = require_not_none(Area.objects.last())
    renamed = record(desk, area, name_lt="Vandenilis", name_en="Hydrogen")
    assert desk.post(change(area), renamed).status_code == 302
    area.refresh_from_db()
    assert (area.name_lt, area.slug) == ("Vandenilis", "zaliasis-vandenilis")
    assert list(area.events.order_by("pgh_id").values_list("pgh_label", "name_en")) == [
        ("insert", "Green hydrogen"),
        ("update", "Hydrogen"),
    ]
    desk.post(ADD, NEW)
    assert require_not_none(Area.objects.last()).slug == "zaliasis-vandenilis-2"


@pytest.mark.django_db(transaction=True)
def test_of_two_who_give_one_name_at_once_the_second_is_told(coordinator, client):
    client.force_login(coordinator)
    first = Area(slug="kita", name_lt=NEW["name_lt"], name_en="Other", position=9)
    answer = after(first.save, lambda: client.post(ADD, NEW))
    assert "Taip jau vadinasi kita sritis." in answer.content.decode()


def test_the_order_is_changed_on_the_list(desk):
    before = list(Area.objects.all())
    rows = {
        "_save": "",
        "form-TOTAL_FORMS": len(before),
        "form-INITIAL_FORMS": len(before),
        **{f"form-{row}-id": area.pk for row, area in enumerate(before)},
        **{f"form-{row}-position": len(before) - row for row in range(len(before))},
    }
    assert f'aria-label="Eilės vieta: {before[0]}"' in desk.get(LIST).content.decode()
    refused = desk.post(LIST, rows | {"form-0-position": "x"}).content.decode()
    assert "Įrašykite eilės vietą skaitmenimis." in refused
    desk.post(LIST, rows)
    assert list(Area.objects.all()) == before[::-1]
    page = desk.get("/apie/").content.decode()
    assert page.index(before[-1].name_lt) < page.index(before[0].name_lt)


def test_an_area_in_use_is_not_removed_and_the_page_says_by_what(desk, applicant):
    area = require_not_none(Area.objects.first())
    factories.member("Alfa").areas.add(area)
    factories.application(applicant).areas.add(area)
    for answer in (desk.get(delete(area)), desk.post(delete(area), follow=True)):
        assert "Ši sritis naudojama (prašymai: 1; nariai: 1)." in answer.content.decode()
    assert desk.post(LIST, {"action": "delete_selected", "_selected_action": [area.pk]}).status_code == 200
    assert Area.objects.filter(pk=area.pk).exists()
    Member.objects.get().areas.clear()
    assert "Ši sritis naudojama (prašymai: 1)." in desk.get(delete(area)).content.decode()


def test_an_area_with_a_meeting_is_not_removed(desk):
    area = require_not_none(Area.objects.first())
    factories.event(invited_area=area)
    assert "Ši sritis naudojama (renginiai ir apklausos: 1)." in desk.post(delete(area), follow=True).text


def test_an_areas_page_leads_to_its_members_a_letter_and_a_meeting(desk, client):
    area = require_not_none(Area.objects.first())
    area.members.set([factories.member("Alfa"), factories.member("Gama", status="former")])
    factories.member("Beta")
    links = html.fromstring(desk.get(change(area)).text).xpath("//ul[@class='object-tools']//a")
    members, letter, meeting = (desk.get(link.get("href")) for link in links[:3])
    assert links[0].text_content().strip() == "Nariai (1)"
    for page in (members, letter):
        assert [name in page.text for name in ("Alfa", "Beta", "Gama")] == [True, False, False]
    assert filled_in(meeting, "title_lt")["invited_area"] == str(area.pk)
    client.force_login(factories.person(is_staff=True, desk_areas=["members"]))
    assert "/admin/news/" not in client.get(change(area)).text


def test_a_refused_removal_does_not_warn_of_unsaved_changes(desk):
    area = require_not_none(Area.objects.first())
    factories.member("Alfa").areas.add(area)
    page = desk.post(delete(area)).content.decode()
    assert "Ši sritis naudojama" in page
    assert 'data-asks="changed"' not in page


def test_an_area_that_nothing_uses_is_removed_and_its_history_stays(desk, coordinator):
    area, other = Area.objects.all()[:2]
    assert "Šios srities niekas nenaudoja." in desk.get(delete(area)).content.decode()
    done = desk.post(delete(area), follow=True)
    assert f"Sritis „{area.name_lt}“ pašalinta." in done.content.decode()
    assert not Area.objects.filter(slug=area.slug).exists()
    event = AreaEvent.objects.get(id=area.pk, pgh_label="delete")
    assert (event.name_lt, event.pgh_context.metadata["user"]) == (area.name_lt, coordinator.pk)
    assert f'value="{area.slug}"' not in desk.get("/nariai/").content.decode()
    of_a_member = Member._meta.get_field("areas")
    assert format_field_value(of_a_member, [area.pk, other.pk]) == f"(pašalinta); {other.name_lt}"


@pytest.mark.django_db(transaction=True)
def test_an_area_that_is_being_chosen_in_this_moment_is_not_removed(coordinator, client):
    client.force_login(coordinator)
    area = require_not_none(Area.objects.first())
    member = factories.member("Alfa")
    answer = after(lambda: member.areas.add(area), lambda: client.post(delete(area)))
    assert "Ši sritis naudojama (nariai: 1)." in answer.content.decode()
    assert list(member.areas.all()) == [area]


def test_areas_are_the_coordinators(client, applicant):
    client.force_login(applicant)
    area = require_not_none(Area.objects.first())
    assert [client.get(path).status_code for path in (LIST, ADD, change(area), delete(area))] == [403] * 4


# The list of members with ticks


@pytest.fixture
def area(db) -> Area:
    return require_not_none(Area.objects.first())


def ticks(page, name: str = "members") -> list[int]:
    return [int(pk) for pk in html.fromstring(page.text).xpath(f"//input[@name='{name}'][@checked]/@value")]


def names_in(area: Area) -> list[str]:
    return [member.name for member in area.members.all()]


def test_a_new_group_is_filled_from_the_active_members_in_lithuanian_order(desk):
    members = [factories.member(name) for name in ("Žara", "Čia", "UAB Zeta", "Cukrus")]
    factories.member("Buvęs", status="former")
    page = desk.get(ADD)
    labels = html.fromstring(page.text).xpath("//label[input[@name='members']]")
    assert [label.text_content().strip() for label in labels] == ["Cukrus", "Čia", "UAB Zeta", "Žara"]
    desk.post(ADD, filled_in(page, "name_lt") | NEW | {"members": [member.pk for member in members[:2]]})
    assert names_in(Area.objects.get(name_en=NEW["name_en"])) == ["Čia", "Žara"]


def test_only_the_ticks_that_she_changed_are_saved(desk, area):
    added, removed, joins, leaves, ends = (factories.member(name) for name in ("A", "B", "C", "D", "E"))
    area.members.set([removed, leaves, ends, factories.member("F", status="suspended")])
    opened = record(desk, area)
    joins.areas.add(area)
    leaves.areas.remove(area)
    Member.objects.filter(pk=ends.pk).update(status="former")
    desk.post(change(area), opened | {"members": [added.pk, leaves.pk, ends.pk]})
    assert names_in(area) == ["A", "C", "E", "F"]


def test_a_refused_form_keeps_her_ticks_and_those_of_the_meantime(desk, area):
    added, ends, joins = (factories.member(name) for name in ("A", "B", "C"))
    opened = record(desk, area)
    joins.areas.add(area)
    Member.objects.filter(pk=ends.pk).update(status="former")
    refused = desk.post(change(area), opened | {"members": [added.pk, ends.pk]})
    assert "nebėra aktyvus" in refused.text
    assert ticks(refused) == [added.pk, joins.pk]
    desk.post(change(area), filled_in(refused, "name_lt") | {"members": ticks(refused)})
    assert names_in(area) == ["A", "C"]


def test_a_tick_changes_the_member_as_its_own_form_does(desk, coordinator, area):
    added, stays = factories.member("Alfa"), factories.member("Beta")
    area.members.add(stays)
    desk.post(change(area), record(desk, area, members=[added.pk, stays.pk]))
    assert MemberAreaEvent.objects.get(member=added).pgh_context.metadata["user"] == coordinator.pk
    assert list(Member.objects.filter(updated_at__gt=stays.updated_at)) == [added]
    assert "Alfa" in desk.get("/nariai/", {"q": area.name_lt}).text


@pytest.mark.django_db(transaction=True)
def test_the_ticks_wait_for_a_member_that_is_being_changed(coordinator, client, area):
    client.force_login(coordinator)
    member = factories.member("Alfa")
    typed = record(client, area, members=[member.pk])
    answer = after(lambda: Member.objects.update(status="former"), lambda: client.post(change(area), typed))
    assert "nebėra aktyvus" in answer.text


@pytest.mark.django_db(transaction=True)
def test_a_members_open_form_with_other_ticks_does_not_undo_hers(client):
    stays, removed, added, own = Area.objects.all()[:4]
    member = factories.member("Alfa")
    member.areas.set([stays, removed])
    client.force_login(Representative.objects.create(member=member, user=factories.person(), role="owner").user)
    address = reverse("edit-organisation", args=[member.slug])
    opened = filled_in(client.get(address), "founded")
    added.members.add(member)
    removed.members.remove(member)
    warned = client.post(address, opened | {"areas": [stays.pk, removed.pk, own.pk]})
    client.post(address, filled_in(warned, "founded") | {"areas": ticks(warned, "areas")})
    assert list(member.areas.all()) == [stays, added, own]


def test_the_ticks_take_as_many_queries_for_many_members_as_for_one(desk, area):
    def count_queries(new_members: int) -> int:
        for _number in range(new_members):
            factories.member()
        everybody = list(Member.objects.values_list("pk", flat=True))
        with CaptureQueriesContext(connection) as queries:
            desk.post(change(area), record(desk, area, members=everybody))
        assert area.members.count() == len(everybody)
        return len(queries)

    count_queries(1)
    assert count_queries(1) == count_queries(10)


def test_the_settings_name_working_groups_in_a_cluster_without_any(desk):
    Area.objects.all().delete()
    assert "darbo grupės" in desk.get(reverse("admin:settings")).text
