"""Signed links in ballot emails. Each lets one person vote once for one member without logging in.

Opening a link only shows a page, and a POST from that page casts the vote. A link is spent once the member votes or
recuses itself, by any means, after the link was created. It stays spent if the member withdraws that vote or recusal,
so a forwarded or used link cannot change anything.
"""

from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from django.core import signing
from django.db.models import Q
from django.urls import reverse
from django.utils import timezone

from applications.models import Ballot, RecusalHistory, Vote, VoteHistory
from applications.procedures import procedure_of
from members.models import AccountChange, Member, User


def signer() -> signing.Signer:
    """Return the signer for vote link tokens.

    It is not a `TimestampSigner`, because a link contains its own creation time and must always give the same token.
    """
    # Changing the salt would invalidate the links that have already been sent.
    return signing.Signer(salt="applications.ballot.links")


@dataclass(frozen=True)
class VoteLink:
    """The data in a vote link: the ballot and its round, the member, the recipient and the creation time."""

    ballot_id: int
    round: int
    member_id: int
    person_id: int
    made_at: datetime

    @property
    def token(self) -> str:
        """Return the signed token that goes into the link's URL."""
        return signer().sign_object(
            [self.ballot_id, self.round, self.member_id, self.person_id, int(self.made_at.timestamp() * 1000)]
        )

    @property
    def path(self) -> str:
        return reverse("ballots:link", args=[self.token])

    @classmethod
    def make(cls, ballot: Ballot, member: Member, person: User, *, after: datetime | None = None) -> VoteLink:
        """Create the link with which `person` can vote for `member` without logging in.

        A vote or recusal invalidates all links created before it. The link's creation time is now, or a millisecond
        later than `after`. Pass the time of a vote just cast as `after`, so that this vote does not invalidate the new
        link.
        """
        if after:
            made_at = after + timedelta(milliseconds=1)
        else:
            made_at = timezone.now()
        return cls(ballot_id=ballot.pk, round=ballot.round, member_id=member.pk, person_id=person.pk, made_at=made_at)

    @classmethod
    def from_token(cls, token: str) -> VoteLink | None:
        """Decode a token into a `VoteLink`, or return None if its signature is invalid."""
        try:
            ballot_id, ballot_round, member_id, person_id, milliseconds = signer().unsign_object(token)
        except signing.BadSignature:
            return None
        return cls(
            ballot_id=ballot_id,
            round=ballot_round,
            member_id=member_id,
            person_id=person_id,
            made_at=datetime.fromtimestamp(milliseconds / 1000, UTC),
        )

    def person(self) -> User | None:
        """Return the user who was sent the link, or None if the link no longer lets that user vote."""
        person = User.objects.filter(pk=self.person_id, is_active=True).first()
        ballot = Ballot.objects.select_related("application", "question").filter(pk=self.ballot_id).first()
        if person is None or ballot is None:
            return None
        if not procedure_of(ballot.subject).accepts_link(person, self.member_id, self.made_at):
            return None
        return person

    def predates_address_change(self) -> bool:
        """Return whether the recipient has since changed their email address, or undone such a change."""
        changes = AccountChange.objects.filter(user=self.person_id, what=AccountChange.What.EMAIL_CHANGED)
        return changes.filter(Q(changed_at__gt=self.made_at) | Q(stopped_at__gt=self.made_at)).exists()

    def is_spent(self, ballot: Ballot) -> bool:
        """Return whether the link can no longer be used.

        That is so if the ballot is in another round, or if a vote or recusal of the member was made, withdrawn or set
        aside after the link was created. A vote that the coordinator recorded from a meeting or a paper does not count.
        """
        if ballot.pk != self.ballot_id or ballot.round != self.round:
            return True
        of_member = {"ballot": ballot.pk, "founder": self.member_id}
        # Withdrawing a vote or recusal also spends older links. Otherwise anyone who has such a link could vote again.
        taken_back = Q(pgh_label__in=["set_aside", "taken_back"], pgh_created_at__gte=self.made_at)
        votes = VoteHistory.objects.filter(taken_back | Q(cast_at__gte=self.made_at), **of_member)
        recusals = RecusalHistory.objects.filter(taken_back | Q(declared_at__gte=self.made_at), **of_member)
        return votes.exclude(manner=Vote.Manner.RECORDED).exists() or recusals.exists()
