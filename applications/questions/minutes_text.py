"""The text of the minutes on a question. All of it comes from their stored content."""

from django.utils.text import capfirst
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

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
from applications.models import DecisionRule, Minutes, Question, Vote
from applications.models.minutes import MinutesData
from applications.models.vote import describe_answer
from applications.questions.agenda import number_decisions
from applications.questions.wording import describe_outcome, describe_what_it_takes
from members.models import Member


def word_content(minutes: Minutes) -> MinutesData:
    """Return the heading, the decision and the sections of the minutes in the active language."""
    content = minutes.content
    numbers = content["count"]
    question = Question(**content["question"])
    rule = DecisionRule.from_data(content["rule"])
    turnout = _describe_turnout(rule, numbers)
    if question.decisions:
        grounds = turnout
        proposal = _agenda_sections(question, content)
        totals = []
    else:
        grounds = describe_votes_and_quorum(numbers, needs_quorum=bool(rule.quorum))
        proposal = _decision_sections(question, content["files"])
        totals = [totals_section(numbers, {}, turnout)]
    return {
        "title": _title(question) % {"number": minutes.number},
        "subject": question.title,
        "example": _("Example: no real vote, no real decision") if content["is_example"] else "",
        "edition": "",
        "decision": {
            "heading": pgettext("minutes", "Result"),
            "sentence": f"{describe_outcome(question)}.",
            "grounds": grounds,
        },
        "sections": [
            *proposal,
            *_remarks_section(question),
            {"heading": _("How the vote was held"), "facts": _convening_rows(question, content)},
            {
                "heading": _("Quorum and majority"),
                "sentences": describe_what_it_takes(rule, numbers["entitled"], question.decisions),
            },
            # The totals come before the votes, which can fill many pages.
            *totals,
            timeline_section(content, _describe_event),
            {
                "heading": pgettext("minutes", "Votes"),
                "columns": [_("Member"), pgettext("minutes", "Vote"), _("When and how")],
                "votes": [_vote_row(member, content.get("uncalled", [])) for member in content["founders"]],
            },
            closing_section(),
        ],
    }


def _title(question: Question) -> str:
    """Return the title, which names the body that decided. It has a placeholder for the number."""
    if question.electorate == Question.Electorate.FOUNDERS:
        return _("Minutes of the founders’ written vote no. %(number)s")
    return _("Minutes of the general meeting’s written vote no. %(number)s")


def _decision_sections(question: Question, files: list[MinutesData]) -> list[MinutesData]:
    """Return the sections with the text and its files, if any. Only a text that has passed is called a decision."""
    text_heading = capfirst(_("proposed decision"))
    files_heading = _("Files of the proposed decision")
    if question.status == Question.Status.APPROVED:
        text_heading = pgettext("minutes", "Resolved")
        files_heading = _("Files of the decision")
    sections: list[MinutesData] = [{"heading": text_heading, "text": question.text}]
    if files:
        sections.append({"heading": files_heading, "files": files})
    return sections


def _agenda_sections(question: Question, content: MinutesData) -> list[MinutesData]:
    """Return the introduction and the files, if any, and a section for each decision under its result."""
    sections: list[MinutesData] = []
    if question.text:
        sections.append({"heading": _("About the agenda"), "text": question.text})
    for decision in number_decisions(question, content["counts"]):
        heading = f"{decision.number}. {decision.result}"
        sentences = [decision.votes, decision.rule]
        sections.append({"heading": heading, "text": decision.text, "sentences": sentences, "is_unbroken": True})
    if content["files"]:
        sections.append({"heading": _("Files of the proposed decisions"), "files": content["files"]})
    return sections


def _remarks_section(question: Question) -> list[MinutesData]:
    if not question.remarks:
        return []
    return [{"heading": _("The coordinator’s remarks"), "text": question.remarks}]


def _convening_rows(question: Question, content: MinutesData) -> list[list[str]]:
    """Return who was asked, how and when, as [label, value] rows."""
    electorate = _("%(electorate)s at the opening of the vote (%(entitled)d), with one vote each") % {
        "electorate": capfirst(question.get_electorate_display()),
        "entitled": content["count"]["entitled"],
    }
    manner = _("An open vote in writing, through the cluster’s portal")
    if any(member["vote"] and member["vote"]["manner"] == Vote.Manner.RECORDED for member in content["founders"]):
        manner = _("An open vote in writing, through the cluster’s portal and on paper")
    rows = [
        [_("Manner of voting"), manner],
        [_("Entitled to vote"), electorate],
        [_("Date of the invitation"), format_iso_date(content["opened_at"])],
    ]
    if earlier := content["repeats"]:
        sentence = _(
            "The earlier vote failed because too few took part (minutes no. %(number)s of %(day)s). This vote repeats"
            " it with the same text and majority, and needs no quorum."
        )
        cited = {"number": earlier["number"], "day": format_iso_date(earlier["issued_at"])}
        rows.append([_("Repeated vote"), sentence % cited])
    if cancelled := content.get("corrects"):
        sentence = _("This vote replaced that of %(day)s, which was cancelled. No vote from it was counted.")
        lines = [
            sentence % {"day": format_iso_date(cancelled["opened_at"])},
            prefix_with_label(_("Reason"), cancelled["reason"]),
        ]
        rows.append([_("Corrected question"), "\n".join(lines)])
    return rows


def _describe_turnout(rule: DecisionRule, numbers: dict[str, int]) -> str:
    if rule.quorum:
        return _("%(voted)d of %(entitled)d took part; the quorum was %(needed)d.") % numbers
    return _("%(voted)d of %(entitled)d took part; no quorum was needed.") % numbers


def _describe_event(event: MinutesData) -> str:
    """Describe one event of the timeline, with the numbers of the member and the person that it concerns."""
    sentences = {
        "voter_appointed": _("%(person)s was appointed to vote on behalf of %(member)s."),
        "voter_removed": _("%(person)s no longer votes on behalf of %(member)s."),
        "representative_appointed": _("%(person)s was appointed main representative of %(member)s."),
        "address_changed": _("The email address of %(person)s, who votes on behalf of %(member)s, was changed."),
        "member_inactive": _("%(member)s is no longer an active member, and cannot vote."),
        "member_active": _("%(member)s is an active member again."),
        "paper_vote_removed": _("The coordinator removed the paper vote of %(member)s as recorded by mistake."),
        "paper_vote_objected": _("%(member)s objected to the paper vote in its name, which was later replaced."),
    }
    if "earlier_deadline" in event:
        earlier = prefix_with_label(_("Earlier deadline"), format_iso_datetime(event["earlier_deadline"]))
        return f"{describe_event(event)}\n{earlier}"
    if event["event"] not in sentences:
        return describe_event(event)
    person = _name_person(event["person"], event["account"]) if "person" in event else ""
    member = _("%(name)s (member no. %(number)d)") % {"name": event["founder"], "number": event["member_number"]}
    lines = [sentences[event["event"]] % {"person": person, "member": member}]
    if by := event.get("appointed_by"):
        lines.append(prefix_with_label(_("Appointed by"), _name_person(by["person"], by["account"])))
    if event.get("is_barred"):
        lines.append(_("This person was one of the coordinator’s staff, and could not vote with this role."))
    if "choice" in event:
        lines.append(prefix_with_label(_("Recorded vote"), describe_answer(event["choice"])))
        lines.append(prefix_with_label(_("Recorded by"), person))
    if event.get("objection"):
        lines.append(prefix_with_label(capfirst(_("objection")), event["objection"]))
    return "\n".join(lines)


def _name_person(name: str, account: int) -> str:
    """Add the account's number to a name. It tells namesakes apart."""
    return _("%(name)s (portal user no. %(number)d)") % {"name": name, "number": account}


def _vote_row(member: MinutesData, uncalled_numbers: list[int]) -> list[list[str] | str]:
    """Return a member's names, its vote, and lines on how the vote was cast."""
    names = [member["name"], member["legal_name"], _("Member no. %(number)d") % member]
    lines = []
    if vote := member["vote"]:
        lines = describe_vote(
            vote,
            _name_person(vote["by"], vote["account"]),
            paper_label=pgettext("manner of voting", "on paper"),
            source_line=_("Document of %(day)s: %(reference)s"),
            objection_label=_("The member objected on %(moment)s"),
        )
    elif member["number"] in uncalled_numbers:
        lines.append(_("The portal sent this member no invitation to vote."))
    if member["status"] != Member.Status.ACTIVE:
        lines.append(_("No longer an active member when voting closed; it stays in the count."))
    return [names, vote_or_recusal_label(member), lines]
