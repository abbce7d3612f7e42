"""Who may do what with members. Deny by default: a view names one of these."""

from datetime import datetime
from functools import cached_property

from django.contrib.auth.models import AnonymousUser
from django.core.exceptions import PermissionDenied
from django.db.models import QuerySet
from django.http import HttpRequest

from cluster_portal.base.database import lock_for_share
from cluster_portal.desk.permissions import is_coordinator, keeps_rights
from members.models import Member, Representative, User


def signed_in(request: HttpRequest) -> User:
    """The person of a page that `LogInMiddleware` closes to everybody else."""
    if not request.user.is_authenticated:
        raise PermissionDenied
    return request.user


def founder_of(user: User | AnonymousUser) -> Member | None:
    """The active founder for which this person votes, or None."""
    if not user.is_authenticated:
        return None
    votes = Representative.objects.filter(user=user, role=Representative.Role.VOTER)
    return Member.objects.founders().filter(pk__in=votes.values("member")).first()


def waits_until(user: User | AnonymousUser) -> datetime | None:
    """When a newly appointed voter may vote for the first time; None for who may vote now, and who is no voter."""
    role = Representative.objects.filter(user=user.pk, role=Representative.Role.VOTER).first()
    return role.waits_until if role else None


def organisations_of(user: User | AnonymousUser) -> QuerySet[Member]:
    """The members whose pages this person may edit (as owner or editor), in the directory's order."""
    if not user.is_authenticated:
        return Member.objects.none()
    return Member.objects.exclude(status=Member.Status.FORMER).filter(pk__in=editing(user).values("member"))


def acting_for(user: User) -> QuerySet[Member]:
    """The members for which this person does anything, in the directory's order."""
    return Member.objects.exclude(status=Member.Status.FORMER).filter(
        pk__in=Representative.objects.filter(user=user).values("member")
    )


def editing(user: User) -> QuerySet[Representative]:
    """The person's roles that let it edit a member's page."""
    return Representative.objects.filter(user=user, role__in=[Representative.Role.OWNER, Representative.Role.EDITOR])


def keeps_organisation(user: User, member: Member) -> bool:
    """Whether the person may still edit the member's page, and until the transaction ends (see `keeps_rights`). The
    caller has locked the table of members.
    """
    return (
        keeps_rights(user)
        and lock_for_share(editing(user).filter(member=member))
        and organisations_of(user).filter(pk=member.pk).exists()
    )


def is_owner(user: User, member: Member) -> bool:
    """Whether the person is a main representative of the member, which has not left."""
    return user.is_active and organisations_of(user).filter(pk__in=owning(user).values("member"), pk=member.pk).exists()


def owning(user: User) -> QuerySet[Representative]:
    return editing(user).filter(role=Representative.Role.OWNER)


def keeps_ownership(user: User, member: Member) -> bool:
    """Whether the person is still a main representative, and until the transaction ends (see `keeps_organisation`)."""
    return keeps_organisation(user, member) and lock_for_share(owning(user).filter(member=member))


def keeps_vote(user: User, founder: Member) -> bool:
    """Whether the person still votes for the founder; if so, it does until the transaction ends (see
    `keeps_rights`).
    """
    role = Representative.objects.filter(user=user, member=founder, role=Representative.Role.VOTER)
    return (
        keeps_rights(user) and lock_for_share(Member.objects.founders().filter(pk=founder.pk)) and lock_for_share(role)
    )


class Roles:
    """What the page's menu needs to know of the person; each is asked at most once a request."""

    def __init__(self, user: User | AnonymousUser) -> None:
        self.user = user

    @cached_property
    def is_coordinator(self) -> bool:
        return is_coordinator(self.user)

    @cached_property
    def is_voter(self) -> bool:
        return founder_of(self.user) is not None

    @cached_property
    def is_representative(self) -> bool:
        return organisations_of(self.user).exists()
