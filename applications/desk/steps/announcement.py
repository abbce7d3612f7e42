"""The part of the admission's form in which the coordinator corrects what will be published."""

from collections.abc import Mapping
from dataclasses import asdict
from typing import cast

from django import forms
from django.core.files.uploadedfile import UploadedFile
from django.utils.datastructures import MultiValueDict
from django.utils.html import format_html
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.models import Application, Attachment
from applications.workflow import admission
from cluster_portal.base.forms.groups import FieldGroup, fields_named
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.forms.textarea import textarea_field
from cluster_portal.base.forms.wrapped_line import WrappedLineField
from cluster_portal.base.uploads.pictures import REFUSALS, KeepsPicture
from members.organisation.logo import LOGO_HINT, LogoField, as_logo_file, resize_to_png
from news.new_member_post import AnnouncementTexts, new_member_post_titles

OF_MEMBER = ("name", "legal_name", "address", "summary_lt", "summary_en")
TITLES = ("title_lt", "title_en")
WORDS = ("quotation_lt", "speaker_lt", "closing_lt", "quotation_en", "speaker_en", "closing_en")
CLOSING_HINT = _("They end the post in this language as you type them, so say who is speaking.")


class _PictureChoice(forms.ModelChoiceField):
    def label_from_instance(self, picture: Attachment) -> str:
        url = picture.get_absolute_url()
        return format_html('{} <img class="attached-picture" src="{}" alt="" loading="lazy">', picture.name, url)


class AnnouncementForm(Prompts, forms.Form):
    """Optional corrections of the new member and its post. A text that is not posted at all stays as proposed."""

    attached_logo = _PictureChoice(
        Attachment.objects.none(),
        label=_("Attached picture"),
        required=False,
        blank=True,
        empty_label=_("None of them"),
        widget=forms.RadioSelect,
    )
    logo = LogoField(label=_("Upload a logo"), help_text=LOGO_HINT, required=False, widget=KeepsPicture)
    name = WrappedLineField(_("name"), 120, rows=1)
    legal_name = WrappedLineField(_("full legal name"), 200, rows=1)
    address = WrappedLineField(_("address"), 200, rows=1)
    summary_lt = WrappedLineField(_("summary (Lithuanian)"), 200)
    summary_en = WrappedLineField(_("summary (English)"), 200)
    title_lt = WrappedLineField(_("Post’s title (Lithuanian)"), 200)
    title_en = WrappedLineField(_("Post’s title (English)"), 200)
    quotation_lt = WrappedLineField(_("Quotation (Lithuanian)"), 600, rows=3)
    quotation_en = WrappedLineField(_("Quotation (English)"), 600, rows=3)
    speaker_lt = WrappedLineField(_("Who says it (Lithuanian)"), 200, rows=1)
    speaker_en = WrappedLineField(_("Who says it (English)"), 200, rows=1)
    closing_lt = textarea_field(_("Your own words (Lithuanian)"), CLOSING_HINT, max_length=2000, rows=3, required=False)
    closing_en = textarea_field(_("Your own words (English)"), CLOSING_HINT, max_length=2000, rows=3, required=False)

    def __init__(
        self, application: Application, data: Mapping[str, object] | None, files: MultiValueDict[str, UploadedFile]
    ) -> None:
        """Bind the form to the proposed values, overlaid with the posted `data` if there are any."""
        self.application = application
        member = admission.build_unsaved_member(application)
        self.values = {name: getattr(member, name) for name in OF_MEMBER} | asdict(
            admission.proposed_texts(application)
        )
        pictures = application.submitted_files.filter(content_type__startswith="image/", question=None)
        if logo := application.logo_file:
            self.values["attached_logo"] = logo.pk
        if data is not None:
            self.values.update(data.items())
        elif named_logo := pictures.filter(name__iregex=r"(^|[^a-z])logo").last():
            # Any other picture could be a private one, such as a photograph of the signed letter.
            self.values.setdefault("attached_logo", named_logo.pk)
        super().__init__(self.values, files)
        self.fields["name"].required = True
        if pictures:
            cast(forms.ModelChoiceField, self.fields["attached_logo"]).queryset = pictures
        else:
            del self.fields["attached_logo"]

    def clean(self) -> None:
        cleaned = self.cleaned_data
        if cleaned.get("attached_logo") and not cleaned.get("logo"):
            try:
                with cleaned["attached_logo"].file.open() as picture:
                    # The applicant's own logo was resized when it was uploaded.
                    if cleaned["attached_logo"].role == Attachment.Role.LOGO:
                        cleaned["logo"] = as_logo_file(picture.read())
                    else:
                        cleaned["logo"] = resize_to_png(picture)
            except forms.ValidationError as error:
                self.add_error("attached_logo", error)
            except FileNotFoundError:
                self.add_error("attached_logo", REFUSALS["picture"])
        for language in ("lt", "en"):
            if cleaned.get(f"quotation_{language}") and not (cleaned.get("speaker_lt") or cleaned.get("speaker_en")):
                self.add_error(f"speaker_{language}", gettext("Enter who says the sentence for the announcement."))
        self._renew_untouched_titles()

    def _renew_untouched_titles(self) -> None:
        """Let the titles follow a corrected name, unless they differ from those that the page proposed."""
        member = admission.build_unsaved_member(self.application, self.corrections())
        for name, usual in zip(TITLES, new_member_post_titles(member), strict=True):
            if self.cleaned_data.get(name) in ("", self.values.get(f"usual_{name}")):
                self.cleaned_data[name] = ""
                self.values[name] = usual
            self.values[f"usual_{name}"] = usual

    def corrections(self) -> dict[str, object]:
        """Return the valid values of the member's fields. A returning member keeps its logo if none is chosen."""
        corrections = {name: self.cleaned_data[name] for name in OF_MEMBER if name in self.cleaned_data}
        if logo := self.cleaned_data.get("logo"):
            corrections["logo"] = logo
        return corrections

    def texts(self) -> AnnouncementTexts:
        return AnnouncementTexts(**{name: self.cleaned_data.get(name, "") for name in (*TITLES, *WORDS)})

    def lacks_translation(self) -> bool:
        """Return whether a text that both posts show is given in only one language."""
        cleaned = self.cleaned_data
        return any(
            bool(cleaned.get(f"{name}_lt")) != bool(cleaned.get(f"{name}_en")) for name in ("summary", "quotation")
        )

    def logo_preview(self) -> str:
        """Return the chosen logo as a data: URL, because it is not stored yet."""
        logo = self.cleaned_data.get("logo")
        if not logo:
            return ""
        return KeepsPicture().preview(logo.open().read())

    def field_groups(self) -> list[FieldGroup]:
        return [
            FieldGroup(gettext("Logo"), fields_named(self, ["attached_logo", "logo"])),
            FieldGroup(
                gettext("The member’s name, address and summary, and the post’s title"),
                fields_named(self, [*OF_MEMBER, *TITLES]),
            ),
            FieldGroup(gettext("The quotation and your own words"), fields_named(self, WORDS)),
        ]
