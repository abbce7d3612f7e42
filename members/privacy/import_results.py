"""Finding and erasing a person in the results of imports, which quote the cells that could not be read.

A file that has not been imported yet is left alone. It is deleted within hours (see `forget_uploads`).
"""

import re
from collections.abc import Iterator

from django.db import transaction
from django.db.models import Q, QuerySet

from cluster_portal.base.text.cleaning import email_mention_pattern
from members.models import Member, Upload, User
from members.people.email_addresses import current_and_past_addresses

# Besides "left_out_values", these lists in `Upload.outcome` can have details of people.
QUOTING_LISTS = ("errors", "refused", "left_out", "changes", "consequences", "unknown_choices", "gone")


def results_naming_user_q(user: User) -> Q:
    """Return a filter for the uploads whose results an erasure of the user would change."""
    addresses = current_and_past_addresses(user)
    return Q(pk__in=[upload.pk for address in addresses for upload in _without_person(Upload.objects.all(), address)])


def erase_user(user: User) -> None:
    for address in current_and_past_addresses(user):
        erase_address(address)


@transaction.atomic
def erase_address(address: str) -> int:
    """Erase the person with this address from the results of imports, and return from how many."""
    changed = list(_without_person(Upload.objects.select_for_update(), address))
    return Upload.objects.bulk_update(changed, ["outcome"])


def _without_person(uploads: QuerySet[Upload], address: str) -> Iterator[Upload]:
    """Yield, unsaved, each imported upload that names the address, without the entries that do.

    All left-out values of the person's members go too, because their name or phone may be among them.
    """
    mention = re.compile(email_mention_pattern(address), re.IGNORECASE)
    for upload in uploads.filter(state=Upload.State.IMPORTED):
        outcome = dict(upload.outcome)
        if values := outcome.get("left_out_values"):
            member_pks = {value["member_pk"] for value in values if _mentions(value, mention)}
            member_pks.update(Member.with_mistakes.filter(contact_email__iexact=address).values_list("pk", flat=True))
            outcome["left_out_values"] = [value for value in values if value["member_pk"] not in member_pks]
        for key in outcome.keys() & QUOTING_LISTS:
            outcome[key] = [entry for entry in outcome[key] if not _mentions(entry, mention)]
        if outcome != upload.outcome:
            upload.outcome = outcome
            yield upload


def _mentions(entry: object, mention: re.Pattern[str]) -> bool:
    """Return whether any text in this JSON value has the pattern."""
    if isinstance(entry, dict):
        entry = list(entry.values())
    if isinstance(entry, list):
        return any(_mentions(part, mention) for part in entry)
    return mention.search(str(entry)) is not None
