"""The links with which a post's overview says what to do next."""

from typing import NamedTuple

from django.urls import reverse
from django.utils.translation import gettext as _

from cluster_portal.base.dates import day_in_words
from news.mail.inviting import InvitationsSent
from news.models import Post
from news.tasks import is_about_to_be_announced


class Action(NamedTuple):
    """A link to something that the coordinator is likely to do next. `icon` names a Lucide icon."""

    label: str
    url: str
    icon: str
    hint: str = ""


def invite_action(post: Post, invited: InvitationsSent) -> Action | None:
    """Return the action that sends the first or another invitation.

    Return None if nobody can register or answer, or if the emails of the publication are about to be queued.
    """
    if post.is_hidden or not post.kind.is_inviting:
        return None
    if not invited.people and is_about_to_be_announced(post):
        return None
    url = reverse("admin:news_post_invite", args=[post.pk])
    if not invited.people:
        return Action(_("Send the invitation"), url, "send")
    hint = _("Last invitation: %(day)s") % {"day": day_in_words(invited.last_at)}
    return Action(_("Invite again"), url, "send", hint)
