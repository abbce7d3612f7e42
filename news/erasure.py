"""What the news keep of people, for the download of their data and its erasing; and for how long."""

from datetime import timedelta

from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.erased import FORGOTTEN
from cluster_portal.mail.outbox import forget_mails
from cluster_portal.operations.retention import Rule
from members.privacy.tables import Kept, addressed
from news.events import emails
from news.events.registering import erase
from news.models import Registration


def old_registrations(kept: timedelta) -> QuerySet[Registration]:
    """Those for events that ended so long ago, as far as they still name somebody."""
    before = timezone.now() - kept
    is_old = Q(post__ends_at__lt=before) | Q(post__is_event=False, created_at__lt=before)
    return Registration.objects.filter(is_old).exclude(name="")


def erase_old(kept: timedelta) -> int:
    """The outbox forgets to whom it wrote so long ago as well, also about events that have been deleted."""
    forget_mails(emails.mails_to_registered().filter(created_at__lt=timezone.now() - kept), FORGOTTEN)
    return erase(old_registrations(kept))


def forget(address: str) -> int:
    """For a guest, who has no account to erase."""
    return erase(Registration.objects.filter(email=address.lower()))


TABLES = [
    Kept(
        "registrations", "news.Registration", _("Your registrations for events"),
        "created_at post__title_lt name email member__name organisation status attended", addressed("email"),
        erase=lambda user: erase(Registration.objects.filter(addressed("email")(user))),
    )
]  # fmt: skip
WHY = "Who is to email a post to the members is in no history, and forgotten once it is done."
WITHOUT_PERSONAL_DATA = dict.fromkeys(["news.Post", "news.PostEvent"], WHY)
RULES = [
    Rule(
        "registrations", _("Registrations for events"),
        _("Counted from the end of the event. Names and addresses are erased; how many came, and from which members, stays."),
        730, 30, 3650, lambda kept: old_registrations(kept).count(), erase_old,
    )
]  # fmt: skip
