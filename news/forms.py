"""What is filled in at the desk for a post: its texts, its picture and its files."""

import re
from typing import Any

from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.files.base import ContentFile
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.forms.editing import EditForm
from cluster_portal.base.uploads.attachments import size_limit
from cluster_portal.base.uploads.pictures import KeepsPicture
from members.organisation.forms import TagsField
from news.calls.checks import call_faults, is_closed_early
from news.documents import DocumentsField, as_choice, refuse_too_many
from news.events.checks import event_faults, stays_closed
from news.models import Document, Post
from news.pictures import keep_picture, put_into, refuse_missing, resize_upload
from news.text import refuse_foreign_pictures

EVENT_FIELDS = ("is_event", "starts_at", "ends_at", "venue", "online_url", "places", "last_day", "admits_guests")
CALL_FIELDS = ("is_call", "answer_by", "offers", "shares_answers")
LATER_FIELDS = ("is_closed_early", "outcome")  # of a call that has appeared
DAY_AND_TIME = _("Enter the day and time, for example, 2027-05-14 10:30.")
DATED = re.compile(r"\d{4}-\d\d-\d\d: ")


class PostForm(EditForm):
    """A post's texts, a picture that is put into them, and its files; its address may be left to the portal."""

    picture = forms.FileField(
        label=_("Picture"),
        required=False,
        widget=KeepsPicture(attrs={"accept": "image/jpeg,image/png,image/webp"}),
        help_text=_("It is put at the head of the text; if there is one already, at the end."),
    )
    picture_alt_lt = forms.CharField(
        label=_("What the picture shows"),
        max_length=200,
        required=False,
        help_text=_("Needed with a picture: it is read out to those who cannot see it."),
    )
    picture_alt_en = forms.CharField(label=_("What the picture shows (English)"), max_length=200, required=False)
    new_files = DocumentsField(label=_("Add files"), required=False)
    removed_files = forms.TypedMultipleChoiceField(
        label=_("Remove files"),
        help_text=_("Tick a file to remove it when you save."),
        required=False,
        coerce=int,
        widget=forms.CheckboxSelectMultiple,
    )
    offers = TagsField(
        label=_("Offers that it concerns"),
        required=False,
        help_text=_("Separate with commas. When you publish, the members that offer any of these are emailed."),
    )

    class Meta:
        model = Post
        fields = (
            "title_lt",
            "title_en",
            "summary_lt",
            "summary_en",
            "body_lt",
            "body_en",
            "corrections_lt",
            "corrections_en",
            "members_only",
            *EVENT_FIELDS,
            *CALL_FIELDS,
            *LATER_FIELDS,
            "member",
            "slug",  # last, for it locks the table
        )
        labels = {
            "title_lt": _("Title"),
            "summary_lt": _("Summary"),
            "body_lt": _("Text"),
            "is_event": _("People can come: an event with registration"),
            "is_call": _("Members can answer: a call for partners"),
            "is_closed_early": _("Close the call before its last day"),
        }
        widgets = {
            name: forms.Textarea(attrs={"rows": 3})
            for name in ("summary_lt", "summary_en", "corrections_lt", "corrections_en", "outcome")
        }
        help_texts = {
            "members_only": _(
                "Only members’ representatives see the post, its pictures and its files, after logging in."
            ),
            "is_closed_early": _("Another last day opens it again."),
            "shares_answers": _("They are told so before they answer. Answers that were given earlier stay private."),
            "outcome": _(
                "The joint project, bid or stand. Writing it closes the call; members read it there, and the reports"
                " list it. Leave it empty if nothing came of it."
            ),
            "venue": _("The address and the room. Leave it empty if the event is online only."),
            "online_url": _(
                "Shown only to those who have a place. If you add it later, they are emailed it when you save."
            ),
            "places": _("If left empty, there is no limit."),
            "last_day": _("If left empty, people can register until the event starts."),
            "admits_guests": _("Otherwise only members’ representatives can register, with their colleagues."),
            "summary_lt": _("Shown in lists and emails."),
            "slug": _("If left empty, it is made from the Lithuanian title."),
            "body_lt": _(
                "**bold**, [words](https://address), “## ” before a heading, “- ” or “1. ” before each line of a list."
            ),
            "body_en": _("Without an English text the English page shows the Lithuanian one and says so."),
            "corrections_lt": _(
                "What readers should know, one correction per line; shown below the text with its day."
            ),
        }

    prompts = {
        "title_lt": _("Enter the title in Lithuanian."),
        "body_lt": _("Enter the text in Lithuanian."),
        "starts_at": DAY_AND_TIME,
        "ends_at": DAY_AND_TIME,
    }

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["slug"].required = False
        for name in ("body_lt", "body_en"):
            self.fields[name].validators += [refuse_foreign_pictures, refuse_missing]
        self.fields["new_files"].help_text = gettext(
            "PDF, documents, workbooks or slides, up to %(size)s each. Whoever sees the post can open them."
        ) % {"size": size_limit()}
        self.fields["new_files"].widget.attrs |= {  # see `post.js`
            "data-bytes-max": settings.PICTURE_MAX_BYTES,
            "data-too-much": gettext(
                "At most %(max)d MB can be sent at a time. Choose fewer files, and add the rest after saving."
            )
            % {"max": settings.PICTURE_MAX_BYTES // 1024**2},
        }
        self.documents = self.instance.files()
        removed: Any = self.fields["removed_files"]
        removed.choices = [(one.pk, as_choice(one)) for one in self.documents]
        removed.valid_value = str.isdecimal  # what a colleague has removed meanwhile is no fault
        if not self.documents:
            del self.fields["removed_files"]

    def show_as_seen(self, stored: dict[str, Any]) -> None:
        """Saving a stale page again replaces the texts, but does not open what a colleague has closed meanwhile."""
        is_closed_meanwhile = stored["members_only"] and "members_only" in self.changed_meanwhile()
        super().show_as_seen(stored)
        if is_closed_meanwhile:
            data: Any = self.data
            data["members_only"] = "on"

    def clean_picture(self) -> ContentFile | None:
        if not self.cleaned_data["picture"]:
            return None
        picture = resize_upload(self.cleaned_data["picture"])
        self.fields["picture"].widget.keep(self.cleaned_data["picture"].name, picture)
        return picture

    def clean_slug(self) -> str:
        slug = self.cleaned_data["slug"]
        if slug and slug != self.instance.slug:
            lock_table(Post)  # two who choose it at once come one after the other
        return slug

    def clean(self) -> dict[str, Any]:
        cleaned = super().clean()
        self.check_picture(cleaned)
        self.check_kind(dict(cleaned))  # a fault takes its field out
        self.check_files(cleaned)
        if "is_closed_early" in cleaned:
            cleaned["is_closed_early"] = is_closed_early(cleaned, self.instance)
        cleaned |= {name: dated(cleaned[name]) for name in ("corrections_lt", "corrections_en") if name in cleaned}
        if not cleaned.get("slug") and "slug" not in self.errors:
            lock_table(Post)
            cleaned["slug"] = Post.free_slug(cleaned.get("title_lt", ""))
        if cleaned.get("body_en") and cleaned.get("corrections_lt") and not cleaned.get("corrections_en"):
            self.add_error("corrections_en", gettext("Write it in English as well: the post has an English text."))
        if self.instance.status == Post.Status.FOR_MEMBERS and not (cleaned["members_only"] or self.errors):
            self.ask_before_opening()
        if not self.errors and stays_closed(cleaned, self.instance):
            self.ask_about_last_day()
        return cleaned

    def check_kind(self, typed: dict[str, Any]) -> None:
        """What it says of its event or its call."""
        if typed["is_event"] and typed["is_call"]:
            return self.add_error("is_call", gettext("A post is either an event or a call. Untick one of the two."))
        for names, faults in ((EVENT_FIELDS, event_faults), (CALL_FIELDS, call_faults)):
            if self.errors.keys().isdisjoint(names):
                for name, fault in faults(typed, self.instance).items():
                    self.add_error(name, fault)

    def ask_before_opening(self) -> None:
        """What was public for a minute may have been copied, so the form comes back once."""
        words = gettext(
            "Not saved yet: “For members only” is unticked, so everyone would see this post and its files. If that is"
            " what you want, save again."
        )
        self.ask_once("asked", None, words)

    def ask_about_last_day(self) -> None:
        words = gettext(
            "This day has passed, so registration for the postponed event would stay closed. Choose a later day or "
            "clear the field. To keep registration closed, save again."
        )
        self.ask_once("asked_last_day", "last_day", words)

    def ask_once(self, question: str, field: str | None, words: str) -> None:
        """Refuse the form the first time only. The hidden field `seen` remembers which questions were asked."""
        asked = {name: True for name in self.fingerprints() if name.startswith("asked")}
        if question not in asked and "_preview" not in self.data:
            self.show_as_seen({**self.stored, **asked, question: True})
            self.add_error(field, words)

    def check_files(self, typed: dict[str, Any]) -> None:
        kept = [one for one in self.documents if one.pk not in typed.get("removed_files", [])]
        try:
            refuse_too_many(len(kept) + len(typed.get("new_files", [])))
        except ValidationError as refusal:
            self.add_error("new_files", refusal)

    def save_files(self) -> bool:
        """Once the post is saved; returns whether any came or went."""
        post, typed = self.instance, self.cleaned_data
        removed = [one for one in self.documents if one.pk in typed.get("removed_files", [])]
        for one in removed:
            one.delete()
        for file in typed["new_files"]:
            Document(post=post).keep(*file)
        return bool(removed or typed["new_files"])

    def check_picture(self, typed: dict[str, Any]) -> None:
        """A picture needs its description in each language of the post, and a description its picture."""
        if not typed.get("picture"):
            if typed.get("picture_alt_lt") and "picture" not in self.errors:
                self.add_error("picture", gettext("Choose a picture. If you need none, delete its description."))
            return
        if not typed.get("picture_alt_lt"):
            self.add_error("picture_alt_lt", gettext("Describe the picture."))
        if typed.get("body_en") and not typed.get("picture_alt_en"):
            self.add_error("picture_alt_en", gettext("Write it in English as well: the post has an English text."))

    def save(self, commit: bool = True) -> Post:
        """With the picture in its texts."""
        typed, post = self.cleaned_data, self.instance
        if typed.get("picture"):
            picture = keep_picture(typed["picture"], typed["picture_alt_lt"], typed["picture_alt_en"])
            post.body_lt = put_into(post.body_lt, picture, picture.alt_lt)
            post.body_en = post.body_en and put_into(post.body_en, picture, picture.alt_en)
        saved: Post = super().save(commit)
        return saved


def dated(text: str) -> str:
    """Each line of the text with a day before it: today's, unless it has one."""
    today = f"{timezone.localdate():%Y-%m-%d}: "
    lines = (line.strip() for line in text.splitlines())
    return "\n".join(line if DATED.match(line) else today + line for line in lines if line)
