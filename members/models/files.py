"""Files by which members come into the register and leave it."""

from django.conf import settings
from django.db import models
from django.db.models import CheckConstraint, Q
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.cleaning import LineField


class Upload(models.Model):
    """A file of members that somebody has given to the desk: it waits for that person alone, until it is imported or
    forgotten.
    """

    class State(models.TextChoices):
        MATCHING = "matching"  # the person says which column is which
        CHECKING = "checking"  # of version 1.0.0, as is "importing"
        CHECKED = "checked"
        IMPORTING = "importing"
        IMPORTED = "imported"

    person = models.OneToOneField(settings.AUTH_USER_MODEL, models.CASCADE, primary_key=True, related_name="+")
    name = LineField(max_length=200)
    encoding = models.CharField(max_length=20, blank=True)
    titles = models.JSONField()
    columns = models.JSONField()  # for each title the member's field, or an empty text
    rows = models.JSONField()  # each with its number and its cells
    state = models.CharField(max_length=10, choices=State)
    outcome = models.JSONField(default=dict)  # of checking
    changed_at = models.DateTimeField(auto_now=True, db_index=True)

    class Meta:
        constraints = [
            CheckConstraint(
                condition=Q(state__in=["matching", "checking", "checked", "importing", "imported"]),
                name="upload_state_known",
            )
        ]

    def __str__(self) -> str:
        return self.name

    @property
    def is_at_work(self) -> bool:
        """Whether the file waits for the task `take_up_uploads`, as files did in version 1.0.0."""
        return self.state in (Upload.State.CHECKING, Upload.State.IMPORTING)


class Transfer(models.Model):
    """That somebody brought members in by a file, or took data out: personal data leave the portal there."""

    class What(models.TextChoices):
        IMPORT = "import", _("members imported")
        MEMBERS = "members", _("members downloaded")
        PEOPLE = "people", _("people downloaded")

    at = models.DateTimeField(_("time"), auto_now_add=True)
    person = models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, related_name="+", verbose_name=_("person"))
    what = models.CharField(_("what"), max_length=10, choices=What)
    file = LineField(_("file"), max_length=200)
    rows = models.PositiveIntegerField(_("rows"))
    details = models.TextField(_("details"), blank=True)

    class Meta:
        verbose_name = _("import or download")
        verbose_name_plural = _("imports and downloads")
        ordering = ["-at", "-pk"]
        constraints = [CheckConstraint(condition=Q(what__in=["import", "members", "people"]), name="transfer_known")]

    def __str__(self) -> str:
        return self.file
