"""The language of emails to a member's contact, public and billing addresses, and of its people's new accounts."""

from collections.abc import Iterable, Mapping

from allauth.account.models import EmailAddress
from django.conf import settings
from django.db.models import Q

from cluster_portal.base.text.bilingual import current_language
from cluster_portal.mail.outbox import Recipient
from members.models import Member, MemberInvitation, User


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


def language_for_signing_up(address: str) -> str:
    """Return the language of the member that lists or has invited this address, or else that of the page.

    Whoever signs up on a page that is not in the default language has chosen it, and keeps it.
    """
    if current_language() != settings.LANGUAGE_CODE:
        return current_language()
    invitations = MemberInvitation.objects.filter(email__iexact=address, revoked_at=None)
    is_listed = Q(contact_email__iexact=address) | Q(email__iexact=address) | Q(billing__email__iexact=address)
    member = Member.objects.public().filter(is_listed | Q(pk__in=invitations.values("organisation"))).first()
    if member:
        return member.language
    return settings.LANGUAGE_CODE
