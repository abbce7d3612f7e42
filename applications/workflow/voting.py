"""Verbs for a member's vote: casting, recusing, withdrawing, recording from paper, and objecting to a record.

On a question, a person can vote for several members, and then says for which one with `member`, or with the emailed
link.
"""

from collections.abc import Collection, Mapping
from datetime import date

from django.core.files.base import ContentFile
from django.utils import timezone
from django.utils.translation import gettext as _

from applications import emails
from applications.exceptions import LinkSpent, NotEntitled, Refused
from applications.models import Application, Ballot, Recusal, Scan, Status, Subject, Vote
from applications.models.vote import Answer
from applications.procedures import procedure_of
from applications.vote_links import VoteLink
from applications.workflow.balloting import OUTCOME_STATUSES, being_counted_message, update_early_closing
from applications.workflow.transitions import (
    BALLOT_SUBJECTS,
    Actor,
    require_non_blank_text,
    validate_or_refuse,
    verb,
)
from cluster_portal.base.dates import day_until_now
from cluster_portal.base.saving import save_fields
from members.models import Member, User


@verb(Actor.VOTER, subjects=BALLOT_SUBJECTS, sources=(Status.VOTING,), targets=(Status.VOTING, *OUTCOME_STATUSES))
def cast_vote(
    subject: Subject,
    by: User,
    choice: Answer,
    comment: str = "",
    *,
    link: VoteLink | None = None,
    member: Member | None = None,
) -> Vote:
    """Cast or change a member's vote. `by` is the user who votes for that member.

    The member's voters are emailed a receipt. If the vote decides the result, the ballot closes early, either at once
    or after the time to object. `link` is the emailed link that the user came by, if any. Raise NotEntitled, LinkSpent
    or VotingClosed if the user cannot vote.
    """
    ballot = subject.ballot
    member = require_member_able_to_vote(ballot, by, link, member)
    _check_answer(ballot, choice, Vote.CAST, _("Choose for, against or abstain."))
    vote = write_vote(ballot, member, by, choice, _voting_manner(link), comment=comment.strip())
    update_early_closing(subject, ballot)
    send_receipt(subject, member, by, link)
    return vote


def _check_answer(ballot: Ballot, answer: Answer, allowed: Collection[str], prompt: str) -> None:
    """Refuse anything but one allowed choice for each of the ballot's decisions."""
    if not ballot.decisions:
        if answer not in allowed:
            raise Refused(prompt)
    elif isinstance(answer, str) or len(answer) != len(ballot.decisions) or not set(answer).issubset(allowed):
        raise Refused(_("Choose for, against or abstain for each decision."))


def _answer_columns(answer: Answer) -> dict[str, Answer]:
    if isinstance(answer, str):
        return {"choice": answer}
    return {"choices": answer}


def _voting_manner(link: VoteLink | None) -> Vote.Manner:
    return Vote.Manner.MAIL_LINK if link else Vote.Manner.PAGE


def write_vote(
    ballot: Ballot,
    member: Member,
    by: User,
    choice: Answer,
    manner: str,
    *,
    comment: str = "",
    decided_on: date | None = None,
    reference: str = "",
    scan: Scan | None = None,
) -> Vote:
    """Save the member's vote, overwriting every field of an earlier vote, including any objection to it."""
    values = {
        "voter": by,
        **_answer_columns(choice),
        "manner": manner,
        "cast_at": timezone.now(),
        "comment": comment,
        "decided_on": decided_on,
        "reference": reference,
        "scan": scan,
        "objected_at": None,
        "objection": "",
    }
    vote, _created = Vote.objects.update_or_create(ballot=ballot, founder=member, defaults=values)
    return vote


@verb(Actor.VOTER, sources=(Status.VOTING,), targets=(Status.VOTING, *OUTCOME_STATUSES))
def recuse(
    application: Application, by: User, interest: str, word: str = "", *, link: VoteLink | None = None
) -> Recusal:
    """Take a founder out of the vote because of a conflict of interest. `by` is the user who votes for that founder.

    The founder no longer counts towards the quorum, and its vote is ignored until it withdraws the recusal. This may
    close the ballot early. The staff are notified, and the founder's voters get a receipt. `word` describes the
    conflict and is required if `interest` is "other". `link` is the emailed link that the user came by, if any.
    """
    ballot = application.ballot
    founder = require_member_able_to_vote(ballot, by, link)
    if interest not in Recusal.Interest.values:
        raise Refused(_("Choose the reason for recusal."))
    if interest == Recusal.Interest.OTHER:
        word = require_non_blank_text(word, _("Describe the conflict of interest in a few words."))
    recusal = Recusal.objects.create(
        ballot=ballot,
        founder=founder,
        declared_by=by,
        interest=interest,
        word=word.strip(),
        manner=_voting_manner(link),
        declared_at=timezone.now(),
    )
    emails.email_staff(application, "founder_recused", recusal=recusal)
    update_early_closing(application, ballot)
    send_receipt(application, founder, by, link)
    return recusal


@verb(Actor.VOTER, subjects=BALLOT_SUBJECTS, sources=(Status.VOTING,), targets=(Status.VOTING, *OUTCOME_STATUSES))
def take_back(
    subject: Subject, by: User, *, seen: str = "", link: VoteLink | None = None, member: Member | None = None
) -> None:
    """Withdraw the recusal, or else the vote, of the member that the user `by` votes for.

    After a recusal is withdrawn, an earlier vote counts again. The staff are notified, and the member's voters get a
    receipt. `seen` is the ISO timestamp of the recusal or vote that the page showed. Refused is raised if it does not
    match, so a double click cannot withdraw the earlier vote as well.

    An emailed link can be forwarded, so a member must be able to undo what somebody else did with it.
    """
    ballot = subject.ballot
    member, said = vote_or_recusal_to_withdraw(ballot, by, link, member)
    if isinstance(said, Recusal):
        said_at = said.declared_at
    else:
        said_at = said.cast_at
    if seen not in ("", said_at.isoformat()):
        if ballot.question_id:
            raise Refused(_("Your organisation’s vote has changed since you opened this page. Nothing was withdrawn."))
        raise Refused(
            _("Your organisation has voted or recused itself since you opened this page. Nothing was withdrawn.")
        )
    procedure_of(subject).email_staff("taken_back", said=said, by=by)
    said.delete()
    update_early_closing(subject, ballot)
    send_receipt(subject, member, by, link, taken_back=said)


def vote_or_recusal_to_withdraw(
    ballot: Ballot, by: User, link: VoteLink | None, member: Member | None = None
) -> tuple[Member, Recusal | Vote]:
    """Return (member, record to withdraw) for the member that the user `by` votes for.

    The record is the member's recusal if it has one, and otherwise the vote that it cast itself. Raise Refused if
    there is neither, and NotEntitled, LinkSpent or VotingClosed if the user may not act on the ballot.
    """
    member = _require_entitled_member(ballot, by, link, member)
    recusal = ballot.recusals.filter(founder=member).first()
    vote = ballot.votes.filter(founder=member).exclude(manner=Vote.Manner.RECORDED).first()
    if recusal:
        return member, recusal
    if vote:
        return member, vote
    if ballot.question_id:
        raise Refused(_("There is nothing to withdraw: your organisation has not voted in the portal."))
    raise Refused(_("There is nothing to withdraw: your organisation has neither voted nor recused itself."))


def why_cannot_record_votes(subject: Subject) -> str:
    """Return why the coordinator cannot enter votes from paper or a meeting now, or an empty string if they can."""
    ballot = subject.ballot
    if message := being_counted_message(ballot):
        return message
    if not ballot.recordable:
        if ballot.question_id:
            return _("There is no member whose vote may be recorded.")
        return _("There is no founder whose vote may be recorded.")
    return ""


@verb(Actor.COORDINATOR, subjects=BALLOT_SUBJECTS, sources=(Status.VOTING,), obstacle=why_cannot_record_votes)
def record_votes(
    subject: Subject,
    by: User,
    choices: Mapping[Member, Answer],
    decided_on: date,
    reference: str,
    scan: tuple[str, str, ContentFile] | None = None,
) -> list[Vote]:
    """Record votes that members cast on paper or at a meeting, and return the new or changed votes.

    Either all votes are saved or none. The voters of each member are notified and may object until the ballot closes.
    Recorded votes count, but they do not close the ballot early.

    `reference` says where the paper or the minutes can be found. `scan` is an upload that
    `cluster_portal/base/uploads/attachments.py` has checked. Raise Refused for a member that is not in
    `Ballot.recordable`, for example because it has voted itself.
    """
    ballot = subject.ballot
    validate_or_refuse(day_until_now, decided_on)
    procedure_of(subject).check_paper_date(decided_on)
    reference = require_non_blank_text(
        reference, _("Enter where the document or the minutes of the meeting can be found.")
    )
    recordable = ballot.recordable
    earlier_votes = Vote.objects.filter(ballot=ballot)
    # Without a new upload, reuse the scan of votes that were recorded from the same document.
    from_same_document = earlier_votes.filter(decided_on=decided_on, reference=reference)
    if ballot.question_id:
        # Each member sends a paper of its own, even if two have the same date and reference.
        from_same_document = from_same_document.filter(founder__in=list(choices))
    document = ballot.scans.filter(votes__in=from_same_document).first()
    if scan:
        document = Scan(ballot=ballot)
        document.keep(*scan)
    new_votes = []
    for member, choice in choices.items():
        if member not in recordable:
            raise Refused(_("No vote can be recorded for %(founder)s.") % {"founder": member})
        _check_answer(ballot, choice, procedure_of(subject).recordable_choices, _("Choose how the founder voted."))
        same_vote = earlier_votes.filter(
            founder=member, objected_at=None, decided_on=decided_on, reference=reference, **_answer_columns(choice)
        ).first()
        if same_vote is None:
            vote = write_vote(
                ballot,
                member,
                by,
                choice,
                Vote.Manner.RECORDED,
                decided_on=decided_on,
                reference=reference,
                scan=document,
            )
            new_votes.append(vote)
        elif scan:
            save_fields(same_vote, scan=document)
    if not new_votes and not scan:
        raise Refused(_("These votes are recorded already. Nothing was changed."))
    if ballot.closes_early_at and new_votes:
        # Postpone the early closing, so that these members also have time to object.
        update_early_closing(subject, ballot)
    for vote in new_votes:
        procedure_of(subject).email_voters("vote_recorded", [vote.founder], vote=vote)
    return new_votes


@verb(Actor.VOTER, subjects=BALLOT_SUBJECTS, sources=(Status.VOTING,))
def object_to_vote(
    subject: Subject, by: User, objection: str, *, link: VoteLink | None = None, member: Member | None = None
) -> Vote:
    """Dispute the vote that the coordinator entered for a member from paper or a meeting.

    `by` is the user who votes for that member. The vote stops counting, and the coordinator's staff are notified.
    """
    vote = vote_to_object_to(subject.ballot, by, link, member)
    objection = require_non_blank_text(objection, _("Describe what is wrong with the recorded vote."))
    save_fields(vote, objection=objection, objected_at=timezone.now())
    procedure_of(subject).email_staff("vote_objected", vote=vote)
    return vote


def send_receipt(
    subject: Subject, member: Member, by: User, link: VoteLink | None, taken_back: Vote | Recusal | None = None
) -> None:
    """Email the member's voters a confirmation that its vote or recusal was saved or withdrawn.

    `taken_back` is the withdrawn vote or recusal, if any. On an admission, the acting user `by` is emailed only if they
    came by an emailed `link`, because somebody else may have used that link. No receipt is sent if the ballot has
    closed, because the voters get the result instead.
    """
    if subject.ballot.closed_at:
        return
    stand = subject.ballot.stand_of(member)
    email_name = "vote_receipt"
    if taken_back and not stand.recusal and not stand.is_counted:
        email_name = "vote_withdrawn"
    procedure = procedure_of(subject)
    without = None if link or procedure.always_sends_receipt else by
    procedure.email_voters(
        email_name, [member], without=without, after=timezone.now(), stand=stand, said=taken_back, by=by
    )


def _require_entitled_member(ballot: Ballot, by: User, link: VoteLink | None, member: Member | None = None) -> Member:
    """Return the member that the user `by` votes for, after checking that the user may act on the ballot now.

    Raise NotEntitled if the user does not vote for a member on this ballot, or is a new voter who must still wait.
    Raise LinkSpent if the emailed `link` is used up or somebody else's, and VotingClosed if voting has ended.
    """
    procedure = procedure_of(ballot.subject)
    member_pk = None
    if member:
        member_pk = member.pk
    elif link:
        member_pk = link.member_id
    member = procedure.require_voting_member(by, member_pk)
    if link and (link.person_id != by.pk or link.member_id != member.pk or link.is_spent(ballot)):
        raise LinkSpent
    if link and not procedure.accepts_link(by, member.pk, link.made_at):
        raise LinkSpent
    if ballot.is_over:
        raise procedure.closed_error()
    return member


def require_member_able_to_vote(
    ballot: Ballot, by: User, link: VoteLink | None, member: Member | None = None
) -> Member:
    """Return the member that the user `by` votes for, after checking that the user may cast its vote now.

    Raise NotEntitled if the user may not vote on this ballot or the member has recused itself. Raise LinkSpent if the
    emailed `link` is not valid any more, and VotingClosed if voting has ended.
    """
    member = _require_entitled_member(ballot, by, link, member)
    if ballot.recusals.filter(founder=member).exists():
        raise NotEntitled(_("Your organisation has recused itself from this decision."))
    return member


def vote_to_object_to(ballot: Ballot, by: User, link: VoteLink | None, member: Member | None = None) -> Vote:
    """Return the vote that the coordinator entered for a member, so that its voter `by` can object to it.

    Raise Refused if there is none or the member has already objected. Raise NotEntitled, LinkSpent or VotingClosed if
    the user may not vote now.
    """
    member = require_member_able_to_vote(ballot, by, link, member)
    vote = ballot.votes.filter(founder=member, manner=Vote.Manner.RECORDED, objected_at=None).first()
    if vote is None:
        raise Refused(_("There is no recorded vote to object to."))
    return vote
