"""What of applications is not kept for ever: see `operations/retention.py`."""

from datetime import timedelta

from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from applications import emails
from applications.models import Application, Attachment, Revision, Status
from cluster_portal.operations.retention import Rule

NOTICE = timedelta(days=7)  # between the email about a draft and its erasure


def old_drafts(kept: timedelta) -> QuerySet[Application]:
    """Drafts that nobody has touched for so long."""
    return Application.objects.filter(status=Status.DRAFT, updated_at__lt=timezone.now() - kept)


def to_erase(kept: timedelta) -> QuerySet[Application]:
    """Of these, those whose applicants were told a week ago, and have not come back since."""
    return old_drafts(kept).filter(expiry_told_at__gte=F("updated_at"), expiry_told_at__lte=timezone.now() - NOTICE)


@transaction.atomic
def erase_drafts(kept: timedelta) -> int:
    """Under a lock: a draft that its applicant saves at this moment stays."""
    drafts = list(to_erase(kept).select_for_update().values_list("pk", flat=True))
    Application.objects.filter(pk__in=drafts).delete()
    return len(drafts)


def tell_of_erasure(kept: timedelta) -> None:
    """Tell the applicants of drafts that will be erased in a week, each once."""
    untold = Q(expiry_told_at=None) | Q(expiry_told_at__lt=F("updated_at"))
    for draft in old_drafts(kept - NOTICE).filter(untold).select_related("applicant"):
        key = f"{draft.topic}:draft_expires:{draft.updated_at.isoformat()}"  # once, until it is changed
        emails.queue(draft, "draft_expires", [emails.recipient(draft.applicant)], key=key)
        Application.objects.filter(pk=draft.pk).update(expiry_told_at=timezone.now())  # its own time of change stays


def old_contacts(kept: timedelta) -> QuerySet[Application]:
    """Applications that ended so long ago and still have the contact person or files."""
    ended = Application.objects.filter(updated_at__lt=timezone.now() - kept, submitted_at__isnull=False).exclude(
        pk__in=Application.objects.open().values("pk")
    )
    has_files = Q(pk__in=Attachment.objects.values("application"))
    return ended.filter(
        ~Q(contact_name="", contact_email="", contact_phone="") | has_files & ~Q(status=Status.ADMITTED)
    )


@transaction.atomic
def erase_contacts(kept: timedelta) -> int:
    """The contact person goes, and the files of who was not admitted; the application and its history stay."""
    ended = list(old_contacts(kept).select_for_update().values_list("pk", flat=True))
    Attachment.objects.filter(application__in=ended).exclude(application__status=Status.ADMITTED).delete()
    Revision.objects.filter(application__in=ended).forget_contact()
    return Application.objects.filter(pk__in=ended).update(contact_name="", contact_email="", contact_phone="")


RULES = [
    Rule(
        "drafts",
        _("Drafts of applications"),
        _("The applicant gets an email a week before and can keep the draft by opening and saving it."),
        180,
        60,
        730,
        lambda kept: to_erase(kept).count(),
        erase_drafts,
        tell_of_erasure,
    ),
    Rule(
        "contacts",
        _("Contact persons and files in applications that have ended"),
        _("What the organisation wrote, the decision and the history stay; so do the files of members."),
        1095,
        365,
        3650,
        lambda kept: old_contacts(kept).count(),
        erase_contacts,
    ),
]
