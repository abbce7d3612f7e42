"""Tests of writing a post's questions at the desk, before and after somebody has answered."""

from dataclasses import asdict, replace

import pytest
from lxml import html

from news.models import CallAnswer, Post, Registration
from news.models.questions import Question
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.posts import form_url
from tests.support.news.questions import DAYS, DIET, ROOM, stored

pytestmark = pytest.mark.django_db
REPLIES = {DIET.label_lt: "Riešutų", ROOM.label_lt: ["Dvivietis"]}


@pytest.fixture
def event():
    return factories.event(questions=stored(DIET, ROOM, DAYS))


def answer(event) -> Registration:
    return Registration.objects.create(post=event, name="Ona Onaitė", status="coming", replies=REPLIES)


def card(number: int, **values) -> dict:
    return {f"questions-{number}-{name}": value for name, value in values.items()}


def save(desk, post, changes=None, page=None):
    return desk.post(form_url(post), filled_in(page or desk.get(form_url(post)), "title_lt") | (changes or {}))


def asked(post) -> list[Question]:
    return Post.objects.get(pk=post.pk).asked


def test_an_event_without_questions_has_a_folded_editor_and_gets_them_tidied(desk):
    event = factories.event()
    cards = html.fromstring(desk.get(form_url(event)).text).xpath("//details[@class='question']")
    assert [one.get("open") for one in cards] == 15 * [None]
    untidy = asdict(ROOM) | {"label_lt": " Kambarys ", "options_lt": "•\tVienvietis \r\n\r\n- Dvivietis\r\n"}
    assert save(desk, event, card(2, **untidy) | card(5, **asdict(DIET))).status_code == 302
    assert asked(event) == [ROOM, DIET]


def test_saving_an_untouched_form_changes_nothing(desk, event):
    answer(event)
    revisions = event.events.count()
    assert save(desk, event).status_code == 302
    assert (asked(event), event.events.count()) == ([DIET, ROOM, DAYS], revisions)


@pytest.mark.parametrize(
    ("changes", "order"), [(card(3, position="1"), [DAYS, DIET, ROOM]), (card(1, position="2"), [ROOM, DIET, DAYS])]
)
def test_a_question_moves_to_the_number_that_it_is_given(desk, event, changes, order):
    save(desk, event, changes)
    assert asked(event) == order


@pytest.mark.parametrize(
    "changes",
    [
        card(4, label_lt="Kas?", kind="one"),
        card(4, label_lt="Kas?", options_lt="Taip"),
        card(4, label_lt="Kas?", kind="one", options_lt="Taip\nTaip"),
        card(4, label_lt="Kas?", kind="one", options_lt="Taip\nNe", options_en="Yes"),
        card(4, label_lt="Kas?", kind="one", options_lt="\n".join(map(str, range(31)))),
        card(4, label_en="Only English"),
        card(4, label_lt=DIET.label_lt),
        card(1, label_lt=""),
    ],
)
def test_a_faulty_question_is_refused_and_kept_on_the_page(desk, event, changes):
    page = save(desk, event, changes)
    assert list(page.context["adminform"].form.errors) == ["questions"]
    shown = filled_in(page, "title_lt")
    assert {name: shown[name].strip() for name in changes} == changes
    assert asked(event) == [DIET, ROOM, DAYS]


@pytest.mark.parametrize(
    "changes",
    [
        card(1, label_lt="Ką valgote?"),
        card(1, label_en="What do you eat?"),
        card(2, kind="several"),
        card(2, options_lt="Dvivietis\nVienvietis"),
        card(2, options_lt="Vienvietis", options_en="Single"),
        card(2, options_en="Double\nSingle"),
    ],
)
def test_answered_words_are_fixed_even_for_a_page_that_was_opened_earlier(desk, event, changes):
    opened = desk.get(form_url(event))
    answer(event)
    refused = save(desk, event, changes, opened)
    assert save(desk, event, page=refused).status_code == 200
    assert asked(event) == [DIET, ROOM, DAYS]


def test_after_an_answer_she_adds_a_choice_english_and_a_question_and_rewords_an_unanswered_one(desk):
    event = factories.event(questions=stored(replace(DIET, label_en=""), ROOM, DAYS))
    row = answer(event)
    room = replace(ROOM, options_lt=f"{ROOM.options_lt}\nNereikia", options_en=f"{ROOM.options_en}\nNone")
    days = replace(DAYS, label_lt="Kada?")
    changes = card(1, label_en=DIET.label_en) | card(2, **asdict(room)) | card(3, label_lt="Kada?")
    save(desk, event, changes | card(4, label_lt="Pastabos"))
    row.refresh_from_db()
    assert (asked(event), row.replies) == ([DIET, room, days, Question("Pastabos")], REPLIES)


def test_removing_a_question_names_its_answers_first_and_asks_again_if_more_have_come(desk, members):
    survey = factories.survey(questions=stored(DIET, ROOM))
    CallAnswer.objects.create(post=survey, member=members["Alfa"], replies=REPLIES)
    warned = save(desk, survey, card(1, is_removed="on", label_lt=""))
    assert "„Ko nevalgote?“ (atsakymų: 1)" in warned.text
    CallAnswer.objects.create(post=survey, member=members["Beta"], replies=REPLIES)
    warned = save(desk, survey, page=warned)
    assert asked(survey) == [DIET, ROOM]
    assert save(desk, survey, page=warned).status_code == 302
    assert asked(survey) == [ROOM]
    assert [row.replies for row in survey.answers.all()] == 2 * [{ROOM.label_lt: ["Dvivietis"]}]


def test_a_new_question_with_the_words_of_a_removed_one_does_not_get_its_answers(desk, event):
    row = answer(event)
    changes = card(2, is_removed="on") | card(4, label_lt=ROOM.label_lt, kind="one", options_lt="Taip")
    save(desk, event, page=save(desk, event, changes))
    row.refresh_from_db()
    assert row.replies == {DIET.label_lt: "Riešutų"}


def test_an_edit_of_the_title_keeps_the_choice_and_the_question_that_somebody_else_has_added(desk):
    event = factories.event(questions=stored(replace(ROOM, options_lt="Vienvietis", options_en="Single")))
    opened = desk.get(form_url(event))
    Post.objects.update(questions=stored(ROOM, DIET))
    row = answer(event)
    assert save(desk, event, page=save(desk, event, {"title_lt": "Misija"}, opened)).status_code == 302
    row.refresh_from_db()
    assert (asked(event), row.replies) == ([ROOM, DIET], REPLIES)
