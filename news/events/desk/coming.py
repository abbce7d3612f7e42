"""Which members are coming to an event, and the refusals that the coordinator records herself."""

from datetime import datetime
from typing import Any, ClassVar, cast

from django import forms
from django.db.models import Q
from django.utils import timezone
from django.utils.translation import gettext, gettext_noop, ngettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.steps import Step
from members.models import Member, User
from news.calls.answers import save_answer
from news.events.declining import absent_members, asks_who_is_coming
from news.models import CallAnswer, Post, Registration


def coming_context(post: Post) -> dict[str, object]:
    """Return the invited members by their answer, and the sentence that counts them."""
    if not asks_who_is_coming(post):
        return {}
    members = list(post.invited_members())
    if not members:
        return {}
    states = set(post.registrations.values_list("member", "status"))
    declined = set(post.kind.responded_member_ids())
    coming, waiting, refusing, cancelled, silent = [], [], [], [], []
    for member in members:
        if (member.pk, Registration.State.COMING) in states:
            coming.append(member)
        elif (member.pk, Registration.State.WAITING) in states:
            waiting.append(member)
        elif member.pk in declined:
            refusing.append(member)
        elif (member.pk, Registration.State.CANCELLED) in states:
            cancelled.append(member)
        else:
            silent.append(member)

    # Lithuanian declines “members” by the total, and English conjugates the verb by the count.
    of_members = ngettext("%(count)d of %(total)d member", "%(count)d of %(total)d members", len(members))
    of_members %= {"count": len(coming), "total": len(members)}
    message = ngettext("%(members)s is coming", "%(members)s are coming", len(coming))
    parts = [message % {"members": of_members}]
    for group, message in (
        (waiting, ngettext("%(count)d is waiting for a place", "%(count)d are waiting for a place", len(waiting))),
        (refusing, gettext("%(count)d cannot")),
        (cancelled, ngettext("%(count)d has cancelled", "%(count)d have cancelled", len(cancelled))),
        (silent, ngettext("%(count)d has not answered", "%(count)d have not answered", len(silent))),
    ):
        if group:
            parts.append(message % {"count": len(group)})
    stands = {
        gettext("Coming"): coming,
        gettext("Waiting for a place"): waiting,
        gettext("Cannot come"): refusing,
        gettext("Have cancelled"): cancelled,
        gettext("No answer yet"): silent,
    }
    return {
        "who_is_coming": ", ".join(parts),
        "stands": stands,
        "takes_refusals": bool(silent or cancelled),
        "has_refusals": bool(refusing),
    }


def outdated_refusals(stored: Post, new_start: datetime) -> list[CallAnswer]:
    """Return the refusals that a new start takes back, because they were answers about the old time."""
    if not stored.pk or new_start == stored.starts_at or new_start <= timezone.now():
        return []
    return list(stored.answers.select_related("member"))


class RefusalStep(Step[Post]):
    # Whether the members to choose from are those that have declined.
    is_for_declined: ClassVar[bool]
    prompts = {"member": _("Choose the member.")}

    member = forms.ModelChoiceField(
        Member.objects.none(),
        label=_("Member"),
        error_messages={"invalid_choice": _("This member has answered in the meantime, or has left.")},
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        has_declined = Q(pk__in=self.record.kind.responded_member_ids())
        field = cast(forms.ModelChoiceField, self.fields["member"])
        field.queryset = absent_members(self.record).filter(has_declined if self.is_for_declined else ~has_declined)

    @classmethod
    def obstacle(cls, record: Post) -> str:
        if asks_who_is_coming(record):
            return ""
        return gettext("Only a published event for members that is still ahead has refusals.")


class RecordRefusal(RefusalStep):
    title = _("Record that a member cannot come")
    button = _("Save")
    log_message = gettext_noop("A refusal was recorded.")
    will_do = [_("The member is not invited again, and its representatives can still register. Nobody is emailed.")]
    is_for_declined = False

    def take(self, by: User) -> str:
        save_answer(self.record, self.cleaned_data["member"], "")
        return gettext("Saved.")


class RemoveRefusal(RefusalStep):
    title = _("Remove a refusal")
    log_message = gettext_noop("A refusal was removed.")
    will_do = [_("The member counts as one that has not answered. Nobody is emailed.")]
    is_for_declined = True

    def take(self, by: User) -> str:
        self.record.answers.filter(member=self.cleaned_data["member"]).delete()
        return gettext("Saved.")
