"""Colleagues who work on an application with its applicant, and a log of their edits."""

from datetime import timedelta
from typing import Self

from django.conf import settings
from django.contrib.auth.models import AnonymousUser
from django.contrib.postgres.fields import ArrayField
from django.db import models
from django.db.models import Exists, OuterRef, Q
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from applications.models.application import Application
from cluster_portal.base.forms.changes import get_forward_field
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.text.cleaning import canonical_email_address
from cluster_portal.desk.permissions import DeskArea
from members.models import Access, AccessRequest, Invitation, User


class ColleagueRole(models.TextChoices):
    EDITOR = "editor", gettext_lazy("can change the application")
    VIEWER = "viewer", gettext_lazy("sees the application")


class ForApplication(Access):
    """Base of invitations and requests to work on an application. The applicant decides who gets access."""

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
        """Return the users who may grant access to the application: the applicant, if that account is active."""
        return User.objects.filter(pk=self.organisation.applicant_id, is_active=True)

    def obstacle(self, person: User) -> str:
        """Return why the user cannot be given the invited or requested role in the application, or an empty string."""
        if self.organisation.applicant_id == person.pk:
            return _("%(person)s is the applicant.") % {"person": person}
        if not self.organisation.takes_colleagues:
            return _("The application has ended.")
        if Colleague.objects.of(person).filter(organisation=self.organisation, role=self.role).exists():
            return _("%(person)s already has this role.") % {"person": person}
        return ""

    def outcome(self, person: User) -> list[tuple[User, list[LazyText]]]:
        """Return the role that `person` would have in the application if this invitation or request were accepted.

        The result is always a list of one pair: `person`, and a list with the role's label.
        """
        return [(person, [ColleagueRole(self.role).label])]

    @property
    def abilities(self) -> str:
        """Return a sentence that explains to the future colleague what the role allows."""
        return {
            ColleagueRole.EDITOR.value: _(
                "You can change the application until it is submitted, and when the coordinator asks about it."
            ),
            ColleagueRole.VIEWER.value: _("You will see the application and its progress."),
        }[self.role]

    @property
    def people_page(self) -> tuple[str, int]:
        """Return the URL name and argument of the page that lists the application's colleagues."""
        return "applications:colleagues", self.organisation.pk

    @property
    def welcome_url(self) -> str:
        """Return the URL path of the application's status page."""
        return reverse("applications:detail", args=[self.organisation.pk])


class ColleagueQuerySet(models.QuerySet["Colleague"]):
    def at_work(self) -> Self:
        return self.filter(accepted_at__isnull=False, revoked_at=None)

    def of(self, person: User | AnonymousUser) -> Self:
        """Return the invitations that currently give this user access to an application: accepted and not revoked."""
        return self.at_work().filter(accepted_by=person.pk)

    def editors_of(self, application: Application) -> Self:
        """Return the colleagues who may edit the application. On admission they become editors of the member."""
        return self.at_work().filter(organisation=application, role=ColleagueRole.EDITOR)


class Colleague(ForApplication, Invitation):
    """An emailed invitation to work on an application. Once accepted, it grants access until it is revoked."""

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
        """Revoke any role that `person` already has in the application, because this invitation replaces it.

        This is called when `person` accepts the invitation. The accepted invitation itself grants the new role.
        """
        earlier = Colleague.objects.of(person).filter(organisation=self.organisation)
        earlier.update(revoked_at=timezone.now(), revoked_by=self.invited_by)


class ApplicationAccessRequest(ForApplication, AccessRequest):
    """A user's request to work on somebody else's application."""

    class Meta(AccessRequest.Meta):
        verbose_name = gettext_lazy("request for access")
        verbose_name_plural = gettext_lazy("requests for access")

    def take_in(self, person: User) -> None:
        """Give `person` the granted role in the application, replacing any role that they had.

        The role is stored as an accepted `Colleague` invitation from the user who approved this request.
        """
        colleague = Colleague(
            organisation=self.organisation,
            role=self.role,
            email=person.email,
            mailbox=canonical_email_address(person.email),
            invited_by=self.answered_by,
            accepted_by=person,
            accepted_at=timezone.now(),
        )
        colleague.take_in(person)
        colleague.save()

    def roles(self) -> list[tuple[str, LazyText]]:
        return list(ColleagueRole.choices)

    def get_absolute_url(self) -> str:
        return reverse("applications:access-request", args=[self.pk])

    @classmethod
    def waiting_for_coordinator(cls) -> models.QuerySet[ApplicationAccessRequest]:
        """Return the unanswered access requests that the coordinator must handle in the applicant's place.

        That is so if the applicant has not answered in time or has an inactive account. Only requests about open,
        submitted applications are included, because the coordinator does not see drafts.
        """
        applicant = User.objects.filter(pk=OuterRef("organisation__applicant"), is_active=True)
        under_way = Application.objects.open().filter(submitted_at__isnull=False)
        return cls.objects.filter(cls.late(Exists(applicant)), organisation__in=under_way)


class DraftEdit(models.Model):
    """A log entry that lists which fields of an application a user changed. The values are not stored.

    Edits by the same user that are less than `TOGETHER` apart share one entry.
    """

    TOGETHER = timedelta(minutes=30)

    application = models.ForeignKey(Application, models.CASCADE, related_name="edits")
    person = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, related_name="+")
    fields = ArrayField(models.CharField(max_length=40))
    at = models.DateTimeField(default=timezone.now)

    class Meta:
        ordering = ["-at"]

    def __str__(self) -> str:
        labels = []
        for name in self.fields:
            if name == "attachments":
                labels.append(_("attachments"))
            else:
                labels.append(str(get_forward_field(Application, name).verbose_name))
        return ", ".join(labels)

    @classmethod
    def note(cls, application: Application, person: User, fields: set[str]) -> None:
        """Log that the user changed these fields, extending the user's recent entry if there is one.

        The caller must hold the row lock on the application.
        """
        if not fields:
            return
        now = timezone.now()
        edit = application.edits.filter(person=person, at__gt=now - cls.TOGETHER).first()
        if edit is None:
            edit = cls(application=application, person=person, fields=[])
        edit.fields = sorted({*edit.fields, *fields})
        edit.at = now
        edit.save()
