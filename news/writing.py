"""The coordinator's own words to those who have registered for an event or answered a call."""

from hashlib import sha256

from django import forms
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.steps import Step
from cluster_portal.mail.models import LETTER, OutgoingMail
from cluster_portal.mail.outbox import Recipient, queue_mails


class WriteToRespondents(Step):
    button = _("Send the email")
    prompts = {"text": _("Write the text.")}

    text = forms.CharField(label=_("Text"), max_length=5000, widget=forms.Textarea(attrs={"rows": 8}))

    def send(self, recipients: list[Recipient], template: str, series: str) -> str:
        """The same words go out once a day, however often the button is pressed. Returns what is said then."""
        post, text = self.record, self.cleaned_data["text"]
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
        if count := mails.count() - before:
            return gettext("Emails being sent: %(count)d.") % {"count": count}
        return gettext("Nothing was sent: this text has no new recipients today.")
