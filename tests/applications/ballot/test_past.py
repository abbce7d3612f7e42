"""Tests of what voters are told of an applicant's earlier memberships and rejections."""

from datetime import date

import pytest
from django.urls import reverse
from django.utils import translation

from applications.ballot.past import describe_past
from applications.workflow import balloting, closing, joining
from tests.support import factories
from tests.support.applications import meetings

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]


@pytest.mark.parametrize(
    ("steps", "lines"),
    [
        ([], ["This organisation was a member before"]),
        ([("end", 1, "left")], ["This organisation was a member until 1 May 2022"]),
        (
            [("end", 1, "excluded"), ("readmit", 1, ""), ("end", 1, "left")],
            ["This organisation was a member until 1 May 2022"],
        ),
        (
            [("end", 1, "excluded"), ("readmit", 2, ""), ("end", 3, "")],
            [
                "This organisation was a member, and was expelled on 1 May 2022",
                "This organisation was a member until 3 May 2022",
            ],
        ),
    ],
)
def test_only_endings_that_were_not_undone_are_told(steps, lines, applicant):
    member = factories.member("Senas vardas", status="former", vat_code="LT212154314")
    member.steps.all().delete()
    for kind, day, ending in steps:
        member.steps.create(kind=kind, day=date(2022, 5, day), ending=ending, reason="Skola")
    with translation.override("en"):
        assert describe_past(factories.submitted(applicant, vat_code=member.vat_code)) == lines
    assert describe_past(factories.submitted(applicant, name=member.name)) == []


def test_only_a_sent_rejection_is_told_and_never_its_reason(client, applicant, coordinator, founders):
    meetings.adopt("both")
    earlier = meetings.decide(factories.submitted(factories.person()), coordinator, "rejected")
    application = factories.submitted(applicant, company_code=earlier.company_code)
    assert describe_past(application) == []

    closing.reject(earlier, coordinator, "Nepatikima įmonė.")
    client.force_login(founders[0].voter)
    link = reverse("ballots:application", args=[application.pk])
    assert "Ankstesnis organizacijos prašymas atmestas" in client.get(link).text
    balloting.open_voting(application, coordinator)
    ballot = client.get(link, follow=True).text
    assert ballot.index("Ankstesnis organizacijos prašymas atmestas") < ballot.index('name="choice"')
    assert "Nepatikima" not in ballot
    assert describe_past(joining.withdraw(application, applicant)) == []
