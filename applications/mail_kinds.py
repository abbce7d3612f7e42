"""The kinds of email about applications, with their titles at the desk and their placeholders."""

from dataclasses import replace
from datetime import datetime
from typing import Any

from django.template import Variable
from django.urls import reverse
from django.utils import formats, timezone
from django.utils.functional import lazy
from django.utils.translation import gettext, pgettext
from django.utils.translation import gettext_lazy as _

from applications import welcome
from applications.models import Application, ClosingReason, DecisionRule, Meeting, Section, Status, Vote
from applications.models.answers import Readers
from applications.models.application import FOR_APPLICANT, end_of_day
from applications.models.rule import describe_voting_period
from applications.shown_answers import present_answers
from applications.terms import Progress, describe_stages, transfer_details
from cluster_portal.base.dates import localize_stored_date
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.mail.kinds import GAVE_ADDRESS, Context, EmailKind, Placeholder
from cluster_portal.mail.models import Announcement
from cluster_portal.mail.placeholders import (
    GET_IN_TOUCH,
    Getter,
    context_value_getter,
    link_placeholder,
    text_placeholder,
    view_path_getter,
)
from cluster_portal.mail.topics import Topics
from members.models import Invitation, Member
from members.people.mail_kinds import INVITATION, PEOPLE_CHANGED, name_and_email


def date_placeholder(name: str, meaning: LazyText, lookup: str) -> Placeholder:
    """Return an email template placeholder called `name` that is replaced with a formatted date.

    `lookup` is the date's dotted path in the email's context. A datetime is shown as its local date. `meaning` explains
    the placeholder to the person who edits the email.
    """

    def formatted_date(context: Context) -> str:
        value = Variable(lookup).resolve(context)
        if isinstance(value, datetime):
            value = timezone.localtime(value)
        return formats.date_format(value, "DATE_FORMAT")

    return Placeholder(name, meaning, _("14 May 2027"), formatted_date)


def voting_link_placeholder(name: str, meaning: LazyText, target: Getter) -> Placeholder:
    """Return the placeholder of a personal link that leads to a vote. Its emails warn against voting by a reply."""
    warning = _("A reply is not a vote, and it would pass your personal link on.")
    return replace(link_placeholder(name, meaning, target, required=True), postscript=warning, is_voting_link=True)


def application_path(context: Context) -> str:
    """Return the path of the application's page, or an empty string for a contact person who cannot open it."""
    if context.get("is_outside"):
        return ""
    return context["application"].get_absolute_url()


def ballot_path(context: Context) -> str:
    """Return the URL path of the ballot page for an email, or an empty string if the founders cannot open it.

    They cannot if the application was withdrawn before any minutes were issued.
    """
    application = context["application"]
    if application.status == Status.WITHDRAWN and not application.minutes.exists():
        return ""
    return reverse("ballots:detail", args=[application.pk])


def _describe_questioned_section(section: str) -> str:
    if not section:
        return ""
    return gettext("The question is about the section “%(name)s”.") % {"name": Section(section).label}


def _vote_or_recusal_label(context: Context) -> str:
    stand = context["stand"]
    if stand.recusal:
        return pgettext("founder", "recused itself")
    return str(stand.vote.get_choice_display())


def _describe_voters_action(context: Context) -> str:
    """Return a phrase such as "abstained from voting" for the email that confirms what a voter has just done."""
    stand = context["stand"]
    current = {"stance": _vote_or_recusal_label(context)}
    if context["said"]:
        return gettext("withdrew the recusal and restored the vote “%(stance)s”") % current
    if stand.recusal:
        return gettext("declared a recusal from voting")
    if stand.vote.choice == Vote.Choice.ABSTAIN:
        return gettext("abstained from voting")
    return gettext("voted “%(stance)s”") % current


def _describe_what_was_withdrawn(context: Context) -> str:
    """Return a phrase such as "the recusal" or "the vote “for”" for the email about what a founder has withdrawn."""
    withdrawn = context["said"]
    if isinstance(withdrawn, Vote):
        return gettext("the vote “%(choice)s”") % {"choice": withdrawn.get_choice_display()}
    return gettext("the recusal")


def ballot_end_time(context: Context) -> str:
    """Return when the vote ends, as far as the recipient may know it."""
    ends_at = timezone.localtime(context["ends_at"])
    return formats.date_format(ends_at, pgettext("date format", "j F Y, H:i"))


def summary_and_website(context: Context) -> str:
    application = context["application"]
    return "\n".join(line for line in (application.summary, application.website) if line)


def _list_public_answers(context: Context) -> str:
    answers = present_answers(context["application"], Readers.PUBLIC).values()
    return "\n".join(f"{answer.label}: {answer.text}" for answer in answers)


def _organisation_name(context: Context) -> str:
    """Return the applicant's name, or in an admission's emails the member's, which may have been corrected."""
    return str(context.get("member") or context["application"])


def _describe_voting_time(context: Context) -> str:
    """Return the voting period or, if a meeting may decide, who decides. Only customised receipts use this."""
    rule = context["rule"]
    if rule.has_meetings:
        return rule.who_decides
    return describe_voting_period(rule.voting_days)


def _describe_procedure(context: Context) -> str:
    rule = context["rule"]
    if rule.has_meetings:
        return rule.who_decides
    return f"{rule.who_decides} {describe_voting_period(rule.voting_days)}"


def describe_new_rule(rule: DecisionRule, changes_body: bool) -> list[str]:
    """Return what the voters are told about a rule, which may come with another admitting body."""
    names = Member.objects.founders().values_list("name", flat=True)
    sentences = rule.describe_procedure(len(names))
    if changes_body:
        renaming = gettext("These organisations keep their votes, and are now called founders: %(names)s.")
        sentences.insert(0, renaming % {"names": ", ".join(names)})
    return sentences


def _cite_meeting(context: Context) -> str:
    meeting = context["application"].meeting
    if meeting is None:
        return ""
    return gettext("Decision: %(meeting)s") % {"meeting": meeting}


def _list_decisions(context: Context) -> str:
    return "\n".join(f"{application} – {application.get_status_display()}" for application in context["decided"])


def _ask_for_fee(context: Context) -> str:
    lines = [f"{label}: {value}" for label, value in transfer_details(context["application"])]
    if not lines:
        return ""
    request = gettext("Pay by bank transfer, and tell us on the application’s page when you have.")
    if context["application"].terms_reason:
        request += " " + gettext("If you have paid part of it, pay only the rest.")
    return "\n".join([request, "", *lines])


def _ask_for_papers(context: Context) -> str:
    if not Progress(context["application"]).awaits_papers:
        return ""
    return gettext("Sign the papers, and upload them on the application’s page. Any files to sign are there too.")


ORGANISATION = Placeholder("organisation", _("the organisation that applies"), _("Example"), _organisation_name)
REFERENCE = text_placeholder(
    "application_number", _("the application’s number; a draft has none"), "P-2027-14", "application.reference"
)
QUESTION = (
    text_placeholder(
        "question",
        _("what the coordinator asks"),
        _("Who are your customers?"),
        "application.information_request",
        required=True,
    ),
    Placeholder(
        "section",
        _("which section the question is about, in a sentence; may be empty"),
        lazy(_describe_questioned_section, str)(Section.CONTACT),
        lambda context: _describe_questioned_section(context["application"].question_section),
    ),
    date_placeholder("deadline", _("the last day for the answer"), "application.answer_by"),
)
ANSWER = text_placeholder(
    "answer",
    _("what the applicant answered"),
    _("We mainly work with customers in Lithuania."),
    "application.answer",
    required=True,
)
GIVEN_REASON = _("the reason that the coordinator gave")
REASON = text_placeholder(
    "reason",
    GIVEN_REASON,
    _("The organisation has not begun to operate yet."),
    "application.rejection_reason",
    required=True,
)
WHY = text_placeholder("reason", GIVEN_REASON, _("A founder asked for more time."), "ballot.reason", required=True)
TERMS = (
    Placeholder("payment", _("how to pay the entry fee; may be empty"), "", _ask_for_fee, required=True),
    Placeholder("papers", _("the request for signed papers; may be empty"), "", _ask_for_papers, required=True),
    text_placeholder(
        "explanation", _("the coordinator’s own words; may be empty"), "", "application.terms_words", required=True
    ),
    date_placeholder("deadline", _("the last day for the answer"), "application.answer_by"),
)
PROGRESS = Placeholder(
    "progress",
    _("what the applicant answered"),
    _("The papers have arrived. Check that they are signed."),
    lambda context: " ".join(describe_stages(context["application"])),
)
CLOSED_WHY = (
    Placeholder(
        "reason",
        _("why it was closed, in a sentence"),
        FOR_APPLICANT[ClosingReason.SILENT],
        lambda context: FOR_APPLICANT[context["application"].closing_reason],
        required=True,
    ),
    text_placeholder(
        "explanation",
        _("the coordinator’s own words; may be empty"),
        _("You can apply again at any time."),
        "application.closing_words",
        required=True,
    ),
)
WITHDRAWAL = Placeholder(
    "request",
    _("the applicant’s letter or email that asks for it"),
    _("14 May 2027, email"),
    lambda context: localize_stored_date(context["application"].withdrawal_request),
)
VOTING_TIME = Placeholder(
    "voting_time", _("how long the founders vote"), lazy(describe_voting_period, str)(14), _describe_voting_time
)
PROCEDURE = Placeholder(
    "procedure", _("who decides, and how"), _("The founders vote on each application by email."), _describe_procedure
)
EXAMPLE_MEETING = _("Council, 14 May 2027, minutes no. 4")
MEETING = text_placeholder("meeting", _("the meeting’s body, day and minutes"), EXAMPLE_MEETING, "meeting")
DECISION = Placeholder("decision", _("the meeting that decided; may be empty"), "", _cite_meeting)
RECORDED_BY = text_placeholder("person", _("who did it"), _("The coordinator"), "by", required=True)
NUMBER = text_placeholder("number", _("the member’s number"), "12", "member.number")
TITLE = text_placeholder("title", _("the news post’s title"), _("Example joins the cluster"), "post.title")
SUMMARY = text_placeholder(
    "summary", _("the news post’s summary; may be empty"), _("A family business from Kaunas."), "post.summary"
)
WHAT_NEXT = (
    Placeholder(
        "next_event",
        _("a sentence about the next event with free places; may be empty"),
        _("Come to our next event, “Members’ meeting”: 14 May 2027, 10:00–12:00."),
        welcome.event_invitation_sentence,
    ),
    link_placeholder("event", _("link: that event; may be empty"), welcome.event_path),
    Placeholder(
        "fee",
        _("a sentence about the payment notice that will follow; may be empty"),
        _("We will send the payment notice for your membership fee separately."),
        welcome.fee_sentence,
    ),
    Placeholder(
        "whom_to_call",
        _("a sentence with the cluster’s contact person, phone and email; may be empty"),
        _("If you have questions, the coordinator will help you: info@example.org."),
        welcome.contact_sentence,
    ),
)
FOUNDER = text_placeholder("founder", _("the founder in whose name the vote is cast"), _("Founder"), "founder.name")
ABOUT = Placeholder(
    "about",
    _("what the organisation does, and its website"),
    _("A family business from Kaunas."),
    summary_and_website,
)
ENDS = Placeholder("ends", _("when the vote ends"), _("15 May 2027, 14:05"), ballot_end_time, required=True)
DONE_BY = text_placeholder("person", _("who did it"), _("The founder’s voter"), "by")
STANCE = Placeholder("stance", _("what is recorded now: a vote or a recusal"), _("for"), _vote_or_recusal_label)
ACTION = Placeholder("action", _("what the voter did"), _("voted “for”"), _describe_voters_action)
TAKEN_BACK = (
    text_placeholder("founder", _("who withdraws it"), _("Founder"), "said.founder.name"),
    Placeholder("what", _("the vote or the recusal"), _("the recusal"), _describe_what_was_withdrawn),
    DONE_BY,
)
MINUTES = text_placeholder("minutes", _("the number of the minutes"), "2027-3", "minutes.number")
OUTCOME = (
    text_placeholder("for", _("how many voted for"), "3", "tally.for_"),
    text_placeholder("against", _("how many voted against"), "1", "tally.against"),
    text_placeholder("abstain", _("how many abstained"), "0", "tally.abstain"),
    text_placeholder("voted", _("how many voted"), "4", "tally.voted"),
    text_placeholder("entitled", _("how many might have voted"), "5", "tally.entitled"),
    MINUTES,
)
RECUSED = (
    text_placeholder("founder", _("who recuses itself"), _("Founder"), "recusal.founder.name"),
    text_placeholder("interest", _("the reason for recusal"), _("competitor"), "recusal.get_interest_display"),
    text_placeholder("note", _("its own words; may be empty"), "", "recusal.word"),
)
OBJECTED = (
    text_placeholder("founder", _("who objects"), _("Founder"), "vote.founder.name"),
    text_placeholder("objection", _("its comment"), _("We voted against."), "vote.objection", required=True),
)
RECORDED = (
    text_placeholder("choice", _("the vote"), _("for"), "vote.get_choice_display", required=True),
    date_placeholder("day", _("when it was given"), "vote.decided_on"),
    text_placeholder("reference", _("where it is written down"), _("minutes of the meeting"), "vote.reference"),
)
RULE = Placeholder(
    "rule",
    _("the rule in words"),
    lazy(describe_voting_period, str)(14),
    lambda context: "\n".join(describe_new_rule(context["rule"], context.get("changes_body", False))),
    required=True,
)
CHANGED_BY = text_placeholder("person", _("who did it"), _("The coordinator"), "by")
ASKED = (
    Placeholder(
        "person",
        _("who asks, with the address"),
        _("Vardenis Pavardenis (vardas@example.org)"),
        lambda context: name_and_email(context["person"]),
    ),
    text_placeholder("question", _("what is asked"), _("May a university apply?"), "question", required=True),
)
APPLICATION = link_placeholder("application", _("link: the application, for the applicant"), application_path)
BALLOT = link_placeholder("ballot", _("link: the ballot, for founders"), ballot_path)
VOTE = voting_link_placeholder(
    "vote", _("link: the recipient’s own ballot paper, without a password"), context_value_getter("vote_link.path")
)
DESK = link_placeholder(
    "desk",
    _("link: the application at the coordinator’s desk"),
    view_path_getter("admin:applications_application_overview", "application.pk"),
)
MEMBER = link_placeholder(
    "member", _("link: the member’s page in the directory"), context_value_getter("member.get_absolute_url")
)
MY_ORGANISATION = link_placeholder(
    "my_organisation",
    _("link: the page on which a representative edits the member"),
    view_path_getter("edit-organisation", "member.slug"),
)
POST = link_placeholder("post", _("link: the news post"), context_value_getter("post.get_absolute_url"))
CALL = (FOUNDER, date_placeholder("deadline", _("the last day of the vote"), "ends_at"), ABOUT, VOTE, BALLOT)


def end_of_voting(context: Context) -> datetime:
    """Return the deadline of a call to vote. Closing recalls it too, but after a pause the outbox may run first."""
    return context["ballot"].closes_at


def _end_of_time_to_answer(context: Context) -> datetime:
    return end_of_day(context["application"].answer_by)


def _define_mail_kind(name: str, title: LazyText, *placeholders: Placeholder, **fields: Any) -> EmailKind:
    """Return the definition of the email `applications/emails/<name>`, with the placeholders that its text may use.

    The placeholders {organisation} and {application_number} are always added. `fields` are passed on to `EmailKind`.
    """
    return EmailKind(f"applications/emails/{name}", title, (ORGANISATION, REFERENCE, *placeholders), **fields)


KINDS = [
    _define_mail_kind(
        "application_submitted",
        _("To the applicant: the application has been received"),
        PROCEDURE,
        VOTING_TIME,
        APPLICATION,
        comes_first=True,
    ),
    _define_mail_kind(
        "application_entered",
        _("To the applicant: the coordinator has entered the application"),
        Placeholder(
            "public", _("what admission will publish"), _("Name: Example"), _list_public_answers, required=True
        ),
        PROCEDURE,
        VOTING_TIME,
        APPLICATION,
        link_placeholder(
            "personal_data", _("link: how personal data are processed"), view_path_getter("personal-data")
        ),
        reason=GAVE_ADDRESS,
    ),
    _define_mail_kind("application_waiting", _("To the coordinator: a new application"), DESK),
    _define_mail_kind("applicant_asks", _("To the coordinator: an applicant asks"), *ASKED, is_typed=True),
    _define_mail_kind("draft_reminder", _("To the applicant: your application is not finished"), APPLICATION),
    _define_mail_kind(
        "information_requested",
        _("To the applicant: a question"),
        *QUESTION,
        APPLICATION,
        comes_first=True,
        is_typed=True,
    ),
    _define_mail_kind(
        "answer_reminder",
        _("To the applicant: a reminder of the question"),
        *QUESTION,
        APPLICATION,
        deadline=_end_of_time_to_answer,
    ),
    _define_mail_kind(
        "application_answered", _("To the coordinator: the applicant’s answer"), ANSWER, DESK, is_typed=True
    ),
    _define_mail_kind("please_vote", _("To founders: please vote"), *CALL, deadline=end_of_voting, comes_first=True),
    _define_mail_kind("ballot_reminder", _("To founders: a reminder to vote"), *CALL, deadline=end_of_voting),
    _define_mail_kind(
        "voting_extended", _("To founders: there is more time to vote"), WHY, *CALL, deadline=end_of_voting
    ),
    _define_mail_kind("voting_reopened", _("To founders: please vote again"), WHY, *CALL, deadline=end_of_voting),
    _define_mail_kind("vote_recorded", _("To founders: a vote was recorded for them"), *RECORDED, ENDS, *CALL),
    _define_mail_kind(
        "vote_receipt", _("To founders: the receipt of a vote or recusal"), FOUNDER, ACTION, STANCE, DONE_BY, ENDS, VOTE
    ),
    _define_mail_kind("vote_withdrawn", _("To founders: the vote or recusal is withdrawn"), *TAKEN_BACK, ENDS, VOTE),
    _define_mail_kind("result_approved", _("To founders: approved"), *OUTCOME, BALLOT, comes_first=True),
    _define_mail_kind("result_rejected", _("To founders: not approved"), *OUTCOME, BALLOT),
    _define_mail_kind("result_lapsed", _("To founders: no quorum"), *OUTCOME, BALLOT),
    _define_mail_kind("result_all_recused", _("To founders: all founders have recused themselves"), MINUTES, BALLOT),
    _define_mail_kind("vote_objected", _("To the coordinator: a founder objects to a recorded vote"), *OBJECTED, DESK),
    _define_mail_kind("founder_recused", _("To the coordinator: a founder recuses itself"), *RECUSED, DESK),
    _define_mail_kind(
        "taken_back", _("To the coordinator: a founder withdraws its vote or recusal"), *TAKEN_BACK, DESK
    ),
    _define_mail_kind("founders_approved", _("To the coordinator: the founders have approved"), *OUTCOME, DESK),
    _define_mail_kind("founders_rejected", _("To the coordinator: the founders have not approved"), *OUTCOME, DESK),
    _define_mail_kind("voting_lapsed", _("To the coordinator: no quorum"), *OUTCOME, DESK),
    _define_mail_kind("all_recused", _("To the coordinator: all founders have recused themselves"), MINUTES, DESK),
    _define_mail_kind("terms", _("To the applicant: approved, and what remains"), *TERMS, DECISION, APPLICATION),
    _define_mail_kind(
        "terms_reminder",
        _("To the applicant: a reminder of what remains"),
        text_placeholder("reason", GIVEN_REASON, "", "application.terms_reason", required=True),
        *TERMS,
        APPLICATION,
        deadline=_end_of_time_to_answer,
    ),
    _define_mail_kind("terms_answered", _("To the coordinator: the applicant has paid or signed"), PROGRESS, DESK),
    _define_mail_kind("terms_unmet", _("To founders: an approved applicant did not join"), RECORDED_BY),
    _define_mail_kind(
        "approval_cancelled", _("To the applicant: the approval is cancelled"), GET_IN_TOUCH, APPLICATION
    ),
    _define_mail_kind(
        "application_rejected",
        _("To the applicant: the application was not approved"),
        REASON,
        DECISION,
        APPLICATION,
        comes_first=True,
    ),
    _define_mail_kind("application_closed", _("To the applicant: the application is closed"), *CLOSED_WHY, APPLICATION),
    _define_mail_kind("draft_expires", _("To the applicant: the draft will be erased"), APPLICATION),
    _define_mail_kind("application_reopened", _("To the applicant: the application is considered again"), APPLICATION),
    _define_mail_kind(
        "withdrawn_for_applicant", _("To the applicant: withdrawn at its request"), WITHDRAWAL, APPLICATION
    ),
    _define_mail_kind("application_withdrawn", _("To the coordinator: the application was withdrawn"), DESK),
    _define_mail_kind("voting_cancelled", _("To founders: the application was withdrawn"), BALLOT),
    _define_mail_kind(
        "member_welcome",
        _("To the applicant: welcome to the cluster"),
        date_placeholder("since", _("the first day of membership"), "member.joined_on"),
        NUMBER,
        MY_ORGANISATION,
        MEMBER,
        POST,
        DECISION,
        *WHAT_NEXT,
        comes_first=True,
    ),
    _define_mail_kind(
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
        "applications/emails/invitation",
        _("Invitation to work on an application"),
        INVITATION,
        reason=GAVE_ADDRESS,
        valid_for=Invitation.VALID,
    ),
    EmailKind(
        "applications/emails/people_changed",
        _("To an applicant and its colleagues: who works on the application has changed"),
        PEOPLE_CHANGED,
    ),
    EmailKind(
        "applications/emails/meeting_recorded",
        _("To founders: a meeting’s decisions are recorded"),
        (
            MEETING,
            RECORDED_BY,
            Placeholder("decisions", _("what was decided"), _("Example – approved"), _list_decisions, required=True),
            link_placeholder("ballots", _("link: the voter’s ballots"), view_path_getter("ballots:list")),
        ),
    ),
    _define_mail_kind("record_taken_back", _("To founders: a recorded decision is cancelled"), MEETING, RECORDED_BY),
    EmailKind("applications/emails/rule_changed", _("To founders: the joining rules have changed"), (RULE, CHANGED_BY)),
]
TOPICS: Topics = {
    "application": (_("Application"), Application),
    "meeting": (_("Meeting"), Meeting),
    "rule": (_("Joining rules"), None),
}
