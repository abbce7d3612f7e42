"""What is said to whom about members and accounts: one function and one set of templates per email."""

from collections.abc import Callable, Iterable
from typing import Any
from uuid import uuid4

from django.conf import settings
from django.db.models import Q, QuerySet
from django.urls import translate_url
from django.utils import timezone
from django.utils.translation import get_language

from cluster_portal.base.forms.changes import Change
from cluster_portal.base.history import user_key
from cluster_portal.desk.permissions import DeskArea, staff
from cluster_portal.mail.outbox import Recipient, queue_mails
from members.models import (
    Access,
    AccessRequest,
    Departure,
    ErasureRequest,
    Invitation,
    Member,
    MembershipStep,
    Organisation,
    RecordChange,
    Representative,
    User,
    YearlyConfirmation,
)

ERASED = "erased"  # the kind of the email that says so


def tell(
    kind: str, people: Iterable[User], about: Organisation | None = None, *, confidential: bool = False, **context: Any
) -> None:
    """Email people in words of ours, about an organisation or else their account. Each call is an occasion of its own:
    what a scheduled task must send only once needs `queue_mails` with a fixed key.
    """
    topic = topic_of(about) if about else "account"
    queue_mails(
        key=f"{topic}:{kind}:{uuid4()}",
        recipients=to_people(people),
        template=f"members/emails/{kind}",
        context={"member": about, **context},
        topic=topic,
        confidential=confidential,
    )


def member_edited(member: Member, by: User, edits: list[Change]) -> None:
    """To those of the coordinator's staff who work on members, but for the one who did it: what a member's people have
    changed, old → new.
    """
    tell("member_edited", staff(DeskArea.MEMBERS).exclude(pk=by.pk), member, by=by, edits=edits)


def record_change_asked(change: RecordChange) -> None:
    """To those of the coordinator's staff who work on members: what a member's people ask to be changed in
    its record.
    """
    tell("record_change_asked", staff(DeskArea.MEMBERS), change.member, by=change.asked_by, edits=change.changes)


def record_change_decided(change: RecordChange) -> None:
    """To who asked for the change, if still at work there, and the member's owners: that it was accepted or refused,
    with the coordinator's word.
    """
    people, _voters = people_acting_for(change.member)
    people = people.filter(Q(pk=change.asked_by_id) | Q(pk__in=change.member.owners()))
    tell(f"record_change_{change.outcome}", people, change.member, edits=change.changes, answer=change.answer)


def confirmation_asked(asked: YearlyConfirmation, owner: User, path: str) -> None:
    """To an owner of a member: whether its data and people still hold; `path` leads to the page that confirms it."""
    kind = "confirmation_asked" if asked.times_asked == 1 else "confirmation_reminder"
    tell(kind, [owner], asked.member, link=translate_url(settings.SITE_URL + path, owner.language))


def departure(announced: Departure) -> None:
    """To all who act for the member, and the coordinator's staff: that its people say that it leaves, or have taken
    that back.
    """
    editors, voters = people_acting_for(announced.member)
    others = staff(DeskArea.MEMBERS).exclude(pk__in=editors).exclude(pk__in=voters)
    for people in (editors, voters, others):
        tell(
            f"departure_{announced.outcome.replace('-', '_')}",
            people,
            announced.member,
            by=announced.decided_by or announced.asked_by,
            day=announced.day,
            reason=announced.reason,
            at_desk=people is others,
            is_closed=people is voters,
        )


def voters_changed(founder: Member, changes: list[Any]) -> None:
    """Who votes for the founder from now on. `changes` are rows of the voters' history, of one transaction."""
    for change in changes:
        if change.pgh_label == "appointed" and change.user.is_active:
            tell("voter_appointed", [change.user], founder, votes_from=change.votes_from)
    by = user_key(changes[0])
    tell_of_vote(founder, User.objects.filter(pk=by).first() if by else None, changes)


def founder_status_changed(founder: Member, by: User | None) -> None:
    """That the founder's voters cannot vote, or can again, for its status is another one."""
    tell_of_vote(founder, by, [])


def tell_of_vote(founder: Member, by: User | None, changes: list[Any]) -> None:
    """To all who act for the founder, to who no longer votes for it, and to all other founders' voters; but not to new
    voters, who get an email of their own.
    """
    voters = Q(member__in=Member.objects.founders(), role=Representative.Role.VOTER)
    roles = Representative.objects.filter(Q(member=founder) | voters)
    concerned = Q(pk__in=roles.values("user")) | Q(pk__in=[change.user_id for change in changes])
    appointed = [change.user_id for change in changes if change.pgh_label == "appointed"]
    people = User.objects.filter(concerned, is_active=True).exclude(pk__in=appointed).order_by("email")
    tell("voters_changed", people, founder, changes=changes, by=by)


def membership_step(step: MembershipStep, put: Callable[..., None] = queue_mails) -> None:
    """To all who act for the member: that it is suspended, has left, will leave or is back, from which day and why."""
    editors, voters = people_acting_for(step.member)
    lies_ahead = step.kind == MembershipStep.Kind.END and step.day > timezone.localdate()
    for people in (editors, voters):
        put(
            key=f"member:{step.member_id}:step:{step.made_at.isoformat()}",
            recipients=to_people(people),
            template=f"members/emails/membership_{'ending' if lies_ahead else step.kind}",
            context={"member": step.member, "day": step.day, "reason": step.reason, "is_closed": people is voters},
            topic=topic_of(step.member),
            series=topic_of(step.member),
            kind="step",
        )


def account_made(user: User) -> None:
    """To a person for whom the coordinator has made an account: how to get in."""
    tell("account_made", [user], user=user)


def colleague(person: User, by: User) -> None:
    """To the person: who asks them to work at the desk, and until when; to all others there: whom one of them has let
    in.
    """
    tell("desk_invitation", [person], person=person, by=by)
    tell("colleague", staff().exclude(pk=person.pk), person=person, by=by)


def erasure_asked(request: ErasureRequest) -> None:
    """To who asks for their data to be erased: by when it will be done, and where to take it back."""
    tell("erasure_asked", [request.user], request=request)


def reset_second_factor(person: User, by: User, path: str) -> None:
    """To a person whose second factor a superuser wants to reset: the link that confirms it."""
    link = translate_url(settings.SITE_URL + path, person.language)
    tell("reset_second_factor", [person], confidential=True, by=by, reset_url=link)


def erased(number: int, address: str, language: str) -> None:
    """To who asked for it: that the data of the account with this number are gone; this email is forgotten as well,
    once it is sent.
    """
    queue_mails(
        key=f"{ERASED}:{number}",
        series=f"{ERASED}:{number}",
        recipients=[Recipient(address, language)],
        template="members/emails/erased",
        topic="account",
        confidential=True,
    )


def message(
    member: Member, to: list[Recipient], by: User, sender: Member | None, subject: str, text: str, key: str
) -> None:
    """To a member's people, or else the coordinator's staff: what somebody has written to it, on behalf of the member
    `sender` or of nobody. Who wrote gets the answers, and a copy whose row in the outbox does not tell of whom.
    """
    queue_mails(
        key=f"message:{key}",
        recipients=to or to_people(staff(DeskArea.MEMBERS)),
        template="members/emails/message",
        context={"member": member, "by": by, "sender": sender, "text": text, "is_passed_on": not to},
        topic=topic_of(member),
        confidential=True,
        about=subject,
        reply_to=by.email,
    )
    queue_mails(
        key=f"message-copy:{uuid4()}",
        recipients=to_people([by]),
        template="members/emails/message_copy",
        context={"member": member, "text": text},
        confidential=True,
        about=subject,
    )


def message_code(address: str, code: str) -> None:
    """To who writes to a member without a log-in: the code that confirms the address. Nothing of it is the writer's
    words.
    """
    queue_mails(
        key=f"message-code:{uuid4()}",
        recipients=[Recipient(address, get_language())],
        template="members/emails/message_code",
        context={"code": code},
        confidential=True,
    )


def topic_of(organisation: Organisation) -> str:
    """Under which the emails about a member or an application are filed."""
    return f"{organisation._meta.model_name}:{organisation.pk}"


def invitation_key(invitation: Invitation) -> str:
    """The series of an invitation's emails, with which their keys begin too."""
    return f"{invitation._meta.model_name}:{invitation.pk}"


def invited(invitation: Invitation, person: User | None, token: str) -> None:
    """To the address that is invited, in the language of its account, or else of whoever invites: the link."""
    queue_mails(
        key=f"{invitation_key(invitation)}:{invitation.invited_at.isoformat()}",  # it may be sent again
        recipients=[Recipient(invitation.email, person.language if person else get_language())],
        template=f"{invitation._meta.app_label}/emails/invitation",
        context={"invitation": invitation, "page": ("invitation", token)},
        topic=topic_of(invitation.organisation),
        series=invitation_key(invitation),
        confidential=True,
    )


def people_changed(access: Access, changes: list[tuple[User, list[Any]]], by: User | None) -> None:
    """To those who decide who acts for the organisation, and those whom it concerns: who has which roles
    from now on.
    """
    concerned = {person.pk: person for person in (*access.hosts(), *(person for person, _roles in changes))}
    gone = [concerned.pop(person.pk) for person, roles in changes if not roles]
    for people, page in ((concerned.values(), access.people_page), (gone, None)):
        queue_mails(
            key=f"{topic_of(access.organisation)}:people:{timezone.now().isoformat()}",
            recipients=to_people(people),
            template=f"{access._meta.app_label}/emails/people_changed",
            context={"organisation": access.organisation, "changes": changes, "by": by, "page": page},
            topic=topic_of(access.organisation),
        )


def access_asked(request: AccessRequest) -> None:
    """To those who decide who acts for the organisation. Where there are none it waits at the desk."""
    tell("access_asked", request.hosts(), request.organisation, request=request)


def access_declined(request: AccessRequest) -> None:
    """To who asked: it says nothing of the organisation that the person has not said."""
    tell("access_declined", [request.person], request.organisation, request=request)


def people_acting_for(member: Member) -> tuple[QuerySet[User], QuerySet[User]]:
    """Who acts for the member: those who may open the page on which its data are kept, and its other voters, who may
    not.
    """
    people = User.objects.filter(is_active=True).order_by("email")
    roles, voter = member.representatives.all(), Representative.Role.VOTER
    editors = people.filter(pk__in=roles.exclude(role=voter).values("user"))
    return editors, people.filter(pk__in=roles.filter(role=voter).values("user")).exclude(pk__in=editors)


def to_people(people: Iterable[User]) -> list[Recipient]:
    return [Recipient(user.email, user.language, str(user)) for user in people]
