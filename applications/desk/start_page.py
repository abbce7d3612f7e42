"""What the start page of the desk shows of applications: what waits, what ends when, and the votes under way."""

from functools import cache
from typing import Any

from django.db.models import Count, Exists, F, OuterRef, Q, QuerySet, Value, Window
from django.db.models.functions import Coalesce
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from applications.models import Application, ApplicationAccessRequest, Ballot, DecisionRule, Recusal, Status, Vote
from cluster_portal.country.lt.search import bare
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.desk.rows import Source
from cluster_portal.desk.start_page import Item, Part

VOTES_SHOWN = 5
PAGE = "admin:applications_application_change"
LIST = "admin:applications_application_changelist"


def queue(*conditions: Any, **values: Any) -> QuerySet:
    """Applications on which the next step is the coordinator's, and that fulfil this as well."""
    return Application.objects.waiting_for_coordinator().filter(*conditions, **values)


@cache
def all_recused() -> Any:
    """Whether every founder entitled to vote on an application has recused itself, in the portal or in a meeting."""
    recused = Recusal.objects.filter(ballot=OuterRef("ballot")).values("founder")
    recorded = Vote.objects.filter(ballot=OuterRef("ballot"), choice=Vote.Choice.RECUSED, objected_at=None)
    entitled = Ballot.entitled.through.objects.filter(ballot=OuterRef("ballot"))
    return ~Exists(entitled.exclude(member__in=recused).exclude(member__in=recorded.values("founder")))


WAITING = [
    Source(
        "applications-new",
        _("New applications"),
        lambda person: queue(status=Status.SUBMITTED, answer=""),
        PAGE,
        moment="submitted_at",
        hint=_("Review it, ask a question or open the vote"),
        whole_list=f"{LIST}?status=submitted",
    ),
    Source(
        "applications-answered",
        _("Answered"),
        lambda person: queue(~Q(answer=""), status=Status.SUBMITTED),
        PAGE,
        moment="updated_at",
        hint=_("Read the answer, then open the vote"),
        whole_list=f"{LIST}?status=submitted",
    ),
    Source(
        "applications-silent",
        _("Applicants who have not replied"),
        lambda person: queue(status=Status.INFORMATION_REQUESTED),
        PAGE,
        moment="answer_by",
        hint=_("Close for no answer, or set a new date"),
        whole_list=f"{LIST}?status=information_requested",
    ),
    Source(
        "applications-approved",
        _("Approved by the founders"),
        lambda person: queue(status=Status.APPROVED),
        PAGE,
        moment="decided_at",
        hint=_("Admit the organisation"),
        whole_list=f"{LIST}?status=approved",
    ),
    Source(
        "applications-inquorate",
        _("No quorum"),
        lambda person: queue(~all_recused(), status=Status.LAPSED),
        PAGE,
        moment="ballot__closed_at",
        hint=_("Extend the vote or reject the application"),
        whole_list=f"{LIST}?status=lapsed",
    ),
    Source(
        "applications-recused",
        _("All founders have recused themselves"),
        lambda person: queue(all_recused(), status=Status.LAPSED),
        PAGE,
        moment="ballot__closed_at",
        hint=_("Ask the general meeting to decide, then admit or reject"),
        whole_list=f"{LIST}?status=lapsed",
    ),
    Source(
        "applications-rejected",
        _("Rejected by the founders"),
        lambda person: queue(status=Status.REJECTED),
        PAGE,
        moment="decided_at",
        hint=_("Tell the applicant and give the reason"),
        whole_list=f"{LIST}?status=rejected",
    ),
    Source(
        "applications-access",
        _("Asking for access to an application"),
        lambda person: ApplicationAccessRequest.waiting_for_coordinator(),
        "applications:access-request",
        label="organisation__name",
        moment="asked_at",
        hint=_("The applicant has not answered: find out who it is, then answer"),
        area=DeskArea.APPLICATIONS,
    ),
]

DATES = [
    Source(
        "applications-votes",
        _("Voting ends"),
        lambda person: Application.objects.filter(status=Status.VOTING),
        PAGE,
        moment=Coalesce("ballot__closes_early_at", "ballot__closes_at"),
    ),
    Source(
        "applications-answers",
        _("Answer expected"),
        lambda person: Application.objects.filter(answer_by__gte=timezone.localdate()),
        PAGE,
        moment="answer_by",
    ),
]

CHECKLIST = [
    Item(
        _("The decision rule"),
        _("How many founders must vote, and how many must agree: keep the default or change it."),
        lambda: Exists(DecisionRule.objects.all()),
        "admin:applications_decisionrule_changelist",
        DeskArea.SETTINGS,
    ),
]


def found(words: str) -> QuerySet:
    """Submitted applications with the words in a name or the contact's, or with this code, address or number."""
    names = Application.objects.filter(submitted_at__isnull=False).annotate(
        names=bare("name", "legal_name", "contact_name")
    )
    return names.filter(
        Q(names__contains=bare(Value(words)))
        | Q(company_code=words)
        | Q(applicant__email__icontains=words)
        | Q(pk__in=Application.objects.with_reference(words))
    )


SEARCHED = [Source("applications", _("Applications"), found, PAGE, moment=Coalesce(F("submitted_at"), F("created_at")))]


def votes_under_way() -> QuerySet:
    """The applications being voted on whose deadlines are nearest; each knows how many there are, in `under_way`."""
    voting = Application.objects.filter(status=Status.VOTING).annotate(under_way=Window(Count("*")))
    return voting.with_ballot().order_by("ballot__closes_at", "pk")[:VOTES_SHOWN]


VOTES = Part("applications/desk/votes.html", votes_under_way, DeskArea.APPLICATIONS)
