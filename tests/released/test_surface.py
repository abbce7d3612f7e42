"""Tests that everything users and programs rely on from earlier releases still exists."""

import pytest
from django.urls import re_path
from django.views.generic import RedirectView

from tests.released import python_interface, surface


def test_nothing_that_was_released_is_gone():
    gone = surface.gone()
    assert not gone, "\n".join(gone)


def test_what_has_gone_is_named(monkeypatch):
    lost = [
        "address /admin/members/member/<pk>/lost/",
        "address /en/news/lost/",
        "address /lost/",
        "api get /api/v1/members ?lost",
        "command backup --lost",
        "email news/emails/lost",
        "email news/emails/registered lost",
        "function cluster_portal.mail.outbox.queue_mails lost",
        "function news.lost.publish",
        "migration members/migrations/0001_initial.py 0000",
        "model members.models.Member.lost",
        "model members.models.Member.objects.lost",
        "model members.models.Member.objects.search lost",
        "task members.tasks.lost",
    ]
    there = [
        "address /admin/members/member/<number>/merge/",
        "address /en/news/<title>/",
        "command backup folder",
        "model members.models.member.Member.objects.search query",  # The surface lists it under another path.
    ]
    monkeypatch.setattr(surface, "released", lambda: [*there, *lost])
    assert surface.gone() == lost


def test_the_next_release_pins_attributes_methods_and_arguments():
    pinned = {*python_interface.models(), *python_interface.functions(), *python_interface.tasks()}
    assert pinned >= {
        "cluster_portal.mail.models.OutgoingMail.key",
        "cluster_portal.mail.outbox.Recipient language",
        "cluster_portal.mail.outbox.queue_mails recipients",
        "members.models.Departure.withdraw by",
        "members.models.Member.Status.ACTIVE",
        "members.models.Member.objects.search query",
        "members.tasks.end_memberships",
        "news.models.Post.is_open",
    }


urlpatterns = [re_path("^merged/(?:.*)$", RedirectView.as_view(url="/present/"))]


@pytest.mark.urls(__name__)
def test_the_addresses_of_a_page_that_was_merged_may_lead_to_the_other():
    assert surface.leads_on("/merged/<pk>/change/")
    assert not surface.leads_on("/lost/<pk>/change/")
