"""Turn the stored content of the minutes into translated text. `minutes.py` defines that content."""

import json
from datetime import date, datetime
from typing import Any

from django.utils import dateformat, timezone, translation
from django.utils.text import capfirst
from django.utils.translation import gettext as _
from django.utils.translation import ngettext, pgettext

from applications.models import Ballot, Minutes, Recusal, Vote
from applications.models.rule import describe_rule
from applications.workflow.transitions import VERBS
from cluster_portal.base.required import require_not_none
from cluster_portal.identity.current import identity
from cluster_portal.reports.glyphs import MARK, printable


def build_minutes_text(minutes: Minutes, language: str) -> dict[str, Any]:
    """Return all the text of the minutes in one language, as data for the Typst template.

    `templates/applications/minutes.typ` describes the kinds of section.
    """
    content = minutes.content
    numbers = content["count"]
    with translation.override(language):
        example_note = ""
        if content["is_example"]:
            example_note = _("Example: no real organisation, no real decision")
        edition_note = ""
        if minutes.edition > 1:
            edition = {"edition": minutes.edition, "day": format_iso_date(minutes.issued_at.isoformat())}
            edition_note = _("Edition %(edition)d of %(day)s, with the admission") % edition
        words = {
            "language": language,
            "cluster": identity().name,
            "title": _("Minutes of the founders’ vote no. %(number)s") % {"number": minutes.number},
            "date": format_iso_date(content["closed_at"]),
            "subject": _("On the admission of a new member"),
            "example": example_note,
            "edition": edition_note,
            "decision": {
                "heading": _("Decision"),
                "sentence": _describe_decision(content),
                "grounds": _describe_votes_and_quorum(numbers),
            },
            "sections": [
                {"heading": _("Considered"), "facts": _applicant_rows(content["applicant"], content["submitted_at"])},
                {"heading": _("Decision rule"), "sentences": describe_rule(content["rule"], numbers["founders"])},
                {"heading": _("Course of the ballot"), "facts": _timeline_rows(content)},
                {"heading": _("Founders’ votes"), **_votes_table(content["founders"])},
                {"heading": _("Count"), **_vote_totals_section(numbers)},
                *_admission_section(content),
                {"heading": _("About these minutes"), "sentences": _closing_remarks(minutes)},
            ],
        }
        settable_words = printable(words)
        if MARK in json.dumps(settable_words, ensure_ascii=False):
            about_mark = _(
                "The sign %(mark)s stands for a character that this document’s font lacks; the portal keeps the"
                " original."
            )
            settable_words["sections"][-1]["sentences"].append(about_mark % {"mark": MARK})
        return settable_words


def format_iso_date(day: str) -> str:
    """Format an ISO date, or the local date of an ISO timestamp, in the active language."""
    is_date_only = len(day) == len("YYYY-MM-DD")
    parsed = date.fromisoformat(day) if is_date_only else _parse_to_local_time(day)
    return dateformat.format(parsed, pgettext("date format", "j F Y"))


def format_iso_datetime(moment: str) -> str:
    """Format an ISO timestamp as the local date and time, in the active language."""
    return dateformat.format(_parse_to_local_time(moment), pgettext("date format", "j F Y, H:i"))


def _parse_to_local_time(moment: str) -> datetime:
    """Parse an ISO timestamp and convert it to the portal's time zone (Vilnius)."""
    return timezone.localtime(datetime.fromisoformat(moment), timezone.get_default_timezone())


def _describe_decision(content: dict[str, Any]) -> str:
    """Return the sentence that states the founders' decision."""
    if content["count"]["entitled"] == 0:
        return _("No decision by ballot: all founders recused themselves. It is taken outside the portal.")
    return {
        Ballot.Outcome.APPROVED: _("Resolved: to approve the application to join the cluster."),
        Ballot.Outcome.REJECTED: _("Resolved: not to approve the application to join the cluster."),
        Ballot.Outcome.INQUORATE: _("No decision was taken: there was no quorum."),
    }[content["outcome"]]


def _describe_votes_and_quorum(count: dict[str, int]) -> str:
    """Return one line with the numbers of votes and whether there was a quorum."""
    votes = _("For – %(for)d, against – %(against)d, abstained – %(abstain)d.") % count
    has_quorum = count["voted"] >= count["needed"]
    quorum_note = _("There is a quorum.") if has_quorum else _("There is no quorum.")
    return f"{votes} {quorum_note}"


def _applicant_rows(facts: dict[str, Any], submitted_at: str) -> list[list[str]]:
    """Return the facts about the applying organisation as [label, value] rows."""
    municipality_names = facts["municipality"] or {}
    pairs = [
        (_("Application of"), facts["name"]),
        (_("Full legal name"), facts["legal_name"]),
        (_("Legal entity code"), facts["company_code"]),
        (_("Municipality"), municipality_names.get(translation.get_language())),
        (_("Application submitted"), format_iso_datetime(submitted_at)),
    ]
    return [[label, value or "–"] for label, value in pairs]


def _timeline_rows(content: dict[str, Any]) -> list[list[str]]:
    """Return the ballot's timeline from opening to closing, as [time, description] rows."""
    happened = [[format_iso_datetime(content["opened_at"]), _("Voting opened.")]]
    happened += [[format_iso_datetime(event["at"]), describe_event(event)] for event in content["course"]]
    deadline = _("Voting closed; its deadline was %(moment)s.") % {"moment": format_iso_datetime(content["closes_at"])}
    return [*happened, [format_iso_datetime(content["closed_at"]), deadline]]


def describe_event(event: dict[str, Any]) -> str:
    """Describe one event of the ballot's timeline, with the reason if it set a new deadline."""
    if event["event"] == "closed":
        return {
            Ballot.Outcome.APPROVED: _("Voting closed: the application was approved."),
            Ballot.Outcome.REJECTED: _("Voting closed: the application was not approved."),
            Ballot.Outcome.INQUORATE: _("Voting closed without a quorum."),
        }[event["outcome"]]
    if event["event"] == "voter_appointed":
        return _("%(person)s was appointed to vote for the founder “%(founder)s”.") % event
    if event["event"] == "voter_removed":
        return _("%(person)s no longer votes for the founder “%(founder)s”.") % event
    sentence = str(require_not_none(VERBS[event["event"]].history_line).new_deadline) % {
        "moment": format_iso_datetime(event["until"])
    }
    return "\n".join([sentence, _prefix_with_label(_("Reason"), event["reason"])])


def _prefix_with_label(label: str, text: object) -> str:
    """Return "label: text"."""
    return f"{label}: {text}"


def _votes_table(founders: list[dict[str, Any]]) -> dict[str, Any]:
    """Return the minutes' table of how, when and by whom each founder's vote was cast.

    The result has the column headings in "columns" and one row per founder in "votes".
    """
    rows = [
        [
            [founder["name"], founder["legal_name"]],
            _vote_or_recusal_label(founder),
            _describe_how_founder_voted(founder),
        ]
        for founder in founders
    ]
    return {"columns": [_("Founder"), pgettext("minutes", "Vote"), _("When and how")], "votes": rows}


def _vote_or_recusal_label(founder: dict[str, Any]) -> str:
    """Return a short label for the founder's position, such as "For", "Recused" or "Did not vote"."""
    vote = founder["vote"]
    if founder["recusal"]:
        return pgettext("minutes", "Recused")
    if vote is None:
        return pgettext("minutes", "Did not vote")
    if vote["objected_at"]:
        return pgettext("minutes", "Not counted")
    return capfirst(str(Vote.Choice(vote["choice"]).label))


def _describe_how_founder_voted(founder: dict[str, Any]) -> list[str]:
    """Return lines that say when, how and by whom the founder voted or recused itself, with any comments."""
    recusal = founder["recusal"]
    vote = founder["vote"]
    if recusal:
        lines = [
            f"{format_iso_datetime(recusal['declared_at'])} – {Vote.Manner(recusal['manner']).label}",
            _prefix_with_label(_("Declared by"), recusal["by"]),
            _prefix_with_label(_("Reason for recusal"), Recusal.Interest(recusal["interest"]).label),
        ]
        if recusal["word"]:
            lines.append(_prefix_with_label(_("Explanation"), recusal["word"]))
        if vote:
            lines.append(_("The vote that it had cast before is not counted."))
        return lines
    if not vote:
        return []
    lines = [f"{format_iso_datetime(vote['cast_at'])} – {Vote.Manner(vote['manner']).label}"]
    if vote["manner"] == Vote.Manner.RECORDED:
        source = {"day": format_iso_date(vote["decided_on"]), "reference": vote["reference"]}
        lines.append(_("Document or meeting of %(day)s: %(reference)s") % source)
        lines.append(_prefix_with_label(_("Recorded by"), vote["by"]))
    else:
        lines.append(_prefix_with_label(_("Cast by"), vote["by"]))
    if vote["objected_at"]:
        lines.append(_prefix_with_label(_("Recorded vote"), Vote.Choice(vote["choice"]).label))
        moment = {"moment": format_iso_datetime(vote["objected_at"])}
        lines.append(_prefix_with_label(_("The founder objected on %(moment)s") % moment, vote["objection"]))
    if vote["comment"]:
        lines.append(_prefix_with_label(_("Comment"), vote["comment"]))
    return lines


def _vote_totals_section(numbers: dict[str, int]) -> dict[str, Any]:
    """Return the minutes' section with the vote totals.

    The result has the column headings in "labels", the totals in "figures" and a sentence on the quorum in "sentences".
    """
    columns = {
        "founders": _("Founders"),
        "recused": pgettext("minutes", "Recused"),
        "entitled": _("Entitled to vote"),
        "for": capfirst(pgettext("vote", "for")),
        "against": capfirst(pgettext("vote", "against")),
        "abstain": capfirst(pgettext("vote", "abstained")),
        "missing": pgettext("minutes", "Did not vote"),
    }
    figures = [str(numbers[name]) for name in columns]
    return {"labels": list(columns.values()), "figures": figures, "sentences": [_describe_quorum(numbers)]}


def _describe_quorum(numbers: dict[str, int]) -> str:
    """Return a sentence that says whether there was a quorum, and gives the numbers."""
    if numbers["entitled"] == 0:
        return _("There can be no quorum: all founders recused themselves.")
    if numbers["voted"] >= numbers["needed"]:
        sentence = ngettext(
            "There is a quorum: %(voted)d of %(entitled)d entitled founder voted; at least %(needed)d had to.",
            "There is a quorum: %(voted)d of %(entitled)d entitled founders voted; at least %(needed)d had to.",
            numbers["entitled"],
        )
    else:
        sentence = ngettext(
            "There is no quorum: %(voted)d of %(entitled)d entitled founder voted; at least %(needed)d had to.",
            "There is no quorum: %(voted)d of %(entitled)d entitled founders voted; at least %(needed)d had to.",
            numbers["entitled"],
        )
    return sentence % numbers


def _admission_section(content: dict[str, Any]) -> list[dict[str, Any]]:
    """Return the section of the minutes that says when the organisation was admitted, as a one-item list.

    The list is empty for minutes that were issued before the admission.
    """
    admitted = content.get("admission")
    if not admitted:
        return []
    sentence = _("The organisation was admitted to the cluster on %(day)s as member no. %(number)d.")
    sentences = [sentence % {"day": format_iso_date(admitted["on"]), "number": admitted["member"]}]
    if outside := admitted.get("outside_decision"):
        sentences.append(_prefix_with_label(_("Decision taken outside the portal"), outside))
    return [{"heading": _("Admission"), "sentences": sentences}]


def _closing_remarks(minutes: Minutes) -> list[str]:
    """Return the closing remarks about the document itself: its edition, what it supersedes, and its checksum."""
    sentences = []
    if minutes.edition > 1:
        unchanged = _("This edition adds the admission; what the founders decided on %(day)s is unchanged.")
        sentences.append(unchanged % {"day": format_iso_date(minutes.content["closed_at"])})
    for earlier in minutes.content["supersedes"]:
        superseded = _("These minutes supersede minutes no. %(number)s of %(day)s on the same application.")
        sentences.append(superseded % {"number": earlier["number"], "day": format_iso_date(earlier["issued_at"])})
    return [
        *sentences,
        _("These minutes were drawn up by the cluster’s portal when voting closed, from what it had recorded by then."),
        _(
            "The minutes were drawn up automatically and are not signed; their integrity is confirmed by the SHA-256 "
            "checksum of this file, which the portal keeps and checks at every download."
        ),
        _("All times are Lithuanian time."),
    ]
