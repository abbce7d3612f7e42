"""Who works at the desk, on what and until when; whoever leads there lets colleagues in, and ends their right."""

from typing import Any

from allauth.account.models import EmailAddress
from django import forms
from django.contrib import messages
from django.core.exceptions import PermissionDenied, ValidationError
from django.http import Http404, HttpRequest, HttpResponse, QueryDict
from django.shortcuts import redirect
from django.urls import URLPattern, path
from django.utils.timezone import localdate
from django.utils.translation import get_language, gettext_lazy
from django.utils.translation import gettext as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.text.cleaning import clean_address
from cluster_portal.desk.permissions import DeskArea, is_lead, staff
from members import emails
from members.models import Representative, User
from members.people.addresses import people_with
from members.permissions import signed_in


class DeskColleagueForm(Prompts, forms.Form):
    """Lets somebody work at the desk, or changes on what and until when. The caller locks the table of roles."""

    prompts = {
        "email": gettext_lazy("Enter an email address, for example, vardas@example.org."),
        "areas": gettext_lazy("Choose what the person works on at the desk."),
        "last_day": gettext_lazy("Choose a day from today on, or leave it empty."),
    }

    email = forms.EmailField(label=gettext_lazy("Email address"))
    last_day = forms.DateField(
        label=gettext_lazy("Last day"),
        required=False,
        widget=forms.DateInput(attrs={"type": "date"}),
        help_text=gettext_lazy(
            "After it the right ends by itself. Without one it stays, and who works on everything can invite colleagues"
            " too."
        ),
    )
    areas = forms.MultipleChoiceField(
        label=gettext_lazy("Works on"),
        choices=DeskArea.choices,
        initial=DeskArea.values,
        widget=forms.CheckboxSelectMultiple,
    )

    def __init__(self, by: User, data: QueryDict | None = None) -> None:
        super().__init__(data)
        self.by = by
        self.person: User | None = None  # None: has no account yet

    def clean_email(self) -> str:
        address = clean_address(self.cleaned_data["email"]).lower()
        self.person = people_with(address).select_for_update().first()
        if self.person and not self.person.is_active:
            raise ValidationError(_("The account with this address is closed: open it first, on the person’s page."))
        if self.person and not may_end(self.by, self.person):
            raise ValidationError(_("Nobody changes their own right here, or that of an administrator of the portal."))
        return address

    def clean_last_day(self) -> Any:
        day = self.cleaned_data["last_day"]
        if day and day < localdate():
            raise ValidationError(str(self.prompts["last_day"]))
        if day and self.person and self.person.is_staff and self.person.desk_until is None:
            raise ValidationError(
                _(
                    "This person already works at the desk without a last day. Leave it empty; later, enter the same"
                    " address again and choose only their usual work."
                )
            )
        return day

    def save(self) -> User:
        """Whoever has no account gets one, which a code that comes to this address alone opens."""
        person = self.person or User.objects.create_user(self.cleaned_data["email"], language=get_language())
        person.is_staff, person.desk_areas = True, self.cleaned_data["areas"]
        person.desk_until = self.cleaned_data["last_day"]
        person.save(update_fields=["is_staff", "desk_areas", "desk_until"])
        if not self.person:
            EmailAddress.objects.create(user=person, email=person.email, primary=True)
        emails.colleague(person, self.by)
        return person


def may_end(by: User, person: User) -> bool:
    """Whether this person's right is one that `by`, who leads at the desk, may change or end."""
    return not person.is_superuser and person != by


def urls(site: Any) -> list[URLPattern]:
    def page(request: HttpRequest) -> HttpResponse:
        """All who work at the desk; the buttons of who leads there let somebody in, and end it at once."""
        by = signed_in(request)
        form = DeskColleagueForm(by)
        if request.method == "POST":
            if not is_lead(by):
                raise PermissionDenied
            lock_table(Representative)  # before any account, as whoever changes rights does
            if "end" in request.POST:
                return end(request, by)
            form = DeskColleagueForm(by, request.POST)
            if form.is_valid():
                messages.success(request, _("Invited to the desk: %(person)s.") % {"person": form.save()})
                return redirect("admin:colleagues")
        people = [(person, is_lead(by) and may_end(by, person)) for person in staff()]
        return site.show(
            request,
            "admin/members/colleagues.html",
            _("Colleagues"),
            status=422 if form.errors else None,
            people=people,
            form=form if is_lead(by) else None,
        )

    return [path("colleagues/", site.admin_view(page), name="colleagues")]


def end(request: HttpRequest, by: User) -> HttpResponse:
    """End the right of the person whose button was pressed."""
    key = request.POST["end"]
    person = User.objects.select_for_update().filter(pk=key, is_staff=True).first() if key.isdecimal() else None
    if person is None or not may_end(by, person):
        raise Http404
    person.is_staff = False
    person.save(update_fields=["is_staff"])
    messages.success(request, _("No longer works at the desk: %(person)s.") % {"person": person})
    return redirect("admin:colleagues")
