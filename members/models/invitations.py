"""How somebody comes to act for an organisation: members and applications have a pair of models each. The rules are in
`members/people/invitations.py`.
"""

from datetime import datetime, timedelta
from typing import Any, ClassVar, Self

from django.conf import settings
from django.db import models
from django.db.models import CheckConstraint, Exists, OuterRef, Q, UniqueConstraint
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.database import lock_table
from cluster_portal.base.text.cleaning import AddressField, LineField, LongTextField
from cluster_portal.desk.permissions import DeskArea
from members.models.member import Member, Representative
from members.models.people import User


class Access(models.Model):
    """Somebody's way to act for an organisation, in a role. What differs between members and applications is in their
    mixins.
    """

    AREA: ClassVar[DeskArea]  # whose staff decide where none of the organisation's own people do
    organisation: Any
    role: Any

    class Meta:
        abstract = True

    def lock(self) -> None:
        """Let nobody else change who acts for the organisation until the transaction ends."""
        raise NotImplementedError

    def locked(self) -> Self:
        """This row as it is now, after `lock`."""
        self.lock()
        rows: Any = type(self)._base_manager
        return rows.select_for_update(of=("self",)).select_related("organisation").get(pk=self.pk)

    def hosts(self) -> models.QuerySet[User]:
        """Return the organisation's people who decide who else acts for it."""
        raise NotImplementedError

    def obstacle(self, person: User) -> str:
        """Tell the person and the hosts why the role cannot be given. The text is empty if it can."""
        raise NotImplementedError

    def take_in(self, person: User) -> None:
        """Give the person the role."""
        raise NotImplementedError

    def outcome(self, person: User) -> list[tuple[User, list[Any]]]:
        """Return the people whose roles change when this person is taken in, each with their new roles."""
        raise NotImplementedError

    @property
    def abilities(self) -> str:
        """Tell the future holder of the role what it allows."""
        raise NotImplementedError

    @property
    def people_page(self) -> tuple[str, Any]:
        """The name and argument of the address where the hosts see who acts for the organisation."""
        raise NotImplementedError

    @property
    def work_page(self) -> tuple[str, Any]:
        """The same of the page where whoever has the role begins."""
        raise NotImplementedError


class Invitation(Access):
    """An email address is invited. Only an account with that mailbox accepts."""

    VALID = timedelta(days=7)
    IS_THE_RIGHT: ClassVar[bool] = False  # whether an accepted one is the right itself, until it is revoked

    email = AddressField(gettext_lazy("email address"))
    mailbox = models.CharField(max_length=254, editable=False)  # see `base/text/cleaning.mailbox`
    invited_by = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, related_name="+")
    invited_at = models.DateTimeField(default=timezone.now)
    accepted_by = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, null=True, related_name="+")
    accepted_at = models.DateTimeField(null=True)
    revoked_by = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, null=True, related_name="+")
    revoked_at = models.DateTimeField(null=True)

    class Meta:
        abstract = True
        constraints = [
            UniqueConstraint(
                fields=["organisation", "mailbox"],
                condition=Q(accepted_at=None, revoked_at=None),
                name="%(class)s_not_doubled",
            ),
            CheckConstraint(
                condition=Q(accepted_at=None, accepted_by=None)
                | Q(accepted_at__isnull=False, accepted_by__isnull=False),
                name="%(class)s_accepted_by_somebody",
            ),
        ]

    def __str__(self) -> str:
        return self.email

    @property
    def heading(self) -> str:
        """Return the heading of the invitation's page."""
        raise NotImplementedError

    @property
    def expires_at(self) -> datetime:
        return self.invited_at + self.VALID

    @property
    def is_waiting(self) -> bool:
        """Whether it can still be accepted, as far as its own row tells."""
        return self.accepted_at is None and self.revoked_at is None and timezone.now() < self.expires_at


class AccessRequest(Access):
    """A person says that this is their organisation, and asks to act for it. Without a role in the end it
    was declined.
    """

    TIME_TO_ANSWER = timedelta(days=7)  # after which the coordinator answers

    person = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, related_name="+")
    # What the person called the organisation. Its page and emails tell the person nothing else of it.
    asked_for = LineField(gettext_lazy("organisation"), max_length=200)
    message = LongTextField(gettext_lazy("message"), max_length=1000, blank=True)
    asked_at = models.DateTimeField(default=timezone.now)
    answered_by = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, null=True, related_name="+")
    answered_at = models.DateTimeField(null=True)

    class Meta:
        abstract = True
        constraints = [
            UniqueConstraint(
                fields=["organisation", "person"], condition=Q(answered_at=None), name="%(class)s_not_doubled"
            )
        ]

    def __str__(self) -> str:
        return self.asked_for

    def get_absolute_url(self) -> str:
        """Return the URL of the page on which the person follows the request and others answer it."""
        raise NotImplementedError

    def roles(self) -> list[tuple[str, Any]]:
        """Return the roles that may be given, each with its label."""
        raise NotImplementedError

    @classmethod
    def waiting_for_coordinator(cls) -> "models.QuerySet[Any]":
        """Return the requests that the coordinator has to answer."""
        raise NotImplementedError

    @classmethod
    def late(cls, hosts: Exists) -> Q:
        """Which wait for the coordinator: where there are no `hosts`, or none of them has answered in time."""
        return Q(answered_at=None) & (~hosts | Q(asked_at__lt=timezone.now() - cls.TIME_TO_ANSWER))


class MemberRole(models.TextChoices):
    """What somebody may be invited to: a representative's roles, and to take the place of whoever invites."""

    EDITOR = Representative.Role.EDITOR.value, Representative.Role.EDITOR.label
    OWNER = Representative.Role.OWNER.value, Representative.Role.OWNER.label
    SUCCESSOR = "successor", gettext_lazy("main representative in my place")
    VOTER = Representative.Role.VOTER.value, Representative.Role.VOTER.label


class ForMember(Access):
    """To act for a member: its owners decide."""

    AREA = DeskArea.MEMBERS

    organisation = models.ForeignKey(
        Member, models.CASCADE, related_name="%(class)ss", verbose_name=gettext_lazy("member")
    )
    role = models.CharField(gettext_lazy("role"), max_length=9, choices=MemberRole, blank=True)

    class Meta:
        abstract = True

    def lock(self) -> None:
        lock_table(Representative)

    def hosts(self) -> models.QuerySet[User]:
        return self.organisation.owners()

    @property
    def gives(self) -> str:
        """The representative's role that it leads to."""
        return Representative.Role.OWNER if self.role == MemberRole.SUCCESSOR else self.role

    def obstacle(self, person: User) -> str:
        if self.organisation.status not in (Member.Status.ACTIVE, Member.Status.SUSPENDED):
            return _("This organisation is no longer a member of the cluster.")
        roles = Representative.objects.filter(user=person)
        has = set(roles.filter(member=self.organisation).values_list("role", flat=True))
        if self.gives in has or (self.gives == Representative.Role.EDITOR and Representative.Role.OWNER in has):
            return _("%(person)s already has this role.") % {"person": person}
        if self.gives == Representative.Role.VOTER:
            if not self.organisation.is_founder:
                return _("Only a founder has a vote; choose another role.")
            if other := roles.filter(role=Representative.Role.VOTER).select_related("member").first():
                return _("%(person)s already votes for %(name)s; a person votes for one founder.") % {
                    "person": person,
                    "name": other.member,
                }
        return ""

    def take_in(self, person: User) -> None:
        """An editor who becomes the owner is no editor besides."""
        if self.gives == Representative.Role.OWNER:
            self.organisation.representatives.filter(user=person, role=Representative.Role.EDITOR).delete()
        Representative.objects.create(member=self.organisation, user=person, role=self.gives)

    def outcome(self, person: User) -> list[tuple[User, list[Any]]]:
        return [(person, [Representative.Role(self.gives).label])]

    @property
    def abilities(self) -> str:
        return {
            MemberRole.EDITOR.value: _("You will keep the organisation’s page up to date."),
            MemberRole.OWNER.value: _(
                "You will keep the organisation’s page up to date and decide who else acts for it."
            ),
            MemberRole.SUCCESSOR.value: _(
                "You will be the main representative instead of the person who invites you: you will keep the"
                " organisation’s page up to date and decide who else acts for it."
            ),
            MemberRole.VOTER.value: _(
                "You will vote on the organisation’s behalf when the founders decide on new members."
            ),
        }[self.role]

    @property
    def people_page(self) -> tuple[str, Any]:
        return "organisation-people", self.organisation.slug

    @property
    def work_page(self) -> tuple[str, Any]:
        return ("organisation-people" if self.role == MemberRole.VOTER else "edit-organisation"), self.organisation.slug


class MemberInvitation(ForMember, Invitation):
    class Meta(Invitation.Meta):
        verbose_name = gettext_lazy("invitation")
        verbose_name_plural = gettext_lazy("invitations")

    @property
    def heading(self) -> str:
        return _("Invitation to act for “%(organisation)s”") % {"organisation": self.organisation}

    def take_in(self, person: User) -> None:
        """Whoever hands the organisation over remains its editor."""
        super().take_in(person)
        if self.role == MemberRole.SUCCESSOR:
            roles = self.organisation.representatives.filter(user=self.invited_by)
            roles.filter(role=Representative.Role.EDITOR).delete()
            roles.filter(role=Representative.Role.OWNER).update(role=Representative.Role.EDITOR)

    def outcome(self, person: User) -> list[tuple[User, list[Any]]]:
        before = [(self.invited_by, [Representative.Role.EDITOR.label])] if self.role == MemberRole.SUCCESSOR else []
        return [*super().outcome(person), *before]


class MemberAccessRequest(ForMember, AccessRequest):
    class Meta(AccessRequest.Meta):
        verbose_name = gettext_lazy("request for access")
        verbose_name_plural = gettext_lazy("requests for access")

    def roles(self) -> list[tuple[str, Any]]:
        return [(role.value, role.label) for role in (MemberRole.EDITOR, MemberRole.OWNER)]

    def get_absolute_url(self) -> str:
        return reverse("access-request", args=[self.pk])

    @classmethod
    def waiting_for_coordinator(cls) -> "models.QuerySet[MemberAccessRequest]":
        owners = Representative.objects.filter(
            member=OuterRef("organisation"), role=Representative.Role.OWNER, user__is_active=True
        )
        return cls.objects.filter(cls.late(Exists(owners)))
