"""The open surveys on the members' start page."""

from typing import NamedTuple

from cluster_portal.base.requests.memo import cache_per_request
from cluster_portal.page_cache.parts import cached_part
from members.models import Member
from members.people.represented import members_of_address
from news.models import CallAnswer, Post


class OwnSurvey(NamedTuple):
    post: Post
    member: Member
    is_answered: bool


@cache_per_request
def open_surveys_of(address: str) -> list[OwnSurvey]:
    """Return an entry for each open survey and each member that it invites and that the email address acts for."""
    surveys = _open_surveys()
    if not surveys:
        return []
    members = members_of_address(address).active
    groups = set(Member.objects.filter(pk__in=[member.pk for member in members]).values_list("pk", "areas"))
    answered = set(
        CallAnswer.objects.standing().filter(post__in=surveys, member__in=members).values_list("post", "member")
    )
    return [
        OwnSurvey(post, member, is_answered=(post.pk, member.pk) in answered)
        for post in surveys
        for member in members
        if post.invited_area_id is None or (member.pk, post.invited_area_id) in groups
    ]


@cached_part
def _open_surveys() -> list[Post]:
    return list(Post.objects.live().open_surveys())
