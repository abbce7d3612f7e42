"""The members that the coordinator should call: those that are drifting away, and newcomers."""

from datetime import timedelta

from django.db.models import Exists, OuterRef, QuerySet, Subquery
from django.utils import timezone

from cluster_portal.desk.models import Note
from members.desk.involvement import ACTIVITIES
from members.models import Member

# The interface calls this 6 months.
DRIFT_PERIOD = timedelta(days=183)
# These are ages of a membership. Talk during the welcome does not tell how the member has settled in.
WELCOME_ENDS = timedelta(days=60)
CALL_FROM = timedelta(days=90)
CALL_UNTIL = timedelta(days=180)


def noted_contacts() -> QuerySet[Note]:
    """Return the notes of calls and meetings with members, the latest first."""
    return Note.objects.about_members().filter(kind__in=[Note.Kind.CALL, Note.Kind.MEETING]).order_by("-day")


def last_contact_expression() -> Subquery:
    return Subquery(noted_contacts().filter(object_id=OuterRef("pk")).values("day")[:1])


def drifting(members: QuerySet[Member]) -> QuerySet[Member]:
    """Filter to the active members with no activity and no contact in `DRIFT_PERIOD`, except the coordinating one.

    A member that joined or was entered within that time is left out, because the portal knows only a part of it.
    """
    since = timezone.now() - DRIFT_PERIOD
    first_day = timezone.localdate() - DRIFT_PERIOD
    members = members.filter(status=Member.Status.ACTIVE, is_coordinator=False, created_at__lt=since)
    members = members.exclude(joined_on__gte=first_day)
    for activity in ACTIVITIES:
        members = members.filter(~Exists(activity.signs().filter(member=OuterRef("pk"), at__gte=since)))
    return members.filter(~Exists(noted_contacts().filter(object_id=OuterRef("pk"), day__gte=first_day)))


def newcomers_to_call() -> QuerySet[Member]:
    today = timezone.localdate()
    newcomers = Member.objects.public().filter(joined_on__range=(today - CALL_UNTIL, today - CALL_FROM))
    contacts = noted_contacts().filter(object_id=OuterRef("pk"), day__gt=OuterRef("joined_on") + WELCOME_ENDS)
    return newcomers.filter(~Exists(contacts), is_coordinator=False)
