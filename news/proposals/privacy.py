"""The personal data in proposals and in the authorship of posts: their download, erasure and retention period."""

from datetime import timedelta

from django.db.models import Q
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.erased import FORGOTTEN
from cluster_portal.mail.labels import Label
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.outbox import anonymise_emails
from cluster_portal.operations.retention import Rule
from members.models import User
from members.privacy.table_types import DownloadTable, PersonalDataTable
from news.models import Post, PostQuerySet, Proposal
from news.models.proposal import ProposalQuerySet
from news.proposals.access import describe_deletion_for_author
from news.proposals.discarding import delete_proposals


def _describe_posts_after_erasure(user: User) -> list[str]:
    if not Post.objects.filter(author=user).exists():
        return []
    return [
        gettext(
            "The posts that this person proposed and the coordinator accepted stay as the member’s posts. A name or"
            " contact details in their texts are not erased."
        )
    ]


def _old_proposals(period: timedelta) -> ProposalQuerySet:
    """Return the proposals that have been neither sent nor returned within the period."""
    cutoff = timezone.now() - period
    return Proposal.objects.filter(sent_at__lt=cutoff).exclude(returned_at__gte=cutoff)


def _old_posts_with_author(period: timedelta) -> PostQuerySet:
    """Return the posts that still have an author, although nothing has happened to them within the period.

    The period of a partner search counts from its last day, because its author gets the answers until then.
    """
    cutoff = timezone.now() - period
    posts = Post.objects.filter(author__isnull=False, published_at__lt=cutoff)
    return posts.exclude(is_call=True, answer_by__gte=timezone.localdate(cutoff))


def _count_old_proposals_and_authors(period: timedelta) -> int:
    return _old_proposals(period).count() + _old_posts_with_author(period).count()


def _erase_old_proposals_and_authors(period: timedelta) -> int:
    """Delete the old proposals, remove the authors from old posts, and return how many there were of both.

    The recipients of equally old emails about proposals are erased too, because they would reveal the author.
    """
    count = delete_proposals(_old_proposals(period)) + _old_posts_with_author(period).update(author=None)
    mails = OutgoingMail.objects.filter(topic__startswith=Label.prefix("proposal"))
    anonymise_emails(mails.filter(created_at__lt=timezone.now() - period), FORGOTTEN)
    return count


# Tables are erased in reverse order, so the proposals are locked before the posts, as everywhere else.
TABLES = [
    PersonalDataTable(
        key="proposed_posts",
        model="news.Post",
        title=_("Posts that you proposed and the coordinator accepted"),
        fields="created_at member__name title_lt",
        of="author",
        erase=lambda user: Post.objects.filter(author=user).update(author=None),
        effects=_describe_posts_after_erasure,
    ),
    PersonalDataTable(
        key="proposals",
        model="news.Proposal",
        title=_("Your proposed posts"),
        fields="sent_at member__name kind language title body picture__file picture__alt_lt members_only starts_at"
        " ends_at venue online_url places answer_by offers returned_at note",
        of="author",
        erase=lambda user: delete_proposals(Proposal.objects.filter(author=user)),
        effects=lambda user: describe_deletion_for_author(Proposal.objects.filter(author=user)),
    ),
]
OF_MEMBER = [
    # A main representative learns that these exist. What they say is only for their author and the desk.
    DownloadTable(
        key="proposals",
        model="news.Proposal",
        title=_("Proposed posts that have not been published"),
        fields="sent_at kind returned_at",
    ),
    DownloadTable(
        key="proposed_posts",
        model="news.Post",
        title=_("Published posts that the member proposed"),
        fields="published_at title_lt",
        of=lambda member: Q(member=member, is_from_member=True, pk__in=Post.objects.live()),
    ),
]
RULES = [
    Rule(
        name="proposals",
        title=_("Proposed posts and their authors"),
        effect=_(
            "A proposed post that has not been published or corrected for this long is deleted. A published one stays"
            " and names the member, but the portal forgets who wrote it."
        ),
        days=365,
        least=90,
        most=1095,
        count=_count_old_proposals_and_authors,
        erase=_erase_old_proposals_and_authors,
    )
]
