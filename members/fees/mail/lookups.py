"""Labels each email about fees in the outbox's columns `topic` and `occasion`, and filters by these labels.

Stored emails have them too, so their format must not change.
"""

from collections.abc import Collection, Iterable
from decimal import Decimal
from uuid import uuid4

from django.db.models import Exists, OuterRef, Q, TextField, Value
from django.db.models.functions import Concat

from cluster_portal.mail.models import OutgoingMail, OutgoingMailQuerySet
from members.models import Fee


def fee_topic(fee_pk: int) -> str:
    """Return the topic of the emails about a fee. An email about several fees of a member has that of the first."""
    return f"fee:{fee_pk}"


def new_occasion(fees: Iterable[Fee], balance: Decimal | None = None) -> str:
    """Return a unique occasion for an email, with a label for each of its fees and for the balance that it states."""
    labels = [fee_topic(fee.pk) for fee in fees]
    if balance is not None:
        labels.append(_balance_label(balance))
    return " ".join([*labels, str(uuid4())])


def _balance_label(balance: Decimal) -> str:
    # Equal amounts need equal labels, and "z" removes the sign of a negative zero.
    return f"balance:{balance:z.2f}"


def fee_emails_of_members(member_pks: Collection[int]) -> OutgoingMailQuerySet:
    """Return the emails about any fee of these members."""
    fee_pks = Fee._base_manager.filter(member__in=member_pks).values_list("pk", flat=True)
    return OutgoingMail.objects.filter(topic__in=[fee_topic(pk) for pk in fee_pks])


def mentions_fee_filter(fee_field: str, member_field: str) -> Q:
    """Return a subquery's filter for the emails that include a fee. The fields are those of the outer query."""
    fees_of_member = Fee._base_manager.filter(member=OuterRef(OuterRef(member_field)))
    return Q(
        # The topic has an index, but names only the first fee of an email.
        topic__in=fees_of_member.values(topic=Concat(Value("fee:"), "pk", output_field=TextField())),
        occasion__contains=Concat(Value("fee:"), OuterRef(fee_field), Value(" "), output_field=TextField()),
    )


def other_balance_filter(balance: Decimal) -> Q:
    """Return a filter for the emails that state another balance. Those of version 1.2.0 have no label for it."""
    return Q(occasion__contains="balance:") & ~Q(occasion__contains=f"{_balance_label(balance)} ")


def mentioned_fee_pks(member_pks: Collection[int], emails: OutgoingMailQuerySet) -> set[int]:
    """Return the primary keys of these members' fees that any of the emails includes."""
    is_mentioned = Exists(emails.filter(mentions_fee_filter("pk", "member")))
    return set(Fee._base_manager.filter(is_mentioned, member__in=member_pks).values_list("pk", flat=True))
