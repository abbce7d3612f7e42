"""Forms of a member's record."""

from datetime import date
from typing import Any

from django import forms
from django.contrib.auth.base_user import AbstractBaseUser
from django.core.files.base import ContentFile
from django.urls import reverse_lazy
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import short_date
from cluster_portal.base.forms.changes import own_field, values
from cluster_portal.base.forms.editing import EditForm
from cluster_portal.base.required import required
from members import emails
from members.models import Member, MembershipStep, RecordChange, User
from members.models.organisation import TAG_LENGTH
from members.models.tags import join_tags, split_tags
from members.organisation.history import revisions
from members.organisation.logo import LogoField

TAGS_MAX = 12


class TagsField(forms.Field):
    """A list of short phrases, typed with commas or line breaks between them (see `split_tags`); cleans to a list of
    strings, each once.
    """

    default_error_messages = {
        "too_many": _("Enter at most %(max)d items; you have entered %(count)d."),
        "too_long": _("“%(tag)s” is too long: use at most %(max)d characters for one item."),
    }

    def __init__(self, **kwargs: Any) -> None:
        kwargs.setdefault("help_text", _("Up to 12 short phrases, separated by commas, semicolons or new lines."))
        # Enter begins another tag; a script shows what others use below the text (`static/js/forms.js`).
        kwargs.setdefault("widget", forms.Textarea({"rows": 2, "data-tags": reverse_lazy("suggest-tags")}))
        super().__init__(**kwargs)

    def prepare_value(self, value: Any) -> Any:
        return join_tags(value) if isinstance(value, list | tuple) else value

    def to_python(self, value: Any) -> list[str]:
        text = value if isinstance(value, str) else join_tags(value or [])
        return list({tag.lower(): tag for tag in reversed(split_tags(text))}.values())[::-1]

    def validate(self, value: list[str]) -> None:
        super().validate(value)
        if len(value) > TAGS_MAX:
            raise forms.ValidationError(
                self.error_messages["too_many"], "too_many", {"max": TAGS_MAX, "count": len(value)}
            )
        for tag in value:
            if len(tag) > TAG_LENGTH:
                raise forms.ValidationError(
                    self.error_messages["too_long"], "too_long", {"tag": tag[:TAG_LENGTH] + "…", "max": TAG_LENGTH}
                )

    def run_validators(self, value: list[str]) -> None:
        """A list has none of those that a text has."""

    def has_changed(self, initial: Any, data: Any) -> bool:
        return self.to_python(initial) != self.to_python(data)


def refuse_joining_too_late(day: date | None, member: Member, before: date | None) -> None:
    """Raises ValidationError where the member, which joined `before`, has taken a step of its membership earlier than
    the new day.
    """
    later = [step for step in member.steps.all() if step.kind != MembershipStep.Kind.ADMIT]
    steps = [step for step in later if step.joined_on == before and day and step.day < day]
    if steps:
        raise forms.ValidationError(
            gettext("It joined by %(day)s: %(step)s.") % {"day": short_date(steps[-1].day), "step": steps[-1]}
        )


class MemberForm(EditForm):
    """A member's record. The caller locks the table of members: two who give the same code or address come one after
    the other.
    """

    prompts = {
        "name": _("Enter the name of the organisation."),
        "kind": _("Choose the type of organisation."),
        "municipality": _("Choose the municipality."),
        "email": _("Enter an email address, for example, vardas@example.org."),
        "founded": _("Enter the year as four digits."),
        "employees": _("Enter the number of employees."),
        "joined_on": _("Enter the day, for example, 2026-01-31."),
        "number": _("Enter the member number."),
    }

    offers = TagsField(label=_("We offer"), required=False)
    seeks = TagsField(label=_("We are looking for"), required=False)
    logo = LogoField(
        label=_("Logo"),
        required=False,
        help_text=_("SVG, PNG, JPEG or WebP, up to 5 MB. It is scaled to 480 pixels, and empty margins are cut off."),
    )

    def clean_company_code(self) -> str:
        code = self.cleaned_data["company_code"]
        other = Member.objects.filter(company_code=code).exclude(pk=self.instance.pk).first() if code else None
        if other:
            raise forms.ValidationError(gettext("%(name)s has this company code.") % {"name": other})
        return code

    def clean_joined_on(self) -> date | None:
        day: date | None = self.cleaned_data["joined_on"]
        if "joined_on" in self.changed_data:
            refuse_joining_too_late(day, self.instance, self.stored["joined_on"])
        return day

    def last_editor(self) -> AbstractBaseUser | None:
        return next((edition.who for edition in revisions(self.instance)), None)


class ProfileForm(MemberForm):
    """What a member's owner or editor changes of the member's public page at once."""

    logo: Any = None

    class Meta:
        model = Member
        fields = (
            "summary_lt",
            "summary_en",
            "description_lt",
            "description_en",
            "areas",
            "offers",
            "seeks",
            "website",
            "email",
            "phone",
            "address",
            "founded",
            "employees",
            "takes_messages",
        )
        labels = {"takes_messages": _("Others may write to us through the portal")}
        widgets = {
            "areas": forms.CheckboxSelectMultiple,
            "summary_lt": forms.Textarea(attrs={"rows": 2}),
            "summary_en": forms.Textarea(attrs={"rows": 2}),
            "description_lt": forms.Textarea(attrs={"rows": 7}),
            "description_en": forms.Textarea(attrs={"rows": 7}),
        }
        help_texts = {
            "summary_lt": _("One or two sentences for the directory, up to 200 characters."),
            "summary_en": _("One or two sentences for the directory, up to 200 characters."),
            "takes_messages": _(
                "Your page then has a button for it. Messages come by email to your main representatives and editors;"
                " they see who writes."
            ),
        }


class RecordForm(MemberForm):
    """What a member's people ask the coordinator to change; opened on the member as it would be with what waits
    already.
    """

    offers: Any = None
    seeks: Any = None

    class Meta:
        model = Member
        fields = RecordChange.FIELDS

    def __init__(self, *args: Any, member: Member, waiting: RecordChange | None, **kwargs: Any) -> None:
        self.waiting = waiting
        self.kept = values(member, RecordChange.FIELDS)
        for name, value in (waiting.after if waiting else {}).items():
            setattr(member, own_field(member, name).attname, value)
        super().__init__(*args, instance=member, **kwargs)
        self.fields["logo"].widget.waits = bool(waiting and waiting.logo)

    def clean_name(self) -> str:
        name: str = self.cleaned_data["name"]
        if name != self.kept["name"] and Member.objects.called(name).exclude(pk=self.instance.pk).exists():
            raise forms.ValidationError(
                gettext("Another member has this name. If it is the same organisation, write to the coordinator.")
            )
        return name

    def last_editor(self) -> AbstractBaseUser | None:
        return self.waiting.asked_by if self.waiting else super().last_editor()

    def ask(self, by: User) -> RecordChange | None:
        """Let what the valid form would change wait for the coordinator, in the place of what waited; None where it
        changes nothing.
        """
        change = self.waiting or RecordChange(member_id=self.instance.pk)
        wished = values(self.instance, RecordChange.FIELDS)
        logo = self.cleaned_data["logo"]
        if isinstance(logo, ContentFile):
            change.logo.save(required(logo.name), logo, save=False)
            wished["logo"] = change.logo.name
        elif wished["logo"] in ("", self.kept["logo"]):
            change.logo = ""
        after = {name: value for name, value in wished.items() if (value or "") != (self.kept[name] or "")}
        if not after:
            if self.waiting:
                self.waiting.withdraw(by)
            return None
        if after != change.after:
            change.before, change.after = {name: self.kept[name] for name in after}, after
            change.asked_by, change.asked_at = by, timezone.now()
            change.save()
            emails.record_change_asked(change)
        return change
