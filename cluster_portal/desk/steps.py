"""Steps: actions on a record that the coordinator confirms on a page which says what will happen.

`DeskAdmin.step_view` and `DeskAdmin.run_step` display and execute them.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, ClassVar

from django import forms
from django.contrib import messages
from django.db.models import Model
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.editing import OptimisticLockForm
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.text.cleaning import collapse_doubled_quotes
from cluster_portal.desk.navigation import Subject
from cluster_portal.desk.permissions import Account

if TYPE_CHECKING:
    from cluster_portal.mail.outbox import Letter, Recipient
    from members.models import User


class StepRefused(Exception):
    """The step cannot be taken now and nothing was changed. The message is shown to the user."""


@dataclass(frozen=True)
class Preview:
    """A description of what a step will do.

    A step that sends emails gives either their `recipients` or, to show the full texts, the `letters`.
    """

    sentences: Sequence[LazyText]
    recipients: Sequence[Recipient] = ()
    letters: Sequence[Letter] = ()

    @property
    def lines(self) -> list[LazyText]:
        return [collapse_doubled_quotes(sentence) for sentence in self.sentences]

    @property
    def addressed(self) -> list[Recipient]:
        """Return the recipients of all the emails in this preview (`letters`), each address once."""
        return list({to.email.lower(): to for letter in self.letters for to in letter.recipients}.values())


class Step[RecordT: Model](OptimisticLockForm):
    """The base form for an action on one record. A step without fields is a plain confirmation.

    Subclasses set `title`, implement `take`, and either set `will_do` or override `preview`. Displaying the page must
    not write or lock anything.
    """

    title: LazyText
    # The label of the submit button. The title is used if this is empty.
    button: ClassVar[LazyText] = ""
    # What the step will do, if that is the same for every record. Otherwise override `preview`.
    will_do: ClassVar[Sequence[LazyText]]
    # The success message, for subclasses whose `take` returns a fixed one.
    done: ClassVar[LazyText]
    stale = _("This page was out of date, so nothing was done. Check it and try again.")
    template: ClassVar[str] = "admin/step.html"
    # Whether the step cannot be undone. Its button is then styled as a warning.
    is_final: ClassVar[bool] = False
    # The fields that the query string may prefill. Keep this short: a crafted link could otherwise put text into an
    # email, and the user might not notice it before submitting.
    initial_from_query: ClassVar[tuple[str, ...]] = ()
    # The fields that start with the value that the record has under the same name.
    initial_from_record: ClassVar[tuple[str, ...]] = ()
    # The names of the submit buttons that display the page again instead of taking the step.
    preview_buttons: ClassVar[tuple[str, ...]] = ("_preview",)
    # If set, this untranslated message is written to the admin log once the step has been taken.
    log_message: str = ""
    # The level of the message that `take` returns. `take` may change it to report that nothing was done.
    message_level: int = messages.SUCCESS

    # Who has opened the page. `DeskAdmin.run_step` sets this, so `__init__` and `state` cannot use it.
    user: User

    # A record's page lists step classes, which the template engine would otherwise instantiate.
    do_not_call_in_templates = True

    def __init__(self, *args: Any, record: RecordT, **kwargs: Any) -> None:
        """Create the form for an action on `record`, and note the record's state to detect concurrent changes."""
        self.record = record
        super().__init__(*args, state=self.state(), **kwargs)
        self.initial.update({name: getattr(record, name) for name in self.initial_from_record})

    def adapt_to(self, user: Account) -> None:
        """Adapt the form to the user who has opened it, before it is validated or shown. By default nothing changes.

        Override this to add fields or sentences that only the staff of another area may see.
        """

    @classmethod
    def title_for(cls, record: RecordT) -> LazyText:
        """Return the title of the page that confirms this action on the record. By default it is `cls.title`."""
        return cls.title

    @classmethod
    def obstacle(cls, record: RecordT) -> str:
        """Return the reason why this form's action cannot be performed on the record, or "" if it can (the default)."""
        return ""

    def obstacles(self) -> list[str]:
        """Return all reasons why this form's action cannot be performed, to be shown instead of a preview.

        Override this rather than `obstacle` if there can be several, or if they depend on more than the record.
        """
        if obstacle := self.obstacle(self.record):
            return [obstacle]
        return []

    @classmethod
    def upload_fields(cls) -> Mapping[str, forms.Field]:
        """Return the fields for `check_uploads`, which runs before the lock. Override this for a nested form."""
        return cls.base_fields

    def state(self) -> str:
        """Return a fingerprint of the displayed data that another user could change while the page is open.

        If it differs when the form is submitted, the form is rejected once as out of date. The default, "", never
        differs.
        """
        return ""

    def preview(self) -> Preview:
        """Describe the action's effects for its confirmation page. It is called only if nothing blocks the action."""
        return Preview(self.will_do)

    def take(self, by: User) -> LazyText:
        """Perform the form's action as the user `by`, and return the message to show. Subclasses must implement this.

        The form has been validated. Raise StepRefused if the action turns out to be impossible.
        """
        raise NotImplementedError

    def back_url(self) -> str:
        """Return the URL of the page's "go back" link, which by default is the record's page at the desk."""
        return Subject(type(self.record), self.record.pk).url

    def success_url(self) -> str:
        """Return the URL to redirect to after the action. By default it is that of the page's "go back" link."""
        return self.back_url()

    def extra_context(self) -> dict[str, Any]:
        """Return extra template context for the confirmation page, which is empty by default.

        A subclass may use the key `also` for a list of lines to show below the record's name.
        """
        return {}
