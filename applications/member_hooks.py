"""What applications add to members: admissions, entry fees, obstacles to merging or removing, and addresses."""

from django.utils import timezone
from django.utils.formats import date_format
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from applications import emails
from applications.models import Application, Ballot, Meeting, Status
from applications.terms import Phase, Progress, applications_asked_to_pay
from applications.workflow import joining
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.navigation import Subject
from members.fees.applicants import PayingApplicant
from members.models import Member, User


def describe_admission_decision(member: Member) -> str | SafeString:
    """Describe the decision that admitted the member, or return an empty string if there is none.

    The text names a meeting, a decision taken outside the portal, or the founders' vote and its minutes.
    """
    admitted = Application.objects.filter(member=member, status=Status.ADMITTED)
    decided = admitted.exclude(decided_at=None, outside_decision="").values_list(
        "meeting", "outside_decision", "decided_at", "minutes__year", "minutes__sequence"
    )
    # Admission is an application's last change, and the newest edition of the minutes is the one issued for it.
    found = decided.order_by("-updated_at", "-pk", "-minutes__issued_at").first()
    if found is None:
        return ""
    meeting_pk, outside, decided_at, year, number = found
    if meeting_pk:
        return str(Meeting.objects.get(pk=meeting_pk))
    if outside:
        return format_html('<span lang="lt">{}</span>', outside)
    date = date_format(timezone.localtime(decided_at), "DATE_FORMAT")
    if year is None:
        return _("Founders’ vote of %(date)s") % {"date": date}
    # The date is that of the minutes, because a meeting may have voted weeks earlier.
    return _("Founders’ vote, minutes no. %(number)s of %(date)s") % {"date": date, "number": f"{year}-{number:02}"}


def list_paying_applicants() -> list[PayingApplicant]:
    applicants = []
    for application in applications_asked_to_pay():
        amount = require_not_none(Progress(application).asked_amount)
        applicants.append(PayingApplicant(str(application), amount, Subject(Application, application.pk).url))
    return applicants


def why_cannot_merge(kept: Member, other: Member) -> str:
    """Return why applications or ballots prevent merging the member `other` into `kept`, or an empty string.

    They do if the two have different open applications, or if `other` was a founder on an admission's ballot.
    """
    open_of_kept = set(Application.objects.open().with_code_of(kept))
    open_of_other = set(Application.objects.open().with_code_of(other))
    if open_of_kept and open_of_other and open_of_kept != open_of_other:
        return _("Both organisations have an application under way: end one of the two first.")
    if not Ballot.objects.filter(question=None, entitled=other):
        return ""
    if Ballot.objects.filter(question=None, entitled=kept):
        return _("Both are founders with recorded votes, so they cannot be merged. End the membership of one instead.")
    return _("“%(name)s” has votes on record: let it be the one that stays.") % {"name": other}


def why_cannot_mark_as_mistake(member: Member) -> str:
    """Return why the member cannot be marked as entered by mistake, or an empty string if it can.

    It cannot if it, or a member merged into it, was admitted through an application or was a founder on a ballot.
    """
    if Application.objects.filter(member=member, status=Status.ADMITTED).exists():
        return _("It was admitted by its application, so it is no mistake. If it has left, end its membership instead.")
    if Ballot.objects.filter(question=None, entitled=member).exists():
        return _("It was a founder during a vote, so it is no mistake. If it has left, end its membership instead.")
    return ""


def follow_corrected_address(applicant: User, wrong_address: str) -> None:
    """Take a mistyped address out of the applications that the desk entered, and send again what went to it."""
    entered = applicant.applications.exclude(received_on=None)
    entered.filter(contact_email__iexact=wrong_address).update(contact_email=applicant.email)
    for application in entered.open():
        emails.cancel_unsent_emails(application, "application_entered", *emails.QUESTIONS)
        joining.send_receipt(application.revisions.filter(question="").latest("number"), "application_entered")
        if application.status == Status.INFORMATION_REQUESTED:
            emails.email_applicant(application, "information_requested")
        elif Progress(application).phase in (Phase.AWAITED, Phase.OVERDUE):
            emails.email_applicant(application, "terms")
