"""The form of a prospect's card, and the step that links it to an application."""

from typing import ClassVar

from django import forms
from django.db.models import Q
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from applications.models import Application, Prospect, Status
from applications.prospects.linking import move_notes_and_tasks
from cluster_portal.base.forms.editing import EditForm
from cluster_portal.desk.navigation import Subject
from cluster_portal.desk.permissions import Account
from cluster_portal.desk.steps import Preview, Step
from members.models import User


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

    def clean_email(self) -> str:
        """Refuse a second card with one address, which would hide that the person has said no."""
        email: str = self.cleaned_data["email"]
        others = Prospect.objects.exclude(pk=self.instance.pk).exclude(email="")
        if other := others.filter(email__iexact=email).first():
            raise forms.ValidationError(gettext("The prospect “%(name)s” has this address already.") % {"name": other})
        return email


class ApplicationChoiceField(forms.ModelChoiceField):
    def label_from_instance(self, application: Application) -> str:
        return f"{application} ({application.reference}, {application.status_in_words})"


class LinkToApplication(Step[Prospect]):
    """Choose the prospect's application, or take a wrong link away."""

    title = _("Link to an application")
    button = _("Save")
    initial_from_query = ("application",)
    log_message = gettext_noop("Changed")

    application = ApplicationChoiceField(
        Application.objects.none(), label=_("Application"), required=False, empty_label=_("No application")
    )

    def adapt_to(self, user: Account) -> None:
        offered = Q(pk__in=Application.objects.open()) | Q(status=Status.ADMITTED) | Q(pk=self.record.application_id)
        field = self.fields["application"]
        if isinstance(field, forms.ModelChoiceField):
            field.queryset = Application.objects.filter(offered).order_by("-submitted_at")
        self.initial.setdefault("application", self.record.application_id)

    def state(self) -> str:
        return str(self.record.application_id)

    def preview(self) -> Preview:
        return Preview(
            [
                _("The application’s page at the desk shows the prospect’s notes and open tasks."),
                _("Once it is admitted, they move to the member, where staff with the area “Members” read them."),
            ]
        )

    def take(self, by: User) -> str:
        self.record.application = None
        if chosen := self.cleaned_data["application"]:
            # An admission that is under way ends first, because it would not see this link.
            self.record.application = Application.objects.select_for_update().get(pk=chosen.pk)
        self.record.save()
        if self.record.application and self.record.application.member:
            move_notes_and_tasks(self.record.application, self.record.application.member)
        return gettext("Saved.")

    def success_url(self) -> str:
        if self.record.application_id:
            return Subject(Application, self.record.application_id).url
        return self.back_url()
