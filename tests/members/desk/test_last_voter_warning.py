"""Tests of the warning before a founder is left without a voter. Saving again confirms the change."""

import pytest
from django.urls import reverse

from members.models import Representative
from tests.support import factories
from tests.support.markup import markup
from tests.support.members.admin_forms import sent_back

pytestmark = pytest.mark.django_db
WORDS = "Išsaugojus niekas negalės balsuoti"


def voters() -> int:
    return Representative.objects.filter(role="voter", user__is_active=True).count()


def test_closing_the_account_of_the_only_voter_is_asked_about_once(desk, founders):
    voter = founders[0].voter
    address = reverse("admin:members_user_change", args=[voter.pk])
    sent = sent_back(desk.get(address))
    del sent["is_active"]
    page = desk.post(address, sent)
    assert WORDS in markup(page)
    assert f'name="without_voter" value="{founders[0].pk}"' in markup(page)
    assert voters() == 5
    assert desk.post(address, {**sent, "without_voter": founders[0].pk}).status_code == 302
    assert voters() == 4


def test_another_voter_in_the_place_of_the_last_is_nothing_to_ask_about(desk, founders):
    address = reverse("admin:members_member_change", args=[founders[0].pk])
    sent = sent_back(desk.get(address))
    removed = {**sent, "representatives-0-DELETE": "on"}
    assert WORDS in desk.post(address, removed).content.decode()
    assert voters() == 5
    new = factories.person()
    replaced = {
        **removed,
        "representatives-TOTAL_FORMS": 2,
        "representatives-1-user": new.pk,
        "representatives-1-role": "voter",
        "representatives-1-member": founders[0].pk,
    }
    assert desk.post(address, replaced).status_code == 302
    assert [role.user for role in founders[0].representatives.all()] == [new]
