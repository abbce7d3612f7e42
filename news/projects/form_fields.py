"""The choice of a project's members at the desk, and what the outcome of a call proposes for a new project."""

from collections.abc import Mapping

from django import forms
from django.core.files.uploadedfile import UploadedFile
from django.db.models import Q
from django.utils import timezone
from django.utils.datastructures import MultiValueDict
from django.utils.translation import gettext_lazy as _

from members.models import Member
from news.models import CallPartner, Post
from news.projects.converting import outcome_as_markdown


class MemberTicks(forms.CheckboxSelectMultiple):
    def value_from_datadict(
        self, data: Mapping[str, object], files: MultiValueDict[str, UploadedFile], name: str
    ) -> list[str]:
        """Move the tick of a member that was merged while the form was open to the record that was kept."""
        merges = Member.objects.exclude(merged_into=None).values_list("pk", "merged_into")
        kept = {str(merged): str(into) for merged, into in merges}
        return [kept.get(tick, tick) for tick in super().value_from_datadict(data, files, name) or []]


class ProjectMembersField(forms.ModelMultipleChoiceField):
    widget = MemberTicks

    def __init__(self, *, may_read_register: bool) -> None:
        """Offer former members too, as far as the user may know them, because a project may be entered years later."""
        members = Member.objects.unmerged().only("name", "slug", "status", "logo")
        if not may_read_register:
            members = members.filter(Q(status=Member.Status.ACTIVE) | Q(pk__in=CallPartner.objects.values("member")))
        gone = _("One of the ticked members is no longer on the list. Check it and save again.")
        label = _("Members that take part")
        super().__init__(members, label=label, required=False, error_messages={"invalid_choice": gone})

    def label_from_instance(self, obj: Member) -> str:
        if obj.status == Member.Status.FORMER:
            return f"{obj} ({obj.get_status_display()})"
        return str(obj)


def initial_values_from_call(call: Post) -> dict[str, object]:
    """Return the form's values for a project that came of the call.

    The public does not know the outcome, so it is for members only. Those who answered are not ticked, because their
    answers may be private or turned down. Without an end, a single bid would count in every year.
    """
    return {
        "title_lt": call.title_lt,
        "title_en": call.title_en,
        "body_lt": outcome_as_markdown(call),
        "starts_on": timezone.localdate(),
        "ends_on": timezone.localdate(),
        "project_members": [call.member_id],
        "members_only": True,
    }
