"""The desk's form for editing the cluster's identity."""

from collections.abc import Callable
from typing import Any, cast

from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.files.base import ContentFile
from django.core.files.uploadedfile import UploadedFile
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.editing import EditForm, ShownStateField, copy_data_with_value
from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.base.uploads.fields import UploadField
from cluster_portal.base.uploads.pictures import LOGO_TYPES, PICTURE_TYPES, KeepsPicture
from cluster_portal.identity import totals
from cluster_portal.identity.logo import logo_svg_from_upload
from cluster_portal.identity.models import OWN_OFFICE_FIELDS, OWN_OFFICE_NEEDS_IT, Identity
from cluster_portal.identity.picture import PictureField, PictureInput

COLOUR_INPUT = forms.TextInput(attrs={"type": "color"})
# The hook says whether a member coordinates the cluster. `contents.py` adds it.
HAS_COORDINATING_MEMBER: list[Callable[[], bool]] = []
# The home page may show the totals of this many years, counted back from the current one.
TOTALS_YEARS = 3
# This separates the descriptions of the years' totals in a hidden field.
SEPARATOR = "|"
# These bilingual fields are edited in text areas.
TEXTAREA_FIELDS = (
    "headline",
    "introduction",
    "about",
    "purpose_lead",
    "purpose",
    "participation",
    "fee",
    "duties",
    "benefits",
    "may_join",
    "welcome",
    "decision_time",
)


class MarkField(UploadField[str]):
    """A logo upload whose cleaned value is the logo as SVG text. Without an upload, the current logo stays."""

    widget: KeepsPicture

    def __init__(self, **kwargs: Any) -> None:
        """Use a default widget that remembers the uploaded logo when the form is shown again."""
        kwargs.setdefault("widget", KeepsPicture)
        super().__init__(**kwargs)

    def check(self, upload: UploadedFile) -> str:
        if (upload.size or 0) > settings.LOGO_MAX_BYTES:
            params = {"max": settings.LOGO_MAX_BYTES // 1024**2}
            raise ValidationError(gettext("The file is larger than %(max)d MB."), code="too_big", params=params)
        return logo_svg_from_upload(upload.read())

    def keep(self, name: str, checked: str) -> None:
        self.widget.keep(name, ContentFile(checked.encode()))


class IdentityForm(EditForm):
    """The form for editing the identity. Each page of the admin shows some of its fields."""

    class Meta:
        model = Identity
        exclude = ["updated_at"]
        field_classes = {"mark": MarkField, "picture": PictureField}
        labels = {"mark": _("Logo")}
        widgets = {
            "mark": KeepsPicture(attrs={"accept": LOGO_TYPES}),
            "picture": PictureInput(attrs={"accept": PICTURE_TYPES}),
            "primary_colour": COLOUR_INPUT,
            "signal_colour": COLOUR_INPUT,
            **{f"{name}_lt": forms.Textarea(attrs={"rows": 3}) for name in TEXTAREA_FIELDS},
            **{f"{name}_en": forms.Textarea(attrs={"rows": 3}) for name in TEXTAREA_FIELDS},
        }
        help_texts = {
            "name_lt": _("At the head of every page, in emails and documents."),
            "short_name_lt": _("At the head of the desk."),
            "official_name_lt": _("On “About” and in documents, if it differs from the name."),
            "company_code": _("On “About” and in documents, if the cluster is a legal entity."),
            "seat": _("On “About” and in documents. Without it, documents give the postal address."),
            "formed_on": _("On the page about the cluster."),
            "contact_person": _("On the home page, “About” and “How to join”, and in the welcome email."),
            "contact_email": _("At the foot of every page. Replies to the portal’s emails go there."),
            "contact_phone": _("At the foot of every page."),
            "website": _("If the cluster has one besides this portal. Every public page then links to it."),
            "mark": _("Any picture. It stands at the head of every page and document."),
            "introduction_lt": _("One sentence below the heading of the home page. Only the first sentence is shown."),
            "picture": _("Optional: a wide photograph beside the heading. Without one, a drawing is shown."),
            "picture_alt_lt": _(
                "For people who cannot see it. If you replace the picture, rewrite this in both languages."
            ),
            "totals_year": _(
                "Choosing a year publishes its rounded totals: all of them in the yearly report, and employees and"
                " turnover on the home page. Later answers do not change them. To update or withdraw them, open"
                " Reports → Yearly figures."
            ),
        }

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Offer the years whose totals the home page can show, if the page has that field."""
        super().__init__(*args, **kwargs)
        if "totals_year" in self.fields:
            choices = self._totals_year_choices()
            self.fields["totals_year"].widget = forms.Select(choices=choices)
            labels = SEPARATOR.join(label for _year, label in choices)
            self.fields["totals_seen"] = ShownStateField(required=False, initial=labels)

    def clean_totals_year(self) -> int | None:
        """Refuse once a new year whose totals are no longer those that the page showed."""
        year: int | None = self.cleaned_data["totals_year"]
        seen = self.data.get("totals_seen")
        # A preview shows the present numbers in another tab, from which the form could not be updated.
        if year and seen and "_preview" not in self.data and year != self.instance.totals_year:
            for source in totals.SOURCES:
                source.lock()
            label = _totals_year_label(year)
            if clean_line(label) not in clean_line(seen).split(SEPARATOR):
                self.data = copy_data_with_value(
                    self.data, "totals_seen", SEPARATOR.join([self["totals_seen"].initial, label])
                )
                raise ValidationError(
                    gettext("The totals have changed since you opened this page. Check them and confirm again.")
                )
        return year

    def _totals_year_choices(self) -> list[tuple[int | str, str]]:
        """Return the choice to show no totals, then the latest years and the one that is stored."""
        this_year = timezone.localdate().year
        years = {this_year - back for back in range(TOTALS_YEARS)}
        if self.instance.totals_year:
            years.add(self.instance.totals_year)
        choices = [(year, _totals_year_label(year)) for year in sorted(years, reverse=True)]
        return [("", gettext("Do not show")), *choices]

    def clean(self) -> dict[str, Any]:
        cleaned = super().clean()
        self._refuse_emptying_own_office(cleaned)
        self._follow_picture(cleaned)
        return cleaned

    def _refuse_emptying_own_office(self, cleaned: dict[str, object]) -> None:
        emptied = [name for name in OWN_OFFICE_FIELDS if cleaned.get(name) == "" and getattr(self.instance, name)]
        if emptied and not any(has_one() for has_one in HAS_COORDINATING_MEMBER):
            for name in emptied:
                self.add_error(name, OWN_OFFICE_NEEDS_IT)

    def _follow_picture(self, cleaned: dict[str, object]) -> None:
        """Ask for a description of the home page's picture, and let its small copy and description follow it."""
        picture = cleaned.get("picture")
        if picture is False:
            self.instance.small_picture = ""
            cleaned |= {"picture_alt_lt": "", "picture_alt_en": ""}
        elif picture:
            self._assign_uploaded_picture(cast(PictureField, self.fields["picture"]))
            if cleaned.get("picture_alt_lt") == "":
                self.add_error("picture_alt_lt", gettext("Describe the picture in a few words."))

    def _assign_uploaded_picture(self, field: PictureField) -> None:
        """Give the identity the small copy of a newly chosen picture, and the URL with which a preview shows it."""
        if field.files:
            self.instance.small_picture = field.files.small or ""
            field.files.large.seek(0)
            self.instance.unsaved_picture_url = field.widget.preview(field.files.large.read())


def _totals_year_label(year: int) -> str:
    """Return the text of a year's choice, which says which numbers it publishes."""
    described = ", ".join(source.describe(year) for source in totals.SOURCES)
    return gettext("%(year)s: %(totals)s") % {"year": year, "totals": described}
