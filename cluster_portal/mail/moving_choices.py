"""Moves the choices of emails to an account's new address, and restores them when that change is undone."""

from datetime import datetime
from typing import TypedDict

from cluster_portal.mail.models import Subscription


class SavedChoice(TypedDict):
    """A subscription without its address, in a form that can be stored as JSON."""

    announcement: str
    wanted: bool
    language: str
    changed_at: str


def saved_choices(address: str) -> list[SavedChoice]:
    return [
        SavedChoice(
            announcement=row.announcement,
            wanted=row.wanted,
            language=row.language,
            changed_at=row.changed_at.isoformat(),
        )
        for row in Subscription.objects.filter(address=address.lower())
    ]


def merge_choices(address: str, choices: list[SavedChoice]) -> None:
    """Give the address these choices. Its own take priority, but not over a later refusal."""
    opt_ins = Subscription.objects.filter(address=address.lower(), wanted=True)
    for choice in choices:
        if not choice["wanted"]:
            opt_ins.filter(announcement=choice["announcement"], changed_at__lt=choice["changed_at"]).delete()
    _add_missing_choices(address, choices)


def restore_choices(address: str, choices: list[SavedChoice], saved_at: datetime) -> None:
    """Give the address the choices that it had at `saved_at`, except where its reader has chosen again since.

    A later choice stays with the mailbox that made it, so that an intruder cannot unsubscribe the owner.
    """
    Subscription.objects.filter(address=address.lower(), changed_at__lte=saved_at).delete()
    _add_missing_choices(address, choices)


def _add_missing_choices(address: str, choices: list[SavedChoice]) -> None:
    """Give the address those of the choices about which it has made none of its own."""
    for choice in choices:
        row, is_new = Subscription.objects.get_or_create(
            address=address.lower(),
            announcement=choice["announcement"],
            defaults={"wanted": choice["wanted"], "language": choice["language"]},
        )
        if is_new:
            # Saving has set the present time, which would make the copy look like a new choice.
            Subscription.objects.filter(pk=row.pk).update(changed_at=choice["changed_at"])
