"""The language of emails to a member's contact, public and billing addresses."""

from collections.abc import Iterable, Mapping

from allauth.account.models import EmailAddress

from cluster_portal.mail.outbox import Recipient
from members.models import Member, User


def address_as_recipient(member: Member, address: str, languages: Mapping[str, str] | None = None) -> Recipient:
    """Return one of the member's addresses as a recipient, in the language of its account or else of the member.

    To save queries in a loop, pass the result of `account_languages` as `languages`.
    """
    if languages is None:
        languages = account_languages([address])
    return Recipient(address, languages.get(address.lower(), member.language))


def account_languages(addresses: Iterable[str]) -> dict[str, str]:
    """Return the language of each address that is an account's primary or verified one, by the lower-case address."""
    lowered = [address.lower() for address in addresses]
    primary = User.objects.filter(email__in=lowered).order_by().values_list("email", "language")
    verified = EmailAddress.objects.filter(email__in=lowered, verified=True).values_list("email", "user__language")
    return dict(primary.union(verified))
