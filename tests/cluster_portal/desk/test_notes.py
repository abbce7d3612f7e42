"""Tests of staff notes on the pages of members, people and applications."""

from typing import Any

import pytest
from django.contrib.contenttypes.models import ContentType
from django.urls import reverse
from django.utils import timezone

from cluster_portal.base import erased
from cluster_portal.desk.models import Note, Task
from cluster_portal.desk.navigation import Subject
from cluster_portal.desk.task_admin import open_tasks_assigned_to
from members.privacy.erasure import anonymise
from tests.support import factories
from tests.support.markup import markup

pytestmark = pytest.mark.django_db


def about(page: str) -> str:
    """Return the value of the page's `about` field, which identifies the record."""
    return page.split('name="about" value="')[1].split('"')[0]


@pytest.mark.parametrize("name", ["members_member", "members_user", "applications_application"])
def test_a_note_stands_in_the_records_history_and_is_the_staffs_alone(client, coordinator, applicant, name):
    application = factories.submitted(applicant)
    record = {
        "members_member": factories.member(),
        "members_user": applicant,
        "applications_application": application,
    }[name]
    page = Subject(type(record), record.pk).url
    client.force_login(coordinator)
    typed = {"about": about(markup(client.get(page))), "kind": "call", "day": timezone.localdate()}
    empty = client.post(reverse("admin:desk_note_add"), {**typed, "text": "   "})
    assert "Įrašykite pastabą." in markup(empty)
    assert client.post(reverse("admin:desk_note_add"), {**typed, "text": "Atsiliepė\nOna."}).url == f"{page}#timeline"
    shown = markup(client.get(page))
    assert "Skambutis" in shown.split("Istorija</h2>")[1]
    assert "Atsiliepė<br>Ona." in shown
    client.force_login(applicant)
    for address in (application.get_absolute_url(), reverse("my-details")):
        assert "Atsiliepė" not in markup(client.get(address))


@pytest.mark.parametrize("wrong", ["", "x-1", "1-x", "99999-1", "{}-0"])
def test_a_note_about_nothing_keeps_its_text(client, coordinator, wrong):
    client.force_login(coordinator)
    kind = about(client.get(reverse("admin:members_member_overview", args=[factories.member().pk])).content.decode())
    typed = {"about": wrong.format(kind.partition("-")[0]), "kind": "other", "day": "2026-01-01", "text": "Svarbu"}
    page = client.post(reverse("admin:desk_note_add"), typed).content.decode()
    assert "Svarbu" in page
    assert "Susijęs įrašas pašalintas." in page or not wrong
    assert not Note.objects.exists()


@pytest.mark.parametrize("closed", ["mistake", "erased"])
def test_a_note_from_a_stale_page_is_not_left_on_a_closed_record(desk, closed):
    if closed == "erased":
        record = factories.person(f"x@{erased.DOMAIN}")
    else:
        record = factories.member(status=closed)
    reference = f"{ContentType.objects.get_for_model(record).pk}-{record.pk}"
    typed = {"about": reference, "kind": "other", "day": timezone.localdate(), "text": "Svarbu"}
    page = desk.post(reverse("admin:desk_note_add"), typed).text
    assert not Note.objects.exists()
    assert "Svarbu" in page


def test_the_form_of_a_new_task_names_its_record_unless_that_is_a_draft(client, coordinator, applicant):
    client.force_login(coordinator)
    member = factories.member("Lygi siūlė")
    draft = factories.application(applicant)
    for record, is_named in ((member, True), (draft, False)):
        query = {"about": f"{ContentType.objects.get_for_model(record).pk}-{record.pk}"}
        assert (f">{record}</a>" in client.get(reverse("admin:desk_task_add"), query).text) is is_named


@pytest.mark.parametrize("is_about_somebody", [True, False])
def test_notes_and_tasks_are_opened_corrected_and_removed(client, coordinator, is_about_somebody):
    client.force_login(coordinator)
    member = factories.member() if is_about_somebody else None
    today = timezone.localdate()
    records: list[Any] = [Task.objects.create(record=member, text="Sena", assignee=coordinator, due_on=today)]
    if member:
        records.append(Note.objects.create(record=member, text="Sena", author=coordinator))
    for record in records:
        address = reverse(f"admin:desk_{record._meta.model_name}_change", args=[record.pk])
        form = client.get(address).context["adminform"].form
        client.post(address, {**{field.name: field.value() for field in form}, "text": "Nauja"})
        record.refresh_from_db()
        assert (record.text, record.record) == ("Nauja", member)
        shown = client.get(address).content.decode()
        assert not member or f'href="{reverse("admin:members_member_overview", args=[member.pk])}"' in shown
        removal = address.replace("change", "delete")
        assert "pašalinta visam laikui" in client.get(removal).content.decode()
        back = client.post(removal, {"post": "yes"}).url
        assert back == (f"/admin/members/member/{member.pk}/#timeline" if member else "/admin/")
        assert not type(record).objects.exists()


def test_who_is_erased_is_erased_from_notes_and_tasks(coordinator):
    person = factories.person()
    today = timezone.localdate()
    member = factories.member()
    for record in (person, member):
        Note.objects.create(record=record, text="Kalbėjome.", author=coordinator)
        Task.objects.create(record=record, text="Paskambinti.", assignee=coordinator, due_on=today)
    anonymise(person)
    assert [note.record for note in Note.objects.all()] == [member]
    assert [task.record for task in Task.objects.all()] == [member]


def test_notes_and_tasks_are_of_those_who_work_on_what_they_are_about(client, coordinator, applicant):
    application = factories.submitted(applicant)
    today = timezone.localdate()
    writer = factories.person(is_staff=True, desk_areas=["news"])
    client.force_login(coordinator)
    page = client.get(Subject(type(application), application.pk).url).content.decode()
    task = {"about": about(page), "text": "Paskambinti", "due_on": today}
    refused = client.post(reverse("admin:desk_task_add"), {**task, "assignee": writer.pk})
    assert "tokių įrašų netvarko" in refused.content.decode()
    client.post(reverse("admin:desk_task_add"), {**task, "assignee": coordinator.pk})
    kept = Task.objects.get()
    Task.objects.filter(pk=kept.pk).update(assignee=writer)  # The assignee has lost access to applications.
    assert not open_tasks_assigned_to(writer).exists()
    client.force_login(writer)
    assert "Paskambinti" not in client.get(f"/admin/log/?of=desk.task:{kept.pk}").content.decode()
    client.post(reverse("admin:desk_task_add"), {**task, "assignee": coordinator.pk})
    client.post(reverse("admin:desk_note_add"), {**task, "kind": "call", "day": today})
    assert (Task.objects.count(), Note.objects.count()) == (1, 0)


def test_the_form_of_a_task_about_no_record_leads_back_to_the_start_page(client, coordinator):
    client.force_login(coordinator)
    assert client.get(reverse("admin:desk_task_add")).context["back_link"].url == reverse("admin:index")


def test_each_form_of_a_note_or_a_task_says_who_can_read_it(desk, coordinator, applicant):
    for record, hint in ((applicant, "perskaityti ir pats asmuo"), (factories.member(), "mato tik koordinatoriaus")):
        page = markup(desk.get(Subject(type(record), record.pk).url))
        note = Note.objects.create(record=record, author=coordinator, text="Skambinau.")
        assert hint in page
        assert hint in desk.get(reverse("admin:desk_task_add"), {"about": about(page)}).text
        assert hint in desk.get(reverse("admin:desk_note_change", args=[note.pk])).text
