"""Tests that the installer, the doctor and the desk show why an SMTP log-in failed, but never the password."""

import ssl
from base64 import b64encode

import pytest
from aiosmtpd.smtp import AuthResult

from cluster_portal.mail import delivery
from cluster_portal.mail.models import Stoppage
from cluster_portal.operations.checks import services
from deploy import mail_check
from deploy.server import Refusal
from tests.support.mail.sink import mailer_options, point_mailer_at, queued
from tests.support.processes import MailServer
from tests.support.tls import certify_by_private_authority

PASSWORD = "slaptas-2027"
ENCODED = b64encode(f"\0portal\0{PASSWORD}".encode()).decode()


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("answer", "hangs_up", "shown"),
    [
        ("550 5.7.30 Basic authentication is not supported", False, "550 5.7.30 Basic authentication is not supported"),
        ("534-5.7.9 Application-specific\r\n534 password required", True, "534 5.7.9 Application-specific password"),
        (f"535 Wrong: {PASSWORD} in {ENCODED}", False, "535 Wrong: *** in ***"),
    ],
)
def test_the_servers_own_reason_is_shown(settings, tmp_path, answer, hangs_up, shown):
    def refuse(conversation, session, envelope, mechanism, data):
        if hangs_up:
            conversation.loop.call_soon(conversation.transport.close)
        return AuthResult(success=False, handled=False, message=answer)

    server = MailServer(None)
    server.SMTP_kwargs |= {"authenticator": refuse, "auth_require_tls": False}
    server.start()
    point_mailer_at(settings, server.port, username="portal", password=PASSWORD)
    queued()
    try:
        with pytest.raises(Refusal) as installer:
            mail_check.check_smtp_login("127.0.0.1", server.port, "portal", PASSWORD, tmp_path / "smtp.env")
        doctor = services.mail_server()
        delivery.deliver_due()
    finally:
        server.stop(no_assert=True)
    for said in (str(installer.value), str(doctor), Stoppage.objects.get().answer):
        assert shown in said
        assert PASSWORD not in said
    for said in (str(installer.value), str(doctor)):
        assert ("docs/email.md" in said) == ("5.7.30" in answer)


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("host", "greeting"),
    [
        ("portal.example.org", "portal.example.org"),
        ("ž.example.org", "xn--jha.example.org"),
        ("192.0.2.1", "[192.0.2.1]"),
        ("[2001:db8::1]", "[IPv6:2001:db8::1]"),
    ],
)
def test_the_portal_and_the_installer_greet_with_the_sites_host(sink, settings, tmp_path, host, greeting):
    settings.SITE_URL = f"https://{host}:8443"
    queued()
    delivery.deliver_due()
    file = tmp_path / "smtp.env"
    file.write_text(f"HOST=127.0.0.1\nPORT={mailer_options(settings)['port']}\nFROM=portal@example.org\n")
    mail_check.read_and_test_mail_settings(file, host.strip("[]"))
    assert sink.greetings == [greeting, greeting]


@pytest.mark.django_db
def test_a_private_authority_without_a_key_usage_is_named_as_the_cause(settings, tmp_path, monkeypatch):
    certify_by_private_authority(tmp_path)
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "authority.crt"))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "server.crt", tmp_path / "server.key")
    server = MailServer(None)
    server.SMTP_kwargs |= {"tls_context": context}
    server.start()
    point_mailer_at(settings, server.port, use_tls=True)
    try:
        with pytest.raises(Refusal) as installer:
            mail_check.check_smtp_login("127.0.0.1", server.port, "", "", tmp_path / "smtp.env")
        doctor = services.mail_server()
    finally:
        server.stop(no_assert=True)
    for said in (str(installer.value), f"{doctor.found} {doctor.remedy}"):
        assert f"certificate of 127.0.0.1:{server.port} is not trusted: CA cert does not include key usage" in said
        assert "port" not in said.replace(str(tmp_path), "").lower()
