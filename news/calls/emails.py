"""Who gets the emails that follow a published call. The call itself is sent by `news.mail.emails.send_post`."""

from django.utils.translation import gettext as _

from cluster_portal.mail.labels import Label
from members.mail.mailing_recipients import MailingRecipients, find_recipients_and_left_out
from members.mail.mailings import recipients_by_member
from members.models import Member
from news.models import Post


def call_series_key(post: Post) -> str:
    """Return the label (`OutgoingMail.series`) shared by the follow-up emails about a call, such as "call:12".

    The invitations to the call have a different label, `post.topic`.
    """
    return Label.of("call", post.pk)


def interested_member_recipients(post: Post) -> MailingRecipients:
    """Return whom to email about a call: one recipient for each member that answered it and has not withdrawn.

    That is the person who answered, or a colleague if that person cannot be emailed. Members that are not active get no
    email, and are listed in the result's `left_out`.
    """
    answered_by = dict(post.answers.standing().values_list("member", "email"))
    people = recipients_by_member(Member.objects.filter(pk__in=answered_by))
    for member, its_people in people.items():
        its_people.sort(key=lambda person: person.email.lower() != answered_by[member.pk])
        people[member] = [person._replace(name=member.name) for person in its_people]
    gone = [member.pk for member in people if member.status != Member.Status.ACTIVE]
    excluded = dict.fromkeys(gone, _("They have left the cluster or are suspended:"))
    return find_recipients_and_left_out(people, announcement="", one_of_each=True, excluded=excluded)
