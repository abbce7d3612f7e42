"""Tests of a call's overview at the desk."""

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from lxml import html

from members.models import Member, User
from news.models import CallAnswer, CallPartner, Post
from news.tasks import mail_new_posts
from tests.support import factories
from tests.support.news.answers import answer

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("members")]


def overview(desk, call: Post):
    return html.fromstring(desk.get(f"/admin/news/post/{call.pk}/").text).get_element_by_id("content")


def texts(page, path: str) -> list[str]:
    return [" ".join(element.text_content().split()) for element in page.xpath(path)]


def filled_buttons(desk, call: Post) -> list[str]:
    return texts(overview(desk, call), ".//a[@class='button']")


def test_its_one_filled_button_is_the_next_step(desk):
    call = factories.call(offers=["pjovimas"])
    # The members that offer what it seeks are about to be invited.
    assert filled_buttons(desk, call) == []
    Post.objects.update(mailed_at=call.published_at)
    assert filled_buttons(desk, call) == ["Siųsti kvietimą"]
    Post.objects.update(mailed_at=None)
    mail_new_posts()
    assert filled_buttons(desk, call) == []
    answer(call, "alfa")
    assert filled_buttons(desk, call) == ["Rašyti atsakiusiesiems"]
    Post.objects.update(is_closed_early=True)
    assert filled_buttons(desk, call) == ["Įrašyti rezultatą"]
    Post.objects.update(status="draft")
    assert filled_buttons(desk, call) == ["Paskelbti…"]


def test_an_answer_shows_whom_to_ring_only_to_staff_who_work_on_members(desk, members):
    call = factories.call()
    User.objects.filter(email="alfa@example.org").update(phone="+37061234567")
    Member.objects.filter(name="Beta").update(contact_email="b@example.org", contact_phone="+37060000001")
    answer(call, "alfa", "<b>Pjausime</b>")
    CallAnswer.objects.create(post=call, member=members["Beta"])
    contacts = ".//a[starts-with(@href, 'tel:') or starts-with(@href, 'mailto:')]"
    page = overview(desk, call)
    assert texts(page, contacts) == ["+370 612 34567", "alfa@example.org", "+370 600 00001", "b@example.org"]
    assert "<b>Pjausime</b>" in page.text_content()
    User.objects.filter(is_staff=True).update(desk_areas=["news"])
    page = overview(desk, call)
    assert (texts(page, contacts), page.xpath(".//a[contains(@href, '/members/')]")) == (["alfa@example.org"], [])


def test_more_answers_and_partners_need_no_more_queries(desk, members):
    call = factories.call(outcome="Laimėjome")
    overview(desk, call)
    counts = []
    for name, member in members.items():
        answer(call, name.lower())
        CallPartner.objects.create(post=call, member=member)
        with CaptureQueriesContext(connection) as queries:
            page = overview(desk, call)
        counts.append(len(queries))
    assert counts == [counts[0]] * 3
    assert texts(page, ".//*[@id='outcome']//p") == ["Laimėjome", "Dalyvavę nariai: Alfa, Beta, Gama"]
