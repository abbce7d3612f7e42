"""Chooses the recipients of the emails about an application, and queues these emails.

Their texts are in `templates/applications/emails/` and their placeholders in `mail_kinds.py`. An email is queued in the
transaction that causes it, usually by a verb of `workflow/`.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from datetime import datetime
from typing import Any

from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.text import format_lazy
from django.utils.translation import gettext_lazy as _

from applications import welcome
from applications.double_roles import people_barred_from_result
from applications.models import Application, Colleague, DecisionRule, Meeting
from applications.vote_links import VoteLink
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.desk.permissions import staff_with_access as people_of_the_desk
from cluster_portal.mail.models import Announcement, OutgoingMail
from cluster_portal.mail.outbox import (
    Recipient,
    deduplicate_recipients,
    deliverable_recipients,
    queue_mails,
    queue_notification,
)
from cluster_portal.mail.words import Words
from members.models import Member, Representative, User
from members.people.invitations import find_active_user_by_email
from members.people.languages import account_languages, address_as_recipient
from members.people.represented import listed_access_addresses
from news.mail.audiences import reader_roles
from news.models import Post

CALLS_WITH_REASON = ("voting_extended", "voting_reopened")
# Unsent emails of these kinds are cancelled when the ballot, question or result that they describe changes.
CALLS_TO_VOTE = ("please_vote", "ballot_reminder", *CALLS_WITH_REASON, "vote_recorded")
QUESTIONS = ("information_requested", "answer_reminder", "terms", "terms_reminder")
RESULTS = ("voting_closed", "ballot_result")
# These are the roles that justify an email to the staff, and one to the founders' voters.
STAFF = ("desk:applications",)
VOTERS = ("voter",)


def queue_application_email(
    application: Application,
    mail: str,
    recipients: Iterable[Recipient],
    about: Mapping[str, Any] | None = None,
    *,
    series: str = "",
    **options: Any,
) -> None:
    """Queue the email `applications/emails/<mail>` about an application.

    `about` is added to the email's context. `series` groups related emails in the outbox, and defaults to one group for
    the application. `options` are passed on to `queue_notification`.
    """
    queue_notification(
        f"applications/emails/{mail}",
        recipients,
        context={"application": application, **(about or {})},
        topic=application.topic,
        series=series or application.topic,
        **options,
    )


def cancel_unsent_emails(application: Application, *mails: str) -> None:
    OutgoingMail.objects.filter(series=application.topic, kind__in=mails).recall()


def find_recalled_calls(topic: str) -> set[tuple[str, str]]:
    """Return the series and the address of each call to vote that was recalled, and that no later one has replaced.

    A suspended member's waiting emails are recalled, so its people must be asked again when it returns.
    """
    calls = OutgoingMail.objects.filter(topic=topic, kind__in=CALLS_TO_VOTE).order_by("pk")
    latest = {(series, to): recalled for series, to, recalled in calls.values_list("series", "to", "recalled")}
    return {call for call, recalled in latest.items() if recalled}


def email_staff(application: Application, mail: str, **about: Any) -> None:
    """Queue the email named `mail` to the staff who work on applications, with `about` as extra context."""
    queue_application_email(application, mail, staff_recipients(), about, roles=STAFF)


def email_applicant(application: Application, mail: str, put: Callable[..., None] = queue_mails) -> None:
    """Queue the email named `mail` to the applicant and the contact person.

    A contact person who cannot open the application's page gets a version without links to it.
    """
    person, *contacts = applicant_recipients(application)
    if contacts and not _contact_may_see_application(application):
        because = _(
            "You received this email as the application’s contact person. {person} can open its page in the portal."
        )
        outside = {"is_outside": True, "got_because": format_lazy(because, person=application.applicant)}
        contacts = [contact._replace(alone=outside) for contact in contacts]
    queue_application_email(application, mail, [person, *contacts], roles=[], put=put)


def _contact_may_see_application(application: Application) -> bool:
    account = find_active_user_by_email(application.contact_email)
    return account is not None and Application.objects.shown_to(account).filter(pk=application.pk).exists()


def email_vote_links(
    application: Application,
    mail: str,
    founders: Iterable[Member],
    among: Q | None = None,
    *,
    after: datetime | None = None,
    **about: Any,
) -> None:
    """Queue the email named `mail` to the founders' voters, each with a personal link for voting without a log-in.

    `among` is a further filter on the voters. Newly appointed voters who are still in their waiting period are left
    out. `about` is added to the email's context. The email is confidential, so that not even the staff can read a link.

    A vote invalidates all links created before it. When emailing right after a vote, pass its time as `after`, so that
    the new links count as created later.

    A voter who acts for the applicant is not told that the ballot ends early, nor why it was extended or reopened.
    """
    ballot = application.ballot
    roles = voting_representatives(founders).filter(among or Q()).exclude(votes_from__gt=timezone.now())
    barred = people_barred_from_result(application)
    called = defaultdict(list)
    for role in roles:
        name = mail
        ends_at = ballot.ends_at
        if role.user in barred:
            ends_at = ballot.closes_at
            if mail in CALLS_WITH_REASON:
                name = "please_vote"
        vote_link = VoteLink.make(ballot, role.member, role.user, after=after)
        called[name].append(recipient_for_user(role.user, founder=role.member, vote_link=vote_link, ends_at=ends_at))
    context = {"ballot": ballot, **about}
    for name, recipients in called.items():
        queue_application_email(application, name, recipients, context, roles=VOTERS, confidential=True)


def notify_of_rule_change(rule: DecisionRule, by: User, *, changes_body: bool) -> None:
    queue_mails(
        key=f"rule:{rule.pk}",
        recipients=voter_recipients(Member.objects.founders()),
        template="applications/emails/rule_changed",
        context={"rule": rule, "by": by, "changes_body": changes_body},
        topic="rule",
    )


def notify_of_meeting(meeting: Meeting, mail: str, by: User, decided: list[Application]) -> None:
    """Queue the email named `mail` to the founders' voters. `by` has changed the meeting's record of `decided`."""
    queue_notification(
        f"applications/emails/{mail}",
        result_recipients(Member.objects.founders(), decided),
        {"meeting": meeting, "by": by, "decided": decided, "application": decided[0]},
        topic=meeting.topic,
        series=meeting.topic,
    )


def notify_of_admission(
    application: Application,
    member: Member,
    post: Post,
    words: Mapping[str, Words] | None = None,
    put: Callable[..., None] = queue_mails,
    *,
    has_fee: bool,
) -> None:
    """Email a welcome to the admitted applicant, and an announcement of the new member to the cluster's members.

    The announcement goes to the members' representatives and contact addresses, and to the application's contact person
    and editors. `words` is the coordinator's own text for it, by language. `post` is the news post about the admission.
    Recipients who also subscribe to the news are not emailed that post as well.

    Pass a `MailPreview` as `put` to render the emails without queuing them. `member` and `post` may then be unsaved.
    """
    welcomed, *others = admission_recipients(application)
    about = {"post": post, "member": member}
    queue_application_email(
        application,
        "member_welcome",
        [welcomed],
        {**about, "event": welcome.next_event_with_free_places(), "has_fee": has_fee},
        key=post.topic,
        roles=[f"person:{member.pk}"],
        put=put,
    )
    queue_application_email(
        application,
        "member_announcement",
        others,
        about,
        key=post.topic,
        roles=reader_roles(post),
        put=put,
        words=words,
    )


def admission_recipients(application: Application) -> list[Recipient]:
    """Return the recipients of the emails about an admission, without duplicates and with the applicant first.

    The others are the application's contact person and editors, and the active members' representatives and contact
    addresses, unless they cannot or do not want to receive such announcements.
    """
    editors = Colleague.objects.editors_of(application)
    representatives = (
        User.objects.filter(
            Q(representations__member__status=Member.Status.ACTIVE) | Q(pk__in=editors.values("accepted_by")),
            is_active=True,
        )
        .distinct()
        .order_by("email")
    )
    listed = listed_access_addresses(Member.objects.public())
    languages = account_languages(listed.values())
    members = Member.objects.filter(pk__in=listed).only("language")
    contacts = [address_as_recipient(member, listed[member.pk], languages) for member in members]
    welcomed, *others = applicant_recipients(application)
    others += [*map(recipient_for_user, representatives), *contacts]
    return deduplicate_recipients([welcomed, *deliverable_recipients(Announcement.MEMBERS, others)])


def recipient_for_user(user: User, **alone: Any) -> Recipient:
    """Return a `Recipient` for the user. Keyword arguments become context for this recipient only."""
    return Recipient(user.email, user.language, str(user), alone or None)


def applicant_recipients(application: Application) -> list[Recipient]:
    """Return the applicant and the application's contact person, if that is somebody else, as email recipients.

    The applicant can enter anybody as the contact person, so use this only after the coordinator has handled the
    application.
    """
    person = recipient_for_user(application.applicant)
    recipients = [person]
    if application.contact_email:
        recipients.append(Recipient(application.contact_email, person.language, application.contact_name))
    return deduplicate_recipients(recipients)


def staff_recipients() -> list[Recipient]:
    return [recipient_for_user(user) for user in people_of_the_desk(DeskArea.APPLICATIONS)]


def voting_representatives(founders: Iterable[Member]) -> QuerySet[Representative]:
    """Return the `Representative` rows of the active users who vote for these founders.

    New voters who may not vote yet are included. Founders that are not active are left out.
    """
    return (
        Representative.objects.filter(
            role=Representative.Role.VOTER,
            member__in=founders,
            # A founder that was suspended after the ballot opened has no vote.
            member__status=Member.Status.ACTIVE,
            user__is_active=True,
        )
        .select_related("user", "member")
        .order_by("user__email")
    )


def voter_recipients(founders: Iterable[Member]) -> list[Recipient]:
    """Return the active users who vote for these founders, as email recipients."""
    return [recipient_for_user(role.user) for role in voting_representatives(founders)]


def result_recipients(founders: Iterable[Member], decided: list[Application]) -> list[Recipient]:
    """Return the founders' voters who may learn what was decided on any of these applications.

    A voter who acts for one of the applicants gets the others as their own `decided`.
    """
    barred = {application: people_barred_from_result(application) for application in decided}
    recipients = []
    for role in voting_representatives(founders):
        readable = [application for application in decided if role.user not in barred[application]]
        if readable == decided:
            recipients.append(recipient_for_user(role.user))
        elif readable:
            recipients.append(recipient_for_user(role.user, decided=readable))
    return recipients
