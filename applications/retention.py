"""Retention rules that erase old drafts and contact data. `cluster_portal/operations/retention.py` runs them.

In this module, `kept` is the retention period.
"""

from datetime import timedelta

from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from applications import emails
from applications.models import Application, Attachment, Revision, Status
from applications.privacy import NO_CONTACT
from cluster_portal.operations.retention import Rule

# The applicant is warned this long before a draft is erased.
WARNING_BEFORE_ERASURE = timedelta(days=7)


def old_drafts(kept: timedelta) -> QuerySet[Application]:
    return Application.objects.filter(status=Status.DRAFT, updated_at__lt=timezone.now() - kept)


def drafts_to_erase(kept: timedelta) -> QuerySet[Application]:
    """Return the drafts that have been unchanged for longer than the period `kept` and may be deleted now.

    A draft is included only if its applicant was warned at least a week ago and has not saved it since.
    """
    return old_drafts(kept).filter(
        expiry_told_at__gte=F("updated_at"), expiry_told_at__lte=timezone.now() - WARNING_BEFORE_ERASURE
    )


@transaction.atomic
def erase_drafts(kept: timedelta) -> int:
    """Delete the drafts that have been unchanged for longer than the period `kept`, and return how many there were.

    A draft is deleted only if its applicant was warned at least a week ago. The rows are locked first, so a draft that
    its applicant saves at the same moment is not deleted.
    """
    drafts = list(drafts_to_erase(kept).select_for_update().values_list("pk", flat=True))
    Application.objects.filter(pk__in=drafts).delete()
    return len(drafts)


def warn_of_erasure(kept: timedelta) -> None:
    """Email a warning to each applicant whose draft will be erased in a week. `kept` is the retention period."""
    not_warned = Q(expiry_told_at=None) | Q(expiry_told_at__lt=F("updated_at"))
    for draft in old_drafts(kept - WARNING_BEFORE_ERASURE).filter(not_warned).select_related("applicant"):
        # The key allows only one warning until the draft is changed again.
        key = f"{draft.topic}:draft_expires:{draft.updated_at.isoformat()}"
        emails.queue_application_email(draft, "draft_expires", [emails.recipient_for_user(draft.applicant)], key=key)
        # Unlike save(), update() leaves `updated_at` unchanged.
        Application.objects.filter(pk=draft.pk).update(expiry_told_at=timezone.now())


def _applications_with_old_contacts(kept: timedelta) -> QuerySet[Application]:
    """Return the finished applications older than the period `kept` that still have contact data or files to erase."""
    old = Application.objects.filter(updated_at__lt=timezone.now() - kept, submitted_at__isnull=False)
    ended = old.exclude(pk__in=Application.objects.open().values("pk"))
    has_contact = ~Q(**NO_CONTACT)
    has_files_to_erase = Q(pk__in=Attachment.objects.values("application")) & ~Q(status=Status.ADMITTED)
    return ended.filter(has_contact | has_files_to_erase)


@transaction.atomic
def erase_contacts(kept: timedelta) -> int:
    """Erase the contact person from applications that ended more than `kept` ago, and return their number.

    Attachments are deleted too, unless the organisation was admitted. The application and its history remain.
    """
    ended = list(_applications_with_old_contacts(kept).select_for_update().values_list("pk", flat=True))
    Attachment.objects.filter(application__in=ended).exclude(application__status=Status.ADMITTED).delete()
    Revision.objects.filter(application__in=ended).forget_contact()
    return Application.objects.filter(pk__in=ended).update(**NO_CONTACT)


RULES = [
    Rule(
        name="drafts",
        title=_("Drafts of applications"),
        effect=_("The applicant gets an email a week before and can keep the draft by opening and saving it."),
        days=180,
        least=60,
        most=730,
        count=lambda kept: drafts_to_erase(kept).count(),
        erase=erase_drafts,
        warn=warn_of_erasure,
    ),
    Rule(
        name="contacts",
        title=_("Contact persons and files in applications that have ended"),
        effect=_("What the organisation wrote, the decision and the history stay; so do the files of members."),
        days=1095,
        least=365,
        most=3650,
        count=lambda kept: _applications_with_old_contacts(kept).count(),
        erase=erase_contacts,
    ),
]
