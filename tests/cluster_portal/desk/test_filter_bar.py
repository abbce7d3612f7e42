"""The filters above the desk's lists, and the buttons below them."""

import re
from datetime import UTC, datetime

import pytest

from applications.models import Application
from tests.support import factories
from tests.support.markup import markup

MEMBERS = "/admin/members/member/"
APPLICATIONS = "/admin/applications/application/"


@pytest.fixture
def desk(desk, coordinator):
    coordinator.language = "en"
    coordinator.save()
    return desk


@pytest.fixture
def varied_members():
    factories.member("Alfa", municipality_id="LT-25", is_founder=True)
    factories.member("Beta", municipality_id=None, kind="institution", status="former", offers=["medus"])


def menus(desk, url):
    bar = desk.get(url).context["bar"]
    return {menu.title: menu for menu in bar.shown + bar.folded}


def test_three_filters_and_those_in_use_are_shown(desk, varied_members):
    bar = desk.get(MEMBERS, {"joined_on__year": "2020", "q": "a"}).context["bar"]
    assert [menu.title for menu in bar.shown] == ["year of joining", "status", "involvement", "lacks"]
    assert (bar.shown[0].chosen, bar.shown[0].clear_url) == ("2020", "?q=a")
    assert "county" in [menu.title for menu in bar.folded]


def test_filters_offer_only_what_members_have(desk, varied_members):
    found = menus(desk, MEMBERS)
    for title in ("status", "founder", "municipality"):
        counts = [desk.get(MEMBERS + choice.url).context["cl"].result_count for choice in found[title].choices]
        assert counts == [2, 1, 1]


def test_a_filter_with_nothing_to_choose_is_absent_until_a_link_uses_it(desk):
    factories.member()
    assert not {"status", "founder", "county", "municipality", "year of leaving"} & set(menus(desk, MEMBERS))
    assert menus(desk, f"{MEMBERS}?is_founder__exact=1")["founder"].chosen == "Yes"


def test_a_selection_by_a_reports_link_is_shown_and_can_be_removed(desk):
    assert menus(desk, f"{MEMBERS}?id__in=1,2&lacks=logo")["filtered"].clear_url == "?lacks=logo"


def test_applications_are_filtered_by_date_once_their_days_differ(desk, founders):
    old = factories.submitted(factories.person())
    assert menus(desk, APPLICATIONS) == {}
    Application.objects.filter(pk=old.pk).update(submitted_at=datetime(2020, 4, 27, tzinfo=UTC))
    factories.submitted(factories.person())
    assert menus(desk, APPLICATIONS)["date"].choices[0].label == "2020"
    (menu,) = menus(desk, f"{APPLICATIONS}?submitted_at__year=2020&submitted_at__month=4").values()
    assert (menu.chosen, menu.clear_url) == ("April 2020", "?")


def test_each_action_has_a_button_that_takes_it(desk):
    url = "/admin/news/post/?state=published"
    selected = {"_selected_action": factories.event().pk}
    page = markup(desk.get(url))
    actions = re.findall(r'<input type="hidden" name="action" value="(\w*)"', page)
    buttons = re.findall(r'name="index" value="(\d)">(\w+)', page)
    assert {label: desk.post(url, {**selected, "action": actions, "index": index}).url for index, label in buttons} == {
        "Publish": desk.post(url, {**selected, "action": "publish", "index": 0}).url,
        "Unpublish": desk.post(url, {**selected, "action": "take_back", "index": 0}).url,
    }


def test_a_posts_form_has_no_icons_for_its_member(desk):
    assert "related-widget-wrapper-link" not in desk.get("/admin/news/post/add/").text
