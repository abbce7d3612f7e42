"""What the news keep of people, for the download of their data and its erasing; and for how long."""

from datetime import timedelta

from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.erased import FORGOTTEN
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.outbox import forget_mails
from cluster_portal.operations.retention import Rule
from members.privacy.tables import Excerpt, PersonalDataTable, addressed, addresses
from news.calls import upkeep
from news.events import forgetting
from news.events.registering import erase
from news.models import CallAnswer, Registration
from news.respondents import Respondent


def old_registrations(kept: timedelta) -> QuerySet[Registration]:
    """Those for events that ended so long ago, as far as they still name somebody."""
    before = timezone.now() - kept
    is_old = Q(post__ends_at__lt=before) | Q(post__is_event=False, created_at__lt=before)
    return Registration.objects.filter(is_old).exclude(name="")


def old_answers(kept: timedelta) -> QuerySet[CallAnswer]:
    """Likewise those to calls whose last day was so long ago."""
    before = timezone.now() - kept
    is_old = Q(post__answer_by__lt=before.date()) | Q(post__is_call=False, changed_at__lt=before)
    return CallAnswer.objects.filter(is_old).exclude(email="", text="")


def erase_old(kept: timedelta) -> int:
    """The outbox forgets to whom it wrote so long ago as well, also about posts that have been deleted."""
    mails = OutgoingMail.objects.filter(Q(series__startswith="event:") | Q(series__startswith="call:"))
    forget_mails(mails.filter(created_at__lt=timezone.now() - kept), FORGOTTEN)
    return erase(old_registrations(kept)) + upkeep.erase(old_answers(kept))


def forget(address: str) -> int:
    """For a guest or a member's contact person, who has no account to erase."""
    person = Respondent(address.lower())
    registrations = forgetting.forget([person.email], person.known_name())
    return registrations + upkeep.erase(CallAnswer.objects.filter(email=person.email))


TABLES = [
    PersonalDataTable(
        "registrations",
        "news.Registration",
        _("Your registrations for events"),
        "created_at post__title_lt name email member__name organisation status attended",
        addressed("email"),
        erase=lambda user: forgetting.forget(addresses(user), user.get_full_name()),
        effects=lambda user: forgetting.effects(addresses(user), user.get_full_name()),
    ),
    PersonalDataTable(
        "call_answers",
        "news.CallAnswer",
        _("Your answers to calls"),
        "changed_at post__title_lt member__name name email text is_shared is_withdrawn",
        addressed("email"),
        erase=lambda user: upkeep.erase(CallAnswer.objects.filter(addressed("email")(user))),
    ),
]
OF_MEMBER = Excerpt(
    "call_answers",
    "news.CallAnswer",
    _("Answers to calls"),
    "changed_at post__title_lt text is_shared is_withdrawn",
    "member",
)
WHY = "Who is to email a post to the members is in no history, and forgotten once it is done."
WITHOUT_PERSONAL_DATA = {
    **dict.fromkeys(["news.Post", "news.PostEvent"], WHY),
    "news.Document": "A file of the coordinator's, who takes it off its post.",
}
RULES = [
    Rule(
        "registrations",
        _("Registrations for events and answers to calls"),
        _(
            "Counted from the end of the event or call. Names, addresses and answers are erased; which members took"
            " part stays."
        ),
        730,
        30,
        3650,
        lambda kept: old_registrations(kept).count() + old_answers(kept).count(),
        erase_old,
    )
]
