"""Tests of the cluster's own questions: setting them up, answering them, and changing them afterwards."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import DatabaseError, transaction
from django.test import Client
from django.urls import reverse
from lxml import html

from applications.models import FormQuestion
from applications.models.answers import Readers
from applications.models.own_questions import own_answers_of
from applications.models.revision import answered_questions
from applications.shown_answers import present_answers
from applications.submitted_copy import answers_by_section, render_revision_pdf
from applications.vote_links import VoteLink
from applications.workflow import admission, balloting, joining, voting
from cluster_portal.base import erased
from cluster_portal.operations import seals
from cluster_portal.operations.conversions import CONVERSIONS
from members.models import User
from members.privacy.erasure import anonymise, describe_erasure_effects
from tests.support import factories
from tests.support.applications.desk import url
from tests.support.applications.own_questions import QUESTIONS, WORDS, ask, save_section, submit
from tests.support.applications.terms import pdf
from tests.support.clients import browser_of
from tests.support.forms import filled_in
from tests.support.members.privacy import NAME, named_in
from tests.support.pdf import text as pdf_text
from tests.support.uploads import PDF, jpeg

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]
GIVEN = ["Alfa ir Beta", "1–5 mln. €", True, "išrašas.pdf"]


@pytest.fixture
def names():
    """Ask a required question of each kind, and return the names of their fields by kind."""
    return {kind: ask(kind).field_name for kind in WORDS}


def answer_all(draft, names, **changes):
    typed = {"text": "Alfa ir Beta", "choice": "1–5 mln. €", "tick": "on", "document": pdf("išrašas.pdf")} | changes
    return save_section(draft, "questions", {names[kind]: value for kind, value in typed.items()})


def values(application):
    application.refresh_from_db()
    return [answer.value for answer in own_answers_of(application)]


def change_every_question():
    FormQuestion.objects.update(label_lt="Kitaip")
    FormQuestion.objects.filter(kind="choice").update(options_lt="maža\ndidelė")
    FormQuestion.objects.filter(kind="document").update(is_asked=False)
    return ask("text", label_lt="Naujas")


def test_without_questions_nothing_mentions_them(draft, desk, coordinator):
    ask("text", is_asked=False)
    client = browser_of(draft.applicant)
    review = client.get(save_section(draft, "activity", {}).url)
    assert "4 žingsnis iš 4" in review.text
    pages = [review, client.get(f"/prasymai/{draft.pk}/questions/", follow=True)]
    submit(draft)
    joining.request_information(draft, coordinator, "Kodėl?")
    pages += [client.get(draft.get_absolute_url()), desk.get(url(draft, "request_information"))]
    assert not any("Klasterio klausimai" in page.text for page in pages)


def test_even_optional_questions_are_a_step_but_block_nothing(draft):
    for kind in WORDS:
        ask(kind, is_required=False)
    assert "4 žingsnis iš 5" in browser_of(draft.applicant).get(save_section(draft, "activity", {}).url).text
    assert save_section(draft, "questions", {}).url.endswith("/review/")
    assert save_section(draft, "activity", {}).url.endswith("/review/")
    assert submit(draft).status_code == 302


def test_required_answers_block_the_submission_but_not_a_pause(draft, names):
    assert list(save_section(draft, "questions", {}).context["form"].errors) == list(names.values())
    assert save_section(draft, "questions", {"later": "1"}).status_code == 302
    assert len(submit(draft).context["missing"]) == 4


def test_an_overlong_answer_or_a_bad_file_loses_nothing(draft, names):
    page = answer_all(draft, names, text="ž" * 2003)
    assert "ž" * 2003 in page.text
    assert "2000" in page.context["form"].errors[names["text"]][0]
    assert "išrašas.pdf" in page.text
    assert values(draft) == ["", *GIVEN[1:]]
    page = answer_all(draft, names, document=SimpleUploadedFile("virusas.exe", b"MZ"))
    assert "virusas.exe" in page.context["form"].errors[names["document"]][0]
    assert values(draft) == GIVEN


def test_a_document_is_kept_replaced_and_removed_but_not_by_the_autosave(draft, names):
    def remove():
        return {f"{names['document']}-clear": draft.attachments.get().pk}

    answer_all(draft, names)
    assert save_section(draft, "questions", {}).status_code == 302
    save_section(draft, "questions", remove() | {names["document"]: pdf("naujas.pdf")})
    save_section(draft, "questions", remove() | {"keep": "1", names["text"]: "Gama"})
    assert (values(draft)[0], draft.attachments.get().name) == ("Gama", "naujas.pdf")
    save_section(draft, "questions", remove() | {"later": "1"})
    assert not draft.attachments.exists()


def test_two_people_keep_each_others_answers_and_are_told_of_a_clash(draft, names):
    client = browser_of(draft.applicant)
    path = f"/prasymai/{draft.pk}/questions/"
    opened_before = filled_in(client.get(path), "seen") | {"later": "1"}
    save_section(draft, "questions", {names["text"]: "Alfa"})
    assert client.post(path, opened_before | {names["tick"]: "on"}).status_code == 302
    clash = client.post(path, opened_before | {names["text"]: "Gama"})
    assert clash.context["saved"] == [(WORDS["text"]["label_lt"], "Alfa")]
    assert values(draft) == ["Alfa", "", True, ""]
    assert str(draft.edits.get()) == "Klasterio klausimai"


def test_a_draft_follows_the_questions_and_gains_no_answer_that_it_did_not_give(draft, names):
    answer_all(draft, names)
    added = change_every_question()
    assert values(draft) == ["Alfa ir Beta", "", "", ""]
    save_section(draft, "questions", {names["choice"]: "maža", names["tick"]: "on", added.field_name: "Taip"})
    assert values(draft) == ["Alfa ir Beta", "maža", "", "Taip"]
    save_section(draft, "questions", {FormQuestion.objects.get(kind="tick").field_name: "on"})
    assert submit(draft).status_code == 302
    assert not draft.attachments.exists()


def test_an_answer_to_a_reworded_question_is_kept_but_not_sent_until_it_is_saved_under_the_new_words(draft):
    name = ask("text").field_name
    save_section(draft, "questions", {name: "Taip"})
    FormQuestion.objects.update(label_lt="Ar turite skolų?")
    [(_url, message)] = submit(draft).context["missing"]
    assert message == "Klausimas pakeistas, todėl patikrinkite atsakymą: Ar turite skolų?"
    assert message in browser_of(draft.applicant).get(f"/prasymai/{draft.pk}/questions/").text
    save_section(draft, "questions", {})
    assert submit(draft).status_code == 302
    assert values(draft) == ["Taip"]


def test_a_page_with_the_earlier_words_of_a_question_shows_the_new_ones_and_keeps_the_text(draft):
    name = ask("text").field_name
    client = browser_of(draft.applicant)
    path = f"/prasymai/{draft.pk}/questions/"
    typed = filled_in(client.get(path), "seen") | {name: "Taip"}
    FormQuestion.objects.update(label_lt="Ar turite skolų?")
    assert client.post(path, typed | {"keep": "1"}).status_code == 409
    page = client.post(path, typed)
    assert values(draft) == [""]
    assert "Ar turite skolų?" in page.text
    client.post(path, filled_in(page, "seen"))
    assert values(draft) == ["Taip"]


def test_a_question_that_is_brought_back_finds_its_answer(draft, names):
    answer_all(draft, names)
    FormQuestion.objects.filter(kind="text").update(is_asked=False)
    save_section(draft, "questions", {})
    FormQuestion.objects.update(is_asked=True)
    assert values(draft) == GIVEN


def test_applying_again_copies_only_texts_and_an_erased_document_keeps_its_name(draft, names):
    answer_all(draft, names)
    submit(draft)
    joining.withdraw(draft, draft.applicant).attachments.all().delete()
    assert values(draft) == GIVEN
    browser_of(draft.applicant).post(f"/prasymai/naujas/?from={draft.pk}", {"later": "1"})
    assert values(draft.applicant.applications.get(status="draft")) == ["Alfa ir Beta", "", "", ""]


@pytest.mark.slow
def test_an_erasure_empties_the_answers_and_files_of_a_withdrawn_application(
    draft, names, coordinator, desk, django_capture_on_commit_callbacks
):
    answer_all(draft, names, text=NAME, document=pdf(f"{NAME}.pdf"))
    submit(draft)
    joining.request_information(draft, coordinator, "Kodėl?")
    joining.resubmit(draft, draft.applicant, "Todėl.")
    joining.withdraw(draft, draft.applicant)
    seals.make_seal()
    file = draft.attachments.get().file
    assert "failai ir atsakymai į klasterio klausimus" in " ".join(describe_erasure_effects(draft.applicant))
    with django_capture_on_commit_callbacks(execute=True):
        anonymise(draft.applicant, coordinator)
        assert file.storage.exists(file.name)
    assert not file.storage.exists(file.name)
    assert named_in() == set()
    assert seals.broken_seal_times() == []
    for revision in draft.revisions.all():
        shown = dict(answers_by_section(revision))["Klasterio klausimai"]
        assert [(answer.label, answer.text) for answer in shown] == [(one["label_lt"], "–") for one in WORDS.values()]
    assert WORDS["text"]["label_lt"] in desk.get(f"/admin/applications/application/{draft.pk}/").text


@pytest.mark.slow
def test_an_erasure_leaves_the_answers_and_files_that_led_to_an_admission(draft, names, coordinator, founders):
    answer_all(draft, names)
    submit(draft)
    balloting.open_voting(draft, coordinator)
    for founder in founders[:3]:
        voting.cast_vote(draft, founder.voter, "for")
    admission.admit(draft, coordinator)
    draft.applicant.representations.all().delete()
    anonymise(draft.applicant, coordinator)
    assert (values(draft), draft.attachments.count()) == (GIVEN, 1)
    assert draft.revisions.get().own_answers == draft.own_answers


@pytest.mark.slow
def test_an_upgrade_erases_what_an_earlier_release_left_of_an_erased_applicant(draft, names):
    answer_all(draft, names)
    submit(draft)
    joining.withdraw(draft, draft.applicant)
    for convert in CONVERSIONS:
        convert()
    assert (values(draft), draft.attachments.count()) == (GIVEN, 1)
    User.objects.filter(pk=draft.applicant_id).update(email=f"1@{erased.DOMAIN}")
    for convert in CONVERSIONS:
        convert()
    assert not any(values(draft))
    assert not draft.attachments.exists()


def test_the_submitted_copy_takes_no_other_answer_and_loses_no_question(draft, names):
    answer_all(draft, names)
    submit(draft)
    for changed in ([entry | {"value": "Kita"} for entry in draft.own_answers], []):
        with pytest.raises(DatabaseError), transaction.atomic():
            draft.revisions.update(own_answers=changed)


def test_a_submitted_application_and_its_resubmission_keep_their_questions(draft, names, coordinator):
    answer_all(draft, names)
    save_section(draft, "organisation", {"logo": jpeg("red")})
    submit(draft)
    change_every_question()
    assert values(draft) == GIVEN
    joining.request_information(draft, coordinator, "Tikrai?", section="questions")
    assert answer_all(draft, names, choice="per 20 mln. €", document=pdf("naujas.pdf")).status_code == 302
    joining.resubmit(draft, draft.applicant, "Pataisėme.")
    [clarification] = answered_questions(draft)
    assert [(change.label, change.old, change.new) for change in clarification.changes[:-1]] == [
        ("Praėjusių metų apyvarta", "1–5 mln. €", "per 20 mln. €"),
        ("Registro išrašas", "išrašas.pdf", "išrašas.pdf, naujas.pdf"),
    ]
    assert "red.png" not in clarification.changes[-1].old
    assert "turnover: €1–5m" in pdf_text(render_revision_pdf(draft.revisions.first(), "en").content)


def test_a_new_question_does_not_block_an_application_that_was_asked_none(applicant, coordinator):
    application = joining.request_information(factories.submitted(applicant), coordinator, "Kodėl?")
    ask("text")
    assert values(joining.resubmit(application, applicant, "Todėl.")) == []


def test_voters_and_the_desk_read_the_answers_as_text(draft, names, desk, coordinator, founders):
    markup = "<b>#panic() *x* {{ y }}</b>"
    FormQuestion.objects.filter(kind="text").update(label_lt="<i>Kas</i>?")
    answer_all(draft, names, text=markup)
    submit(draft)
    ballot = balloting.open_voting(draft, coordinator).ballot
    paths = {
        desk: url(draft, "overview"),
        browser_of(founders[1].voter): reverse("ballots:detail", args=[draft.pk]),
        Client(): VoteLink.make(ballot, founders[0], founders[0].voter).path,
    }
    for reader, path in paths.items():
        page = html.fromstring(reader.get(path, follow=True).text)
        assert page.xpath("normalize-space(//dt[.='<i>Kas</i>?']/following::dd)") == markup
        [link] = page.xpath("//dt[.='Registro išrašas']/following::dd[1]//@href")
        assert b"".join(reader.get(link)) == PDF
    assert f"<i>Kas</i>? {markup}" in pdf_text(desk.get(url(draft, "pdf")).content)
    assert markup not in [answer.text for answer in present_answers(draft, Readers.PUBLIC).values()]


def test_documents_and_the_logo_do_not_count_as_attachments(draft, names, settings):
    settings.ATTACHMENTS_MAX = 1
    save_section(draft, "organisation", {"logo": jpeg("red")})
    browser_of(draft.applicant).post(f"/prasymai/{draft.pk}/attachments/", {"file": pdf()})
    answer_all(draft, names)
    assert [file.role for file in draft.attachments.all()] == ["logo", "submitted", "answer"]


def test_the_desk_orders_and_retires_questions_but_cannot_change_their_kind(desk, names):
    desk.post(QUESTIONS, filled_in(desk.get(QUESTIONS), "form-0-position") | {"form-0-position": 9})
    tick = FormQuestion.objects.get(kind="tick")
    desk.post(f"{QUESTIONS}{tick.pk}/change/", WORDS["tick"] | {"kind": "text"}, follow=True)
    assert [question.kind for question in FormQuestion.objects.all()] == ["choice", "document", "text", "tick"]
    for path in (f"{QUESTIONS}preview/", reverse("how-to-join")):
        page = desk.get(path).text
        assert page.index("Registro išrašas") < page.index("rekomenduoja")
        assert tick.label_lt not in page


@pytest.mark.parametrize("mistake", [{"options_lt": "taip, ne"}, {"options_en": "yes"}, {"label_en": ""}])
def test_a_list_needs_its_choices_in_both_languages(desk, mistake):
    page = desk.post(f"{QUESTIONS}add/", {"kind": "choice", **WORDS["choice"], **mistake})
    assert list(page.context["adminform"].errors) == list(mistake)


@pytest.mark.parametrize(
    ("lithuanian", "english", "is_saved"),
    [
        ("Ne\nTaip", "Yes\nNo", False),
        ("Taip\nNe", "No\nYes", False),
        ("Ne\nTaip, žinoma", "Yes\nNo", False),
        ("Gal\nTaip\nNe", "Yes\nNo\nMaybe", False),
        ("Ne\nTaip", "No\nYes", True),
        ("Gal\nTaip, žinoma\nNe", "Maybe\nYes\nNot yet", True),
    ],
)
def test_choices_keep_their_translations_unless_these_are_being_corrected(desk, lithuanian, english, is_saved):
    path = f"{QUESTIONS}{ask('choice', options_lt='Taip\nNe', options_en='Yes\nNo').pk}/change/"
    page = desk.get(path)
    assert page.context["adminform"].form["corrects_pairs"].is_hidden
    page = desk.post(path, filled_in(page, "seen") | {"options_lt": lithuanian, "options_en": english})
    assert (page.status_code == 302) == is_saved
    if not is_saved:
        assert not desk.post(path, filled_in(page, "seen")).context["adminform"].form["corrects_pairs"].is_hidden
        assert desk.post(path, filled_in(page, "seen") | {"corrects_pairs": "on"}).status_code == 302


def test_a_sixteenth_question_is_refused_whether_new_or_brought_back(desk):
    retired = ask("text", is_asked=False)
    asked = [ask("text") for _ in range(15)]
    typed = {"kind": "text", "is_asked": "on", **WORDS["text"]}
    for path in ("add/", f"{retired.pk}/change/"):
        assert "15 klausimų" in desk.post(QUESTIONS + path, typed).text
    assert desk.post(f"{QUESTIONS}{asked[0].pk}/change/", typed).status_code == 302
