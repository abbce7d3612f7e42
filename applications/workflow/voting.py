"""The verbs of a founder's vote: casting, stepping aside, taking either back, recording one from paper, objecting to
that.
"""

from collections.abc import Mapping
from datetime import date
from typing import Any

from django.core.files.base import ContentFile
from django.db.models import Q
from django.utils import formats, timezone
from django.utils.translation import gettext as _

from applications import emails
from applications.exceptions import LinkSpent, NotEntitled, Refused, VotingClosed
from applications.models import Application, Ballot, Recusal, Scan, Status, Vote
from applications.vote_links import VoteLink
from applications.workflow.balloting import ENDS, being_counted, settle
from applications.workflow.transitions import Actor, check, required_text, update, verb
from cluster_portal.base.dates import day_until_now
from members.models import Member, User
from members.permissions import founder_of, waits_until


@verb(Actor.VOTER, sources=(Status.VOTING,), targets=(Status.VOTING, *ENDS))
def cast_vote(
    application: Application, by: User, choice: str, comment: str = "", *, link: VoteLink | None = None
) -> Vote:
    """Record or change the vote of the founder for which `by` votes, maybe by an emailed `link`. Raises NotEntitled,
    LinkSpent, or VotingClosed.
    """
    ballot = application.ballot
    founder = founder_to_speak(ballot, by, link)
    if choice not in Vote.CAST:
        raise Refused(_("Choose for, against or abstain."))
    manner = Vote.Manner.MAIL_LINK if link else Vote.Manner.PAGE
    vote = write_vote(ballot, founder, by, choice, manner, comment=comment.strip())
    settle(application, ballot)
    send_receipt(application, founder, by, link)
    return vote


def write_vote(ballot: Ballot, founder: Member, by: User, choice: str, manner: str, **said: Any) -> Vote:
    """The founder's vote with what was `said`, in the place of an earlier one and of all that belonged to that."""
    nothing = {"comment": "", "decided_on": None, "reference": "", "scan": None, "objected_at": None, "objection": ""}
    new = {**nothing, "voter": by, "choice": choice, "manner": manner, "cast_at": timezone.now(), **said}
    vote, _created = Vote.objects.update_or_create(ballot=ballot, founder=founder, defaults=new)
    return vote


@verb(Actor.VOTER, sources=(Status.VOTING,), targets=(Status.VOTING, *ENDS))
def recuse(
    application: Application, by: User, interest: str, word: str = "", *, link: VoteLink | None = None
) -> Recusal:
    """The founder for which `by` votes steps aside: it leaves the denominator, and a vote of it does not count until it
    takes that back.
    """
    ballot = application.ballot
    founder = founder_to_speak(ballot, by, link)
    if interest not in Recusal.Interest.values:
        raise Refused(_("Choose the reason for recusal."))
    if interest == Recusal.Interest.OTHER:
        word = required_text(word, _("Describe the conflict of interest in a few words."))
    recusal = Recusal.objects.create(
        ballot=ballot,
        founder=founder,
        declared_by=by,
        interest=interest,
        word=word.strip(),
        manner=Vote.Manner.MAIL_LINK if link else Vote.Manner.PAGE,
        declared_at=timezone.now(),
    )
    emails.tell_staff(application, "founder_recused", recusal=recusal)
    settle(application, ballot)
    send_receipt(application, founder, by, link)
    return recusal


@verb(Actor.VOTER, sources=(Status.VOTING,), targets=(Status.VOTING, *ENDS))
def take_back(application: Application, by: User, *, seen: str = "", link: VoteLink | None = None) -> None:
    """Undo what was last said in the name of the founder for which `by` votes: its recusal, and a vote from before it
    counts again; else its vote. `seen`: when that was said which the page showed, so that a second press does not undo
    what was said before it.
    """
    ballot = application.ballot
    founder, said = to_take_back(ballot, by, link)
    if seen not in ("", (said.declared_at if isinstance(said, Recusal) else said.cast_at).isoformat()):
        raise Refused(
            _("Your organisation has voted or recused itself since you opened this page. Nothing was withdrawn.")
        )
    emails.tell_staff(application, "taken_back", said=said, by=by)
    said.delete()
    settle(application, ballot)
    send_receipt(application, founder, by, link, taken_back=said)


def to_take_back(ballot: Ballot, by: User, link: VoteLink | None) -> tuple[Member, Recusal | Vote]:
    """The founder for which `by` votes, and its recusal or the vote that it has cast; raises as `take_back` does."""
    founder = entitled_founder(ballot, by, link)
    recusal = ballot.recusals.filter(founder=founder).first()
    vote = ballot.votes.filter(founder=founder).exclude(manner=Vote.Manner.RECORDED).first()
    if said := recusal or vote:
        return founder, said
    raise Refused(_("There is nothing to withdraw: your organisation has neither voted nor recused itself."))


def no_vote_to_record(application: Application) -> str:
    ballot = application.ballot
    return being_counted(ballot) or ("" if ballot.recordable else _("There is no founder whose vote may be recorded."))


@verb(Actor.COORDINATOR, sources=(Status.VOTING,), targets=(Status.VOTING,), obstacle=no_vote_to_record)
def record_votes(
    application: Application,
    by: User,
    choices: Mapping[Member, str],
    decided_on: date,
    reference: str,
    scan: tuple[str, str, ContentFile] | None = None,
) -> list[Vote]:
    """Record how founders have voted on paper or in a meeting, all or none; the voters of each are told and may object
    until closing. Returns the votes that were not recorded so before.

    `reference` says where the paper or minutes can be looked up, `scan` is the checked file (`form/uploads.py`). They
    count, but do not end the ballot early. Raises Refused for a founder that has spoken itself, or has no voter that
    could be told.
    """
    ballot = application.ballot
    check(day_until_now, decided_on)
    reference = required_text(reference, _("Enter where the document or the minutes of the meeting can be found."))
    recordable, earlier = ballot.recordable, Vote.objects.filter(ballot=ballot)
    document = ballot.scans.filter(votes__decided_on=decided_on, votes__reference=reference).first()
    if scan:
        document = Scan(ballot=ballot)
        document.keep(*scan)
    new = []
    for founder, choice in choices.items():
        if founder not in recordable:
            raise Refused(_("No vote can be recorded for %(founder)s.") % {"founder": founder})
        if choice not in Vote.Choice.values:
            raise Refused(_("Choose how the founder voted."))
        source = {"decided_on": decided_on, "reference": reference}
        vote = earlier.filter(founder=founder, choice=choice, objected_at=None, **source).first()
        if vote is None:
            new.append(write_vote(ballot, founder, by, choice, Vote.Manner.RECORDED, scan=document, **source))
        elif scan:
            update(vote, scan=document)
    if not new and not scan:
        raise Refused(_("These votes are recorded already. Nothing was changed."))
    if ballot.closes_early_at and new:
        settle(application, ballot)  # they have time to object as well
    for vote in new:
        emails.call_to_vote(application, "vote_recorded", [vote.founder], vote=vote)
    return new


@verb(Actor.VOTER, sources=(Status.VOTING,), targets=(Status.VOTING,))
def object_to_vote(application: Application, by: User, objection: str, *, link: VoteLink | None = None) -> Vote:
    """The founder for which `by` votes objects to the vote recorded for it: it no longer counts; the coordinator is
    told.
    """
    vote = vote_to_object_to(application.ballot, by, link)
    objection = required_text(objection, _("Describe what is wrong with the recorded vote."))
    update(vote, objection=objection, objected_at=timezone.now())
    emails.tell_staff(application, "vote_objected", vote=vote)
    return vote


def send_receipt(
    application: Application, founder: Member, by: User, link: VoteLink | None, taken_back: Vote | Recusal | None = None
) -> None:
    """To the voters of the founder: what was just said in its name and until when it can be changed; or that this was
    `taken_back`.

    Who said it while logged in knows; by an emailed `link` it may have been somebody else. Of a closed ballot the
    outcome tells them.
    """
    if application.ballot.closed_at:
        return
    stand = application.ballot.stand_of(founder)
    mail = "vote_withdrawn" if taken_back and not (stand.recusal or stand.counts) else "vote_receipt"
    among = Q() if link else ~Q(user=by)
    emails.call_to_vote(application, mail, [founder], among, after=timezone.now(), stand=stand, said=taken_back, by=by)


def entitled_founder(ballot: Ballot, by: User, link: VoteLink | None) -> Member:
    """The founder for which `by` may act on the open ballot; raises NotEntitled, VotingClosed or LinkSpent."""
    founder = founder_of(by) if by.is_active else None
    if founder is None or not ballot.entitled.filter(pk=founder.pk).exists():
        raise NotEntitled(_("Only a founder’s voter may vote on this application."))
    if until := waits_until(by):
        moment = formats.date_format(timezone.localtime(until), "DATETIME_FORMAT")
        raise NotEntitled(_("You may vote from %(moment)s.") % {"moment": moment})
    if link and (link.person_id != by.pk or link.founder_id != founder.pk or link.is_spent(ballot)):
        raise LinkSpent
    if ballot.is_over:
        raise VotingClosed
    return founder


def founder_to_speak(ballot: Ballot, by: User, link: VoteLink | None) -> Member:
    """The same for what a founder does that has not recused itself; raises NotEntitled for one that has."""
    founder = entitled_founder(ballot, by, link)
    if ballot.recusals.filter(founder=founder).exists():
        raise NotEntitled(_("Your organisation has recused itself from this decision."))
    return founder


def vote_to_object_to(ballot: Ballot, by: User, link: VoteLink | None) -> Vote:
    """The vote recorded for the founder for which `by` votes; raises as `founder_to_speak` does, and Refused without
    one.
    """
    founder = founder_to_speak(ballot, by, link)
    vote = ballot.votes.filter(founder=founder, manner=Vote.Manner.RECORDED, objected_at=None).first()
    if vote is None:
        raise Refused(_("There is no recorded vote to object to."))
    return vote
