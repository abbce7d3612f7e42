"""Tests of the staff's tasks: their rows on the start page, reopening them, and who may change them."""

from datetime import timedelta

import pytest
from django.urls import reverse
from django.utils.timezone import localdate

from applications.models import Prospect
from cluster_portal.desk.models import Task
from cluster_portal.desk.notes import record_page_url
from members.models import User
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.desk_pages import shown, waits
from tests.support.markup import markup

pytestmark = pytest.mark.django_db


def url(task: Task, action: str) -> str:
    return reverse(f"admin:desk_task_{action}", args=[task.pk])


def save(by: User, task: Task, **changes: object):
    typed = {"text": task.text, "due_on": task.due_on, "assignee": task.assignee_id, **changes}
    response = browser_of(by).post(url(task, "change"), typed)
    task.refresh_from_db()
    return response


def colleague(area: str = "members") -> User:
    return factories.person(is_staff=True, desk_areas=[area])


@pytest.fixture
def task(coordinator):
    """Return a task that the coordinator gave a colleague, and that was due yesterday."""
    typed = {"text": "Paskambinti", "due_on": localdate() - timedelta(days=1), "assignee": colleague().pk}
    browser_of(coordinator).post(reverse("admin:desk_task_add"), typed)
    return Task.objects.get()


def test_a_task_that_was_seen_returns_when_it_is_changed(task, coordinator):
    browser = browser_of(task.assignee)
    browser.post(reverse("admin:snooze"), {"source": "tasks", "record": task.pk})
    save(coordinator, task)
    assert "tasks" not in waits(browser)
    save(coordinator, task, text="Parašyti")
    assert waits(browser)["tasks"] == ["Parašyti"]


def test_a_later_task_of_a_former_colleague_can_be_marked_seen_until_it_is_changed(task, desk, coordinator):
    save(coordinator, task, due_on=localdate() + timedelta(days=3))
    User.objects.filter(pk=task.assignee_id).update(is_staff=False)
    desk.post(reverse("admin:snooze"), {"source": "tasks-left-behind", "record": task.pk})
    assert "tasks-left-behind" not in waits(desk)
    save(coordinator, task, assignee=colleague().pk)
    User.objects.filter(pk=task.assignee_id).update(is_staff=False)
    assert waits(desk)["tasks-left-behind"] == ["Paskambinti"]


def test_the_rows_of_the_start_page_name_the_record(desk, coordinator, alfa):
    today = localdate()
    person = factories.person(first_name="Ona", last_name="Bitė")
    Task.objects.create(text="Skola", record=alfa, assignee=coordinator, due_on=today)
    Task.objects.create(text="Ataskaita", assignee=coordinator, due_on=today)
    Task.objects.create(text="Sutartis", record=alfa, assignee=person, due_on=today)
    Task.objects.create(text="Pasveikinti", record=person, assignee=coordinator, due_on=today + timedelta(days=1))
    page = desk.get("/admin/").context
    rows = dict(shown(item for section in page["sections"] for item in section.items))
    assert rows["Skola"] == f"{alfa.name} · Jūsų užduotis, terminas – šiandien"
    assert rows["Ataskaita"] == "Jūsų užduotis, terminas – šiandien"
    assert any(line.startswith(f"{alfa.name} · Paskirtas") for line in rows.values())
    assert shown(page["dates"]) == [("Pasveikinti", "Ona Bitė · Jūsų užduotis")]


def test_only_a_new_day_reopens_a_done_task(task, desk, coordinator):
    desk.post(url(task, "done"))
    assert "pakeiskite jos terminą" in markup(desk.get(url(task, "change")))
    save(coordinator, task, text="Parašyti")
    assert task.done_by == coordinator
    save(coordinator, task, due_on=localdate())
    assert waits(browser_of(task.assignee))["tasks"] == ["Parašyti"]
    assert "Užduotis vėl pažymėta kaip neatlikta" in markup(desk.get(reverse("admin:log")))


@pytest.mark.parametrize("areas", [{"desk_areas": ["news"]}, {}], ids=["news", "everything"])
def test_another_colleague_only_reads_a_task(task, areas):
    other = factories.person(is_staff=True, **areas)
    browser = browser_of(other)
    page = markup(browser.get(url(task, "change")))
    assert "Paskambinti" in page
    assert 'name="text"' not in page
    assert url(task, "done") not in page
    assert "Parašyti" in save(other, task, text="Parašyti").text
    assert browser.post(url(task, "done")).status_code == 403
    assert browser.post(url(task, "delete"), {"post": "yes"}).status_code == 403
    assert Task.objects.open().get().text == "Paskambinti"


@pytest.mark.parametrize("who", ["author", "assignee", "administrator"])
def test_the_author_the_assignee_and_an_administrator_manage_a_task(task, coordinator, superuser, who):
    person = {"author": coordinator, "assignee": task.assignee, "administrator": superuser}[who]
    save(person, task, text="Parašyti")
    browser_of(person).post(url(task, "done"))
    assert Task.objects.get(done_by=person).text == "Parašyti"
    browser_of(person).post(url(task, "delete"), {"post": "yes"})
    assert not Task.objects.exists()


def test_an_assignee_who_passes_a_task_on_can_correct_the_refused_form(task):
    assert 'name="text"' in markup(save(task.assignee, task, text="", assignee=colleague().pk))


def test_the_timeline_offers_done_only_to_those_who_may_press_it(task, alfa):
    task.record = alfa
    task.save()
    assert url(task, "done") in markup(browser_of(task.assignee).get(record_page_url(alfa)))
    page = markup(browser_of(colleague()).get(record_page_url(alfa)))
    assert url(task, "change") in page
    assert url(task, "done") not in page


def test_a_lead_coordinator_stands_in_for_a_missing_author(task, coordinator):
    Task.objects.update(author=None)
    assert save(colleague(), task, text="Parašyti").status_code == 403
    assert save(coordinator, task, text="Parašyti").status_code == 302


def test_a_former_colleagues_task_is_offered_to_its_author_and_the_lead_coordinators(task):
    task.author = colleague()
    task.save()
    User.objects.filter(pk=task.assignee_id).update(is_staff=False)
    writer = colleague("news")
    assert "tasks-left-behind" not in waits(browser_of(writer))
    assert browser_of(writer).post(url(task, "delete"), {"post": "yes"}).status_code == 403
    assert waits(browser_of(task.author))["tasks-left-behind"] == ["Paskambinti"]
    lead = factories.person(is_staff=True)
    assert waits(browser_of(lead))["tasks-left-behind"] == ["Paskambinti"]
    browser_of(lead).post(url(task, "done"))
    save(lead, task, assignee=lead.pk, due_on=localdate())
    assert Task.objects.open().get().assignee == lead


def test_a_successor_manages_the_tasks_that_the_predecessor_gave(task, coordinator):
    successor = colleague()
    browser_of(coordinator).post(reverse("admin:hand-over"), {"email": successor.email, "email_again": successor.email})
    assert save(successor, task, text="Parašyti").status_code == 302
    assert save(coordinator, task, text="Aplankyti").status_code == 302


def test_a_colleagues_task_does_not_prevent_deleting_its_prospect(task):
    task.record = Prospect.objects.create(name="Beta")
    task.assignee = colleague("applications")
    task.save()
    removal = reverse("admin:applications_prospect_delete", args=[task.object_id])
    browser_of(colleague("applications")).post(removal, {"post": "yes"})
    assert not Prospect.objects.exists()
