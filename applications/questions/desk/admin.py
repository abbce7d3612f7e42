"""The model admin of questions, through which the desk checks access, runs steps and writes its log."""

from django.contrib import admin
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import URLPattern
from django.utils.translation import gettext_lazy as _

from applications.models import Question
from cluster_portal.desk.overviews import AdminWithOverview


@admin.register(Question)
class QuestionAdmin(AdminWithOverview[Question]):
    """The admin of written votes. Their pages are in `urls.py`, because a question changes only through steps."""

    section = "applications"
    list_title = _("Written votes")
    change_title = _("Written vote")

    def get_queryset(self, request: HttpRequest) -> QuerySet[Question]:
        return Question.objects.select_related("ballot__rule")

    def get_urls(self) -> list[URLPattern]:
        """Return only the URLs to which the menu and the log lead. Django's forms would bypass the workflow."""
        served = ("applications_question_changelist", "applications_question_overview")
        return [url for url in super().get_urls() if url.name in served]

    def overview(self, request: HttpRequest, record: Question) -> HttpResponse:
        return redirect("admin:question", record.pk)

    def changelist_view(self, request: HttpRequest, extra_context: object = None) -> HttpResponse:
        return redirect("admin:questions")
