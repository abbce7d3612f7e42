"""Tests of a written vote as members meet it: the emailed link, its page, the list and the start page."""

from datetime import timedelta

import pytest
from django.db import connection
from django.http import HttpResponse
from django.test import Client
from django.test.utils import CaptureQueriesContext
from django.urls import reverse

from applications.models import Vote
from applications.questions.workflow import ask_again, cancel_question
from applications.vote_links import VoteLink
from applications.workflow.voting import cast_vote
from members.models import Member
from members.people.invitations import make_invitation_token
from tests.support import factories
from tests.support.applications import questions
from tests.support.clients import browser_of
from tests.support.markup import markup
from tests.support.news.access import represent
from tests.support.processes import after

pytestmark = pytest.mark.django_db

LIST = "/balsavimai/"
START = "/nariams/"
CHOICES = 'name="choice"'
NOT_RECORDED = "neįrašyta"
VOTE = {"choice": "for", "comment": "Mano\r\npastaba"}


@pytest.fixture
def alfa():
    return questions.member_with_owner("Alfa")


@pytest.fixture
def beta():
    return questions.member_with_owner("Beta")


@pytest.fixture
def question(coordinator, alfa, beta):
    return questions.opened(coordinator, text="Patvirtinti <b>viską</b>.", files=[questions.pdf()])


def read(user, path):
    response = browser_of(user).get(path)
    assert response.status_code == 200
    return markup(response)


def open_link(client, question, member):
    """Follow the main representative's emailed link, and return the path of its page."""
    return client.get(VoteLink.make(question.ballot, member, member.owner).path).url


def paper_of(question, member):
    return reverse("ballots:question-vote", args=[question.pk, member.pk])


def votes():
    return dict(Vote.objects.values_list("founder__name", "choice"))


def test_the_list_and_the_start_page_tell_a_persons_namesakes_apart(client, coordinator, alfa):
    twin = questions.member_with_owner("Alfa", alfa.owner, company_code="123456789")
    question = questions.opened(coordinator)
    client.force_login(alfa.owner)
    for url in (LIST, START):
        assert "Alfa (123456789)" in client.get(url).text
        assert ">Alfa</span>" not in client.get(url).text
    for member in (alfa, twin):
        cast_vote(question, alfa.owner, "for", member=member)
    assert "Alfa (123456789)" in client.get(LIST).text


def test_the_link_shows_the_whole_question_and_casts_changes_and_withdraws_a_vote(client, question, alfa):
    path = open_link(client, question, alfa)
    page = markup(client.get(path))
    for words in (question.title, "&lt;b&gt;viską", "Biudžetas.pdf", "2 iš 2", "nėra slaptas", "sprendžiamas raštu"):
        assert words in page
    assert 'id="recuse"' not in page
    page = client.post(path, {"comment": "Pamiršau"}).text
    assert page.index("error-summary") < page.index("Patvirtinti") < page.index("Pamiršau")
    for choice in ("for", "against"):
        path = client.post(path, {"choice": choice}).url
        assert votes() == {"Alfa": choice}
    seen = {"seen": Vote.objects.get().cast_at.isoformat()}
    assert "Jūsų balsas atšauktas." in client.post(path + "atsaukti/", seen, follow=True).text
    assert votes() == {}
    again = client.post(path + "atsaukti/", seen, follow=True)
    assert again.status_code == 200
    assert "Balsas atšauktas." in again.text


def test_a_used_link_confirms_a_second_press_and_nothing_else(client, question, alfa, monkeypatch):
    path = open_link(client, question, alfa)
    client.post(path, VOTE)
    again = client.post(path, VOTE)
    assert (again.status_code, again.context["why"]) == (200, "Jūs balsavote. Ačiū.")
    assert NOT_RECORDED not in again.text
    assert CHOICES not in again.text
    assert NOT_RECORDED in client.post(path, {"choice": "against"}).text
    assert votes() == {"Alfa": "for"}
    monkeypatch.setattr("applications.questions.refusals.SECOND_PRESS_WITHIN", timedelta())
    assert client.post(path, VOTE).status_code == 410


@pytest.mark.django_db(transaction=True)
def test_a_second_press_that_waited_for_the_first_is_confirmed(question, alfa):
    link = VoteLink.make(question.ballot, alfa, alfa.owner)
    again = after(
        lambda: cast_vote(question, alfa.owner, "for", link=link),
        lambda: Client().post(link.path, {"choice": "for"}),
        lambda: None,
    )
    assert "Jūs balsavote" in again.text


def test_an_objection_to_a_paper_vote_may_be_sent_twice(client, question, alfa, coordinator):
    factories.scanned_vote(question, coordinator, alfa)
    path = open_link(client, question, alfa)
    assert path + "nesutikti/" in client.get(path).text
    assert [client.post(path + "nesutikti/", {"objection": "Ne mūsų"}).status_code for _press in "12"] == [302, 302]
    assert Vote.objects.get().objection == "Ne mūsų"


ENDINGS = {
    "rezultato čia dar nėra": lambda question, by: questions.reach_deadline(question),
    "Sprendimas nepriimtas": lambda question, by: questions.closed(question),
    "Balsavimas atšauktas": lambda question, by: cancel_question(question, by, "Klaida"),
    "nebegalite balsuoti": lambda question, by: Member.objects.update(status="suspended"),
}


@pytest.mark.parametrize("why", ENDINGS)
def test_a_late_vote_is_refused_with_the_reason_and_the_typed_text(client, question, alfa, coordinator, why):
    path = open_link(client, question, alfa)
    ENDINGS[why](question, coordinator)
    by_link = client.post(path, VOTE)
    assert by_link.status_code == 410
    assert "Patvirtinti" not in by_link.text
    for response in (by_link, browser_of(alfa.owner).post(paper_of(question, alfa), VOTE)):
        assert why in response.text
        assert "Mano<br>pastaba" in response.text
        assert (question.title in response.text) == (why != "nebegalite balsuoti")
    assert votes() == {}


def test_two_links_of_one_person_work_side_by_side(client, coordinator, alfa):
    gama = questions.member_with_owner("Gama", alfa.owner)
    question = questions.opened(coordinator)
    first, second = (open_link(client, question, member) for member in (alfa, gama))
    client.post(first, {"choice": "for"})
    client.post(second, {"choice": "against"})
    assert votes() == {"Alfa": "for", "Gama": "against"}


def test_a_person_is_asked_for_the_vote_of_each_of_their_members(coordinator, alfa):
    gama = questions.member_with_owner("Gama", alfa.owner)
    question = questions.opened(coordinator)
    client = browser_of(alfa.owner)
    papers = [paper_of(question, alfa), paper_of(question, gama)]
    for number, member in enumerate([alfa, gama]):
        for path in (START, LIST):
            page = client.get(path).text
            assert [paper for paper in papers if paper in page] == papers[number:]
        assert f"Organizacijos „{member}“ balsas" in client.get(question.get_absolute_url()).text
        assert papers[1 - number] in client.post(papers[number], VOTE, follow=True).text
    assert votes() == {"Alfa": "for", "Gama": "for"}
    assert question.get_absolute_url() in client.get(LIST).text


@pytest.mark.parametrize("role", ["editor", "owner"])
def test_an_editor_and_a_newcomer_find_the_question_and_are_told_why_they_do_not_vote(question, alfa, role):
    person = represent(alfa, "ona", role)
    assert question.title in read(person, START)
    response = browser_of(person).get(question.get_absolute_url())
    why = f"balsuoja: {alfa.owner}" if role == "editor" else response.context["right"].obstacle[:15]
    assert why in markup(response)
    assert CHOICES not in response.text
    assert browser_of(person).post(paper_of(question, alfa), VOTE).status_code == 422
    assert votes() == {}


def test_an_invited_contact_lands_on_the_vote(coordinator):
    member = factories.member("Gama", contact_email="ona@example.org")
    question = questions.opened(coordinator)
    client = browser_of(factories.person("ona@example.org", first_name="Ona", last_name="Onaitė"))
    invitation = reverse("invitation", args=[make_invitation_token(member.memberinvitations.get())])
    assert paper_of(question, member) in client.post(invitation, follow=True).text
    client.post(paper_of(question, member), VOTE)
    assert votes() == {"Gama": "for"}


def test_the_others_votes_appear_after_ones_own_and_without_their_scans(question, alfa, beta, coordinator):
    scan = reverse("ballots:scan", args=[factories.scanned_vote(question, coordinator, beta).pk])
    path = question.get_absolute_url()
    assert "Beta" not in read(alfa.owner, path)
    cast_vote(question, alfa.owner, "for")
    assert "Beta" in read(alfa.owner, path)
    questions.closed(question)
    assert [scan in read(member.owner, path) for member in (alfa, beta)] == [False, True]
    page = read(alfa.owner, path)
    assert page.index("Sprendimas priimtas") < page.index(".lt.pdf") < page.index("Patvirtinti")


def test_a_cancelled_vote_shows_the_reason_and_no_votes(question, alfa, beta, coordinator):
    cast_vote(question, beta.owner, "for")
    cancel_question(question, coordinator, "Suklydome sumoje")
    page = read(alfa.owner, question.get_absolute_url())
    assert "Suklydome sumoje" in page
    assert "Beta" not in page


def test_a_later_member_reads_the_repetition_and_its_file_but_not_the_first_vote(question, alfa, coordinator):
    questions.closed(question)
    later = questions.member_with_owner("Gama")
    repetition = ask_again(question, coordinator, questions.in_days(5))
    first, second = question.get_absolute_url(), repetition.get_absolute_url()
    assert second in read(alfa.owner, first)
    assert [first in read(member.owner, second) for member in (alfa, later)] == [True, False]
    file = reverse("ballots:question-file", args=[repetition.pk, question.files.get().pk])
    assert browser_of(later.owner).get(file).getvalue().startswith(b"%PDF")


def test_the_list_opens_with_the_first_question_and_shows_applications_only_to_voters(
    founders, applicant, coordinator, alfa
):
    application = factories.voting(applicant, coordinator)
    assert [browser_of(user).get(LIST).status_code for user in (alfa.owner, coordinator)] == [403, 403]
    assert LIST not in read(alfa.owner, START)
    question = questions.opened(coordinator)
    pages = [read(user, LIST) for user in (alfa.owner, coordinator, founders[0].voter)]
    assert [question.title in page for page in pages] == [True, True, True]
    assert [application.name in page for page in pages] == [False, False, True]


def test_staff_pass_the_checks_of_the_desk_first(question, coordinator, monkeypatch):
    monkeypatch.setattr("cluster_portal.desk.entry_checks.CHECKS", [lambda request: HttpResponse(status=418)])
    paths = [
        LIST,
        question.get_absolute_url(),
        reverse("ballots:question-file", args=[question.pk, question.files.get().pk]),
        reverse("ballots:question-minutes", args=[question.pk, "a.pdf"]),
    ]
    assert {browser_of(coordinator).get(path).status_code for path in paths} == {418}


@pytest.mark.usefixtures("identity_read_once")
def test_the_queries_do_not_grow_with_members_votes_and_past_questions(coordinator, alfa):
    client = browser_of(alfa.owner)
    client.get(START)

    def count_queries(new_members):
        members = [alfa, *(questions.member_with_owner() for _number in range(new_members))]
        question = questions.opened(coordinator)
        for member in members:
            cast_vote(question, member.owner, "for")
        with CaptureQueriesContext(connection) as queries:
            for path in (START, LIST, question.get_absolute_url()):
                client.get(path)
        count = len(queries)
        cancel_question(question, coordinator, "Klaida")
        return count

    assert count_queries(1) == count_queries(3)


def test_members_with_equal_names_are_told_apart_as_at_the_desk(desk, coordinator):
    first = questions.member_with_owner("Alfa", company_code="123456789")
    questions.member_with_owner("ALFA", first.owner, number=77)
    question = questions.opened(coordinator)
    cast_vote(question, first.owner, "for", member=first)
    page = read(first.owner, paper_of(question, first))
    assert "„Alfa (123456789)“ balsas" in page
    assert "Alfa (123456789)</strong>" in page
    assert page.count("ALFA (nario Nr.\xa077)") == 2
    for name in ("admin:question", "admin:question-record"):
        assert "ALFA (nario Nr.\xa077)" in desk.get(reverse(name, args=[question.pk])).text


def test_a_voter_is_told_of_the_other_questions_but_a_link_does_not_name_them(client, question, alfa, coordinator):
    answered, awaited = (questions.opened(coordinator, title=title) for title in ("Ataskaita", "Mokesčiai"))
    cast_vote(answered, alfa.owner, "for")
    page = markup(client.post(open_link(client, question, alfa), VOTE, follow=True))
    assert "laukia dar 1 klausimas" in page
    assert awaited.title not in page
    page = read(alfa.owner, paper_of(question, alfa))
    assert [paper_of(other, alfa) in page for other in (answered, awaited)] == [False, True]


def test_a_ballot_paper_can_be_printed_until_the_vote_ends(desk, question):
    url = reverse("ballots:question-paper", args=[question.pk])
    assert url in desk.get(reverse("admin:question", args=[question.pk])).text
    page = markup(desk.get(url))
    for words in (question.title, "&lt;b&gt;viską", "Biudžetas.pdf", "Susilaik", "Parašas", "El. paštu"):
        assert words in page
    questions.reach_deadline(question)
    assert desk.get(url).url == question.get_absolute_url()
