"""The filters on the audit log's page."""

from typing import cast

from django import forms
from django.contrib.auth import get_user_model
from django.db.models import Q, QuerySet
from django.http import HttpRequest
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.desk.log.lines import Admins
from cluster_portal.desk.navigation import Subject


class LogForm(Prompts, forms.Form):
    """The log's filters: the user, a model or a single record, and a range of dates."""

    by: forms.ModelChoiceField = forms.ModelChoiceField(
        queryset=None, label=gettext_lazy("Who"), required=False, empty_label=gettext_lazy("anybody")
    )
    of = forms.ChoiceField(label=gettext_lazy("Record"), required=False)
    since = forms.DateField(label=gettext_lazy("Since"), required=False, widget=forms.DateInput(attrs={"type": "date"}))
    until = forms.DateField(label=gettext_lazy("Until"), required=False, widget=forms.DateInput(attrs={"type": "date"}))

    def __init__(self, request: HttpRequest, admins: Admins) -> None:
        """Bind the audit log's filter form to the query string, offering only the models in `admins`."""
        super().__init__(request.GET)
        self.subjects = {str(Subject(model)): Subject(model) for model in admins}
        cast(forms.ModelChoiceField, self.fields["by"]).queryset = self._user_choices(request, admins)
        cast(forms.ChoiceField, self.fields["of"]).choices = self._subject_choices(request, admins)

    def _user_choices(self, request: HttpRequest, admins: Admins) -> QuerySet:
        """Return the users by whom the audit log can be filtered: present and former staff.

        The user in the query parameter `by` is included too, if the viewer may see user accounts.
        """
        user_model = get_user_model()
        # People who have left the desk keep their areas.
        condition = Q(desk_areas__len__gt=0)
        requested_pk = request.GET.get("by", "")
        if user_model in admins and requested_pk.isdecimal():
            condition |= Q(pk=requested_pk)
        return user_model._base_manager.filter(condition).order_by("first_name", "email")

    def _subject_choices(self, request: HttpRequest, admins: Admins) -> list[tuple[str, str]]:
        """Return the choices for filtering the audit log by subject: everything, each model, or one record.

        The record is the one in the query parameter `of`, if any. It is also added to `self.subjects`.
        """
        choices = [("", _("everything"))]
        model_label, _colon, pk = request.GET.get("of", "").partition(":")
        if pk.isdecimal() and model_label in self.subjects:
            subject = Subject(self.subjects[model_label].model, int(pk))
            self.subjects[str(subject)] = subject
            model_admin = admins[subject.model]
            if record := model_admin.get_object(request, pk):
                label = model_admin.label(record)
            else:
                label = f"{model_admin.change_title} {pk}"
            choices.append((str(subject), label))
        titled_models = [
            (str(model_admin.list_title), str(Subject(model)))
            for model, model_admin in admins.items()
            if model_admin.section
        ]
        choices += [(value, title) for title, value in sorted(titled_models)]
        return choices

    def clean_of(self) -> Subject | None:
        """Return the model or record to which the audit log is to be filtered, or None for no such filter."""
        return self.subjects.get(self.cleaned_data["of"])

    def clean(self) -> None:
        since = self.cleaned_data.get("since")
        until = self.cleaned_data.get("until")
        if since and until and since > until:
            self.add_error("until", _("The last day cannot be before the first."))
