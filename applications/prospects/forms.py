"""The form of a prospect's card, and the steps that link it to an application or a member."""

from typing import ClassVar, cast

from django import forms
from django.db.models import Q
from django.http import HttpRequest, HttpResponse
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from applications.models import Application, Prospect
from applications.prospects.moving import describe_move, move_notes_and_tasks, propose_members
from cluster_portal.base.database import lock_for_share
from cluster_portal.base.forms.editing import EditForm
from cluster_portal.base.phones import WRITE_THE_NUMBER
from cluster_portal.base.required import require_not_none
from cluster_portal.country.lt.search import normalised_name_words
from cluster_portal.desk.admin import DeskAdmin, parse_pk
from cluster_portal.desk.navigation import Subject
from cluster_portal.desk.permissions import Account
from cluster_portal.desk.steps import Preview, Step, StepRefused
from members.models import Member, User

HAS_JOINED = _("The organisation has joined. Its notes and tasks are on the member’s page.")


class ProspectForm(EditForm):
    prompts: ClassVar = {
        "name": _("Enter the name of the organisation."),
        "met_at": _("Enter where you met."),
        "email": _("Enter an email address, for example, vardas@example.org."),
    }

    class Meta:
        # The browser would offer the details of the user who is typing.
        widgets = {
            name: forms.TextInput({"type": input_type, "autocomplete": "off", "class": "vTextField"})
            for name, input_type in {"name": "text", "contact_name": "text", "email": "email", "phone": "tel"}.items()
        }

    def clean(self) -> dict[str, object]:
        cleaned = super().clean()
        if not self.errors and (other := self.other_card_of_same_person()):
            field = "email" if cleaned["email"] else "name"
            self.add_error(field, gettext("Already among the prospects: %(name)s") % {"name": other})
        if not self.errors and not self.instance.pk and (member := self.member_of_same_name()):
            self.add_error("name", gettext("Already a member of the cluster: %(name)s") % {"name": member})
        # A foreign number without its code can pass for a Lithuanian one.
        phone = cleaned.get("phone")
        if phone and cleaned.get("language") == "en" and not phone.raw_input.lstrip(" (").startswith(("+", "00")):
            self.add_error("phone", WRITE_THE_NUMBER)
        return cleaned

    def member_of_same_name(self) -> str | None:
        typed = self.cleaned_data["name"]
        names = list(Member.objects.public().values_list("name", flat=True))
        words = normalised_name_words([typed, *names])
        return next((name for name in names if words[name] == words[typed]), None)

    def other_card_of_same_person(self) -> Prospect | None:
        """Look for a duplicate, which would hide that the person has said no."""
        card = self.cleaned_data
        if card["email"]:
            return Prospect.objects.exclude(pk=self.instance.pk).filter(email__iexact=card["email"]).first()
        if self.instance.pk:
            return None
        return Prospect.objects.filter(name__iexact=card["name"], contact_name__iexact=card["contact_name"]).first()


class ApplicationChoiceField(forms.ModelChoiceField):
    def label_from_instance(self, application: Application) -> str:
        return f"{application} ({application.reference}, {application.status_in_words})"


class LinkToApplication(Step[Prospect]):
    """Choose the prospect's application, or take a wrong link away."""

    title = _("Link to an application")
    button = _("Save")
    initial_from_query = ("application",)
    log_message = gettext_noop("Changed")
    will_do = [
        _("The application’s page at the desk shows the prospect’s notes and open tasks."),
        _("On admission they move to the member’s page, where staff with the area “Members” read them."),
    ]

    application = ApplicationChoiceField(
        Application.objects.none(), label=_("Application"), required=False, empty_label=_("No application")
    )

    @classmethod
    def obstacle(cls, record: Prospect) -> str:
        return str(HAS_JOINED) if record.has_joined else ""

    def adapt_to(self, user: Account) -> None:
        offered = Q(pk__in=Application.objects.open()) | Q(pk=self.record.application_id)
        field = cast(ApplicationChoiceField, self.fields["application"])
        field.queryset = Application.objects.filter(offered).order_by("-submitted_at")
        self.initial.setdefault("application", self.record.application_id)

    def state(self) -> str:
        return str(self.record.application_id)

    def take(self, by: User) -> str:
        chosen = self.cleaned_data["application"]
        # An admission that is under way would not see a new link, so it must end first.
        is_new = chosen and chosen.pk != self.record.application_id
        if is_new and Application.objects.select_for_update().get(pk=chosen.pk).member_id:
            raise StepRefused(self.stale)
        self.record.application = chosen
        self.record.save()
        return gettext("Saved.")

    def success_url(self) -> str:
        if self.record.application_id:
            return Subject(Application, self.record.application_id).url
        return self.back_url()


class MoveToMember(Step[Application | Prospect]):
    """Confirm the proposed member that the query parameter `member` names."""

    title = _("Move the notes and tasks")
    is_final = True
    initial_from_query = ("member",)
    log_message = gettext_noop("The notes and tasks were moved to the member.")

    def adapt_to(self, user: Account) -> None:
        proposed = {str(member.pk): member for member in propose_members(self.record, user)}
        self.member = proposed.get(self.initial.get("member", ""))
        # A card and its ended application are one organisation, so they move together.
        self.records = [self.record]
        if isinstance(self.record, Application):
            self.records += self.record.prospects.linkable()
        elif self.record.application:
            self.records.append(self.record.application)

    def obstacles(self) -> list[str]:
        if isinstance(self.record, Prospect) and self.record.has_joined:
            return [str(HAS_JOINED)]
        return [] if self.member else [str(self.stale)]

    def preview(self) -> Preview:
        message = gettext("You confirm that this organisation is the member “%(name)s”. This cannot be undone.")
        return Preview([message % {"name": self.member}, *describe_move(self.records)])

    def take(self, by: User) -> str:
        member = require_not_none(self.member)
        move_notes_and_tasks(self.records, member)
        for record in self.records:
            if isinstance(record, Prospect):
                record.member = member
                record.save()
        return gettext(self.log_message)


def move_view(model_admin: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
    if request.method == "POST":
        # This keeps the member from being merged or removed meanwhile.
        lock_for_share(Member.objects.filter(pk=parse_pk(Member, request.GET.get("member", ""))))
    return model_admin.step_view(request, pk, MoveToMember)
