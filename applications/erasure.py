"""What applications keep of people: what is in the download of their data, and what erasing a person means for them."""

from django.apps import apps
from django.db.models import Case, CharField, DateTimeField, F, Q, TextField, Value, When
from django.db.models.fields.json import KT
from django.db.models.functions import Cast
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.models import Application, Revision, Status
from members.models import User
from members.privacy.erasure import ErasureHook
from members.privacy.tables import BY_NUMBER, Excerpt, PersonalDataTable, addressed, invited

EFFECT = _(
    "Drafts and the contact data in applications are erased; what was submitted, votes and history stay on record, and"
    " the name in the minutes of decisions."
)


def lock(user: User) -> None:
    """Let nobody change the applications that name the person until the transaction ends."""
    theirs = Application.objects.filter(Q(applicant=user) | IS_CONTACT(user))
    list(theirs.select_for_update().order_by("pk").values_list("pk"))


def obstacle(user: User) -> str:
    """Why the person's data cannot be erased now, or an empty string."""
    return (
        gettext("The account has an open application: it must be decided, closed or withdrawn first.")
        if user.applications.open().exists()
        else ""
    )


def erase(user: User) -> None:
    """Applications that were never submitted are the person's own and go with their files; the others lose the
    contacts.
    """
    user.applications.filter(submitted_at=None).delete()
    user.applications.update(**NO_CONTACT)


def in_their_minutes(user: User) -> Q:
    """The minutes of ballots in which the person has voted or recused a founder, or objected."""
    votes, recusals = (apps.get_model("applications", name) for name in ("VoteHistory", "RecusalHistory"))
    of_votes = Q(application__ballot__in=votes.objects.filter(voter=user).values("ballot"))
    return of_votes | Q(application__ballot__in=recusals.objects.filter(declared_by=user).values("ballot"))


IS_CONTACT, WAS_CONTACT = addressed("contact_email"), addressed("answers__contact_email")
CONTACT_THEN = {"contact": Cast(KT("answers__contact_name"), TextField(_("contact person")))}
NO_CONTACT = {"contact_name": "", "contact_email": "", "contact_phone": ""}
DECIDED = "It must be possible to prove a decision; the name is gone with the account, but not from the minutes."
# The coordinator tells of a rejection; until then the application looks as if it were with the founders.
UNTOLD = Q(status="rejected", applicant_told_at=None)
AS_TOLD = {
    "public_status": Case(
        When(UNTOLD, then=Value("voting")), default=F("status"), output_field=CharField(choices=Status.choices)
    ),
    "told_on": Case(When(UNTOLD, then=None), default=F("decided_at"), output_field=DateTimeField()),
    "told_reason": Case(When(UNTOLD, then=Value("")), default=F("rejection_reason"), output_field=TextField()),
}
ORGANISATION = (
    "name legal_name kind company_code vat_code municipality__name_lt address website summary_lt summary_en"
    " description_lt description_en offers seeks motivation created_at submitted_at public_status told_on told_reason"
)
TABLES = [
    PersonalDataTable(
        "applications",
        "applications.Application",
        _("Your applications"),
        f"{ORGANISATION} contact_name contact_email contact_phone information_request answer consented_at",
        "applicant",
        AS_TOLD,
        erase=erase,
    ),
    PersonalDataTable(
        "answers",
        "applications.ApplicationHistory",
        _("Questions about your applications, and your answers"),
        "pgh_created_at pgh_obj__name information_request answer",
        lambda user: Q(pgh_obj__applicant=user, status__in=["information_requested", "submitted"]),
        stays=DECIDED,
    ),
    PersonalDataTable(
        "attachments",
        "applications.Attachment",
        _("Files that you attached"),
        "application__name name size uploaded_at",
        "application__applicant",
        stays=(
            "They go with a draft; others are part of what was decided on, for as long as the rule for old files says."
        ),
    ),
    PersonalDataTable(
        "submitted_versions",
        "applications.Revision",
        _("What you submitted, as it was each time"),
        "application__name submitted_at answers files question answer",
        "application__applicant",
        erase=lambda user: Revision.objects.filter(application__applicant=user).forget_contact(),
    ),
    PersonalDataTable(
        "contact_in_versions",
        "applications.Revision",
        _("Submitted versions whose contact person you are"),
        "application__name submitted_at contact",
        WAS_CONTACT,
        CONTACT_THEN,
        erase=lambda user: Revision.objects.filter(WAS_CONTACT(user)).forget_contact(),
    ),
    PersonalDataTable(
        "contact_in_applications",
        "applications.Application",
        _("Applications whose contact person you are"),
        "name contact_name contact_email contact_phone",
        lambda user: IS_CONTACT(user) & Q(submitted_at__isnull=False),
        erase=lambda user: Application.objects.filter(IS_CONTACT(user)).update(**NO_CONTACT),
    ),
    PersonalDataTable(
        "votes",
        "applications.Vote",
        _("Votes that you cast or recorded"),
        "cast_at ballot__application__name founder__name choice comment manner objected_at objection",
        "voter",
        stays=DECIDED,
    ),
    PersonalDataTable(
        "vote_history",
        "applications.VoteHistory",
        _("History of these votes"),
        "pgh_created_at ballot__application__name founder__name choice comment manner objection",
        "voter",
        stays=DECIDED,
    ),
    PersonalDataTable(
        "recusals",
        "applications.Recusal",
        _("Recusals that you declared"),
        "declared_at ballot__application__name founder__name interest word",
        "declared_by",
        stays=DECIDED,
    ),
    PersonalDataTable(
        "recusal_history",
        "applications.RecusalHistory",
        _("History of these recusals"),
        "pgh_created_at ballot__application__name founder__name interest word",
        "declared_by",
        stays=DECIDED,
    ),
    PersonalDataTable(
        "application_invitations",
        "applications.Colleague",
        _("Invitations to work on applications"),
        "invited_at organisation__name role email accepted_at revoked_at",
        invited,
    ),
    PersonalDataTable(
        "application_access_requests",
        "applications.ApplicationAccessRequest",
        _("Your requests for access to applications"),
        "asked_at asked_for message answered_at role",
        "person",
    ),
    PersonalDataTable(
        "application_invitations_sent",
        "applications.Colleague",
        _("Colleagues you invited or removed"),
        "invited_at organisation__name role revoked_at",
        "invited_by revoked_by",
        stays=BY_NUMBER,
    ),
    PersonalDataTable(
        "application_access_answers",
        "applications.ApplicationAccessRequest",
        _("Requests for access to applications that you answered"),
        "answered_at organisation__name role",
        "answered_by",
        stays=BY_NUMBER,
    ),
    PersonalDataTable(
        "application_edits",
        "applications.DraftEdit",
        _("What you changed in applications"),
        "at application__name fields",
        "person",
        stays=BY_NUMBER,
    ),
    PersonalDataTable(
        "minutes",
        "applications.Minutes",
        _("Minutes that name you"),
        "year sequence edition issued_at",
        in_their_minutes,
        stays=DECIDED,
    ),
]
WITHOUT_PERSONAL_DATA = {
    "applications.Scan": "Minutes of a meeting on paper: no one person’s, and part of the decision."
}
OF_MEMBER = Excerpt("applications", "applications.Application", _("Applications"), ORGANISATION, "member", AS_TOLD)
HOOKS = [ErasureHook(lock, obstacle, EFFECT)]
