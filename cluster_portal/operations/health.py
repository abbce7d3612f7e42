"""The monitoring endpoints: `/healthz` for load balancers, and `/healthz/full` and `/metrics` for operators."""

import logging
from collections.abc import Callable
from functools import wraps
from time import perf_counter

from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseForbidden, JsonResponse
from django.http.response import HttpResponseBase
from django.urls import path
from django.utils.crypto import constant_time_compare
from django.views.decorators.cache import cache_control

from cluster_portal import __version__
from cluster_portal.base.locality import is_local_request
from cluster_portal.operations import metrics
from cluster_portal.operations.checks import WATCHED, State, run_health_checks, worst_state
from cluster_portal.operations.checks.database import database

logger = logging.getLogger(__name__)


@cache_control(no_store=True)
def healthz(request: HttpRequest) -> JsonResponse:
    """Return 200 if the database is reachable, or else 503. Pages work without Redis and the workers."""
    finding = database()
    if finding.state == State.FAULT:
        logger.error("the database %s", finding.found)
        return JsonResponse({"status": "down"}, status=503)
    return JsonResponse({"status": "ok"})


def has_health_token(request: HttpRequest) -> bool:
    if not settings.HEALTH_TOKEN:
        return False
    return constant_time_compare(request.headers.get("Authorization", ""), f"Bearer {settings.HEALTH_TOKEN}")


def local_or_token_required(view: Callable[[HttpRequest], HttpResponse]) -> Callable[[HttpRequest], HttpResponse]:
    """Restrict a view to direct requests from this machine and to requests with HEALTH_TOKEN."""

    @cache_control(no_store=True)
    @wraps(view)
    def wrapper(request: HttpRequest) -> HttpResponse:
        if is_local_request(request) or has_health_token(request):
            return view(request)
        message = "Only from the portal’s own machine, or with HEALTH_TOKEN as a bearer token.\n"
        return HttpResponseForbidden(message, content_type="text/plain; charset=utf-8")

    return wrapper


def healthz_full(request: HttpRequest) -> JsonResponse:
    """Run the quick health checks and return their results as JSON, with status 503 if one finds a fault."""
    found = list(run_health_checks(WATCHED))
    state = worst_state(found)
    body = {
        "status": state.name.lower(),
        "version": __version__,
        "release": settings.BASE_DIR.name,
        "checks": {finding.check: finding.as_json() for finding in found},
    }
    status = 503 if state == State.FAULT else 200
    return JsonResponse(body, status=status, json_dumps_params={"ensure_ascii": False})


urlpatterns = [
    path("healthz", healthz, name="healthz"),
    path("healthz/full", local_or_token_required(healthz_full), name="healthz-full"),
    path("metrics", local_or_token_required(metrics.metrics), name="metrics"),
]
VIEWS_BY_PATH = {f"/{url.pattern}": url.callback for url in urlpatterns}


def monitoring(get_response: Callable[[HttpRequest], HttpResponseBase]) -> Callable[[HttpRequest], HttpResponseBase]:
    """Return middleware that answers the monitoring URLs itself, and records metrics for all other requests.

    It must come first. Load balancers and Prometheus use plain HTTP and arbitrary Host headers, which later middleware
    would redirect or reject.
    """

    def middleware(request: HttpRequest) -> HttpResponseBase:
        if view := VIEWS_BY_PATH.get(request.path):
            return view(request)
        started_at = perf_counter()
        response = get_response(request)
        metrics.record_response(request, response, seconds=perf_counter() - started_at)
        return response

    return middleware
