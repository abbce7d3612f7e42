"""Finds out who gave a representative their role.

The answer comes from the history of roles, so it covers every page and command that can give one.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from allauth.account.models import EmailAddress
from django.apps import apps

from cluster_portal.base.text.cleaning import canonical_email_address
from members.change_origin import was_made_at_desk
from members.models import MemberAccessRequest, MemberInvitation, Representative, User


@dataclass(frozen=True)
class Appointment:
    """How a person got a role. `by_pk` is the user who decided it, and is None if that is not recorded."""

    by_pk: int | None
    # This says that the user was one of the staff at the time.
    by_staff: bool = False
    is_by_invitation: bool = False
    # This is the address to which the invitation went, if the person accepted one.
    invited_address: str = ""
    made_at: datetime | None = None


def find_appointments(roles: Sequence[Representative]) -> dict[int, Appointment]:
    """Return the appointment of each role by its primary key, in a fixed number of queries."""
    recorded = _read_history(roles)
    agreed = _read_invitations_and_requests(roles)
    appointments = {}
    for role in roles:
        key = (role.member_id, role.user_id, role.role)
        appointment = recorded.get((role.pk, *key), Appointment(by_pk=None))
        if appointment.is_by_invitation:
            appointment = replace(appointment, invited_address=agreed.get(key, appointment).invited_address)
        elif appointment.by_pk in (None, role.user_id) and not appointment.by_staff:
            # The history may name only the person who accepted an invitation, and not the one who sent it.
            appointment = agreed.get(key, appointment)
        appointments[role.pk] = appointment
    return appointments


def _read_history(roles: Sequence[Representative]) -> dict[tuple[object, ...], Appointment]:
    """Return who last brought about each (primary key, member, person, kind) that these roles have had."""
    events = apps.get_model("members.RepresentativeEvent").objects.filter(pgh_obj__in=[role.pk for role in roles])
    rows = events.order_by("pgh_id").values_list(
        "pgh_obj", "pgh_created_at", "pgh_context__metadata", "member", "user", "role"
    )
    previous_values: dict[int, list[object]] = {}
    appointments: dict[tuple[object, ...], Appointment] = {}
    for role_pk, made_at, metadata, *values in rows:
        if previous_values.get(role_pk) != values:
            context = metadata or {}
            appointments[role_pk, *values] = Appointment(
                by_pk=context.get("invited_by", context.get("user")),
                by_staff=context.get("by_staff") or was_made_at_desk(context),
                is_by_invitation="invited_by" in context,
                made_at=made_at,
            )
        previous_values[role_pk] = values
    return appointments


def _read_invitations_and_requests(roles: Sequence[Representative]) -> dict[tuple[int, int | None, str], Appointment]:
    """Return the latest accepted invitation or granted request for each (member, person, kind of role)."""
    member_pks = {role.member_id for role in roles}
    found: list[tuple[datetime, tuple[int, int | None, str], Appointment]] = []
    for invitation in MemberInvitation.objects.filter(organisation__in=member_pks):
        if invitation.accepted_at:
            key = (invitation.organisation_id, invitation.accepted_by_id, invitation.gives)
            appointment = Appointment(invitation.invited_by_id, invited_address=invitation.email.lower())
            found.append((invitation.accepted_at, key, appointment))
    for request in MemberAccessRequest.objects.filter(organisation__in=member_pks):
        if request.answered_at:
            key = (request.organisation_id, request.person_id, request.gives)
            found.append((request.answered_at, key, Appointment(request.answered_by_id)))
    return {key: appointment for _moment, key, appointment in sorted(found, key=lambda row: row[0])}


def find_self_appointed(roles: Sequence[Representative], appointments: dict[int, Appointment]) -> set[int]:
    """Return the primary keys of the roles that one of the staff gave to their own account or mailbox."""
    staff_addresses = [
        *User.objects.filter(is_staff=True).values_list("email", flat=True),
        *EmailAddress.objects.filter(user__is_staff=True, verified=True).values_list("email", flat=True),
    ]
    staff_mailboxes = {canonical_email_address(address) for address in staff_addresses}
    found = set()
    for role in roles:
        appointment = appointments[role.pk]
        chose_own_account = appointment.by_pk == role.user_id and (appointment.by_staff or role.user.is_staff)
        # An address such as "name+1@" makes a second account whose emails one of the staff reads.
        is_alias = not role.user.is_staff and canonical_email_address(role.user.email) in staff_mailboxes
        if chose_own_account or is_alias:
            found.add(role.pk)
    return found
