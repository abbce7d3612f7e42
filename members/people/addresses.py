"""Whose an email address is: nobody's before it is confirmed. So nobody gains by adding another's to their
own account.
"""

from collections.abc import Callable

from allauth.account.models import EmailAddress
from django.db.models import Q, QuerySet

from members.models import Representative, User

# What is kept by address and follows its person to a new one; each is given the old and the new (see `contents.py`).
MOVED_ALONG: list[Callable[[str, str], None]] = []


def move_along(old: str, new: str) -> None:
    for move in MOVED_ALONG:
        move(old, new)


def people_with(address: str) -> QuerySet[User]:
    """Whose account has the address, as its own or as another confirmed one."""
    confirmed = EmailAddress.objects.filter(email__iexact=address, verified=True)
    return User.objects.filter(Q(email__iexact=address) | Q(pk__in=confirmed.values("user")))


def addresses_ever(user: User) -> set[str]:
    """The person's confirmed addresses and those that the account had earlier, unless another representative has them
    now.
    """
    confirmed = EmailAddress.objects.filter(user=user, verified=True).values_list("email", flat=True)
    in_use = Representative.objects.exclude(user=user).values("user__email")
    earlier = user.account_changes.exclude(old_address__in=in_use).values_list("old_address", flat=True)
    return {address.lower() for address in (user.email, *confirmed, *earlier)}


def release(address: str) -> None:
    """Take the address from the accounts to which it was added and not confirmed: whoever comes with it now may be its
    owner.
    """
    EmailAddress.objects.filter(email=address.lower(), verified=False).exclude(user__email=address.lower()).delete()


def may_be_corrected(user: User) -> bool:
    """Whether the desk may put another address in the account's place: nobody has come by it yet, or was told of it as
    a voter's, nor does it open the desk.
    """
    is_claimed = user.last_login or EmailAddress.objects.filter(user=user, verified=True).exists()
    return not (is_claimed or user.is_staff or user.representations.filter(role=Representative.Role.VOTER).exists())
