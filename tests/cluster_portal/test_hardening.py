"""Tests of the security rules for every page and account (see `docs/threat-model.md`)."""

import re

import pytest
from django.conf import Settings, settings
from django.contrib.auth.hashers import PBKDF2PasswordHasher
from django.core import signing
from django.core.mail import mailers
from django.urls import reverse
from django.utils.module_loading import import_string

from cluster_portal.mail.models import OutgoingMail
from members.accounts import forms
from tests.support import factories
from tests.support.mail.sink import point_mailer_at

SECRET = "tylus-ežeras-už-kalno-" * 3  # This password has 66 characters.


@pytest.mark.django_db
@pytest.mark.parametrize(
    "path",
    [
        "/",
        "/nera/",
        "/admin/",
        "/paskyra/login/",
        "/api/v1/members",
        "/naujienos/atom.xml",
        "/nariai/export.csv",
        "/media/x.png",
    ],
)
def test_every_answer_has_the_headers_that_protect_it(path, client):
    answer = client.get(path)
    answer.close()
    assert answer["X-Content-Type-Options"] == "nosniff"
    assert answer["Referrer-Policy"] == "same-origin"
    assert "Access-Control-Allow-Origin" not in answer
    policy = answer["Content-Security-Policy"]
    for rule in ("default-src 'self'", "object-src 'none'", "base-uri 'none'", "frame-ancestors 'none'"):
        assert rule in policy


@pytest.mark.lint
def test_no_script_writes_markup_or_stores_anything():
    scripts = {path.name: path.read_text() for path in (settings.BASE_DIR / "static" / "js").glob("*.js")}
    forbidden = re.compile(
        r"(?:inner|outer)HTML\s*[+:=]|insertAdjacentHTML|document\.write|\beval\(|new Function|postMessage|"
        r"localStorage|sessionStorage|indexedDB|document\.cookie"
    )
    assert {"portal.js", "admin.js"} <= set(scripts)
    assert {name: forbidden.findall(text) for name, text in scripts.items()} == {name: [] for name in scripts}


@pytest.mark.django_db
@pytest.mark.parametrize("path", ["/.git/config", "/.env", "/manage.py", "/static/", "/media/", "/static/../manage.py"])
def test_nothing_of_the_portals_folder_is_served_or_listed(path, client):
    assert client.get(path).status_code == 404


@pytest.mark.django_db
def test_every_log_in_begins_a_session_with_a_key_of_its_own(client, applicant):
    applicant.set_password(SECRET)
    applicant.save()
    keys = [client.session.session_key]  # The first key is that of the anonymous session.
    for _log_in in range(2):
        client.post(reverse("account_login"), {"login": applicant.email, "password": SECRET})
        keys.append(client.session.session_key)
        assert client.get(reverse("my-details")).status_code == 200
        client.post(reverse("account_logout"))
    assert len(set(keys)) == 3
    assert all(re.fullmatch(r"[a-z0-9]{32}", key) for key in keys)


@pytest.mark.django_db
def test_a_closed_accounts_sessions_end_at_once(client, applicant):
    client.force_login(applicant, backend=settings.AUTHENTICATION_BACKENDS[0])
    assert client.get(reverse("my-details")).status_code == 200
    applicant.is_active = False
    applicant.save()
    assert client.get(reverse("my-details")).status_code == 302


@pytest.mark.django_db
def test_a_code_opens_one_session_once_and_only_that_which_asked_for_it(client):
    person = factories.person()
    stranger = type(client)()
    client.post(reverse("account_request_login_code"), {"email": person.email})
    found = re.search(r"^[A-Z0-9]{3,}-?[A-Z0-9]{3,}$", OutgoingMail.objects.get().text, re.M)
    assert found
    confirm = reverse("account_confirm_login_code")
    stranger.post(confirm, {"code": found[0]})
    assert stranger.get(reverse("my-details")).status_code == 302
    client.post(confirm, {"code": found[0]})
    assert client.get(reverse("my-details")).status_code == 200
    client.post(reverse("account_logout"))
    client.post(confirm, {"code": found[0]})
    assert client.get(reverse("my-details")).status_code == 302


@pytest.mark.django_db
def test_a_password_may_be_long_and_of_any_kind_and_is_kept_as_typed(client, applicant):
    for typed in (SECRET, "  tarpai priekyje ir gale  ", "ąčęėįšųūž“„–"):
        applicant.set_password(typed)
        applicant.save()
        client.post(reverse("account_login"), {"login": applicant.email, "password": typed})
        assert client.get(reverse("my-details")).status_code == 200, typed
        client.post(reverse("account_logout"))


def test_password_managers_find_the_fields_of_passwords():
    ours = [form for form in vars(forms).values() if isinstance(form, type)]
    fields = [
        field
        for form in ours
        for name, field in {**getattr(form, "base_fields", {}), **getattr(form, "declared_fields", {})}.items()
        if "password" in name
    ]
    assert len(fields) > 2
    for field in fields:
        assert field.widget.input_type == "password"
        assert field.widget.attrs["autocomplete"] in ("current-password", "new-password")
        assert field.max_length is None


def test_passwords_are_stretched_as_djangos_release_has_it():
    # The tests' own settings name a quick hasher.
    hasher = import_string(Settings("cluster_portal.settings").PASSWORD_HASHERS[0])
    assert hasher is PBKDF2PasswordHasher
    assert hasher.iterations >= 600_000


def test_what_an_earlier_key_has_signed_is_read_until_the_key_is_taken_out(settings):
    signed = signing.dumps("a")
    settings.SECRET_KEY, settings.SECRET_KEY_FALLBACKS = "another key", [settings.SECRET_KEY]
    assert signing.loads(signed) == "a"
    assert signing.dumps("a") != signed
    settings.SECRET_KEY_FALLBACKS = []
    with pytest.raises(signing.BadSignature):
        signing.loads(signed)


def test_the_mail_servers_certificate_is_checked(settings):
    point_mailer_at(settings, 587, use_tls=True)
    context = mailers.default.ssl_context
    assert context.check_hostname
    assert context.verify_mode.name == "CERT_REQUIRED"
