"""A written vote's overview at the desk."""

from django.http import HttpRequest, HttpResponse

from cluster_portal.desk.admin import DeskAdmin


def show_overview(desk: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
    """Show the question."""
    question = desk.get_editable_or_404(request, pk)
    return desk.show(request, "admin/applications/question/overview.html", question.title, question=question)
