"""What this app adds to the desk's start page and search: pending decisions, upcoming dates and open ballots."""

from dataclasses import replace
from typing import Any

from django.db.models import (
    BooleanField,
    Count,
    Exists,
    ExpressionWrapper,
    F,
    Min,
    OuterRef,
    Q,
    QuerySet,
    Subquery,
)
from django.db.models.expressions import Combinable
from django.db.models.functions import Coalesce
from django.http import HttpRequest
from django.urls import reverse
from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from applications.models import Application, ApplicationAccessRequest, Ballot, DecisionRule, Recusal, Status, Vote
from applications.models.application import ApplicationQuerySet
from applications.terms import (
    TO_BE_ADMITTED,
    TO_BE_TOLD,
    WAS_TOLD,
    applications_awaiting_fee,
    applications_told_old_account,
)
from applications.workflow.balloting import why_cannot_close_voting
from cluster_portal.base.database import count_subquery
from cluster_portal.base.dates import day_in_words
from cluster_portal.base.text.bilingual import BilingualF
from cluster_portal.country.lt.word_forms import search_filter
from cluster_portal.desk.figures import Figure
from cluster_portal.desk.permissions import Account, DeskArea
from cluster_portal.desk.rows import Row, Source, Urgency, join_with_dots
from cluster_portal.desk.start_page import FigureSource, Item

PAGE = "admin:applications_application_overview"
BALLOT_ENDS_AT = Coalesce("ballot__closes_early_at", "ballot__closes_at")
MEETING_BODY = BilingualF("meeting__body")


def _applications_awaiting_staff(*conditions: Q | Combinable, **values: Any) -> QuerySet:
    return Application.objects.waiting_for_coordinator().filter(*conditions, **values)


def count_waiting(request: HttpRequest) -> int:
    """Count the applications that wait for the coordinator's decision, for the badge in the desk's bar."""
    return Application.objects.waiting_for_coordinator().count()


def _voting_founders() -> QuerySet:
    """Return a subquery for the entitled founders of the outer application that have not recused themselves.

    Both recusals declared in the portal and those recorded from a meeting count.
    """
    recused = Recusal.objects.filter(ballot=OuterRef("ballot"))
    recorded = Vote.objects.filter(ballot=OuterRef("ballot"), choice=Vote.Choice.RECUSED, objected_at=None)
    entitled = Ballot.entitled.through.objects.filter(ballot=OuterRef("ballot"))
    return entitled.exclude(member__in=recused.values("founder")).exclude(member__in=recorded.values("founder"))


def _counted_votes() -> QuerySet:
    """Return a subquery for the votes on the outer application that `Ballot.tally` counts."""
    recused = Recusal.objects.filter(ballot=OuterRef("ballot"))
    votes = Vote.objects.filter(ballot=OuterRef("ballot"), choice__in=Vote.CAST, objected_at=None)
    return votes.exclude(founder__in=recused.values("founder"))


ALL_RECUSED = ~Exists(_voting_founders())
ENTITLED = count_subquery(_voting_founders())
VOTED = count_subquery(_counted_votes())
IN_FAVOUR = count_subquery(_counted_votes().filter(choice=Vote.Choice.FOR))


def _voting_with_recorded_votes() -> ApplicationQuerySet:
    return Application.objects.filter(status=Status.VOTING, ballot__votes__manner=Vote.Manner.RECORDED)


def _ready_to_close(person: Account) -> QuerySet[Application]:
    """Return the applications that a meeting's votes have decided. Their ballots do not close early by themselves."""
    applications = _voting_with_recorded_votes().distinct().with_ballot()
    # Counting needs no further query, so it comes before the verb's own check.
    decided = [one for one in applications if not one.ballot.tally(settled=True).can_change]
    ready_pks = [one.pk for one in decided if not one.ballot.is_over and not why_cannot_close_voting(one)]
    return Application.objects.filter(pk__in=ready_pks)


def _describe_approval(row: Row) -> str:
    """Say which meeting or how many founders approved the application and when, unless the applicant has answered."""
    if row.details["was_told"]:
        return gettext("The applicant has answered: check what has arrived")
    if row.details["body"]:
        return join_with_dots(Status.APPROVED.label.capitalize(), row.details["body"], day_in_words(row.day))
    return join_with_dots(gettext("Founders approved it, %(in_favour)d of %(entitled)d") % row.details, row.age)


def _describe_rejection(row: Row) -> str:
    if row.details["body"]:
        return join_with_dots(Status.REJECTED.label.capitalize(), row.details["body"], day_in_words(row.day))
    return gettext("Rejected by the founders")


def describe_ballot(row: Row) -> str:
    """Name the applicant or the question, and say how many have voted."""
    return join_with_dots(row.label, gettext("%(voted)d of %(entitled)d voted") % row.details)


TO_ADMIT = Source(
    name="applications-approved",
    title=_("Admit the approved applicants"),
    records=lambda person: Application.objects.filter(TO_BE_ADMITTED),
    only_if=_applications_awaiting_staff,
    page=PAGE,
    moment="decided_at",
    row_title=_("Admit %(name)s"),
    describe=_describe_approval,
    details={
        "in_favour": IN_FAVOUR,
        "entitled": ENTITLED,
        "body": MEETING_BODY,
        "was_told": ExpressionWrapper(WAS_TOLD, BooleanField()),
    },
    icon="user-check",
    urgency=Urgency.DECISION,
    button=_("Admit…"),
    button_page="admin:applications_application_admit",
)
WAITING = [
    TO_ADMIT,
    replace(
        TO_ADMIT,
        name="applications-to-tell",
        title=_("Tell the approved applicants what remains"),
        records=lambda person: Application.objects.filter(TO_BE_TOLD),
        row_title=_("Tell %(name)s what remains"),
        button=_("Tell…"),
        button_page="admin:applications_application_send_terms",
    ),
    Source(
        name="applications-told-old-account",
        title=_("Send applicants the new bank details"),
        records=lambda person: applications_told_old_account(),
        only_if=applications_awaiting_fee,
        page=PAGE,
        moment="terms_sent_at",
        row_title=_("Send %(name)s the new bank details"),
        describe=lambda row: gettext("It was asked to pay the entry fee with the old ones."),
        icon="euro",
        button=_("Tell…"),
        button_page="admin:applications_application_send_terms",
    ),
    Source(
        name="applications-decided",
        title=_("Close the votes whose result is clear"),
        records=_ready_to_close,
        only_if=_voting_with_recorded_votes,
        page=PAGE,
        moment=Subquery(Vote.objects.filter(ballot=OuterRef("ballot")).order_by("-cast_at").values("cast_at")[:1]),
        row_title=_("Close the vote on %(name)s"),
        hint=_("The result is clear"),
        icon="vote",
        urgency=Urgency.DECISION,
        button=_("Close the vote"),
        button_page="admin:applications_application_close_voting",
    ),
    Source(
        name="applications-new",
        title=_("Review the new applications"),
        records=lambda person: _applications_awaiting_staff(status=Status.SUBMITTED, answer=""),
        only_if=_applications_awaiting_staff,
        page=PAGE,
        moment="submitted_at",
        row_title=_("Review the application of %(name)s"),
        describe=lambda row: join_with_dots(row.details["place"], row.age),
        details={"place": BilingualF("municipality__name")},
        icon="file-text",
        urgency=Urgency.DECISION,
        button=pgettext_lazy("to do", "Review"),
    ),
    Source(
        name="applications-answered",
        title=_("Read the applicants’ answers"),
        records=lambda person: _applications_awaiting_staff(~Q(answer=""), status=Status.SUBMITTED),
        only_if=_applications_awaiting_staff,
        page=PAGE,
        moment="updated_at",
        row_title=_("Read the answer of %(name)s"),
        hint=_("The application can now be decided"),
        icon="message-square-reply",
        urgency=Urgency.DECISION,
        button=pgettext_lazy("to do", "Read"),
    ),
    Source(
        name="applications-silent",
        title=_("Decide on the applicants who have not replied"),
        records=lambda person: _applications_awaiting_staff(answer_by__isnull=False),
        only_if=_applications_awaiting_staff,
        page=PAGE,
        moment="answer_by",
        row_title=_("Close the application of %(name)s, or set a new date"),
        hint=_("The time to answer has run out"),
        icon="clock",
        urgency=Urgency.DECISION,
        button=pgettext_lazy("to do", "Decide"),
    ),
    Source(
        name="applications-inquorate",
        title=_("Decide on the votes without a quorum"),
        records=lambda person: _applications_awaiting_staff(~ALL_RECUSED, status=Status.LAPSED),
        only_if=_applications_awaiting_staff,
        page=PAGE,
        moment="ballot__closed_at",
        row_title=_("Choose what happens to the application of %(name)s"),
        hint=_("No quorum"),
        icon="vote",
        urgency=Urgency.DECISION,
        button=pgettext_lazy("to do", "Decide"),
    ),
    Source(
        name="applications-recused",
        title=_("Take the applications to the general meeting"),
        records=lambda person: _applications_awaiting_staff(ALL_RECUSED, status=Status.LAPSED),
        only_if=_applications_awaiting_staff,
        page=PAGE,
        moment="ballot__closed_at",
        row_title=_("Ask the general meeting to decide on %(name)s"),
        hint=_("All founders have recused themselves"),
        icon="vote",
        urgency=Urgency.DECISION,
        button=pgettext_lazy("to do", "Decide"),
    ),
    Source(
        name="applications-rejected",
        title=_("Tell the rejected applicants"),
        records=lambda person: _applications_awaiting_staff(status=Status.REJECTED),
        only_if=_applications_awaiting_staff,
        page=PAGE,
        moment="decided_at",
        row_title=_("Tell %(name)s the decision"),
        describe=_describe_rejection,
        details={"body": MEETING_BODY},
        icon="user-x",
        urgency=Urgency.DECISION,
        button=_("Tell…"),
        button_page="admin:applications_application_reject",
    ),
    Source(
        name="applications-access",
        title=_("Answer the requests for access to applications"),
        records=lambda person: ApplicationAccessRequest.waiting_for_coordinator(),
        only_if=lambda: ApplicationAccessRequest.objects.filter(answered_at=None),
        page="applications:access-request",
        label="organisation__name",
        moment="asked_at",
        row_title=_("Answer a request for access to the application of %(name)s"),
        hint=_("The applicant has not answered: find out who asks"),
        icon="key-round",
        urgency=Urgency.DECISION,
        button=pgettext_lazy("to do", "Answer"),
        area=DeskArea.APPLICATIONS,
    ),
]

OPEN_BALLOTS = Source(
    name="applications-votes",
    title=_("Voting ends"),
    records=lambda person: Application.objects.filter(status=Status.VOTING),
    page=PAGE,
    moment=BALLOT_ENDS_AT,
    row_title=_("Voting ends"),
    describe=describe_ballot,
    details={"voted": VOTED, "entitled": ENTITLED},
)
AWAITED_ANSWERS = Source(
    name="applications-answers",
    title=_("Answer expected"),
    records=lambda person: Application.objects.filter(answer_by__gte=timezone.localdate()),
    page=PAGE,
    moment="answer_by",
    row_title=_("Answer expected"),
    describe=lambda row: row.label,
)
DATES = [OPEN_BALLOTS, AWAITED_ANSWERS]


def _summarise_open_ballots() -> Figure | None:
    ballots = Application.objects.filter(status=Status.VOTING).aggregate(count=Count("pk"), first=Min(BALLOT_ENDS_AT))
    if not ballots["count"]:
        return None
    day = date_format(timezone.localdate(ballots["first"]), "MONTH_DAY_FORMAT")
    line = gettext("The next closes on %(day)s")
    if ballots["count"] == 1:
        line = gettext("Closes on %(day)s")
    return Figure(
        label=gettext("Votes on applications"),
        number=ballots["count"],
        url=reverse("admin:applications_application_changelist", query={"status": Status.VOTING}),
        line=line % {"day": day},
    )


FIGURES = [FigureSource(_summarise_open_ballots, DeskArea.APPLICATIONS)]

CHECKLIST = [
    Item(
        title=_("Adopt the joining rules"),
        why=_(
            "What applicants are asked, who decides, and what remains after approval: keep the default or change it."
        ),
        is_done=lambda: Exists(DecisionRule.objects.all()),
        page="admin:applications_decisionrule_changelist",
        area=DeskArea.SETTINGS,
    ),
]


def search_applications(term: str) -> QuerySet:
    """Return the submitted applications that match by a name, a contact, the company code or the reference number."""
    fields = ("name", "legal_name", "contact_name", "contact_email", "applicant__email")
    return Application.objects.filter(
        search_filter(term, *fields, phones=("contact_phone",))
        | Q(company_code=term)
        | Q(pk__in=Application.objects.with_reference(term)),
        submitted_at__isnull=False,
    )


SEARCHED = [
    Source(
        name="applications",
        title=_("Applications"),
        records=search_applications,
        is_found_by_name=True,
        page=PAGE,
        moment=Coalesce(F("submitted_at"), F("created_at")),
        describe=lambda row: join_with_dots(Application(**row.details).status_in_words, day_in_words(row.day)),
        details={"status": "status", "closing_reason": "closing_reason"},
        icon="file-text",
    )
]
