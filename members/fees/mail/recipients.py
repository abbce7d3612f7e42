"""Who gets a member's emails about fees. Nobody can opt out of them, and the membership's status does not matter."""

from collections.abc import Collection
from dataclasses import dataclass

from cluster_portal.mail.outbox import Recipient, deactivated_account_addresses
from members.models import Billing, Member, Representative
from members.people.emails import users_as_recipients
from members.people.languages import account_languages, address_as_recipient
from members.people.represented import listed_access_addresses


@dataclass(frozen=True)
class Payer:
    """A member with those who get its emails about fees. `recipients` is empty if nobody can be written to."""

    member: Member
    recipients: list[Recipient]
    # This is true if all the recipients may open the member's page of fees, so that an email can link to it.
    may_open_page: bool
    # These are the lower-case addresses of the recipients and of the main representatives, who see the member's fees.
    entitled_addresses: set[str]


def payers_by_member(member_pks: Collection[int]) -> dict[int, Payer]:
    """Return the `Payer` of each of these members by its primary key, in a fixed number of queries.

    Emails go to the billing email, or else to the main representatives, or else to the listed contact.
    """
    members = Member.objects.filter(pk__in=member_pks)
    closed = deactivated_account_addresses()
    billing_emails = dict(Billing.objects.filter(member__in=member_pks).values_list("member", "email"))
    listed = listed_access_addresses(members)
    languages = account_languages([*billing_emails.values(), *listed.values()])
    found = {}
    for member in members.prefetch_related("representatives__user"):
        roles = [role for role in member.representatives.all() if role.user.is_active]
        owners = users_as_recipients(role.user for role in roles if role.role == Representative.Role.OWNER)
        people = owners + users_as_recipients(role.user for role in roles)
        billing_email = billing_emails.get(member.pk, "")
        if billing_email and billing_email.lower() not in closed:
            recipients = [_recipient_for_address(member, billing_email, people, languages)]
        elif owners:
            recipients = owners
        elif member.pk in listed and listed[member.pk].lower() not in closed:
            recipients = [_recipient_for_address(member, listed[member.pk], people, languages)]
        else:
            recipients = []
        are_owners = all(recipient in owners for recipient in recipients)
        entitled = {person.email.lower() for person in recipients + owners}
        found[member.pk] = Payer(member, recipients, are_owners and member.status != Member.Status.FORMER, entitled)
    return found


def payer_of(member_pk: int) -> Payer:
    return payers_by_member([member_pk])[member_pk]


def _recipient_for_address(
    member: Member, address: str, people: list[Recipient], languages: dict[str, str]
) -> Recipient:
    for person in people:
        if person.email.lower() == address.lower():
            return person
    return address_as_recipient(member, address, languages)
