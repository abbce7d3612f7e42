"""Turn the stored content of the minutes into translated text. `minutes.py` defines that content."""

import json
from collections.abc import Callable
from datetime import date, datetime
from heapq import merge
from operator import itemgetter

from django.utils import dateformat, timezone, translation
from django.utils.text import capfirst
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from applications.models import Ballot, Minutes, Vote
from applications.models.minutes import MinutesData
from applications.models.vote import describe_answer
from applications.procedures import procedure_of
from applications.workflow.transitions import VERBS
from cluster_portal.base.required import require_not_none
from cluster_portal.identity.current import identity
from cluster_portal.identity.issuer import describe_issuer
from cluster_portal.identity.models import Identity
from cluster_portal.reports.glyphs import MARK, printable


def build_minutes_text(minutes: Minutes, language: str) -> MinutesData:
    """Return all the text of the minutes in one language, as data for the Typst template.

    `templates/applications/minutes.typ` describes the kinds of section.
    """
    with translation.override(language):
        cluster = Identity(name_lt=identity().name, **minutes.content.get("cluster", {}))
        words = {
            "language": language,
            "cluster": cluster.name,
            "particulars": describe_issuer(cluster),
            "date": format_iso_date(minutes.content["closed_at"]),
            "signatures": {
                "roles": [pgettext("minutes", "Chair"), pgettext("minutes", "Secretary")],
                "captions": [_("(signature)"), _("(first name and surname)"), _("(date)")],
            },
            **procedure_of(minutes.subject).word_minutes(minutes),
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
    return dateformat.format(_parse_to_local_time(moment), pgettext("date format", "j F Y, H:i"))


def _parse_to_local_time(moment: str) -> datetime:
    """Parse an ISO timestamp and convert it to the portal's time zone (Vilnius)."""
    return timezone.localtime(datetime.fromisoformat(moment), timezone.get_default_timezone())


def describe_votes_and_quorum(count: dict[str, int], *, needs_quorum: bool = True) -> str:
    votes = _("For – %(for)d, against – %(against)d, abstained – %(abstain)d.") % count
    if not needs_quorum:
        return votes
    has_quorum = count["voted"] >= count["needed"]
    quorum_note = _("There was a quorum.") if has_quorum else _("There was no quorum.")
    return f"{votes} {quorum_note}"


def timeline_section(content: MinutesData, describe: Callable[[MinutesData], str]) -> MinutesData:
    """Return the section with the ballot's timeline. `describe` words each event between opening and closing."""
    happened = [[format_iso_datetime(content["opened_at"]), _("Voting opened.")]]
    events = merge(content["course"], content.get("status_changes", []), key=itemgetter("at"))
    happened += [[format_iso_datetime(event["at"]), describe(event)] for event in events]
    deadline = _("Voting closed; its deadline was %(moment)s.") % {"moment": format_iso_datetime(content["closes_at"])}
    happened.append([format_iso_datetime(content["closed_at"]), deadline])
    return {"heading": _("Course of the ballot"), "facts": happened}


def describe_event(event: MinutesData) -> str:
    """Describe one event of the ballot's timeline, with the reason if it set a new deadline."""
    if event["event"] == "closed":
        return {
            Ballot.Outcome.APPROVED: _("Voting closed: the application was approved."),
            Ballot.Outcome.REJECTED: _("Voting closed: the application was not approved."),
            Ballot.Outcome.INQUORATE: _("Voting closed without a quorum."),
        }[event["outcome"]]
    if event["event"] == "voter_appointed":
        return _("%(person)s was appointed to vote on behalf of the founder “%(founder)s”.") % event
    if event["event"] == "voter_removed":
        return _("%(person)s no longer votes on behalf of the founder “%(founder)s”.") % event
    if event["event"] == "member_inactive":
        return _("%(member)s is no longer an active member, and cannot vote.") % {"member": event["founder"]}
    if event["event"] == "member_active":
        return _("%(member)s is an active member again.") % {"member": event["founder"]}
    sentence = str(require_not_none(VERBS[event["event"]].history_line).new_deadline) % {
        "moment": format_iso_datetime(event["until"])
    }
    return "\n".join([sentence, prefix_with_label(_("Reason"), event["reason"])])


def prefix_with_label(label: str, text: object) -> str:
    return f"{label}: {text}"


def vote_or_recusal_label(seat: MinutesData) -> str:
    """Return a short label for the founder's position, such as "For", "Recused" or "Did not vote"."""
    vote = seat["vote"]
    if seat["recusal"]:
        return pgettext("minutes", "Recused")
    if vote is None:
        return pgettext("minutes", "Did not vote")
    if vote["objected_at"]:
        return pgettext("minutes", "Not counted")
    return capfirst(describe_answer(vote["choice"], separator=";\n"))


def describe_vote(
    vote: MinutesData, person: str, *, paper_label: str, source_line: str, objection_label: str
) -> list[str]:
    """Return lines that say when and how `person` cast or recorded a vote.

    The other arguments word a recorded vote. `source_line` takes a day and a reference, and `objection_label` a moment.
    """
    is_recorded = vote["manner"] == Vote.Manner.RECORDED
    manner = paper_label if is_recorded else Vote.Manner(vote["manner"]).label
    lines = [f"{format_iso_datetime(vote['cast_at'])} – {manner}"]
    if is_recorded:
        source = {"day": format_iso_date(vote["decided_on"]), "reference": vote["reference"]}
        lines.append(source_line % source)
        lines.append(prefix_with_label(_("Recorded by"), person))
    else:
        lines.append(prefix_with_label(_("Cast by"), person))
    if vote["objected_at"]:
        lines.append(prefix_with_label(_("Recorded vote"), describe_answer(vote["choice"])))
        moment = {"moment": format_iso_datetime(vote["objected_at"])}
        lines.append(prefix_with_label(objection_label % moment, vote["objection"]))
    if vote["comment"]:
        lines.append(prefix_with_label(_("Comment"), vote["comment"]))
    return lines


def totals_section(numbers: dict[str, int], first_columns: dict[str, str], sentence: str) -> MinutesData:
    """Return the section with the vote totals and a `sentence` on the quorum.

    `first_columns` has the headings of further totals, by their keys in `numbers`.
    """
    columns = {
        **first_columns,
        "entitled": _("Entitled to vote"),
        "for": capfirst(pgettext("vote", "for")),
        "against": capfirst(pgettext("vote", "against")),
        "abstain": capfirst(pgettext("vote", "abstained")),
        "missing": pgettext("minutes", "Did not vote"),
    }
    figures = [str(numbers[name]) for name in columns]
    return {"heading": _("Count"), "labels": list(columns.values()), "figures": figures, "sentences": [sentence]}


def closing_section(*first_remarks: str) -> MinutesData:
    """Return the last section, which is about the document itself."""
    sentences = [
        *first_remarks,
        _("These minutes were drawn up by the cluster’s portal when voting closed, from what it had recorded by then."),
        _(
            "The portal keeps this file as it was issued, before any signing, and checks its SHA-256 checksum at every"
            " download."
        ),
        _("All times are Lithuanian time."),
    ]
    return {"heading": _("About these minutes"), "sentences": sentences}
