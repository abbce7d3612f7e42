"""gunicorn configuration. The bind address and the numbers of processes and threads are set on the command line."""

import gc
import os
import shutil
import tempfile

from gunicorn.arbiter import Arbiter

# Importing the settings here makes an invalid environment variable stop gunicorn at once. Otherwise it would start
# workers that fail again and again.
from cluster_portal import settings


def when_ready(_server: Arbiter) -> None:
    """Exclude the preloaded code from garbage collection, which would write to it and so copy it into every worker."""
    gc.freeze()


def on_exit(_server: Arbiter) -> None:
    shutil.rmtree(os.environ["PROMETHEUS_MULTIPROC_DIR"], ignore_errors=True)


worker_class = "gthread"
control_socket_disable = True
accesslog = "-"
access_log_format = '%(h)s "%(r)s" %(s)s %(b)s B %(M)s ms "%(f)s" "%(a)s"'
logconfig_dict = settings.LOGGING
# Each process writes its request metrics to separate files, which /metrics adds up. A new folder makes the counters
# start from zero whenever gunicorn starts.
if "PROMETHEUS_MULTIPROC_DIR" not in os.environ:
    os.environ["PROMETHEUS_MULTIPROC_DIR"] = tempfile.mkdtemp(prefix="portal-metrics-")
