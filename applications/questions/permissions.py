"""Who may read and manage questions. `roll.py` says who may vote."""

from django.contrib.auth.models import AnonymousUser
from django.db.models import Q, QuerySet

from applications.models import Ballot, Question
from cluster_portal.desk.permissions import Account, DeskArea, works_on
from members.models import Member, User
from members.permissions import roles_of


def may_manage_questions(user: Account) -> bool:
    """Return whether the user is one of the staff who work on applications, and so on all ballots."""
    return works_on(user, DeskArea.APPLICATIONS)


def active_members_of(user: User) -> QuerySet[Member]:
    """Return the active members in which the user has any role now, in directory order."""
    return Member.objects.filter(pk__in=roles_of(user).active_member_pks)


def questions_of_representative(user: User | AnonymousUser) -> QuerySet[Question]:
    """Return the questions put to an active member in which the user has any role now, or to its merged duplicate."""
    members = roles_of(user).active_member_pks
    entitlements = Ballot.entitled.through.objects.filter(Q(member__in=members) | Q(member__merged_into__in=members))
    return Question.objects.filter(ballot__in=entitlements.values("ballot"))


def may_read_question(user: User | AnonymousUser, question: Question) -> bool:
    """Return whether the user may read the question, its files and its minutes."""
    return may_manage_questions(user) or questions_of_representative(user).contains(question)
