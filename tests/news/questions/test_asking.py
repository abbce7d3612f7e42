"""Tests of the form that asks a post's questions, and of counting its replies."""

from dataclasses import replace
from urllib.parse import urlencode

from django.http import QueryDict
from django.utils.translation import override

from news.models import Post, Registration
from news.questions.asking import RepliesForm, field_name
from news.questions.results import tally, with_reply_columns
from tests.support.news.questions import DAYS, DIET, ROOM, sent, stored

POST = Post(questions=stored(DIET, ROOM, DAYS))
TYPED = {DIET: "Riešutų", ROOM: "Dvivietis", DAYS: ["Penktadienis", "Antradienis"]}
REPLIES = {DIET.label_lt: "Riešutų", ROOM.label_lt: ["Dvivietis"], DAYS.label_lt: ["Antradienis", "Penktadienis"]}


def form(post=POST, given=None, typed=None, opened=None) -> RepliesForm:
    data = None
    if typed is not None:
        data = QueryDict(urlencode(sent(typed) | {"seen": (opened or form(post, given))["seen"].value()}, doseq=True))
    made = RepliesForm(data, state="")
    made.ask(post, given)
    made.is_valid()
    return made


def test_replies_are_stored_by_their_lithuanian_words_in_either_language():
    with override("en"):
        assert form(typed=TYPED).replies() == REPLIES
    assert form(typed={ROOM: "Vienvietis"}).replies() == {ROOM.label_lt: ["Vienvietis"]}
    assert list(form(typed={DIET: "Riešutų"}).errors) == [field_name(ROOM)]


def test_a_reply_to_a_question_that_was_reworded_is_quoted_and_lands_on_no_other():
    reworded = Post(questions=stored(replace(DIET, label_lt="Ką valgote?"), ROOM, DAYS))
    refused = form(reworded, typed=TYPED, opened=form())
    assert "Riešutų" in refused.non_field_errors()[0]
    assert refused.replies() == {label: REPLIES[label] for label in (ROOM.label_lt, DAYS.label_lt)}


def test_replies_that_somebody_changed_meanwhile_are_not_overwritten_unseen():
    refused = form(given=REPLIES, typed={ROOM: "Vienvietis"}, opened=form())
    assert refused.has_error("__all__", "stale")
    assert [refused[field_name(one)].value() for one in (DIET, ROOM)] == ["Riešutų", "Vienvietis"]


def test_a_double_press_is_not_refused():
    assert form(given=REPLIES, typed=TYPED, opened=form()).is_valid()


def test_replies_are_counted_and_listed_in_the_readers_language():
    rows = [Registration(name="Ona", replies=REPLIES), Registration(name="Jonas")]
    with override("en"):
        diet, room, _days = tally(POST, rows)
        table = with_reply_columns([["Name"], ["Ona"], ["Jonas"]], POST, rows)
    assert (diet.count, diet.texts) == (1, [("Riešutų", "Ona")])
    assert (diet.missing, room.missing) == ([], ["Jonas"])
    assert room.choices == [("Single", []), ("Double", ["Ona"])]
    assert table == [
        ["Name", "What do you not eat?", "Room", DAYS.label_lt],
        ["Ona", "Riešutų", "Double", "Antradienis; Penktadienis"],
        ["Jonas", "", "", ""],
    ]


def test_choices_with_semicolons_are_listed_on_lines_of_their_own():
    question = replace(DAYS, options_lt="5S; Kaizen\nExcel")
    assert question.reply_in_words({DAYS.label_lt: ["5S; Kaizen", "Excel"]}) == "5S; Kaizen\nExcel"
