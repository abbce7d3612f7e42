"""The installer's check of the mail server. It changes nothing, and raises Refusal if it fails."""

import smtplib
import socket
import ssl
from collections.abc import Callable
from functools import partial
from pathlib import Path
from urllib.parse import quote

from cluster_portal.base import environment
from cluster_portal.mail.connection import CERTIFICATE_ADVICE, MailConnection, SslMailConnection, ehlo_hostname
from cluster_portal.mail.microsoft_errors import cause_of
from cluster_portal.mail.oauth import LOOPBACK, OAuthClient, TokenError
from deploy.environment_file import read_environment
from deploy.server import Refusal

IMPLICIT_TLS_PORT = 465
# The file with the SMTP details names the variables for a token without this prefix.
OAUTH_PREFIX = "EMAIL_OAUTH_"


def read_and_test_mail_settings(file: Path, site: str = "localhost") -> dict[str, str]:
    """Read the SMTP details from `file`, and return the portal's environment variables for them.

    Log in to the mail server from the host `site` to test them. Raise Refusal if they are incomplete or do not work.
    """
    try:
        given = read_environment(file)
    except OSError as error:
        raise Refusal(f"{file} cannot be read: {error.strerror}.") from None
    host = given.get("HOST", "")
    port = given.get("PORT", "587")
    user = given.get("USER", "")
    password = given.get("PASSWORD", "")
    sender = given.get("FROM", user)
    if not host or not port.isdecimal() or "@" not in sender:
        raise Refusal(
            f"{file} needs HOST=, PORT= (a number) and USER= and PASSWORD=, and FROM= unless USER is an address."
        )
    oauth = oauth_settings(given, file)
    credentials: str | OAuthClient = password
    account = ""
    if oauth:
        credentials = OAuthClient(
            given.get("TENANT", ""), given["CLIENT_ID"], given["CLIENT_SECRET"], given.get("TOKEN_URL", "")
        )
        account = f"{quote(user, safe='')}@"
    elif user:
        account = f"{quote(user, safe='')}:{quote(password, safe='')}@"
    scheme = check_smtp_login(host, int(port), user, credentials, file, site)
    return {"EMAIL_URL": f"{scheme}://{account}{host}:{port}", "DEFAULT_FROM_EMAIL": sender, **oauth}


def oauth_settings(given: dict[str, str], file: Path) -> dict[str, str]:
    """Return the portal's variables for a log-in with a token, or none if the SMTP details `given` have none.

    Raise Refusal if they are incomplete or malformed.
    """
    variables = {name: value for name in environment.OAUTH if (value := given.get(name.removeprefix(OAUTH_PREFIX)))}
    missing = [name.removeprefix(OAUTH_PREFIX) for name in environment.missing_oauth_variables(variables)]
    if variables and not given.get("USER"):
        missing.append("USER")
    if missing:
        raise Refusal(f"For Microsoft 365, {file} also needs {', '.join(missing)}.")
    for name, description in environment.invalid_variables(variables).items():
        raise Refusal(f"{name.removeprefix(OAUTH_PREFIX)} in {file} must be {description}.")
    return variables


def check_smtp_login(
    host: str, port: int, user: str, credentials: str | OAuthClient, file: Path, site: str = "localhost"
) -> str:
    """Test logging in to the mail server, and return the scheme for EMAIL_URL: "smtp", "smtp+tls" or "smtp+ssl".

    `credentials` are a password, or the application that gets a token. Raise Refusal if the log-in fails, or if they
    would travel unencrypted to another machine. `file` is only named in error messages. `site` is the portal's host,
    with which the server is greeted.
    """
    context = ssl.create_default_context()
    is_tls = port == IMPLICIT_TLS_PORT
    connect: Callable[..., MailConnection]
    if is_tls:
        scheme = "smtp+ssl"
        connect = partial(SslMailConnection, context=context)
    else:
        scheme = "smtp"
        connect = MailConnection
    try:
        with connect(host, port, local_hostname=ehlo_hostname(site), timeout=20) as server:
            server.ehlo()
            if not is_tls and server.has_extn("starttls"):
                scheme = "smtp+tls"
                server.starttls(context=context)
            elif not is_tls and user and host not in LOOPBACK:
                raise Refusal(f"{host}:{port} would send the log-in for everybody to read: try PORT=465 in {file}.")
            if isinstance(credentials, OAuthClient):
                server.login_with_token(user, credentials.fetch_token().value)
            elif user:
                server.login(user, credentials)
    except UnicodeError:
        raise Refusal(
            f"Letters such as “ą” cannot be sent to a mail server: change USER or PASSWORD in {file}."
        ) from None
    except TokenError as error:
        raise Refusal(_describe_microsoft_error(str(error), file)) from None
    except smtplib.SMTPAuthenticationError as error:
        answer = error.smtp_error
        if isinstance(answer, bytes):
            answer = answer.decode(errors="replace")
        reply = f"{error.smtp_code} {answer}"
        raise Refusal(
            _describe_microsoft_error(reply, file)
            or f"{host} refuses the log-in of {user}, saying “{reply}”. Correct USER and PASSWORD in {file}, or ask "
            "the provider to allow this mailbox to log in by SMTP with a password."
        ) from None
    except ssl.SSLCertVerificationError as error:
        raise Refusal(
            f"The certificate of {host}:{port} is not trusted: {error.verify_message}. Check HOST in {file}, or"
            f" {CERTIFICATE_ADVICE}."
        ) from None
    except (OSError, smtplib.SMTPException) as error:
        message = f"The mail server {host}:{port} cannot be used ({error}): check HOST and PORT in {file}."
        # A blocked port can time out, refuse or be unreachable, so only what clearly has another cause is left out.
        if not isinstance(error, socket.gaierror | ssl.SSLError | smtplib.SMTPResponseException):
            message += (
                " Hosting companies often block the ports 25, 465 and 587. Ask yours to open the port, or try"
                " PORT=2525, which many email services offer."
            )
        raise Refusal(message) from None
    return scheme


def _describe_microsoft_error(error: str, file: Path) -> str:
    """Return the cause of an error at Microsoft 365 and what to do about it, or "" if the cause is not a known one."""
    cause = cause_of(error)
    if cause is None:
        return ""
    advice = cause.advice(prefix="")
    return f"The details in {file} do not work, because {cause.found}: “{error}”. To mend it, {advice}."
