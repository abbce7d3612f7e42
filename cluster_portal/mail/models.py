"""The outbox: every email is a row, written in the transaction that causes it and delivered after it.

Beside it what the mail needs to know about addresses and words: who wants which announcement, which addresses a
server refused for good, and the coordinator's own words for an email.
"""

import pghistory
from django.conf import settings
from django.core import signing
from django.db import models, transaction
from django.db.models import Exists, OuterRef
from django.db.models.functions import Cast, Concat, Lower
from django.urls import reverse
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.erased import is_erased
from cluster_portal.base.text.cleaning import AddressField
from cluster_portal.mail.kinds import KINDS
from cluster_portal.mail.limits import is_sending_limit

# Stands in a content for the link that takes its recipient off the list; each email puts its own in.
LEAVE_MARK = "https://leave.invalid/"
LEAVE_SALT = "cluster_portal.mail.leave"

# Kinds that several apps use: what a person wrote, a reminder of what was said before, and a test for the staff.
LETTER = "message"
REMINDER = "reminder"
TEST = "test"


class Announcement(models.TextChoices):
    """What a person may choose to receive or not; every other email concerns its recipient and always comes."""

    MEMBERS = "members", _("New members of the cluster")
    NEWS = "news", _("News of the cluster")
    MAILINGS = "mailings", _("The coordinator’s emails to members")


class Content(models.Model):
    """What an email says, shared by all its recipients of one language unless it has words for one alone; pruned when
    it is old and all is sent.
    """

    # Where a person wrote it: longer than that of the email's row, which stays when the text is gone.
    subject = models.CharField(_("subject"), max_length=250, blank=True, db_default="")
    text = models.TextField(_("text"))
    html = models.TextField(_("HTML"), blank=True)
    reply_to = AddressField(_("replies go to"), blank=True, db_default="")
    file = models.BinaryField(_("attached PDF"), null=True)
    file_name = models.CharField(_("file name"), max_length=100, blank=True, db_default="")
    created_at = models.DateTimeField(_("written at"), auto_now_add=True, db_index=True)

    class Meta:
        verbose_name = _("email content")
        verbose_name_plural = _("email contents")

    def __str__(self) -> str:
        return self.text[:60]

    @property
    def file_type(self) -> str:
        """A calendar's entry names its method there too, or mail programs do not act on it (RFC 6047, 2.4)."""
        if not self.file_name.endswith(".ics"):
            return "application/pdf"
        return "text/calendar; method=" + ("CANCEL" if b"\r\nMETHOD:CANCEL" in bytes(self.file or b"") else "PUBLISH")


def _of_same_topic_and_person() -> "OutgoingMailQuerySet":
    """A subquery for the emails that keep their order with the outer one. Only emails of a series keep an order."""
    mails = OutgoingMail.objects.exclude(series="").alias(address=Lower("to"))
    return mails.filter(topic=OuterRef("topic"), address=Lower(OuterRef("to")))


class OutgoingMailQuerySet(models.QuerySet):
    def recall(self) -> int:
        """Discard those that wait or have failed, because they no longer hold. Returns how many had not been sent.

        One that is being sent, or may have arrived, keeps its status but is never tried again.

        One statement, so that none slips through while it goes from one state to the other.
        """
        status = OutgoingMail.Status
        unsent = models.When(status__in=[status.QUEUED, status.FAILED], then=models.Value(status.DISCARDED))
        return self.exclude(status__in=[status.SENT, status.DISCARDED]).update(
            recalled=True, status=models.Case(unsent, default=models.F("status"))
        )

    def in_turn(self) -> "OutgoingMailQuerySet":
        """Leave out those that wait for an earlier email: a person gets the emails of one topic in their order."""
        status = OutgoingMail.Status
        earlier = _of_same_topic_and_person().filter(pk__lt=OuterRef("pk"), status__in=[status.QUEUED, status.SENDING])
        return self.filter(models.Q(series="") | ~Exists(earlier))

    def overtaken(self) -> "OutgoingMailQuerySet":
        """Those that would arrive after later news of their topic, and so must not be sent any more.

        A letter or a reminder reports no change, so it overtakes nothing. Nothing overtakes a letter.
        """
        status = OutgoingMail.Status
        gone = [status.SENDING, status.SENT, status.UNCERTAIN]
        later = _of_same_topic_and_person().filter(pk__gt=OuterRef("pk"), status__in=gone)
        return self.exclude(series="").exclude(kind=LETTER).filter(Exists(later.exclude(kind__in=[LETTER, REMINDER])))

    def take_back(self) -> int:
        """The name that `recall` had in version 1.0.0."""
        return self.recall()

    def free_keys(self) -> None:
        """Let these emails be queued again: their rows no longer count as the email of their occasion."""
        self.update(key=Concat(models.Value("taken back:"), Cast("pk", models.CharField())), occasion="")


class OutgoingMail(models.Model):
    """One email to one recipient. `delivery.py` alone moves it on from `queued`; people resend or discard by
    `outbox.py`.
    """

    class Status(models.TextChoices):
        QUEUED = "queued", _("queued")
        SENDING = "sending", _("being sent")
        SENT = "sent", _("sent")
        FAILED = "failed", _("failed")
        UNCERTAIN = "uncertain", _("uncertain")
        DISCARDED = "discarded", _("discarded")

    key = models.CharField(_("deduplication key"), max_length=400)
    # Queries find emails by the next four columns, never by the text of the key. `queue_mails` explains them.
    topic = models.CharField(_("concerns"), max_length=100, blank=True)
    occasion = models.CharField(_("occasion"), max_length=400, blank=True, default="", db_default="")
    series = models.CharField(_("series of emails"), max_length=100, blank=True, default="", db_default="")
    kind = models.CharField(_("kind of email"), max_length=100, blank=True, default="", db_default="")
    to = AddressField(_("recipient"))
    language = models.CharField(_("language"), max_length=2, choices=settings.LANGUAGES)
    subject = models.CharField(_("subject"), max_length=250)
    content = models.ForeignKey(Content, models.SET_NULL, null=True, related_name="mails", verbose_name=_("text"))
    announcement = models.CharField(_("announcement"), max_length=10, choices=Announcement, blank=True)
    confidential = models.BooleanField(_("confidential"), default=False)
    urgent = models.BooleanField(_("goes first"), default=False, db_default=False)
    message_id = models.CharField(_("identifier in the mail server’s log"), max_length=200)
    status = models.CharField(_("status"), max_length=10, choices=Status, default=Status.QUEUED)
    attempts = models.PositiveSmallIntegerField(_("attempts"), default=0)
    due_at = models.DateTimeField(_("due"))
    claim = models.UUIDField(_("claim"), null=True, blank=True, editable=False)
    claimed_at = models.DateTimeField(_("claimed"), null=True, blank=True)
    sent_at = models.DateTimeField(_("sent at"), null=True, blank=True)
    error = models.TextField(_("the server’s answer"), blank=True)
    recalled = models.BooleanField(_("withdrawn"), default=False, db_default=False, editable=False)
    created_at = models.DateTimeField(_("queued at"), auto_now_add=True)

    objects = OutgoingMailQuerySet.as_manager()

    class Meta:
        verbose_name = _("outgoing email")
        verbose_name_plural = _("outgoing emails")
        ordering = ["-id"]
        indexes = [
            models.Index(fields=["topic"], name="mail_topic"),
            models.Index(fields=["occasion"], name="mail_occasion"),
            models.Index(fields=["series"], name="mail_series"),
            models.Index(fields=["kind"], name="mail_kind"),
            models.Index(
                "topic", Lower("to"), condition=models.Q(status__in=["queued", "sending"]), name="mail_unsent_to"
            ),
            models.Index(fields=["-urgent", "due_at", "id"], condition=models.Q(status="queued"), name="mail_due"),
            models.Index(fields=["claimed_at"], condition=models.Q(status="sending"), name="mail_in_flight"),
            models.Index(
                fields=["status"], condition=models.Q(status__in=["failed", "uncertain"]), name="mail_trouble"
            ),
        ]
        constraints = [
            # The operator class serves earlier versions, which find a key by its beginning.
            models.UniqueConstraint(fields=["key"], name="mail_once", opclasses=["varchar_pattern_ops"]),
            models.CheckConstraint(
                condition=models.Q(status__in=["queued", "sending", "sent", "failed", "uncertain", "discarded"]),
                name="mail_status_known",
            ),
            models.CheckConstraint(
                condition=models.Q(status="sent", sent_at__isnull=False)
                | ~models.Q(status="sent") & models.Q(sent_at__isnull=True),
                name="mail_sent_has_time",
            ),
        ]

    def __str__(self) -> str:
        return f"{self.subject} → {self.recipient}"

    @property
    def recipient(self) -> str:
        """The address as people read it."""
        return gettext("erased address") if is_erased(self.to) else self.to

    @property
    def full_subject(self) -> str:
        """The subject as this recipient gets it, with what a person wrote there."""
        return (self.content.subject if self.content else "") or self.subject

    @property
    def text(self) -> str:
        """The plain text as this recipient gets it; empty once it was pruned or wiped."""
        return self.addressed(self.content.text) if self.content else ""

    @property
    def html(self) -> str:
        """The HTML as this recipient gets it; empty once it was pruned or wiped."""
        return self.addressed(self.content.html) if self.content else ""

    def addressed(self, words: str) -> str:
        """The words with this recipient's link to leave."""
        return words.replace(LEAVE_MARK, self.leave_url) if self.announcement else words

    @property
    def leave_url(self) -> str:
        """Where this recipient stops this announcement, without logging in; the address carries its own proof.

        It holds no time of signing: an email's text, HTML and headers name one address, whenever each is made.
        """
        chosen = [self.to.lower(), self.announcement, self.language]
        # Compressed where that is shorter: the header with the address is one line, of at most 998 octets.
        token = signing.Signer(salt=LEAVE_SALT).sign_object(chosen, compress=True)
        return settings.SITE_URL + reverse("mail-leave", args=[token])


class SubscriptionQuerySet(models.QuerySet):
    def refused(self, announcement: str) -> set[str]:
        """The lower-case addresses that do not want this announcement."""
        return set(self.filter(announcement=announcement, wanted=False).values_list("address", flat=True))

    def wanting(self, announcement: str) -> "SubscriptionQuerySet":
        """Those who asked for this announcement."""
        return self.filter(announcement=announcement, wanted=True).order_by("id")

    @transaction.atomic
    def choose(self, address: str, announcement: str, wanted: bool, language: str) -> None:
        """Remember that an address wants an announcement, or does not; the last word holds, for what waits as well."""
        if not wanted:
            OutgoingMail.objects.filter(announcement=announcement, to__iexact=address).recall()
        self.update_or_create(
            address=address.lower(), announcement=announcement, defaults={"wanted": wanted, "language": language}
        )

    @transaction.atomic
    def move(self, old: str, new: str) -> None:
        """Take along what a person chose under an earlier address; what the new one has chosen itself stands."""
        chosen = list(self.filter(address=new.lower()).values_list("announcement", flat=True))
        mine = self.filter(address=old.lower())
        mine.filter(announcement__in=chosen).delete()
        mine.update(address=new.lower())


class Subscription(models.Model):
    """Whether an address wants an announcement. Without a row, representatives hear of new members, nobody of news."""

    address = AddressField(_("email address"))
    announcement = models.CharField(_("announcement"), max_length=10, choices=Announcement)
    wanted = models.BooleanField(_("wanted"))
    language = models.CharField(_("language"), max_length=2, choices=settings.LANGUAGES)
    changed_at = models.DateTimeField(_("chosen at"), auto_now=True)

    objects = SubscriptionQuerySet.as_manager()

    class Meta:
        verbose_name = _("subscription")
        verbose_name_plural = _("subscriptions")
        ordering = ["address", "announcement"]
        constraints = [
            models.UniqueConstraint(fields=["address", "announcement"], name="subscription_once"),
            models.CheckConstraint(condition=models.Q(address=Lower("address")), name="subscription_lower_case"),
        ]

    def __str__(self) -> str:
        return f"{self.address}: {self.get_announcement_display()}"


class BadAddress(models.Model):
    """An address that a mail server refused for good; forgotten when a later mail is accepted."""

    address = AddressField(_("email address"), unique=True)
    answer = models.TextField(_("the server’s answer"))
    since = models.DateTimeField(_("since"), auto_now_add=True)

    class Meta:
        verbose_name = _("address that does not accept email")
        verbose_name_plural = _("addresses that do not accept email")
        ordering = ["-since"]
        constraints = [models.CheckConstraint(condition=models.Q(address=Lower("address")), name="bad_address_lower")]

    def __str__(self) -> str:
        return self.address


@pghistory.track(
    pghistory.InsertEvent(),
    pghistory.UpdateEvent(),
    pghistory.DeleteEvent(),
    fields=["template", "language", "subject", "text"],
    obj_field=pghistory.ObjForeignKey(related_name="events"),
    model_name="WordingEvent",
)
class Wording(models.Model):
    """The coordinator's words for one email in one language, in the place of the default ones."""

    template = models.CharField(_("mail"), max_length=100)
    language = models.CharField(_("language"), max_length=2, choices=settings.LANGUAGES)
    subject = models.CharField(_("subject"), max_length=200)
    text = models.TextField(_("text"))
    changed_at = models.DateTimeField(_("changed"), auto_now=True)
    changed_by = models.ForeignKey(
        settings.AUTH_USER_MODEL, models.SET_NULL, null=True, related_name="+", verbose_name=_("changed by")
    )

    class Meta:
        verbose_name = _("text of an email")
        verbose_name_plural = _("texts of the emails")
        constraints = [models.UniqueConstraint(fields=["template", "language"], name="wording_once")]

    def __str__(self) -> str:
        kind = KINDS.get(self.template)
        return f"{kind.title if kind else self.template} ({self.get_language_display()})"


class Pace(models.Model):
    """The one row that all workers share where MAIL_RATE is set: when the next email may go, and how many urgent ones
    went since another did.
    """

    next_at = models.DateTimeField()
    urgent_in_a_row = models.PositiveIntegerField(default=0)

    class Meta:
        verbose_name = verbose_name_plural = _("sending rate")

    def __str__(self) -> str:
        return self.next_at.isoformat()


class Stoppage(models.Model):
    """The one row that is there while the mail server takes nothing from us: why, since when, and how often
    we tried.
    """

    answer = models.TextField(_("the server’s answer"))
    tries = models.PositiveIntegerField(_("attempts"), default=1)
    since = models.DateTimeField(_("since"), auto_now_add=True)

    class Meta:
        verbose_name = verbose_name_plural = _("mail stopped")

    def __str__(self) -> str:
        return self.answer

    @property
    def is_sending_limit(self) -> bool:
        return is_sending_limit(self.answer)
