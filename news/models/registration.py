"""Registrations for events."""

import pgtrigger
from django.conf import settings
from django.db import models
from django.db.models import CheckConstraint, Q, UniqueConstraint
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.cleaning import AddressField, LineField
from members.models import Member, User
from news.models.questions import RepliesField

NAME_LENGTH = 100


class RegistrationQuerySet(models.QuerySet["Registration"]):
    def active(self) -> RegistrationQuerySet:
        """Return the registrations that have a confirmed place or are on the waiting list."""
        return self.filter(status__in=[Registration.State.COMING, Registration.State.WAITING])

    def coming(self) -> RegistrationQuerySet:
        """Return the registrations that have a confirmed place."""
        return self.filter(status=Registration.State.COMING)

    def waiting(self) -> RegistrationQuerySet:
        return self.filter(status=Registration.State.WAITING)

    def participants(self) -> RegistrationQuerySet:
        """Return the registrations of the people who have a place, and of those who attended without one."""
        return self.listed().exclude(status=Registration.State.WAITING, attended=False)

    def listed(self) -> RegistrationQuerySet:
        """Return all registrations that have not been cancelled."""
        return self.exclude(status=Registration.State.CANCELLED)


class Registration(models.Model):
    """One person's registration for one event.

    Colleagues share the email address of the person who registered them. Only `news/events/registering.py` changes the
    status. The waiting list is ordered by primary key, so a person who cancels and registers again gets a new row.

    A registration belongs to an email address, because most participants have no account.
    """

    class State(models.TextChoices):
        COMING = "coming", _("place confirmed")
        WAITING = "waiting", _("on the waiting list")
        CANCELLED = "cancelled", _("cancelled registration")
        WALK_IN = "walk_in", _("came without registering")

    post = models.ForeignKey("news.Post", models.CASCADE, related_name="registrations", verbose_name=_("event"))
    # The name is empty once the personal data have been erased.
    name = LineField(_("first and last name"), max_length=NAME_LENGTH, blank=True)
    # Stored in lower case. It is optional because the coordinator may register somebody without knowing it.
    email = AddressField(_("email address"), blank=True)
    # The account that made the registration, if it was logged in.
    account = models.ForeignKey(User, models.SET_NULL, null=True, editable=False, related_name="+")
    language = models.CharField(_("language"), max_length=2, choices=settings.LANGUAGES)
    member = models.ForeignKey(
        Member, models.SET_NULL, null=True, blank=True, related_name="registrations", verbose_name=_("member")
    )
    # The organisation that a guest has entered.
    organisation = LineField(_("organisation"), max_length=200, blank=True)
    replies = RepliesField(_("answers"), default=dict, db_default={}, blank=True)
    status = models.CharField(_("status"), max_length=10, choices=State, default=State.WAITING)
    attended = models.BooleanField(_("attended"), default=False)
    created_at = models.DateTimeField(_("registered"), default=timezone.now)
    # When the status last changed.
    changed_at = models.DateTimeField(_("changed"), default=timezone.now)

    objects = RegistrationQuerySet.as_manager()

    class Meta:
        verbose_name = _("registration for an event")
        verbose_name_plural = _("registrations for events")
        ordering = ["pk"]
        constraints = [
            CheckConstraint(
                condition=Q(status__in=["coming", "waiting", "cancelled", "walk_in"]), name="registration_status_known"
            ),
            UniqueConstraint(
                fields=["post", "email", "name"],
                condition=~Q(status="cancelled") & ~Q(email=""),
                name="registered_once",
            ),
        ]
        triggers = [
            pgtrigger.Trigger(
                name="no_place_twice",
                when=pgtrigger.After,
                operation=pgtrigger.Insert | pgtrigger.UpdateOf("status", "post_id"),
                condition=pgtrigger.Q(new__status="coming"),
                declare=[("most", "integer")],
                func="""
                    -- The lock comes first: the count then sees what its last holder did.
                    SELECT places INTO most FROM news_post WHERE id = NEW.post_id FOR NO KEY UPDATE;
                    IF most < (SELECT count(*) FROM news_registration WHERE post_id = NEW.post_id AND status = 'coming') THEN
                        RAISE check_violation USING MESSAGE = 'the event is full', CONSTRAINT = 'no_place_twice';
                    END IF;
                    RETURN NULL;
                """,  # noqa: E501
            )
        ]

    def __str__(self) -> str:
        return self.name or gettext("Name erased")

    @property
    def has_place(self) -> bool:
        """Return whether the person has a confirmed place, or was added as present after the event began."""
        return self.status in (self.State.COMING, self.State.WALK_IN)

    @property
    def comes_from(self) -> str:
        """Return the person's organisation: the member's name, or the name that a guest entered."""
        return self.member.name if self.member else self.organisation

    @property
    def replies_in_words(self) -> list[tuple[str, str]]:
        """Return each answered question with its reply, in the post's order and the current language."""
        answered = [question for question in self.post.asked if question.label_lt in self.replies]
        return [(question.label, question.reply_in_words(self.replies)) for question in answered]

    @property
    def unanswered_count(self) -> int:
        return sum(question.is_required and question.label_lt not in self.replies for question in self.post.asked)
