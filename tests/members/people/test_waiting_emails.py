"""Tests that the desk's waiting emails do not reach somebody who no longer works there."""

from datetime import date

import pytest
from django.urls import reverse

from members import emails
from members.people.waiting_emails import unsent_emails_to
from members.tasks import end_colleagues
from tests.support import factories

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("way", ["removed", "removed with a preview", "expired", "given another area"])
def test_a_colleague_keeps_only_their_own_emails(way, client, coordinator):
    client.force_login(coordinator)
    person = factories.person(is_staff=True, desk_areas=["members", "applications"])
    emails.email_member_edited(factories.member(), factories.person(), [])
    factories.submitted(factories.person())
    emails.email_account_created(person)
    assert unsent_emails_to(person.email).count() == 3
    if way == "removed":
        client.post(reverse("admin:colleagues"), {"end": person.pk})
    elif way == "removed with a preview":
        client.post(reverse("admin:colleague-remove", args=[person.pk]))
    elif way == "expired":
        person.desk_until = date(2020, 1, 1)
        person.save()
        assert end_colleagues() == 1
    else:
        client.post(reverse("admin:colleagues"), {"email": person.email, "areas": ["news"]})
    assert {mail.topic for mail in unsent_emails_to(person.email)} == {"account"}
