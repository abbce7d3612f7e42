"""gunicorn configuration. The bind address and the numbers of processes and threads are set on the command line."""

import gc
import os
import re
import shutil
import socket
import tempfile
from concurrent.futures import Future, ThreadPoolExecutor

from gunicorn.arbiter import Arbiter
from gunicorn.workers.gthread import _DEFER, TConn, ThreadWorker

# Importing the settings here makes an invalid environment variable stop gunicorn at once. Otherwise it would start
# workers that fail again and again.
from cluster_portal import settings

HEALTH_CHECK = re.compile(rb"(GET|HEAD) /healthz[ ?]")


class PortalWorker(ThreadWorker):
    """A threaded worker with separate threads for health checks, so that they never queue behind slow pages."""

    def init_process(self) -> None:
        self.health_check_pool = ThreadPoolExecutor(max_workers=2)
        super().init_process()

    def enqueue_req(self, conn: TConn) -> None:
        """Queue a connection in the health check thread pool if it requests /healthz, or else in the normal pool."""
        if self.alive and not conn.data_ready and not conn.initialized:
            # No data has arrived yet. Let gunicorn wait for it without occupying a thread.
            deferred: Future[object] = Future()
            deferred.set_result(_DEFER)
            self.finish_request(conn, deferred)
            return
        is_health_check = HEALTH_CHECK.match(_peek_at_socket(conn.sock))
        pool = self.health_check_pool if is_health_check else self.tpool
        future = pool.submit(self.handle, conn)
        future.add_done_callback(lambda done: self.method_queue.defer(self.finish_request, conn, done))


def _peek_at_socket(connection: socket.socket) -> bytes:
    """Return the first bytes waiting on the socket without consuming them, or b"" if none can be read."""
    try:
        return connection.recv(32, socket.MSG_PEEK | socket.MSG_DONTWAIT)
    except OSError:
        return b""


def when_ready(_server: Arbiter) -> None:
    """Exclude the preloaded code from garbage collection, which would write to it and so copy it into every worker."""
    gc.freeze()


def on_exit(_server: Arbiter) -> None:
    shutil.rmtree(os.environ["PROMETHEUS_MULTIPROC_DIR"], ignore_errors=True)


worker_class = PortalWorker
control_socket_disable = True
accesslog = "-"
access_log_format = '%(h)s "%(r)s" %(s)s %(b)s B %(M)s ms "%(f)s" "%(a)s"'
logconfig_dict = settings.LOGGING
# Each process writes its request metrics to separate files, which /metrics adds up. A new folder makes the counters
# start from zero whenever gunicorn starts.
if "PROMETHEUS_MULTIPROC_DIR" not in os.environ:
    os.environ["PROMETHEUS_MULTIPROC_DIR"] = tempfile.mkdtemp(prefix="portal-metrics-")
