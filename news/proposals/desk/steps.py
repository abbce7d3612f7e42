"""The coordinator's two decisions on a proposal: publishing it as it is, and returning it with a note."""

from django.http import QueryDict
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.textarea import textarea_field
from cluster_portal.base.saving import save_fields
from cluster_portal.desk.navigation import Subject
from cluster_portal.desk.steps import Preview, Step
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.outbox import MailPreview
from members.models import User
from news.desk.publishing_steps import PublishingStep
from news.models import Post, Proposal
from news.models.proposal import NOTE_LENGTH
from news.proposals import accepting, emails

CHANGED_BY_AUTHOR = _("The author has changed the proposal since you opened it, so nothing was done. Read it again.")


def build_preview_post(proposal: Proposal) -> Post:
    """Return the post that the proposal would become, for showing it and counting its recipients. Never save it."""
    post = accepting.build_draft_post(proposal)
    # Django refuses to query the relations of a post without a primary key. No stored post has 0, so they are empty.
    post.pk = 0
    post.slug = Post.free_slug(post.title_lt)
    post.updated_at = post.published_at
    return post


class PublishProposal(PublishingStep[Proposal]):
    """Shows the post that a proposal would become and who would be emailed, and publishes it at once."""

    title = _("Proposed post")
    template = "admin/news/proposal/review.html"
    stale = CHANGED_BY_AUTHOR

    def __init__(self, data: QueryDict | None, proposal: Proposal, *, may_email_all: bool) -> None:
        """Set up the form with the same choices of recipients as for any other post."""
        self.post = build_preview_post(proposal)
        self.why_not_acceptable = accepting.why_not_acceptable(proposal)
        super().__init__(data, record=proposal, unpublished=[self.post], may_email_all=may_email_all)

    def state(self) -> str:
        """Return the proposal's fingerprint, so that nothing is published that the coordinator has not seen."""
        return accepting.proposal_content_hash(self.record)

    def obstacles(self) -> list[str]:
        if self.why_not_acceptable:
            return [self.why_not_acceptable]
        if self.post.is_event and self.post.has_begun:
            return [gettext("The event has begun. Press “Edit first” to change its time, or return it with a note.")]
        if self.post.is_call and not self.post.takes_answers:
            return [
                gettext("The last day to answer has passed. Press “Edit first” to change it, or return it with a note.")
            ]
        return []

    def preview(self) -> Preview:
        """Describe what publishing does, and say first if the proposal is in English."""
        sentences = list(super().preview().sentences)
        if self.post.is_event:
            # The first sentence states the event's terms, but mentions the places only if they are limited.
            if not self.post.places:
                sentences[0] += " " + gettext("The number of places is not limited.")
            sentences[0] += " " + gettext("To change these terms, press “Edit first”.")
        if self.record.language == "en":
            in_english = gettext(
                "It is written in English, so Lithuanian pages and emails show the English text too. To translate it,"
                " press “Edit first”."
            )
            sentences.insert(0, in_english)
        return Preview(sentences)

    def take(self, by: User) -> str:
        """Replace the proposal with a post, publish that, and return the result message."""
        self.post = accepting.accept(self.record)
        return self.publish(Post.objects.filter(pk=self.post.pk), by)

    def back_url(self) -> str:
        """Return the URL of the start page, whose to-do list leads here."""
        return reverse("admin:index")

    def success_url(self) -> str:
        return Subject(Post, self.post.pk).url


class ReturnProposal(Step[Proposal]):
    """Gives a proposal back to its author with a note. This is also how the coordinator declines one for good."""

    title = _("Return with a note")
    button = _("Return it to the author")
    stale = CHANGED_BY_AUTHOR
    prompts = {"note": _("Write what the author should change, or why it will not be published.")}

    note = textarea_field(
        _("Note to the author"),
        _("Describe what should be changed, or why it will not be published."),
        max_length=NOTE_LENGTH,
        rows=5,
    )

    def state(self) -> str:
        """Return the proposal's fingerprint, so that the note is about the text that the author has now."""
        return accepting.proposal_content_hash(self.record)

    @classmethod
    def obstacle(cls, record: Proposal) -> str:
        """Refuse a proposal that has been returned already, as after a second press."""
        if record.returned_at:
            return accepting.why_not_acceptable(record)
        return ""

    def preview(self) -> Preview:
        """Say what becomes of the proposal, and show the email to its author."""
        sentences = [gettext("Nothing is published, and the proposal leaves the to-do list.")]
        if not accepting.author_has_access(self.record):
            return Preview([*sentences, gettext("The author has no access at present, so nobody is emailed.")])
        sentences.append(gettext("The author can correct it and send it again, or withdraw it."))
        if self.record.author.language == "en":
            sentences.append(gettext("The author reads the portal in English."))
        mail = MailPreview()
        emails.notify_author_of_return(self.record, self.data.get("note", "")[:NOTE_LENGTH] or "…", put=mail)
        return Preview(sentences, letters=mail.letters)

    def take(self, by: User) -> str:
        proposal = self.record
        save_fields(proposal, note=self.cleaned_data["note"], returned_at=timezone.now())
        # An unsent reminder to the staff is no longer true.
        OutgoingMail.objects.filter(topic=proposal.topic).recall()
        if accepting.author_has_access(proposal):
            emails.notify_author_of_return(proposal, proposal.note)
        return gettext("Returned to its author: “%(title)s”.") % {"title": proposal.title}

    def back_url(self) -> str:
        return reverse("admin:news_post_proposal", args=[self.record.pk])

    def success_url(self) -> str:
        return reverse("admin:index")
