"""The expected transitions of an application, and calls of its verbs with example arguments."""

from datetime import timedelta

from django.utils import timezone

from applications.desk.steps import next_steps
from applications.models import Meeting
from applications.workflow import voting
from applications.workflow.terms import Request
from cluster_portal.base.uploads.attachments import validate_attachment
from tests.support.applications.terms import pdf

# This is the design's state diagram: the resulting status for each allowed pair of verb and status.
LEADS_TO = {
    ("submit", "draft"): "submitted",
    ("enter", "draft"): "submitted",
    ("correct", "submitted"): "submitted",
    ("correct", "information_requested"): "information_requested",
    ("request_information", "submitted"): "information_requested",
    ("request_information", "information_requested"): "information_requested",
    ("remind_applicant", "information_requested"): "information_requested",
    ("resubmit", "information_requested"): "submitted",
    ("record_answer", "information_requested"): "submitted",
    ("open_voting", "submitted"): "voting",
    ("cast_vote", "voting"): "voting",
    ("recuse", "voting"): "voting",
    ("object_to_vote", "voting"): "voting",
    ("take_back", "voting"): "voting",
    ("record_votes", "voting"): "voting",
    ("call_new_voters", "voting"): "voting",
    ("remind_voters", "voting"): "voting",
    ("extend_after_restore", "voting"): "voting",
    ("extend_voting", "voting"): "voting",
    ("extend_voting", "lapsed"): "voting",
    ("close_voting", "voting"): "lapsed",  # Nobody has voted.
    ("reopen_voting", "rejected"): "voting",
    ("reopen_voting", "approved"): "voting",
    ("record_decision", "submitted"): "approved",
    ("record_decision", "lapsed"): "approved",
    ("take_back_record", "approved"): "lapsed",  # The meeting followed a vote.
    ("take_back_record", "rejected"): "lapsed",
    ("send_terms", "approved"): "approved",
    ("remind_applicant", "approved"): "approved",
    ("meet_terms", "approved"): "approved",
    ("attach_papers", "approved"): "approved",
    ("attach_papers", "admitted"): "admitted",
    ("close_overdue", "approved"): "closed",
    ("admit", "approved"): "admitted",
    ("reject", "lapsed"): "rejected",
    ("reject", "rejected"): "rejected",
    **{("close", status): "closed" for status in ("submitted", "information_requested", "approved", "lapsed")},
    ("reopen", "closed"): "submitted",
    ("withdraw", "draft"): "withdrawn",
    **{
        (verb, status): "withdrawn"
        for verb in ("withdraw", "withdraw_for_applicant")
        for status in ("submitted", "information_requested", "voting", "approved", "rejected", "lapsed")
    },
}


def steps(application):
    """Return the names of the coordinator's next steps."""
    return [step.verb.name for step in next_steps(application)]


def arguments(verb, by, founders):
    """Return the arguments that the verb needs after the application."""
    if verb == "record_decision":
        return by, Meeting.objects.get_or_create(day=timezone.localdate())[0], "approved"
    return {
        "request_information": (by, "Kiek turite darbuotojų?"),
        "resubmit": (by, "Dvidešimt."),
        "record_answer": (by, "Dvidešimt."),
        "cast_vote": (by, "for"),
        "recuse": (by, "competitor"),
        "object_to_vote": (by, "Posėdyje nebuvome."),
        "record_votes": (by, {founders[0]: "for"}, timezone.localdate(), "Protokolas Nr. 7"),
        "extend_after_restore": (by, timezone.now()),
        "extend_voting": (by, 7, "Ne visi spėjo."),
        "reopen_voting": (by, 7, "Paaiškėjo naujų aplinkybių."),
        "reject": (by, "Steigėjai nepritarė."),
        "send_terms": (by, Request(timezone.localdate() + timedelta(days=9), asks_fee=True, asks_papers=True)),
        "meet_terms": (by, [validate_attachment(pdf())]),
        "attach_papers": (by, [validate_attachment(pdf())]),
        "close": (by, "member"),
        "withdraw_for_applicant": (by, timezone.localdate(), "El. laiškas"),
    }.get(verb, (by,))


def record(application, coordinator, founder, choice="for", **changed):
    values = {"decided_on": timezone.localdate(), "reference": " Protokolas Nr. 7 ", **changed}
    [vote] = voting.record_votes(application, coordinator, {founder: choice}, **values)
    return vote
