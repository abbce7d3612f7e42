"""Tests of an event's questions: answering them on the site, reading them at the desk, and erasing the answers."""

from dataclasses import replace
from datetime import timedelta
from io import BytesIO

import pytest
from django.db import connection
from django.test import Client
from django.test.utils import CaptureQueriesContext
from openpyxl import load_workbook

from cluster_portal.mail.models import OutgoingMail
from cluster_portal.operations.models import RetentionPeriod
from cluster_portal.operations.retention import RULES
from members.models import Representative, User
from members.privacy.download import read_tables, tables_as_dict
from news import privacy
from news.events import registering
from news.events.desk.copying import build_rescheduled_copy
from news.events.privacy import REPLIES_RULE, describe_erasure_of_user, last_day_of_replies
from news.models import Post, Registration
from news.models.questions import Replies
from news.respondents import Respondent
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.markup import markup
from tests.support.news.moments import at
from tests.support.news.questions import DAYS, DIET, ROOM, sent, stored

pytestmark = pytest.mark.django_db
FORM = "/renginiai/mokymai/registracija/"
KEPT_UNTIL = "saugomi iki 2027\xa0m. birželio\xa013\xa0d."
GIVEN: Replies = {DIET.label_lt: "Riešutų", ROOM.label_lt: ["Dvivietis"]}
TYPED = sent({DIET: "Žuvies", ROOM: "Vienvietis"})
SAVED: Replies = {DIET.label_lt: "Žuvies", ROOM.label_lt: ["Vienvietis"]}


@pytest.fixture
def event():
    return factories.event(questions=stored(DIET, ROOM))


@pytest.fixture
def ona(event):
    return answered(event, "ona", "Ona Onaitė")


def answered(event, who: str, name: str, replies=GIVEN, **more) -> Registration:
    return registering.register(event, Respondent(f"{who}@example.org"), [name], "lt", replies=replies, **more)[0]


def own_page(client, event, who: str = "ona") -> str:
    return client.get(f"/renginiai/nuoroda/{Respondent(f'{who}@example.org').token(event)}/").url


def represent(member) -> User:
    user = factories.person("ona@example.org", first_name="Ona", last_name="Onaitė")
    Representative.objects.create(member=member, user=user, role="owner")
    return user


def replies(event) -> list[dict]:
    return list(event.registrations.values_list("replies", flat=True))


def at_desk(event, page: str = "") -> str:
    return f"/admin/news/post/{event.pk}/{page}"


def test_each_person_is_registered_with_their_own_answers(client, event):
    page = own_page(client, event)
    assert KEPT_UNTIL in markup(client.get(page))
    assert "Žuvies" in client.post(page, {"names": "Ona\nJonas", **TYPED}).text
    assert client.post(page, {"names": "Ona"}).status_code == 422
    assert replies(event) == []
    for _press in range(2):
        assert client.post(page, {"names": "Ona", **TYPED}).status_code == 302
    registered = client.get(page).text
    assert (f"{page}?colleague=1" in registered, DIET.label_lt in registered) == (True, False)
    blank = client.get(f"{page}?colleague=1")
    assert (DIET.label_lt in blank.text, "Žuvies" in blank.text) == (True, False)
    client.post(page, filled_in(blank, "names") | {"names": "Jonas", **sent({ROOM: "Dvivietis"})})
    assert replies(event) == [SAVED, {ROOM.label_lt: ["Dvivietis"]}]


def test_a_representatives_registration_needs_no_search_for_removed_people(event, ona):
    Post.objects.update(admits_guests=False)
    member = factories.member()
    Registration.objects.update(member=member, email="kita@example.org")
    represent(member)
    with CaptureQueriesContext(connection) as queries:
        answered(event, "ona", "Jonas Jonaitis")
    assert not [query for query in queries if "members_representativeevent" in query["sql"]]


def test_an_erasure_announces_that_it_cancels_the_place_that_a_colleague_took(event):
    member = factories.member()
    user = represent(member)
    event.registrations.create(name="Ona Onaitė", member=member, email="jonas@example.org", status="coming")
    assert describe_erasure_of_user(user) == ["Šio žmogaus registracijos į būsimus renginius atšaukiamos."]


def test_answers_change_without_an_email_until_the_event_begins(client, event, ona, clock):
    Post.objects.update(last_day=at(1, 9).date(), questions=stored(DIET, ROOM, replace(DAYS, is_required=True)))
    Registration.objects.update(status="waiting")
    assert "Neatsakytų klausimų: 1." in client.get(own_page(client, event)).text
    Post.objects.update(questions=stored(DIET, ROOM, DAYS))
    assert "Neatsakytų" not in client.get(own_page(client, event)).text
    page = f"{own_page(client, event)}?answers={ona.pk}"
    shown = filled_in(client.get(page), "seen")
    assert "Riešutų" in "".join(shown.values())
    assert client.post(page, shown | TYPED).status_code == 302
    assert (replies(event), OutgoingMail.objects.count()) == ([SAVED], 1)
    clock.set_to(event.starts_at)
    assert "Pieno" in client.post(f"{own_page(client, event)}?answers={ona.pk}", TYPED | sent({DIET: "Pieno"})).text
    assert replies(event) == [SAVED]


def test_only_the_holder_of_a_standing_registration_reaches_its_answers(client, event, ona):
    other = f"{own_page(client, event, 'jonas')}?answers={ona.pk}"
    assert "Riešutų" not in client.get(other).text
    client.post(other, TYPED)
    assert replies(event) == [GIVEN]
    registering.cancel(event, ona.pk)
    assert "Žuvies" in client.post(f"{own_page(client, event)}?answers={ona.pk}", {"names": ona.name, **TYPED}).text
    assert replies(event) == [{}]


def test_a_listed_name_is_refused_with_what_was_typed(client, event, ona):
    refused = client.post(own_page(client, event), {"names": ona.name, **TYPED})
    assert (refused.status_code, "Žuvies" in refused.text, replies(event)) == (422, True, [GIVEN])


def test_a_stranger_cannot_confirm_a_guess_at_the_answers(event):
    answered(event, "ona", "Ona Onaitė", organisation="Kolegija")
    with pytest.raises(registering.RegistrationRefused, match="jau yra"):
        answered(event, "jonas", "Ona Onaitė", organisation="Kolegija")


def test_taking_a_registration_over_replaces_its_answers_and_drops_none(event, alfa):
    user = represent(alfa)
    Registration.objects.create(post=event, name="Ona Onaitė", member=alfa, status="coming", replies=GIVEN)
    with pytest.raises(registering.RegistrationRefused, match="dingtų"):
        answered(event, "ona", "Ona Onaitė", {ROOM.label_lt: ["Vienvietis"]})
    registering.register(event, Respondent(user.email), ["Ona Onaitė"], "lt", replies=SAVED)
    assert list(event.registrations.values_list("email", "replies")) == [(user.email, SAVED)]


def test_answers_do_not_follow_a_contact_persons_address_that_somebody_else_has_changed(desk, event):
    member = factories.member(contact_name="Jonas Jonaitis", contact_email="jonas@example.org")
    answered(event, "jonas", "Jonas Jonaitis")
    form = f"/admin/members/member/{member.pk}/change/"
    desk.post(form, filled_in(desk.get(form), "contact_email") | {"contact_email": "info@example.org"})
    assert list(event.registrations.values_list("email", "status", "replies")) == [("", "coming", GIVEN)]


def test_answers_to_questions_that_changed_before_the_lock_are_refused(event):
    Post.objects.update(questions=stored(ROOM))
    with pytest.raises(registering.RegistrationRefused):
        answered(event, "ona", "Ona")


def test_a_page_whose_questions_are_gone_quotes_the_answers_once(client, event):
    page = own_page(client, event)
    shown = filled_in(client.get(page), "names") | {"names": "Ona"}
    Post.objects.update(questions=[])
    refused = client.post(page, shown | TYPED)
    assert ("Žuvies" in refused.text, replies(event)) == (True, [])
    assert client.post(page, filled_in(refused, "names")).status_code == 302


def test_every_refusal_quotes_the_answers(client, event):
    data = {"names": "Ona", **TYPED}
    page = own_page(client, event)
    refusals = [client.post(FORM, data)]
    refusals.append(Client(enforce_csrf_checks=True).post(page, data, headers={"Origin": "http://testserver"}))
    Post.objects.update(last_day=at(1, 9).date())
    refusals.append(client.post(page, data))
    Post.objects.update(status="members", members_only=True, admits_guests=False)
    refusals.append(client.post(FORM, data))
    assert [one.status_code for one in refusals if "Žuvies" in one.text] == [422, 403, 422, 404]


def test_the_preview_shows_the_questions(desk, client, event):
    assert DIET.label_lt not in client.get(event.get_absolute_url()).text
    page = at_desk(event, "change/")
    typed = filled_in(desk.get(page), "title_lt") | {"_preview": "en"}
    assert "Each person is then asked" in desk.post(page, typed).text
    assert DIET.label_en in desk.post(page, typed).text
    assert desk.post(page, typed | {"ends_at": ""}).status_code < 500


def test_the_coordinator_enters_answers_while_they_are_kept(desk, event, ona, clock):
    page = at_desk(event, f"enter-replies/?who={ona.pk}")
    assert page in desk.get(at_desk(event)).text
    desk.post(page, filled_in(desk.get(page), "seen") | sent({DIET: "Žuvies", ROOM: ""}))
    assert replies(event) == [{DIET.label_lt: "Žuvies"}]
    Registration.objects.update(status="cancelled", replies={})
    assert "Žuvies" in desk.post(page, TYPED).text
    Registration.objects.update(status="coming")
    Post.objects.update(starts_at=event.starts_at - timedelta(days=41), ends_at=event.ends_at - timedelta(days=41))
    assert "nebesaugomi" in desk.post(page, TYPED).text
    assert replies(event) == [{}]


def test_the_list_shows_the_answers_except_at_the_door(desk, event, ona, clock, coordinator):
    Post.objects.update(places=1)
    answered(event, "jonas", "Jonas", SAVED)
    page = desk.get(at_desk(event))
    assert ("Riešutų" in page.text, "Žuvies" in page.text) == (True, True)
    assert KEPT_UNTIL in markup(page)
    assert [one.count for one in page.context["tallies"]] == [1, 1]
    clock.set_to(event.ends_at + timedelta(minutes=1))
    desk.force_login(coordinator)
    door = desk.get(at_desk(event)).text
    assert ("Riešutų" in door, "Žuvies" in door, "?tab=answers" in door) == (False, False, True)
    assert "Riešutų" in desk.get(at_desk(event, "?tab=answers")).text


def test_the_list_needs_no_query_for_each_row(desk, event, ona, django_assert_max_num_queries):
    with django_assert_max_num_queries(100) as with_one:
        desk.get(at_desk(event))
    for name in ("Jonas", "Petras", "Rūta"):
        answered(event, "ona", name)
    with django_assert_max_num_queries(len(with_one)):
        desk.get(at_desk(event))


def test_the_workbook_has_a_column_for_each_question(desk, event):
    answered(event, "ona", "Ona", GIVEN | {DIET.label_lt: "=1+1"})
    heading, row = load_workbook(BytesIO(desk.get(at_desk(event, "participants.xlsx")).content)).active.rows
    assert [cell.value for cell in heading[-2:]] == [DIET.label_lt, ROOM.label_lt]
    assert [(cell.value, cell.data_type) for cell in row[-2:]] == [("=1+1", "s"), ("Dvivietis", "s")]


def test_a_copy_keeps_the_questions(event):
    assert build_rescheduled_copy(event, at(30, 10)).asked == [DIET, ROOM]


@pytest.mark.parametrize(
    ("choice", "name", "kept"), [("", "Ona Onaitė", GIVEN), ("same", "Ona Kita", GIVEN), ("other", "Ona Kita", {})]
)
def test_a_substitute_does_not_inherit_the_answers(desk, event, ona, choice, name, kept):
    page = f"/admin/news/registration/{ona.pk}/change/"
    desk.post(page, filled_in(desk.get(page), "renamed") | {"name": "Ona Kita", "renamed": choice})
    assert list(event.registrations.values_list("name", "replies")) == [(name, kept)]


def test_merging_two_registrations_of_one_person_loses_no_answer(event):
    answered(event, "ona", "Ona", {DIET.label_lt: "Žuvies"})
    later = answered(event, "nauja", "Ona")
    registering.move_registrations_to_address(Registration.objects.filter(pk=later.pk), "ona@example.org")
    assert replies(event) == [GIVEN | {DIET.label_lt: "Žuvies"}, {}]


def test_the_answers_are_downloaded_and_erased_with_the_person(event, alfa, clock):
    user = represent(alfa)
    registering.register(event, Respondent(user.email), [user.get_full_name()], "lt", replies=GIVEN)
    registering.register(event, Respondent(user.email), ["Kolega Kitas"], "lt", replies=SAVED)
    assert tables_as_dict(read_tables(privacy.TABLES, user))["registrations"][0]["replies"] == GIVEN
    clock.set_to(event.ends_at)
    privacy.erase_responses_of_address(user.email)
    assert list(event.registrations.values_list("email", "replies")) == [("", {}), ("", SAVED)]


@pytest.mark.parametrize("is_called_off", [False, True])
def test_the_answers_go_after_the_day_that_was_named(event, ona, clock, is_called_off):
    if is_called_off:
        registering.call_off(event, "")
        event.refresh_from_db()
    rule = RULES[REPLIES_RULE]
    kept = timedelta(days=rule.days)
    last_evening = at(1, 23) + (last_day_of_replies(event) - at(1, 23).date())
    clock.set_to(last_evening)
    assert rule.erase(kept) == 0
    clock.set_to(last_evening + timedelta(hours=3))
    assert [rule.count(kept), rule.erase(kept), rule.count(kept)] == [1, 1, 0]
    assert list(event.registrations.values_list("name", "replies")) == [(ona.name, {})]


def test_the_named_day_follows_both_rules(event):
    RetentionPeriod.objects.create(name=REPLIES_RULE, days=90)
    assert last_day_of_replies(event) == event.ends_at.date() + timedelta(days=90)
    RetentionPeriod.objects.create(name="registrations", days=60)
    assert last_day_of_replies(event) == event.ends_at.date() + timedelta(days=60)


def test_the_rule_is_out_of_sight_until_an_event_has_questions():
    factories.event()
    assert not RULES[REPLIES_RULE].applies()
    Post.objects.update(questions=stored(DIET))
    assert RULES[REPLIES_RULE].applies()
