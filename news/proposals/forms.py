"""The form on which a member's person writes or corrects a proposal."""

import json
from dataclasses import replace
from datetime import timedelta
from functools import lru_cache
from html import unescape
from typing import Any, cast

from bs4 import BeautifulSoup
from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.files.uploadedfile import UploadedFile
from django.db.models import QuerySet
from django.http import QueryDict
from django.utils import timezone
from django.utils.datastructures import MultiValueDict
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.changes import get_forward_field, normalise_for_comparison
from cluster_portal.base.forms.editing import EditForm, hash_field_values
from cluster_portal.base.forms.editor import EditorField
from cluster_portal.base.requests.rate_limits import HOUR, count_and_check_limit
from cluster_portal.base.text.cleaning import clean_text
from cluster_portal.base.uploads.fields import check_uploads, set_outcome
from members.models import Member, User
from members.organisation.forms import TagsField
from news import text
from news.calls.desk.validation import call_field_errors
from news.desk.forms import DAY_AND_TIME, END_HINT
from news.events.desk.validation import event_field_errors
from news.models import Picture, Post, Proposal
from news.models.proposal import BODY_LENGTH
from news.pictures import PostPictureField

# The text is converted and rendered like that of a post. The toolbar fits a phone, and has no button for pictures.
_PROFILE = replace(text.FULL, tools=("bold", "italic", "bullets", "numbers", "link", "undo"), upload_url_name="")
# The suggested time for answers allows for a coordinator who comes to the desk once a week.
_TIME_TO_ANSWER = timedelta(days=30)
PICTURES_AN_HOUR = 20
# A browser shows all the words in these tags. They are the editor's, and those that people type without the editor.
_VISIBLE_TAGS = _PROFILE.converter.tags | {"thead", "b", "i", "u"}
_FIELDS_OF_KIND = {
    Proposal.Kind.EVENT: ("starts_at", "ends_at", "venue", "online_url", "places"),
    Proposal.Kind.CALL: ("answer_by", "offers"),
}


def check_picture_within_limit(files: MultiValueDict[str, UploadedFile], user: User) -> None:
    """Check the uploaded picture, if any. Call this before the transaction, because it counts against a rate limit."""
    upload = files.get("picture_file")
    if upload and not count_and_check_limit("proposed pictures", str(user.pk), amount=PICTURES_AN_HOUR, seconds=HOUR):
        message = gettext("You have sent many pictures in a short time. Try again in an hour, or do without a picture.")
        set_outcome(upload, ValidationError(message, code="too_many"))
    else:
        check_uploads(ProposalForm.base_fields, files)


def precompute_text_checks(data: QueryDict, stored: Proposal | None) -> None:
    """Render and check the form's texts before a lock is taken, so that the form finds the results cached."""
    texts = [_PROFILE.submitted_markdown(data, "body").strip(), data.get("picture_description", "").strip()]
    if stored:
        texts.append(stored.body)
    for markdown in texts:
        if len(markdown) <= BODY_LENGTH:
            _has_pictures(markdown)
            _has_hidden_words(markdown)


@lru_cache(maxsize=16)
def _has_pictures(markdown: str) -> bool:
    """Return whether the text shows a picture, or contains the file name of a stored one.

    Whoever may read a post may open every picture whose file name occurs in its text. The text is also searched as
    cleaned and as rendered, because saving it or editing it at the desk would turn a disguised name into a plain one.
    """
    html = _PROFILE.as_html(markdown)
    all_characters = BeautifulSoup(html, "html.parser").get_text()
    readings = [markdown, clean_text(unescape(markdown)), html, all_characters, _PROFILE.strip_markup(markdown)]
    return "<img" in html or bool(text.picture_names_in(readings))


@lru_cache(maxsize=16)
def _has_hidden_words(markdown: str) -> bool:
    """Return whether the text has HTML that could hide words from the coordinator who reviews it.

    A browser hides or folds the content of tags such as `rp` and `details`, but emails and link previews show it. A
    link's title appears only under the pointer.
    """
    tags = BeautifulSoup(_PROFILE.as_html(markdown), "html.parser").find_all()
    return any(tag.name not in _VISIBLE_TAGS or tag.has_attr("title") for tag in tags)


def _refuse_pictures(markdown: str) -> None:
    """Raise ValidationError if the text shows or names a picture."""
    if _has_pictures(markdown):
        message = gettext("Pictures and links to the portal’s pictures cannot go here. Use “Add a picture” instead.")
        raise ValidationError(message, code="picture")


class ProposalForm(EditForm):
    """News, an event or a partner search, with an optional picture. The fields of the other kinds are ignored.

    The instance must have its author and its language. Save it with `send_proposal`, not with the form's `save`.
    """

    kind = forms.ChoiceField(
        label=_("What would you like to publish?"), choices=Proposal.Kind.choices, widget=forms.RadioSelect
    )
    body = EditorField(label=_("Text"), profile=_PROFILE, max_length=BODY_LENGTH)
    offers = TagsField(
        label=_("What you are looking for (optional)"),
        required=False,
        help_text=_("Products or services, one to a line. Members that offer them see your search first."),
    )
    picture_file = PostPictureField(label=_("Picture"), required=False)
    picture_description = forms.CharField(
        label=_("What the picture shows"),
        max_length=200,
        required=False,
        help_text=_("Needed with a picture: it is read out to those who cannot see it."),
    )
    remove_picture = forms.BooleanField(label=_("Remove the picture"), required=False)

    class Meta:
        model = Proposal
        fields = (
            "member",
            "kind",
            "title",
            "body",
            "starts_at",
            "ends_at",
            "venue",
            "online_url",
            "places",
            "offers",
            "answer_by",
            "members_only",
        )
        labels = {
            "member": _("On behalf of which organisation?"),
            "online_url": _("Link to join online (optional)"),
            "places": _("Number of places (optional)"),
        }
        widgets = {
            "member": forms.RadioSelect,
            "starts_at": forms.DateTimeInput(format="%Y-%m-%dT%H:%M", attrs={"type": "datetime-local"}),
            "ends_at": forms.DateTimeInput(format="%Y-%m-%dT%H:%M", attrs={"type": "datetime-local"}),
            "answer_by": forms.DateInput(format="%Y-%m-%d", attrs={"type": "date"}),
        }
        help_texts = {
            "ends_at": END_HINT,
            "venue": _("The address and the room, or “online”."),
            "online_url": _(
                "Only the coordinator and those who have a place see it, so keep it out of the text. If you get it"
                " later, send it to the coordinator."
            ),
            "places": _("If left empty, there is no limit."),
            "members_only": _("Otherwise anybody can read the post."),
        }

    prompts = {
        "member": _("Choose the organisation."),
        "kind": _("Choose news, an event or a partner search."),
        "title": _("Enter the title."),
        "body": _("Enter the text."),
        "starts_at": DAY_AND_TIME,
        "ends_at": DAY_AND_TIME,
        "answer_by": _("Enter the last day to answer."),
    }

    def __init__(self, *args: Any, members: QuerySet[Member], **kwargs: Any) -> None:
        """Build the form for an author who acts for `members`."""
        super().__init__(*args, **kwargs)
        self.members = members
        self._limit_member_choices()
        if not self.instance.answer_by:
            self.initial["answer_by"] = timezone.localdate() + _TIME_TO_ANSWER
        if self.instance.picture:
            self.initial["picture_description"] = self.instance.picture.alt_lt
            self.stored["picture_description"] = self.instance.picture.alt_lt
        if self.instance.pk:
            # The page also shows whether the proposal has been returned, so a change of that makes it out of date.
            self.stored["returned_at"] = self.instance.returned_at
            self.initial["seen"] = json.dumps(hash_field_values(self.stored))
        megabytes = {"max": settings.PICTURE_MAX_BYTES // 1024**2}
        self.fields["picture_file"].help_text = gettext("JPEG, PNG, WebP or AVIF, up to %(max)d MB.") % megabytes

    def _limit_member_choices(self) -> None:
        """Limit the choice to the author's members, and hide it if there is only one.

        The choice stays visible if the page was filled in for a member that the author no longer acts for. Otherwise
        the text would be sent in the name of another member without a word.
        """
        field = cast(forms.ModelChoiceField, self.fields["member"])
        field.queryset = self.members
        if len(self.members) != 1:
            return
        only_pk = self.members[0].pk
        if self.data.get("member") in (None, "", str(only_pk)):
            self.initial["member"] = only_pk
            field.widget = forms.HiddenInput()
            field.required = False

    def clean_member(self) -> Member:
        return self.cleaned_data["member"] or self.members[0]

    def clean_body(self) -> str:
        """Return the text unless it has pictures or hidden words. A validator would also render an overlong text."""
        _refuse_pictures(self.cleaned_data["body"])
        if _has_hidden_words(self.cleaned_data["body"]):
            message = gettext("The text has formatting that cannot go here. Remove its HTML tags and links’ titles.")
            raise ValidationError(message, code="hidden")
        return self.cleaned_data["body"]

    def clean_picture_description(self) -> str:
        """Return the description unless it refers to a picture, since it becomes a part of the post's text."""
        _refuse_pictures(self.cleaned_data["picture_description"])
        return self.cleaned_data["picture_description"]

    def clean(self) -> dict[str, Any]:
        """Validate the picture and the fields of the chosen kind of post.

        If the coordinator returned the proposal after the page was opened, show the form again with the note. The next
        submission is then accepted.
        """
        self._clear_fields_of_other_kinds()
        for name, message in self._kind_specific_errors().items():
            if name not in self.errors:
                self.add_error(name, message)
        self._check_picture()
        if "returned_at" in self.changed_meanwhile():
            self.show_as_seen(self.stored)
            message = gettext(
                "The coordinator returned this proposal while you were editing it. Read the note, check your text and"
                " send it again."
            )
            raise ValidationError(message, code="returned")
        return super().clean()

    def _clear_fields_of_other_kinds(self) -> None:
        """Empty the fields that the page hides for the chosen kind, and drop their errors."""
        for kind, names in _FIELDS_OF_KIND.items():
            if kind == self.cleaned_data.get("kind"):
                continue
            for name in names:
                self.errors.pop(name, None)
                self.cleaned_data[name] = get_forward_field(Proposal, name).get_default()

    def _kind_specific_errors(self) -> dict[str, str]:
        """Return error messages by field name for the fields of an event or a partner search.

        The desk's rules for a new post apply. Unlike the coordinator, a member cannot record what is already past.
        """
        kind = self.cleaned_data.get("kind")
        faults = {}
        if kind == Proposal.Kind.EVENT:
            start = self.cleaned_data.get("starts_at")
            if start and start <= timezone.now():
                faults["starts_at"] = gettext("This time has passed. To tell of a past event, propose news instead.")
            # An event without a venue would be announced as an online one.
            if not self.cleaned_data.get("venue") and not self.cleaned_data.get("online_url"):
                faults["venue"] = gettext("Enter the venue.")
            times = {"starts_at": start, "ends_at": self.cleaned_data.get("ends_at")}
            registration = {"last_day": None, "admits_guests": False, "places": None}
            faults |= event_field_errors({**times, **registration}, Post())
        if kind == Proposal.Kind.CALL:
            day = self.cleaned_data.get("answer_by")
            if day and day < timezone.localdate():
                faults["answer_by"] = gettext("This day has passed. Choose a later one.")
            faults |= call_field_errors({"answer_by": day}, Post())
        return faults

    def _check_picture(self) -> None:
        if "picture_file" in self.errors or "picture_description" in self.errors:
            return
        has_picture = self._chosen_picture() is not None
        description = self.cleaned_data["picture_description"]
        if has_picture and not description:
            self.add_error("picture_description", gettext("Describe the picture."))
        if description and not has_picture and not self.cleaned_data["remove_picture"]:
            self.add_error("picture_file", gettext("Choose a picture. If you need none, delete its description."))

    def _chosen_picture(self) -> Picture | None:
        if self.cleaned_data["picture_file"]:
            return self.cleaned_data["picture_file"]
        if self.cleaned_data["remove_picture"]:
            return None
        return self.instance.picture

    def described_picture(self) -> Picture | None:
        """Return the picture that the valid form gives the proposal, with its description, without saving it."""
        picture = self._chosen_picture()
        if picture:
            picture.alt_lt = self.cleaned_data["picture_description"]
        return picture

    def is_picture_section_open(self) -> bool:
        """Return whether the page unfolds the fields of the picture, because they have content or errors."""
        return bool(self.instance.picture or self["picture_file"].data or self["picture_description"].value())

    def changed_meanwhile(self) -> list[str]:
        """Leave out the changes that this form would make too, so that a double press is not taken for a conflict."""
        # Sending a proposal always makes it wait again.
        sent = {**self.cleaned_data, "returned_at": None}
        return [
            name
            for name in super().changed_meanwhile()
            if normalise_for_comparison(sent.get(name)) != self.stored[name]
        ]

    def stored_in_words(self, name: str) -> str:
        if name == "picture_description":
            return str(self.stored[name])
        return super().stored_in_words(name)

    def last_editor(self) -> User:
        """Return the author, because nobody else can change a proposal's content."""
        return self.instance.author
