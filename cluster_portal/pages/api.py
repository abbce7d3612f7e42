"""The public, read-only API for the member directory, the news and the events."""

from collections.abc import Callable
from functools import wraps
from typing import Any

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from ninja import NinjaAPI
from ninja.openapi.schema import OpenAPISchema

from cluster_portal.base.required import require_not_none
from cluster_portal.identity.current import identity
from cluster_portal.page_cache.pages import public_page
from members.directory.api import MemberFilters
from members.directory.api import router as members_router
from news.api import router as news_router


class PublicAPI(NinjaAPI):
    """A NinjaAPI whose views need no log-in, answer HEAD requests and use the page cache."""

    @property
    def urls(self) -> tuple:
        """Return (URL patterns, app name, namespace) for the API.

        Each view is changed so that it needs no log-in, uses the page cache and also answers HEAD requests.
        """
        patterns, app_name, namespace = super().urls
        for pattern in patterns:
            view = allow_head(require_not_none(pattern.callback))
            pattern.callback = view
            # This is what `login_not_required` sets for LoginRequiredMiddleware.
            vars(view)["login_required"] = False
            public_page(*MemberFilters.model_fields)(view)
        return patterns, app_name, namespace

    def get_openapi_schema(self, **options: Any) -> OpenAPISchema:
        """Return the OpenAPI schema, with the cluster's details and the error responses that Ninja leaves out."""
        schema = super().get_openapi_schema(**options)
        cluster = identity()
        licence = cluster.get_licence()
        schema["info"]["description"] = (
            f"{cluster.name}: members, news and events. Open to everyone; nothing can be changed here."
        )
        schema["servers"] = [{"url": settings.SITE_URL}]
        schema["info"]["license"] = {"name": licence.label, "url": licence.url}
        for path, operations in schema["paths"].items():
            errors = {"422": "A value that is not known here, or not allowed"}
            has_path_parameter = "{" in path
            if has_path_parameter:
                errors["404"] = "There is none"
            for operation in operations.values():
                for status, description in errors.items():
                    operation["responses"][status] = error_response_schema(description)
        return schema


def allow_head(view: Callable[..., HttpResponse]) -> Callable[..., HttpResponse]:
    """Wrap a GET-only Ninja view so that it also answers HEAD requests. The web server drops the body."""

    @wraps(view)
    def wrapper(request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        method = request.method
        if method == "HEAD":
            request.method = "GET"
        try:
            return view(request, *args, **kwargs)
        finally:
            request.method = method

    return wrapper


def error_response_schema(description: str) -> dict[str, Any]:
    """Return the OpenAPI description of an error response, whose JSON body gives the reason in `detail`."""
    content = {"type": "object", "properties": {"detail": {}}, "required": ["detail"]}
    return {"description": description, "content": {"application/json": {"schema": content}}}


api = PublicAPI(
    # Client generators name their package after this title, so it must not depend on the cluster.
    title="Cluster portal API",
    version="1",
    docs_url=None,
    openapi_url="/openapi.json",
)
api.add_router("", members_router)
api.add_router("", news_router)
