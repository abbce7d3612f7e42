"""Tests of copying an event to a new date, and of inviting its waiting list to the copy."""

from datetime import date, datetime, timedelta

import pytest
from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail, Subscription
from news import privacy
from news.events.desk.copying import build_rescheduled_copy, same_weekday_next_month
from news.models import Document, Post, Registration
from news.tasks import mail_new_posts
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.moments import at
from tests.support.news.registrations import mails, register

pytestmark = pytest.mark.django_db


def local(text: str) -> datetime:
    return timezone.make_aware(datetime.fromisoformat(text))


def page_of(event: Post) -> str:
    return f"/admin/news/post/{event.pk}/copy/"


def copy_of(desk, event: Post, **changes) -> Post:
    """Submit the copy page as it is offered, with these changes. A value of None unticks a checkbox."""
    typed = {**filled_in(desk.get(page_of(event))), **changes}
    answer = desk.post(page_of(event), {name: value for name, value in typed.items() if value is not None})
    assert answer.status_code == 302
    return Post.objects.latest("pk")


def invited(post: Post) -> list[str]:
    mail_new_posts()
    return sorted(OutgoingMail.objects.filter(topic=post.topic).values_list("to", flat=True))


@pytest.mark.parametrize(
    ("start", "today", "proposed"),
    [
        ("2027-05-11 10:00", "2027-05-12", "2027-06-08 10:00"),  # The second Tuesday.
        ("2027-05-11 10:00", "2027-03-01", "2027-06-08 10:00"),  # An event that is still to come.
        ("2027-03-31 10:00", "2027-04-01", "2027-04-28 10:00"),  # April has no fifth Wednesday.
        ("2027-01-29 10:00", "2027-03-30", "2027-04-30 10:00"),  # April has a fifth Friday.
        ("2026-12-01 00:30", "2026-12-02", "2027-01-05 00:30"),  # In UTC this event is in November.
        ("2027-03-09 10:00", "2027-03-10", "2027-04-13 10:00"),  # Summer time begins in between.
        ("2027-05-11 10:00", "2027-06-08", "2027-07-13 10:00"),  # Next month's day is today.
    ],
)
def test_the_same_weekday_and_hour_of_the_next_coming_month_is_proposed(clock, start, today, proposed):
    clock.set_to(local(f"{today} 08:00"))
    assert same_weekday_next_month(local(start)) == local(proposed)


def test_the_end_and_the_last_day_move_with_the_start_across_a_change_of_the_clocks():
    fair = Post(starts_at=local("2027-09-25 10:00"), ends_at=local("2027-09-26 16:00"), last_day=date(2027, 9, 20))
    copy = build_rescheduled_copy(fair, local("2027-10-30 10:00"))
    assert (copy.ends_at, copy.last_day) == (local("2027-10-31 16:00"), date(2027, 10, 25))
    assert build_rescheduled_copy(fair, at(6, 10)).last_day is None  # It would have passed, and nobody could register.


def test_the_copy_is_a_draft_with_the_texts_and_terms_but_nothing_that_happened(desk):
    kept = {"title_en": "Training", "body_lt": "Tekstas", "places": 5, "member": factories.member()}
    event = factories.event(**kept, members_only=True, admits_guests=False, online_url="https://example.org/meet")
    Registration.objects.create(post=event, name="Ona", status="coming")
    Post.objects.update(corrections_lt="Klaida", cancelled_at=timezone.now(), mailed_at=timezone.now(), sequence=3)
    copy = copy_of(desk, event)
    assert {name: getattr(copy, name) for name in kept} == kept
    assert (copy.slug, copy.status, copy.venue, copy.members_only) == ("mokymai-2", "draft", "Kaunas", True)
    assert (copy.starts_at, copy.ends_at) == (local("2027-06-11 10:00"), local("2027-06-11 13:00"))
    assert (copy.corrections_lt, copy.online_url, copy.cancelled_at, copy.mailed_at) == ("", "", None, None)
    assert not copy.registrations.exists()


def test_a_second_press_leads_to_the_same_copy(desk):
    event = factories.event()
    typed = filled_in(desk.get(page_of(event)))
    first, second = (desk.post(page_of(event), typed).url for _press in range(2))
    copy = Post.objects.exclude(pk=event.pk).get()
    assert first == second == f"/admin/news/post/publish/?post={copy.pk}"
    assert desk.post(page_of(event), {**typed, "_edit": ""}).url == f"/admin/news/post/{copy.pk}/change/"


@pytest.mark.parametrize("start", ["", "2027-05-04T09:59", "9999-12-31T23:00"])
def test_a_start_that_is_missing_past_or_far_off_is_refused(desk, start):
    refused = desk.post(page_of(factories.event()), {"starts_at": start})
    assert (list(refused.context["step"].errors), Post.objects.count()) == (["starts_at"], 1)


def test_only_an_event_is_copied(desk):
    refused = desk.post(page_of(factories.call()), {"starts_at": "2027-06-01T10:00"})
    assert (refused.context["obstacles"], Post.objects.count()) == (["Kopijuoti galima tik renginį."], 1)


def test_files_from_before_the_event_are_copied_and_outlive_the_originals(desk, django_capture_on_commit_callbacks):
    event = factories.event()
    factories.document(event, "Programa.pdf")
    slides = factories.document(event, "Skaidrės.pdf")
    Document.objects.filter(pk=slides.pk).update(uploaded_at=event.ends_at + timedelta(days=1))
    copy = copy_of(desk, event)
    with django_capture_on_commit_callbacks(execute=True):
        event.delete()
    with copy.documents.get().file.open() as content:
        assert (copy.documents.get().name, content.read()) == ("Programa.pdf", b"%PDF-1.4 %%EOF")


def test_nothing_is_copied_if_a_file_is_missing_from_the_storage(desk):
    event = factories.event()
    file = factories.document(event).file
    file.storage.delete(file.name)
    refused = desk.post(page_of(event), filled_in(desk.get(page_of(event))))
    assert ("Failų nukopijuoti nepavyko" in refused.text, Post.objects.count()) == (True, 1)


@pytest.fixture
def full_event():
    """Return an event at which Ona has the only place, and for which four guests wait."""
    event = factories.event(places=1, is_mailed=False)
    for who in ("ona", "jonas", "rasa", "petras"):
        register(event, who)
    register(event, "mary", "Mary", "Her colleague", language="en")
    return event


def test_the_waiting_list_is_invited_once_and_only_when_the_copy_appears(desk, full_event):
    copy = copy_of(desk, full_event)
    assert invited(copy) == []
    privacy.erase_responses_of_address("rasa@example.org")
    Subscription.objects.choose("petras@example.org", "news", False, "lt")
    Subscription.objects.choose("jonas@example.org", "news", True, "lt")
    publish = f"/admin/news/post/publish/?post={copy.pk}"
    assert "kviečiami 2 žmonės" in desk.get(publish).text
    assert "Siunčiama laiškų: 2." in desk.post(publish, {"is_mailed": "on"}, follow=True).text
    assert invited(copy) == ["jonas@example.org", "mary@example.org"]
    assert mails("mary")[-1].subject == "Invitation: Mokymai"
    assert "because you were on the waiting list" in mails("mary")[-1].text


def test_the_waiting_list_is_invited_even_if_nobody_else_is_emailed(desk, full_event):
    copy = copy_of(desk, full_event)
    desk.post(f"/admin/news/post/publish/?post={copy.pk}")
    assert len(invited(copy)) == 4


def test_the_waiting_list_is_not_invited_if_that_is_unticked(desk, full_event):
    copy = copy_of(desk, full_event, invites_waiting=None)
    desk.post(f"/admin/news/post/publish/?post={copy.pk}")
    assert invited(copy) == []


def test_a_copy_for_members_invites_only_their_people_who_have_not_opted_out(desk, full_event):
    copy = copy_of(desk, full_event)
    for who in ("jonas", "rasa"):
        factories.member(contact_email=f"{who}@example.org")
    Subscription.objects.choose("rasa@example.org", "mailings", False, "lt")
    Post.objects.filter(pk=copy.pk).update(members_only=True, admits_guests=False)
    desk.post(f"/admin/news/post/publish/?post={copy.pk}")
    assert invited(copy) == ["jonas@example.org"]
