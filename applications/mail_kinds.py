"""The emails about applications: what each is called at the desk, and what its words may name."""

from collections.abc import Callable
from datetime import datetime
from functools import partial
from typing import Any

from django.conf import settings
from django.template import Variable
from django.urls import reverse
from django.utils import formats, timezone
from django.utils.functional import lazy
from django.utils.translation import gettext, pgettext
from django.utils.translation import gettext_lazy as _

from applications.models import Application, ClosingReason, Section, Status, Vote
from applications.models.application import FOR_APPLICANT
from applications.models.rule import voting_time
from cluster_portal.base.dates import localize_stored_date
from cluster_portal.mail.kinds import GAVE_ADDRESS, Context, EmailKind, Placeholder
from cluster_portal.mail.models import Announcement
from cluster_portal.mail.topics import Topics
from members.mail_kinds import INVITATION, PEOPLE_CHANGED, named
from members.models import Member


def given(name: str, meaning, example, path: str, *, required: bool = False) -> Placeholder:
    """What the context of the email holds at `path`, as a template would name it."""
    return Placeholder(name, meaning, example, Variable(path).resolve, required=required)


needed = partial(given, required=True)


def day(name: str, meaning, path: str) -> Placeholder:
    """The day that the context holds at `path`, or that of the moment there."""

    def in_words(context: Context) -> str:
        found = Variable(path).resolve(context)
        return formats.date_format(timezone.localtime(found) if isinstance(found, datetime) else found, "DATE_FORMAT")

    return Placeholder(name, meaning, _("14 May 2027"), in_words)


def link(name: str, meaning, address: Callable[[Context], str], *, required: bool = False) -> Placeholder:
    """The page at the address; none where that is empty. It is asked for as the email is written, and so in its
    language.
    """

    def absolute(context: Context) -> str:
        path = address(context)
        return path and settings.SITE_URL + path

    return Placeholder(name, meaning, "https://example.org/", absolute, is_link=True, required=required)


def applicants_page(context: Context) -> str:
    """Closed to a contact person who is neither the applicant nor a colleague."""
    return "" if context.get("is_outside") else context["application"].get_absolute_url()


def ballots_page(context: Context) -> str:
    """Of a withdrawn application founders see no more than its minutes."""
    application = context["application"]
    if application.status == Status.WITHDRAWN and not application.minutes.exists():
        return ""
    return reverse("ballots:detail", args=[application.pk])


def section_asked_about(section: str) -> str:
    """A sentence; none where the question is about the whole application."""
    return (
        gettext("The question is about the section “%(name)s”.") % {"name": Section(section).label} if section else ""
    )


def stance(context: Context) -> str:
    """What is recorded in a founder's name now."""
    stand = context["stand"]
    return pgettext("founder", "recused itself") if stand.recusal else str(stand.vote.get_choice_display())


def _voters_action(context: Context) -> str:
    """What the voter has just done, as the verb of the receipt's first sentence."""
    stand = context["stand"]
    current = {"stance": stance(context)}
    if context["said"]:
        return gettext("withdrew the recusal and restored the vote “%(stance)s”") % current
    if stand.recusal:
        return gettext("declared a recusal from voting")
    if stand.vote.choice == Vote.Choice.ABSTAIN:
        return gettext("abstained from voting")
    return gettext("voted “%(stance)s”") % current


def what_was_taken_back(context: Context) -> str:
    """A vote or a recusal, as the object of the sentence."""
    said = context["said"]
    if isinstance(said, Vote):
        return gettext("the vote “%(choice)s”") % {"choice": said.get_choice_display()}
    return gettext("the recusal")


def ends(context: Context) -> str:
    moment = timezone.localtime(context["ballot"].ends_at)
    return formats.date_format(moment, pgettext("date format", "j F Y, H:i"))


ORGANISATION = given("organisation", _("the organisation that applies"), _("Example"), "application")
REFERENCE = given(
    "application_number", _("the application’s number; a draft has none"), "P-2027-14", "application.reference"
)
QUESTION = (
    needed("question", _("what the coordinator asks"), _("What do you produce?"), "application.information_request"),
    Placeholder(
        "section",
        _("which section the question is about, in a sentence; may be empty"),
        lazy(section_asked_about, str)(Section.CONTACT),
        lambda context: section_asked_about(context["application"].question_section),
    ),
    day("deadline", _("the last day for the answer"), "application.answer_by"),
)
ANSWER = needed("answer", _("what the applicant answered"), _("Precision metal parts."), "application.answer")
GIVEN_REASON = _("the reason that the coordinator gave")
REASON = needed(
    "reason", GIVEN_REASON, _("The organisation does not yet produce anything."), "application.rejection_reason"
)
WHY = needed("reason", GIVEN_REASON, _("A founder asked for more time."), "ballot.reason")
CLOSED_WHY = (
    Placeholder(
        "reason",
        _("why it was closed, in a sentence"),
        FOR_APPLICANT[ClosingReason.SILENT],
        lambda context: FOR_APPLICANT[context["application"].closing_reason],
        required=True,
    ),
    needed(
        "explanation",
        _("the coordinator’s own words; may be empty"),
        _("You can apply again at any time."),
        "application.closing_words",
    ),
)
WITHDRAWAL = Placeholder(
    "request",
    _("the applicant’s letter or email that asks for it"),
    _("14 May 2027, email"),
    lambda context: localize_stored_date(context["application"].withdrawal_request),
)
VOTING_TIME = Placeholder(
    "voting_time",
    _("how long the founders vote"),
    lazy(voting_time, str)(14),
    lambda context: voting_time(context["rule"].voting_days),
)
NUMBER = given("number", _("the member’s number"), "12", "member.number")
TITLE = given("title", _("the news post’s title"), _("Example joins the cluster"), "post.title")
SUMMARY = given(
    "summary", _("the news post’s summary; may be empty"), _("Makes precision metal parts."), "post.summary"
)
FOUNDER = given("founder", _("the founder in whose name the vote is cast"), _("Founder"), "founder.name")
ABOUT = Placeholder(
    "about",
    _("what the organisation does, and its website"),
    _("Makes precision metal parts."),
    lambda context: "\n".join(filter(None, [context["application"].summary, context["application"].website])),
)
ENDS = Placeholder("ends", _("when the vote ends"), _("15 May 2027, 14:05"), ends, required=True)
DONE_BY = given("person", _("who did it"), _("The founder’s voter"), "by")
STANCE = Placeholder("stance", _("what is recorded now: a vote or a recusal"), _("for"), stance)
ACTION = Placeholder("action", _("what the voter did"), _("voted “for”"), _voters_action)
TAKEN_BACK = (
    given("founder", _("who withdraws it"), _("Founder"), "said.founder.name"),
    Placeholder("what", _("the vote or the recusal"), _("the recusal"), what_was_taken_back),
    DONE_BY,
)
MINUTES = given("minutes", _("the number of the minutes"), "2027-3", "minutes.number")
OUTCOME = (
    given("for", _("how many voted for"), "3", "tally.for_"),
    given("against", _("how many voted against"), "1", "tally.against"),
    given("abstain", _("how many abstained"), "0", "tally.abstain"),
    given("voted", _("how many voted"), "4", "tally.voted"),
    given("entitled", _("how many might have voted"), "5", "tally.entitled"),
    MINUTES,
)
RECUSED = (
    given("founder", _("who recuses itself"), _("Founder"), "recusal.founder.name"),
    given("interest", _("the reason for recusal"), _("competitor"), "recusal.get_interest_display"),
    given("note", _("its own words; may be empty"), "", "recusal.word"),
)
OBJECTED = (
    given("founder", _("who objects"), _("Founder"), "vote.founder.name"),
    needed("objection", _("its comment"), _("We voted against."), "vote.objection"),
)
RECORDED = (
    needed("choice", _("the vote"), _("for"), "vote.get_choice_display"),
    day("day", _("when it was given"), "vote.decided_on"),
    given("reference", _("where it is written down"), _("minutes of the meeting"), "vote.reference"),
)
RULE = Placeholder(
    "rule",
    _("the rule in words"),
    lazy(voting_time, str)(14),
    lambda context: "\n".join(context["rule"].in_words(Member.objects.founders().count())),
    required=True,
)
CHANGED_BY = given("person", _("who did it"), _("The coordinator"), "by")
ASKED = (
    Placeholder(
        "person",
        _("who asks, with the address"),
        _("Vardenis Pavardenis (vardas@example.org)"),
        lambda context: named(context["person"]),
    ),
    needed("question", _("what is asked"), _("May a university apply?"), "question"),
)
APPLICATION = link("application", _("link: the application, for the applicant"), applicants_page)
BALLOT = link("ballot", _("link: the ballot, for founders"), ballots_page)
VOTE = link(
    "vote",
    _("link: the recipient’s own ballot paper, without a password"),
    Variable("vote_link.path").resolve,
    required=True,
)
DESK = link(
    "desk",
    _("link: the application at the coordinator’s desk"),
    lambda context: reverse("admin:applications_application_change", args=[context["application"].pk]),
)
MEMBER = link("member", _("link: the member’s page in the directory"), Variable("member.get_absolute_url").resolve)
MY_ORGANISATION = link(
    "my_organisation",
    _("link: the page on which a representative edits the member"),
    lambda context: reverse("edit-organisation", args=[context["member"].slug]),
)
POST = link("post", _("link: the news post"), Variable("post.get_absolute_url").resolve)
CALL = (FOUNDER, day("deadline", _("the last day of the vote"), "ballot.ends_at"), ABOUT, VOTE, BALLOT)


def kind(name: str, title, *placeholders: Placeholder, **fields: Any) -> EmailKind:
    return EmailKind(f"applications/emails/{name}", title, (ORGANISATION, REFERENCE, *placeholders), **fields)


KINDS = [
    kind(
        "application_submitted",
        _("To the applicant: the application has been received"),
        VOTING_TIME,
        APPLICATION,
        comes_first=True,
    ),
    kind("application_waiting", _("To the coordinator: a new application"), DESK),
    kind("applicant_asks", _("To the coordinator: an applicant asks"), *ASKED),
    kind("draft_reminder", _("To the applicant: your application is not finished"), APPLICATION),
    kind("information_requested", _("To the applicant: a question"), *QUESTION, APPLICATION, comes_first=True),
    kind("answer_reminder", _("To the applicant: a reminder of the question"), *QUESTION, APPLICATION),
    kind("application_answered", _("To the coordinator: the applicant’s answer"), ANSWER, DESK),
    kind("please_vote", _("To founders: please vote"), *CALL, comes_first=True),
    kind("ballot_reminder", _("To founders: a reminder to vote"), *CALL),
    kind("voting_extended", _("To founders: there is more time to vote"), WHY, *CALL),
    kind("voting_reopened", _("To founders: please vote again"), WHY, *CALL),
    kind("vote_recorded", _("To founders: a vote was recorded for them"), *RECORDED, ENDS, *CALL),
    kind(
        "vote_receipt", _("To founders: the receipt of a vote or recusal"), FOUNDER, ACTION, STANCE, DONE_BY, ENDS, VOTE
    ),
    kind("vote_withdrawn", _("To founders: the vote or recusal is withdrawn"), *TAKEN_BACK, ENDS, VOTE),
    kind("result_approved", _("To founders: approved"), *OUTCOME, BALLOT, comes_first=True),
    kind("result_rejected", _("To founders: not approved"), *OUTCOME, BALLOT),
    kind("result_lapsed", _("To founders: no quorum"), *OUTCOME, BALLOT),
    kind("result_all_recused", _("To founders: all founders have recused themselves"), MINUTES, BALLOT),
    kind("vote_objected", _("To the coordinator: a founder objects to a recorded vote"), *OBJECTED, DESK),
    kind("founder_recused", _("To the coordinator: a founder recuses itself"), *RECUSED, DESK),
    kind("taken_back", _("To the coordinator: a founder withdraws its vote or recusal"), *TAKEN_BACK, DESK),
    kind("founders_approved", _("To the coordinator: the founders have approved"), *OUTCOME, DESK),
    kind("founders_rejected", _("To the coordinator: the founders have not approved"), *OUTCOME, DESK),
    kind("voting_lapsed", _("To the coordinator: no quorum"), *OUTCOME, DESK),
    kind("all_recused", _("To the coordinator: all founders have recused themselves"), MINUTES, DESK),
    kind(
        "application_rejected",
        _("To the applicant: the application was not approved"),
        REASON,
        APPLICATION,
        comes_first=True,
    ),
    kind("application_closed", _("To the applicant: closed without a decision"), *CLOSED_WHY, APPLICATION),
    kind("draft_expires", _("To the applicant: the draft will be erased"), APPLICATION),
    kind("application_reopened", _("To the applicant: the application is considered again"), APPLICATION),
    kind("withdrawn_for_applicant", _("To the applicant: withdrawn at its request"), WITHDRAWAL, APPLICATION),
    kind("application_withdrawn", _("To the coordinator: the application was withdrawn"), DESK),
    kind("voting_cancelled", _("To founders: the application was withdrawn"), BALLOT),
    kind(
        "member_welcome",
        _("To the applicant: welcome to the cluster"),
        NUMBER,
        MY_ORGANISATION,
        MEMBER,
        POST,
        comes_first=True,
    ),
    kind(
        "member_announcement",
        _("To all representatives: a new member"),
        TITLE,
        SUMMARY,
        NUMBER,
        POST,
        MEMBER,
        announcement=Announcement.MEMBERS,
        reason=GAVE_ADDRESS,
    ),
    EmailKind(
        "applications/emails/invitation", _("Invitation to work on an application"), INVITATION, reason=GAVE_ADDRESS
    ),
    EmailKind(
        "applications/emails/people_changed",
        _("To an applicant and its colleagues: who works on the application has changed"),
        PEOPLE_CHANGED,
    ),
    EmailKind("applications/emails/rule_changed", _("To founders: the decision rule has changed"), (RULE, CHANGED_BY)),
]
TOPICS: Topics = {"application": (_("Application"), Application), "rule": (_("Decision rule"), None)}
