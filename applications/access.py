"""The rules for which waiting emails about applications a person keeps (`members/people/waiting_emails.py`)."""

from applications.emails import CALLS_TO_VOTE
from applications.models import Application, Colleague
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.mail.models import Announcement, OutgoingMail
from members.people.waiting_emails import Leaver
from news.mail.access import is_subscriber

FOR_VOTERS = {*CALLS_TO_VOTE, "vote_receipt", "vote_withdrawn", "ballot_result", "voting_cancelled"}


def may_keep_email_to_voters(leaver: Leaver, mail: OutgoingMail) -> bool:
    """Keep an email to founders if the person still votes."""
    return leaver.is_voter


def may_keep_email_about_application(leaver: Leaver, mail: OutgoingMail) -> bool:
    """Keep what the person still gets as a voter, as one of the staff, or for an application of their own."""
    if mail.kind in FOR_VOTERS:
        return leaver.is_voter
    if mail.announcement == Announcement.MEMBERS:
        # A subscriber gets this announcement in place of the news email.
        return bool(leaver.remaining_active_member_pks) or is_subscriber(leaver)
    if leaver.works_on(DeskArea.APPLICATIONS):
        return True
    application = Application.objects.filter(pk=mail.topic_pk).first()
    if application is None:
        return False
    if application.member_id in leaver.member_and_merged_pks:
        return leaver.member.pk in leaver.remaining_active_member_pks
    if application.applicant == leaver.account or application.contact_email.lower() == leaver.address:
        return True
    if mail.kind in ("invitation", "people_changed", "access_declined"):
        return True
    return Colleague.objects.filter(organisation=application, email__iexact=leaver.address).exists()
