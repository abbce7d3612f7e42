"""Tests of an application's pages in each status: which steps they offer, and that a GET changes nothing."""

from datetime import timedelta
from typing import Any

import pytest
from django.urls import reverse
from django.utils import timezone
from lxml import html

from applications.desk.steps import STEPS, next_steps
from applications.models import Application, Status
from applications.vote_links import VoteLink
from applications.workflow.transitions import allow_ballot_writes
from tests.support import factories
from tests.support.applications.desk import url
from tests.support.applications.verbs import LEADS_TO
from tests.support.markup import markup
from tests.support.page_queries import writes

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("standings")]
TYPED: dict[str, dict[str, Any]] = {
    "request_information": {
        "question": "Kiek turite darbuotojų?",
        "answer_by": timezone.localdate() + timedelta(days=9),
    },
    "record_answer": {"answer": "Dvidešimt."},
    "close": {"reason": "silent"},
    "withdraw_for_applicant": {"requested_on": "2026-01-15", "reference": "El. laiškas"},
    "record_votes": {"reference": "Posėdžio protokolas Nr. 3"},
    "extend_voting": {"days": 7, "reason": "Atostogų metas."},
    "reopen_voting": {"days": 7, "reason": "Paaiškėjo naujų aplinkybių."},
    "reject": {"reason": "Steigėjai nepritarė."},
}


def offered(page: Any, path: str) -> list[str]:
    """Return the verbs of the steps to which the elements at this XPath link."""
    addresses = html.fromstring(page.text).xpath(f"{path}/@href")
    verbs = [address.split("/")[-2] for address in addresses if address.startswith("/admin/applications/")]
    return [verb for verb in verbs if verb in STEPS]


FILLED_BUTTON = "//*[@id='content']//a[@class='button' or contains(@class, 'is-next')]"


@pytest.mark.parametrize(
    ("status", "usual", "rare"),
    [
        (Status.SUBMITTED, ["open_voting"], ["withdraw_for_applicant"]),
        (Status.INFORMATION_REQUESTED, ["record_answer"], ["withdraw_for_applicant"]),
        (Status.VOTING, ["remind_voters"], ["withdraw_for_applicant"]),
        (Status.APPROVED, ["admit"], ["reopen_voting", "withdraw_for_applicant"]),
        (Status.REJECTED, ["reject"], ["reopen_voting", "withdraw_for_applicant"]),
        (Status.LAPSED, ["extend_voting"], ["withdraw_for_applicant"]),
        (Status.ADMITTED, [], []),
        (Status.WITHDRAWN, [], []),
        (Status.CLOSED, [], []),
    ],
)
def test_the_page_offers_exactly_the_legal_steps_and_fills_the_usual_one(status, usual, rare, desk, standing):
    application = standing[status]
    page = desk.get(url(application))
    assert sorted(offered(page, "//a")) == sorted(step.verb.name for step in next_steps(application))
    assert offered(page, FILLED_BUTTON) == usual
    assert offered(page, "//details//a") == rare


def test_amber_marks_exactly_the_applications_that_wait_for_the_coordinator(desk, standing):
    waiting = Application.objects.waiting_for_coordinator()
    assert {one for one in Application.objects.all() if one.waits_for_coordinator} == set(waiting)
    listed = markup(desk.get(reverse("admin:applications_application_changelist")))
    assert listed.count('class="status decide"') == len(waiting) == 4


def test_an_overdue_answer_waits_for_a_new_date(desk, standing):
    application = standing[Status.INFORMATION_REQUESTED]
    assert "status decide" not in markup(desk.get(url(application)))
    with allow_ballot_writes():
        Application.objects.filter(pk=application.pk).update(answer_by=timezone.localdate() - timedelta(days=1))
    page = desk.get(url(application))
    assert offered(page, FILLED_BUTTON) == ["request_information"]
    assert "status decide" in markup(page)
    assert "Kiek turite darbuotojų?" in html.fromstring(page.text).find_class("situation")[0].text_content()


# These need a meeting or terms of admission, which `test_meetings.py` and `test_terms.py` have.
TESTED_ELSEWHERE = ("correct", "take_back_record", "send_terms", "attach_papers", "close_overdue")


@pytest.mark.parametrize("verb", [verb for verb in STEPS if verb not in TESTED_ELSEWHERE])
def test_a_step_says_what_it_does_and_only_its_post_does_it(verb, desk, standing, founders):
    status = STEPS[verb].verb.sources[0]
    application = standing[status]
    if verb == "close_voting":
        factories.past_deadline(application)
    assert desk.get(url(application, verb)).status_code == 200
    application.refresh_from_db()
    assert application.status == status
    typed = dict(TYPED.get(verb, {}))
    if verb == "record_votes":
        typed |= {f"vote_{founders[0].pk}": "for", "decided_on": timezone.localdate()}
    assert desk.post(url(application, verb), typed).url == url(application)
    application.refresh_from_db()
    assert application.status == LEADS_TO[verb, status]


ANSWERS = {
    "decided_on": "2026-01-15",
    "reference": "Nr. 3",
    "choice": "for",
    "days": 7,
    "reason": "Taip reikia.",
    "words": "Taip reikia.",
    "question": "Kiek turite darbuotojų?",
}


@pytest.mark.parametrize("status", [status for status in Status.values if status != Status.DRAFT])
def test_every_page_of_a_step_answers_in_every_status(status, desk, standing):
    """A refused step shows its specific message and keeps the input, whether or not the input is valid."""
    application = standing[status]
    refusals = {name: step.verb.refusal(application) for name, step in STEPS.items()}
    for name in (name for name, refusal in refusals.items() if not refusal):
        page = desk.get(url(application, name))
        assert (page.status_code, page.context["obstacles"]) == (200, [])
    refused = {url(application, name): refusal.message for name, refusal in refusals.items() if refusal}
    for address, message in refused.items():
        # An empty form is only tried for WITHDRAWN, where every step is refused.
        for typed in [{}] * (status == Status.WITHDRAWN) + [ANSWERS]:
            page = desk.post(address, typed)
            assert (page.status_code, page.context["obstacles"]) == (200, [message])
        assert "Taip reikia." in page.content.decode() or "reason" not in page.context["step"].fields
        assert desk.get(address).context["obstacles"] == [message]
    application.refresh_from_db()
    assert application.status == status


@pytest.mark.parametrize("status", Status.values)
def test_looking_at_an_application_writes_and_locks_nothing(status, client, standing, applicant, coordinator, founders):
    application = standing[status]
    key = [application.pk]
    names = ("overview", "tally", *STEPS)
    client.force_login(coordinator)
    assert writes(client, [url(application, name) for name in names]) == {}
    client.force_login(applicant)
    names = ("detail", "review", "answer", "withdraw", "attachments")
    assert writes(client, [reverse(f"applications:{name}", args=key) for name in names]) == {}
    client.force_login(founders[0].voter)
    addresses = [reverse(f"ballots:{name}", args=key) for name in ("detail", "recuse", "object")]
    if hasattr(application, "ballot"):
        addresses.append(VoteLink.make(application.ballot, founders[0], founders[0].voter).path)
    for minutes in application.minutes.all():
        addresses.append(reverse("ballots:minutes", args=[application.pk, minutes.file_name("lt")]))
    assert writes(client, addresses) == {}


def test_looking_at_the_lists_writes_and_locks_nothing(client, applicant, coordinator, founders):
    lists = {
        coordinator: [
            "admin:index",
            "admin:applications_application_changelist",
            "admin:applications_decisionrule_add",
        ],
        applicant: ["applications:list", "applications:new", "how-to-join"],
        founders[0].voter: ["ballots:list"],
    }
    for person, names in lists.items():
        client.force_login(person)
        if person == coordinator:
            # The first look at unfinished “First steps” stores them in the session.
            client.get(reverse("admin:index"))
        assert writes(client, list(map(reverse, names))) == {}
