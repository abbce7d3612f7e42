"""The emails about changes to the founders' voters. Each person gets one, however many founders are concerned.

Emails are not combined if that would replace a text that the cluster has edited with a default one.
"""

from collections import defaultdict

from django.db.models import Q, QuerySet

from cluster_portal.base.history import acting_user_pk
from cluster_portal.mail.models import Wording
from cluster_portal.mail.outbox import queue_notification
from members.models import Member, Representative, User, VoterEvent
from members.people.emails import organisation_topic, roles_at, users_as_recipients

APPOINTED = "members/emails/voter_appointed"
APPOINTED_WITH_OTHERS = "members/emails/voter_appointed_with_others"
CHANGED = "members/emails/voters_changed"
SEVERAL_CHANGED = "members/emails/voters_of_several_changed"


def email_voters_changed(changes: dict[Member, list[VoterEvent]]) -> None:
    """Tell the new voters of their appointment, and announce the changes to those who could object.

    `changes` has the history rows of one transaction, by founder.
    """
    events = [event for of_founder in changes.values() for event in of_founder]
    by = None
    if user_pk := acting_user_pk(events[0]):
        by = User.objects.filter(pk=user_pk).first()
    announced: dict[User, dict[Member, list[VoterEvent]]] = defaultdict(dict)
    for founder, of_founder in changes.items():
        for person in _people_to_notify(founder, of_founder):
            announced[person][founder] = of_founder
    for event in events:
        if event.pgh_label == "appointed" and event.user.is_active:
            others = {}
            if _may_combine(event.user, {APPOINTED, CHANGED}, into=APPOINTED_WITH_OTHERS):
                others = announced.pop(event.user, {})
            _email_appointment(event, others, by)
    for person, theirs in announced.items():
        if _may_combine(person, {CHANGED}, into=SEVERAL_CHANGED):
            _email_announcement(person, theirs, by)
        else:
            for founder, of_founder in theirs.items():
                _email_announcement(person, {founder: of_founder}, by)


def email_founder_status_changed(founder: Member, by: User | None) -> None:
    """Email a founder's representatives and all founders' voters that the founder has lost or regained its vote."""
    for person in _people_to_notify(founder, changes=[]):
        _email_announcement(person, {founder: []}, by)


def _may_combine(person: User, templates: set[str], into: str) -> bool:
    edited = set(Wording.objects.filter(language=person.language).values_list("template", flat=True))
    return into in edited or edited.isdisjoint(templates)


def _people_to_notify(founder: Member, changes: list[VoterEvent]) -> QuerySet[User]:
    """Return the founder's representatives, its removed voters and all founders' voters, but not its new voters."""
    voters = Q(member__in=Member.objects.founders(), role=Representative.Role.VOTER)
    roles = Representative.objects.filter(Q(member=founder) | voters)
    concerned = Q(pk__in=roles.values("user")) | Q(pk__in=[change.user.pk for change in changes])
    appointed = [change.user.pk for change in changes if change.pgh_label == "appointed"]
    return User.objects.filter(concerned, is_active=True).exclude(pk__in=appointed).order_by("email")


def _email_appointment(event: VoterEvent, others: dict[Member, list[VoterEvent]], by: User | None) -> None:
    template = APPOINTED
    if others:
        template = APPOINTED_WITH_OTHERS
    queue_notification(
        template,
        users_as_recipients([event.user]),
        {"member": event.member, "votes_from": event.votes_from, "by_founder": others, "by": by},
        topic=organisation_topic(event.member),
        kind="voter_appointed",
        roles=roles_at(event.member, "voter"),
    )


def _email_announcement(person: User, changes: dict[Member, list[VoterEvent]], by: User | None) -> None:
    founder, *others = changes
    template = CHANGED
    if others:
        template = SEVERAL_CHANGED
    queue_notification(
        template,
        users_as_recipients([person]),
        {"member": founder, "changes": changes[founder], "by_founder": changes, "by": by},
        topic=organisation_topic(founder),
        kind="voters_changed",
    )
