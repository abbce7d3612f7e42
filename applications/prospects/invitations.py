"""The texts with which the coordinator invites a prospect. She sends them herself: the portal emails no prospect."""

from dataclasses import dataclass
from urllib.parse import quote, urlencode

from django.conf import settings
from django.template.loader import render_to_string
from django.utils import translation

from applications.models import Prospect
from cluster_portal.identity.current import identity
from news.models import Post


@dataclass(frozen=True)
class Invitation:
    """An invitation to an `event` or, without one, to apply."""

    event: Post | None
    to: str
    subject: str
    text: str

    @property
    def mailto_url(self) -> str:
        # RFC 6068 wants a carriage return in each line break, and no plus sign for a space.
        query = urlencode({"subject": self.subject, "body": self.text.replace("\n", "\r\n")}, quote_via=quote)
        return f"mailto:{quote(self.to, safe='@')}?{query}"


def prepare_invitations(prospect: Prospect) -> list[Invitation]:
    """Return an open prospect's invitation to apply, and then that to the next event for which a guest can register."""
    if prospect.has_declined or not prospect.is_linkable:
        return []
    for_guests = Post.objects.published().upcoming().filter(admits_guests=True, invited_area=None)
    events = [event for event in for_guests if event.is_open]
    return [_prepare_invitation(prospect, event) for event in [None, *events[:1]]]


def _prepare_invitation(prospect: Prospect, event: Post | None) -> Invitation:
    context = {"prospect": prospect, "event": event, "site": settings.SITE_URL, "cluster": identity()}
    with translation.override(prospect.language):
        letter = render_to_string(f"applications/prospects/invitation_{prospect.language}.txt", context)
    subject, text = letter.strip().split("\n\n", maxsplit=1)
    return Invitation(event, prospect.email, subject, text)
