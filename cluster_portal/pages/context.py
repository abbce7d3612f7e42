"""What every template may use."""

from django.conf import settings
from django.http import HttpRequest
from django.urls import translate_url
from django.utils import translation
from django.utils.encoding import escape_uri_path
from django.utils.functional import SimpleLazyObject

from cluster_portal.base.addresses import address
from cluster_portal.identity.current import at_hand
from members.directory.picture import SIZE
from members.permissions import Roles


def portal(request: HttpRequest) -> dict:
    """`cluster`, `demo`, `mail_leaves`, `site_url`, `canonical_url`, `roles`, `language_links` as (code, name, path,
    is_current), and `shared_picture` as (path, width, height), which a page may have of its own.
    """
    current, path = translation.get_language(), request.get_full_path()
    links = [
        (
            code,
            translation.get_language_info(code)["name_local"],
            path if code == current else translate_url(path, code),
            code == current,
        )
        for code, _name in settings.LANGUAGES
    ]
    return {
        "cluster": at_hand(),
        "demo": settings.DEMO,
        "mail_leaves": bool(settings.EMAIL_URL),
        "site_url": settings.SITE_URL,
        "canonical_url": settings.SITE_URL + escape_uri_path(request.path),
        "language_links": links,
        "shared_picture": (address("picture"), *SIZE),
        "roles": SimpleLazyObject(lambda: Roles(request.user)),
    }
