"""Moving tags to a group of the vocabulary, which may be a new one of the cluster's own."""

from collections.abc import Iterable

from django import forms
from django.db import transaction
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.slugs import free_slug
from members.models import Member, Tag, TagGroup

# A vocabulary file numbers its groups from 1, so the cluster's own groups come before them.
OWN_POSITION = 0
OWN_ICON = "tag"


def place_keeping_coverage(tag: Tag, group: TagGroup | None, *, was_term: bool) -> None:
    """Save the tag's group and broader terms, so that the searches that found it still do."""
    broader = set(Tag.meant_by(tag.broader).values())
    if group and not was_term:
        # A term covers only its broader terms, so the tag would lose those that it has covered by its wording.
        broader.update(tag.covered_terms())
    tag.place(group, sorted(broader, key=lambda term: term.sort_key))


class GroupChoiceForm(Prompts, forms.Form):
    group = forms.ModelChoiceField(TagGroup.objects.all(), label=_("Group"), required=False, empty_label=_("New group"))
    name_lt = TagGroup._meta.get_field("name_lt").formfield(label=_("New group’s name (Lithuanian)"), required=False)
    name_en = TagGroup._meta.get_field("name_en").formfield(label=_("New group’s name (English)"), required=False)

    def clean(self) -> None:
        if self.errors:
            return
        for name in ("name_lt", "name_en"):
            if self.cleaned_data["group"] and self.cleaned_data[name]:
                self.add_error(name, _("Clear this name, or choose “New group”."))
            elif not self.cleaned_data["group"] and not self.cleaned_data[name]:
                self.add_error(name, _("Enter the new group’s name."))

    @transaction.atomic
    def move(self, tags: Iterable[Tag]) -> TagGroup:
        """Move the tags to the chosen group and return it. A group of the cluster's own ends with its last tag."""
        lock_table(Member)
        group = self.cleaned_data["group"] or self._save_named_group()
        # Shorter names go first, so that „laivų statyba ir remontas“ still covers „laivų remontas“ afterwards.
        for tag in sorted(tags, key=lambda tag: len(tag.name_lt)):
            place_keeping_coverage(tag, group, was_term=tag.group_id is not None)
        TagGroup.objects.filter(position=OWN_POSITION, terms=None).delete()
        return group

    def _save_named_group(self) -> TagGroup:
        """Return the group with the typed Lithuanian name, which is created if there is none.

        A group of the cluster's own takes the typed names, so that a slip in them can be corrected.
        """
        name_lt = self.cleaned_data["name_lt"]
        group = TagGroup.objects.filter(name_lt__iexact=name_lt).first()
        if group is None:
            group = TagGroup(slug=free_slug(TagGroup, name_lt, "grupe"), icon=OWN_ICON, position=OWN_POSITION)
        if group.position == OWN_POSITION:
            group.name_lt = name_lt
            group.name_en = self.cleaned_data["name_en"]
            group.save()
        return group
