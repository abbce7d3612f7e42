"""Tests that links in emails and calendars still work after a post's slug is changed."""

import pytest
from django.test import Client
from icalendar import Calendar

from members.models import Representative
from news.models import Post
from tests.support import factories
from tests.support.news.answers import logged_in, said
from tests.support.news.registrations import edit, statuses

pytestmark = pytest.mark.django_db


@pytest.fixture
def alfa(db):
    member = factories.member("Alfa")
    Representative.objects.create(member=member, user=factories.person("alfa@example.org"), role="editor")
    return member


def rename(post: Post, *slugs: str) -> None:
    """Change the slug directly, as a script or an earlier version would, so that only the history has the old one."""
    for slug in slugs:
        Post.objects.filter(pk=post.pk).update(slug=slug)


@pytest.mark.parametrize("news", ["/naujienos/", "/en/news/"])
def test_every_earlier_slug_leads_straight_to_the_present_one(client, news):
    rename(factories.event("pirmas"), "antras", "trecias")
    for slug in ("pirmas", "antras"):
        answer = client.get(f"{news}{slug}/?utm_source=x")
        assert (answer.status_code, answer.url) == (301, f"{news}trecias/?utm_source=x")
        assert "no-cache" in answer["Cache-Control"]


@pytest.mark.usefixtures("keeping")
@pytest.mark.django_db(transaction=True)
def test_cached_pages_follow_a_slug_there_and_back_and_the_calendar_keeps_its_entry(desk):
    def seen() -> tuple[int, int, str]:
        [entry] = Calendar.from_ical(Client().get("/renginiai/kalendorius.ics").content).events
        return Client().get("/naujienos/senas/").status_code, Client().get("/naujienos/naujas/").status_code, entry.uid

    event = factories.event("senas")
    uid = seen()[2]
    edit(desk, event, slug="naujas")
    assert seen() == (301, 200, uid)
    edit(desk, event, slug="senas")
    assert seen() == (200, 301, uid)


@pytest.mark.parametrize("hidden", [{"status": "draft"}, {"status": "members", "members_only": True}])
def test_whoever_may_not_read_the_post_learns_nothing_of_its_new_slug(client, applicant, hidden):
    event = factories.event("senas")
    Post.objects.update(slug="paslaptis", **hidden)
    for visitor in (client, logged_in(applicant.email.partition("@")[0])):
        for address in ("/naujienos/senas/", "/renginiai/senas/registracija/"):
            answer = visitor.get(address)
            assert (answer.status_code, "paslaptis" in answer.text) == (404, False)
    assert event.events.filter(slug="senas").exists()


def test_the_link_in_a_members_email_still_leads_through_the_log_in(alfa):
    post = factories.call("senas", members_only=True)
    link = post.url_for_readers
    rename(post, "naujas")
    assert "naujas/" not in Client().get(link).text.replace("/prasymai/naujas/", "")
    answer = logged_in("alfa").get(link, follow=True)
    assert (answer.status_code, answer.request["PATH_INFO"]) == (200, "/naujienos/naujas/")


def test_a_form_that_was_open_during_the_change_is_still_taken(alfa):
    event = factories.event("renginys")
    call = factories.call("paieska")
    rename(event, "kitas-renginys")
    rename(call, "kita-paieska")
    logged_in("alfa").post("/renginiai/renginys/registracija/", {"names": "Ona Alfa"})
    logged_in("alfa").post("/renginiai/paieska/atsakymas/", {"member": alfa.pk, "text": "Domina"})
    assert (statuses(event), said(call)) == ({"Ona Alfa": "coming"}, {"Alfa": "Domina"})


def test_a_slug_that_only_a_draft_had_leads_nowhere_and_is_free(client):
    rename(factories.event("juodrastis", status="draft"), "naujas")
    Post.objects.update(status="published")
    assert client.get("/naujienos/juodrastis/").status_code == 404
    assert Post.free_slug("Juodraštis") == "juodrastis"


def test_a_later_post_gets_an_old_slug_only_on_purpose_and_once_it_has_appeared(desk, client):
    rename(factories.event("mokymai"), "mokymai-2026")
    desk.post("/admin/news/post/add/", {"title_lt": "Mokymai", "body_lt": "Tekstas"})
    later = Post.objects.get(slug="mokymai-2")
    assert "Senos nuorodos" in edit(desk, later, slug="mokymai").text
    assert client.get("/naujienos/mokymai/").url == "/naujienos/mokymai-2026/"
    Post.objects.update(status="published")
    assert client.get("/naujienos/mokymai/").context["post"] == later
    rename(later, "mokymai-2027")
    assert client.get("/naujienos/mokymai/").url == "/naujienos/mokymai-2027/"
