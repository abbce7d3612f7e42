"""Tests of how long the photographs of former members are kept."""

from datetime import timedelta

import pytest
from django.utils import timezone

from cluster_portal.operations.models import RetentionRun
from cluster_portal.operations.retention import RULES
from members.models import Member
from members.retention import PHOTO_RULE
from tests.support import factories

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("lately", ["", "recorded", "upgraded", "returned", "merged"])
def test_photographs_are_deleted_only_after_a_whole_period_as_a_former_member(lately):
    now = timezone.now()
    long_ago = now - timedelta(days=31)
    member = factories.member(status="active" if lately == "returned" else "former")
    Member.objects.update(created_at=long_ago)
    member.photos.create(file="photos/cechas.jpg")
    member.steps.create(kind="end", day=long_ago.date(), made_at=now if lately == "recorded" else long_ago)
    RetentionRun.objects.create(name=PHOTO_RULE, at=now if lately == "upgraded" else long_ago, count=0)
    if lately == "merged":
        Member.objects.filter(pk=factories.member().pk).update(status="merged", merged_into=member, company_code="")
    RULES[PHOTO_RULE].erase(timedelta(days=30))
    assert member.photos.exists() == bool(lately)
