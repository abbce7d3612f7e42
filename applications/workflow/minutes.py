"""The content and the text that only the minutes on an application have."""

from django.utils import translation
from django.utils.translation import gettext as _
from django.utils.translation import ngettext, pgettext

from applications.minutes import LANGUAGES, serialise_attributes
from applications.minutes_text import (
    closing_section,
    describe_event,
    describe_vote,
    describe_votes_and_quorum,
    format_iso_date,
    format_iso_datetime,
    prefix_with_label,
    timeline_section,
    totals_section,
    vote_or_recusal_label,
)
from applications.models import Application, Ballot, DecisionRule, Minutes, Recusal, Vote
from applications.models.minutes import MinutesData
from members.models import Municipality


def complete_content(application: Application, content: MinutesData) -> MinutesData:
    """Return the content of any ballot's minutes, with the applicant and the application's earlier minutes added."""
    if application.received_on:
        content = {**content, "received_on": application.received_on.isoformat()}
    return {
        **content,
        "applicant": {
            **serialise_attributes(application, "name", "legal_name", "company_code"),
            "municipality": _serialise_municipality(application.municipality),
        },
        **serialise_attributes(application, "submitted_at"),
        "supersedes": [
            serialise_attributes(earlier, "number", "issued_at") for earlier in application.minutes.filter(edition=1)
        ],
    }


def _serialise_municipality(municipality: Municipality | None) -> dict[str, str] | None:
    if municipality is None:
        return None
    return {"code": municipality.code, **{code: getattr(municipality, f"name_{code}") for code in LANGUAGES}}


def word_content(minutes: Minutes) -> MinutesData:
    """Return the heading, the decision and the sections of the minutes in the active language."""
    content = minutes.content
    numbers = content["count"]
    rule = DecisionRule.from_data(content["rule"])
    edition_note = ""
    if minutes.edition > 1:
        edition = {"edition": minutes.edition, "day": format_iso_date(minutes.issued_at.isoformat())}
        edition_note = _("Edition %(edition)d of %(day)s, with the admission") % edition
    recusal_columns = {"founders": _("Founders"), "recused": pgettext("minutes", "Recused")}
    return {
        "title": _("Minutes of the founders’ vote no. %(number)s") % {"number": minutes.number},
        "subject": _("On the admission of a new member"),
        "example": _("Example: no real organisation, no real decision") if content["is_example"] else "",
        "edition": edition_note,
        "decision": {
            "heading": _("Decision"),
            "sentence": _describe_decision(content),
            "grounds": describe_votes_and_quorum(numbers),
        },
        "sections": [
            {"heading": _("Considered"), "facts": _applicant_rows(content)},
            {"heading": _("Joining rules"), "sentences": rule.in_words(numbers["founders"])},
            timeline_section(content, describe_event),
            {"heading": _("Founders’ votes"), **_votes_table(content["founders"])},
            totals_section(numbers, recusal_columns, _describe_quorum(numbers)),
            *_admission_section(content),
            closing_section(*_remarks_on_earlier_minutes(minutes)),
        ],
    }


def _describe_decision(content: MinutesData) -> str:
    if content["count"]["entitled"] == 0:
        return _("No decision by ballot: all founders recused themselves. It is taken outside the portal.")
    return {
        Ballot.Outcome.APPROVED: _("Resolved: to approve the application to join the cluster."),
        Ballot.Outcome.REJECTED: _("Resolved: not to approve the application to join the cluster."),
        Ballot.Outcome.INQUORATE: _("No decision was taken: there was no quorum."),
    }[content["outcome"]]


def _applicant_rows(content: MinutesData) -> list[list[str]]:
    """Return the facts about the applying organisation as [label, value] rows."""
    facts = content["applicant"]
    submitted = format_iso_datetime(content["submitted_at"])
    if "received_on" in content:
        submitted = format_iso_date(content["received_on"])
    municipality_names = facts["municipality"] or {}
    pairs = [
        (_("Application of"), facts["name"]),
        (_("Full legal name"), facts["legal_name"]),
        (_("Legal entity code"), facts["company_code"]),
        (_("Municipality"), municipality_names.get(translation.get_language())),
        (_("Application submitted"), submitted),
    ]
    return [[label, value or "–"] for label, value in pairs]


def _votes_table(founders: list[MinutesData]) -> MinutesData:
    """Return the minutes' table of how, when and by whom each founder's vote was cast.

    The result has the column headings in "columns" and one row per founder in "votes".
    """
    rows = [
        [
            [founder["name"], founder["legal_name"]],
            vote_or_recusal_label(founder),
            _describe_how_founder_voted(founder),
        ]
        for founder in founders
    ]
    return {"columns": [_("Founder"), pgettext("minutes", "Vote"), _("When and how")], "votes": rows}


def _describe_how_founder_voted(founder: MinutesData) -> list[str]:
    """Return lines that say when, how and by whom the founder voted or recused itself, with any comments."""
    recusal = founder["recusal"]
    vote = founder["vote"]
    if recusal:
        lines = [
            f"{format_iso_datetime(recusal['declared_at'])} – {Vote.Manner(recusal['manner']).label}",
            prefix_with_label(_("Declared by"), recusal["by"]),
            prefix_with_label(_("Reason for recusal"), Recusal.Interest(recusal["interest"]).label),
        ]
        if recusal["word"]:
            lines.append(prefix_with_label(_("Explanation"), recusal["word"]))
        if vote:
            lines.append(_("The vote that it had cast before is not counted."))
        return lines
    if not vote:
        return []
    return describe_vote(
        vote,
        vote["by"],
        paper_label=str(Vote.Manner.RECORDED.label),
        source_line=_("Document or meeting of %(day)s: %(reference)s"),
        objection_label=_("The founder objected on %(moment)s"),
    )


def _describe_quorum(numbers: dict[str, int]) -> str:
    if numbers["entitled"] == 0:
        return _("There can be no quorum: all founders recused themselves.")
    if numbers["voted"] >= numbers["needed"]:
        sentence = ngettext(
            "There was a quorum: %(voted)d of %(entitled)d entitled founder voted; at least %(needed)d had to.",
            "There was a quorum: %(voted)d of %(entitled)d entitled founders voted; at least %(needed)d had to.",
            numbers["entitled"],
        )
    else:
        sentence = ngettext(
            "There was no quorum: %(voted)d of %(entitled)d entitled founder voted; at least %(needed)d had to.",
            "There was no quorum: %(voted)d of %(entitled)d entitled founders voted; at least %(needed)d had to.",
            numbers["entitled"],
        )
    return sentence % numbers


def _admission_section(content: MinutesData) -> list[MinutesData]:
    """Return the section of the minutes that says when the organisation was admitted, as a one-item list.

    The list is empty for minutes that were issued before the admission.
    """
    admitted = content.get("admission")
    if not admitted:
        return []
    sentence = _("The organisation was admitted to the cluster on %(day)s as member no. %(number)d.")
    sentences = [sentence % {"day": format_iso_date(admitted["on"]), "number": admitted["member"]}]
    if outside := admitted.get("outside_decision"):
        sentences.append(prefix_with_label(_("Decision taken outside the portal"), outside))
    return [{"heading": _("Admission"), "sentences": sentences}]


def _remarks_on_earlier_minutes(minutes: Minutes) -> list[str]:
    """Return the closing remarks on the first edition, and on the minutes that these supersede."""
    sentences = []
    if minutes.edition > 1:
        unchanged = _("This edition adds the admission; what the founders decided on %(day)s is unchanged.")
        sentences.append(unchanged % {"day": format_iso_date(minutes.content["closed_at"])})
    for earlier in minutes.content["supersedes"]:
        superseded = _("These minutes supersede minutes no. %(number)s of %(day)s on the same application.")
        sentences.append(superseded % {"number": earlier["number"], "day": format_iso_date(earlier["issued_at"])})
    return sentences
