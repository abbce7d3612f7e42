"""Servers and processes that tests run (SMTP, S3, Celery, gunicorn), and helpers for concurrency."""

import asyncio
import logging
import os
import random
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from email import message_from_bytes, policy
from email.message import EmailMessage
from http.client import HTTPConnection
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit, urlunsplit
from weakref import WeakSet

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import SMTP
from django.conf import settings
from django.db import connection, transaction

from cluster_portal.base.required import require_not_none
from cluster_portal.local_services.postgres import RUNTIME_ROLE
from deploy.commands import procfile_command
from tests.support import logs


class Inbox:
    """An aiosmtpd handler that stores the received emails as (recipient, message) pairs, in order."""

    def __init__(self) -> None:
        self.mails: list[tuple[str, EmailMessage]] = []

    async def handle_DATA(self, server, session, envelope) -> str:
        message = message_from_bytes(envelope.content, policy=policy.default)
        self.mails += [(recipient, message) for recipient in envelope.rcpt_tos]
        logs.remember(require_not_none(message.get_body()).get_content())
        return "250 kept"

    def to(self, recipient: str) -> list[EmailMessage]:
        return [message for to, message in self.mails if to == recipient]


def free_port() -> int:
    """Return a local port that is currently free.

    The port is below the ephemeral range, which starts at 32768. An ephemeral port could be assigned to another test's
    connection before we listen on it, or while a test has stopped its server.
    """
    while True:
        with socket.socket() as probe:
            try:
                probe.bind(("127.0.0.1", random.SystemRandom().randrange(10_000, 30_000)))
            except OSError:
                continue
            return probe.getsockname()[1]


class MailServer(Controller):
    """An SMTP server in a thread. It may take longer to start than aiosmtpd's default of five seconds."""

    def __init__(self, handler: object, port: int = 0) -> None:
        super().__init__(handler, hostname="127.0.0.1", port=port or free_port(), ready_timeout=60)
        self.conversations: WeakSet[SMTP] = WeakSet()

    def factory(self) -> SMTP:
        conversation = super().factory()
        self.conversations.add(conversation)
        return conversation

    def has_open_session(self) -> bool:
        async def look() -> bool:
            return any(conversation.transport for conversation in self.conversations)

        # The server's thread adds to the set, so only that thread may iterate over it.
        return asyncio.run_coroutine_threadsafe(look(), self.loop).result(60)

    def cancel_tasks(self, stop_loop: bool = True) -> None:
        """Close all connections before stopping, or their sockets stay open until garbage collection."""
        self.loop.create_task(self.hang_up())

    async def hang_up(self) -> None:
        server: Any = self.server
        for listening in server.sockets:
            self.loop.remove_reader(listening.fileno())
        # A connection that was just accepted only gets its SMTP session a few loop iterations later.
        for _turn in range(5):
            for conversation in self.conversations:
                if isinstance(conversation.transport, asyncio.WriteTransport):
                    conversation.transport.abort()
            await asyncio.sleep(0)
        super().cancel_tasks()


@contextmanager
def smtp_server(inbox: Inbox):
    """Run a real SMTP server on localhost during the block and yield its EMAIL_URL."""
    controller = MailServer(inbox)
    controller.start()
    try:
        yield f"smtp://127.0.0.1:{controller.port}"
    finally:
        controller.stop()


@contextmanager
def as_the_portal():
    """Make connections opened in the block use the portal's unprivileged database role, as in production.

    The test's own connection keeps the owner role while it stays open.
    """
    connection.ensure_connection()
    owner = connection.settings_dict["USER"]
    connection.settings_dict["USER"] = RUNTIME_ROLE
    try:
        yield
    finally:
        connection.settings_dict["USER"] = owner


def database_url() -> str:
    """Return the test database's URL for another process, with the role that new connections currently use."""
    parts = urlsplit(os.environ["DATABASE_URL"])
    role = parts.netloc.replace(str(parts.username), connection.settings_dict["USER"], 1)
    return urlunsplit(parts._replace(netloc=role, path=f"/{connection.settings_dict['NAME']}"))


@contextmanager
def s3_bucket():
    """Run an S3 server with an empty bucket on localhost during the block and yield its STORAGE_URL."""
    # These are imported late, because that takes over a second.
    import boto3
    from moto.s3.models import s3_backends
    from moto.server import ThreadedMotoServer

    logging.getLogger("werkzeug").setLevel(logging.WARNING)  # Werkzeug would log every request.
    server = ThreadedMotoServer("127.0.0.1", 0, verbose=False)
    server.start()
    host, port = server.get_host_and_port()
    try:
        options = {"aws_access_key_id": "key", "aws_secret_access_key": "secret", "region_name": "us-east-1"}
        boto3.client("s3", endpoint_url=f"http://{host}:{port}", **options).create_bucket(Bucket="portal")
        yield f"s3://key:secret@{host}:{port}/portal?tls=0&region=us-east-1"
    finally:
        server.stop()
        s3_backends.reset()  # The buckets live in this process, so the next server would find them.


def in_procfile(name: str, *options: str) -> list[str]:
    """Return the command that starts the Procfile's process `name`, with `options` appended."""
    return [
        "sh",
        "-c",
        f'PATH="{Path(sys.executable).parent}:$PATH"; exec {procfile_command(name)} "$@"',
        name,
        *options,
    ]


class Worker:
    """A Celery worker, by default with an embedded beat, that uses the test's database and broker."""

    def __init__(self, log: Path, email_url: str, broker_url: str = "", beat: bool = True) -> None:
        self.log = log
        environment = {
            **os.environ,
            "DATABASE_URL": database_url(),
            "REDIS_URL": broker_url or settings.CELERY_BROKER_URL,
            "EMAIL_URL": email_url,
            "DEBUG": "0",
            "DEMO": "0",
        }
        schedule = ["--beat", "--schedule", str(log.with_suffix(".schedule"))] if beat else []
        command = [sys.executable, "-m", "celery", "-A", "cluster_portal", "worker", "--pool", "solo", "-l", "info"]
        # The worker would otherwise wait a second for others to answer.
        command += ["--without-mingle", "--without-gossip"]
        with log.open("ab") as output:
            self.process = subprocess.Popen(
                [*command, *schedule],
                env=environment,
                stdout=output,
                stderr=subprocess.STDOUT,
                cwd=settings.BASE_DIR,
            )

    def wait_until_ready(self, seconds: float = 120) -> None:
        """Wait until the worker accepts tasks."""
        until = time.monotonic() + seconds
        while b" ready." not in self.log.read_bytes():
            assert self.process.poll() is None, self.log.read_text()
            assert time.monotonic() < until, self.log.read_text()
            time.sleep(0.1)

    def stop(self, how: int = signal.SIGTERM) -> None:
        """Stop the worker with the signal `how`. SIGTERM lets it finish its task, and SIGKILL does not."""
        if self.process.poll() is None:
            self.process.send_signal(how)
            try:
                self.process.wait(60)
            except subprocess.TimeoutExpired:
                self.process.kill()
                self.process.wait()
                raise


@contextmanager
def web_server(log: Path, processes: int = 2, **environment: str):
    """Run gunicorn on the test database as in production, and yield a function that sends GET requests."""
    port = free_port()
    environment = {
        **os.environ,
        "DATABASE_URL": database_url(),
        "DEMO": "0",
        "DEBUG": "0",
        "ALLOWED_HOSTS": "127.0.0.1",
        "PAGE_CACHE": "1",
        "DJANGO_SETTINGS_MODULE": "tests.benchmarks.settings",
        **environment,
    }
    command = [sys.executable, "-m", "gunicorn", "cluster_portal.wsgi"]
    command += [
        "--config",
        "cluster_portal/gunicorn.conf.py",
        "--workers",
        str(processes),
        "--threads",
        "4",
        "--bind",
        f"127.0.0.1:{port}",
    ]
    with log.open("wb") as output:
        server = subprocess.Popen(command, env=environment, stdout=output, stderr=output)

    def visit(path: str, **headers: str) -> tuple[int, bytes]:
        with closing(HTTPConnection("127.0.0.1", port, timeout=30)) as connection:
            connection.request("GET", path, headers=headers)
            response = connection.getresponse()
            return response.status, response.read()

    def answers() -> bool:
        try:
            return bool(visit("/robots.txt"))
        except OSError:
            assert server.poll() is None, log.read_text()
            return False

    try:
        eventually(answers)
        yield visit
    finally:
        server.terminate()
        server.wait(60)


def eventually(condition, seconds: float = 90):
    """Wait until `condition()` is true and return its value. Fail after `seconds`.

    The default is longer than the intervals of the mail sweep (20 s) and the scheduled task (60 s). These catch up when
    a wake-up is lost, which happens if a busy broker does not answer within a request's one-second limit.
    """
    until = time.monotonic() + seconds
    while not (value := condition()):
        assert time.monotonic() < until, "it did not come true in time"
        time.sleep(0.1)
    return value


def after[T](first: Callable[[], Any], second: Callable[[], T], then: Callable[[], Any] = lambda: None) -> T:
    """Run `second` on another connection after `first` has run but before it commits, and return its result.

    `then` is called before the commit, once `second` is waiting for a lock or has finished.
    """

    def is_waiting() -> bool:
        with connection.cursor() as cursor:
            cursor.execute(
                "SELECT bool_or(pg_backend_pid() = ANY (pg_blocking_pids(pid))) FROM pg_locks WHERE NOT granted"
            )
            return cursor.fetchone()[0]

    def act() -> T:
        try:
            return second()
        finally:
            connection.close()

    with ThreadPoolExecutor(1) as other:
        with transaction.atomic():
            first()
            answer = other.submit(act)
            eventually(lambda: is_waiting() or answer.done())
            then()
        return answer.result(60)


@contextmanager
def broker_at(url: str):
    """Make this process publish Celery tasks to the broker at `url` during the block."""
    from cluster_portal.celery import app

    def use(*urls: str) -> None:
        app.conf.broker_url, app.conf.broker_write_url = urls
        app._after_fork()  # Kombu has one pool for each URL, so the other broker's pool is unaffected.

    before = app.conf.broker_url, app.conf.broker_write_url
    use(url, url)
    app.set_current()
    try:
        yield
    finally:
        use(*before)
