"""What the welcome email tells a new member to do next: come to an event, await the fee, and call with questions."""

from django.utils.translation import gettext as _

from cluster_portal.identity.current import identity
from cluster_portal.mail.kinds import Context
from news.models import Post


def next_event_with_free_places() -> Post | None:
    """Return the soonest event for all members that still has a place, or None. It may be hidden from the public."""
    for event in Post.objects.live().upcoming().filter(invited_area=None).with_places_taken():
        if event.is_open and event.free_places() != 0:
            return event
    return None


def event_invitation_sentence(context: Context) -> str:
    event = context["event"]
    if event is None:
        return ""
    return _("Come to our next event, “%(title)s”: %(when)s.") % {"title": event.title, "when": event.when}


def event_path(context: Context) -> str:
    event = context["event"]
    if event is None:
        return ""
    return event.url_for_readers


def fee_sentence(context: Context) -> str:
    """Return the sentence that announces the payment notice, or an empty string. The amount may still change."""
    if not context.get("has_fee"):
        return ""
    return _("We will send the payment notice for your membership fee separately.")


def contact_sentence(context: Context) -> str:
    cluster = identity()
    ways = []
    if cluster.contact_phone:
        ways.append(cluster.contact_phone.as_international)
    if cluster.contact_email:
        ways.append(cluster.contact_email)
    if not ways:
        return ""
    if not cluster.contact_person:
        return _("If you have questions, the coordinator will help you: %(ways)s.") % {"ways": ", ".join(ways)}
    sentence = _("If you have questions, %(name)s will help you: %(ways)s.")
    return sentence % {"name": cluster.contact_person, "ways": ", ".join(ways)}
