"""Health checks of the background work: Celery's beat and workers, email delivery and backups."""

from collections.abc import Callable
from datetime import timedelta
from functools import wraps

from django.conf import settings
from django.utils import timezone

from cluster_portal.base.locality import is_local_site
from cluster_portal.base.restored import restored_copy, resume_command
from cluster_portal.mail.claims import queue_age
from cluster_portal.mail.models import OutgoingMail, Stoppage
from cluster_portal.mail.outages import MANY_RECIPIENTS, count_refused_recipients
from cluster_portal.operations import heartbeats
from cluster_portal.operations.backup.overdue import failed_or_late_copy, first_account_if_never_backed_up
from cluster_portal.operations.checks.finding import Finding, State, fault_finding, ok_finding, warning_finding
from cluster_portal.operations.models import Backup, OffsiteCopy

# An email that has been due for longer than these gives a warning and a fault.
EMAIL_DELAY_WARNING = timedelta(minutes=10)
EMAIL_DELAY_FAULT = timedelta(hours=1)


def restored() -> Finding:
    """Warn if the portal is still paused after a restore from a backup, so that it runs no tasks.

    A practice restore (a drill) stays paused for ever, and passes.
    """
    copy = restored_copy()
    if copy and not copy.is_drill:
        found = (
            f"paused since it was restored, with the state of {timezone.localtime(copy.backed_up_at):%Y-%m-%d %H:%M}:"
            " no email leaves"
        )
        return warning_finding(found, f"look whether all is there, then “{resume_command()}”")
    if copy:
        return ok_finding("a copy for a drill, quiet for ever")
    return ok_finding("the portal is not paused")


def skip_in_restored_copy(check: Callable[[], Finding]) -> Callable[[], Finding]:
    """Decorate a health check so that it is skipped, and passes, while the portal is paused after a restore."""

    @wraps(check)
    def wrapper() -> Finding:
        if restored_copy():
            return ok_finding("not looked at: all stands still in a restored copy")
        return check()

    return wrapper


@skip_in_restored_copy
def beat() -> Finding:
    """Check that Celery's beat is running. Without it, no scheduled task starts."""
    return check_heartbeat("beat")


@skip_in_restored_copy
def worker() -> Finding:
    """Check that a Celery worker is running."""
    return check_heartbeat("worker")


def check_heartbeat(process: str) -> Finding:
    """Check that the "beat" or "worker" process has recorded a heartbeat recently."""
    age = heartbeats.heartbeat_ages()[process]
    if age < heartbeats.HEARTBEAT_TIMEOUT:
        return ok_finding(f"seen {age.seconds} s ago")
    remedy = f"“systemctl restart portal-{process}”, and look at its log"
    if age == timedelta.max:
        return fault_finding("was never seen", remedy)
    return fault_finding(f"stands still: last seen {format_age(age)} ago", remedy)


@skip_in_restored_copy
def mail() -> Finding:
    """Check that outgoing emails are being sent: a delay of ten minutes is a warning, and of an hour a fault.

    A mail server that is currently not accepting emails is at least a warning, and its reply is reported.
    """
    age = queue_age()
    stoppage = Stoppage.objects.first()
    # If no email waits, nothing has tried the server lately, and its outage may be over.
    if age > EMAIL_DELAY_FAULT and OutgoingMail.objects.filter(status__in=["queued", "sending"]).exists():
        state = State.FAULT
    elif age > EMAIL_DELAY_WARNING:
        state = State.WARNING
    else:
        state = State.OK
    if stoppage and stoppage.is_sending_limit:
        found = f"the provider's sending limit has held the emails for {format_age(age)}: {stoppage.answer}"
        remedy = "they go by themselves once it is lifted; if this recurs, lower MAIL_RATE or ask for a higher limit"
        return Finding(max(state, State.WARNING), found, remedy)
    if stoppage and (cause := stoppage.cause):
        found = f"the emails have waited for {format_age(age)}, because {cause.found}: {stoppage.answer}"
        return Finding(max(state, State.WARNING), found, f"{cause.advice()}; the emails then go by themselves")
    if stoppage:
        found = f"the mail server has taken nothing for {format_age(age)}: {stoppage.answer}"
        remedy = "see “mail_server” or ask the provider; the emails go by themselves, sooner after a test email"
        return Finding(max(state, State.WARNING), found, remedy)
    refused = OutgoingMail.objects.awaiting_retry().filter(created_at__lt=timezone.now() - EMAIL_DELAY_WARNING).first()
    if refused and state == State.OK:
        count = count_refused_recipients()
        found = f"recipients whose emails wait for another attempt: {count}; the latest reason: {refused.error}"
        if count < MANY_RECIPIENTS:
            return ok_finding(found)
        return warning_finding(found, "open the queued emails at the desk; they are tried for about four days")
    remedy = "see “worker”, “beat” and MAIL_RATE"
    if state == State.OK:
        return ok_finding("no email waits for long", remedy)
    return Finding(state, f"an email has been due for {format_age(age)}", remedy)


def backup() -> Finding:
    """Check that a verified backup exists and is not overdue."""
    last = Backup.objects.order_by("made_at").last()
    remedy = "run “portal backup”; “journalctl -u portal-backup” says why the night has made none"
    if last is None:
        if first_account_if_never_backed_up().exists():
            return fault_finding("there is none, although the portal is more than two days old", remedy)
        return warning_finding("there is none", remedy)
    found = f"the last one is {format_age(timezone.now() - last.made_at)} old"
    if last.is_late:
        return fault_finding(found, remedy)
    return ok_finding(found, remedy)


def offsite() -> Finding:
    """Check that copies leave the server. This is never a fault, which would hold up an upgrade."""
    if restored_copy():
        return ok_finding("a restored portal makes no copies until it is resumed")
    last = OffsiteCopy.objects.first()
    if last and last.failure:
        remedy = "solve that and run “portal offsite copy”; “portal offsite setup” takes new credentials"
        return warning_finding(f"the last attempt failed: {last.failure}", remedy)
    if last and last.copied_at:
        found = f"the last copy left the server {format_age(timezone.now() - last.copied_at)} ago"
        if failed_or_late_copy().exists():
            return warning_finding(found, "run “portal offsite copy”, or check the program that fetches the backups")
        return ok_finding(found)
    if settings.DEMO or settings.TRIAL or is_local_site():
        return ok_finding("a demo, a trial or a local portal needs no copies")
    remedy = "run “portal offsite setup”; if another program copies them, let it end with “portal offsite done”"
    return warning_finding("the backups do not leave this server, and would be lost with it", remedy)


def format_age(age: timedelta) -> str:
    """Format a duration in whole minutes, hours or days, for example "5 min", "3 h" or "4 days"."""
    if age < timedelta(hours=2):
        return f"{age // timedelta(minutes=1)} min"
    if age < timedelta(days=2):
        return f"{age // timedelta(hours=1)} h"
    return f"{age.days} days"
