"""The steps that change who the founders are, and which member, if any, is the coordinator."""

from collections.abc import Callable
from datetime import date

from django.db.models import QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from cluster_portal.base.admitting_body import FOUNDERS
from cluster_portal.identity.current import identity
from cluster_portal.identity.models import OWN_OFFICE_FIELDS
from members.desk.steps.base import MemberStep
from members.models import Member, MembershipStep, Representative, User
from members.people import access
from members.people.own_access import alerting_on_self_granted_access

Kind = MembershipStep.Kind
Status = Member.Status
# Each hook returns why a member's founder status cannot change for now, or an empty string. `contents.py` adds them.
OBSTACLES: list[Callable[[Member], str]] = []


def describe_passing_obstacles(member: Member) -> list[str]:
    """Return why the member's founder status cannot change for now."""
    return [reason for hook in OBSTACLES if (reason := hook(member))]


class FounderStatusStep(MemberStep):
    def obstacles(self) -> list[str]:
        """Also ask the hooks. Their reasons pass, so the member's page still offers the step."""
        return super().obstacles() or describe_passing_obstacles(self.record)


class MakeFounder(FounderStatusStep):
    kind = Kind.FOUND
    title = gettext_lazy("Make it a founder")
    done = gettext_lazy("The member is a founder now.")

    @classmethod
    def obstacle(cls, member: Member) -> str:
        if member.is_founder:
            return _("Nothing was changed: the member is a founder already.")
        if member.status != Status.ACTIVE:
            return _("Only an active member can become a founder.")
        return ""

    @classmethod
    def effects(cls, member: Member) -> list[str]:
        return [
            _("The member takes part in every founders’ vote that opens from now on, and counts for its quorum."),
            _(
                "Where a vote is under way nothing changes: who is entitled and how many must vote was fixed when it"
                " opened."
            ),
            _("In written votes, its voters vote on its behalf instead of its main representatives."),
            _("The pages, the directory and the open data name it as a founder."),
            _("It can vote only through a person who has the role of voter."),
            _("The change is kept in the member’s history with your name, and can be undone."),
        ]

    @classmethod
    def make(cls, member: Member, day: date) -> None:
        member.is_founder = True
        member.save()


class RevokeFounderStatus(FounderStatusStep):
    """The step that turns a founder into an ordinary member and removes its voters."""

    kind = Kind.END_FOUNDING
    title = gettext_lazy("End its founder status")
    done = gettext_lazy("The member is no longer a founder.")

    @classmethod
    def obstacle(cls, member: Member) -> str:
        if not member.is_founder:
            return _("Nothing was changed: the member is not a founder.")
        if member.is_coordinator and identity().admitting_body == FOUNDERS:
            return _("The coordinator must be a founder: appoint another coordinator first.")
        return ""

    @classmethod
    def effects(cls, member: Member) -> list[str]:
        return [
            _("It stays a member, but has no vote on the applications that are put to the vote from now on."),
            _(
                "Where a vote is under way it is still counted among those entitled, but it can no longer vote; a vote "
                "already cast stays."
            ),
            *cls.describe_removal_of_voters(member),
            _("In written votes, its main representatives vote on its behalf instead of its voters."),
            _("The pages, the directory and the open data no longer name it as a founder."),
            _(
                "The change is kept in the member’s history with your name; to undo it, make it a founder and choose"
                " voters again."
            ),
        ]

    @staticmethod
    def describe_removal_of_voters(member: Member) -> list[str]:
        sentences = []
        voter_count = member.representatives.filter(role=Representative.Role.VOTER).count()
        if voter_count:
            message = ngettext(
                "%(count)d person loses the role of voter.", "%(count)d people lose the role of voter.", voter_count
            )
            sentences.append(message % {"count": voter_count})
        else:
            sentences.append(_("Nobody has the role of voter in it."))
        with_other_role = member.representatives.exclude(role=Representative.Role.VOTER).values("user")
        people = User.objects.filter(representations__in=_roles_except_contact_person(member))
        for person in people.exclude(pk__in=with_other_role):
            sentences += access.describe_person_removal(member, person)
        if contact := _contact_person_who_only_votes(member):
            message = _("%(person)s stays its contact person, and becomes an editor of its page to keep access.")
            sentences.append(message % {"person": contact})
        return sentences

    def describe_missing_email(self) -> list[str]:
        if self.record.representatives.filter(role=Representative.Role.VOTER, user__is_active=True).exists():
            return [_("Its representatives and the voters of all founders get an email about its vote.")]
        return super().describe_missing_email()

    def take(self, by: User) -> str:
        with alerting_on_self_granted_access(by):
            return str(super().take(by))

    @classmethod
    def make(cls, member: Member, day: date) -> None:
        member.is_founder = False
        member.save()
        # Whoever loses their last role counts as having left the member, even as its contact person.
        if contact := _contact_person_who_only_votes(member):
            member.representatives.create(user=contact, role=Representative.Role.EDITOR)
        with access.cleaning_up_lost_roles(_roles_except_contact_person(member)):
            member.representatives.filter(role=Representative.Role.VOTER).delete()


def _contact_person_who_only_votes(member: Member) -> User | None:
    roles = member.representatives.filter(user__email__iexact=member.contact_email, user__is_active=True)
    if [held.role for held in roles] == [Representative.Role.VOTER]:
        return roles[0].user
    return None


def _roles_except_contact_person(member: Member) -> QuerySet[Representative]:
    """Leave out a voter who is also the contact person. She has not left the member, and keeps that access."""
    return member.representatives.exclude(user__email__iexact=member.contact_email)


class AppointCoordinator(MemberStep):
    """The step that replaces the coordinator. With a board or a council, the new one needs no seat."""

    kind = Kind.COORDINATE
    title = gettext_lazy("Appoint it as coordinator")
    done = gettext_lazy("The member coordinates the cluster now.")

    @classmethod
    def obstacle(cls, member: Member) -> str:
        if member.is_coordinator:
            return _("Nothing was changed: the member coordinates the cluster already.")
        if identity().admitting_body == FOUNDERS and not member.is_active_founder:
            return _("Only an active founder can coordinate the cluster.")
        if member.status != Status.ACTIVE:
            return _("Only an active member can coordinate the cluster.")
        return ""

    @classmethod
    def effects(cls, member: Member) -> list[str]:
        sentences = [_("The pages and the open data name it as the coordinator, who answers for personal data.")]
        for current in Member.objects.filter(is_coordinator=True):
            sentences.append(_describe_standing_down(current))
        sentences += [
            _("No vote changes, neither those under way nor later ones: coordinating gives nobody a vote."),
            _("Who may work at this desk stays as it is: that right is each person’s own."),
        ]
        if has_coordinating_member():
            sentences.append(_("The change is kept in the histories of both with your name, and can be undone."))
        return sentences

    @classmethod
    def make(cls, member: Member, day: date) -> None:
        for current in Member.objects.filter(is_coordinator=True):
            current.is_coordinator = False
            current.save()
        member.is_coordinator = True
        member.save()


class EndCoordination(MemberStep):
    """The step that leaves the cluster without a coordinating member."""

    kind = Kind.STAND_DOWN
    title = gettext_lazy("End its role as coordinator")
    done = gettext_lazy("The cluster runs its own office now.")

    @classmethod
    def obstacle(cls, member: Member) -> str:
        if not member.is_coordinator:
            return _("Nothing was changed: the member does not coordinate the cluster.")
        return ""

    def obstacles(self) -> list[str]:
        """Also require the cluster's own details. The member's page offers the step without them, to say so."""
        if all(getattr(identity(), name) for name in OWN_OFFICE_FIELDS):
            return super().obstacles()
        return [
            _(
                "Only a cluster that is a legal entity can do without a coordinating member. First enter its code,"
                " registered office and contact email under Settings → The cluster’s data."
            )
        ]

    @classmethod
    def effects(cls, member: Member) -> list[str]:
        return [
            _describe_standing_down(member),
            _("The cluster itself answers for personal data. The pages show its code, registered office and email."),
            _("Who may work at this desk stays as it is: that right is each person’s own."),
            _("The change is kept in the member’s history with your name, and can be undone."),
        ]

    @classmethod
    def make(cls, member: Member, day: date) -> None:
        member.is_coordinator = False
        member.save()


def _describe_standing_down(member: Member) -> str:
    if member.is_founder:
        return _("%(name)s no longer coordinates; it stays a founder with its vote.") % {"name": member}
    return _("%(name)s no longer coordinates; it stays a member.") % {"name": member}


def has_coordinating_member() -> bool:
    return Member.objects.filter(is_coordinator=True).exists()
