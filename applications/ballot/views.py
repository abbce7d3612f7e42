"""Views for founders' voters: the list of ballots, the ballot page with its actions, and downloads."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from csp.decorators import csp_exempt
from django.contrib import messages
from django.db.models import Exists, OuterRef
from django.forms import Form
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.utils import translation
from django.utils.translation import gettext, pgettext
from django.views.decorators.http import require_safe

from applications.ballot.authentication import Paper, by_link, by_log_in, for_voters, typed_words
from applications.ballot.forms import BallotForm, ObjectionForm, RecusalForm
from applications.exceptions import Refused
from applications.minutes import LANGUAGES, checked_pdf
from applications.models import Application, Attachment, Minutes, Scan, Status, Vote
from applications.models.revision import clarifications
from applications.permissions import may_see_minutes, may_see_scan
from applications.workflow import voting
from cluster_portal.base.forms import unsent
from cluster_portal.base.forms.unsent import keeps_typed
from cluster_portal.base.uploads.kept import attachment_response
from cluster_portal.desk.entry_checks import asks_staff
from members.accounts.second_factor import is_asked_of_voter
from members.models import Member
from members.permissions import waits_until


@for_voters
def list_ballots(request: HttpRequest, founder: Member) -> HttpResponse:
    """List the founder's ballots in three groups: waiting for its vote, voted on but still open, and finished."""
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
    """Show the application with the voting form, and cast the vote on POST.

    If the user's session had expired when the form was sent, the typed data is restored after logging in.
    """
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
            choice = form.cleaned_data["choice"]
            comment = form.cleaned_data["comment"]
            earlier = paper.own_vote
            # Sending the same vote again must not restart the other founders' time to object.
            if earlier is None or earlier.choice != choice or earlier.comment != comment:
                paper.count_step()
                voting.cast_vote(paper.application, paper.person, choice, comment, link=paper.link)
            messages.success(request, _confirmation(choice))
            if paper.link:
                return paper.after_step(request)
            return redirect("ballots:list")
    paper.forms["form"] = form
    return show(request, paper, status=422)


def _confirmation(choice: str) -> str:
    """Return the success message for a vote.

    Each choice has its own sentence, because the choice's label would not fit grammatically into a shared one.
    """
    if choice == Vote.Choice.FOR:
        return gettext("You voted in favour. Thank you.")
    if choice == Vote.Choice.AGAINST:
        return gettext("You voted against. Thank you.")
    return gettext("You abstained. Thank you.")


def recuse(request: HttpRequest, paper: Paper) -> HttpResponseBase:
    """Handle the form with which a founder steps aside from the ballot because of a conflict of interest.

    The first POST shows a confirmation page, and the second one saves the recusal. A GET redirects to the ballot page,
    or shows the form again if the user had to log in after sending it.
    """
    if request.method != "POST":
        return shown_again(request, paper, "recusal_form", RecusalForm)
    # On a POST, this deletes any copy of the form that was stored while the user was logged out.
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
    return show(request, paper, status=422)


def take_back(request: HttpRequest, paper: Paper) -> HttpResponseBase:
    """Withdraw the founder's recusal or vote on POST. Other requests are redirected to the ballot page."""
    if request.method != "POST":
        return redirect(paper.url())
    with refusals_shown(request):
        paper.check(voting.to_take_back)
        paper.count_step()
        voting.take_back(paper.application, paper.person, seen=request.POST.get("seen", ""), link=paper.link)
        messages.success(request, gettext("It has been withdrawn. You can vote until the ballot closes."))
        return paper.after_step(request)
    return show(request, paper, status=422)


def object_to_vote(request: HttpRequest, paper: Paper) -> HttpResponseBase:
    """On POST, object to the vote that the coordinator recorded for the founder, so that it stops counting.

    If the user had to log in first, the GET after the log-in shows the form again with the typed text.
    """
    if request.method != "POST":
        return shown_again(request, paper, "objection_form", ObjectionForm)
    # On a POST, this deletes any copy of the form that was stored while the user was logged out.
    unsent.typed(request)
    form = ObjectionForm(request.POST)
    with refusals_shown(request):
        paper.check(voting.vote_to_object_to)
        if form.is_valid():
            voting.object_to_vote(paper.application, paper.person, form.cleaned_data["objection"], link=paper.link)
            messages.success(request, gettext("The coordinator is being notified. The recorded vote no longer counts."))
            return paper.after_step(request)
    paper.forms["objection_form"] = form
    return show(request, paper, status=422)


@contextmanager
def refusals_shown(request: HttpRequest) -> Iterator[None]:
    """Catch `Refused` in the block and show its message as an error. Execution continues after the block."""
    try:
        yield
    except Refused as refusal:
        messages.error(request, refusal.message)


def shown_again(request: HttpRequest, paper: Paper, name: str, form: type[Form]) -> HttpResponse:
    """Show the ballot page with the form data that the user posted while logged out, so it can be sent again.

    If no such data is stored, redirect to the ballot page. `name` is the form's context variable, and `form` is its
    class.
    """
    typed_before = unsent.typed(request)
    if typed_before is None:
        return redirect(paper.url())
    paper.forms[name] = form(typed_before)
    messages.info(
        request, gettext("Nothing has been sent yet. The form is at the end of the page: check it and send it again.")
    )
    return show(request, paper)


def show(request: HttpRequest, paper: Paper, status: int = 200) -> HttpResponse:
    """Render the ballot page. Other founders' votes appear only after this founder has voted or voting has ended."""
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
    # If the form that the user sent is not on the page any more, its text is shown separately so that it is not lost.
    form_is_gone = not has_forms or ("objection_form" in paper.forms and not may_object)
    context: dict[str, Any] = {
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
        "typed": "",
        "tally": ballot.tally(),
        "rule_words": ballot.rule.in_words(len(stands)),
        "shown": None,
        "comments_shown": ballot.rule.comments_shown,
        "clarifications": [],
        "minutes": None,
        **paper.forms,
    }
    if form_is_gone:
        context["typed"] = typed_words(request)
    if has_voted or not paper.is_open:
        context["shown"] = stands
    if application.status != Status.WITHDRAWN:
        context["clarifications"] = clarifications(application)
    if not paper.link:
        context["minutes"] = application.minutes.listed()
    return render(request, "applications/ballot/detail.html", context, status=status)


@by_link
def link_attachment(request: HttpRequest, paper: Paper, attachment_pk: int) -> HttpResponseBase:
    """Serve an attachment of the application to a voter who came by an emailed link."""
    return attachment_response(request, get_object_or_404(Attachment, pk=attachment_pk, application=paper.application))


@asks_staff
def scan(request: HttpRequest, scan_pk: int) -> HttpResponseBase:
    """Serve the scanned document from which votes were recorded to a logged-in user who may see it."""
    file = get_object_or_404(Scan.objects.select_related("ballot__application"), pk=scan_pk)
    if not may_see_scan(request.user, file):
        raise Http404
    return attachment_response(request, file)


@by_link
def link_scan(request: HttpRequest, paper: Paper, scan_pk: int) -> HttpResponseBase:
    """Serve the scanned document of the founder's recorded vote to a voter who came by an emailed link."""
    votes = Vote.objects.filter(founder=paper.founder, ballot=paper.application.ballot)
    return attachment_response(request, get_object_or_404(Scan, pk=scan_pk, votes__in=votes))


# Each action has two URLs: one for logged-in voters and one for emailed links.
ballot_by_log_in = keeps_typed(by_log_in(ballot))
recuse_by_log_in = keeps_typed(by_log_in(recuse))
object_by_log_in = keeps_typed(by_log_in(object_to_vote))
take_back_by_log_in = by_log_in(take_back)

ballot_by_link = keeps_typed(by_link(ballot))
recuse_by_link = keeps_typed(by_link(recuse))
object_by_link = keeps_typed(by_link(object_to_vote))
take_back_by_link = by_link(take_back)


@require_safe
@asks_staff
def download(request: HttpRequest, pk: int, file_name: str) -> HttpResponseBase:
    """Serve the minutes of application `pk` as a PDF, by a file name such as "2026-03.lt.pdf".

    If the stored PDF fails its checksum, respond with an error page and status 503.
    """
    files = {}
    for edition in Minutes.objects.listed().filter(application=pk).select_related("application__ballot"):
        for language in LANGUAGES:
            files[edition.file_name(language)] = (edition, language)
    if file_name not in files:
        raise Http404
    record, language = files[file_name]
    if not may_see_minutes(request.user, record.application):
        raise Http404
    pdf = checked_pdf(record, language)
    if pdf is None:
        return render(request, "applications/ballot/minutes_damaged.html", {"minutes": record}, status=503)
    with translation.override(language):
        name = pgettext("file name", "minutes")
    response: HttpResponseBase = HttpResponse(pdf, content_type="application/pdf")
    response["Content-Disposition"] = f'inline; filename="{name}-{file_name}"'
    # The site's Content Security Policy (`object-src 'none'`) would block the PDF viewer of some browsers.
    response = csp_exempt()(lambda _request: response)(request)
    response["X-Content-Type-Options"] = "nosniff"
    return response
