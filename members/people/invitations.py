"""The rules for invitations and access requests.

An organisation's hosts (see `Access.hosts`) invite people and answer requests for access. The coordinator's staff can
always answer requests, and can invite people if the organisation has no hosts.
"""

from collections.abc import Iterable
from datetime import timedelta

import pghistory
from allauth.account.models import EmailAddress
from django.apps import apps
from django.core import signing
from django.core.exceptions import PermissionDenied, ValidationError
from django.db import transaction
from django.db.models import Exists, OuterRef, Q
from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.requests.rate_limits import count_and_check_limit
from cluster_portal.base.saving import save_fields
from cluster_portal.base.text.cleaning import canonical_email_address, punycode_email_address
from cluster_portal.desk.permissions import keeps_rights, works_on
from cluster_portal.mail.models import OutgoingMail
from members.models import (
    Access,
    AccessRequest,
    Billing,
    Invitation,
    Member,
    MemberAccessRequest,
    MemberInvitation,
    Representative,
    User,
)
from members.models.invitations import MemberRole
from members.people import emails
from members.people.access import cleaning_up_lost_roles
from members.people.email_addresses import users_with_address
from members.people.own_access import alerting_on_self_granted_access

# Invitations go to strangers, so each user may send only this many a day. Staff have no limit.
DAILY_INVITATIONS_PER_USER = 20
# The number of access requests that one user may make in a day.
DAILY_REQUESTS_PER_USER = 5
# The number of access requests that one organisation may receive in a day. Each of them sends it an email.
DAILY_REQUESTS_TO_ORGANISATION = 5
SALT = "members.people.invitations"


def _may_invite(access: Access, person: User) -> bool:
    """Return whether the person may invite people to the organisation of `access`, an invitation or access request.

    The users who manage the organisation's people, such as a member's main representatives, may. The responsible staff
    may only if the organisation has no such users.
    """
    hosts = access.hosts()
    if hosts.filter(pk=person.pk).exists():
        return True
    return works_on(person, access.AREA) and not hosts.exists()


def may_answer(access: Access, person: User) -> bool:
    """Return whether the person may answer or manage `access`, an access request or an invitation.

    The responsible staff may, and so may the users who manage the organisation's people, such as a member's main
    representatives.
    """
    return works_on(person, access.AREA) or access.hosts().filter(pk=person.pk).exists()


@transaction.atomic
def save_and_send_invitation(invitation: Invitation, by: User) -> Invitation:
    """Save the invitation from `by`, email its link, and return it.

    An earlier invitation to the same address is revoked if it can no longer be accepted. Raises ValidationError if it
    still can, if `by` has reached the daily limit, or if the invited person cannot get the role. Raises
    PermissionDenied if `by` may not invite.
    """
    invitation.lock()
    if not (_may_invite(invitation, by) and keeps_rights(by)):
        raise PermissionDenied
    invitation.invited_by = by
    invitation.mailbox = canonical_email_address(invitation.email)
    sent = type(invitation)._base_manager
    now = timezone.now()
    same_organisation = Q(organisation=invitation.organisation)
    earlier = sent.filter(same_organisation, mailbox=invitation.mailbox, accepted_at=None, revoked_at=None)
    waiting = earlier.first()
    if waiting and not describe_why_invalid(waiting):
        until = date_format(timezone.localtime(waiting.expires_at), "DATETIME_FORMAT")
        raise ValidationError(
            _(
                "This address has been invited already, and the invitation is valid until %(moment)s. If the email has"
                " not arrived, send it again."
            )
            % {"moment": until}
        )
    earlier.update(revoked_at=now, revoked_by=by)
    is_staff = works_on(by, invitation.AREA)
    if (
        not is_staff
        and sent.filter(invited_by=by, invited_at__gt=now - timedelta(days=1)).count() >= DAILY_INVITATIONS_PER_USER
    ):
        raise ValidationError(
            _("You can send up to %(count)d invitations a day. Try again tomorrow.")
            % {"count": DAILY_INVITATIONS_PER_USER}
        )
    person = find_active_user_by_email(invitation.email)
    if person:
        obstacle = invitation.obstacle(person)
        if obstacle:
            raise ValidationError(obstacle)
    invitation.save()
    emails.email_invitation(invitation, person, make_invitation_token(invitation))
    return invitation


@transaction.atomic
def revoke_invitation(invitation: Invitation, by: User) -> bool:
    """Revoke the invitation, cancel its unsent emails, and return True.

    If it was already accepted and created a role, change nothing and return False: the role must be removed separately.
    If the accepted invitation itself is what gives access, revoking it ends that access, and the people affected are
    emailed.

    Raises PermissionDenied unless `by` accepted the invitation, is staff, or manages the organisation's people.
    """
    invitation = invitation.locked()
    person = invitation.accepted_by
    may_revoke = person == by or may_answer(invitation, by)
    if not (may_revoke and keeps_rights(by)):
        raise PermissionDenied
    if person and not invitation.IS_THE_RIGHT:
        return False
    if invitation.revoked_at is None:
        save_fields(invitation, revoked_by=by, revoked_at=timezone.now())
        OutgoingMail.objects.filter(series=emails.invitation_outbox_key(invitation)).recall()
        if person:
            emails.email_roles_changed(invitation, [(person, [])], by)
    return True


@transaction.atomic
def resend_invitation(invitation: Invitation, by: User) -> bool:
    """Email the invitation's link again, restart its period of validity, and return True.

    Return False instead if the invitation could not be accepted, for example because it is revoked. Raises
    PermissionDenied unless `by` is staff or manages the organisation's people.
    """
    invitation = invitation.locked()
    if not (may_answer(invitation, by) and keeps_rights(by)):
        raise PermissionDenied
    invitation.invited_at = timezone.now()
    person = find_active_user_by_email(invitation.email)
    if describe_why_invalid(invitation) or (person and invitation.obstacle(person)):
        return False
    if _person_responsible_for(invitation) != invitation.invited_by:
        # The new email must not be signed by somebody who has handed over, or send replies to them.
        invitation.invited_by = by
    invitation.save(update_fields=["invited_at", "invited_by"])
    emails.email_invitation(invitation, person, make_invitation_token(invitation))
    return True


def describe_why_invalid(invitation: Invitation) -> str:
    """Return a message that says why the invitation cannot be accepted, or an empty string if it is valid."""
    responsible = _person_responsible_for(invitation)
    inviter = {"person": responsible}
    if invitation.revoked_at:
        return _("It has been revoked. If you think this is a mistake, ask %(person)s to invite you again.") % inviter
    if invitation.accepted_at:
        return (
            _("It has been used already. If that was you, log in; otherwise ask %(person)s to invite you again.")
            % inviter
        )
    if isinstance(invitation, MemberInvitation) and invitation.organisation.status == Member.Status.FORMER:
        return _("This organisation is no longer a member of the cluster.")
    if not invitation.is_waiting:
        return _("It has expired. Ask %(person)s to invite you again.") % inviter
    if not _may_invite(invitation, responsible):
        if isinstance(invitation, MemberInvitation) and invitation.hosts().exists() and responsible.is_staff:
            return _(
                "The organisation now has a main representative. Ask that person for a new invitation. If this is a"
                " mistake, tell the coordinator."
            )
        return (
            _(
                "%(person)s, who invited you, no longer decides who acts for the organisation. Ask its representatives"
                " or the cluster’s coordinator for a new invitation."
            )
            % inviter
        )
    return ""


def pair_with_validity(invitations: Iterable[Invitation]) -> list[tuple[Invitation, bool]]:
    """Return one organisation's invitations, each with whether it is valid, for a page that its hosts see.

    While an organisation has hosts, only their invitations can be accepted, so one query answers for all.
    """
    invitations = list(invitations)
    if not invitations:
        return []
    host_pks = set(invitations[0].hosts().values_list("pk", flat=True))
    return [(invitation, invitation.is_waiting and invitation.invited_by_id in host_pks) for invitation in invitations]


def _person_responsible_for(invitation: Invitation) -> User:
    """Return the inviter or, after a handover, the successor who could send this invitation from the desk."""
    successor = invitation.invited_by.successor
    if not successor or not works_on(successor, invitation.AREA) or invitation.hosts().exists():
        return invitation.invited_by
    passed_on = MemberInvitation.objects.filter(passes_to_successor_q())
    if not isinstance(invitation, MemberInvitation) or passed_on.contains(invitation):
        return successor
    return invitation.invited_by


def passes_to_successor_q() -> Q:
    """Return a query condition: the sender never was the member's main representative, or has the same roles still.

    What a former coordinator sent as a main representative must lapse with that role, whoever has the desk.
    """
    history = apps.get_model("members.RepresentativeEvent").objects.filter(
        Q(member=OuterRef("organisation")) | Q(member__merged_into=OuterRef("organisation")),
        user=OuterRef("invited_by"),
    )
    was_owner = Exists(history.filter(role=Representative.Role.OWNER))
    has_changed = Exists(history.filter(pgh_created_at__gt=OuterRef("invited_at")))
    return ~Q(was_owner, has_changed)


def is_addressed_to(invitation: Invitation, person: User) -> bool:
    """Return whether the invitation was sent to one of the person's verified email addresses.

    The comparison ignores case. Dots and a "+tag" must match, because with some providers addresses that differ by a
    dot belong to different people.
    """
    addresses = EmailAddress.objects.filter(user=person, verified=True).values_list("email", flat=True)
    return punycode_email_address(invitation.email).lower() in {
        punycode_email_address(address).lower() for address in addresses
    }


@transaction.atomic
def accept_invitation(invitation: Invitation, person: User) -> bool:
    """Accept the invitation, give the person its role, email the people affected, and return True.

    Return False instead if the invitation is not valid, is for someone else, or offers a role that the person cannot
    get. Raises PermissionDenied if the account has lost its rights during the request.
    """
    handed_over = Representative.objects.none()
    if isinstance(invitation, MemberInvitation) and invitation.role == MemberRole.SUCCESSOR:
        # The inviter's roles are cleaned up, and the members table is always locked before the roles table.
        lock_table(Member)
        handed_over = invitation.organisation.representatives.filter(user=invitation.invited_by)
    invitation = invitation.locked()
    if describe_why_invalid(invitation) or not is_addressed_to(invitation, person) or invitation.obstacle(person):
        return False
    had_billing_email = Billing.objects.filter(member__in=handed_over.values("member")).exclude(email="").exists()
    with (
        # Written votes ask who gave a role, long after the invitation is deleted or its sender has left the staff.
        pghistory.context(invited_by=invitation.invited_by_id, by_staff=invitation.invited_by.is_staff),
        alerting_on_self_granted_access(invitation.invited_by),
        cleaning_up_lost_roles(handed_over),
    ):
        invitation.take_in(person)
    save_fields(invitation, accepted_by=person, accepted_at=timezone.now())
    if not keeps_rights(person):
        raise PermissionDenied
    emails.email_roles_changed(
        invitation,
        invitation.outcome(person),
        invitation.invited_by,
        had_billing_email=had_billing_email,
        accepted_by=person,
    )
    return True


def find_active_user_by_email(address: str) -> User | None:
    return users_with_address(address).filter(is_active=True).first()


def make_invitation_token(invitation: Invitation) -> str:
    """Return the signed token for the invitation's link. The expiry is in the invitation, not in the token."""
    return signing.Signer(salt=SALT).sign_object([invitation._meta.label_lower, invitation.pk])


def find_invitation_by_token(token: str) -> Invitation | None:
    """Return the invitation that a signed token names, or None if the token is invalid or the row is gone."""
    try:
        label, pk = signing.Signer(salt=SALT).unsign_object(token)
    except signing.BadSignature:
        return None
    return apps.get_model(label)._base_manager.filter(pk=pk).first()


def request_member_access(person: User, member: Member, asked_for: str, message: str = "") -> AccessRequest:
    """Save the person's request for a role in the member, notify those who can answer it, and return it.

    `asked_for` is the member's name as the person entered it. If the person already has an unanswered request to this
    member, that one is returned instead, with the new `message` if there is one. Raises ValidationError if a daily
    limit is reached.
    """
    return submit_access_request(
        MemberAccessRequest(person=person, organisation=member, asked_for=asked_for, message=message)
    )


@transaction.atomic
def submit_access_request(request: AccessRequest) -> AccessRequest:
    """Save the access request, notify the people who can answer it, and return it.

    If the person already has an unanswered request to this organisation, that one is returned instead, with the new
    message if there is one. Raises ValidationError if a daily limit is reached.
    """
    # Lock the user, so that the second request of a double click finds the row of the first.
    User.objects.select_for_update(no_key=True).get(pk=request.person.pk)
    rows = type(request)._base_manager
    earlier = rows.filter(person=request.person)
    same_organisation = Q(organisation=request.organisation)
    if waiting := earlier.filter(same_organisation, answered_at=None).first():
        if request.message:
            save_fields(waiting, message=request.message)
        return waiting
    if earlier.filter(asked_at__gt=timezone.now() - timedelta(days=1)).count() >= DAILY_REQUESTS_PER_USER:
        raise ValidationError(
            _("You can ask for access up to %(count)d times a day. Try again tomorrow.")
            % {"count": DAILY_REQUESTS_PER_USER}
        )
    organisation_key = f"{request._meta.label} {request.organisation.pk}"
    if not count_and_check_limit(
        "asking for access", organisation_key, amount=DAILY_REQUESTS_TO_ORGANISATION, seconds=24 * 3600
    ):
        raise ValidationError(
            _("Too many people have asked for access to this organisation today. Try again tomorrow.")
        )
    request.save()
    emails.email_access_requested(request)
    return request


@transaction.atomic
def grant_or_decline_request(request: AccessRequest, by: User, role: str) -> bool:
    """Answer an access request: give the requester `role`, or decline if `role` is empty.

    The people affected are emailed. Return True, or False if the request was already answered. Raises PermissionDenied
    if `by` may not answer, or ValidationError if the requester cannot get the role.
    """
    request = request.locked()
    if not (may_answer(request, by) and keeps_rights(by)):
        raise PermissionDenied
    if request.answered_at:
        return False
    request.role = role
    request.answered_by = by
    request.answered_at = timezone.now()
    if role:
        if obstacle := request.obstacle(request.person):
            raise ValidationError(obstacle)
        with pghistory.context(by_staff=by.is_staff), alerting_on_self_granted_access(by):
            request.take_in(request.person)
    request.save()
    if role:
        emails.email_roles_changed(request, request.outcome(request.person), by)
    else:
        emails.email_access_declined(request)
    return True
