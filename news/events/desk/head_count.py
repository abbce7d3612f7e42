"""The step that records how many people came to an event whose list of names is missing or incomplete."""

from django import forms
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.counts import CountFormField
from cluster_portal.base.saving import save_fields
from members.models import User
from news.events.desk import door
from news.events.desk.steps import EventStep
from news.models import Post

HEAD_COUNT_MAX = 100_000


class EnterHeadCount(EventStep):
    """Enter, correct or remove the head count of an event that is over."""

    title = _("Enter the head count")
    log_message = gettext_noop("The head count was changed.")
    button = _("Save")
    initial_from_record = ("head_count",)
    will_do = [
        _("The yearly report counts this many participants. Nobody is emailed."),
        _("A member counts as having come only if somebody from it is marked as present."),
    ]

    head_count = CountFormField(
        label=_("How many people came in all?"),
        help_text=_("Include those who are marked as present. Leave it empty to count only them."),
        required=False,
        min_value=1,
        max_value=HEAD_COUNT_MAX,
    )

    @classmethod
    def obstacle(cls, record: Post) -> str:
        if obstacle := super().obstacle(record):
            return obstacle
        if not record.is_over:
            return gettext("The event is not over yet.")
        return ""

    def state(self) -> str:
        """Return the stored number, so that a colleague's is not overwritten unseen."""
        return str(self.record.head_count)

    def why_stale(self) -> str:
        if self.record.head_count is None:
            return super().why_stale()
        message = gettext("The number %(count)d has been saved in the meantime. Save again to replace it.")
        return message % {"count": self.record.head_count}

    def clean_head_count(self) -> int | None:
        count: int | None = self.cleaned_data["head_count"]
        present = door.count_attendance(self.record).present
        if count is not None and count < present:
            message = gettext("Marked as present: %(count)d. Enter at least that many.")
            raise forms.ValidationError(message % {"count": present})
        return count

    def take(self, by: User) -> str:
        """Save the number, which the post's history records."""
        save_fields(self.record, head_count=self.cleaned_data["head_count"])
        if self.record.head_count is None:
            return gettext("Only those who are marked as present are counted.")
        return gettext("The head count has been saved.")
