"""Tests that each answer reaches the readers whom the list of answers names, and nobody else."""

from datetime import timedelta

import pytest
from django.urls import reverse
from lxml import html

from applications import privacy, retention
from applications.exceptions import Incomplete
from applications.models import Application
from applications.models.answers import ANSWERS, Readers
from applications.workflow import balloting, joining
from tests.support import factories
from tests.support.applications.desk import url

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]
PUBLIC = {
    "address": "Liepų al. 7-12",
    "employees": "4217",
    "vat_code": "LT119511515",
    "website": "https://alfa.example",
}
QUOTATION = {"quotation": "Kartu eksportuosime.", "quotation_speaker": "Ona Smilgytė"}
FOR_VOTERS = {"motivation": "Ieškome tiekėjų.", "contact_name": "Jonas Ryšys"}
FOR_DESK = {"contact_email": "jonas@alfa.example"}
GIVEN = PUBLIC | QUOTATION | FOR_VOTERS | FOR_DESK


def found_in(text):
    return {name: value for name, value in GIVEN.items() if value in text}


def test_the_review_separates_what_becomes_public(client, applicant):
    draft = factories.application(applicant, name="Alfa", **GIVEN)
    client.force_login(applicant)
    page = html.fromstring(client.get(reverse("applications:review", args=[draft.pk])).text)
    panels = page.xpath("//main//section")
    assert [found_in(panel.text_content()) for panel in panels[:3]] == [PUBLIC | QUOTATION, FOR_VOTERS, FOR_DESK]
    assert panels[0].xpath("normalize-space(.//li[@class='tile of-member']//h3)") == "Alfa"


def test_the_ballot_the_desk_and_the_copy_follow_the_list(client, applicant, coordinator, founders):
    application = factories.voting(applicant, coordinator, **GIVEN)
    for reader, path, expected in [
        (founders[0].voter, reverse("ballots:detail", args=[application.pk]), PUBLIC | QUOTATION | FOR_VOTERS),
        (coordinator, url(application), GIVEN),
        (applicant, reverse("applications:copy", args=[application.pk, 1]), PUBLIC | FOR_VOTERS | FOR_DESK),
    ]:
        client.force_login(reader)
        assert found_in(client.get(path).text) == expected


def test_a_clarification_shows_voters_no_change_that_is_only_for_the_desk(client, applicant, coordinator, founders):
    application = joining.request_information(factories.submitted(applicant), coordinator, "Kam rašyti?")
    Application.objects.update(**FOR_VOTERS, **FOR_DESK)
    balloting.open_voting(joining.resubmit(application, applicant, "Pataisėme."), coordinator)
    client.force_login(founders[0].voter)
    assert found_in(client.get(reverse("ballots:detail", args=[application.pk])).text) == FOR_VOTERS


def test_admission_copies_nothing_but_the_contact_person_that_the_list_does_not_call_public():
    public = {answer.name for answer in ANSWERS if answer.readers == Readers.PUBLIC}
    assert set(Application.COPIED) - public == {"contact_name", "contact_email", "contact_phone"}


def test_a_quotation_needs_its_speaker(applicant):
    with pytest.raises(Incomplete):
        factories.submitted(applicant, quotation="Kartu eksportuosime.")


@pytest.mark.parametrize(
    "erase", [lambda: privacy.erase_contact("jonas@alfa.example"), lambda: retention.erase_contacts(timedelta(0))]
)
def test_a_quotation_is_erased_with_the_contact_person(applicant, erase):
    application = joining.withdraw(factories.submitted(applicant, **GIVEN), applicant)
    erase()
    rows = [*Application.objects.values(), *application.revisions.values(), *application.history.values()]
    assert set(found_in(str(rows))) == {*PUBLIC, "motivation"}
