"""Tests of concurrent edits at the desk: the second user to save is warned and loses no input."""

from datetime import timedelta
from typing import Any

import pytest
from django.urls import reverse
from django.utils import timezone

from applications.models import DecisionRule
from cluster_portal.desk.models import Task
from cluster_portal.mail.models import Wording
from cluster_portal.operations.retention import retention_days_by_rule
from members.models import Area, Mailing, Member, Tag
from tests.support import factories
from tests.support.forms import filled_in

pytestmark = pytest.mark.django_db
WARNED = "Kol rašėte, šį puslapį pakeitė"


def save(desk: Any, address: str, typed: dict[str, str]) -> Any:
    """Submit the form, confirm if the page asks for confirmation, and return the final response."""
    answer = desk.post(address, typed)
    asks = answer.status_code == 200 and b'name="agreed"' in answer.content
    return desk.post(address, filled_in(answer, "agreed")) if asks else answer


def rule(person):
    return reverse("admin:applications_decisionrule_add"), "voting_days", lambda: DecisionRule.current().voting_days


def retention(person):
    return reverse("admin:retention"), "drafts", lambda: retention_days_by_rule()["drafts"]


def words(person):
    page = reverse("admin:mail_wording_edit", args=["lt", "mail/emails/test"])
    return page, "subject", lambda: Wording.objects.get().subject


def tag(person):
    made = Tag.objects.create(name_lt="litavimas")
    return reverse("admin:members_tag_change", args=[made.pk]), "name_en", lambda: Tag.objects.get().name_en


def list_of_tags(person):
    Tag.objects.create(name_lt="litavimas")
    return reverse("admin:members_tag_changelist"), "form-0-name_en", lambda: Tag.objects.get().name_en


def task(person):
    made = Task.objects.create(text="Paskambinti", due_on=timezone.localdate(), assignee=person)
    return reverse("admin:desk_task_change", args=[made.pk]), "text", lambda: Task.objects.get().text


def draft(person):
    made = Mailing.objects.create(author=person, roles=["owner"], subject_lt="Mokymai", text_lt="Kviečiame.")
    return (
        reverse("admin:members_mailing_change", args=[made.pk]),
        "subject_lt",
        lambda: Mailing.objects.get().subject_lt,
    )


@pytest.mark.parametrize(
    ("place", "first", "second"),
    [
        (rule, "20", "10"),
        (retention, "100", "200"),
        (words, "Pirmas", "Antras"),
        (tag, "welding", "soldering"),
        (list_of_tags, "welding", "soldering"),
        (task, "Parašyti", "Susitikti"),
        (draft, "Pirmas", "Antras"),
    ],
)
def test_the_second_of_two_open_tabs_is_told_of_the_first_and_then_decides(place, first, second, desk, coordinator):
    address, field, stored = place(coordinator)
    opened = filled_in(desk.get(address), field)
    assert save(desk, address, {**opened, field: first}).status_code == 302

    refused = save(desk, address, {**opened, field: second})
    assert WARNED in refused.content.decode()
    assert str(stored()) == first
    kept = filled_in(refused, field)
    assert kept[field] == second

    assert save(desk, address, kept).status_code == 302
    assert str(stored()) == second


def test_what_the_second_has_not_touched_stays_as_the_first_saved_it(desk):
    tags = [Tag.objects.create(name_lt=name) for name in ("lankstymas", "litavimas")]
    address = "/admin/members/tag/"
    opened = filled_in(desk.get(address), "form-0-name_en")
    assert save(desk, address, {**opened, "form-0-name_en": "bending"}).status_code == 302
    assert save(desk, address, {**opened, "form-1-name_en": "soldering"}).status_code == 302
    assert [Tag.objects.get(pk=tag.pk).name_en for tag in tags] == ["bending", "soldering"]


def test_a_row_that_somebody_else_has_removed_is_named_once_and_the_others_are_saved(desk):
    _first, gone, _last = (Tag.objects.create(name_lt=name) for name in ("dažymas", "lankstymas", "litavimas"))
    address = "/admin/members/tag/"
    opened = filled_in(desk.get(address), "form-0-name_en")
    gone.delete()
    refused = desk.post(address, {**opened, "form-0-name_en": "painting", "form-2-name_en": "soldering"})
    assert "viena eilutė pašalinta" in refused.text
    assert desk.post(address, filled_in(refused, "form-0-name_en")).status_code == 302
    assert dict(Tag.objects.values_list("name_lt", "name_en")) == {"dažymas": "painting", "litavimas": "soldering"}


def test_a_list_is_not_created_with_all_the_rows_that_somebody_says_they_sent(desk):
    refused = desk.post("/admin/members/tag/", {"_save": "", "form-TOTAL_FORMS": 9**9, "form-INITIAL_FORMS": 0})
    assert len(refused.context["cl"].formset.forms) == 100


def test_the_default_text_takes_no_words_away_that_somebody_has_written_since(desk):
    edit, reset = (reverse(f"admin:mail_wording_{name}", args=["lt", "mail/emails/test"]) for name in ("edit", "reset"))
    opened = filled_in(desk.get(reset))
    save(desk, edit, {**filled_in(desk.get(edit), "subject"), "subject": "Pirmas"})
    refused = desk.post(reset, opened)
    assert "tekstą pakeitė kitas asmuo" in refused.content.decode()
    assert Wording.objects.get().subject == "Pirmas"
    assert desk.post(reset, filled_in(refused)).status_code == 302
    assert not Wording.objects.exists()


def test_what_was_typed_on_a_record_that_the_other_tab_has_removed_can_be_copied(desk, coordinator):
    address, _field, _text = task(coordinator)
    opened = filled_in(desk.get(address), "due_on")
    Task.objects.all().delete()
    refused = desk.post(address, {**opened, "text": "Paskambinti Onai dėl mokymų"})
    assert (refused.status_code, "Paskambinti Onai dėl mokymų" in refused.content.decode()) == (410, True)


def save_after_warning(desk: Any, address: str, theirs: dict[str, str], mine: dict[str, str]) -> None:
    """Save two tabs that were opened together. The second is warned, and is saved again as it then stands."""
    [field, *_others] = mine
    opened = filled_in(desk.get(address), field)
    assert save(desk, address, opened | theirs).status_code == 302
    warned = desk.post(address, opened | mine)
    assert warned.status_code != 302
    assert save(desk, address, filled_in(warned, field)).status_code == 302


def test_an_untouched_field_never_overwrites_through_two_conflicts_and_an_error(desk):
    member = factories.member("Alfa", employees=46)
    address = reverse("admin:members_member_change", args=[member.pk])
    opened = filled_in(desk.get(address), "founded")
    Member.objects.update(employees=60, website="https://alfa.example")
    warned = filled_in(desk.post(address, opened | {"founded": "1999"}), "founded")
    assert (warned["employees"], warned["founded"]) == ("60", "1999")

    invalid = filled_in(desk.post(address, warned | {"founded": "99"}), "founded")
    Member.objects.update(employees=77)
    warned_again = desk.post(address, invalid | {"founded": "1999"})
    assert WARNED in warned_again.text
    assert desk.post(address, filled_in(warned_again, "founded")).status_code == 302
    assert Member.objects.values_list("employees", "website", "founded").get() == (77, "https://alfa.example", 1999)


def test_the_old_value_can_be_typed_again_after_the_warning(desk):
    member = factories.member("Alfa", employees=46)
    address = reverse("admin:members_member_change", args=[member.pk])
    opened = filled_in(desk.get(address), "founded")
    Member.objects.update(employees=77)
    warned = desk.post(address, opened | {"founded": "1999"})
    assert desk.post(address, filled_in(warned, "founded") | {"employees": "46"}).status_code == 302
    assert Member.objects.get().employees == 46


@pytest.mark.parametrize("is_ticked", [True, False])
def test_saving_again_keeps_the_others_ticks_lists_and_files(desk, is_ticked):
    member = factories.member("Alfa", takes_messages=not is_ticked, offers=["litavimas"], logo="logos/old.png")
    old, new = (Area.objects.create(slug=name, name_lt=name, name_en=name) for name in ("sena", "nauja"))
    member.areas.set([old])
    address = reverse("admin:members_member_change", args=[member.pk])
    opened = filled_in(desk.get(address), "founded")
    theirs = {"takes_messages": is_ticked, "offers": ["lankstymas", "dažymas"], "logo": "logos/new.png"}
    Member.objects.update(**theirs)
    member.areas.set([new])
    warned = desk.post(address, opened | {"founded": "1999"})
    assert desk.post(address, filled_in(warned, "founded")).status_code == 302
    assert Member.objects.values(*theirs, "founded").get() == {**theirs, "founded": 1999}
    assert list(member.areas.all()) == [new]


def test_saving_again_keeps_the_others_text_and_times_of_an_event(desk):
    event = factories.event()
    end = timezone.localtime(event.ends_at) + timedelta(hours=1)
    theirs = {"body_lt_html": "<p>Kitas tekstas</p>", "ends_at": f"{end:%Y-%m-%dT%H:%M}"}
    save_after_warning(desk, reverse("admin:news_post_change", args=[event.pk]), theirs, {"title_lt": "Kitas"})
    event.refresh_from_db()
    assert (event.body_lt, event.ends_at, event.title_lt) == ("Kitas tekstas", end, "Kitas")


def test_saving_again_puts_no_proposed_name_over_the_others_meeting(desk):
    address, field, days = rule(None)
    theirs = {"way": "meetings", "body_lt": "Taryba", "body_en": "Council"}
    save_after_warning(desk, address, theirs, {field: "20"})
    assert (DecisionRule.current().body_lt, days()) == ("Taryba", 20)


def test_renaming_again_keeps_the_others_legal_name(desk):
    address = f"/admin/members/member/{factories.member('Alfa').pk}/rename/"
    save_after_warning(desk, address, {"legal_name": "UAB „Beta“"}, {"name": "Beta"})
    assert Member.objects.values_list("name", "legal_name").get() == ("Beta", "UAB „Beta“")
