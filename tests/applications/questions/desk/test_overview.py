"""A written vote on its overview, and on the desk's shared pages."""

from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse

from applications.desk.reports import YEAR
from applications.models import DecisionRule
from applications.questions.desk.urls import STEPS
from applications.questions.desk.votes_card import load_member_rows, tally_rows
from applications.questions.workflow import ask_again
from applications.workflow.balloting import extend_voting
from applications.workflow.voting import cast_vote, object_to_vote, record_votes
from cluster_portal.desk.permissions import DeskArea
from tests.support import factories
from tests.support.applications.questions import closed, member_with_owner, opened
from tests.support.clock import in_days
from tests.support.desk_pages import shown, waits


def overview(desk, question, **query):
    return desk.get(reverse("admin:question", args=[question.pk]), query)


def test_comments_objections_and_missing_votes_can_be_listed(desk, coordinator, question, members):
    alfa, beta, gama = members
    cast_vote(question, alfa.owner, "for", "<i>Pritariame</i>")
    record_votes(question, coordinator, {beta: "for"}, in_days(0), "Raštas")
    assert [name for name in waits(desk) if name.startswith("questions")] == []
    object_to_vote(question, beta.owner, "Nesiuntėme")

    for name, expected in {"comments": [alfa], "disputed": [beta], "missing": [beta, gama], "?": members}.items():
        page = overview(desk, question, votes=name)
        assert [row.pk for row in page.context["page"].rows] == [member.pk for member in expected]
    assert tally_rows(question.ballot, load_member_rows(question.ballot)) == question.ballot.tally(settled=True)
    assert "&lt;i&gt;Pritariame" in page.text
    assert waits(desk)["questions-objected"] == [question.title]
    assert [line for _title, line in shown(desk.get("/admin/").context["dates"])] == [f"{question} · balsavo 1 iš 3"]


def test_a_member_that_lost_its_representative_is_unreachable_unless_it_has_voted(desk, question, members):
    cast_vote(question, members[0].owner, "for")
    for member in members[:2]:
        member.representatives.all().delete()
    assert list(overview(desk, question, reach="").context["reach"].unreachable.values()) == [[members[1]]]


def test_the_start_page_leads_to_the_minutes_for_a_month(desk, coordinator, question, members, clock):
    clock.move(seconds=1)
    record_votes(question, coordinator, dict.fromkeys(members, "for"), in_days(0), "Raštas")
    closed(question)
    assert waits(desk)["questions-decided"] == [question.title]
    assert desk.get(overview(desk, question).context["minutes_url"])["Content-Type"] == "application/pdf"
    clock.move(days=31)
    desk.force_login(coordinator)
    assert "questions-decided" not in waits(desk)


def test_more_members_need_no_more_queries(desk, coordinator, members):
    def count_queries():
        question = opened(coordinator)
        for member in members[1:]:
            cast_vote(question, member.owner, "for")
        overview(desk, question)
        with CaptureQueriesContext(connection) as queries:
            overview(desk, question, reach="")
            desk.get("/admin/questions/")
        return len(queries)

    few = count_queries()
    members += [member_with_owner(), member_with_owner()]
    assert count_queries() == few


def test_only_staff_who_work_on_applications_find_a_question(desk, question, members):
    cast_vote(question, members[0].owner, "for")
    pages = ["/admin/", "/admin/log/", "/admin/search/?q=biudzet", "/admin/questions/", "/admin/mail/outgoingmail/"]
    assert [url for url in pages if question.title in desk.get(url).text] == pages

    other_areas = [area for area in DeskArea.values if area != DeskArea.APPLICATIONS]
    desk.force_login(factories.person(is_staff=True, desk_areas=other_areas))
    pages.append(reverse("admin:members_member_overview", args=[members[0].pk]))
    pages.append(reverse("admin:members_user_change", args=[members[0].owner.pk]))
    pages.append("/admin/search/?q=example.org")
    assert [url for url in pages if question.title in desk.get(url).text] == []
    paths = ["new", question.pk, *(f"{question.pk}/{name}" for name in [*STEPS, "ask-again"])]
    assert {ask(f"/admin/questions/{path}/").status_code for path in paths for ask in (desk.get, desk.post)} == {403}


def test_a_question_is_neither_an_admission_nor_a_change_of_their_rule(desk, coordinator, members):
    DecisionRule.objects.create(voting_days=10)
    question = opened(coordinator, majority="unanimity")
    DecisionRule.objects.create(voting_days=11)
    cast_vote(question, members[0].owner, "for")
    extend_voting(question, coordinator, 1, "Šventės")

    def log(model):
        return desk.get("/admin/log/", {"of": f"applications.{model}"}).context["lines"]

    assert log("application") == []
    changes = [change for line in log("decisionrule") for change in line.changes if not change.field.primary_key]
    assert [(change.before, change.after) for change in changes] == [(10, 11)]
    assert len([sentence for line in log(f"question:{question.pk}") for sentence in line.sentences]) == 3
    closed(question)
    assert YEAR[0].rows(in_days(0).year) == []


def test_a_repeated_vote_lacks_no_quorum(desk, coordinator, question):
    repeated = ask_again(closed(question), coordinator, in_days(7))
    assert overview(desk, repeated).context["forecast"] == "Įskaitytų balsų dar nėra."


def test_a_paper_vote_has_one_name_and_is_removed_only_as_a_mistake(desk, coordinator, question, members):
    record_votes(question, coordinator, {members[0]: "for"}, in_days(0), "Raštas")
    assert "Popieriniu dokumentu" in overview(desk, question).text
    assert "popieriniu dokumentu" in desk.get("/admin/log/", {"of": f"applications.question:{question.pk}"}).text
    assert "per klaidą" in desk.get(reverse("admin:question-remove-vote", args=[question.pk])).text


def test_an_unreached_member_differs_from_a_namesake_that_has_voted(desk, coordinator, members):
    factories.member("Alfa", company_code="123456789", contact_email="")
    question = opened(coordinator)
    cast_vote(question, members[0].owner, "for")
    assert "Alfa (123456789)" in overview(desk, question, reach="", votes="comments").text
