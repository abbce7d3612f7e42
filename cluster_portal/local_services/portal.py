"""The whole portal: the backing services, then web, worker and beat, under one parent until it is told to stop."""

import http.client
import os
import signal
import socket
import sys
import time
from functools import partial
from pathlib import Path

from cluster_portal.base.environment import ON
from cluster_portal.base.folders import COMMAND
from cluster_portal.local_services.backing import BackingServices
from cluster_portal.local_services.environment import environment_of
from cluster_portal.local_services.folder import LocalServiceError, keep_state, lock, log_ins_file
from cluster_portal.local_services.processes import Child, die_with_parent, stop, wait_until

STOPS = signal.SIGINT, signal.SIGTERM, signal.SIGHUP


def check(data_dir: Path, port: int) -> None:
    """Raises LocalServiceError for what would stop a run, before anything is installed or started."""
    lock(data_dir).close()
    try:
        socket.create_server(("127.0.0.1", port)).close()
        return
    except PermissionError:
        reason = f"Only root may use the port {port} here"
    except OSError:
        reason = f"Port {port} is in use by another program"
    another = port + 1 if 1023 < port < 65535 else 8000
    raise LocalServiceError(f"{reason}: choose another one, e.g. “PORT={another} {COMMAND} run”.")


def run(data_dir: Path, port: int, cluster: Path | None = None) -> None:
    """Runs the portal until it is told to stop; raises LocalServiceError where it cannot, or a part ends.

    With a cluster's file an empty portal begins with that one.
    """
    check(data_dir, port)
    if calling_make():
        die_with_parent(signal.SIGTERM)
    for number in STOPS:
        signal.signal(number, signal.default_int_handler)
    services = BackingServices(
        data_dir, database_url=os.environ.get("DATABASE_URL", ""), redis_url=os.environ.get("REDIS_URL", "")
    )
    children: list[Child] = []
    try:
        print(f"Starting the database and the broker, with the data in {data_dir} …", flush=True)
        services.start()
        environment = environment_of(services, port)
        # Compiled once, whatever the caller's setting: these are many processes, and start again and again
        start(services, port, {**os.environ, **environment, "PYTHONDONTWRITEBYTECODE": ""}, children, cluster)
        keep_state(data_dir, environment=environment)  # for manage.py
        print(f"\nPortal ready at http://127.0.0.1:{port}/")
        if log_ins := log_ins_file(data_dir).read_text():
            print(f"{log_ins}The mail it sends: http://127.0.0.1:{port}/demo/mail/")
        print("Ctrl-C stops it.", flush=True)
        while not make_was_interrupted():
            for child in [*children, *services.children]:
                child.check()
            time.sleep(0.5)
        raise KeyboardInterrupt
    except KeyboardInterrupt:
        print("\nStopping …", flush=True)
    finally:
        for number in STOPS:
            signal.signal(number, signal.SIG_IGN)
        stop(children, 6)  # a run of delivering mail takes up to 5 s; with the servers 10 s at most
        services.stop()


def start(
    services: BackingServices, port: int, env: dict[str, str], children: list[Child], cluster: Path | None
) -> None:
    """Prepares the data, then starts web, beat and worker; each is added to the children before it is waited for."""

    def begin(name: str, words: str, *more: str, orphan: signal.Signals = signal.SIGKILL) -> None:
        command = [sys.executable, *words.split(), *more]
        children.append(Child(name, command, services.logs, orphan=orphan, env=env))

    preparing = [sys.executable, "-m", "cluster_portal.local_services.prepare", *([str(cluster)] if cluster else [])]
    Child("prepare", preparing, services.logs, orphan=signal.SIGKILL, env=env, stdout=None).finish(600)
    print("Starting web, worker and beat …", flush=True)
    # Loaded once for both workers of the web server, as loading is most of a later start
    web = (
        "-m gunicorn cluster_portal.wsgi --config cluster_portal/gunicorn.conf.py --preload --workers 2 --threads 4"
        f" --graceful-timeout 3 --bind 127.0.0.1:{port}"
    )
    if env.get("DEBUG", "").lower() in ON:
        web = f"-m django runserver 127.0.0.1:{port}"  # each edit of the code and the templates shows at once
    begin("web", web, orphan=signal.SIGTERM)  # people wait for it; the others load beside their first page
    wait_until(partial(is_healthy, port), [*children, *services.children], 60, "The portal")
    beat = "-m celery -A cluster_portal beat --pidfile= --schedule"
    begin("beat", beat, str(services.data_dir / "beat-schedule"))
    worker = "-m celery -A cluster_portal worker --concurrency 2 --loglevel INFO --without-mingle --without-gossip"
    begin("worker", worker)


def is_healthy(port: int) -> bool:
    """Whether the portal says that it and its database work."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=5)
    try:
        connection.request("GET", "/healthz")
        return connection.getresponse().status == 200
    except (OSError, http.client.HTTPException):
        return False
    finally:
        connection.close()


def calling_make() -> dict[str, str]:
    """What Linux knows of the make that started us; empty where another program did."""
    try:
        parent = Path("/proc", str(os.getppid()), "status").read_text()
    except OSError:
        return {}
    fields = dict(line.split(":", 1) for line in parent.splitlines())
    return fields if fields["Name"].strip() in ("make", "gmake") else {}


def make_was_interrupted() -> bool:
    """Whether SIGINT was sent to the make that started us, and not to its group as Ctrl-C in a terminal does.

    make then puts SIGINT back to its default (it no longer catches it), and waits for us without telling us.
    """
    if not (fields := calling_make()):
        return False
    catches = int(fields["SigCgt"], 16) | int(fields["SigIgn"], 16)
    return not catches >> (signal.SIGINT - 1) & 1
