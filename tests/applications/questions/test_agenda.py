"""Several decisions in one written vote: their count, the ballot, and everything that reports them."""

from random import Random

import pytest
from django.db import DatabaseError, transaction
from django.urls import reverse

from applications.exceptions import Refused
from applications.models import Question, Vote
from applications.questions.privacy import OF_MEMBER, TABLES
from applications.questions.rules import NamedRule
from applications.questions.workflow import ask_again, remove_paper_vote
from applications.workflow.transitions import allow_ballot_writes
from applications.workflow.voting import cast_vote, object_to_vote, record_votes, take_back
from cluster_portal.mail.models import Wording
from members.privacy.download import read_tables, tables_as_dict
from tests.support import factories, pdf
from tests.support.applications.questions import AGENDA, closed, emails, link_in, marked, member_with_owner, opened
from tests.support.clock import in_days
from tests.support.forms import filled_in

pytestmark = pytest.mark.django_db

ANSWERS = ["against", "for", "for", "abstain"]
IN_WORDS = "už – Nr. 2, 3; prieš – Nr. 1; susilaikė – Nr. 4"
CHANGED = [*ANSWERS[:3], "for"]


@pytest.fixture
def alfa():
    return member_with_owner("Alfa")


@pytest.fixture
def question(coordinator, alfa):
    return opened(coordinator, decisions=AGENDA)


@pytest.fixture
def paper(client, question, alfa):
    client.force_login(alfa.owner)
    return reverse("ballots:question-vote", args=[question.pk, alfa.pk])


def plain(text):
    return " ".join(text.split())


def email_text(question, kind):
    return plain(emails(question, kind).last().content.text)


def minutes_text(question):
    return plain(pdf.text(bytes(question.minutes.get().pdf_lt)))


def act(action, question, member, answer, coordinator, reference="Lapas"):
    if action == "paper":
        record_votes(question, coordinator, {member: answer}, in_days(0), reference)
    elif action == "vote":
        cast_vote(question, member.owner, answer)
    elif action == "object":
        object_to_vote(question, member.owner, "Ne mūsų.")
    else:
        take_back(question, member.owner)


@pytest.mark.parametrize("seed", range(3))
def test_each_decision_ends_as_a_vote_of_its_own_would(coordinator, seed):
    random = Random(seed)
    # The first four end in a counted vote, so there is a quorum. The first seed leaves nobody out.
    courses = ["vote vote", "paper", "paper paper", "paper vote", *["paper object", "vote back"][:seed]]
    members = [member_with_owner() for _course in courses]
    majorities = random.sample(NamedRule.values, 4)
    together = opened(coordinator, decisions=[{"text": "Pritarti.", "majority": one} for one in majorities])
    apart = [opened(coordinator, majority=one) for one in majorities]
    for member, course in zip(members, courses, strict=True):
        for number, action in enumerate(course.split()):
            answers = random.choices(["for", "against", "abstain"], [4, 1, 1], k=4)
            for one, answer in [(together, answers), *zip(apart, answers, strict=True)]:
                act(action, one, member, answer, coordinator, f"Lapas {number}")

    together = closed(together)
    apart = [closed(one) for one in apart]
    assert together.ballot.tallies() == [one.ballot.tally() for one in apart]
    passed = [one.status == "approved" for one in apart]
    assert [count["has_passed"] for count in together.minutes.get().content["counts"]] == passed
    assert 0 < together.passed_count == sum(passed) < 4
    assert together.status == "approved"


def test_a_vote_needs_exactly_one_answer_for_each_decision(coordinator, question, alfa):
    wrong = ["for", [], ANSWERS[:3], [*ANSWERS, "for"], [*ANSWERS[:3], "recused"]]
    for one, answer in [(opened(coordinator), ANSWERS), *((question, answer) for answer in wrong)]:
        for action in ("vote", "paper"):
            with pytest.raises(Refused):
                act(action, one, alfa, answer, coordinator)


def test_decisions_past_the_limits_are_refused(coordinator, alfa):
    faults = [{"text": " "}, {"text": "a" * 501}, {"majority": "share_of_entitled"}]
    for decisions in [AGENDA[:1], AGENDA[:3] * 3, *([AGENDA[0], AGENDA[1] | fault] for fault in faults)]:
        with pytest.raises(Refused):
            opened(coordinator, decisions=decisions)


def test_the_decisions_are_fixed_at_the_opening(question):
    with pytest.raises(DatabaseError, match="Cannot update"), transaction.atomic(), allow_ballot_writes():
        Question.objects.update(decisions=AGENDA[::-1])


def test_nothing_is_preselected_and_a_missing_answer_is_named(client, paper):
    assert " checked" not in client.get(paper).text
    typed = marked(["for", "against", None, "abstain"])
    page = client.post(paper, typed)
    assert "Sprendimas Nr. 3: Pasirinkite" in plain(page.text)
    assert filled_in(page, "comment").items() >= typed.items()
    assert not Vote.objects.exists()


def test_a_reader_without_a_vote_sees_the_decisions_and_no_running_count(client, question, alfa):
    client.force_login(alfa.representatives.create(user=factories.person(), role="editor").user)
    page = plain(client.get(question.get_absolute_url()).text)
    assert "Pakeisti įstatus." in page
    assert "Už – 0" not in page


def test_a_change_of_the_last_answer_counts_and_the_same_vote_sends_no_receipt(client, paper, question):
    client.post(paper, marked(ANSWERS))
    changed = filled_in(client.get(paper), "comment") | {"choice_4": "for"}
    for _press in range(2):
        assert "susilaikėte" not in client.post(paper, changed, follow=True).text.lower()
    assert Vote.objects.get().answer == CHANGED
    assert emails(question, "vote_receipt").count() == 2


def test_a_used_link_confirms_only_the_same_answers(client, question):
    url = client.get(link_in(emails(question, "please_vote").get()).path).url
    assert [client.post(url, marked(one)).status_code for one in (ANSWERS, ANSWERS, CHANGED)] == [302, 200, 410]


def test_all_answers_come_back_after_a_log_in(client, paper, alfa):
    typed = filled_in(client.get(paper), "comment") | marked(ANSWERS)
    client.logout()
    client.post(paper, typed)
    client.force_login(alfa.owner)
    assert filled_in(client.get(paper), "comment").items() >= marked(ANSWERS).items()


def test_a_colleagues_vote_is_named_whole_before_it_is_replaced(client, coordinator, alfa):
    colleague = alfa.representatives.create(user=factories.person(), role="owner").user
    question = opened(coordinator, decisions=AGENDA)
    cast_vote(question, colleague, ANSWERS)
    client.force_login(alfa.owner)
    page = client.post(
        reverse("ballots:question-vote", args=[question.pk, alfa.pk]), marked(CHANGED) | {"seen": "none"}
    )
    assert f"„{IN_WORDS}“" in plain(page.text)
    assert Vote.objects.get().answer == ANSWERS


def test_pages_emails_the_log_and_downloads_give_the_whole_vote(client, coordinator, paper, question, alfa):
    link = link_in(emails(question, "please_vote").get())
    cast_vote(question, alfa.owner, ANSWERS)
    assert IN_WORDS in plain(client.get(paper).text)
    assert "4. Pakeisti įstatus. > Susilaikė" in email_text(question, "vote_receipt")
    closed(question)

    whole = [client.get(url).text for url in (paper, "/balsavimai/")]
    results = [client.get(link.path, follow=True).text, email_text(question, "agenda_closed")]
    client.force_login(coordinator)
    whole += [client.get(url).text for url in (reverse("admin:question", args=[question.pk]), "/admin/log/")]
    whole += [email_text(question, "agenda_result"), minutes_text(question)]
    one_liners = [client.get(url).text for url in ("/admin/", "/admin/questions/", "/admin/search/?q=sąmatą")]
    for text in whole:
        assert IN_WORDS.lower() in plain(text).lower()
    for text in [*whole, *results, *one_liners]:
        assert "2 iš 4" in plain(text)
        # The first decision's count and result appear only among those of the others.
        assert text.count("nepriimta") == text.count("Sprendimas priimtas") == 2 * plain(text).count("prieš – 1")
    for table, whose in [(OF_MEMBER, alfa), (TABLES[0], alfa.owner)]:
        [row] = tables_as_dict(read_tables([table], whose))["written_votes"]
        assert (row["choice"], row["choices"]) == ("", ANSWERS)


def test_emails_that_were_reworded_for_one_decision_carry_them_all(coordinator, alfa):
    wordings = {
        "please_vote": "Siūlome: {text} {rule} {vote}",
        "vote_receipt": "Balsą „{choice}“ atidavė {person} {vote}",
        "ballot_result": "Pritarė {for}. {text} {own_vote}",
    }
    for name, text in wordings.items():
        Wording.objects.create(template=f"applications/emails/question_{name}", language="lt", subject="A", text=text)
    question = opened(coordinator, decisions=AGENDA, text="")
    for words in ("Siūlome: 1. Patvirtinti", "4. Pakeisti įstatus.", "Nr. 1, 2, 3: sprendimas", "du trečdaliai"):
        assert words in email_text(question, "please_vote")
    cast_vote(question, alfa.owner, ANSWERS)
    assert f"Balsą „{IN_WORDS}“" in email_text(question, "vote_receipt")
    assert not emails(closed(question), "ballot_result")


def test_without_a_quorum_nothing_is_rejected_and_all_is_asked_again(coordinator, question, alfa):
    act("paper", question, alfa, ANSWERS, coordinator)
    assert IN_WORDS in email_text(question, "vote_recorded")
    assert "4. Pakeisti įstatus. > Susilaikė" in email_text(question, "vote_recorded")
    remove_paper_vote(question, coordinator, alfa)
    question = closed(question)
    assert question.get_status_display() == "nebuvo kvorumo"
    assert IN_WORDS in minutes_text(question)
    for text in (minutes_text(question), email_text(question, "agenda_result")):
        assert "Nebuvo kvorumo" in text
        assert "nepriimtas" not in text

    repeated = ask_again(question, coordinator, in_days(7))
    assert repeated.decisions == AGENDA
    cast_vote(repeated, alfa.owner, ["against"] * 4)
    assert closed(repeated).get_status_display() == "priimta 0 iš 4"


def test_the_ballot_paper_has_boxes_for_each_decision(client, paper, question):
    page = client.get(reverse("ballots:question-paper", args=[question.pk])).text
    assert page.count('class="boxes') == 4
    assert page.count("Pakeisti įstatus.") == 1
    assert "susilaikėte" in page
