"""Tests that an emailed link's token, once opened, appears in no URL, page, log, history or error report."""

import json
import logging
import os
import re
import subprocess
import sys
from http.client import HTTPConnection
from typing import Any

import pytest
import sentry_sdk
from allauth.account.models import EmailAddress
from django.urls import get_resolver, reverse
from django.utils import translation
from pghistory.models import Context
from sentry_sdk.envelope import Envelope
from sentry_sdk.transport import Transport

from applications.models import Vote
from applications.vote_links import VoteLink
from cluster_portal.base.requests.masking import TokenFilter, clean_error_report, mask_link_tokens
from cluster_portal.base.requests.middleware import SECRETS
from cluster_portal.base.required import require_not_none
from cluster_portal.local_services.folder import ROOT
from cluster_portal.mail.models import OutgoingMail, Subscription
from members.models import User
from news.models import Post
from news.tasks import mail_new_posts
from tests.support import factories, logs
from tests.support.processes import eventually, free_port
from tests.support.urls import addresses

pytestmark = pytest.mark.django_db


@pytest.fixture
def application(applicant, coordinator, founders):
    return factories.voting(applicant, coordinator, name="Baltijos zona")


def emailed(to: str) -> str:
    """Return the path of the action link in the newest email to `to`."""
    text = OutgoingMail.objects.filter(to=to).latest("pk").text
    return require_not_none(
        re.search(r"https?://[^/\s]+(/\S*(?:nuoroda|leave|prenumerata|confirm-email|key)/\S+)", text)
    )[1]


def ask_to_vote(client, founders) -> tuple[str, dict[str, str]]:
    return emailed(founders[0].voter.email), {"choice": "for"}


def ask_for_news(client, founders) -> tuple[str, dict[str, str]]:
    client.post(reverse("news:subscribe"), {"email": "a@example.org"})
    return emailed("a@example.org"), {}


def send_news(client, founders) -> tuple[str, dict[str, str]]:
    Subscription.objects.choose("b@example.org", "news", True, "lt")
    Post.objects.create(slug="n", title_lt="Naujiena", body_lt="Tekstas", status="published")
    mail_new_posts()
    return emailed("b@example.org"), {}


def log_in_unconfirmed(client, founders) -> tuple[str, dict[str, str]]:
    person = founders[1].voter
    EmailAddress.objects.filter(user=person).update(verified=False)
    client.post(reverse("account_login"), {"login": person.email, "password": factories.PASSWORD})
    return emailed(person.email), {}


def forget_password(client, founders) -> tuple[str, dict[str, str]]:
    client.post(reverse("account_reset_password"), {"email": founders[1].voter.email})
    return emailed(founders[1].voter.email), {"password1": "visai-kitas-2026"}


def what_links_change() -> list[Any]:
    return [
        Vote.objects.count(),
        list(Subscription.objects.order_by("pk").values_list("address", "wanted")),
        EmailAddress.objects.filter(verified=True).count(),
        list(User.objects.order_by("pk").values_list("password", flat=True)),
    ]


@pytest.mark.parametrize("ask", [ask_to_vote, ask_for_news, send_news, log_in_unconfirmed, forget_password])
def test_a_link_acts_by_its_pages_button_alone_and_its_token_stays_nowhere(client, application, founders, caplog, ask):
    link, form = ask(client, founders)
    client.cookies.clear()
    secret = require_not_none(re.search(r"([^/]{32})/$", link))[1]  # This is the signature, or its last 32 characters.
    before = what_links_change()
    caplog.clear()
    for _scan in range(2):
        client.head(link, follow=True)
        address = client.get(link).url
        page = client.get(address)
    assert page.status_code == 200
    assert what_links_change() == before
    answer = client.post(address, form, headers={"Referer": f"http://testserver{address}"})
    assert answer.status_code in (302, 303)
    assert what_links_change() != before
    kept = [
        address,
        answer.url,
        page.content.decode(),
        caplog.text,
        json.dumps(list(Context.objects.values("metadata"))),
    ]
    assert [text for text in kept if secret in text] == []


def test_the_cookie_is_for_one_page_in_both_languages_and_for_an_hour(client, application, founders, settings):
    settings.HTTPS = True
    link = emailed(founders[0].voter.email)
    answer = client.get(link)
    assert "no-store" in answer["Cache-Control"]
    assert answer["Referrer-Policy"] == "same-origin"
    with translation.override("en"):
        english = reverse("ballots:link", args=[answer.url.rstrip("/").rpartition("/")[2]])
    assert {cookie["path"] for cookie in answer.cookies.values()} == {answer.url, english}
    for name, cookie in answer.cookies.items():
        assert name.startswith("__Secure-")
        assert (cookie["secure"], cookie["httponly"], cookie["samesite"], cookie["max-age"]) == (
            True,
            True,
            "Lax",
            3600,
        )
    assert client.get(english).status_code == 200


def test_two_links_work_side_by_side_and_neither_opens_the_others_page(client, application, founders):
    first, second = (client.get(VoteLink.make(application.ballot, one, one.voter).path).url for one in founders[:2])
    for address, choice in ((first, "for"), (second, "against")):
        client.post(address, {"choice": choice})
    votes = dict(Vote.objects.values_list("founder", "choice"))
    assert votes == {founders[0].pk: "for", founders[1].pk: "against"}
    third = client.get(VoteLink.make(application.ballot, founders[2], founders[2].voter).path)
    name = next(iter(third.cookies))
    for other in list(client.cookies):
        client.cookies[other] = third.cookies[name].value
    assert client.get(first).context["why"] != client.get(third.url).context.get("why")


def test_who_took_too_long_or_refuses_cookies_is_told_what_to_do_and_gets_back_what_was_typed(
    client, application, founders, clock
):
    link = emailed(founders[0].voter.email)
    address = client.get(link).url
    for _visit in range(2):  # Each visit extends the time by another hour.
        clock.move(minutes=50)
        assert client.get(address).status_code == 200
    clock.move(minutes=61)
    late = client.post(address, {"choice": "for", "comment": "Rašiau ilgai."})
    assert late.status_code == 410
    assert Vote.objects.count() == 0
    assert "Rašiau ilgai." in late.content.decode()
    client.cookies.clear()
    for page in (late, client.get(address)):
        assert "Atverkite laiške esančią nuorodą dar kartą" in page.content.decode()
        assert "slapukus" in page.content.decode()
    assert client.get(link, follow=True).status_code == 200


def test_looking_at_the_link_of_another_account_logs_nobody_out(client, applicant, founders):
    link, _form = log_in_unconfirmed(client, founders)
    client.force_login(applicant)
    client.get(link, follow=True)
    assert client.session["_auth_user_id"] == str(applicant.pk)


# What is recorded about requests


def addresses_with_tokens() -> list[str]:
    """Return an example path for every URL that contains a secret, in each language."""
    found = []
    for name, pattern, _path in addresses(get_resolver()):
        parts = pattern.pattern.regex.groupindex.keys() | getattr(pattern.pattern, "converters", {}).keys()
        if not SECRETS.isdisjoint(parts):
            values = {part: "SECRET:1x-y_z" if part in SECRETS else "1" for part in parts}
            for language in ("lt", "en"):
                with translation.override(language):
                    found.append(reverse(name, kwargs=values))
    return found


def test_every_address_with_a_token_is_masked():
    found = addresses_with_tokens()
    assert len(found) >= 16
    for address in found:
        assert "SECRET" not in mask_link_tokens(f'"GET {address}?a=1 HTTP/1.1" 200')
        assert "SECRET" not in mask_link_tokens(
            f"https://other.example/?url={address.replace('/', '%2F').replace(':', '%3A')}&x=1"
        )
    for public in ("/naujienos/prenumerata/?asked=1", "/nariai/?q=nuoroda", "/naujienos/link-1/"):
        assert mask_link_tokens(public) == public


def test_every_link_leads_on_to_an_address_without_its_token(client):
    """allauth's password reset link only redirects if its token is valid, so the first test covers it."""
    for address in addresses_with_tokens():
        if "/reset/key/" not in address:
            answer = client.get(address)
            assert (answer.status_code, "SECRET" in answer.get("Location", address)) == (302, False), address


def test_the_history_of_a_vote_does_not_name_the_link_even_if_it_came_to_the_links_own_address(
    client, application, founders
):
    client.post(emailed(founders[0].voter.email), {"choice": "for"})
    context = Context.objects.get(metadata__url__startswith="/balsavimai/")
    assert context.metadata["url"] == "/balsavimai/nuoroda/***/"


def test_the_look_at_all_logs_after_the_suite_finds_what_was_not_masked(application, founders, tmp_path):
    """The log has one link that the masking pattern recognises and one that it does not."""
    link = emailed(founders[0].voter.email)
    log = tmp_path / "web.log"
    log.write_text("\n".join([mask_link_tokens(link), link, link.replace("nuoroda", "nežinoma")]))
    found = list(logs.leaks([tmp_path], logs.emailed))
    log.unlink()  # The real check at the end of the test run must not find this file.
    assert [line.split(":")[1] for line in found] == ["2", "3"]


def test_gunicorns_logs_hold_no_token(tmp_path):
    port = free_port()
    log = tmp_path / "web.log"
    command = [sys.executable, "-m", "gunicorn", "cluster_portal.wsgi", "--no-control-socket", "--access-logfile", "-"]
    environment = {**os.environ, "DJANGO_SETTINGS_MODULE": "tests.benchmarks.settings"}
    with log.open("wb") as output:
        server = subprocess.Popen(
            [*command, "--bind", f"127.0.0.1:{port}"], cwd=ROOT, env=environment, stdout=output, stderr=output
        )

    def visit(path: str) -> bool:
        connection = HTTPConnection("127.0.0.1", port, timeout=30)
        try:
            connection.request("GET", path, headers={"Referer": f"http://127.0.0.1{path}"})
            return bool(connection.getresponse().status)
        except OSError:
            return False
        finally:
            connection.close()

    try:
        eventually(lambda: visit("/balsavimai/nuoroda/SECRET:abc/nusisalinti/?a=1"))
    finally:
        server.terminate()
        server.wait(60)
    written = log.read_text()
    assert '"GET /balsavimai/nuoroda/***/nusisalinti/?a=1 HTTP/1.1"' in written
    assert "SECRET" not in written


def test_neither_the_portals_log_nor_its_error_reports_hold_a_token(settings):
    address = "/en/ballots/link/SECRET:abc/"
    try:
        raise ValueError(address)
    except ValueError:
        record = logging.LogRecord("django.request", logging.ERROR, "", 1, "Gone: %s", (address,), sys.exc_info())
    assert "tokens" in settings.LOGGING["handlers"]["console"]["filters"]
    assert TokenFilter().filter(record)
    line = logging.Formatter().format(record)
    assert line.startswith("Gone: /en/ballots/link/***/\nTraceback")
    assert "SECRET" not in line

    reports: list[Any] = []

    class Kept(Transport):
        def capture_envelope(self, envelope: Envelope) -> None:
            reports.append(envelope)

    # The default integrations would patch Django for all later tests, and a stack trace would quote this one.
    client = sentry_sdk.Client(
        "http://key@127.0.0.1/1",
        before_send=clean_error_report,
        transport=Kept,
        default_integrations=False,
        attach_stacktrace=False,
    )
    request: dict[str, object] = {
        "url": f"http://testserver{address}",
        "headers": {"Referer": f"http://testserver{address}"},
    }
    client.capture_event({"message": f"Failed: {address}", "request": request, "breadcrumbs": {"values": [request]}})
    assert len(reports) == 1
    report = str([item.payload.json for item in reports[0].items])
    assert "link/***/" in report
    assert "SECRET" not in report
