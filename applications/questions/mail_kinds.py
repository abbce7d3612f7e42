"""The kinds of email about written votes, with their titles at the desk and their placeholders."""

from django.urls import reverse
from django.utils.text import capfirst
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.mail_kinds import (
    DONE_BY,
    GIVEN_REASON,
    OUTCOME,
    RECORDED,
    date_placeholder,
    end_of_voting,
    voting_link_placeholder,
)
from applications.models import Question
from applications.models.vote import describe_answer
from applications.questions.agenda import number_decisions
from applications.questions.emails import CALLS, TEMPLATE_PREFIX
from applications.questions.wording import describe_outcome, describe_what_it_takes
from cluster_portal.base.dates import short_date
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.mail.kinds import GAVE_ADDRESS, HAS_ACCOUNT, Context, EmailKind, Placeholder
from cluster_portal.mail.placeholders import link_placeholder, text_placeholder, view_path_getter
from cluster_portal.mail.topics import Topics
from members.people.mail_kinds import name_and_email


def _describe_rule(context: Context) -> str:
    ballot = context["ballot"]
    separator = "\n" if ballot.decisions else " "
    return separator.join(describe_what_it_takes(ballot.rule, context["entitled_count"], ballot.decisions))


def _describe_proposal(context: Context) -> str:
    """Put the decisions into the old placeholder, because a reworded email would lack a new one."""
    question = context["question"]
    return "\n\n".join([question.text, *map(str, number_decisions(question))])


def _lead_in_placeholder(for_one: LazyText, for_several: LazyText) -> Placeholder:
    def choose(context: Context) -> LazyText:
        return for_several if context["question"].decisions else for_one

    return Placeholder("proposed", _("the words before one decision or several"), for_one, choose)


def _describe_results(context: Context) -> str:
    return "\n\n".join(f"{one}\n{one.result}. {one.votes} {one.rule}" for one in context["decisions"])


def _describe_answers(context: Context) -> str:
    vote = context.get("vote") or context["stand"].vote
    answers = zip(number_decisions(context["question"]), vote.choices, strict=True)
    return "\n\n".join(f"{decision}\n{capfirst(describe_answer(choice))}" for decision, choice in answers)


def _describe_files(context: Context) -> str:
    names = [file.name for file in context["documents"]]
    if not names:
        return ""
    return gettext("The link below also leads to these files: %(names)s.") % {"names": ", ".join(names)}


def _describe_repetition(context: Context) -> str:
    if cancelled := context["question"].corrects:
        sentence = gettext(
            "This question replaces “%(title)s”, whose vote was cancelled. Votes cast in it are void, so everybody"
            " votes again. The reason: %(reason)s"
        )
        return sentence % {"title": cancelled.title, "reason": cancelled.cancellation_reason}
    if context["question"].repeats_id is None:
        return ""
    return gettext("The question is asked again because too few took part. Votes from the earlier vote do not count.")


def _mark_repetition(context: Context) -> str:
    if context["question"].corrects_id:
        return gettext("Corrected question.")
    if context["question"].repeats_id is None:
        return ""
    return gettext("Repeated vote.")


def _describe_correction(context: Context) -> str:
    if context["question"].next_vote is None:
        return ""
    return gettext("A corrected question has been put to a new vote. Those who vote on it get an email of their own.")


def _describe_request(context: Context) -> str:
    values = {"deadline": DEADLINE.value(context)}
    if context["occasion"] == "voting_extended":
        return gettext("Voting extended to %(deadline)s") % values
    return gettext("Please vote by %(deadline)s") % values


def _describe_standing_vote(context: Context) -> str:
    if not context["has_voted"]:
        return ""
    return gettext("Your organisation’s vote is recorded and stands. You need to vote again only to change it.")


def _describe_ended_invitation(context: Context) -> str:
    if not context["was_invited"]:
        return ""
    return gettext("Your own invitation no longer works, because the organisation now has a main representative.")


def _describe_getting_minutes(context: Context) -> str:
    if not context.get("is_contact"):
        return ""
    return gettext("To get a copy of the minutes, reply to this email.")


def _describe_occasion(context: Context) -> str:
    if context["occasion"] == "ballot_reminder":
        return gettext("This is a reminder: your organisation has not voted yet.")
    if context["occasion"] == "voting_extended":
        return gettext("The vote has been extended. The reason: %(reason)s") % {"reason": context["ballot"].reason}
    return ""


def _describe_wait(context: Context) -> str:
    if not context["must_wait"]:
        return ""
    return gettext(
        "Your address was entered after the vote opened, so you can vote only 24 hours after you accept. If that is too"
        " late, vote on paper."
    )


def _describe_own_vote(context: Context) -> str:
    stand = context["stand"]
    if stand.vote is None:
        return gettext("“%(member)s” did not vote.") % {"member": stand.member}
    if not stand.is_counted:
        return gettext("No vote of “%(member)s” was counted.") % {"member": stand.member}
    values = {"member": stand.member, "choice": stand.vote.get_choice_display(), "person": stand.vote.voter}
    if stand.is_recorded:
        return gettext("The vote of “%(member)s”: %(choice)s. %(person)s recorded it from paper.") % values
    return gettext("The vote of “%(member)s”: %(choice)s. %(person)s cast it.") % values


def _describe_new_right(context: Context) -> str:
    right = context["right"]
    if right.is_self_appointed:
        return gettext("This person is one of the coordinator’s staff, and cannot cast your organisation’s vote.")
    moment = short_date(right.entry.votes_from)
    return gettext("From %(moment)s, this person can cast your organisation’s vote.") % {"moment": moment}


def _describe_next_step(context: Context) -> str:
    if context["question"].status == Question.Status.LAPSED:
        return gettext("If your statutes allow it, open the question and press “Ask again without a quorum”.")
    if context["question"].status == Question.Status.APPROVED:
        return gettext("The decision changes nothing in the portal by itself.")
    return ""


def _describe_turnout(context: Context) -> str:
    lines = []
    for question in context["questions"]:
        tally = question.ballot.tally()
        line = gettext("“%(title)s”: %(voted)d of %(entitled)d voted.")
        if question.ballot.rule.quorum and tally.voted < tally.needed:
            line = gettext("“%(title)s”: %(voted)d of %(entitled)d voted, and a quorum needs %(needed)d.")
        elif question.ballot.rule.quorum:
            line = gettext("“%(title)s”: %(voted)d of %(entitled)d voted, so there is a quorum.")
        lines.append(
            line % {"title": question, "voted": tally.voted, "entitled": tally.entitled, "needed": tally.needed}
        )
    return "\n".join(lines)


def _vote_path(context: Context) -> str:
    if context.get("is_contact"):
        return ""
    return str(context["vote_link"].path)


def _invitation_path(context: Context) -> str:
    paper_path = reverse("ballots:question-vote", args=[context["question"].pk, context["founder"].pk])
    return reverse("invitation", args=[context["token"]], query={"next": paper_path})


def _page_path(context: Context) -> str:
    if context.get("is_contact"):
        return ""
    return reverse("ballots:question", args=[context["question"].pk])


TITLE = text_placeholder("title", _("the question’s title"), _("Next year’s budget"), "question.title")
MEMBER = text_placeholder("member", _("the member whose vote it is"), _("Example"), "founder.name")
TEXT = Placeholder("text", _("proposed decision"), _("To approve the budget."), _describe_proposal, required=True)
DEADLINE = date_placeholder("deadline", _("the last day of the vote"), "ballot.closes_at")
COORDINATOR = text_placeholder("coordinator", _("the coordinator’s address"), "info@example.org", "reply_address")
QUESTION = (
    TITLE,
    MEMBER,
    TEXT,
    DEADLINE,
    COORDINATOR,
    Placeholder("files", _("a sentence that names the files; may be empty"), "", _describe_files),
    Placeholder("again", _("two words if the question is asked again; may be empty"), "", _mark_repetition),
    Placeholder("repeated", _("a sentence if the question is asked again; may be empty"), "", _describe_repetition),
    Placeholder("rule", _("the rule in words"), _("More for than against"), _describe_rule, required=True),
)
PROPOSED = _lead_in_placeholder(_("The proposed decision"), _("The proposed decisions, each of which needs an answer"))
ANSWERS = Placeholder("answers", _("each of several decisions with its answer; may be empty"), "", _describe_answers)
VOTE = voting_link_placeholder("vote", _("link: the recipient’s own ballot paper, without a password"), _vote_path)
PAGE = link_placeholder("page", _("link: the question’s page"), _page_path)
DESK = link_placeholder(
    "desk", _("link: the question at the coordinator’s desk"), view_path_getter("admin:question", "question.pk")
)
RESULT = (
    TITLE,
    Placeholder(
        "result",
        _("whether the decision passed"),
        _("The decision passed"),
        lambda context: describe_outcome(context["question"]),
    ),
    *OUTCOME,
)
AGENDA_RESULT = (
    *(placeholder for placeholder in RESULT if placeholder.name not in ("for", "against", "abstain")),
    Placeholder("results", _("each decision with its result"), TEXT.example, _describe_results, required=True),
)
FOR_MEMBER = (
    MEMBER,
    Placeholder("own_vote", _("the member’s own vote and who cast it"), _("for"), _describe_own_vote, required=True),
    Placeholder("copy", _("how a contact person gets the minutes; may be empty"), "", _describe_getting_minutes),
    PAGE,
)
NEXT_STEP = Placeholder("next", _("what to do next; may be empty"), "", _describe_next_step)
OWN_BALLOT_PAPER = (TITLE, MEMBER, DEADLINE, VOTE)


def _reason_placeholder(lookup: str) -> Placeholder:
    return text_placeholder("reason", GIVEN_REASON, _("Several members asked for it."), lookup, required=True)


def _define(name: str, title: LazyText, *placeholders: Placeholder, reason: LazyText = HAS_ACCOUNT) -> EmailKind:
    if name in (*CALLS, "invitation", "turnout"):
        return EmailKind(TEMPLATE_PREFIX + name, title, placeholders, reason=reason, deadline=end_of_voting)
    return EmailKind(TEMPLATE_PREFIX + name, title, placeholders, reason=reason)


KINDS = [
    _define("please_vote", _("Written vote: please vote"), *QUESTION, PROPOSED, VOTE),
    _define(
        "invitation",
        _("Written vote: an invitation to a contact person"),
        *QUESTION,
        PROPOSED,
        Placeholder("occasion", _("why the email is sent again; may be empty"), "", _describe_occasion),
        Placeholder("wait", _("a sentence if the person must wait to vote; may be empty"), "", _describe_wait),
        Placeholder(
            "request", _("the request to vote or the extension, with the last day"), _("Please vote"), _describe_request
        ),
        Placeholder("standing", _("a sentence if the member has voted; may be empty"), "", _describe_standing_vote),
        voting_link_placeholder("link", _("link: the invitation"), _invitation_path),
        reason=GAVE_ADDRESS,
    ),
    _define(
        "ballot_reminder",
        _("Written vote: a reminder"),
        *QUESTION,
        _lead_in_placeholder(_("on this proposed decision"), _("on these proposed decisions")),
        VOTE,
    ),
    _define(
        "voting_extended",
        _("Written vote: there is more time"),
        *QUESTION,
        _lead_in_placeholder(_("The proposed decision is unchanged"), _("The proposed decisions are unchanged")),
        _reason_placeholder("ballot.reason"),
        VOTE,
    ),
    _define(
        "vote_receipt",
        _("Written vote: the receipt"),
        *OWN_BALLOT_PAPER,
        DONE_BY,
        text_placeholder("choice", _("the vote"), _("for"), "stand.vote.get_choice_display", required=True),
        ANSWERS,
    ),
    _define("vote_withdrawn", _("Written vote: a vote is withdrawn"), *OWN_BALLOT_PAPER, DONE_BY),
    _define(
        "vote_recorded", _("Written vote: a paper vote is recorded"), *OWN_BALLOT_PAPER, *RECORDED, ANSWERS, COORDINATOR
    ),
    _define("paper_vote_removed", _("Written vote: a paper vote is removed"), *OWN_BALLOT_PAPER, COORDINATOR),
    _define(
        "new_representative",
        _("Written vote: a member has a new main representative"),
        MEMBER,
        Placeholder(
            "person",
            _("the new main representative"),
            _("Vardenis Pavardenis (vardas@example.org)"),
            lambda context: name_and_email(context["right"].role.user),
            required=True,
        ),
        Placeholder("right", _("from when that person may vote, in a sentence"), "", _describe_new_right),
        Placeholder(
            "invitation",
            _("a sentence if the recipient’s invitation has ended; may be empty"),
            "",
            _describe_ended_invitation,
        ),
        reason=GAVE_ADDRESS,
    ),
    _define(
        "contact_replaced",
        _("Written vote: a paper vote after a change of contact person"),
        MEMBER,
        reason=GAVE_ADDRESS,
    ),
    _define("ballot_result", _("Written vote: the result"), *RESULT, TEXT, *FOR_MEMBER),
    _define("agenda_result", _("Written vote: the results of several decisions"), *AGENDA_RESULT, *FOR_MEMBER),
    _define(
        "voting_cancelled",
        _("Written vote: cancelled"),
        TITLE,
        MEMBER,
        _reason_placeholder("question.cancellation_reason"),
        Placeholder("repeated", _("a sentence if the question is asked again; may be empty"), "", _describe_correction),
    ),
    _define(
        "turnout",
        _("To the coordinator: a written vote ends soon"),
        DEADLINE,
        Placeholder(
            "turnout",
            _("a line for each question, with how many have voted"),
            _("Next year’s budget"),
            _describe_turnout,
            required=True,
        ),
        link_placeholder("desk", _("link: the written votes at the desk"), view_path_getter("admin:questions")),
    ),
    _define("voting_closed", _("To the coordinator: the result of a written vote"), *RESULT, NEXT_STEP, DESK),
    _define(
        "agenda_closed", _("To the coordinator: the results of several decisions"), *AGENDA_RESULT, NEXT_STEP, DESK
    ),
    _define(
        "vote_objected",
        _("To the coordinator: a member objects to a paper vote"),
        TITLE,
        text_placeholder("member", _("who objects"), _("Example"), "vote.founder.name"),
        text_placeholder("objection", _("its comment"), _("We voted against."), "vote.objection", required=True),
        DESK,
    ),
]
TOPICS: Topics = {"question": (_("Written vote"), Question)}
