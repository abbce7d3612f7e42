"""What a person's removal does to the fields in which a member can name a person: each is cleared or shown.

A field is cleared if it is known to be that person's. Otherwise it may be the organisation's own, so whoever removes
the person is asked to check it.
"""

from django.utils.translation import gettext as _

from cluster_portal.base.text.cleaning import bare_words
from members.models import Member, User
from members.people.addresses import addresses_ever

CONTACT_FIELDS = ("contact_name", "contact_email", "contact_phone")
# The billing email is not here, because fewer people may see it. `members/fees/billing.py` decides about it.
NAMING_FIELDS = (*CONTACT_FIELDS, "public_contact", "email", "phone")


def contact_cleared(member: Member) -> str:
    """Return the sentence for users that says a person's details are cleared from the member's contact fields."""
    message = _("This person’s name, email address and phone are cleared from the contact entry of “%(member)s”.")
    return message % {"member": member}


def describe_fields(member: Member, person: User) -> list[str]:
    """Return sentences that say which fields the person's removal clears, and show those that stay."""
    cleared = _find_own_fields(member, person)
    sentences = []
    if "contact_email" in cleared:
        sentences.append(contact_cleared(member))
    if "public_contact" in cleared:
        sentences.append(_("The page of “%(member)s” no longer names this person as its contact.") % {"member": member})
    labels = {field.name: field.verbose_name for field in Member._meta.fields}
    staying = [name for name in NAMING_FIELDS if name not in cleared and getattr(member, name)]
    if staying:
        details = "; ".join(f"{labels[name]}: {getattr(member, name)}" for name in staying)
        message = _("These details of “%(member)s” stay. Check that none of them is this person’s own – %(details)s.")
        sentences.append(message % {"member": member, "details": details})
    return sentences


def clear_fields(member: Member, person: User) -> None:
    """Clear the member's fields that are known to be the person's."""
    if fields := _find_own_fields(member, person):
        Member.objects.filter(pk=member.pk).update(**dict.fromkeys(fields, ""))


def _find_own_fields(member: Member, person: User) -> list[str]:
    fields: list[str] = []
    if member.contact_email.lower() in addresses_ever(person):
        fields += CONTACT_FIELDS
    others = User.objects.filter(representations__member=member).exclude(pk=person.pk)
    if _is_public_contact(member, person) and not any(_is_public_contact(member, other) for other in others):
        fields.append("public_contact")
    return fields


def _is_public_contact(member: Member, person: User) -> bool:
    """Return whether the public contact, which is free text, has the person's first and last name."""
    name = set(bare_words(person.get_full_name()))
    return len(name) > 1 and name.issubset(bare_words(member.public_contact))
