"""The coordinator's steps with a call and its answers."""

from typing import Any

from django import forms
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.admin import key_of
from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.desk.steps import Preview, Step, StepRefused
from cluster_portal.mail.models import Announcement
from cluster_portal.mail.outbox import Recipient
from members.models import Member, User
from news.calls import emails
from news.calls.answering import give
from news.emails import invitation_key, invite, not_yet_told, one_of_each
from news.models import CallAnswer, Post
from news.models.answer import ANSWER_LENGTH
from news.writing import WriteToRespondents


class CallStep(Step):
    record: Post

    @classmethod
    def obstacle(cls, record: Post) -> str:
        return gettext("This post is not a published call.") if record.is_hidden or not record.is_call else ""


class SendCall(CallStep):
    """When few have answered, or the call names more offers now."""

    title = _("Email the call to more members")
    button = _("Send the email")
    prompts = {"to": _("Choose who gets it.")}

    to = forms.ChoiceField(label=_("Who gets it"), widget=forms.RadioSelect)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        choices = [
            ("matching", gettext("Members whose offers match (recipients: %(count)d)")),
            ("all", gettext("All members (recipients: %(count)d)")),
        ]
        field: Any = self.fields["to"]
        counts = {name: len(self.recipients(self.record, name)) for name, _words in choices}
        field.choices = [(name, words % {"count": counts[name]}) for name, words in choices if counts[name]]
        field.initial = "matching" if counts["matching"] else "all"

    @staticmethod
    def recipients(post: Post, to: str) -> list[Recipient]:
        members = post.matching_members() if to == "matching" else Member.objects.public()
        return not_yet_told(invitation_key(post), one_of_each(members.exclude(call_answers__post=post)).recipients)

    @classmethod
    def obstacle(cls, record: Post) -> str:
        if why := super().obstacle(record):
            return why
        if not record.takes_answers:
            return gettext("The call is closed.")
        return "" if cls.recipients(record, "all") else gettext("Every member that can be emailed has got it already.")

    def preview(self) -> Preview:
        return Preview(
            [_("One person of each member gets the call. Those who have it already, or have answered, are left out.")]
        )

    def take(self, by: User) -> str:
        if self.cleaned_data["to"] == "all" and not works_on(by, DeskArea.MEMBERS):
            raise StepRefused(gettext("Only a colleague who works on the members can email all of them."))
        people = self.recipients(self.record, self.cleaned_data["to"])
        invite(self.record, people, Announcement.MAILINGS)
        return gettext("Emails being sent: %(count)d.") % {"count": len(people)}


class AddAnswer(CallStep):
    """Of a member that has telephoned or written, after the last day too."""

    title = _("Add an answer")
    button = _("Add to the list")
    prompts = {"member": _("Choose the member.")}

    member = forms.ModelChoiceField(
        Member.objects.none(),
        label=_("Member"),
        error_messages={"invalid_choice": _("This member has answered in the meantime, or has left.")},
    )
    text = forms.CharField(
        label=_("Their answer (optional)"),
        max_length=ANSWER_LENGTH,
        required=False,
        widget=forms.Textarea(attrs={"rows": 3}),
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        field: Any = self.fields["member"]
        field.queryset = Member.objects.public().exclude(pk__in=self.record.answers.standing().values("member"))

    def preview(self) -> Preview:
        return Preview([_("The member’s representatives see the answer; other members do not. Nobody is emailed.")])

    def take(self, by: User) -> str:
        give(self.record, self.cleaned_data["member"], self.cleaned_data["text"])
        return gettext("Saved.")


class RemoveAnswer(Step):
    """One that was added by mistake, or whose writer asks for it. The address names `who`."""

    title = _("Remove the answer")
    is_final = True
    from_address = ("who",)

    def answer(self) -> CallAnswer:
        found = self.record.answers.filter(pk=key_of(CallAnswer, self.initial.get("who", ""))).first()
        if found is None:
            raise StepRefused(gettext("This answer has been removed already."))
        return found

    def preview(self) -> Preview:
        words = gettext("The answer of “%(name)s” will be deleted, and nobody is emailed. This cannot be undone.")
        return Preview([words % {"name": self.answer()}])

    def take(self, by: User) -> str:
        self.answer().delete()
        return gettext("The answer has been removed.")


class WriteToInterested(WriteToRespondents):
    title = _("Write to those who answered")

    @classmethod
    def obstacle(cls, record: Post) -> str:
        return "" if emails.interested(record) else gettext("Nobody on the list has an email address.")

    def preview(self) -> Preview:
        words = _(
            "The subject is the call’s title. Everybody gets an email of their own, with the text as you write it."
        )
        people = emails.interested(self.record)
        members = self.record.answers.standing().values_list("member__name", flat=True)
        left_out = ", ".join(name for name in members if name not in {to.name for to in people})
        nobody = [gettext("These get no email of their own: %(names)s") % {"names": left_out}] if left_out else []
        return Preview([words, *nobody], people)

    def take(self, by: User) -> str:
        return self.send(emails.interested(self.record), "news/emails/call_message", emails.key_of(self.record))


# By the last part of their addresses
STEPS: dict[str, type[Step]] = {
    "send-call": SendCall,
    "add-answer": AddAnswer,
    "remove-answer": RemoveAnswer,
    "write-to-interested": WriteToInterested,
}
