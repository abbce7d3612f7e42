"""Makes up for the emails that a member's person may have missed before staff corrected their address."""

from collections.abc import Callable
from dataclasses import dataclass

from members.models import Member, User


@dataclass(frozen=True)
class AddressCorrection:
    """A saved change of an email address at a member. Both addresses are in lower case."""

    member: Member
    old: str
    new: str
    # This is false if the address was merely edited, so that the old one may have been right in its time.
    was_mistyped: bool


# Each hook returns sentences for staff who work on members, about what it has done. `contents.py` adds them.
HOOKS: list[Callable[[AddressCorrection], list[str]]] = []
# These get a corrected account and its wrong address, even if it has no member yet.
ACCOUNT_HOOKS: list[Callable[[User, str], None]] = []


def make_up_for_missed_emails(correction: AddressCorrection) -> list[str]:
    """Run the hooks and return their sentences. The caller must lock the table of members."""
    return [sentence for hook in HOOKS for sentence in hook(correction)]
