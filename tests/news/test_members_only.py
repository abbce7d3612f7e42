"""Tests that representatives can read a members-only post and that nobody else can find any trace of it.

`test_members_only_crawl.py` hunts as every kind of visitor, and also for proposals, contacts, documents and answers.
"""

import re
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import IntegrityError
from django.test import Client
from django.urls import NoReverseMatch, reverse
from django.utils import timezone, translation

from cluster_portal.mail.models import OutgoingMail, Subscription
from members.models import Member, Representative, User
from members.people.represented import addresses_with_member_access
from news.events.registering import register
from news.models import Picture, Post
from news.respondents import Respondent
from news.tasks import mail_new_posts
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.answers import link, logged_in
from tests.support.news.posts import upload
from tests.support.news.registrations import edit, mails
from tests.support.permission_table import TABLE

pytestmark = pytest.mark.django_db
SECRET = "Paslaptingas"
# The secret is too far down to be in the beginning of the text, which stands in for a missing summary.
AGENDA = "Darbotvarkė. " * 50 + SECRET


@pytest.fixture
def alfa(db):
    member = factories.member("Alfa", contact_email="Kontaktas@example.org")
    Representative.objects.create(member=member, user=factories.person("alfa@example.org"), role="editor")
    return member


def secret(**fields) -> Post:
    usual = {"slug": "slaptas", "title_lt": SECRET, "body_lt": "Tekstas", "status": "published", "members_only": True}
    return Post.objects.create(**{**usual, **fields})


def public_addresses(post: Post) -> list[str]:
    """Return the URLs that could leak the post.

    These are the URLs related to the post, and every public URL without arguments, so that new pages are covered
    automatically.
    """
    found = []
    for language in ("lt", "en"):
        with translation.override(language):
            for name in (name for name, answers in TABLE.items() if answers["stranger"] == 200 and name != "demo-mail"):
                try:
                    found.append(reverse(name))
                except NoReverseMatch:
                    continue
            found += [
                reverse("members:detail", args=["alfa"]),
                *(reverse("news:detail", args=[one]) for one in ("sena", "nauja")),
            ]
            found += [f"{reverse('search')}?q={word}" for word in ("paslaptingas", "paslaptinkas")]
            found += [post.get_absolute_url(), reverse("events:registration", args=[post.slug])]
            found += [reverse("events:link", args=[Respondent("svecias@example.org").token(post)])]
            found += [file.get_absolute_url() for file in post.documents.all()]
    pictures = [file.url for picture in Picture.objects.all() for file in (picture.file, picture.small)]
    return [*dict.fromkeys(found), *pictures, "/api/v1/news", "/api/v1/events", "/api/v1/members/alfa"]


def traces(post: Post, client: Client | None = None) -> set[str]:
    """Return the URLs that serve or mention the post, its picture or its file.

    A page that only repeats the slug from the requested URL does not count.
    """
    found = set()
    for address in public_addresses(post):
        answer = (client or Client()).get(address, follow=True)
        content = answer.getvalue().decode(errors="ignore")
        names = SECRET in content or (post.slug in content and post.slug not in address)
        if (
            names
            or ("paslaptinkas" in address and SECRET.lower() in content)
            or (answer.streaming and answer.status_code == 200 and re.search("media|failai|files", address))
        ):
            found.add(address)
    return found


@pytest.mark.slow
@pytest.mark.usefixtures("keeping")
@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("make", [factories.event, factories.call])
def test_a_stranger_finds_nothing_of_it_before_or_after_it_was_public(desk, alfa, applicant, make):
    for slug, days in (("sena", 2), ("nauja", 0)):
        factories.call(slug, title_lt=slug, is_closed_early=True, published_at=timezone.now() - timedelta(days))
    post = make("slaptas", title_lt=SECRET, summary_lt=SECRET, member=alfa, members_only=True, admits_guests=False)
    file = SimpleUploadedFile(f"{SECRET}.pdf", b"%PDF-1.4 %%EOF")
    edit(desk, post, picture=upload(), picture_alt_lt=SECRET, new_files=file)
    assert traces(post) == set()

    asked = edit(desk, post, members_only=None)
    assert Post.objects.get(pk=post.pk).members_only
    desk.post(asked.request["PATH_INFO"], filled_in(asked, "title_lt"))
    picture = Picture.objects.get()
    assert traces(post) >= {
        "/",
        "/en/news/",
        "/naujienos/slaptas/",
        "/naujienos/sena/",
        "/naujienos/nauja/",
        "/naujienos/atom.xml",
        "/sitemap.xml",
        "/renginiai/",
        "/renginiai/kalendorius.ics",
        "/nariai/alfa/",
        "/paieska/?q=paslaptinkas",
        "/api/v1/news",
        picture.file.url,
        picture.small.url,
        post.documents.get().get_absolute_url(),
    }
    held = Client().get(picture.file.url)
    again = {"If-None-Match": held["ETag"]}
    assert (held["Cache-Control"], Client().get(picture.file.url, headers=again).status_code) == (
        "private, no-cache",
        304,
    )
    held.close()

    edit(desk, post, members_only="on")
    assert traces(post, logged_in("alfa")) >= {
        "/",
        "/naujienos/",
        "/renginiai/",
        "/paieska/?q=paslaptingas",
        picture.small.url,
    }
    assert traces(post) == traces(post, logged_in(applicant.email.split("@")[0])) == set()
    assert Client().get(picture.file.url, headers=again).status_code == 404


def test_its_readers_are_the_people_of_active_members_contact_persons_too(alfa):
    page = secret().get_absolute_url()
    factories.person("kontaktas@example.org")
    readers = [logged_in("alfa"), logged_in("kontaktas")]
    assert [reader.get(page).status_code for reader in readers] == [200, 200]
    Member.objects.update(status="suspended")
    assert [reader.get(page).status_code for reader in readers] == [404, 404]


def test_a_representative_who_was_removed_is_out_though_still_the_contact_person(alfa):
    Member.objects.update(contact_email="Alfa@example.org", email="info@example.org")
    assert addresses_with_member_access() == {"alfa@example.org"}
    alfa.representatives.all().delete()
    assert logged_in("alfa").get(secret().get_absolute_url()).status_code == 404
    assert addresses_with_member_access() == {"info@example.org"}


def test_saving_a_stale_page_again_does_not_make_it_public(desk):
    post = secret(members_only=False)
    page = f"/admin/news/post/{post.pk}/change/"
    typed = {**filled_in(desk.get(page), "title_lt"), "title_lt": "Naujas"}
    edit(desk, post, members_only="on")
    desk.post(page, filled_in(desk.post(page, typed), "title_lt"))
    assert list(Post.objects.values_list("title_lt", "members_only")) == [("Naujas", True)]


def test_the_link_to_answer_shows_the_text_and_the_files_of_a_public_call_alone(client, alfa):
    for members_only in (False, True):
        call = factories.call(f"kvietimas-{members_only:d}", body_lt=SECRET, members_only=members_only)
        file = factories.document(call)
        page = client.get(link(call, "alfa"), follow=True).text
        assert [SECRET in page, file.name in page, "Mus domina" in page] == [not members_only, not members_only, True]


def test_whatever_asks_for_published_posts_is_not_given_it():
    """Version 1.0.0 filters only on this status, so it must not leak the post after a rollback."""
    secret()
    assert not Post.objects.filter(status="published").exists()
    with pytest.raises(IntegrityError):
        Post.objects.update(status="published")


def subscribe(*people: str) -> None:
    for who in people:
        Subscription.objects.create(address=f"{who}@example.org", announcement="news", wanted=True, language="lt")


def test_only_members_are_emailed_and_their_link_leads_through_the_log_in(alfa, coordinator):
    subscribe("kontaktas", "svecias")
    secret(to_members_by=coordinator)
    mail_new_posts()
    assert mails("svecias") == []
    [address] = {re.search(r"/paskyra/\S+slaptas/", mails(who)[0].content.text)[0] for who in ("alfa", "kontaktas")}
    assert logged_in("alfa").get(address).url == "/naujienos/slaptas/"


def test_emails_to_outsiders_that_have_not_left_stay_once_it_is_for_members(desk, alfa):
    subscribe("alfa", "svecias")
    post = secret(members_only=False)
    mail_new_posts()
    edit(desk, post, members_only="on")
    assert (len(mails("alfa")), mails("svecias")) == (1, [])


def emailed_the_secret() -> list[str]:
    queued = OutgoingMail.objects.filter(status="queued", content__text__contains=SECRET)
    return sorted(mail.to.partition("@")[0] for mail in queued)


@pytest.mark.parametrize("make", [factories.event, factories.call])
def test_its_invitation_carries_the_whole_text_to_members_alone(alfa, coordinator, make):
    subscribe("alfa", "svecias")
    make(members_only=True, admits_guests=False, body_lt=AGENDA, is_mailed=True, to_members_by=coordinator)
    mail_new_posts()
    assert (emailed_the_secret(), mails("svecias")) == (["alfa", "kontaktas"], [])


def test_its_news_email_carries_only_the_summary(alfa):
    subscribe("alfa")
    secret(title_lt="Protokolas", summary_lt="Trumpai.", body_lt=AGENDA)
    mail_new_posts()
    [mail] = mails("alfa")
    assert ("Trumpai." in mail.text, SECRET in mail.text + mail.html) == (True, False)


@pytest.mark.parametrize("make", [factories.event, factories.call])
def test_queued_invitations_are_renewed_only_for_those_who_may_read_it(desk, alfa, coordinator, make):
    subscribe("svecias")
    beta = factories.member("Beta", email="info@example.org")
    post = make(is_mailed=True, to_members_by=coordinator)
    mail_new_posts()
    assert (len(mails("svecias")), len(mails("info"))) == (1, 1)
    # The public email address has access only while the member has no representative.
    Representative.objects.create(member=beta, user=factories.person("beta@example.org"), role="editor")
    edit(desk, post, members_only="on", admits_guests=None, body_lt=AGENDA)
    assert (emailed_the_secret(), mails("svecias")) == (["alfa", "kontaktas"], [])


@pytest.mark.slow
def test_the_outgoing_emails_show_neither_its_invitation_nor_a_test_of_it(desk, alfa, coordinator):
    event = factories.event(members_only=True, admits_guests=False, body_lt=AGENDA, status="draft")
    page = f"/admin/news/post/publish/?post={event.pk}"
    assert "jame bus visas tekstas" in desk.post(page, {"_test": ""}).text
    desk.post(page, {"to_members": "on"})
    mail_new_posts()
    assert emailed_the_secret() == sorted(["alfa", "kontaktas"] + [coordinator.email.partition("@")[0]] * 2)
    User.objects.filter(is_staff=True).update(desk_areas=["settings"])
    for mail in OutgoingMail.objects.all():
        for name in ("change", "html"):
            shown = desk.get(reverse(f"admin:mail_outgoingmail_{name}", args=[mail.pk]))
            assert (shown.status_code, SECRET in shown.text) == (200, False)


def test_a_scheduled_one_is_not_there_yet_and_is_unpublished_like_any_other(desk, alfa):
    post = secret(published_at=timezone.now() + timedelta(days=1))
    assert (logged_in("alfa").get(post.get_absolute_url()).status_code, list(Post.objects.scheduled())) == (404, [post])
    assert "Dar neišsaugota" in edit(desk, post, members_only=None).text
    desk.post(f"/admin/news/post/take-back/?post={post.pk}")
    assert list(Post.objects.values_list("status", "members_only")) == [("draft", True)]


def test_an_event_for_members_takes_no_new_guests_and_those_who_have_a_place_can_still_cancel(desk):
    event = factories.event()
    register(event, Respondent("svecias@example.org"), ["Ona"], "lt")
    assert list(edit(desk, event, members_only="on").context["adminform"].form.errors) == ["admits_guests"]
    assert "renginį: Ona." in edit(desk, event, members_only="on", admits_guests=None).text
    assert [Client().get(link(event, who), follow=True).status_code for who in ("svecias", "kitas")] == [200, 410]
