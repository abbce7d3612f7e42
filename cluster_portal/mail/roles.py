"""The roles that justify an email. They are stored when it is queued, and it is recalled if none of them remains.

A role is a label such as "owner:12", "desk:fees" or "subscriber" (see `members/people/email_roles.py`). One at a member
that is not active ends with the status, as in "owner:12:suspended".
"""

import re
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping

from cluster_portal.mail.labels import Label
from cluster_portal.mail.models import OutgoingMail

# The roles that an email is for, or a mapping that gives each recipient's address its own. A role without a member,
# such as "voter", stands for that role at any active member.
WantedRoles = Collection[str] | Mapping[str, Collection[str]]

# This maps the name of a topic to the roles that its emails are for, unless their caller names others. "{pk}" stands
# for the topic's primary key. `contents.py` fills this and the next four collections.
OF_TOPIC: dict[str, Collection[str]] = {}
# These are the roles that an email can be for. "{pk}" stands for a member's primary key.
KNOWN: set[str] = set()
# The emails of these values of `OutgoingMail.kind` need no role.
ALWAYS_SENT: set[str] = set()
# These functions get lower-case email addresses, and yield each with every role that it holds.
LOOKUPS: list[Callable[[Collection[str]], Iterable[tuple[str, str]]]] = []
# These functions recall the unsent emails that are no longer justified.
CHECKS: list[Callable[[], None]] = []
OF_UNKNOWN_TOPIC = ("person", "desk")


def roles_by_address(addresses: Iterable[str]) -> defaultdict[str, set[str]]:
    """Return the roles that these email addresses hold now, by the address in lower case."""
    held = defaultdict(set)
    if lowered := {address.lower() for address in addresses}:
        for look_up in LOOKUPS:
            for address, role in look_up(lowered):
                held[address].add(role)
    return held


def validate_roles(wanted: WantedRoles) -> None:
    """Raise ValueError for a misspelt role. Nobody would hold it, so its email would go without any check."""
    if isinstance(wanted, Mapping):
        wanted = [role for roles in wanted.values() for role in roles]
    for role in wanted:
        if re.sub(r":\d+$", ":{pk}", role) not in KNOWN:
            raise ValueError(f"{role!r} is no role. The roles are: {', '.join(sorted(KNOWN))}.")


def assign_roles(mails: Iterable[tuple[OutgoingMail, WantedRoles | None]]) -> None:
    """Give each email those of its wanted roles that its recipient holds, without saving it.

    A recipient who holds none of them, such as a guest or an applicant, was chosen for a reason that is no role.
    """
    wanted_by_email = [(mail, wanted_roles(mail, wanted)) for mail, wanted in mails]
    held = roles_by_address(mail.to for mail, roles in wanted_by_email if roles)
    for mail, roles in wanted_by_email:
        mail.roles = sorted(role for role in held[mail.to.lower()] if _is_among(role, roles))


def wanted_roles(mail: OutgoingMail, wanted: WantedRoles | None = None) -> Collection[str]:
    """Return the roles that the email is for: those that its caller has named, or else those of its topic."""
    if mail.kind in ALWAYS_SENT:
        return ()
    if wanted is None:
        topic = Label(mail.topic)
        return [role.format(pk=topic.pk) for role in OF_TOPIC.get(topic.name, OF_UNKNOWN_TOPIC)]
    if isinstance(wanted, Mapping):
        return wanted[mail.to]
    return wanted


def _is_among(role: str, wanted: Collection[str]) -> bool:
    """Return whether the role is wanted. "owner:12" in `wanted` matches any status, and "owner" only active members."""
    is_active = role == _without_status(role)
    return _without_status(role) in wanted or (is_active and role.partition(":")[0] in wanted)


def _without_status(role: str) -> str:
    return ":".join(role.split(":")[:2])


def remaining_roles(mail: OutgoingMail, held: Collection[str]) -> list[str]:
    """Return the email's roles that are still held, at members that have the same status as then or are active."""
    return [role for role in mail.roles or [] if role in held or _without_status(role) in held]


def check_unsent_emails() -> None:
    """Recall the unsent emails whose recipient has lost their roles, or whose facts are no longer true."""
    for check in CHECKS:
        check()
