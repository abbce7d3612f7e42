"""Tests of the declarations of verbs and steps."""

from pathlib import Path

import pytest
from django.conf import settings

from applications.desk.steps import STEPS
from applications.models import Application, Status
from applications.workflow.transitions import VERBS, Actor, verb
from members.models import User
from tests.support import factories


def table() -> str:
    """Render the verbs' declarations as the Markdown table in `applications/README.md`."""
    rows = ["| Verb | Called by | From status | To status |", "| --- | --- | --- | --- |"]
    for name, declared in sorted(VERBS.items()):
        actor = declared.actor.value + (", the scheduled task" if declared.scheduled else "")
        rows.append(f"| `{name}` | {actor} | {', '.join(declared.sources)} | {', '.join(declared.targets)} |")
    return "\n".join(rows)


@pytest.mark.lint
def test_the_documents_show_the_table_of_the_verbs():
    assert table() in Path(settings.BASE_DIR, "applications", "README.md").read_text(), table()


def test_the_coordinator_can_bring_every_application_to_an_end_whatever_the_founders_decide():
    """According to the declarations, no application gets stuck if its applicant is silent or mistaken."""
    ended = {Status.ADMITTED, Status.REJECTED, Status.WITHDRAWN, Status.CLOSED}
    steps = [declared for name, declared in VERBS.items() if name in STEPS and name != "withdraw_for_applicant"]
    for _status in Status:
        ended |= {source for one in steps if ended.issuperset(one.targets) for source in one.sources}
    assert set(Status) - ended == {Status.DRAFT}  # A draft was never submitted, and it is erased when it gets old.


def test_every_verb_of_the_coordinator_has_its_step():
    # Entering has no application yet, and a meeting has several, so their steps are not among those of an overview.
    assert {*STEPS, "enter", "record_decision"} == {
        name for name, declared in VERBS.items() if declared.actor == Actor.COORDINATOR
    }


@pytest.mark.django_db
def test_a_verb_that_ends_where_it_does_not_say_changes_nothing(applicant, coordinator, founders):
    @verb(Actor.COORDINATOR, sources=(Status.SUBMITTED,), targets=(Status.VOTING,))
    def stray(application: Application, by: User) -> None:
        application.status = Status.WITHDRAWN
        application.save(update_fields=["status"])

    del VERBS["stray"]
    application = factories.submitted(applicant)
    with pytest.raises(RuntimeError, match="stray does not declare that it leads to withdrawn"):
        stray(application, coordinator)
    assert Application.objects.get().status == Status.SUBMITTED
