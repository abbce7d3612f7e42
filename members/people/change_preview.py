"""The sentences that tell staff what a change to a member's people will do."""

from collections.abc import Callable, Iterator
from copy import copy
from dataclasses import replace

from django.utils.translation import gettext as _

from members.models import Member, Representative, User
from members.people.access import AccessLoss, access_loss_for_person, describe_planned_loss
from members.people.changes import NOBODY, PeopleChange, contact_person_of
from members.people.entered import EnteredPerson
from members.people.invitations import describe_why_invalid
from members.people.named_fields import (
    CONTACT_FIELDS,
    describe_cleared_fields,
    describe_email_staying_public,
    describe_retained_fields,
)
from members.people.voters import describe_voters_wait

Role = Representative.Role
# Each hook returns what else follows if staff give the member a new main representative. `contents.py` adds them.
NEW_OWNER_EFFECTS: list[Callable[[Member], list[str]]] = []


def describe_change(change: PeopleChange) -> list[str]:
    """Return what each person gains or loses, what follows for the member, and who is told. Nothing is changed."""
    sentences = list(_describe_contact(change))
    for loss in change.losses_without_role():
        sentences += _describe_loss_without_role(change, loss)
    for person, roles in change.roles.items():
        sentences += _describe_roles(change, person, roles)
    sentences += _describe_new_access(change)
    sentences += _describe_invitations(change)
    sentences += _describe_vacancies_and_emails(change)
    return list(dict.fromkeys(sentences))


def _describe_loss_without_role(change: PeopleChange, loss: AccessLoss) -> Iterator[str]:
    member = change.member
    (address,) = loss.addresses
    is_public = address == member.email.lower()
    if is_public and not change.future_addresses():
        yield _("The public email has members’ access while there is no representative and no contact address.")
    else:
        yield _("The address %(email)s loses the access that it has through this member.") % {"email": address}
    yield from describe_planned_loss(replace(loss, reader=change.by, future_names=change.future_names()))
    if address != member.contact_email.lower():
        return
    if is_public:
        yield describe_email_staying_public(member)
    if member.public_contact and not change.removed_addresses():
        yield _("The public page still names “%(name)s”. Change it if needed.") % {"name": member.public_contact}


def _describe_roles(change: PeopleChange, person: EnteredPerson, roles: set[str]) -> Iterator[str]:
    present = change.present_roles(person)
    if person.account:
        # The account's own name shows whether the address belongs to the person who was meant.
        person = replace(person, name=person.account.get_full_name())
    values = {"person": person, "gained": _list_roles(roles - present), "lost": _list_roles(present - roles)}
    if roles - present:
        yield _("%(person)s becomes: %(gained)s.") % values
    if person.account is None:
        yield _("This person gets an account, and an email that explains how to log in.")
    elif not roles:
        yield _("%(person)s no longer acts for this member. The account itself stays.") % values
        if person.account.desk_work:
            yield _("This person still works at the desk. Change that under “Colleagues”.")
    elif present - roles:
        yield _("%(person)s is no longer: %(lost)s.") % values
    if person.account and present - roles:
        yield from _describe_lost_roles(change, person.account, present - roles, keeps_access=bool(roles))
    yield from _describe_right_to_vote(change, person, roles - present)


def _describe_right_to_vote(change: PeopleChange, person: EnteredPerson, gained: set[str]) -> Iterator[str]:
    """Say whether and from when the new roles let the person vote, as `applications/questions/roll.py` decides."""
    if Role.VOTER in gained:
        yield describe_voters_wait()
    voting_role = Role.VOTER if change.member.is_founder else Role.OWNER
    if voting_role not in gained:
        return
    votes_for_employer = voting_role == Role.VOTER and change.member.is_coordinator
    if person.account == change.by and not votes_for_employer:
        yield _("You are giving yourself this role, so in written votes you can only record the member’s paper vote.")
    elif voting_role == Role.OWNER:
        for describe in NEW_OWNER_EFFECTS:
            yield from describe(change.member)


def _list_roles(roles: set[str]) -> str:
    return ", ".join(str(role.label) for role in Role if role in roles)


def _describe_lost_roles(change: PeopleChange, account: User, lost: set[str], keeps_access: bool) -> Iterator[str]:
    loss = replace(
        access_loss_for_person(change.member, account),
        roles=lost,
        keeps_access=keeps_access,
        reader=change.by,
        future_addresses=change.future_addresses(),
        future_names=change.future_names(),
    )
    if change.contact_has_left:
        # The contact entry may have another address of the same person.
        loss.addresses.update({change.member.contact_email.lower()} - change.future_addresses() - {""})
    yield from describe_planned_loss(loss)
    if keeps_access:
        return
    # The contact entry has a sentence of its own if it changes.
    member = copy(change.member)
    if change.contact:
        for name in CONTACT_FIELDS:
            setattr(member, name, "")
    yield from describe_cleared_fields(member, account)
    yield from describe_retained_fields(member, account)


def _describe_contact(change: PeopleChange) -> Iterator[str]:
    new = change.contact
    if new is None:
        return
    old = contact_person_of(change.member)
    values = {"old": old, "new": new}
    # It goes without saying if that person has left and another is named.
    if old != NOBODY and (new == NOBODY or not change.contact_has_left):
        yield _("%(old)s is no longer the contact person.") % values
    if new == NOBODY:
        return
    if new.name and new.name == old.name and new.email != old.email:
        yield _("The contact person’s address becomes %(email)s.") % {"email": new.email}
    else:
        yield _("%(new)s becomes the contact person.") % values
    if new.email == old.email:
        yield _("The address is the same, so its access, registrations and invitations stay.")
        return
    # Editing the contact entry would leave the roles and invitations with the old address.
    is_edit_enough = not (change.removed_addresses() or change.invitations_to_revoke())
    if new.name and new.name.casefold() == old.name.casefold() and is_edit_enough:
        yield _("If this is the same person with a new address, go back and correct the address under “Edit”.")


def _describe_new_access(change: PeopleChange) -> Iterator[str]:
    if change.member.status != Member.Status.ACTIVE:
        return
    present = PeopleChange(change.member, change.by).future_addresses()
    for address in sorted(change.future_addresses() - present):
        message = _("Check the address %(email)s: whoever uses that mailbox can open members-only pages at once.")
        yield message % {"email": address}


def _describe_invitations(change: PeopleChange) -> Iterator[str]:
    revoked = change.invitations_to_revoke()
    owners = change.future_holders(Role.OWNER)
    present_owners = list(change.member.owners())
    for invitation in change.unanswered_invitations():
        # An invitation lasts only while its sender may invite, which staff may until there is a main representative.
        sender = invitation.invited_by
        loses_sender = sender.email not in owners and (owners or sender in present_owners)
        if invitation in revoked:
            yield _("The invitation to %(email)s is revoked.") % {"email": invitation.email}
        elif loses_sender and not describe_why_invalid(invitation):
            if present_owners:
                message = _(
                    "The invitation to %(email)s stops working, because its sender can no longer invite people."
                )
            else:
                message = _("The invitation to %(email)s stops working, because the member gets a main representative.")
            yield message % {"email": invitation.email}
    if change.contact and (passed_on := change.invitation_to_pass_on()):
        yield _("%(email)s is invited to be the main representative instead.") % {"email": change.contact.email}
        if year := passed_on.year_of_asked_figures:
            yield _("It also asks for the figures of %(year)s.") % {"year": year}


def _describe_vacancies_and_emails(change: PeopleChange) -> Iterator[str]:
    changed = {role for person, roles in change.roles.items() for role in roles ^ change.present_roles(person)}
    if Role.OWNER in changed and not change.future_holders(Role.OWNER):
        yield _("The member is left without a main representative.")
    if Role.VOTER in changed:
        if not change.future_holders(Role.VOTER):
            message = _("After this nobody can vote on behalf of %(founder)s, until another voter is appointed.")
            yield message % {"founder": change.member}
        yield _("The founder’s representatives and all voters get an email about the change of voters.")
    if changed - {Role.VOTER}:
        yield _("Those whose roles change and the member’s main representatives get an email.")
    if not changed and not change.invitation_to_pass_on():
        yield _("The portal sends no email about a change of the contact person.")
