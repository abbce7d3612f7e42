"""Which account an email address belongs to.

An additional email address counts only once it is verified, so nobody gains anything by adding someone else's address
to their own account.
"""

from allauth.account.models import EmailAddress
from django.db.models import Q, QuerySet
from django.db.models.functions import Lower

from members.models import AccountChange, Member, Representative, User
from members.people.names import names_somebody_else


def users_with_address(address: str) -> QuerySet[User]:
    """Return the users who have this email address as their primary or as another verified address."""
    confirmed = EmailAddress.objects.filter(email__iexact=address, verified=True)
    return User.objects.filter(Q(email__iexact=address) | Q(pk__in=confirmed.values("user")))


def answers_by_old_address(user: User) -> dict[str, bool | None]:
    """Return whether the user said, on last leaving each address, that colleagues read it. None is no answer."""
    moves = user.account_changes.filter(what=AccountChange.What.EMAIL_CHANGED).order_by("changed_at")
    return dict(moves.values_list(Lower("old_address"), "move_record__is_shared"))


def current_and_past_addresses(user: User) -> set[str]:
    """Return the user's primary, verified and earlier email addresses, in lower case.

    An address is left out if the user left it to colleagues. An earlier one is also left out if it has passed to
    another representative or desk colleague, or, where there is no answer, to a contact person of another name.
    """
    confirmed = EmailAddress.objects.filter(user=user, verified=True).values_list(Lower("email"), flat=True)
    in_use = User.objects.filter(Q(representations__isnull=False) | Q(is_staff=True)).exclude(pk=user.pk)
    changes = user.account_changes.exclude(old_address__in=in_use.values("email"))
    earlier = set(changes.values_list(Lower("old_address"), flat=True)) - {user.email.lower()}
    is_shared = answers_by_old_address(user)
    contacts = Member.objects.annotate(contact=Lower("contact_email")).filter(contact__in=earlier)
    for address, name in contacts.values_list("contact", "contact_name"):
        if is_shared.get(address) is None and names_somebody_else(name, user):
            earlier.discard(address)
    return {user.email.lower(), *(address for address in (*confirmed, *earlier) if not is_shared.get(address))}


def delete_unverified_address(address: str) -> None:
    """Remove an email address from the accounts that added it as an extra address but never verified it.

    The person who is entering the address now may be its real owner.
    """
    EmailAddress.objects.filter(email=address.lower(), verified=False).exclude(user__email=address.lower()).delete()


def may_staff_correct_address(user: User) -> bool:
    """Return whether staff may replace the user's email address in the admin, for example to fix a typo.

    Return False if the user has ever logged in, has verified an address, is staff, or is a founder's voter. A voter's
    address must stay because the emails that announced the appointment identified the voter by it.
    """
    if user.last_login or EmailAddress.objects.filter(user=user, verified=True).exists():
        return False
    if user.is_staff:
        return False
    return not user.representations.filter(role=Representative.Role.VOTER).exists()
