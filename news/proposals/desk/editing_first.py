"""Fills the desk's ordinary form for a new post from a proposal, for the button "Edit first".

The form's URL names the proposal, as in `?kind=event&proposal=12`. Nothing changes until the form is saved. The new
draft then replaces the proposal.
"""

from typing import Any, ClassVar

from django.core.exceptions import ValidationError
from django.http import HttpRequest
from django.utils.translation import gettext

from cluster_portal.desk.admin import parse_pk
from members.models import User
from news.desk.forms import PostForm
from news.models import Proposal
from news.proposals import accepting


class ProposedPostForm(PostForm):
    """The form of a new post that starts from a proposal, and keeps its member and its author."""

    # The unsaved draft is treated like a stored record, so a change by the author is reported like a colleague's edit.
    holds_unsaved = True
    # This is None if the proposal was accepted or withdrawn while the form was open.
    proposal: ClassVar[Proposal | None] = None

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        if self.proposal and not self.why_cannot_save():
            kwargs["instance"] = accepting.build_draft_post(self.proposal)
        super().__init__(*args, **kwargs)
        if "member" in self.fields:
            self.fields["member"].disabled = True

    @classmethod
    def why_cannot_save(cls) -> str:
        """Return why this form cannot be saved whatever is typed into it, or an empty string."""
        if cls.proposal is None:
            return str(accepting.GONE)
        if cls.kind.name != cls.proposal.kind:
            return gettext(
                "The author has made it another kind of post, so nothing was saved. Open the proposal again."
            )
        return accepting.why_not_acceptable(cls.proposal)

    def has_changed(self) -> bool:
        """Return True. An untouched form would otherwise take over the author's changes without showing them."""
        return True

    def last_editor(self) -> User | None:
        """Return the author, who is the only one who can change a proposal."""
        return self.instance.author

    def clean(self) -> dict[str, Any]:
        """Refuse the form if the proposal can no longer be accepted. What was typed stays on the page."""
        if obstacle := self.why_cannot_save():
            raise ValidationError(obstacle)
        return super().clean()


def form_class_for_proposal(request: HttpRequest) -> type[ProposedPostForm]:
    proposal = accepting.find_proposal(requested_proposal_pk(request))
    return type("ProposedPostForm", (ProposedPostForm,), {"proposal": proposal})


def requested_proposal_pk(request: HttpRequest) -> int:
    """Return the primary key that `?proposal=` names. An invalid one becomes 0, which no proposal has."""
    return max(parse_pk(Proposal, request.GET["proposal"]) or 0, 0)
