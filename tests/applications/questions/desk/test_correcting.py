"""Tests of “Cancel and correct”."""

from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from applications.minutes_text import build_minutes_text
from applications.models import Question
from applications.questions.workflow import ask_again, why_cannot_ask_again
from applications.workflow import voting
from cluster_portal.mail.models import Wording
from tests.support import factories
from tests.support.applications import questions
from tests.support.applications.questions import closed, emails, recipients
from tests.support.clock import in_days
from tests.support.desk_pages import waits
from tests.support.forms import filled_in

REASON = "Lentelėje buvo klaida."


def url_of(question):
    return reverse("admin:question-correct", args=[question.pk])


def preview(desk, question, **changes):
    typed = filled_in(desk.get(url_of(question))) | {"reason": REASON} | changes
    return desk.post(url_of(question), typed)


def correct(desk, question, **changes):
    desk.post(url_of(question), filled_in(preview(desk, question, **changes)))
    return Question.objects.get(corrects=question)


def test_a_filled_in_form_replaces_the_vote_once_and_only_when_it_is_confirmed(desk, coordinator, members):
    fields = {"majority": "unanimity", "last_day": in_days(9), "files": [questions.pdf()]}
    question = questions.opened(coordinator, **fields)
    voting.cast_vote(question, members[0].owner, "for")
    voting.record_votes(question, coordinator, {members[1]: "for"}, in_days(0), "Lapas")
    page = preview(desk, question, text="Patvirtinti kitą biudžetą.")
    assert "Balsai, kurie nebus skaičiuojami: 2." in page.text
    assert "naują balsavimo lapą: Beta." in page.text
    assert page.context["namesake"] is None
    assert Question.objects.get().is_open

    first, second = (desk.post(url_of(question), filled_in(page)) for _press in range(2))

    new, old = Question.objects.all()
    assert first.url == second.url == reverse("admin:question", args=[new.pk])
    assert (old.status, old.cancellation_reason, new.corrects, new.repeats) == ("closed", REASON, old, None)
    assert (new.title, new.text, new.ballot.last_day) == (old.title, "Patvirtinti kitą biudžetą.", in_days(9))
    assert (new.ballot.rule.threshold, new.ballot.votes.count()) == ("unanimity", 0)
    assert new.files.get().sha256 == old.files.get().sha256
    assert new.files.get().file.name != old.files.get().file.name
    assert f'"{first.url}"' in desk.get(reverse("admin:question", args=[old.pk])).text


def test_a_file_of_the_same_name_replaces_the_copy(desk, question):
    content = b"%PDF-1.4\ncorrected\n%%EOF"
    new = correct(desk, question, files=SimpleUploadedFile("Biudžetas.pdf", content))
    assert [(file.name, file.size) for file in new.documents] == [("Biudžetas.pdf", len(content))]


def test_a_missing_file_is_named_and_the_others_are_copied(desk, coordinator, members):
    question = questions.opened(coordinator, files=[questions.pdf("Dingęs.pdf"), questions.pdf()])
    lost = question.files.get(name="Dingęs.pdf").file
    lost.storage.delete(lost.name)
    [warning] = desk.get(url_of(question)).context["messages"]
    assert "Dingęs.pdf" in str(warning)
    assert [file.name for file in correct(desk, question).documents] == ["Biudžetas.pdf"]


def test_a_voter_gets_one_email_and_the_old_page_and_link_lead_on(desk, client, question, members):
    old_link = questions.link_in(emails(question, "please_vote").get(to=members[0].owner.email))
    new = correct(desk, question)
    call = emails(new, "please_vote").get(to=members[0].owner.email)
    assert call.subject.startswith("Pataisytas klausimas.")
    assert f"balsai negalioja, todėl visi balsuoja iš naujo. Priežastis: {REASON}" in call.content.text
    assert set(recipients(question, "voting_cancelled")) & set(recipients(new, "please_vote")) == set()
    assert recipients(question, "please_vote") == []

    new_ballot = reverse("ballots:question-vote", args=[new.pk, members[0].pk])
    assert f'"{new_ballot}"' in client.get(old_link.path, follow=True).text
    client.force_login(members[0].owner)
    assert f'"{new.get_absolute_url()}"' in client.get(question.get_absolute_url()).text


def test_the_cancellation_is_sent_too_if_the_coordinators_own_call_does_not_mention_it(desk, question, members):
    template = "applications/emails/question_please_vote"
    Wording.objects.create(template=template, language="lt", subject="{title}", text="{text} {rule} {vote}")
    correct(desk, question)
    assert members[0].owner.email in recipients(question, "voting_cancelled")


def test_a_member_that_no_longer_votes_is_told_of_the_cancellation_and_not_led_on(desk, client, question, members):
    factories.founder()
    new = correct(desk, question, electorate="founders")
    assert "Pataisytu klausimu" in emails(question, "voting_cancelled").get(to=members[0].owner.email).content.text
    client.force_login(members[0].owner)
    assert f'"{new.get_absolute_url()}"' not in client.get(question.get_absolute_url()).text


def test_the_correction_of_a_repeated_vote_needs_a_quorum_and_its_minutes_give_the_reason(desk, coordinator, question):
    new = correct(desk, ask_again(closed(question), coordinator, in_days(7)))
    assert (new.ballot.rule.votes_for_quorum(3), new.files.count()) == (2, 1)
    assert "questions-inquorate" not in waits(desk)
    assert why_cannot_ask_again(Question.objects.get(pk=question.pk))
    assert "Pataisytas klausimas" in desk.get(reverse("ballots:question-paper", args=[new.pk])).text
    assert f"No vote from it was counted.\\nReason: {REASON}" in str(
        build_minutes_text(closed(new).minutes.get(), "en")
    )


def test_a_vote_that_ends_meanwhile_is_not_replaced_and_the_text_is_kept(desk, question):
    page = preview(desk, question, text="Kitas tekstas.")
    questions.reach_deadline(question)
    page = desk.post(url_of(question), filled_in(page))
    assert len(page.context["obstacles"]) == 1
    assert filled_in(page)["text"] == "Kitas tekstas."
    assert Question.objects.get().status == "voting"
    assert desk.get(url_of(question)).url == reverse("admin:question", args=[question.pk])
