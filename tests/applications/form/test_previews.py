"""Tests that an applicant's previews show its own answers, as the public would see them."""

import pytest
from django.urls import reverse

from members.models import Member
from tests.support import factories

pytestmark = pytest.mark.django_db
CODE = factories.company_code(1)


def test_the_preview_does_not_make_its_reader_a_member(client, applicant):
    draft = factories.application(applicant)
    client.force_login(applicant)
    page = client.get(reverse("applications:preview", args=[draft.pk])).text
    assert draft.summary_lt in page
    assert reverse("for-members") not in page
    assert not Member.objects.filter(name=draft.name).exists()


@pytest.mark.parametrize("status", ["active", "suspended", "former", "mistake"])
@pytest.mark.parametrize("name", ["preview", "review"])
def test_a_members_code_brings_none_of_its_data(client, applicant, name, status):
    old = {
        "summary_lt": "Senoji santrauka",
        "description_lt": "Senoji istorija",
        "certifications": ["Senoji atestacija"],
    }
    member = factories.member("Senoji", company_code=CODE, status=status, phone="+37069811111", **old)
    factories.call(title_lt="Senoji paieška", member=member)
    draft = factories.application(applicant, company_code=CODE, summary_lt="", offers=["lazeriai"])
    client.force_login(applicant)
    page = client.get(reverse(f"applications:{name}", args=[draft.pk])).text
    assert CODE in page
    assert "lazeriai" in page
    assert "Senoji" not in page
    assert "+37069811111" not in page
