"""Emails that the coordinator writes."""

from django.conf import settings
from django.contrib.postgres.fields import ArrayField
from django.db import models
from django.db.models import CheckConstraint, Q
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.editor import FormattedField
from cluster_portal.base.text.cleaning import LineField
from cluster_portal.mail.labels import Label
from cluster_portal.mail.models import TEST, MailFile, OutgoingMail, OutgoingMailQuerySet
from members.models.member import Representative

# An email to members that was written from an event's page is `about` this name, a colon and the event's primary key.
MEMBERS_OF_EVENT = "event-members"
TO_MEMBERS = Q(about="") | Q(about__startswith=Label.prefix(MEMBERS_OF_EVENT))


class Mailing(models.Model):
    """An email that the coordinator writes. It is a draft until it is sent, and then a record of what was sent.

    It goes to `members`, to those who responded to the event or call that it is `about`, or to the readers of the
    newsletter. See `addressees.py`.
    """

    class Untranslated(models.TextChoices):
        """What to send to recipients in whose language the mailing has no text."""

        OTHER = "other", _("send them the text in the other language")
        NOTHING = "nothing", _("send them nothing")

    # This is a label such as "event:12", because this package does not know posts. It is empty if no post is concerned.
    about = models.CharField(_("concerns"), max_length=100, blank=True, default="", db_default="", db_index=True)
    # These name the chosen groups of an event's participants, such as "attended", or a newsletter's lists.
    groups = ArrayField(
        models.CharField(max_length=20), verbose_name=_("to whom"), default=list, db_default=[], blank=True
    )
    # These are a newsletter's posts.
    post_pks = ArrayField(
        models.BigIntegerField(), verbose_name=_("news posts"), default=list, db_default=[], blank=True
    )
    members = models.ManyToManyField("members.Member", related_name="+", verbose_name=_("members"))
    # These are the `members` of which nobody was sent the email.
    missed_members = models.ManyToManyField("members.Member", related_name="+", verbose_name=_("members left out"))
    roles = ArrayField(
        models.CharField(max_length=8, choices=Representative.Role),
        verbose_name=_("to which representatives"),
        default=list,
    )
    subject_lt = LineField(_("subject (Lithuanian)"), max_length=200, blank=True)
    text_lt = FormattedField(_("text (Lithuanian)"), max_length=20000, blank=True)
    subject_en = LineField(_("subject (English)"), max_length=200, blank=True)
    text_en = FormattedField(_("text (English)"), max_length=20000, blank=True)
    untranslated = models.CharField(
        _("whoever reads the other language"), max_length=10, choices=Untranslated, blank=True
    )
    duty = LineField(_("why nobody can refuse it"), max_length=200, blank=True)
    files = models.ManyToManyField(MailFile, related_name="mailings", verbose_name=_("files"))
    author = models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, related_name="+", verbose_name=_("author"))
    created_at = models.DateTimeField(_("created"), auto_now_add=True)
    sent_at = models.DateTimeField(_("sent at"), null=True, editable=False)
    sent_by = models.ForeignKey(
        settings.AUTH_USER_MODEL, models.PROTECT, null=True, editable=False, related_name="+", verbose_name=_("sent by")
    )

    class Meta:
        verbose_name = _("written email")
        verbose_name_plural = _("written emails")
        ordering = ["-created_at", "-pk"]
        constraints = [
            CheckConstraint(
                condition=Q(sent_at=None, sent_by=None) | Q(sent_at__isnull=False, sent_by__isnull=False),
                name="mailing_sent_by_somebody",
            )
        ]

    def __str__(self) -> str:
        return self.subject_lt or self.subject_en or str(_("Without a subject"))

    def get_absolute_url(self) -> str:
        """Return the URL of the desk's page that previews the draft, or shows what became of the sent email."""
        return reverse("admin:members_mailing_send", args=[self.pk])

    @property
    def topic(self) -> str:
        """Return the label, such as "mailing:12", that marks this mailing's emails in the queue of outgoing email."""
        return Label.of("mailing", self.pk)

    @property
    def is_to_members(self) -> bool:
        """Return whether the mailing goes to its `members`. `TO_MEMBERS` is the same condition for a query."""
        return Label(self.about).name in ("", MEMBERS_OF_EVENT)

    @property
    def languages(self) -> list[str]:
        """Return the codes of the languages in which the mailing has a text."""
        return [language for language in ("lt", "en") if getattr(self, f"text_{language}")]

    def mails(self) -> OutgoingMailQuerySet:
        """Return the outbox's emails of this mailing, without tests.

        An email about a post has the post's topic, and a post that was emailed to all members has the post's occasion.
        """
        return OutgoingMail.objects.filter(Q(topic=self.topic) | Q(occasion=self.topic)).exclude(kind=TEST)
