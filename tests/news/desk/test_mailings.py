"""Tests of the coordinator's emails about a post: the groups, who may write, and the post's tab "Emails"."""

from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone

from cluster_portal.mail.models import LETTER, OutgoingMail, Subscription, Wording
from members.models import Mailing, Member
from news import privacy, tasks
from news.desk.emails_tab import count_email_rows, email_rows_for_post
from news.events import emails, registering
from news.models import Post
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.registrations import register

pytestmark = pytest.mark.django_db


@pytest.fixture
def event():
    """Return an event at which Ona and John, who reads English, have a place, and for which Petras waits."""
    event = factories.event(places=2)
    register(event, "ona")
    register(event, "john", language="en")
    register(event, "petras")
    return event


def form_url(event, query: str = "") -> str:
    return f"/admin/news/post/{event.pk}/write/{query}"


def draft(desk, event, query: str = "", **typed) -> str:
    """Save a draft from the form as it opens, and return the URL of its preview."""
    url = form_url(event, query)
    return desk.post(url, {**filled_in(desk.get(url), "text_lt"), "text_lt": "Ačiū.", **typed}).url


def send(desk, page: str) -> None:
    desk.post(page, {"send": desk.get(page).context["seen"]})


def letters() -> dict[str, OutgoingMail]:
    return {mail.to.partition("@")[0]: mail for mail in OutgoingMail.objects.filter(kind=LETTER)}


def staff_of(area: str) -> Client:
    client = Client()
    client.force_login(factories.person(is_staff=True, desk_areas=[area]))
    return client


def test_only_groups_with_people_are_offered_and_an_empty_one_is_not_replaced_silently(desk, event):
    def offered() -> list[str]:
        choices = desk.get(form_url(event)).context["form"].fields["groups"].choices
        return [f"{name} {label[-3:]}" for name, label in choices]

    assert offered() == ["registered (2)", "waiting (1)"]
    page = desk.get(form_url(event, "?group=attended"))
    assert ("groups" in filled_in(page, "text_lt"), "Grupė „Dalyvavusieji“ tuščia" in page.text) == (False, True)
    event.registrations.filter(name__in=["Ona", "Petras"]).update(attended=True)
    assert offered() == ["registered (3)", "attended (2)", "absent (1)"]


@pytest.mark.parametrize(
    ("group", "people"),
    [("registered", {"ona", "john"}), ("attended", {"ona"}), ("absent", {"john"}), ("waiting", {"petras"})],
)
def test_an_email_reaches_the_chosen_group(desk, event, group, people):
    event.registrations.filter(name="Ona").update(attended=True)
    page = draft(desk, event, f"?group={group}")
    assert not letters()
    send(desk, page)
    assert set(letters()) == people


def test_the_saved_wording_surrounds_the_text_in_each_readers_language(desk, event):
    Wording.objects.create(
        template="news/emails/event_message", language="lt", subject="Žinia: {title}", text="Štai:\n\n{text}"
    )
    send(desk, draft(desk, event, text_lt="[Anketa](https://example.org/a)"))
    ona, john = letters()["ona"], letters()["john"]
    assert (ona.subject, john.subject) == ("Žinia: Mokymai", "About “Mokymai”")
    assert "Štai:" in ona.text
    assert ['href="https://example.org/a"' in mail.html for mail in (ona, john)] == [True, True]


def test_a_wording_of_version_1_1_0_introduces_the_text_and_keeps_its_list(desk, event):
    text = "Koordinatorius rašo dėl renginio „{title}“:\n\n> {text}\n\n[Apie renginį]({post})"
    Wording.objects.create(template="news/emails/event_message", language="lt", subject="{title}", text=text)
    send(desk, draft(desk, event, text_lt="Atsineškite:\n\n- kompiuterį\n- užrašus"))
    assert "„Mokymai“:\n\nAtsineškite:\n\n- kompiuterį\n- užrašus\n\nApie renginį" in letters()["ona"].text
    assert "<li>užrašus</li>" in letters()["ona"].html


def test_a_draft_whose_post_an_older_version_has_deleted_is_not_found(desk, event):
    page = draft(desk, event)
    Mailing.objects.update(about="event:0")
    assert desk.get(page).status_code == 404


def test_the_preview_names_those_who_cannot_be_emailed(desk, event):
    event.registrations.filter(name="Ona").update(email="")
    assert "praneškite patys: Ona." in desk.get(draft(desk, event)).text


def test_erasing_a_participant_erases_the_email_to_them(desk, event):
    send(desk, draft(desk, event))
    desk.post(f"/admin/news/post/{event.pk}/erase-registration/?who={event.registrations.get(name='Ona').pk}")
    assert set(letters()) == {"john"}
    assert not OutgoingMail.objects.filter(to="ona@example.org").exists()


def test_staff_see_only_the_emails_of_their_area(desk, event):
    news, members = staff_of("news"), staff_of("members")
    upload = SimpleUploadedFile("a.pdf", b"%PDF-1.4 %%EOF")
    to_participants = draft(news, event, subject_lt="Dalyviams", new_files=[upload])
    to_members = desk.post("/admin/members/mailing/add/", {"subject_lt": "Nariams skirta", "text_lt": "A"}).url
    file = f"file/{Mailing.objects.exclude(about='').get().files.get().pk}/"
    for name in ("send/", "change/", "delete/", "letter/lt/", file):
        assert news.get(to_members.replace("send/", name)).status_code == 403
        assert members.get(to_participants.replace("send/", name)).status_code in (403, 404)
    assert [news.get(f"/admin/members/mailing/{name}").status_code for name in ("", "add/")] == [403, 403]
    assert members.get(form_url(event)).status_code == 403
    send(news, to_participants)
    assert set(letters()) == {"ona", "john"}
    assert "Nariams skirta" not in news.get("/admin/log/").text
    assert "Dalyviams" not in members.get("/admin/log/").text + members.get("/admin/members/mailing/").text


def test_the_tab_has_a_row_for_each_written_email_and_for_each_batch(desk, event):
    emails.email_reminder(event, {"ona@example.org", "john@example.org"})
    OutgoingMail.objects.filter(kind="reminder").update(status="sent", sent_at=event.published_at)
    page = draft(desk, event, subject_lt="Skaidrės")
    desk.post(page, {"test": ""})
    draft(desk, event, subject_lt="Juodraštis")
    send(desk, page)
    OutgoingMail.objects.filter(kind=LETTER, to="ona@example.org").update(status="failed")
    registering.call_off(event, "")
    rows = email_rows_for_post(event, links_to_outbox=True)
    assert [(row.title, row.recipients, row.failed) for row in rows] == [
        ("Juodraštis", 0, 0),
        ("Pranešimas apie atšaukimą", 3, 0),
        ("Skaidrės", 2, 1),
        ("Priminimas", 2, 0),
    ]
    assert count_email_rows(event) == 4
    assert desk.get(rows[1].url).context["cl"].result_count == 3


def test_what_was_written_to_participants_is_kept_as_long_as_their_registrations(desk, coordinator, event):
    send(desk, draft(desk, event))
    to_members = Mailing.objects.create(author=coordinator)
    privacy.erase_old_responses(timedelta(days=1))
    assert Mailing.objects.count() == 2
    privacy.erase_old_responses(timedelta())
    assert Mailing.objects.get() == to_members


def test_deleting_a_post_deletes_what_was_written_about_it(desk, event):
    draft(desk, event)
    Post.objects.update(status="draft")
    desk.post(f"/admin/news/post/{event.pk}/delete/", {"post": "yes"})
    assert (Post.objects.count(), Mailing.objects.count()) == (0, 0)


@pytest.fixture
def meeting():
    """Return an event for which nobody has registered, in a cluster that has one member."""
    factories.member(name="Alfa", contact_email="alfa@example.org")
    return factories.event(title_lt="Visuotinis {susirinkimas}")


def notice(desk, meeting) -> str:
    """Save a mandatory notice with a file from the event's page, and return the URL of its preview."""
    url = f"/admin/news/post/{meeting.pk}/write-to-members/"
    typed = {
        "text_lt": "Kviečiame.",
        "duty": "pagal įstatus",
        "new_files": [SimpleUploadedFile("a.pdf", b"%PDF-1.4 %%EOF")],
    }
    return desk.post(url, {**filled_in(desk.get(url), "text_lt"), **typed}).url


def test_a_notice_to_all_members_is_listed_with_its_event_and_counts_as_an_email_to_members(desk, meeting):
    unreachable = factories.member(name="Beta")
    Subscription.objects.choose("alfa@example.org", "mailings", False, "lt")
    tab = f"/admin/news/post/{meeting.pk}/?tab=emails"
    assert desk.get(tab).text.count("/write-to-members/") == 2
    page = notice(desk, meeting)
    assert page in desk.get(tab).text
    send(desk, page)
    mail = Mailing.objects.get().mails().get()
    assert (mail.to, mail.subject, len(mail.files)) == ("alfa@example.org", "Visuotinis susirinkimas", 1)
    assert [row.recipients for row in desk.get(tab).context["rows"]] == [1]
    sent = desk.get(page).context
    assert (sent["back_link"].url, list(sent["missed_members"])) == (tab, [unreachable])
    assert page in desk.get(f"/admin/members/member/{Member.objects.get(name='Alfa').pk}/").text
    Mailing.objects.create(author=Mailing.objects.get().author, about=f"event:{meeting.pk}")
    assert desk.get("/admin/members/mailing/?to=members").context["cl"].result_count == 1


def test_a_notice_to_all_members_belongs_to_those_who_work_on_members(desk, meeting):
    news, members = staff_of("news"), staff_of("members")
    page = notice(desk, meeting)
    tab = news.get(f"/admin/news/post/{meeting.pk}/?tab=emails").text
    assert (page in tab, "/write-to-members/" in tab) == (False, False)
    form = f"/admin/news/post/{meeting.pk}/write-to-members/"
    assert [news.get(page).status_code, news.get(form).status_code, members.get(form).status_code] == [403, 403, 403]
    assert members.get(page).context["back_link"].url == "/admin/members/mailing/"


def test_a_notice_to_all_members_outlives_the_registrations_and_the_event(desk, meeting):
    page = notice(desk, meeting)
    privacy.erase_old_responses(timedelta())
    Post.objects.update(status="draft")
    desk.post(f"/admin/news/post/{meeting.pk}/delete/", {"post": "yes"})
    assert not Post.objects.exists()
    assert desk.get(page).context["back_link"].url == "/admin/members/mailing/"
    send(desk, page)
    assert Mailing.objects.get().mails().count() == 1


def test_the_empty_tab_says_when_the_emails_are_about_to_go_out(desk):
    event = factories.event(is_mailed=True, published_at=timezone.now())
    tab = f"/admin/news/post/{event.pk}/?tab=emails"
    assert "Laiškai netrukus bus išsiųsti" in desk.get(tab).text
    tasks.mail_new_posts()
    assert "Laiškai netrukus bus išsiųsti" not in desk.get(tab).text
