"""Tests of projects at the desk: their form, and the way to it from the outcome of a call."""

from datetime import date

import pytest
from django.utils import timezone
from lxml import html

from cluster_portal.mail.models import OutgoingMail
from members.desk.merging import merge_members
from members.models import Member
from news.desk import mistakes
from news.models import Post
from news.tasks import mail_new_posts
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.members.privacy import downloaded
from tests.support.news.answers import answer, logged_in
from tests.support.news.pages.factories import page
from tests.support.news.registrations import edit

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("members")]
ADD = "/admin/news/post/add/?kind=project"
TYPED = {"title_lt": "Robotai", "body_lt": "Tekstas", "starts_on": "2025-03-01"}


def ticked(response) -> list[str]:
    labels = html.fromstring(response.text).xpath("//label[input[@name='project_members'][@checked]]")
    return [label.text_content().strip() for label in labels]


def names(project: Post) -> list[str]:
    return [member.name for member in project.project_members.all()]


def test_a_project_is_previewed_and_published_and_emails_nobody(desk, client, members):
    page("projektai", linked_from="menu")
    data = {**TYPED, "budget": "25 000 000,50", "project_members": [members["Beta"].pk]}
    assert 'href="/nariai/beta/"' in desk.post(ADD, {**data, "_preview": "lt"}).text

    publish = desk.post(ADD, {**data, "_publish": "1"}).url
    assert "Meniu jau yra nuoroda į jūsų puslapį" in desk.get(publish).text
    desk.post(publish, {"_now": "1", "to_members": "on", "is_mailed": "on"})
    mail_new_posts()
    shown = client.get("/en/projects/robotai/").text
    assert ["from 1 March 2025" in shown, "€25,000,000.50" in shown, "Beta" in shown] == [True] * 3
    assert not OutgoingMail.objects.exists()


@pytest.mark.parametrize(
    ("fault", "field"),
    [
        ({"starts_on": ""}, "starts_on"),
        ({"starts_on": "0025-03-01"}, "starts_on"),
        ({"ends_on": "2025-02-28"}, "ends_on"),
        ({"budget": "100", "eu_support": "101"}, "eu_support"),
    ],
)
def test_a_refused_project_keeps_its_ticks(desk, members, fault, field):
    refused = desk.post(ADD, {**TYPED, "project_members": [members["Gama"].pk], **fault})
    assert (list(refused.context["adminform"].form.errors), ticked(refused)) == ([field], ["Gama"])


def test_a_change_of_members_is_logged_and_a_stale_form_does_not_undo_it(desk, members):
    project = factories.project(members=[members["Alfa"]])
    url = f"/admin/news/post/{project.pk}/change/"
    stale = {**filled_in(desk.get(url), "title_lt"), "title_lt": "Kitas"}
    edit(desk, project, project_members=[members["Beta"].pk])
    assert "Pakeistas projekte dalyvaujančių narių sąrašas" in desk.get(f"/admin/news/post/{project.pk}/").text
    desk.post(url, filled_in(desk.post(url, stale), "title_lt"))
    project.refresh_from_db()
    assert (project.title_lt, names(project)) == ("Kitas", ["Beta"])


def test_a_member_that_has_left_stays_ticked(desk, members):
    project = factories.project(members=[members["Gama"]])
    Member.objects.filter(name="Gama").update(status="former")
    edit(desk, project, title_lt="Kitas")
    assert ticked(desk.get(f"/admin/news/post/{project.pk}/change/")) == ["Gama (buvęs)"]


def test_a_member_that_is_merged_while_the_form_is_open_still_takes_part(desk, members, coordinator):
    project = factories.project(members=[members["Beta"]])
    url = f"/admin/news/post/{project.pk}/change/"
    opened = {**filled_in(desk.get(url), "title_lt"), "title_lt": "Kitas"}
    merge_members(members["Alfa"], members["Beta"], {}, coordinator)
    assert desk.post(url, filled_in(desk.post(url, opened), "title_lt")).status_code == 302
    assert names(project) == ["Alfa"]


@pytest.mark.parametrize(("areas", "is_offered"), [(["news"], False), (["news", "members"], True)])
def test_only_staff_who_work_on_members_are_offered_those_that_have_left(client, members, areas, is_offered):
    factories.project(members=[members["Beta"]])
    Member.objects.exclude(name="Alfa").update(status="former")
    client.force_login(factories.person(is_staff=True, desk_areas=areas))
    form = client.get(ADD).text
    assert ["Alfa" in form, "Beta" in form, "Gama" in form] == [True, True, is_offered]


def test_an_outcome_leads_once_to_a_prefilled_project_for_members_only(desk, members):
    call = factories.call(member=members["Alfa"])
    answer(call, "gama")
    url = f"/admin/news/post/{call.pk}/outcome/"
    form = desk.post(url, {**filled_in(desk.get(url), "seen"), "outcome": "Laimėjome"}, follow=True)
    values = filled_in(form, "title_lt")
    assert (values["title_lt"], values["body_lt"].strip(), values["members_only"]) == ("Stendas", "Laimėjome", "on")
    # Without an end, a single bid would count in every year.
    assert values["starts_on"] == values["ends_on"] == timezone.localdate().isoformat()
    # Who answered is private, and not all of them need take part.
    assert (ticked(form), "Į paiešką atsakė: Gama." in form.text) == (["Alfa"], True)
    corrected = desk.post(url, {**filled_in(desk.get(url), "seen"), "outcome": "Laimėjome konkursą"})
    assert corrected.url == f"/admin/news/post/{call.pk}/"


def test_the_desk_lists_current_projects_drafts_and_finished_ones(desk):
    finished = factories.project("senas", starts_on=date(2020, 1, 1), ends_on=date(2020, 2, 1))
    draft = factories.project("juodrastis", status="draft")
    current = factories.project()
    groups = desk.get("/admin/news/post/projects/").context["groups"]
    assert [posts for _heading, posts, _count in groups] == [[current], [draft], [finished]]


def test_a_members_part_is_downloaded_follows_a_merge_and_goes_with_a_mistake(members, coordinator):
    shared = factories.project(members=members.values())
    alone = factories.project("stendas", [members["Beta"]])
    merge_members(members["Alfa"], members["Beta"], {}, coordinator)
    mistakes.detach_mistaken_member(members["Gama"])
    assert (names(shared), names(alone)) == (["Alfa"], ["Alfa"])
    factories.project("juodrastis", [members["Alfa"]], status="draft")
    download = str(downloaded(logged_in("alfa"))[0])
    assert ("Stendas" in download, "Juodrastis" in download) == (True, False)
