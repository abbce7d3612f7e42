"""Who has access to what is for members: the one rule for pages and emails.

A member's representatives have it, and so has its listed address. That is the contact address, or the public email
where there is neither a representative nor a contact address. Two kinds of address are never listed:

- the address of somebody who is out, because they were removed as a representative or their account is closed;
- a public email that a representative typed in. Nobody approves it, so it could be a private address.
"""

from django.apps import apps
from django.conf import settings
from django.db.models import Case, Exists, OuterRef, Q, QuerySet, TextField, Value, When
from django.db.models.functions import Lower

from cluster_portal.base.addresses import address_in
from members.models import Member, Representative, User


def represented_by(address: str) -> QuerySet[Member]:
    """The active members for which the address has access."""
    if not address:
        return Member.objects.none()
    members = Member.objects.public()
    by_role = Q(pk__in=_open_roles().filter(user__email__iexact=address).values("member"))
    naming = members.filter(Q(contact_email__iexact=address) | Q(email__iexact=address)).exclude(by_role)
    # Most people have access by a role. They are spared the long query, which takes a while to build.
    if not naming.exists():
        return members.filter(by_role)
    listing = naming.alias(listed=_listed_address()).filter(listed__iexact=address)
    return members.filter(by_role | Q(pk__in=listing.values("pk")))


def members_addresses() -> set[str]:
    """All addresses that have access for an active member, in lower case."""
    members = Member.objects.public()
    representatives = _open_roles().filter(member__in=members).values_list("user__email", flat=True)
    return {address.lower() for address in [*representatives, *listed_addresses(members).values()]}


def listed_addresses(members: QuerySet[Member]) -> dict[int, str]:
    """The listed address of each of these members that has one, by the member's primary key."""
    return {key: address for key, address in members.values_list("pk", _listed_address()) if address}


def listed_address(member: Member) -> str:
    """The address that has access beside the member's representatives; empty where there is none."""
    return listed_addresses(Member.objects.filter(pk=member.pk)).get(member.pk, "")


def is_out(address: str, member: str = "pk") -> Q:
    """The condition that an address belongs to somebody who is out of a member. Both arguments name fields of the
    query.

    The history of roles says who was removed. Their other and earlier addresses count too, so moving the account to
    another address does not let the old one back in.
    """
    wanted = Lower(OuterRef(address))
    theirs = (
        Q(user__email=wanted)
        | Q(user__emailaddress__email=wanted, user__emailaddress__verified=True)
        | Q(user__account_changes__old_address=wanted)
    )
    still_there = _open_roles().filter(user=OuterRef("user"), member=OuterRef(OuterRef(member)))
    removed = apps.get_model("members.RepresentativeEvent").objects.filter(theirs, ~Exists(still_there))
    closed = User.objects.alias(lower_email=Lower("email")).filter(lower_email=wanted, is_active=False)
    return _in_history(removed, "member", member) | Q(Exists(closed))


def was_removed(address: str, member: Member) -> bool:
    """Whether the address belongs to somebody who is out of this member."""
    asked = Member.objects.filter(pk=member.pk).annotate(asked=Value(address, TextField()))
    return asked.filter(is_out("asked")).exists()


def _open_roles() -> QuerySet[Representative]:
    return Representative.objects.filter(user__is_active=True)


def _listed_address() -> Case:
    """The rule itself, as an expression over members."""
    return Case(
        When(~Q(contact_email="") & ~is_out("contact_email"), then="contact_email"),
        When(Exists(_open_roles().filter(member=OuterRef("pk"))), then=Value("")),
        When(~Q(email="") & ~is_out("email") & ~_is_typed_by_representative(), then="email"),
        default=Value(""),
        output_field=TextField(),
    )


def _is_typed_by_representative() -> Q:
    """The condition that the public email was first saved on the member's own page, as its history records."""
    folders = "|".join(address_in(language, "my-organisation") for language, _name in settings.LANGUAGES)
    history = apps.get_model("members.MemberEvent").objects.filter(email__iexact=OuterRef("email"))
    earlier = history.filter(pgh_obj=OuterRef("pgh_obj"), pgh_id__lt=OuterRef("pgh_id"))
    typed = history.filter(~Exists(earlier), pgh_context__metadata__url__regex=f"^({folders})[^/]+/$")
    return _in_history(typed, "pgh_obj", "pk")


def _in_history(events: QuerySet, field: str, member: str) -> Q:
    """The condition that one of the events concerns the member, or a record that was merged into it."""
    direct = events.filter(**{field: OuterRef(member)})
    merged = events.filter(**{f"{field}__merged_into": OuterRef(member)})
    return Q(Exists(direct)) | Q(Exists(merged))
