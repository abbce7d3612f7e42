"""The coordinator's decisions on proposals, and what their authors are told."""

from datetime import timedelta

import pytest
from django.core.files.base import ContentFile
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone, translation

from cluster_portal.mail.models import LEAVE_MARK, OutgoingMail, Subscription
from members.models import Member, Representative
from news import publishing
from news.events.desk.copying import build_rescheduled_copy
from news.models import Picture, Post, Proposal
from news.proposals.accepting import accept
from news.tasks import mail_new_posts
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.desk_pages import waits
from tests.support.news.proposals.factories import proposal

pytestmark = pytest.mark.django_db
TITLE = "Naujos lazerio staklės"


def member_with_person(name, email, **fields):
    member = factories.member(name, **fields)
    person = factories.person(email, first_name="Ona", last_name="Rašytoja")
    Representative.objects.create(member=member, user=person, role="owner")
    return member, person


@pytest.fixture
def alfa():
    """Return the proposing member and its person, as the first two arguments of `proposal`."""
    return member_with_person("Alfa", "ona@example.org", offers=["suvirinimas"])


def staff_of(*areas):
    return browser_of(factories.person(is_staff=True, desk_areas=list(areas)))


def review_url(proposed):
    return reverse("admin:news_post_proposal", args=[proposed.pk])


def return_url(proposed):
    return reverse("admin:news_post_proposal_return", args=[proposed.pk])


def edit_url(proposed):
    return reverse("admin:news_post_add", query={"kind": proposed.kind, "proposal": proposed.pk})


def as_shown(form):
    """Return what a browser sends for the untouched form."""
    data = {}
    for field in form:
        value = field.value()
        if value is True:
            data[field.name] = "on"
        elif value and not field.field.disabled:
            data[field.name] = value
    return data


def open_review(desk, proposed):
    return as_shown(desk.get(review_url(proposed)).context["step"])


def open_form(desk, url):
    return as_shown(desk.get(url).context["adminform"].form)


def form_errors(response):
    return " ".join(response.context["adminform"].form.non_field_errors())


def to_author():
    return OutgoingMail.objects.filter(topic__startswith="proposal:").exclude(status="discarded")


def picture():
    file = ContentFile(b"RIFF", name="0123456789abcdef-10x10.webp")
    return Picture.objects.create(file=file, alt_lt="Staklės [naujos]")


# The to-do list


def test_only_waiting_proposals_of_active_members_are_decisions_for_news_staff(alfa):
    proposal(*alfa)
    proposal(*alfa, title="Grąžintas", returned_at=timezone.now(), note="Ne")
    proposal(*member_with_person("Beta", "b@example.org", status="suspended"), title="Sustabdyto")
    assert waits(staff_of("news"))["proposals"] == [TITLE]
    assert "proposals" not in waits(staff_of("members"))


def test_many_proposals_are_listed_with_as_many_queries_as_one(desk, alfa):
    url = reverse("admin:to-do", args=["proposals"])
    proposal(*alfa)
    desk.get(url)
    with CaptureQueriesContext(connection) as for_one:
        desk.get(url)
    last = [proposal(*alfa, kind) for kind in ("news", "event", "call") * 2][-1]
    with CaptureQueriesContext(connection) as for_many:
        page = desk.get(url)
    assert len(for_many) == len(for_one)
    assert review_url(last) in page.text


def test_the_list_of_news_leads_to_the_proposals_while_some_wait(desk, alfa):
    news_list = reverse("admin:news_post_changelist")
    to_do = reverse("admin:to-do", args=["proposals"])
    proposal(*alfa, returned_at=timezone.now(), note="Ne")
    assert to_do not in desk.get(news_list).text
    proposal(*alfa)
    assert to_do in desk.get(news_list).text


# Publishing


@pytest.mark.parametrize(("places", "words"), [(15, "Vietų skaičius: 15."), (None, "Vietų skaičius neribojamas.")])
def test_an_event_is_published_on_the_terms_that_the_review_states(desk, alfa, places, words):
    proposed = proposal(*alfa, "event", places=places)
    assert f"tik narių atstovai. {words} Šias sąlygas" in desk.get(review_url(proposed)).text
    desk.post(review_url(proposed), open_review(desk, proposed))
    assert Post.objects.values_list("places", "admits_guests").get() == (places, False)


def test_publishing_makes_the_members_post_and_tells_its_author_once(desk, alfa, coordinator):
    member, author = alfa
    factories.event("naujos-lazerio-stakles")
    proposed = proposal(*alfa, picture=picture())
    sent = open_review(desk, proposed)
    response = desk.post(review_url(proposed), sent)

    post = Post.objects.published().get(is_from_member=True)
    assert response.url == reverse("admin:news_post_overview", args=[post.pk])
    assert (post.member, post.author, post.title_lt, post.title_en) == (member, author, TITLE, "")
    assert 'alt="Staklės [naujos]"' in post.html
    assert Picture.objects.exists()
    assert not Proposal.objects.exists()
    assert {row.pgh_context.metadata["user"] for row in post.events.all()} == {coordinator.pk}
    assert "Ona Rašytoja" in desk.get(response.url).text

    again = desk.post(review_url(proposed), sent, follow=True)
    assert "nebelaukia" in again.text
    assert Post.objects.filter(is_from_member=True).count() == 1

    mail_new_posts()
    mail = to_author().get()
    assert mail.to == author.email
    assert post.emailed_link() in mail.content.text


@pytest.mark.parametrize("kind", Proposal.Kind.values)
def test_looking_at_a_proposal_changes_nothing(desk, alfa, kind):
    proposed = proposal(*alfa, kind, members_only=True, offers=["suvirinimas"])
    for url in (review_url(proposed), f"{review_url(proposed)}look/", return_url(proposed), edit_url(proposed)):
        assert TITLE in desk.get(url).text
    assert not Post.objects.exists()
    assert not OutgoingMail.objects.exists()
    assert Proposal.objects.waiting().exists()


def test_an_event_invites_members_and_subscribers_by_default(desk, alfa):
    member_with_person("Beta", "beta@example.org")
    Subscription.objects.choose("skaitytojas@example.org", "news", wanted=True, language="lt")
    proposed = proposal(*alfa, "event")
    desk.post(review_url(proposed), open_review(desk, proposed))
    mail_new_posts()
    post = Post.objects.get(is_event=True, starts_at=proposed.starts_at, venue="Kaunas")
    emailed = set(OutgoingMail.objects.filter(topic=post.topic).values_list("to", flat=True))
    assert emailed == {"ona@example.org", "beta@example.org", "skaitytojas@example.org"}
    # The members get the invitation and the subscriber gets the news email. Both name the member.
    for mail in OutgoingMail.objects.filter(topic=post.topic):
        assert "Nario įrašas: Alfa" in mail.content.text


@pytest.mark.parametrize("kind", ["news", "event"])
def test_a_members_text_cannot_put_a_readers_unsubscribe_link_into_its_own(desk, alfa, kind):
    Subscription.objects.choose("skaitytojas@example.org", "news", wanted=True, language="lt")
    proposed = proposal(*alfa, kind, body=f"https://example.org/?{LEAVE_MARK}")
    desk.post(review_url(proposed), open_review(desk, proposed) | {"to_members": "on"})
    mail_new_posts()
    mails = OutgoingMail.objects.exclude(announcement="")
    assert [(mail.text.count(mail.leave_url), mail.html.count(mail.leave_url)) for mail in mails] == [(1, 1)] * 2


def test_a_partner_search_goes_to_the_other_matching_members(desk, alfa):
    member_with_person("Beta", "beta@example.org", offers=["suvirinimas"])
    member_with_person("Gama", "gama@example.org")
    proposed = proposal(*alfa, "call", offers=["suvirinimas"])
    desk.post(review_url(proposed), open_review(desk, proposed))
    mail_new_posts()
    assert [mail.to for mail in OutgoingMail.objects.filter(topic__startswith="post:")] == ["beta@example.org"]


def test_an_english_proposal_fills_both_languages_and_its_author_is_emailed_in_english(desk, alfa):
    _member, author = alfa
    author.language = "en"
    author.save()
    proposed = proposal(*alfa, language="en", title="Laser", body="We cut.")
    assert "anglų kalba" in desk.get(review_url(proposed)).text
    desk.post(review_url(proposed), open_review(desk, proposed))
    post = Post.objects.get()
    assert (post.title_lt, post.body_lt, post.title_en, post.body_en) == ("Laser", "We cut.") * 2
    page = desk.get("/naujienos/laser/").text
    assert '<h1 lang="en">Laser' in page
    assert '<div class="prose" lang="en">' in page
    assert 'class="notice"' not in page
    mail_new_posts()
    assert "/en/news/laser/" in to_author().get().content.text


@pytest.mark.parametrize(
    ("model", "change"),
    [(Proposal, {"body": "Kitas tekstas"}), (Proposal, {"members_only": True}), (Picture, {"alt_lt": "Kitas aprašas"})],
)
def test_a_change_by_the_author_is_shown_before_it_is_published(desk, alfa, model, change):
    proposed = proposal(*alfa, picture=picture())
    sent = open_review(desk, proposed)
    model.objects.update(**change)
    response = desk.post(review_url(proposed), sent)
    assert response.context["step"].has_error("__all__", "stale")
    assert not Post.objects.exists()
    desk.post(review_url(proposed), as_shown(response.context["step"]))
    assert Post.objects.live().exists()


def begin_event():
    Proposal.objects.update(kind="event", starts_at=timezone.now(), ends_at=timezone.now() + timedelta(hours=1))


OBSTACLES = {
    "jau prasidėjo": begin_event,
    "terminas jau praėjo": lambda: Proposal.objects.update(kind="call", answer_by=timezone.localdate() - timedelta(1)),
    "šiuo metu neaktyvus": lambda: Member.objects.update(status="suspended"),
    "nebeatstovauja": lambda: Representative.objects.all().delete(),
    "grąžintas autoriui": lambda: Proposal.objects.update(returned_at=timezone.now(), note="Ne"),
}


@pytest.mark.parametrize("reason", OBSTACLES)
def test_what_cannot_be_published_is_refused_with_the_reason(desk, alfa, reason):
    proposed = proposal(*alfa)
    OBSTACLES[reason]()
    response = desk.post(review_url(proposed), open_review(desk, proposed))
    assert reason in response.context["obstacles"][0]
    assert not Post.objects.exists()


# Editing first


@pytest.mark.parametrize("areas", [["news"], ["news", "members"]])
def test_saving_the_form_replaces_the_proposal_with_a_draft(alfa, areas):
    desk = staff_of(*areas)
    proposed = proposal(*alfa, "call", picture=picture())
    assert desk.get(edit_url(proposed)).context["title"] == "Redaguoti pasiūlytą įrašą"
    sent = open_form(desk, edit_url(proposed)) | {"title_lt": "Pataisyta", "_publish": "1"}
    response = desk.post(edit_url(proposed), sent)

    post = Post.objects.get(status="draft", title_lt="Pataisyta", is_call=True, is_from_member=True)
    assert response.url == reverse("admin:news_post_publish", query={"post": post.pk})
    assert (post.member, post.author) == alfa
    assert Picture.objects.get().name in post.body_lt
    assert not Proposal.objects.exists()
    assert waits(desk)["proposed-drafts"] == ["Pataisyta"]

    again = desk.post(edit_url(proposed), sent)
    assert "nebelaukia" in form_errors(again)
    assert "Pataisyta" in again.text
    assert Post.objects.count() == 1


def test_the_form_reports_a_change_by_the_author_even_if_it_is_untouched(desk, alfa):
    proposed = proposal(*alfa)
    sent = open_form(desk, edit_url(proposed))
    Proposal.objects.update(body="Kitas tekstas", members_only=True)
    response = desk.post(edit_url(proposed), sent)
    assert "Kitas tekstas" in form_errors(response)
    assert f"proposal={proposed.pk}" in response.context["form_url"]
    desk.post(edit_url(proposed), as_shown(response.context["adminform"].form))
    assert Post.objects.values_list("body_lt", "members_only").get() == ("Kitas tekstas", True)


@pytest.mark.parametrize("reason", ["jau prasidėjo", "nebeatstovauja"])
def test_the_form_is_refused_if_the_kind_has_changed_or_the_author_has_gone(desk, alfa, reason):
    proposed = proposal(*alfa)
    sent = open_form(desk, edit_url(proposed))
    OBSTACLES[reason]()
    assert form_errors(desk.post(edit_url(proposed), sent))
    assert not Post.objects.exists()


@pytest.mark.parametrize("pk", ["", "x", "-1", "9" * 30])
def test_the_form_of_an_unknown_proposal_leads_to_the_start_page(desk, pk):
    response = desk.get(reverse("admin:news_post_add", query={"proposal": pk}), follow=True)
    assert response.request["PATH_INFO"] == reverse("admin:index")


# What happens to the post later


def test_the_author_hears_of_a_scheduled_post_when_it_appears_and_not_again(alfa):
    accept(proposal(*alfa))
    posts = Post.objects.all
    publishing.publish(posts(), at=timezone.now() + timedelta(days=1), is_mailed=False)
    mail_new_posts()
    assert not to_author()

    publishing.publish(posts(), is_mailed=False)
    mail_new_posts()
    assert to_author().count() == 1
    publishing.take_back(posts())
    assert not to_author()

    for _time in range(2):
        publishing.publish(posts(), is_mailed=False)
        mail_new_posts()
        to_author().update(status="sent", sent_at=timezone.now())
        publishing.take_back(posts())
    assert to_author().count() == 1


def test_an_author_who_has_lost_access_is_not_emailed(alfa):
    accept(proposal(*alfa))
    Representative.objects.all().delete()
    publishing.publish(Post.objects.all())
    mail_new_posts()
    assert not to_author()


def test_the_publishing_page_warns_if_the_member_is_no_longer_active(desk, alfa):
    url = reverse("admin:news_post_publish", query={"post": accept(proposal(*alfa)).pk})
    assert "šiuo metu neaktyvus" not in desk.get(url).text
    Member.objects.update(status="suspended")
    assert "šiuo metu neaktyvus" in desk.get(url).text


def test_deleting_an_accepted_draft_tells_its_author(desk, alfa):
    url = reverse("admin:news_post_delete", args=[accept(proposal(*alfa)).pk])
    assert "nebus paskelbtas" in desk.get(url).text
    desk.post(url, {"post": "yes"})
    assert to_author().get().kind == "proposal_dropped"


def test_an_edit_keeps_the_author_unless_it_changes_the_member(desk, alfa):
    url = reverse("admin:news_post_change", args=[accept(proposal(*alfa)).pk])
    news_desk = staff_of("news")
    news_desk.post(url, open_form(news_desk, url) | {"title_lt": "Pataisyta"})
    post = Post.objects.get(title_lt="Pataisyta", is_from_member=True)
    assert (post.member, post.author) == alfa

    desk.post(url, open_form(desk, url) | {"member": factories.member().pk})
    assert Post.objects.values_list("is_from_member", "author").get() == (False, None)


def test_the_copy_of_a_proposed_event_is_the_clusters_own(alfa):
    copy = build_rescheduled_copy(accept(proposal(*alfa, "event")), timezone.now() + timedelta(days=50))
    assert (copy.member, copy.is_from_member, copy.author) == (alfa[0], False, None)


# Returning


def test_returning_needs_a_note_and_emails_it_once(desk, alfa):
    proposed = proposal(*alfa)
    assert desk.post(return_url(proposed), {"note": " "}).context["step"].has_error("note")
    for note in ("Įrašykite kainą.", "Antras paspaudimas"):
        desk.post(return_url(proposed), {"note": note})
    assert Proposal.objects.returned().get().note == "Įrašykite kainą."
    text = to_author().get().content.text
    assert "Įrašykite kainą." in text
    with translation.override("lt"):
        assert reverse("proposals:edit", args=[proposed.pk]) in text


def test_a_proposal_whose_author_has_gone_is_returned_without_an_email(desk, alfa):
    proposed = proposal(*alfa)
    Representative.objects.all().delete()
    desk.post(return_url(proposed), {"note": "Ne"})
    assert Proposal.objects.returned().exists()
    assert not to_author()


def test_staff_of_other_areas_see_nothing_of_proposals(desk, alfa):
    proposed = proposal(*alfa)
    desk.post(return_url(proposed), {"note": "Slapta pastaba"})
    mail_url = reverse("admin:mail_outgoingmail_change", args=[to_author().get().pk])
    assert "Slapta pastaba" in desk.get(mail_url).text

    other = staff_of("members", "settings", "applications", "fees")
    assert other.get(review_url(proposed)).status_code == 403
    pages = [
        mail_url,
        reverse("admin:mail_outgoingmail_changelist"),
        reverse("admin:search", query={"q": "ona@example.org"}),
        reverse("admin:log"),
        reverse("admin:members_member_overview", args=[proposed.member_id]),
        reverse("admin:members_user_change", args=[proposed.author_id]),
    ]
    for url in pages:
        page = other.get(url, follow=True).text
        assert [words for words in (TITLE, "Slapta pastaba", "grąžintas su pastaba") if words in page] == []
