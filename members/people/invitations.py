"""How somebody comes to act for an organisation: its people invite others, or answer who asks for access, where they do
not the coordinator.
"""

from datetime import timedelta
from typing import Any

from allauth.account.models import EmailAddress
from django.apps import apps
from django.core import signing
from django.core.exceptions import PermissionDenied, ValidationError
from django.db import transaction
from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext as _

from cluster_portal.base.requests.rate_limits import count_and_allow
from cluster_portal.base.text.cleaning import ascii_address, mailbox
from cluster_portal.desk.permissions import keeps_rights, works_on
from cluster_portal.mail.models import OutgoingMail
from members import emails
from members.models import Access, AccessRequest, Invitation, Member, MemberAccessRequest, User
from members.people.addresses import people_with

INVITED_A_DAY = 20  # by one person, who is not of the coordinator's staff: strangers get them
ASKED_A_DAY = 5  # by one person
ASKING_ONE_A_DAY = 5  # people who ask one organisation, which gets an email of each
SALT = "members.people.invitations"


def is_host(access: Access, person: User) -> bool:
    """Whether the person says who acts for the organisation: one of its own people, or of the staff where it has none
    who does.
    """
    hosts = access.hosts()
    return hosts.filter(pk=person.pk).exists() or (works_on(person, access.AREA) and not hosts.exists())


def may_answer(access: Access, person: User) -> bool:
    """The organisation's own people who decide, and the coordinator's staff."""
    return works_on(person, access.AREA) or access.hosts().filter(pk=person.pk).exists()


@transaction.atomic
def invite(invitation: Invitation, by: User) -> Invitation:
    """Keep the invitation and email its link. Raises PermissionDenied, or ValidationError in words for who invites."""
    invitation.lock()
    if not (is_host(invitation, by) and keeps_rights(by)):
        raise PermissionDenied
    invitation.invited_by, invitation.mailbox = by, mailbox(invitation.email)
    sent: Any = type(invitation)._base_manager
    now = timezone.now()
    earlier = sent.filter(
        organisation=invitation.organisation, mailbox=invitation.mailbox, accepted_at=None, revoked_at=None
    )
    if (waiting := earlier.first()) and not refusal(waiting):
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
    if not is_staff and sent.filter(invited_by=by, invited_at__gt=now - timedelta(days=1)).count() >= INVITED_A_DAY:
        raise ValidationError(
            _("You can send up to %(count)d invitations a day. Try again tomorrow.") % {"count": INVITED_A_DAY}
        )
    person = owner_of(invitation.email)
    if person and (words := invitation.obstacle(person)):
        raise ValidationError(words)
    invitation.save()
    emails.invited(invitation, person, token_of(invitation))
    return invitation


@transaction.atomic
def revoke(invitation: Invitation, by: User) -> bool:
    """Let the invitation open nothing any more; false where it was accepted and gave a role, which is taken away
    elsewhere. Whoever accepted one may give it back.
    """
    invitation = invitation.locked()
    person = invitation.accepted_by
    if not ((person == by or may_answer(invitation, by)) and keeps_rights(by)):
        raise PermissionDenied
    if person and not invitation.IS_THE_RIGHT:
        return False
    if invitation.revoked_at is None:
        invitation.revoked_by, invitation.revoked_at = by, timezone.now()
        invitation.save(update_fields=["revoked_by", "revoked_at"])
        OutgoingMail.objects.filter(series=emails.invitation_key(invitation)).recall()
        if person:
            emails.people_changed(invitation, [(person, [])], by)
    return True


@transaction.atomic
def send_again(invitation: Invitation, by: User) -> bool:
    """Email the link once more, valid as long as a new one; false where nobody could accept it. Raises
    PermissionDenied.
    """
    invitation = invitation.locked()
    if not (may_answer(invitation, by) and keeps_rights(by)):
        raise PermissionDenied
    invitation.invited_at, person = timezone.now(), owner_of(invitation.email)
    if refusal(invitation) or (person and invitation.obstacle(person)):
        return False
    invitation.save(update_fields=["invited_at"])
    emails.invited(invitation, person, token_of(invitation))
    return True


def refusal(invitation: Invitation) -> str:
    """Why nobody can accept the invitation now, with what to do; empty where it is valid."""
    inviter = {"person": invitation.invited_by}
    if invitation.revoked_at:
        return _("It has been revoked. If you think this is a mistake, ask %(person)s to invite you again.") % inviter
    if invitation.accepted_at:
        return (
            _("It has been used already. If that was you, log in; otherwise ask %(person)s to invite you again.")
            % inviter
        )
    if not invitation.is_waiting:
        return _("It was valid for seven days. Ask %(person)s to invite you again.") % inviter
    if not is_host(invitation, invitation.invited_by):
        return (
            _(
                "%(person)s, who invited you, no longer decides who acts for the organisation. Ask its representatives"
                " or the cluster’s coordinator for a new invitation."
            )
            % inviter
        )
    return ""


def is_for(invitation: Invitation, person: User) -> bool:
    """Whether a confirmed address of the account is invited. Not by `mailbox`: with another provider a dot makes it
    somebody else's.
    """
    addresses = EmailAddress.objects.filter(user=person, verified=True).values_list("email", flat=True)
    return ascii_address(invitation.email).lower() in {ascii_address(address).lower() for address in addresses}


@transaction.atomic
def accept(invitation: Invitation, person: User) -> bool:
    """Give the person the role, once; false where that cannot be now, and the page says why."""
    invitation = invitation.locked()
    if refusal(invitation) or not is_for(invitation, person) or invitation.obstacle(person):
        return False
    invitation.take_in(person)
    invitation.accepted_by, invitation.accepted_at = person, timezone.now()
    invitation.save(update_fields=["accepted_by", "accepted_at"])
    if not keeps_rights(person):
        raise PermissionDenied
    emails.people_changed(invitation, invitation.outcome(person), invitation.invited_by)
    return True


def owner_of(address: str) -> User | None:
    return people_with(address).filter(is_active=True).first()


def token_of(invitation: Invitation) -> str:
    """What the link in the email says. How long it holds is in the invitation's row."""
    return signing.Signer(salt=SALT).sign_object([invitation._meta.label_lower, invitation.pk])


def invitation_of(token: str) -> Invitation | None:
    try:
        label, pk = signing.Signer(salt=SALT).unsign_object(token)
    except signing.BadSignature:
        return None
    return apps.get_model(label)._base_manager.filter(pk=pk).first()


def ask_for_access(person: User, member: Member, asked_for: str, message: str = "") -> AccessRequest:
    """The person's request to act for the member, new or still waiting; `asked_for` is what the person called it.
    Raises ValidationError in words for the person.
    """
    return ask(MemberAccessRequest(person=person, organisation=member, asked_for=asked_for, message=message))


@transaction.atomic
def ask(request: AccessRequest) -> AccessRequest:
    """Keep the request and tell those who answer it. Raises ValidationError in words for the person."""
    User.objects.select_for_update(no_key=True).get(pk=request.person.pk)  # the second of two clicks finds the first
    rows: Any = type(request)._base_manager
    earlier = rows.filter(person=request.person)
    if waiting := earlier.filter(organisation=request.organisation, answered_at=None).first():
        if request.message:
            waiting.message = request.message
            waiting.save(update_fields=["message"])
        return waiting
    if earlier.filter(asked_at__gt=timezone.now() - timedelta(days=1)).count() >= ASKED_A_DAY:
        raise ValidationError(
            _("You can ask for access up to %(count)d times a day. Try again tomorrow.") % {"count": ASKED_A_DAY}
        )
    if not count_and_allow(
        "asking for access", f"{request._meta.label} {request.organisation.pk}", ASKING_ONE_A_DAY, 24 * 3600
    ):
        raise ValidationError(
            _("Too many people have asked for access to this organisation today. Try again tomorrow.")
        )
    request.save()
    emails.access_asked(request)
    return request


@transaction.atomic
def answer(request: AccessRequest, by: User, role: str) -> bool:
    """Give the person the role, or with an empty one decline; false where somebody else has answered. Raises
    PermissionDenied or ValidationError.
    """
    request = request.locked()
    if not (may_answer(request, by) and keeps_rights(by)):
        raise PermissionDenied
    if request.answered_at:
        return False
    request.role, request.answered_by, request.answered_at = role, by, timezone.now()
    if role:
        if words := request.obstacle(request.person):
            raise ValidationError(words)
        request.take_in(request.person)
    request.save()
    if role:
        emails.people_changed(request, request.outcome(request.person), by)
    else:
        emails.access_declined(request)
    return True
