"""The outbox's entries on the desk's start page: problem emails, a checklist item and search results."""

from django.db.models import Exists, F, Func, Q, QuerySet, TextField, Value
from django.db.models.functions import Concat
from django.utils.translation import gettext_lazy as _

from cluster_portal.base import erased
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.desk.rows import Source
from cluster_portal.desk.start_page import Item
from cluster_portal.mail.models import OutgoingMail

PAGE = "admin:mail_outgoingmail_change"
LIST = "admin:mail_outgoingmail_changelist"
LABEL = Concat(F("subject"), Value(" → "), F("to"), output_field=TextField())


def search_emails(query: str) -> QuerySet:
    """Return the emails whose subject (ignoring diacritics) or recipient contains `query`.

    Emails whose recipient has been erased are left out.
    """
    emails = OutgoingMail.objects.exclude(to__endswith=f"@{erased.DOMAIN}").annotate(plain=unaccented(F("subject")))
    return emails.filter(Q(plain__icontains=unaccented(Value(query))) | Q(to__icontains=query))


def unaccented(text: F | Value) -> Func:
    """Return an SQL expression for `text` without diacritics."""
    return Func(text, function="f_unaccent", output_field=TextField())


WAITING = [
    Source(
        "emails-uncertain",
        _("Uncertain emails"),
        lambda person: OutgoingMail.objects.filter(status="uncertain"),
        PAGE,
        label=LABEL,
        hint=_("They may not have arrived: ask, or send them again"),
        whole_list=f"{LIST}?status__exact=uncertain",
    ),
    Source(
        "emails-failed",
        _("Failed emails"),
        lambda person: OutgoingMail.objects.filter(status="failed"),
        PAGE,
        label=LABEL,
        hint=_("Read the server’s answer, then send them again or delete them"),
        whole_list=f"{LIST}?status__exact=failed",
    ),
]
CHECKLIST = [
    Item(
        _("Sending email"),
        _("Log-in codes, requests to vote and answers to applicants are sent by email: send yourself a test."),
        lambda: Exists(OutgoingMail.objects.filter(status="sent")),
        "admin:mail_outgoingmail_test",
        DeskArea.SETTINGS,
    ),
]
SEARCHED = [Source("emails", _("Emails"), search_emails, PAGE, label=LABEL)]
