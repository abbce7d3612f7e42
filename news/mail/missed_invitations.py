"""The invitations that went to an address which has since been corrected."""

from django.utils.translation import gettext as _

from cluster_portal.mail.models import Announcement
from members.people.corrected_addresses import AddressCorrection
from news.mail.audiences import Audience, recipients_and_skipped_members
from news.mail.emails import emails_announcing_post, send_post
from news.models import Post


def resend_missed_invitations(correction: AddressCorrection) -> list[str]:
    """Email the new address the open invitations that the old one was sent, and name each of them.

    As with any invitation, a person who has it already, has responded or has opted out gets none.
    """
    sentences = []
    live = Post.objects.live()
    for post in [*live.upcoming(), *live.open_calls(), *live.open_surveys()]:
        if not emails_announcing_post(post).filter(to__iexact=correction.old).exists():
            continue
        members = post.invited_members().filter(pk=correction.member.pk)
        for person in recipients_and_skipped_members(post, members).recipients:
            if person.email.lower() == correction.new:
                send_post(post, Audience([person], Announcement.MAILINGS))
                sentences.append(_("The invitation “%(title)s” is sent to the new address.") % {"title": post.title})
    return sentences
