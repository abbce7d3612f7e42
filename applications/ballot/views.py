"""The founders’ pages: what waits for my vote, and what one does with the ballot paper."""

from collections.abc import Iterator
from contextlib import contextmanager

from csp.decorators import csp_exempt
from django.contrib import messages
from django.db.models import Exists, OuterRef
from django.forms import Form
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.utils import translation
from django.utils.translation import gettext, pgettext
from django.views.decorators.http import require_safe

from applications.ballot.forms import BallotForm, ObjectionForm, RecusalForm
from applications.ballot.paper import Paper, by_link, by_log_in, for_voters, typed_words
from applications.exceptions import Refused
from applications.minutes import LANGUAGES, checked_pdf
from applications.models import Application, Attachment, Minutes, Scan, Status, Vote
from applications.models.revision import clarifications
from applications.permissions import may_see_minutes, may_see_scan
from applications.workflow import voting
from cluster_portal.base.forms import unsent
from cluster_portal.base.forms.unsent import keeps_typed
from cluster_portal.base.uploads.kept import attachment_response
from cluster_portal.desk.entrance import asks_staff
from members.accounts.second_factor import is_asked_of_voter
from members.models import Member
from members.permissions import waits_until


@for_voters
def list_ballots(request: HttpRequest, founder: Member) -> HttpResponse:
    """What waits for this founder's vote, where it may still change it, and what was decided."""
    has_minutes = Exists(Minutes.objects.filter(application=OuterRef("pk")))
    ours = Application.objects.filter(ballot__entitled=founder).with_ballot().annotate(has_minutes=has_minutes)
    under_way = ours.filter(status=Status.VOTING).order_by("ballot__closes_at", "pk")
    past = ours.exclude(status=Status.VOTING).order_by("-ballot__closed_at", "-updated_at", "-pk")
    votes = [(application, application.ballot.stand_of(founder)) for application in under_way]
    context = {
        "founder": founder,
        "asks_second_factor": is_asked_of_voter(request),
        "waits_until": waits_until(request.user),
        "waiting": [(application, mine) for application, mine in votes if not mine.has_spoken],
        "under_way": [(application, mine) for application, mine in votes if mine.has_spoken],
        "past": [(application, application.ballot.stand_of(founder)) for application in past],
    }
    return render(request, "applications/ballot/list.html", context)


def ballot(request: HttpRequest, paper: Paper) -> HttpResponseBase:
    """The application and the ballot paper; POST votes. What was typed before a log-out is shown again."""
    typed_before = unsent.typed(request)
    if request.method != "POST":
        if typed_before is not None:
            paper.forms["form"] = BallotForm(
                earlier=paper.own_vote,
                initial={"choice": typed_before.get("choice"), "comment": typed_before.get("comment")},
            )
            messages.info(
                request, gettext("You were logged out before the vote arrived. Please check it and send it again.")
            )
        return show(request, paper)
    form = BallotForm(request.POST, earlier=paper.own_vote, person=paper.person)
    with refusals_shown(request):
        paper.check(voting.voting_founder)
        if form.is_valid():
            data, earlier = form.cleaned_data, paper.own_vote
            # Sent again it changes nothing, and the others' time to object does not begin again.
            if earlier is None or (earlier.choice, earlier.comment) != (data["choice"], data["comment"]):
                paper.count_step()
                voting.cast_vote(paper.application, paper.person, data["choice"], data["comment"], link=paper.link)
            messages.success(request, _confirmation(data["choice"]))
            return paper.after_step(request) if paper.link else redirect("ballots:list")
    paper.forms["form"] = form
    return show(request, paper, 422)


def _confirmation(choice: str) -> str:
    """Each choice has a whole sentence, because its label does not fit into one."""
    if choice == Vote.Choice.FOR:
        return gettext("You voted in favour. Thank you.")
    if choice == Vote.Choice.AGAINST:
        return gettext("You voted against. Thank you.")
    return gettext("You abstained. Thank you.")


def recuse(request: HttpRequest, paper: Paper) -> HttpResponseBase:
    """Step aside because of an interest, which a page of its own asks to confirm."""
    if request.method != "POST":
        return shown_again(request, paper, "recusal_form", RecusalForm)
    unsent.typed(request)
    form = RecusalForm(request.POST)
    with refusals_shown(request):
        paper.check(voting.voting_founder)
        if form.is_valid():
            data = form.cleaned_data
            if not data["agreed"]:
                return render(
                    request, "applications/ballot/recuse.html", {"paper": paper, "form": form, "vote": paper.own_vote}
                )
            paper.count_step()
            voting.recuse(paper.application, paper.person, data["interest"], data["word"], link=paper.link)
            messages.success(request, gettext("Your organisation has recused itself from this decision."))
            return paper.after_step(request)
    paper.forms["recusal_form"] = form
    return show(request, paper, 422)


def take_back(request: HttpRequest, paper: Paper) -> HttpResponseBase:
    """Undo the founder's recusal or vote."""
    if request.method == "POST":
        with refusals_shown(request):
            paper.check(voting.to_take_back)
            paper.count_step()
            voting.take_back(paper.application, paper.person, seen=request.POST.get("seen", ""), link=paper.link)
            messages.success(request, gettext("It has been withdrawn. You can vote until the ballot closes."))
            return paper.after_step(request)
        return show(request, paper, 422)
    return redirect(paper.address())


def object_to_vote(request: HttpRequest, paper: Paper) -> HttpResponseBase:
    """Say that the vote recorded from paper is not ours; a GET (after a log-in) shows what was typed before."""
    if request.method != "POST":
        return shown_again(request, paper, "objection_form", ObjectionForm)
    unsent.typed(request)
    form = ObjectionForm(request.POST)
    with refusals_shown(request):
        paper.check(voting.vote_to_object_to)
        if form.is_valid():
            voting.object_to_vote(paper.application, paper.person, form.cleaned_data["objection"], link=paper.link)
            messages.success(request, gettext("The coordinator is being notified. The recorded vote no longer counts."))
            return paper.after_step(request)
    paper.forms["objection_form"] = form
    return show(request, paper, 422)


@contextmanager
def refusals_shown(request: HttpRequest) -> Iterator[None]:
    """The words of a refusal on the page; what is checked before the form is valid says them whatever the
    form lacks.
    """
    try:
        yield
    except Refused as refusal:
        messages.error(request, refusal.message)


def shown_again(request: HttpRequest, paper: Paper, name: str, form: type[Form]) -> HttpResponse:
    """The ballot with the form as it was filled in before the log-out; without anything typed just the ballot."""
    typed_before = unsent.typed(request)
    if typed_before is None:
        return redirect(paper.address())
    paper.forms[name] = form(typed_before)
    messages.info(
        request, gettext("Nothing has been sent yet. The form is at the end of the page: check it and send it again.")
    )
    return show(request, paper)


def show(request: HttpRequest, paper: Paper, status: int = 200) -> HttpResponse:
    """The page of the ballot. Others' votes are shown once this founder has voted itself or the ballot closed."""
    application = get_object_or_404(
        Application.objects.with_ballot().select_related("municipality"), pk=paper.application.pk
    )
    paper.application = application
    ballot = application.ballot
    stands = ballot.stands()
    mine = ballot.stand_of(paper.founder)
    vote = mine.vote
    has_voted = vote is not None and not vote.is_recorded
    may_object = vote is not None and vote.is_recorded and not vote.objected_at
    waits = waits_until(paper.person)
    has_forms = paper.is_open and not waits and not mine.recusal
    form_is_gone = not has_forms or ("objection_form" in paper.forms and not may_object)
    context = {
        "paper": paper,
        "application": application,
        "ballot": ballot,
        "founder": paper.founder,
        "mine": mine,
        "has_voted": has_voted,
        "form": BallotForm(earlier=vote if has_voted else None),
        "recusal_form": RecusalForm(),
        "objection_form": ObjectionForm(),
        "is_open": paper.is_open,
        "waits_until": waits,
        "may_object": may_object,
        "typed": typed_words(request) if form_is_gone else "",
        "tally": ballot.tally(),
        "rule_words": ballot.rule.in_words(len(stands)),
        "shown": stands if has_voted or not paper.is_open else None,
        "comments_shown": ballot.rule.comments_shown,
        "clarifications": [] if application.status == Status.WITHDRAWN else clarifications(application),
        "minutes": None if paper.link else application.minutes.listed(),
        **paper.forms,
    }
    return render(request, "applications/ballot/detail.html", context, status=status)


@by_link
def link_attachment(request: HttpRequest, paper: Paper, attachment_pk: int) -> HttpResponseBase:
    """An attachment of the application that the link's ballot is about."""
    return attachment_response(request, get_object_or_404(Attachment, pk=attachment_pk, application=paper.application))


@asks_staff
def scan(request: HttpRequest, scan_pk: int) -> HttpResponseBase:
    """The document from which votes were recorded, in a tab of its own."""
    file = get_object_or_404(Scan.objects.select_related("ballot__application"), pk=scan_pk)
    if not may_see_scan(request.user, file):
        raise Http404
    return attachment_response(request, file)


@by_link
def link_scan(request: HttpRequest, paper: Paper, scan_pk: int) -> HttpResponseBase:
    """The same for who was told by email that a vote was recorded in its name."""
    votes = Vote.objects.filter(founder=paper.founder, ballot=paper.application.ballot)
    return attachment_response(request, get_object_or_404(Scan, pk=scan_pk, votes__in=votes))


ballot_by_log_in, recuse_by_log_in, object_by_log_in = (
    keeps_typed(by_log_in(view)) for view in (ballot, recuse, object_to_vote)
)
ballot_by_link, recuse_by_link, object_by_link = (
    keeps_typed(by_link(view)) for view in (ballot, recuse, object_to_vote)
)
take_back_by_log_in, take_back_by_link = by_log_in(take_back), by_link(take_back)


@require_safe
@asks_staff
def download(request: HttpRequest, pk: int, file_name: str) -> HttpResponseBase:
    """The PDF of that name ("2026-03.lt.pdf") of application `pk`; an error page where it is not what was issued."""
    editions = Minutes.objects.listed().filter(application=pk).select_related("application__ballot")
    named = {edition.file_name(language): (edition, language) for edition in editions for language in LANGUAGES}
    record, language = named.get(file_name, (None, ""))
    if record is None or not may_see_minutes(request.user, record.application):
        raise Http404
    pdf = checked_pdf(record, language)
    if pdf is None:
        return render(request, "applications/ballot/minutes_damaged.html", {"minutes": record}, status=503)
    with translation.override(language):
        name = pgettext("file name", "minutes")
    response: HttpResponseBase = HttpResponse(pdf, content_type="application/pdf")
    response["Content-Disposition"] = f'inline; filename="{name}-{file_name}"'
    # The pages' policy (`object-src 'none'`) would keep some browsers' readers shut.
    response = csp_exempt()(lambda _request: response)(request)
    response["X-Content-Type-Options"] = "nosniff"
    return response
