"""Finds the emails about fees in the outbox, by their topic and their facts."""

from collections.abc import Collection

from django.db.models import F, OuterRef, Subquery
from django.db.models.functions import JSONArray, JSONObject

from cluster_portal.mail.labels import Label
from cluster_portal.mail.models import OutgoingMail, OutgoingMailQuerySet
from members.models import Fee, PaymentNotice

# This is the `OutgoingMail.kind` of an email that has notices.
NOTICE = "notice"
# This is the kind of the email which says that a notice need not be paid.
NOTHING_LEFT = "nothing_left"
# This is the kind of the email which tells a former member what it still owes.
REMAINING_DEBT = "remaining_debt"
GONE = [OutgoingMail.Status.SENDING, OutgoingMail.Status.SENT, OutgoingMail.Status.UNCERTAIN]


def fee_topic(fee_pk: int) -> str:
    """Return the topic of the emails about a fee. An email about several fees of a member has that of the first."""
    return Label.of("fee", fee_pk)


def fee_emails_of_members(member_pks: Collection[int]) -> OutgoingMailQuerySet:
    fee_pks = Fee._base_manager.filter(member__in=member_pks).values_list("pk", flat=True)
    return OutgoingMail.objects.filter(topic__in=[fee_topic(pk) for pk in fee_pks])


def last_emailed_at_annotation() -> Subquery:
    """Return an annotation for notices: when an email last brought the notice to somebody, or NULL if none has."""
    fees_of_member = Fee._base_manager.filter(member=OuterRef(OuterRef("fee__member")))
    emails = OutgoingMail.objects.filter(
        # The topic has an index, but names only the first fee of an email.
        topic__in=fees_of_member.values(topic=Label.in_sql("fee", F("pk"))),
        facts__contains=JSONObject(fees=JSONArray(JSONObject(notice=OuterRef("pk")))),
        kind=NOTICE,
        status=OutgoingMail.Status.SENT,
    )
    return Subquery(emails.order_by("-sent_at").values("sent_at")[:1])


def notice_known_to_member(fee: Fee) -> PaymentNotice:
    return last_emailed_notices([fee]).get(fee.pk) or fee.notices.latest("pk")


def last_emailed_notices(fees: Collection[Fee]) -> dict[int, PaymentNotice]:
    """Return the latest notice of each fee that has left the outbox, by the fee's primary key. Prefetch `notices`."""
    emails = fee_emails_of_members({fee.member_id for fee in fees})
    gone = emails.filter(kind=NOTICE, status__in=GONE, facts__has_key="fees")
    notice_pks = {stated["notice"] for facts in gone.values_list("facts", flat=True) for stated in facts["fees"]}
    notices = [notice for fee in fees for notice in fee.notices.all() if notice.pk in notice_pks]
    return {notice.fee_id: notice for notice in sorted(notices, key=lambda notice: notice.pk)}
