"""What whoever watches the portal asks: whether it works, for load balancers in a word and for whoever runs it in full,
and `metrics.py`.
"""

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
from cluster_portal.operations import metrics
from cluster_portal.operations.checks import WATCHED, State, findings, worst
from cluster_portal.operations.checks.database import database

logger = logging.getLogger(__name__)
# What a proxy adds to a request: it then comes from somewhere else, even if the proxy is on this machine.
OF_PROXIES = {
    "HTTP_FORWARDED",
    "HTTP_VIA",
    "HTTP_X_FORWARDED_FOR",
    "HTTP_X_FORWARDED_HOST",
    "HTTP_X_FORWARDED_PROTO",
    "HTTP_X_REAL_IP",
}
HERE = {"127.0.0.1", "::1", ""}  # the last by a socket of this machine


@cache_control(no_store=True)
def healthz(request: HttpRequest) -> JsonResponse:
    """200 when the database answers, else 503; without Redis and the workers pages work all the same."""
    finding = database()
    if finding.state == State.FAULT:
        logger.error("the database %s", finding.found)
        return JsonResponse({"status": "down"}, status=503)
    return JsonResponse({"status": "ok"})


def for_watchers(view: Callable[[HttpRequest], HttpResponse]) -> Callable[[HttpRequest], HttpResponse]:
    """Answers whoever asks on this machine, without a proxy, and whoever has the token."""

    @cache_control(no_store=True)
    @wraps(view)
    def answer(request: HttpRequest) -> HttpResponse:
        is_here = request.META["REMOTE_ADDR"] in HERE and OF_PROXIES.isdisjoint(request.META)
        token = f"Bearer {settings.HEALTH_TOKEN}" if settings.HEALTH_TOKEN else ""
        if is_here or (token and constant_time_compare(request.headers.get("Authorization", ""), token)):
            return view(request)
        words = "Only from the portal’s own machine, or with HEALTH_TOKEN as a bearer token.\n"
        return HttpResponseForbidden(words, content_type="text/plain; charset=utf-8")

    return answer


def full(request: HttpRequest) -> JsonResponse:
    """What is checked often, each with its state; 503 where one of them is a fault."""
    found = list(findings(WATCHED))
    state = worst(found)
    answer = {
        "status": state.name.lower(),
        "version": __version__,
        "release": settings.BASE_DIR.name,
        "checks": {finding.check: finding.as_json() for finding in found},
    }
    return JsonResponse(answer, status=503 if state == State.FAULT else 200, json_dumps_params={"ensure_ascii": False})


urlpatterns = [
    path("healthz", healthz, name="healthz"),
    path("healthz/full", for_watchers(full), name="healthz-full"),
    path("metrics", for_watchers(metrics.metrics), name="metrics"),
]
VIEWS = {f"/{address.pattern}": address.callback for address in urlpatterns}


def monitoring(get_response: Callable[[HttpRequest], HttpResponseBase]) -> Callable[[HttpRequest], HttpResponseBase]:
    """The first middleware answers whoever watches, and measures all other answers. Load balancers and Prometheus name
    any host and know no https: no other one may refuse or redirect them.
    """

    def answer(request: HttpRequest) -> HttpResponseBase:
        if view := VIEWS.get(request.path):
            return view(request)
        begun = perf_counter()
        response = get_response(request)
        metrics.count(request, response, perf_counter() - begun)
        return response

    return answer
