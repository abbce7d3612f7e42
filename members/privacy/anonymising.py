"""The functions that erase a user from those tables of `tables.py` whose rows are not simply deleted."""

import json
import re

from allauth.usersessions.models import UserSession
from django.contrib.admin.models import LogEntry
from django.contrib.contenttypes.models import ContentType
from django.db import transaction
from django.db.models import Q, QuerySet
from django.db.models.functions import Lower
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.erased import placeholder_email_address
from cluster_portal.base.requests.sessions import end_sessions
from cluster_portal.base.text.shortening import shorten
from cluster_portal.mail import outbox
from cluster_portal.mail.models import BadAddress, OutgoingMail
from members.models import Member, MemberInvitation, Organisation, User
from members.people import access
from members.people.email_addresses import answers_by_old_address, current_and_past_addresses, users_with_address
from members.people.named_fields import describe_contact_cleared
from members.people.names import may_be_same_person
from members.privacy.mentions import erase_mentions, shared_names
from members.privacy.table_types import (
    records_about_user_q,
    user_email_addresses,
    user_is_public_contact_q,
)

# This keeps "ona@" from matching in "ilona@". In JSON, an escaped quotation mark or line break may come before a word.
WORD_START = r"(?:(?<!\w)(?<!\w[.+-])|(?<=\\u....)|(?<=\\n))"


def anonymise_and_close_account(user: User) -> None:
    """Anonymise and deactivate the account. The row remains, because records of past actions refer to it."""
    user.email = placeholder_email_address(user.pk)
    user.first_name = ""
    user.last_name = ""
    user.job_title = ""
    user.phone = ""
    user.in_contacts = None
    user.is_active = False
    user.last_login = None
    user.set_unusable_password()
    user.save()


def delete_sessions(user: User) -> None:
    """Delete the user's sessions. Django's session data also contain the email address used to log in."""
    UserSession.objects.filter(user=user).delete()
    end_sessions(user)


def erase_outgoing_emails(user: User) -> None:
    """Erase the address and text of emails to the user, and cancel queued ones. Subjects and times remain."""
    for address in user_email_addresses(user):
        outbox.erase_email_address(address, placeholder_email_address(user.pk))
    last_used = dict(user.account_changes.order_by("changed_at").values_list("old_address", "changed_at"))
    for address, given_up_at in last_used.items():
        # An earlier address may have passed to a successor, whose emails stay.
        theirs = Q(created_at__lte=given_up_at)
        if not users_with_address(address).exists():
            theirs |= Q(topic="account")
            BadAddress.objects.filter(address=address).delete()
        mails = OutgoingMail.objects.filter(theirs, to__iexact=address)
        outbox.anonymise_emails(mails, placeholder_email_address(user.pk))


def _current_and_past_names(user: User) -> set[str]:
    """Return the user's name, and those that the account had at the time of the log's entries about it."""
    entries = LogEntry.objects.filter(records_about_user_q(user)).exclude(object_repr__contains="@")
    return {user.get_full_name(), *entries.values_list("object_repr", flat=True)}


def erase_from_emails_to_others(user: User) -> None:
    erase_mentions(_current_and_past_names(user), current_and_past_addresses(user))


def names_shared_with_others(user: User) -> set[str]:
    return shared_names(_current_and_past_names(user), current_and_past_addresses(user))


def erase_from_log(user: User) -> None:
    """Replace the user's name and email address with a placeholder in the admin log.

    They can occur in `object_repr` and in the JSON of `change_message`.
    """
    placeholder = f"person-{user.pk}"
    names = _current_and_past_names(user)
    addresses = current_and_past_addresses(user)
    shared = shared_names(names, addresses)
    with_address = [f"{name} ({address})" for name in shared for address in addresses]
    LogEntry.objects.filter(records_about_user_q(user)).update(object_repr=placeholder)
    # An entry about another account names its holder, who may be a namesake.
    about_others = Q(content_type=ContentType.objects.get_for_model(User)) & ~records_about_user_q(user)
    entries = LogEntry.objects.exclude(about_others & Q(object_repr__in=names))
    for text in [*with_address, *(names - shared), *addresses]:
        # A single name could also be another person's.
        if " " not in text and "@" not in text:
            continue
        json_escaped = json.dumps(text)[1:-1]
        for column, stored in (("object_repr", text), ("change_message", json_escaped)):
            mention = re.compile(rf"{WORD_START}{re.escape(stored)}(?![.-]?\w)")
            for pk, value in entries.filter(**{f"{column}__contains": stored}).values_list("pk", column):
                erased = mention.sub(placeholder, value)
                if column == "object_repr":
                    # The placeholder can be longer than the name, and Django's column holds 200 characters.
                    erased = shorten(erased, 200)
                LogEntry.objects.filter(pk=pk).update(**{column: erased})


def erase_from_member_contacts(user: User) -> None:
    """Clear the user's details from members' contact fields, and their address from members' public email field.

    This is part of an erasure. The public address is cleared because it could otherwise give the erased person access
    to members-only pages again (see `represented.py`).
    """
    access.clear_contact_person_fields(access.members_with_contact_person(user))
    _members_with_public_email_of(user).update(email="")
    # An address that the user has left to colleagues stays, but not under the user's name.
    left = Member.objects.alias(contact=Lower("contact_email")).filter(contact__in=answers_by_old_address(user))
    if name := user.get_full_name():
        left.filter(contact_name__iexact=name).update(contact_name="", contact_phone="")


def _members_with_public_email_of(user: User) -> QuerySet[Member]:
    return Member.objects.alias(public=Lower("email")).filter(public__in=current_and_past_addresses(user))


def erase_contact_from_emails(address: str) -> None:
    """Erase an address without an account from emails to others, with its names in members and applications."""
    names = set()
    for model in Organisation.__subclasses__():
        # Anybody can type any words into a draft, and no email has them.
        organisations = model._base_manager.filter(~Q(status="draft"), contact_email__iexact=address)
        for contact, name in organisations.values_list("contact_name", "name"):
            # A firm that has no contact person often repeats its own name there.
            if contact.casefold() not in name.casefold():
                names.add(contact)
    erase_mentions(names, {address.lower()})


@transaction.atomic
def erase_contact(address: str) -> int:
    """Erase a person without an account from members' records and invitations, and return from how many members."""
    lock_table(Member)
    count = Member.objects.filter(Q(contact_email__iexact=address) | Q(email__iexact=address)).count()
    access.clear_contact_person_fields(Member.objects.filter(contact_email__iexact=address))
    Member.objects.filter(email__iexact=address).update(email="")
    MemberInvitation.objects.filter(email__iexact=address, accepted_at=None).delete()
    return count


def describe_contact_erasure(user: User) -> list[str]:
    """Return sentences that name the members whose contact person or public email an erasure of the user clears."""
    sentences = [describe_contact_cleared(member, user) for member in access.members_with_contact_person(user)]
    message = _("The public email of “%(member)s” is cleared, because the address is this person’s.")
    for member in _members_with_public_email_of(user):
        sentences.append(message % {"member": member})
    return sentences


def erase_from_public_contacts(user: User) -> None:
    """Clear the user's name from the pages of the members whose public contact person they are."""
    Member.objects.filter(user_is_public_contact_q(user)).update(public_contact="")


def describe_public_contact_erasure(user: User) -> list[str]:
    """Return sentences that name the members whose public contact person an erasure of the user clears."""
    message = _("The page of “%(member)s” no longer names this person as its contact.")
    cleared = Member.objects.filter(user_is_public_contact_q(user))
    sentences = [message % {"member": member} for member in cleared]
    # An account keeps no earlier surname, so only a person can tell whether a similar name is the user's.
    message = _("The page of “%(member)s” still names “%(name)s”. If that is this person, change the page too.")
    for member in access.members_referring_to_person(user).exclude(pk__in=cleared):
        if may_be_same_person(member.public_contact, user.get_full_name()):
            sentences.append(message % {"member": member, "name": member.public_contact})
    return sentences
