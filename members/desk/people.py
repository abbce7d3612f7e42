"""People's accounts at the desk, and erasing a person."""

from typing import Any
from urllib.parse import urlencode

from allauth.account.models import EmailAddress
from django import forms
from django.contrib import admin, messages
from django.core.exceptions import PermissionDenied
from django.db.models import Q, QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.urls import URLPattern, path, reverse
from django.utils import translation
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.concurrency import refused_while_busy
from cluster_portal.base.database import lock_table
from cluster_portal.country.lt.search import query_words, searched
from cluster_portal.desk.admin import DeskAdmin, submitted_data
from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.mail.models import BadAddress
from members import emails
from members.desk.account_steps import ErasePerson, GrantSuperuser, ResetSecondFactor, RevokeSuperuser
from members.desk.filters import LastLogInFilter, MemberFilter, RoleFilter
from members.desk.representatives import RepresentativeInline, show_consequences
from members.desk.start_page import search_people
from members.models import Member, Representative, User
from members.people.addresses import may_be_corrected
from members.people.forms import PersonForm
from members.people.shutting_out import account_closed
from members.permissions import signed_in
from members.privacy.download import data_of
from members.privacy.erasure import obstacles, open_request


class RoleInline(RepresentativeInline):
    """The same roles from the person's side."""

    verbose_name, verbose_name_plural = _("add a member"), _("acts for")
    autocomplete_fields = ["member"]


@admin.register(User)
class UserAdmin(DeskAdmin):
    """People sign up themselves or are added here; here they get roles, and an account is closed.

    Who works at this desk `colleagues` say; only a superuser closes the account of one who does. Nobody here sets
    another's password, nor changes the address by which a person has logged in.
    """

    section = "members"
    takes_notes = True
    form = PersonForm
    list_title, add_title, change_title = _("People"), _("New person"), _("The person’s account")
    list_display = ["shown_address", "first_name", "last_name", "acts_for", "last_login"]
    list_filter = [RoleFilter, MemberFilter, LastLogInFilter, "is_active", "is_staff"]
    search_fields = ["email", "first_name", "last_name"]  # searched by `search_people`
    search_help_text = _("Search by name or email address")
    ordering = ["email"]
    inlines = [RoleInline]

    def lookups(self, request: HttpRequest) -> set[str]:
        """Saved filters may still ask for the language."""
        return super().lookups(request) | {"language__exact"}

    def lock(self, object_id: str | None) -> None:
        """The tables first: who is changing a role may be waiting for this account, to see that it still has its
        rights.
        """
        lock_table(Member)  # a removal may clear a contact entry, and members are always locked before roles
        lock_table(Representative)
        super().lock(object_id)

    def get_queryset(self, request: HttpRequest) -> QuerySet[User]:
        return super().get_queryset(request).prefetch_related("representations__member")

    @admin.display(description=_("acts for"))
    def acts_for(self, person: User) -> str:
        return ", ".join(f"{role.member} ({role.get_role_display()})" for role in person.representations.all())

    @admin.display(description=_("email address"), ordering="email")
    def shown_address(self, person: User) -> str:
        """The address, or in its place who it was."""
        return person.address or str(person)

    def label(self, record: User) -> str:
        """With the address, which tells two of one name from each other."""
        name = record.get_full_name()
        return f"{name} ({record.address})" if name and record.address else str(record)

    def get_search_results(self, request: HttpRequest, queryset: Any, search_term: str) -> tuple[Any, bool]:
        """By any part of a name or address, with or without diacritics."""
        text, _too_long = searched(search_term)
        if not text:
            return queryset, False
        found = search_people(text) if query_words(text) else User.objects.none()
        return queryset.filter(pk__in=found.values("pk")), False

    def get_fieldsets(self, request: HttpRequest, obj: User | None = None) -> Any:
        """What is seldom asked for stays closed."""
        if obj and obj.is_erased:
            return [(None, {"fields": ["language", "is_active", "date_joined"]})]
        person = (None, {"fields": ["email", ("first_name", "last_name"), "language"]})
        if obj is None:
            return [person]
        account = ["is_active", "date_joined", "last_login", *(["desk_work"] if obj.desk_work else [])]
        return [person, (_("Account"), {"fields": account, "classes": ["collapse"]})]

    @admin.display(description=_("works on"))
    def desk_work(self, person: User) -> str:
        return person.desk_work

    def has_change_permission(self, request: HttpRequest, obj: User | None = None) -> bool:
        """Staff do not touch a superuser's account, and nobody one that has been anonymised."""
        if obj and (obj.is_erased or (obj.is_superuser and not request.user.is_superuser)):
            return False
        return super().has_change_permission(request, obj)

    def get_readonly_fields(self, request: HttpRequest, obj: User | None = None) -> list[str]:
        """Nobody closes their own account by mistake, nor staff a colleague's."""
        if obj is None:
            return []
        stays_open = obj.pk == request.user.pk or (obj.is_staff and not request.user.is_superuser)
        fixed = [*([] if may_be_corrected(obj) else ["email"]), *(["is_active"] if stays_open else [])]
        return ["date_joined", "last_login", "desk_work", *fixed]

    def save_model(self, request: HttpRequest, obj: User, form: forms.ModelForm, change: bool) -> None:
        """Who is new, or has a corrected address, gets an email that says how to log in; there is no password until
        they choose one.
        """
        if not change:
            obj.set_unusable_password()
        super().save_model(request, obj, form, change)
        if "email" in form.changed_data:
            EmailAddress.objects.filter(user=obj).delete()
            EmailAddress.objects.create(user=obj, email=obj.email, primary=True)
            emails.account_made(obj)

    def save_related(self, request: HttpRequest, form: Any, formsets: Any, change: bool) -> None:
        """Who closes a founder's voter's account takes its vote away: as of every such change the founders are told,
        and the vote does not come back unnoticed.
        """
        super().save_related(request, form, formsets, change)
        for formset in formsets:
            show_consequences(request, formset.consequences)
        if not form.instance.is_active:
            show_consequences(request, account_closed(form.instance))
            form.instance.representations.filter(role=Representative.Role.VOTER).delete()

    def change_view(
        self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        context = {
            "anonymise_offered": True,
            "gives_data": works_on(request.user, *DeskArea.values),
            "is_superuser": request.user.is_superuser,
            **(extra_context or {}),
        }
        return super().change_view(request, object_id, form_url, context)

    def get_urls(self) -> list[URLPattern]:
        wrap = self.admin_site.admin_view
        return [
            path("address/<int:pk>/", wrap(self.address_view), name="members_user_address"),
            path("<int:pk>/data/", wrap(refused_while_busy(self.data_view)), name="members_user_data"),
            path("<int:pk>/anonymise/", wrap(self.anonymise_view), name="members_user_anonymise"),
            path("<int:pk>/reset-second-factor/", wrap(self.reset_view), name="members_user_reset_second_factor"),
            path("<int:pk>/superuser/", wrap(self.superuser_view), {"gives": True}, "members_user_superuser"),
            path("<int:pk>/no-superuser/", wrap(self.superuser_view), {"gives": False}, "members_user_no_superuser"),
            *super().get_urls(),
        ]

    def address_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """To where an address that takes no email is changed: the page of its person, or of the member whose contact it
        is.
        """
        address = get_object_or_404(BadAddress, pk=pk).address
        if person := User.objects.filter(email__iexact=address).first():
            if not may_be_corrected(person):
                words = gettext(
                    "Only the person changes the address, in their own account. If they can no longer log in, add a"
                    " person with the new address and give them the roles."
                )
                messages.info(request, words)
            return redirect("admin:members_user_change", person.pk)
        if member := Member.objects.filter(Q(contact_email__iexact=address) | Q(email__iexact=address)).first():
            field = "contact_email" if member.contact_email.lower() == address else "email"
            return redirect(f"{reverse('admin:members_member_change', args=[member.pk])}#id_{field}")
        return redirect(f"{reverse('admin:search')}?{urlencode({'q': address})}")

    def data_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """The person's own download, for who asks the coordinator for it; who took it is on record. It has something of
        every area.
        """
        if not works_on(request.user, *DeskArea.values):
            raise PermissionDenied
        person = self.get_editable_or_404(request, pk)
        with translation.override(person.language):
            file = data_of(person)
        self.log_done(request, person, gettext_noop("Downloaded what the portal keeps of the person."))
        return file

    def anonymise_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """GET says what is erased and what stays, POST does it."""
        erased = self.get_object(request, str(pk))
        if erased and erased.is_erased:
            messages.info(request, " ".join(obstacles(erased)))
            return redirect("admin:members_user_change", pk)
        person = self.get_editable_or_404(request, pk)
        erasure_request = open_request(person, lock=request.method == "POST")
        step = ErasePerson(submitted_data(request), record=person, erasure_request=erasure_request)
        return self.run_step(request, step)

    def reset_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """Let a superuser email a person the link that resets their lost second factor."""
        if not request.user.is_superuser:
            raise PermissionDenied
        person = self.get_editable_or_404(request, pk)
        step = ResetSecondFactor(submitted_data(request), record=person, asked_by=signed_in(request))
        return self.run_step(request, step)

    def superuser_view(self, request: HttpRequest, pk: int, gives: bool) -> HttpResponse:
        """Let a superuser grant superuser status to another person or, if `gives` is false, revoke it."""
        if not request.user.is_superuser:
            raise PermissionDenied
        if request.method == "POST":
            self.lock(str(pk))
        person = self.get_editable_or_404(request, pk)
        step_class = GrantSuperuser if gives else RevokeSuperuser
        return self.run_step(request, step_class(submitted_data(request), record=person, asked_by=signed_in(request)))
