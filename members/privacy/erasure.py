"""Erasure of a user's personal data. Users request it, and the coordinator carries it out.

The account's names and contact details are removed. The record of what the account did remains.

A person's earlier names are not stored for the sake of an erasure, so its page and its email say where one may remain.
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
from django.utils.translation import gettext as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.erased import placeholder_email_address
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.mail import outbox
from cluster_portal.mail.labels import Label
from cluster_portal.mail.models import BadAddress, OutgoingMail
from members.models import ErasureRequest, Member, Representative, User
from members.people import emails
from members.people.roles import close_account_and_delete_roles, is_last_owner
from members.people.voters import founders_losing_last_voter
from members.permissions import editing_roles_of, logged_in_user_or_403, members_user_acts_for
from members.privacy.tables import TABLES


@dataclass(frozen=True)
class ErasureHook:
    """Another app's part in erasing a user.

    `lock` locks the app's rows about the user. `obstacle` returns the reason why the data are still needed, or an empty
    string. `effect` is the sentence that says what is erased and what remains.
    """

    lock: Callable[[User], None]
    obstacle: Callable[[User], str]
    effect: LazyText


HOOKS: list[ErasureHook] = []


class ErasureBlocked(Exception):
    """The user cannot be erased yet. The message says why."""


def describe_erasure_obstacles(user: User) -> list[str]:
    """Return the reasons why the user cannot be erased now. The list is empty if they can."""
    reasons = []
    if user.is_erased:
        reasons.append(_("This person’s data have already been erased."))
    if user.is_staff or user.is_superuser:
        reasons.append(_("The account works at the coordinator’s desk: that right must be taken away first."))
    last_owner = _("“%(member)s” has no other main representative: somebody else must become one first.")
    for member in members_user_acts_for(user):
        if is_last_owner(member, user):
            reasons.append(last_owner % {"member": member})
    for hook in HOOKS:
        if reason := hook.obstacle(user):
            reasons.append(reason)
    return reasons


def describe_erasure_effects(user: User) -> list[str]:
    """Return sentences that describe what erasing the user will do. They are shown to the user and to staff."""
    sentences = [
        _("The name, the job title, the phone number and the email addresses are erased."),
        _("The password and the two-factor authentication are erased."),
        _("The record of log-ins is erased, and so is what the coordinator’s staff has noted about the account."),
        _("Emails that were sent to these addresses keep their subject and time, not the address and text."),
        _("The addresses are also erased from emails to other people. So is the full name, if nobody else has it."),
        _("The account is closed: nobody can log in to it again."),
    ]
    for member in members_user_acts_for(user).filter(pk__in=editing_roles_of(user).values("member")):
        if member.owners().exclude(pk=user.pk):
            message = _("The account no longer acts for “%(member)s”: its main representatives are told by email.")
        else:
            message = _("The account no longer acts for “%(member)s”, which then has no main representative.")
        sentences.append(message % {"member": member})
    roles = user.representations.all()
    for role in roles.filter(role=Representative.Role.VOTER):
        message = _("The account no longer votes on behalf of “%(founder)s”: the founders are told by email.")
        sentences.append(message % {"founder": role.member})
    for founder in founders_losing_last_voter(roles.values_list("pk", flat=True)):
        message = _("After this nobody can vote on behalf of %(founder)s, until another voter is appointed.")
        sentences.append(message % {"founder": founder})
    sentences += [str(hook.effect) for hook in HOOKS]
    for table in TABLES:
        if table.effects:
            sentences += table.effects(user)
    not_found = _(
        "An earlier surname, another spelling or a name inside a text may remain. The coordinator has to look for them"
        " on the member’s page and in lists of participants, payments, notes and posts. They may also remain in the"
        " log, which cannot be edited."
    )
    sentences += [not_found, _("This cannot be undone.")]
    return sentences


def anonymise(user: User, by: User | None = None) -> User:
    """Erase the user's personal data permanently, and return the anonymised account.

    The account is closed and loses its roles, and the people affected are notified. Records of what the user did remain
    and refer to the account. A user who requested the erasure gets an email.

    Raises ErasureBlocked if the user cannot be erased yet, for example as staff or as the last main representative.
    """
    with transaction.atomic():
        # Lock the account last. Other transactions lock these rows and tables first and the account afterwards (see
        # `keeps_rights`), so the opposite order could deadlock.
        for hook in HOOKS:
            hook.lock(user)
        lock_table(Member)
        lock_table(Representative)
        user = User.objects.select_for_update().get(pk=user.pk)
        if reasons := describe_erasure_obstacles(user):
            raise ErasureBlocked(" ".join(reasons))
        address = user.email
        open_requests = ErasureRequest.objects.filter(user=user, ended_at=None)
        was_requested = open_requests.update(ended_at=timezone.now(), outcome=ErasureRequest.Outcome.ERASED)
        close_account_and_delete_roles(user, by)
        for table in reversed(TABLES):
            table.erase_user_data(user)
        if was_requested:
            emails.email_erasure_completed(user.pk, address, user.language)
    return user


def anonymise_sent_erasure_emails() -> None:
    """Erase the recipient's email address from the "your data were erased" emails that are no longer queued.

    An erased user's address is needed until that email is sent. It is also deleted from the list of addresses that
    bounce.
    """
    status = OutgoingMail.Status
    notices = OutgoingMail.objects.filter(kind=emails.ERASED).exclude(status__in=[status.QUEUED, status.SENDING])
    for mail in notices:
        outbox.anonymise_emails(notices.filter(pk=mail.pk), placeholder_email_address(Label(mail.series).pk))
        BadAddress.objects.filter(address=mail.to.lower()).delete()


def add_one_month(day: date) -> date:
    """Return the same day of the next month, or that month's last day if it is shorter.

    This is the deadline for answering an erasure request (GDPR, Article 12(3)).
    """
    following = day.replace(day=1) + timedelta(days=31)
    return following.replace(day=min(day.day, monthrange(following.year, following.month)[1]))


def pending_erasure_request(user: User, *, lock: bool = False) -> ErasureRequest | None:
    """Return the user's open erasure request, or None.

    With `lock`, the row is locked until the transaction ends, so that the user cannot withdraw it meanwhile.
    """
    requests = ErasureRequest.objects.filter(user=user, ended_at=None)
    if lock:
        requests = requests.select_for_update()
    return requests.first()


def describe_request_and_deadline(request: ErasureRequest) -> str:
    """Return the message that shows the coordinator when the erasure was requested and when it is due."""
    days = {
        "asked": date_format(timezone.localtime(request.asked_at), "DATE_FORMAT"),
        "due": date_format(request.due_on),
    }
    return _("The person asked for it on %(asked)s. The law gives you until %(due)s (GDPR, Article 12(3)).") % days


@transaction.atomic
def request_erasure_view(request: HttpRequest) -> HttpResponse:
    """Show the user what erasing their personal data would do, and what prevents it.

    A POST saves a request for the erasure and emails the user its due date. A POST with "take_back" withdraws the
    request instead. The coordinator carries out the erasure later.
    """
    user = logged_in_user_or_403(request)
    if request.method == "POST":
        waiting = ErasureRequest.objects.filter(user=user, ended_at=None)
        if "take_back" not in request.POST:
            due = {"due_on": add_one_month(timezone.localdate())}
            asked, is_new = waiting.get_or_create(user=user, ended_at=None, defaults=due)
            # Pressing the button again must not send another email.
            if is_new:
                emails.email_erasure_request_receipt(asked)
            day = date_format(asked.due_on, "DATE_FORMAT")
            messages.success(request, _("The coordinator will erase your data by %(day)s.") % {"day": day})
        elif waiting.update(ended_at=timezone.now(), outcome=ErasureRequest.Outcome.TAKEN_BACK):
            messages.success(request, _("You have taken your request back. Your account stays as it is."))
        else:
            messages.info(request, _("There is no request to withdraw."))
        return redirect("my-details")
    context = {
        "asked": pending_erasure_request(user),
        "effects": describe_erasure_effects(user),
        "obstacles": describe_erasure_obstacles(user),
    }
    return render(request, "members/ask_erasure.html", context)
