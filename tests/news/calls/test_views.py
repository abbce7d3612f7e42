"""Tests of answering a call: who can answer, how often, until when, and who can read the answers."""

import pytest
from django.db import IntegrityError
from django.test import Client
from icalendar import Calendar

from members.models import Member, Representative, User
from news.models import CallAnswer, Post
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.markup import markup
from tests.support.news.answers import answer, link, logged_in, said
from tests.support.news.moments import at
from tests.support.processes import after

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("members")]
PAGE = "/naujienos/stendas/"
FORM = "/renginiai/stendas/atsakymas/"


def test_opening_the_link_changes_nothing_and_two_presses_are_one_answer(client):
    call = factories.call()
    page = client.get(link(call, "alfa"), follow=True)
    assert said(call) == {}
    typed = {**filled_in(page, "text"), "text": "Pjausime."}
    assert [client.post(page.request["PATH_INFO"], typed).status_code for _press in range(2)] == [302, 302]
    assert list(call.answers.values_list("member__name", "name", "email", "text")) == [
        ("Alfa", "Ona Alfa", "alfa@example.org", "Pjausime.")
    ]
    with pytest.raises(IntegrityError):
        CallAnswer.objects.create(post=call, member=call.answers.get().member)


def test_a_colleague_does_not_write_over_an_answer_that_they_have_not_seen(members):
    call = factories.call()
    Representative.objects.create(member=members["Alfa"], user=factories.person("kolega@example.org"), role="editor")
    colleague = logged_in("kolega")
    typed = {**filled_in(colleague.get(PAGE), "text"), "text": "Antras"}
    answer(call, "alfa", "Pirmas")
    refused = colleague.post(FORM, typed)
    assert (refused.status_code, said(call)) == (422, {"Alfa": "Pirmas"})
    assert "<blockquote>Pirmas" in markup(refused)
    colleague.post(FORM, filled_in(refused, "text"))
    assert said(call) == {"Alfa": "Antras"}


def test_a_withdrawn_answer_stays_on_record_and_can_be_given_again():
    call = factories.call()
    answer(call, "alfa", "Pjausime.")
    answer(call, "alfa", withdraw="")
    assert (said(call), call.answers.count()) == ({}, 1)
    client = logged_in("alfa")
    client.post(FORM, filled_in(client.get(PAGE), "text"))
    assert said(call) == {"Alfa": "Pjausime."}


def test_a_person_answers_for_each_of_their_members_and_for_no_other(members):
    call = factories.call()
    Representative.objects.create(
        member=members["Beta"], user=User.objects.get(email="alfa@example.org"), role="editor"
    )
    client = logged_in("alfa")
    assert client.get(PAGE).text.count("Mus domina") == 2
    statuses = [client.post(FORM, {"member": member.pk}).status_code for member in members.values()]
    assert (statuses, list(said(call))) == ([302, 302, 422], ["Alfa", "Beta"])


@pytest.mark.parametrize("why", ["late", "closed", "suspended", "long"])
def test_a_refusal_keeps_what_was_typed(clock, why):
    call = factories.call(is_closed_early=why == "closed")
    clock.set_to(at(15, 0) if why == "late" else at(14, 23, 59))
    Member.objects.filter(name="Alfa").update(status="suspended" if why == "suspended" else "active")
    refused = answer(call, "alfa", "Nepakartojama" * (50 if why == "long" else 1))
    assert (refused.status_code, "Nepakartojama" in refused.text, said(call)) == (422, True, {})


def test_what_was_typed_waits_for_the_next_log_in(client, members):
    factories.call()
    assert client.post(FORM, {"member": members["Alfa"].pk, "text": "Nepakartojama"}).status_code == 302
    client.force_login(User.objects.get(email="alfa@example.org"))
    assert filled_in(client.get(FORM), "text")["text"].strip() == "Nepakartojama"


def test_members_read_only_the_answers_whose_writers_were_told_so(client, applicant):
    call = factories.call(outcome="Laimėjome")
    answer(call, "alfa", "Slaptas")
    beta = logged_in("beta")
    typed = {**filled_in(beta.get(PAGE), "text"), "text": "Bendras"}
    Post.objects.update(shares_answers=True)
    warned = beta.post(FORM, typed)
    assert (warned.status_code, "matys koordinatorius ir kiti nariai" in warned.text) == (422, True)
    beta.post(FORM, filled_in(warned, "text"))

    def reads(reader: Client, page: str = PAGE) -> list[str]:
        text = markup(reader.get(page, follow=True))
        return [words for words in ("Slaptas", "Bendras<", "Laimėjome") if words in text]

    assert reads(logged_in("gama")) == ["Bendras<", "Laimėjome"]
    assert reads(client) == reads(client, link(call, "gama")) == reads(logged_in(applicant.email.split("@")[0])) == []
    # This contact has no account, so the link opens for any logged-in user.
    factories.member(contact_email="kontaktas@example.org")
    assert reads(logged_in(applicant.email.split("@")[0]), link(call, "kontaktas")) == []
    Post.objects.update(shares_answers=False)
    assert reads(logged_in("gama")) == ["Laimėjome"]


@pytest.mark.parametrize("how", ["by the clock", "early"])
def test_a_closed_call_is_marked_wherever_it_is_shown(client, clock, members, how):
    factories.call(member=members["Alfa"])
    pages = [PAGE, "/renginiai/", "/paieska/?q=stendas", "/nariai/alfa/", "/naujienos/atom.xml"]

    def marks() -> tuple:
        entry = Calendar.from_ical(client.get("/renginiai/kalendorius.ics").content).events[0]
        texts = [client.get(page).text for page in pages]
        marked = {("Atsakymų laukiame" in text, "Partnerių paieška baigėsi" in text) for text in texts}
        return marked, str(entry["summary"]), client.get("/api/v1/news").json()["results"][0]["call"]["is_open"]

    clock.set_to(at(14, 23, 59))
    assert marks() == ({(True, False)}, "Atsakymų terminas: Stendas", True)
    assert "Atsakymų laukiame" in client.get("/").text
    Post.objects.update(is_closed_early=True) if how == "early" else clock.set_to(at(15, 0))
    assert marks() == ({(False, True)}, "Partnerių paieška baigėsi: Stendas", False)
    assert "Stendas" not in client.get("/").text + client.get("/naujienos/").text


@pytest.mark.django_db(transaction=True)
def test_an_answer_that_waited_while_the_call_was_closed_is_refused():
    call = factories.call()
    refused = after(lambda: Post.objects.update(is_closed_early=True), lambda: answer(call, "alfa"))
    assert (refused.status_code, said(call)) == (422, {})
