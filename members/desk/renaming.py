"""Renaming a member. Its old URL redirects to the new one, and staff see which records still use the old name."""

import json
from typing import Any

from django import forms
from django.urls import reverse
from django.utils.html import format_html
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.changes import snapshot_field_values
from cluster_portal.base.forms.editing import hash_field_values
from cluster_portal.desk.navigation import Subject
from cluster_portal.desk.rows import Group, Source, search
from cluster_portal.desk.steps import Preview, Step
from members.models import Member, MemberAddress, User

# The kinds of record whose title may contain a member's name. `contents.py` fills this list.
TITLED: list[Source] = []


class Rename(Step):
    title = _("Rename the member")
    button = _("Rename")
    stale = _("The member has another name since you opened this page. Look at it again.")
    template = "admin/members/member/rename.html"

    prompts = {"name": _("Enter the name of the organisation.")}

    name, legal_name = forms.fields_for_model(Member, ["name", "legal_name"]).values()
    follows = forms.BooleanField(label=_("The address in the directory follows the name"), required=False, initial=True)
    was_mistake = forms.BooleanField(
        label=_("The old name was a mistake: do not show it as a former name"), required=False
    )

    def __init__(self, *args: Any, record: Member, **kwargs: Any) -> None:
        self.current_names = snapshot_field_values(record, ["name", "legal_name"])
        super().__init__(*args, record=record, **kwargs)
        self.initial.update(self.current_names)

    def state(self) -> str:
        """Return a checksum of the member's name and legal name, compared on submit to notice a concurrent rename."""
        return json.dumps(hash_field_values(self.current_names))

    @property
    def records_with_name_in_title(self) -> list[Group]:
        """Return the records whose title contains the member's current name, grouped by kind, such as news posts."""
        return search(self.current_names["name"], TITLED)

    def clean_name(self) -> str:
        name: str = Member._meta.get_field("name").clean(self.cleaned_data["name"], self.record)
        validate_name_unique(name, self.record)
        return name

    def preview(self) -> Preview:
        link = {"address": self.record.get_absolute_url()}
        sentences = [
            gettext("The new name will appear on the member’s page, in the directory and in the open data at once."),
            gettext("The address %(address)s will always lead to this member.") % link,
            gettext("News posts, minutes and emails that name it stay as they are."),
        ]
        if any(certificate.is_valid for certificate in self.record.certificates.all()):
            sentences.append(gettext("Its membership certificate keeps the old name until you issue a new one."))
        return Preview(sentences)

    def take(self, by: User) -> str:
        member = self.record
        old_name = self.current_names["name"]
        member.name = self.cleaned_data["name"]
        member.legal_name = self.cleaned_data["legal_name"]
        if self.cleaned_data["was_mistake"]:
            member.mistaken_names += sorted(set(self.current_names.values()) - {member.name, member.legal_name})
        if self.cleaned_data["follows"] and member.name != old_name:
            set_slug_from_name(member)
        member.save()
        message = gettext("The member is called “%(name)s” now.") % {"name": member}
        return append_old_name_search_link(message, old_name, member)


def append_old_name_search_link(message: str, old_name: str, member: Member) -> str:
    """Return the success `message` of a rename, adding a search link if some titles still contain `old_name`.

    The titles are those of records such as news posts.
    """
    if old_name == member.name or not search(old_name, TITLED):
        return message
    link = format_html('<a href="{}">{}</a>', reverse("admin:search", query={"q": old_name}), old_name)
    hint = format_html(gettext("Some records still have the old name: {}"), link)
    return format_html("{} {}", message, hint)


def validate_name_unique(name: str, member: Member) -> None:
    """Raise ValidationError if another member has this name, ignoring case and diacritics."""
    other = Member.objects.called(name).exclude(pk=member.pk).first()
    if other:
        message = gettext("There is a member with this name: {member}. If it is the same organisation, merge the two.")
        link = format_html('<a href="{}">{}</a>', Subject(Member, other.pk).url, other)
        raise forms.ValidationError(format_html(message, member=link))


def set_slug_from_name(member: Member) -> None:
    """Set the member's slug from its name, without saving. The member may get one of its own earlier slugs back."""
    slugs_of_others = MemberAddress.objects.exclude(member=member).values_list("slug", flat=True)
    member.slug = Member.free_slug(member.name, set(slugs_of_others))
