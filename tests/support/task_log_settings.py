"""Settings for a worker that logs every task, so that a test can wait for one."""

from tests.benchmarks.settings import *  # noqa: F403
from tests.benchmarks.settings import LOGGING

for name in ("celery.worker.strategy", "celery.app.trace"):
    LOGGING["loggers"][name] = {"level": "INFO"}
