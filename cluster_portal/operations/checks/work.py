"""Whether what happens by itself does: the clock, the workers, the mail."""

from collections.abc import Callable
from datetime import timedelta
from functools import wraps

from django.utils import timezone

from cluster_portal.base.restored import restored_copy
from cluster_portal.mail.claims import queue_age
from cluster_portal.mail.models import Stoppage
from cluster_portal.operations import heartbeats
from cluster_portal.operations.checks.finding import Finding, State, fault, fine, warning
from cluster_portal.operations.models import Backup

SLOW, STUCK = timedelta(minutes=10), timedelta(hours=1)


def restored() -> Finding:
    """Whether the portal is a restored copy that nobody has resumed: then nothing of what follows happens."""
    copy = restored_copy()
    if copy and not copy.is_drill:
        found = (
            f"paused since it was restored, with the state of {timezone.localtime(copy.backed_up_at):%Y-%m-%d %H:%M}:"
            " no email leaves"
        )
        return warning(found, "look whether all is there, then “portal resume”")
    return fine("a copy for a drill, quiet for ever" if copy else "the portal is not paused")


def by_the_clock(check: Callable[[], Finding]) -> Callable[[], Finding]:
    """A check of what happens by itself: in a restored copy nothing does, and that is no fault."""

    @wraps(check)
    def answer() -> Finding:
        if restored_copy():
            return fine("not looked at: all stands still in a restored copy")
        return check()

    return answer


@by_the_clock
def beat() -> Finding:
    """Whether Celery's clock goes: without it nothing is closed, reminded or sent again."""
    return seen("beat")


@by_the_clock
def worker() -> Finding:
    """Whether a worker is there for the tasks."""
    return seen("worker")


def seen(process: str) -> Finding:
    age = heartbeats.ages()[process]
    if age < heartbeats.STANDS_STILL:
        return fine(f"seen {age.seconds} s ago")
    since = "was never seen" if age == timedelta.max else f"stands still: last seen {spoken(age)} ago"
    return fault(since, f"“systemctl restart portal-{process}”, and look at its log")


@by_the_clock
def mail() -> Finding:
    """How long the email waits that has been due for the longest, and why if the server told."""
    age, stoppage = queue_age(), Stoppage.objects.first()
    state = State.FAULT if age > STUCK else State.WARNING if age > SLOW else State.OK
    if stoppage and stoppage.is_sending_limit:
        found = f"the provider's sending limit has held the emails for {spoken(age)}: {stoppage.answer}"
        remedy = "they go by themselves once it is lifted; if this recurs, lower MAIL_RATE or ask for a higher limit"
        return Finding(max(state, State.WARNING), found, remedy)
    if stoppage:
        found = f"the mail server has taken nothing for {spoken(age)}: {stoppage.answer}"
        return Finding(max(state, State.WARNING), found, "see “mail_server”; the emails wait and go by themselves")
    found = f"an email has been due for {spoken(age)}" if state else "no email waits for long"
    return Finding(state, found, "see “worker”, “beat” and MAIL_RATE")


def backup() -> Finding:
    """How old the last backup is that could be read back."""
    last = Backup.objects.order_by("made_at").last()
    remedy = "run “portal backup”; “journalctl -u portal-backup” says why the night has made none"
    if last is None:
        return warning("there is none", remedy)
    return (fault if last.is_late else fine)(f"the last one is {spoken(timezone.now() - last.made_at)} old", remedy)


def spoken(age: timedelta) -> str:
    """An age as people say it."""
    minutes = age // timedelta(minutes=1)
    return f"{minutes} min" if minutes < 120 else f"{minutes // 60} h" if minutes < 2880 else f"{age.days} days"
