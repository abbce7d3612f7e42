"""Turns a proposal into a draft post. `news.publishing` then publishes that like any other."""

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.database import lock_table
from cluster_portal.base.forms.changes import snapshot_field_values
from cluster_portal.base.forms.editing import hash_field_values
from members.models import Member, Representative
from news.kinds import kind_flag_field_names, registered_kinds
from news.models import TEXTS, Post, Proposal
from news.pictures import insert_picture
from news.proposals.discarding import delete_proposals
from news.proposals.permissions import own_proposals

# These fields have the same name and meaning on a proposal and on a post.
SHARED_FIELDS = ("members_only", "starts_at", "ends_at", "venue", "online_url", "places", "answer_by", "offers")
GONE = gettext_lazy("This proposal is no longer waiting: it has been accepted already, or its author has withdrawn it.")


def find_proposal(pk: int, *, lock: bool = False) -> Proposal | None:
    """Return the proposal with this primary key, or None if it has been accepted or withdrawn.

    With `lock`, first lock it and the tables that decide whether its member is active and its author has access.
    """
    proposals = Proposal.objects.filter(pk=pk)
    if lock:
        if unlocked := proposals.first():
            build_draft_post(unlocked).render_ahead()
        lock_table(Member)
        lock_table(Representative)
        proposals = proposals.select_for_update()
    return proposals.first()


def proposal_content_hash(proposal: Proposal) -> str:
    """Return a hash that changes whenever the author changes what would be published."""
    content = snapshot_field_values(
        build_draft_post(proposal), ["member", *TEXTS, *kind_flag_field_names(), *SHARED_FIELDS]
    )
    return hash_field_values({"content": content})["content"]


def author_has_access(proposal: Proposal) -> bool:
    """Return whether the proposal's author still has access on behalf of its member."""
    return proposal.author.is_active and own_proposals(proposal.author).filter(pk=proposal.pk).exists()


def why_not_acceptable(proposal: Proposal) -> str:
    """Return why the proposal cannot become a post, even after editing, or an empty string if it can."""
    if proposal.returned_at:
        return _("This proposal has been returned to its author. It comes back to the to-do list if they correct it.")
    if proposal.member.status != Member.Status.ACTIVE:
        message = _("%(member)s is not an active member at present, so its proposal cannot be published.")
        return message % {"member": proposal.member}
    if not author_has_access(proposal):
        return _(
            "The author no longer represents this member, so the proposal cannot be published. Return it to take it"
            " off the to-do list."
        )
    return ""


def build_draft_post(proposal: Proposal) -> Post:
    """Return the unsaved draft that the proposal would become, without a slug.

    A post must have a Lithuanian title and text, so an English proposal fills the fields of both languages.
    """
    post = Post(member=proposal.member, is_from_member=True, author=proposal.author)
    for name in SHARED_FIELDS:
        setattr(post, name, getattr(proposal, name))
    for kind in registered_kinds():
        setattr(post, kind.flag, kind.name == proposal.kind)
    post.title_lt = proposal.title
    post.body_lt = proposal.body
    if proposal.picture:
        post.body_lt = insert_picture(proposal.body, proposal.picture, proposal.picture.alt_lt)
    if proposal.language == "en":
        post.title_en = post.title_lt
        post.body_en = post.body_lt
    return post


def accept(proposal: Proposal) -> Post:
    """Replace the proposal with a saved draft, and return that.

    The caller must have locked the proposal with `find_proposal`, and checked `why_not_acceptable`.
    """
    post = build_draft_post(proposal)
    lock_table(Post)
    post.slug = Post.free_slug(post.title_lt)
    post.save()
    delete_proposals(Proposal.objects.filter(pk=proposal.pk))
    return post
