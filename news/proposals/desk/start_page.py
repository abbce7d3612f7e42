"""What proposals add to the to-do list of the desk's start page."""

from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from cluster_portal.desk.rows import Row, Source, Urgency, join_with_dots
from news.desk.start_page import POST_PAGE, TITLE
from news.models import Post, Proposal
from news.proposals.emails import posts_with_unnotified_author


def _describe_waiting_proposal(row: Row) -> str:
    return join_with_dots(row.details["member"], Proposal.Kind(row.details["kind"]).label, row.age)


TO_REVIEW = Source(
    name="proposals",
    title=_("Review the posts that members have proposed"),
    records=lambda user: Proposal.objects.to_decide(),
    page="admin:news_post_proposal",
    label="title",
    moment="sent_at",
    row_title=_("Review the proposed post “%(name)s”"),
    describe=_describe_waiting_proposal,
    details={"member": "member__name", "kind": "kind"},
    icon="newspaper",
    urgency=Urgency.DECISION,
    button=pgettext_lazy("to do", "Review"),
)
WAITING = [
    TO_REVIEW,
    # After "Edit first" the proposal is gone, and nothing else would remind the desk that its author is waiting.
    Source(
        name="proposed-drafts",
        title=_("Publish the drafts that members have proposed"),
        records=lambda user: posts_with_unnotified_author().filter(status=Post.Status.DRAFT),
        only_if=lambda: Post.objects.filter(status=Post.Status.DRAFT, author__isnull=False),
        page=POST_PAGE,
        label=TITLE,
        moment="updated_at",
        row_title=_("Publish the draft “%(name)s”"),
        hint=_("A member proposed it and is waiting"),
        icon="newspaper",
    ),
]
