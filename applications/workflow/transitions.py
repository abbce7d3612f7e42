"""The `@verb` decorator, which turns a function into a status transition of an application or a question.

Calling a verb opens a transaction, locks and reloads its subject, and checks the conditions declared in `@verb`. It
then runs the function on the locked row. Finally it checks that the user still has the permission. The triggers that
protect ballots, votes and recusals (see `models/vote.py`) allow writes for the duration of the call. A refusal raises
`Refused` and rolls everything back.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime
from enum import Enum
from typing import Any, ClassVar, Concatenate, cast

import pghistory
from django.core.exceptions import ValidationError
from django.db import connection, transaction
from django.utils import timezone
from django.utils.translation import gettext as _

from applications.exceptions import NotEntitled, Refused, WrongStatus
from applications.models import Application, Question, Status, Subject
from applications.procedures import procedure_of
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.saving import save_fields
from cluster_portal.desk.permissions import DeskArea, keeps_rights, works_on
from members.models import Member, User


class Actor(Enum):
    """The role that may call a verb."""

    APPLICANT = "the applicant"
    COORDINATOR = "the coordinator"
    CLOCK = "the scheduled task"
    # The verb itself checks that the founder is entitled to vote. See `voting._require_entitled_member`.
    VOTER = "a founder's voter"


@dataclass(frozen=True)
class HistoryLine:
    """How a verb appears in the application's history at the desk.

    `words` is the text of the line. `text` and `choice` are the names of a text field and a choice field of the history
    row whose values are shown with it. If `of_ballot` is true, the line comes from the ballot's history instead of the
    application's. A verb that sets a new deadline gives the sentence for the minutes in `new_deadline`.
    """

    words: LazyText
    text: str = ""
    choice: str = ""
    of_ballot: bool = False
    new_deadline: LazyText = ""


@dataclass(frozen=True, eq=False)
class Verb[S: Subject, By: User | None, **P, R]:
    """A workflow action created by `@verb`. It is called like the function that it wraps."""

    act: Callable[Concatenate[S, By, P], R]
    actor: Actor
    sources: tuple[Status, ...]
    targets: tuple[Status, ...]
    subjects: tuple[type[Subject], ...]
    history_line: HistoryLine | None
    scheduled: bool
    holds: Callable[[S], bool]
    obstacle: Callable[[S], str]
    do_not_call_in_templates: ClassVar[bool] = True

    def __call__(self, subject: S, by: By, /, *args: P.args, **kwargs: P.kwargs) -> R:
        """Run the workflow action as the user `by` in a transaction, and return its result.

        The wrapped function gets a locked, reloaded copy of the subject. Raise Refused if the user or the
        subject's state does not allow the action.
        """
        with self.locked_transaction(subject, by) as locked:
            return self.act(locked, by, *args, **kwargs)

    @property
    def name(self) -> str:
        """Return the name of this workflow action, which is its function's name. The history stores it."""
        return self.act.__name__

    def is_legal(self, subject: S) -> bool:
        """Return whether this workflow action may start from the subject's current status.

        The action's extra condition (the `holds` argument of `@verb`) must be met too. The user's permission and the
        action's `obstacle` are not checked.
        """
        return isinstance(subject, self.subjects) and subject.status in self.sources and self.holds(subject)

    def refusal(self, subject: S) -> Refused | None:
        """Return the exception that explains why this workflow action cannot run now, or None if it can."""
        if not self.is_legal(subject):
            if self.actor == Actor.VOTER:
                return procedure_of(subject).closed_error()
            if not isinstance(subject, Application):
                return Refused(_("The vote has ended. Nothing was changed."))
            status = subject.status
            if self.actor == Actor.APPLICANT:
                # The applicant must learn of a rejection from the coordinator, not from an error message.
                status = subject.public_status
            return WrongStatus(str(Status(status).label))
        message = self.obstacle(subject)
        if message:
            return Refused(message)
        return None

    @contextmanager
    def locked_transaction(self, subject: S, by: User | None) -> Iterator[S]:
        """Wrap a run of this workflow action in a transaction, and yield the locked and reloaded subject.

        Raise NotEntitled, WrongStatus, VotingClosed or Refused if the user `by` or the subject's state does not
        allow the action. The user's permission is checked again after the block. For a scheduled task `by` is None, and
        only the status and the `holds` condition are checked, not the action's `obstacle` function.
        """
        if self.actor == Actor.COORDINATOR and not self._may_act_as_coordinator(by):
            raise NotEntitled(_("Only the coordinator may do this."))
        user_pk = by.pk if by else None
        with transaction.atomic(), pghistory.context(verb=self.name, user=user_pk), allow_ballot_writes():
            locked = cast(S, type(subject).objects.select_for_update(of=("self",)).get(pk=subject.pk))
            record_action_time()
            if self.actor == Actor.APPLICANT and not _is_applicant(by, locked):
                raise NotEntitled(_("Only the applicant may do this."))
            refusal = self.refusal(locked)
            if refusal and (by or not self.is_legal(locked)):
                raise refusal
            voted_for = []
            if by and self.actor == Actor.VOTER:
                voted_for = procedure_of(locked).members_voted_for(by)

            yield locked

            # The user may have lost the permission while this transaction waited for a lock.
            if by and not _still_has_permission(by, locked, voted_for):
                raise NotEntitled(_("You no longer have the right to do this."))
            if locked.status not in self.targets:
                raise RuntimeError(f"{self.name} does not declare that it leads to {locked.status}")

    def _may_act_as_coordinator(self, by: User | None) -> bool:
        """Return whether the user `by` is one of the staff who work on applications.

        If `by` is None, return whether a scheduled task may run this workflow action.
        """
        if by is None:
            return self.scheduled
        return works_on(by, DeskArea.APPLICATIONS)


def _is_applicant(user: User | None, subject: Subject) -> bool:
    return user is not None and isinstance(subject, Application) and subject.applicant_id == user.pk


def _still_has_permission(user: User, subject: Subject, voted_for: list[Member]) -> bool:
    """Return whether the user still votes for the members `voted_for`.

    If there are none, return whether the user still has the rights that they had at the start of the request.
    """
    if voted_for:
        return all(procedure_of(subject).lock_and_check_votes_for(user, member) for member in voted_for)
    return keeps_rights(user)


# The verbs of a ballot act on both of these.
BALLOT_SUBJECTS = (Application, Question)
# The verbs of applications by name. It is complete after start-up, because `contents.py` imports the desk's steps, and
# they import every module that defines a verb.
VERBS: dict[str, Verb[Any, Any, ..., Any]] = {}


def verb[S: Subject, By: User | None, **P, R](
    actor: Actor,
    *,
    sources: tuple[Status, ...],
    targets: tuple[Status, ...] = (),
    subjects: tuple[type[Subject], ...] = (Application,),
    history_line: HistoryLine | None = None,
    scheduled: bool = False,
    holds: Callable[..., bool] = lambda subject: True,
    obstacle: Callable[..., str] = lambda subject: "",
) -> Callable[[Callable[Concatenate[S, By, P], R]], Verb[S, By, P, R]]:
    """Return a decorator that turns a function into a workflow action on an application, called a verb.

    Each call then locks the application and checks that the user has the role `actor`. The action may start in the
    statuses `sources`. It must end in one of `targets`, which by default are the same. `history_line` is its wording in
    the history. With `scheduled`, a Celery task may also run a coordinator's action, without a user. `holds` is a
    further condition that the application must meet. `obstacle` returns a message if something else prevents the action
    now, and the admin then hides its button. `subjects` has the models on which the verb acts.
    """

    def declare(act: Callable[Concatenate[S, By, P], R]) -> Verb[S, By, P, R]:
        declared = Verb(
            act=act,
            actor=actor,
            sources=sources,
            targets=targets or sources,
            subjects=subjects,
            history_line=history_line,
            scheduled=scheduled,
            holds=holds,
            obstacle=obstacle,
        )
        if Application in subjects:
            VERBS[declared.name] = declared
        return declared

    return declare


def record_action_time(moment: datetime | None = None) -> None:
    """Store the time of the current action (by default, now) in the pghistory context.

    History rows are stamped with the start of the transaction. That can be wrong, because the transaction may have
    waited for a lock or may be doing work that was due earlier.
    """
    pghistory.context(moment=(moment or timezone.now()).isoformat())


@contextmanager
def allow_ballot_writes() -> Iterator[None]:
    """Allow writes to ballots, votes and recusals inside the block. Database triggers reject them at other times.

    This must be used inside a transaction, and it affects only that transaction.
    """
    with connection.cursor() as cursor:
        cursor.execute("SELECT set_config('portal.door', 'open', true)")
        yield
        # After an exception, rolling back the transaction or its savepoint resets the setting.
        cursor.execute("SELECT set_config('portal.door', '', true)")


def set_status(application: Application, status: Status, **values: Any) -> None:
    """Save the new status and the given field values, and refresh `updated_at`."""
    # `updated_at` only has to be among the saved fields. Its `auto_now` replaces the None.
    save_fields(application, status=status, updated_at=None, **values)


def require_non_blank_text(text: str, message: str) -> str:
    if not text.strip():
        raise Refused(message)
    return text.strip()


def validate_or_refuse(validator: Callable[[Any], None], value: Any) -> None:
    try:
        validator(value)
    except ValidationError as error:
        raise Refused(str(error.message)) from error
