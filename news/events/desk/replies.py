"""The answers to an event's questions at the desk."""

from typing import Any

from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.saving import save_fields
from cluster_portal.desk.admin import parse_pk
from cluster_portal.desk.steps import Preview
from members.models import User
from news.events.desk.steps import EventStep, RegistrationStep
from news.events.privacy import last_day_of_replies
from news.models import Post, Registration
from news.questions.asking import RepliesForm
from news.questions.results import tally


def describe_retention_of_replies(post: Post) -> str:
    """Say until when the event's answers are kept, or return "" if it has no questions."""
    if not post.questions:
        return ""
    last_day = last_day_of_replies(post)
    if last_day < timezone.localdate():
        return gettext("The answers are no longer kept.")
    return gettext("The answers are kept until %(day)s.") % {"day": date_format(last_day)}


def replies_context(post: Post) -> dict[str, object]:
    """Return what the event's overview shows of the answers. The counts are left out while nobody has any."""
    if not post.questions:
        return {}
    answered = list(post.registrations.participants().exclude(replies={}))
    return {
        "replies_note": describe_retention_of_replies(post),
        "takes_replies": not EnterReplies.obstacle(post),
        "tallies": tally(post, answered) if answered else [],
    }


class EnterReplies(RepliesForm, RegistrationStep):
    title = _("Enter or change the answers")
    button = _("Save")
    log_message = gettext_noop("A participant’s answers were entered.")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.rows = self.record.registrations.listed().exclude(name="")
        row = self.rows.filter(pk=parse_pk(Registration, self.initial.get("who", ""))).first()
        # Without a row the step is refused, but its page still shows what was typed.
        self.ask(self.record, row.replies if row else None, may_skip=True)

    @classmethod
    def obstacle(cls, record: Post) -> str:
        if reason := EventStep.obstacle(record):
            return reason
        if not record.questions:
            return gettext("This event has no questions.")
        if last_day_of_replies(record) < timezone.localdate():
            return gettext("The answers are no longer kept.")
        return ""

    def preview(self) -> Preview:
        row = self.selected_registration(self.rows)
        sentences = [gettext("The answers are saved for %(name)s. Nobody is emailed.") % {"name": row}]
        if row.email:
            sentences.append(gettext("Whoever reads %(address)s can see them too.") % {"address": row.email})
        return Preview(sentences)

    def take(self, by: User) -> str:
        row = self.selected_registration(self.rows)
        save_fields(row, replies=self.replies())
        return gettext("The answers have been saved: %(name)s.") % {"name": row}
