"""Where members write about a written vote. Nobody may be reading the mailbox from which the portal sends."""

from applications.models import Question
from cluster_portal.desk.permissions import DeskArea, staff_with_access
from cluster_portal.identity.current import identity


def choose_reply_address(opener_pk: int | None) -> str:
    """Return the cluster's contact email, or else that of current staff who work on ballots, at best the opener's."""
    if address := identity().contact_email:
        return address
    addresses: dict[int | None, str] = dict(staff_with_access(DeskArea.APPLICATIONS).values_list("pk", "email"))
    return addresses.get(opener_pk) or next(iter(addresses.values()), "")


def reply_address_of(question: Question) -> str:
    """Return the address that now gets objections, and the replies to those emails that have no voting link."""
    opening = question.history.filter(pgh_label="opened")
    return choose_reply_address(opening.values_list("pgh_context__metadata__user", flat=True).first())
