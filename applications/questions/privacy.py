"""The personal data in written votes. `applications/privacy.py` lists the minutes of both kinds of ballot."""

from django.db.models import F, Q, TextField
from django.db.models.functions import Cast
from django.utils.translation import gettext_lazy as _

from applications.models import RollEntry
from applications.privacy import DECIDED
from members.models import User
from members.privacy.table_types import DownloadTable, PersonalDataTable, make_user_email_filter


def _entries_of(user: User) -> Q:
    return Q(user=user) | make_user_email_filter("address")(user)


def _erase_from_rolls(user: User) -> None:
    """Erase the user's addresses. An account's entries stay, so that the minutes still report its appointment."""
    entries = RollEntry.objects.filter(_entries_of(user))
    entries.filter(user=None).delete()
    entries.update(address="")


VOTE_FIELDS = "written_vote member choice choices comment manner objection"
NAMES = {
    "written_vote": Cast(F("ballot__question__title"), TextField(_("written vote"))),
    "member": Cast(F("founder__name"), TextField(_("member"))),
}
TABLES = [
    PersonalDataTable(
        key="written_votes",
        model="applications.VoteHistory",
        title=_("Votes that you cast or recorded in written votes"),
        fields=f"pgh_created_at pgh_label {VOTE_FIELDS}",
        of=lambda user: Q(voter=user, ballot__question__isnull=False),
        worked_out=NAMES,
        stays=DECIDED,
    ),
    PersonalDataTable(
        key="written_vote_rolls",
        model="applications.RollEntry",
        title=_("Members for which an open written vote has your address"),
        fields="member__name address votes_from",
        of=_entries_of,
        erase=_erase_from_rolls,
    ),
]
WITHOUT_PERSONAL_DATA = dict.fromkeys(
    ["applications.Question", "applications.QuestionHistory", "applications.QuestionFile"],
    "It is part of a decision, and belongs to no one person.",
)
OF_MEMBER = DownloadTable(
    key="written_votes",
    model="applications.Vote",
    title=_("Written votes"),
    fields=f"cast_at {VOTE_FIELDS}",
    of=lambda member: (Q(founder=member) | Q(founder__merged_into=member)) & Q(ballot__question__isnull=False),
    worked_out=NAMES,
)


def erase_address(address: str) -> int:
    """Take a contact person without an account off the rolls, and return the number of deleted entries."""
    count, _by_model = RollEntry.objects.filter(user=None, address__iexact=address).delete()
    return count
