"""Tests of what a trial allows only on its own computer: the mailbox, and the desk without a second factor."""

import pytest

from cluster_portal.identity.models import Identity
from cluster_portal.mail.delivery import is_sending_configured

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("trial")]
LOCAL = {"HTTP_HOST": "127.0.0.1:8000"}


@pytest.mark.parametrize(
    "stranger", [{"REMOTE_ADDR": "192.0.2.1"}, {"HTTP_X_FORWARDED_FOR": "127.0.0.1"}, {"HTTP_HOST": "example.org"}]
)
def test_the_mailbox_opens_only_on_loopback(client, settings, stranger):
    settings.ALLOWED_HOSTS = ["*"]
    assert client.get("/demo/mail/", **LOCAL).status_code == 200
    assert client.get("/demo/mail/", **LOCAL | stranger).status_code == 404


@pytest.mark.parametrize(
    ("name", "value"), [("SITE_URL", "http://example.org"), ("EMAIL_URL", "smtp://127.0.0.1:1"), ("TRIAL", False)]
)
def test_there_is_no_mailbox_with_a_public_url_with_a_mail_server_or_outside_a_trial(client, settings, name, value):
    setattr(settings, name, value)
    assert client.get("/demo/mail/", **LOCAL).status_code == 404
    assert "/demo/mail/" not in client.get("/").text
    assert is_sending_configured() == (name == "EMAIL_URL")


def test_the_banner_says_whether_emails_leave_on_the_site_and_at_the_desk(client, settings, coordinator):
    coordinator.language = "en"
    coordinator.save()
    client.force_login(coordinator)
    for email_url, words in (("", "no email leaves"), ("smtp://127.0.0.1:1", "its emails are really sent")):
        settings.EMAIL_URL = email_url
        for path in ("/en/", "/admin/"):
            page = client.get(path).text
            assert words in page
            assert "made up" not in page


def test_a_trial_with_a_public_url_asks_for_a_second_factor(settings):
    assert not Identity.objects.get().asks_second_factor
    settings.SITE_URL = "http://example.org"
    assert Identity.objects.get().asks_second_factor
