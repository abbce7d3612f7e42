"""Tests of logging in to the mail server with a token. They all set the token URL, so none contacts Microsoft."""

import pytest
from django.core.mail import EmailMessage
from django.utils import timezone

from cluster_portal.base import environment
from cluster_portal.mail import backend, connection, delivery, oauth
from cluster_portal.mail.models import BadAddress, OutgoingMail, Stoppage
from cluster_portal.operations.checks import background_work, services
from cluster_portal.operations.checks.finding import State
from deploy import mail_check
from deploy.server import Refusal
from tests.support.mail.microsoft import MAILBOX, SECRET, TOKEN, http, microsoft_servers
from tests.support.mail.sink import desk_alarm, mailer_options, point_mailer_at, queued, state
from tests.support.processes import free_port
from tests.support.tls import certified

pytestmark = pytest.mark.django_db


def point_at(microsoft, settings, host="127.0.0.1"):
    backend.token_cache.cache_clear()
    point_mailer_at(settings, microsoft.smtp_port, host, username=MAILBOX)
    settings.EMAIL_OAUTH_TOKEN_URL = microsoft.token_url
    settings.EMAIL_OAUTH_CLIENT_ID = "portal-1"
    settings.EMAIL_OAUTH_CLIENT_SECRET = SECRET


@pytest.fixture
def microsoft(settings):
    with microsoft_servers() as microsoft:
        point_at(microsoft, settings)
        yield microsoft


@pytest.fixture
def install(settings, tmp_path):
    """Return a function that runs the installer's check on the same details as the portal has."""

    def check(**changes):
        details = {
            "HOST": mailer_options(settings)["host"],
            "PORT": mailer_options(settings)["port"],
            "USER": MAILBOX,
            "CLIENT_ID": "portal-1",
            "CLIENT_SECRET": SECRET,
            "TOKEN_URL": settings.EMAIL_OAUTH_TOKEN_URL,
            **changes,
        }
        file = tmp_path / "smtp.env"
        file.write_text("".join(f"{name}={value}\n" for name, value in details.items()))
        return mail_check.read_and_test_mail_settings(file)

    return check


def send_one():
    queued()
    return delivery.deliver_due()


def test_a_token_is_reused_and_one_that_was_revoked_is_replaced_at_once(microsoft, settings):
    mailer_options(settings)["password"] = "left over"
    assert [send_one(), send_one()] == [1, 1]
    assert microsoft.requests == [
        {
            "grant_type": "client_credentials",
            "client_id": "portal-1",
            "client_secret": SECRET,
            "scope": "https://outlook.office365.com/.default",
        }
    ]
    microsoft.valid_tokens.clear()
    assert (send_one(), len(microsoft.requests)) == (1, 2)
    assert (EmailMessage(to=[MAILBOX]).send(), len(microsoft.requests)) == (1, 2)


def test_a_token_that_has_expired_is_not_used(microsoft):
    microsoft.lifetime = 0
    assert (send_one(), send_one(), len(microsoft.requests)) == (1, 1, 2)


def entra(status, code):
    description = f"AADSTS{code}: Too many requests with {SECRET}\0 {SECRET}.\r\nTrace ID: 1"
    return {"token_answer": http(status, {"error": "invalid_client", "error_description": description})}


# Each trouble has the servers' behaviour, the words for the administrator, and those for the coordinator.
OUT_OF_ORDER = ("firewall", "out of reach or out of order")
NOT_ALLOWED = ("Add-MailboxPermission", "does not let the portal send")
TROUBLES = {
    "expired secret": (entra(401, 7000222), "create a new client secret", "has expired"),
    "wrong secret": (entra(401, 7000215), "not its ID", "is wrong"),
    "unknown application": (entra(400, 700016), "no such application", "does not recognise"),
    "unknown tenant": (entra(400, 90002), "no such tenant", "does not recognise"),
    "disabled application": (entra(400, 7000112), "refuses the application", "does not recognise"),
    "no HTTP": ({"token_answer": b"\0\xff hello\r\n"}, *OUT_OF_ORDER),
    "no JSON": ({"token_answer": http(200, b"[" * 9999)}, *OUT_OF_ORDER),
    "no token": ({"token_answer": http(200, {"access_token": "a\r\nQUIT"})}, *OUT_OF_ORDER),
    "too long": ({"token_answer": http(200, {"access_token": "a" * 70_000})}, "too long", OUT_OF_ORDER[1]),
    "redirect": ({"token_answer": http(307, b"", "Location: /other")}, "HTTP 307", OUT_OF_ORDER[1]),
    "refused token": ({"at_log_in": "535 5.7.139 SmtpClientAuthentication is disabled"}, *NOT_ALLOWED),
    "security defaults": (
        {"at_log_in": "535 5.7.139 User is locked by your organization's security defaults policy"},
        "email service",
        "use an email service",
    ),
    "refused after a challenge": ({"at_log_in": "535 5.7.8 No", "challenges": True}, *NOT_ALLOWED),
}


@pytest.mark.parametrize(("behaviour", "remedy", "alarm"), TROUBLES.values(), ids=TROUBLES)
def test_emails_wait_and_everybody_is_told_why_but_no_secret(microsoft, install, caplog, behaviour, remedy, alarm):
    vars(microsoft).update(behaviour)
    assert [send_one(), send_one()] == [0, 0]
    assert [state(mail) for mail in OutgoingMail.objects.all()] == [("queued", 0), ("queued", 0)]
    assert (len(microsoft.requests), BadAddress.objects.count()) == (1, 0)

    with pytest.raises(Refusal) as installer:
        install()
    reports = [str(installer.value), str(services.mail_server()), str(background_work.mail())]
    assert [text for text in reports if remedy not in text] == []
    assert alarm in desk_alarm()
    shown = " ".join([*reports, desk_alarm(), caplog.text])
    assert [secret for secret in (SECRET, TOKEN, "dXNlcj1") if secret in shown] == []  # The last is "user=" in Base64.

    vars(microsoft).update(token_answer=None, at_log_in="")
    backend.token_cache(backend.oauth_client()).rests_until = 0
    OutgoingMail.objects.update(due_at=timezone.now())
    assert (delivery.deliver_due(), Stoppage.objects.count()) == (2, 0)


def test_a_token_server_that_is_down_or_never_finishes_is_named(microsoft, settings, monkeypatch):
    monkeypatch.setattr(oauth, "TIMEOUT_SECONDS", 0.3)
    vars(microsoft).update(token_answer=b"", answers_without_end=True)
    assert "token server is out of reach" in services.mail_server().found
    settings.EMAIL_OAUTH_TOKEN_URL = f"http://127.0.0.1:{free_port()}/token"
    assert (send_one(), Stoppage.objects.get().cause.name) == (0, "token_server")


@pytest.mark.parametrize(
    ("reply", "alarm"),
    [
        ("430 4.2.0 STOREDRV; mailbox logon failure; MapiExceptionLogonFailed", "does not let the portal send"),
        ("554 5.2.252 SendAsDenied; a@example.org not allowed to send as b@example.org", "sender’s address"),
        ("550 5.7.30 Basic authentication is not supported for Client Submission", "as an application"),
    ],
)
def test_a_fault_in_the_set_up_that_shows_only_after_the_message_fails_no_email(sink, reply, alarm):
    sink.at_data = reply
    mail = queued()
    delivery.deliver_due()
    assert state(mail) == ("queued", 0)
    assert alarm in desk_alarm()


def test_the_token_servers_certificate_is_checked(settings, tmp_path, monkeypatch, install):
    with microsoft_servers(certified(tmp_path, days=9)) as microsoft:
        point_at(microsoft, settings, host="localhost")
        mailer_options(settings)["use_tls"] = True
        with pytest.raises(oauth.TokenError, match="CERTIFICATE_VERIFY_FAILED"):
            backend.oauth_client().fetch_token()
        assert microsoft.requests == []
        monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "certificate.pem"))
        monkeypatch.setattr(oauth, "LOOPBACK", ())
        monkeypatch.setattr(connection, "LOOPBACK", ())
        assert send_one() == 1
        variables = install()
    assert variables == {
        "EMAIL_URL": f"smtp+tls://portal%40example.org@localhost:{microsoft.smtp_port}",
        "DEFAULT_FROM_EMAIL": MAILBOX,
        "EMAIL_OAUTH_CLIENT_ID": "portal-1",
        "EMAIL_OAUTH_CLIENT_SECRET": SECRET,
        "EMAIL_OAUTH_TOKEN_URL": microsoft.token_url,
    }
    assert environment.invalid_variables(variables) == {}


@pytest.mark.parametrize(("module", "requests"), [(oauth, 0), (connection, 1)], ids=["secret", "token"])
def test_nothing_is_sent_unencrypted_to_another_machine(microsoft, monkeypatch, module, requests):
    monkeypatch.setattr(module, "LOOPBACK", ())
    assert (send_one(), len(microsoft.requests)) == (0, requests)
    assert "unencrypted" in Stoppage.objects.get().answer


def test_wrong_variables_are_named_and_not_tried(microsoft, settings, install):
    with pytest.raises(Refusal, match=r"also needs CLIENT_SECRET\."):
        install(CLIENT_SECRET="")
    with pytest.raises(Refusal, match=r"^CLIENT_ID in .* must be"):
        install(CLIENT_ID=SECRET)
    settings.ENVIRONMENT_FAULTS = environment.describe_bad_variables({"EMAIL_OAUTH_TENANT": "a/b"})
    assert (services.mail_server().state, microsoft.requests) == (State.FAULT, [])
