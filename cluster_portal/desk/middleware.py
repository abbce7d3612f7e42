"""Middleware that selects the language of the desk."""

from django.http import HttpRequest
from django.utils import translation
from django.utils.deprecation import MiddlewareMixin


class AdminLanguageMiddleware(MiddlewareMixin):
    """Activate the logged-in user's language on the desk, whose URLs have no language prefix."""

    def process_request(self, request: HttpRequest) -> None:
        if request.path_info.startswith("/admin/") and request.user.is_authenticated:
            translation.activate(request.user.language)
            request.LANGUAGE_CODE = request.user.language
