"""Browser test that a form is not submitted with an invalid date, which the browser would send as empty."""

import pytest
from django.utils import timezone
from playwright.sync_api import expect

from news.models import Post
from tests.journeys.audit import faults
from tests.support import factories

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_a_half_typed_date_stops_the_form_until_it_is_corrected(person, coordinator):
    post = factories.event()
    desk = person(coordinator.email)
    desk.goto(f"/admin/news/post/{post.pk}/change/")
    desk.locator("[name=title_lt]").fill("Kitas pavadinimas")
    last_day = desk.locator("[name=last_day]")
    last_day.press_sequentially("02")
    save = desk.get_by_role("button", name="Išsaugoti", exact=True)
    save.press("Enter")
    expect(last_day).to_be_focused()
    expect(desk.get_by_role("alert")).to_contain_text("Data įvesta ne visa")
    assert faults(desk) == []
    assert Post.objects.get().title_lt == post.title_lt

    last_day.fill(str(timezone.localdate(post.starts_at)))
    expect(desk.get_by_role("alert")).to_have_count(0)
    save.press("Enter")
    expect(desk.locator(".messagelist")).to_be_visible()
    assert Post.objects.get().last_day == timezone.localdate(post.starts_at)
