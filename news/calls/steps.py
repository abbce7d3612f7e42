"""The coordinator's steps for a call and its answers."""

from typing import Any, cast

from django import forms
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.admin import parse_pk
from cluster_portal.desk.steps import Preview, Step, StepRefused
from cluster_portal.mail.models import Announcement
from members.models import Member, User
from members.reach import Reach
from news.audiences import Audience, reach_of
from news.calls import emails
from news.calls.answering import save_answer
from news.emails import send_post
from news.models import CallAnswer, Post
from news.models.answer import ANSWER_LENGTH
from news.permissions import may_email_all_members
from news.writing import WriteToRespondents


class CallStep(Step[Post]):
    """The base class of the steps that need a published call."""

    @classmethod
    def obstacle(cls, record: Post) -> str:
        """Return an error message unless the post is a published call for partners, or else an empty string."""
        if record.is_hidden or not record.is_call:
            return gettext("This post is not a published call.")
        return ""


class SendCall(CallStep):
    """Email the call to more members, for example when few have answered or more offers were added."""

    title = _("Email the call to more members")
    button = _("Send the email")
    template = "admin/members/emailing_step.html"
    prompts = {"to": _("Choose who gets it.")}

    to = forms.ChoiceField(label=_("Who gets it"), widget=forms.RadioSelect)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Build the form's choice of who gets the call: the members that offer what it seeks, or all members.

        Each option shows its number of recipients. An option without recipients is left out.
        """
        super().__init__(*args, **kwargs)
        choices = [
            ("matching", gettext("Members whose offers match (recipients: %(count)d)")),
            ("all", gettext("All members (recipients: %(count)d)")),
        ]
        field = cast(forms.ChoiceField, self.fields["to"])
        self.reach = {
            "matching": reach_of(self.record, self.record.matching_members()),
            "all": reach_of(self.record, Member.objects.public()),
        }
        counts = {name: len(reach.recipients) for name, reach in self.reach.items()}
        field.choices = [(name, label % {"count": counts[name]}) for name, label in choices if counts[name]]
        field.initial = "matching" if counts["matching"] else "all"

    def reaches(self) -> list[tuple[str, Reach]]:
        """Return two (caption, recipients) pairs for the confirmation page: the matching members, and all members.

        The matching members are those that offer something that the call seeks.
        """
        return [
            (gettext("Members whose offers match"), self.reach["matching"]),
            (gettext("All members"), self.reach["all"]),
        ]

    @classmethod
    def obstacle(cls, record: Post) -> str:
        """Return why the call cannot be emailed to more members, or an empty string if it can.

        The call must be published and open, and at least one person must still be due to get it.
        """
        if why := super().obstacle(record):
            return why
        if not record.takes_answers:
            return gettext("The call is closed.")
        everybody = reach_of(record, Member.objects.public())
        if everybody.recipients:
            return ""
        # With an obstacle the page shows nothing else, so this message has to give the reason for each member.
        reasons = [f"{why} {', '.join(map(str, members))}." for why, members in everybody.left_out.items()]
        return " ".join([gettext("Every member that can be emailed has got it already."), *reasons])

    def preview(self) -> Preview:
        """Explain on the confirmation page which representatives will be emailed the call."""
        return Preview([_("Every representative gets the call, unless they have opted out or have it already.")])

    def take(self, by: User) -> str:
        """Email the call to the chosen members, and return a message with the number of emails.

        Raise StepRefused if all members were chosen and the user `by` lacks the permission to email them all.
        """
        if self.cleaned_data["to"] == "all" and not may_email_all_members(by):
            raise StepRefused(gettext("Only a colleague who works on the members can email all of them."))
        people = self.reach[self.cleaned_data["to"]].recipients
        send_post(self.record, Audience(people, Announcement.MAILINGS))
        return gettext("Emails being sent: %(count)d.") % {"count": len(people)}


class AddAnswer(CallStep):
    """Record an answer that a member gave by phone or email. This also works after the deadline."""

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
        """Offer only the active members that have no current answer to the call."""
        super().__init__(*args, **kwargs)
        field = cast(forms.ModelChoiceField, self.fields["member"])
        field.queryset = Member.objects.public().exclude(pk__in=self.record.answers.standing().values("member"))

    def preview(self) -> Preview:
        """Explain on the confirmation page who will see the answer, and that nobody is emailed."""
        return Preview([_("The member’s representatives see the answer; other members do not. Nobody is emailed.")])

    def take(self, by: User) -> str:
        """Save the answer that the coordinator entered for the chosen member, and return the success message."""
        save_answer(self.record, self.cleaned_data["member"], self.cleaned_data["text"])
        return gettext("Saved.")


class RemoveAnswer(Step[Post]):
    """Delete the answer given by the query parameter `who`, if it was a mistake or its author asks for it."""

    title = _("Remove the answer")
    is_final = True
    from_address = ("who",)

    def answer(self) -> CallAnswer:
        """Return the answer named by the query parameter `who`. Raise StepRefused if it has been deleted."""
        found = self.record.answers.filter(pk=parse_pk(CallAnswer, self.initial.get("who", ""))).first()
        if found is None:
            raise StepRefused(gettext("This answer has been removed already."))
        return found

    def preview(self) -> Preview:
        """Warn on the confirmation page that the member's answer will be deleted for good."""
        message = gettext("The answer of “%(name)s” will be deleted, and nobody is emailed. This cannot be undone.")
        return Preview([message % {"name": self.answer()}])

    def take(self, by: User) -> str:
        """Delete the member's answer to the call without emailing anybody, and return the success message."""
        self.answer().delete()
        return gettext("The answer has been removed.")


class WriteToInterested(WriteToRespondents):
    title = _("Write to those who answered")
    template = "admin/members/emailing_step.html"

    @classmethod
    def obstacle(cls, record: Post) -> str:
        """Return an error message if nobody who answered the call can be emailed, or else an empty string."""
        if not emails.interested(record).recipients:
            return gettext("Nobody on the list has an email address.")
        return ""

    def reaches(self) -> list[tuple[str, Reach]]:
        """Return the recipients for the confirmation page to show: one person of each member that answered the call.

        The template takes a list of (caption, recipients) pairs. This step has a single pair, with an empty caption.
        """
        return [("", emails.interested(self.record))]

    def preview(self) -> Preview:
        """Describe the email to the members that answered the call, and list its recipients."""
        message = _(
            "The subject is the call’s title. Everybody gets an email of their own, with the text as you write it."
        )
        return Preview([message], emails.interested(self.record).recipients)

    def take(self, by: User) -> str:
        """Email the entered text to one person at each member that answered the call, and return the result message."""
        people = emails.interested(self.record).recipients
        return self.send(people, "news/emails/call_message", emails.key_of(self.record))


# Each key is the last segment of the step's URL.
STEPS: dict[str, type[Step]] = {
    "send-call": SendCall,
    "add-answer": AddAnswer,
    "remove-answer": RemoveAnswer,
    "write-to-interested": WriteToInterested,
}
