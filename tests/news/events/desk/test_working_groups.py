"""Tests of an event for one working group: who is invited, and who is expected."""

from datetime import datetime, timedelta
from io import BytesIO

import pytest
from django.db import connection
from django.utils import timezone
from lxml import html
from pypdf import PdfReader

from cluster_portal.mail.models import OutgoingMail, Subscription, Wording
from members.models import Area, Member
from members.people.corrected_addresses import AddressCorrection
from news.events import reports
from news.events.desk import downloads, meeting
from news.mail.missed_invitations import resend_missed_invitations
from news.models import Post, Registration
from news.tasks import mail_new_posts
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.clock import in_days
from tests.support.desk_pages import overview_url
from tests.support.forms import filled_in
from tests.support.news.posts import desk_url
from tests.support.news.registrations import edit, register

pytestmark = pytest.mark.django_db
ADD = "/admin/news/post/add/?kind=event"
EMPTY = "Interesų srities „Robotika“ nepasirinko nė vienas aktyvus narys"


def database_time() -> datetime:
    with connection.cursor() as cursor:
        cursor.execute("SELECT clock_timestamp()")
        return cursor.fetchone()[0]


@pytest.fixture(autouse=True)
def year(db, in_may, clock):
    """Move to May of the next year, because the database's own clock dates the changes of a group."""
    year = database_time().year + 1
    clock.set(year, 5, 4, 10)
    return year


def create_group(*members: Member) -> Area:
    group = Area.objects.create(slug="robotika", name_lt="Robotika", name_en="Robotics")
    group.members.set(members)
    return group


@pytest.fixture
def group(members):
    """Return the group of Alfa and Beta. Gama's person and an outsider subscribe to the news."""
    for who in ("gama", "svecias"):
        Subscription.objects.choose(f"{who}@example.org", "news", True, "lt")
    return create_group(members["Alfa"], members["Beta"])


def publishing_page(*posts: Post) -> str:
    return "/admin/news/post/publish/?" + "&".join(f"post={post.pk}" for post in posts)


def publish(desk, *posts: Post, **changes) -> None:
    """Publish the posts with what the page proposes, and queue their emails."""
    page = publishing_page(*posts)
    desk.post(page, {**filled_in(desk.get(page), "seen"), **changes})
    mail_new_posts()


def emailed(post: Post) -> list[str]:
    mails = OutgoingMail.objects.filter(series=post.topic).exclude(status="discarded")
    return sorted(address.partition("@")[0] for address in mails.values_list("to", flat=True))


def arrive(event: Post, member: Member) -> None:
    Registration.objects.create(post=event, member=member, name="Ona", status="coming", attended=True)


def sentence(event: Post) -> str:
    turnout = meeting.count_members(event)
    assert turnout
    return turnout.sentence


def test_two_meetings_of_7_members_out_of_30_invite_only_those_and_are_in_the_report(year, desk, clock):
    members = [factories.member(contact_email=f"n{number:02}@example.org") for number in range(30)]
    group = create_group(*members[:7])
    Subscription.objects.choose("svecias@example.org", "news", True, "lt")
    times = {"starts_at": f"{year}-05-14 10:00", "ends_at": f"{year}-05-14 12:00"}
    typed = {"title_lt": "Grupė", "body_lt": "Tekstas", **times}
    desk.post(ADD, {**filled_in(desk.get(f"{ADD}&invited_area={group.pk}"), "title_lt"), **typed})
    first = Post.objects.get(title_lt="Grupė")
    assert "Išsiųsti darbo grupei (gavėjų: 7)" in desk.get(publishing_page(first)).text
    desk.post(desk_url(first, "copy/"), {"starts_at": f"{year}-06-11 10:00"})
    events = Post.objects.filter(title_lt="Grupė").order_by("starts_at")
    for event in events.all():
        publish(desk, event)
        assert emailed(event) == [f"n{number:02}" for number in range(7)]
        arrive(event, members[0])
    clock.set(year, 7, 1)
    assert [sentence(event) for event in events] == ["Dalyvavo 1 narys iš 7."] * 2
    assert reports.figures(year)[0].values == [2]


def test_a_meeting_that_is_published_with_other_posts_still_goes_only_to_its_group(desk, group):
    of_group = factories.event("grupe", status="draft", invited_area=group)
    of_all = factories.event("visi", status="draft")
    publish(desk, of_group, of_all)
    assert emailed(of_group) == ["alfa", "beta"]
    assert emailed(of_all) == ["alfa", "beta", "gama", "svecias"]


def test_a_later_invitation_is_offered_only_for_the_group(desk, group, members):
    event = factories.event(is_mailed=False, invited_area=group)
    page = desk_url(event, "invite/")
    desk.post(page, {**filled_in(desk.get(page), "seen"), "to": ["subscribers"]})
    assert emailed(event) == []
    desk.post(page, filled_in(desk.get(page), "seen"))
    assert emailed(event) == ["alfa", "beta"]
    group.members.add(members["Gama"])
    desk.post(page, filled_in(desk.get(page), "seen"))
    assert emailed(event) == ["alfa", "beta", "gama"]


def test_choosing_the_group_afterwards_stops_the_other_invitations_for_good(desk, group, members):
    event = factories.event(status="draft")
    publish(desk, event)
    edit(desk, event, invited_area=group.pk)
    assert emailed(event) == ["alfa", "beta"]
    correction = AddressCorrection(members["Gama"], "svecias@example.org", "gama@example.org", was_mistyped=True)
    OutgoingMail.objects.filter(to=correction.old).update(status="sent", sent_at=timezone.now(), occasion=event.topic)
    assert resend_missed_invitations(correction) == []


def test_a_page_that_was_opened_for_the_group_does_not_publish_for_everybody(desk, group):
    event = factories.event(status="draft", invited_area=group)
    typed = filled_in(desk.get(publishing_page(event)), "seen")
    edit(desk, event, invited_area="")
    desk.post(publishing_page(event), typed)
    assert Post.objects.get(pk=event.pk).is_hidden


def test_dropping_the_group_before_the_emails_leave_needs_a_second_save_and_reaches_no_subscriber(desk, group):
    event = factories.event(status="draft", invited_area=group)
    desk.post(publishing_page(event), filled_in(desk.get(publishing_page(event)), "seen"))
    asked = edit(desk, event, invited_area="")
    assert group.meetings.exists()
    desk.post(desk_url(event, "change/"), filled_in(asked, "title_lt"))
    mail_new_posts()
    assert emailed(event) == ["alfa", "beta", "gama"]


@pytest.mark.parametrize("is_chosen_later", [False, True])
def test_a_waiting_list_is_not_invited_to_the_groups_next_meeting(desk, group, is_chosen_later):
    event = factories.event(places=1, invited_area=None if is_chosen_later else group)
    for who in ("alfa", "gama"):
        register(event, who)
    page = desk_url(event, "copy/")
    desk.post(page, filled_in(desk.get(page), "starts_at"))
    copy = Post.objects.get(status="draft")
    if is_chosen_later:
        edit(desk, copy, invited_area=group.pk)
    publish(desk, copy)
    assert emailed(copy) == ["alfa", "beta"]


def test_an_empty_group_is_refused_for_all_but_a_draft(desk):
    group = create_group(factories.member(status="suspended"))
    draft = factories.event(status="draft")
    assert EMPTY not in edit(desk, draft, invited_area=group.pk).text
    assert EMPTY in desk.post(publishing_page(draft), follow=True).text
    assert Post.objects.get(pk=draft.pk).is_hidden
    assert EMPTY in edit(desk, factories.event("kitas"), invited_area=group.pk).text
    assert list(group.meetings.all()) == [draft]


def test_the_form_has_no_group_in_a_cluster_without_interests(desk):
    assert "invited_area" in desk.get(ADD).text
    Area.objects.all().delete()
    assert "invited_area" not in desk.get(ADD).text


def test_a_letter_from_the_meetings_page_goes_to_the_group(desk, group):
    page = desk.get(desk_url(factories.event(invited_area=group), "write-to-members/")).text
    assert ("Beta" in page, "Gama" in page) == (True, False)


@pytest.mark.parametrize("admits_guests", [False, True])
def test_the_door_the_sheet_and_the_turnout_expect_only_the_group(desk, group, members, clock, admits_guests):
    event = factories.event(admits_guests=admits_guests, invited_area=group)
    outsider = factories.member("Delta")
    arrive(event, members["Alfa"])
    register(event, "gama")
    event.registrations.update(attended=True)
    clock.set_to(event.ends_at + timedelta(hours=1))
    page = desk.get(desk_url(event)).text
    assert "Dalyvavo 1 narys iš 2." in page
    assert "?list=members" in page
    assert page.count("neįskaičiuojama į darbo grupę") == 1
    sheet = PdfReader(BytesIO(downloads.members_sheet_pdf(event))).pages[0].extract_text()
    assert [word in sheet for word in ("Darbo grupė: Robotika", "Alfa", "Beta", "Gama")] == [True, True, True, False]
    assert "Delta yra narys" in desk.post(desk_url(event, "add-person/"), {"name": "Ona", "organisation": "Delta"}).text
    figures = [desk.get(overview_url(member)).context["figures"] for member in (*members.values(), outsider)]
    assert [[(figure.number, figure.total) for figure in own[:1]] for own in figures] == [
        [(1, 1)],
        [(0, 1)],
        [(1, 1)],
        [],
    ]


@pytest.mark.django_db(transaction=True)
def test_a_past_meeting_keeps_the_group_that_it_had_when_it_was_published_for_it(clock):
    clock.set_to(database_time())
    stays, leaves, joins = (factories.member(joined_on=in_days(-100)) for _ in range(3))
    event = factories.event(starts_at=timezone.now() - timedelta(days=9))
    group = create_group(stays, leaves)
    event.invited_area = group
    event.save()
    group.members.set([stays, joins])
    event.venue = "Alytus"
    event.save()
    assert meeting.counted_member_pks(event) == {stays.pk, leaves.pk}
    coming = factories.event("kitas", invited_area=group)
    group.members.remove(stays)
    assert meeting.counted_member_pks(coming) == {joins.pk}


def links_to_groups(page) -> list[str]:
    """Return the links to the interests that open in a new tab, and so leave the event's form as it is."""
    return html.fromstring(page.text).xpath("//a[starts-with(@href, '/admin/members/area/')][@target='_blank']/@href")


def test_the_form_leads_to_the_groups_ticks(desk, group):
    assert links_to_groups(desk.get(ADD)) == ["/admin/members/area/"]
    chosen = desk.get(f"{ADD}&invited_area={group.pk}")
    assert links_to_groups(chosen) == [f"/admin/members/area/{group.pk}/change/#id_members"]
    assert links_to_groups(desk.post(ADD, {"invited_area": "x"})) == ["/admin/members/area/"]
    Area.objects.all().delete()
    assert links_to_groups(desk.get(ADD)) == ["/admin/members/area/add/"]
    assert links_to_groups(desk.get("/admin/news/post/add/")) == []


def test_a_colleague_who_may_not_open_the_ticks_gets_no_link(client):
    client.force_login(factories.person(is_staff=True, desk_areas=["news"]))
    assert links_to_groups(client.get(ADD)) == []
    Area.objects.all().delete()
    assert links_to_groups(client.get(ADD)) == []


def test_the_meetings_page_and_the_desks_list_name_the_group(desk, group):
    event = factories.event(invited_area=group)
    factories.event("visiems")
    for address in (event.get_absolute_url(), "/admin/news/post/events/"):
        assert desk.get(address).text.count("Darbo grupė: Robotika") == 1


@pytest.mark.parametrize("saved_text", ["", "Ateikite: {link}", "{group}\n\nAteikite: {link}"])
def test_the_invitation_names_the_group_once_whatever_its_wording(desk, group, saved_text):
    if saved_text:
        Wording.objects.create(template="news/emails/invitation", language="lt", subject="{title}", text=saved_text)
    of_group = factories.event("grupe", status="draft", invited_area=group)
    of_all = factories.event("visi", status="draft")
    publish(desk, of_group, of_all)
    mails = OutgoingMail.objects.filter(to="alfa@example.org")
    assert mails.get(series=of_group.topic).text.count("Darbo grupė: Robotika") == 1
    assert "Darbo grupė" not in mails.get(series=of_all.topic).text


def test_a_waiting_invitation_does_not_name_the_former_group(desk, group):
    event = factories.event(status="draft", invited_area=group)
    publish(desk, event)
    edit(desk, event, invited_area="")
    waiting = OutgoingMail.objects.get(series=event.topic, to="alfa@example.org", status="queued")
    assert "Robotika" not in waiting.text


@pytest.mark.parametrize("is_for_all", [False, True])
def test_changing_the_group_after_the_invitations_leads_to_inviting_the_others(desk, group, members, is_for_all):
    other = Area.objects.create(slug="kita", name_lt="Kita", name_en="Other")
    other.members.set([members["Beta"], members["Gama"]])
    event = factories.event(status="draft", invited_area=group)
    publish(desk, event)
    OutgoingMail.objects.update(status="sent", sent_at=timezone.now())
    saved = edit(desk, event, invited_area="" if is_for_all else other.pk)
    [address] = html.fromstring(saved.text).xpath("//div[@class='messages']//a/@href")
    assert saved.context["main_action"].url == address
    invited = desk.post(address, filled_in(desk.get(address), "seen"), follow=True)
    assert emailed(event) == ["alfa", "beta", "gama"]
    assert invited.context["main_action"] is None


def test_a_colleague_who_cannot_invite_the_new_group_is_told_who_can(desk, group, members):
    event = factories.event(status="draft", invited_area=group)
    publish(desk, event)
    OutgoingMail.objects.update(status="sent", sent_at=timezone.now())
    saved = edit(browser_of(factories.person(is_staff=True, desk_areas=["news"])), event, invited_area="")
    assert "Dar ne visi jie pakviesti." in saved.text
    assert html.fromstring(saved.text).xpath("//div[@class='messages']//a") == []


@pytest.mark.parametrize("status", ["draft", "published"])
def test_a_change_that_leaves_nobody_to_invite_leads_nowhere(desk, group, status):
    event = factories.event(status="draft")
    if status == "published":
        publish(desk, event)
    saved = edit(desk, event, invited_area=group.pk)
    assert html.fromstring(saved.text).xpath("//div[@class='messages']//a") == []
    assert saved.context["main_action"] is None
