"""The monthly report email, with its title at the desk and its placeholders."""

from django.urls import reverse
from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext_lazy as _
from django.utils.translation import ngettext

from cluster_portal.mail.kinds import Context, EmailKind, Placeholder
from cluster_portal.mail.placeholders import link_placeholder
from cluster_portal.mail.topics import Topics

RESTART_WARNING = _("The portal’s server needs a restart to finish an update. Forward this email to whoever runs it.")
UPDATES_WARNING = _(
    "The portal’s server is not getting security updates. Forward this email to whoever runs it: the command"
    " “portal doctor” tells them what to do."
)


def _format_monthly_figures(context: Context) -> str:
    """Return the month's figures as text, with one "label: count" per line."""
    return "\n".join(f"{label}: {count}" for label, count in context["counts"])


def _describe_waiting_applications(context: Context) -> str:
    if not context.get("waiting"):
        return ""
    message = ngettext(
        "%(waiting)d application needs your decision.",
        "%(waiting)d applications need your decision.",
        context["waiting"],
    )
    return message % context


def _waiting_applications_path(context: Context) -> str:
    if not context.get("waiting"):
        return ""
    return reverse("admin:applications_application_open")


def seal_check_command(value: str) -> str:
    """Return the shell command which checks that `value`, a checksum of the history, is still in the database.

    The checksum is split into groups of eight characters, so that it is easy to compare and can wrap.
    """
    groups = " ".join(value[start : start + 8] for start in range(0, len(value), 8))
    return f"portal doctor --seal {groups}"


KINDS = [
    EmailKind(
        "operations/emails/month",
        _("To the coordinator: the monthly report"),
        (
            Placeholder(
                "month",
                _("the month"),
                _("May 2027"),
                lambda context: date_format(context["month"], "YEAR_MONTH_FORMAT"),
            ),
            Placeholder(
                "waiting",
                _("how many applications need a decision, if any do"),
                _("2 applications need your decision."),
                _describe_waiting_applications,
            ),
            link_placeholder("applications", _("link: the applications that wait"), _waiting_applications_path),
            Placeholder(
                "server",
                _("a warning about the server, if there is one"),
                RESTART_WARNING,
                lambda context: context.get("server", ""),
            ),
            Placeholder("counts", _("the month in numbers"), _("Applications received: 3"), _format_monthly_figures),
            Placeholder(
                "day",
                _("the day of the checksum"),
                _("14 May 2027"),
                lambda context: date_format(timezone.localdate(context["seal"].sealed_at), "DATE_FORMAT"),
            ),
            Placeholder(
                "command",
                _("the command that checks it"),
                seal_check_command("0123456789abcdef" * 4),
                lambda context: seal_check_command(context["seal"].value),
                required=True,
            ),
        ),
    )
]
TOPICS: Topics = {"month": (_("Monthly report"), None)}
