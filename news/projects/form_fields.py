"""The choice of a project's members at the desk, and what the outcome of a call proposes for a new project."""

from django import forms
from django.db.models import Q
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from members.models import Member
from news.models import Post
from news.projects.converting import outcome_as_markdown


class ProjectMembersField(forms.ModelMultipleChoiceField):
    """Offers former members too, because a finished project may be entered years later."""

    widget = forms.CheckboxSelectMultiple

    def __init__(self) -> None:
        super().__init__(
            Member.objects.unmerged().only("name", "slug", "status", "logo"),
            label=_("Members that take part"),
            required=False,
            error_messages={"invalid_choice": _("One of the ticked members was merged or removed. Check the list.")},
        )

    def label_from_instance(self, obj: Member) -> str:
        if obj.status == Member.Status.FORMER:
            return f"{obj} ({obj.get_status_display()})"
        return str(obj)


def initial_values_from_call(call: Post) -> dict[str, object]:
    """Return the form's values for a project that came of the call.

    It is for members only, because the public knows neither the outcome nor who answered.
    """
    is_involved = Q(pk__in=call.answers.standing().values("member")) | Q(pk=call.member_id)
    return {
        "title_lt": call.title_lt,
        "title_en": call.title_en,
        "body_lt": outcome_as_markdown(call),
        "starts_on": timezone.localdate(),
        "project_members": list(Member.objects.public().filter(is_involved).values_list("pk", flat=True)),
        "members_only": True,
    }
