"""Forms for editing the texts of emails and for choosing which announcements to receive."""

from collections.abc import Mapping
from typing import Any

from django import forms
from django.contrib.auth.base_user import AbstractBaseUser
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.editing import EditForm, OptimisticLockForm
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.mail.editor import WORDING, WordingField
from cluster_portal.mail.kinds import EmailKind
from cluster_portal.mail.models import Announcement, Subscription, Wording
from cluster_portal.mail.words import Words, default_wording, wording_errors


class WordsForm(EditForm):
    """Edits the subject and text of one kind of email in one language, and validates their placeholders."""

    holds_unsaved = True
    prompts = {"subject": _("Enter the subject."), "text": _("Enter the text.")}

    class Meta:
        model = Wording
        fields = ("subject", "text")

    subject = forms.CharField(label=_("Subject"), max_length=200)

    def __init__(self, kind: EmailKind, language: str, data: Mapping[str, Any] | None = None) -> None:
        """Build the form for the subject and text of one kind of email in one language.

        It starts with the customised text if there is one, and otherwise with the default.
        """
        self.kind = kind
        changed = Wording.objects.filter(template=kind.template, language=language).select_related("changed_by").first()
        default = Wording(template=kind.template, language=language, **default_wording(kind, language)._asdict())
        super().__init__(data, instance=changed or default)
        self.fields["subject"].widget.attrs["lang"] = language
        self.fields["text"] = WordingField(kind, language, label=_("Text"))
        self.prompt_fields()

    def stored_in_words(self, name: str) -> str:
        if name == "text":
            return WORDING.strip_markup(self.stored[name])
        return super().stored_in_words(name)

    def clean(self) -> dict[str, Any]:
        """Add a form error for each misused placeholder or invalid link in the email's subject and text."""
        cleaned = super().clean()
        # Both fields are checked even if one of them is invalid, so that the user sees all errors at once.
        for fault in wording_errors(self.kind, cleaned.get("subject", ""), cleaned.get("text", "")):
            self.add_error(None, fault)
        return cleaned

    def last_editor(self) -> AbstractBaseUser | None:
        """Return the user who last changed this text, or None if that is unknown or the text is the default."""
        return self.instance.changed_by

    @property
    def subject_and_text(self) -> Words:
        """The submitted subject and text. The form must be valid."""
        return Words(self.cleaned_data["subject"], self.cleaned_data["text"].strip())


class DefaultWordsForm(OptimisticLockForm):
    """Confirms restoring an email's default text. It is rejected if the text changed after the page was opened."""

    stale = _("Somebody has changed the text since you opened this page. Look at it before you delete it.")


class AnnouncementsForm(Prompts, forms.Form):
    """Lets a user choose which announcements to receive at their email address."""

    announcements = forms.MultipleChoiceField(
        label=_("Announcements"),
        choices=lambda: [(one.value, one.full_label) for one in Announcement],
        widget=forms.CheckboxSelectMultiple,
        required=False,
        help_text=_("Decisions and questions that concern you are always sent."),
    )

    def __init__(self, address: str, *args: Any, **kwargs: Any) -> None:
        """Build the form with a checkbox for each category of optional email, ticked as chosen for `address`.

        A category for which this email address has made no choice is ticked, except for the news.
        """
        self.address = address.lower()
        super().__init__(*args, **kwargs)
        chosen = dict(Subscription.objects.filter(address=self.address).values_list("announcement", "wanted"))
        defaults = {Announcement.MEMBERS: True, Announcement.NEWS: False, Announcement.MAILINGS: True}
        self.fields["announcements"].initial = [name for name, default in defaults.items() if chosen.get(name, default)]

    def save(self, language: str) -> None:
        """Subscribe the form's email address to the ticked categories of email, and unsubscribe it from the others.

        `language` is stored as the language in which to send them.
        """
        for name in Announcement.values:
            wanted = name in self.cleaned_data["announcements"]
            Subscription.objects.choose(self.address, name, wanted, language)
