"""What each table keeps of a person, said once for the download of one's data and for erasing the person: `contents.py`
adds the tables of the apps above. `tests/members/test_my_data.py` walks all models and tells which are missing.
"""

import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from allauth.account.models import EmailAddress
from allauth.usersessions.models import UserSession
from django.apps import apps
from django.contrib.admin.models import LogEntry
from django.contrib.contenttypes.models import ContentType
from django.db.models import Case, Q, QuerySet, TextField, Value, When
from django.db.models.fields.json import KT
from django.db.models.functions import Replace
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.erased import stand_in
from cluster_portal.base.requests.sessions import end_sessions
from cluster_portal.desk.models import SavedFilter
from cluster_portal.mail import outbox
from cluster_portal.mail.models import LEAVE_MARK, Content
from members.models import Member, User
from members.people import shutting_out


@dataclass(frozen=True)
class Excerpt:
    """Rows of one table in the download, of a person or of a member.

    `key` names them in the JSON file and never changes. `fields` are the names of fields, of related tables' too, and
    of what `worked_out` makes. `of` says which rows are somebody's: the names of the fields that hold the person (the
    member), or a condition.
    """

    key: str
    model: str
    title: str | Promise
    fields: str
    of: str | Callable[[Any], Q] = "user"
    worked_out: Mapping[str, Any] = field(default_factory=dict)

    def rows(self, whose: User | Member) -> QuerySet:
        if callable(self.of):
            condition = self.of(whose)
        else:
            condition = Q(*((name, whose.pk) for name in self.of.split()), _connector=Q.OR)
        return apps.get_model(self.model)._base_manager.filter(condition).order_by("pk")


@dataclass(frozen=True)
class PersonalDataTable(Excerpt):
    """What one table says of a person. Erasing the person deletes these rows, unless `erase` does something else, or
    `stays` says why they are left. `effects` gives sentences for the preview of erasing.
    """

    erase: Callable[[User], Any] | None = None
    stays: str = ""
    effects: Callable[[User], list[str]] | None = None

    def forget(self, user: User) -> None:
        if self.erase:
            self.erase(user)
        elif not self.stays:
            self.rows(user).order_by().delete()


def addresses(user: User) -> set[str]:
    """The person's own: one that was added and never confirmed may be a stranger's, whose emails are neither shown nor
    erased.
    """
    confirmed = EmailAddress.objects.filter(user=user, verified=True).values_list("email", flat=True)
    return {address.lower() for address in (user.email, *confirmed)}


def addressed(name: str) -> Callable[[User], Q]:
    """The rows whose field of this name is an address of the person."""
    return lambda user: Q(*((f"{name}__iexact", address) for address in sorted(addresses(user))), _connector=Q.OR)


def about(user: User) -> Q:
    """Notes, tasks and log entries whose record is the person."""
    return Q(content_type=ContentType.objects.get_for_model(User), object_id=user.pk)


def close_account(user: User) -> None:
    """The account stays as a number, to which the record of what was done leads."""
    user.email = stand_in(user.pk)
    user.first_name, user.last_name = "", ""
    user.is_active = False
    user.last_login = None
    user.set_unusable_password()
    user.save()


def forget_sessions(user: User) -> None:
    """The sessions themselves keep the address with which one logged in."""
    UserSession.objects.filter(user=user).delete()
    end_sessions(user)


def forget_mails(user: User) -> None:
    """What was emailed to the person keeps its subject and time, not its address and text; what waits is not sent."""
    for address in addresses(user):
        outbox.forget(address, stand_in(user.pk))


def erase_from_log(user: User) -> None:
    """The desk's log names people in words: in what it calls an object, and in the JSON that says what was changed."""
    nobody = Value(f"person-{user.pk}")
    LogEntry.objects.filter(about(user)).update(object_repr=nobody)
    for words in {user.get_full_name(), user.email}:
        if " " not in words and "@" not in words:
            continue  # a single name may be another person's as well
        for name, written in (("object_repr", words), ("change_message", json.dumps(words)[1:-1])):
            named = LogEntry.objects.filter(**{f"{name}__contains": written})
            named.update(**{name: Replace(name, Value(written), nobody)})


def clear_contact(user: User) -> None:
    """The public email goes too: once the account is erased, nothing shows that it belongs to somebody who is out."""
    shutting_out.clear_contact(shutting_out.with_contact_person(user))
    Member.objects.filter(addressed("email")(user)).update(email="")


def _contact_effects(user: User) -> list[str]:
    words = _("The public email of “%(member)s” is cleared, because the address is this person’s.")
    return [
        *(shutting_out.contact_cleared(member) for member in shutting_out.with_contact_person(user)),
        *(words % {"member": member} for member in Member.objects.filter(addressed("email")(user))),
    ]


def invited(user: User) -> Q:
    """The invitations that went to the person, or that the person has accepted."""
    return addressed("email")(user) | Q(accepted_by=user)


BY_NUMBER = "It names the account by its number, which says nothing of the person once the account is erased."
RECORD = "The cluster must be able to show who decided; the name is gone with the account."

# In the order of the download. They are erased from the last to the first, so that the account and its addresses are
# there until the end.
TABLES = [
    PersonalDataTable(
        "account",
        "members.User",
        _("Account"),
        "email first_name last_name language date_joined last_login is_active is_staff desk_areas desk_until",
        "pk",
        erase=close_account,
    ),
    PersonalDataTable("addresses", "account.EmailAddress", _("Email addresses"), "email verified primary"),
    PersonalDataTable(
        "second_factors", "mfa.Authenticator", _("Two-factor authentication"), "type created_at last_used_at"
    ),
    PersonalDataTable(
        "sessions",
        "usersessions.UserSession",
        _("Where you are logged in"),
        "created_at last_seen_at ip user_agent",
        erase=forget_sessions,
    ),
    PersonalDataTable("log_ins", "members.LogIn", _("Log-ins"), "at client browser means second_factor refusal"),
    PersonalDataTable(
        "account_changes",
        "members.AccountChange",
        _("Changes to how you log in"),
        "changed_at what old_address stopped_at",
    ),
    PersonalDataTable(
        "erasure_requests",
        "members.ErasureRequest",
        _("Your requests to erase your data"),
        "asked_at due_on ended_at outcome",
        stays="The cluster must be able to show that it did what was asked.",
    ),
    PersonalDataTable(
        "rights",
        "members.UserEvent",
        _("Your rights in the portal"),
        "pgh_created_at is_active is_staff is_superuser desk_areas desk_until",
        "pgh_obj",
        stays=BY_NUMBER,
    ),
    PersonalDataTable("roles", "members.Representative", _("Your roles"), "member__name role votes_from"),
    PersonalDataTable(
        "role_history",
        "members.RepresentativeEvent",
        _("History of your roles"),
        "pgh_created_at pgh_label member__name role",
        stays=RECORD,
    ),
    PersonalDataTable(
        "voting_right_history",
        "members.VoterEvent",
        _("History of your right to vote"),
        "pgh_created_at pgh_label member__name votes_from",
        stays=RECORD,
    ),
    PersonalDataTable(
        "invitations",
        "members.MemberInvitation",
        _("Invitations to act for members"),
        "invited_at organisation__name role email accepted_at revoked_at",
        invited,
    ),
    PersonalDataTable(
        "access_requests",
        "members.MemberAccessRequest",
        _("Your requests for access to members"),
        "asked_at asked_for message answered_at role",
        "person",
    ),
    PersonalDataTable(
        "contact_of_members",
        "members.Member",
        _("Members whose contact person you are"),
        "name contact_name contact_email contact_phone",
        addressed("contact_email"),
        erase=clear_contact,
        effects=_contact_effects,
    ),
    PersonalDataTable(
        "emails",
        "mail.OutgoingMail",
        _("Emails to you"),
        "created_at sent_at status to subject text",
        addressed("to"),
        # Without a code or a link that opens the account to whoever has the file, and without the link to unsubscribe
        {
            "text": Case(
                When(confidential=True, then=Value("")),
                default=Replace("content__text", Value(LEAVE_MARK), Value(""), output_field=TextField()),
                output_field=TextField(),
            )
        },
        erase=forget_mails,
    ),
    PersonalDataTable(
        "answers_to",
        "mail.Content",
        _("Emails to others whose answers go to you"),
        "created_at text",
        addressed("reply_to"),
        erase=lambda user: Content.objects.filter(addressed("reply_to")(user)).update(reply_to=""),
    ),
    PersonalDataTable(
        "announcements",
        "mail.Subscription",
        _("Announcements"),
        "address announcement wanted changed_at",
        addressed("address"),
    ),
    PersonalDataTable(
        "bad_addresses",
        "mail.BadAddress",
        _("Addresses that do not accept email"),
        "address answer since",
        addressed("address"),
    ),
    PersonalDataTable("notes", "desk.Note", _("The coordinator’s notes about you"), "created_at day kind text", about),
    PersonalDataTable(
        "tasks", "desk.Task", _("The coordinator’s tasks about you"), "created_at due_on text done_at", about
    ),
    PersonalDataTable(
        "log_of_you",
        "admin.LogEntry",
        _("What was done with your account at the desk"),
        "action_time change_message",
        about,
        erase=erase_from_log,
    ),
    PersonalDataTable(
        "changes",
        "pghistory.Context",
        _("What you saved in the portal"),
        "created_at page",
        lambda user: Q(metadata__user=user.pk),
        {"page": KT("metadata__url")},
        stays=BY_NUMBER,
    ),
    PersonalDataTable(
        "invitations_sent",
        "members.MemberInvitation",
        _("Invitations that you sent or revoked"),
        "invited_at organisation__name role revoked_at",
        "invited_by revoked_by",
        stays=BY_NUMBER,
    ),
    PersonalDataTable(
        "access_answers",
        "members.MemberAccessRequest",
        _("Requests for access that you answered"),
        "answered_at organisation__name role",
        "answered_by",
        stays=BY_NUMBER,
    ),
    PersonalDataTable(
        "record_changes",
        "members.RecordChange",
        _("Changes of a member’s record that you asked for or answered"),
        "asked_at member__name outcome decided_at",
        "asked_by decided_by",
        stays=RECORD,
    ),
    PersonalDataTable(
        "departures",
        "members.Departure",
        _("Announcements that a member leaves, made or answered by you"),
        "asked_at member__name day outcome",
        "asked_by confirmed_by decided_by",
        stays=RECORD,
    ),
    PersonalDataTable(
        "yearly_confirmations",
        "members.YearlyConfirmation",
        _("Members’ data that you confirmed"),
        "confirmed_at member__name",
        "confirmed_by",
        stays=RECORD,
    ),
    # Of those who work at the desk
    PersonalDataTable(
        "done_at_desk", "admin.LogEntry", _("What you did at the desk"), "action_time action_flag", stays=BY_NUMBER
    ),
    PersonalDataTable(
        "notes_written", "desk.Note", _("Notes that you wrote"), "created_at kind", "author", stays=BY_NUMBER
    ),
    PersonalDataTable(
        "tasks_given",
        "desk.Task",
        _("Tasks that you were given or did"),
        "created_at due_on done_at",
        "assignee done_by",
        stays=BY_NUMBER,
    ),
    PersonalDataTable("snoozed", "desk.Snooze", _("What you put off at the desk"), "snoozed_at source until", "person"),
    PersonalDataTable(
        "saved_filters",
        "desk.SavedFilter",
        _("Lists that you saved"),
        "name page",
        "saved_by",
        erase=lambda user: SavedFilter.objects.filter(saved_by=user).update(saved_by=None),
    ),
    PersonalDataTable(
        "uploads", "members.Upload", _("Files with members to import"), "changed_at name state", "person"
    ),
    PersonalDataTable(
        "transfers",
        "members.Transfer",
        _("Your imports and downloads of members"),
        "at what file rows",
        "person",
        stays=RECORD,
    ),
    PersonalDataTable(
        "certificates",
        "members.Certificate",
        _("Certificates that you issued or revoked"),
        "year sequence name issued_at revoked_at",
        "issued_by revoked_by",
        stays=RECORD,
    ),
    PersonalDataTable(
        "mailings",
        "members.Mailing",
        _("Emails to members that you wrote or sent"),
        "created_at sent_at subject_lt subject_en",
        "author sent_by",
        stays=BY_NUMBER,
    ),
    PersonalDataTable(
        "membership_steps",
        "members.MembershipStep",
        _("Steps of memberships that you took"),
        "made_at day kind member__name",
        "by",
        stays=RECORD,
    ),
    PersonalDataTable(
        "wordings",
        "mail.Wording",
        _("Texts of emails that you changed"),
        "changed_at template language",
        "changed_by",
        stays=BY_NUMBER,
    ),
]

# What looks as if it named people and does not, or names them in public only: each with the reason.
WITHOUT_PERSONAL_DATA = {
    "members.User_groups": "The portal gives no rights by groups.",
    "members.User_user_permissions": "The portal gives no such rights.",
    "members.MemberEvent": (
        "It has the organisation’s public contacts only; the contact person is left out of the history."
    ),
    "identity.Identity": "The cluster’s public contact, which the coordinator puts on every page and takes off there.",
    "identity.IdentityEvent": "The history of the same.",
    "mail.WordingEvent": "Who changed a text is in what the person saved in the portal.",
    "operations.Seal": "Checksums.",
    "operations.RetentionPeriod": "The name of a rule.",
    "operations.RetentionPeriodEvent": "The history of the same.",
    "operations.RetentionRun": "The name of a rule.",
    "auth.Group": "The name of a group.",
    "auth.Permission": "The name of a right.",
}

# What the owner of a member gets of the organisation, beside the same person's own data
OF_MEMBER = [
    Excerpt(
        "record",
        "members.Member",
        _("Organisation"),
        "number name legal_name kind company_code vat_code status is_founder joined_on municipality__name_lt address"
        " website email phone summary_lt summary_en description_lt description_en offers seeks founded employees logo"
        " contact_name contact_email contact_phone created_at confirmed_on",
        "pk",
    ),
    Excerpt("areas", "members.Member_areas", _("Areas of activity"), "area__name_lt area__name_en", "member"),
    Excerpt(
        "people",
        "members.Representative",
        _("Representatives"),
        "user__first_name user__last_name user__email role",
        "member",
    ),
    Excerpt("steps", "members.MembershipStep", _("Steps of the membership"), "day kind", "member"),
    Excerpt(
        "certificates",
        "members.Certificate",
        _("Membership certificates"),
        "year sequence name issued_at revoked_at",
        "member",
    ),
    Excerpt("addresses", "members.MemberAddress", _("Addresses in the directory"), "slug", "member"),
    Excerpt(
        "history",
        "members.MemberEvent",
        _("History of the organisation’s page"),
        "pgh_created_at name legal_name status address website email phone summary_lt summary_en description_lt"
        " description_en offers seeks",
        "pgh_obj",
    ),
]
