"""Tests of the desk's help page."""

import re

import pytest
from django.urls import reverse

from cluster_portal.desk.navigation import SECTIONS
from tests.support.markup import markup

pytestmark = pytest.mark.django_db


def test_the_help_has_a_part_for_each_section_to_which_its_pages_lead(desk):
    page = markup(desk.get(reverse("admin:help")))
    assert re.findall('<section id="([a-z]+)">', page) == [*SECTIONS]
    for name, section in (("members_tag", "settings"), ("mail_outgoingmail", "mail"), ("members_user", "members")):
        listed = markup(desk.get(reverse(f"admin:{name}_changelist")))
        assert f'href="/admin/help/#{section}"' in listed
