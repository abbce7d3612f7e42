"""The emails about members and accounts. Each function chooses the recipients of one email and queues it."""

from collections.abc import Callable, Iterable
from datetime import timedelta
from typing import Any
from uuid import uuid4

from django.conf import settings
from django.db.models import Q, QuerySet
from django.urls import translate_url
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.changes import Change
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.text.bilingual import current_language
from cluster_portal.desk.permissions import Account, DeskArea, is_lead_coordinator, staff_with_access
from cluster_portal.identity.current import identity
from cluster_portal.identity.models import Identity
from cluster_portal.mail.labels import Label
from cluster_portal.mail.models import LETTER, BadAddress, OutgoingMail
from cluster_portal.mail.outbox import Recipient, deliverable_recipients, queue_mails, queue_notification
from members.models import (
    Access,
    AccessRequest,
    Billing,
    Departure,
    ErasureRequest,
    Invitation,
    Member,
    MemberInvitation,
    MembershipStep,
    Organisation,
    RecordChange,
    Representative,
    User,
    YearlyConfirmation,
)
from members.people.languages import account_languages, address_as_recipient
from members.people.mail_kinds import ABOUT_MEMBERSHIP, UNREACHABLE
from members.people.represented import listed_access_address

# This is the `OutgoingMail.kind` of the email that confirms an erasure.
ERASED = "erased"
# This is the `OutgoingMail.topic` of a message that somebody has written to the coordinator.
TO_COORDINATOR = "coordinator"


def _email_users(
    kind: str,
    people: Iterable[User],
    about: Organisation | None = None,
    *,
    roles: list[str] | None = None,
    confidential: bool = False,
    **context: Any,
) -> None:
    """Queue the email with the template `members/emails/<kind>` for each of the users.

    `about` is the organisation that the email concerns, or None if it concerns their account. `context` goes to the
    template. Staff cannot read the body of a `confidential` email. Calling this twice sends the email twice.
    """
    queue_notification(
        f"members/emails/{kind}",
        users_as_recipients(people),
        context={"member": about, **context},
        topic=organisation_topic(about) if about else "account",
        roles=roles,
        confidential=confidential,
    )


def roles_at(organisation: Organisation, role: str) -> list[str]:
    """Return the argument `roles` for an email to those who have this role at a member. An applicant has no roles."""
    if isinstance(organisation, Member):
        return [f"{role}:{organisation.pk}"]
    return []


def email_member_edited(member: Member, by: User, edits: list[Change]) -> None:
    staff = staff_with_access(DeskArea.MEMBERS).exclude(pk=by.pk)
    _email_users("member_edited", staff, member, roles=["desk:members"], by=by, edits=edits)


def email_record_change_requested(change: RecordChange) -> None:
    _email_users(
        "record_change_asked",
        staff_with_access(DeskArea.MEMBERS),
        change.member,
        roles=["desk:members"],
        by=change.asked_by,
        edits=change.changes,
    )


def email_record_change_decided(change: RecordChange) -> None:
    """Email the coordinator's decision on a requested change to the member's main representatives and the requester.

    The requester is left out if they can no longer edit the member.
    """
    people, _voters = _split_editors_and_voters(change.member)
    people = people.filter(Q(pk=change.asked_by_id) | Q(pk__in=change.member.owners()))
    kind = f"record_change_{change.outcome}"
    roles = roles_at(change.member, "editor")
    _email_users(kind, people, change.member, roles=roles, edits=change.changes, answer=change.answer)


def email_yearly_confirmation_request(asked: YearlyConfirmation, owner: User, path: str) -> None:
    """Email a main representative (`owner`) the yearly request to confirm the member's data, or a reminder of it.

    The email links to the URL path `path`.
    """
    if asked.times_asked == 1:
        kind = "confirmation_asked"
    else:
        kind = "confirmation_reminder"
    link = translate_url(settings.SITE_URL + path, owner.language)
    _email_users(kind, [owner], asked.member, roles=roles_at(asked.member, "owner"), confidential=True, link=link)


def email_departure_notice(announced: Departure) -> None:
    """Email a member's representatives and the staff that the member has given or withdrawn notice to leave."""
    editors, voters = _split_editors_and_voters(announced.member)
    others = staff_with_access(DeskArea.MEMBERS).exclude(pk__in=editors).exclude(pk__in=voters)
    for people in (editors, voters, others):
        _email_users(
            f"departure_{announced.outcome.replace('-', '_')}",
            people,
            announced.member,
            by=announced.decided_by or announced.asked_by,
            day=announced.day,
            reason=announced.reason,
            at_desk=people is others,
            is_closed=people is voters,
        )


def email_departure_cancelled(member: Member, by: Account, put: Callable[..., None] = queue_mails) -> None:
    """Email a member that one of the staff has cancelled its departure."""
    editors, others = _editors_and_other_recipients(member)
    topic = organisation_topic(member)
    context = {"member": member, "by": by, "got_because": ABOUT_MEMBERSHIP}
    queue_notification(
        "members/emails/departure_taken_back", editors + others, context, topic=topic, series=topic, put=put
    )


def email_membership_changed(step: MembershipStep, put: Callable[..., None] = queue_mails) -> None:
    """Email a member that its membership is suspended, ended or restored, from when and why.

    Pass a `MailPreview` as `put` to render the emails without queuing them.
    """
    loses_voters = step.kind == MembershipStep.Kind.READMIT and step.member.loses_seat_on_return
    editors, others = _editors_and_other_recipients(step.member, loses_voters)
    template = f"members/emails/membership_{step.kind}"
    if step.ending == MembershipStep.Ending.EXCLUDED:
        template = "members/emails/membership_excluded"
    elif step.kind == MembershipStep.Kind.END and step.day > timezone.localdate():
        template = "members/emails/membership_ending"
    for recipients in (editors, others):
        put(
            key=f"member:{step.member_id}:step:{step.made_at.isoformat()}",
            recipients=recipients,
            template=template,
            context={
                "member": step.member,
                "day": step.day,
                "last_day": step.day - timedelta(days=1),
                "reason": step.reason,
                "is_closed": recipients is others,
            },
            topic=organisation_topic(step.member),
            series=organisation_topic(step.member),
            kind="step",
        )


def _editors_and_other_recipients(
    member: Member, loses_voters: bool = False
) -> tuple[list[Recipient], list[Recipient]]:
    """Return who hears about the membership. The listed address stands in if the member has no representatives."""
    editors, voters = _split_editors_and_voters(member)
    if loses_voters:
        # A preview is made before the voters are removed. Of them, only the contact person will stay.
        voters = voters.filter(email__iexact=member.contact_email)
    if editors or voters:
        return users_as_recipients(editors), users_as_recipients(voters)
    if address := listed_access_address(member):
        return [], [address_as_recipient(member, address)]
    return [], []


def email_account_created(user: User, represents: Member | None = None) -> None:
    """Email log-in instructions to a user whose account the coordinator has created."""
    _email_users("account_made", [user], user=user, represents=represents)


def email_new_staff_and_colleagues(person: User, by: User) -> None:
    """Email `person` their invitation to work as staff, and notify the other staff that `by` added them."""
    _email_users("desk_invitation", [person], person=person, by=by)
    _email_users("colleague", staff_with_access().exclude(pk=person.pk), roles=["desk"], person=person, by=by)


def email_handover(successor: User, by: User, put: Callable[..., None] = queue_mails) -> None:
    """Email the successor that `by` has handed the desk over, and tell the other staff of the successor's rights."""
    context = {"person": successor, "by": by}
    others = staff_with_access().exclude(email=successor.email)
    queue_notification(
        "members/emails/handover", users_as_recipients([successor]), context, topic="colleagues", put=put
    )
    queue_notification("members/emails/colleague", users_as_recipients(others), context, topic="colleagues", put=put)


def email_desk_access_removed(person: User, by: User, put: Callable[..., None] = queue_mails) -> None:
    """Email a person that `by` has removed their access to the desk.

    Somebody who has never logged in gets no email, because the address may be mistyped.
    """
    if person.last_login:
        recipients = users_as_recipients([person])
        queue_notification("members/emails/desk_access_removed", recipients, {"by": by}, topic="account", put=put)


def email_self_granted_access_alert(person: User, access: list[tuple[Member, LazyText]]) -> None:
    """Email the other administrators that one of the staff gave themselves these roles or addresses in members.

    If the portal has no administrator, the other lead coordinators get the email.
    """
    everybody = list(staff_with_access())
    readers = [one for one in everybody if one.is_superuser] or [one for one in everybody if is_lead_coordinator(one)]
    others = users_as_recipients(one for one in readers if one != person)
    queue_notification("members/emails/own_access", others, {"person": person, "access": access}, topic="colleagues")


def email_erasure_request_receipt(request: ErasureRequest) -> None:
    """Email a user who asked for their data to be erased, with the due date and a link for cancelling the request."""
    _email_users("erasure_asked", [request.user], request=request)


def email_second_factor_reset_link(person: User, by: User, path: str) -> None:
    """Email a user the link to `path`, where they confirm that a superuser may reset their second factor."""
    link = translate_url(settings.SITE_URL + path, person.language)
    _email_users("reset_second_factor", [person], confidential=True, by=by, reset_url=link)


def email_erasure_completed(number: int, address: str, language: str) -> None:
    """Email a former user that the data of their account, whose primary key was `number`, has been erased.

    This email is itself erased from the outbox once it is sent.
    """
    queue_mails(
        key=Label.of(ERASED, number),
        series=Label.of(ERASED, number),
        recipients=[Recipient(address, language)],
        template="members/emails/erased",
        topic="account",
        confidential=True,
    )


def email_message_to_member(
    member: Member, to: list[Recipient], by: User, sender: Member | str | None, subject: str, text: str, key: str
) -> None:
    """Email a member the message that the user `by` wrote to it through the portal, and send `by` a copy.

    The message goes to the recipients `to`, or to the staff if there are none. `sender` is the member on whose behalf
    it was written, or the company's name that an outsider typed. Replies go to the writer. `key` prevents sending the
    same message twice. The copy's row in the outbox is not linked to the member, so that it does not reveal who was
    written to.
    """
    context: dict[str, object] = {"member": member, "by": by, "sender": sender, "text": text, "is_passed_on": not to}
    if not to:
        context["got_because"] = UNREACHABLE
    queue_mails(
        key=f"message:{key}",
        recipients=to or users_as_recipients(staff_with_access(DeskArea.MEMBERS)),
        template="members/emails/message",
        context=context,
        topic=organisation_topic(member),
        kind=LETTER,
        confidential=True,
        about=subject,
        reply_to=by.email,
    )
    _email_copy_to_author(member, by, subject, text, str(uuid4()))


def coordinator_recipients() -> list[Recipient]:
    """Return the cluster's contact address, or the desk's staff if there is none or it bounces."""
    address = identity().contact_email.lower()
    if address and not BadAddress.objects.filter(address=address).exists():
        language = account_languages([address]).get(address, settings.LANGUAGE_CODE)
        if office := deliverable_recipients("", [Recipient(address, language)]):
            return office
    return users_as_recipients(staff_with_access(DeskArea.MEMBERS) or staff_with_access())


def email_message_to_coordinator(by: User, sender: Member | str | None, subject: str, text: str, key: str) -> None:
    """Email the coordinator a message, and send `by` a copy. `email_message_to_member` explains the arguments."""
    queue_mails(
        key=f"message:{key}",
        recipients=coordinator_recipients(),
        template="members/emails/message_to_coordinator",
        context={"by": by, "sender": sender, "text": text},
        topic=TO_COORDINATOR,
        kind=LETTER,
        # The contact address holds no role, so the check at delivery asks `coordinator_recipients` again.
        roles=[],
        confidential=True,
        about=subject,
        reply_to=by.email,
    )
    _email_copy_to_author(identity(), by, subject, text, key)


def is_message_in_outbox(key: str) -> bool:
    return OutgoingMail.objects.filter(occasion=f"message:{key}").exists()


def _email_copy_to_author(addressee: Member | Identity, by: User, subject: str, text: str, key: str) -> None:
    queue_mails(
        key=f"message-copy:{key}",
        recipients=users_as_recipients([by]),
        template="members/emails/message_copy",
        context={"member": addressee, "text": text},
        confidential=True,
        about=subject,
    )


def email_code_to_message_author(address: str, code: str) -> None:
    """Email a confirmation code to an anonymous visitor who is writing a message.

    The email contains nothing that the visitor wrote.
    """
    queue_mails(
        key=f"message-code:{uuid4()}",
        recipients=[Recipient(address, current_language())],
        template="members/emails/message_code",
        context={"code": code},
        confidential=True,
    )


def organisation_topic(organisation: Organisation) -> str:
    """Return the label that groups outgoing emails about a member or an application, such as "member:12"."""
    return Label.of(str(organisation._meta.model_name), organisation.pk)


def invitation_outbox_key(invitation: Invitation) -> str:
    """Return the identifier that links outgoing emails to this invitation, such as "memberinvitation:12".

    It is stored in `OutgoingMail.series`.
    """
    return Label.of(str(invitation._meta.model_name), invitation.pk)


def email_invitation(invitation: Invitation, person: User | None, token: str) -> None:
    """Email the link for accepting an invitation. `person` is the invitee's account, if they have one.

    The email is in the language of that account. Without one, it is in the member's language if staff invite, and in
    the current language if a colleague does. A contact person gets the email that introduces the portal.
    """
    recipient = Recipient(invitation.email, person.language if person else current_language())
    if isinstance(invitation, MemberInvitation) and (invitation.is_to_contact or invitation.invited_by.is_staff):
        recipient = address_as_recipient(invitation.organisation, invitation.email)
    if isinstance(invitation, MemberInvitation) and invitation.is_to_contact:
        email_contact_invitation(invitation, recipient, token)
        return
    queue_mails(
        # The key includes the time, because an invitation may be sent again.
        key=f"{invitation_outbox_key(invitation)}:{invitation.invited_at.isoformat()}",
        recipients=[recipient],
        template=f"{invitation._meta.app_label}/emails/invitation",
        context={"invitation": invitation, "page": ("invitation", token)},
        topic=organisation_topic(invitation.organisation),
        series=invitation_outbox_key(invitation),
        roles=roles_at(invitation.organisation, "invited"),
        confidential=True,
    )


def email_contact_invitation(
    invitation: MemberInvitation,
    to: Recipient,
    token: str,
    *,
    message: str = "",
    year: int | None = None,
    put: Callable[..., None] = queue_mails,
) -> None:
    """Email a contact person what the portal is, the sender's own `message`, and the link of the invitation.

    With a `year`, the email asks for that year's figures instead. Pass a `MailPreview` as `put` to only render it.
    """
    put(
        key=f"{invitation_outbox_key(invitation)}:{invitation.invited_at.isoformat()}:{year or ''}",
        recipients=[to],
        template="members/emails/figures_invitation" if year else "members/emails/contact_invitation",
        context={"invitation": invitation, "page": ("invitation", token), "message": message, "year": year},
        topic=organisation_topic(invitation.organisation),
        series=invitation_outbox_key(invitation),
        roles=roles_at(invitation.organisation, "invited"),
        kind="invitation",
        confidential=True,
        reply_to=invitation.invited_by.email,
    )


def email_roles_changed(
    access: Access,
    changes: list[tuple[User, list[Any]]],
    by: User | None,
    *,
    had_billing_email: bool = False,
    accepted_by: User | None = None,
) -> None:
    """Email the people whose roles in an organisation changed, and those who manage access to it.

    `access` is an invitation or access request, which identifies the organisation. `changes` pairs each person with the
    labels of their new roles. A person who has no role left gets no link to the organisation's page. If the member
    `had_billing_email` before the change, those who remain are told what became of it. If an invitation was
    `accepted_by` a person, `by` is its sender.
    """
    remaining = {host.pk: host for host in access.hosts()}
    remaining.update({person.pk: person for person, _roles in changes})
    removed = []
    for person, roles in changes:
        if not roles:
            removed.append(remaining.pop(person.pk))
    note: LazyText = ""
    if had_billing_email and Billing.objects.filter(member=access.organisation.pk, email="").exists():
        note = _("The billing email was cleared. A main representative can enter a new one on the page “Fees”.")
    elif had_billing_email and removed:
        note = _("The billing email stays. Check on the page “Fees” that it does not belong to anybody who has left.")
    if accepted_by and not note:
        # A warning about what the person has just done would only alarm them.
        remaining.pop(accepted_by.pk, None)
    for people, needed_roles, details in (
        (remaining.values(), roles_at(access.organisation, "person"), {"page": access.people_page, "note": note}),
        # A removed address may be a stranger's, so it is not told who has the roles now.
        (removed, [], {"page": None, "changes": [(person, []) for person in removed]}),
    ):
        queue_mails(
            key=f"{organisation_topic(access.organisation)}:people:{timezone.now().isoformat()}",
            recipients=users_as_recipients(people),
            template=f"{access._meta.app_label}/emails/people_changed",
            context={
                "organisation": access.organisation,
                "changes": changes,
                "by": by,
                "was_invited": accepted_by is not None,
                **details,
            },
            roles=needed_roles,
            topic=organisation_topic(access.organisation),
        )


def email_access_requested(request: AccessRequest) -> None:
    """Email a request for access to the people who manage the organisation's access.

    If there are none, nobody is emailed and the request is handled at the desk.
    """
    roles = roles_at(request.organisation, "owner")
    _email_users("access_asked", request.hosts(), request.organisation, roles=roles, request=request)


def email_access_declined(request: AccessRequest) -> None:
    """Email the requester that access was declined, without revealing anything new about the organisation."""
    _email_users("access_declined", [request.person], request.organisation, roles=[], request=request)


def _split_editors_and_voters(member: Member) -> tuple[QuerySet[User], QuerySet[User]]:
    """Return two querysets of the member's active representatives: those who may edit it, and those who only vote."""
    people = User.objects.filter(is_active=True).order_by("email")
    roles = member.representatives.all()
    editors = people.filter(pk__in=roles.exclude(role=Representative.Role.VOTER).values("user"))
    voters = people.filter(pk__in=roles.filter(role=Representative.Role.VOTER).values("user"))
    return editors, voters.exclude(pk__in=editors)


def users_as_recipients(people: Iterable[User]) -> list[Recipient]:
    return [Recipient(user.email, user.language, str(user)) for user in people]
