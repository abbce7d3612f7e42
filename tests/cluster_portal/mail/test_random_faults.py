"""Tests that inject seeded random faults while 300 emails are being delivered.

No email may be lost or sent twice. An email may become uncertain only if it was in flight when a worker was killed, or
if the SMTP session broke after its content was sent.

The Celery worker, Valkey, PostgreSQL and the SMTP server are all real. The tests send beat's tasks themselves, and
simulate time by changing timestamps in the database.
"""

import asyncio
import contextlib
import logging
import os
import random
import signal
import subprocess
import sys
import threading
import time
from collections import Counter
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
import redis
from celery import Celery
from django.conf import settings as django_settings
from django.db import connection
from django.db.models import F, Q
from django.db.models.functions import Now
from kombu.exceptions import OperationalError

from cluster_portal.base.database import lock_table
from cluster_portal.celery import SteadyScheduler, app
from cluster_portal.mail import claims
from cluster_portal.mail.models import BadAddress, Content, OutgoingMail, Stoppage
from cluster_portal.mail.outbox import Recipient, queue_mails
from tests.support import factories
from tests.support.broker import REFUSALS, Broker, waits_for_broker
from tests.support.mail.waiting import count_by_status
from tests.support.processes import MailServer, broker_at, database_url, eventually, free_port

MAILS = 300
SCHEDULES = 4  # Each schedule has three faults, so that together they cover every fault.
EMAIL_TIMEOUT = 1
SESSIONS_OF_A_PROCESS = 2  # A second SMTP session sends urgent emails while the first waits for a slow reply.
SECONDS = 240  # A schedule takes about five seconds. The generous limit is for machines under load.


class TroubledSink:
    """An SMTP handler that counts accepted copies and misbehaves for the recipients that the schedule names."""

    def __init__(self):
        self.copies: Counter[str] = Counter()
        self.trouble: dict[str, Any] = {}
        self.doubtful: set[str] = set()

    def begin(self, trouble):
        self.copies = Counter()
        self.trouble = dict(trouble)
        self.doubtful = set()

    async def handle_RCPT(self, server, session, envelope, address, options):
        match self.trouble.get(address):
            case "refused":
                return "550 no such person"
            case "later":
                del self.trouble[address]
                return "451 try later"
            case "silent before the content":
                del self.trouble[address]
                await asyncio.sleep(EMAIL_TIMEOUT * 1.5)
            case "gone before the content":
                del self.trouble[address]
                server.transport.abort()
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server, session, envelope):
        [address] = envelope.rcpt_tos
        trouble = self.trouble.get(address)
        if trouble == "later after the content":
            del self.trouble[address]
            return "451 try later"
        if trouble == "gone and not taken":
            self.doubtful.add(address)
            server.transport.abort()
            return "250 OK"
        self.copies[address] += 1
        if trouble == "gone but taken":
            self.doubtful.add(address)
            server.transport.abort()
        return "250 OK"


TROUBLES = (
    "refused",
    "later",
    "silent before the content",
    "gone before the content",
    "later after the content",
    "gone and not taken",
    "gone but taken",
)


def claims_with_status(*statuses):
    return set(OutgoingMail.objects.filter(status__in=statuses).values_list("claim", flat=True))


class World:
    """The processes that a fault schedule runs against, and the faults that can be injected into them."""

    def __init__(self, folder: Path):
        self.folder = folder
        self.workers = 0
        self.sink = TroubledSink()
        logging.getLogger("mail.log").setLevel(logging.WARNING)  # aiosmtpd logs every command.
        self.port = free_port()
        self.open_the_mail_server()
        self.broker = Broker(folder)
        self.broker.start()
        self.forget_faults()
        self.app = Celery(broker=self.broker.url, set_as_current=False)
        self.app.conf.update(
            task_default_queue=django_settings.CELERY_TASK_DEFAULT_QUEUE,
            broker_transport_options=django_settings.CELERY_BROKER_TRANSPORT_OPTIONS,
        )
        self.start_worker()

    def forget_faults(self):
        # These are the claims of the emails that were being sent at the time of a fault.
        self.claims_at_kills = set()
        self.claims_at_hang_ups = set()
        self.most_interrupted = 0

    def open_the_mail_server(self):
        self.controller = MailServer(self.sink, self.port)
        self.controller.start()

    def start_worker(self):
        environment = {
            **os.environ,
            "DATABASE_URL": database_url(),
            "REDIS_URL": self.broker.url,
            "EMAIL_URL": f"smtp://127.0.0.1:{self.port}",
            "EMAIL_TIMEOUT": str(EMAIL_TIMEOUT),
            "DEMO": "0",
            "DJANGO_SETTINGS_MODULE": "cluster_portal.settings",
        }
        self.workers += 1
        with (self.folder / f"worker-{self.workers}.log").open("wb") as log:
            self.worker = subprocess.Popen(
                [sys.executable, "-m", "celery", "-A", "cluster_portal", "worker", "--concurrency=2", "-l", "warning"],
                cwd=django_settings.BASE_DIR,
                env=environment,
                stdout=log,
                stderr=log,
                process_group=0,
            )

    def end(self):
        os.killpg(self.worker.pid, signal.SIGKILL)
        self.worker.wait()
        self.broker.stop()
        self.app.close()
        self.controller.stop(no_assert=True)

    def sweep(self):
        """Send the sweep task as Celery beat would, ignoring an unavailable broker."""
        with contextlib.suppress(OperationalError, OSError):
            self.app.send_task(
                "cluster_portal.mail.tasks.deliver", kwargs={"sweep": True}, expires=20, retry=False, ignore_result=True
            )

    def deliver_until(self, left: int):
        """Keep sweeping, as two beat schedulers would, until at most `left` emails are queued or being sent."""
        deadline = time.monotonic() + SECONDS
        while OutgoingMail.objects.filter(status__in=["queued", "sending"]).count() > left:
            assert time.monotonic() < deadline, count_by_status()
            self.time_passes()
            beats = [threading.Thread(target=self.sweep) for _beat in range(2)]
            for beat in beats:
                beat.start()
            for beat in beats:
                beat.join()
            time.sleep(0.1)

    def note_kill(self, processes: int):
        """Record the emails that the killed processes may have been sending."""
        self.most_interrupted += processes * SESSIONS_OF_A_PROCESS
        # PostgreSQL may still be committing a dead process's last claim. The lock waits for that.
        lock_table(OutgoingMail)
        self.claims_at_kills |= claims_with_status("sending")

    # Faults

    def kill_a_process(self, rng):
        """Kill one of the worker's two child processes. Celery replaces it."""
        children = Path(f"/proc/{self.worker.pid}/task/{self.worker.pid}/children").read_text().split()
        if children:
            os.kill(int(rng.choice(children)), signal.SIGKILL)
            self.note_kill(1)

    def kill_the_worker(self, rng):
        os.killpg(self.worker.pid, signal.SIGKILL)
        self.worker.wait()
        self.note_kill(2)
        self.start_worker()

    def wipe_the_broker(self, rng):
        self.broker.stop()
        self.broker.start()

    def take_the_broker_away(self, rng):
        self.broker.stop()
        time.sleep(rng.uniform(0.2, 1))
        self.broker.start()

    def hang_the_broker(self, rng):
        os.kill(self.broker.process.pid, signal.SIGSTOP)
        time.sleep(rng.uniform(0.5, 1.5))
        os.kill(self.broker.process.pid, signal.SIGCONT)

    def take_the_mail_server_away(self, rng):
        before = claims_with_status("uncertain")
        self.controller.stop(no_assert=True)
        # An SMTP session may break after the content was sent, and the email may already be marked uncertain.
        self.most_interrupted += 2 * SESSIONS_OF_A_PROCESS
        self.claims_at_hang_ups |= claims_with_status("sending", "uncertain") - before
        time.sleep(rng.uniform(0.1, 0.5))
        self.open_the_mail_server()

    def cut_the_database(self, rng):
        with connection.cursor() as cursor:
            cursor.execute(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity "
                "WHERE datname = current_database() AND pid <> pg_backend_pid()"
            )

    def move_the_clock(self, rng):
        """Simulate a clock change of up to two hours in either direction by shifting the stored timestamps."""
        step = timedelta(seconds=rng.uniform(-7200, 7200))
        OutgoingMail.objects.filter(status="queued").update(
            due_at=F("due_at") + step, created_at=F("created_at") + step
        )
        OutgoingMail.objects.filter(status="sending").update(claimed_at=F("claimed_at") + step)

    FAULTS = (
        kill_a_process,
        cut_the_database,
        wipe_the_broker,
        kill_the_worker,
        move_the_clock,
        take_the_mail_server_away,
        kill_a_process,
        hang_the_broker,
        cut_the_database,
        take_the_broker_away,
    )

    def time_passes(self):
        """Make pending retries due, and expire the leases of emails that killed processes had claimed."""
        # Other emails are in the future only because the clock was moved.
        tried = Q(attempts__gt=0) | Q(created_at__lte=Now())
        OutgoingMail.objects.filter(tried, status="queued", due_at__gt=Now()).update(due_at=Now())
        # While an SMTP session is open, one of the claims may belong to a process that survived.
        if not self.controller.has_open_session():
            abandoned = OutgoingMail.objects.filter(status="sending", claim__in=self.claims_at_kills)
            abandoned.update(claimed_at=Now() - claims.LEASE)


@pytest.fixture(scope="module")
def world(django_db_setup, django_db_blocker, tmp_path_factory):
    with django_db_blocker.unblock():
        world = World(tmp_path_factory.mktemp("faults"))
        yield world
        world.end()


@pytest.fixture
def outbox(world, django_db_blocker):
    """Provide an empty outbox that other processes can see. Rows are committed, so they are deleted afterwards."""
    with django_db_blocker.unblock():
        yield
        for model in (OutgoingMail, Content, BadAddress, Stoppage):
            model.objects.all().delete()


@pytest.mark.parametrize("seed", range(SCHEDULES))
def test_whatever_breaks_no_mail_is_lost_or_doubled(seed, world, outbox):
    rng = random.Random(seed)
    addresses = [f"gavejas{number}.{seed}@example.org" for number in range(MAILS)]
    troubled = dict(zip(rng.sample(addresses, 3 * len(TROUBLES)), 3 * TROUBLES, strict=True))
    faults = [World.FAULTS[(3 * seed + turn) % len(World.FAULTS)] for turn in range(3)]
    world.sink.begin(troubled)
    world.forget_faults()

    # Each fault gets its own batch, because a fast worker would empty the outbox while an earlier fault lasts.
    for turn, fault in enumerate(faults):
        batch = addresses[turn :: len(faults)]
        queue_mails(
            key=f"fault:{seed}:{turn}",
            recipients=[Recipient(address, rng.choice(["lt", "en"])) for address in batch],
            template="account/email/login_code",
            context={"code": str(seed)},
        )
        world.deliver_until(left=rng.randrange(len(batch) // 2, len(batch)))
        fault(world, rng)
    world.deliver_until(left=0)

    rows = dict(OutgoingMail.objects.values_list("to", "status"))
    refused = {address for address, trouble in troubled.items() if trouble == "refused"}
    uncertain = {address for address, status in rows.items() if status == "uncertain"}
    suspected = world.claims_at_kills | world.claims_at_hang_ups
    in_flight = set(OutgoingMail.objects.filter(claim__in=suspected).values_list("to", flat=True))
    certain = set(addresses) - refused - uncertain
    assert {address for address, status in rows.items() if status == "failed"} == refused - uncertain
    assert set(BadAddress.objects.values_list("address", flat=True)) == refused - uncertain
    assert {address: world.sink.copies[address] for address in certain} == dict.fromkeys(certain, 1)
    assert {address for address in refused if world.sink.copies[address]} == set()
    assert {address for address in uncertain if world.sink.copies[address] > 1} == set()
    assert world.sink.doubtful <= uncertain
    unexplained = uncertain - world.sink.doubtful
    assert len(certain) > 0.8 * MAILS
    assert unexplained <= in_flight
    assert len(unexplained) <= world.most_interrupted


def queue_one(key):
    queue_mails(
        key=key,
        recipients=[Recipient("gavejas@example.org", "lt")],
        template="account/email/login_code",
        context={"code": "1"},
    )


def test_a_worker_outlives_a_broker_that_refuses_to_write(world, outbox):
    world.sink.begin({})
    for number, why in enumerate(REFUSALS, 1):
        queue_one(why)
        log = world.folder / f"worker-{world.workers}.log"
        seen = log.stat().st_size
        with redis.from_url(world.broker.url) as client:
            # Wait until the worker is listening for a task.
            eventually(lambda client=client: client.info("clients")["blocked_clients"])
        os.kill(world.worker.pid, signal.SIGSTOP)
        world.sweep()  # The worker receives this task and must write to the broker that it has it.
        with world.broker.refusing(why):
            os.kill(world.worker.pid, signal.SIGCONT)
            eventually(lambda log=log, seen=seen: b"broker lost" in log.read_bytes()[seen:])
        eventually(lambda number=number: world.sweep() or count_by_status() == {"sent": number})
        assert world.worker.poll() is None


def test_a_worker_whose_clock_is_ahead_does_what_the_beat_sends(world, outbox, tmp_path, monkeypatch):
    world.sink.begin({})
    queue_one("ahead")
    now = app.now() - timedelta(minutes=10)
    monkeypatch.setattr(app, "now", lambda: now)
    beat = SteadyScheduler(app, schedule_filename=str(tmp_path / "beat"), lazy=True)
    beat.setup_schedule()

    def delivered():
        beat.apply_async(beat.schedule["cluster_portal.mail.tasks.deliver"])
        return count_by_status() == {"sent": 1}

    with broker_at(world.broker.url), contextlib.closing(beat):
        eventually(delivered)


def test_a_worker_outlives_a_broker_that_goes_while_it_holds_what_is_not_due_yet(world, outbox):
    for _wakeup in range(3):
        world.app.send_task("cluster_portal.mail.tasks.deliver", countdown=600, ignore_result=True)
    with redis.from_url(world.broker.url) as client:
        eventually(lambda: client.hlen("unacked") >= 3, 60)
    world.broker.stop()
    time.sleep(0.5)
    world.broker.start()
    world.sink.begin({})
    queue_one("outlived")

    def delivered():
        world.sweep()
        return count_by_status() == {"sent": 1}

    eventually(delivered, 60)
    assert world.worker.poll() is None


@pytest.mark.django_db
@pytest.mark.parametrize(("trouble", "seconds"), [("hung", 1), ("down", 0)])
def test_an_admission_is_answered_in_time_while_the_broker_is_away(
    trouble, seconds, client, applicant, coordinator, founders, tmp_path, django_capture_on_commit_callbacks
):
    application = factories.approved(applicant, coordinator, founders)
    # The steps above would have been committed by now. Their pending wake-up would stand in for that of the admission.
    connection.run_on_commit.clear()
    client.force_login(coordinator)
    with Broker(tmp_path) as broker, broker_at(broker.url):
        if trouble == "hung":
            os.kill(broker.process.pid, signal.SIGSTOP)
        else:
            broker.stop()
        with waits_for_broker() as waits, django_capture_on_commit_callbacks(execute=True):
            answer = client.post(f"/admin/applications/application/{application.pk}/admit/")
    assert (answer.status_code, sum(waits)) == (302, seconds)
    mails = OutgoingMail.objects.filter(topic=application.topic, key__startswith="post:")
    assert Counter(mails.values_list("status", flat=True)) == {"queued": 1 + len(founders)}
