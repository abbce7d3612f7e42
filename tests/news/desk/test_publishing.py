"""Tests of publishing, scheduling and unpublishing posts at the desk, with and without emails."""

from datetime import timedelta

import pytest
from django.core.exceptions import ValidationError
from django.utils import timezone
from lxml import html

from cluster_portal.mail.models import Announcement, OutgoingMail, Subscription, Wording
from members.models import Mailing, Representative
from news import publishing
from news.models import Post, Registration
from news.tasks import mail_new_posts
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
PUBLISH = "/admin/news/post/publish/"
TAKE_BACK = "/admin/news/post/take-back/"


@pytest.fixture
def readers(db) -> list[str]:
    """Create two news subscribers and one who has unsubscribed. Return the subscribers' email addresses."""
    for name, wanted in (("ona", True), ("jonas", True), ("petras", False)):
        Subscription.objects.choose(f"{name}@example.org", Announcement.NEWS, wanted, "lt")
    return ["jonas@example.org", "ona@example.org"]


def post(slug: str = "a", **fields) -> Post:
    return Post.objects.create(**{"slug": slug, "title_lt": f"Naujiena {slug}", "body_lt": "Tekstas", **fields})


def typed(moment) -> str:
    return timezone.localtime(moment).strftime("%Y-%m-%dT%H:%M")


def mailed() -> list[str]:
    mail_new_posts()
    return sorted(OutgoingMail.objects.exclude(status="discarded").values_list("to", flat=True))


def test_the_reach_among_members_is_shown_only_if_some_are_left_out(desk, members):
    page = f"{PUBLISH}?post={post().pk}"
    assert desk.get(page).context["reaches"] == []
    factories.member("Omega", contact_email="")
    assert "Omega" in desk.get(page).text


def test_a_draft_is_saved_and_published_after_a_page_that_says_how_many_are_emailed(desk, client, readers):
    answer = desk.post("/admin/news/post/add/", {"title_lt": "Šventė", "body_lt": "Tekstas", "_publish": "1"})
    draft = Post.objects.get()
    assert (draft.status, answer.url) == ("draft", f"{PUBLISH}?post={draft.pk}")
    page = desk.get(answer.url).content.decode()
    assert "Išsiųsti 2 prenumeratoriams" in page
    assert "Dar neišversta: antraštė, tekstas." in page
    Post.objects.update(published_at=timezone.now() - timedelta(days=9))  # The draft was written long ago.
    done = desk.post(answer.url, {"is_mailed": "on"}, follow=True).content.decode()
    assert "Paskelbta: „Šventė“. Siunčiama laiškų: 2." in done
    assert "Būsena: juodraštis → paskelbta" in done  # This line is in the post's history.
    assert client.get("/naujienos/svente/").status_code == 200
    assert mailed() == readers
    assert "Įrašas jau paskelbtas." in desk.get(answer.url).content.decode()


def test_a_post_is_published_without_emails(desk, readers):
    draft = post()
    assert desk.post(f"{PUBLISH}?post={draft.pk}", {}).status_code == 302
    assert Post.objects.published().get() == draft
    assert mailed() == []


def test_a_scheduled_post_appears_by_itself_and_no_time_is_in_the_past(desk, client, readers):
    address = f"{PUBLISH}?post={post().pk}"
    past = desk.post(address, {"at": "2026-01-02T10:00"})
    assert "jau praėjo." in past.context["step"].errors["at"][0]
    assert past.context["step"]["is_mailed"].value() is False  # The form keeps the user's choice.
    tomorrow = timezone.now() + timedelta(days=1)
    desk.post(address, {"at": typed(tomorrow), "is_mailed": "on"})
    assert "suplanuota" in desk.get("/admin/news/post/?state=scheduled").content.decode()
    assert "Nieko nerasta" in desk.get("/admin/news/post/?state=published").content.decode()
    assert client.get("/naujienos/a/").status_code == 404
    assert mailed() == []
    assert typed(tomorrow) in desk.get(address).content.decode()  # The scheduled time can still be changed.
    planned = timezone.localtime(tomorrow).strftime("%Y-%m-%d %H:%M")
    assert planned in desk.get("/admin/news/post/").content.decode()
    Post.objects.update(published_at=timezone.now() - timedelta(seconds=1))
    assert client.get("/naujienos/a/").status_code == 200
    assert mailed() == readers


def test_the_list_gives_a_draft_no_time_at_which_it_appears(desk):
    planned = post(status="published", published_at=timezone.now() + timedelta(days=1))
    desk.post(f"{TAKE_BACK}?post={planned.pk}")
    assert '<td class="field-public_from">–</td>' in markup(desk.get("/admin/news/post/"))


def test_a_test_goes_to_who_asks_for_it_alone_whatever_they_have_chosen(desk, coordinator, readers):
    Subscription.objects.choose(coordinator.email, Announcement.NEWS, False, "lt")
    draft = post(title_en="Post")
    page = desk.post(f"{PUBLISH}?post={draft.pk}", {"_test": "", "at": "2027-05-14T10:30"}).content.decode()
    assert 'value="2027-05-14T10:30"' in page
    assert Post.objects.get().status == "draft"
    sent = OutgoingMail.objects.order_by("language")
    subjects = [("en", "Test: Post", coordinator.email), ("lt", "Bandymas: Naujiena a", coordinator.email)]
    assert list(sent.values_list("language", "subject", "to")) == subjects
    link = f"/admin/news/post/{draft.pk}/look/en/"
    assert link in sent[0].text
    assert "This is a preview of the saved post." in desk.get(link).content.decode()


def test_taking_back_takes_unsent_emails_along_and_publishing_again_reaches_who_got_none(desk, client, readers):
    public = post(status="published")
    assert mailed() == readers
    OutgoingMail.objects.filter(to=readers[0]).update(status="sent", sent_at=timezone.now())
    address = f"{TAKE_BACK}?post={public.pk}"
    assert "Laišką apie tai jau gavo 1 žmogus" in desk.get(address).content.decode()
    page = desk.post(address, follow=True).content.decode()
    assert "1 įrašas vėl yra juodraštis. Atšauktas 1 laiškas." in page
    assert client.get("/naujienos/a/").status_code == 404
    assert mailed() == readers[:1]
    assert "Išsiųsti 1 prenumeratoriui" in desk.get(f"{PUBLISH}?post={public.pk}").content.decode()
    desk.post(f"{PUBLISH}?post={public.pk}", {"is_mailed": "on"})
    assert mailed() == readers


def test_several_posts_are_published_and_taken_back_from_the_list_after_the_same_page(desk, client):
    old = timezone.now() - timedelta(days=9)
    first = post()
    second = post("b", status="published", published_at=old)
    chosen = {"_selected_action": [first.pk, second.pk]}
    page = desk.post("/admin/news/post/", {"action": "publish", **chosen})
    assert Post.objects.published().get() == second
    assert "Naujiena a" in desk.get(page.url).content.decode()
    assert "Paskelbta: „Naujiena a“." in desk.post(page.url, follow=True).content.decode()
    second.refresh_from_db()
    assert second.published_at == old  # It was already published, so its date is unchanged.
    page = desk.post("/admin/news/post/", {"action": "take_back", **chosen})
    assert "2 įrašai vėl yra juodraščiai." in desk.post(page.url, follow=True).content.decode()
    assert not Post.objects.published()
    assert [history.events.count() for history in (first, second)] == [3, 2]


def test_drafts_are_deleted_and_what_is_public_is_taken_back_first(desk):
    draft = post()
    public = post("b", status="published", member=factories.member())
    assert desk.post(f"/admin/news/post/{public.pk}/delete/", {"post": "yes"}).status_code == 403
    assert desk.post(f"/admin/news/post/{draft.pk}/delete/", {"post": "yes"}).status_code == 302
    assert Post.objects.get() == public


@pytest.mark.parametrize("address", [PUBLISH, TAKE_BACK])
@pytest.mark.parametrize("chosen", ["", "?post=", "?post=9", "?post=x", "?post=99999999999999999999"])
def test_a_step_for_no_post_is_not_found(desk, address, chosen):
    assert desk.get(address + chosen).status_code == 404


def test_what_another_writes_meanwhile_is_not_published_unseen(desk, readers):
    draft = post()
    page = f"{PUBLISH}?post={draft.pk}"
    seen = desk.get(page).context["step"]["seen"].value()
    Post.objects.update(body_lt="Pusė minties")
    tomorrow = typed(timezone.now() + timedelta(days=1))
    refused = desk.post(page, {"is_mailed": "on", "at": tomorrow, "seen": seen})
    assert "Prieš skelbdami jį peržiūrėkite." in refused.content.decode()
    again = filled_in(refused)
    assert (again["at"], Post.objects.get().status) == (tomorrow, "draft")
    desk.post(page, {**again, "at": ""})
    assert Post.objects.published().get() == draft


def test_who_gives_a_scheduled_post_another_time_keeps_it_without_emails(desk, readers):
    draft = post()
    page = f"{PUBLISH}?post={draft.pk}"
    desk.post(page, {"at": typed(timezone.now() + timedelta(days=1))})
    assert desk.get(page).context["step"]["is_mailed"].value() is False


def test_one_tick_emails_the_members_too_when_the_post_appears_and_nobody_twice(desk, coordinator, readers):
    def admit(name: str) -> None:
        person = factories.person(f"{name}@example.org")
        Representative.objects.create(member=factories.member(name), user=person, role="owner")

    admit("ona")  # Ona also subscribes to the news.
    planned = post()
    page = f"{PUBLISH}?post={planned.pk}"
    tomorrow = typed(timezone.now() + timedelta(days=1))
    assert "po vieną laišką kiekvienam (gavėjų: 1)" in desk.get(page).content.decode()
    done = desk.post(page, {"is_mailed": "on", "to_members": "on", "at": tomorrow}, follow=True)
    assert "Tada bus išsiųsti ir laiškai." in done.content.decode()
    assert desk.get(page).context["step"]["to_members"].value() is True
    # Staff without the members area can neither request the emails to members nor cancel a colleague's request.
    desk.force_login(factories.person(is_staff=True, desk_areas=["news"]))
    assert "to_members" not in desk.get(page).context["step"].fields
    desk.post(page, {"is_mailed": "on", "at": tomorrow})
    assert (mailed(), Mailing.objects.count()) == ([], 0)
    admit("rasa")
    title = "Šventė {čia} " + "ir ten " * 26
    Wording.objects.create(
        template="news/emails/news_post",
        language="lt",
        subject="Naujiena: {title}",
        text="{post}",
        changed_by=coordinator,
    )
    Post.objects.update(slug="b", title_lt=title, published_at=timezone.now() - timedelta(seconds=1))
    assert mailed() == mailed() == sorted([*readers, "rasa@example.org"])
    to_member = OutgoingMail.objects.get(to="rasa@example.org")
    assert to_member.subject.startswith("Naujiena: Šventė čia ir ten")
    assert "/naujienos/b/" in to_member.text
    assert Mailing.objects.get(sent_at__isnull=False).author == coordinator


def test_a_post_that_is_taken_back_and_published_again_goes_to_the_members_only_if_chosen_again(desk):
    Representative.objects.create(member=factories.member(), user=factories.person(), role="owner")
    planned = post()
    desk.post(f"{PUBLISH}?post={planned.pk}", {"to_members": "on", "at": typed(timezone.now() + timedelta(days=1))})
    desk.post(f"{TAKE_BACK}?post={planned.pk}")
    desk.force_login(factories.person(is_staff=True, desk_areas=["news"]))
    desk.post(f"{PUBLISH}?post={planned.pk}")
    assert mailed() == []


def in_days(days: int):
    return timezone.localtime().replace(hour=12, minute=0, second=0, microsecond=0) + timedelta(days=days)


@pytest.mark.parametrize(("members_only", "status"), [(False, "published"), (True, "members")])
def test_a_script_publishes_a_post_and_takes_it_back(readers, members_only, status):
    factories.member(contact_email=readers[0])
    draft = post(members_only=members_only)
    assert publishing.publish(posts=Post.objects.all(), at=None, is_mailed=True) == [draft]
    assert publishing.publish(Post.objects.all()) == []
    assert Post.objects.live().get().status == status
    emailed = readers[:1] if members_only else readers
    assert mailed() == emailed
    assert publishing.take_back(posts=Post.objects.all()) == ([draft], len(emailed))
    assert (Post.objects.get().status, mailed()) == ("draft", [])


def test_a_script_neither_hides_an_event_that_people_expect_nor_schedules_one_too_late():
    event = factories.event(starts_at=in_days(5), ends_at=in_days(6))
    Registration.objects.create(post=event, name="Ona", email="ona@example.org", status="coming")
    assert publishing.take_back(Post.objects.all()) == ([], 0)
    Registration.objects.all().delete()
    assert publishing.take_back(Post.objects.all()) == ([event], 0)
    with pytest.raises(ValidationError):
        publishing.publish(Post.objects.all(), at=in_days(7))


def test_enter_presses_schedule_which_needs_a_time(desk):
    page = f"{PUBLISH}?post={post().pk}"
    buttons = html.fromstring(markup(desk.get(page))).xpath("//form[.//input[@name='at']]//button")
    assert [button.text for button in buttons] == ["Suplanuoti", "Paskelbti dabar", "Atsiųsti man bandomąjį laišką"]
    schedule = {buttons[0].get("name"): ""}
    assert list(desk.post(page, {**schedule, "at": ""}).context["step"].errors) == ["at"]
    assert Post.objects.get().status == "draft"
    desk.post(page, {**schedule, "at": typed(in_days(3))})
    assert Post.objects.scheduled().get().published_at == in_days(3)


@pytest.mark.parametrize(("days", "is_published"), [(None, True), (-1, False), (3, True), (4, False)])
def test_publish_now_stops_at_a_past_day_or_a_later_time_that_was_typed(desk, days, is_published):
    planned = post(status="published", published_at=in_days(3) + timedelta(seconds=5))
    desk.post(f"{PUBLISH}?post={planned.pk}", {"_now": "", "at": typed(in_days(days)) if days else ""})
    assert Post.objects.published().exists() == is_published
    assert Post.objects.filter(published_at=planned.published_at).exists() != is_published


@pytest.mark.parametrize(
    ("last_day", "days", "fault"),
    [(None, 4, ""), (None, 5, "prasidėjęs"), (None, 7, "prasidėjęs"), (2, 2, ""), (2, 3, "registracija")],
)
def test_an_event_is_not_scheduled_for_when_nobody_can_register(desk, last_day, days, fault):
    dates = {"starts_at": in_days(5), "ends_at": in_days(6), "last_day": last_day and in_days(last_day).date()}
    event = factories.event(status="draft", **dates)
    answer = desk.post(f"{PUBLISH}?post={event.pk}", {"_schedule": "", "at": typed(in_days(days))})
    assert Post.objects.scheduled().exists() == (not fault)
    if fault:
        assert fault in answer.context["step"].errors["at"][0]
