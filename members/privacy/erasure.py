"""Erasing a person and keeping the record: the account's names and addresses go, what it did stays. People ask for it,
and the coordinator does it.
"""

from calendar import monthrange
from collections.abc import Callable
from dataclasses import dataclass
from datetime import date, timedelta

from django.contrib import messages
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.formats import date_format
from django.utils.functional import Promise
from django.utils.translation import gettext as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.erased import stand_in
from cluster_portal.mail import outbox
from cluster_portal.mail.models import BadAddress, OutgoingMail
from members import emails
from members.models import ErasureRequest, Member, Representative, User
from members.people.roles import end_roles, is_last_owner
from members.people.voters import left_without_voter
from members.permissions import acting_for, editing, signed_in
from members.privacy.tables import TABLES


@dataclass(frozen=True)
class ErasureHook:
    """What another app keeps of people: how it is locked, why it is still needed (or an empty string), what goes and
    stays in words.
    """

    lock: Callable[[User], None]
    obstacle: Callable[[User], str]
    effect: str | Promise


HOOKS: list[ErasureHook] = []


class StillNeeded(Exception):
    """The person cannot be anonymised now; the message says why."""


def obstacles(user: User) -> list[str]:
    found = []
    if user.is_erased:
        found.append(_("This person’s data have already been erased."))
    if user.is_staff or user.is_superuser:
        found.append(_("The account works at the coordinator’s desk: that right must be taken away first."))
    alone = _("“%(member)s” has no other main representative: somebody else must become one first.")
    found += [alone % {"member": member} for member in acting_for(user) if is_last_owner(member, user)]
    return [*found, *filter(None, (hook.obstacle(user) for hook in HOOKS))]


def effects(user: User) -> list[str]:
    """What erasing does, in sentences for whoever does it and whoever asks for it."""
    edits = _("The account no longer acts for “%(member)s”: its main representatives are told by email.")
    alone = _("The account no longer acts for “%(member)s”, which then has no main representative.")
    votes = _("The account no longer votes for “%(founder)s”: the founders are told by email.")
    nobody = _("After this nobody can vote for %(founder)s, until another voter is appointed.")
    roles = user.representations.all()
    edited = acting_for(user).filter(pk__in=editing(user).values("member"))
    return [
        _("The name, the email addresses, the password and the two-factor authentication are erased."),
        _("The record of log-ins is erased, and so is what the coordinator’s staff has noted about the account."),
        _("Emails that were sent to these addresses keep their subject and time, not the address and text."),
        _("The account is closed: nobody can log in to it again."),
        *((edits if member.owners().exclude(pk=user.pk) else alone) % {"member": member} for member in edited),
        *(votes % {"founder": role.member} for role in roles.filter(role=Representative.Role.VOTER)),
        *(nobody % {"founder": founder} for founder in left_without_voter(roles.values_list("pk", flat=True))),
        *(str(hook.effect) for hook in HOOKS),
        *(sentence for kept in TABLES if kept.effects for sentence in kept.effects(user)),
        _("This cannot be undone."),
    ]


def anonymise(user: User, by: User | None = None) -> User:
    """Wipe who the person was, for good; what was done stays and names an unknown person. Who asked for it is told.
    Raises StillNeeded.
    """
    with transaction.atomic():
        for hook in HOOKS:
            hook.lock(user)  # before the account: who is at work on it sees last that the account has its rights
        lock_table(Member)  # before the account as well: who is at work on a member may be waiting for the account
        lock_table(Representative)
        user = User.objects.select_for_update().get(pk=user.pk)
        if why := obstacles(user):
            raise StillNeeded(" ".join(why))
        address, asked = user.email, ErasureRequest.objects.filter(user=user, ended_at=None)
        is_told = asked.update(ended_at=timezone.now(), outcome=ErasureRequest.Outcome.ERASED)
        end_roles(user, by)
        for kept in reversed(TABLES):
            kept.forget(user)
        if is_told:
            emails.erased(user.pk, address, user.language)
    return user


def forget_told() -> None:
    """Forget the addresses to which it was said that all is erased, once those emails are sent or have failed."""
    status = OutgoingMail.Status
    notices = OutgoingMail.objects.filter(kind=emails.ERASED).exclude(status__in=[status.QUEUED, status.SENDING])
    for mail in notices:
        outbox.forget_mails(notices.filter(pk=mail.pk), stand_in(int(mail.series.partition(":")[2])))
        BadAddress.objects.filter(address=mail.to.lower()).delete()


def in_a_month(day: date) -> date:
    """The same day of the next month, or its last: within that time the law wants an answer (GDPR, Article 12(3))."""
    following = day.replace(day=1) + timedelta(days=31)
    return following.replace(day=min(day.day, monthrange(following.year, following.month)[1]))


def open_request(user: User, *, lock: bool = False) -> ErasureRequest | None:
    """What the person asks for; `lock` keeps it until the transaction ends, so that it is not withdrawn meanwhile."""
    requests = ErasureRequest.objects.filter(user=user, ended_at=None)
    return (requests.select_for_update() if lock else requests).first()


def asked_for(request: ErasureRequest) -> str:
    days = {
        "asked": date_format(timezone.localtime(request.asked_at), "DATE_FORMAT"),
        "due": date_format(request.due_on),
    }
    return _("The person asked for it on %(asked)s. The law gives you until %(due)s (GDPR, Article 12(3)).") % days


@transaction.atomic
def ask_erasure(request: HttpRequest) -> HttpResponse:
    """GET says what goes, what stays and what is in the way; POST asks for it, or takes it back."""
    user = signed_in(request)
    if request.method == "POST":
        waiting = ErasureRequest.objects.filter(user=user, ended_at=None)
        if "take_back" not in request.POST:
            due = {"due_on": in_a_month(timezone.localdate())}
            asked, is_new = waiting.get_or_create(user=user, ended_at=None, defaults=due)
            if is_new:  # however often the button is pressed
                emails.erasure_asked(asked)
            day = date_format(asked.due_on, "DATE_FORMAT")
            messages.success(request, _("The coordinator will erase your data by %(day)s.") % {"day": day})
        elif waiting.update(ended_at=timezone.now(), outcome=ErasureRequest.Outcome.TAKEN_BACK):
            messages.success(request, _("You have taken your request back. Your account stays as it is."))
        else:
            messages.info(request, _("There is no request to withdraw."))
        return redirect("my-details")
    context = {"asked": open_request(user), "effects": effects(user), "obstacles": obstacles(user)}
    return render(request, "members/ask_erasure.html", context)
