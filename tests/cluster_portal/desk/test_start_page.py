"""Tests of the desk's start page (pending items, their age and snoozing), its search and its navigation."""

import re
from datetime import timedelta
from typing import Any

import pytest
from django.contrib import admin
from django.contrib.admin.models import LogEntry
from django.contrib.contenttypes.models import ContentType
from django.urls import reverse
from django.utils import timezone

from cluster_portal.desk import start_page
from cluster_portal.desk.models import Snooze, Task
from cluster_portal.desk.navigation import SECTIONS
from cluster_portal.desk.rows import SEARCHED, Row, Source
from cluster_portal.desk.tasks import forget_snoozed
from cluster_portal.desk.templatetags.components import icon
from cluster_portal.desk.to_do import ROWS_SHOWN, ToDo
from cluster_portal.identity.models import Identity, SecondFactor
from cluster_portal.operations.models import Backup, OffsiteCopy
from members.models import Member, User
from news.models import Post
from tests.support import factories
from tests.support.desk_pages import HOUSEKEEPING, shown, waits
from tests.support.forms import filled_in
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
UNFOLD = "?show=housekeeping#housekeeping"


def items(desk) -> dict[str, list[ToDo]]:
    """Return the items of the to-do list, by section."""
    return {section.urgency: section.items for section in desk.get("/admin/?show=housekeeping").context["sections"]}


def figures(desk) -> list[tuple[str, int]]:
    return [(figure.label, figure.number) for figure in desk.get("/admin/").context["figures"]]


def test_what_waits_is_there_until_it_is_done(desk):
    member = factories.member("Alfa")
    assert waits(desk)["members-without-owner"] == ["Alfa"]
    member.representatives.create(user=factories.person(), role="owner")
    assert "members-without-owner" not in waits(desk)


@pytest.mark.parametrize(("days", "age"), [(0, "šiandien"), (1, "vakar"), (21, "prieš 21 dieną")])
def test_a_decision_says_how_long_it_has_waited(desk, clock, days, age):
    clock.set(2027, 5, 4, 12)
    factories.submitted(factories.person(), name="100% <b>")
    clock.move(days=days)
    desk.force_login(factories.person(is_staff=True))
    ((title, line),) = shown(items(desk)["decision"])
    assert (title, line.rpartition(" · ")[2]) == ("Peržiūrėti prašymą: 100% <b>", age)


def test_decisions_come_first_and_lead_to_their_step_and_only_housekeeping_is_folded(desk, coordinator, founders):
    approved = factories.approved(factories.person(), coordinator, founders, name="Alfa")
    Backup.objects.create(made_at=timezone.now() - timedelta(days=3), path="a.tar", size=1, is_apart=True)
    found = items(desk)
    assert list(found) == ["decision", "follow-up", "housekeeping"]
    (admit,) = found["decision"]
    tally = approved.ballot.tally()
    assert shown([admit]) == [("Priimti į klasterį: Alfa", f"Steigėjai pritarė, {tally.for_} iš 5 · šiandien")]
    assert admit.button_url == reverse("admin:applications_application_admit", args=[approved.pk])
    page = markup(desk.get("/admin/"))
    assert page.count('class="sign decide"') == 1
    assert "nebedaromos atsarginės kopijos" in page
    assert "Pakviesti pagrindinius" not in page


def test_housekeeping_is_read_when_its_link_is_followed(desk):
    factories.member("Alfa")
    folded = desk.get("/admin/")
    assert (folded.context["sections"], UNFOLD in folded.text) == ([], True)
    unfolded = desk.get(f"/admin/{UNFOLD}").text
    assert ("Alfa" in unfolded, 'id="housekeeping"' in unfolded, UNFOLD in unfolded) == (True, True, False)


def test_housekeeping_is_not_offered_if_there_is_none_or_all_is_snoozed(desk):
    assert UNFOLD not in desk.get("/admin/").text
    factories.member("Alfa")
    for item in items(desk)["housekeeping"]:
        assert UNFOLD in desk.get("/admin/").text
        seen = {"source": item.source.name, "record": item.record, "urgency": "housekeeping"}
        assert desk.post(reverse("admin:snooze"), seen).url == f"/admin/{UNFOLD}"
    assert UNFOLD not in desk.get("/admin/").text


def test_the_housekeeping_of_other_areas_is_neither_offered_nor_shown(desk):
    factories.member("Alfa")
    desk.force_login(factories.person(is_staff=True, desk_areas=["news"]))
    assert UNFOLD not in desk.get("/admin/").text
    assert items(desk) == {}


def test_a_source_that_cannot_have_records_is_left_out(desk, monkeypatch):
    source = Source("own", "Savi", lambda person: Member.objects.none(), "admin:members_member_change")
    monkeypatch.setattr(start_page, "WAITING", [source])
    factories.member("Alfa")
    assert items(desk) == {}


def test_many_records_are_one_item_that_opens_their_list(desk):
    names = ["Alfa", "Beta", "Gama", "Delta", "Zeta"]
    members = [factories.member(name, edited_at=timezone.now()) for name in names]
    (item,) = (item for item in items(desk)["housekeeping"] if item.source.name == "members-edited")
    assert (item.count, item.subtitle) == (5, "Alfa, Beta, Gama ir dar 2")
    seen = {"source": "members-edited", "record": members[0].pk, "from_list": ""}
    rest = desk.post(reverse("admin:snooze"), seen, follow=True)
    assert rest.wsgi_request.path == item.url
    assert [item.record for item in rest.context["items"]] == [str(member.pk) for member in members[1:]]
    Member.objects.update(edited_at=None)
    assert desk.get(item.url).url == f"/admin/{UNFOLD}"


def test_putting_off_many_records_at_once_does_not_hide_later_ones(desk):
    for _number in range(ROWS_SHOWN + 1):
        factories.member()
    tomorrow = timezone.localdate() + timedelta(days=1)
    for _press in range(2):
        desk.post(reverse("admin:snooze"), {"source": "members-without-owner", "record": "all", "until": tomorrow})
    factories.member("Alfa")
    assert waits(desk)["members-without-owner"] == ["Alfa"]


def test_staff_get_only_the_figures_forms_and_lists_of_their_areas(desk):
    factories.member("Alfa")
    factories.call()
    desk.force_login(factories.person(is_staff=True, desk_areas=["news"]))
    assert figures(desk) == [("Vykstančios paieškos", 1)]
    assert [entry.url for entry in desk.get("/admin/").context["new_entries"]] == [
        f"/admin/news/post/add/?kind={kind}" for kind in ("news", "event", "call", "project", "page")
    ]
    assert desk.get(reverse("admin:to-do", args=["members-without-owner"])).status_code == 404
    desk.post(reverse("admin:snooze"), {"source": "members-without-owner", "record": "all"})
    assert not Snooze.objects.filter(record=Member.objects.get().pk).exists()


def test_a_figure_appears_once_there_is_something_to_count_and_opens_its_list(desk, coordinator):
    assert figures(desk) == []
    factories.founders()
    factories.member("Buvęs", status="suspended")
    factories.voting(factories.person(), coordinator)
    factories.submitted(factories.person())
    factories.call()
    factories.call("uzdarytas", is_closed_early=True)
    assert figures(desk) == [("Nariai", 5), ("Balsavimai dėl prašymų", 1), ("Vykstančios paieškos", 1)]
    members, ballots, calls = desk.get("/admin/").context["figures"]
    assert [desk.get(figure.url).context["cl"].result_count for figure in (members, ballots)] == [5, 1]
    assert "Stendas" in desk.get(calls.url).text


def test_the_bar_counts_the_applications_that_wait_for_a_decision(desk, coordinator, founders):
    factories.submitted(factories.person())
    factories.voting(factories.person(), coordinator)
    factories.approved(factories.person(), coordinator, founders)
    badges = {section.name: section.badge_count for section in desk.get("/admin/help/").context["navigation"]}
    assert badges["applications"] == 2


@pytest.mark.parametrize(
    ("language", "hour", "greeting"),
    [("lt", 11, "Labas rytas"), ("en", 12, "Good afternoon, Rasa"), ("en", 18, "Good evening, Rasa")],
)
def test_the_greeting_follows_the_hour_and_has_a_name_only_in_english(client, clock, language, hour, greeting):
    clock.set(2027, 5, 4, hour)
    client.force_login(factories.person(is_staff=True, first_name="Rasa", language=language))
    assert f"<h1>{greeting}</h1>" in markup(client.get("/admin/"))


def test_every_source_has_an_icon_and_pages_that_exist():
    for source in [*start_page.WAITING, *start_page.TODAY, *start_page.DATES, *SEARCHED]:
        row = Row(source, "1", "Alfa", timezone.now(), {})
        assert all([icon(source.icon), row.title, row.url, row.button_url]), source.name


def test_a_source_with_only_the_required_arguments_is_shown(desk, monkeypatch):
    source = Source(
        "own", "Savi", lambda person: Member.objects.all(), "admin:members_member_change", hint="100% tikra"
    )
    monkeypatch.setattr(start_page, "WAITING", [source])
    factories.member("Alfa")
    ((title, line),) = shown(items(desk)["follow-up"])
    assert (title, line.partition(" · ")[0]) == ("Alfa", "100% tikra")


def test_a_snoozed_row_comes_back_on_its_day_and_only_its_person_misses_it(desk):
    member = factories.member("Alfa")
    row = {"source": "members-without-owner", "record": member.pk}
    desk.post(reverse("admin:snooze"), {**row, "until": timezone.localdate() + timedelta(days=1)})
    assert "members-without-owner" not in waits(desk)
    Snooze.objects.update(until=timezone.localdate())
    assert waits(desk)["members-without-owner"] == ["Alfa"]
    desk.post(reverse("admin:snooze"), {**row, "until": timezone.localdate() + timedelta(days=1)})
    desk.force_login(factories.person(is_staff=True))
    assert waits(desk)["members-without-owner"] == ["Alfa"]


def test_housekeeping_stays_open_after_a_wrong_day_and_opens_when_its_items_come_back(desk):
    member = factories.member("Alfa", edited_at=timezone.now())
    row = {"source": "members-edited", "record": member.pk, "urgency": "housekeeping"}
    assert desk.post(reverse("admin:snooze"), {**row, "until": "2020-01-01"}).url == HOUSEKEEPING
    until = timezone.localdate() + timedelta(days=1)
    desk.post(reverse("admin:snooze"), {"source": "checklist", "record": "all", "until": until})
    assert desk.post(reverse("admin:snooze"), {"wake": ""}).url == "/admin/#to-do"
    desk.post(reverse("admin:snooze"), {**row, "until": until})
    assert desk.post(reverse("admin:snooze"), {"wake": ""}).url == f"{HOUSEKEEPING}#to-do"


def test_a_wrong_day_in_a_list_of_items_leads_back_to_that_list(desk):
    row = {"source": "members-edited", "record": 1, "until": "2020-01-01", "from_list": ""}
    assert desk.post(reverse("admin:snooze"), row).url == "/admin/to-do/members-edited/"
    assert desk.post(reverse("admin:snooze"), {**row, "source": "no such source"}).url == "/admin/"


def test_the_place_of_housekeeping_can_be_linked_to_with_and_without_items(desk):
    assert desk.get(HOUSEKEEPING).text.count('id="housekeeping"') == 1
    factories.member("Alfa", edited_at=timezone.now())
    assert desk.get(HOUSEKEEPING).text.count('id="housekeeping"') == 1


def test_all_that_is_snoozed_can_be_shown_again(desk):
    member = factories.member("Alfa")
    row = {"source": "members-without-owner", "record": member.pk, "until": timezone.localdate() + timedelta(days=9)}
    desk.post(reverse("admin:snooze"), row)
    assert "1 darbas atidėtas." in desk.get("/admin/").content.decode()
    desk.post(reverse("admin:snooze"), {"wake": ""})
    assert waits(desk)["members-without-owner"] == ["Alfa"]


@pytest.mark.parametrize("until", ["", "0001-01-01", "9999-12-31", "niekada"])
def test_a_day_that_cannot_be_snoozed_until_is_refused_in_words(desk, until):
    row = {"source": "members-without-owner", "record": factories.member("Alfa").pk, "until": until}
    page = desk.post(reverse("admin:snooze"), row, follow=True).content.decode()
    is_refused = "Pasirinkite dieną" in page or "Pasirinkite, iki kurios dienos" in page
    assert is_refused == (until != "")  # An empty date marks the item as seen.
    assert Snooze.objects.exists() == (until == "")


def test_what_was_seen_comes_back_when_it_changes_again(desk):
    member = factories.member("Alfa", edited_at=timezone.now())
    assert waits(desk)["members-edited"] == ["Alfa"]
    desk.post(reverse("admin:snooze"), {"source": "members-edited", "record": member.pk, "until": ""})
    assert "members-edited" not in waits(desk)
    Member.objects.filter(pk=member.pk).update(edited_at=timezone.now())
    assert waits(desk)["members-edited"] == ["Alfa"]


@pytest.mark.parametrize("url", ["/admin/", HOUSEKEEPING])
def test_the_start_page_asks_the_same_however_much_waits(url, desk, django_assert_max_num_queries):
    def add(count: int) -> None:
        for _number in range(count):
            factories.member(is_founder=True, edited_at=timezone.now())
            factories.submitted(factories.person())
            factories.voting(factories.person(), factories.person(is_staff=True))

    add(1)
    desk.get(url)  # The first request of a process also fills Django's cache of content types.
    with django_assert_max_num_queries(24) as few:
        desk.get(url)
    add(ROWS_SHOWN + 1)
    with django_assert_max_num_queries(len(few)):
        desk.get(url)


def test_one_box_finds_members_people_applications_posts_and_emails(desk, applicant):
    factories.member("Žalgirio staklės")
    factories.member("Beta", contact_name="Rūta Žalgirienė", contact_email="ruta@example.org")
    factories.submitted(applicant, name="Žalgirio metalas")
    factories.person("ona@zalgirio.example.org", first_name="Ona", last_name="Žalgirienė")
    Post.objects.create(slug="a", title_lt="Žalgirio diena", body_lt="a")
    page = desk.get(reverse("admin:search"), {"q": "zalgiri"})
    found = {group.source.name: [row.label for row in group.rows] for group in page.context["groups"]}
    assert found.pop("emails")  # These are the notifications about the application.
    assert found == {
        "members": ["Beta", "Žalgirio staklės"],
        "people": ["ona@zalgirio.example.org"],
        "applications": ["Žalgirio metalas"],
        "posts": ["Žalgirio diena"],
    }
    for address in (reverse("admin:search"), reverse("admin:members_member_changelist")):
        assert "Beta" in desk.get(address, {"q": "Ruta@example.org"}).content.decode()
    for words in ("nieko tokio", "%", "!!!", " "):
        assert desk.get(reverse("admin:search"), {"q": words}).context["groups"] == [], words


def test_the_menu_is_short_and_says_where_one_is(desk):
    menu = desk.get("/admin/").context["navigation"]
    assert [section.name for section in menu] == [*SECTIONS]
    assert max(len(section.pages) for section in menu[:-1]) <= 4
    pages: list[Any] = [*admin.site._registry.values()]
    for page in pages:
        answer = desk.get(reverse(f"admin:{page.opts.app_label}_{page.opts.model_name}_changelist"))
        if answer.status_code == 200:  # Any other list is part of another page.
            current = [section.name for section in answer.context["navigation"] if section.is_current]
            assert current == [page.section] * bool(page.section)


def test_the_settings_are_one_page_that_says_what_each_is_for(desk):
    page = desk.get(reverse("admin:settings"))
    (settings,) = (section for section in page.context["navigation"] if section.is_current)
    assert all(one.purpose and f'href="{one.url}"' in page.content.decode() for one in settings.pages)


def test_a_task_waits_for_its_assignee_from_its_day_until_it_is_done(desk, coordinator):
    member = factories.member("Alfa")
    today = timezone.localdate()
    page = desk.get(reverse("admin:members_member_overview", args=[member.pk]))
    about = markup(page).split('name="about" value="')[1].split('"')[0]
    typed = {"about": about, "text": "Paskambinti", "due_on": today + timedelta(days=3), "assignee": coordinator.pk}
    assert desk.post(reverse("admin:desk_task_add"), typed).url == f"{page.wsgi_request.path}#timeline"
    assert "tasks" not in waits(desk)
    assert [row.label for row in desk.get("/admin/").context["dates"]] == ["Paskambinti"]
    Task.objects.update(due_on=today)
    assert waits(desk)["tasks"] == ["Paskambinti"]
    task = Task.objects.get()
    assert desk.post(reverse("admin:desk_task_done", args=[task.pk])).url == page.wsgi_request.path
    assert "tasks" not in waits(desk)
    again = desk.post(reverse("admin:desk_task_done", args=[task.pk]), follow=True)
    assert "Užduotis jau buvo atlikta" in markup(again)


def test_a_task_about_nothing_is_done_on_its_own_page(desk, coordinator):
    task = Task.objects.create(text="Paskambinti", assignee=coordinator, due_on=timezone.localdate())
    page = reverse("admin:desk_task_change", args=[task.pk])
    assert f'href="{page}"' in desk.get("/admin/").content.decode()
    form = desk.get(page)
    # Enter in a field presses the form's first button.
    assert re.findall(r'name="(_save|_done)"', markup(form)) == ["_save", "_done"]
    assert desk.post(page, filled_in(form, "text") | {"text": "Paskambinti Onai", "_done": ""}).url == "/admin/"
    assert Task.objects.values_list("text", "done_by").get() == ("Paskambinti Onai", coordinator.pk)
    assert 'name="_done"' not in markup(desk.get(page))


def test_done_keeps_a_refused_edit_on_the_page_and_the_task_open(desk, coordinator):
    task = Task.objects.create(text="Paskambinti", assignee=coordinator, due_on=timezone.localdate())
    page = reverse("admin:desk_task_change", args=[task.pk])
    refused = desk.post(page, filled_in(desk.get(page), "text") | {"text": "Parašyti", "due_on": "", "_done": ""})
    assert filled_in(refused, "text")["text"].strip() == "Parašyti"
    assert Task.objects.get().done_at is None
    assert not re.search(r'<select name="assignee"[^>]*disabled', markup(refused))
    desk.post(page, filled_in(refused, "text") | {"due_on": task.due_on, "_done": ""})
    assert Task.objects.values_list("text", "done_by").get() == ("Parašyti", coordinator.pk)


@pytest.mark.parametrize("is_staff", [False, True])
def test_an_orphaned_task_is_done_without_a_new_assignee(desk, coordinator, is_staff):
    about = {"content_type": ContentType.objects.get_for_model(Member), "object_id": factories.member("Alfa").pk}
    former = factories.person(is_staff=is_staff, desk_areas=["news"])
    task = Task.objects.create(text="Paskambinti", assignee=former, due_on=timezone.localdate(), **about)
    page = reverse("admin:desk_task_change", args=[task.pk])
    desk.post(page, filled_in(desk.get(page), "text") | {"_done": ""})
    assert Task.objects.values_list("assignee", "done_by").get() == (former.pk, coordinator.pk)
    assert [entry.change_message for entry in LogEntry.objects.all()] == ["A task was done."]


def test_what_was_seen_and_done_waits_again_when_it_happens_again(desk, coordinator):
    alfa = factories.member("Alfa")
    beta = factories.member("Beta")
    for member in (alfa, beta):
        desk.post(reverse("admin:snooze"), {"source": "members-without-owner", "record": member.pk, "until": ""})
    owner = alfa.representatives.create(user=factories.person(), role="owner")
    forget_snoozed()
    owner.delete()
    assert waits(desk)["members-without-owner"] == ["Alfa"]


def test_tasks_of_who_has_left_wait_for_the_others(desk, coordinator):
    today = timezone.localdate()
    member = factories.member("Alfa")
    gone = factories.person()
    writer = factories.person(is_staff=True, desk_areas=["news"])
    about = {"content_type": ContentType.objects.get_for_model(member), "object_id": member.pk}
    Task.objects.create(text="Paskambinti", assignee=gone, due_on=today)
    Task.objects.create(text="Parašyti", assignee=writer, due_on=today + timedelta(days=1), **about)
    Task.objects.create(text="Atlikti", assignee=writer, due_on=today)
    Task.objects.create(text="Aplankyti", assignee=coordinator, due_on=today, **about)
    assert waits(desk)["tasks-left-behind"] == ["Paskambinti", "Parašyti"]
    desk.force_login(writer)
    assert "tasks-left-behind" not in waits(desk)
    Task.objects.update(author=writer)
    assert waits(desk)["tasks-left-behind"] == ["Paskambinti"]


def test_backups_that_are_no_longer_made_wait_until_there_is_one(desk):
    now = timezone.now()
    for days in (4, 3):
        Backup.objects.create(made_at=now - timedelta(days=days), path=f"{days}.tar", size=1, is_apart=True)
    assert waits(desk)["backups-too-old"] == ["3.tar"]
    page = desk.get(reverse("admin:operations_backup_change", args=[Backup.objects.latest().pk]))
    assert "3.tar" in page.content.decode()
    Backup.objects.create(made_at=now, path="0.tar", size=1, is_apart=True)
    assert "backups-too-old" not in waits(desk)


@pytest.mark.parametrize(("hours", "failure", "is_shown"), [(47, "", False), (49, "", True), (1, "Denied", True)])
def test_copies_that_no_longer_leave_the_server_wait(desk, hours, failure, is_shown):
    backups = reverse("admin:operations_backup_changelist")
    assert "backups-not-copied" not in waits(desk)
    assert "už serverio ribų išsaugota" not in desk.get(backups).text
    OffsiteCopy.objects.create(copied_at=timezone.now() - timedelta(hours=hours), failure=failure)
    assert ("backups-not-copied" in waits(desk)) == is_shown
    assert "už serverio ribų išsaugota" in desk.get(backups).text
    assert ("desk-flag" in desk.get(backups).text) == is_shown


def test_a_live_portal_that_never_had_a_backup_asks_for_one(desk, settings):
    settings.DEMO = False
    Identity.objects.update(second_factor=SecondFactor.OFFERED)
    factories.person("kita@example.org")
    User.objects.update(date_joined=timezone.now() - timedelta(days=3))
    (item,) = [item for item in items(desk)["follow-up"] if item.source.name == "backups-never-made"]
    assert item.button_url == reverse("admin:operations_backup_changelist")
    Backup.objects.create(made_at=timezone.now(), path="0.tar", size=1, is_apart=True)
    assert "backups-never-made" not in waits(desk)


def test_a_scheduled_post_about_who_left_meanwhile_waits(desk):
    alfa = factories.member("Alfa")
    at = timezone.now() + timedelta(days=2)
    Post.objects.create(slug="a", title_lt="Alfa", body_lt="a", member=alfa, status="published", published_at=at)
    Post.objects.create(slug="b", title_lt="Kita", body_lt="a", status="published", published_at=at)
    assert "posts-of-gone" not in waits(desk)
    Member.objects.update(status="suspended")
    assert waits(desk)["posts-of-gone"] == ["Alfa"]


def test_a_member_whose_main_representative_has_a_closed_account_has_none(desk):
    member = factories.member("Alfa")
    owner = factories.person()
    member.representatives.create(user=owner, role="owner")
    assert "members-without-owner" not in waits(desk)
    User.objects.filter(pk=owner.pk).update(is_active=False)
    assert waits(desk)["members-without-owner"] == ["Alfa"]
