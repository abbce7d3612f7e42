"""The base class of the steps on an application, and form fields that several steps use."""

from collections.abc import Mapping
from typing import Any, ClassVar

from django.utils.functional import cached_property
from django.utils.translation import gettext_lazy as _

from applications.desk.log import HistoryEntry, history_entries
from applications.models import Application, Status
from applications.workflow import balloting
from applications.workflow.transitions import Verb
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.admin import parse_pk
from cluster_portal.desk.steps import Step
from members.models import User


class ApplicationStep(Step[Application]):
    """A confirmation form that runs a workflow verb. The form's `cleaned_data` are the verb's keyword arguments."""

    verb: ClassVar[Verb[Any, Any, ..., Any]]
    # Titles that replace `title` when the application has a certain status.
    title_in: ClassVar[Mapping[str, LazyText]] = {}
    # Whether the overview lists the step under "More".
    is_rare: ClassVar[bool] = False
    # Whether a vote that arrives while the step's page is open makes that page stale.
    watches_votes: ClassVar[bool] = False
    # The statuses in which this is the coordinator's usual next step, so that it gets the filled button.
    usual_in: ClassVar[tuple[Status, ...]] = ()

    @classmethod
    def title_for(cls, application: Application) -> LazyText:
        """Return the title of this action's button and page. Some actions have another title in certain statuses."""
        return cls.title_in.get(application.status, cls.title)

    @classmethod
    def is_usual_for(cls, application: Application) -> bool:
        return application.status in cls.usual_in

    @classmethod
    def obstacle(cls, record: Application) -> str:
        """Return why this step's workflow action cannot run on the application now, or an empty string if it can."""
        refusal = cls.verb.refusal(record)
        if refusal is None:
            return ""
        return refusal.message

    @cached_property
    def happened(self) -> list[HistoryEntry]:
        """Return the events in the application's history, oldest first, except reminders to vote.

        The form counts them to detect that the application has changed since the page was opened. Reminders change
        nothing, and a scheduled task may send one at any time. Founders' votes are included only if `watches_votes` is
        set.
        """
        reminded = str(require_not_none(balloting.remind_voters.history_line).words)
        return [
            event for event in history_entries(self.record, with_votes=self.watches_votes) if event.what != reminded
        ]

    def state(self) -> str:
        """Return the number of events in the application's history, as a version marker for the form.

        A different number on submit means that the application has changed since the page was opened.
        """
        return str(len(self.happened))

    def why_stale(self) -> str:
        """Return an error message that lists what happened to the application after the page was opened."""
        seen_count = parse_pk(Application, self.data.get("seen", "").partition(" ")[0])
        descriptions = []
        if seen_count:
            for event in self.happened[seen_count:]:
                descriptions.append(": ".join(filter(None, (event.what, event.text))))
        if not descriptions:
            return str(self.stale)
        message = _(
            "While this page was open, the application changed: “%(what)s”. Your action was not carried out. If it"
            " still applies, confirm it again."
        )
        return message % {"what": "; ".join(descriptions)}

    def shown_value(self, name: str) -> Any:
        """Return a field's typed or initial value for the preview, or None if the field is absent or has an error."""
        if name not in self.fields or name in self.errors:
            return None
        return self.fields[name].to_python(self[name].value())

    def take(self, by: User) -> LazyText:
        self.verb(self.record, by, **self.cleaned_data)
        return self.done
