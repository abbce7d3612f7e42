"""The base of the admins whose records open as an overview. Django's change form is behind its "Edit" button."""

from django.contrib.admin.views.main import ChangeList
from django.db.models import Model
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.urls import URLPattern

from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.desk.navigation import Subject


class OverviewChangeList(ChangeList):
    """A list whose rows link to their overviews."""

    def url_for_result(self, result: Model) -> str:
        return Subject(self.model, result.pk).url


class AdminWithOverview[RecordT: Model](DeskAdmin):
    """An admin that serves each record's overview at `<pk>/`, under the URL name `admin:<app>_<model>_overview`.

    The rows of the list, saved forms, steps and `Subject.url` all lead to the overview.
    """

    def overview(self, request: HttpRequest, record: RecordT) -> HttpResponse:
        """Render the record's overview, with a template that extends `admin/overview.html`.

        Subclasses must implement this, usually by calling a plain view in a module of its own.
        """
        raise NotImplementedError

    def overview_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """Show the overview of the record with this primary key, or raise Http404."""
        return self.overview(request, self.get_or_404(request, pk))

    def get_urls(self) -> list[URLPattern]:
        """Add the overview's URL, which Django would redirect to the change form."""
        return [self.page("<int:pk>/", self.overview_view, "overview"), *super().get_urls()]

    def get_changelist(self, request: HttpRequest, **kwargs: object) -> type[ChangeList]:
        return OverviewChangeList

    def response_post_save_change(self, request: HttpRequest, obj: RecordT) -> HttpResponseRedirect:
        return HttpResponseRedirect(Subject(self.model, obj.pk).url)

    response_post_save_add = response_post_save_change
