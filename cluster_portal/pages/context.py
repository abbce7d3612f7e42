"""What every template may use."""

from django.conf import settings
from django.contrib.auth.models import AnonymousUser
from django.db.models import Subquery
from django.http import HttpRequest
from django.urls import translate_url
from django.utils import translation
from django.utils.encoding import escape_uri_path
from django.utils.functional import SimpleLazyObject

from cluster_portal.base.addresses import address
from cluster_portal.identity.current import at_hand
from members.directory.picture import SIZE
from members.permissions import Roles
from news.models import Post


def portal(request: HttpRequest) -> dict:
    """`cluster`, `demo`, `mail_leaves`, `site_url`, `canonical_url`, `roles`, `has_events`, `language_links` as (code,
    name, path, is_current), and `shared_picture` as (path, width, height), which a page may have of its own.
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
        "has_events": SimpleLazyObject(lambda: _has_events(request)),
        "roles": SimpleLazyObject(lambda: Roles(request.user)),
    }


def events_are_for_members() -> Subquery:
    """True if all events and calls are for members only, false if one is public, and null if there is none."""
    posts = Post.objects.live().events_and_calls()
    return Subquery(posts.order_by("members_only").values("members_only")[:1])


def _has_events(request: HttpRequest) -> bool:
    """Whether the menu leads to the events. A request that was refused early has no user."""
    are_for_members = getattr(at_hand(), "events_are_for_members", None)
    if not are_for_members:
        return are_for_members is not None
    user = getattr(request, "user", AnonymousUser())
    return user.is_authenticated and Post.objects.visible_to(user).events_and_calls().exists()
