"""What must be right before anything is installed. Each check changes nothing; what is wrong it raises as a Refusal."""

import os
import re
import shutil
import smtplib
import socket
import ssl
import tomllib
from contextlib import suppress
from functools import partial
from pathlib import Path
from urllib.parse import quote, urlsplit

from deploy.environment_file import read_environment
from deploy.mail_server import Connection, SslConnection
from deploy.server import ENVIRONMENT_FILE, SITE, Refusal, has_systemd, say

DEBIANS = ("12", "13")
MEMORY, DISK = 1_800_000, 4_000_000  # kB: a server of 2 GB tells a little less
HOST_NAME = re.compile(r"(?=.{4,253}$)([a-z0-9]([a-z0-9-]*[a-z0-9])?\.)+[a-z0-9-]*[a-z][a-z0-9-]*")
ADDRESS = re.compile(r"[^\s@]+@[^\s@]+\.[^\s@]+")


def check_system(without_systemd: bool) -> None:
    """Debian, with systemd unless we are to do without, and large enough."""
    system = read_environment(Path("/etc/os-release"))
    if system.get("ID") != "debian" or system.get("VERSION_ID") not in DEBIANS:
        raise Refusal(f"The portal is installed on Debian {' or '.join(DEBIANS)}; this is {system.get('PRETTY_NAME')}.")
    if not without_systemd and not has_systemd():
        raise Refusal("systemd does not run this machine: add --no-systemd and start the processes yourself.")
    memory = int(re.search(r"MemTotal: +(\d+)", Path("/proc/meminfo").read_text())[1])  # type: ignore[index]
    if memory < MEMORY:
        raise Refusal(f"The portal needs 2 GB of memory; this machine has {memory / 1e6:.1f} GB.")
    for folder in ("/srv", "/var"):
        if (free := shutil.disk_usage(folder).free // 1000) < DISK:
            raise Refusal(f"The portal needs 4 GB of disk; {folder} has {free / 1e6:.1f} GB left.")


def check_names(host: str, coordinator: str) -> None:
    """A host name and an email address; that the first is not known in DNS yet is only said."""
    if not HOST_NAME.fullmatch(host):
        raise Refusal(f"“{host}” is no host name: write it as in klasteris.example.org.")
    if not ADDRESS.fullmatch(coordinator):
        raise Refusal(f"“{coordinator}” is no email address.")
    try:
        socket.getaddrinfo(host, 443)
    except OSError:
        say(f"Note: DNS does not know {host} yet; until it does nobody finds the portal, and it gets no certificate.")


def check_environment(host: str) -> None:
    """An environment file that is there already is kept, so it must be readable and of the same host."""
    if not ENVIRONMENT_FILE.exists():
        return
    site = urlsplit(read_environment(ENVIRONMENT_FILE).get("SITE_URL", "")).hostname
    if site != host:
        raise Refusal(
            f"The portal of {site} is on this server: one server has one. To rename it, write the new name into"
            f" {ENVIRONMENT_FILE} and {SITE}, run “portal reload”, then this again."
        )


def check_ports(*ports: int) -> None:
    """They are free, or taken by what an earlier installation has started."""
    for port in ports:
        if (program := listener(port)) not in ("", "nginx", "systemd", "gunicorn"):
            raise Refusal(
                f"Port {port} is taken by {program}: stop that program first, and keep it from starting again."
            )


def listener(port: int) -> str:
    """The name of the program that listens at the port; empty where none does."""
    sockets = set()
    for table in ("tcp", "tcp6"):
        for line in Path("/proc/net", table).read_text().splitlines()[1:]:
            _number, local, _remote, state, *_rest = fields = line.split()
            if state == "0A" and int(local.rpartition(":")[2], 16) == port:
                sockets.add(f"socket:[{fields[9]}]")
    for descriptor in Path("/proc").glob("[0-9]*/fd/*") if sockets else ():
        with suppress(OSError):  # it has ended meanwhile
            if os.readlink(descriptor) in sockets:
                return (descriptor.parents[1] / "comm").read_text().strip()
    return "another program" if sockets else ""


def check_redis(port: int) -> None:
    """A Redis that is here already takes a write."""
    try:
        with socket.create_connection(("127.0.0.1", port), timeout=5) as redis:
            redis.sendall(b"SET portal-installation 1 EX 1\r\n")
            answer = redis.recv(1000).decode(errors="replace").strip()
    except ConnectionRefusedError:
        return
    except OSError as error:
        raise Refusal(f"The Redis at port {port} does not answer ({error}): start it again.") from None
    if answer != "+OK":
        raise Refusal(f"The Redis at port {port} takes no write: it says “{answer.removeprefix('-')}”.")


def check_cluster(file: Path) -> None:
    """It is there and is TOML; what it says the portal checks itself, and loads all of it or nothing."""
    try:
        tomllib.loads(file.read_text("utf-8-sig"))
    except UnicodeDecodeError as error:
        line = error.object[: error.start].count(b"\n") + 1
        raise Refusal(f"Line {line} of the cluster’s file is in another encoding. Save it as UTF-8.") from None
    except (OSError, ValueError) as error:
        raise Refusal(f"The cluster’s file cannot be read: {error}. Correct it.") from None


def mail_settings(file: Path) -> dict[str, str]:
    """EMAIL_URL and DEFAULT_FROM_EMAIL, made of the file's HOST, PORT, USER, PASSWORD and FROM, with which we have
    logged in.
    """
    try:
        given = read_environment(file)
    except OSError as error:
        raise Refusal(f"{file} cannot be read: {error.strerror}.") from None
    host, port = given.get("HOST", ""), given.get("PORT", "587")
    user, password = given.get("USER", ""), given.get("PASSWORD", "")
    sender = given.get("FROM", user)
    if not host or not port.isdecimal() or "@" not in sender:
        raise Refusal(
            f"{file} needs HOST=, PORT= (a number) and USER= and PASSWORD=, and FROM= unless USER is an address."
        )
    scheme = log_in(host, int(port), user, password, file)
    account = f"{quote(user, safe='')}:{quote(password, safe='')}@" if user else ""
    return {"EMAIL_URL": f"{scheme}://{account}{host}:{port}", "DEFAULT_FROM_EMAIL": sender}


def log_in(host: str, port: int, user: str, password: str, file: Path) -> str:
    """Logs in to the mail server as the portal will; returns the scheme of EMAIL_URL that says how."""
    context = ssl.create_default_context()
    is_tls, scheme = port == 465, "smtp+ssl" if port == 465 else "smtp"
    connect = partial(SslConnection, context=context) if is_tls else Connection
    try:
        with connect(host, port, timeout=20) as server:
            server.ehlo()
            if not is_tls and server.has_extn("starttls"):
                scheme = "smtp+tls"
                server.starttls(context=context)
            elif not is_tls and user and host not in ("localhost", "127.0.0.1"):
                raise Refusal(f"{host}:{port} would send the password for everybody to read: try PORT=465 in {file}.")
            if user:
                server.login(user, password)
    except UnicodeError:
        raise Refusal(
            f"Letters such as “ą” cannot be sent to a mail server: change USER or PASSWORD in {file}."
        ) from None
    except smtplib.SMTPAuthenticationError as error:
        answer = error.smtp_error.decode(errors="replace") if isinstance(error.smtp_error, bytes) else error.smtp_error
        raise Refusal(
            f"{host} refuses the log-in of {user}, saying “{error.smtp_code} {answer}”. Correct USER and PASSWORD in "
            f"{file}, or ask the provider to allow this mailbox to log in by SMTP with a password."
        ) from None
    except (OSError, smtplib.SMTPException) as error:
        raise Refusal(
            f"The mail server {host}:{port} cannot be used ({error}): correct HOST and PORT in {file}."
        ) from None
    return scheme
