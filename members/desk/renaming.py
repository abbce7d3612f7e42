"""Giving a member another name. Its old address leads to the new one, and what else has the old name is shown."""

import json
from typing import Any

from django import forms
from django.urls import reverse
from django.utils.html import format_html
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.changes import values
from cluster_portal.base.forms.editing import digests
from cluster_portal.desk.rows import Group, Source, search
from cluster_portal.desk.steps import Preview, Step
from members.models import Member, MemberAddress, User

TITLED: list[Source] = []  # records that may have a member's name in their title; `contents.py` lists them


class Rename(Step):
    """The member's new names."""

    title, button = _("Rename the member"), _("Rename")
    stale = _("The member has another name since you opened this page. Look at it again.")
    template = "admin/members/member/rename.html"

    prompts = {"name": _("Enter the name of the organisation.")}

    name, legal_name = forms.fields_for_model(Member, ["name", "legal_name"]).values()
    follows = forms.BooleanField(label=_("The address in the directory follows the name"), required=False, initial=True)

    def __init__(self, *args: Any, record: Member, **kwargs: Any) -> None:
        self.present = values(record, ["name", "legal_name"])
        super().__init__(*args, record=record, **kwargs)
        self.initial.update(self.present)

    def state(self) -> str:
        return json.dumps(digests(self.present))

    @property
    def named(self) -> list[Group]:
        return search(self.present["name"], TITLED)

    def clean_name(self) -> str:
        name: str = Member._meta.get_field("name").clean(self.cleaned_data["name"], self.record)
        refuse_taken_name(name, self.record)
        return name

    def preview(self) -> Preview:
        address = {"address": self.record.get_absolute_url()}
        return Preview(
            [
                _("The new name will appear on the member’s page, in the directory and in the open data at once."),
                gettext("The address %(address)s will always lead to this member.") % address,
                _("News posts, minutes and emails that name it stay as they are."),
            ]
        )

    def take(self, by: User) -> str:
        member = self.record
        member.name, member.legal_name = self.cleaned_data["name"], self.cleaned_data["legal_name"]
        if self.cleaned_data["follows"] and member.name != self.present["name"]:
            follow_name(member)
        member.save()
        done = gettext("The member is called “%(name)s” now.") % {"name": member}
        return with_old_name(done, self.present["name"], member)


def with_old_name(done: str, old: str, member: Member) -> str:
    """The message, and a link to the records that still have the member's old name in their title, if there are any."""
    if old == member.name or not search(old, TITLED):
        return done
    link = format_html('<a href="{}">{}</a>', reverse("admin:search", query={"q": old}), old)
    return format_html("{} {}", done, format_html(gettext("Some records still have the old name: {}"), link))


def refuse_taken_name(name: str, member: Member) -> None:
    """Raises ValidationError for a name that another member has, in any case and with or without diacritics."""
    if other := Member.objects.called(name).exclude(pk=member.pk).first():
        refusal = gettext("There is a member with this name: {member}. If it is the same organisation, merge the two.")
        raise forms.ValidationError(
            format_html(refusal, member=format_html('<a href="../../{}/change/">{}</a>', other.pk, other))
        )


def follow_name(member: Member) -> None:
    """Give the member an address in the directory by its name, without saving; it may be one that it has had."""
    others = MemberAddress.objects.exclude(member=member)
    member.slug = Member.free_slug(member.name, set(others.values_list("slug", flat=True)))
