"""gunicorn as the portal needs it; how many processes and threads serve, and where, its command line says."""

import os
import re
import shutil
import socket
import tempfile
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

from gunicorn.workers.gthread import _DEFER, TConn, ThreadWorker

from cluster_portal import settings  # a wrong variable ends the start here, before any process is made to try again

HEALTH_CHECK = re.compile(rb"(GET|HEAD) /healthz[ ?]")


class PortalWorker(ThreadWorker):
    """Threads that answer requests, and some that answer only load balancers: those need not queue behind
    slow pages.
    """

    def init_process(self) -> None:
        self.for_health_checks = ThreadPoolExecutor(2)
        super().init_process()

    def enqueue_req(self, conn: TConn) -> None:
        """What a request is for, its first bytes tell; until they come, a connection takes no thread."""
        if self.alive and not conn.data_ready and not conn.initialized:
            wait: Future[Any] = Future()
            wait.set_result(_DEFER)
            self.finish_request(conn, wait)
            return
        pool = self.for_health_checks if HEALTH_CHECK.match(first_bytes(conn.sock)) else self.tpool
        answer = pool.submit(self.handle, conn)
        answer.add_done_callback(lambda done: self.method_queue.defer(self.finish_request, conn, done))


def first_bytes(connection: socket.socket) -> bytes:
    """What has come and was not read yet; nothing where that is not known."""
    try:
        return connection.recv(32, socket.MSG_PEEK | socket.MSG_DONTWAIT)
    except OSError:
        return b""


def on_exit(_server: Any) -> None:
    shutil.rmtree(os.environ["PROMETHEUS_MULTIPROC_DIR"], ignore_errors=True)


worker_class = PortalWorker
control_socket_disable = True
accesslog = "-"
access_log_format = '%(h)s "%(r)s" %(s)s %(b)s B %(M)s ms "%(f)s" "%(a)s"'
logconfig_dict = settings.LOGGING
# Each process counts its requests in files of its own, which /metrics adds up. They begin with 0 at every start.
if "PROMETHEUS_MULTIPROC_DIR" not in os.environ:
    os.environ["PROMETHEUS_MULTIPROC_DIR"] = tempfile.mkdtemp(prefix="portal-metrics-")
