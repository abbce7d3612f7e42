"""Tests of recording all votes of a meeting in one form, with one document."""

from datetime import timedelta

import pytest
from django.core.files.base import ContentFile
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from django.utils import timezone

from applications.exceptions import Refused
from applications.models import Scan, Status, Vote
from applications.workflow import balloting, voting
from cluster_portal.mail.models import BadAddress, OutgoingMail
from tests.support import factories
from tests.support.applications.desk import record_votes_url, votes_form_data
from tests.support.desk_pages import waits
from tests.support.forms import filled_in
from tests.support.markup import markup
from tests.support.uploads import PDF, locked_pdf, png_bomb

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("opened")]


def cast_votes() -> dict[str, tuple[str, str]]:
    return {vote.founder.name: (vote.choice, vote.manner) for vote in Vote.objects.select_related("founder")}


def recorded_mails() -> set[str]:
    return set(OutgoingMail.objects.filter(key__contains=":vote_recorded:").values_list("to", flat=True))


def test_one_press_records_all_votes_with_their_scan(desk, application, founders):
    aedilis, baltled, inovacijos, prezicika, _absent = founders
    votes = {aedilis: "for", baltled: "against", inovacijos: "abstain", prezicika: "recused"}
    scan = SimpleUploadedFile("protokolas.pdf", PDF, "application/pdf")
    assert desk.post(record_votes_url(application), votes_form_data(votes, scan=scan)).status_code == 302
    assert cast_votes() == {founder.name: (choice, "recorded") for founder, choice in votes.items()}
    assert recorded_mails() == {founder.voter.email for founder in votes}
    tally = application.ballot.tally()
    assert (tally.for_, tally.against, tally.abstain, tally.recused, tally.missing) == (1, 1, 1, 1, 1)
    file = reverse("ballots:scan", args=[Scan.objects.get().pk])
    page = desk.get(reverse("admin:applications_application_overview", args=[application.pk])).content.decode()
    assert page.count(f'href="{file}"') == 4
    assert b"".join(desk.get(file).streaming_content) == PDF


def test_a_scan_need_not_be_chosen_again_when_the_form_is_refused(desk, application, founders):
    refused = desk.post(
        record_votes_url(application), votes_form_data({}, scan=SimpleUploadedFile("protokolas.pdf", PDF))
    )
    kept = {"scan-kept": filled_in(refused, "reference")["scan-kept"]}
    desk.post(record_votes_url(application), votes_form_data({founders[0]: "for"}, **kept))
    assert Scan.objects.get().name == "protokolas.pdf"


def test_the_scan_is_seen_by_the_founders_that_see_the_votes(client, application, coordinator, founders, applicant):
    content = ("protokolas.pdf", "application/pdf", ContentFile(PDF))
    day = timezone.localdate()
    voting.record_votes(application, coordinator, {founders[0]: "for"}, day, "Nr. 7", content)
    file = reverse("ballots:scan", args=[Scan.objects.get().pk])

    def seen_by(person) -> int:
        client.force_login(person)
        answer = client.get(file)
        return answer.status_code if not answer.streaming else len(b"".join(answer.streaming_content)) and 200

    assert [seen_by(person) for person in (founders[0].voter, founders[1].voter, applicant)] == [200, 404, 404]
    client.force_login(founders[0].voter)
    assert file in client.get(reverse("ballots:detail", args=[application.pk])).content.decode()
    voting.cast_vote(application, founders[1].voter, "for")
    assert seen_by(founders[1].voter) == 200


def test_a_founders_own_vote_that_comes_meanwhile_wins_and_the_rest_stays(desk, application, founders):
    seen = desk.get(record_votes_url(application)).context["step"].initial["seen"]
    voting.cast_vote(application, founders[0].voter, "against")
    sent = votes_form_data({founders[0]: "for", founders[1]: "for"}, seen=seen)
    page = desk.post(record_votes_url(application), sent)
    assert "Aedilis: balsas „prieš“" in markup(page)
    assert f'name="vote_{founders[0].pk}"' not in markup(page)
    assert f'name="vote_{founders[1].pk}" value="for"' in markup(page).split(" checked")[0]
    assert recorded_mails() == set()
    assert (
        desk.post(record_votes_url(application), {**sent, "seen": page.context["step"].initial["seen"]}).status_code
        == 302
    )
    assert cast_votes() == {"Aedilis": ("against", "page"), "BaltLed": ("for", "recorded")}


def test_two_coordinators_at_one_meeting_email_the_founders_once(desk, application, founders):
    seen = desk.get(record_votes_url(application)).context["step"].initial["seen"]
    sent = votes_form_data({founder: "for" for founder in founders}, seen=seen)
    assert desk.post(record_votes_url(application), sent).status_code == 302
    mails = OutgoingMail.objects.count()
    page = desk.post(
        record_votes_url(application), sent
    )  # The second coordinator submits a page that was opened earlier.
    assert "Proftools: balsas „už“" in page.content.decode()
    page = desk.post(record_votes_url(application), {**sent, "seen": page.context["step"].initial["seen"]})
    assert "Šie balsai jau įrašyti" in page.content.decode()
    assert OutgoingMail.objects.count() == mails


def test_all_votes_are_recorded_or_none(application, coordinator, founders):
    voting.cast_vote(application, founders[1].voter, "against")
    with pytest.raises(Refused):
        voting.record_votes(application, coordinator, dict.fromkeys(founders[:2], "for"), timezone.localdate(), "Nr. 7")
    assert cast_votes() == {"BaltLed": ("against", "page")}


@pytest.mark.parametrize(
    ("name", "content", "words"),
    [
        ("didelis.png", png_bomb, "Paveikslėlis per didelis"),
        ("rakintas.pdf", lambda: locked_pdf("a"), "slaptažodžiu"),
    ],
)
def test_a_scan_that_cannot_be_kept_is_refused_in_words(desk, application, founders, name, content, words):
    page = desk.post(
        record_votes_url(application), votes_form_data({founders[0]: "for"}, scan=SimpleUploadedFile(name, content()))
    )
    assert words in " ".join(page.context["step"].errors["scan"])
    assert ".asice,.sce,.adoc" in str(page.context["step"]["scan"])  # The file dialog offers the accepted types too.
    assert 'value="Protokolas Nr. 7"' in page.content.decode()
    assert not Vote.objects.exists()


def test_a_day_before_the_opening_is_asked_about_and_one_ahead_refused(desk, application, founders):
    day = timezone.localdate()
    sent = votes_form_data({founders[0]: "for"}, decided_on=day - timedelta(days=3))
    page = desk.post(record_votes_url(application), sent)
    assert "ankstesnė už balsavimo pradžią" in markup(page)
    assert desk.post(record_votes_url(application), {**sent, "decided_on": day + timedelta(days=1)}).status_code == 200
    assert not Vote.objects.exists()
    assert f'name="early" value="{day - timedelta(days=3)}"' in markup(page)
    assert desk.post(record_votes_url(application), {**sent, "early": day - timedelta(days=3)}).status_code == 302


def test_what_was_typed_stays_when_the_deadline_passes(desk, application, coordinator, founders):
    seen = desk.get(record_votes_url(application)).context["step"].initial["seen"]
    factories.past_deadline(application)
    sent = votes_form_data({founders[0]: "against"}, seen=seen)
    page = desk.post(record_votes_url(application), sent)
    assert "Po minutės bandykite dar kartą" in markup(page)
    assert "Įrašyti balsus</button>" in markup(page)
    balloting.close_voting(application, None)
    page = desk.post(record_votes_url(application), sent)
    assert 'value="Protokolas Nr. 7"' in markup(page)
    assert "Pratęsti balsavimą" in markup(page)
    balloting.extend_voting(application, coordinator, 7, "Įrašysime posėdžio balsus.")
    page = desk.post(record_votes_url(application), {**sent, "seen": page.context["step"].initial["seen"]})
    assert page.status_code == 200  # The page asks for confirmation once.
    assert (
        desk.post(record_votes_url(application), {**sent, "seen": page.context["step"].initial["seen"]}).status_code
        == 302
    )


def test_founders_whom_nobody_can_tell_are_marked(desk, application, founders):
    founders[0].representatives.all().delete()
    BadAddress.objects.create(address=founders[1].voter.email, answer="550")
    page = desk.get(record_votes_url(application))
    assert [bool(warning) for _stand, _field, warning in page.context["step"].lines] == [
        True,
        True,
        False,
        False,
        False,
    ]
    assert founders[1].voter.email in page.content.decode()


def test_a_recusal_in_a_meeting_may_be_taken_back_by_the_founder(application, coordinator, founders):
    day = timezone.localdate()
    voting.record_votes(application, coordinator, dict.fromkeys(founders, "recused"), day, "Nr. 7")
    application.refresh_from_db()
    assert (application.status, application.ballot.tally().all_recused) == (Status.VOTING, True)
    voting.object_to_vote(application, founders[0].voter, "Nenusišalinome.")
    voting.cast_vote(application, founders[1].voter, "for")
    assert (application.ballot.tally().recused, application.ballot.tally().for_) == (3, 1)


def test_the_page_says_when_the_vote_can_be_closed(desk, clock, application, coordinator, founders):
    page = reverse("admin:applications_application_overview", args=[application.pk])
    assert "Balsavimas baigsis" in markup(desk.get(page))
    voting.record_votes(application, coordinator, dict.fromkeys(founders, "for"), timezone.localdate(), "Nr. 7")
    until = timezone.localtime(timezone.now() + timedelta(days=2))
    assert f"Balsavimą galėsite užbaigti nuo {until:%Y-%m-%d %H:%M}" in markup(desk.get(page))
    assert "applications-decided" not in waits(desk)
    clock.move(days=2.1)
    assert waits(desk)["applications-decided"] == [application.name]
    assert 'class="button" href="' + reverse(
        "admin:applications_application_close_voting", args=[application.pk]
    ) in markup(desk.get(page))


def test_a_trial_announces_no_wait_for_objections(trial, desk, application):
    sentences = " ".join(desk.get(record_votes_url(application)).context["preview"].lines)
    assert "bandom" in sentences.lower()
    assert not any(character.isdigit() for character in sentences)
