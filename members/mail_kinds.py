"""The emails about accounts and members' pages: what each is called at the desk, and what its words may name."""

from collections.abc import Callable
from datetime import date, datetime
from operator import attrgetter
from typing import Any

from django.conf import settings
from django.urls import reverse
from django.utils.formats import date_format
from django.utils.functional import lazy
from django.utils.text import Truncator
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import short_date
from cluster_portal.identity.current import identity
from cluster_portal.mail.kinds import GAVE_ADDRESS, Context, EmailKind, Placeholder
from cluster_portal.mail.models import Announcement
from cluster_portal.mail.topics import Topics
from members.accounts.log_ins import browser
from members.models import Mailing, Member, Representative, User

SHOWN = 600  # characters of a changed text
Value = Callable[[Context], object]
# The examples that the desk shows for placeholders.
_MOMENT = _("14 May 2027, 10:30")
_LATER_MOMENT = _("17 May 2027, 10:30")


def value_of(source: str) -> Value:
    """What the email's context has there, as in "invitation.invited_by"; days and moments as emails write them."""
    key, _dot, path = source.partition(".")

    def value(context: Context) -> object:
        found = attrgetter(path)(context[key]) if path else context[key]
        if isinstance(found, datetime):
            return short_date(found)
        return date_format(found, "DATE_FORMAT") if isinstance(found, date) else found

    return value


def page_of(name: str, source: str = "") -> Value:
    """The address of the page of this name; the context has its argument at `source`."""
    return lambda context: settings.SITE_URL + reverse(name, args=[value_of(source)(context)] if source else [])


def given(name: str, meaning, example, source: str, *, required: bool = False) -> Placeholder:
    return Placeholder(name, meaning, example, value_of(source), required=required)


def link(meaning, value: Value) -> Placeholder:
    return Placeholder("link", meaning, "https://example.org/", value, is_link=True, required=True)


def kind(template: str, title, *placeholders: Placeholder, **fields: Any) -> EmailKind:
    return EmailKind(template, title, placeholders, **fields)


def changes(before, after) -> Placeholder:
    """A change of a member's data, field by field; `before` and `after` are the words before the two values."""

    def in_words(context: Context) -> str:
        blocks = []
        for edit in context["edits"]:
            if edit.is_picture:
                blocks.append(edit.logo_notice)
                continue
            old, new = (Truncator(words).chars(SHOWN) or "–" for words in (edit.old, edit.new))
            blocks.append(f"{edit.label}\n{before} {old}\n{after} {new}")
        return "\n\n".join(blocks)

    return Placeholder("changes", _("what is changed"), _("Website: example.org"), in_words, required=True)


def named(person: User) -> str:
    """A person by name and address: a name proves nothing."""
    name = person.get_full_name()
    return f"{name} ({person.email})" if name else person.email


def changed_by(context: Context) -> str:
    by = context["by"]
    return _("Changed by: %(person)s.") % {"person": by} if by else str(_("Changed on the server, not in the portal."))


def voter_changes(context: Context) -> str:
    """Who votes for a founder from now on and who no longer does, with their addresses: a name proves nothing; and who
    did it.
    """
    lines = []
    if not context["changes"]:
        votes = _("Its voters may vote again: the membership is active.")
        none = _("Nobody can vote for it: the membership is suspended or has ended.")
        lines.append(str(votes if context["member"].is_active_founder else none))
    for change in context["changes"]:
        about = {"person": named(change.user)}
        if change.pgh_label == "removed":
            lines.append(_("No longer a voter: %(person)s.") % about)
        else:
            about["moment"] = short_date(change.votes_from)
            lines.append(_("New voter: %(person)s; may vote from %(moment)s.") % about)
    return "\n".join([*lines, changed_by(context)])


def _example_of_a_new_voter() -> str:
    """Called lazily, so that the example is in the language of the email and not in that of the server."""
    about = {"person": "Vardenė Pavardenė (vardas@example.org)", "moment": _MOMENT}
    return _("New voter: %(person)s; may vote from %(moment)s.") % about


def role_changes(context: Context) -> str:
    """Who has which roles from now on, with their addresses, and who did it."""
    none = _("no longer has access")
    lines = [
        f"{named(person)}: {', '.join(map(str, roles)) if roles else none}" for person, roles in context["changes"]
    ]
    return "\n".join([*lines, changed_by(context)])


def last_day(context: Context) -> str:
    day = context["person"].desk_until
    return _("until %(day)s") % {"day": date_format(day, "DATE_FORMAT")} if day else ""


def named_page(context: Context) -> str:
    """The address of the page that the context names, if it names one."""
    if not context["page"]:
        return ""
    name, argument = context["page"]
    return settings.SITE_URL + reverse(name, args=[argument])


def my_organisation(context: Context) -> object:
    """Where its representatives keep the member's data, or the coordinator ends a membership; empty for who may open
    neither.
    """
    if context.get("at_desk"):
        return page_of("admin:members_member_end", "member.pk")(context)
    return "" if context.get("is_closed") else page_of("edit-organisation", "member.slug")(context)


EMAIL = given("email", _("the address that was typed"), "vardas@example.org", "email")
CODE = given("code", _("the code"), "ABC-DEF", "code", required=True)
NEW_PASSWORD = link(_("link: a new password"), value_of("password_reset_url"))
MEMBER = given("member", _("the member’s name"), _("Example"), "member.name")
NOTICE = (
    link(_("link: stops the change"), value_of("stop_url")),
    given("until", _("until when it can be stopped"), _LATER_MOMENT, "stoppable_until"),
    given("when", _("when it was done"), _MOMENT, "timestamp"),
    given("ip", _("the IP address"), "192.0.2.1", "ip"),
    Placeholder(
        "browser", _("the browser"), "Firefox", lambda context: browser(context["user_agent"]) or context["user_agent"]
    ),
)
# Where to turn when the account is no longer in its owner's hands; the page always has an address to write to.
CONTACTS = Placeholder(
    "contacts", _("link: the coordinator’s contacts"), "https://example.org/", page_of("personal-data"), is_link=True
)
REASON = given("reason", _("the reason"), _("The member asked for it."), "reason", required=True)
PAGE = link(_("link: the member’s page"), page_of("members:detail", "member.slug"))
DAY = given("day", _("from which day"), _("14 May 2027"), "day")
REPRESENTATIVE = given("person", _("who did it"), _("A representative"), "by")
CHANGES = changes(_("was:"), _("is now:"))
DESK_WORK = given("work", _("what the person works on"), _("everything"), "person.desk_work")
ANSWER = given("answer", _("the coordinator’s word"), _("Please give the full name."), "answer", required=True)
MY_ORGANISATION = link(_("link: the page on which its representatives keep its data"), my_organisation)
CONFIRM_DATA = link(_("link: the page that confirms the data"), value_of("link"))
# Of the coordinator's emails to members: what is written each time takes their places (`members/mailings.py`).
SUBJECT = given("subject", _("the subject that was written"), _("Meeting in May"), "mailing")
TEXT = given("text", _("the text that was written"), _("We meet on 14 May."), "text", required=True)

# For members and applications alike
INVITATION = (
    link(_("link: the invitation"), named_page),
    given("organisation", _("the organisation’s name"), _("Example"), "invitation.organisation"),
    given("person", _("who invites"), _("A representative"), "invitation.invited_by"),
    given(
        "abilities",
        _("what the person will do"),
        _("You will keep the organisation’s page up to date."),
        "invitation.abilities",
    ),
    given("until", _("until when it is valid"), _LATER_MOMENT, "invitation.expires_at"),
)
PEOPLE_CHANGED = (
    link(_("link: who has access"), named_page),
    given("organisation", _("the organisation’s name"), _("Example"), "organisation"),
    Placeholder(
        "changes",
        _("who has which role from now on"),
        f"Vardenė Pavardenė: {Representative.Role.EDITOR.label}",
        role_changes,
        required=True,
    ),
    CONTACTS,
)
REQUEST = link(_("link: the request"), lambda context: settings.SITE_URL + context["request"].get_absolute_url())
PASS_ON = _("Nobody acts for this organisation in the portal yet. Please pass the message on.")
TO_MEMBERS = _("You received this email because your organisation belongs to the cluster.")

KINDS = [
    kind(
        "account/email/email_confirmation",
        _("Account: confirm another address"),
        link(_("link: confirms the address"), value_of("activate_url")),
        EMAIL,
        reason=GAVE_ADDRESS,
        urgent=True,
    ),
    kind("account/email/login_code", _("Account: the log-in code"), CODE, EMAIL, reason=GAVE_ADDRESS, urgent=True),
    kind("account/email/password_reset_key", _("Account: a new password"), NEW_PASSWORD, EMAIL, urgent=True),
    kind(
        "account/email/unknown_account",
        _("Account: no account with this address"),
        link(_("link: create an account"), value_of("signup_url")),
        EMAIL,
        reason=GAVE_ADDRESS,
        urgent=True,
    ),
    kind("account/email/password_changed", _("Account: the password was changed"), *NOTICE),
    kind("account/email/password_reset", _("Account: a new password was chosen"), *NOTICE),
    kind("account/email/password_set", _("Account: a password was set"), *NOTICE),
    kind(
        "account/email/email_added",
        _("Account: an address was added"),
        *NOTICE,
        given("new_email", _("the address that was added"), "new_email@example.org", "added_email"),
    ),
    kind(
        "account/email/email_changed",
        _("Account: the address was changed"),
        *NOTICE,
        CONTACTS,
        given("old_email", _("the address before"), "old_email@example.org", "from_email"),
        given("new_email", _("the address now"), "new_email@example.org", "to_email"),
    ),
    kind(
        "account/email/email_deleted",
        _("Account: an address was removed"),
        *NOTICE,
        CONTACTS,
        given("old_email", _("the address that was removed"), "old_email@example.org", "deleted_email"),
    ),
    kind("mfa/email/totp_activated", _("Account: two-factor authentication was turned on"), *NOTICE),
    kind("mfa/email/totp_deactivated", _("Account: two-factor authentication was turned off"), *NOTICE),
    kind("mfa/email/webauthn_added", _("Account: a passkey was added"), *NOTICE),
    kind("mfa/email/webauthn_removed", _("Account: a passkey was removed"), *NOTICE),
    kind("mfa/email/recovery_codes_generated", _("Account: new recovery codes"), *NOTICE),
    kind("mfa/email/second_factor_reset", _("Account: two-factor authentication was reset"), *NOTICE),
    kind("members/emails/change_stopped", _("Account: a change was stopped"), NEW_PASSWORD, urgent=True),
    kind(
        "members/emails/reset_second_factor",
        _("Account: confirm that two-factor authentication is reset"),
        link(_("link: confirms it"), value_of("reset_url")),
        given("person", _("who asked for it"), _("The coordinator"), "by"),
    ),
    kind(
        "members/emails/erasure_asked",
        _("Account: the person asks for their data to be erased"),
        link(_("link: My details"), page_of("my-details")),
        given("day", _("by when it will be done"), _("14 May 2027"), "request.due_on"),
    ),
    kind("members/emails/erased", _("Account: the data have been erased"), reason=GAVE_ADDRESS),
    kind(
        "members/emails/account_made",
        _("Account: created by the coordinator"),
        link(_("link: a log-in code"), page_of("account_request_login_code")),
        given("email", _("the address of the account"), "vardas@example.org", "user.email"),
        reason=GAVE_ADDRESS,
    ),
    kind(
        "members/emails/desk_invitation",
        _("To a colleague: the invitation to the coordinator’s desk"),
        link(_("link: the coordinator’s desk"), page_of("admin:index")),
        given("person", _("who invites"), "Vardenė Pavardenė", "by"),
        Placeholder("until", _("until when; may be empty"), _("until 14 May 2027"), last_day),
        DESK_WORK,
        reason=GAVE_ADDRESS,
    ),
    kind(
        "members/emails/colleague",
        _("To the coordinator: somebody new works at the desk"),
        link(_("link: colleagues"), page_of("admin:colleagues")),
        Placeholder("person", _("who works there"), "Vardenė Pavardenė", lambda context: named(context["person"])),
        Placeholder("by", _("who did it"), _("The coordinator"), lambda context: named(context["by"])),
        DESK_WORK,
    ),
    kind(
        "members/emails/member_edited",
        _("To the coordinator: a member’s page was changed"),
        link(_("link: the member at the coordinator’s desk"), page_of("admin:members_member_change", "member.pk")),
        MEMBER,
        REPRESENTATIVE,
        CHANGES,
    ),
    kind(
        "members/emails/record_change_asked",
        _("To the coordinator: a member asks to change its record"),
        link(_("link: the page to accept or refuse it"), page_of("admin:members_member_record_change", "member.pk")),
        MEMBER,
        REPRESENTATIVE,
        changes(_("is now:"), _("asked for:")),
    ),
    kind(
        "members/emails/record_change_accepted",
        _("To a member’s representatives: the change of its record was accepted"),
        MEMBER,
        CHANGES,
        ANSWER,
        MY_ORGANISATION,
    ),
    kind(
        "members/emails/record_change_refused",
        _("To a member’s representatives: the change of its record was refused"),
        MEMBER,
        changes(_("stays:"), _("refused:")),
        ANSWER,
        MY_ORGANISATION,
    ),
    kind(
        "members/emails/confirmation_asked",
        _("To a member’s main representative: the yearly confirmation"),
        CONFIRM_DATA,
        MEMBER,
    ),
    kind(
        "members/emails/confirmation_reminder",
        _("To a member’s main representative: a reminder of the yearly confirmation"),
        CONFIRM_DATA,
        MEMBER,
    ),
    kind(
        "members/emails/departure_waiting",
        _("To a member’s representatives and the coordinator: it announces that it leaves"),
        MEMBER,
        REPRESENTATIVE,
        DAY,
        REASON,
        link(_("link: the same page, for the coordinator the one at the desk"), my_organisation),
    ),
    kind(
        "members/emails/departure_taken_back",
        _("To a member’s representatives and the coordinator: it stays after all"),
        MEMBER,
        REPRESENTATIVE,
    ),
    kind(
        "members/emails/voter_appointed",
        _("To a founder’s new voter: the right to vote"),
        link(_("link: the log-in"), page_of("account_login")),
        MEMBER,
        given("when", _("from when the person may vote"), _MOMENT, "votes_from"),
        CONTACTS,
    ),
    kind(
        "members/emails/voters_changed",
        _("To founders: a founder’s voters have changed"),
        MEMBER,
        Placeholder(
            "changes",
            _("who votes from now on, and who no longer does"),
            lazy(_example_of_a_new_voter, str)(),
            voter_changes,
            required=True,
        ),
        CONTACTS,
    ),
    kind("members/emails/invitation", _("Invitation to act for an organisation"), *INVITATION, reason=GAVE_ADDRESS),
    kind(
        "members/emails/people_changed",
        _("To an organisation’s representatives: who acts for it has changed"),
        *PEOPLE_CHANGED,
    ),
    kind(
        "members/emails/access_asked",
        _("To an organisation’s representatives: somebody asks for access"),
        REQUEST,
        given("organisation", _("the organisation’s name"), _("Example"), "request.organisation"),
        Placeholder(
            "person",
            _("who asks"),
            "Vardenė Pavardenė (vardas@example.org)",
            lambda context: named(context["request"].person),
        ),
        given("message", _("what the person wrote"), _("I work in marketing."), "request.message"),
    ),
    kind(
        "members/emails/access_declined",
        _("To the person who asked for access: request declined"),
        REQUEST,
        CONTACTS,
        given("asked_for", _("what the person called the organisation"), "301844044", "request.asked_for"),
    ),
    kind(
        "members/emails/message",
        _("To a member’s representatives: a message through the portal"),
        MEMBER,
        Placeholder(
            "person", _("who wrote it"), "Vardenė Pavardenė (vardas@example.org)", lambda context: named(context["by"])
        ),
        Placeholder(
            "behalf",
            _("for which member (optional)"),
            _("Written on behalf of “%(member)s”.") % {"member": _("Example")},
            lambda context: (
                _("Written on behalf of “%(member)s”.") % {"member": context["sender"]} if context["sender"] else ""
            ),
        ),
        Placeholder(
            "request",
            _("to the coordinator, where nobody acts for the member: to pass it on"),
            PASS_ON,
            lambda context: PASS_ON if context["is_passed_on"] else "",
        ),
        TEXT,
        Placeholder(
            "coordinator",
            _("the coordinator’s address"),
            "info@example.org",
            lambda _context: identity().contact_email or identity().sender_email,
            required=True,
        ),
        reason=_("You received this email because somebody wrote to your organisation in the cluster’s portal."),
    ),
    kind(
        "members/emails/message_code",
        _("To the sender of a message to a member: the code that confirms the address"),
        CODE,
        reason=GAVE_ADDRESS,
        urgent=True,
    ),
    kind(
        "members/emails/message_copy",
        _("To the sender of a message to a member: a copy"),
        MEMBER,
        TEXT,
        reason=GAVE_ADDRESS,
    ),
    kind(
        "members/emails/membership_suspend",
        _("To a member’s representatives: the membership is suspended"),
        MEMBER,
        DAY,
        REASON,
        CONTACTS,
    ),
    kind(
        "members/emails/membership_return",
        _("To a member’s representatives: the suspension has ended"),
        MEMBER,
        DAY,
        PAGE,
    ),
    kind(
        "members/emails/membership_end",
        _("To a member’s representatives: the membership has ended"),
        MEMBER,
        DAY,
        REASON,
        CONTACTS,
    ),
    kind(
        "members/emails/membership_ending",
        _("To a member’s representatives: the day on which the membership will end"),
        MEMBER,
        DAY,
        REASON,
        MY_ORGANISATION,
    ),
    kind("members/emails/membership_readmit", _("To a member’s representatives: a member again"), MEMBER, DAY, PAGE),
    kind(
        "members/emails/mailing",
        _("The coordinator’s emails to members"),
        SUBJECT,
        TEXT,
        reason=TO_MEMBERS,
        announcement=Announcement.MAILINGS,
    ),
    kind(
        "members/emails/notice",
        _("The coordinator’s emails to members that nobody can refuse"),
        SUBJECT,
        TEXT,
        given("duty", _("why nobody can refuse it"), _("the statutes ask for it"), "mailing.duty", required=True),
        reason=TO_MEMBERS,
    ),
]
TOPICS: Topics = {
    "account": (_("Account"), None),
    "member": (_("Member"), Member),
    "mailing": (_("Email to members"), Mailing),
}
