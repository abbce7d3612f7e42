"""What a person's removal does to the fields in which a member can name a person: each is cleared or shown.

A field is cleared if it is known to be that person's. Otherwise it may be the organisation's own, so whoever removes
the person is asked to check it.
"""

from django.utils.translation import gettext as _

from cluster_portal.base.text.cleaning import unaccented_lower_words
from members.models import Member, User
from members.people.email_addresses import current_and_past_addresses
from members.people.names import names_somebody_else

CONTACT_FIELDS = ("contact_name", "contact_email", "contact_phone")
# The billing email is not here, because fewer people may see it. `members/fees/billing.py` decides about it.
NAMING_FIELDS = (*CONTACT_FIELDS, "public_contact", "email", "phone")


def describe_contact_cleared(member: Member, person: User | None = None) -> str:
    """Return the sentence for users that says a person's details are cleared from the member's contact fields."""
    if person and names_somebody_else(member.contact_name, person):
        message = _("The contact entry of “%(member)s” names %(name)s, but is cleared: it has this person’s address.")
        return message % {"member": member, "name": member.contact_name}
    message = _("This person’s name, email address and phone are cleared from the contact entry of “%(member)s”.")
    return message % {"member": member}


def describe_email_staying_public(member: Member) -> str:
    """Return the warning that a person's address is also the public one. It stays, as it may be a shared mailbox."""
    message = _("This person’s address %(email)s is still the public email of “%(member)s”. Change it if needed.")
    return message % {"email": member.email, "member": member}


def describe_cleared_fields(member: Member, person: User) -> list[str]:
    cleared = _fields_belonging_to_person(member, person)
    sentences = []
    if "contact_email" in cleared:
        sentences.append(describe_contact_cleared(member, person))
    if "public_contact" in cleared:
        message = _("This person’s name is removed from the public contacts of “%(member)s”.")
        sentences.append(message % {"member": member})
    return sentences


def describe_retained_fields(member: Member, person: User) -> list[str]:
    """Return sentences that show any fields which the person's removal leaves as they are."""
    cleared = _fields_belonging_to_person(member, person)
    labels = {field.name: field.verbose_name for field in Member._meta.fields}
    labels["contact_name"] = _("contact person for the coordinator (not public)")
    staying = [name for name in NAMING_FIELDS if name not in cleared and getattr(member, name)]
    sentences = []
    if member.email.lower() in current_and_past_addresses(person):
        staying.remove("email")
        sentences.append(describe_email_staying_public(member))
    if "contact_email" in staying and person.account_changes.filter(old_address__iexact=member.contact_email).exists():
        message = _(
            "The contact address %(email)s was once this person’s. Whoever uses it now needs a role, such as editor,"
            " to keep members’ access, emails and places at events."
        )
        sentences.append(message % {"email": member.contact_email})
    if not staying:
        return sentences
    details = "; ".join(f"{labels[name]}: {getattr(member, name)}" for name in staying)
    message = _("These details of “%(member)s” stay. Check that none of them is this person’s own – %(details)s.")
    return [*sentences, message % {"member": member, "details": details}]


def clear_person_from_member_fields(member: Member, person: User) -> None:
    """Clear the member's fields that are known to be the person's."""
    if fields := _fields_belonging_to_person(member, person):
        Member.objects.filter(pk=member.pk).update(**dict.fromkeys(fields, ""))


def _fields_belonging_to_person(member: Member, person: User) -> list[str]:
    fields: list[str] = []
    # An unknown address in the entry may be the organisation's own, so the name decides only if there is no address.
    # Further words in the entry may name somebody else, who has no account.
    has_other_words = not set(unaccented_lower_words(member.contact_name)).issubset(
        unaccented_lower_words(person.get_full_name())
    )
    is_named = not (member.contact_email or has_other_words) and _mentions_only_this_person(
        member.contact_name, person, member
    )
    if is_named or member.contact_email.lower() in current_and_past_addresses(person):
        fields += CONTACT_FIELDS
    if _mentions_only_this_person(member.public_contact, person, member):
        fields.append("public_contact")
    return fields


def _mentions_only_this_person(text: str, person: User, member: Member) -> bool:
    """Return whether the text names the person and none of the member's other representatives."""
    others = User.objects.filter(representations__member=member).exclude(pk=person.pk)
    return _contains_full_name(text, person) and not any(_contains_full_name(text, other) for other in others)


def _contains_full_name(text: str, person: User) -> bool:
    """Return whether the free text has the person's first and last name."""
    name = set(unaccented_lower_words(person.get_full_name()))
    return len(name) > 1 and name.issubset(unaccented_lower_words(text))
