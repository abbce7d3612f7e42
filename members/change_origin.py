"""Says where a change in a history was made, by the URL of the request that its context records."""

from collections.abc import Mapping

from django.conf import settings
from django.db.models import Q
from django.urls import reverse, translate_url


def was_made_at_desk(metadata: Mapping[str, object]) -> bool:
    """Return whether the change with this context was made on one of the desk's pages."""
    return str(metadata.get("url", "")).startswith(reverse("admin:index"))


def made_in_members_own_form_q() -> Q:
    """Return a condition for history rows: the change was made in a member's form under “My organisation”."""
    path = reverse("my-organisation")
    prefixes = "|".join(translate_url(path, language) for language, _name in settings.LANGUAGES)
    return Q(pgh_context__metadata__url__regex=f"^({prefixes})[^/]+/$")
