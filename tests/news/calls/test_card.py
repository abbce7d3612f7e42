"""Tests of the card of open calls on the members' start page."""

from datetime import date

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from members.models import Member, Representative, Tag, User
from members.people.represented import members_represented_by
from news.calls.card import OpenCall, open_calls_for
from news.models import CallAnswer
from tests.support import factories
from tests.support.markup import markup
from tests.support.news.answers import answer, logged_in

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("members")]


def rows(who: str) -> list[OpenCall]:
    user = User.objects.get(email=f"{who}@example.org")
    return open_calls_for(user, list(members_represented_by(user.email)))


def proposed_by(member: Member, slug: str, **fields):
    author = member.representatives.get().user
    return factories.call(slug, member=member, is_from_member=True, author=author, **fields)


def test_matching_calls_come_first_then_her_own_and_then_the_soonest(members):
    factories.call("uzdaryta", offers=["pjovimas"], is_closed_early=True)
    factories.call("juodrastis", offers=["pjovimas"], status="draft")
    for day in (12, 10, 11):
        factories.call(f"d{day}", answer_by=date(2027, 5, day))
    proposed_by(members["Alfa"], "sava", offers=["pjovimas"])
    factories.call("tinka", offers=["dažymas", "pjovimas"], answer_by=date(2027, 6, 1), members_only=True)
    shown = [(row.post.slug, [str(tag) for tag in row.offered]) for row in rows("alfa")]
    assert shown == [("tinka", ["pjovimas"]), ("sava", []), ("d10", []), ("d11", [])]


def test_a_call_reaches_the_offers_that_cover_it_and_not_the_broader_ones(members, vocabulary):
    Member.objects.filter(name="Alfa").update(offers=["CNC frezavimas"])
    Member.objects.filter(name="Beta").update(offers=["mechaninis apdirbimas"])
    reached = {}
    for slug, sought in (("plati", "mechaninis apdirbimas"), ("anglu", "milling"), ("siaura", "CNC frezavimas")):
        reached[slug] = [member.name for member in factories.call(slug, offers=[sought]).matching_members()]
    assert reached == {"plati": ["Alfa", "Beta"], "anglu": ["Alfa"], "siaura": ["Alfa"]}
    assert [[str(tag) for tag in row.offered] for row in rows("alfa")] == [["CNC frezavimas"]] * 3
    assert [row.post.slug for row in rows("beta") if row.offered] == ["plati"]


def test_offers_match_after_their_tag_was_renamed():
    factories.call(offers=["Pjovimas"])
    Tag.objects.get(name_lt="pjovimas").rename("apdirbimas", "")
    assert [str(tag) for tag in rows("alfa")[0].offered] == ["apdirbimas"]


def test_a_person_of_several_members_has_answered_once_the_matching_one_has(members):
    call = factories.call(offers=["dažymas"])
    Representative.objects.create(member=members["Beta"], user=members["Alfa"].owners().get(), role="editor")
    answer(call, "alfa")
    assert not rows("alfa")[0].has_answered
    answer(call, "beta")
    assert rows("alfa")[0].has_answered
    answer(call, "beta", withdraw="")
    assert not rows("alfa")[0].has_answered


def test_only_the_author_sees_the_number_of_the_answers_that_she_may_read(members):
    call = proposed_by(members["Gama"], "sava")
    Representative.objects.create(member=members["Gama"], user=factories.person("kolega@example.org"), role="editor")
    answer(call, "alfa")
    CallAnswer.objects.create(post=call, member=members["Beta"])
    seen = [(row.answer_count, row.can_answer) for who in ("gama", "kolega", "beta") for row in rows(who)]
    assert seen == [(1, False), (None, False), (None, True)]


def test_the_start_page_shows_the_card_in_a_constant_number_of_queries(members):
    def count_queries() -> int:
        with CaptureQueriesContext(connection) as queries:
            client.get("/nariams/")
        return len(queries)

    client = logged_in("alfa")
    assert "open-calls" not in client.get("/nariams/").text
    proposed_by(members["Gama"], "pirma", offers=["pjovimas"])
    proposed_by(members["Alfa"], "sava-pirma")
    for_few = count_queries()
    answer(proposed_by(members["Beta"], "antra", offers=["dažymas"]), "alfa")
    answer(proposed_by(members["Alfa"], "sava", offers=["suvirinimas"]), "beta")
    assert count_queries() == for_few
    page = markup(client.get("/nariams/"))
    expected = ("Jūsų pasiūla: pjovimas", "Pranešti, kad domina", "Jūs atsakėte", "1 atsakymas")
    assert [words for words in expected if words not in page] == []


def test_a_suspended_members_call_still_names_the_member(members):
    proposed_by(members["Gama"], "pirma")
    Member.objects.filter(name="Gama").update(status=Member.Status.SUSPENDED)
    assert '<span translate="no">Gama</span>' in markup(logged_in("alfa").get("/nariams/"))
