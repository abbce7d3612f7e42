"""Prometheus metrics: request statistics from each web server process, and gauges that are read on demand.

The request metrics have the same names as in django-prometheus, so that its dashboards work. That package is not used
because its middleware takes ten times as long.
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
from cluster_portal.operations.checks import WATCHED, State, run_health_checks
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


def record_response(request: HttpRequest, response: HttpResponseBase, seconds: float) -> None:
    """Add a response and its duration to the request metrics."""
    # Static files and unknown URLs have no view.
    view = "none"
    if request.resolver_match:
        view = request.resolver_match.view_name
    # Clients can send any method name, which must not become a label.
    method = request.method if request.method in METHODS else "other"
    LATENCY.labels(view, method).observe(seconds)
    RESPONSES.labels(response.status_code, view, method).inc()
    if hasattr(request, "page_cache_hit"):
        PUBLIC_PAGES.labels("yes" if request.page_cache_hit else "no").inc()


@dataclass(frozen=True)
class Gauge:
    """A Prometheus gauge that is read on every scrape. `words` is its help text.

    `read` returns a single number. If the gauge has a `label`, it returns a number for each value of that label
    instead.
    """

    name: str
    words: str
    read: Callable[[], float | Mapping[str, float]]
    label: str = ""


def email_counts() -> dict[str, int]:
    """Return the number of emails with each status, including the statuses that have none."""
    counts = OutgoingMail.objects.order_by().values_list("status").annotate(Count("pk"))
    return dict.fromkeys(OutgoingMail.Status.values, 0) | dict(counts)


FIGURES = [
    Gauge(name="portal_info", words="The version that runs.", read=lambda: {__version__: 1}, label="version"),
    Gauge(
        name="portal_check_state",
        words="What /healthz/full checks: 0 is well, 1 a warning, 2 a fault.",
        read=lambda: {finding.check: finding.state for finding in run_health_checks(WATCHED)},
        label="check",
    ),
    Gauge(name="portal_mails", words="Emails by status.", read=email_counts, label="status"),
    Gauge(
        name="portal_mail_queue_age_seconds",
        words="How long the oldest due email waits.",
        read=lambda: queue_age().total_seconds(),
    ),
]


def read_gauge(figure: Gauge) -> GaugeMetricFamily:
    value = figure.read()
    if not isinstance(value, Mapping):
        return GaugeMetricFamily(figure.name, figure.words, value=value)
    gauge = GaugeMetricFamily(figure.name, figure.words, labels=[figure.label])
    for label_value, number in value.items():
        gauge.add_metric([label_value], number)
    return gauge


class FigureCollector(Collector):
    """A Prometheus collector for `FIGURES`. If the database is down, it reports only that."""

    def collect(self) -> Iterator[GaugeMetricFamily]:
        database_is_up = database().state != State.FAULT
        yield GaugeMetricFamily("portal_database_up", "Whether the database answers.", value=database_is_up)
        if database_is_up:
            for figure in FIGURES:
                yield read_gauge(figure)


def metrics(request: HttpRequest) -> HttpResponse:
    """Serve all metrics in Prometheus's format. Request counts cover all web server processes since their start."""
    request_registry = REGISTRY
    if "PROMETHEUS_MULTIPROC_DIR" in os.environ:
        request_registry = CollectorRegistry()
        MultiProcessCollector(request_registry)
    figure_registry = CollectorRegistry()
    figure_registry.register(FigureCollector())
    body = generate_latest(request_registry) + generate_latest(figure_registry)
    return HttpResponse(body, content_type=CONTENT_TYPE_LATEST)
