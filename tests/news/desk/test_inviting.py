"""Tests of sending the invitation to an event or a call later, again, and to an earlier event's waiting list."""

import pytest
from django.utils import timezone

from cluster_portal.mail.models import Content, OutgoingMail, Subscription
from members.models import Member, Representative, User
from news import publishing
from news.events import registering
from news.mail import inviting
from news.models import Post
from news.tasks import mail_new_posts
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.answers import answer
from tests.support.news.moments import at
from tests.support.news.registrations import edit, mails, register

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("in_may", "members")]


def page(post: Post) -> str:
    return f"/admin/news/post/{post.pk}/invite/"


def invite(desk, post: Post, *groups: str):
    return desk.post(page(post), {**filled_in(desk.get(page(post)), "seen"), "to": groups}, follow=True)


def queued() -> list[str]:
    addresses = OutgoingMail.objects.filter(status="queued", series__startswith="post:").values_list("to", flat=True)
    return sorted(address.partition("@")[0] for address in addresses)


def deliver() -> None:
    OutgoingMail.objects.filter(status="queued").update(status="sent", sent_at=timezone.now(), content=None)
    Content.objects.all().delete()


def subscribe(*people: str) -> None:
    for who in people:
        Subscription.objects.choose(f"{who}@example.org", "news", True, "lt")


def add_colleague(member: str, who: str) -> None:
    person = factories.person(f"{who}@example.org")
    Representative.objects.create(member=Member.objects.get(name=member), user=person, role="editor")


@pytest.fixture
def invited(desk):
    """Return an event whose invitation has reached the three members and the subscriber `svecias`."""
    subscribe("svecias")
    event = factories.event(is_mailed=False)
    invite(desk, event, "all", "subscribers")
    deliver()
    return event


def test_an_event_published_in_silence_is_sent_later_to_those_who_have_not_registered(desk):
    subscribe("alfa", "svecias", "ateis")
    event = factories.event(is_mailed=False)
    for who in ("beta", "ateis"):
        register(event, who)
    assert inviting.summarise_sent_invitations(event) == (0, None)
    shown = desk.get(page(event)).text
    assert "Kvietimas: Mokymai" in shown
    assert "/renginiai/nuoroda/" not in shown
    assert "Siunčiama laiškų: 3." in invite(desk, event, "all", "subscribers").text
    assert queued() == ["alfa", "gama", "svecias"]
    assert inviting.summarise_sent_invitations(event) == (3, timezone.now())


def test_the_invitation_is_shown_as_its_readers_see_it_without_a_personal_link(desk):
    event = factories.event(is_mailed=False, body_lt="| Laikas | Tema |\n| - | - |\n| 10:00 | Sauga |")
    assert 'src="?letter=lt"' in desk.get(page(event)).text
    letter = desk.get(page(event), {"letter": "lt"})
    assert letter["X-Frame-Options"] == "SAMEORIGIN"
    assert "Sauga</td>" in letter.text
    assert "/renginiai/nuoroda/" not in letter.text
    assert desk.get(page(event), {"letter": "de"}).status_code == 404


def test_a_repeated_invitation_does_not_say_that_it_reaches_nobody(desk, invited):
    shown = desk.get(page(invited)).text
    assert "pasieks 3 iš 3" in shown
    assert "pasieks 0 iš" not in shown


def test_a_registration_answers_for_the_member_and_a_cancellation_for_the_person(desk):
    add_colleague("Alfa", "kolega")
    add_colleague("Beta", "kitas")
    subscribe("svecias", "ateis")
    event = factories.event(is_mailed=False)
    invite(desk, event, "all", "subscribers")
    deliver()
    for who in ("alfa", "beta", "ateis"):
        register(event, who)
    registering.cancel(event, event.registrations.get(name="Beta").pk)
    add_colleague("Gama", "naujas")
    invite(desk, event, "unanswered")
    assert queued() == ["gama", "kitas", "svecias"]


def test_a_guest_from_an_earlier_waiting_list_is_invited_again(desk):
    earlier = factories.event("pirmas", places=1, is_mailed=False)
    for who in ("gavo", "laukia"):
        register(earlier, who)
    event = factories.event(is_mailed=False, waiting_list_of=earlier)
    mail_new_posts()
    deliver()
    invite(desk, event, "unanswered")
    assert queued() == ["laukia"]


def test_a_call_is_not_repeated_to_a_member_that_answered_or_withdrew(desk):
    add_colleague("Alfa", "kolega")
    subscribe("kolega")
    call = factories.call()
    invite(desk, call, "subscribers")
    invite(desk, call, "all")
    deliver()
    answer(call, "alfa")
    answer(call, "beta")
    answer(call, "beta", withdraw="")
    invite(desk, call, "unanswered")
    assert queued() == ["gama"]


def test_a_second_press_or_a_stale_tab_repeats_nothing_but_a_new_page_does(desk, invited):
    pressed = {**filled_in(desk.get(page(invited)), "seen"), "to": "unanswered"}
    desk.post(page(invited), pressed)
    assert "Ankstesnis kvietimas dar siunčiamas" in desk.get(page(invited)).text
    deliver()
    assert "antrą kartą jų niekam nesiuntėme" in desk.post(page(invited), pressed).text
    desk.post(page(invited), {"to": "unanswered"})
    assert queued() == []
    invite(desk, invited, "unanswered")
    assert (len(mails("alfa")), inviting.summarise_sent_invitations(invited).people) == (3, 4)


def test_those_who_opted_out_or_lost_access_are_not_invited_again(desk, invited):
    Subscription.objects.choose("alfa@example.org", "mailings", False, "lt")
    Member.objects.filter(name="Beta").update(status="suspended")
    Post.objects.update(members_only=True, status="members", admits_guests=False)
    invite(desk, invited, "unanswered")
    assert queued() == ["gama"]


def test_staff_who_may_not_email_all_members_repeat_it_only_to_subscribers(desk, invited):
    User.objects.filter(is_staff=True).update(desk_areas=["news"])
    invite(desk, invited, "unanswered")
    assert queued() == ["svecias"]


@pytest.mark.parametrize("change", [{"venue": "Utena"}, {"body_lt": "Utena laukia."}])
def test_a_repeated_invitation_is_renewed_by_an_edit_and_recalled_with_its_body(desk, invited, change):
    invite(desk, invited, "unanswered")
    edit(desk, invited, **change)
    assert queued() == ["alfa", "beta", "gama", "svecias"]
    assert ["Utena" in content.text for content in Content.objects.all()] == [True] * 4
    publishing.take_back(Post.objects.all())
    assert (queued(), Content.objects.count()) == ([], 0)


def test_a_corrected_text_does_not_repeat_an_invitation_that_may_have_arrived(desk, invited):
    OutgoingMail.objects.update(status="uncertain", sent_at=None)
    edit(desk, invited, body_lt="Pataisyta")
    assert queued() == []


@pytest.mark.parametrize("fields", [{"status": "draft"}, {"cancelled_at": at(3, 9)}, {"last_day": at(3, 9).date()}])
def test_nobody_is_invited_to_what_they_cannot_register_for(desk, fields):
    response = desk.post(page(factories.event(**fields)), {"to": "all"})
    assert (len(response.context["obstacles"]), queued()) == (1, [])
