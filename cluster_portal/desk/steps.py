"""Steps that the coordinator takes with a record: a page says what will happen, and its button does it."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, ClassVar

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.editing import SeenForm
from cluster_portal.base.text.cleaning import single_marks
from cluster_portal.desk.navigation import Subject

if TYPE_CHECKING:
    from django_stubs_ext import StrOrPromise

    from cluster_portal.mail.outbox import Letter, Recipient


class StepRefused(Exception):
    """The step cannot be taken now, and nothing was changed; the message is for the person."""


@dataclass(frozen=True)
class Preview:
    """What a step will do: sentences; the people whom it emails, or where the page shows them, the emails
    themselves.
    """

    sentences: "Sequence[StrOrPromise]"
    recipients: "Sequence[Recipient]" = ()
    letters: "Sequence[Letter]" = ()

    @property
    def lines(self) -> list[Any]:
        """The sentences, in which a name may have brought marks of its own."""
        return [single_marks(sentence) for sentence in self.sentences]

    @property
    def addressed(self) -> "list[Recipient]":
        """Who gets an email of `letters`."""
        return [to for letter in self.letters for to in letter.recipients]


class Step(SeenForm):
    """The base of the steps: a form on one record; without fields the step is only confirmed.

    Reading the page writes and locks nothing. `state` is what the page shows and somebody else may change meanwhile:
    then the step is refused once, with the words of `why_stale`.
    """

    title: "StrOrPromise"
    button: "ClassVar[StrOrPromise]" = ""  # the title, where it is empty
    done: "ClassVar[StrOrPromise]"
    stale = _("This page was out of date, so nothing was done. Check it and try again.")
    template: ClassVar[str] = "admin/step.html"
    is_final: ClassVar[bool] = False  # cannot be undone, and looks so
    # What a link may fill in. Nothing else: else a link could put words into an email, where nobody looks before
    # pressing.
    from_address: ClassVar[tuple[str, ...]] = ()

    do_not_call_in_templates = True  # a record's page lists the classes

    def __init__(self, *args: Any, record: Any, **kwargs: Any) -> None:
        self.record = record
        super().__init__(*args, state=self.state(), **kwargs)

    @classmethod
    def title_for(cls, record: Any) -> "StrOrPromise":
        return cls.title

    @classmethod
    def obstacle(cls, record: Any) -> str:
        """Why the step cannot be taken as the record stands; empty where it can."""
        return ""

    @classmethod
    def read(cls, files: Any) -> Any:
        """The files that were sent, as the form takes them. Called before the record is locked, since it may take a
        while.
        """
        return files

    def state(self) -> str:
        return ""

    def preview(self) -> Preview:
        """What the step will do as the record stands; asked for only where nothing is in the way."""
        raise NotImplementedError

    def take(self, by: Any) -> "StrOrPromise":
        """Take the step with what the valid form holds; returns what is said then. Raises StepRefused."""
        raise NotImplementedError


class TakesSteps:
    """The part of `DeskAdmin` that shows and takes steps. The view is its method: that is how the site knows whose
    right it needs.
    """

    def step_view(self: Any, request: HttpRequest, pk: int, step: type[Step]) -> HttpResponse:
        """GET says what the step will do, POST does it. Where it is refused, the page says why and what was typed
        stays.
        """
        is_sent = request.method == "POST"
        sent = [request.POST, step.read(request.FILES)] if is_sent else []
        if is_sent:
            self.lock(str(pk))
        record = self.get_editable_or_404(request, pk)
        back = Subject(self.model, pk).address
        given = {name: value for name, value in request.GET.items() if name in step.from_address}
        form = step(*sent, record=record, initial=given)
        obstacle, preview = step.obstacle(record), None
        try:
            if is_sent and not obstacle and "_preview" not in request.POST and form.is_valid():
                messages.success(request, str(form.take(request.user)))
                return redirect(back)
            preview = None if obstacle else form.preview()
        except StepRefused as refusal:
            obstacle = str(refusal)
        return self.show(
            request,
            step.template,
            step.title_for(record),
            record=record,
            step=form,
            obstacles=[obstacle] if obstacle else [],
            preview=preview,
            button=step.button,
            is_final=step.is_final,
            back=back,
        )
