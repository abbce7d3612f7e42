"""Tests of the page under Reports that offers the catalogue."""

import pytest
from django.urls import reverse

from members.models import Tag
from tests.support import factories
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
PAGE = "/admin/reports/catalogue/"


def test_it_offers_both_languages_once_there_is_a_member(desk):
    assert f'href="{PAGE}"' in desk.get(reverse("admin:report-year")).text
    assert ".pdf" not in desk.get(PAGE).text
    factories.member("Alfa")
    page = markup(desk.get(PAGE))
    assert 'href="/nariai/katalogas.pdf"' in page
    assert 'href="/en/members/catalogue.pdf"' in page
    assert "trūksta" not in page


def test_it_counts_each_member_whose_english_entry_has_lithuanian_and_leads_to_the_remedy(desk):
    translating = f'href="{reverse("admin:members_member_translate")}"'
    described = factories.member(description_lt="Liejame.")
    page = markup(desk.get(PAGE))
    assert "1 nariui trūksta angliškų tekstų" in page
    assert reverse("admin:members_member_change", args=[described.pk]) in page
    assert translating not in page

    factories.member(summary_lt="Liejame.", offers=["štampai"])
    factories.member(summary_lt="Liejame.")
    factories.member(offers=["štampai"])
    # The catalogue shows nothing Lithuanian of these.
    factories.member(summary_en="We cast.", description_lt="Liejame.", offers=["liejimas"], seeks=["štampai"])
    factories.member(summary_lt="Liejame.", status="suspended")
    Tag.objects.get(name_lt="liejimas").rename("liejimas", "casting")
    page = markup(desk.get(PAGE))
    assert "4 nariams trūksta angliškų tekstų" in page
    assert translating in page
