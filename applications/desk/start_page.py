"""What this app adds to the desk's start page and search: pending work, upcoming dates and open ballots."""

from functools import cache
from typing import Any

from django.db.models import Count, Exists, F, OuterRef, Q, QuerySet, Value, Window
from django.db.models.expressions import Combinable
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


def queue(*conditions: Q | Combinable, **values: Any) -> QuerySet:
    """Return the applications on which the coordinator must act next, filtered by the given conditions."""
    return Application.objects.waiting_for_coordinator().filter(*conditions, **values)


@cache
def all_recused() -> Combinable:
    """Return a query condition for applications whose entitled founders have all recused themselves.

    Both recusals declared in the portal and those recorded from a meeting count.
    """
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
        title=_("The decision rule"),
        why=_("How many founders must vote, and how many must agree: keep the default or change it."),
        is_done=lambda: Exists(DecisionRule.objects.all()),
        page="admin:applications_decisionrule_changelist",
        area=DeskArea.SETTINGS,
    ),
]


def search_applications(term: str) -> QuerySet:
    """Return the submitted applications that match a search term.

    The term is compared with the organisation's and contact person's names, the company code, the applicant's email
    address and the reference number.
    """
    submitted = Application.objects.filter(submitted_at__isnull=False)
    return submitted.annotate(names=bare("name", "legal_name", "contact_name")).filter(
        Q(names__contains=bare(Value(term)))
        | Q(company_code=term)
        | Q(applicant__email__icontains=term)
        | Q(pk__in=Application.objects.with_reference(term))
    )


SEARCHED = [
    Source(
        "applications",
        _("Applications"),
        search_applications,
        PAGE,
        moment=Coalesce(F("submitted_at"), F("created_at")),
    )
]


def votes_under_way() -> QuerySet:
    """Return the applications in voting that have the nearest deadlines, at most `VOTES_SHOWN` of them.

    Each is annotated with `under_way`, the total number of applications in voting.
    """
    voting = Application.objects.filter(status=Status.VOTING).annotate(under_way=Window(Count("*")))
    return voting.with_ballot().order_by("ballot__closes_at", "pk")[:VOTES_SHOWN]


VOTES = Part("applications/desk/votes.html", votes_under_way, DeskArea.APPLICATIONS)
