"""Tests that every application can be ended: closing, reopening, withdrawing, and deadlines for answers."""

from datetime import timedelta

import pytest
from django.db import IntegrityError, transaction
from django.urls import reverse
from django.utils import timezone

from applications import tasks
from applications.exceptions import AlreadyKnown, Refused
from applications.models import Application, ClosingReason, Status
from applications.models.application import FOR_APPLICANT
from applications.workflow import admission, balloting, closing, joining
from applications.workflow.transitions import VERBS, Actor
from cluster_portal.mail.models import OutgoingMail
from members.models import Member
from tests.support import factories
from tests.support.applications.verbs import LEADS_TO
from tests.support.desk_pages import waits
from tests.support.markup import markup

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]
ENDS = {Status.ADMITTED, Status.REJECTED, Status.WITHDRAWN, Status.CLOSED}


def step(application: Application, verb: str) -> str:
    return reverse(f"admin:applications_application_{verb}", args=[application.pk])


@pytest.fixture
def asked(applicant, coordinator) -> Application:
    return joining.request_information(factories.submitted(applicant), coordinator, "Kiek turite darbuotojų?")


def mails_to(person, kind: str) -> list[OutgoingMail]:
    return list(OutgoingMail.objects.filter(to=person.email, key__contains=f":{kind}:", status="queued"))


@pytest.mark.parametrize("status", [status for status in Status.values if status != Status.DRAFT])
def test_the_coordinator_can_bring_every_application_to_an_end_without_anybodys_request(status):
    """This uses the table of steps, which `test_transitions.py` verifies. Drafts are exempt as never submitted."""
    reached = {status}
    for _step in Status.values:
        reached |= {
            target
            for (verb, source), target in LEADS_TO.items()
            if source in reached and VERBS[verb].actor == Actor.COORDINATOR and verb != "withdraw_for_applicant"
        }
    assert reached & ENDS


def test_a_closed_application_frees_its_code_and_the_applicant_reads_why(desk, client, applicant, asked):
    explanation = "Skambinome dukart. " + "ž" * 4980
    answer = desk.post(step(asked, "close"), {"reason": "silent", "words": explanation + "per ilgas"})
    assert list(answer.context["step"].errors) == ["words"]
    assert explanation in answer.content.decode()
    desk.post(step(asked, "close"), {"reason": "silent", "words": explanation})
    [mail] = mails_to(applicant, "application_closed")
    assert "Negavome atsakymo į savo klausimą." in mail.text
    assert "Skambinome dukart." in mail.text
    # The unsent question was discarded, because no answer is needed.
    assert mails_to(applicant, "information_requested") == []
    client.force_login(applicant)
    page = client.get(asked.get_absolute_url()).content.decode()
    assert "Negavome atsakymo į savo klausimą." in page
    assert f"?from={asked.pk}" in page
    factories.submitted(applicant, company_code=asked.company_code)


def test_who_sends_spam_hears_nothing_also_when_it_was_none(desk, applicant):
    application = factories.submitted(applicant)
    before = OutgoingMail.objects.count()
    desk.post(step(application, "close"), {"reason": "spam"})
    desk.post(step(application, "reopen"))
    application.refresh_from_db()
    assert (application.status, OutgoingMail.objects.count()) == (Status.SUBMITTED, before)


def test_an_unanswered_question_is_asked_again_when_the_application_is_reopened(
    clock, desk, applicant, coordinator, asked
):
    desk.post(step(asked, "close"), {"reason": "silent"})
    clock.move(days=30)
    desk.force_login(coordinator)
    desk.post(step(asked, "reopen"))
    asked.refresh_from_db()
    assert (asked.status, asked.closing_reason) == (Status.INFORMATION_REQUESTED, "")
    assert asked.answer_by == timezone.localdate() + timedelta(days=14)
    assert len(mails_to(applicant, "information_requested")) == 1
    assert mails_to(applicant, "application_closed") == []


def test_after_thirty_days_a_closed_application_stays_closed(clock, desk, applicant, coordinator):
    application = closing.close(factories.submitted(applicant), coordinator, "mistake")
    clock.move(days=31)
    desk.force_login(coordinator)
    assert "daugiau kaip prieš 30 dienų" in desk.get(step(application, "reopen"), follow=True).content.decode()
    with pytest.raises(Refused):
        closing.reopen(application, coordinator)


@pytest.mark.parametrize(
    ("change", "words"),
    [
        (lambda one: factories.submitted(one.applicant, company_code=one.company_code), "dar nagrinėjamas"),
        (lambda one: factories.member(company_code=one.company_code), "jau yra klasterio nar"),
        (
            lambda one: type(one.applicant).objects.filter(pk=one.applicant_id).update(is_active=False),
            "paskyra uždaryta",
        ),
    ],
)
def test_what_is_in_the_way_of_reopening_is_said_before_it(change, words, desk, applicant, coordinator):
    application = closing.close(factories.submitted(applicant), coordinator, "mistake")
    change(application)
    for page in (desk.get(step(application, "reopen")), desk.post(step(application, "reopen"))):
        assert words in markup(page)
        assert 'type="submit" class="button default"' not in markup(page)
    application.refresh_from_db()
    assert application.status == Status.CLOSED


def test_closing_never_replaces_a_vote(desk, applicant, coordinator, founders):
    application = factories.approved(applicant, coordinator, founders)
    assert "baigti jo be sprendimo negalima" in desk.get(step(application, "close"), follow=True).content.decode()
    # An import adds the same company, so the application cannot be admitted.
    member = factories.member(company_code=application.company_code)
    with pytest.raises(AlreadyKnown):
        admission.admit(application, coordinator)
    with pytest.raises(Refused):
        closing.close(application, coordinator, "spam")
    closed = closing.close(application, coordinator, "member")
    with pytest.raises(AlreadyKnown):
        closing.reopen(closed, coordinator)
    Member.objects.filter(pk=member.pk).update(status=Member.Status.FORMER)
    assert closing.reopen(closed, coordinator).status == Status.APPROVED


def test_the_database_knows_no_end_without_its_reason_and_no_question_without_its_day(applicant, asked):
    now = timezone.now()
    for change in (
        {"status": "closed", "answer_by": None, "closed_at": now},
        {"status": "closed", "answer_by": None, "closed_at": now, "closing_reason": "boredom"},
        {"closing_reason": "spam"},
        {"answer_by": None},
        {"status": "submitted"},
        {"withdrawal_request": "El. laiškas"},
    ):
        with pytest.raises(IntegrityError), transaction.atomic():
            Application.objects.filter(pk=asked.pk).update(**change)


# Two applications at once


def test_what_is_decided_on_a_stale_page_is_refused_once_with_the_answer_and_what_was_typed(desk, applicant, asked):
    seen = desk.get(step(asked, "close")).context["step"].initial["seen"]
    joining.resubmit(asked, applicant, "Dvidešimt.")
    page = desk.post(step(asked, "close"), {"reason": "silent", "words": "Neatsakė.", "seen": seen})
    shown = page.content.decode()
    assert [text in shown for text in ("Pareiškėjas atsakė", "Dvidešimt.", "Neatsakė.")] == [True] * 3
    asked.refresh_from_db()
    assert asked.status == Status.SUBMITTED
    again = {"reason": "mistake", "words": "Neatsakė.", "seen": page.context["step"].initial["seen"]}
    nonsense = {**again, "seen": "9" * 5000}
    assert desk.post(step(asked, "close"), nonsense).status_code == 200
    assert desk.post(step(asked, "close"), again).status_code == 302


def test_a_reminder_makes_no_page_stale(desk, applicant, coordinator, founders):
    application = factories.voting(applicant, coordinator)
    seen = desk.get(step(application, "extend_voting")).context["step"].initial["seen"]
    balloting.remind_voters(application, coordinator)
    typed = {"days": 3, "reason": "Laukiame.", "seen": seen}
    assert desk.post(step(application, "extend_voting"), typed).status_code == 302


def test_who_comes_second_to_a_step_is_not_asked_to_confirm_it_again(desk, applicant, coordinator, founders):
    application = factories.submitted(applicant)
    seen = desk.get(step(application, "open_voting")).context["step"].initial["seen"]
    balloting.open_voting(application, coordinator)
    shown = desk.post(step(application, "open_voting"), {"seen": seen}).content.decode()
    assert ("Dabar to padaryti negalima" in shown, "errorlist" in shown) == (True, False)


def test_of_two_coordinators_who_ask_at_once_the_first_question_stands(desk, applicant, coordinator):
    application = factories.submitted(applicant)
    seen = desk.get(step(application, "request_information")).context["step"].initial["seen"]
    joining.request_information(application, coordinator, "Kiek turite darbuotojų?")
    typed = {"question": "Ką gaminate?", "answer_by": timezone.localdate() + timedelta(days=9), "seen": seen}
    shown = desk.post(step(application, "request_information"), typed).content.decode()
    assert ("Kiek turite darbuotojų?" in shown, "Ką gaminate?" in shown) == (True, True)
    application.refresh_from_db()
    assert application.information_request == "Kiek turite darbuotojų?"


def test_an_answer_that_comes_too_late_is_given_back(client, applicant, coordinator, asked):
    closing.close(asked, coordinator, "silent")
    client.force_login(applicant)
    page = client.post(reverse("applications:answer", args=[asked.pk]), {"answer": "Dvidešimt."})
    assert (page.status_code, "Dvidešimt." in page.content.decode()) == (409, True)


@pytest.mark.parametrize("status", ["submitted", "voting"])
def test_of_two_applications_for_an_organisation_one_is_closed_as_a_duplicate(status, desk, coordinator, founders):
    first = factories.in_status(status, factories.person(), coordinator, founders)
    second = factories.submitted(factories.person(), company_code=first.company_code)
    to_close = {first: second, second: first if status == "submitted" else second}
    for application, duplicate in to_close.items():
        link = f"{step(duplicate, 'close')}?reason=duplicate"
        assert link in desk.get(step(application, "change")).content.decode()
    form = desk.get(f"{step(second, 'close')}?reason=duplicate")
    assert form.context["step"]["reason"].value() == "duplicate"
    assert "sužinos, kad yra ir kitas prašymas" in form.content.decode()
    desk.post(step(second, "close"), {"reason": "duplicate"})
    assert "?reason=duplicate" not in desk.get(step(first, "change")).content.decode()


# Withdrawing on the applicant's behalf, and an approval based on a wrong vote


def test_an_approved_application_is_withdrawn_by_the_applicants_letter(desk, client, applicant, coordinator, founders):
    application = factories.approved(applicant, coordinator, founders)
    typed = {"requested_on": timezone.localdate() + timedelta(days=1), "reference": "Raštas Nr. 14"}
    assert list(desk.post(step(application, "withdraw_for_applicant"), typed).context["step"].errors) == [
        "requested_on"
    ]
    desk.post(step(application, "withdraw_for_applicant"), typed | {"requested_on": "2026-01-15"})
    application.refresh_from_db()
    assert (application.status, application.withdrawal_request) == (Status.WITHDRAWN, "2026-01-15, Raštas Nr. 14")
    [mail] = mails_to(applicant, "withdrawn_for_applicant")
    assert "2026-01-15, Raštas Nr. 14" in mail.text
    assert "2026-01-15, Raštas Nr. 14" in desk.get(step(application, "change")).content.decode()
    client.force_login(applicant)
    assert "2026-01-15, Raštas Nr. 14" in client.get(application.get_absolute_url()).content.decode()


def test_an_approval_is_taken_back_until_the_admission(applicant, coordinator, founders):
    application = factories.approved(applicant, coordinator, founders)
    voter = founders[0].voter
    assert len(mails_to(voter, "ballot_result")) == len(mails_to(coordinator, "voting_closed")) == 1
    balloting.reopen_voting(application, coordinator, 7, "Vienas balsas įrašytas ne tam steigėjui.")
    assert mails_to(voter, "ballot_result") == mails_to(coordinator, "voting_closed") == []
    assert "Vienas balsas įrašytas ne tam steigėjui." in mails_to(voter, "voting_reopened")[0].text


# The deadline for answering a question


@pytest.mark.parametrize("days", [-1, 0, 366, 366 * 2000])
def test_a_question_is_to_be_answered_on_a_day_to_come(days, desk, applicant, coordinator):
    application = factories.submitted(applicant)
    day = timezone.localdate() + timedelta(days=days)
    page = desk.post(step(application, "request_information"), {"question": "Kiek?", "answer_by": day})
    assert list(page.context["step"].errors) == ["answer_by"]
    with pytest.raises(Refused, match="nuo rytojaus"):
        joining.request_information(application, coordinator, "Kiek?", day)


def test_the_applicant_is_reminded_a_week_and_a_day_before_and_then_waits_at_the_desk(
    clock, desk, applicant, coordinator, asked
):
    def reminded_on() -> list[int]:
        """Advance the clock past the deadline and return the days left at each reminder."""
        days = []
        while timezone.localdate() <= asked.answer_by:
            clock.move(hours=3)
            if tasks.remind_applicants():
                days.append((asked.answer_by - timezone.localdate()).days)
        return days

    def waiting() -> list[str]:
        desk.force_login(coordinator)
        return waits(desk).get("applications-silent", [])

    assert "Laukiama atsakymo" in desk.get("/admin/").content.decode()
    assert waiting() == []
    assert reminded_on() == [7, 1]
    assert "Kiek turite darbuotojų?" in mails_to(applicant, "answer_reminder")[0].text
    assert waiting() == [asked.name]
    asked = joining.request_information(asked, coordinator, "Kiek?", timezone.localdate() + timedelta(days=3))
    assert waiting() == []
    assert reminded_on() == [1]  # The question was asked less than a week before the deadline.


def test_a_reminder_that_waits_is_taken_back_by_the_answer(clock, applicant, asked):
    clock.move(days=13)
    tasks.remind_applicants()
    assert len(mails_to(applicant, "answer_reminder")) == 1
    joining.resubmit(asked, applicant, "Dvidešimt.")
    assert mails_to(applicant, "answer_reminder") == []
    assert tasks.remind_applicants() == 0


def test_a_reminder_that_waits_expires_with_the_time_to_answer(clock, asked):
    clock.move(days=13)
    tasks.remind_applicants()
    for expired in (0, 1):
        clock.move(days=1)
        assert OutgoingMail.objects.filter(kind="answer_reminder").expired().count() == expired


def test_every_reason_has_its_sentence_for_the_applicant():
    assert len({str(FOR_APPLICANT[reason]) for reason in ClosingReason}) == len(ClosingReason)
