"""The members that vote on a question, and how email reaches each of them."""

from dataclasses import dataclass, field
from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from applications.models import Question
from applications.questions.roll import VotingRight
from cluster_portal.mail.models import BadAddress
from members.models import Member
from members.namesakes import distinct_names
from members.people.contact_persons import Contact, classify_contacts


@dataclass
class Reach:
    """The members of an electorate, sorted by how they can be asked to vote. All of them count."""

    # Somebody gets a link to vote for these, now or when their waiting period ends.
    emailed: list[Member] = field(default_factory=list)
    # These contact persons can vote once they accept an invitation as main representative.
    invited: list[Contact] = field(default_factory=list)
    # Each key is a sentence that says why no email asks its members to vote, and introduces their list.
    unreachable: dict[str, list[Member]] = field(default_factory=dict)
    # All active members are named here, because a listed member's namesake may itself be in no list.
    names: dict[int, str] = field(default_factory=dict)


def members_of_electorate(electorate: str) -> QuerySet[Member]:
    """Return the members that would be entitled to vote if a question were opened now."""
    if electorate == Question.Electorate.FOUNDERS:
        return Member.objects.founders()
    return Member.objects.public()


def work_out_reach(
    members: QuerySet[Member], rights: list[VotingRight], closes_at: datetime, *, invites: bool
) -> Reach:
    """Sort active members by whether an email lets somebody with these `rights` vote for them before `closes_at`.

    `invites` says that invitations are about to be sent. Without it, only those that are valid now count.
    """
    bad_addresses = set(BadAddress.objects.values_list("address", flat=True))
    rights_by_member: dict[int, list[VotingRight]] = {}
    for right in rights:
        rights_by_member.setdefault(right.role.member_id, []).append(right)
    contacts = classify_contacts(members.filter(is_founder=False))
    invited = {one.member.pk: one for one in contacts.invitable if invites or one.has_valid_invitation}
    contact_obstacles = {member.pk: reason for reason, group in contacts.unreachable_groups for member in group}

    reach = Reach(names=distinct_names(list(Member.objects.public().only("name", "company_code", "number"))))
    for member in members.only("name", "slug", "number", "is_founder"):
        if member.pk in invited:
            reach.invited.append(invited[member.pk])
            continue
        reason = contact_obstacles.get(member.pk)
        if reason is None:
            reason = _why_unreachable(member, rights_by_member.get(member.pk, []), closes_at, bad_addresses)
        if reason:
            reach.unreachable.setdefault(reason, []).append(member)
        else:
            reach.emailed.append(member)
    return reach


def _why_unreachable(member: Member, rights: list[VotingRight], closes_at: datetime, bad_addresses: set[str]) -> str:
    if not rights and member.is_founder:
        return _("Nobody votes on behalf of these founders. Appoint a voter:")
    if not rights:
        return _("No main representative, and no invitation. Staff who work on members can invite one:")
    rights = [right for right in rights if not right.is_self_appointed]
    if not rights:
        return _("Only staff who appointed themselves act for these, so their votes must come on paper:")
    rights = [right for right in rights if right.waits_until is None or right.waits_until < closes_at]
    if not rights:
        return _("Their new representatives must wait until after the last day:")
    if all(right.role.user.email in bad_addresses for right in rights):
        return _("Emails to those who vote on behalf of these members do not arrive:")
    return ""
