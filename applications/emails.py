"""Who gets the emails about an application; what each says is in `mail_kinds.py` and `templates/applications/emails/`.
They are queued in the transaction that causes them, mostly by a verb of `workflow/`.
"""

from collections.abc import Callable, Iterable, Mapping
from datetime import datetime
from typing import Any
from uuid import uuid4

from django.conf import settings
from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.text import format_lazy
from django.utils.translation import gettext_lazy as _

from applications.models import Application, Colleague, DecisionRule
from applications.vote_links import VoteLink
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.desk.permissions import staff as people_of_the_desk
from cluster_portal.mail.models import Announcement, OutgoingMail
from cluster_portal.mail.outbox import Recipient, deliverable_recipients, queue_mails, without_repeats
from cluster_portal.mail.words import Words
from members.models import Member, Representative, User
from members.people.invitations import owner_of
from members.people.represented import listed_addresses
from news.models import Post

# What must not go out any more once the ballot, the question or the decision that it is about is another
CALLS_TO_VOTE = ("please_vote", "ballot_reminder", "voting_extended", "voting_reopened", "vote_recorded")
QUESTIONS = ("information_requested", "answer_reminder")
RESULTS = ("voting_closed", "ballot_result")


def queue(
    application: Application,
    mail: str,
    recipients: Iterable[Recipient],
    about: Mapping[str, Any] | None = None,
    *,
    key: str = "",
    series: str = "",
    put: Callable[..., None] = queue_mails,
    **options: Any,
) -> None:
    """Queue the email named `mail`; `options` are those of `queue_mails`."""
    put(
        key=key or f"{application.topic}:{mail}:{uuid4().hex}",
        recipients=recipients,
        template=f"applications/emails/{mail}",
        context={"application": application, **(about or {})},
        topic=application.topic,
        series=series or application.topic,
        **options,
    )


def discard(application: Application, *mails: str) -> None:
    """Recall the unsent emails of these names about the application."""
    OutgoingMail.objects.filter(series=application.topic, kind__in=mails).recall()


def tell_staff(application: Application, mail: str, **about: Any) -> None:
    queue(application, mail, staff(), about)


def tell_applicant(application: Application, mail: str) -> None:
    """To the applicant and the contact person; who cannot open the application’s page gets no links to it."""
    person, *contact = applicant(application)
    owner = owner_of(application.contact_email) if contact else None
    if owner is None or not Application.objects.shown_to(owner).filter(pk=application.pk).exists():
        because = _(
            "You received this email as the application’s contact person. {person} can open its page in the portal."
        )
        outside = {"is_outside": True, "got_because": format_lazy(because, person=application.applicant)}
        contact = [to._replace(alone=outside) for to in contact]
    queue(application, mail, [person, *contact])


def call_to_vote(
    application: Application,
    mail: str,
    founders: Iterable[Member],
    among: Q | None = None,
    *,
    after: datetime | None = None,
    **about: Any,
) -> None:
    """To those voters of the founders (`among` them) who may vote by now, each with a link of their own that votes
    without a password: nobody else reads it, the coordinator's staff included. `after`: see `VoteLink.make`.
    """
    ballot, roles = application.ballot, voters(founders).filter(among or Q()).exclude(votes_from__gt=timezone.now())
    called = [
        recipient(role.user, founder=role.member, vote_link=VoteLink.make(ballot, role.member, role.user, after=after))
        for role in roles
    ]
    queue(application, mail, called, {"ballot": ballot, **about}, confidential=True)


def rule_changed(rule: DecisionRule, by: User) -> None:
    """To the voters of all founders: how they decide from now on, and who changed it."""
    queue_mails(
        key=f"rule:{rule.pk}",
        recipients=people_of(Member.objects.founders()),
        template="applications/emails/rule_changed",
        context={"rule": rule, "by": by},
        topic="rule",
    )


def member_admitted(
    application: Application,
    member: Member,
    post: Post,
    words: Mapping[str, Words] | None = None,
    put: Callable[..., None] = queue_mails,
) -> None:
    """A welcome to the applicant; the announcement to the contact person and every representative, in `words` (by
    language) where the coordinator wrote some for this admission.

    The key is the post's: whoever hears of it here gets no second email as a subscriber of the news. `put` takes the
    emails: the outbox, or a `MailPreview`, for which neither `member` nor `post` need be saved.
    """
    welcomed, *others = admission_recipients(application)
    about = {"post": post, "member": member}
    queue(application, "member_welcome", [welcomed], about, key=post.topic, put=put)
    queue(application, "member_announcement", others, about, key=post.topic, put=put, words=words)


def admission_recipients(application: Application) -> list[Recipient]:
    """Everyone whom `member_admitted` emails, once each, the applicant first."""
    editors = Colleague.objects.editors_of(application)
    representatives = (
        User.objects.filter(
            Q(representations__member__status=Member.Status.ACTIVE) | Q(pk__in=editors.values("accepted_by")),
            is_active=True,
        )
        .distinct()
        .order_by("email")
    )
    listed = listed_addresses(Member.objects.public()).values()
    contacts = [Recipient(address, settings.LANGUAGE_CODE) for address in listed]
    welcomed, *others = applicant(application)
    others += [*map(recipient, representatives), *contacts]
    return without_repeats([welcomed, *deliverable_recipients(Announcement.MEMBERS, others)])


# Recipients


def recipient(user: User, **alone: Any) -> Recipient:
    return Recipient(user.email, user.language, str(user), alone or None)


def applicant(application: Application) -> list[Recipient]:
    """The applicant, and the contact person, who is told only once the coordinator has dealt with the application: it
    may be a stranger.
    """
    person = recipient(application.applicant)
    contact = Recipient(application.contact_email, person.language, application.contact_name)
    return without_repeats([person, *([contact] if contact.email else [])])


def staff() -> list[Recipient]:
    """The coordinator's people who work on applications."""
    return [recipient(user) for user in people_of_the_desk(DeskArea.APPLICATIONS)]


def voters(founders: Iterable[Member]) -> QuerySet[Representative]:
    """Who votes for these founders, or will once the wait of a new voter is over."""
    return (
        Representative.objects.filter(
            role=Representative.Role.VOTER,
            member__in=founders,
            member__status=Member.Status.ACTIVE,  # one suspended since the opening has no say
            user__is_active=True,
        )
        .select_related("user", "member")
        .order_by("user__email")
    )


def people_of(founders: Iterable[Member]) -> list[Recipient]:
    """The voters of these founders."""
    return [recipient(role.user) for role in voters(founders)]
