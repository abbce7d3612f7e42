"""Tests of a call that a member proposed: its answers reach the author, who can close it."""

from datetime import timedelta

import pytest
from django.urls import reverse
from django.utils import timezone

from cluster_portal.desk.models import Snooze
from cluster_portal.mail.models import Content, OutgoingMail, Subscription
from cluster_portal.mail.roles import check_unsent_emails
from members.desk.merging import merge_members
from members.models import Representative, User
from members.people.roles import set_roles
from members.privacy.erasure import anonymise
from news import privacy
from news.calls import forwarding
from news.desk import mistakes
from news.mail import inviting
from news.models import Post
from news.tasks import mail_new_posts
from tests.support import desk_pages, factories
from tests.support.forms import filled_in
from tests.support.markup import markup
from tests.support.news.answers import answer, link, logged_in, said
from tests.support.news.moments import at
from tests.support.news.registrations import edit, mails
from tests.support.processes import after

pytestmark = pytest.mark.django_db
PAGE = "/naujienos/stendas/"
FORM = "/renginiai/stendas/atsakymas/"
CLOSE = "/renginiai/stendas/baigti/"
WARNING = "el. pašto adresą gaus partnerio ieškantis narys – Gama."


@pytest.fixture
def author(members):
    """Create an editor of Gama, who reads English."""
    user = factories.person("author@example.org", language="en")
    Representative.objects.create(member=members["Gama"], user=user, role="editor")
    return user


@pytest.fixture
def call(members, author):
    return factories.call(member=members["Gama"], is_from_member=True, author=author, offers=["pjovimas"])


def forwarded() -> list[str]:
    """Return the quoted text of each email with an answer that has not been cancelled."""
    check_unsent_emails()
    return [mail.text.split("> ")[1].splitlines()[0] for mail in mails("author") if mail.kind == "call_answer"]


def deliver() -> None:
    """Mark the due emails as sent. Their bodies stay, as they do in a demo."""
    OutgoingMail.objects.filter(status="queued", due_at__lte=timezone.now()).update(
        status="sent", sent_at=timezone.now()
    )


def remove_author(call: Post) -> None:
    set_roles(call.member, call.author, [], by=call.author)


def test_the_author_gets_the_answer_in_her_language_and_can_reply_to_it(call):
    beta = logged_in("beta")
    thanks = beta.post(FORM, {**filled_in(beta.get(PAGE), "text"), "text": "<b>{title}</b>"}, follow=True)
    assert "atsakymą gavo koordinatorius ir partnerio ieškantis narys" in thanks.text
    [mail] = mails("author")
    assert (mail.subject, mail.content.reply_to) == ("Beta has answered your partner search", "beta@example.org")
    assert ("Ona Beta (beta@example.org)" in mail.text, "&lt;b&gt;{title}" in mail.html) == (True, True)
    assert mail.confidential


def test_both_forms_and_the_invitation_say_first_that_the_author_gets_the_answer(client, call):
    mail_new_posts()
    assert WARNING in mails("alfa")[0].text
    for page in (logged_in("alfa").get(PAGE), client.get(link(call, "alfa"), follow=True)):
        assert page.text.index(WARNING) < page.text.index("<textarea")


def test_the_invitation_names_the_member_first_and_the_readers_after_its_text(call):
    mail_new_posts()
    text = mails("alfa")[0].text
    parts = ["Klasterio narys Gama ieško partnerio.", "Ieškoma:", "Gama rašo:", "Mus domina", WARNING]
    assert sorted(parts, key=text.index) == parts


def test_the_invitations_page_names_the_member_and_stops_asking_for_an_answer_once_it_has_one(client, call):
    assert "Pranešti, kad domina" in client.get(link(call, "beta"), follow=True).text
    answer(call, "beta")
    for page in (client.get(link(call, "beta"), follow=True), logged_in("beta").get(PAGE)):
        assert ("Nario įrašas:" in page.text, "Pranešti, kad domina" in page.text) == (True, False)


def test_an_answer_is_called_changed_only_if_the_author_got_an_earlier_version(call):
    answer(call, "beta", "Klaida")
    answer(call, "beta", "Pirmas")
    deliver()
    answer(call, "beta", "Antras")
    assert [mail.subject for mail in mails("author")] == [
        "Beta has answered your partner search",
        "Beta has changed its answer to your partner search",
    ]


def test_only_a_changed_answer_is_emailed_again_and_an_unsent_one_is_replaced_or_recalled(call):
    answer(call, "beta", "Klaida")
    answer(call, "beta", "Pirmas")
    answer(call, "beta", withdraw="")
    assert (forwarded(), Content.objects.count()) == ([], 0)
    answer(call, "beta", "Pirmas")
    deliver()
    answer(call, "beta", "Pirmas")
    answer(call, "beta", withdraw="")
    answer(call, "beta", "Pirmas")
    assert forwarded() == ["Pirmas"]
    answer(call, "beta", "Antras")
    assert forwarded() == ["Pirmas", "Antras"]


def test_of_many_changes_in_a_day_the_last_is_sent_a_day_later(call, clock):
    for number in range(7):
        answer(call, "beta", str(number))
        deliver()
    assert [mail.status for mail in mails("author")] == ["sent"] * forwarding.IMMEDIATE_EMAILS_MAX + ["queued"]
    clock.set_to(timezone.now() + forwarding.LIMIT_PERIOD)
    deliver()
    assert (forwarded(), mails("author")[-1].status) == (["0", "1", "2", "6"], "sent")


def test_only_the_author_reads_the_answers_and_only_when_logged_in(client, call):
    answer(call, "beta", "Nepakartojama")
    page = logged_in("author").get(PAGE).text
    assert ("Nepakartojama" in page, "mailto:beta@example.org" in page, CLOSE in page) == (True, True, True)
    others = [client.get(link(call, "author"), follow=True), logged_in("gama").get(PAGE), logged_in("alfa").get(PAGE)]
    assert [("Nepakartojama" in page.text, CLOSE in page.text) for page in others] == [(False, False)] * 3
    answer(call, "beta", withdraw="")
    assert "Nepakartojama" not in logged_in("author").get(PAGE).text


def test_an_answer_that_the_coordinator_records_does_not_reach_the_author(desk, call, members):
    answer(call, "beta", "Pirmas")
    answer(call, "beta", withdraw="")
    desk.post(f"/admin/news/post/{call.pk}/add-answer/", {"member": members["Beta"].pk, "text": "Telefonu"})
    page = logged_in("author").get(PAGE).text
    assert (said(call), forwarded(), "Telefonu" in page) == ({"Beta": "Telefonu"}, [], False)
    assert "Koordinatorius turi atsakymų, kurie čia nerodomi" in page
    overview = markup(desk.get(reverse("admin:news_post_overview", args=[call.pk])))
    assert ("Šis asmuo taip pat gauna atsakymus" in overview, "utorius jo nemato" in overview) == (True, True)


def test_answers_written_while_the_author_had_no_access_never_reach_her(desk, call, author):
    answer(call, "alfa", "Ankstesnis")
    remove_author(call)
    assert forwarded() == []
    assert "Ankstesnis" not in logged_in("author").get(PAGE).text
    assert "atsakymus gaunate tik Jūs" in desk.get(reverse("admin:news_post_overview", args=[call.pk])).text
    beta = logged_in("beta")
    thanks = beta.post(FORM, {**filled_in(beta.get(PAGE), "text"), "text": "Slaptas"}, follow=True)
    assert "ieškantis narys" not in thanks.text

    Representative.objects.create(member=call.member, user=author, role="editor")
    page = logged_in("author").get(PAGE).text
    assert ("Ankstesnis" in page, "Slaptas" in page) == (True, False)
    assert forwarded() == []


def test_a_form_that_did_not_name_the_author_is_shown_again_before_she_gets_the_answer(call, author):
    author.representations.all().delete()
    beta = logged_in("beta")
    typed = {**filled_in(beta.get(PAGE), "text"), "text": "Dažysime"}
    Representative.objects.create(member=call.member, user=author, role="editor")
    warned = beta.post(FORM, typed)
    assert (warned.status_code, WARNING in warned.text, forwarded()) == (422, True, [])
    beta.post(FORM, filled_in(warned, "text"))
    assert forwarded() == ["Dažysime"]


def test_another_member_on_the_post_ends_the_forwarding_and_corrects_the_unsent_invitations(desk, call):
    mail_new_posts()
    answer(call, "beta", "Nepakartojama")
    edit(desk, call, member=factories.member("Delta").pk)
    assert (forwarded(), "Nepakartojama" in logged_in("author").get(PAGE).text) == ([], False)
    assert ["ieškantis narys" in mail.text for mail in mails("alfa")] == [False]


def test_the_proposing_member_cannot_answer_but_its_person_can_for_another_member(desk, call, members, author):
    assert "<textarea" not in logged_in("gama").get(PAGE).text
    assert answer(call, "gama").status_code == 422
    desk.post(f"/admin/news/post/{call.pk}/add-answer/", {"member": members["Gama"].pk})
    assert said(call) == {}
    Representative.objects.create(member=members["Beta"], user=author, role="editor")
    assert logged_in("author").get(PAGE).text.count("<textarea") == 1


def test_the_proposing_member_is_not_invited(call, members, coordinator):
    members["Gama"].offers = ["pjovimas"]
    members["Gama"].save()
    Subscription.objects.create(address="gama@example.org", announcement="news", wanted=True, language="lt")
    Post.objects.update(is_mailed=True, to_members_by=coordinator)
    mail_new_posts()
    assert sorted(inviting.invitation_emails(call).values_list("to", flat=True)) == [
        "alfa@example.org",
        "beta@example.org",
    ]
    assert list(call.matching_members()) == [members["Alfa"]]


@pytest.mark.parametrize("how", ["account", "address", "age", "removal", "merge", "post", "mistake"])
def test_the_text_leaves_the_outbox_with_the_answer(desk, call, members, coordinator, clock, how):
    answer(call, "beta", "Nepakartojama")
    OutgoingMail.objects.update(status="failed")
    if how == "account":
        Representative.objects.filter(member=members["Beta"]).update(role="editor")
        anonymise(User.objects.get(email="beta@example.org"))
    elif how == "address":
        privacy.erase_responses_of_address("beta@example.org")
    elif how == "age":
        clock.set_to(at(15, 9) + timedelta(days=730))
        privacy.erase_old_responses(timedelta(days=730))
    elif how == "removal":
        who = call.answers.get().pk
        desk.post(f"/admin/news/post/{call.pk}/remove-answer/?who={who}", {"who": who})
    elif how == "merge":
        answer(call, "alfa", "Vėlesnis")
        merge_members(members["Alfa"], members["Beta"], {}, coordinator)
    elif how == "post":
        call.delete()
    else:
        mistakes.detach_mistaken_member(members["Beta"])
    assert not Content.objects.filter(text__contains="Nepakartojama").exists()
    assert not OutgoingMail.objects.filter(status="failed").exists()


def test_the_author_closes_the_search_after_a_confirmation(call, author):
    mail_new_posts()
    client = logged_in("author")
    assert (client.get(CLOSE).status_code, Post.objects.get().takes_answers) == (200, True)
    assert logged_in("gama").post(CLOSE).status_code == 403
    assert [client.post(CLOSE).status_code for _press in range(2)] == [302, 302]
    call.refresh_from_db()
    assert (call.takes_answers, call.sequence, mails("alfa")) == (False, 1, [])
    assert call.events.get(is_closed_early=True).pgh_context.metadata["user"] == author.pk


def test_the_overview_says_that_the_author_can_close_the_search_only_while_it_is_open(desk, call):
    url = reverse("admin:news_post_overview", args=[call.pk])
    assert "gali ją baigti" in markup(desk.get(url))
    logged_in("author").post(CLOSE)
    assert "gali ją baigti" not in markup(desk.get(url))


def test_the_desks_to_do_names_the_member_and_returns_when_it_closes_the_search(desk, call, coordinator, clock):
    answer(call, "beta")
    assert "pasiūlė Gama" in desk.get("/admin/").text
    Snooze.objects.create(person=coordinator, source="calls-answered", record=call.pk, snoozed_at=at(5, 9))
    clock.set_to(at(6, 9))
    assert "calls-answered" not in desk_pages.waits(desk)
    logged_in("author").post(CLOSE)
    assert "calls-answered" in desk_pages.waits(desk)


@pytest.mark.django_db(transaction=True)
def test_closing_that_waited_while_the_author_was_removed_is_refused(call):
    client = logged_in("author")
    refused = after(lambda: remove_author(call), lambda: client.post(CLOSE))
    assert (refused.status_code, Post.objects.get().takes_answers) == (403, True)
