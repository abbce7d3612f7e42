"""Tests of the pages of a fee whose member has no class."""

import pytest
from django.urls import reverse

from members.models import Billing, FeeClass
from tests.support import factories
from tests.support.fees import factories as fees
from tests.support.forms import filled_in

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("in_english")]


@pytest.fixture
def fee(desk):
    FeeClass.objects.create(name_lt="Asmenys", name_en="Persons", amount=60)
    return fees.fee(factories.member("Alfa", joined_on=None))


def test_the_fee_shows_the_class_and_says_what_another_one_would_cost(desk, fee):
    assert "No class has been chosen" in desk.get(reverse("admin:members_fee_overview", args=[fee.pk])).text
    url = reverse("admin:fees-billing", args=[fee.member_id], query={"fee": fee.pk})
    typed = filled_in(desk.get(url), "seen") | {"fee_class": FeeClass.objects.get(amount=60).pk}
    page = desk.post(url, typed, follow=True)
    assert "stays at €600 until you change its amount. In the new class it would be €60." in page.text
    assert "Persons" in page.text
    assert "No class has been chosen" not in page.text


def test_no_new_amount_is_named_when_the_class_is_removed(desk, fee):
    member = fees.fee(factories.member("Beta", joined_on=None), amount="60").member
    Billing.objects.create(member=member, fee_class=FeeClass.objects.get(amount=60))
    url = reverse("admin:fees-billing", args=[member.pk])
    page = desk.post(url, filled_in(desk.get(url), "seen") | {"fee_class": ""}, follow=True)
    assert [str(message) for message in page.context["messages"]] == ["The billing details are saved: Beta."]
