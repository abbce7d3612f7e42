"""Transitions of an application's state: what a verb declares, and what happens at every call of it.

Calling a verb opens a transaction, locks and re-reads the application, checks what `@verb` declares of it, and only
then runs the function, on the locked row. Last it looks whether the actor still has the right. The database's guard of
votes, recusals and ballots (see `models/vote.py`) is lifted for that long. A refusal is a `Refused` and leaves
everything as it was.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from enum import Enum
from typing import Any, ClassVar, Concatenate, Generic, ParamSpec, TypeVar

import pghistory
from django.core.exceptions import ValidationError
from django.db import connection, transaction
from django.db.models import Model
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext as _

from applications.exceptions import NotEntitled, Refused, VotingClosed, WrongStatus
from applications.models import Application, Status
from cluster_portal.desk.permissions import DeskArea, keeps_rights, works_on
from members.models import User
from members.permissions import founder_of, keeps_vote

By = TypeVar("By", bound=User | None)
P = ParamSpec("P")
R = TypeVar("R")


class Actor(Enum):
    """Who takes a verb."""

    APPLICANT = "the applicant"
    COORDINATOR = "the coordinator"
    CLOCK = "the scheduled task"
    VOTER = "a founder's voter"  # whether of an entitled founder, the verb itself asks: see `voting.entitled_founder`


@dataclass(frozen=True)
class HistoryLine:
    """How the coordinator's history tells a verb.

    `text` and `choice` name the fields of the history row with the words and the choice that went with it. `of_ballot`:
    the ballot's row tells it, not the application's. `new_deadline`: how the minutes tell that it sets one.
    """

    words: str | Promise
    text: str = ""
    choice: str = ""
    of_ballot: bool = False
    new_deadline: str | Promise = ""


@dataclass(frozen=True, eq=False)
class Verb(Generic[By, P, R]):
    """A declared verb; called like the function that it was made of."""

    act: Callable[Concatenate[Application, By, P], R]
    actor: Actor
    sources: tuple[Status, ...]
    targets: tuple[Status, ...]
    history_line: HistoryLine | None
    scheduled: bool
    holds: Callable[[Application], bool]
    obstacle: Callable[[Application], str]
    do_not_call_in_templates: ClassVar[bool] = True

    def __call__(self, application: Application, by: By, /, *args: P.args, **kwargs: P.kwargs) -> R:
        with self.step(application, by) as locked:
            return self.act(locked, by, *args, **kwargs)

    @property
    def name(self) -> str:
        """As the history keeps it."""
        return self.act.__name__

    def is_legal(self, application: Application) -> bool:
        """Whether the verb may be taken from where the application stands."""
        return application.status in self.sources and self.holds(application)

    def refusal(self, application: Application) -> Refused | None:
        """Why the verb is refused as the application stands, in words for its actor; None where nothing is
        in the way.
        """
        if not self.is_legal(application):
            if self.actor == Actor.VOTER:
                return VotingClosed()
            # An applicant learns of a decision against it from the coordinator, not from a refusal.
            status = application.public_status if self.actor == Actor.APPLICANT else application.status
            return WrongStatus(str(Status(status).label))
        words = self.obstacle(application)
        return Refused(words) if words else None

    @contextmanager
    def step(self, application: Application, by: User | None) -> Iterator[Application]:
        """The locked, re-read application in one transaction; raises NotEntitled, WrongStatus, VotingClosed or Refused.
        For a scheduled task, without a `by`, only the status is checked here.
        """
        if self.actor == Actor.COORDINATOR and not (works_on(by, DeskArea.APPLICATIONS) if by else self.scheduled):
            raise NotEntitled(_("Only the coordinator may do this."))
        with transaction.atomic(), pghistory.context(verb=self.name, user=by.pk if by else None), guard_lifted():
            locked = Application.objects.select_for_update(of=("self",)).get(pk=application.pk)
            tell_moment()
            if self.actor == Actor.APPLICANT and (by is None or locked.applicant_id != by.pk):
                raise NotEntitled(_("Only the applicant may do this."))
            refusal = self.refusal(locked)
            if refusal and (by or not self.is_legal(locked)):
                raise refusal
            founder = founder_of(by) if by and self.actor == Actor.VOTER else None
            yield locked
            if by and not (keeps_vote(by, founder) if founder else keeps_rights(by)):
                raise NotEntitled(_("You no longer have the right to do this."))
            if locked.status not in self.targets:
                raise RuntimeError(f"{self.name} does not declare that it leads to {locked.status}")


# Every verb by its name; `contents.py` imports the desk's steps at the start, and with them each module that defines
# one.
VERBS: dict[str, Verb[Any, ..., Any]] = {}


def verb(
    actor: Actor,
    *,
    sources: tuple[Status, ...],
    targets: tuple[Status, ...],
    history_line: HistoryLine | None = None,
    scheduled: bool = False,
    holds: Callable[[Application], bool] = lambda application: True,
    obstacle: Callable[[Application], str] = lambda application: "",
) -> Callable[[Callable[Concatenate[Application, By, P], R]], Verb[By, P, R]]:
    """Declare a function as the verb of its name, from `sources` to `targets`.

    `scheduled`: Celery's beat takes it too. `holds`: what must hold of an application in such a status besides.
    `obstacle`: what else is in the way now, in words; the coordinator does not see the step then.
    """

    def declare(act: Callable[Concatenate[Application, By, P], R]) -> Verb[By, P, R]:
        declared = Verb(act, actor, sources, targets, history_line, scheduled, holds, obstacle)
        VERBS[declared.name] = declared
        return declared

    return declare


def tell_moment(moment: Any = None) -> None:
    """Note when what is being done happens. History rows bear the time at which the transaction began, and it may have
    waited for the lock, or do what was due before.
    """
    pghistory.context(moment=(moment or timezone.now()).isoformat())


@contextmanager
def guard_lifted() -> Iterator[None]:
    """Let the triggers of ballots, votes and recusals pass for the rest of the block, in this transaction only."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT set_config('portal.door', 'open', true)")
        yield
        # After an exception the transaction, or its savepoint, takes the setting back.
        cursor.execute("SELECT set_config('portal.door', '', true)")


def set_status(application: Application, status: Status, **values: Any) -> None:
    """Save it in another status, and with these values of other fields."""
    update(application, status=status, updated_at=None, **values)  # which is set as it is saved


def update(record: Model, **values: Any) -> None:
    """Save these values of the record's fields, and no others."""
    for name, value in values.items():
        setattr(record, name, value)
    record.save(update_fields=[*values])


def required_text(text: str, message: str) -> str:
    """The text without surrounding blanks; raises Refused with `message` where nothing is left."""
    if not text.strip():
        raise Refused(message)
    return text.strip()


def check(validator: Callable[[Any], None], value: Any) -> None:
    """Raises Refused with the words of a form's validator that does not take the value."""
    try:
        validator(value)
    except ValidationError as error:
        raise Refused(str(error.message)) from error
