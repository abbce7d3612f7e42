"""The desk's download of a call's answers as a workbook."""

from django.http import Http404, HttpRequest, HttpResponse
from django.utils import timezone
from django.utils.http import content_disposition_header
from django.utils.translation import pgettext

from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.reports.desk.views import FILES
from members.import_export.downloads import build_workbook, column_title
from news.models import CallAnswer, Post


def _answers_workbook(post: Post) -> bytes:
    """Return an XLSX file with the call's answers, leaving out withdrawn ones."""
    columns = ("member", "text", "name", "email", "changed_at")
    rows = [
        [row.member.name, row.text, row.name, row.email, f"{timezone.localtime(row.changed_at):%Y-%m-%d %H:%M}"]
        for row in post.answers.standing().select_related("member")
    ]
    return build_workbook([[column_title(CallAnswer._meta.get_field(name)) for name in columns], *rows])


def download_answers(post_admin: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
    post = post_admin.get_editable_or_404(request, pk)
    if not post.is_call:
        raise Http404
    name = pgettext("file name", "answers") + f"-{post.slug}.xlsx"
    disposition = {"Content-Disposition": content_disposition_header(as_attachment=True, filename=name)}
    return HttpResponse(_answers_workbook(post), content_type=FILES["xlsx"], headers=disposition)
