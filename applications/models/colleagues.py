"""Who works on an application together with its applicant, and who changed what in it."""

from datetime import timedelta
from typing import Any, Self

from django.conf import settings
from django.contrib.postgres.fields import ArrayField
from django.db import models
from django.db.models import Exists, OuterRef, Q
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from applications.models.application import Application, Status
from cluster_portal.base.forms.changes import own_field
from cluster_portal.base.text.cleaning import mailbox
from cluster_portal.desk.permissions import DeskArea
from members.models import Access, AccessRequest, Invitation, User


class ColleagueRole(models.TextChoices):
    EDITOR = "editor", gettext_lazy("can change the application")
    VIEWER = "viewer", gettext_lazy("sees the application")


class ForApplication(Access):
    """To work on an application: its applicant decides."""

    AREA = DeskArea.APPLICATIONS

    organisation = models.ForeignKey(
        Application, models.CASCADE, related_name="%(class)ss", verbose_name=gettext_lazy("application")
    )
    role = models.CharField(gettext_lazy("role"), max_length=6, choices=ColleagueRole, blank=True)

    class Meta:
        abstract = True

    def lock(self) -> None:
        Application.objects.select_for_update(of=("self",)).get(pk=self.organisation.pk)

    def hosts(self) -> models.QuerySet[User]:
        return User.objects.filter(pk=self.organisation.applicant_id, is_active=True)

    def obstacle(self, person: User) -> str:
        if self.organisation.applicant_id == person.pk:
            return _("%(person)s is the applicant.") % {"person": person}
        if not (self.organisation.is_open or self.organisation.status == Status.DRAFT):
            return _("The application has ended.")
        if Colleague.objects.of(person).filter(organisation=self.organisation, role=self.role).exists():
            return _("%(person)s already has this role.") % {"person": person}
        return ""

    def outcome(self, person: User) -> list[tuple[User, list[Any]]]:
        return [(person, [ColleagueRole(self.role).label])]

    @property
    def abilities(self) -> str:
        return {
            ColleagueRole.EDITOR.value: _(
                "You can change the application until it is submitted, and when the coordinator asks about it."
            ),
            ColleagueRole.VIEWER.value: _("You will see the application and its progress."),
        }[self.role]

    @property
    def people_page(self) -> tuple[str, Any]:
        return "applications:colleagues", self.organisation.pk

    @property
    def work_page(self) -> tuple[str, Any]:
        return "applications:detail", self.organisation.pk


class ColleagueQuerySet(models.QuerySet["Colleague"]):
    def at_work(self) -> Self:
        """Those who have accepted and were not sent away."""
        return self.filter(accepted_at__isnull=False, revoked_at=None)

    def of(self, person: Any) -> Self:
        return self.at_work().filter(accepted_by=person.pk)

    def editors_of(self, application: Application) -> Self:
        """Those who fill it in: the admission makes them editors of the member."""
        return self.at_work().filter(organisation=application, role=ColleagueRole.EDITOR)


class Colleague(ForApplication, Invitation):
    """An address is invited to work on an application. Once accepted it is the right itself, until it is revoked."""

    IS_THE_RIGHT = True

    objects = ColleagueQuerySet.as_manager()

    class Meta(Invitation.Meta):
        verbose_name = gettext_lazy("colleague")
        verbose_name_plural = gettext_lazy("colleagues")
        constraints = [
            *Invitation.Meta.constraints,
            models.UniqueConstraint(
                fields=["organisation", "accepted_by"], condition=Q(revoked_at=None), name="colleague_once"
            ),
        ]

    @property
    def heading(self) -> str:
        return _("Invitation to work on an application: “%(organisation)s”") % {"organisation": self.organisation}

    def take_in(self, person: User) -> None:
        """Another role takes the place of the one before."""
        earlier = Colleague.objects.of(person).filter(organisation=self.organisation)
        earlier.update(revoked_at=timezone.now(), revoked_by=self.invited_by)


class ApplicationAccessRequest(ForApplication, AccessRequest):
    """A person asks to work on an application."""

    class Meta(AccessRequest.Meta):
        verbose_name = gettext_lazy("request for access")
        verbose_name_plural = gettext_lazy("requests for access")

    def take_in(self, person: User) -> None:
        """As if the person had been invited by whoever says yes."""
        given = Colleague(
            organisation=self.organisation,
            role=self.role,
            email=person.email,
            mailbox=mailbox(person.email),
            invited_by=self.answered_by,
            accepted_by=person,
            accepted_at=timezone.now(),
        )
        given.take_in(person)
        given.save()

    def roles(self) -> list[tuple[str, Any]]:
        return ColleagueRole.choices

    def get_absolute_url(self) -> str:
        return reverse("applications:access-request", args=[self.pk])

    @classmethod
    def waiting_for_coordinator(cls) -> "models.QuerySet[ApplicationAccessRequest]":
        """Those that the coordinator answers: never of a draft, of which the coordinator knows nothing."""
        applicant = User.objects.filter(pk=OuterRef("organisation__applicant"), is_active=True)
        under_way = Application.objects.open().filter(submitted_at__isnull=False)
        return cls.objects.filter(cls.late(Exists(applicant)), organisation__in=under_way)


class DraftEdit(models.Model):
    """Which fields of an application somebody has changed, within half an hour of one another; of their values a draft
    leaves no trace.
    """

    TOGETHER = timedelta(minutes=30)

    application = models.ForeignKey(Application, models.CASCADE, related_name="edits")
    person = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, related_name="+")
    fields = ArrayField(models.CharField(max_length=40))
    at = models.DateTimeField(default=timezone.now)

    class Meta:
        ordering = ["-at"]

    def __str__(self) -> str:
        """The fields as people know them."""
        return ", ".join(
            str(_("attachments") if name == "attachments" else own_field(Application, name).verbose_name)
            for name in self.fields
        )

    @classmethod
    def note(cls, application: Application, person: User, fields: set[str]) -> None:
        """The caller has locked the application."""
        if not fields:
            return
        now = timezone.now()
        last = application.edits.filter(person=person, at__gt=now - cls.TOGETHER).first()
        edit = last or cls(application=application, person=person, fields=[])
        edit.fields, edit.at = sorted({*edit.fields, *fields}), now
        edit.save()
