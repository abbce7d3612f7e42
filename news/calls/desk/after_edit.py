"""What an edit of a call or a survey does to its unsent emails."""

from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail
from news.calls import forwarding
from news.mail import emails
from news.models import Post
from news.newsletter.posts import recall_newsletters_with

# The attributes of a call that its invitation email mentions.
TERMS = ("answer_by", "offers", "who_reads")


def refresh_unsent_emails(post: Post, before: Post) -> None:
    """Cancel or replace the unsent emails about a call or a survey that an edit has made out of date.

    Closing the call cancels its invitations. Changing its text, deadline, offers or the readers of answers queues them
    again with the new details. A change of the member ends the authorship, so unsent answers are cancelled. `before`
    is the post as it was before the edit.
    """
    if post.member_id != before.member_id:
        forwarding.cancel_answer_emails(post.answers.all())
    if not post.is_in_time or post.answer_by != before.answer_by:
        OutgoingMail.objects.filter(topic=post.topic, kind="closes").recall()
        recall_newsletters_with(before)
    has_other_terms = any(getattr(post, name) != getattr(before, name) for name in TERMS)
    if before.is_in_time and not post.is_in_time:
        emails.cancel_unsent_announcements(post)
        # Emails that are not queued yet would otherwise go out as news, which asks for partners all the same.
        unmailed = Post.objects.filter(pk=post.pk, mailed_at=None).exclude(status=Post.Status.DRAFT)
        unmailed.update(mailed_at=timezone.now(), to_members_by=None)
    elif post.is_in_time and has_other_terms:
        emails.requeue_unsent_invitations(post)
    elif post.is_in_time:
        emails.requeue_invitations_if_edited(post, before)
