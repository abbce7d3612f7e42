"""The rule for which waiting emails about a written vote a person keeps (`members/people/waiting_emails.py`)."""

from applications.questions.emails import WARNINGS, series_of
from applications.questions.roll import voting_roles
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.mail.models import OutgoingMail
from members.emails import invitation_outbox_key
from members.people.waiting_emails import Leaver


def may_keep_email_about_question(leaver: Leaver, mail: OutgoingMail) -> bool:
    """Keep what the person gets for another member or as staff, and what their remaining role in this one allows."""
    if mail.series == mail.topic:
        return leaver.works_on(DeskArea.APPLICATIONS)
    if mail.kind in WARNINGS:
        # Otherwise staff could stop this warning by replacing the contact person.
        return True
    members_series = {series_of(mail.topic, pk) for pk in leaver.member_and_merged_pks}
    invitations_series = {invitation_outbox_key(invitation) for invitation in leaver.member.memberinvitations.all()}
    if mail.series not in members_series | invitations_series:
        # An email without a series cannot be shown to concern another member.
        return bool(mail.series)
    if leaver.member.pk not in leaver.remaining_active_member_pks:
        return False
    has_vote_link = mail.confidential and mail.series in members_series
    return not has_vote_link or voting_roles().filter(member=leaver.member, user=leaver.account).exists()
