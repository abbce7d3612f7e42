"""The outbox's entries on the desk's start page: delivery problems, a checklist item and search results."""

from datetime import timedelta

from django.db.models import Exists, Min, Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base import erased
from cluster_portal.base.dates import day_in_words
from cluster_portal.country.lt.word_forms import search_filter
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.desk.rows import Source, join_with_dots
from cluster_portal.desk.start_page import Item, Part
from cluster_portal.identity.models import Identity
from cluster_portal.mail.delivery import is_sending_configured
from cluster_portal.mail.models import OutgoingMail, Stoppage
from cluster_portal.mail.topics import emails_hidden_from

PAGE = "admin:mail_outgoingmail_change"
LIST = "admin:mail_outgoingmail_changelist"
EMAIL_LATE_AFTER = timedelta(minutes=10)


def search_emails(query: str) -> QuerySet:
    """Return the emails that match by their subject or recipient, unless the recipient has been erased."""
    # Hundreds of emails share a subject. Filtering by an aggregate makes PostgreSQL search each subject only once.
    subjects = OutgoingMail.objects.order_by().values("subject").annotate(shared=Min("subject"))
    has_subject = Q(subject__in=subjects.filter(search_filter(query, "shared")).values("subject"))
    return OutgoingMail.objects.exclude(to__endswith=f"@{erased.DOMAIN}").filter(has_subject | Q(to__icontains=query))


def delivery_problems() -> dict[str, object]:
    """Return whether emails are late, no mail server is configured, or the server accepts nothing.

    The result is empty if all is well.
    """
    late = OutgoingMail.objects.filter(status="queued", created_at__lt=timezone.now() - EMAIL_LATE_AFTER)
    problems: dict[str, object] = {
        "late": late.count(),
        "goes_nowhere": not is_sending_configured(),
        "stoppage": Stoppage.objects.first(),
    }
    if problems["late"] and not problems["stoppage"]:
        problems["last_answer"] = late.awaiting_retry().values_list("error", flat=True).first()
    return {name: problem for name, problem in problems.items() if problem}


PARTS = [Part("admin/mail/attention.html", delivery_problems, DeskArea.SETTINGS)]
WAITING = [
    Source(
        name="emails-failed",
        title=_("Resend or delete the failed emails"),
        records=lambda person: OutgoingMail.objects.filter(status="failed").exclude(emails_hidden_from(person)),
        page=PAGE,
        label="to",
        row_title=_("Resend or delete a failed email to %(name)s"),
        describe=lambda row: join_with_dots(row.details["subject"], row.age),
        details={"subject": "subject"},
        whole_list=f"{LIST}?status__exact=failed",
        icon="mail-x",
    ),
    Source(
        name="emails-uncertain",
        title=_("Check whether emails arrived"),
        records=lambda person: OutgoingMail.objects.filter(status="uncertain").exclude(emails_hidden_from(person)),
        page=PAGE,
        label="to",
        row_title=_("Check whether an email reached %(name)s"),
        describe=lambda row: join_with_dots(row.details["subject"], row.age),
        details={"subject": "subject"},
        whole_list=f"{LIST}?status__exact=uncertain",
        icon="mail-warning",
    ),
    Source(
        name="contact-email",
        title=_("Enter the cluster’s contact email"),
        # Until an email has left, the checklist alone asks for it.
        records=lambda person: Identity.objects.filter(
            Exists(OutgoingMail.objects.filter(status="sent", confidential=False)), contact_email=""
        ),
        page="admin:identity_identity_change",
        label="name_lt",
        moment="updated_at",
        row_title=_("Enter the cluster’s contact email"),
        describe=lambda row: gettext("Without it, replies to most of the portal’s emails reach nobody."),
        whole_list="admin:identity_identity_changelist?part=names#id_contact_email",
        is_done_together=True,
        icon="mail",
    ),
]
CHECKLIST = [
    Item(
        _("Sending email"),
        _("Log-in codes, requests to vote and answers to applicants are sent by email: send yourself a test."),
        lambda: Exists(OutgoingMail.objects.filter(status="sent")),
        "admin:mail_outgoingmail_test",
        DeskArea.SETTINGS,
        is_for_servers=True,
    ),
]
SEARCHED = [
    Source(
        name="emails",
        title=_("Emails"),
        records=search_emails,
        hidden_from=emails_hidden_from,
        page=PAGE,
        label="subject",
        describe=lambda row: join_with_dots(row.details["to"], day_in_words(row.day)),
        details={"to": "to"},
        icon="mail",
    )
]
