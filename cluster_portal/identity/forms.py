"""What is entered of the identity at the desk: its parts, and before that the little that opens the portal."""

from typing import Any

from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.files.base import ContentFile
from django.utils.text import Truncator, slugify
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.editing import EditForm
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.slugs import numbered
from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.base.uploads.pictures import KeepsPicture
from cluster_portal.identity.cluster_file import Fault, File
from cluster_portal.identity.mark import mark_of
from cluster_portal.identity.models import PLAIN_PRIMARY, Identity

COLOUR = forms.TextInput(attrs={"type": "color"})
TEXTS = (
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


class MarkField(forms.FileField):
    """A picture; cleans to the mark that is made of it. Without one the mark stays."""

    widget: Any = KeepsPicture

    def to_python(self, data: Any) -> Any:
        upload = super().to_python(data)
        if upload is None:
            return None
        if upload.size > settings.LOGO_MAX_BYTES:
            size = {"max": settings.LOGO_MAX_BYTES // 1024**2}
            raise ValidationError(gettext("The file is larger than %(max)d MB."), "too_big", size)
        mark = mark_of(upload.read())
        self.widget.keep(upload.name, ContentFile(mark.encode()))
        return mark


class IdentityForm(EditForm):
    """A part of the identity. Where a text is seen says its field, or the heading above it."""

    class Meta:
        model = Identity
        exclude = ["updated_at"]
        field_classes = {"mark": MarkField}
        labels = {"mark": _("Logo")}
        widgets = {
            "mark": KeepsPicture(attrs={"accept": "image/svg+xml,image/png,image/jpeg,image/webp"}),
            **dict.fromkeys(("primary_colour", "signal_colour"), COLOUR),
            **{f"{name}_{language}": forms.Textarea(attrs={"rows": 3}) for name in TEXTS for language in ("lt", "en")},
        }
        help_texts = {
            "name_lt": _("At the head of every page, in emails and documents."),
            "short_name_lt": _("At the head of the desk."),
            "official_name_lt": _("At the foot of every page, if it differs from the name."),
            "formed_on": _("On the page about the cluster."),
            "contact_person": _("On the page about the cluster."),
            "contact_email": _("At the foot of every page."),
            "contact_phone": _("At the foot of every page."),
            "mark": _("Any picture. It stands at the head of every page and document."),
        }


def entries(text: str) -> list[str]:
    """The lines of a field of which each is one thing."""
    return [entry for line in text.splitlines() if (entry := clean_line(line))]


LONGEST_KEY = 40  # an area's key is its address, which has 50 characters: room for "-2" and the like


def keyed(names: list[str], stand_in: str) -> dict[str, str]:
    """Each name by a key of its own, in their order."""
    found: dict[str, str] = {}
    for name in names:
        base = slugify(name.replace("_", " "))[:LONGEST_KEY].strip("-") or stand_in
        found[next(key for key in numbered(base) if key not in found)] = name
    return found


class SetUpForm(Prompts, forms.Form):
    """What a portal needs before it opens. `file` is what a cluster's file with the same in it would say."""

    name_lt = forms.CharField(label=_("Name (Lithuanian)"), max_length=120)
    name_genitive_lt = forms.CharField(
        label=_("Name in the genitive (Lithuanian)"), max_length=120, help_text=_("As in „… nariai“, „tapo … nare“.")
    )
    name_en = forms.CharField(label=_("Name (English)"), max_length=120, help_text=_("Without “the” at the beginning."))
    founders = forms.CharField(
        label=_("Founders"),
        widget=forms.Textarea(attrs={"rows": 6}),
        help_text=_("One per line. Each has one vote on every application; you can add their data later."),
    )
    coordinator = forms.CharField(
        label=_("Coordinator"),
        max_length=120,
        help_text=_("The founder that coordinates the cluster, as written above."),
    )
    areas = forms.CharField(
        label=_("Areas of activity"),
        widget=forms.Textarea(attrs={"rows": 6}),
        help_text=_("One per line: the Lithuanian name, a vertical bar, the English name."),
    )
    primary_colour = forms.CharField(label=_("Primary colour"), widget=COLOUR, initial=PLAIN_PRIMARY)

    def clean_founders(self) -> list[str]:
        names = entries(self.cleaned_data["founders"])
        if len({name.casefold() for name in names}) < len(names):
            raise ValidationError(gettext("A founder is named twice."))
        return names

    def clean_areas(self) -> dict[str, str]:
        """The English names by the Lithuanian ones."""
        pairs = [[part.strip() for part in line.split("|")] for line in entries(self.cleaned_data["areas"])]
        for pair in pairs:
            if len(pair) != 2 or not all(pair):
                raise ValidationError(
                    gettext("“%(line)s” does not have two names with one vertical bar between them.")
                    % {"line": " | ".join(pair)}
                )
        if len({lt.casefold() for lt, _en in pairs}) < len(pairs):
            raise ValidationError(gettext("An area is named twice."))
        return dict(pairs)

    def clean(self) -> dict[str, Any]:
        cleaned = super().clean() or {}
        founders, coordinator = cleaned.get("founders"), cleaned.get("coordinator")
        if founders and coordinator and coordinator not in founders:
            self.add_error("coordinator", gettext("This is not one of the founders listed above."))
        return cleaned

    def file(self) -> File:
        """What was entered, as a cluster's file says it."""
        said = self.cleaned_data
        founders = keyed(said["founders"], "founder")
        areas = keyed(list(said["areas"]), "area")
        identity_fields = ("name_lt", "name_genitive_lt", "name_en", "primary_colour")
        return {
            "key": "set-up-at-the-desk",
            "identity": {name: said[name] for name in identity_fields},
            "coordinator": next(key for key, name in founders.items() if name == said["coordinator"]),
            "founders": {key: {"name": name} for key, name in founders.items()},
            "areas": {key: {"name_lt": name, "name_en": said["areas"][name]} for key, name in areas.items()},
        }

    def take(self, faults: tuple[Fault, ...]) -> None:
        """Show the faults that loading has found, each at its field."""
        file = self.file()
        for fault in faults:
            table, _dot, rest = fault.place.partition(".")
            field, words = (rest if table == "identity" else table), fault.words
            if table in ("founders", "areas") and (entry := file[table].get(rest.partition(".")[0])):
                name = entry.get("name") or entry["name_lt"]
                words = gettext("“%(name)s”: %(fault)s") % {"name": Truncator(name).chars(60), "fault": words}
            self.add_error(field if field in self.fields else None, words)
