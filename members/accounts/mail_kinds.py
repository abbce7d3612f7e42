"""The kinds of email about accounts and access to the desk, with their titles and their placeholders."""

from datetime import timedelta

from allauth.account import app_settings
from django.conf import settings
from django.urls import reverse
from django.utils.formats import date_format
from django.utils.translation import gettext_lazy as _

from cluster_portal.mail.kinds import GAVE_ADDRESS, Context, Placeholder
from cluster_portal.mail.placeholders import (
    context_value_getter,
    main_link_placeholder,
    text_placeholder,
    view_path_getter,
)
from members.accounts.log_ins import describe_user_agent
from members.accounts.lost_factor import LINK_SECONDS
from members.people.mail_kinds import (
    CODE,
    CONTACTS,
    EXAMPLE_DEADLINE,
    EXAMPLE_MOMENT,
    define_email_kind,
    name_and_email,
)


def _desk_log_in_path(context: Context) -> str:
    """Return the log-in page that leads to the desk. Unlike the desk's own URL, it carries the email's language."""
    return reverse("account_login", query={"next": reverse("admin:index")})


def _describe_represented_member(context: Context) -> str:
    if not context.get("represents"):
        return ""
    return _("You now represent “%(member)s” in the portal.") % {"member": context["represents"]}


def _describe_desk_access_expiry(context: Context) -> str:
    day = context["person"].desk_until
    if not day:
        return ""
    return _("until %(day)s") % {"day": date_format(day, "DATE_FORMAT")}


EMAIL = text_placeholder("email", _("the address that was typed"), "vardas@example.org", "email")
NEW_PASSWORD = main_link_placeholder(_("link: a new password"), context_value_getter("password_reset_url"))
NOTICE = (
    main_link_placeholder(_("link: stops the change"), context_value_getter("stop_url")),
    text_placeholder("until", _("until when it can be stopped"), EXAMPLE_DEADLINE, "stoppable_until"),
    text_placeholder("when", _("when it was done"), EXAMPLE_MOMENT, "timestamp"),
    text_placeholder("ip", _("the IP address"), "192.0.2.1", "ip"),
    Placeholder(
        "browser",
        _("the browser"),
        "Firefox",
        lambda context: describe_user_agent(context["user_agent"]) or context["user_agent"],
    ),
)
DESK_WORK = text_placeholder("work", _("what the person works on"), _("everything"), "person.desk_work")
BY_COLLEAGUE = Placeholder("by", _("who did it"), _("The coordinator"), lambda context: name_and_email(context["by"]))

KINDS = [
    define_email_kind(
        "account/email/email_confirmation",
        _("Account: confirm another address"),
        main_link_placeholder(_("link: confirms the address"), context_value_getter("activate_url")),
        EMAIL,
        reason=GAVE_ADDRESS,
        urgent=True,
        valid_for=timedelta(days=app_settings.EMAIL_CONFIRMATION_EXPIRE_DAYS),
    ),
    define_email_kind(
        "account/email/login_code",
        _("Account: the log-in code"),
        CODE,
        EMAIL,
        reason=GAVE_ADDRESS,
        urgent=True,
        valid_for=timedelta(seconds=settings.ACCOUNT_LOGIN_BY_CODE_TIMEOUT),
    ),
    define_email_kind(
        "account/email/password_reset_key",
        _("Account: a new password"),
        NEW_PASSWORD,
        EMAIL,
        urgent=True,
        valid_for=timedelta(seconds=settings.PASSWORD_RESET_TIMEOUT),
    ),
    define_email_kind(
        "account/email/unknown_account",
        _("Account: no account with this address"),
        main_link_placeholder(_("link: create an account"), context_value_getter("signup_url")),
        EMAIL,
        reason=GAVE_ADDRESS,
        urgent=True,
    ),
    define_email_kind("account/email/password_changed", _("Account: the password was changed"), *NOTICE),
    define_email_kind("account/email/password_reset", _("Account: a new password was chosen"), *NOTICE),
    define_email_kind("account/email/password_set", _("Account: a password was set"), *NOTICE),
    define_email_kind(
        "account/email/email_added",
        _("Account: an address was added"),
        *NOTICE,
        text_placeholder("new_email", _("the address that was added"), "new_email@example.org", "added_email"),
    ),
    define_email_kind(
        "account/email/email_changed",
        _("Account: the address was changed"),
        *NOTICE,
        CONTACTS,
        text_placeholder("old_email", _("the address before"), "old_email@example.org", "from_email"),
        text_placeholder("new_email", _("the address now"), "new_email@example.org", "to_email"),
    ),
    define_email_kind(
        "account/email/email_deleted",
        _("Account: an address was removed"),
        *NOTICE,
        CONTACTS,
        text_placeholder("old_email", _("the address that was removed"), "old_email@example.org", "deleted_email"),
    ),
    define_email_kind("mfa/email/totp_activated", _("Account: two-factor authentication was turned on"), *NOTICE),
    define_email_kind("mfa/email/totp_deactivated", _("Account: two-factor authentication was turned off"), *NOTICE),
    define_email_kind("mfa/email/webauthn_added", _("Account: a passkey was added"), *NOTICE),
    define_email_kind("mfa/email/webauthn_removed", _("Account: a passkey was removed"), *NOTICE),
    define_email_kind("mfa/email/recovery_codes_generated", _("Account: new recovery codes"), *NOTICE),
    define_email_kind("mfa/email/second_factor_reset", _("Account: two-factor authentication was reset"), *NOTICE),
    define_email_kind(
        "members/emails/change_stopped",
        _("Account: a change was stopped"),
        NEW_PASSWORD,
        urgent=True,
        valid_for=timedelta(seconds=settings.PASSWORD_RESET_TIMEOUT),
    ),
    define_email_kind(
        "members/emails/reset_second_factor",
        _("Account: confirm that two-factor authentication is reset"),
        main_link_placeholder(_("link: confirms it"), context_value_getter("reset_url")),
        text_placeholder("person", _("who asked for it"), _("The coordinator"), "by"),
        valid_for=timedelta(seconds=LINK_SECONDS),
    ),
    define_email_kind(
        "members/emails/erasure_asked",
        _("Account: the person asks for their data to be erased"),
        main_link_placeholder(_("link: My details"), view_path_getter("my-details")),
        text_placeholder("day", _("by when it will be done"), _("14 May 2027"), "request.due_on"),
    ),
    define_email_kind("members/emails/erased", _("Account: the data have been erased"), reason=GAVE_ADDRESS),
    define_email_kind(
        "members/emails/account_made",
        _("Account: created by the coordinator"),
        main_link_placeholder(_("link: a log-in code"), view_path_getter("account_request_login_code")),
        text_placeholder("email", _("the address of the account"), "vardas@example.org", "user.email"),
        Placeholder(
            "represents",
            _("whom the person represents"),
            _("You now represent “Example Ltd” in the portal."),
            _describe_represented_member,
        ),
        reason=GAVE_ADDRESS,
    ),
    define_email_kind(
        "members/emails/desk_invitation",
        _("To a colleague: the invitation to the coordinator’s desk"),
        main_link_placeholder(_("link: the coordinator’s desk"), _desk_log_in_path),
        text_placeholder("person", _("who invites"), "Vardenė Pavardenė", "by"),
        Placeholder("until", _("until when; may be empty"), _("until 14 May 2027"), _describe_desk_access_expiry),
        DESK_WORK,
        reason=GAVE_ADDRESS,
    ),
    define_email_kind(
        "members/emails/colleague",
        _("To the coordinator: somebody new works at the desk"),
        main_link_placeholder(_("link: colleagues"), view_path_getter("admin:colleagues")),
        Placeholder(
            "person", _("who works there"), "Vardenė Pavardenė", lambda context: name_and_email(context["person"])
        ),
        BY_COLLEAGUE,
        DESK_WORK,
    ),
    define_email_kind(
        "members/emails/handover",
        _("To a successor: the coordinator’s desk is handed over"),
        main_link_placeholder(_("link: the coordinator’s desk"), _desk_log_in_path),
        BY_COLLEAGUE,
        DESK_WORK,
        reason=GAVE_ADDRESS,
    ),
    define_email_kind(
        "members/emails/desk_access_removed", _("To a colleague: access to the desk is removed"), BY_COLLEAGUE
    ),
]
