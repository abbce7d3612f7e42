"""The rows in which the desk lists emails, both in the section "Emails" and in a post's tab."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from django.db.models import Count, Min, Q, prefetch_related_objects

from cluster_portal.mail.models import TEST, MailFile, OutgoingMail
from members.addressees import addressees_of
from members.models import Mailing

Status = OutgoingMail.Status
# These aggregates of outgoing emails give the counts of an `EmailRow`.
COUNTS = {
    "recipients": Count("pk", filter=~Q(status=Status.DISCARDED)),
    "waiting": Count("pk", filter=Q(status__in=[Status.QUEUED, Status.SENDING])),
    "failed": Count("pk", filter=Q(status__in=[Status.FAILED, Status.UNCERTAIN])),
}


@dataclass(frozen=True)
class EmailRow:
    """One email with all its recipients, as `admin/members/mailing/row.html` shows it."""

    title: str
    at: datetime
    icon: str
    # The row links to nothing if this is empty.
    url: str
    to: str = ""
    is_draft: bool = False
    files: Sequence[MailFile] = ()
    recipients: int = 0
    waiting: int = 0
    failed: int = 0


def mailing_rows(mailings: Sequence[Mailing]) -> list[EmailRow]:
    """Return a row for each mailing, using a fixed number of queries."""
    prefetch_related_objects(mailings, "files")
    counts = _delivery_counts(mailings)
    sole_members = _single_recipient_member_names(mailings)
    return [
        EmailRow(
            title=str(mailing),
            at=mailing.sent_at or mailing.created_at,
            icon="mail",
            url=mailing.get_absolute_url(),
            to=sole_members.get(mailing.pk) or addressees_of(mailing).label,
            is_draft=not mailing.sent_at,
            files=list(mailing.files.all()),
            **counts.get(mailing.topic, {}),
        )
        for mailing in mailings
    ]


def _delivery_counts(mailings: Sequence[Mailing]) -> dict[str, dict[str, int]]:
    """Return the `COUNTS` of each mailing's outgoing emails, by its topic. Either of two columns may name it."""
    topics = [mailing.topic for mailing in mailings]
    counts = {}
    for column in ("occasion", "topic"):
        mails = OutgoingMail.objects.filter(**{f"{column}__in": topics}).exclude(kind=TEST)
        for group in mails.order_by().values(column).annotate(**COUNTS):
            counts[group[column]] = {name: group[name] for name in COUNTS}
    return counts


def _single_recipient_member_names(mailings: Sequence[Mailing]) -> dict[int, str]:
    """Return the member's name for each mailing that goes to a single one, by the mailing's primary key."""
    listed = Mailing.objects.filter(pk__in=[mailing.pk for mailing in mailings])
    sole = listed.annotate(member_count=Count("members"), name=Min("members__name")).filter(member_count=1)
    return dict(sole.values_list("pk", "name"))
