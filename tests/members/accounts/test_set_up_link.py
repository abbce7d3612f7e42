"""Tests of the link with which a trial gets its cluster and its first administrator."""

from datetime import timedelta
from urllib.parse import urlsplit

import pytest
from django.db.models import F
from django.test import Client
from django.utils import translation

from cluster_portal.base.models import CacheEntry
from cluster_portal.base.requests.masking import mask_link_tokens
from cluster_portal.identity.models import Identity
from members.accounts.set_up_link import issue_set_up_url
from members.models import User
from tests.support import factories
from tests.support.identity.set_up import SUBMITTED

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("bare", "trial")]
FORM = {**SUBMITTED, "vocabulary": "false", "first_name": "Rūta", "last_name": "Rugienė", "email": "Ruta@Example.org"}


def open_link(client) -> str:
    """Open a new link, and return the path of its page."""
    return client.get(urlsplit(issue_set_up_url()).path).url


@pytest.mark.parametrize("language", ["lt", "en"])
def test_one_form_creates_the_cluster_and_brings_its_administrator_to_the_desk(client, language):
    with translation.override(language):
        assert mask_link_tokens(issue_set_up_url()).endswith("/***/")
        page = open_link(client)
    answer = client.post(page, FORM, follow=True)
    assert answer.redirect_chain == [("/admin/", 302)]
    person = User.objects.get()
    assert (str(person), person.email, person.language) == ("Rūta Rugienė", "ruta@example.org", language)
    assert person.is_superuser
    assert Identity.objects.get().events.get().pgh_context.metadata["user"] == person.pk
    assert client.post(page, {**FORM, "email": "kita@example.org"}).status_code == 410
    assert User.objects.count() == 1


@pytest.mark.parametrize("wrong", [{"email": "ruta"}, {"primary_colour": "green"}])
def test_a_mistake_saves_nothing_and_keeps_the_link_and_the_answers(client, wrong):
    page = open_link(client)
    answer = client.post(page, {**FORM, **wrong})
    assert (answer.status_code, list(answer.context["form"].errors)) == (422, list(wrong))
    assert "Rugienė" in answer.text
    assert (User.objects.count(), Identity.objects.count()) == (0, 0)
    assert client.post(page, FORM).status_code == 302


def test_a_new_link_ends_the_old_one_whose_page_keeps_the_answers(client):
    page = open_link(client)
    issue_set_up_url()
    assert client.get(page).status_code == 404
    answer = client.post(page, FORM)
    assert "nebegalioja" in answer.text
    assert "Rugienė" in answer.text
    assert (User.objects.count(), Identity.objects.count()) == (0, 0)


def test_the_page_without_the_links_cookie_lets_nobody_in(client):
    assert Client().post(open_link(client), FORM).status_code == 422
    assert not User.objects.exists()


def test_the_link_lasts_24_hours(client):
    link = urlsplit(issue_set_up_url()).path
    for hours, status in ((23, 200), (2, 404)):
        CacheEntry.objects.update(expires=F("expires") - timedelta(hours=hours))
        assert client.get(link, follow=True).status_code == status


def test_the_link_dies_once_an_administrator_exists(client):
    page = open_link(client)
    factories.person(is_staff=True, is_superuser=True)
    assert client.post(page, FORM).status_code == 410
    assert not Identity.objects.exists()


def test_a_server_has_no_such_link(client, settings):
    settings.TRIAL = False
    assert client.post(open_link(client), FORM).status_code == 404
