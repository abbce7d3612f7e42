"""The card of the members' votes on a question's overview.

`Ballot.stands` loads every member and vote, which is too slow here for a large cluster. The card therefore counts from
a few columns, and loads whole votes only for the page that it shows.
"""

from dataclasses import dataclass
from operator import attrgetter

from django.db.models import FilteredRelation, Q
from django.http import HttpRequest
from django.utils.translation import gettext as _

from applications.counting import Tally, tally_votes
from applications.models import Ballot, Vote
from cluster_portal.desk.paging import page_of_rows
from cluster_portal.desk.timeline import FilterLink
from members.models import Member
from members.namesakes import distinct_names

MEMBERS_ON_PAGE = 20


@dataclass
class MemberRow:
    """An entitled member, and the outline of its vote if it has one."""

    pk: int
    name: str
    company_code: str
    number: int
    status: str
    choice: str | None
    manner: str | None
    comment: str | None
    is_disputed: bool

    @property
    def is_counted(self) -> bool:
        return self.manner is not None and not self.is_disputed


def load_member_rows(ballot: Ballot) -> list[MemberRow]:
    """Return a row for each entitled member, in directory order."""
    members = Member.with_mistakes.filter(ballots=ballot).annotate(
        vote=FilteredRelation("votes", condition=Q(votes__ballot=ballot)),
        is_disputed=Q(vote__objected_at__isnull=False),
    )
    of_member = ("pk", "name", "company_code", "number", "status")
    of_vote = ("vote__choice", "vote__manner", "vote__comment", "is_disputed")
    return [MemberRow(*values) for values in members.values_list(*of_member, *of_vote)]


def tally_rows(ballot: Ballot, rows: list[MemberRow]) -> Tally:
    """Count the votes as closing the ballot would."""
    if ballot.decisions:
        return ballot.tally()
    return tally_votes(
        founders=len(rows),
        choices=[row.choice for row in rows if row.choice and row.is_counted],
        quorum=ballot.rule.quorum,
        threshold=ballot.rule.threshold,
        quorum_is_exclusive=ballot.rule.quorum_is_exclusive,
    )


def votes_card_context(request: HttpRequest, ballot: Ballot, rows: list[MemberRow]) -> dict[str, object]:
    """Return one page of the group of members that the query parameter `votes` names, and links to the other groups."""
    disputed = [row for row in rows if row.is_disputed]
    groups = {
        "": (_("All"), rows),
        "missing": (_("Have not voted"), [row for row in rows if not row.is_counted]),
        "comments": (_("With comments"), [row for row in rows if row.comment]),
        "disputed": (_("Disputed"), disputed),
    }
    chosen = request.GET.get("votes", "")
    if chosen not in groups:
        chosen = ""
    page = page_of_rows(request, groups[chosen][1], attrgetter("pk"), MEMBERS_ON_PAGE)
    votes = ballot.votes.filter(founder__in=[row.pk for row in page.rows]).select_related("voter")
    votes_by_member = {vote.founder_id: vote for vote in votes}
    names = distinct_names(rows)
    return {
        "page": page,
        "members_with_votes": [(row, names[row.pk], votes_by_member.get(row.pk)) for row in page.rows],
        "vote_filters": [
            FilterLink(f"{title} ({len(group)})", f"?votes={name}#tally", name == chosen)
            for name, (title, group) in groups.items()
            if group or name == chosen
        ],
        "disputed_count": len(disputed),
        "has_paper_votes": any(row.is_counted and row.manner == Vote.Manner.RECORDED for row in rows),
    }
