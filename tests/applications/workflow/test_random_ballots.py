"""Randomised tests of ballots on which everybody acts at the same time, on separate connections.

A seed determines each actor's actions, but not how the threads interleave. In every case, each closing must have its
own minutes, and its outcome must match a brute-force count of the votes at that moment.
"""

import threading
from collections import Counter, defaultdict
from collections.abc import Sequence
from datetime import datetime, timedelta
from itertools import count, pairwise
from random import Random
from typing import Any

import pytest
from django.db import connection, transaction
from django.utils import timezone

from applications import emails, tasks
from applications.exceptions import LinkSpent, NotEntitled, Refused, VotingClosed, WrongStatus
from applications.models import Application, Ballot, ClosingReason, DecisionRule, Minutes, Status, Vote
from applications.vote_links import VoteLink
from applications.workflow import balloting
from applications.workflow.transitions import VERBS, Actor
from cluster_portal.base.required import require_not_none
from cluster_portal.mail.models import OutgoingMail
from members.people.voters import create_voter
from tests.support import factories
from tests.support.applications import reference_count

HISTORIES = 20
LANES = 3  # This many histories run at the same time.
ACTORS = 5  # Each history has a thread for two groups of voters, the coordinator, the applicant and the clock.
RULES = [
    (1, 2, "simple_majority"),
    (1, 2, "two_thirds"),
    (2, 3, "simple_majority"),
    (1, 1, "unanimity"),
    (1, 2, "share_of_entitled"),
]
# pghistory generates these models.
BallotHistory, VoteHistory, RecusalHistory = (
    Application._meta.apps.get_model("applications", name)
    for name in ("BallotHistory", "VoteHistory", "RecusalHistory")
)


class History:
    """One ballot with its actors' planned actions and their results."""

    def __init__(self, seed: int, applicant, coordinator, voters) -> None:
        self.seed = seed
        self.random = Random(seed)
        self.applicant = applicant
        self.coordinator = coordinator
        self.voters = voters
        numerator, denominator, threshold = self.random.choice(RULES)
        DecisionRule.objects.create(
            quorum_numerator=numerator,
            quorum_denominator=denominator,
            threshold=threshold,
            voting_days=14,
            objection_hours=0,
        )
        self.application = balloting.open_voting(factories.submitted(applicant), coordinator)
        self.ballot = self.application.ballot
        self.links = {person: VoteLink.make(self.ballot, founder, person) for founder, person in voters}
        self.mood = self.random.choice([(6, 1, 1), (1, 6, 1), (2, 2, 1)])
        self.documents = count(8)
        self.done: Counter[str] = Counter()
        self.refused: Counter[type] = Counter()
        self.faults: list[BaseException] = []
        record = self.coordinators_action("record_votes")
        self.play_one(record)  # This gives the voters a recorded vote to confirm or object to.
        self.prepare(recorded=next(iter(record[1][1])))
        half = len(voters) // 2
        self.scripts = [
            [self.voters_action(voters[:half]) for _ in range(4)],
            [self.voters_action(voters[half:]) for _ in range(4)],
            [self.coordinators_action() for _ in range(4)],
            [self.voters_action(voters) for _ in range(2)] + [self.applicants_action()],
            [self.clocks_action() for _ in range(3)],
        ]

    def prepare(self, recorded) -> None:
        """For some seeds, set up a situation that the races would only reach by chance.

        This ensures that the situation occurs in every run, however the threads interleave.
        """
        if self.seed % 10 == 3:
            self.play_one(("remind_voters", (self.coordinator,), {}))
        if self.seed % 10 == 7:
            person = next(person for founder, person in self.voters if founder == recorded)
            self.play_one(("object_to_vote", (person, "Posėdyje nebuvome."), {}))
        if self.seed % 10 == 4:
            _founder, person = self.voters[0]
            self.play_one(("cast_vote", (person, "for"), {}))
            self.play_one(("take_back", (person,), {}))
        if self.seed % 10 == 6:
            self.play_one(("extend_voting", (self.coordinator, 7, "Ne visi spėjo."), {}))
        if self.seed % 10 == 5:
            _founder, person = self.voters[0]
            self.play_one(("recuse", (person, "competitor"), {}))
            # This is refused, because the founder has recused itself.
            self.play_one(("cast_vote", (person, "for"), {}))
        # Nobody withdraws or reopens in histories 2 and 9, so one rejection and one approval last until the end.
        if choice := {2: "against", 9: "for"}.get(self.seed % 10):
            for founder in dict.fromkeys(founder for founder, _person in self.voters):
                what = ({founder: choice}, timezone.localdate(), "Protokolas Nr. 7")
                self.play_one(("record_votes", (self.coordinator, *what), {}))
            self.play_one(("close_voting", (self.coordinator,), {}))

    def choice(self) -> str:
        return self.random.choices(["for", "against", "abstain"], self.mood)[0]

    def recorded_choice(self) -> str:
        """Return a random choice for a recorded vote, which is occasionally a recusal."""
        return "recused" if self.random.random() < 0.1 else self.choice()

    def voters_action(self, voters):
        """Return a voter's random action as (verb, args, kwargs).

        It is usually a vote, on the page or by link. Otherwise it is a recusal, an objection or a retraction.
        """
        _founder, person = self.random.choice(voters)
        link = self.random.choice([None, self.links[person]])
        verb = self.random.choices(["cast_vote", "recuse", "object_to_vote", "take_back"], [6, 1, 3, 1])[0]
        what = {"cast_vote": [self.choice()], "recuse": ["competitor"], "object_to_vote": ["Posėdyje nebuvome."]}
        return verb, (person, *what.get(verb, [])), {"link": link}

    def coordinators_action(self, verb: str = ""):
        verb = verb or self.random.choice(
            ["record_votes", "record_votes", "extend_voting", "close_voting", "reopen_voting", "remind_voters", "close"]
        )
        founder, _person = self.random.choice(self.voters)
        what = {
            "record_votes": (
                {founder: self.recorded_choice()},
                timezone.localdate(),
                f"Protokolas Nr. {next(self.documents)}",
            ),
            "extend_voting": (self.random.randint(1, 9), "Ne visi spėjo."),
            "reopen_voting": (self.random.randint(1, 9), "Naujos žinios."),
            "close": ("mistake",),
        }.get(verb, ())
        return verb, (self.coordinator, *what), {}

    def applicants_action(self):
        """Return either a withdrawal (by the applicant or on their behalf) or, more often, another voter's action."""
        by_letter = (self.coordinator, timezone.localdate(), "Raštas Nr. 3")
        withdrawals: list[Any] = [("withdraw", (self.applicant,), {}), ("withdraw_for_applicant", by_letter, {})]
        return self.random.choice(withdrawals) if self.random.random() < 0.3 else self.voters_action(self.voters)

    def clocks_action(self):
        return self.random.choice(["the deadline passes", "the task closes", "the task closes"]), (), {}

    def play(self, actor: int) -> None:
        """Run this actor's script. Refusals are expected, and any other exception is a fault."""
        for action in self.scripts[actor]:
            self.play_one(action)

    def play_one(self, action) -> None:
        verb, arguments, named = action
        try:
            if verb == "the deadline passes":
                with transaction.atomic():
                    factories.past_deadline(self.application)
            elif verb == "the task closes":
                tasks.close_due_ballots()
            else:
                VERBS[verb](self.application, *arguments, **named)
            self.done[verb] += 1
        except Refused as refusal:
            self.refused[type(refusal)] += 1
        except BaseException as fault:  # This runs in a thread, so the test reports the exception later.
            self.faults.append(fault)

    def end(self) -> None:
        """Let the final deadline pass and run the scheduled task to close the ballot if it is still open.

        In half of the histories a decision is reopened first, because the coordinator rarely gets to do that in the
        races.
        """
        application = Application.objects.get(pk=self.application.pk)
        if application.status in (Status.APPROVED, Status.REJECTED) and self.seed >= HISTORIES // 2:
            self.play_one(self.coordinators_action("reopen_voting"))
        if Application.objects.get(pk=self.application.pk).status == Status.VOTING:
            with transaction.atomic():
                factories.past_deadline(self.application)
            balloting.close_voting(self.application, None)


class BeforeTheVote(History):
    """A history before the ballot, in which two coordinators and the applicant ask, answer, close and reopen."""

    def __init__(self, seed: int, applicant, coordinators) -> None:
        self.seed = seed
        self.random = Random(seed)
        self.application = factories.submitted(applicant)
        self.done = Counter()
        self.refused = Counter()
        self.faults = []
        answers: list[Any] = [("resubmit", (applicant, f"Atsakymas {number}."), {}) for number in range(4)]
        self.scripts = [
            *([self.step_of(coordinator) for _ in range(5)] for coordinator in coordinators),
            answers,
            [*answers, ("withdraw", (applicant,), {})] if seed % 5 == 0 else answers,
            [("remind_applicant", (None,), {})] * 2,
        ]

    def step_of(self, coordinator):
        verb = self.random.choices(["request_information", "close", "reopen", "open_voting"], [5, 3, 4, 1])[0]
        what = {
            "request_information": ("Kiek turite darbuotojų?",),
            "close": (self.random.choice(ClosingReason.values),),
        }
        return verb, (coordinator, *what.get(verb, ())), {}


def play_at_once(histories: Sequence[History]) -> None:
    """Run the histories, LANES at a time, with a separate thread and connection for each actor."""

    def act(lane: Sequence[History], actor: int, together: threading.Barrier) -> None:
        try:
            for history in lane:
                together.wait(60)
                history.play(actor)
        finally:
            connection.close()

    threads = []
    for number in range(LANES):
        lane = histories[number::LANES]
        together = threading.Barrier(ACTORS)
        threads += [threading.Thread(target=act, args=(lane, actor, together)) for actor in range(ACTORS)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()


def steps_of(ballot: Ballot) -> list[list]:
    """Return a ballot's history rows grouped by step, with votes and recusals before the ballot's own row.

    The rows of one step share a pghistory context. Each step records its time while it holds the application's row
    lock, so these times give the true order. `pgh_created_at` does not, because it is when the step started to wait.
    """
    steps = defaultdict(list)
    for model, mine in [
        (RecusalHistory, {"ballot": ballot.pk}),
        (VoteHistory, {"ballot": ballot.pk}),
        (BallotHistory, {"pgh_obj": ballot.pk}),
    ]:
        for row in model.objects.filter(**mine, pgh_context__isnull=False).select_related("pgh_context"):
            steps[row.pgh_context_id].append(row)
    return sorted(steps.values(), key=moment)


def moment(step: list):
    """Return the time of a step, given its history rows."""
    if verb_of(step) == "take_back":  # Its rows carry the time of the retracted vote or recusal.
        return datetime.fromisoformat(step[0].pgh_context.metadata["moment"])
    name = {
        "cast_vote": "cast_at",
        "record_votes": "cast_at",
        "recuse": "declared_at",
        "object_to_vote": "objected_at",
        "close_voting": "closed_at",
        "open_voting": "pgh_created_at",
    }.get(verb_of(step), "reminded_at")
    return next(value for row in step if (value := getattr(row, name, None)))


def verb_of(step: list) -> str:
    return step[0].pgh_context.metadata["verb"]


class Replay:
    """A ballot rebuilt from its history rows alone, with a brute-force count after each step."""

    def __init__(self, ballot: Ballot) -> None:
        self.ballot = ballot
        self.founders = list(ballot.entitled.values_list("pk", flat=True))
        self.steps: Counter[str] = Counter()
        self.votes: dict[int, Any] = {}
        self.recused: set[int] = set()
        self.closings: list[str] = []
        self.is_open = True
        for step in steps_of(ballot):
            self.follow(step)

    def follow(self, step: list) -> None:
        was_open = self.is_open
        verb = verb_of(step)
        self.steps[verb] += 1
        for row in step:
            if isinstance(row, RecusalHistory):
                (self.recused.remove if row.pgh_label == "taken_back" else self.recused.add)(row.founder_id)
            elif isinstance(row, VoteHistory):
                if row.pgh_label == "set_aside":
                    del self.votes[row.founder_id]
                else:
                    assert (row.pgh_label == "changed") == (row.founder_id in self.votes)
                    self.votes[row.founder_id] = row
            else:
                self.is_open = row.closed_at is None
                if row.outcome:
                    self.closings.append(row.outcome)
                    assert row.outcome == reference_count.verdict(self.positions, *self.rule)
        if verb in ("cast_vote", "recuse", "take_back"):
            assert was_open
            assert self.is_open == (reference_count.outcome(self.positions, *self.rule) == "open"), (
                "closed too early or too late"
            )
        if verb in ("record_votes", "object_to_vote", "remind_voters", "extend_voting", "reopen_voting"):
            assert self.is_open
        if verb == "close_voting":
            assert not self.is_open

    @property
    def rule(self):
        rule = self.ballot.rule
        return rule.quorum, rule.share if rule.threshold == "share_of_entitled" else rule.threshold

    @property
    def positions(self) -> Counter:
        return Counter(map(self.stand, self.founders))

    def stand(self, founder: int) -> str:
        vote = self.votes.get(founder)
        if founder in self.recused:
            return "recused"
        if vote is None or vote.objected_at:
            return "missing"
        return f"recorded {vote.choice}" if vote.manner == "recorded" else vote.choice


STATUS_OF = {"approved": Status.APPROVED, "rejected": Status.REJECTED, "inquorate": Status.LAPSED}
VOTE_FIELDS = [field.attname for field in Vote._meta.concrete_fields]


def follow_the_table(application: Application) -> list[str]:
    """Assert that each status change matches its verb's declared sources and targets, and return the verbs."""
    rows = application.history.select_related("pgh_context").order_by("pgh_id")
    verbs = []
    for before, row in pairwise(rows):
        verbs.append(verb_of([row]))
        assert before.status in VERBS[verbs[-1]].sources
        assert row.status in VERBS[verbs[-1]].targets
    return verbs


def check(history: History) -> None:
    """Assert the invariants that every history must satisfy."""
    application = Application.objects.get(pk=history.application.pk)
    follow_the_table(application)
    ballot = Ballot.objects.select_related("rule").get(application=application)
    replay = Replay(ballot)

    # The outcome matches the stored votes. A withdrawn application may have no outcome.
    if application.status != Status.WITHDRAWN:
        assert application.status == STATUS_OF[ballot.outcome]
        assert ballot.outcome == replay.closings[-1] == ballot.tally().if_closed_now
        assert ballot.outcome == reference_count.verdict(replay.positions, *replay.rule)
        # The last minutes list exactly the extensions and reopenings that happened.
        course = Counter(event["event"] for event in require_not_none(application.minutes.last()).content["course"])
        assert course["extend_voting"] == replay.steps["extend_voting"]
        assert course["reopen_voting"] == replay.steps["reopen_voting"]

    # Each closing has exactly one set of minutes.
    assert list(application.minutes.order_by("sequence").values_list("edition", "content__outcome")) == [
        (1, outcome) for outcome in replay.closings
    ]
    assert BallotHistory.objects.filter(pgh_obj=ballot.pk).exclude(outcome="").count() == len(replay.closings)

    # The history is complete: each founder's last row matches its vote, and every step appears.
    votes = {vote.founder_id: vote for vote in ballot.votes.all()}
    assert len(votes) == ballot.votes.count()
    assert votes.keys() == replay.votes.keys()
    for founder, vote in votes.items():
        for name in VOTE_FIELDS:
            assert getattr(replay.votes[founder], name) == getattr(vote, name), name
    for verb in (
        "cast_vote",
        "recuse",
        "take_back",
        "record_votes",
        "object_to_vote",
        "extend_voting",
        "reopen_voting",
    ):
        assert replay.steps[verb] == history.done[verb], verb
    assert replay.recused == set(ballot.recusals.values_list("founder_id", flat=True))

    # No call to vote stays queued for a closed ballot, and the coordinator is notified once of each closing.
    calls = OutgoingMail.objects.filter(topic=application.topic, status="queued")
    assert not any(mail.key.split(":")[2] in emails.CALLS_TO_VOTE for mail in calls)
    results = OutgoingMail.objects.filter(key__startswith=f"{application.topic}:voting_closed:")
    assert results.filter(to=history.coordinator.email).count() == len(replay.closings)


@pytest.mark.django_db(transaction=True)
def test_every_history_ends_as_its_votes_say(monkeypatch, caplog, applicant, coordinator, founders):
    # With the two-day objection period, the coordinator could never close a ballot in these histories.
    monkeypatch.setattr("applications.models.ballot.TIME_TO_OBJECT_TO_RECORDED", timedelta(0))
    voters = [(founder, founder.voter) for founder in founders]
    for founder in founders[:2]:  # Two founders have two voters each.
        second = factories.person()
        create_voter(founder, second)
        voters.append((founder, second))
    histories = [History(seed, applicant, coordinator, voters) for seed in range(HISTORIES)]
    play_at_once(histories)
    for history in histories:
        assert history.faults == [], history.seed
        history.end()
    assert [record.getMessage() for record in caplog.records if record.levelname == "ERROR"] == []
    for history in histories:
        check(history)

    numbers = defaultdict(list)
    for year, sequence in Minutes.objects.filter(edition=1).values_list("year", "sequence"):
        numbers[year].append(sequence)
    for given in numbers.values():
        assert sorted(given) == list(range(1, len(given) + 1))

    # Check the coverage: every action succeeded somewhere, and every kind of refusal and ending occurred.
    done = sum((history.done for history in histories), Counter())
    refused = sum((history.refused for history in histories), Counter())
    ends = Counter(Application.objects.values_list("status", flat=True))
    print(f"{dict(done)}, refused { ({kind.__name__: n for kind, n in refused.items()}) }, {dict(ends)}")
    verbs = [
        *(name for name, verb in VERBS.items() if verb.actor == Actor.VOTER),
        "record_votes",
        "remind_voters",
        "extend_voting",
        "close_voting",
        "reopen_voting",
        "withdraw",
        "withdraw_for_applicant",
    ]
    assert [verb for verb in verbs if not done[verb]] == []
    assert done["close"] == 0  # An application that went to a vote cannot simply be closed.
    assert refused.keys() >= {Refused, VotingClosed, WrongStatus, NotEntitled, LinkSpent}
    assert ends.keys() == {Status.APPROVED, Status.REJECTED, Status.LAPSED, Status.WITHDRAWN}


@pytest.mark.django_db(transaction=True)
def test_before_the_vote_questions_answers_and_closings_follow_one_another(applicant, coordinator, founders):
    coordinators = [coordinator, factories.person("second@example.org", is_staff=True)]
    histories = [BeforeTheVote(seed, applicant, coordinators) for seed in range(20)]
    play_at_once(histories)
    done = sum((history.done for history in histories), Counter())
    ends = Counter(Application.objects.values_list("status", flat=True))
    print(f"{dict(done)}, {dict(ends)}")
    for history in histories:
        assert history.faults == [], history.seed
        moved = Counter(follow_the_table(history.application))
        # `request_information` is not compared, because repeating a question with the same deadline adds no row.
        assert {verb: moved[verb] for verb in ("resubmit", "close", "reopen", "open_voting", "withdraw")} == {
            verb: history.done[verb] for verb in ("resubmit", "close", "reopen", "open_voting", "withdraw")
        }
    assert [
        verb for verb in ("request_information", "resubmit", "close", "reopen", "open_voting") if not done[verb]
    ] == []
