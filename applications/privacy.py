"""The personal data in applications: what a user can download, and what happens when the user is erased."""

from django.db import transaction
from django.db.models import Case, CharField, DateTimeField, F, Q, TextField, Value, When
from django.db.models.fields.json import KT
from django.db.models.functions import Cast
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.double_roles import applications_with_hidden_result
from applications.models import (
    Application,
    ApplicationHistory,
    Attachment,
    Colleague,
    Question,
    RecusalHistory,
    Revision,
    Status,
    VoteHistory,
)
from applications.models.answers import ANSWERS, PERSONAL_FIELDS
from applications.models.own_questions import blank_answers
from applications.workflow.meetings import take_back_record
from cluster_portal.base import erased
from cluster_portal.base.saving import save_fields
from members.models import User
from members.privacy.erasure import ErasureHook
from members.privacy.table_types import (
    BY_NUMBER,
    DownloadTable,
    PersonalDataTable,
    invitations_to_user_q,
    make_user_email_filter,
)

EFFECT = _(
    "Drafts and the contact data in applications are erased. So are the files and the answers to the cluster’s"
    " questions in this person’s applications that ended without an admission. The rest of what was submitted, votes"
    " and history stay on record, and the name in the minutes of decisions."
)


def _lock_applications_and_questions(user: User) -> None:
    """Lock the applications that have the user as applicant or contact person, and the open questions."""
    theirs = Application.objects.filter(Q(applicant=user) | IS_CONTACT(user))
    list(theirs.select_for_update().order_by("pk").values_list("pk"))
    # An open written vote could otherwise put the user on its roll, or email them, during the erasure.
    list(Question.objects.filter(status=Question.Status.VOTING).select_for_update().order_by("pk").values_list("pk"))


def _why_cannot_erase_user(user: User) -> str:
    if user.applications.open().exists():
        return gettext("The account has an open application: it must be decided, closed or withdrawn first.")
    return ""


def _erase_user_from_applications(user: User) -> None:
    """Delete the user's drafts with their files, and clear the contact person in their submitted applications.

    Those that ended without an admission also lose their files and their answers to the cluster's questions.
    """
    user.applications.filter(submitted_at=None).delete()
    user.applications.update(**NO_CONTACT)
    for application in user.applications.exclude(status=Status.ADMITTED):
        application.attachments.all().delete()
        user.applications.filter(pk=application.pk).update(own_answers=blank_answers(application.own_answers))
        for revision in application.revisions.all():
            save_fields(revision, own_answers=blank_answers(revision.own_answers), files=[])


@transaction.atomic
def complete_earlier_erasures() -> None:
    """Erase the answers and files that a release before 2.1.0 has left of erased applicants."""
    applicants = User.objects.filter(pk__in=Application.objects.values("applicant"))
    for user in applicants.filter(email__endswith=f"@{erased.DOMAIN}"):
        _erase_user_from_applications(user)


def erase_contact(address: str) -> int:
    """Erase a person without an account from applications, and return in how many they were the contact person."""
    Colleague.objects.filter(email__iexact=address, accepted_at=None).delete()
    Revision.objects.filter(answers__contact_email__iexact=address).forget_contact()
    return Application.objects.filter(contact_email__iexact=address).update(**NO_CONTACT)


def _minutes_naming_user_filter(user: User) -> Q:
    """Return a filter for the minutes of ballots in which the user cast or recorded a vote or declared a recusal."""
    votes = VoteHistory.objects.filter(voter=user)
    recusals = RecusalHistory.objects.filter(declared_by=user)
    on_application = Q(application__ballot__in=votes.values("ballot")) | Q(
        application__ballot__in=recusals.values("ballot")
    )
    # The course of a ballot also names people who were appointed during it, and those who appointed them.
    in_course = Q(content__course__contains=[{"account": user.pk}])
    in_course |= Q(content__course__contains=[{"appointed_by": {"account": user.pk}}])
    is_named = on_application | Q(question__ballot__in=votes.values("ballot")) | in_course
    return is_named & ~Q(application__in=applications_with_hidden_result(user))


def _questions_and_answers_filter(user: User) -> Q:
    """Leave out the return to "submitted" after a meeting, which would give away a rejection that was taken back."""
    taken_back = ApplicationHistory.objects.filter(pgh_context__metadata__verb=take_back_record.name)
    theirs = Q(pgh_obj__applicant=user, status__in=["information_requested", "submitted"])
    return theirs & ~Q(pk__in=taken_back.values("pk"))


# Each of these takes a user and returns a filter for the rows whose contact email address is that user's.
IS_CONTACT = make_user_email_filter("contact_email")
WAS_CONTACT = make_user_email_filter("answers__contact_email")
CONTACT_THEN = {"contact": Cast(KT("answers__contact_name"), TextField(_("contact person")))}
NO_CONTACT = dict.fromkeys(PERSONAL_FIELDS, "")
DECIDED = "It must be possible to prove a decision; the name is gone with the account, but not from the minutes."
# Until a rejection is sent, the download shows the application's `status_before_decision`.
UNTOLD = Q(status="rejected", applicant_told_at=None)
AS_TOLD = {
    "public_status": Case(
        When(UNTOLD & Q(meeting=None), then=Value("voting")),
        When(UNTOLD & Q(ballot=None), then=Value("submitted")),
        When(UNTOLD, then=Value("lapsed")),
        default=F("status"),
        output_field=CharField(choices=Status.choices),
    ),
    # An application may have been withdrawn after a rejection that was never sent.
    "told_on": Case(
        When(UNTOLD | Q(status="withdrawn"), then=None), default=F("decided_at"), output_field=DateTimeField()
    ),
    "told_reason": Case(When(UNTOLD, then=Value("")), default=F("rejection_reason"), output_field=TextField()),
}
IMPERSONAL = " ".join(field.name for field in ANSWERS if field.name not in (*PERSONAL_FIELDS, "municipality", "areas"))
ORGANISATION = (
    f"{IMPERSONAL} municipality__name_lt created_at submitted_at public_status told_on told_reason"
    " own_answers undertaking_lt undertaking_en"
)
PERSONAL = " ".join(PERSONAL_FIELDS)
TABLES = [
    PersonalDataTable(
        key="applications",
        model="applications.Application",
        title=_("Your applications"),
        fields=f"{ORGANISATION} {PERSONAL} information_request answer consented_at terms_words terms_reason",
        of="applicant",
        worked_out=AS_TOLD,
        erase=_erase_user_from_applications,
    ),
    PersonalDataTable(
        key="answers",
        model="applications.ApplicationHistory",
        title=_("Questions about your applications, and your answers"),
        fields="pgh_created_at pgh_obj__name information_request answer",
        of=_questions_and_answers_filter,
        stays=DECIDED,
    ),
    PersonalDataTable(
        key="attachments",
        model="applications.Attachment",
        title=_("Files that you attached"),
        fields="application__name name size uploaded_at",
        of=lambda user: Q(application__applicant=user) & ~Q(role=Attachment.Role.TO_SIGN),
        stays="They are erased with their application above, unless it led to an admission.",
    ),
    PersonalDataTable(
        key="submitted_versions",
        model="applications.Revision",
        title=_("What you submitted, as it was each time"),
        fields="application__name submitted_at answers own_answers files question answer",
        of="application__applicant",
        erase=lambda user: Revision.objects.filter(application__applicant=user).forget_contact(),
    ),
    PersonalDataTable(
        key="contact_in_versions",
        model="applications.Revision",
        title=_("Submitted versions whose contact person you are"),
        fields="application__name submitted_at contact",
        of=WAS_CONTACT,
        worked_out=CONTACT_THEN,
        erase=lambda user: Revision.objects.filter(WAS_CONTACT(user)).forget_contact(),
    ),
    PersonalDataTable(
        key="contact_in_applications",
        model="applications.Application",
        title=_("Applications whose contact person you are"),
        fields="name contact_name contact_email contact_phone",
        of=lambda user: IS_CONTACT(user) & Q(submitted_at__isnull=False),
        erase=lambda user: Application.objects.filter(IS_CONTACT(user)).update(**NO_CONTACT),
    ),
    PersonalDataTable(
        key="votes",
        model="applications.Vote",
        title=_("Votes that you cast or recorded"),
        fields="cast_at ballot__application__name founder__name choice comment manner objected_at objection",
        of=lambda user: Q(voter=user, ballot__question=None),
        stays=DECIDED,
    ),
    PersonalDataTable(
        key="vote_history",
        model="applications.VoteHistory",
        title=_("History of these votes"),
        fields="pgh_created_at ballot__application__name founder__name choice comment manner objection",
        of=lambda user: Q(voter=user, ballot__question=None),
        stays=DECIDED,
    ),
    PersonalDataTable(
        key="recusals",
        model="applications.Recusal",
        title=_("Recusals that you declared"),
        fields="declared_at ballot__application__name founder__name interest word",
        of="declared_by",
        stays=DECIDED,
    ),
    PersonalDataTable(
        key="recusal_history",
        model="applications.RecusalHistory",
        title=_("History of these recusals"),
        fields="pgh_created_at ballot__application__name founder__name interest word",
        of="declared_by",
        stays=DECIDED,
    ),
    PersonalDataTable(
        key="application_invitations",
        model="applications.Colleague",
        title=_("Invitations to work on applications"),
        fields="invited_at organisation__name role email accepted_at revoked_at",
        of=invitations_to_user_q,
    ),
    PersonalDataTable(
        key="application_access_requests",
        model="applications.ApplicationAccessRequest",
        title=_("Your requests for access to applications"),
        fields="asked_at asked_for message answered_at role",
        of="person",
    ),
    PersonalDataTable(
        key="application_invitations_sent",
        model="applications.Colleague",
        title=_("Colleagues you invited or removed"),
        fields="invited_at organisation__name role revoked_at",
        of="invited_by revoked_by",
        stays=BY_NUMBER,
    ),
    PersonalDataTable(
        key="application_access_answers",
        model="applications.ApplicationAccessRequest",
        title=_("Requests for access to applications that you answered"),
        fields="answered_at organisation__name role",
        of="answered_by",
        stays=BY_NUMBER,
    ),
    PersonalDataTable(
        key="application_edits",
        model="applications.DraftEdit",
        title=_("What you changed in applications"),
        fields="at application__name fields",
        of="person",
        stays=BY_NUMBER,
    ),
    PersonalDataTable(
        key="minutes",
        model="applications.Minutes",
        title=_("Minutes that name you"),
        fields="year sequence edition issued_at",
        of=_minutes_naming_user_filter,
        stays=DECIDED,
    ),
]
WITHOUT_PERSONAL_DATA = dict.fromkeys(
    ("applications.Scan", "applications.MeetingScan"),
    "Minutes of a meeting on paper: no one person’s, and part of the decision.",
)
WITHOUT_PERSONAL_DATA["applications.TermsFile"] = "Blank papers, which every approved applicant gets."
OF_MEMBER = DownloadTable(
    key="applications",
    model="applications.Application",
    title=_("Applications"),
    fields=ORGANISATION,
    worked_out=AS_TOLD,
)
HOOKS = [ErasureHook(_lock_applications_and_questions, _why_cannot_erase_user, EFFECT)]
