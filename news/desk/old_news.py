"""The step that publishes old news under its real date.

The usual step refuses a past day, which may mean either old news or a typo. This one has no way to send an email.
"""

from datetime import date
from typing import Any

from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import day_until_now
from cluster_portal.base.forms.date_picker import DatePickerField
from cluster_portal.desk.steps import Preview, Step
from members.models import User
from news import publishing
from news.desk.publishing_steps import PublishStep, describe_audience, fingerprint_posts
from news.models import Post
from news.proposals.emails import has_author_to_notify


class PublishOldNews(Step[Post]):
    """Publish a draft or a scheduled post under a past date, and email nobody."""

    title = _("Publish with a past date")
    log_message = gettext_noop("Published with a past date.")
    stale = PublishStep.stale
    prompts = {"day": _("Enter the day, for example, 2026-01-31.")}

    day = DatePickerField(label=_("The post’s real date"), validators=[day_until_now])

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Propose an event's own day."""
        super().__init__(*args, **kwargs)
        if self.record.is_event:
            self.initial["day"] = timezone.localdate(self.record.starts_at)

    @classmethod
    def obstacle(cls, record: Post) -> str:
        """Refuse a post that has appeared or has no date, and one about which somebody still has to be emailed."""
        if not record.is_hidden:
            return gettext("It is published already.")
        if record.is_survey:
            return gettext("A survey cannot be published with a past date.")
        if not record.kind.is_news:
            return gettext("A page has no date.")
        if record.is_ahead or record.takes_answers:
            return gettext("A coming event or an open partner search cannot be published with a past date.")
        if has_author_to_notify(record):
            return gettext("The person who proposed this post is waiting for an email, so publish it in the usual way.")
        return ""

    def state(self) -> str:
        """Return a fingerprint of the post, to detect a colleague's edit while the page is open."""
        return fingerprint_posts([self.record])

    def preview(self) -> Preview:
        return Preview(
            [
                gettext("It appears at once, with the date that you enter. Nobody is emailed."),
                describe_audience(self.record),
                gettext("To correct the date later, unpublish the post and publish it again in this way."),
            ]
        )

    def take(self, by: User) -> str:
        day: date = self.cleaned_data["day"]
        publishing.publish_old_news(Post.objects.filter(pk=self.record.pk), day)
        return gettext("Published with the date %(day)s. Nobody is emailed.") % {"day": date_format(day)}
