"""Writing a question, its preview, and asking it again."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from applications.models import Question
from cluster_portal.mail.models import OutgoingMail
from tests.support import factories
from tests.support.applications.questions import closed, member_with_owner
from tests.support.applications.terms import WORD
from tests.support.clock import in_days
from tests.support.desk_pages import waits
from tests.support.forms import filled_in

NEW = "/admin/questions/new/"
TEXT = "Patvirtinti <b>biudžetą</b>.\n\n2. Paskelbti."
PDF = b"%PDF-1.4\n%%EOF"
pytestmark = pytest.mark.usefixtures("members")


def preview(desk, **changes):
    typed = {"title": "Biudžetas", "text": TEXT, "files": SimpleUploadedFile("planas.pdf", PDF)}
    return desk.post(NEW, filled_in(desk.get(NEW)) | typed | changes)


def test_what_was_previewed_is_opened_once_also_after_going_back_to_the_form(desk):
    form = desk.post(NEW, filled_in(preview(desk)) | {"_edit": ""})
    page = desk.post(NEW, filled_in(form))
    assert "<b>biudžetą" not in page.text
    assert Question.objects.count() == 0

    first, second = (desk.post(NEW, filled_in(page)) for _press in range(2))

    question = Question.objects.get()
    assert first.url == second.url == reverse("admin:question", args=[question.pk])
    assert (question.text, question.electorate, question.ballot.last_day) == (TEXT, "members", in_days(14))
    assert question.ballot.rule.threshold == "simple_majority"
    assert [(file.name, file.size) for file in question.documents] == [("planas.pdf", len(PDF))]
    assert OutgoingMail.objects.filter(topic=question.topic).count() == 3


def test_the_preview_counts_everybody_and_names_the_invited_and_the_unreachable(desk):
    factories.member("Delta", contact_email="delta@example.org")
    unreachable = factories.member("Omega", contact_email="")
    page = preview(desk).text
    assert "balsavimo nuoroda: 3 iš 5." in page
    assert "delta@example.org" in page
    assert reverse("admin:members_member_overview", args=[unreachable.pk]) in page


def test_a_changed_electorate_is_shown_before_the_vote_opens(desk):
    page = preview(desk)
    member_with_owner("Delta")
    page = desk.post(NEW, filled_in(page))
    assert "balsavimas dar nepradėtas" in page.text
    desk.post(NEW, filled_in(page))
    assert Question.objects.get().ballot.entitled.count() == 4


def test_a_used_form_with_another_text_says_so_and_can_open_a_second_vote(desk):
    confirmed = filled_in(preview(desk))
    desk.post(NEW, confirmed)
    form = desk.post(NEW, confirmed | {"text": "Kitas tekstas."})
    assert "jis nebuvo pakeistas" in form.text
    page = desk.post(NEW, filled_in(form))
    assert page.context["namesake"] == Question.objects.get()
    desk.post(NEW, filled_in(page))
    assert [one.text for one in Question.objects.all()] == ["Kitas tekstas.", TEXT]


@pytest.mark.parametrize("changes", [{"last_day": "2020-01-01"}, {"title": " "}, {"electorate": "founders"}])
def test_a_refusal_keeps_the_text_and_the_file(desk, changes):
    page = preview(desk, **changes)
    assert "errorlist" in page.text
    assert filled_in(page)["text"].strip() == TEXT
    assert filled_in(page)["files-kept"].endswith("/planas.pdf")


def test_a_word_document_can_be_attached(desk):
    desk.post(NEW, filled_in(preview(desk, files=SimpleUploadedFile("planas.docx", WORD))))
    assert Question.objects.get().files.get().name == "planas.docx"


def test_too_many_files_are_refused(desk, settings):
    settings.ATTACHMENTS_MAX = 0
    assert list(preview(desk).context["form"].errors) == ["files"]


def test_a_vote_without_a_quorum_is_asked_again_once_and_both_link_to_each_other(desk, question):
    closed(question)
    assert waits(desk)["questions-inquorate"] == [question.title]
    assert "Kartoti balsavimą be kvorumo" in OutgoingMail.objects.filter(kind="voting_closed").first().content.text
    url = reverse("admin:question-ask-again", args=[question.pk])
    typed = filled_in(desk.get(url))
    new_url = desk.post(url, typed).url
    assert len(desk.post(url, typed).context["obstacles"]) == 1
    old_url = reverse("admin:question", args=[question.pk])
    assert f'"{old_url}"' in desk.get(new_url).text
    assert f'"{new_url}"' in desk.get(old_url).text
    assert "questions-inquorate" not in waits(desk)
