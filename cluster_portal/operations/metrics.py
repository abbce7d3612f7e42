"""What Prometheus reads: requests, counted by each process of the web server, and figures of the moment.

The names of the first are those of django-prometheus, so that its dashboards fit; its middlewares take ten times as
long.
"""

import os
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass

from django.db.models import Count
from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from prometheus_client import CONTENT_TYPE_LATEST, REGISTRY, CollectorRegistry, Counter, Histogram, generate_latest
from prometheus_client.core import GaugeMetricFamily
from prometheus_client.multiprocess import MultiProcessCollector
from prometheus_client.registry import Collector

from cluster_portal import __version__
from cluster_portal.base.requests.middleware import METHODS
from cluster_portal.mail.claims import queue_age
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.operations.checks import WATCHED, State, findings
from cluster_portal.operations.checks.database import database

LATENCY = Histogram(
    "django_http_requests_latency_seconds_by_view_method",
    "How long answers took, by view; its count is that of the requests.",
    ["view", "method"],
    buckets=(0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10),
)
RESPONSES = Counter(
    "django_http_responses_total_by_status_view_method", "Answers by status and view.", ["status", "view", "method"]
)
PUBLIC_PAGES = Counter(
    "portal_public_pages", "Public pages for visitors without a session, by whether they were kept.", ["kept"]
)


def count(request: HttpRequest, response: HttpResponseBase, seconds: float) -> None:
    """Count an answer. Files and addresses that lead nowhere have no view; what clients call a method is
    not repeated.
    """
    view = request.resolver_match.view_name if request.resolver_match else "none"
    method = request.method if request.method in METHODS else "other"
    LATENCY.labels(view, method).observe(seconds)
    RESPONSES.labels(response.status_code, view, method).inc()
    if hasattr(request, "was_kept"):
        PUBLIC_PAGES.labels("yes" if request.was_kept else "no").inc()


@dataclass(frozen=True)
class Figure:
    """A number of the moment: `read` gives it, or those of each value of `label`."""

    name: str
    words: str
    read: Callable[[], float | Mapping[str, float]]
    label: str = ""


def mails() -> dict[str, int]:
    """How many emails stand how; each status is there."""
    counts = OutgoingMail.objects.order_by().values_list("status").annotate(Count("pk"))
    return dict.fromkeys(OutgoingMail.Status.values, 0) | dict(counts)


FIGURES = [
    Figure("portal_info", "The version that runs.", lambda: {__version__: 1}, "version"),
    Figure(
        "portal_check_state",
        "What /healthz/full checks: 0 is well, 1 a warning, 2 a fault.",
        lambda: {finding.check: finding.state for finding in findings(WATCHED)},
        "check",
    ),
    Figure("portal_mails", "Emails by status.", mails, "status"),
    Figure(
        "portal_mail_queue_age_seconds", "How long the oldest due email waits.", lambda: queue_age().total_seconds()
    ),
]


class Figures(Collector):
    """All figures, as Prometheus wants them; without the database only that it is away."""

    def collect(self) -> Iterator[GaugeMetricFamily]:
        answers = database().state != State.FAULT
        yield GaugeMetricFamily("portal_database_up", "Whether the database answers.", answers)
        for figure in FIGURES if answers else ():
            gauge = GaugeMetricFamily(figure.name, figure.words, labels=[figure.label] if figure.label else [])
            value = figure.read()
            for label, number in value.items() if isinstance(value, Mapping) else [("", value)]:
                gauge.add_metric([label] if figure.label else [], number)
            yield gauge


def metrics(request: HttpRequest) -> HttpResponse:
    """Of the requests those that all processes of this web server have answered since its start."""
    requests, figures = REGISTRY, CollectorRegistry()
    if "PROMETHEUS_MULTIPROC_DIR" in os.environ:
        requests = CollectorRegistry()
        MultiProcessCollector(requests)
    figures.register(Figures())
    return HttpResponse(generate_latest(requests) + generate_latest(figures), content_type=CONTENT_TYPE_LATEST)
