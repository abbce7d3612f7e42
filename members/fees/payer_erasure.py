"""Erasing what bank entries say about their payers, who can be private persons.

The day, the amount and the key of an entry stay, so its payments still count and no later statement repeats them.
"""

from datetime import timedelta

from django.db.models import Q, QuerySet, Sum, Value
from django.utils import timezone

from cluster_portal.country.lt.search import normalised_text_expression
from members.models import BankEntry, User

ERASED = {"payer_name": "", "payer_iban": "", "purpose": ""}


def erase_payers(entries: QuerySet[BankEntry]) -> int:
    """Erase the payer's name, account and purpose from these entries, and return their number."""
    return entries.update(**ERASED)


def erase_payer_if_unassigned(entry: BankEntry) -> None:
    """Erase the entry's payer if nothing of it counts for a fee, since the cluster then has no reason to keep that."""
    if not entry.payments.aggregate(assigned=Sum("amount"))["assigned"]:
        erase_payers(BankEntry.objects.filter(pk=entry.pk))


def _entries_with_payer_data() -> QuerySet[BankEntry]:
    return BankEntry.objects.exclude(**ERASED)


def entries_past_retention(period: timedelta) -> QuerySet[BankEntry]:
    return _entries_with_payer_data().filter(day__lt=timezone.localdate() - period)


def entries_of_same_payer(entry: BankEntry) -> QuerySet[BankEntry]:
    """Return the entry and all others with its payer's name or account, unless they have been erased."""
    is_same = Q(pk=entry.pk)
    if entry.payer_name:
        is_same |= Q(payer_name__iexact=entry.payer_name)
    if entry.payer_iban:
        is_same |= Q(payer_iban=entry.payer_iban)
    return _entries_with_payer_data().filter(is_same)


def entries_with_users_name(user: User) -> QuerySet[BankEntry]:
    """Return the entries whose payer has the user's full name.

    Banks write names in either order, in capitals and often without diacritics. A single name could be anybody's.
    """
    if not user.first_name or not user.last_name:
        return BankEntry.objects.none()
    first, last = Value(user.first_name), Value(user.last_name)
    named = BankEntry.objects.exclude(payer_name="").alias(payer=normalised_text_expression("payer_name"))
    return named.filter(
        Q(payer=normalised_text_expression(first, last)) | Q(payer=normalised_text_expression(last, first))
    )
