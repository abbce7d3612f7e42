"""A survey's result at the desk."""

from datetime import datetime

from django.db.models import OuterRef, QuerySet, Subquery
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.base.required import require_not_none
from members.models import Member, MemberAreaEvent
from news.desk.actions import invite_action
from news.mail.inviting import summarise_sent_invitations
from news.models import Post
from news.questions.results import tally


def overview_context(post: Post) -> dict[str, object]:
    answers = post.answers.standing().select_related("member").only("post", "replies", "member__name")
    answers = answers.order_by("member__name")
    answered = [answer.member for answer in answers]
    context: dict[str, object] = {"tallies": tally(post, answers), "answered": answered}
    if post.is_hidden:
        return context
    silent = list(_asked_members(post).exclude(pk__in=answers.values("member")).only("name").order_by("name"))
    silent_label = _("No answer yet") if post.is_in_time else _("Did not answer")
    if answered or silent:
        context["stands"] = {_("Have answered"): answered, silent_label: silent}
    if silent:
        context["invitation"] = invite_action(post, summarise_sent_invitations(post))
    return context


def _asked_members(post: Post) -> QuerySet[Member]:
    """Return the invited members, without those that came to the cluster or the group after the survey had closed."""
    members = post.invited_members()
    if post.is_in_time:
        return members
    closed_at = _find_closing_time(post)
    last_day = min(timezone.localdate(closed_at), require_not_none(post.answer_by))
    members = members.filter(created_at__lt=closed_at).exclude(joined_on__gt=last_day)
    if post.invited_area_id:
        changes = MemberAreaEvent.objects.filter(member=OuterRef("pk"), area=post.invited_area_id)
        last_change = changes.filter(pgh_created_at__lt=closed_at).order_by("-pgh_id").values("pgh_label")[:1]
        members = members.alias(last_change=Subquery(last_change)).filter(last_change="insert")
    return members


def _find_closing_time(post: Post) -> datetime:
    """Return the end of the last day or, from the post's history, the earlier time at which it was closed."""
    closed_at = require_not_none(post.closes_at)
    for is_closed, at in post.events.order_by("-pgh_id").values_list("is_closed_early", "pgh_created_at"):
        if not is_closed:
            break
        closed_at = min(closed_at, at)
    return closed_at
