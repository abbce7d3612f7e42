"""The coordinator's desk: Django's admin, with what waits for the coordinator on its first page."""

from collections.abc import Callable, Iterable
from datetime import timedelta
from functools import update_wrapper
from typing import Any, TypeVar

from django.contrib import admin, messages
from django.contrib.admin.views.autocomplete import AutocompleteJsonView
from django.contrib.auth.decorators import login_not_required
from django.contrib.auth.views import redirect_to_login
from django.core.exceptions import PermissionDenied
from django.db import transaction
from django.forms import Form
from django.http import Http404, HttpRequest, HttpResponse, QueryDict
from django.http.response import HttpResponseBase
from django.shortcuts import redirect
from django.template.response import TemplateResponse
from django.urls import URLPattern, path, re_path, reverse
from django.utils.decorators import method_decorator
from django.utils.timezone import localdate, now
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from django.views.decorators.http import require_POST
from django.views.generic import RedirectView

from cluster_portal import __version__
from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.desk import start_page
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.desk.entrance import answer_before
from cluster_portal.desk.filters import SavedFilterForm, filter_of
from cluster_portal.desk.log import LogForm, log
from cluster_portal.desk.models import SavedFilter, Snooze
from cluster_portal.desk.navigation import HELP, SECTIONS, navigation
from cluster_portal.desk.permissions import DeskArea, is_coordinator, keeps_rights, works_on
from cluster_portal.desk.rows import SEARCHED, Source, search

QUERY_LENGTH = 100
# Pages that have become part of others: how their addresses begin below the desk's, and the name of the page to which
# they lead
REDIRECTS: dict[str, str] = {}
# Pages beside those for records: given the site, the addresses with their views (see `contents.py`).
PAGES: list[Callable[[Any], list[URLPattern]]] = []
View = TypeVar("View", bound=Callable[..., HttpResponseBase])


def page_of_view(view: Any) -> DeskAdmin | None:
    """The page for records whose method the view is, however it is wrapped; None for what belongs to no such page."""
    while view:
        if isinstance(owner := getattr(view, "__self__", None), DeskAdmin):
            return owner
        view = getattr(view, "__wrapped__", None) or getattr(view, "func", None)
    return None


class PickerView(AutocompleteJsonView):
    """What a search-as-you-type box offers, each as its page at the desk names it."""

    model_admin: Any

    def serialize_result(self, obj: Any, to_field_name: str) -> dict[str, str]:
        return {**super().serialize_result(obj, to_field_name), "text": self.model_admin.label(obj)}


class CoordinatorSite(admin.AdminSite):
    """The admin site; people log in by the portal's own page and need to be the coordinator's staff."""

    site_title = site_header = gettext_lazy("Coordinator’s desk")
    empty_value_display = "–"
    enable_nav_sidebar = False

    def __init__(self, name: str = "admin") -> None:
        """Without Django's action that deletes many at once: what may be removed is removed on its own page, which says
        what is lost.
        """
        super().__init__(name)
        self.disable_action("delete_selected")

    def get_urls(self) -> list[Any]:
        """Django's, but for the address that leads from any row of any table to its page: the desk links to the page
        itself.
        """
        ours = [
            path("search/", self.admin_view(self.search), name="search"),
            path("log/", self.admin_view(self.log), name="log"),
            path("snooze/", self.admin_view(require_POST(self.snooze)), name="snooze"),
            path("help/", self.admin_view(self.help), name="help"),
            path("settings/", self.admin_view(self.settings), name="settings"),
            path("filters/", self.admin_view(require_POST(self.saved_filters)), name="saved-filters"),
        ]
        ours += [pattern for pages in PAGES for pattern in pages(self)]
        ours += [
            re_path(f"^{old}", self.admin_view(RedirectView.as_view(pattern_name=page)))
            for old, page in REDIRECTS.items()
        ]
        return [*ours, *(one for one in super().get_urls() if getattr(one, "name", "") != "view_on_site")]

    def has_permission(self, request: HttpRequest) -> bool:
        return is_coordinator(request.user)

    def get_app_list(self, request: HttpRequest, app_label: str | None = None) -> list[Any]:
        """Nothing: Django would list its models for every page, and ours show the `navigation`."""
        return []

    def each_context(self, request: HttpRequest) -> dict[str, Any]:
        areas = [area for area in DeskArea.values if works_on(request.user, area)]
        return {
            **super().each_context(request),
            "navigation": navigation(request, self._registry),
            "areas": areas,
            "version": __version__,
        }

    def visible_sources(self, sources: Iterable[Source], request: HttpRequest) -> list[Source]:
        """The sources whose records have a page that the person may see."""
        pages = [page.opts for page in self._registry.values() if page.has_view_permission(request)]
        names = tuple(f"admin:{page.app_label}_{page.model_name}_" for page in pages)
        return [
            source
            for source in sources
            if source.page.startswith(names) or (source.area and works_on(request.user, source.area))
        ]

    def show(
        self, request: HttpRequest, template: str, title: Any, status: int | None = None, **context: Any
    ) -> TemplateResponse:
        """A page of the desk beside Django's own."""
        return TemplateResponse(
            request, template, {**self.each_context(request), "title": title, **context}, status=status
        )

    def index(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> TemplateResponse:
        """What waits, what comes next, and what apps show beside it."""
        return self.show(
            request,
            "admin/desk.html",
            _("To do"),
            checklist=start_page.checklist(request.user),
            groups=start_page.waiting_for(request.user, self.visible_sources(start_page.WAITING, request)),
            dates=start_page.dates_to_come(request.user, self.visible_sources(start_page.DATES, request)),
            parts=[(part.template, part.content()) for part in start_page.PARTS if works_on(request.user, part.area)],
            snoozed=Snooze.objects.filter(person=request.user.pk, until__gt=localdate()).count(),
            in_a_week=localdate() + timedelta(days=7),
        )

    def help(self, request: HttpRequest) -> TemplateResponse:
        """How the desk works, a part for each section of the navigation."""
        parts = [(section, SECTIONS[section], template) for section, template in HELP.items()]
        return self.show(request, "admin/help.html", _("Help"), parts=parts)

    def settings(self, request: HttpRequest) -> TemplateResponse:
        """All that is set once or seldom, in the order in which one meets it."""
        return self.show(request, "admin/settings.html", SECTIONS["settings"])

    def search(self, request: HttpRequest) -> TemplateResponse:
        """Whatever has the typed words, of all apps."""
        words = clean_line(request.GET.get("q", ""))[:QUERY_LENGTH]
        found = search(words, self.visible_sources(SEARCHED, request))
        return self.show(request, "admin/search.html", _("Search the desk"), searched_for=words, groups=found)

    def log(self, request: HttpRequest) -> TemplateResponse:
        """Who did what, when, before and after; of the records whose pages the person may see."""
        pages = {model: page for model, page in self._registry.items() if page.has_view_permission(request)}
        form = LogForm(request, pages)
        form.is_valid()  # what cannot be understood is not asked
        page, lines = log(pages, request.GET.get("p"), **form.cleaned_data)
        return self.show(request, "admin/log.html", _("Log"), form=form, page=page, lines=lines)

    def refuse(self, request: HttpRequest, form: Form) -> None:
        messages.error(request, " ".join(str(error) for errors in form.errors.values() for error in errors))

    def snooze(self, request: HttpRequest) -> HttpResponse:
        """Do not show something that waits until a day, or until it changes; or show all of it again."""
        form = start_page.SnoozeForm(request.POST)
        if "wake" in request.POST:
            Snooze.objects.filter(person=request.user.pk).exclude(until=None).delete()
        elif form.is_valid():
            until = {"until": form.cleaned_data.pop("until"), "snoozed_at": now()}
            Snooze.objects.update_or_create(person_id=request.user.pk, **form.cleaned_data, defaults=until)
        else:
            self.refuse(request, form)
        return redirect("admin:index")

    def saved_filters(self, request: HttpRequest) -> HttpResponse:
        """Keep a list's filter under a name, or remove one; back to the list."""
        lists = {model._meta.label_lower: one for model, one in self._registry.items()}
        page = lists.get(request.POST.get("page", ""))
        if page is None or not page.has_view_permission(request):
            raise Http404
        address = reverse(f"admin:{page.opts.app_label}_{page.opts.model_name}_changelist")
        if "remove" in request.POST:
            SavedFilter.objects.filter(page=page.opts.label_lower, name=request.POST["remove"]).delete()
            messages.success(request, _("The saved filter has been removed."))
            return redirect(address)
        form = SavedFilterForm(request.POST)
        if form.is_valid():
            data = {"query": form.cleaned_data.pop("query"), "saved_by": request.user}
            kept, _is_new = SavedFilter.objects.update_or_create(**form.cleaned_data, defaults=data)
            messages.success(request, _("The filter is saved as “%(name)s”.") % {"name": kept})
            return redirect(f"{address}?{kept.query}")
        self.refuse(request, form)
        return redirect(f"{address}?{filter_of(QueryDict(request.POST.get('query', '')))}")

    def autocomplete_view(self, request: HttpRequest) -> Any:
        return PickerView.as_view(admin_site=self)(request)

    def app_index(self, request: HttpRequest, app_label: str, extra_context: Any = None) -> Any:
        """Apps are the code's parts, not the coordinator's: there is one list of the records, on the first page."""
        return redirect("admin:index")

    def admin_view(self, view: View, cacheable: bool = False) -> View:
        """Somebody logged in who is not staff, or works on something else, gets 403, not a second log-in form; and so
        does who was staff until the request had waited for others: nothing that it did stays. Staff come in by the
        `entrance`.
        """
        inner = super().admin_view(view, cacheable)
        page = page_of_view(view)

        def checked(request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
            if request.user.is_authenticated:
                if not self.has_permission(request) or (page and not page.has_module_permission(request)):
                    raise PermissionDenied
                if instead := answer_before(request):
                    return instead
            if request.method != "POST":
                return inner(request, *args, **kwargs)
            with transaction.atomic():
                response = inner(request, *args, **kwargs)
                if request.user.is_authenticated and not (self.has_permission(request) and keeps_rights(request.user)):
                    raise PermissionDenied
                return response

        wrapped: Any = update_wrapper(checked, inner)
        return wrapped

    @method_decorator(login_not_required)
    def login(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        """To the portal's own log-in, which checks where `next` leads."""
        if not request.user.is_authenticated:
            return redirect_to_login(request.GET.get("next") or reverse("admin:index"))
        if not self.has_permission(request):
            raise PermissionDenied
        return redirect("admin:index")
