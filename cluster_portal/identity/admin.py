"""The identity at the desk: one row, edited on four short pages, with a preview; and the page that sets a new portal
up.
"""

import copy
from dataclasses import dataclass
from typing import Any

from django.contrib import admin, messages
from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect, QueryDict
from django.shortcuts import redirect
from django.urls import URLPattern, path, resolve, reverse
from django.utils import translation
from django.utils.functional import Promise
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_table
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.identity.cluster_file import FileRefused, load
from cluster_portal.identity.current import showing
from cluster_portal.identity.forms import IdentityForm, SetUpForm
from cluster_portal.identity.models import Identity, LaidOut


def both(*names: str) -> list[str | list[str] | tuple[str, ...] | tuple[()]]:
    """The fields of a text in both languages, side by side."""
    return [(f"{name}_lt", f"{name}_en") for name in names]


@dataclass(frozen=True)
class DataPage:
    """One of the pages on which the identity is edited, and the public pages that show what it says."""

    title: str | Promise
    fieldsets: Any
    shown_on: dict[str, str | Promise]


HOME, ABOUT, JOINING = _("Home"), _("About the cluster"), _("How to join")
PARTS = {
    "names": DataPage(
        _("Names and contacts"),
        [
            (
                _("Names"),
                {
                    "fields": [
                        ("name_lt", "name_en"),
                        "name_genitive_lt",
                        *both("short_name", "official_name"),
                        "formed_on",
                    ]
                },
            ),
            (
                _("The cluster’s contact details"),
                {"fields": ["contact_person", "contact_email", "contact_phone", "postal_address"]},
            ),
        ],
        {"about": ABOUT},
    ),
    "texts": DataPage(
        _("Texts of the public pages"),
        [
            (HOME, {"fields": both("headline", "introduction")}),
            (ABOUT, {"fields": both("about", "purpose_lead", "purpose", "participation")}),
        ],
        {"home": HOME, "about": ABOUT},
    ),
    "joining": DataPage(
        _("Joining"),
        [
            (
                JOINING,
                {
                    "fields": [
                        *both("fee", "duties", "benefits", "may_join", "welcome", "decision_time"),
                        "statutes_url",
                    ]
                },
            ),
        ],
        {"how-to-join": JOINING},
    ),
    "looks": DataPage(
        _("Looks and emails"),
        [
            (_("Appearance"), {"fields": ["mark", "primary_colour"]}),
            (_("Emails"), {"fields": ["sender_name", "sender_address"]}),
        ],
        {"home": HOME},
    ),
}
OF_ADMINISTRATORS = [
    (_("Logging in"), {"fields": ["second_factor"]}),
    (_("More"), {"fields": [*both("description"), "signal_colour", "licence"], "classes": ["collapse"]}),
]


@admin.register(Identity)
class IdentityAdmin(DeskAdmin):
    section = "settings"
    purpose = _("Name, texts, fee, contacts and looks of the public pages")
    form = IdentityForm
    list_title = change_title = _("The cluster’s data")
    change_form_template = "admin/identity/change_form.html"

    def part(self, request: HttpRequest) -> str:
        """Which page of them it is; the address without one leads to the first."""
        named = request.GET.get("part", "")
        return named if named in PARTS else next(iter(PARTS))

    def get_fieldsets(self, request: HttpRequest, obj: Any = None) -> Any:
        """Who comes to the desk without a second factor is not for its staff to decide; the rest is rarely changed."""
        name = self.part(request)
        return [*PARTS[name].fieldsets, *(OF_ADMINISTRATORS if name == "looks" and request.user.is_superuser else [])]

    def render_change_form(self, request: HttpRequest, context: Any, *args: Any, **kwargs: Any) -> Any:
        name = self.part(request)
        context |= {"parts": PARTS, "present": name, "pages": PARTS[name].shown_on, "show_save_and_continue": False}
        return super().render_change_form(request, context, *args, **kwargs)

    def response_post_save_change(self, request: HttpRequest, obj: Any) -> HttpResponseRedirect:
        return redirect(request.get_full_path())

    def has_add_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        return False

    def changelist_view(self, request: HttpRequest, extra_context: dict | None = None) -> HttpResponse:
        query = request.GET.urlencode()
        return redirect(reverse("admin:identity_identity_change", args=[1]) + (query and f"?{query}"))

    def preview(self, request: HttpRequest, record: Identity) -> HttpResponse:
        """A page as it would be: the button says which, and in which language ("about en")."""
        page, _space, language = request.POST["_preview"].partition(" ")
        visit = copy.copy(request)
        with translation.override("en" if language == "en" else "lt"):
            visit.path = visit.path_info = reverse(page if page in ("about", "how-to-join") else "home")
            visit.method, visit.GET, visit.resolver_match = "GET", QueryDict(), resolve(visit.path)
            messages.info(request, gettext("This is a preview: close it to go back to the form."))
            with showing(record):
                return visit.resolver_match.func(visit)

    def get_urls(self) -> list[URLPattern]:
        set_up = self.admin_site.admin_view(self.set_up)
        return [path("set-up/", set_up, name="identity_set_up"), *super().get_urls()]

    def set_up(self, request: HttpRequest) -> HttpResponse:
        """Where the first superuser says whose portal this is; the same as loading a file that says it."""
        if not request.user.is_superuser:
            raise PermissionDenied
        if request.method == "POST":
            lock_table(LaidOut)  # of two who set it up at once the second is told of the first
        if present := Identity.objects.first():
            if request.method == "POST":
                words = gettext("Nothing was saved: the portal has been set up meanwhile, as “%(name)s”.")
                messages.error(request, words % {"name": present})
            return redirect("admin:identity_identity_change", 1)
        form = SetUpForm(request.POST if request.method == "POST" else None)
        if form.is_valid():
            try:
                load(form.file())
            except FileRefused as refusal:
                form.take(refusal.faults)
            else:
                words = gettext("The portal is open. Now enter the cluster’s other details: texts, contacts, logo.")
                messages.success(request, words)
                return redirect("admin:identity_identity_change", 1)
        title, status = gettext("Set the portal up"), 422 if form.errors else 200
        return self.admin_site.show(request, "admin/identity/set_up.html", title, status, form=form)
