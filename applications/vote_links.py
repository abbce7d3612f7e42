"""The links in the emails of a ballot: each lets one person vote once, for one founder, without a password.

A link is signed; it opens a page, and only that page's POST votes. It is spent as soon as the founder has voted or
recused itself after it was made, in whatever way, and stays so when the founder takes that back: a forwarded or used
link changes nothing.
"""

from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from django.core import signing
from django.db.models import Q
from django.urls import reverse
from django.utils import timezone

from applications.models import Ballot, RecusalHistory, Vote, VoteHistory
from members.models import Member, User
from members.permissions import founder_of


def signer() -> signing.Signer:
    """Not the one that adds the time of signing: a link holds its own, and reads the same whenever it is written."""
    return signing.Signer(salt="applications.ballot.links")  # never changes: links that were sent bear it


@dataclass(frozen=True)
class VoteLink:
    """What a link says: whom it was emailed to, for which founder, on which ballot and round, and when."""

    ballot_id: int
    round: int
    founder_id: int
    person_id: int
    made_at: datetime

    @property
    def token(self) -> str:
        return signer().sign_object(
            [self.ballot_id, self.round, self.founder_id, self.person_id, int(self.made_at.timestamp() * 1000)]
        )

    @property
    def path(self) -> str:
        return reverse("ballots:link", args=[self.token])

    @classmethod
    def make(cls, ballot: Ballot, founder: Member, person: User, *, after: datetime | None = None) -> "VoteLink":
        """A link of this moment, or one that what was done at the moment `after` does not spend."""
        made_at = after + timedelta(milliseconds=1) if after else timezone.now()
        return cls(ballot.pk, ballot.round, founder.pk, person.pk, made_at)

    @classmethod
    def read(cls, token: str) -> "VoteLink | None":
        """The link that `token` is, or None where it is none of ours."""
        try:
            ballot, ballot_round, founder, person, made = signer().unsign_object(token)
        except signing.BadSignature:
            return None
        return cls(ballot, ballot_round, founder, person, datetime.fromtimestamp(made / 1000, UTC))

    def person(self) -> User | None:
        """The person it was emailed to, if still a voter of that founder."""
        person = User.objects.filter(pk=self.person_id, is_active=True).first()
        founder = founder_of(person) if person else None
        return person if founder and founder.pk == self.founder_id else None

    def is_spent(self, ballot: Ballot) -> bool:
        """Whether the founder has voted or recused itself since, or the ballot has gone into another round."""
        if ballot.pk != self.ballot_id or ballot.round != self.round:
            return True
        of_founder = {"ballot": ballot.pk, "founder": self.founder_id}
        # What was taken back since ends the links from before as well: else whoever holds one votes again.
        taken_back = Q(pgh_label__in=["set_aside", "taken_back"], pgh_created_at__gte=self.made_at)
        votes = VoteHistory.objects.filter(taken_back | Q(cast_at__gte=self.made_at), **of_founder)
        recusals = RecusalHistory.objects.filter(taken_back | Q(declared_at__gte=self.made_at), **of_founder)
        return votes.exclude(manner=Vote.Manner.RECORDED).exists() or recusals.exists()
