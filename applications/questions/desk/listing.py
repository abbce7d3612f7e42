"""The list of written votes at the desk."""

from django.http import HttpRequest, HttpResponse

from cluster_portal.desk.admin import DeskAdmin


def list_questions(desk: DeskAdmin, request: HttpRequest) -> HttpResponse:
    """List the written votes."""
    return desk.show(
        request, "admin/applications/question/list.html", desk.list_title, questions=desk.get_queryset(request)
    )
