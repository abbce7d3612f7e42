"""Tests that a cluster of any trade is not shown interests or a vocabulary that it does not have."""

import re
from pathlib import Path

from django.conf import settings
from django.urls import reverse

from members.models import Area, Representative, Tag
from tests.support import factories

MENTION = re.compile(r"interes\w+ klasteryje|id_areas|id_group|id_broader", re.IGNORECASE)


def test_no_page_offers_interests_or_a_vocabulary_that_the_cluster_lacks(client, coordinator):
    Area.objects.all().delete()
    member = factories.member(offers=["duona"])
    Representative.objects.create(member=member, user=coordinator, role="owner")
    client.force_login(coordinator)
    tag_form = reverse("admin:members_tag_change", args=[Tag.objects.get(name_lt="duona").pk])
    member_form = reverse("admin:members_member_change", args=[member.pk])
    for url in ("/apie/", "/nariai/", f"/mano-organizacija/{member.slug}/", member_form, tag_form):
        page = client.get(url)
        assert (url, page.status_code, MENTION.findall(page.text)) == (url, 200, [])
    assert client.post(tag_form, {"name_lt": "duona", "name_en": "bread"}).status_code == 302


def test_no_text_of_the_interface_takes_its_example_from_metalworking():
    catalogue = Path(settings.BASE_DIR, "cluster_portal/locale/lt/LC_MESSAGES/django.po").read_text()
    # The one exception is the set-up page's description of the vocabulary of manufacturing.
    assert re.findall(r"(?i)\b(?:laser|weld|metal parts|CNC|EN 1090)", catalogue) == ["laser"]
