"""The desk step with which the coordinator writes to an event's participants or to those who answered a call."""

from hashlib import sha256

from django import forms
from django.db.models import QuerySet
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.steps import Step
from cluster_portal.mail.models import LETTER, OutgoingMail
from cluster_portal.mail.outbox import Recipient, queue_mails
from members.models import Mailing
from news.models import Post


class WriteToRespondents(Step):
    """The base class for steps that email a text written by the coordinator to a post's respondents."""

    button = _("Send the email")
    prompts = {"text": _("Write the text.")}

    text = forms.CharField(label=_("Text"), max_length=5000, widget=forms.Textarea(attrs={"rows": 8}))

    def send(self, recipients: list[Recipient], template: str, series: str) -> str:
        """Email the entered text to the recipients, and return the result message for the user.

        `template` is the kind of email, and `series` is the label shared by the emails about the event or call, such as
        "event:12". Nobody gets the same text twice in one day, however often the form is submitted.
        """
        post = self.record
        text = self.cleaned_data["text"]
        key = f"{series}:message:{timezone.localdate()}:{sha256(text.encode()).hexdigest()[:16]}"
        mails = OutgoingMail.objects.filter(occasion=key)
        before = mails.count()
        queue_mails(
            key=key,
            recipients=recipients,
            template=template,
            context={"post": post, "text": text},
            topic=post.topic,
            series=series,
            kind=LETTER,
        )
        count = mails.count() - before
        if count:
            return gettext("Emails being sent: %(count)d.") % {"count": count}
        return gettext("Nothing was sent: this text has no new recipients today.")


def mailings_about(post: Post) -> QuerySet[Mailing]:
    """Return the drafts and sent emails that staff have written to the post's participants or respondents."""
    return Mailing.objects.filter(about__in=[f"event:{post.pk}", f"call:{post.pk}"])
